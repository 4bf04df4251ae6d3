#!/usr/bin/env python3
"""Control jobs, `nexa node screen` and `nexa node pardon`, under the default rules."""

import json
import os
import pwd
import signal
import subprocess
import time
import unittest

import daemon_lab

JOB = ("name: count\ntime_limit: 30s\nresources: {memory: 64 MiB, disk: 16 MiB}\n"
       "script: seq 1000 > out.txt\noutputs: [out.txt]\n")
SORT = JOB.replace("count", "sorter").replace("seq 1000", "sort /input/words") + "inputs: [words]\n"


def cluster(liars=1, nodes=4, validation="", more=""):
    """Nodes n1, n2 … of as many owners. The first ones lie."""
    lines = [f"  - {{name: n{i}, tier: cpu, owner: lab-{i}, cores: 1, memory: 1 GiB, stake: 10"
             f"{', misbehaves: {as: lies}' if i <= liars else ''}}}\n" for i in range(1, nodes + 1)]
    return ("name: test.example/main\nnodes:\n" + "".join(lines) +
            f"validation: {{target_nresults: 3, min_quorum: 2{validation}}}\n"
            "credits: {stake_per_replica: 1}\nwelcome: 10000\n" + more)


class Screening(daemon_lab.DaemonTest):
    def start_with(self, text):
        self.write("cluster.yaml", text)
        self.start_daemon()

    def node(self, name):
        return self.document("node", "show", name)

    def wait_until(self, condition):
        end = time.monotonic() + 60
        while not condition():
            self.assertLess(time.monotonic(), end, self.daemon_log())
            time.sleep(0.05)

    def screen(self, *words):
        """The exit code, and the result of each node."""
        done = self.nexa("node", "screen", *words, "--wait", "--json")
        self.assertIn(done.returncode, (0, 1), done.stderr)
        return done.returncode, {row["name"]: row["result"]
                                 for row in json.loads(done.stdout)["nodes"]}

    def ledger(self):
        return [json.loads(line) for line in (self.state / "ledger.jsonl").read_text().splitlines()]

    def doctor(self):
        done = self.nexa("doctor", "--json", "--socket", self.socket,
                         "--cluster", self.cluster_file)
        return next(one for one in json.loads(done.stdout)["checks"] if one["check"] == "screening")

    def finish(self):
        self.stop_daemon()
        self.check_journals()

    def test_healthy_nodes_pass_with_fresh_seeds_and_nobody_pays(self):
        self.start_with(daemon_lab.FOUR_NODES)
        self.succeeds("node", "drain", "cpu-4")
        self.assertEqual(self.screen("--all"), (0, {
            "cpu-1": "passed", "cpu-2": "passed", "cpu-3": "passed", "cpu-4": "skipped",
            "hpc-1": "passed"}))
        self.assertEqual(self.screen("cpu-4"), (1, {"cpu-4": "skipped"}))
        self.assertEqual(self.document("queue", "--all")["jobs"], [])
        self.assertEqual(self.doctor()["state"], "ok")
        answers = [members["answer"] for word, members in self.facts() if word == "control_asked"]
        self.assertEqual(len(set(answers)), 4)
        self.finish()
        self.assertEqual({entry["code"] for entry in self.ledger() if "code" in entry},
                         {"grant", "stake"})

    def test_a_liar_fails_is_shown_and_is_refunded_once(self):
        self.start_with(cluster())
        self.assertEqual(self.screen("n1", "n2"), (1, {"n1": "failed", "n2": "passed"}))
        liar = self.node("n1")
        self.assertEqual((liar["state"], liar["stake"]), ("quarantined", "0.000000"))
        evidence = "wrong answer to control job 1"
        self.assertIn(f"n1 is faulty: {evidence}; quarantined until", self.succeeds("node", "list"))
        self.assertIn(f"|faulty|{evidence}", self.succeeds("node", "list", "--parsable"))
        self.assertIn(f"node n1 is faulty: {evidence}", self.daemon_log())
        self.assertIn(evidence, self.doctor()["found"])
        self.assertEqual(self.screen("n1"), (1, {"n1": "quarantined"}))
        reason = 'DIMM "B2" replaced'
        for refund in ("10.000000", "0.000000"):
            pardoned = self.document("node", "pardon", "n1", "--reason", reason)
            self.assertEqual((pardoned["state"], pardoned["stake"], pardoned["pardon"]["refund"]),
                             ("up", "10.000000", refund))
            self.assertEqual(pardoned["assessment"]["status"], "ok")
            note = [entry for entry in self.ledger() if entry["type"] == "pardon"][-1]
            self.assertEqual((note["reason"], note["refund"]), (reason, refund))
        self.assertEqual(len([one for one in self.ledger() if one.get("code") == "refund"]), 1)
        self.finish()

    def test_a_node_that_the_old_rules_expelled_is_pardoned_and_works_again(self):
        old = ", rules: strikes, wrong: {after: 1, first: 1ms, longest: 1ms}"
        self.start_with(cluster(nodes=3, validation=old))
        self.fails(2, "node", "screen", "n1", says="has no control jobs")
        for _ in range(20):
            self.wait_for([self.submit(JOB)])
            if self.node("n1")["state"] == "expelled":
                break
        self.assertEqual(self.node("n1")["state"], "expelled")
        self.stop_daemon()
        self.start_with(cluster(liars=0, nodes=3))
        self.assertIn("n1 is penalized: ", self.succeeds("node", "list"))
        self.assertIn("10.000000 credits refunded",
                      self.succeeds("node", "pardon", "n1", "--reason", "it was honest"))
        job = self.submit(JOB)
        self.assertEqual(self.wait_for([job]), {job: "accepted"})
        states = {one["node"]: one["state"]
                  for one in self.document("job", "verdict", job)["replicas"]}
        self.assertEqual(states["n1"], "valid")
        self.finish()

    def test_an_outvoted_node_is_screened_without_a_trace_in_the_queue(self):
        self.start_with(cluster())
        self.succeeds("submit", self.write("array.yaml", JOB + "array: 1-6\n"))
        self.assertEqual(set(self.wait_for(range(1, 7)).values()), {"accepted"})
        self.wait_until(lambda: self.node("n1")["state"] != "up")
        self.assertRegex(self.daemon_log(), r"(?s)node n1 is suspect: outvoted.*n1 is faulty")
        self.assertEqual([row["job"] for row in self.document("queue", "--all")["jobs"]],
                         list(range(1, 7)))
        self.finish()

    def test_the_circuit_breaker_leaves_most_of_a_failing_tier_to_the_operator(self):
        self.start_with(cluster(liars=3))
        self.assertEqual(self.screen("--all"),
                         (1, {"n1": "failed", "n2": "failed", "n3": "failed", "n4": "passed"}))
        nodes = self.document("node", "list")["nodes"]
        self.assertEqual(sorted(node["state"] for node in nodes), ["quarantined"] + ["up"] * 3)
        self.assertEqual(sum(node["assessment"]["breaker_open"] for node in nodes), 2)
        self.assertEqual(self.doctor()["state"], "problem")
        self.assertIn("circuit breaker", self.daemon_log())
        self.finish()

    def test_a_waiting_job_says_until_when_and_starts_once_a_node_is_back(self):
        self.start_with(cluster(nodes=3))
        self.screen("n1")
        self.succeeds("node", "drain", "n2")
        self.succeeds("node", "drain", "n3")
        run = self.start("run", self.write("job.yaml", JOB), "--socket", self.socket)
        self.addCleanup(run.communicate)
        self.addCleanup(run.kill)
        why = (r"no suitable node is available: n1 quarantined until \d{4}-\S+Z; "
               r"n2, n3 drained until an administrator undoes it")
        self.assertRegex(run.stderr.readline(), "note: job 2 is waiting: " + why)
        self.assertRegex(self.succeeds("queue"), why)
        self.assertRegex(self.succeeds("explain", 2), why)
        self.assertEqual(self.document("queue")["jobs"][0]["until"],
                         self.node("n1")["quarantine"]["until"])
        self.succeeds("node", "pardon", "n1", "--reason", "needed")
        self.wait_until(lambda: self.state_of(2) == "running")

    def test_a_comparison_that_runs_out_of_time_counts_against_no_node(self):
        self.start_with(cluster(liars=0))
        self.write("slow.sh", "#!/bin/sh\nsleep 2\n").chmod(0o755)
        job = self.submit(JOB.replace("seq 1000", "date +%N").replace(
            "[out.txt]", "[{path: out.txt, comparator: 'script:path=slow.sh'}]\ninputs: [slow.sh]"))

        def second_examination():
            return [pid for pid, words in daemon_lab.command_lines()
                    if words[1] == b"--examine-result"
                    and words[2] == f"{self.state}/jobs/{job}/2".encode()]

        self.wait_until(second_examination)
        os.kill(min(second_examination()), signal.SIGXCPU)
        self.assertEqual(self.wait_for([job]), {job: "accepted"})
        self.assertIn("the comparison of its outputs ran out of time", self.daemon_log())
        for node in self.document("node", "list")["nodes"]:
            self.assertEqual((node["state"], node["stake"]), ("up", "10.000000"))

    def named(self, digest):
        self.write("controls/sort.yaml", SORT)
        self.write("controls/words", "b\na\n")
        return f"controls:\n  jobs:\n    - {{file: controls/sort.yaml, digest: '{digest}'}}\n"

    def test_a_job_file_counts_against_nodes_once_one_has_reproduced_its_digest(self):
        self.start_with(cluster(liars=0, more=self.named("0" * 64)))
        self.assertEqual(self.screen("n2"), (1, {"n2": "inconclusive"}))
        self.assertEqual(self.node("n2")["assessment"]["status"], "ok")
        job = int(self.succeeds("submit", "controls/sort.yaml", "--parsable"))
        self.wait_for([job])
        digest = self.document("job", "verdict", job)["digest"]
        self.assertIn(f"the result has the digest {digest}", self.daemon_log())
        self.write("cluster.yaml", cluster(liars=1, more=self.named(digest)))
        self.daemon.send_signal(signal.SIGHUP)
        self.wait_until(lambda: "reloaded the cluster file" in self.daemon_log())
        self.assertEqual(self.screen("n3"), (0, {"n3": "passed"}))
        self.assertEqual(self.screen("n1"), (1, {"n1": "failed"}))
        asked = [members for word, members in self.facts() if word == "control_asked"][-1]
        self.assertEqual((asked["node"], asked["description"]["name"]), ("n1", "sorter"))
        self.finish()

    def test_a_diagnostic_accuses_by_its_exit_status_unless_it_could_not_run(self):
        status = self.write("software/status", "0")
        software = f"software: [{status.parent}]\n"
        test = JOB.replace("out.txt\n", f"out.txt; exit $(cat {status})\n", 1) + software
        self.start_with(cluster(liars=0, more=software))
        self.wait_for([self.submit(test)])
        digest = self.document("job", "verdict", 1)["digest"]
        self.stop_daemon()
        self.write("test.yaml", test)
        controls = f"controls: {{jobs: [{{file: test.yaml, digest: '{digest}'}}]}}\n"
        self.start_with(cluster(liars=0, more=software + controls))
        self.assertEqual(self.screen("n1"), (0, {"n1": "passed"}))
        status.write_text("127")
        self.screen("n2")
        self.wait_until(lambda: self.node("n2")["controls"]["passed"] == 1)
        self.assertEqual(self.node("n2")["assessment"]["status"], "ok")
        status.write_text("2")
        self.screen("n3")
        self.wait_until(lambda: self.node("n3")["controls"]["passed"] == 1)
        self.assertEqual(self.node("n3")["assessment"]["status"], "suspect")
        self.assertIn("the site's test test.yaml", self.node("n3")["assessment"]["evidence"])
        status.write_text("0")
        self.screen("n3")
        self.assertEqual(self.node("n3")["assessment"]["status"], "ok")
        self.finish()

    def test_a_control_job_that_cannot_be_checked_stops_the_start(self):
        self.write("cluster.yaml", cluster(more=self.named("0" * 64)))
        for text, message in (
                (SORT.replace("[out.txt]", "[]"), "sort.yaml:1:1: error: a control job needs"),
                (SORT + "array: 1-2\n", "cannot have 'array'"),
                (SORT.replace("[words]", "[missing]"), "sort.yaml:6:")):
            self.write("controls/sort.yaml", text)
            self.fails(2, "run", self.write("job.yaml", JOB), "--cluster", "cluster.yaml",
                       "--state", "private", says=message)

    def test_wrong_requests_are_refused(self):
        self.start_with(cluster())
        self.fails(2, "node", "screen", says="--all")
        self.fails(2, "node", "screen", "n2", "n9", says="unknown node 'n9'")
        self.fails(2, "node", "pardon", "n1", says="--reason")
        self.fails(2, "node", "pardon", "n1", "--reason", "a\nb", says="one line")
        self.assertFalse({"screening_asked", "pardon_granted"} & {word for word, _ in self.facts()})

    @unittest.skipUnless(os.geteuid() == 0, "needs a second user")
    def test_only_administrators_screen_and_pardon(self):
        program = self.command_for_all()
        self.start_with(cluster())
        for words in (("screen", "--all"), ("pardon", "n1", "--reason", "mine")):
            done = subprocess.run(
                [program, "node", *words, "--socket", self.socket], capture_output=True, text=True,
                user=pwd.getpwnam("nobody").pw_uid, check=False)
            self.assertEqual(done.returncode, 4, done.stderr)
            self.assertIn("requires administrator privileges", done.stderr)


if __name__ == "__main__":
    unittest.main()
