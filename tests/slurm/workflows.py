#!/usr/bin/env python3
"""The profiles for workflow managers. Snakemake is Debian's; micromamba installs submitit."""

import json
import shutil
import subprocess
from pathlib import Path

import slurm_lab
from check_lab import CheckTest
from slurm_lab import NOBODY

PROFILES = Path(__file__).parents[2] / "configs/profiles"
SNAKEFILE = """
rule all:
    input: "total.txt"
rule part:
    output: temp("parts/{n}.txt")
    log: "logs/{n}.log"
    shell: "seq {wildcards.n}000 | sort -r > {output}; date > {log}"
rule total:
    input: expand("parts/{n}.txt", n=[1, 2, 3])
    output: "total.txt"
    shell: "cat {input} | sha256sum > {output}"
"""
SUBMITIT = """
import json, sys, submitit
executor = submitit.AutoExecutor(folder="logs", cluster="slurm")
executor.update_parameters(timeout_min=10, mem_gb=0.5,
                           slurm_additional_parameters=json.loads(sys.argv[1]))
jobs = [executor.submit(pow, 2, 10), *executor.map_array(lambda n: sum(range(n)), [10, 100])]
print([job.result() for job in jobs])
"""


class WorkflowsTest(CheckTest):
    @classmethod
    def setUpClass(cls):
        cls.bring_up_for_checks()

    def run_manager(self, *words):
        done = self.lab.call("env", f"--chdir={self.home}", f"HOME={self.home}",
                             f"NEXA_SOCKET={self.client}", *words, user=NOBODY, seconds=600)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        return done.stdout

    def run_checked(self, jobs, *words):
        listing = ("squeue", "-h", "--array", "-tall", "-o%i %j")
        before = set(self.slurm(*listing).splitlines())
        printed = self.run_manager(*words)
        own = [line.split()[0] for line in set(self.slurm(*listing).splitlines()) - before
               if " nexa-" not in line]
        checks = self.checks_of(*own)["checks"]
        self.assertEqual([row["outcome"] for row in checks], ["confirmed"] * jobs, checks)
        return printed

    def run_verified(self, jobs, *words):
        def accepted():
            return self.lab.succeeds("job", "list", "--all").count(" accepted ")

        before = accepted()
        printed = self.run_manager(*words)
        self.until(lambda: accepted() == before + jobs)
        return printed

    def snakemake(self, profile):
        self.own("Snakefile", SNAKEFILE)
        self.own("profile/config.yaml", (PROFILES / profile / "config.yaml").read_text())
        return "snakemake", "--profile=profile", "--default-resources", "mem_mb=500", "runtime=10"

    def test_snakemake_with_checks(self):
        self.run_checked(4, *self.snakemake("snakemake-check"))
        self.assertRegex(self.lab.nexa("check", self.home, user=NOBODY).stdout,
                         r"/total.txt +\d+ +confirmed")

    def test_snakemake_with_redundancy(self):
        self.run_verified(4, *self.snakemake("snakemake-redundancy"))
        self.assertTrue((self.home / "total.txt").exists())

    def test_submitit(self):
        if not shutil.which("micromamba"):
            self.skipTest("micromamba is not installed")
        prefix = self.folder / "submitit"
        subprocess.run(["micromamba", "create", "--yes", "--quiet", "--always-copy", "--prefix",
                        prefix, "--channel", "conda-forge", "submitit", "python=3.11"], check=True)
        self.own("main.py", SUBMITIT)
        for run, option in ((self.run_checked, {"nexa-check": True}),
                            (self.run_verified, {"nexa-redundancy": 2})):
            with self.subTest(option):
                printed = run(3, str(prefix / "bin/python"), "main.py", json.dumps(option))
                self.assertEqual(printed.splitlines()[-1], "[1024, 45, 4950]")


if __name__ == "__main__":
    slurm_lab.main()
