#!/usr/bin/env python3
"""sbatch --nexa-check: the outcomes, and that nothing changes the job."""

import json
import os
import shlex
import shutil
import socket
import tempfile
import time
from datetime import datetime
from pathlib import Path

import slurm_lab
from check_lab import WRONG_ON, CheckTest
from slurm_lab import NOBODY


class ChecksTest(CheckTest):
    @classmethod
    def setUpClass(cls):
        cls.mail = Path(tempfile.mkdtemp(prefix="nexa-mail-"))
        cls.addClassCleanup(shutil.rmtree, cls.mail)
        (cls.mail / "mail").write_text(f'#!/bin/sh\necho "$@" >> {cls.mail}/sent\n')
        (cls.mail / "mail").chmod(0o755)
        cls.bring_up_for_checks(f"MailProg={cls.mail}/mail")

    def attested(self, job, status):
        bundle = self.folder / f"{job}.intoto.jsonl"
        self.assertEqual(self.lab.nexa("check", job, "--attestation", bundle).returncode, status)
        keys = [f"--key={key}" for key in self.lab.read_cluster()["slurm"]["keys"]]
        coordinator = self.lab.succeeds("key", "show", self.state / "keys/coordinator.key", "-q")
        done = self.lab.nexa("attest", "verify", bundle, *keys, "--verifier", coordinator.strip())
        self.assertEqual(done.returncode, status, done.stdout + done.stderr)
        return done.stdout

    def test_times_and_hosts_are_masked_and_the_attestation_verifies(self):
        job = self.checked("date; echo on $SLURM_JOB_NODELIST; sort words > r\n"
                           "echo started $(date +%FT%T.%N) > run.log; sleep 1; tar cf r.tar r")
        row = self.assert_outcome(job, "confirmed", "3 files, the printed output")
        self.assertEqual({file["name"] for file in row["details"]["masked"]},
                         {"run.log", "r.tar", "stdout.txt"})
        self.assertNotEqual(row["nodes"], row["replicas"][0]["nodes"])
        self.assertIn("verified in part: 2 nodes", self.attested(job, 0))
        stranger = self.lab.nexa("--json", "check", job, user=1)
        self.assertNotIn("run.log", stranger.stdout)
        self.assertEqual(json.loads(self.lab.succeeds("--json", "check", user=1))["checks"], [])

    def test_a_wrong_job_is_reported_and_its_node_is_suspect(self):
        job = self.checked(WRONG_ON.format("n3") + "echo $e > energy", "-w", "n3",
                           "--mail-type=FAIL", "--mail-user=a@example.org")
        self.assert_outcome(job, "wrong", "energy")
        self.assertEqual((self.home / "energy").read_text(), "338351\n")
        self.assertEqual((self.home / f"nexapod-check-{job}/energy").read_text(), "338350\n")
        self.assertIn("says 'wrong'", self.output_of(job))
        sent = self.mail / "sent"
        self.until(lambda: sent.exists() and f"job-{job}-is-wrong" in sent.read_text())
        self.assertRegex(self.lab.nexa("check", job).stdout, r"the job: +338351")
        self.assertEqual(self.statuses(), {"n3": "suspect"})
        report = json.loads(self.lab.succeeds("--json", "node", "report", "n3"))
        self.assertIn(f"check of Slurm job {job}", self.node("n3")["assessment"]["evidence"])
        saved = self.lab.nexa("check", job, "--attestation", self.folder / "it's wrong.jsonl")
        command = shlex.split(saved.stderr.partition("to verify it: nexa ")[2].splitlines()[0])
        done = self.lab.nexa(*command)
        self.assertEqual(done.returncode, 1)
        self.assertIn("the Slurm job is WRONG: 2 nodes agree", done.stdout)
        verdict = json.loads(self.lab.nexa("--json", *command).stdout)["verdict"]
        self.assertIs(verdict["job_is_wrong"], True)
        self.assertIn(str(job), [row["job"] for row in report["jobs"]])
        wrong_since = datetime.fromisoformat(self.node("n3")["assessment"]["wrong_since"])
        self.assertGreaterEqual((wrong_since - datetime.fromisoformat(report["since"])).days, 30)
        self.lab.succeeds("node", "pardon", "n3", "--reason", "test")
        self.assertEqual(self.statuses(), {})

    def test_what_is_no_fault_of_a_node_suspects_none(self):
        rounding = "e=0.1234567890123456; [[ $SLURM_JOB_NODELIST != n1 ]] || e=0.1234567890123457\n"
        jobs = [(self.checked("echo $RANDOM$RANDOM > random"), "varies"),
                (self.checked("echo $RANDOM$RANDOM > noise; echo 1 > r", "--nexa-ignore=noise"),
                 "confirmed"),
                (self.checked(rounding + "echo $e > exact", "-w", "n1"), "differs"),
                (self.checked(rounding + "echo $e > close", "-w", "n1",
                              "--nexa-comparator=absrel:rtol=1e-9"), "confirmed"),
                (self.checked("true"), "unchecked")]
        for job, outcome in jobs:
            self.assert_outcome(job, outcome)
        self.assertEqual(self.statuses(), {})

    def test_an_input_that_is_deleted_while_the_replica_runs_is_restored(self):
        for name, inputs in (("named", "named/in"), ("listed", "listed/*")):
            with self.subTest(name):
                self.finish(self.sbatch(f"mkdir {name}; seq 3 > {name}/in"))
                gate = self.new_gate()
                job = self.checked(f"{gate}; cat {inputs} > {name}.out")
                gate.wait_for_replicas(1)
                gate.release()
                self.finish(job)
                gate.wait_for_replicas(1)
                (self.home / name / "in").unlink()
                gate.open()
                row = self.assert_outcome(job, "confirmed")
                self.assertEqual([replica["matches_job"] for replica in row["replicas"]], [True])
        self.assertEqual(self.statuses(), {})

    def test_a_file_that_varies_does_not_hide_one_that_differs(self):
        job = self.checked(WRONG_ON.format("n1") + "echo $e > e; echo $RANDOM$RANDOM > noise",
                           "-w", "n1")
        self.assert_outcome(job, "wrong", "agree against the job on n1 in e (line 1)")
        self.assertRegex(self.lab.nexa("check", job).stdout,
                         r"(?s)disputed +e, line 1\n +the job: +\[338351\].*unverified +noise")
        self.lab.succeeds("node", "pardon", "n1", "--reason", "test")

    def test_a_value_that_varies_on_standard_error_is_listed_as_unverified(self):
        for replicas in (2, 1):
            job = self.checked("sort words > r; cat /proc/sys/kernel/random/uuid >&2", "-e%j.err")
            row = self.assert_outcome(job, "partly", "1 file and the exit status; unverified")
            self.assertEqual([(one["name"], one["text"]) for one in row["details"]["unverified"]],
                             [("stderr.txt", f"[{(self.home / f'{job}.err').read_text()[:-1]}]")])
            self.assertEqual(len(row["replicas"]), replicas)
            self.assertRegex(self.attested(job, 6), r"(?m)^partly, since .*: \d nodes")

    def test_a_result_that_looks_like_a_time_is_not_masked(self):
        lookalike = self.checked(WRONG_ON.format("n2") + "echo Half-life: $e s > r", "-w", "n2")
        self.assert_outcome(lookalike, "wrong", "r (line 1)")
        self.lab.succeeds("node", "pardon", "n2", "--reason", "test")
        self.own("tmp/staged", "1\n")
        jobs = [self.checked(f"{script}; echo 1 > r{number}", *options)
                for number, (script, *options) in enumerate([
                    ("env | grep ^SLURM",), ("/usr/bin/time -v sleep 0.1; time sleep 0.1",),
                    ("scontrol show job $SLURM_JOB_ID",),
                    ("cd $(mktemp -dp .); seq 3 > s; ls -l . ../words",),
                    ("cp $TMPDIR/staged copy", f"--export=ALL,TMPDIR={self.home}/tmp")])]
        for job in jobs:
            self.assert_outcome(job, "confirmed")

    def test_the_replica_reaches_only_what_is_allowed(self):
        with socket.create_server(("127.0.0.1", 0)) as server:
            address = f"127.0.0.1:{server.getsockname()[1]}"
            script = f"echo x > /dev/tcp/{address.replace(':', '/')} && echo sent > r"
            self.assert_outcome(self.checked(script), "unchecked", "could not connect")
            (self.home / "r").unlink()
            self.assert_outcome(self.checked(script, f"--nexa-allow-network={address}"),
                                "confirmed")
            server.setblocking(False)
            for _ in range(3):
                server.accept()[0].close()
            self.assertRaises(BlockingIOError, server.accept)

    def test_interrupted_and_heterogeneous_jobs_run_as_usual(self):
        requeued = self.checked("[ -e half ] || { touch half; scontrol requeuehold $SLURM_JOB_ID; "
                                "sleep 60; }; echo done > r")
        gate, began = self.new_gate(), time.monotonic()
        signalled = self.checked("trap 'echo warned > w; exit 3' USR1\n"
                                 f"touch ready; {gate} & wait")
        components = self.sbatch("#SBATCH --nexa-check --mem=100M\n#SBATCH hetjob\n"
                                 "#SBATCH --mem=100M\nsrun --het-group=1 echo two")
        self.until((self.home / "ready").exists)
        gate.wait_for_replicas(1)
        of_job = set(gate.blocked())
        self.slurm("scancel", "--batch", "--signal=USR1", signalled)
        self.assertEqual(self.finish(signalled), "FAILED")
        longest_run = time.monotonic() - began
        self.until(lambda: set(gate.blocked()) - of_job)
        time.sleep(longest_run * 5 / 4 + 5)  # a replica that runs this long suggests a signal
        gate.open()
        self.assertEqual((self.home / "w").read_text(), "warned\n")
        self.assert_outcome(components, "unchecked", "heterogeneous")
        self.assertEqual(self.output_of(components), "two\n")
        self.until(lambda: "PENDING" in self.slurm("squeue", "-ho%T", "-j", requeued))
        self.slurm("scontrol", "update", f"job={requeued}", "starttime=now")
        self.slurm("scontrol", "release", requeued)
        self.assert_outcome(requeued, "unchecked", "run 1 of 2: it was requeued")
        self.assertEqual((self.home / "r").read_text(), "done\n")
        self.assert_outcome(signalled, "unchecked", "signal")

    def test_nexad_stores_neither_variables_nor_random_bytes(self):
        secret = "made-up-" + os.urandom(8).hex()
        script = ("echo $TOKEN | sha256sum > r; test -n \"$TOKEN\"\n"
                  "python3 -c 'import os; print(os.urandom(16).hex())' > drawn")
        job = self.checked(script, f"--export=ALL,TOKEN={secret}", "--nexa-check=replay", "-wn1")
        self.assert_outcome(job, "confirmed", "2 files")
        self.lab.succeeds("backup", self.folder / "backup")
        stored = [path.read_bytes() for top in (self.state, self.folder / "backup")
                  for path in top.rglob("*") if path.is_file()]
        self.assertTrue(any(b"sha256sum > r" in one for one in stored))
        for hidden in (secret.encode(), bytes.fromhex((self.home / "drawn").read_text())):
            self.assertFalse(any(hidden in one for one in stored))
        key = self.home / f".nexapod/key-{NOBODY}/key"
        self.assertEqual((key.stat().st_uid, key.stat().st_mode & 0o777), (NOBODY, 0o600))
        key.unlink()
        shown = self.lab.nexa("check", job, "--repeat-on", "n3", "--wait", user=NOBODY, seconds=120)
        self.assertRegex(shown.stdout, r"(?s)unchecked.*key-\d+/key")

    def test_a_job_does_not_depend_on_nexad_or_the_spool(self):
        self.kill_daemon()
        try:
            job = self.checked("sort words > r")
            self.assertEqual(self.finish(job), "COMPLETED")
        finally:
            self.start_daemon()
        self.assert_outcome(job, "confirmed")
        checks = self.lab.spools / "n1/checks"
        shutil.rmtree(checks, ignore_errors=True)
        checks.parent.mkdir(parents=True, exist_ok=True)
        checks.write_text("in the way")
        self.addCleanup(checks.unlink)
        job = self.checked("echo fine", "-w", "n1")
        self.assert_outcome(job, "unchecked", "checks")
        self.assertEqual((self.finish(job), self.output_of(job)), ("COMPLETED", "fine\n"))

    def test_a_sample_states_its_bound_and_follows_a_wrong_task(self):
        job = self.sbatch("echo $SLURM_ARRAY_TASK_ID > r$SLURM_ARRAY_TASK_ID", "--array=1-12",
                          "--mem=100M", "--nexa-check=25%")
        document = self.checks_of(job)
        self.assertEqual([row["job"] for row in document["checks"]],
                         [f"{job}_{task}" for task in range(1, 13)])
        self.assertEqual([(sample["confirmed"], sample["most_wrong"])
                          for sample in document["samples"]], [(3, 6)])
        job = self.sbatch(WRONG_ON.format("n4") + "echo $e > e$SLURM_ARRAY_TASK_ID", "-w", "n4",
                          "--array=1-4", "--mem=100M", "--nexa-check=25%")
        self.assertEqual([row["outcome"] for row in self.checks_of(job)["checks"]], ["wrong"] * 4)
        self.lab.succeeds("node", "pardon", "n4", "--reason", "test")

    def test_tasks_that_slurm_does_not_show_are_not_confirmed(self):
        job = self.checked("echo 1 > r$SLURM_ARRAY_TASK_ID; scancel ${SLURM_ARRAY_JOB_ID}_2",
                           "--array=1-2%1")
        self.assertEqual([row["outcome"] for row in self.checks_of(job)["checks"]],
                         ["confirmed", "unchecked"])
        for error, outcomes, words in (
                ("Invalid job id specified", ["confirmed", "unchecked"], "1 of its 2 tasks"),
                ("Unable to contact slurm controller", ["pending"], "cannot ask Slurm")):
            self.own("bin/squeue", f"#!/bin/sh\necho 'error: {error}' >&2; exit 1\n", 0o755)
            done = self.lab.call("env", f"PATH={self.home}/bin", f"NEXA_SOCKET={self.client}",
                                 os.environ["NEXA"], "--json", "check", str(job))
            rows = json.loads(done.stdout)["checks"]
            self.assertEqual((done.returncode, [row["outcome"] for row in rows]), (1, outcomes))
            self.assertIn(words, rows[-1]["reason"])

    def test_options_that_do_not_apply_are_refused(self):
        for options, words in ((["--nexa-check", "--nexa-redundancy=2"], "does not apply"),
                               (["--nexa-check=5"], "such as 5%"),
                               (["--nexa-check", "--nexa-ignore-lines=("], "regular expression"),
                               (["--nexa-allow-network=all"], "only to checks")):
            done = self.call_sbatch("true", *options)
            self.assertNotEqual(done.returncode, 0, options)
            self.assertIn(words, done.stderr)
        done = self.lab.call("srun", "--nexa-check", "true", user=NOBODY)
        self.assertIn("only batch jobs", done.stderr)


if __name__ == "__main__":
    slurm_lab.main()
