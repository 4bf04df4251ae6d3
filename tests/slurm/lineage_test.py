#!/usr/bin/env python3
"""A checked job inherits the verdict on the files that it has used."""

import json
import os

import slurm_lab
from check_lab import WRONG_ON, CheckTest
from slurm_lab import NOBODY


class LineageTest(CheckTest):
    @classmethod
    def setUpClass(cls):
        cls.bring_up_for_checks()

    def step(self, script, node, *options):
        job = self.checked(script, "-w", node, *options)
        self.assertEqual(self.finish(job), "COMPLETED")
        return job

    def listed(self, status, directory=None):
        done = self.lab.nexa("--json", "check", directory or self.home, user=NOBODY)
        self.assertEqual(done.returncode, status, done.stdout + done.stderr)
        answer = json.loads(done.stdout)
        return ({os.path.basename(file["path"]): file["outcome"] for file in answer["files"]},
                [int(job) for job in answer["run_again"]])

    def test_a_pipeline_is_derived_from_its_wrong_step_until_it_runs_again(self):
        self.assertEqual(self.listed(1), ({}, []))
        scripts = (WRONG_ON.format("n3") + "echo $e > energy", "sha256sum energy > sum",
                   "cat sum words > report")
        apart = self.step("sort words > sorted", "n1")
        first = self.step(scripts[0], "n3")
        os.utime(self.home / "energy")  # as Snakemake does
        later = [self.step(script, "n1") for script in scripts[1:]]
        row = self.assert_outcome(later[1], "derived", f"job {first}")
        self.assertEqual(row["derived_from"], str(first))
        self.assert_outcome(apart, "confirmed")
        self.assertEqual(self.listed(1), ({"energy": "wrong", "sum": "derived", "report": "derived",
                                           "sorted": "confirmed"}, [first, *later]))
        refused = self.lab.nexa("check", later[0], "--attestation", self.folder / "derived.jsonl")
        self.assertIn("has no attestation", refused.stderr)
        stranger = self.lab.nexa("--json", "check", self.folder, user=1)
        self.assertNotIn("energy", stranger.stdout)

        again = [self.step(script, "n1") for script in scripts]
        self.assert_outcome(again[2], "confirmed")
        self.assert_outcome(later[1], "derived")
        (self.home / "sorted").write_text("x\ny\n")
        self.assertEqual(self.listed(6),
                         (dict.fromkeys(("energy", "sum", "report"), "confirmed"), []))

    def test_a_directory_is_confirmed_only_if_all_its_files_are(self):
        self.assert_outcome(self.step("mkdir out; sort words > out/sorted", "n1"), "confirmed")
        out, right = self.home / "out", {"sorted": "confirmed"}
        self.assertEqual(self.listed(0, out), (right, []))
        wrong = self.step(WRONG_ON.format("n6") + "echo $e > result", "n6")
        self.assert_outcome(wrong, "wrong")
        (out / "link").symlink_to("../result")
        self.assertEqual(self.listed(1, out), (right | {"link": "wrong"}, [wrong]))
        (self.home / "result").replace(out / "link")
        self.assertEqual(self.listed(6, out), (right, []))
        (out / "private").mkdir(0o700)
        (out / os.fsdecode(b"caf\xe9")).touch()
        self.assertEqual(self.listed(1, out),
                         (right | {"private": "unchecked", "caf?": "unchecked"}, []))

    def test_standard_output_and_an_update_in_place_pass_a_verdict_on(self):
        self.slurm("scontrol", "update", "nodename=n[1-3,5-6]", "state=drain", "reason=x")
        try:
            first = self.step(WRONG_ON.format("n4") + "echo $e | tee energy", "n4", "-oprinted.txt")
            later = [self.step(script, "n4") for script in (
                "sha256sum printed.txt > sum", "printf 9 1<> energy")]
        finally:
            self.slurm("scontrol", "update", "nodename=n[1-3,5-6]", "state=resume")
        for job in later:
            self.assert_outcome(job, "derived", f"job {first}")

    def test_a_replica_shows_the_files_that_the_node_does_not_observe(self):
        scratch = self.folder / "lasting"
        scratch.mkdir()
        os.chown(scratch, NOBODY, NOBODY)
        option = f"--export=ALL,TMPDIR={scratch}"
        first = self.step(WRONG_ON.format("n2") + "echo $e > $TMPDIR/energy", "n2", option)
        self.assert_outcome(first, "wrong")
        second = self.step("sha256sum $TMPDIR/energy > sum", "n1", option)
        self.assert_outcome(second, "derived", f"job {first}")
        self.assertEqual(self.listed(1, scratch), ({"energy": "wrong"}, [first]))


if __name__ == "__main__":
    slurm_lab.main()
