"""What nexad does and reports when its clock, disk, certificate or event loop fails."""

import json
import os
import shutil
import signal
import subprocess
import time
import unittest

import common
import nexad_disk
from agent_lab import OFFSITE_JOB, QUICK_MESH, Agent, AgentTest
from api_lab import JOB, ApiTest, wait_until
from clock_lab import DAY, Clock
from daemon_lab import FOUR_NODES


def wait_for_seconds(seconds):
    end = time.monotonic() + seconds
    wait_until(lambda: time.monotonic() > end)


@unittest.skipUnless(shutil.which("cc"), "there is no compiler for the library that moves a clock")
class WrongClock(ApiTest):
    cluster = FOUR_NODES + "retention: {outputs: {max_age: 30d}}\n"

    def start_daemon(self, *options):
        if not self.environment:
            self.clock = Clock(self.folder)
            self.environment = self.clock.environment
        super().start_daemon(*options)

    def setUp(self):
        super().setUp()
        self.old_token = self.token("alice", "read")
        self.old_job = self.finished_job()

    def finished_job(self):
        return int(self.succeeds("submit", self.write("job.yaml", json.dumps(JOB)), "--wait",
                                 "--parsable").split()[0].split("|")[0])

    def shift(self, seconds, state):
        self.clock.shift(seconds)
        wait_until(lambda: self.health()["clock"]["state"] == state)

    def has_token(self):
        return self.http("GET", "/nodes", self.old_token).status == 200

    def days_ahead(self):
        """Of the dates of all jobs, as the list and each job's own record give them."""
        admin = self.client("root", "admin")
        jobs = admin.request("GET", "/jobs", all=True)["jobs"]
        jobs += [admin.request("GET", f"/jobs/{job['job']}/verdict") for job in jobs]
        return {round((job[key] / 1e6 - time.time()) / DAY)
                for job in jobs for key in ("submitted_us", "ended_us", "decided_us") if key in job}

    def test_a_jump_deletes_nothing_and_its_dates_are_corrected(self):
        for shift in (365 * DAY, -365 * DAY):
            self.shift(shift, "warning")
            self.finished_job()
            self.restart_daemon()
            self.assertIn("retention and billing wait", self.nexa(
                "doctor", "--socket", self.socket).stdout)
            self.assertIn(b'nexapod_health{condition="clock"} 1',
                          self.http("GET", "/metrics", self.old_token).body)
            self.assertEqual(self.days_ahead(), {0, shift // DAY})
            self.shift(0, "ok")
            self.assertEqual(self.days_ahead(), {0})
        self.restart_daemon()
        self.assertEqual(self.days_ahead(), {0})
        self.succeeds("job", "result", self.old_job, "--output", "result")
        self.stop_daemon()
        self.check_journals()

    def test_a_confirmed_jump_ages_only_what_came_before_it(self):
        self.shift(100 * DAY, "warning")
        new_job = self.finished_job()
        self.assertTrue(self.has_token())
        self.succeeds("cluster", "clock", "--confirm")
        self.assertFalse(self.has_token())
        wait_until(lambda: "purged" in self.document("job", "show", self.old_job))
        self.assertNotIn("purged", self.document("job", "show", new_job))
        self.shift(0, "warning")
        self.succeeds("cluster", "clock", "--confirm")
        self.assertTrue(self.has_token())
        self.assertEqual(self.days_ahead(), {0})

    def test_a_clock_that_was_behind_ages_nothing(self):
        self.shift(100 * DAY, "warning")
        self.succeeds("cluster", "clock", "--confirm", "--no-downtime")
        self.assertEqual(self.health()["clock"]["state"], "ok")
        self.assertTrue(self.has_token())

    def test_a_certificate_is_reported_before_and_after_its_end(self):
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ed25519", "-nodes", "-days", "20",
                        "-subj", "/CN=localhost", "-keyout", "tls.key", "-out", "tls.crt"],
                       cwd=self.folder, check=True, capture_output=True)
        self.restart_daemon("--tls-cert", "tls.crt", "--tls-key", "tls.key")
        for days, state in ((0, "ok"), (10, "warning"), (21, "problem")):
            self.clock.shift(days * DAY)
            wait_until(lambda: self.health()["certificate"]["state"] == state)
        self.assertEqual(self.nexa("cluster", "health").returncode, 1)
        self.assertRegex(self.nexa("doctor", "--socket", self.socket).stdout,
                         "health +problem .*the certificate for .* has expired")


