#!/usr/bin/env python3
"""Verified jobs whose inputs are too large to be copied, and change while the job runs."""

import subprocess
from concurrent.futures import ThreadPoolExecutor

import slurm_lab
from script_lab import ScriptTest
from slurm_lab import NOBODY, mount, wait_until

SIZE = 65 << 20
COUNT = "wc -c < data > count"


class LargeInputsTest(ScriptTest):
    @classmethod
    def setUpClass(cls):
        cls.bring_up(spank_only=True)

    def setUp(self):
        super().setUp()
        self.gate = self.folder / "gate"
        self.addCleanup(self.gate.touch)
        self.wait = f"until [ -e {self.gate} ]; do sleep 0.2; done"
        # A file system with reflinks copies files of any size.
        clone = ["cp", "--reflink=always", self.home / "words", self.folder / "clone"]
        if subprocess.run(clone, capture_output=True, check=False).returncode == 0:
            mount(self.addCleanup, "-t", "tmpfs", "-o", f"mode=700,uid={NOBODY},gid={NOBODY}",
                  "none", self.home)
            self.own("words", "b\na\n")
        self.data = self.own("data", "x" * SIZE)

    def logs(self):
        return [log.read_text() for log in self.home.glob(".nexapod/*/replica-*/stdout")]

    def run_with_change(self, script, change, state):
        """Makes the change while both replicas wait between the two parts of the script."""
        job = self.sbatch(f"{script[0]}\necho up\n{self.wait}\n{script[1]}", "--nexa-redundancy=2")
        wait_until(lambda: self.logs() == ["up\n"] * 2, seconds=120)
        change()
        return self.end_of(job, state)

    def run_with_change_between_replicas(self, change, state, script=COUNT):
        """Makes the change after the first replica has ended, and before the second can start."""
        blocker = self.sbatch(self.wait, "--nodes=5", "--exclude=n1", "--exclusive")
        wait_until(lambda: self.slurm("squeue", "-h", "-o%T", f"--job={blocker}") == "RUNNING\n")
        job = self.sbatch(script, "--nexa-redundancy=2")
        wait_until(lambda: list(self.home.glob(".nexapod/*/replica-*/changes")), seconds=120)
        change()
        return self.end_of(job, state)

    def end_of(self, job, state):
        self.gate.touch()
        self.assertEqual(self.finish(job, 240), state, self.output_of(job))
        for node in self.document("node", "list")["nodes"]:
            self.assertNotIn("wrong_results", self.node(node["name"]))
        return self.output_of(job)

    def count(self):
        return int((self.home / "count").read_text())

    def append(self):
        with self.data.open("a") as data:
            data.write("more")

    def test_a_deleted_input_fails_the_job_and_the_first_result_is_kept(self):
        output = self.run_with_change_between_replicas(self.data.unlink, "FAILED")
        self.assertIn("data: No such file", output)
        self.assertIn("from an earlier run, the UNVERIFIED files", output)
        self.assertFalse((self.home / "count").exists())
        kept = self.home.glob("nexapod-unverified-*/*/count")
        self.assertIn(f"{SIZE}\n", [path.read_text() for path in kept])

    def test_a_replaced_input_makes_the_job_run_again(self):
        output = self.run_with_change_between_replicas(
            lambda: self.own("new", "short").replace(self.data), "COMPLETED")
        self.assertIn(f"because its input '{self.data}' had changed", output)
        self.assertEqual(self.count(), 5)

    def test_an_input_that_is_written_to_while_it_is_open_makes_the_job_run_again(self):
        output = self.run_with_change(("exec 3< data", "wc -c <&3 > count"), self.append,
                                      "COMPLETED")
        self.assertIn("had changed", output)
        self.assertEqual(self.count(), SIZE + 4)

    def test_a_later_step_does_not_read_a_deleted_input_as_empty(self):
        (self.home / "link").symlink_to("data")
        output = self.run_with_change(("", "srun wc -c link > count"), self.data.unlink, "FAILED")
        self.assertIn("link: No such file", output)

    def test_a_deleted_input_is_not_listed_as_empty(self):
        self.run_with_change_between_replicas(
            self.data.unlink, "COMPLETED", "find . -name data -printf '%s\\n' > sizes; seq 3 > r")
        self.assertEqual((self.home / "sizes").read_text(), "")

    def test_an_input_that_was_away_for_a_while_is_not_dropped_as_empty(self):
        away = self.home / "away"
        back = self.folder / "back"
        self.addCleanup(back.touch)
        step = f"bash -c 'echo in step; until [ -e {back} ]; do sleep 0.2; done; [ -s data ]'"

        def move_away_while_the_steps_start():
            self.data.rename(away)
            self.gate.touch()
            wait_until(lambda: self.logs() == ["up\nin step\n"] * 2, seconds=120)
            away.rename(self.data)
            back.touch()

        self.run_with_change(("", f"srun {step} || rm data; seq 3 > r"),
                             move_away_while_the_steps_start, "COMPLETED")
        self.assertEqual(self.data.stat().st_size, SIZE)

    def test_moving_the_directory_of_a_changed_input_makes_the_job_run_again(self):
        self.data = self.data.rename(self.own("in/data", ""))
        output = self.run_with_change(("", "mv in out; wc -c < out/data > count"), self.append,
                                      "COMPLETED")
        self.assertIn("had changed", output)
        self.assertEqual(self.count(), SIZE + 4)

    def test_srun_fails_and_names_the_changed_input(self):
        with ThreadPoolExecutor(1) as thread:
            step = thread.submit(
                self.lab.call, "env", f"--chdir={self.home}", f"NEXA_SOCKET={self.client}", "srun",
                "--nexa-redundancy=2", "bash", "-c", f"echo up; {self.wait}; {COUNT}", user=NOBODY,
                seconds=240)
            wait_until(lambda: self.logs() == ["up\n"] * 2, seconds=120)
            self.append()
            self.gate.touch()
            done = step.result()
        self.assertNotEqual(done.returncode, 0)
        self.assertIn(f"'{self.data}' was changed or deleted", done.stderr)
        self.assertFalse((self.home / "count").exists())

    def test_an_input_may_be_deleted_once_all_replicas_have_started(self):
        self.run_with_change(("", COUNT), self.data.unlink, "COMPLETED")
        self.assertEqual(self.count(), SIZE)

    def test_a_file_that_the_job_does_not_read_may_change(self):
        output = self.run_with_change(("", "ls -l > /dev/null; sort words > sorted"), self.append,
                                      "COMPLETED")
        self.assertNotIn("ran again", output)

    def test_the_job_may_change_its_own_input(self):
        self.assertNotIn("ran again", self.verified(f"head -c 1 data; echo >> data; {COUNT}"))
        self.assertEqual(self.count(), SIZE + 1)


if __name__ == "__main__":
    slurm_lab.main(own_mounts=True)
