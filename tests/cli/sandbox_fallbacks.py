#!/usr/bin/env python3
"""The sandbox without network namespaces, and with a bubblewrap older than 0.8."""

import ctypes
import json
import os
import shutil
import socket
import subprocess
from pathlib import Path

import common

CLONE_NEWUSER = 0x10000000
# It knows the options of release 0.6. Those that came later are spelled so that nexapod does not
# find them in the file.
OLD_BUBBLEWRAP = """#!/bin/sh
for word; do
  case $word in --disable-user?s|--siz?) echo "bwrap: Unknown option $word" >&2; exit 1;; esac
done
exec {} "$@"
"""
PROBE = """#!/usr/bin/python3
import multiprocessing, socket, subprocess

def works(action):
    try:
        action()
    except (OSError, subprocess.CalledProcessError):
        return False
    return True

def fill():
    for number in range(10):
        with open(f"/tmp/{{number}}", "wb") as file:
            file.write(bytes(10 << 20))

attempts = dict(
    tcp=lambda: socket.create_connection(("127.0.0.1", {port}), 5),
    abstract=lambda: socket.socket(socket.AF_UNIX).connect({name!r}),
    datagram=lambda: socket.socketpair(type=socket.SOCK_DGRAM)[0].sendto(b"x", {name!r}),
    userns=lambda: subprocess.run(["unshare", "--user", "true"], check=True),
    pipe=multiprocessing.Pipe,
    tmp=lambda: open("/tmp/small", "w").write("x"))
if {is_checker}:
    attempts["fill"] = fill
print("works:", *[name for name, action in attempts.items() if works(action)], "end")
raise SystemExit({is_checker})
"""


def with_limit(name):
    """Makes a process an ordinary user in a user namespace whose limit user.NAME is 0."""
    def enter():
        user, group = os.getuid(), os.getgid()
        if ctypes.CDLL(None).unshare(CLONE_NEWUSER) != 0:
            raise OSError("cannot create a user namespace")
        Path("/proc/self/setgroups").write_text("deny")
        Path("/proc/self/uid_map").write_text(f"1000 {user} 1")
        Path("/proc/self/gid_map").write_text(f"1000 {group} 1")
        Path("/proc/sys/user", name).write_text("0")
    return enter


class Fallbacks(common.CommandTest):
    def setUp(self):
        super().setUp()
        self.command = self.command_for_all()
        self.environment = {**common.ENVIRONMENT, "NEXA_SOCKET": str(self.folder / "none"),
                            "XDG_STATE_HOME": str(self.folder / "state"),
                            "XDG_RUNTIME_DIR": str(self.folder)}
        self.name = "\0" + self.folder.name
        self.port = self.enterContext(socket.create_server(("127.0.0.1", 0))).getsockname()[1]
        for kind in (socket.SOCK_DGRAM, socket.SOCK_STREAM):
            server = self.enterContext(socket.socket(socket.AF_UNIX, kind))
            server.bind(self.name)
        server.listen()

    def call(self, *words, limit=None):
        return subprocess.run([self.command, *words], cwd=self.folder, env=self.environment,
                              capture_output=True, text=True, timeout=120, check=False,
                              preexec_fn=with_limit(limit) if limit else None)

    def probe(self, is_checker):
        self.write("probe", PROBE.format(port=self.port, name=self.name,
                                         is_checker=is_checker)).chmod(0o755)

    def assert_confined(self, limit=None):
        self.probe(False)
        self.write("job.yaml", "name: probe\ninputs: [probe]\noutputs: [found]\n"
                               "script: python3 /input/probe > found\n")
        shutil.copy(common.SOURCES / "configs/local.yaml", self.folder)
        done = self.call("run", "job.yaml", "--cluster", "local.yaml", "--output", "result",
                         limit=limit)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        self.assertEqual((self.folder / "result/found").read_text(), "works: pipe tmp end\n")
        self.probe(True)
        done = self.call("result", "compare", self.write("a", "1"), self.write("b", "2"),
                         "--comparator", "script:path=probe", limit=limit)
        self.assertIn("works: pipe tmp end", done.stdout, done.stderr)

    def doctor(self, limit=None):
        checks = json.loads(self.call("doctor", "--json", limit=limit).stdout)["checks"]
        return {check["check"]: check for check in checks}

    def test_without_network_namespaces_sockets_are_denied(self):
        self.assert_confined("max_net_namespaces")
        found = self.doctor("max_net_namespaces")
        self.assertEqual((found["sandbox"]["state"], found["sandbox network"]["state"]),
                         ("ok", "warning"))

    def test_an_old_bubblewrap_confines_as_much(self):
        real = os.environ.get("NEXA_OLD_BWRAP") or shutil.which("bwrap")
        self.write("old/bwrap", OLD_BUBBLEWRAP.format(real)).chmod(0o755)
        self.environment["PATH"] = f"{self.folder}/old:{os.environ['PATH']}"
        self.assert_confined()
        self.assertIn("older than 0.8", self.doctor()["bubblewrap"]["found"])

    def test_the_doctor_names_the_setting_that_forbids_sandboxes(self):
        for limit in ("max_user_namespaces", "max_pid_namespaces"):
            found = self.doctor(limit)["sandbox"]
            self.assertEqual(found["state"], "problem")
            self.assertIn(f"user.{limit} is 0", found["help"])


if __name__ == "__main__":
    common.main()
