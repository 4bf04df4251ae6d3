"""A cluster with the plugins of slurmctld alone, and jobs in it that are marked as replicas."""

import os
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

from slurm_lab import PLUGINS, SOURCES, SlurmLab, wait_until

PLUGIN_NAMES = ("select_cons_tres.so", "job_submit_nexapod.so", "jobcomp_nexapod.so")


def mark(job, replica, attempt=0, apart="machine,owner", of="1a2b3c4d"):
    """What nexapod writes into a job's AdminComment."""
    return f"nexapod:replica={job}.{replica}.{attempt};apart={apart};of={of}"


class ReplicaTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        if not all((PLUGINS / name).exists() for name in PLUGIN_NAMES):
            raise unittest.SkipTest("this build has no plugins for slurmctld")
        cls.folder = Path(tempfile.mkdtemp(prefix="nexa-replicas-"))
        cls.addClassCleanup(shutil.rmtree, cls.folder)
        for name in PLUGIN_NAMES:
            shutil.copy(PLUGINS / name, cls.folder)
        cls.program = cls.folder / "submit_jobs"
        subprocess.run(["c++", "-std=c++23", SOURCES / "tests/slurm/submit_jobs.cpp", "-lslurm",
                        "-I", SOURCES, "-o", cls.program], check=True)

    def lab(self, **settings):
        """Brings a cluster up, with lines of slurm.conf."""
        lab = SlurmLab()
        self.addCleanup(lab.down)
        lab.up("--plugins", self.folder, *(f"--set={key}={value}" for key, value
                                           in settings.items()))
        return lab

    def answers(self, lab, *jobs, user=0, options=()):
        """Submits jobs, each a comment and a command, and returns what Slurm answers to each, and
        the errors."""
        lines = [f"{user} {comment or '-'} {command}\n" for comment, command in jobs]
        done = subprocess.run([self.program, *options], input="".join(lines), cwd="/",
                              env=lab.environment, capture_output=True, text=True, timeout=300,
                              check=True)
        answers = done.stdout.splitlines()
        self.assertEqual(len(answers), len(jobs), done.stderr)
        return answers, done.stderr

    def submit(self, lab, *jobs, **options):
        """Submits jobs that Slurm must take, and returns their numbers."""
        answers, errors = self.answers(lab, *jobs, **options)
        self.assertTrue(all(answer.isdigit() for answer in answers), errors)
        return [int(answer) for answer in answers]

    def nodes(self, lab, jobs):
        """The nodes of these jobs, once each has been given one."""
        return [lab.wait_for_state(job, "RUNNING", "COMPLETED")["NodeList"] for job in jobs]


def stop_controller(lab):
    """Ends slurmctld in such a way that it saves its state."""
    process = Path("/proc") / (lab.place / "run/slurmctld.pid").read_text().strip()
    lab.succeeds("scontrol", "shutdown", "slurmctld")

    def has_ended():
        try:
            return (process / "stat").read_text().rpartition(")")[2].split()[0] in "ZX"
        except OSError:
            return True
    wait_until(has_ended)


def restart_controller(lab):
    stop_controller(lab)
    lab.start("slurmctld")


def start_failing_controller(lab, function):
    """Starts slurmctld so that this function of our plugins fails."""
    subprocess.run(["setsid", "--fork", "slurmctld", "-D"], cwd="/", check=True,
                   stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL,
                   env={**lab.environment, "PATH": os.environ["PATH"] + ":/usr/sbin",
                        "NEXA_SLURM_DAEMON": "slurmctld", "NEXAPOD_FAIL_IN": function})
    wait_until(lambda: " is UP" in lab.call("scontrol", "ping").stdout)


def start_dynamic_node(lab, name, features):
    """Starts a slurmd that slurm.conf does not know, as `nexa node join` prints it."""
    settings = f"CPUs=2 RealMemory=500 Weight=1 Feature={features}"
    subprocess.run(["setsid", "--fork", "slurmd", "-D", "-Z", "-N", name, "--conf", settings],
                   cwd="/", check=True, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL,
                   env={**lab.environment, "PATH": os.environ["PATH"] + ":/usr/sbin",
                        "NEXA_SLURM_DAEMON": name})
    wait_until(lambda: "idle" in lab.call("sinfo", "--noheader", f"--nodes={name}").stdout)


def log_of_controller(lab):
    return (lab.place / "log/slurmctld.log").read_text(errors="replace")
