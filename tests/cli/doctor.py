"""`nexa doctor`: what it says of machines that are well, and of those that are not.

Slurm is played by a folder of settings and plugins, and by two commands, so that it need not be
installed.
"""

import json
import os
import shutil
import socket
import struct
import subprocess
import time
import unittest
from pathlib import Path

import common
from common import CommandTest
from daemon_lab import DaemonTest

VERSION = 0x160508
HOST = socket.gethostname().split(".")[0]


def plugin(version):
    """The smallest library that has a symbol `plugin_version`."""
    names = b"\0plugin_version\0"
    symbols = bytes(24) + struct.pack("<IBBHQQ", 1, 0x11, 0, 3, 0x1000, 4)
    parts = [struct.pack("<I4x", version), symbols, names]
    places = [64, 72, 72 + len(symbols)]
    sections = places[2] + len(names)
    header = struct.pack("<4s5B7xHHIQQQIHHHHHH", b"\x7fELF", 2, 1, 1, 0, 0, 3, 62, 1, 0, 0,
                         sections, 0, 64, 0, 0, 64, 4, 0)

    def section(kind, address, part, link=0):
        return struct.pack("<IIQQQQIIQQ", 0, kind, 0, address, places[part], len(parts[part]),
                           link, 0, 1, 0)

    return b"".join([header, *parts, bytes(64), section(11, 0, 1, 2), section(3, 0, 2),
                     section(1, 0x1000, 0)])


class DoctorTest(CommandTest):
    variables = {}

    def examine(self, *words):
        """What each check has found, and the exit code."""
        words = ["doctor", "--json", "--socket", "none", "--cluster", "none", *words]
        done = subprocess.run([common.NEXA, *map(str, words)], cwd=self.folder, text=True,
                              env={**common.ENVIRONMENT, **self.variables}, capture_output=True,
                              timeout=120, check=False)
        self.assertIn(done.returncode, (0, 1), done.stdout + done.stderr)
        document = json.loads(done.stdout)
        checks = {check.pop("check"): check for check in document["checks"]}
        self.assertEqual(done.returncode, int(document["problems"] > 0))
        return checks

    def assert_problem(self, check, found, mend):
        self.assertEqual(check["state"], "problem", check)
        self.assertIn(found, check["found"])
        self.assertIn(mend, check["help"])


class WithoutSlurm(DoctorTest):
    variables = {"SLURM_CONF": ""}

    @unittest.skipIf(Path("/etc/slurm/slurm.conf").exists(), "this machine is in a Slurm cluster")
    def test_the_answer_is_short(self):
        checks = self.examine()
        self.assertEqual({name: check["state"] for name, check in checks.items()},
                         {"slurm": "skipped", "nexad": "skipped", "sandbox": "ok"})


