#!/usr/bin/env python3
"""Native replicas while they run and when they end badly, under default rules."""

import re
import shutil
import subprocess
import unittest

import slurm_lab
from script_lab import ScriptTest
from slurm_lab import NOBODY, wait_until

VERIFY = "--nexa-redundancy=2"


class RunningTest(ScriptTest):
    @classmethod
    def setUpClass(cls):
        cls.bring_up(settings=["KillWait=30"])

    def setUp(self):
        super().setUp()
        self.gate = self.folder / "gate"
        self.wait = f"until [ -e {self.gate} ]; do sleep 0.3; done"

    def replicas_of(self, job):
        names = self.slurm("squeue", "-h", "--states=all", "-o%j")
        return set(re.findall(rf"(?m)^nexa-\d+\.(.*)-{job}\.(\d+)$", names))

    def test_the_log_shows_while_the_job_runs_and_once_afterwards(self):
        self.own("log", "yesterday\n")
        job = self.sbatch(f"echo step 1; {self.wait}; echo step 2", VERIFY, "--job-name=solve",
                          "--output=log", "--open-mode=append")
        log = self.home / "log"
        wait_until(lambda: "step 1" in log.read_text(), seconds=120)
        self.assertRegex(log.read_text(), "(?s)UNVERIFIED.*step 1")
        self.gate.touch()
        self.assertEqual(self.finish(job), "COMPLETED")
        self.assertRegex(log.read_text(), r"^yesterday\nstep 1\nstep 2\n(nexapod: .*\n)+$")
        self.assertEqual(self.replicas_of(job), {("solve", "1"), ("solve", "2")})

    def test_an_array_keeps_one_copy_of_large_files(self):
        for number in range(2):
            self.own(f"data{number}", str(number) * (20 << 20))
        job = self.sbatch(f"echo up; {self.wait}; cksum data*", VERIFY, "--array=1-2")
        wait_until(lambda: all("up\n" in self.output_of(f"{job}_{task}") for task in (1, 2)),
                   seconds=120)
        usage = subprocess.run(["du", "-sm", self.home / ".nexapod"], capture_output=True)
        self.gate.touch()
        self.assertLess(int(usage.stdout.split()[0]), 45)
        self.assertEqual(self.finish(job), "COMPLETED")
        self.assertFalse((self.home / ".nexapod").exists())

    def test_the_tasks_of_an_array_can_share_their_output_file(self):
        before = self.last_job()
        job = self.sbatch(f"{self.wait}; echo task $SLURM_ARRAY_TASK_ID", VERIFY, "--array=1-3",
                          "--output=all")
        wait_until(lambda: len(self.jobs_after(before)) == 3, seconds=120)
        self.gate.touch()
        self.assertEqual(self.finish(job), "COMPLETED")
        self.assertCountEqual(re.findall("(?m)^task (.)", (self.home / "all").read_text()), "123")
        self.assertCountEqual([path.name for path in self.home.iterdir()], ["all", "words"])

    def test_overlapping_jobs_write_one_header_and_the_last_task_merges(self):
        table = f"echo up; {self.wait}; [ -f t ] || echo head >> t; echo $SLURM_JOB_NAME >> t"
        merge = f"echo up; {self.wait}; echo 1 > p$SLURM_ARRAY_TASK_ID; cat p? > /tmp/all; " \
                "[ $(wc -l < /tmp/all) != 2 ] || cp /tmp/all ."
        for script, options in ((table, [["-Ja"], ["-Jb"]]), (merge, [["--array=1-2"]])):
            self.gate.unlink(missing_ok=True)
            jobs = [self.sbatch(script, VERIFY, *more) for more in options]
            logs = jobs if len(jobs) == 2 else [f"{jobs[0]}_{task}" for task in (1, 2)]
            wait_until(lambda: all("up\n" in self.output_of(log) for log in logs), seconds=120)
            self.gate.touch()
            self.assertEqual({self.finish(job, seconds=240) for job in jobs}, {"COMPLETED"})
            self.assertEqual(sum("ran again" in self.output_of(log) for log in logs), 1)
        self.assertIn((self.home / "t").read_text(), ("head\na\nb\n", "head\nb\na\n"))
        self.assertEqual((self.home / "all").read_text(), "1\n1\n")
        self.assertFalse((self.home / ".nexapod").exists())

    def test_overlapping_tasks_claim_different_directories(self):
        for script, pattern, count in (
                ("mkdir lock && touch first$task", "first*", 1),
                ("n=1; while [ -d run$n ]; do n=$((n+1)); done; mkdir -p run$n/$task", "run*", 2)):
            self.gate.unlink(missing_ok=True)
            job = self.sbatch(f"echo up; {self.wait}; task=$SLURM_ARRAY_TASK_ID; {script}; true",
                              VERIFY, "--array=1-2")
            wait_until(lambda: all("up\n" in self.output_of(f"{job}_{task}") for task in (1, 2)),
                       seconds=120)
            self.gate.touch()
            self.assertEqual(self.finish(job, seconds=240), "COMPLETED")
            self.assertEqual(len(list(self.home.glob(pattern))), count, script)

    def test_overlapping_jobs_take_different_locks(self):
        script = f"echo up; {self.wait}; for n in a b; do mkdir $n 2>&- && break; done; seq 3 > r$n"
        jobs = [self.sbatch(script, VERIFY) for _ in range(2)]
        wait_until(lambda: all("up\n" in self.output_of(job) for job in jobs), seconds=120)
        self.gate.touch()
        self.assertEqual({self.finish(job, seconds=240) for job in jobs}, {"COMPLETED"})
        self.assertCountEqual([path.name for path in self.home.glob("r?")], ["ra", "rb"])

    def test_jobs_wait_for_the_credits_that_others_reserve(self):
        """The default credits cover two such jobs at a time."""
        script = f"{self.wait}; echo 1 > r$SLURM_JOB_ID"
        array = self.sbatch(script, VERIFY, "--time=140", "--array=1-3")
        wait_until(lambda: any("waits for credits" in self.output_of(f"{array}_{task}")
                               for task in (1, 2, 3)), seconds=120)
        single = self.sbatch(script, VERIFY, "--time=140")
        wait_until(lambda: "waits for credits" in self.output_of(single), seconds=120)
        self.gate.touch()
        for job in (array, single):
            self.finish(job, seconds=400)
        self.assertEqual(len(list(self.home.glob("r*"))), 4)

    def test_a_program_that_reads_the_log_without_its_errors_gets_a_warning(self):
        self.own("check.sh", "cat slurm-$SLURM_JOB_ID.out > r\n")
        self.assertIn("lacked the standard error", self.verified("echo a >&2; sh check.sh"))
        self.assertNotIn("lacked", self.verified("echo a >&2; echo b | tee r"))

    def test_an_update_that_slurm_refuses_for_a_moment_is_repeated(self):
        self.own("bin/scontrol", f"""#!/bin/sh
            if [ $1 = update ] && mkdir {self.home}/bin/$3 2> /dev/null; then
              echo 'the DB index is being set, try again in a bit' >&2; exit 1
            fi
            exec {shutil.which("scontrol")} "$@"
            """, mode=0o755)
        self.verified("echo 1 > r", f"--export=ALL,PATH={self.home}/bin:/usr/bin:/bin")
        self.assertTrue((self.home / "bin/requeue=1").exists())

    def test_a_mask_for_bare_numbers_is_offered_for_its_file_alone(self):
        script = "printf 'user system elapsed\\n0.%s 0.1 0.5\\n' $(date +%N) > a.Rout\n" \
                 "echo 1 2 $RESULT > r"
        output = self.verified(script, state="FAILED")
        hint = [line for line in output.splitlines() if line.startswith("#SBATCH")]
        self.assertIn("#SBATCH --nexa-ignore-lines-in='a.Rout'", hint)
        self.verified("\n".join([*hint, "RESULT=3", script]))
        self.verified("\n".join([*hint, "RESULT=$(date +%N)", script]), state="FAILED")

    def test_a_file_that_the_user_changed_meanwhile_fails_the_job_and_both_stay(self):
        job = self.sbatch(f"echo up; {self.wait}; echo job > words", VERIFY)
        wait_until(lambda: "up\n" in self.output_of(job), seconds=120)
        self.own("words", "user\n")
        self.gate.touch()
        self.assertEqual(self.finish(job), "FAILED")
        self.assertEqual([path.read_text() for path in sorted(self.home.glob("words*"))],
                         ["user\n", "job\n"])

    def test_a_failed_job_whose_files_differ_replaces_nothing(self):
        output = self.verified("date +%N > state; rm words; touch failed; exit 3", state="FAILED")
        self.assertIn("differ in state", output)
        self.assertEqual([(self.home / name).exists() for name in ("state", "words", "failed")],
                         [False, True, True])
        self.assertGreaterEqual(len(list(self.home.glob("nexapod-unverified-*/*/state"))), 2)

    def test_limits_and_signals(self):
        """They run together, because the shortest time limit is a minute."""
        late = self.folder / "late"
        late.mkdir()
        shutil.chown(late, NOBODY)
        endless = self.sbatch("echo 10 > state; sleep 600", VERIFY, "--time=1")
        warned = self.sbatch("trap 'echo 1 > saved; exit 0' USR1; sleep 600 & wait", VERIFY,
                             "--time=10", "--signal=B:USR1@570")
        writer = self.sbatch(f"sleep 31; echo 1 > {late}/r; rm words", VERIFY, "--time=1")
        jobs = (endless, warned, writer)
        self.assertEqual([self.finish(job, 400) for job in jobs], ["FAILED", "COMPLETED", "FAILED"],
                         "\n".join(map(self.output_of, jobs)))
        self.assertIn("time limit", self.output_of(endless))
        self.assertEqual(len(self.replicas_of(endless)), 2,
                         f"{self.replicas_of(endless)}\n{self.output_of(endless)}")
        self.assertIn(f"add --nexa-writable={late}", self.output_of(writer))
        for name in ("state", "saved", "words"):
            self.assertTrue((self.home / name).exists(), name)

    def test_a_warning_that_arrives_before_nexa_has_started_does_not_end_the_job(self):
        nexa = self.lab.programs / "nexa"
        real = nexa.rename(nexa.with_name("real-nexa"))
        self.addCleanup(real.rename, nexa)
        nexa.write_text(f'#!/bin/sh\n[ "$1" != slurm-job ] || kill -USR1 $$\nexec {real} "$@"\n')
        nexa.chmod(0o755)
        self.verified("echo 1 > r", "--time=10", "--signal=B:USR1@60")
        self.assertEqual((self.home / "r").read_text(), "1\n")

    def test_printed_results_are_outvoted(self):
        output = self.verified("cp words copy; echo run $$; date\n"
                               "[ $SLURMD_NODENAME = n1 ] && echo energy 6 || echo energy 5",
                               "--nodelist=n1")
        self.assertEqual(re.findall("(?m)^energy.*", output), ["energy 5"])
        self.assertIn("2 of 3", output)
        self.check_archive()

    def test_a_log_with_times_is_a_verified_result(self):
        self.assertIn("2 of 2", self.verified("date +%T.%N; echo on $SLURMD_NODENAME; echo 42"))
        self.check_archive()

    def check_archive(self):
        archive = self.folder / "job.tar"
        self.succeeds("job", "result", self.last_job(), "--archive", archive)
        verifier = self.succeeds("key", "show", self.state / "keys/coordinator.key").strip()
        keys = self.write("keys", "\n".join(self.lab.read_cluster()["slurm"]["keys"]))
        self.succeeds("attest", "verify", "--archive", archive, "--key", keys,
                      "--verifier", verifier)

    @unittest.skipUnless(shutil.which("snakemake"), "Snakemake is not installed")
    def test_snakemake_finishes_a_pipeline(self):
        self.own("project/Snakefile", 'rule b:\n  input: "a"\n  output: "b"\n  shell: "tac a > b"\n'
                 'rule a:\n  output: "a"\n  shell: "seq 2 > a"\n')
        done = self.lab.call("env", f"--chdir={self.home}/project", f"HOME={self.home}",
                             f"NEXA_SOCKET={self.client}", "snakemake", "--jobs=1", "--cluster",
                             f"sbatch --time=10 {VERIFY}", user=NOBODY, seconds=400)
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertEqual((self.home / "project/b").read_text(), "2\n1\n")


if __name__ == "__main__":
    slurm_lab.main()
