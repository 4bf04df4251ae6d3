"""Real programs on two emulated kinds of processor: one hint verifies each, and misses no error.

Processes on the second CPU run without FMA and AVX, and start a second later. Each script in
unlike/ multiplies one value by $F64 or $F32, which is 1 unless an error is injected.
"""

import json
import os
import shutil
import subprocess
import unittest
from pathlib import Path

import common
from agent_lab import Agent, AgentTest
from api_lab import CLUSTER

CPUS = sorted(os.sched_getaffinity(0))
EMULATION = f"""\
F64=1 F32=1
if grep -q 'Cpus_allowed_list:.{CPUS[-1]}$' /proc/self/status; then
  export GLIBC_TUNABLES=glibc.cpu.hwcaps=-AVX2,-FMA,-FMA4,-AVX,-AVX512F OPENBLAS_CORETYPE=Nehalem
  export NPY_DISABLE_CPU_FEATURES='AVX2 FMA3 AVX F16C'
  if grep -q avx512f /proc/cpuinfo; then
    NPY_DISABLE_CPU_FEATURES="$NPY_DISABLE_CPU_FEATURES AVX512F AVX512CD AVX512_SKX"
  fi
  [ -z "${{INJECT:-}}" ] || F64=1.000001 F32=1.001
  sleep 1.1
fi
"""
# What each needs, and the files that its user would list.
PROGRAMS = {
    "gromacs": ("gmx", ["md.*"]),
    "bcftools": ("bcftools", ["calls.bcf", "calls.vcf.gz", "reads.bam"]),
    "xtb": ("xtb", ["final.xyz", "xtbopt.log", "charges", "wbo", "xtb.log", "xtbrestart"]),
    "sklearn": ("import sklearn", ["model.joblib", "scores.csv"]),
    "gdal": ("gdalwarp", ["utm.tif", "slope.tif"]),
    "nco": ("ncap2", ["field.nc", "mean.nc"]),
    "astropy": ("import astropy", ["sky.fits"]),
    "pandas": ("import pandas, xlsxwriter", ["report.xlsx"]),
    "scipy": ("import scipy", ["solution.npz"]),
    "r": ("Rscript", ["coefficients.csv", "fitted.rds"]),
    "sqlite": ("import sqlite3", ["runs.db"]),
    "safetensors": ("import numpy", ["model.safetensors"]),
    "netcdf4": ("import netCDF4", ["climate.nc"]),
}
BY_PRODUCTS = {"md.log", "md.cpt", "xtb.log", "xtbrestart"}


def is_installed(need):
    if not need.startswith("import"):
        return shutil.which(need, path="/usr/bin")
    return subprocess.run(["/usr/bin/python3", "-c", need], capture_output=True,
                          check=False).returncode == 0


@unittest.skipUnless(len(CPUS) > 1 and " fma " in Path("/proc/cpuinfo").read_text(),
                     "it needs two CPUs with FMA")
class TwoClasses(AgentTest):
    cluster = f"""\
name: {CLUSTER}
nodes:
  - {{name: new, tier: cpu, owner: lab, memory: 2 GiB}}
agents: {{min_stake: 0, heartbeat: 1s}}
welcome: 100000
"""

    def setUp(self):
        os.sched_setaffinity(0, CPUS[:1])
        self.addCleanup(os.sched_setaffinity, 0, CPUS)
        super().setUp()
        Agent(self, "old", "--host-class", "x86-64-v2/amd/glibc",
              prefix=["taskset", "-c", str(CPUS[-1])]).start()

    def verdict(self, script, outputs, **keys):
        """The agent runs the first replica."""
        job = self.submit(json.dumps({
            "name": "job", "script": EMULATION + script, "outputs": outputs, "offsite": True,
            "provider": "old", "resources": {"memory": "400 MiB", "disk": "64 MiB"}, **keys}))
        self.wait_for([job])
        return self.document("job", "verdict", job)

    def check(self, name):
        need, outputs = PROGRAMS[name]
        if not is_installed(need):
            self.skipTest(f"{name} is not installed")
        script = (Path(__file__).parent / f"unlike/{name}.job").read_text()
        first = self.verdict(script, outputs)
        if first["outcome"] != "accepted":
            self.assertIn("suggestion", first.get("diagnosis", {}), json.dumps(first, indent=1))
            outputs = [{key: value for key, value in output.items() if value not in ("", [])}
                       for output in first["diagnosis"]["suggestion"]["outputs"]]
            self.assertLessEqual({one["path"] for one in outputs if not one["compare"]},
                                 BY_PRODUCTS)
            second = self.verdict(script, outputs)
            self.assertEqual((second["outcome"], second["quorum"]["agreeing"]), ("accepted", 2),
                             json.dumps(second.get("diagnosis"), indent=1))
        wrong = self.verdict(script, outputs, environment={"INJECT": "1"})
        self.assertEqual([one["equal"] for one in wrong["comparisons"]], [False])
        self.assertEqual(wrong["outcome"], "failed")

    def test_the_hint_for_a_pickle_covers_every_object_in_it(self):
        if not is_installed("import joblib, numpy"):
            self.skipTest("joblib is not installed")
        script = ("python3 -c 'import pickle, sys, numpy; f = open(\"a.pkl\", \"wb\"); "
                  "x = float(sys.argv[1]); pickle.dump(numpy.sin(numpy.arange(9999) / 7), f); "
                  "pickle.dump({}, f)' $F64")
        first = self.verdict(script.format(0), ["a.pkl"])
        outputs = [{key: one[key] for key in ("path", "comparator", "print")}
                   for one in first["diagnosis"]["suggestion"]["outputs"]]
        for value in ("numpy.array([x * 1j])", "{str(x)}", "str(x).encode()"):
            wrong = self.verdict(script.format(value), outputs, environment={"INJECT": "1"})
            self.assertEqual(wrong["outcome"], "failed", value)
            self.assertIn("(as printed)", wrong["comparisons"][0]["reason"])


for program in PROGRAMS:
    setattr(TwoClasses, f"test_{program}", lambda self, name=program: self.check(name))


if __name__ == "__main__":
    common.main()
