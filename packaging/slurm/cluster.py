#!/usr/bin/env python3
"""A real Slurm on this machine, for tests and demonstrations.

All that belongs to it lies in one folder: settings, keys, state and logs. It neither reads nor
changes a Slurm that the machine itself may be part of, and several of them can be up at once.

Six nodes in three tiers, each a slurmd of its own: n1 and n2 are `cpu`, of the owners alice-lab
and bob-lab; n3 and n4 `consumer_gpu`, of carol-lab and dave-lab; n5 and n6 `hpc`, of centre.
"""

import argparse
import contextlib
import glob
import os
import re
import secrets
import shutil
import signal
import socket
import subprocess
import sys
import time
from pathlib import Path

import confinement

TIERS = ("cpu", "consumer_gpu", "hpc")
# Name, tier, owner, cores, memory in MiB, GPUs.
NODES = [
    ("n1", "cpu", "alice-lab", 4, 2000, 0),
    ("n2", "cpu", "bob-lab", 4, 2000, 0),
    ("n3", "consumer_gpu", "carol-lab", 4, 2000, 2),
    ("n4", "consumer_gpu", "dave-lab", 4, 2000, 2),
    ("n5", "hpc", "centre", 8, 4000, 1),
    ("n6", "hpc", "centre", 8, 4000, 1),
]
# In the order in which they can be started.
DAEMONS = ["munged", "mariadbd", "slurmdbd", "slurmctld", "backup", *(node[0] for node in NODES)]
# Slurm tells controllers apart by the names of their machines, which are also where they listen.
CONTROLLER_HOSTS = {"slurmctld": "127.0.0.1", "backup": "127.0.0.2"}
# A node that exists on paper only has no slurmd: its jobs are placed, and never begin to run.
PAPER_NODES_OF_AN_OWNER = 10

# Below the ports that Linux gives to outgoing connections.
FIRST_PORT, LAST_PORT = 21000, 32000
# One that the cluster holds, slurmctld, slurmdbd, a slurmd for each node, and nexad.
PORTS = 4 + len(NODES)

PROGRAM_PATH = os.environ.get("PATH", os.defpath) + ":/usr/sbin:/sbin"
# Tells the daemons of a cluster, beside SLURM_CONF, from what a user has started with that.
DAEMON_MARK = "NEXA_SLURM_DAEMON"
# What daemons take over from who starts them: for plugins that were built with sanitizers, and for
# those that are measured.
INHERITED_VARIABLES = ("LD_PRELOAD", "ASAN_OPTIONS", "UBSAN_OPTIONS", "NEXAPOD_TIME_CALLS")
# With which the plugins of the build are switched on. That for select/cons_tres only has to come
# before Slurm's own.
PLUGIN_SETTINGS = {"job_submit_nexapod.so": ("JobSubmitPlugins", "nexapod"),
                   "jobcomp_nexapod.so": ("JobCompType", "jobcomp/nexapod")}
SPANK_PLUGIN = "spank_nexapod.so"


class ClusterError(Exception):
    """Says what is wrong and what to do about it."""


class Process:
    """A running process, by what /proc says of it."""

    def __init__(self, pid):
        folder = Path("/proc") / str(pid)
        # The name of any process on the machine may be cut within a character.
        lines = (folder / "status").read_text(errors="replace").splitlines()
        status = dict(line.split(":\t", 1) for line in lines if ":\t" in line)
        self.pid, self.name, self.parent = pid, status["Name"], int(status["PPid"])
        # A process that has ended stays until somebody asks for its exit status.
        self.has_ended = status["State"][0] in "ZX"
        words = (folder / "environ").read_bytes().split(b"\0")
        self.environment = dict(os.fsdecode(word).split("=", 1) for word in words if b"=" in word)

    def has_open_file_in(self, folder: Path) -> bool:
        with contextlib.suppress(OSError):  # it has ended meanwhile
            for link in Path(f"/proc/{self.pid}/fd").iterdir():
                with contextlib.suppress(OSError):
                    if link.readlink().is_relative_to(folder):
                        return True
        return False

    @staticmethod
    def all():
        found = []
        for name in os.listdir("/proc"):
            if name.isdigit():
                try:
                    found.append(Process(int(name)))
                except (OSError, KeyError):
                    continue  # it has ended meanwhile
        return [process for process in found if not process.has_ended]


