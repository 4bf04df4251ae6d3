#!/usr/bin/env python3
"""A policy file that a cluster names, and that is replaced while jobs wait."""

import signal
import time
import unittest

import daemon_lab

CLUSTER = """\
name: test.example/main
policy: tuned.yaml
nodes:
  - {name: "cpu-[1-3]", tier: cpu, owner: "lab-[1-3]", cores: 1, memory: 1 GiB, stake: 10}
welcome: 10000
"""
NODES = ("cpu-1", "cpu-2", "cpu-3")
JOB = "name: sample\ntime_limit: {limit}s\nscript: 'echo 1 > out.txt'\noutputs: [out.txt]\n"


class Policy(daemon_lab.DaemonTest):
    cluster = CLUSTER

    def setUp(self):
        super().setUp()
        self.policy = self.write("tuned.yaml", "order: fcfs\n")
        self.start_daemon()

    def reload(self, policy, says):
        """Replaces the policy file, and waits until the daemon has said something about it."""
        self.policy.write_text(policy)
        self.wait_for_word(says)

    def wait_for_word(self, says):
        self.daemon.send_signal(signal.SIGHUP)
        end = time.monotonic() + 60
        while says not in self.daemon_log():
            self.assertLess(time.monotonic(), end, self.daemon_log())
            time.sleep(0.02)

    def test_jobs_that_wait_follow_a_policy_that_comes_later(self):
        for node in NODES:
            self.succeeds("node", "drain", node)
        long, short = (self.submit(JOB.format(limit=limit)) for limit in (90, 10))
        self.reload("name: tuned\norder: sjf\n", "policy sjf")
        for node in NODES:
            self.succeeds("node", "drain", node, "--undo")
        self.wait_for([long, short])
        ends = [members["job"] for word, members in self.facts() if word == "committed"]
        self.assertEqual((ends[0], ends[-1]), (short, long))
        self.stop_daemon()
        self.check_journals()

    def test_later_jobs_follow_other_rules_of_validation(self):
        before = self.submit(JOB.format(limit=10))
        rules = "validation: {policy: fixed, target_nresults: 3, min_quorum: 2}\n"
        self.cluster_file.write_text(CLUSTER.replace("/main", "/other") + rules)
        self.wait_for_word("initialized with a different 'name'")
        self.cluster_file.write_text(CLUSTER + rules)
        self.wait_for_word("reloaded the cluster file")
        after = self.submit(JOB.format(limit=10))
        self.wait_for([before, after])
        self.assertEqual([len(self.document("job", "verdict", job)["replicas"])
                          for job in (before, after)], [2, 3])
        self.stop_daemon()
        self.check_journals()

    def test_a_faulty_policy_changes_nothing(self):
        self.reload("order: sjx\n", "tuned.yaml:1:8: error: unknown policy 'sjx'")
        self.assertIn("keeping the current configuration", self.daemon_log())
        job = self.submit(JOB.format(limit=10))
        self.assertEqual(self.wait_for([job]), {job: "accepted"})


if __name__ == "__main__":
    unittest.main()
