#!/usr/bin/env python3
"""Follows docs/admin/install.md on a Slurm with default settings and no nexapod in it.

It runs in namespaces of its own, so that the guide's paths and port are its own. All nodes share
the machine, so `clush` has nothing to copy, and `systemctl` is a script that starts nexad.
"""

import os
import re
import shutil
import subprocess
import sys
import tempfile
import time
import unittest
from argparse import Namespace
from pathlib import Path

import slurm_lab
from slurm_lab import BUILD, NOBODY, OPEN_STATES, PLUGINS, SOURCES, SanitizerReports, wait_until

sys.path.append(str(SOURCES / "packaging/slurm"))
from cluster import Cluster, copy_runtime  # noqa: E402
from nexapod_cluster import RIGHTS_OF_NEXAD, WITHOUT_RUNTIME  # noqa: E402

# All else in slurm.conf says where things are, or lets six nodes share a machine.
TUNED = ("SchedulerParameters", "SchedulerType", "SelectType", "SelectTypeParameters", "KillWait",
         "DefMemPerCPU", "PriorityType", "ReturnToService", "MpiDefault", "SwitchType")


class StockCluster(Cluster):
    def write_settings(self, options, port):
        super().write_settings(options, port)
        lines = [re.sub(r",cred_expire=\d+| (Feature|RealMemory)=\S+", "", line)
                 for line in self.settings.read_text().splitlines()
                 if line.partition("=")[0] not in TUNED]
        self.settings.write_text("\n".join([*lines, ""]))


def commands_of_guide():
    guide = (SOURCES / "docs/admin/install.md").read_text()
    section = re.search(r"(?ms)^## Set up$(.*?)^#", guide)[1]
    blocks = re.findall(r"(?ms)^ *```sh$(.*?)^ *```$", section)
    return [line.strip() for block in blocks for line in block.splitlines() if line.strip()]