class Cluster:
    def __init__(self, folder):
        self.folder = Path(folder).resolve()
        self.settings = self.folder / "etc/slurm.conf"
        self.backup_settings = self.folder / "etc/backup.conf"
        self.munge_socket = self.folder / "run/munge.socket"
        self.database_socket = self.folder / "run/mariadb.socket"
        self.children = []  # daemons that were started here, and were not seen to have ended

    # What runs.

    def processes(self):
        """The daemons, the processes of jobs, and whatever descends from them."""
        everything = Process.all()
        own = {process.pid for process in everything if self.is_own(process)}
        while True:
            children = {process.pid for process in everything if process.parent in own}
            if children <= own:
                return [process for process in everything if process.pid in own]
            own |= children

    def is_own(self, process):
        # Its process title overwrites the environment that /proc shows.
        if process.name == "slurmstepd" and process.has_open_file_in(self.folder / "log"):
            return True
        # Slurm leaves SLURM_CONF to each of its steps, and says to tasks on which node they are.
        # A shell of the user has the first alone.
        environment = process.environment
        return environment.get("SLURM_CONF") == str(self.settings) and (
            DAEMON_MARK in environment or "SLURMD_NODENAME" in environment
            or process.name.startswith("slurm"))

    def daemon(self, name):
        """The process of a daemon, or None."""
        # Daemons leave their variables to what they start, which may have any number.
        marked = {process.pid: process for process in Process.all()
                  if process.environment.get(DAEMON_MARK) == name and self.is_own(process)
                  and process.name not in ("slurmscriptd", "slurmstepd")}
        return next((process for process in marked.values() if process.parent not in marked), None)

    def command(self, name):
        run = self.folder / "run"
        if name == "munged":
            return ["munged", "--foreground", "--num-threads=4", f"--socket={self.munge_socket}",
                    f"--key-file={run}/munge.key", f"--seed-file={run}/munge.seed",
                    f"--pid-file={run}/munged.pid"]
        if name == "mariadbd":
            return ["mariadbd", "--no-defaults", "--user=root", f"--datadir={self.folder}/database",
                    f"--socket={self.database_socket}", "--skip-networking", f"--tmpdir={run}",
                    f"--pid-file={run}/mariadbd.pid", "--innodb-lock-wait-timeout=900",
                    "--innodb-buffer-pool-size=128M", "--innodb-flush-log-at-trx-commit=2"]
        if name in CONTROLLER_HOSTS and self.backup_settings.exists():
            settings = self.backup_settings if name == "backup" else self.settings
            return ["unshare", "--uts", "sh", "-c", 'hostname "$0" && exec "$@"',
                    CONTROLLER_HOSTS[name], "slurmctld", "-D", "-f", str(settings)]
        if name in ("slurmdbd", "slurmctld"):
            return [name, "-D"]
        return ["slurmd", "-D", "-N", name]

    def start(self, *names, port=None):
        """Starts daemons and waits until they answer."""
        started = [(name, self.launch(name, port)) for name in names]
        for name, process in started:
            self.wait_for(name, process)

    def launch(self, name, port):
        """While munged runs, it keeps the first port of the cluster from others. That is how they
        know that all its ports are taken, also those of a daemon that is down."""
        if self.daemon(name):
            raise ClusterError(f"{name} runs already")
        command = self.command(name)
        command[0] = program(command[0])
        environment = {"PATH": PROGRAM_PATH, "SLURM_CONF": str(self.settings), DAEMON_MARK: name,
                       "MYSQL_UNIX_PORT": str(self.database_socket),
                       **{variable: os.environ[variable] for variable in INHERITED_VARIABLES
                          if variable in os.environ}}
        if name == "munged" and port is None:
            port = hold(self.first_port())
        with open(self.output(name), "ab") as output:
            process = subprocess.Popen(
                command, env=environment, cwd=self.folder / "log", start_new_session=True,
                stdin=subprocess.DEVNULL, stdout=output, stderr=output,
                pass_fds=[port.fileno()] if port else [])
        if port:
            port.close()
        self.children.append(process)
        return process

    def answers(self, name):
        if name == "munged":
            return self.munge_socket.exists()
        if name == "mariadbd":
            return self.database_socket.exists()
        if name == "slurmdbd":
            return self.call("sacctmgr", "--noheader", "show", "cluster").returncode == 0
        if name in CONTROLLER_HOSTS:
            role = "backup" if name == "backup" else "primary"
            return re.search(rf"\({role}\) .* is UP", self.call("scontrol", "ping").stdout)
        return self.call("sinfo", "--noheader", "--Node", "--nodes", name, "--responding",
                         "--states", "idle,mixed,allocated,completing").stdout != ""

    def wait_for(self, name, process, seconds=60):
        end = time.monotonic() + seconds
        while not self.answers(name):
            if process.poll() is not None:
                problem = f"has ended with status {process.returncode}"
            elif time.monotonic() > end:
                problem = f"does not answer after {seconds} s"
            else:
                time.sleep(0.02)
                continue
            raise ClusterError(self.report(name, problem))

    def report(self, name, problem):
        """What is wrong with a daemon, and the last that it has said."""
        lines = self.output(name).read_text(errors="replace").splitlines()[-15:]
        return "\n  ".join([f"{name} {problem}; {self.output(name)} ends with", *lines])

    def output(self, name):
        """What a daemon has said, also before it has opened the log beside it."""
        return self.folder / f"log/{name}.output"

    def call(self, *words, user=0, seconds=10):
        """Runs a command of Slurm, which would wait for minutes for a daemon that is not there, as
        a user of this number."""
        environment = {**os.environ, "PATH": PROGRAM_PATH, "SLURM_CONF": str(self.settings)}
        end = time.monotonic() + seconds
        try:
            while True:
                done = subprocess.run(words, env=environment, cwd="/", user=user, group=user,
                                      extra_groups=[], capture_output=True, text=True,
                                      timeout=seconds, check=False)
                # Slurm refuses to update a job while it enters that into the accounting database.
                if "DB index is being set" not in done.stderr or time.monotonic() > end:
                    return done
                time.sleep(0.2)
        except subprocess.TimeoutExpired:
            return subprocess.CompletedProcess(words, 124, "", f"no answer within {seconds} s")

    def end(self, names, number=signal.SIGTERM, seconds=30):
        """Ends daemons and gives the names of those that had to be killed for it."""
        running = {name: process.pid for name in names if (process := self.daemon(name))}
        end = time.monotonic() + seconds
        next_signal = 0
        while running and time.monotonic() < end:
            if time.monotonic() > next_signal:
                # Again each second, since slurmd misses one that comes just before it waits for the
                # next connection.
                next_signal = time.monotonic() + 1
                for pid in running.values():
                    send(pid, number)
            time.sleep(0.02)
            left = {process.pid for process in Process.all()}
            # What a daemon has started may end a little later, and would be taken for it.
            running = {name: pid for name, pid in running.items()
                       if pid in left or self.daemon(name)}
        for pid in running.values():
            if shutil.which("gdb"):  # shows whether it hangs in Slurm or in a plugin
                subprocess.run(["timeout", "30", "gdb", "--batch", f"--pid={pid}",
                                "-ex", "thread apply all backtrace 12"], stdout=2, check=False)
            send(pid, signal.SIGKILL)
        self.children = [child for child in self.children if child.poll() is None]
        return list(running)

    # Up and down.

    def up(self, options):
        if os.geteuid() != 0:
            raise ClusterError("slurmd starts the jobs of all users, and only root can do that: "
                               "run this as root")
        if self.folder.exists() and any(self.folder.iterdir()):
            raise ClusterError(f"{self.folder} is not empty: name a folder for this cluster alone")
        for name in ("etc", "log", "run", "spool", "state", "plugins", "completions"):
            (self.folder / name).mkdir(parents=True)
        for key in (self.folder / "run/munge.key", self.folder / "etc/slurm.key"):
            key.touch(0o400)
            key.write_bytes(secrets.token_bytes(128))
        for folder in (self.folder, self.folder / "run", self.folder / "etc"):
            folder.chmod(0o755)  # the commands of all users read the settings and speak to munged
        try:
            port = free_ports()
            self.write_settings(options, port.getsockname()[1])
            self.start("munged", port=port)
            if options.accounting:
                self.start_accounting()
            self.start("slurmctld")
            if options.backup:
                self.start("backup")
            if not options.paper_nodes:
                self.start(*(node[0] for node in NODES))
        except BaseException:
            self.down()
            raise

    def start_accounting(self):
        install = subprocess.run(
            [program("mariadb-install-db"), "--no-defaults", "--user=root", "--skip-test-db",
             f"--datadir={self.folder}/database", f"--tmpdir={self.folder}/run",
             "--auth-root-authentication-method=socket"],
            capture_output=True, text=True, check=False)
        if install.returncode != 0:
            raise ClusterError(f"mariadb-install-db has failed: {install.stdout}{install.stderr}")
        self.start("mariadbd")
        self.start("slurmdbd")
        added = self.call("sacctmgr", "--immediate", "--quiet", "add", "cluster", "lab")
        if added.returncode != 0:
            raise ClusterError(f"sacctmgr has failed: {added.stdout}{added.stderr}")

    def down(self):
        """Ends all that runs, and gives the names of what did not end by itself."""
        killed = []
        nodes = [node[0] for node in NODES]
        # Who still has to tell another one something does not end before.
        for names in (nodes, ["backup", "slurmctld"], ["slurmdbd"], ["mariadbd"], ["munged"]):
            killed += self.end(names)
        # Steps outlive their slurmd, on purpose.
        while left := self.processes():
            for process in left:
                send(process.pid, signal.SIGKILL)
            time.sleep(0.02)
        while self.children:
            self.children.pop().wait()
        confinement.release(self.folder)
        return killed

    def down_or_fail(self):
        """Ends all that runs, and raises an error if something did not end by itself."""
        if killed := self.down():
            raise ClusterError("\n".join(self.report(name, "did not end, and had to be killed")
                                         for name in killed))

    # Settings.

    def first_port(self):
        for line in self.settings.read_text().splitlines():
            if line.startswith("SlurmctldPort="):
                return int(line.partition("=")[2]) - 1
        raise ClusterError(f"{self.settings} names no SlurmctldPort")

    def write_settings(self, options, port):
        host = socket.gethostname().split(".")[0]
        run, log = self.folder / "run", self.folder / "log"
        settings = {
            "ClusterName": "lab",
            "SlurmctldHost": f"{host}(127.0.0.1)",
            "SlurmctldPort": port + 1,
            "SlurmUser": "root",
            "SlurmdUser": "root",
            "AuthType": "auth/munge",
            # A job that has lost its node is started again when its credential has expired.
            "AuthInfo": f"socket={self.munge_socket},cred_expire=5",
            "SlurmctldPidFile": run / "slurmctld.pid",
            "SlurmdPidFile": run / "slurmd-%n.pid",
            "SlurmdSpoolDir": self.folder / "spool/%n",
            "StateSaveLocation": self.folder / "state",
            "SlurmctldLogFile": log / "slurmctld.log",
            "SlurmdLogFile": log / "%n.log",
            "PluginDir": f"{self.folder / 'plugins'}:{slurm_plugins()}",
            "ProctrackType": "proctrack/linuxproc",
            "TaskPlugin": "task/none",
            "SwitchType": "switch/none",
            "MpiDefault": "none",
            "ReturnToService": 2,
            "SlurmdParameters": "config_overrides",  # for more cores than the machine has
            "SchedulerType": "sched/backfill",
            "SchedulerParameters":
                "sched_interval=2,sched_min_interval=0,bf_interval=2,batch_sched_delay=0",
            "SelectType": "select/cons_tres",
            "SelectTypeParameters": "CR_CPU_Memory",
            "DefMemPerCPU": 100,
            "PriorityType": "priority/multifactor",
            "JobAcctGatherType": "jobacct_gather/none",
            "JobCompType": "jobcomp/none",
            "JobCompLoc": self.folder / "completions",
            "MailProg": "/bin/true",
            "KillWait": 2,
            "GresTypes": "gpu",
        }
        if options.accounting:
            settings |= {"AccountingStorageType": "accounting_storage/slurmdbd",
                         "AccountingStorageHost": "127.0.0.1", "AccountingStoragePort": port + 2,
                         "AccountingStoragePass": self.munge_socket,
                         "AccountingStorageTRES": "gres/gpu"}
            self.write_accounting_settings(host, port + 2)
        if options.paper_nodes:
            settings |= {"SuspendProgram": "/bin/true", "ResumeProgram": "/bin/true",
                         "SuspendTime": 86400, "ResumeTimeout": 3600, "PrivateData": "cloud"}
        if options.plugins:
            settings |= self.install_plugins(options)
        if options.backup:
            settings |= {"CommunicationParameters": "NoCtldInAddrAny", "SlurmctldTimeout": 10,
                         "DebugFlags": "NO_CONF_HASH"}  # the backup has settings of its own
            del settings["SlurmctldHost"]
        (self.folder / "etc/cgroup.conf").write_text("CgroupPlugin=cgroup/v1\n")
        if options.confined:
            settings |= confinement.confine(self.folder)
        settings |= dict(pair(text) for text in options.set)
        nodes = paper_nodes(options.paper_nodes) if options.paper_nodes else real_nodes(port, host)
        partition = "PartitionName=main Nodes=ALL Default=YES MaxTime=INFINITE State=UP"
        hosts = CONTROLLER_HOSTS.values() if options.backup else ()
        others = [*(f"SlurmctldHost={host}" for host in hosts), *nodes, partition]
        write_lines(self.settings, settings, others)
        if options.backup:
            own = {"SlurmctldPidFile": run / "backup.pid", "SlurmctldLogFile": log / "backup.log"}
            write_lines(self.backup_settings, settings | own, others)
        # Any character device can stand for a GPU that no job computes on.
        gpus = [f"NodeName={name} Name=gpu File={device}" for name, *_, count in NODES
                for device in ("/dev/null", "/dev/zero")[:count]]
        (self.folder / "etc/gres.conf").write_text("\n".join([*gpus, ""]))

    def write_accounting_settings(self, host, port):
        settings = {"AuthType": "auth/munge", "AuthInfo": f"socket={self.munge_socket}",
                    "DbdHost": host, "DbdAddr": "127.0.0.1", "DbdPort": port, "SlurmUser": "root",
                    "LogFile": self.folder / "log/slurmdbd.log",
                    "PidFile": self.folder / "run/slurmdbd.pid",
                    "StorageType": "accounting_storage/mysql", "StorageHost": "localhost",
                    "StorageUser": "root", "StorageLoc": "slurm_accounting"}
        path = self.folder / "etc/slurmdbd.conf"
        path.touch(0o600)
        path.write_text("".join(f"{key}={value}\n" for key, value in settings.items()))

    def install_plugins(self, options):
        """Takes copies, since a build would write into what the daemons have loaded."""
        names = sorted(path.name for path in Path(options.plugins).glob("*.so"))
        if options.spank_only:
            names = [name for name in names if name == SPANK_PLUGIN]
        if not names:
            raise ClusterError(f"{options.plugins} has no plugins: build them with 'make slurm'")
        for name in names:
            shutil.copy(Path(options.plugins) / name, self.folder / "plugins" / name)
        copy_runtime(Path(options.plugins), self.folder / "plugins")
        if SPANK_PLUGIN in names:
            words = ["optional", self.folder / "plugins" / SPANK_PLUGIN, *options.spank]
            (self.folder / "etc/plugstack.conf").write_text(" ".join(map(str, words)) + "\n")
        return dict(PLUGIN_SETTINGS[name] for name in names if name in PLUGIN_SETTINGS)


