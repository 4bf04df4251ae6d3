#!/usr/bin/env python3
"""Nothing that a job does gets a healthy node penalized, on the clusters that come with nexapod."""

import json
import unittest

import common

LOCAL = common.SOURCES / "configs/local.yaml"
LIAR = common.SOURCES / "configs/local-liar.yaml"
GOOD = "script: seq 1000 > digits.txt\noutputs: [digits.txt]\n"


class HealthyNodes(common.CommandTest):
    def run_job(self, text, cluster=LOCAL):
        """The verdicts of `nexa run`."""
        done = self.nexa("run", self.write("job.yaml", "name: sample\n" + text),
                         "--cluster", cluster, "--state", "state", "--json")
        self.assertIn(done.returncode, (0, 1), done.stdout + done.stderr)
        return [job["verdict"] for job in json.loads(done.stdout)["jobs"]]

    def nodes(self):
        return {node["name"]: node
                for node in self.document("node", "list", "--state", "state")["nodes"]}

    def check_nobody_is_penalized(self):
        self.assertEqual({node["state"] for node in self.nodes().values()}, {"up"})
        self.assertNotIn('"type":"convict"', (self.folder / "state/ledger.jsonl").read_text())
        self.assertEqual(self.run_job(GOOD)[0]["outcome"], "accepted")

    def check_accepted(self, text):
        verdict = self.run_job(text)[0]
        self.assertEqual(verdict["outcome"], "accepted", verdict.get("reason"))
        self.assertEqual({replica["state"] for replica in verdict["replicas"]}, {"valid"})
        self.check_nobody_is_penalized()

    def test_an_array_whose_archives_hold_timestamps(self):
        # Tenths of a second, so that some replicas agree and others are outvoted.
        verdicts = self.run_job(
            "time_limit: 1m\narray: 1-30\noutputs: [res.tar.gz]\nscript: |\n"
            "  seq 1000 > a.txt; tar czf res.tar.gz --mtime=@$(date +%s%1N) a.txt\n")
        self.assertNotEqual({verdict["outcome"] for verdict in verdicts}, {"accepted"})
        self.check_nobody_is_penalized()

    def test_the_submitter_pays_for_replicas_that_all_differ(self):
        verdict = self.run_job("script: date +%N > now.txt\noutputs: [now.txt]\n")[0]
        self.assertEqual(verdict["why"], "nondeterministic")
        # The shipped cluster charges 0.01 credits per replica, and more for its time.
        self.assertGreaterEqual(float(verdict["money"]["reward"]) + float(verdict["money"]["fee"]),
                                0.04)
        self.check_nobody_is_penalized()

    def test_a_typo_that_is_run_again_and_again(self):
        for _ in range(8):
            verdict = self.run_job("script: no-such-program\noutputs: []\n")[0]
            self.assertEqual(verdict["outcome"], "failed")
        self.check_nobody_is_penalized()

    def test_a_time_limit_that_no_node_can_meet(self):
        verdicts = self.run_job("script: sleep 30\ntime_limit: 1s\narray: 1-8\noutputs: []\n")
        self.assertEqual({verdict["outcome"] for verdict in verdicts}, {"failed"})
        self.check_nobody_is_penalized()

    def test_more_comparators_than_a_statement_can_name(self):
        outputs = [{"path": f"series-{i}.txt", "comparator": "absrel:rtol=1e-6"} for i in range(60)]
        self.check_accepted("script: for i in $(seq 0 59); do echo 1.5 > series-$i.txt; done\n"
                            f"outputs: {json.dumps(outputs)}\n")

    def test_output_paths_that_a_statement_cannot_name(self):
        self.check_accepted(
            "outputs: [out]\nscript: |\n  d=$(printf %0200d 0); p=out/$d/$d/$d/$d/$d/$d\n"
            "  mkdir -p $p; echo 1 > $p/file\n")

    def test_output_names_that_double_in_json(self):
        self.check_accepted(
            "outputs: [out]\nscript: |\n  d=$(printf %0240d 0 | tr 0 '\"'); p=out/$d/$d/$d\n"
            "  mkdir -p $p; for i in $(seq 1900); do : > $p/$d$i; done\n")

    def test_outputs_that_a_background_process_keeps_changing(self):
        verdict = self.run_job("outputs: [log]\nscript: |\n  : > log\n"
                               "  seq 99999 | while read -r n; do echo $n >> log; done &\n")[0]
        self.assertEqual({replica["state"] for replica in verdict["replicas"]}, {"valid"})
        self.check_nobody_is_penalized()

    def test_the_liar_is_caught_by_one_run_and_jobs_go_on_without_it(self):
        self.assertEqual(self.run_job(GOOD, LIAR)[0]["outcome"], "accepted")
        # In the ledger already: no later command has finished the control job.
        self.assertIn('"type":"convict"', (self.folder / "state/ledger.jsonl").read_text())
        nodes = self.nodes()
        liar = nodes.pop("liar")
        self.assertIn("wrong answer to control job 2", liar["assessment"]["evidence"])
        self.assertEqual({node["assessment"]["status"] for node in nodes.values()}, {"ok"})
        self.assertEqual(self.run_job(GOOD, LIAR)[0]["outcome"], "accepted")

    def test_jobs_reach_their_quorum_once_the_liar_is_expelled(self):
        rules = "wrong: {after: 1, first: 10s, longest: 1m}"
        self.assertIn(rules, LIAR.read_text())
        cluster = self.write("liar.yaml", LIAR.read_text().replace(
            rules, "wrong: {after: 1, first: 1ms, longest: 1ms}"))
        for _ in range(20):
            self.assertEqual(self.run_job(GOOD, cluster)[0]["outcome"], "accepted")
            if self.nodes()["liar"]["state"] == "expelled":
                break
        self.assertEqual(self.nodes()["liar"]["state"], "expelled")
        self.assertEqual(self.run_job(GOOD, cluster)[0]["outcome"], "accepted")


if __name__ == "__main__":
    unittest.main()
