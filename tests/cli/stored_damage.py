"""One flipped bit, or a truncation, in each kind of file of a used cluster. Afterwards every answer
of every interface is right, or names the damage.

NEXA_DAMAGES=FIRST,COUNT chooses the seeds. Each damages the next kind of file.
"""

import json
import os
import random
import re
import shutil
import subprocess
import tarfile
import unittest
import warnings
from collections import Counter

import common
from api_lab import Http, nexapod, wait_until
from clock_lab import DAY, Clock
from daemon_lab import FOUR_NODES, NEXAD, DaemonTest

FIRST, COUNT = map(int, os.environ.get("NEXA_DAMAGES", "0,62").split(","))
NAMES_DAMAGE = re.compile("damage|checksum")

JOBS = {
    "sort": "script: echo sorting; echo noted >&2; mkdir d; sort /input/words > d/out; >d/none\n"
            "inputs: [words]\noutputs: [d]\n",
    "fit": "script: echo fitting; echo 4.2 > out\n"
           "outputs: [{path: out, comparator: 'absrel:rtol=1e-6'}]\n",
    "fails": "script: echo half > out; echo broken >&2; exit 3\noutputs: [out]\n",
    "sweep": "script: echo $NEXA_ARRAY_INDEX | tee out\noutputs: [out]\narray: 0-1\n",
}
# nexad reads none of them after a replica has ended, and a lock holds no data.
UNUSED = re.compile(r"jobs/.*/(task\.json|examin\w+\.json|lock|\w+\.log)|signed/lock|trial/.*"
                    r"|lists\.db-(shm|wal)")


def kind_of(name):
    return re.sub(r"(?<=cache/).*|(?<=staged/)\w+|[0-9a-f]{32}|\d+|(?<=nodes/).*", "N", name)


def files_below(directory):
    return {str(path.relative_to(directory)): path.read_bytes()
            for path in sorted(directory.rglob("*")) if path.is_file() and not path.is_symlink()}


class Failure(Exception):
    """An interface has reported an error."""