class InstallGuideTest(unittest.TestCase):
    def setUp(self):
        self.folder = Path(tempfile.mkdtemp(prefix="nexa-install-"))
        self.addCleanup(shutil.rmtree, self.folder, ignore_errors=True)
        self.folder.chmod(0o755)
        reports = SanitizerReports(self.folder / "reports")
        self.addCleanup(reports.check)
        os.environ.update(reports.environment())
        self.isolate()
        self.install()
        self.lab = StockCluster(self.folder / "slurm")
        self.addCleanup(self.lab.down)
        self.lab.up(Namespace(paper_nodes=None, accounting=False, backup=False, plugins=None,
                              confined=True, set=[]))
        self.home = self.folder / "home"
        self.home.mkdir()
        shutil.chown(self.home, NOBODY)

    def isolate(self):
        # Outside its own namespaces this would hide /etc, /run and /var/lib from the whole machine.
        self.assertIn("NEXA_OWN_NAMESPACES", os.environ, "run this file as a program")
        subprocess.run(f"""set -e; ip link set lo up; ip address add 192.0.2.1/32 dev lo
                           cp -a /etc {self.folder}/etc; mount --bind {self.folder}/etc /etc
                           rm -rf /etc/nexapod; mkdir -p /etc/systemd/system
                           for path in /run /var/spool /var/lib; do
                             mount -t tmpfs -o mode=755 none $path
                           done
                           """, shell=True, check=True)
        self.addCleanup(subprocess.run, ["umount", "/etc"], check=True)

    def install(self):
        self.programs, plugins = self.folder / "usr/bin", self.folder / "usr/lib/nexapod/slurm"
        for directory in (self.programs, plugins):
            directory.mkdir(parents=True)
        for program in (BUILD / "cli/nexa", BUILD / "cli/nexad", PLUGINS / "nexa-slurm"):
            shutil.copy(program, self.programs)
        shutil.copy(PLUGINS / "spank_nexapod.so", plugins)
        copy_runtime(PLUGINS, plugins)
        start = " ".join([*WITHOUT_RUNTIME, *RIGHTS_OF_NEXAD])
        for name, script in (("clush", "cat > /dev/null"), ("systemctl", f"""
                grep -q User=root /etc/systemd/system/nexad.service.d/slurm.conf || exit 1
                mkdir -m 700 /var/lib/nexad; mkdir /run/nexad
                NEXA_SLURM_DAEMON=nexad {start} nexad > {self.folder}/nexad.log 2>&1 &
                until nexa node list > /dev/null 2>&1; do kill -0 $! || exit 1; sleep 0.1; done
                """)):
            (self.programs / name).write_text(f"#!/bin/sh\n{script}\n")
            (self.programs / name).chmod(0o755)

    def shell(self, command, user=0):
        environment = {**os.environ, "PATH": f"{self.programs}:/usr/sbin:/usr/bin",
                       "SLURM_CONF": str(self.lab.settings), "HOME": str(self.home)}
        done = subprocess.run(["bash", "-c", command], cwd=self.home, env=environment, user=user,
                              group=user, extra_groups=[], capture_output=True, text=True,
                              timeout=120, check=False)
        self.assertEqual(done.returncode, 0, f"{command}\n{done.stdout}{done.stderr}{self.log()}")
        return done.stdout

    def log(self):
        return "".join(path.read_text() for path in self.folder.glob("nexad.log"))

    def submit(self, command, script):
        (self.home / "job.sh").write_text(f"#!/bin/bash\n{script}\n")
        return int(self.shell(command, NOBODY).split()[-1])

    def ending(self, job):
        end = time.monotonic() + 400
        while (state := self.shell(f"squeue -h -t all -o %T -j {job}").strip()) in OPEN_STATES:
            self.assertLess(time.monotonic(), end, self.shell("squeue") + self.log())
            time.sleep(0.5)
        return state, (self.home / f"slurm-{job}.out").read_text()

    def check_link_is_encrypted(self):
        self.assertRegex(Path("/etc/nexapod/node.yaml").read_text(),
                         r'nexad: "https://.*\nfingerprint: "sha256//')
        self.assertEqual(Path("/etc/nexapod/link.key").stat().st_mode & 0o777, 0o600)
        # Users connect from addresses that are not private, and the port serves nothing else.
        self.shell("sed -i 's|https://.*:|https://192.0.2.1:|' /etc/nexapod/client.yaml")
        self.shell("nexa queue --socket /etc/nexapod/client.yaml", NOBODY)
        self.assertIn("only the node link",
                      self.shell("curl -sk --noproxy '*' https://192.0.2.1:7310/api/v1/info"))
        self.assertRegex(self.shell("nexa doctor || true"), "(?m)^port +ok")

    def test_five_commands_and_one_line_give_verified_jobs(self):
        init, *others, sbatch = commands_of_guide()
        self.assertLessEqual(len(others) + 2, 5)
        file, line = re.search(r"Add this line to (\S+):\n +(.*)", self.shell(init)).groups()
        Path(file).write_text(line + "\n")
        for command in others:
            self.shell(command)
        wait_until(lambda: self.lab.call("sinfo").returncode == 0)
        self.check_link_is_encrypted()

        good = self.submit(sbatch, "date; seq 1000 | sha256sum > sum")
        failing = self.submit(sbatch, "echo no input >&2; exit 3")
        varying = self.submit(sbatch, "echo $RANDOM$RANDOM > draw")
        state, output = self.ending(good)
        self.assertEqual(state, "COMPLETED", output)
        self.assertIn("accepted", output)
        page = (SOURCES / "docs/user/sbatch-and-srun.md").read_text()
        shown = re.search(r"(?m)^nexapod: job 1: (.*)", page)[1]
        self.assertRegex(output.splitlines()[-1], rf"^nexapod: job \d+: {re.escape(shown)}$")
        self.assertEqual((self.home / "sum").read_text(), self.shell("seq 1000 | sha256sum"))
        state, output = self.ending(failing)
        self.assertEqual((state, output.splitlines()[0]), ("FAILED", "no input"), output)
        state, output = self.ending(varying)
        self.assertEqual(state, "FAILED", output)
        self.assertRegex(output, "(?s)UNVERIFIED.*draw")
        self.assertFalse((self.home / "draw").exists())
        self.assertNotRegex(self.shell("sinfo; nexa node list"), "drain|quarantined|faulty")

        self.shell("nexa node screen n1")
        wait_until(lambda: "COMPLETED" in self.shell("squeue -h -t all -o %T -n nexa-control"), 120)


if __name__ == "__main__":
    if not slurm_lab.why_not() and "NEXA_OWN_NAMESPACES" not in os.environ:
        os.environ["NEXA_OWN_NAMESPACES"] = "1"
        os.execvp("unshare", ["unshare", "--mount", "--net", sys.executable, *sys.argv])
    slurm_lab.main()
