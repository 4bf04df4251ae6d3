#!/usr/bin/env python3
"""Periodic screening finds faulty nodes without any user's job, and drains them in Slurm."""

import json
import os

import slurm_lab
from script_lab import ScriptTest
from slurm_lab import wait_until


class DrainLab(ScriptTest):
    @classmethod
    def setUpClass(cls):
        cls.bring_up(spank_only=True)

    def misbehave(self, **faults):
        nodes = self.lab.read_cluster()["nodes"]
        for node in nodes:
            node.pop("misbehaves", None)
            if node["name"] in faults:
                node["misbehaves"] = faults[node["name"]]
        self.change_cluster(nodes=nodes)

    def screen_only(self, nodes, **policy):
        name = f"only-{nodes}"
        self.slurm("scontrol", "create", f"PartitionName={name}", f"Nodes={nodes}")
        self.change_cluster(screening={"partitions": [name], **policy})
        self.addCleanup(self.change_cluster, screening={"share": 0})

    def slurm_state(self, node):
        return self.slurm("sinfo", "-h", "-p", "main", "-n", node, "-o", "%T|%E").strip()

    def reservations(self):
        lines = self.slurm("scontrol", "--oneliner", "show", "reservation").splitlines()
        return [dict(word.split("=", 1) for word in line.split())
                for line in lines if line.startswith("ReservationName=")]

    def wait_until_drained(self, node):
        wait_until(lambda: self.slurm_state(node).startswith("drained|nexapod: "), 240)
        wait_until(lambda: self.node(node).get("fence", {}).get("stage") == "drained")


class DrainTest(DrainLab):
    def test_a_node_that_flips_one_time_in_a_hundred_is_drained_and_returns(self):
        hook = self.write("hook", f'#!/bin/sh\necho "$1 $2" >> {self.folder}/notified\n')
        hook.chmod(0o755)
        job = self.sbatch("true", "--nodelist=n3")
        self.finish(job)
        self.misbehave(n3={"as": "flips", "probability": 0.01})
        # A sweep that passes would hide the job from the report, so ask before the first.
        report = json.loads(self.lab.succeeds("--json", "node", "report", "n3"))
        self.assertIn(str(job), [row["job"] for row in report["jobs"]])
        self.assertIn(slurm_lab.USER, report["users"])
        self.screen_only("n3", share=0.5, period="10s", notify=str(hook))
        self.wait_until_drained("n3")
        self.assertIn("nexa node report n3", self.slurm_state("n3"))
        self.assertRegex(self.lab.succeeds("node", "list"), r"(?m)^n3 .* drained$")

        self.kill_daemon()
        self.start_daemon()
        self.misbehave()
        wait_until(lambda: "slurm_state" in self.node("n3"))
        self.assertEqual(self.document("node", "screen", "n3", "--wait")["nodes"][0]["result"],
                         "passed")
        wait_until(lambda: self.node("n3").get("fence", {"stage": "passed"})["stage"] == "passed"
                   and not self.slurm_state("n3").startswith("drain"))
        wait_until(lambda: (self.folder / "notified").read_text() == "n3 drained\nn3 restored\n")

    def test_the_wrong_core_is_named_and_the_breaker_spares_a_second_node(self):
        core = max(os.sched_getaffinity(0))
        self.misbehave(n1={"as": "flips", "core": core}, n2={"as": "flips"})
        self.screen_only("n1", share=0.01, period="5s")
        self.wait_until_drained("n1")
        self.assertIn(f"on core {core};", self.slurm_state("n1"))
        self.assertIn(f"on core {core}", self.lab.succeeds("node", "report", "n1"))

        self.assertEqual(self.lab.nexa("node", "screen", "n2", "--wait").returncode, 1)
        wait_until(lambda: self.node("n2").get("fence", {}).get("stage") == "noted")
        self.assertNotIn("drain", self.slurm_state("n2"))

        # Resuming a node that is still faulty does not bring it back.
        evidence = self.node("n1")["fence"]["job"]
        self.slurm("scontrol", "update", "NodeName=n1", "State=RESUME")
        wait_until(lambda: self.node("n1")["fence"]["job"] != evidence)
        self.wait_until_drained("n1")

        self.misbehave()
        self.lab.succeeds("node", "screen", "n1", "--wait")
        self.wait_until_drained("n2")
        self.lab.succeeds("node", "screen", "n2", "--wait")
        self.assertEqual(self.node("n2")["assessment"]["status"], "ok")

    def test_a_node_returns_only_by_passing_the_test_of_the_site_that_it_has_failed(self):
        value = self.write("software/value", "1")
        test = {"name": "site", "software": [str(value.parent)], "script": f"cat {value} > out",
                "outputs": ["out"], "resources": {"memory": "64M", "disk": "16M"}}
        self.change_cluster(software=test["software"])
        job = self.submit(json.dumps(test))
        self.wait_for([job])
        self.change_cluster(controls={"jobs": [{
            "file": str(self.write("site.yaml", json.dumps(test))),
            "digest": self.document("job", "verdict", job)["digest"]}]})
        self.addCleanup(self.change_cluster, controls={}, software=[])

        def passes():
            return self.lab.nexa("node", "screen", "n6", "--wait").returncode == 0

        self.assertTrue(passes() and passes())
        value.write_text("2")
        self.assertFalse(passes() and passes())
        self.wait_until_drained("n6")
        self.assertFalse(passes())
        self.wait_until_drained("n6")
        value.write_text("1")
        self.assertTrue(passes())
        wait_until(lambda: not self.slurm_state("n6").startswith("drain"))

    def test_a_node_that_returns_from_repair_is_screened(self):
        self.change_cluster(screening={"share": 0})
        self.slurm("scontrol", "update", "NodeName=n5", "State=DRAIN", "Reason=new fan")
        wait_until(lambda: self.node("n5")["state"] == "drained")
        self.slurm("scontrol", "update", "NodeName=n5", "State=RESUME")
        wait_until(lambda: self.node("n5")["controls"]["passed"] == 1)


