"""Tests of checks on a cluster with default rules, whose slurmctld has no plugin."""

import json

from script_lab import ScriptTest
from slurm_lab import NOBODY

# What an ordinary program computes on a node that is faulty for it.
WRONG_ON = "e=338350; [[ $SLURM_JOB_NODELIST != {} ]] || e=338351\n"


class CheckTest(ScriptTest):
    @classmethod
    def bring_up_for_checks(cls, *settings, **options):
        cls.bring_up(spank_only=True,
                     settings=["MinJobAge=3600", "SchedulerParameters=batch_sched_delay=0",
                               *settings], **options)

    def checked(self, script, *options):
        return self.sbatch(script, "--nexa-check", "--time=10", "--mem=100M", *options)

    def checks_of(self, *jobs, user=NOBODY):
        done = self.lab.nexa("--json", "check", "--wait", *jobs, user=user, seconds=600)
        self.assertIn(done.returncode, (0, 1, 6), done.stdout + done.stderr)
        document = json.loads(done.stdout)
        outcomes = {row["outcome"] for row in document["checks"]}
        self.assertEqual(done.returncode, 1 if outcomes - {"confirmed", "partly"}
                         else 6 if "partly" in outcomes else 0)
        return document

    def assert_outcome(self, job, outcome, words=""):
        (row,) = self.checks_of(job)["checks"]
        self.assertEqual(row["outcome"], outcome, f"{row}\n{self.output_of(job)}")
        self.assertIn(words, row["reason"])
        return row

    def statuses(self):
        """Of the nodes with evidence against them."""
        nodes = json.loads(self.lab.succeeds("--json", "node", "list"))["nodes"]
        return {node["name"]: node["assessment"]["status"] for node in nodes
                if node["assessment"]["status"] != "ok"}
