#!/bin/bash
# partly: fit.npz holds a duration, and binary numbers are not interpreted.
python3 - <<'END'
import logging, time, numpy, scipy.io, scipy.optimize
logging.basicConfig(level="INFO", format="%(asctime)s [%(process)d] %(message)s")
start = time.time()
fit = scipy.optimize.minimize(scipy.optimize.rosen, [1.3, 0.7], options={"disp": True})
logging.info("relaxation time %.4f s, found in %s s", fit.x[0], time.time() - start)
scipy.io.savemat("fit.mat", {"x": fit.x})
numpy.savez("fit.npz", x=fit.x, seconds=time.time() - start)
END
