"""CAPE for several dew points, under air that cools by 7 K per km up to the tropopause."""

import numpy as np
from metpy import calc  # type: ignore[import]
from metpy.units import units  # type: ignore[import]

height_km = np.linspace(0, 18, 91)
pressure = calc.height_to_pressure_std(height_km * units.km)
temperature = units.Quantity(28 - 7 * np.minimum(height_km, 12), "degC")
for surface in (18, 20, 22):
    dew_point = units.Quantity(temperature.magnitude - (28 - surface), "degC")
    cape, _ = calc.surface_based_cape_cin(pressure, temperature, dew_point)
    print(surface, float(cape.magnitude))
