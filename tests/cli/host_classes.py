"""nexad with default settings on two host classes, and outputs that a command prints."""

import json
import os
import unittest

import common
import daemon_lab
from agent_lab import Agent, AgentTest
from api_lab import CLUSTER, wait_until

CPUS = sorted(os.sched_getaffinity(0))
OLD = "x86-64-v2/other/glibc-2.17"


@unittest.skipUnless(len(CPUS) > 1, "the classes are told apart by their CPU")
class TwoClasses(AgentTest):
    cluster = f"""\
name: {CLUSTER}
nodes:
  - {{name: "new-[1-2]", tier: cpu, owner: "lab-[1-2]", memory: 2 GiB}}
agents: {{min_stake: 10, heartbeat: 1s}}
welcome: 100000
"""

    def setUp(self):
        os.sched_setaffinity(0, CPUS[:1])
        self.addCleanup(os.sched_setaffinity, 0, CPUS)
        super().setUp()
        self.old = Agent(self, "old", "--host-class", OLD,
                         prefix=["taskset", "-c", str(CPUS[-1])]).start()

    def run_job(self, on_old="0.30000000000000004", tail="", **keys):
        script = (f"if grep -q 'Cpus_allowed_list:.{CPUS[-1]}$' /proc/self/status; "
                  f"then echo {on_old}; else echo 0.29999999999999999; fi > y.txt{tail}")
        job = self.submit(json.dumps({
            "name": "model", "script": script, "outputs": ["y.txt"], "offsite": True,
            "resources": {"memory": "64 MiB", "disk": "16 MiB"}, **keys}))
        self.wait_for([job])
        return job, self.document("job", "verdict", job)

    def until_old_takes_part(self, **keys):
        for _ in range(40):
            job, verdict = self.run_job(**keys)
            if "old" in self.states(verdict):
                return job, verdict
        return self.fail("the agent got no work")

    @staticmethod
    def states(verdict):
        return {one["node"]: one["state"] for one in verdict["replicas"]}

    def host_class(self, node):
        return self.document("node", "show", node)["host_class"]

    def test_classes_are_detected_and_survive_a_restart(self):
        detected = self.host_class("new-1")
        self.assertRegex(detected, r"^[\w.-]+/[\w.-]+/glibc-2\.\d+$")
        job, _ = self.until_old_takes_part()
        self.old.kill()
        self.restart_daemon()
        self.assertEqual(self.host_class("old"), OLD)
        self.old.succeeds("set", "--host-class", "auto")
        self.old.start()
        wait_until(lambda: self.host_class("old") == detected)
        self.restart_daemon()
        replicas = self.document("job", "verdict", job)["replicas"]
        self.assertEqual([one["host_class"] for one in replicas if one["node"] == "old"], [OLD])

    def test_a_lone_class_is_paid_and_the_family_is_then_paired(self):
        job, verdict = self.until_old_takes_part()
        self.assertEqual((verdict["outcome"], verdict["quorum"]["agreeing"]), ("accepted", 2))
        self.assertEqual(set(self.states(verdict).values()), {"valid"})
        self.assertRegex(self.succeeds("job", "verdict", job),
                         rf"(?s)hardware +replica \d \({OLD}\) differs .* in the last bits; it is "
                         r"paid.*use all nodes.*rtol=1e-12")
        self.restart_daemon()
        for _ in range(4):
            later_job, later = self.run_job()
            expected = {"new-1": "valid", "new-2": "valid"}
            if any(one["purpose"] == "cross_class" for one in later["replicas"]):
                expected["old"] = "valid"  # drawn for one paired job in a hundred
                job = later_job
            self.assertEqual(self.states(later), expected)
            self.assertEqual(later["host_classes"]["learned_from"], job)
        self.assertEqual(self.document("node", "show", "old")["strikes"], [])

    def test_the_hinted_tolerance_lets_a_job_use_all_nodes(self):
        _, verdict = self.until_old_takes_part()
        outputs = [{"path": one["path"], "comparator": one["comparator"]}
                   for one in verdict["host_classes"]["suggestion"]["outputs"]]
        _, verdict = self.until_old_takes_part(outputs=outputs)
        self.assertEqual((len(verdict["replicas"]), verdict["quorum"]["agreeing"]), (2, 2))

    def test_amplified_rounding_is_paid_and_confirms_nothing(self):
        job, verdict = self.until_old_takes_part(on_old="0.300005")
        self.assertEqual(self.states(verdict), {"old": "valid", "new-1": "valid", "new-2": "valid"})
        self.assertEqual(verdict["quorum"]["agreeing"], 2)
        self.assertEqual(self.document("node", "show", "old")["assessment"]["status"], "ok")
        later_job, later = self.run_job(on_old="0.300005")
        # The class is drawn for one paired job in a hundred, and then differs again.
        is_drawn = any(one["purpose"] == "cross_class" for one in later["replicas"])
        self.assertEqual("old" in self.states(later), is_drawn)
        self.assertIn(later["host_classes"]["learned_from"],
                      (job, later_job) if is_drawn else (job,))

    def test_a_class_does_not_excuse_an_error(self):
        _, verdict = self.until_old_takes_part(on_old="0.3003")
        self.assertEqual(self.states(verdict),
                         {"old": "invalid", "new-1": "valid", "new-2": "valid"})

    def test_a_large_difference_is_paid_if_another_node_of_the_class_repeats_it(self):
        Agent(self, "old2", "--host-class", OLD, prefix=["taskset", "-c", str(CPUS[-1])]).start()
        for _ in range(40):
            job, verdict = self.run_job(on_old="0.7")
            if len({one["host_class"] for one in verdict["replicas"]}) == 2:
                break
        self.assertEqual(self.states(verdict),
                         dict.fromkeys(("old", "old2", "new-1", "new-2"), "valid"))
        self.assertEqual(verdict["quorum"]["agreeing"], 2)
        self.assertIn("as its class does", self.succeeds("job", "verdict", job))
        self.restart_daemon()
        for node in ("old", "old2", "new-1", "new-2"):
            self.assertEqual(self.document("node", "show", node)["assessment"]["status"], "ok")
        _, later = self.run_job(on_old="0.7")
        self.assertEqual(later["host_classes"]["learned_from"], job)
        self.assertEqual(len({one["host_class"] for one in later["replicas"]
                              if one["purpose"] in ("work", "quorum")}), 1)

    def test_a_chaotic_model_with_a_dated_log_gets_a_hint_and_then_a_rule(self):
        keys = {"outputs": ["y.txt", "run.log"], "tail": "; date +%FT%T.%N > run.log"}
        _, verdict = self.run_job(on_old="0.7", provider="old", **keys)
        suggestion = verdict["diagnosis"]["suggestion"]
        self.assertIn("also set 'redundancy: {hr: uarch}'", suggestion["yaml"])
        keys["outputs"] = [{key: one[key] for key in ("path", "compare")}
                           for one in suggestion["outputs"]]
        for _ in range(3):
            _, verdict = self.run_job(on_old="0.7", redundancy={"hr": "uarch"}, **keys)
            self.assertEqual(verdict["outcome"], "accepted")
            self.assertNotIn("invalid", self.states(verdict).values())


class Printing(daemon_lab.DaemonTest):
    def verdict(self, command):
        job = self.submit(json.dumps({
            "name": "job", "script": "echo 42 $(date +%N) > 'a b'",
            "outputs": [{"path": "a b", "print": command}],
            "resources": {"memory": "64 MiB", "disk": "16 MiB"}}))
        self.wait_for([job])
        return self.document("job", "verdict", job)

    def setUp(self):
        super().setUp()
        self.start_daemon()

    def test_only_the_printed_part_is_verified(self):
        verdict = self.verdict("cut -d' ' -f1")
        self.assertEqual((verdict["outcome"], verdict["unverified"]),
                         ("accepted", [{"path": "a b", "part": "what its command does not print"}]))

    def test_a_command_that_fails_verifies_nothing(self):
        for command, says in (("no-such-program", "is not installed"), ("true", "printed nothing"),
                              ("false {} | wc -l", "exited with status 1"),
                              (f"cat {self.folder}/job-1.yaml #", "exited with status 1")):
            verdict = self.verdict(command)
            self.assertEqual(verdict["outcome"], "failed")
            self.assertIn(says, json.dumps(verdict))


if __name__ == "__main__":
    common.main()