class NodeFailureTest(DrainLab):
    @classmethod
    def setUpClass(cls):
        # With 2, any reply of a node ends its state DOWN. Slurm 26.05 applies a reply up to two
        # seconds late, so even that of a slurmd which has ended would do so.
        cls.bring_up(spank_only=True, settings=["ReturnToService=1"])

    def set_state(self, node, state, seen):
        self.slurm("scontrol", "update", f"NodeName={node}", f"State={state}", "Reason=test")
        wait_until(lambda: self.node(node).get("slurm_state") == seen)

    def test_a_node_that_goes_down_in_a_screening_is_suspect_and_is_not_crashed_again(self):
        started = self.write("started", "")
        started.chmod(0o666)
        load = {"name": "load", "command": f"echo yes > {started}; sleep 600"}
        self.change_cluster(screening={"share": 0, "memory": 0.05, "tests": [load]})
        wait_until(lambda: self.node("n4").get("slurm_state") == "idle")
        self.lab.succeeds("node", "screen", "n4")
        self.until(started.read_text, 240)  # Slurm calls the job running before it has begun
        self.lab.end(["n4"])
        self.set_state("n4", "DOWN", "down")
        # If nexad has stalled, it waits two more minutes for the result.
        self.until(lambda: self.node("n4")["assessment"]["status"] == "suspect", 240)
        self.assertIn("the node went down", self.node("n4")["assessment"]["evidence"])
        self.slurm("scontrol", "update", "NodeName=n4", "State=RESUME")
        self.lab.start("n4")
        wait_until(lambda: self.node("n4")["controls"]["inconclusive"] == 2
                   and self.node("n4")["slurm_state"] == "idle", 120)
        self.assertEqual(self.node("n4")["assessment"]["status"], "suspect")
        wait_until(lambda: "node n4 is up again, and has yet to pass" in self.daemon_log())
        self.change_cluster(screening={"share": 0, "memory": 0.05})
        self.lab.succeeds("node", "screen", "n4", "--wait", seconds=300)
        self.assertEqual(self.node("n4")["assessment"]["status"], "ok")

    def test_a_failing_node_is_out_of_service(self):
        self.set_state("n1", "FAIL", "drained")
        self.assertIn("skipped", self.lab.nexa("node", "screen", "n1", "--wait").stdout)


