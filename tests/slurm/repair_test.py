#!/usr/bin/env python3
"""By default a wrong job drains no node, so an administrator drains, repairs and retests it."""

import json
import os
import select
import subprocess

import slurm_lab
from bad_node_lab import BadNodeTest
from slurm_lab import NOBODY


class Repairs(BadNodeTest):
    @classmethod
    def setUpClass(cls):
        cls.bring_up_for_checks()

    def stage(self, node):
        return self.node(node).get("fence", {}).get("stage")

    def wait_until_returned(self, node):
        self.until(lambda: self.stage(node) in (None, "passed") and
                   not self.slurm_state(node).startswith("drain"), 200)

    def test_a_node_drained_for_repair_returns_only_when_the_wrong_job_is_right(self):
        self.change_cluster(screening={"share": 0, "memory": 0.05})
        self.faults.switch_on("blas-n1", "blas-steady")
        job = self.checked(self.numpy + " > sum", "-wn1")
        self.assert_outcome(job, "wrong", "sum")
        self.assertNotIn("drain", self.slurm_state("n1"))
        self.assertIn("nexa node pardon n1",
                      self.lab.succeeds("node", "drain", "n1", "--for-repair"))
        self.wait_until_drained("n1")
        self.assertIn("for repair: drained by root; took part in 1 wrong", self.slurm_state("n1"))
        self.lab.succeeds("node", "pardon", "n1", "--reason", "nothing was repaired")
        self.until(lambda: self.stage("n1") == "testing")
        # Not earlier: until the retest cancels them, the suspect's control jobs may still pass.
        screenings = self.node("n1")["controls"]["passed"]
        refused = self.lab.nexa("node", "drain", "n1", "--for-repair")
        self.assertNotEqual(refused.returncode, 0)
        self.assertIn("node 'n1' is in its retest", refused.stderr)
        result, detail = self.screen("n1")
        self.assertEqual(result, "failed", detail)
        self.assertEqual(self.node("n1")["controls"]["passed"], screenings + 1)
        self.assertIn(f"the repeat of job {job}", detail)
        self.wait_until_drained("n1")
        self.faults.switch_on()
        result, detail = self.screen("n1")
        self.assertEqual(result, "passed", detail)
        self.assertIn(f"job {job} was right", detail)
        self.wait_until_returned("n1")
        self.assertNotIn("n1", self.statuses())
        report = json.loads(self.lab.succeeds("--json", "node", "report", "n1"))
        starts = [row["start"] for row in report["jobs"]]
        self.assertGreater(len(set(starts)), 2)
        self.assertEqual(starts, sorted(starts))

    def test_a_node_drained_for_repair_waits_for_its_administrator(self):
        self.assertNotEqual(
            self.lab.nexa("node", "drain", "n2", "--for-repair", user=NOBODY).returncode, 0)
        self.assertIsNone(self.stage("n2"))
        self.lab.succeeds("node", "drain", "n2", "--for-repair")
        self.wait_until_drained("n2")
        self.kill_daemon()
        self.start_daemon()
        self.until(lambda: "slurm_state" in self.node("n2"))
        before, other = self.node("n2"), self.node("n4")["controls"]["passed"]
        self.change_cluster(screening={"share": 0.01, "period": "10s", "memory": 0.05})
        self.until(lambda: self.node("n4")["controls"]["passed"] >= other + 3, 200)
        self.change_cluster(screening={"share": 0, "memory": 0.05})
        self.assertEqual(self.node("n2")["fence"], before["fence"])
        self.assertIn("retest", self.lab.succeeds("node", "drain", "n2", "--undo"))
        self.wait_until_returned("n2")
        self.assertGreater(self.node("n2")["controls"]["passed"], before["controls"]["passed"])

    def test_a_node_drained_with_scontrol_is_retested_when_it_is_resumed(self):
        self.change_cluster(screening={"share": 0, "memory": 0.05})
        self.faults.switch_on("blas-n3", "blas-steady")
        job = self.checked(self.numpy + " | tee product", "-wn3")
        self.assert_outcome(job, "wrong", "product")
        self.slurm("scontrol", "update", "NodeName=n3", "State=DRAIN", "Reason=ticket 7")
        self.until(lambda: self.node("n3").get("slurm_reason") == "ticket 7")
        self.assertIn("nexa node drain n3 --for-repair", self.lab.succeeds("node", "screen", "n3"))
        self.lab.succeeds("node", "drain", "n3", "--for-repair")
        self.until(lambda: self.stage("n3") == "drained" and
                   "n3" in self.slurm("scontrol", "show", "reservation"))
        self.assertRegex(self.slurm_state("n3"), r"\|ticket 7$")
        waiting = self.sbatch("true", "-wn3")
        self.slurm("scontrol", "update", "NodeName=n3", "State=RESUME")
        self.until(lambda: f"the repeat of job {job}" in
                   self.node("n3")["controls"].get("problem", ""), 200)
        self.wait_until_drained("n3")
        self.assertEqual(self.slurm("squeue", "-h", f"-j{waiting}", "-o%T").strip(), "PENDING")
        self.faults.switch_on()
        self.lab.succeeds("node", "pardon", "n3", "--reason", "repaired")
        self.assertEqual(self.screen("n3")[0], "passed")
        self.finish(waiting)

    def test_a_repeat_says_that_it_waits_for_a_drained_node(self):
        job = self.checked("echo 7 > seven", "-wn6")
        self.assert_outcome(job, "confirmed")
        self.slurm("scontrol", "update", "NodeName=n5", "State=DRAIN", "Reason=test")
        command = [self.lab.programs / "nexa", "check", str(job), "--repeat-on=n5", "--wait",
                   "--socket", self.lab.socket]
        environment = {"PATH": os.environ["PATH"], "SLURM_CONF": str(self.lab.settings)}
        with subprocess.Popen(command, env=environment, stdout=subprocess.DEVNULL,
                              stderr=subprocess.PIPE, text=True) as waiting:
            has_spoken, _, _ = select.select([waiting.stderr], [], [], 120)
            self.slurm("scontrol", "update", "NodeName=n5", "State=RESUME")
            notices = waiting.communicate(timeout=120)[1]
        self.assertTrue(has_spoken)
        self.assertIn(f"nexa: repeat of job {job} on n5: replica ", notices)
        self.assertIn(" waits ", notices)
        self.assertEqual(waiting.returncode, 0)


if __name__ == "__main__":
    slurm_lab.main()
