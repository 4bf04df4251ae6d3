"""The examples with MetPy, QuTiP and LAMMPS. `.ci/run --full` installs these."""

import math
import os
import unittest

import common
from examples import ExampleTest


class Fields(ExampleTest):
    def run_on(self, name, nodes, output):
        job = self.only_job(name, "--cluster", common.SOURCES / "configs/local-tiers.yaml")
        self.assert_agreed(job)
        for replica in job["verdict"]["replicas"]:
            self.assertRegex(replica["node"], nodes)
        return job, [float(line.split()[-1]) for line in self.result(output).splitlines()]

    @unittest.skipUnless(os.path.exists("/opt/metpy"), "MetPy is not installed")
    def test_weather_runs_on_its_tier(self):
        _, (dry, medium, moist) = self.run_on("09-weather", "^large", "cape.txt")
        self.assertTrue(0 < dry < medium < moist < 6000)

    @unittest.skipUnless(os.path.exists("/usr/lib/python3/dist-packages/qutip"),
                         "QuTiP is not installed")
    def test_quantum_runs_where_its_capability_is(self):
        _, photons = self.run_on("10-quantum", "^new", "photons.txt")
        self.assertAlmostEqual(photons[4], 5 * math.exp(-2), places=4)

    @unittest.skipUnless(os.path.exists("/usr/bin/lmp"), "LAMMPS is not installed")
    def test_materials_agrees_only_within_its_tolerance(self):
        job, (energy,) = self.run_on("11-materials", ".", "energy.txt")
        self.assertEqual(len(self.digests(job)), 2)
        self.assertAlmostEqual(energy, -8.404090, places=5)  # the sum over the lattice


if __name__ == "__main__":
    common.main()
