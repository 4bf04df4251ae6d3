"""A nexad of a test's own: a state folder, a socket, and the commands that speak to it."""

import json
import os
import secrets
import signal
import subprocess
import threading
import time
from collections import Counter
from decimal import Decimal
from pathlib import Path

import common

NEXAD = Path(common.NEXA).with_name("nexad")

FOUR_NODES = """\
name: test.example/main
policy: fcfs+easy
nodes:
  - {name: "cpu-[1-4]", tier: cpu, owner: "lab-[1-4]", cores: 1, memory: 1 GiB, stake: 10}
  - {name: hpc-1, tier: hpc, owner: centre, cores: 2, memory: 2 GiB, stake: 100}
validation: {policy: fixed, target_nresults: 2, min_quorum: 2, trusted_tier: hpc}
credits: {price: "flat_per_tier:rates=3600000,fixed=10000", fee: 0.025}
welcome: 10000
"""

# Kinds of a job's transfers, as their ids say them: ledger/contracts/money_id.hpp.
REWARD, WITHDRAW, CLAW_BACK = 6, 20, 21


def looks(seconds):
    """Yields until so much time has passed, and once more.

    Most looks start a command, which takes processor time from what the test waits for. So the
    pauses grow with the wait, and with the time that a look has taken.
    """
    start = time.monotonic()
    while (before := time.monotonic()) < start + seconds:
        yield
        now = time.monotonic()
        time.sleep(min(max(0.03, (now - start) / 8, 2 * (now - before)), 1))
    yield


def wait_until(condition, seconds=120):
    """What the condition returns once that is true."""
    for _ in looks(seconds):
        if found := condition():
            return found
    raise AssertionError(f"timed out after {seconds} s")


class Gate:
    """Formats as a shell command that blocks a job until the test opens the gate.

    A sandbox shares no writable file with the test. The command is therefore a `sleep` with a
    unique argument, and an open gate kills each such process, including those of later replicas.
    """

    def __init__(self):
        self.duration = f"3600.{secrets.randbits(64)}"
        self.closed, self.opener = threading.Event(), None

    def __str__(self):
        return f"(sleep {self.duration} || true) 2>/dev/null"

    def blocked(self):
        """The IDs of the processes that wait at the gate."""
        return [pid for pid, words in command_lines() if words[1] == self.duration.encode()]

    def wait_for_replicas(self, count):
        wait_until(lambda: len(self.blocked()) >= count)

    def release(self, count=None):
        """Releases so many of the replicas that wait now, or all of them."""
        for pid in self.blocked()[:count]:
            kill(pid)

    def open(self):
        def release_until_closed():
            while not self.closed.wait(0.1):
                self.release()
        if self.opener is None:
            self.closed.clear()
            self.opener = threading.Thread(target=release_until_closed, daemon=True)
            self.opener.start()

    def close(self):
        if self.opener is not None:
            self.closed.set()
            self.opener.join()
            self.opener = None


