#!/usr/bin/env python3
"""What a machine does to its daemon: a disk that becomes full, and a wall clock that jumps.

The disk is a small tmpfs in a mount namespace of the test's own, which needs root; the clock is
moved by a library that is loaded before all others.
"""

import errno
import os
import shutil
import subprocess
import sys
import time
import unittest
from decimal import Decimal

import common
import daemon_lab
from clock_lab import DAY, Clock

MIB = 1 << 20
OWN_MOUNTS = "NEXA_TEST_HAS_OWN_MOUNTS"

SMALL = "name: small\ntime_limit: 30s\nscript: 'echo 42 > out.txt'\noutputs: [out.txt]\n"
LARGE = ("name: large\ntime_limit: 30s\nresources: {memory: 64 MiB, disk: 32 MiB}\n"
         "script: 'head -c 8388608 /dev/zero > zeros'\noutputs: [zeros]\n")

# A second of a core costs a credit, so that time which nobody computed would be seen.
DEAR = daemon_lab.FOUR_NODES.replace("rates=3600000,", "rates=3600000000,")


def go_into_own_mounts():
    """Starts this program again where it may mount; it goes on here where it may not."""
    if OWN_MOUNTS in os.environ or os.geteuid() != 0 or shutil.which("unshare") is None:
        return
    unshare = ["unshare", "--mount"]
    if subprocess.run([*unshare, "true"], capture_output=True, check=False).returncode == 0:
        os.environ[OWN_MOUNTS] = "1"
        os.execvp("unshare", [*unshare, sys.executable, *sys.argv])


class Machine(daemon_lab.DaemonTest):
    def check_nobody_is_blamed(self):
        for node in self.document("node", "list")["nodes"]:
            shown = self.document("node", "show", node["name"])
            self.assertEqual(shown["strikes"], [], shown)
            self.assertEqual(shown["state"], "up", shown)
            results = shown["results"]
            self.assertEqual([results[word] for word in ("invalid", "errors", "late")], [0, 0, 0],
                             shown)


@unittest.skipUnless(OWN_MOUNTS in os.environ, "only root can mount a small disk")
class FullDisk(Machine):
    cluster = DEAR

    def setUp(self):
        super().setUp()
        self.disk = self.folder / "disk"
        self.disk.mkdir()
        subprocess.run(["mount", "-t", "tmpfs", "-o", "size=64m,mode=0700", "none", self.disk],
                       check=True)
        self.addCleanup(subprocess.run, ["umount", "--lazy", self.disk], check=False)
        self.state = self.disk / "state"

    def fill(self, leave=0):
        """Takes all room but so many bytes, or somewhat less where the daemon writes meanwhile."""
        for _ in range(100):
            room = os.statvfs(self.disk)
            missing = room.f_bavail * room.f_frsize - leave
            if missing <= 0:
                return
            with open(self.disk / "ballast", "ab") as ballast:
                try:
                    os.posix_fallocate(ballast.fileno(), ballast.tell(), missing)
                    return
                except OSError as error:
                    if error.errno != errno.ENOSPC:
                        raise
        self.fail("the disk was never as empty as it said")

    def make_room(self):
        (self.disk / "ballast").unlink()

    def start_again_if_it_ended(self):
        if self.daemon.poll() is not None:
            self.assertGreater(self.daemon.returncode, 0, self.daemon_log())
            self.start_daemon()

    def charge_for(self, job):
        """What its verdict has taken."""
        entries = self.document("job", "verdict", job)["ledger"]["entries"]
        return sum(Decimal(entry["amount"]) for entry in entries if entry["what"] == "settle")

    def test_what_was_promised_before_the_disk_was_full_is_kept(self):
        self.start_daemon()
        jobs = [self.submit(SMALL)]
        self.wait_for(jobs)
        path = self.write("more.yaml", SMALL)
        # The last page of the journal may have room for a fact or two.
        for _ in range(20):
            self.fill()  # each time: the daemon frees room when it removes temporary files
            done = self.nexa("submit", path, "--parsable")
            if done.returncode != 0:
                break
            jobs.append(int(done.stdout))
        self.assertNotEqual(done.returncode, 0, "a full disk has taken twenty jobs")
        self.assertGreater(self.daemon.wait(timeout=60), 0)
        self.assertIn("No space left on device", self.daemon_log())
        self.make_room()
        self.start_daemon()
        jobs.append(self.submit(SMALL))
        self.assertEqual(set(self.wait_for(jobs).values()), {"accepted"})
        for job in jobs:
            self.succeeds("job", "result", job, "--output", self.folder / f"result-{job}")
            self.assertEqual((self.folder / f"result-{job}" / "out.txt").read_text(), "42\n")
        self.check_nobody_is_blamed()
        self.stop_daemon()
        self.check_journals()

    def test_without_inodes_nothing_starts(self):
        self.start_daemon()
        room = os.statvfs(self.disk)
        subprocess.run(["mount", "-o", f"remount,nr_inodes={room.f_files - room.f_ffree + 1}",
                        self.disk], check=True)
        daemon_lab.wait_until(lambda: "no inodes left" in self.daemon_log())
        job = self.submit(SMALL)
        self.assertIn("no inodes left", self.succeeds("explain", job))
        self.assertEqual(self.state_of(job), "waiting")
        subprocess.run(["mount", "-o", "remount,nr_inodes=10000", self.disk], check=True)
        self.assertEqual(self.wait_for([job]), {job: "accepted"})

    def test_what_the_disk_had_no_room_for_is_run_again_at_no_cost(self):
        self.start_daemon()
        gate = self.new_gate()
        job = self.submit(LARGE.replace("'head", f"'{gate}; head"))
        gate.wait_for_replicas(2)
        self.fill(leave=3 * MIB)
        gate.open()
        daemon_lab.wait_until(lambda: self.daemon.poll() is not None
                              or self.daemon_log().count("cannot run replica") >= 2)
        # They would cost 20 credits if this time were charged.
        began = time.monotonic()
        daemon_lab.wait_until(lambda: time.monotonic() - began > 10)
        self.make_room()
        self.start_again_if_it_ended()
        self.assertEqual(self.wait_for([job]), {job: "accepted"})
        self.check_nobody_is_blamed()
        self.assertLess(self.charge_for(job), 12)
        self.stop_daemon()
        self.check_journals()


@unittest.skipUnless(shutil.which("cc"), "there is no compiler for the library that moves a clock")
class JumpingClock(Machine):
    def setUp(self):
        super().setUp()
        self.clock = Clock(self.folder)
        self.environment = self.clock.environment

    def start_at(self, shift):
        """Starts the daemon with a wall clock that is so many seconds ahead."""
        self.clock.shift(shift)
        self.start_daemon()

    def test_a_daemon_that_starts_again_goes_on_from_what_it_recorded(self):
        self.start_at(0)
        jobs = []
        for shift in (DAY, -DAY, 0):
            gate = self.new_gate()
            jobs += [self.submit(SMALL), self.submit(SMALL.replace("'echo", f"'{gate}; echo"))]
            gate.wait_for_replicas(2)
            self.wait_for(jobs[-2:-1])
            self.kill_daemon()  # and the long one runs on
            self.start_at(shift)
            gate.open()
            self.assertEqual(set(self.wait_for(jobs).values()), {"accepted"})
            self.check_nobody_is_blamed()
        self.stop_daemon()
        times = [fact["t_us"] for fact in self.recorded()]
        self.assertEqual(times, sorted(times))
        self.assertAlmostEqual(times[-1] / 1e6, time.time(), delta=3600)
        self.check_journals()


if __name__ == "__main__":
    go_into_own_mounts()
    common.main()
