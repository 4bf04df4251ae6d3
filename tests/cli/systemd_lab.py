"""The shipped units under a real systemd, in private mount, PID and cgroup namespaces."""

import os
import shutil
import subprocess
import tempfile
from pathlib import Path

import common
from api_lab import wait_until

UNITS = common.SOURCES / "packaging/systemd"
SYSTEMD = "/lib/systemd/systemd"
UNSHARE = ["unshare", "--mount", "--pid", "--cgroup", "--fork", "--kill-child", "--mount-proc"]
# A user manager changes nothing on the machine. That of root applies every setting of a system
# unit. The shell stays as process 1, where systemd would become a system manager.
BOOT = """
mount --bind run /run
mount --bind lib /var/lib
mount -t cgroup2 none /sys/fs/cgroup
mount -t tmpfs none layers
mkdir layers/work
cp -a etc layers/upper
mount -t overlay none -o lowerdir=/etc,upperdir=layers/upper,workdir=layers/work /etc
systemd-sysusers /run/nexapod.conf
"$@" &
wait
"""


class Systemd:
    """`files` maps paths below /etc/nexapod to their text. The test sees the manager's /run and
    /var/lib as `self.run` and `self.lib`."""

    def __init__(self, test, files=None, user=0, home="/run"):
        self.test = test
        self.folder = Path(tempfile.mkdtemp(dir=test.folder))
        self.run, self.lib = self.folder / "run", self.folder / "lib"
        group = self.make_cgroup()
        self.install(files or {})
        for path in (self.run, self.run / "systemd", self.run / "log", group, *group.iterdir()):
            os.chown(path, user, user)
        self.as_user = [
            "setpriv", f"--reuid={user}", f"--regid={user}", "--clear-groups", "env", "-i", "-C/",
            "PATH=/usr/sbin:/usr/bin", f"HOME={home}", "XDG_RUNTIME_DIR=/run",
            "SYSTEMD_UNIT_PATH=/run/units", "SYSTEMD_GENERATOR_PATH=/nonexistent",
            "SYSTEMD_ENVIRONMENT_GENERATOR_PATH=/nonexistent",
            *([] if user else ["XDG_CONFIG_HOME=/var/lib", "XDG_STATE_HOME=/var/lib"])]
        with open(self.run / "log", "ab") as log:
            self.process = subprocess.Popen(
                ["sh", "-ec", 'echo $$ > "$0"; exec "$@"', group / "cgroup.procs", *UNSHARE,
                 "sh", "-ec", BOOT, "sh", *self.as_user, SYSTEMD, "--user", "--log-target=console"],
                cwd=self.folder, env={"PATH": "/usr/sbin:/usr/bin"}, stdin=subprocess.DEVNULL,
                stdout=log, stderr=log)
        test.addCleanup(self.process.wait)
        test.addCleanup(self.process.kill)
        wait_until(lambda: self.process.poll() is not None or self.answers())
        test.assertIsNone(self.process.poll(), self.log())
        (self.run / "systemd/notify").chmod(0o666)  # as under a system manager

    def make_cgroup(self):
        mounts = [line.split() for line in Path("/proc/mounts").read_text().splitlines()]
        roots = [one[1] for one in mounts if one[2] == "cgroup2" and os.access(one[1], os.W_OK)]
        if not (roots and os.path.exists(SYSTEMD)) or subprocess.run(
                [*UNSHARE, "true"], capture_output=True, check=False).returncode != 0:
            self.test.skipTest("needs root, systemd, namespaces and a writable cgroup2")
        group = Path(tempfile.mkdtemp(prefix="nexa-test-", dir=roots[0]))
        group.chmod(0o755)
        self.test.addCleanup(wait_until, lambda: subprocess.run(
            ["find", group, "-type", "d", "-delete"], capture_output=True,
            check=False).returncode == 0)
        return group

    def install(self, files):
        for name in ("run/systemd/system", "run/units", "run/bin", "lib", "layers", "etc/nexapod"):
            (self.folder / name).mkdir(parents=True)
        for name, text in files.items():
            (self.folder / "etc/nexapod" / name).write_text(text)
        common.copy_programs(self.run / "bin")
        shutil.copy(UNITS / "nexapod.sysusers", self.run / "nexapod.conf")
        (self.run / "units/default.target").write_text("[Unit]\n")
        (self.run / "log").touch()
        subprocess.run(["chmod", "-R", "a+rX", self.folder], check=True)

    def answers(self):
        return ((self.run / "systemd/private").exists()
                and self.call("systemctl", "--user", "show").returncode == 0)

    def call(self, *words):
        spaces = f"/proc/{self.process.pid}/ns"
        return subprocess.run(
            ["nsenter", f"--mount={spaces}/mnt", f"--pid={spaces}/pid_for_children", *self.as_user,
             *map(str, words)], capture_output=True, text=True, timeout=300, check=False)

    def nexa(self, *words):
        """Runs the command where the account `nexa` exists."""
        return self.call("/run/bin/nexa", *words, "--socket", "/run/nexad/socket")

    def systemctl(self, *words):
        done = self.call("systemctl", "--user", *words)
        self.test.assertEqual(done.returncode, 0, done.stdout + done.stderr + self.log())
        return done.stdout.strip()

    def start(self, unit, drop_in="", host="%l"):
        """Starts a unit as it is installed, but without a boot and a journal."""
        text = (UNITS / f"{unit}.service.in").read_text()
        for name, value in {"@program@": "/run/bin/nexad", "@bindir@": "/run/bin",
                            "@readme@": "/dev/null", "%l": host}.items():
            text = text.replace(name, value)
        path = self.run / f"units/{unit}.service"
        path.write_text(f"{text}[Unit]\nDefaultDependencies=no\n"
                        f"[Service]\nStandardOutput=append:/run/log\n{drop_in}\n")
        path.chmod(0o644)
        self.systemctl("daemon-reload")
        self.systemctl("restart", unit)

    def stop(self, unit):
        """The unit must have run until now, and must end cleanly."""
        self.systemctl("is-active", unit)
        self.systemctl("stop", unit)
        self.test.assertEqual(self.systemctl("show", "-P", "Result", unit), "success", self.log())

    def skip_if_root_is_the_only_user(self, unit):
        """The user manager of systemd 257 puts a sandboxed unit into a user namespace, even for
        root. A system manager does that only for PrivateUsers=."""
        self.test.assertEqual(self.systemctl("show", "-P", "PrivateUsers", unit), "no")
        pid = self.systemctl("show", "-P", "MainPID", unit)
        if self.call("cat", f"/proc/{pid}/uid_map").stdout.split() == ["0", "0", "1"]:
            self.test.skipTest("under this systemd's user manager, a unit cannot change its user")

    def log(self):
        return (self.run / "log").read_text(errors="replace")[-4000:]