@unittest.skipUnless(shutil.which("cc"), "there is no compiler for the library that moves a clock")
class StoredDamage(Http, DaemonTest):
    cluster = FOUR_NODES.replace("fee: 0.025", "fee: 0.025, dispute_window: 20d")

    uses_tls = True

    def start_daemon(self):
        super().start_daemon("--listen", "127.0.0.1:0", *(["--tls"] if self.uses_tls else []))
        self.find_url()

    def run_jobs(self):
        for name, text in JOBS.items():
            self.nexa("submit", "--wait",
                      self.write("job.yaml", f"name: {name}\ntime_limit: 1m\n{text}"))

    def drain(self, *words):
        for node in ("cpu-1", "cpu-2", "cpu-3", "cpu-4", "hpc-1"):
            self.succeeds("node", "drain", node, *words)

    def use_cluster(self):
        """Leaves it in `stopped` and in `crashed`, with packed, recent, purged and waiting jobs."""
        clock = Clock(self.folder)
        self.environment = clock.environment
        self.write("words", "pear\napple\n")
        self.start_daemon()
        self.secret = self.admin_token()
        self.run_jobs()
        clock.shift(DAY)
        wait_until(lambda: self.health()["clock"]["state"] == "warning")
        self.succeeds("cluster", "clock", "--confirm")
        self.stop_daemon()
        self.start_daemon()
        wait_until(lambda: not list(self.state.glob("jobs/*")))
        self.succeeds("backup", "--archive-log", "archive", "--archive-ledger", "ledger",
                      "--keep-ledger", "1h", "--socket", self.socket)
        shutil.copytree(self.folder / "archive", self.state / "log", dirs_exist_ok=True)
        self.run_jobs()
        self.succeeds("job", "purge", self.document("queue", "--all")["jobs"][-1]["job"])
        self.finished = [row["job"] for row in self.document("queue", "--all")["jobs"]]
        self.drain()
        self.write("dose", "1200\n")
        self.waiting = self.submit(
            "name: later\nscript: cat /input/$FIRST /input/d/out > out\noutputs: [out]\n"
            "environment: {FIRST: dose}\nafter: [1]\n"
            "inputs: [dose, {name: d, from: 'job://1/d'}]\ntime_limit: 1m\n")
        wait_until(lambda: list(self.state.glob("staged/*/list.json")))
        self.succeeds("credit", "grant", "ute", 7200)
        self.users_secret = self.token("ute", "read")
        self.kill_daemon()
        self.keep("crashed")
        self.start_daemon()
        wait_until(lambda: b"nexapod_database_up 1" in self.get("/metrics"))
        self.stop_daemon()
        self.keep("stopped")

    def keep(self, name):
        shutil.copytree(self.state, self.folder / name, symlinks=True,
                        ignore=shutil.ignore_patterns("trial"))

    def put_back(self, name):
        shutil.rmtree(self.state)
        shutil.copytree(self.folder / name, self.state, symlinks=True)
        # Otherwise nexad treats the copy as a restore.
        shutil.rmtree(self.folder / "nexad-marks", ignore_errors=True)
        inode = (self.state / "facts.jsonl").stat().st_ino
        (self.state / "identity").write_text(f"inode {inode}\n")

    # --- questions

    def cli(self, *words):
        done = self.nexa(*words)
        if done.returncode != 0:
            raise Failure(done.stdout + done.stderr)
        return done.stdout

    def get(self, path, secret=None):
        response = self.http("GET", path, secret or self.secret)
        if response.status != 200:
            raise Failure(response.json["detail"] + " " + response.json.get("hint", ""))
        return response.body

    def fetched(self, fetch):
        directory = self.folder / "fetched"
        shutil.rmtree(directory, ignore_errors=True)
        fetch(directory)
        return files_below(directory)

    def download(self, job, directory):
        try:
            with warnings.catch_warnings():
                warnings.simplefilter("ignore")
                nexapod.Client(self.url, self.secret).download(job, directory)
        except nexapod.ApiError as error:
            raise Failure(str(error)) from error

    def archived(self, job):
        for old in self.folder.glob("result.tar*"):
            old.unlink()
        self.cli("job", "result", job, "--archive", "result.tar")
        with tarfile.open(self.folder / "result.tar") as archive:
            for name in ("nodes.vkeys", "coordinator.vkey"):
                self.write(name, archive.extractfile(f"{job}.evidence/{name}").read())
            output = archive.extractfile("d/out").read()
        done = self.nexa("attest", "verify", "--archive", "result.tar", "--key", "nodes.vkeys",
                         "--verifier", "coordinator.vkey", "--quorum", 2)
        return output, done.returncode

    def waiting_job(self):
        self.drain("--undo")
        if self.nexa("wait", self.waiting).returncode != 0:
            raise Failure(self.get(f"/jobs/{self.waiting}/verdict").decode())
        return self.get(f"/jobs/{self.waiting}/file?name=out")

    def backup(self):
        shutil.rmtree(self.folder / "backup", ignore_errors=True)
        self.cli("backup", "backup", "--socket", self.socket)
        return self.check(self.folder / "backup").returncode

    def questions(self):
        """By name. Those that change the cluster come last."""
        asked = {}
        for job in self.finished:
            for path in ("", "/verdict", "/escrow", "/file?name=out", "/file?name=d/out",
                         "/file?name=out&replica=2", "/tail?replica=2",
                         "/log?replica=1&stream=stdout", "/log?replica=2&stream=stderr"):
                asked[f"GET /jobs/{job}{path}"] = lambda at=f"/jobs/{job}{path}": self.get(at)
            asked[f"download {job}"] = lambda job=job: self.fetched(
                lambda directory: self.download(job, directory))
        for path in ("/jobs?state=accepted", "/credits/statement?account=ute", "/arrays/4_all",
                     "/credits/statement?account=node:0", "/credits/balance?account=ute",
                     "/ledger/checkpoint"):
            asked[f"GET {path}"] = lambda path=path: self.get(path)
        asked["user"] = lambda: json.loads(self.get("/info", self.users_secret))["user"]
        for job in (1, 6, "4_all"):
            asked[f"result {job}"] = lambda job=job: self.fetched(
                lambda directory: self.cli("job", "result", job, "--output", directory))
        asked["log"] = lambda: self.cli("job", "log", 6)
        asked |= {f"archive {job}": lambda job=job: self.archived(job) for job in (1, 6)}
        return asked | {"backup": self.backup, "waiting job": self.waiting_job}

    def answers(self):
        answers = {}
        for name, ask in self.questions().items():
            try:
                answers[name] = ask()
            except Failure as failure:
                answers[name] = f"error: {failure}"
        return answers

    def check(self, state):
        return subprocess.run([NEXAD, "--check", "--state", state], capture_output=True,
                              text=True, timeout=120, check=False)

    # --- damage

    def damage(self, name, rng):
        path = self.state / name
        data = bytearray(path.read_bytes())
        if rng.random() < 0.3:
            # A key is the same without its last line break.
            del data[rng.randrange(len(data) - name.endswith(".key")):]
            how = f"truncated to {len(data)} bytes"
        else:
            bit = rng.randrange(8 * len(data))
            data[bit // 8] ^= 1 << bit % 8
            how = f"bit {bit % 8} of byte {bit // 8} flipped"
        mode = path.stat().st_mode
        path.chmod(0o600)
        path.write_bytes(data)
        path.chmod(mode)
        return how

    def try_damage(self, name, right):
        """What has become of it, and the faults."""
        checked = self.check(self.state)
        # A handshake for each request would take most of the time.
        self.uses_tls = name.startswith("keys/tls")
        # The TLS files must only be readable and fit together. Clients pin the public key.
        is_found = checked.returncode == 1 or self.uses_tls
        # After a crash the ledger may lag anyway, and nexad completes it from the event log.
        is_found |= name == "ledger.jsonl" and "nexad will append" in checked.stdout
        faults = [] if is_found else ["--check finds nothing"]
        os.truncate(self.folder / "nexad.log", 0)
        try:
            self.start_daemon()
        except AssertionError:
            is_named = os.path.basename(name) in self.daemon_log()
            return "refused to start", faults + ([] if is_named else [self.daemon_log()])
        try:
            answers = self.answers()
        except (OSError, AssertionError) as error:
            if self.daemon.wait(60) == 1 and "history.db is damaged" in self.daemon_log():
                return "stopped to rebuild", faults
            return "crashed", [*faults, f"{error}\n{self.daemon_log()}"]
        finally:
            self.kill_daemon()
        other = {name: answer for name, answer in answers.items() if answer != right[name]}
        faults += [f"{name}: {answer!r} instead of {right[name]!r}"
                   for name, answer in other.items() if not NAMES_DAMAGE.search(str(answer))]
        return "named" if other.keys() - {"backup"} else "all answers right", faults

    def test_every_answer_is_right_or_names_the_damage(self):
        common.need_sandbox()
        self.use_cluster()
        right, kinds = {}, {}
        for base in ("crashed", "stopped"):
            self.put_back(base)
            self.assertEqual(self.check(self.state).returncode, 0)
            self.start_daemon()
            right[base] = self.answers()
            self.kill_daemon()
            self.assertEqual(right[base]["waiting job"], b"1200\napple\npear\n")
            self.assertEqual(right[base]["archive 1"], (b"apple\npear\n", 0))
            self.assertEqual((right[base]["backup"], right[base]["user"]), (0, "ute"))
            self.assertNotRegex(str(right[base]), NAMES_DAMAGE)
            for name, data in files_below(self.folder / base).items():
                if data and name != "identity" and not UNUSED.fullmatch(name):
                    kinds.setdefault(kind_of(name), []).append((base, name))
        outcomes, faults = Counter(), []
        for seed in range(FIRST, FIRST + COUNT):
            rng = random.Random(seed)
            base, name = rng.choice(kinds[sorted(kinds)[seed % len(kinds)]])
            self.put_back(base)
            how = self.damage(name, rng)
            outcome, found = self.try_damage(name, right[base])
            outcomes[outcome] += 1
            faults += [f"seed {seed}, {base}/{name} {how}: {fault}" for fault in found[:3]]
        print(f"{len(kinds)} kinds of files: {dict(outcomes)}")
        self.assertEqual(faults, [], "\n" + "\n".join(faults))


if __name__ == "__main__":
    unittest.main()
