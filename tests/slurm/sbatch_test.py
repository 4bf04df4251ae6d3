#!/usr/bin/env python3
"""`sbatch --nexa-…`: a job that users give to Slurm themselves, and that nexad has verified."""

import os
import signal
import time
import unittest

import slurm_lab
from nexapod_lab import HAS_CONTROLLER_PLUGINS, UserTest
from slurm_lab import NOBODY, wait_until


class SbatchTest(UserTest):
    def setUp(self):
        super().setUp()
        self.output = self.home / "slurm.out"

    def call_sbatch(self, *words):
        return self.lab.call("env", f"NEXA_SOCKET={self.client}", "sbatch", *words, user=NOBODY)

    def refusal(self, *options):
        """What sbatch says of a job that it must not submit."""
        done = self.call_sbatch(*options, "--wrap", "true")
        self.assertEqual((done.returncode, done.stdout), (1, ""), done.stderr)
        return done.stderr

    def sbatch(self, script, *words, options=("--nexa-redundancy=3",)):
        """Submits a script as an ordinary user, and gives Slurm's number of the job."""
        path = self.write("script.sh", "#!/bin/sh\n" + script + "\n")
        done = self.call_sbatch("--parsable", f"--chdir={self.home}",
                                f"--output={self.output}", *options, str(path), *words)
        self.assertEqual(done.returncode, 0, done.stderr)
        return int(done.stdout)

    def slurm_state(self, job):
        """State and reason, as squeue has them."""
        return self.slurm("squeue", "--noheader", "--states=all", "--format=%T %r",
                          f"--job={job}").strip()

    def ending(self, job, seconds=180):
        """State and exit status of a job of Slurm, once it has ended."""
        end = time.monotonic() + seconds
        while True:
            line = self.slurm("scontrol", "--oneliner", "show", "job", job)
            shown = dict(word.split("=", 1) for word in line.split() if "=" in word)
            if shown["JobState"] in ("COMPLETED", "FAILED", "CANCELLED", "TIMEOUT", "NODE_FAIL"):
                return shown["JobState"], shown["ExitCode"]
            if time.monotonic() > end:
                self.fail(f"{line}\n{self.said()}\n{self.daemon_log()}")
            time.sleep(0.2)

    def said(self):
        return self.output.read_text() if self.output.exists() else ""

    def submit_and_wait(self, script):
        """A job that waits in Slurm for its result, and nexad's number of what it waits for."""
        before = self.last_job()
        job = self.sbatch(script)
        wait_until(lambda: self.slurm_state(job) == "PENDING BeginTime")
        (number,) = self.jobs_after(before)
        return job, number

    def test_a_script_is_run_by_replicas_and_leaves_what_it_would(self):
        (self.home / "out.txt").write_text("of an earlier run")
        os.chown(self.home / "out.txt", NOBODY, NOBODY)
        job = self.sbatch('sort words > out.txt; mkdir more; echo 1 > more/file; echo "sorted $1"; '
                          "echo aside >&2", "it all",
                          options=("--nexa-redundancy=3", "--nexa-input=words",
                                   "--nexa-output=out.txt,more"))
        self.assertEqual(self.ending(job), ("COMPLETED", "0:0"), self.said())
        self.assertEqual((self.home / "out.txt").read_text(), "a\nb\n")
        self.assertEqual((self.home / "more/file").read_text(), "1\n")
        self.assertEqual((self.home / "out.txt").stat().st_uid, NOBODY)
        self.assertEqual([path.name for path in self.home.glob(".nexapod*")], [])
        lines = self.said().splitlines()
        self.assertEqual(lines[:2], ["sorted it all", "aside"])
        self.assertRegex(lines[2], r"^nexapod: job \d+: accepted .*[23] of [23] replicas agree; ")
        self.assertEqual(len(self.slurm_jobs(self.last_job())), 3)

    def test_without_outputs_what_it_prints_is_the_result(self):
        job = self.sbatch("echo 42", options=("--nexa-redundancy=2", "--no-requeue"))
        self.assertEqual(self.ending(job), ("COMPLETED", "0:0"), self.said())
        self.assertEqual(self.said().splitlines()[0], "42")
        self.assertFalse((self.home / "stdout.txt").exists())

    def test_a_log_that_differs_is_delivered_with_a_hint_that_works(self):
        script = "echo 42; echo started $(date +%s.%N)"
        job = self.sbatch(script, options=("--nexa-redundancy=2",))
        self.assertEqual(self.ending(job), ("FAILED", "1:0"), self.said())
        self.assertRegex(self.said(), r"^42\nstarted \d+\.\d+\nnexapod: .*UNVERIFIED")
        self.assertRegex(self.said(), r"line 2\n(.*\n){2}.*likely cause: a timestamp")
        self.assertRegex(self.said(), "with the hint stdout.txt: the masked fields are not "
                                      "compared.*\n.*--nexa-ignore-lines applies to every output")
        hint = [line for line in self.said().splitlines() if line.startswith("#SBATCH")]
        job = self.sbatch("\n".join([*hint, script]), options=("--nexa-redundancy=2",))
        self.assertEqual(self.ending(job), ("COMPLETED", "0:0"), self.said())
        self.assertRegex(self.said(), "nexapod: not verified +stdout.txt: ignored lines")

    def test_archives_are_unpacked_and_uncompared_files_are_delivered(self):
        job = self.sbatch("echo 1 > a; touch -d @$(date +%N) a; tar cf a.tar a; date +%N > when",
                          options=("--nexa-redundancy=2", "--nexa-unpack=a.tar",
                                   "--nexa-no-compare=when"))
        self.assertEqual(self.ending(job), ("COMPLETED", "0:0"), self.said())
        self.assertTrue((self.home / "a.tar").exists() and (self.home / "when").exists())

    def test_a_command_prints_what_is_compared(self):
        script = "echo 42 $(date +%N) > a; echo $(date +%N) 43 > b"
        options = ("--nexa-redundancy=2", "--nexa-print=a=cut -d' ' -f1;;b=cut -d' ' -f2 {}")
        self.assertEqual(self.ending(self.sbatch(script, options=options)), ("COMPLETED", "0:0"),
                         self.said())
        self.assertRegex((self.home / "a").read_text(), r"^42 \d+")
        self.assertRegex(self.said(), "not verified +a: what its command does not print")
        refused = self.call_sbatch("--nexa-print=cat", "--wrap", "true")
        self.assertEqual(refused.returncode, 255)
        self.assertIn("is not a path and a command", refused.stderr)

    def test_a_job_may_have_all_the_time_that_its_partition_allows(self):
        self.addCleanup(self.slurm, "scontrol", "update", "partition=main", "maxtime=infinite")
        self.slurm("scontrol", "update", "partition=main", "maxtime=30")
        self.assertEqual(self.ending(self.sbatch("true")), ("COMPLETED", "0:0"), self.said())

    def test_a_job_may_have_all_the_memory_of_the_nodes_that_can_run_it(self):
        for node in ("n1", "n5"):  # which has twice as much, like only its owner's other node
            job = self.sbatch("echo $NEXA_MEMORY_KIB",
                              options=("--nexa-redundancy=2", "--mem=0", "-w", node))
            self.assertEqual(self.ending(job), ("COMPLETED", "0:0"), self.said())
            self.assertEqual(int(self.said().split()[0]) >> 10, 2000 - 256)
        job = self.sbatch("true", options=("--nexa-redundancy=2", "--mem=4000"))
        self.assertEqual(self.ending(job)[0], "FAILED")
        self.assertIn("needs 2 replicas on different owners", self.said())

    def test_a_script_starts_its_program_as_those_for_slurm_do(self):
        job = self.sbatch('set -u; cd "$SLURM_SUBMIT_DIR"; srun echo a; '
                          'srun -n 1 -c "$SLURM_CPUS_PER_TASK" echo "$SLURM_CPUS_PER_TASK"',
                          options=("--nexa-redundancy=2", "--cpus-per-task=2"))
        self.assertEqual(self.ending(job), ("COMPLETED", "0:0"), self.said())
        self.assertEqual(self.said().splitlines()[:2], ["a", "2"])

    def test_a_script_whose_step_was_not_run_is_not_accepted(self):
        for step, why in (("srun true", "and not 2"), ("srun -n1 --mpi=pmi2 true", "--mpi=pmi2")):
            job = self.sbatch(f"{step}; echo done", options=("--nexa-redundancy=2", "-N1", "-n2"))
            self.assertEqual(self.ending(job), ("FAILED", "2:0"), self.said())
            self.assertIn(why, self.said())

    def test_a_script_that_fails_gives_its_exit_status_to_the_job(self):
        job = self.sbatch("echo before; exit 3")
        self.assertEqual(self.ending(job), ("FAILED", "3:0"), self.said())
        self.assertIn("before", self.said())

    def test_tasks_of_an_array_are_verified_one_by_one(self):
        job = self.sbatch("echo task $SLURM_ARRAY_TASK_ID",
                          options=("--nexa-redundancy=2", "--array=1-2",
                                   f"--output={self.home}/%a.out"))
        for task in (1, 2):
            self.assertEqual(self.ending(f"{job}_{task}"), ("COMPLETED", "0:0"))
            self.assertEqual((self.home / f"{task}.out").read_text().splitlines()[0],
                             f"task {task}")

    def test_who_cancels_either_job_ends_both(self):
        job, number = self.submit_and_wait("sleep 100")
        self.slurm("scancel", job)
        self.assertEqual(self.wait_for([number]), {number: "cancelled"})
        job, number = self.submit_and_wait("sleep 100")
        self.succeeds("cancel", number)
        self.assertEqual(self.ending(job), ("FAILED", "1:0"))
        self.assertIn(f"job {number}: cancelled", self.said())

    def test_a_verdict_reaches_the_job_whatever_has_died_meanwhile(self):
        gate = self.new_gate()
        job, number = self.submit_and_wait(f"{gate}; echo 42")
        self.kill_daemon()
        self.start_daemon()
        gate.open()
        self.assertEqual(self.ending(job), ("COMPLETED", "0:0"), self.said())
        self.assertEqual(self.last_job(), number)

    def test_a_job_waits_for_a_nexad_that_does_not_answer(self):
        self.stop_daemon()
        try:
            job = self.sbatch("echo 42")
            wait_until(lambda: "is requeued until nexad responds" in self.said())
            wait_until(lambda: self.slurm_state(job).startswith("PENDING"))
        finally:
            self.start_daemon()
        self.assertEqual(self.ending(job), ("COMPLETED", "0:0"), self.said())

    @unittest.skipUnless(HAS_CONTROLLER_PLUGINS, "needs job_submit/nexapod")
    def test_job_submit_refuses_an_unknown_tier_while_nexad_is_down(self):
        self.stop_daemon()
        self.addCleanup(self.start_daemon)
        self.assertIn("unknown tier 'hcp'; known: consumer_gpu, cpu, hpc",
                      self.refusal("--nexa-tier=hcp"))

    def test_a_tier_that_is_not_known_is_refused_at_once(self):
        self.assertIn("unknown tier 'hcp'", self.refusal("--nexa-tier=hcp"))

    def test_what_no_nodes_can_run_is_refused_at_once(self):
        self.assertIn("9 replicas", self.refusal("--nexa-redundancy=9", "--nexa-input=later"))

    def test_who_has_no_credits_is_refused_at_once(self):
        document = self.lab.read_cluster()
        self.addCleanup(self.lab.change_cluster, document)
        dear = document["credits"] | {"price": "flat_per_tier:rates=1,fixed=2000000000"}
        self.lab.change_cluster(document | {"credits": dear})
        self.assertIn("credits", self.refusal("--nexa-redundancy=2"))

    def test_a_nexad_that_hangs_keeps_no_job_from_being_submitted(self):
        nexad = self.lab.daemon("nexad").pid
        os.kill(nexad, signal.SIGSTOP)
        self.addCleanup(os.kill, nexad, signal.SIGCONT)
        self.slurm("scancel", self.sbatch("true", options=("--nexa-tier=hpc", "--hold")))

    def test_what_can_never_run_ends_the_job_and_says_why(self):
        job = self.sbatch("true", options=("--nexa-redundancy=3", "--nexa-input=absent"))
        self.assertEqual(self.ending(job)[0], "FAILED")
        self.assertIn("absent", self.said())
        self.assertIn("replica runs on only one", self.refusal("--nexa-redundancy=3", "--nodes=2"))
        self.assertIn("can run on only 2",
                      self.refusal("--nexa-redundancy=3", "--constraint=nexa_tier_cpu"))
        self.assertIn("'--container'", self.refusal("--nexa-redundancy=3", "--container=/tmp"))


if __name__ == "__main__":
    slurm_lab.main()
