#!/usr/bin/env python3
"""No replica reaches a real file, whatever is mounted meanwhile and whatever runs beside it."""

import ctypes
import json
import os
import re
import shutil
import socket
import struct
import subprocess
import tempfile
from pathlib import Path

import slurm_lab
from habit_lab import HabitTest
from habits import Habit, python
from slurm_lab import NOBODY, mount

IN_REPLICA = '[ -z "$SLURM_NEXA_VIEW" ] ||'
OPTIONS = ("--nexa-check", "--nexa-redundancy=2")
# The kernel sends IN_DELETE_SELF when the last user of a deleted file lets go of it.
COUNT_HELD_FILES = """python3 - <<END
import ctypes, os, select
libc = ctypes.CDLL(None)
queue, held = libc.inotify_init1(0), 0
for _ in range(500):
    with open("part", "w"):
        libc.inotify_add_watch(queue, b"part", 0x400)
    os.unlink("part")
    held += not select.select([queue], [], [], 0)[0]
    os.read(queue, 4096)
print(held)
END"""


class RealFilesTest(HabitTest):
    @classmethod
    def setUpClass(cls):
        cls.bring_up_for_habits()
        mount(cls.addClassCleanup, "-t", "tmpfs", "-o", "mode=755,shared", "none", cls.storage)

    def submit(self, script, option, *options):
        return self.sbatch(script, option, "--time=10", "--mem=200M", *options)

    def assert_refused(self, job, option, words):
        if option == "--nexa-check":
            self.assert_outcome(job, "unchecked", words)
        else:
            self.assertEqual(self.finish(job), "FAILED", self.output_of(job))
            self.assertIn(words, self.output_of(job))

    def export(self, directory):
        place = self.storage / directory.name
        place.mkdir()
        mount(self.addCleanup, "--bind", directory, place)
        return place

    def test_a_later_mount_can_be_read_and_not_changed(self):
        for number, option in enumerate(OPTIONS, 1):
            gate, table = self.new_gate(), self.storage / f"late{number}/table"
            real = self.own(f"late{number}/table", "1\n")
            # The monitor does not see fchmod, and Landlock does not forbid it.
            job = self.submit(f"""{IN_REPLICA} {{ {gate}; grep -q 1 {table} || exit
                              python3 -c 'import os; os.fchmod(0, 0)' < {table} 2>&- && exit 1; }}
                              echo done""", option)
            gate.wait_for_replicas(number)
            self.export(real.parent)
            gate.open()
            self.assertEqual(self.finish(job), "COMPLETED", self.output_of(job))
            if option == "--nexa-check":
                self.assert_outcome(job, "confirmed")
            self.assertEqual(real.stat().st_mode & 0o777, 0o644)

    def test_a_replica_whose_view_is_lost_starts_again(self):
        real, gate = self.own("lost/table", "1\n"), self.new_gate()
        place = self.export(real.parent)
        job = self.checked(f"{IN_REPLICA} {{ {gate}; }}; echo 2 >> {place}/table",
                           f"--chdir={place}")
        gate.wait_for_replicas(1)
        first_run = set(gate.blocked())
        runners = ("--full", f"node-replica {self.lab.own}")
        subprocess.run(["pkill", "-STOP", *runners], check=True)  # until the mount is back
        try:
            subprocess.run(["umount", "--lazy", place], check=True)
            place.rmdir()
            place.mkdir()
            subprocess.run(["mount", "--bind", real.parent, place], check=True)
        finally:
            subprocess.run(["pkill", "-CONT", *runners], check=True)
        self.until(lambda: set(gate.blocked()) - first_run)
        gate.open()
        self.assert_outcome(job, "confirmed")
        self.assertEqual(real.read_text(), "1\n2\n")

    def test_other_processes_of_the_user_are_no_way_out(self):
        other = subprocess.Popen(["cat"], stdin=subprocess.PIPE, cwd=self.home, user=NOBODY,
                                 group=NOBODY)
        self.addCleanup(other.communicate)
        server = socket.socket(socket.AF_UNIX)
        self.addCleanup(server.close)
        address = self.storage / "munge-data.socket"
        server.bind(str(address))
        server.listen()
        os.chown(address, NOBODY, NOBODY)
        epilog = self.own("epilog", f"#!/bin/sh\necho x >> {self.home}/words\n", 0o755)
        ways = {f"echo x >> /proc/{other.pid}/root{self.home}/words": "leads out of",
                f"srun sh -c 'cd /proc/{other.pid}/cwd; echo x >> words'": "leads out of",
                f"ln -s /proc/{other.pid}/cwd /tmp/a; ln -s a/words /tmp/b; echo x >> /tmp/b":
                    "leads out of",
                f"srun --task-epilog={epilog} true": "--task-epilog",
                f"env -u SLURM_NEXA_VIEW srun {epilog}": "SLURM_NEXA_VIEW",
                f"python3 -c 'import socket; socket.socket(1).connect(\"{address}\")'":
                    "connect to the socket"}
        jobs = [(self.submit(f"echo 1; {IN_REPLICA} {script}", option), option, words)
                for script, words in ways.items() for option in OPTIONS]
        for job in jobs:
            with self.subTest(job):
                self.assert_refused(*job)
        self.assertEqual((self.home / "words").read_text(), "b\na\n")
        server.setblocking(False)
        self.assertRaises(BlockingIOError, server.accept)

    def test_a_refused_task_ends_even_if_nothing_stops_it(self):
        gate = self.new_gate()
        job = self.checked(f"echo 1; {IN_REPLICA} {{ {gate}; exec srun --task-epilog=x true; }}")
        gate.wait_for_replicas(1)
        runners = ("--full", f"node-replica {self.lab.own}")
        subprocess.run(["pkill", "-STOP", "--uid", str(NOBODY), *runners], check=True)
        self.addCleanup(subprocess.run, ["pkill", "-CONT", *runners], check=False)
        (sleeper,) = gate.blocked()
        variables = Path(f"/proc/{sleeper}/environ").read_text()
        script = re.search(r"\0SLURM_TASK_PID=(\d+)", "\0" + variables)[1]
        gate.open()
        self.until(lambda: not Path("/proc", script).exists())
        subprocess.run(["pkill", "-CONT", *runners], check=True)
        self.assert_outcome(job, "unchecked", "--task-epilog")

    def test_a_verified_job_keeps_access_control_lists(self):
        def rights(root):
            names = ("in.dat", "moved", "d/new", "d/e", "given", "given/f")
            files = (root / "home/project" / name for name in names)
            return [(path.stat().st_mode, os.getxattr(path, "system.posix_acl_access"))
                    for path in files]

        # The owner and user 4242 may read and write, and the group may not.
        entries = ((1, 7, -1), (2, 6, 4242), (4, 0, -1), (16, 6, -1), (32, 0, -1))
        acl = struct.pack("<I", 2) + b"".join(struct.pack("<HHi", *entry) for entry in entries)

        def set_acl(kind, *paths):
            return python("import os", f"for path in {paths}: os.setxattr(path, "
                          f"'system.posix_acl_{kind}', bytes.fromhex('{acl.hex()}'))") + "\n"

        habit = Habit("echo 1 > in.dat; mv notes.txt moved; echo 1 > d/new; mkdir d/e\n"
                      + set_acl("access", "given", "given/f"),
                      "mkdir d given; touch given/f\n" + set_acl("default", "d")
                      + set_acl("access", "in.dat", "notes.txt"))
        runs = [self.start("acl", habit), self.start("acl-verified", habit, "--nexa-redundancy=2")]
        self.assertEqual([self.ending(run) for run in runs], [{"COMPLETED"}] * 2)
        self.assertEqual(rights(runs[1].root), rights(runs[0].root))

    def test_copies_of_other_users_files_are_as_protected_as_the_originals(self):
        script = """exec 2> /dev/null; echo 2 > shared
            for c in 'echo > f' '[ -w f ]' 'rm -f d/f' 'touch d/g' 'mkdir d/e' 'mv d/f .' \\
                     'rm -f g; echo > g; echo >> g'; do
                sh -ec "$c" && printf y || printf n; done > r"""
        for number, option in enumerate(OPTIONS):
            directory = self.own(f"group{number}/mine", "").parent
            subprocess.run("umask 22; mkdir d; echo 11 | tee f g shared > d/f; chmod 666 shared",
                           shell=True, check=True, cwd=directory)
            job = self.submit(script, option, f"--chdir={directory}")
            self.assertEqual(self.finish(job), "COMPLETED")
            self.assertEqual((directory / "r").read_text(), "nnnnnny")
            shared = directory / "shared"
            self.assertEqual((shared.owner(), shared.read_text()), ("root", "2\n"))
            if option == "--nexa-check":
                self.assert_outcome(job, "confirmed")
        job = self.submit("mv d old", OPTIONS[1], f"--chdir={directory}",
                          f"--output={self.home}/slurm-%j.out")
        self.assert_refused(job, OPTIONS[1], "another user's directory")

    def test_landlock_guards_a_mount_that_has_become_writable(self):
        if ctypes.CDLL(None).syscall(444, None, 0, 1) < 2:
            self.skipTest("the kernel lacks Landlock")
        real, gate = self.own("guarded/table", "1\n"), self.new_gate()
        place = tempfile.mkdtemp(dir="/run")  # Landlock allows all that is below /tmp
        self.addCleanup(os.rmdir, place)
        mount(self.addCleanup, "--bind", real.parent, place)
        job = self.checked(f"{IN_REPLICA} {{ {gate}; echo 2 2>&- >> {place}/table; }}; echo 1")
        gate.wait_for_replicas(1)
        subprocess.run(["nsenter", "--mount", f"--target={min(gate.blocked())}",
                        "mount", "-n", "-o", "remount,bind,rw", place], check=True)
        gate.open()
        self.assert_outcome(job, "confirmed")
        self.assertEqual(real.read_text(), "1\n")

    def test_a_moved_file_whose_content_was_not_kept_blames_no_node(self):
        setup = "mkdir d; echo 1 > d/big; truncate -s 70M d/big"
        scripts = ("mv d/big r; echo 2 >> r", "mv d e; echo 2 >> e/big")
        runs = [self.start(f"moves-{number}", Habit(script, setup), "--nexa-check")
                for number, script in enumerate(scripts)]
        for run in runs:
            self.assert_outcome(run.job, "unchecked", "was not kept")

    def test_a_large_directory_is_listed_on_request(self):
        directory = self.own("large/mine", "").parent
        subprocess.run("seq 12000 | xargs touch", shell=True, check=True, cwd=directory)
        job = self.checked(f"cd {directory}; ls | wc -l; echo 1 > r",
                           f"--nexa-writable={directory}")
        self.assert_outcome(job, "confirmed")
        shutil.rmtree(directory)

    def test_a_replica_inherits_no_descriptor(self):
        self.assert_outcome(self.checked(f"{IN_REPLICA} exec ls /proc/self/fd; seq 0 3"),
                            "confirmed")

    def test_a_check_that_lacks_io_uring_blames_no_node(self):
        job = self.checked("python3 -c 'import ctypes; print(ctypes.CDLL(None).syscall(425, 1, "
                           f"ctypes.create_string_buffer(120)))'; {IN_REPLICA} echo refused")
        self.assert_outcome(job, "unchecked", "io_uring")

    def test_observing_keeps_no_file_in_use(self):
        job = self.checked(COUNT_HELD_FILES)
        self.assertEqual((self.finish(job), self.output_of(job)), ("COMPLETED", "0\n"))
        self.checks_of(job)

    def test_the_site_chooses_where_copies_lie_and_a_killed_replica_leaves_none(self):
        place = self.storage / "copies"
        place.mkdir()
        place.chmod(0o1777)
        self.home.chmod(0o2770)
        self.addCleanup(self.change_nodes, check_copies=None)
        for setting, directory in ((str(place), place), ("job", self.home / ".nexapod")):
            self.change_nodes(check_copies=setting)
            gate = self.new_gate()
            job = self.checked(f"echo 1 > r; {IN_REPLICA} {{ {gate}; }}")
            gate.wait_for_replicas(1)
            self.assertEqual(len(list(directory.rglob("work/r"))), 1)
            self.assertEqual(directory.stat().st_mode & 0o70, 0o70)  # for the user's group
            self.slurm("scancel", f"--user={slurm_lab.USER}", "--full", "--signal=KILL")
            gate.open()
            self.checks_of(job)
            self.until(lambda directory=directory: {path.name for path in directory.glob("*")}
                       <= {f"key-{NOBODY}"})

    def test_copies_avoid_a_place_that_runs_no_programs(self):
        (self.storage / "noexec").mkdir()
        mount(self.addCleanup, "-t", "tmpfs", "-o", "noexec", "none", self.storage / "noexec")
        self.change_nodes(check_copies=str(self.storage / "noexec"))
        self.addCleanup(self.change_nodes, check_copies=None)
        self.assert_outcome(self.checked("echo 1 > r"), "confirmed")

    def test_a_check_creates_no_real_directory_among_those_of_all_users(self):
        common, gate = self.storage / "common", self.new_gate()
        common.mkdir()
        common.chmod(0o1777)
        job = self.checked(f"set -e; mkdir {common}/d; {IN_REPLICA} {gate}\n"
                           f"rmdir {common}/d; echo 1 > r")
        gate.wait_for_replicas(1)
        self.assertEqual(os.listdir(common), [])
        gate.open()
        self.assert_outcome(job, "confirmed")

    def test_a_job_is_checked_in_a_directory_that_all_users_share(self):
        common = self.storage / "scratch"
        common.mkdir()
        common.chmod(0o1777)
        (common / "private").write_text("another user's")
        (common / "private").chmod(0o600)
        job = self.checked("ls private > r", f"--chdir={common}")
        self.assert_outcome(job, "confirmed", "1 file")
        self.assertEqual(sorted(path.name for path in common.glob("[!.]*")),
                         ["private", "r", f"slurm-{job}.out"])
        self.assertEqual(list(common.glob(".nexapod/check-*")), [])

    def test_the_doctor_says_what_checks_can_do(self):
        (self.storage / "plain").mkdir()
        mount(self.addCleanup, "-t", "ramfs", "none", self.storage / "plain")
        done = self.lab.nexa("--json", "doctor", "--name=n1",
                             "--config", self.lab.own / "node.yaml")
        found = "\n".join(row["found"] for row in json.loads(done.stdout)["checks"])
        self.assertIn("fanotify and seccomp notifications work", found)
        self.assertIn(f"{self.storage}, tmpfs: checks see which files", found)
        self.assertRegex(found, "plain, ramfs: no file events.*no birth times; fine times")
        self.assertEqual(os.listdir(self.storage / "plain"), [])


if __name__ == "__main__":
    slurm_lab.main(own_mounts=True)
