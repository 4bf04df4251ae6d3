#!/usr/bin/env python3
"""Runs jobs on a real Slurm with spank_nexapod.so, which knows a program in place of nexad that
tells how it was run.
"""

import json
import os
import shutil
import signal
import subprocess
import unittest
from pathlib import Path

import slurm_lab
from slurm_lab import NOBODY, PLUGINS, SlurmLab, wait_until

PLUGIN = "spank_nexapod.so"
MARK = "nexapod:replica={};apart=machine;of=1a2b3c4d"

# Writes what it is into a file named after its key. Of a key such as 7.1.0 the first number is the
# exit status; a second one of 1 lets it wait for SIGTERM, and one of 2 ignore that, with a child
# that has left its session.
PROGRAM = """#!/usr/bin/python3 -I
import json, os, signal, subprocess, sys, time
signals = []
signal.signal(signal.SIGTERM, lambda number, frame: signals.append(number))
status, how, _ = map(int, sys.argv[3].split("."))
kernel = dict(line.split(":", 1) for line in open("/proc/self/status"))
child = subprocess.Popen(["sleep", "1000"], start_new_session=True) if how == 2 else None
record = {"arguments": sys.argv[1:], "ids": [*os.getresuid(), *os.getresgid(), *os.getgroups()],
          "environment": dict(os.environ), "folder": os.getcwd(), "umask": os.umask(0o77),
          "files": [name for name in os.listdir("/proc/self/fd")
                    if os.path.lexists("/proc/self/fd/" + name)],
          "input": os.readlink("/proc/self/fd/0"), "blocked": int(kernel["SigBlk"], 16),
          "processes": [os.getpid(), child.pid if child else os.getpid()]}
name = "RECORDS/" + sys.argv[3]
with open(name + ".new", "w") as file:
    json.dump(record, file)
os.rename(name + ".new", name)
print("all is\\x1bwell", flush=True)
while how == 2 or (how == 1 and not signals):
    time.sleep(0.05)
sys.exit(status)
"""


def is_running(process):
    try:
        return "State:\tZ" not in Path(f"/proc/{process}/status").read_text()
    except OSError:
        return False


class SpankTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        if not (PLUGINS / PLUGIN).exists():
            raise unittest.SkipTest("this build has no Slurm plugins: 'make slurm' says what is "
                                    "missing")
        cls.lab = SlurmLab()
        cls.addClassCleanup(cls.lab.down)
        folder = cls.lab.folder
        for name in ("records", "plugins", "public"):
            (folder / name).mkdir()
        (folder / "public").chmod(0o1777)
        shutil.copy(PLUGINS / PLUGIN, folder / "plugins")
        cls.program, cls.config = folder / "program", folder / "node.yaml"
        cls.program.write_text(PROGRAM.replace("RECORDS", str(folder / "records")))
        cls.program.chmod(0o755)
        cls.config.touch(0o600)
        cls.lab.up("--plugins", folder / "plugins")

    def setUp(self):
        self.tell_plugin()

    def tell_plugin(self, *more, **arguments):
        """Writes plugstack.conf, which Slurm reads anew for each command and each step."""
        arguments = {"program": self.program, "config": self.config, **arguments}
        words = ["required", self.lab.place / "plugins" / PLUGIN, *more,
                 *(f"{name}={value}" for name, value in arguments.items())]
        (self.lab.place / "etc/plugstack.conf").write_text(" ".join(map(str, words)) + "\n")

    def submit(self, key, *options, mark=None, script="exit 0"):
        """Submits a job as nexapod would: of a user, with an AdminComment by root."""
        job = self.lab.submit(script, "--hold", f"--export=ALL,NEXA_REPLICA={key}", *options,
                              user=NOBODY)
        comment = MARK.format(mark or key)
        self.lab.succeeds("scontrol", "update", f"jobid={job}", f"admincomment={comment}")
        self.lab.succeeds("scontrol", "release", job)
        return job

    def record(self, key):
        path = self.lab.folder / "records" / key
        wait_until(path.exists)
        return json.loads(path.read_text())

    def was_run(self, key):
        return (self.lab.folder / "records" / key).exists()

    def ending(self, job, state="FAILED"):
        return self.lab.wait_for_state(job, state)["ExitCode"]

    def said(self, job, node="n1"):
        """What the log of a node says of nexapod in a job."""
        lines = (self.lab.place / f"log/{node}.log").read_text().splitlines()
        return [line.partition("nexapod: ")[2] for line in lines
                if f"[{job}.batch]" in line and "nexapod: " in line]

    # A replica.

    def test_it_runs_as_root_as_if_started_by_nobody(self):
        job = self.submit("0.0.1", "--nodelist=n2", "--export=ALL,NEXA_REPLICA=0.0.1,"
                          "SLURMD_NODENAME=n6,LD_PRELOAD=/x.so,PATH=/public", "--chdir=/tmp")
        self.assertEqual(self.ending(job, "COMPLETED"), "0:0")
        record = self.record("0.0.1")
        self.assertEqual(record["arguments"],
                         ["--node-replica", str(self.config), "0.0.1", "n2"])
        # The job's own variables arrive under a prefix, where they cannot affect root's program.
        self.assertEqual({name: value for name, value in record["environment"].items()
                          if not name.startswith("NEXA_")},
                         {"PATH": "/usr/sbin:/usr/bin:/sbin:/bin", "LANG": "C.UTF-8"})
        self.assertEqual(record["environment"]["NEXA_JOB_UID"], str(NOBODY))
        self.assertEqual(record["ids"], [0] * 6)
        self.assertEqual((record["folder"], record["umask"], record["input"], record["blocked"]),
                         ("/", 0o77, "/dev/null", 0))
        self.assertEqual(sorted(record["files"]), ["0", "1", "2"])

    def test_its_exit_status_is_that_of_the_job_and_its_words_are_in_the_log(self):
        job = self.submit("7.0.0", "--nodelist=n1")
        self.assertEqual(self.ending(job), "7:0")
        wait_until(lambda: self.said(job))
        self.assertEqual(self.said(job), ["replica 7.0.0: all is?well"])
        self.assertNotIn("unblock", (self.lab.place / "log/n1.log").read_text())

    def test_a_cancelled_one_can_end_in_order(self):
        jobs = [self.submit(key) for key in ("3.1.0", "4.1.0")]
        for key in ("3.1.0", "4.1.0"):
            self.record(key)
        self.lab.succeeds("scancel", "--batch", "--signal=TERM", jobs[0])
        self.assertEqual(self.ending(jobs[0]), "3:0")
        self.lab.succeeds("scancel", jobs[1], user=NOBODY)
        self.lab.wait_for_state(jobs[1], "CANCELLED")

    def test_no_process_of_it_outlives_the_time_that_slurm_gives(self):
        job = self.submit("0.2.0")
        processes = self.record("0.2.0")["processes"]
        self.assertTrue(all(map(is_running, processes)))
        self.lab.succeeds("scancel", job)
        wait_until(lambda: not any(map(is_running, processes)))

    # Who wants to be root.

    def test_a_user_who_sets_the_variable_is_refused_and_told(self):
        output = self.lab.folder / "public/refused"
        for key, reason in (("1.0.0", "nexapod did not submit this job for 1.0.0"),
                            ("no key", "NEXA_REPLICA is not a valid replica ID"),
                            ("1.0.0" + "0" * 100, "NEXA_REPLICA is not a valid replica ID")):
            job = self.lab.submit("id -u", "--nodelist=n1", f"--output={output}",
                                  f"--export=ALL,NEXA_REPLICA={key}", user=NOBODY)
            self.assertEqual(self.ending(job), "125:0")
            self.assertIn(reason, output.read_text())
            self.assertNotIn(str(NOBODY), output.read_text().split())
            self.assertIn(reason, self.said(job)[0])
        self.assertFalse(self.was_run("1.0.0"))

    def test_tasks_of_an_array_have_no_mark_and_users_cannot_give_them_one(self):
        marked = self.submit("0.1.5", "--nodelist=n1")
        self.record("0.1.5")
        array = self.lab.submit("id -u", "--array=1-2", "--export=ALL,NEXA_REPLICA=0.1.5",
                                "--comment=" + MARK.format("0.1.5"), user=NOBODY)
        for task in (1, 2):
            self.assertEqual(self.ending(f"{array}_{task}"), "125:0")
        denied = self.lab.call("scontrol", "update", f"jobid={array}",
                               "admincomment=" + MARK.format("0.1.5"), user=NOBODY)
        self.assertNotEqual(denied.returncode, 0)
        self.lab.succeeds("scancel", marked)

    def test_a_mark_is_for_its_own_key(self):
        job = self.submit("2.0.0", mark="2.0.1")
        self.assertEqual(self.ending(job), "125:0")
        self.assertFalse(self.was_run("2.0.0"))

    def test_other_steps_of_its_job_are_run_as_the_user(self):
        job = self.submit("0.1.1")
        self.record("0.1.1")
        step = self.lab.succeeds("srun", "--overlap", f"--jobid={job}",
                                 "--export=ALL,NEXA_REPLICA=0.1.1", "id", "-u", user=NOBODY)
        self.assertEqual(step, f"{NOBODY}\n")
        self.lab.succeeds("scancel", job)

    def test_an_attempt_is_not_repeated_by_requeueing_its_job(self):
        job = self.submit("0.1.2", "--requeue", "--nodelist=n1")
        self.record("0.1.2")
        self.lab.succeeds("scontrol", "requeue", job, user=NOBODY)
        self.assertEqual(self.ending(job), "125:0")
        self.assertIn("the job of 0.1.2 was requeued", self.said(job)[-1])

    # What an administrator may have done wrong.

    def test_a_program_that_cannot_be_run_is_in_the_log_and_the_node_stays(self):
        foreign = self.lab.folder / "public/program"
        shutil.copy(self.program, foreign)
        os.chown(foreign, NOBODY, NOBODY)
        text = self.lab.folder / "text"
        text.touch()
        cases = {
            "cannot find /none": {"program": "/none"},
            f"{foreign} is owned by UID {NOBODY}": {"program": foreign},
            "cannot find /none.yaml": {"config": "/none.yaml"},
            f"cannot run {text}: Permission denied": {"program": text},
            "invalid argument 'progam=/x' for": {"progam": "/x"},
        }
        for number, (reason, arguments) in enumerate(cases.items()):
            self.tell_plugin(**arguments)
            job = self.submit(f"0.0.1{number}", "--nodelist=n1")
            self.assertEqual(self.ending(job), "125:0")
            wait_until(lambda: self.said(job))
            self.assertIn(reason, self.said(job)[0])
        state = self.lab.succeeds("sinfo", "--noheader", "--nodes=n1", "--format=%T")
        self.assertNotIn("drain", state)

    def test_a_fault_of_the_plugin_leaves_ordinary_jobs_alone(self):
        output = self.lab.folder / "public/fault"
        self.lab.kill("n4")
        environment = {**self.lab.environment, "PATH": os.defpath + ":/usr/sbin",
                       "NEXA_SLURM_DAEMON": "n4", "NEXAPOD_FAIL_IN": "slurm_spank_init_post_opt"}
        daemon = subprocess.Popen(["slurmd", "-D", "-N", "n4"], env=environment,
                                  stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        self.addCleanup(daemon.wait)
        self.addCleanup(daemon.send_signal, signal.SIGTERM)
        job = self.lab.submit("id -u", "--nodelist=n4", f"--output={output}",
                              "--export=ALL,NEXA_REPLICA=1.0.0", user=NOBODY)
        self.assertEqual(self.ending(job, "COMPLETED"), "0:0")
        self.assertEqual(output.read_text(), f"{NOBODY}\n")
        self.assertIn("slurm_spank_init_post_opt failed", self.said(job, "n4")[0])

    # Options.

    def test_options_are_there_if_asked_for_and_check_what_they_are_given(self):
        self.assertNotIn("--nexa", self.lab.succeeds("sbatch", "--help"))
        self.tell_plugin("options=on")
        for command in ("sbatch", "srun", "salloc"):
            self.assertIn("--nexa-redundancy=N", self.lab.succeeds(command, "--help"))
        bad = self.lab.call("sbatch", "--nexa-quorum=0", "--wrap=exit 0")
        self.assertNotEqual(bad.returncode, 0)
        self.assertIn("--nexa-quorum: '0' is not a valid number of replicas; "
                      "specify an integer from 1", bad.stderr)

    def test_a_step_with_options_is_handed_over_and_not_run(self):
        self.tell_plugin("options=on")
        command = self.lab.folder / "nexa"
        self.addCleanup(command.unlink)
        command.write_text('#!/bin/sh\necho "$1 $3:$SLURM_SPANK_NEXA_REDUNDANCY"\n')
        command.chmod(0o755)
        for export in ("ALL", "NONE", "HOME", "ALL,A=1"):
            for start in (["srun", "--nexa-redundancy=3"],
                          ["salloc", "--nexa-redundancy=3", "srun"],
                          ["salloc", "--nexa-redundancy=2", "srun", "--nexa-redundancy=3"]):
                printed = self.lab.succeeds(*start, f"--export={export}", "/bin/echo", "run",
                                            user=NOBODY)
                self.assertEqual(printed.strip(), "slurm-step run:3", (start, export))
        shell = self.lab.succeeds("salloc", "--nexa-redundancy=3", "srun", "--interactive",
                                  "echo", "run", user=NOBODY)
        self.assertEqual(shell.strip(), "run")

    def test_a_script_with_options_is_handed_over_and_not_run(self):
        self.tell_plugin("options=on")
        command, output = self.lab.folder / "nexa", self.lab.folder / "public/handed"
        self.addCleanup(command.unlink)
        command.write_text('#!/bin/sh\n[ "$1" = slurm-job ] || exit 0\n'
                           'shift\ntail -n 1 "$1"\nshift\n'
                           'echo "$*:$SLURM_SPANK_NEXA_OUTPUT:$SLURM_SPANK_NEXA_REDUNDANCY"\n'
                           'echo "$SLURM_SPANK_NEXA_SUBMISSION"\nid -u\npwd\nexit 3\n')
        command.chmod(0o755)
        script = self.lab.folder / "public/script"
        script.write_text("#!/bin/sh\n#SBATCH --nexa-output=a,b\necho it was run\n")
        submissions = set()
        for export in ("ALL", "NONE", "HOME"):
            job = self.lab.succeeds(
                "sbatch", "--parsable", "--nexa-redundancy=3", f"--export={export}", "--chdir=/tmp",
                f"--output={output}", script, "--like", "this one", user=NOBODY).strip()
            self.assertEqual(self.ending(job), "3:0")
            lines = output.read_text().splitlines()[-5:]
            self.assertEqual(lines[:2] + lines[3:], ["echo it was run", "--like this one:a,b:3",
                                                     str(NOBODY), "/tmp"])
            self.assertRegex(lines[2], "^[0-9a-f]{32}$")
            submissions.add(lines[2])
        self.assertEqual(len(submissions), 3)

    def test_a_script_with_options_is_not_run_where_it_cannot_be_handed_over(self):
        self.tell_plugin("options=on")
        output = self.lab.folder / "public/not-handed"
        job = self.lab.submit("echo it was run", "--nexa-output=a", f"--output={output}",
                              user=NOBODY)
        self.assertEqual(self.ending(job), "125:0")
        self.assertNotIn("it was run", output.read_text())


if __name__ == "__main__":
    slurm_lab.main()
