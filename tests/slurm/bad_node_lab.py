"""A cluster on which NumPy can be made to compute wrongly on chosen nodes."""

import json

from check_lab import CheckTest
from faults_lab import FaultyLibraries
from slurm_lab import NOBODY, wait_until

PRODUCT = ("import numpy as n; a = n.arange(1, 10.0).reshape(3, 3) / 7; "
           "print(repr((a @ (a + 1)).sum()))")


class BadNodeTest(CheckTest):
    def setUp(self):
        super().setUp()
        self.faults = FaultyLibraries(self.folder)
        self.numpy = (f"LD_LIBRARY_PATH={self.faults.lib} OMP_NUM_THREADS=1 /usr/bin/python3 "
                      f"-c '{PRODUCT}'")

    def slurm_state(self, node):
        return self.slurm("sinfo", "-h", "-n", node, "-o", "%T|%E").strip()

    def wait_until_drained(self, node):
        self.until(lambda: self.node(node).get("fence", {}).get("stage") == "drained" and
                   self.slurm_state(node).startswith("drained|nexapod: "), 120)

    def screen(self, node):
        (row,) = json.loads(self.lab.nexa("--json", "node", "screen", node, "--wait",
                                          seconds=300).stdout)["nodes"]
        return row["result"], row.get("detail")

    def submit_as(self, user, script, *options):
        self.lab.call("sbatch", "--output=/dev/null", *options, "--wrap", script,
                      user=user).check_returncode()

    def run_everywhere(self, script, times):
        """Two users run it on all nodes, so many times each."""
        for user in (NOBODY, 1) * times:
            for node in range(1, 7):
                self.submit_as(user, script, f"-wn{node}", "--mem=100M", "-Jsolver")
            wait_until(lambda: not self.slurm("squeue", "-h", "-nsolver"), 300)