class WithSlurm(DoctorTest):
    def setUp(self):
        super().setUp()
        self.folder.chmod(0o755)  # Slurm's commands look for plugins with the rights of all users
        self.plugins = {"select_linear.so": VERSION, "select_cons_tres.so": VERSION,
                        "job_submit_nexapod.so": VERSION, "spank_nexapod.so": VERSION}
        self.settings = {"SlurmctldHost": f"{HOST}(127.0.0.1)", "PluginDir": self.folder / "so",
                         "AuthInfo": f"cred_expire=5,socket={self.folder}/munge",
                         "SelectType": "select/cons_tres",
                         "JobSubmitPlugins": "lua,nexapod"}
        self.write("etc/plugstack.conf", f"include {self.folder}/etc/more/*.conf\n")
        self.write("etc/more/nexapod.conf", f"required\t{self.folder}/so/spank_nexapod.so "
                   f"config={self.folder}/etc/node.yaml program=/bin/true\n")
        self.play("scontrol", "echo 'Slurmctld(primary) at head is UP'")
        self.play("sdiag", 'echo "sdiag output at today ($(date +%s))"')
        self.variables = {"SLURM_CONF": str(self.folder / "etc/slurm.conf"),
                          "PATH": f"{self.folder}/bin:{os.environ['PATH']}"}

    def play(self, command, script):
        self.write(f"bin/{command}", f"#!/bin/sh\n{script}\n").chmod(0o755)

    def examine(self, *words):
        shutil.rmtree(self.folder / "so", ignore_errors=True)
        for name, version in self.plugins.items():
            self.write(f"so/{name}", plugin(version))
        self.write("etc/slurm.conf", "# SelectType=select/linear\ninclude more.conf\n")
        self.write("etc/more.conf", "".join(f"{key.upper()} = {value} # so it is\n"
                                            for key, value in self.settings.items()))
        return super().examine(*words)

    def test_a_slurm_that_is_as_it_should_be(self):
        checks = self.examine()
        self.assertTrue(checks["slurm"]["found"].startswith("22.05.8, "), checks["slurm"])
        for name in ("slurm", "select plugin", "job_submit plugin", "slurmctld", "clock"):
            self.assertEqual(checks[name]["state"], "ok", checks[name])

    def test_plugins_for_another_micro_release_are_refused_by_slurm(self):
        self.plugins = {name: VERSION - 1 for name in self.plugins} | {
            "select_linear.so": VERSION}
        checks = self.examine()
        for name in ("select plugin", "job_submit plugin"):
            self.assert_problem(checks[name], "built for Slurm 22.05.7, but 22.05.8", "build")
        self.assertNotIn("22.05.8", checks["spank plugin"]["found"])  # for which it does not count

    def test_plugins_that_are_missing_or_broken(self):
        del self.plugins["select_cons_tres.so"]
        checks = self.examine()
        self.assert_problem(checks["select plugin"], "is not in Slurm's PluginDir", "Slurm")
        self.write("so/select_cons_tres.so", plugin(VERSION)[:200])
        checks = super().examine()
        self.assert_problem(checks["select plugin"], "is not a Slurm plugin", "install")

    def test_folders_of_plugins_that_are_missing_or_in_a_wrong_order(self):
        self.write("own/select_cons_tres.so", plugin(VERSION))
        self.settings["PluginDir"] = f"{self.folder}/own:{self.folder}/so"
        self.assert_problem(self.examine()["select plugin"], "Slurm loads", "install")
        self.settings["PluginDir"] = f"{self.folder}/so:{self.folder}/none"
        self.assert_problem(self.examine()["slurm"], "all Slurm commands fail", "mkdir -p")
        self.settings["PluginDir"] = f"{self.folder}/so:{self.folder}/own"
        (self.folder / "own").chmod(0o750)
        self.assert_problem(self.examine()["slurm"], "inaccessible to some users", "chmod a+rx")

    def test_settings_that_do_not_name_the_plugins(self):
        self.settings |= {"SelectType": "select/linear", "JobSubmitPlugins": "lua"}
        checks = self.examine()
        self.assert_problem(checks["select plugin"], "sets SelectType=select/linear",
                            "SelectType=select/cons_tres")
        self.assert_problem(checks["job_submit plugin"], "sets JobSubmitPlugins=lua",
                            "JobSubmitPlugins=lua,nexapod")

    def test_settings_that_slurmctld_has_sent_are_changed_there(self):
        del self.settings["JobSubmitPlugins"]
        self.examine()
        shutil.copytree(self.folder / "etc", self.folder / "run/slurm/conf")
        self.variables["SLURM_CONF"] = str(self.folder / "run/slurm/conf/slurm.conf")
        self.assert_problem(super().examine()["job_submit plugin"], "does not set JobSubmitPlugins",
                            "in slurm.conf on the controller")

    def test_a_scheduler_that_is_missing(self):
        self.assertEqual(self.examine()["sched plugin"]["state"], "skipped")
        self.settings["SchedulerType"] = "sched/nexapod"
        self.assert_problem(self.examine()["sched plugin"], "sched_nexapod.so is not in", "install")

    def test_completions_need_a_folder_that_nobody_else_writes_to(self):
        self.assertEqual(self.examine()["jobcomp plugin"]["state"], "skipped")
        folder = self.folder / "completions"
        self.plugins["jobcomp_nexapod.so"] = VERSION
        self.settings |= {"JobCompType": "jobcomp/nexapod", "SlurmUser": self.folder.owner()}
        self.assert_problem(self.examine()["jobcomp plugin"], "does not set JobCompLoc",
                            "JobCompLoc=")
        self.settings["JobCompLoc"] = folder
        self.assert_problem(self.examine()["jobcomp plugin"], "is not a directory", "install -d")
        folder.mkdir(mode=0o300)
        self.assert_problem(self.examine()["jobcomp plugin"], "not readable by nexad", "-g root")
        folder.chmod(0o755)
        self.assertEqual(self.examine()["jobcomp plugin"]["state"], "ok")
        folder.chmod(0o777)
        self.assert_problem(self.examine()["jobcomp plugin"], "writable only by", "-m 750")

    def test_a_backup_controller_of_a_slurm_that_hangs_in_it(self):
        self.assertEqual(self.examine()["backup controller"]["state"], "skipped")
        self.settings["SlurmctldHost"] += "\nSlurmctldHost=spare"
        check = self.examine()["backup controller"]
        self.assertEqual(check["state"], "warning", check)
        self.assertIn("systemctl restart slurmctld", check["help"])
        self.plugins["select_linear.so"] = 23 << 16 | 2 << 8 | 4
        self.assertEqual(self.examine()["backup controller"]["state"], "ok")

    def test_a_shadow_mode_that_somebody_has_forgotten(self):
        self.settings["SlurmctldParameters"] = "idle_on_node_suspend,nexapod_shadow"
        check = self.examine()["select plugin"]
        self.assertEqual(check["state"], "warning", check)
        self.assertIn("scontrol reconfigure", check["help"])

    def test_what_does_not_answer_holds_nothing_up(self):
        self.play("scontrol", "sleep 100")
        self.play("sdiag", "sleep 100")
        checks = self.examine()
        self.assert_problem(checks["slurmctld"], "no response within 5 s",
                            "systemctl restart slurmctld")
        self.assertEqual(checks["clock"]["state"], "skipped")
        self.assertEqual(checks["munge"]["state"], "problem")

    def test_clocks_that_differ(self):
        self.play("sdiag", 'echo "sdiag output at today ($(($(date +%s) + 100)))"')
        clock = self.examine()["clock"]
        self.assertEqual(clock["state"], "warning")
        self.assertRegex(clock["found"], "^(99|100|101) s offset")

    def join(self):
        self.succeeds("node", "join", "--cluster", "test.example/lab", "--owner", "physics",
                      "--name", "n1", "--nexad", "127.0.0.1:1", "--config", "etc/node.yaml",
                      "--key", self.folder / "etc/node.key")

    @unittest.skipUnless(os.geteuid() == 0, "what a node has must belong to root")
    def test_a_node_with_a_key_that_is_not_its_own_or_open_to_others(self):
        self.join()
        checks = self.examine("--name", "n1")
        self.assertEqual(checks["node key"]["state"], "ok", checks["node key"])
        self.assertEqual(checks["spank plugin"]["state"], "ok", checks["spank plugin"])
        self.assert_problem(checks["nexad of the cluster"], "", "")
        self.assert_problem(self.examine("--name", "n2")["node key"], "node/n1", "'n2'")
        (self.folder / "etc/node.key").chmod(0o640)
        self.assert_problem(self.examine("--name", "n1")["node key"],
                            "accessible to non-root users", "chmod 600")
        (self.folder / "etc/node.key").unlink()
        self.assert_problem(self.examine("--name", "n1")["node key"], "", "nexa node join")


