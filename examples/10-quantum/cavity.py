"""The mean number of photons in a cavity that loses them at the rate 1/2."""

import qutip  # type: ignore[import]

mode = qutip.destroy(8)
number = mode.dag() * mode
times = [0, 1, 2, 3, 4]
result = qutip.mesolve(number, qutip.fock(8, 5), times, c_ops=[0.5**0.5 * mode], e_ops=[number])
for time, photons in zip(times, result.expect[0]):
    print(time, float(photons))
