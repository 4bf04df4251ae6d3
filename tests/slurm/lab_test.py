#!/usr/bin/env python3
"""Brings clusters up with packaging/slurm/cluster.py, without plugins and with those of the build,
and takes them down again.
"""

import os
import subprocess
import unittest
from pathlib import Path

import slurm_lab
from replica_lab import log_of_controller
from slurm_lab import BUILD, NOBODY, PLUGINS, SlurmLab


def processes_of(lab):
    """Processes whose command line or environment names the folder of the lab."""
    found = []
    for folder in Path("/proc").iterdir():
        if folder.name.isdigit() and int(folder.name) != os.getpid():
            try:
                text = (folder / "cmdline").read_bytes() + (folder / "environ").read_bytes()
            except OSError:
                continue
            if os.fsencode(lab.folder) in text:
                found.append(text)
    return found


class Lab(unittest.TestCase):
    def lab(self, *options):
        lab = SlurmLab()
        self.addCleanup(lab.down)
        lab.up(*options)
        return lab

    def check_each_tier(self, lab):
        """A job of an ordinary user runs on a node of each tier."""
        tiers = {"cpu": ("n1", "n2"), "consumer_gpu": ("n3", "n4"), "hpc": ("n5", "n6")}
        jobs = {tier: lab.submit("exit 0", f"--constraint=nexa_tier_{tier}", user=NOBODY)
                for tier in tiers}
        for tier, job in jobs.items():
            self.assertIn(lab.wait_for_state(job, "COMPLETED")["BatchHost"], tiers[tier])

    def test_a_cluster_runs_jobs_and_leaves_no_process(self):
        lab = self.lab()
        self.check_each_tier(lab)
        # A job that is running, and a process that has left its session.
        job = lab.submit("setsid sleep 1000 & sleep 1000", "--gres=gpu:2")
        self.assertIn(lab.wait_for_state(job, "RUNNING")["BatchHost"], ("n3", "n4"))
        lab.cluster("down")
        self.assertEqual(processes_of(lab), [])

    def test_a_job_without_an_environment_ends_with_its_cluster(self):
        lab = self.lab()
        lab.submit(f"exec env -i /bin/bash -c 'exec -a {lab.folder}/job sleep 100'")
        name = os.fsencode(lab.folder / "job")
        slurm_lab.wait_until(lambda: any(text.startswith(name) for text in processes_of(lab)))
        lab.cluster("down")
        self.assertEqual(processes_of(lab), [])

    def test_installed_plugins_leave_ordinary_jobs_alone(self):
        lab = SlurmLab()
        self.addCleanup(lab.down)
        prefix = lab.folder / "prefix"
        subprocess.run(["cmake", "--install", BUILD, "--component", "slurm", "--prefix", prefix],
                       check=True, capture_output=True)
        plugins = prefix / "lib/nexapod/slurm"
        self.assertEqual({path.name for path in plugins.iterdir()},
                         {path.name for path in PLUGINS.glob("*.so")})
        self.assertTrue(os.access(prefix / "bin/nexa-slurm", os.X_OK))
        lab.up("--plugins", plugins)
        self.check_each_tier(lab)
        lab.cluster("down")  # slurmctld says at its end which locks are left
        self.assertIn("Saving all slurm state", log_of_controller(lab))
        for log in (lab.place / "log").iterdir():
            text = log.read_text(errors="replace")
            for problem in ("undefined symbol", "Incompatible", "Locks left", "plugin_load"):
                self.assertNotIn(problem, text)

    def test_plugins_lack_nothing_of_their_own(self):
        """Slurm would notice when it calls the function, and end."""
        for plugin in PLUGINS.glob("*.so"):
            names = subprocess.run(["nm", "--dynamic", "--undefined-only", plugin], check=True,
                                   capture_output=True, text=True).stdout
            self.assertNotIn("4nexa", names, plugin.name)

    def test_two_clusters_do_not_meet(self):
        one, other = self.lab(), self.lab()
        one.submit("sleep 1000")
        self.assertEqual(other.succeeds("squeue", "--noheader"), "")
        # The ports of a daemon that is down are still those of its cluster.
        one.kill("slurmctld")
        self.lab()
        one.start("slurmctld")
        self.assertEqual(len(one.succeeds("squeue", "--noheader").splitlines()), 1)

    def test_a_killed_controller_comes_back_with_its_jobs(self):
        lab = self.lab()
        job = lab.submit("exit 0", "--begin=now+1hour")
        lab.wait_for_state(job, "PENDING")
        lab.kill("slurmctld")
        lab.start("slurmctld")
        lab.succeeds("scontrol", "update", f"jobid={job}", "starttime=now")
        lab.wait_for_state(job, "COMPLETED")

    def test_jobs_are_placed_on_thousands_of_nodes_that_do_not_exist(self):
        lab = self.lab("--paper-nodes", 2000)
        job = lab.submit("exit 0", "--nodes=1500")
        self.assertEqual(lab.wait_for_state(job, "CONFIGURING", "RUNNING")["NumNodes"], "1500")

    def test_accounting_remembers_jobs(self):
        lab = self.lab("--accounting")
        job = lab.submit("exit 0")
        lab.wait_for_state(job, "COMPLETED")
        command = ("sacct", "--noheader", "--parsable2", "--allocations", f"--jobs={job}",
                   "--format=state")
        slurm_lab.wait_until(lambda: lab.succeeds(*command) == "COMPLETED\n")

    def test_what_is_wrong_is_said(self):
        lab = SlurmLab()
        self.addCleanup(lab.down)
        with self.assertRaisesRegex(AssertionError, "slurmctld has ended.*\n(.*\n)+.*select/none"):
            lab.up("--set", "SelectType=select/none")
        self.assertEqual(processes_of(lab), [])
        with self.assertRaisesRegex(AssertionError, "is not empty"):
            lab.up()


if __name__ == "__main__":
    slurm_lab.main()