def copy_runtime(plugins, copies):
    """Copies the C++ runtime, if the build has one, to where copies of its plugins look for it."""
    if (plugins.parent / "runtime").is_dir():
        shutil.copytree(plugins.parent / "runtime", copies.parent / "runtime", dirs_exist_ok=True)


def send(pid, number):
    try:
        os.kill(pid, number)
    except ProcessLookupError:
        pass


def program(name):
    found = shutil.which(name, path=PROGRAM_PATH)
    if found is None:
        raise ClusterError(f"{name} is not installed: run 'packaging/setup.sh slurm'")
    return found


def slurm_plugins():
    """The folder of Slurm's own plugins."""
    found = glob.glob("/usr/lib/*/slurm-wlm/select_cons_tres.so")
    if not found:
        raise ClusterError("Slurm's plugins are not installed: run 'packaging/setup.sh slurm'")
    return Path(found[0]).parent


def hold(port):
    """A socket that keeps the port from others, or an OSError where somebody has it."""
    held = socket.socket()
    try:
        held.bind(("", port))
    except OSError:
        held.close()
        raise
    return held


def free_ports():
    """Holds the first of as many free ports in a row as a cluster needs."""
    for first in range(FIRST_PORT, LAST_PORT, PORTS):
        try:
            held = hold(first)
        except OSError:
            continue
        try:
            for port in range(first + 1, first + PORTS):
                hold(port).close()
            return held
        except OSError:
            held.close()
    raise ClusterError(f"{PORTS} free ports in a row were not found from {FIRST_PORT} to "
                       f"{LAST_PORT}: take a cluster down")


