#!/usr/bin/env python3
"""The experiments of checks and of redundancy. tests/verify/judge/ has the single rules."""

import json
import os
import re
import tarfile
import time

import slurm_lab
from check_lab import WRONG_ON, CheckTest

TIMED = "start=$(date +%s%N); echo energy $e after $(($(date +%s%N) - start)) ns\n"
UNSEEDED = "/usr/bin/python3 -c 'import random, time; print(random.random(), time.time())'"


class ExperimentsTest(CheckTest):
    @classmethod
    def setUpClass(cls):
        cls.bring_up_for_checks()

    def pardon(self, node):
        self.assertEqual(self.statuses(), {node: "suspect"})
        self.lab.succeeds("node", "pardon", node, "--reason", "test")

    def test_a_family_needs_experiments_once_and_for_every_vote(self):
        script = WRONG_ON.format("n3") + "((e *= 3))\n" + TIMED
        for replicas in (3, 1):
            job = self.checked(script, "-w", "n1", "-x", "n3")
            row = self.assert_outcome(job, "confirmed")
            self.assertEqual([one["matches_job"] for one in row["replicas"]], [True] * replicas)
            self.assertRegex(self.lab.succeeds("check", job),
                             r"follows the clock.*\n +line 1: energy 1015050 after \[\d+\] ns")
            self.lab.succeeds("check", job, "--attestation", self.folder / f"{job}.jsonl")
        row = self.assert_outcome(self.checked(script, "-w", "n3"), "wrong", "printed output")
        self.assertEqual(len(row["replicas"]), 3)
        self.pardon("n3")

    def test_a_timing_that_the_shift_changes_slightly_takes_a_fourth_replica(self):
        script = ("start=$(date +%s%N); t=$(($(date +%s%N) - start))\n"
                  f"(($(date +%s) < {int(time.time()) + 86400})) || ((t += t / 5000))\n"
                  "echo energy $((6 * 7001)) in $t ns")
        for replicas in (4, 1):
            row = self.assert_outcome(self.checked(script), "confirmed")
            self.assertEqual([one["matches_job"] for one in row["replicas"]], [True] * replicas)

    def test_one_other_node_can_confirm_a_job_but_not_outvote_it(self):
        others = set(self.slurm("sinfo", "-hNo%N").split()) - {"n1", "n2"}
        options = ("-w", "n1", "-x", ",".join(others))
        self.assert_outcome(self.checked("e=$((6 * 7001))\n" + TIMED, *options), "confirmed")
        self.assert_outcome(self.checked(WRONG_ON.format("n1") + TIMED, *options), "unchecked",
                            "too few other nodes")

    def test_the_timings_of_tasks_on_several_nodes_are_excused(self):
        job = self.checked(f"srun bash -c 'e=$((7001 + SLURM_PROCID)); {TIMED}'", "-N2")
        self.assert_outcome(job, "confirmed")

    def test_replay_confirms_a_job_without_a_seed(self):
        script = f"{UNSEEDED} > r$SLURM_JOB_ID; srun {UNSEEDED}\n"
        row = self.assert_outcome(self.checked(script), "varies", "random bytes")
        self.assertEqual(row["details"]["variation"], "random_bytes")
        job = self.checked(script, "--nexa-check=replay")
        row = self.assert_outcome(job, "confirmed")
        self.assertEqual((len(row["replicas"]), row["details"]["excused"]), (1, []))
        self.assertRegex(self.output_of(job), r"^[-.e\d]+ [.\d]+\n$")
        job = self.checked(WRONG_ON.format("n2") + f"{UNSEEDED}; echo $e", "--nexa-check=replay",
                           "-w", "n2")
        self.assert_outcome(job, "wrong")
        self.pardon("n2")

    def test_a_job_that_a_recorded_one_submits_is_not_disturbed(self):
        job = self.checked("sbatch -Q --mem=100M -o next --wrap='echo \"[$LD_PRELOAD]\"'",
                           "--nexa-check=replay")
        self.assertEqual(self.finish(job), "COMPLETED")
        log = self.home / "next"
        self.until(lambda: log.exists() and "]" in log.read_text())
        # Under ASan, every job of the cluster inherits the sanitizer's runtime.
        self.assertEqual(log.read_text(), f"[{os.environ.get('LD_PRELOAD', '')}]\n")

    def test_a_job_that_failed_says_so(self):
        row = self.assert_outcome(self.checked("sort words; exit 3"), "confirmed",
                                  "the job failed with exit status 3")
        self.assertEqual(row["exit_status"], 3)

    def verdict_in(self, output):
        return json.loads(self.lab.succeeds("--json", "job", "verdict",
                                            re.findall(r"job (\d+): accepted", output)[0]))

    def attested(self, verdict, level, status):
        self.assertEqual(verdict["assurance"]["level"], level)
        archive, keys = self.folder / f"{verdict['job']}.tar", self.folder / "all.vkeys"
        self.lab.succeeds("job", "result", verdict["job"], "--archive", archive)
        with tarfile.open(archive) as files:
            keys.write_bytes(b"".join(files.extractfile(name).read() for name in files.getnames()
                                      if ".vkey" in name))
        done = self.lab.nexa("attest", "verify", "--archive", archive, "--key", keys,
                             "--verifier", keys, "--quorum", "2")
        self.assertEqual(done.returncode, status, done.stdout + done.stderr)
        return done.stdout

    def test_a_verified_family_needs_experiments_once_and_for_every_vote(self):
        script = WRONG_ON.format("n3") + "((e *= 3)); date +%s > stamp; exec > r\n" + TIMED
        for option, agreeing in (("-xn3", "3 of 3"), ("-xn3", "2 of 2"), ("-wn3", "2 of 3")):
            output = self.verified(script, option)
            self.assertRegex(output, f"(?s)r: follows the clock.*{agreeing} replicas agree")
            self.assertIn("energy 1015050 ", (self.home / "r").read_text())
            self.assertLessEqual(int((self.home / "stamp").read_text()), time.time())
        verdict = self.verdict_in(output)
        self.assertEqual({one["node"] for one in verdict["replicas"] if one["state"] == "invalid"},
                         {"n3"})
        self.assertTrue(verdict["assurance"]["partial"])
        self.assertRegex(self.attested(verdict, "compared", 0),
                         r"\br\b.*what differs in every replica")
        self.until(lambda: self.statuses() == {})  # it passes its control jobs

    def test_an_experiment_uses_nodes_again_if_no_others_are_left(self):
        others = set(self.slurm("sinfo", "-hNo%N").split()) - {"n1", "n2", "n3", "n4"}
        exclude = ["-x" + ",".join(others)] if others else []
        self.verified(f"srun bash -c 'e=$((7001 + SLURM_PROCID)); {TIMED}'", "-N2", *exclude)
        self.verified(WRONG_ON.format("n1") + TIMED, "-x" + ",".join(others | {"n3", "n4"}),
                      state="FAILED")
        self.assertEqual(self.statuses(), {})

    def test_an_experiment_leaves_the_real_caches_alone(self):
        entry = self.home / ".cache/tool/entry"
        self.own(".cache/tool/entry", "fresh")
        self.own("project/input", "")
        job = self.sbatch(f"find {entry} -mtime +7 -delete; date +%s > {entry}.time\n"
                          f"e=$((6 * 7001)); {TIMED}", "--nexa-redundancy=2",
                          f"--chdir={self.home}/project", f"--output={self.home}/slurm-%j.out")
        self.assertEqual(self.finish(job), "COMPLETED", self.output_of(job))
        self.assertIn("follows the clock", self.output_of(job))
        self.assertEqual(entry.read_text(), "fresh")
        self.assertLessEqual(int(entry.with_suffix(".time").read_text()), time.time())

    def test_a_dump_of_the_environment_is_listed_as_excused(self):
        script = "printenv > env.$SLURM_JOB_ID; seq 9 > r"
        output = self.verified(script)
        self.assertRegex(output, r"(excused|unverified) +env\.\d+")

    def test_a_wrong_number_beside_an_id_on_standard_error_is_outvoted(self):
        line = "echo $(cat /proc/sys/kernel/random/uuid) $((e * 3)) >&2; sort words > r"
        output = self.verified(WRONG_ON.format("n3") + line, "-wn3")
        self.assertRegex(output, r"(?s)^\S+ 1015050\n.*disputed +stderr.txt.*\[1015053\].*"
                                 r"unverified +stderr.txt.*2 of 3 replicas agree, partly verified")
        self.assertRegex(self.attested(self.verdict_in(output), "partly", 6), "(?m)^partly")
        self.until(lambda: self.statuses() == {})  # it passes its control jobs


if __name__ == "__main__":
    slurm_lab.main()