class WithNexad(DaemonTest):
    """A nexad for the nodes of a Slurm cluster, in which there is no Slurm."""

    def setUp(self):
        super().setUp()
        munged = shutil.which("munged", path=f"{os.environ['PATH']}:/usr/sbin")
        if munged is None or os.geteuid() != 0:
            self.skipTest("nodes prove with MUNGE that they are root")
        os.chmod(self.folder, 0o755)  # or munged does not trust it
        self.write("munge/key", os.urandom(128)).chmod(0o600)
        self.munge = self.folder / "munge/socket"
        process = subprocess.Popen(
            [munged, "--foreground", f"--key-file={self.folder}/munge/key",
             f"--socket={self.munge}", f"--pid-file={self.folder}/munge/pid",
             f"--seed-file={self.folder}/munge/seed"], stderr=self.log)
        self.addCleanup(process.wait)
        self.addCleanup(process.terminate)
        while not self.munge.exists():
            self.assertIsNone(process.poll(), self.daemon_log())
            time.sleep(0.01)
        with socket.create_server(("127.0.0.1", 0)) as free:
            self.address = "127.0.0.1:%d" % free.getsockname()[1]

    def join(self, node):
        """Makes a node, and gives its entry and its key."""
        made = CommandTest.nexa(self, "node", "join", "--json", "--cluster", "test.example/lab",
                                "--owner", f"lab-{node}", "--name", node, "--nexad", self.address,
                                "--config", f"{node}.yaml", "--key", self.folder / f"{node}.key")
        self.assertEqual(made.returncode, 0, made.stdout + made.stderr)
        with open(self.folder / f"{node}.yaml", "a", encoding="utf-8") as settings:
            settings.write(f"munge_socket: {self.munge}\n")
        made = json.loads(made.stdout)
        return made["entry"], made["key"]

    def examine(self, node):
        self.write("slurm.conf", f"AuthInfo=socket={self.munge}\n")
        done = subprocess.run(
            [common.NEXA, "doctor", "--json", "--name", node, "--config", "n1.yaml", "--cluster",
             self.cluster_file, "--socket", self.socket], cwd=self.folder, capture_output=True,
            env={**common.ENVIRONMENT, "SLURM_CONF": "slurm.conf",
                 "PATH": f"{self.folder}/bin:{os.environ['PATH']}"}, timeout=120, check=False)
        return {check["check"]: check for check in json.loads(done.stdout)["checks"]}

    def test_nexad_knows_a_node_by_what_join_has_printed(self):
        entries, keys = zip(*(self.join(node) for node in ("n1", "n2")))
        gateway = self.write("gateway", "#!/bin/sh\nexec cat\n")
        gateway.chmod(0o700)
        slurm = {"listen": self.address, "keys": keys, "gateway": str(gateway), "partition": "main",
                 "munge_socket": str(self.munge)}
        self.write("cluster.yaml", json.dumps({"name": "test.example/lab", "nodes": entries,
                                               "slurm": slurm}))
        self.start_daemon()
        features = [",".join(f"nexa_{kind}_{entry[kind]}" for kind in ("tier", "owner", "site"))
                    for entry in entries]
        sinfo = self.write("bin/sinfo", f"#!/bin/sh\necho 'n1 main* {features[0]}'\n"
                                        f"echo 'n2 main* {features[1]}'\n")
        sinfo.chmod(0o755)
        checks = self.examine("n1")
        for name in ("munge", "node settings", "node key", "spool", "nexad of the cluster", "nexad",
                     "cluster file", "port", "gateway", "node features"):
            self.assertEqual(checks[name]["state"], "ok", checks[name])
        for right, wrong, found in (
                ("n1 main*", "n1 gpu",
                 "n1 is not in the replica partition and receives no sandboxed replicas"),
                ("lab-n2", "lab-n1", "node n2 lacks the feature nexa_owner_lab-n2 in Slurm")):
            sinfo.write_text(sinfo.read_text().replace(right, wrong))
            self.assertEqual(self.examine("n1")["node features"]["found"], found)
        shutil.copy(self.folder / "n2.key", self.folder / "n1.key")
        checks = self.examine("n1")
        self.assertEqual(checks["node key"]["state"], "problem", checks["node key"])
        self.assertIn("is not signed with its key", checks["nexad of the cluster"]["found"])


if __name__ == "__main__":
    common.main()