def features(tier, owner):
    return f"Feature=nexa_tier_{tier},nexa_owner_{owner}"


def real_nodes(port, host):
    return [f"NodeName={name} NodeHostname={host} NodeAddr=127.0.0.1 Port={port + 3 + index} "
            f"CPUs={cores} RealMemory={memory} {features(tier, owner)}"
            + (f" Gres=gpu:{gpus}" if gpus else "")
            for index, (name, tier, owner, cores, memory, gpus) in enumerate(NODES)]


def paper_nodes(count):
    """Lines of nodes that Slurm takes for rented ones which are about to start."""
    lines = []
    for owner, first in enumerate(range(1, count + 1, PAPER_NODES_OF_AN_OWNER)):
        last = min(first + PAPER_NODES_OF_AN_OWNER - 1, count)
        # Names that cannot be resolved would hold slurmctld up for seconds each.
        lines.append(f"NodeName=p[{first}-{last}] NodeAddr=127.0.0.1 Port=[{first}-{last}] "
                     f"State=CLOUD CPUs=8 RealMemory=16000 "
                     + features(TIERS[owner % len(TIERS)], f"owner{owner + 1}"))
    return lines


def write_lines(path, settings, others):
    lines = [f"{key}={value}" for key, value in settings.items()]
    path.write_text("\n".join([*lines, *others, ""]))