class Agents(AgentTest):
    cluster = QUICK_MESH.replace("lost_after: 15s", "lost_after: 5s")

    def start_job(self):
        """Two agents run it, and finish once the gate is open."""
        self.agents = [Agent(self, name).start() for name in ("ana", "ben")]
        self.gate, self.alice = self.new_gate(), self.client("alice")
        (job,) = self.alice.submit({**OFFSITE_JOB, "time_limit": "10s",
                                    "script": f"{self.gate}; seq 200000 > out.txt"})
        self.gate.wait_for_replicas(2)
        return job

    def check_nobody_has_paid_for_the_outage(self, job):
        states = self.accepted(self.alice, job)
        self.assertEqual((states["ana"], states["ben"]), ("valid", "valid"))
        self.assertEqual([fact for word, fact in self.facts() if word == "replica_lost"
                          or (word == "agent_seen" and not fact["online"])], [])

    def test_a_stall_of_nexad_counts_against_no_agent(self):
        job = self.start_job()
        self.daemon.send_signal(signal.SIGSTOP)
        self.gate.open()
        wait_for_seconds(14)
        self.daemon.send_signal(signal.SIGCONT)
        self.check_nobody_has_paid_for_the_outage(job)
        self.assertEqual(self.health()["event_loop"]["state"], "warning")

    @unittest.skipUnless(nexad_disk.OWN_MOUNTS in os.environ, "only root can mount a small disk")
    def test_results_outwait_a_full_disk(self):
        self.stop_daemon()
        disk = self.folder / "disk"
        disk.mkdir()
        subprocess.run(["mount", "-t", "tmpfs", "-o", "size=96m", "none", disk], check=True)
        self.addCleanup(subprocess.run, ["umount", "--lazy", disk], check=False)
        self.state = disk / "state"
        self.start_daemon()
        job = self.start_job()
        (disk / "ballast").write_bytes(bytes(shutil.disk_usage(disk).free - 3_000_000))
        self.gate.open()
        wait_until(lambda: self.health()["disk"]["state"] == "problem")
        (later,) = self.alice.submit(OFFSITE_JOB)
        wait_for_seconds(14)
        for waiting, state in ((job, "running"), (later, "waiting")):
            self.assertEqual(self.state_of(waiting), state)
            self.assertIn("no space left", self.succeeds("explain", waiting))
        self.assertIn("no space left", self.succeeds("queue", "--all"))
        (disk / "ballast").unlink()
        self.check_nobody_has_paid_for_the_outage(job)
        self.accepted(self.alice, later)

    def test_a_cloned_agent_is_reported_and_a_restarted_one_is_not(self):
        ana = Agent(self, "ana").start()
        for _ in range(3):
            count = ana.log().count(" is up")
            ana.kill()
            ana.start()
            wait_until(lambda: ana.log().count(" is up") > count)
        self.assertEqual(self.health()["identities"]["state"], "ok")
        copy = ana.home / "copy"
        subprocess.run(["cp", "-a", ana.state, copy], check=True)
        original = ana.process
        self.addCleanup(original.wait)
        self.addCleanup(original.kill)
        ana.start("--state", copy)
        wait_until(lambda: "share the key of ana" in self.health()["identities"]["found"])


class Formulas(ApiTest):
    cluster = FOUR_NODES.replace("fee: 0.025", "reward: 'formula:value=(price / gpu_hours)'")

    def test_a_reward_out_of_range_is_reported(self):
        self.assertEqual(self.health()["formulas"]["state"], "ok")
        alice = self.client("alice")
        alice.wait(alice.submit(JOB)[0])
        self.assertIn("gpu_hours = 0; such replicas earn the cap",
                      self.health()["formulas"]["found"])


if __name__ == "__main__":
    nexad_disk.go_into_own_mounts()
    common.main()