class ReservationTest(DrainLab):
    def test_no_job_starts_on_a_resumed_node_before_it_has_passed(self):
        self.slurm("scontrol", "create", "PartitionName=urgent", "Nodes=n2", "PriorityTier=100")
        self.misbehave(n2={"as": "flips"})
        self.assertEqual(self.lab.nexa("node", "screen", "n2", "--wait").returncode, 1)
        self.wait_until_drained("n2")
        wait_until(self.reservations)
        (reservation,) = self.reservations()
        self.assertEqual((reservation["Nodes"], reservation["Duration"]), ("n2", "01:00:00"))
        job = self.sbatch("true", "--partition=urgent", "--time=1")
        evidence = self.node("n2")["fence"]["job"]

        self.kill_daemon()
        self.slurm("scontrol", "update", f"ReservationName={reservation['ReservationName']}",
                   "Duration=20")
        self.start_daemon()
        wait_until(lambda: self.reservations()[0]["Duration"] >= "01:00:00")

        self.slurm("scontrol", "update", "NodeName=n2", "State=RESUME")
        wait_until(lambda: self.node("n2")["fence"]["job"] != evidence, 240)
        self.wait_until_drained("n2")
        self.assertEqual(self.slurm("squeue", "-h", f"-j{job}", "-o%T").strip(), "PENDING")

        self.misbehave()
        self.slurm("scontrol", "create", "ReservationName=repair", "Nodes=n2", "Users=root",
                   "StartTime=now", "Duration=60", "Flags=MAINT,IGNORE_JOBS")
        self.slurm("scontrol", "update", "NodeName=n2", "State=RESUME")
        wait_until(lambda: "maintenance reservation repair" in self.daemon_log())
        self.slurm("scontrol", "delete", "ReservationName=repair")
        wait_until(lambda: not self.reservations(), 240)
        self.assertEqual(self.finish(job), "COMPLETED")


class BlockedRetestTest(DrainLab):
    def test_a_retest_that_slurm_refuses_ends_and_resuming_the_node_starts_another(self):
        self.misbehave(n2={"as": "flips"})
        self.assertEqual(self.lab.nexa("node", "screen", "n2", "--wait").returncode, 1)
        self.wait_until_drained("n2")
        self.misbehave()
        self.change_cluster(controls={"user": "no-such-user"})
        done = self.lab.nexa("node", "screen", "n2", "--wait")
        self.assertRegex(done.stdout, "n2 +inconclusive .*no-such-user")
        self.wait_until_drained("n2")

        self.change_cluster(controls={})
        wait_until(self.reservations)
        name = self.reservations()[0]["ReservationName"]
        self.slurm("sbatch", "--hold", f"--reservation={name}", "-o/dev/null", "--wrap=true")
        job = self.sbatch("true", "-wn2", "--time=1")
        self.slurm("scontrol", "update", "NodeName=n2", "State=RESUME")
        self.assertEqual(self.finish(job), "COMPLETED")
        self.assertGreater(self.node("n2")["controls"]["passed"], 0)

    def test_a_fresh_drain_of_an_administrator_stays(self):
        self.misbehave(n3={"as": "flips"})
        self.assertEqual(self.lab.nexa("node", "screen", "n3", "--wait").returncode, 1)
        self.wait_until_drained("n3")
        self.misbehave()
        self.slurm("scontrol", "update", "NodeName=n3", "State=DRAIN", "Reason=ticket")
        self.lab.succeeds("node", "pardon", "n3", "--reason", "repaired")
        wait_until(lambda: self.node("n3").get("slurm_reason") == "ticket")
        self.assertEqual(self.slurm_state("n3"), "drained|ticket")
        self.slurm("scontrol", "update", "NodeName=n3", "State=RESUME")
        wait_until(lambda: self.node("n3").get("fence", {"stage": "passed"})["stage"] == "passed"
                   and not self.reservations(), 240)


class RepeatTest(DrainLab):
    def test_a_node_returns_only_by_repeating_the_job_on_which_it_was_outvoted(self):
        value = self.write("software/value", "1")
        self.change_cluster(software=[str(value.parent)])
        self.misbehave(n1={"as": "flips"})
        self.slurm("scontrol", "update", "NodeName=n[4-6]", "State=DRAIN", "Reason=unused")
        job = self.submit(json.dumps({
            "name": "mine", "software": [str(value.parent)], "script": f"cat {value} > out",
            "outputs": ["out"], "resources": {"memory": "64M", "disk": "16M"},
            "redundancy": {"target_nresults": 3, "min_quorum": 2}}))
        self.wait_for([job])
        self.wait_until_drained("n1")
        self.misbehave()
        value.write_text("2")
        self.assertEqual(self.lab.nexa("node", "screen", "n1", "--wait").returncode, 1)
        self.wait_until_drained("n1")
        self.assertIn(f"has yet to pass a repeat of job {job}",
                      self.node("n1")["assessment"]["evidence"])
        value.write_text("1")
        self.lab.succeeds("node", "screen", "n1", "--wait")
        wait_until(lambda: not self.slurm_state("n1").startswith("drain"))


if __name__ == "__main__":
    slurm_lab.main()