def pair(text):
    key, equals, value = text.partition("=")
    if not equals:
        raise ClusterError(f"'{text}' is not a setting: write KEY=VALUE")
    return key, value


def parse_arguments():
    parser = argparse.ArgumentParser(description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    commands = parser.add_subparsers(dest="command", required=True, metavar="COMMAND")
    up = commands.add_parser("up", help="bring a cluster up in an empty folder")
    up.add_argument("folder")
    up.add_argument("--paper-nodes", type=int, metavar="N",
                    help="N nodes without a slurmd instead: jobs are placed, and never run")
    up.add_argument("--accounting", action="store_true", help="with slurmdbd and its database")
    up.add_argument("--confined", action="store_true",
                    help="with cgroups and a SlurmUser that is not root; not with --accounting")
    up.add_argument("--backup", action="store_true",
                    help="with a second slurmctld, which takes over 10 s after the first has gone")
    up.add_argument("--plugins", metavar="FOLDER",
                    help="with the plugins in this folder, such as build/release/plugins/slurm")
    up.add_argument("--spank-only", action="store_true", help="without the plugins of slurmctld")
    up.add_argument("--spank", action="append", default=[], metavar="KEY=VALUE",
                    help=f"an argument of {SPANK_PLUGIN}")
    up.add_argument("--set", action="append", default=[], metavar="KEY=VALUE",
                    help="a line of slurm.conf, in place of the one that would be there")
    down = commands.add_parser("down", help="end all processes of a cluster; its folder is left")
    down.add_argument("folder")
    for name, text in (("kill", "kill a daemon, as a crash would"),
                       ("start", "start a daemon that is down")):
        command = commands.add_parser(name, help=text)
        command.add_argument("folder")
        command.add_argument("daemon", choices=DAEMONS, metavar="DAEMON",
                             help=f"one of {', '.join(DAEMONS)}")
    return parser.parse_args()


def main():
    options = parse_arguments()
    cluster = Cluster(options.folder)
    if options.command == "up":
        cluster.up(options)
        print(f"export SLURM_CONF={cluster.settings}")
        return
    if not cluster.settings.exists():
        raise ClusterError(f"{cluster.folder} is not the folder of a cluster")
    if options.command == "start":
        cluster.start(options.daemon)
    elif options.command == "kill":
        if cluster.daemon(options.daemon) is None:
            raise ClusterError(f"{options.daemon} does not run")
        cluster.end([options.daemon], signal.SIGKILL)
    else:
        cluster.down_or_fail()


if __name__ == "__main__":
    try:
        main()
    except ClusterError as error:
        sys.exit(f"cluster: {error}")