class DaemonTest(common.CommandTest):
    """A test with a daemon, which is started when it is asked for and gone in the end."""

    cluster = FOUR_NODES
    environment = {}  # of the daemon, beside that of the test

    def setUp(self):
        super().setUp()
        self.state = self.folder / "state"
        self.socket = self.folder / "socket"
        self.cluster_file = self.write("cluster.yaml", self.cluster)
        self.daemon = None
        self.log = open(self.folder / "nexad.log", "ab")
        self.addCleanup(self.end_all)

    def start_daemon(self, *options):
        self.daemon = subprocess.Popen(
            [NEXAD, "--state", self.state, "--socket", self.socket, "--cluster",
             self.cluster_file, *options], stdout=self.log, stderr=self.log, cwd=self.folder,
            env={**os.environ, **self.environment})
        for _ in looks(120):
            if self.daemon.poll() is not None:
                self.fail("nexad has ended: " + self.daemon_log())
            if self.nexa("node", "list").returncode == 0:
                return
        self.fail("nexad does not answer: " + self.daemon_log())

    def new_gate(self):
        gate = Gate()
        self.addCleanup(gate.release)
        self.addCleanup(gate.close)
        return gate

    def daemon_log(self):
        return (self.folder / "nexad.log").read_text(errors="replace")[-4000:]

    def kill_daemon(self):
        self.daemon.kill()
        self.daemon.wait()

    def stop_daemon(self):
        self.daemon.send_signal(signal.SIGTERM)
        self.assertEqual(self.daemon.wait(timeout=60), 0, self.daemon_log())
        self.daemon = None

    def end_all(self):
        if self.daemon is not None and self.daemon.poll() is None:
            self.kill_daemon()
        for pid in self.executors():
            kill(pid)
        self.log.close()

    def executors(self):
        """The processes that run or examine replicas of this state folder."""
        return [pid for pid, words in command_lines()
                if words[1] in (b"--execute-replica", b"--examine-result")
                and words[2].decode(errors="replace").startswith(f"{self.state}/")]

    def fork_servers(self):
        """The process of this daemon that forks its executors."""
        children = Path(f"/proc/{self.daemon.pid}/task/{self.daemon.pid}/children")
        own = {int(pid) for pid in children.read_text().split()}
        return [pid for pid, words in command_lines()
                if pid in own and words[1] == b"--fork-server"]

    def nexa(self, *words, **options):
        """Commands that speak to a daemon speak to this one."""
        with_socket = words[0] in ("submit", "queue", "explain", "cancel", "job", "node",
                                   "credit", "dispute", "wait")
        with_socket |= words[:2] in (("cluster", "health"), ("cluster", "clock"),
                                     ("cluster", "restore"))
        extra = ["--socket", self.socket] if with_socket else []
        return super().nexa(*words, *extra, **options)

    def submit(self, text, *words):
        """Submits a job file of this text and returns the job's number."""
        self.submitted = getattr(self, "submitted", 0) + 1
        path = self.write(f"job-{self.submitted}.yaml", text)
        return int(self.succeeds("submit", path, "--parsable", *words))

    def health(self):
        """The conditions by name."""
        listed = json.loads(self.nexa("cluster", "health", "--json").stdout)["conditions"]
        return {condition["name"]: condition for condition in listed}

    def state_of(self, job):
        return self.document("job", "show", job)["state"]

    def wait_for(self, jobs, seconds=120):
        """The states of the jobs once all are decided."""
        open_states = {"held", "waiting", "running"}
        states = dict.fromkeys(jobs, "waiting")

        def is_decided(job):
            if states[job] in open_states:
                states[job] = self.state_of(job)
            return states[job] not in open_states
        if not any(all(map(is_decided, states)) for _ in looks(seconds)):
            self.fail(f"not decided: {states}\n{self.daemon_log()}")
        return states

    def recorded(self):
        """The lines of the event log's segments, without their headers."""
        events = []
        for path in (*sorted(self.state.glob("log/facts-*.jsonl")), self.state / "facts.jsonl"):
            header, *lines = map(json.loads, path.read_text().splitlines())
            events[header.get("after", 0):] = lines
        return events

    def facts(self):
        """The recorded facts, as pairs of a word and its members."""
        return [(word, fact[word]) for fact in self.recorded() for word in list(fact)[1:2]]

    def check_journals(self):
        """What must hold of a stopped daemon's journals, whatever has happened to it."""
        ended = {"committed": set(), "revealed": set(), "replica_lost": set()}
        for word, members in self.facts():
            if word in ended:
                key = (members["job"], members["replica"])
                self.assertNotIn(key, ended[word], f"{word} twice")
                ended[word].add(key)
        self.assertFalse(ended["committed"] & ended["replica_lost"])
        self.assertLessEqual(ended["revealed"], ended["committed"])
        self.succeeds("ledger", "verify", self.state / "ledger.jsonl")
        self.check_money(ended["committed"] | ended["replica_lost"])
        replayed = self.succeeds("replay", self.state / "facts.jsonl")
        self.assertTrue(replayed.startswith("identical: "), replayed)
        return ended

    def check_money(self, ended):
        """A replica is rewarded once, when it has ended, and no credits come from nowhere."""
        rewarded = Counter()
        for line in (self.state / "ledger.jsonl").read_text().splitlines():
            entry = json.loads(line)
            number = int(entry.get("id", "0"), 16)
            if number >> 120 != 0x4D or entry["type"] not in ("transfer", "pending", "void"):
                continue
            kind, key = number >> 112 & 0xFF, (number >> 80 & 0xFFFFFFFF, number >> 48 & 0xFFFFFFFF)
            if kind == REWARD:
                rewarded[key] += 1
                self.assertEqual(rewarded[key], 1, f"{key} is rewarded twice")
                self.assertIn(key, ended)
            elif kind in (WITHDRAW, CLAW_BACK):
                rewarded[key] -= 1
        accounts = self.document("ledger", "balance", self.state / "ledger.jsonl")["accounts"]
        balances = {one["account"]: Decimal(one["balance"]) for one in accounts}
        self.assertEqual(sum(balances.values()), 0, balances)
        owing = {name for name, balance in balances.items() if balance < 0}
        self.assertLessEqual(owing, {"op:mint"}, balances)


def command_lines():
    """Processes with at least three words in their command lines, and the words."""
    for entry in Path("/proc").iterdir():
        if not entry.name.isdigit():
            continue
        try:
            words = (entry / "cmdline").read_bytes().split(b"\0")
        except OSError:
            continue
        if len(words) > 2:
            yield int(entry.name), words


def kill(pid):
    """Whether there was such a process."""
    try:
        os.kill(pid, signal.SIGKILL)
    except ProcessLookupError:
        return False
    return True
