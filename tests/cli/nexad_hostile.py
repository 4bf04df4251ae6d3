#!/usr/bin/env python3
"""One user who means harm, and a daemon that goes on serving all others."""

import array
import contextlib
import ctypes
import errno
import json
import os
import resource
import signal
import socket
import struct
import time
import unittest

import daemon_lab

ALICE, BOB = 61001, 61002  # users that no account belongs to
IS_ROOT = os.geteuid() == 0

JOB = ("name: sample\ntime_limit: 30s\nresources: {memory: 64 MiB, disk: 1 MiB}\n"
       "script: 'echo result > out.txt'\noutputs: [out.txt]\n")


class Connection:
    """Speaks the protocol line by line, as politely as a test wants it."""

    def __init__(self, path, user=None):
        self.socket = socket.socket(socket.AF_UNIX)
        self.socket.settimeout(30)
        self.received = b""
        self.last = 0
        # Who calls is who connected.
        before = os.geteuid()
        if user is not None:
            os.seteuid(user)
        try:
            self.socket.connect(str(path))
        finally:
            os.seteuid(before)

    def send(self, call, members=None, descriptor=None):
        self.last += 1
        line = json.dumps({"id": self.last, "call": call, "with": members or {}}).encode() + b"\n"
        files = [] if descriptor is None else [
            (socket.SOL_SOCKET, socket.SCM_RIGHTS, array.array("i", [descriptor]))]
        sent = self.socket.sendmsg([line], files)
        self.socket.sendall(line[sent:])

    def receive(self):
        """The next answer; files that come along are closed."""
        while b"\n" not in self.received:
            data, messages, _, _ = self.socket.recvmsg(1 << 16, 1024)
            for _, _, files in messages:
                for file in array.array("i", files):
                    os.close(file)
            if not data:
                raise ConnectionError("nexad has ended the connection")
            self.received += data
        line, self.received = self.received.split(b"\n", 1)
        return json.loads(line)

    def call(self, call, members=None, descriptor=None):
        self.send(call, members, descriptor)
        return self.receive()

    def put(self, data):
        """Sends these bytes as an input."""
        file = os.memfd_create("input")
        try:
            os.write(file, data)
            os.lseek(file, 0, os.SEEK_SET)
            return self.call("input.put", None, file)
        finally:
            os.close(file)

    def close(self):
        self.socket.close()


def own_mounts():
    """The C library, in a process whose mounts nobody else sees from now on."""
    libc = ctypes.CDLL(None, use_errno=True)
    new_mounts, private = 0x20000, 0x44000
    if libc.unshare(new_mounts) != 0 or libc.mount(b"", b"/", None, private, None) != 0:
        raise OSError(ctypes.get_errno(), "mounts cannot be kept from others")
    return libc


class SilentFileSystem:
    """A file in a FUSE mount of BOB, whose server answers neither reads nor closing."""

    INIT, LOOKUP, GETATTR, OPEN, OPENDIR = 26, 1, 3, 14, 27
    SILENT = (2, 15, 25, 36, 42)  # forget, read, flush, interrupt, forget several

    def __init__(self, folder):
        self.folder = folder
        folder.mkdir()
        self.libc = own_mounts()
        device = os.open("/dev/fuse", os.O_RDWR)
        options = f"fd={device},rootmode=40000,user_id={BOB},group_id={BOB}"
        if self.libc.mount(b"silent", bytes(folder), b"fuse", 0, options.encode()) != 0:
            os.close(device)
            raise OSError(ctypes.get_errno(), "no FUSE file system can be mounted")
        self.server = os.fork()
        if self.server == 0:
            signal.alarm(120)  # whatever happens, what hangs here does not hang for ever
            with contextlib.suppress(OSError):
                self.serve(device)
            os._exit(0)
        os.close(device)

    @staticmethod
    def attributes(node):
        mode = 0o40755 if node == 1 else 0o100644
        return struct.pack("<6Q10I", node, 100, 1, 0, 0, 0, 0, 0, 0, mode, 1, BOB, BOB, 0, 4096, 0)

    def serve(self, device):
        answers = {
            self.INIT: lambda _: struct.pack("<4I2H2I2H8I", 7, 31, 65536, 0, 12, 9, 65536, 1, 0, 0,
                                             *[0] * 8),
            self.LOOKUP: lambda _: struct.pack("<4Q2I", 2, 1, 0, 0, 0, 0) + self.attributes(2),
            self.GETATTR: lambda node: struct.pack("<Q2I", 0, 0, 0) + self.attributes(node),
            self.OPEN: lambda _: struct.pack("<Q2I", 1, 0, 0),
            self.OPENDIR: lambda _: struct.pack("<Q2I", 1, 0, 0)}
        while True:
            _, what, request, node = struct.unpack("<2I2Q", os.read(device, 1 << 20)[:24])
            if what in self.SILENT:
                continue
            body = answers[what](node) if what in answers else b""
            error = 0 if what in answers else -errno.ENOSYS
            os.write(device, struct.pack("<IiQ", 16 + len(body), error, request) + body)

    def end(self):
        """Ends the server, and with it every wait for it."""
        os.kill(self.server, signal.SIGKILL)
        os.waitpid(self.server, 0)
        self.libc.umount2(bytes(self.folder), 2)


