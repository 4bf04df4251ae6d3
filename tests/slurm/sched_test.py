#!/usr/bin/env python3
"""Lets our sched/nexapod decide on a real cluster which jobs start, and looks whether all else in
Slurm holds as before.
"""

import os
import re
import shutil
import subprocess
import sys
import time
import unittest

import slurm_lab
from replica_lab import (log_of_controller, restart_controller, start_failing_controller,
                         stop_controller)
from slurm_lab import NOBODY, PLUGINS, SOURCES, USER, SlurmLab, slurm_version, wait_until

sys.path.append(str(SOURCES / "packaging/slurm"))
from cluster import copy_runtime  # noqa: E402

PLUGIN_NAMES = ("select_cons_tres.so", "sched_nexapod.so")


class SchedulingLab(SlurmLab):
    """A cluster on which sched/nexapod starts jobs, with no other plugins than it needs."""

    def up(self, *options):
        if not all((PLUGINS / name).exists() for name in PLUGIN_NAMES):
            raise unittest.SkipTest("this build has no plugins for slurmctld")
        plugins = self.folder / "plugins"
        plugins.mkdir()
        for name in PLUGIN_NAMES:
            shutil.copy(PLUGINS / name, plugins)
        copy_runtime(PLUGINS, plugins)
        super().up("--plugins", plugins, "--set=SchedulerType=sched/nexapod", *options)


