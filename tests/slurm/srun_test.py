#!/usr/bin/env python3
"""`srun --nexa-…` and `salloc --nexa-…`: steps that wait until nexad has verified their program."""

import os
import re
import signal
import subprocess

import slurm_lab
from nexapod_lab import HAS_CONTROLLER_PLUGINS, UserTest
from slurm_lab import NOBODY, wait_until

from daemon_lab import command_lines  # a module that nexapod_lab lets Python find

SRUN = ("srun", "--nexa-redundancy=2", "--time=5")
SALLOC = ("salloc", "--nexa-redundancy=2", "--time=5")


class SrunTest(UserTest):
    def begin(self, *words):
        """The process of a command of the user."""
        environment = {**os.environ, "PATH": "/usr/bin:/bin", "SLURM_CONF": str(self.lab.settings),
                       "NEXA_SOCKET": str(self.client), "SQUEUE_NAMES": "of-another-job"}
        process = self.enterContext(subprocess.Popen(
            words, env=environment, cwd=self.home, user=NOBODY, group=NOBODY, extra_groups=[],
            stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True,
            start_new_session=True))
        self.addCleanup(process.kill)
        return process

    def ends(self, process, status=0, typed=""):
        """What it has printed, and what it has said."""
        printed, said = process.communicate(typed, timeout=120)
        self.assertEqual(process.returncode, status, said)
        return printed, said

    def awaited_job(self, process):
        """nexad's number of the next job that a step says it waits for."""
        for line in process.stderr:
            if found := re.match(r"nexapod: waiting for job (\d+);", line):
                return int(found[1])
        return self.fail("no step waits for a job")

    def signal_steps(self, name, job_name, *steps):
        job = self.slurm("squeue", "--noheader", "--format=%i", f"--name={job_name}").strip()
        # scancel sends the signal twice, and fails where the first has ended the step.
        self.lab.call("scancel", f"--signal={name}", *(f"{job}.{step}" for step in steps))

    def test_a_program_of_the_nodes_prints_what_its_replicas_agree_on(self):
        printed, said = self.ends(self.begin(*SRUN, "--nexa-input=words", "sort", "--", "words"))
        self.assertEqual(printed, "a\nb\n")
        self.assertRegex(said.splitlines()[-1], r"^nexapod: job \d+: accepted .*2 of 2 replicas")
        self.assertEqual(len({row["node"] for row in self.slurm_jobs(self.last_job()).values()}), 2)

    def test_a_program_of_the_user_is_sent_with_arguments_that_nexa_knows_too(self):
        self.write("home/run", '#!/bin/sh\nprintf "<%s>" "$@" > out.txt\n').chmod(0o755)
        self.ends(self.begin(*SRUN, "--nexa-output=out.txt", "run", "--help", "", "--", "--json"))
        self.assertEqual((self.home / "out.txt").read_text(), "<--help><><--><--json>")
        self.assertEqual(sorted(os.listdir(self.home)), ["out.txt", "run", "words"])

    def test_the_exit_status_is_that_of_the_program(self):
        printed, _ = self.ends(self.begin(*SRUN, "sh", "-c", "echo before; exit 3"), 3)
        self.assertEqual(printed, "before\n")

    def test_input_that_no_replica_has_read_is_warned_of(self):
        _, said = self.ends(self.begin(*SRUN, "sort"), typed="b\na\n")
        self.assertIn("replicas get no standard input", said)

    def test_what_cannot_be_a_replica_is_not_run(self):
        before = self.last_job()
        refused = 1 if HAS_CONTROLLER_PLUGINS else 2  # by srun for job_submit, or by nexa
        for words, status, why in ((["--ntasks=2", "echo", "run"], 2, "has several tasks"),
                                   (["--container=/tmp", "echo", "run"], 2, "'--container'"),
                                   (["absent"], 2, "cannot find the program 'absent'"),
                                   (["--nexa-tier=hcp", "echo", "run"], refused,
                                    "unknown tier 'hcp'")):
            printed, said = self.ends(self.begin(*SRUN, *words), status)
            self.assertEqual(printed, "")
            self.assertIn(why, said)
        self.assertEqual(self.last_job(), before)

    def test_each_step_of_an_allocation_is_verified_with_its_own_limits(self):
        before = self.last_job()
        steps = "srun -N1 -n1 echo a; srun -N1 -n1 --time=1 --nexa-redundancy=3 echo b"
        printed, said = self.ends(self.begin(*SALLOC, "--nodes=2", "sh", "-c", steps))
        self.assertEqual(printed, "a\nb\n")
        self.assertIn("only jobs that srun and sbatch start from this shell are verified", said)
        # A replica has two minutes more than its program.
        first, second = self.jobs_after(before)
        for job, limits in ((first, ["7:00"] * 2), (second, ["3:00"] * 3)):
            replicas = ",".join(row["id"] for row in self.slurm_jobs(job).values())
            self.assertEqual(self.slurm("squeue", "--noheader", "--states=all", "--format=%l",
                                        f"--jobs={replicas}").split(), limits)

    def test_a_script_that_is_submitted_from_an_allocation_is_verified(self):
        self.ends(self.begin(*SALLOC, "sbatch", "--wait", "--output=out", "--wrap=echo 42"))
        self.assertRegex((self.home / "out").read_text(),
                         r"^42\nnexapod: job \d+: accepted .*2 of 2 replicas")

    def test_replicas_have_the_cores_and_the_memory_of_the_step(self):
        for words in ([*SRUN, "--cpus-per-task=2", "--mem=200"],
                      [*SRUN, "--cpus-per-task=2", "--mem-per-cpu=100"],
                      [*SALLOC, "--cpus-per-task=3", "--mem=300", "srun", "-c2", "--mem=200"]):
            self.ends(self.begin(*words, "--ntasks=1", "true"))
            asked = [members for word, members in self.facts() if word == "job_asked"][-1]
            resources = asked["description"]["resources"]
            self.assertEqual((resources["cores"], resources["memory"]), (2, "200 MiB"), words)

    def test_a_step_that_is_interrupted_cancels_its_job(self):
        shell = self.begin(*SALLOC, "--job-name=interrupted", "sh", "-c", "srun sleep 100; cat")
        job = self.awaited_job(shell)
        self.signal_steps("INT", "interrupted", 0)
        self.assertEqual(self.wait_for([job]), {job: "cancelled"})
        self.ends(shell)

    def test_a_second_signal_does_not_keep_a_step_from_cancelling(self):
        unique = f"0.{os.getpid()}"
        step = self.begin(*SRUN, "sleep", "100", unique)
        job = self.awaited_job(step)
        [task] = [pid for pid, words in command_lines()
                  if words[1] == b"slurm-step" and unique.encode() in words]
        # Stopped, it gets both before it can act on either.
        for number in (signal.SIGSTOP, signal.SIGINT, signal.SIGTERM, signal.SIGCONT):
            os.kill(task, number)
        self.assertIn(f"job {job} was cancelled", step.stderr.read())

    def test_the_jobs_of_steps_that_were_killed_end_with_the_allocation(self):
        steps = "srun --overlap sleep 100 & srun --overlap sleep 100; wait"
        shell = self.begin(*SALLOC, "--job-name=killed", "sh", "-c", steps)
        jobs = [self.awaited_job(shell), self.awaited_job(shell)]
        self.signal_steps("KILL", "killed", 0, 1)
        self.ends(shell)
        self.assertEqual(self.wait_for(jobs), dict.fromkeys(jobs, "cancelled"))

    def test_a_step_gets_its_result_from_a_nexad_that_was_killed_meanwhile(self):
        gate = self.new_gate()
        step = self.begin(*SRUN, "sh", "-c", f"{gate}; echo 42")
        job = self.awaited_job(step)
        wait_until(lambda: self.slurm_jobs(job))
        self.kill_daemon()
        self.start_daemon()
        gate.open()
        self.assertEqual(self.ends(step)[0], "42\n")
        self.assertEqual(self.last_job(), job)

    def test_without_nexad_a_step_fails_and_runs_nothing(self):
        self.stop_daemon()
        self.addCleanup(self.start_daemon)
        self.assertEqual(self.ends(self.begin(*SRUN, "echo", "run"), 5)[0], "")


class WithOnlyTheSpankPlugin(UserTest):
    begin, ends = SrunTest.begin, SrunTest.ends

    @classmethod
    def setUpClass(cls):
        cls.bring_up(slurm={"isolation": "sandbox"}, spank_only=True)

    def test_the_step_refuses_an_unknown_tier(self):
        _, said = self.ends(self.begin(*SRUN, "--nexa-tier=hcp", "echo", "run"), 2)
        self.assertIn("unknown tier 'hcp'", said)


if __name__ == "__main__":
    slurm_lab.main()
