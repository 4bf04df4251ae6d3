"""A real Slurm on this machine whose nodes run the replicas of nexapod, for tests and the
demonstration."""

import json
import re
import shutil
import signal
import subprocess
import time
from argparse import Namespace
from pathlib import Path

from cluster import NODES, PORTS, PROGRAM_PATH, Cluster, ClusterError, send

NAME = "nexapod.lab/main"
# What a node locks for each replica, and what a conviction takes.
STAKE_PER_REPLICA, STAKE = 1, 100
# Those that its unit leaves it on a Slurm cluster: see docs/admin/slurm.md.
RIGHTS_OF_NEXAD = ["setpriv", "--no-new-privs", "--inh-caps=-all",
                   "--bounding-set=-all,+chown,+kill,+setgid,+setuid,+sys_admin"]
# The runtime of a sanitizer, which Slurm's daemons need for plugins that were built with one, takes
# more memory than nexad lets its helpers have.
WITHOUT_RUNTIME = ["env", "--unset=LD_PRELOAD"]


class NexapodCluster(Cluster):
    """`build` is the folder of a build with the Slurm plugins, if `plugins` names no others."""

    def __init__(self, folder, build, plugins=None):
        super().__init__(Path(folder) / "slurm")
        self.build = Path(build).resolve()
        self.plugins = plugins or self.build / "plugins/slurm"
        self.own = self.folder.parent / "nexapod"
        self.programs = self.own / "programs"
        self.state = self.own / "state"
        self.spools = self.own / "spool"  # of the nodes
        self.socket = self.own / "socket"
        self.nexad_options = []

    def command(self, name):
        if name == "nexad":
            return [*WITHOUT_RUNTIME, *RIGHTS_OF_NEXAD, str(self.programs / "nexad"),
                    "--state", str(self.state), "--socket", str(self.socket),
                    "--cluster", str(self.own / "cluster.yaml"), *self.nexad_options]
        return super().command(name)

    def answers(self, name):
        if name == "nexad":
            return self.nexa("node", "list").returncode == 0
        return super().answers(name)

    def bring_up(self, misbehaving=None, validation=None, accounting=False, backup=False,
                 settings=(), prices=None, confined=False, spank_only=False, slurm=None):
        """`misbehaving` says what nodes do wrong, by their names: {"n4": {"as": "lies"}}. Of
        `validation`, what is None is left out of the cluster's file. `prices` are by node, too.
        `slurm` is added to that section of the file."""
        if not (self.plugins / "nexa-slurm").exists():
            raise ClusterError(f"{self.plugins} has no Slurm plugins: build them with 'make slurm'")
        self.own.mkdir(mode=0o755, parents=True)
        self.take_programs()
        self.up(Namespace(
            paper_nodes=None, accounting=accounting, backup=backup,
            plugins=self.plugins, confined=confined, spank_only=spank_only, slurm=slurm or {},
            spank=[f"config={self.own}/node.yaml", f"program={self.programs}/nexad", "options=on"],
            set=list(settings), misbehaving=misbehaving or {}, validation=validation or {},
            prices=prices or {}))
        try:
            self.start("nexad")
        except BaseException:
            self.down()
            raise

    def take_programs(self):
        """Copies, which no build writes into, all users can start, and only root can change."""
        self.programs.mkdir(mode=0o755)
        for program in (self.build / "cli/nexa", self.build / "cli/nexad",
                        self.plugins / "nexa-slurm"):
            place = self.programs / program.name
            shutil.copy(program, place)
            place.chmod(0o755)
        if (self.build / "lib").is_dir():  # the C++ runtime, or the libraries of a tarball
            shutil.copytree(self.build / "lib", self.own / "lib")

    def write_settings(self, options, port):
        super().write_settings(options, port)
        self.join_nodes(f"127.0.0.1:{port + PORTS - 1}", options)

    def join_nodes(self, address, options):
        node_settings = self.own / "node.yaml"
        auth = ({"auth": "slurm"} if "AuthType=auth/slurm" in options.set
                else {"munge_socket": str(self.munge_socket)})
        node_settings.write_text(json.dumps({
            "nexad": address, "key": f"{self.own}/keys/%n.key", "spool": f"{self.spools}/%n",
            **auth}))
        nodes, keys = [], []
        for name, tier, owner, cores, memory, gpus in NODES:
            joined = json.loads(self.succeeds(
                "--json", "node", "join", "--cluster", NAME, "--name", name, "--owner", owner,
                "--tier", tier, "--stake", STAKE, "--config", node_settings))
            keys.append(joined["key"])
            entry = {"name": name, "tier": tier, "owner": owner, "cores": cores,
                     "memory": f"{memory} MiB", "stake": STAKE}
            if gpus:
                entry["gpus"] = {"type": "a100", "count": gpus}
            if name in options.misbehaving:
                entry["misbehaves"] = options.misbehaving[name]
            if name in options.prices:
                entry["price"] = options.prices[name]
            nodes.append(entry)
        rules = {"policy": "arbitrated", "target_nresults": 2, "min_quorum": 2,
                 "trusted_tier": "hpc", **options.validation}
        self.write_cluster({
            "name": NAME, "nodes": nodes,
            "validation": {key: value for key, value in rules.items() if value is not None},
            "credits": {"price": "flat_per_tier:rates=3600000/7200000/14400000,fixed=10000",
                        "stake_per_replica": STAKE_PER_REPLICA, "dispute_window": "1h", "bond": 1},
            "welcome": 1000,
            "slurm": {"listen": address, "gateway": str(self.programs / "nexa-slurm"),
                      "keys": keys, **auth, **options.slurm}})

    def read_cluster(self):
        return json.loads((self.own / "cluster.yaml").read_text())

    def write_cluster(self, document):
        # JSON is YAML, too.
        (self.own / "cluster.yaml").write_text(json.dumps(document, indent=2) + "\n")

    def change_cluster(self, document, seconds=60):
        """Writes the cluster's file and waits until nexad has read it, or says why it does not."""
        if document == self.read_cluster():
            return
        before = len(self.output("nexad").read_text().splitlines())
        self.write_cluster(document)
        send(self.daemon("nexad").pid, signal.SIGHUP)
        end = time.monotonic() + seconds
        while time.monotonic() < end:
            said = "\n".join(self.output("nexad").read_text().splitlines()[before:])
            if "reloaded the cluster file" in said:
                return
            if re.search(r"(?m)^\S+ error ", said):  # the log level, not a word of a message
                raise ClusterError(f"nexad does not take its new file: {said}")
            time.sleep(0.02)
        raise ClusterError(f"nexad has not read its file again after {seconds} s")

    def nexa(self, *words, user=0, seconds=120):
        """Runs `nexa` against this cluster, as a user of this number."""
        environment = {"PATH": PROGRAM_PATH, "SLURM_CONF": str(self.settings),
                       "NEXA_SOCKET": str(self.socket), "HOME": str(self.folder / "no-home")}
        return subprocess.run([str(self.programs / "nexa"), *map(str, words)], cwd="/",
                              env=environment, user=user, group=user, extra_groups=[],
                              capture_output=True, text=True, timeout=seconds, check=False)

    def succeeds(self, *words, **options):
        done = self.nexa(*words, **options)
        if done.returncode != 0:
            raise ClusterError(f"nexa {' '.join(map(str, words))}: {done.stdout}{done.stderr}")
        return done.stdout

    def down(self):
        killed = self.end(["nexad"])
        return killed + super().down()