class Scheduling(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.lab = SchedulingLab()
        cls.addClassCleanup(cls.lab.down)
        cls.events = cls.lab.folder / "events"
        cls.lab.up("--accounting", "--set=AccountingStorageEnforce=limits",
                   "--set=Licenses=solver:1",
                   f"--set=SchedulerParameters={cls.parameters('sjf')}")
        cls.lab.succeeds("sacctmgr", "--immediate", "add", "account", "lab")
        cls.lab.succeeds("sacctmgr", "--immediate", "add", "user", "root", "account=lab")
        # slurmctld hears of it a little later.
        wait_until(lambda: cls.lab.call("sbatch", "--test-only", "--wrap=exit").returncode == 0)

    @classmethod
    def parameters(cls, policy):
        return f"nexapod_policy={policy}+easy:depth=50;order=fcfs,nexapod_log={cls.events}"

    def setUp(self):
        self.addCleanup(self.end_jobs)
        # A job that runs this command keeps others waiting for as long as the test looks at them.
        self.gate = self.lab.folder / self.id()
        self.wait_at_gate = f"until test -e {self.gate}; do sleep 0.1; done"

    def end_jobs(self):
        self.lab.succeeds("scancel", "--user=root")
        wait_until(lambda: not self.lab.succeeds("squeue", "--noheader"))

    def use_one_node(self):
        """Keeps jobs of this test on n1, which has four cores."""
        others = "nodename=n[2-6]"
        self.lab.succeeds("scontrol", "update", others, "state=drain", "reason=test")
        # After a restart, slurmctld has to hear of a node first.
        self.addCleanup(wait_until, lambda: self.lab.call(
            "scontrol", "update", others, "state=resume").returncode == 0)

    def submit_at_once(self, *jobs):
        """Submits jobs, each a tuple of options and a command, and lets none start before all are
        there. Returns their numbers."""
        self.lab.succeeds("scontrol", "update", "partition=main", "state=down")
        numbers = [self.lab.submit(command, *options) for *options, command in jobs]
        self.lab.succeeds("scontrol", "update", "partition=main", "state=up")
        return numbers

    def order_of_starts(self, jobs):
        """Waits until all have ended, and says in which order we have started them."""
        for job in jobs:
            self.lab.wait_for_state(job, "COMPLETED")
        started = re.findall(r"nexapod: started JobId=(\d+) ", log_of_controller(self.lab))
        return [int(job) for job in started if int(job) in jobs]

    def reason(self, job):
        return self.lab.job(job)["Reason"]

    def test_jobs_start_in_the_order_of_the_policy(self):
        self.use_one_node()
        long, short, middle = self.submit_at_once(
            *(("--exclusive", f"--time={minutes}", self.wait_at_gate) for minutes in (9, 3, 6)))
        wait_until(lambda: (self.reason(middle), self.reason(long)) == ("Resources", "Priority"))
        self.gate.touch()
        self.assertEqual(self.order_of_starts([long, short, middle]), [short, middle, long])

    def change_parameters(self, parameters):
        """Lets slurmctld read other SchedulerParameters, until the test ends."""
        settings = self.lab.place / "etc/slurm.conf"
        text = settings.read_text()
        self.addCleanup(self.lab.succeeds, "scontrol", "reconfigure")
        self.addCleanup(settings.write_text, text)
        settings.write_text(re.sub("(?m)^SchedulerParameters=.*",
                                   f"SchedulerParameters={parameters}", text))
        self.lab.succeeds("scontrol", "reconfigure")

    def test_a_small_job_passes_where_it_delays_nobody_and_policies_may_change(self):
        self.change_parameters(self.parameters("fcfs"))
        wait_until(lambda: "nexapod: fcfs+easy" in log_of_controller(self.lab))
        self.use_one_node()
        first, large, late, small = self.submit_at_once(
            ("--ntasks=3", "--time=5", self.wait_at_gate), ("--ntasks=4", "--time=1", "exit 0"),
            ("--ntasks=1", "--time=9", "exit 0"), ("--ntasks=1", "--time=2", "exit 0"))
        self.lab.wait_for_state(small, "COMPLETED")
        self.gate.touch()
        self.assertEqual(self.order_of_starts([first, large, late, small]),
                         [first, small, large, late])

    def test_a_policy_file_is_read_again_with_the_settings(self):
        policy = self.lab.folder / "tuned.yaml"
        policy.write_text("order: saf\n")
        self.change_parameters(f"nexapod_policy={policy}")
        formula = "{name: formula, key: a * limit, a: -1}"
        for words, says in ((f"order: {formula}\nbackfill: easy\n", "-1+easy decides"),
                            ("order: sjx\n", f"{policy}:1: unknown policy 'sjx'"),
                            ("name: tuned\norder: fcfs\n", "nexapod: fcfs decides")):
            policy.write_text(words)
            self.lab.succeeds("scontrol", "reconfigure")
            wait_until(lambda expected=says: expected in log_of_controller(self.lab))
        job = self.lab.submit("exit 0")
        self.assertEqual(self.order_of_starts([job]), [job])

    def test_slurms_own_conditions_hold(self):
        held = self.lab.submit("exit 0", "--hold")
        before = self.lab.submit(self.wait_at_gate)
        after = self.lab.submit("exit 0", f"--dependency=afterok:{before}")
        later = self.lab.submit("exit 0", "--begin=now+1hour")
        solvers = [self.lab.submit(self.wait_at_gate, "--licenses=solver") for _ in range(2)]
        with_feature = self.lab.submit("exit 0", "--constraint=nexa_tier_hpc")
        on_node = self.lab.submit("exit 0", "--nodelist=n4")
        on_three = self.lab.submit("exit 0", "--nodes=3")
        never = self.lab.call("sbatch", "--mem=1T", "--wrap", "exit 0")
        self.assertIn("Requested node configuration is not available", never.stderr)
        wait_until(lambda: self.reason(solvers[1]) == "Licenses")
        self.gate.touch()
        self.assertEqual(self.order_of_starts([before, after]), [before, after])
        self.assertEqual(self.order_of_starts(solvers), solvers)
        self.assertIn(self.lab.wait_for_state(with_feature, "COMPLETED")["NodeList"], ("n5", "n6"))
        self.assertEqual(self.lab.wait_for_state(on_node, "COMPLETED")["NodeList"], "n4")
        self.assertEqual(self.lab.wait_for_state(on_three, "COMPLETED")["NumNodes"], "3")
        self.assertEqual(self.reason(held), "JobHeldUser")
        self.assertEqual(self.reason(later), "BeginTime")
        self.lab.succeeds("scontrol", "release", held)
        self.lab.wait_for_state(held, "COMPLETED")

    def limit_jobs(self, most):
        self.lab.succeeds("sacctmgr", "--immediate", "modify", "user", "root", "set",
                          f"maxjobs={most}")

    def test_limits_of_a_user_hold(self):
        self.limit_jobs(1)
        self.addCleanup(self.limit_jobs, -1)
        wait_until(lambda: " MaxJobs=1(" in self.lab.succeeds("scontrol", "show", "assoc_mgr"))
        jobs = self.submit_at_once(*[("--time=1", self.wait_at_gate)] * 2)
        wait_until(lambda: self.reason(jobs[1]) == "AssocMaxJobsLimit")
        self.gate.touch()
        self.assertEqual(self.order_of_starts(jobs), jobs)

    def test_limits_of_a_qos_hold(self):
        for words in (("add", "qos", "one", "grpjobs=1"),
                      ("modify", "user", "root", "set", "qos+=one")):
            self.lab.succeeds("sacctmgr", "--immediate", *words)
        # slurmctld hears of it a little later.
        wait_until(lambda: self.lab.call("sbatch", "--test-only", "--qos=one",
                                         "--wrap=exit").returncode == 0)
        jobs = self.submit_at_once(*[("--qos=one", "--time=1", self.wait_at_gate)] * 2)
        wait_until(lambda: self.reason(jobs[1]) == "QOSGrpJobsLimit")
        self.gate.touch()
        self.assertEqual(self.order_of_starts(jobs), jobs)

    def test_reserved_nodes_are_for_those_who_name_the_reservation(self):
        self.lab.succeeds("scontrol", "create", "reservation", "reservationname=quiet", "nodes=n1",
                          "users=root", "starttime=now", "duration=10")
        self.addCleanup(self.lab.succeeds, "scontrol", "delete", "reservationname=quiet")
        self.addCleanup(self.end_jobs)
        without, with_it, elsewhere = self.submit_at_once(
            ("--nodelist=n1", "exit 0"), ("--reservation=quiet", "exit 0"), ("exit 0",))
        self.assertEqual(self.lab.wait_for_state(with_it, "COMPLETED")["NodeList"], "n1")
        self.assertNotEqual(self.lab.wait_for_state(elsewhere, "COMPLETED")["NodeList"], "n1")
        self.assertEqual(self.lab.job(without)["JobState"], "PENDING")

    def test_tasks_of_an_array_and_commands_that_wait_start_too(self):
        array = self.lab.submit("exit 0", "--array=1-40%10")
        self.assertEqual(self.lab.succeeds("srun", "--ntasks=2", "echo", "hello"), "hello\n" * 2)

        def has_ended():
            states = self.lab.succeeds("scontrol", "--oneliner", "show", "job", array)
            return states.count("JobState=COMPLETED") == 40
        wait_until(has_ended)

    def test_a_restart_of_slurmctld_leaves_running_jobs_and_the_queue_alone(self):
        self.use_one_node()
        running = self.lab.submit("sleep 1000", "--ntasks=3", "--time=5")
        self.lab.wait_for_state(running, "RUNNING")
        waiting = self.lab.submit("exit 0", "--ntasks=2", "--time=1")
        restart_controller(self.lab)
        small = self.lab.submit("exit 0", "--ntasks=1", "--time=2")
        self.lab.wait_for_state(small, "COMPLETED")
        self.assertEqual(self.lab.job(running)["JobState"], "RUNNING")
        self.assertEqual(self.lab.job(waiting)["JobState"], "PENDING")
        self.lab.succeeds("scancel", running)
        self.lab.wait_for_state(waiting, "COMPLETED")

    def test_what_was_decided_can_be_repeated(self):
        self.lab.wait_for_state(self.lab.submit("exit 0"), "COMPLETED")
        stop_controller(self.lab)
        self.addCleanup(self.lab.start, "slurmctld")
        logs = list(self.lab.folder.glob("events.*"))
        self.assertTrue(logs)
        for log in logs:
            done = subprocess.run([os.environ["NEXA"], "replay", log], capture_output=True,
                                  text=True, check=False)
            self.assertTrue(done.stdout.startswith("identical: "), done.stdout + done.stderr)

    def test_after_an_error_slurm_starts_jobs_by_itself(self):
        stop_controller(self.lab)
        start_failing_controller(self.lab, "schedule")
        jobs = [self.lab.submit("exit 0") for _ in range(3)]
        for job in jobs:
            self.lab.wait_for_state(job, "COMPLETED")
        self.assertIn("nexapod: schedule failed", log_of_controller(self.lab))
        self.assertEqual(self.order_of_starts(jobs), [])
        restart_controller(self.lab)
        job = self.lab.submit("exit 0")
        self.assertEqual(self.order_of_starts([job]), [job])

    def wait_for_database_index(self, job):
        """Before Slurm 24.11, a job can never be updated if slurmctld stops during its request for
        that index. sacct shows that the request was sent, and an update waits for the response."""
        wait_until(lambda: self.lab.succeeds("sacct", "--noheader", f"--jobs={job}"))
        self.lab.succeeds("scontrol", "update", f"jobid={job}", "comment=indexed")

    def test_while_and_after_the_engine_hangs_slurm_goes_on(self):
        """As with a policy file on a server that does not answer any more."""
        policy = self.lab.folder / "unanswered.yaml"
        os.mkfifo(policy)
        self.change_parameters(f"nexapod_policy={policy}")
        job = self.lab.submit("exit 0")
        self.assertEqual(self.lab.job(job)["JobState"], "PENDING")
        wait_until(lambda: "nexapod: decide failed: timed out" in log_of_controller(
            self.lab), seconds=90)
        self.lab.wait_for_state(job, "COMPLETED")
        waiting = self.lab.submit("exit 0", "--hold")
        self.wait_for_database_index(waiting)
        policy.unlink()
        policy.write_text("order: fcfs\n")
        restart_controller(self.lab)
        self.lab.succeeds("scontrol", "release", waiting)
        self.assertEqual(self.order_of_starts([waiting]), [waiting])


class UsableNodes(unittest.TestCase):
    """Restrictions that Slurm 24.11 does not have."""

    def setUp(self):
        if slurm_version() < "26.05":
            self.skipTest("needs Slurm 26.05")
        self.lab = SchedulingLab()
        self.addCleanup(self.lab.down)

    def reserve(self, access):
        self.lab.succeeds("scontrol", "create", "reservation", "reservationname=quiet", "nodes=n1",
                          "starttime=now", "duration=60", access)

    def assert_backfill_protects_a_large_job(self, *options):
        """On n1. Jobs that the engine places wrongly, or not at all, would pass the large one."""
        def submit(command, tasks, minutes):  # not as root, who may use any reservation
            return self.lab.submit(command, "--nodes=1", f"--ntasks={tasks}", f"--time={minutes}",
                                   *options, user=NOBODY)
        self.lab.wait_for_state(submit("sleep 1000", 2, 5), "RUNNING")
        submit("exit 0", 4, 9)
        late = submit("exit 0", 1, 9)
        self.lab.wait_for_state(submit("exit 0", 1, 2), "COMPLETED")
        self.assertEqual(self.lab.job(late)["JobState"], "PENDING")

    def test_a_reservation_admits_one_of_a_jobs_partitions(self):
        self.lab.up()
        self.lab.succeeds("scontrol", "create", "partitionname=high", "nodes=ALL", "prioritytier=2")
        self.reserve("allowedpartitions=high")
        self.assert_backfill_protects_a_large_job("--reservation=quiet", "--partition=high,main")

    def test_a_job_whose_qos_a_reservation_refuses_affects_no_other(self):
        self.lab.up("--accounting", "--set=AccountingStorageEnforce=qos")
        for words in (("qos", "a,b"), ("account", "lab"), ("user", USER, "account=lab", "qos=a,b")):
            self.lab.succeeds("sacctmgr", "--immediate", "add", *words)
        wait_until(lambda: self.lab.call("sbatch", "--test-only", "--qos=b", "--wrap=exit",
                                         user=NOBODY).returncode == 0)
        self.reserve("qos=a,b")
        refused = self.lab.submit("exit 0", "--reservation=quiet", "--qos=a", "--time=9", "--hold",
                                  user=NOBODY)
        self.lab.succeeds("scontrol", "update", "reservationname=quiet", "qos=b")
        self.lab.succeeds("scontrol", "release", refused)
        self.assert_backfill_protects_a_large_job("--reservation=quiet", "--qos=b")
        self.assertEqual(self.lab.job(refused)["JobState"], "PENDING")

    def test_ordinary_jobs_are_not_planned_on_external_nodes(self):
        self.lab.up("--set=MaxNodeCount=7")
        # The default port would be outside this cluster's range.
        port = re.findall(r" (Port=\d+)", (self.lab.place / "etc/slurm.conf").read_text())[-1]
        self.lab.succeeds("scontrol", "create", "nodename=x1", "nodeaddr=127.0.0.1", "cpus=8",
                          "realmemory=8000", "state=external", port)
        self.lab.succeeds("scontrol", "update", "nodename=n[2-6]", "state=drain", "reason=test")
        self.assert_backfill_protects_a_large_job()


class Shadow(unittest.TestCase):
    def test_it_says_what_it_would_start_while_slurm_decides(self):
        lab = SchedulingLab()
        self.addCleanup(lab.down)
        # Backfill comes so late that ours has looked before.
        lab.up("--set=SchedulerParameters=bf_interval=8,batch_sched_delay=0,sched_min_interval=0",
               "--set=SlurmctldParameters=nexapod_shadow")
        first = lab.submit("sleep 1000", "--nodelist=n1", "--nodes=1", "--ntasks=3", "--time=9")
        lab.wait_for_state(first, "RUNNING")
        large = lab.submit("exit 0", "--nodelist=n1", "--nodes=1", "--ntasks=4", "--time=1")
        small = lab.submit("exit 0", "--nodelist=n1", "--nodes=1", "--ntasks=1", "--time=2")
        # Only sched/backfill starts it before the large one.
        lab.wait_for_state(small, "COMPLETED")
        self.assertEqual(lab.job(large)["JobState"], "PENDING")
        lab.succeeds("scancel", first)
        lab.wait_for_state(large, "COMPLETED")
        log = log_of_controller(lab)
        self.assertIn("nexapod: fcfs+easy would decide", log)
        self.assertEqual(log.count(f"nexapod: would start JobId={small} on n1"), 1)
        self.assertNotIn("nexapod: started", log)


class BackupController(unittest.TestCase):
    def test_it_starts_nothing_where_that_is_forbidden(self):
        lab = SchedulingLab()
        self.addCleanup(lab.down)
        lab.up("--backup", "--set=SchedulerParameters=no_backup_scheduling")
        lab.kill("slurmctld")
        wait_until(lambda: "idle" in lab.call("sinfo", "--responding", "--noheader").stdout)
        job = lab.submit("exit 0")
        # No scheduler runs, so there is no pass to wait for. This spans one sched_interval.
        time.sleep(3)
        self.assertEqual(lab.job(job)["JobState"], "PENDING")
        lab.start("slurmctld")
        lab.wait_for_state(job, "COMPLETED")


if __name__ == "__main__":
    slurm_lab.main()