class Hostile(daemon_lab.DaemonTest):
    def setUp(self):
        super().setUp()
        os.chmod(self.folder, 0o755)

    def connect(self, user=None):
        connection = Connection(self.socket, user if IS_ROOT else None)
        self.addCleanup(connection.close)
        return connection

    def open_files(self):
        return len(os.listdir(f"/proc/{self.daemon.pid}/fd"))

    @staticmethod
    def is_running(process):
        """Whether its first thread is, without which the others do nothing any more."""
        with open(f"/proc/{process.pid}/stat", encoding="utf-8") as file:
            return file.read().rsplit(")", 1)[1].split()[0] != "Z"

    def processor_seconds(self):
        with open(f"/proc/{self.daemon.pid}/stat", encoding="utf-8") as file:
            fields = file.read().rsplit(")", 1)[1].split()
        return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")

    def finished_job(self, user=None):
        """A job of that user with a result. Its file is read by this process."""
        job = self.submit(JOB)
        if user is not None and IS_ROOT:
            self.wait_for([job])
            description = self.connect().call("job.show", {"job": job})["result"]["description"]
            answer = self.connect(user).call("job.submit", {"description": description})
            job = answer["result"]["jobs"][0]["job"]
        self.assertEqual(self.wait_for([job]), {job: "accepted"})
        return job

    def test_a_pipe_is_no_input_and_keeps_nobody_waiting(self):
        self.start_daemon()
        job = self.finished_job()
        reader, writer = os.pipe()
        self.addCleanup(os.close, reader)
        self.addCleanup(os.close, writer)
        for _ in range(4):
            self.connect(BOB).send("input.put", None, reader)
        error = self.connect(BOB).call("input.put", None, reader)["error"]
        self.assertEqual(error["code"], "unsupported")
        self.assertIn("not a regular file", error["message"])
        self.assertIn("result", self.connect().call("job.result", {"job": job}))
        self.stop_daemon()

    def test_files_that_nobody_takes_are_few_and_none_is_lost(self):
        self.start_daemon()
        job = self.finished_job(BOB)
        before = self.open_files()
        greedy = self.connect(BOB)
        greedy.socket.setblocking(False)
        with contextlib.suppress(BlockingIOError):
            for _ in range(3000):
                greedy.send("job.file", {"job": job, "name": "out.txt"})
                asked = greedy.last
        self.assertEqual(self.connect(ALICE).call("hello")["id"], 1)
        self.assertLess(self.open_files(), before + 20)
        greedy.socket.settimeout(30)
        answers = [greedy.receive() for _ in range(asked)]
        self.assertEqual(sorted(answer["id"] for answer in answers), list(range(1, asked + 1)))
        self.assertEqual({answer["result"]["bytes"] for answer in answers}, {7})

    def answers(self, connection):
        try:
            return "result" in connection.call("hello")
        except OSError:
            return False

    @unittest.skipUnless(IS_ROOT, "only root can connect as several users")
    def test_a_user_has_so_many_connections_and_leaves_the_rest_to_others(self):
        self.start_daemon()
        connections = [self.connect(BOB) for _ in range(100)]
        self.assertEqual(sum(map(self.answers, connections)), 64)
        self.assertTrue(self.answers(self.connect(ALICE)))
        for connection in connections:
            connection.close()
        while not self.answers(self.connect(BOB)):
            time.sleep(0.01)

    def test_without_descriptors_it_waits_instead_of_spinning(self):
        self.start_daemon()
        _, hard = resource.prlimit(self.daemon.pid, resource.RLIMIT_NOFILE)
        first = self.connect()
        self.assertTrue(self.answers(first))
        # UBSan needs a pipe for each type that it has not seen, as in the database's first write.
        # That write follows a commit of the ledger, which a statement forces.
        self.succeeds("credit", "statement")
        caught_up = {"nexapod_database_up 1", "nexapod_database_lag_entries 0"}
        while not caught_up <= set(first.call("metrics")["result"]["text"].splitlines()):
            time.sleep(0.05)
        resource.prlimit(self.daemon.pid, resource.RLIMIT_NOFILE, (self.open_files(), hard))
        waiting = self.connect()
        waiting.send("hello")
        before = self.processor_seconds()
        time.sleep(1)  # the interval over which processor time is measured
        self.assertLess(self.processor_seconds() - before, 0.2)
        self.assertTrue(self.answers(first))
        resource.prlimit(self.daemon.pid, resource.RLIMIT_NOFILE, (hard, hard))
        self.assertIn("result", waiting.receive())

    def mount_small_disk(self):
        """Makes the state folder a file system of 24 MiB that nobody else sees."""
        self.state.mkdir(mode=0o700)
        try:
            libc = own_mounts()
        except OSError as reason:
            self.skipTest(str(reason))
        if libc.mount(b"small", bytes(self.state), b"tmpfs", 0, b"size=24m,mode=0700") != 0:
            self.skipTest("no file system can be mounted")
        self.addCleanup(libc.umount2, bytes(self.state), 2)

    @unittest.skipUnless(IS_ROOT, "only root can mount a small disk")
    def test_inputs_leave_room_for_the_journals(self):
        self.mount_small_disk()
        self.start_daemon()
        bob = self.connect(BOB)
        refused = []
        for size in (4 << 20, 1 << 20, 1 << 16, 1 << 12):
            answer = bob.put(os.urandom(size))
            while "result" in answer:
                answer = bob.put(os.urandom(size))
            refused.append((answer["error"]["code"],
                            "not enough disk space" in answer["error"]["message"]))
        self.assertEqual(refused, [("limit_exceeded", True)] * 4)
        disk = os.statvfs(self.state)
        self.assertGreater(disk.f_bavail, disk.f_blocks // 12)
        for _ in range(20):
            self.succeeds("credit", "grant", "somebody", "1")
        self.finished_job()
        self.stop_daemon()
        self.check_journals()

    @contextlib.contextmanager
    def silent_input(self):
        """BOB sends a file that cannot be read to its end. Gives where the answer will come."""
        try:
            silent = SilentFileSystem(self.folder / "silent")
        except OSError as reason:
            self.skipTest(str(reason))
        reader, writer = os.pipe()
        stranger = os.fork()
        if stranger == 0:
            try:
                os.setgroups([])
                os.setresgid(BOB, BOB, BOB)
                os.setresuid(BOB, BOB, BOB)
                file = os.open(self.folder / "silent/file", os.O_RDONLY)
                with contextlib.closing(Connection(self.socket)) as connection:
                    for _ in range(6):  # more than nexad copies at a time
                        connection.send("input.put", None, file)
                    os.write(writer, b"sent\n")
                    os.write(writer, json.dumps(connection.receive()).encode())
            finally:
                os.close(writer)
                os._exit(0)  # hangs, since that closes the file
        os.close(writer)
        try:
            with open(reader, "rb") as pipe:
                self.assertEqual(pipe.readline(), b"sent\n")
                yield pipe
        finally:
            silent.end()
            os.waitpid(stranger, 0)

    @unittest.skipUnless(IS_ROOT, "only root can mount a file system for somebody else")
    def test_a_file_that_only_its_user_may_look_at_is_not_touched(self):
        self.start_daemon()
        with self.silent_input() as pipe:
            answer = pipe.read()
            self.assertTrue(answer, "nexad does not answer")
            self.assertIn("only the file's owner can access it",
                          json.loads(answer)["error"]["message"])
            self.assertTrue(self.answers(self.connect(ALICE)))
            self.stop_daemon()


if __name__ == "__main__":
    unittest.main()
