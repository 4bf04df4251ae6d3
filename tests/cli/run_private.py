"""`nexa run` with a nexad of its own: what it leaves, what it shares, and how it ends."""

import base64
import hashlib
import json
import os
import shutil
import signal
import subprocess
import tarfile
import time
from pathlib import Path

import common
from common import SOURCES, CommandTest
from daemon_lab import Gate

JOB = """\
name: sum
time_limit: 60s
command: [sh, -c, 'sort /input/numbers.txt > sorted.txt; ln -s sorted.txt link; mkdir empty']
inputs: [numbers.txt]
outputs: [sorted.txt, link, empty]
"""
SLEEPER = """\
name: sleeper
time_limit: 60s
command: [sleep, '50']
outputs: []
"""
LIMIT_S = 20


class PrivateTest(CommandTest):
    def setUp(self):
        super().setUp()
        # No nexad of this machine, and none of the user's own books.
        self.saved = dict(common.ENVIRONMENT)
        self.addCleanup(common.ENVIRONMENT.update, self.saved)
        common.ENVIRONMENT.update(NEXA_SOCKET=str(self.folder / "none"),
                                  XDG_STATE_HOME=str(self.folder / "state"),
                                  XDG_RUNTIME_DIR=str(self.folder))
        self.private = self.folder / "state/nexapod/private"
        self.write("job.yaml", JOB)
        self.write("sleeper.yaml", SLEEPER)
        self.write("numbers.txt", "2\n1\n")

    def wait_for(self, what):
        deadline = time.monotonic() + LIMIT_S
        while not what():
            self.assertLess(time.monotonic(), deadline, self.daemons_of(self.folder))
            time.sleep(0.02)

    @staticmethod
    def daemons_of(folder):
        """The command lines of nexad, executors included, that name a folder."""
        found = []
        for process in Path("/proc").glob("[0-9]*"):
            try:
                words = (process / "cmdline").read_bytes().split(b"\0")
            except OSError:
                continue
            if words[0].endswith(b"nexad") and any(os.fsencode(folder) in word for word in words):
                found.append(b" ".join(words))
        return found

    def start_sleeper(self):
        process = self.start("run", "sleeper.yaml")
        self.addCleanup(process.communicate)
        self.addCleanup(process.terminate)
        jobs = self.private / "jobs"
        self.wait_for(lambda: jobs.is_dir() and any(jobs.rglob("lock")))
        return process


class Result(PrivateTest):
    def test_books_and_numbers_of_jobs_live_on_and_nothing_runs_on(self):
        first = self.document("run", "job.yaml")["jobs"][0]
        self.assertEqual((first["job"], first["outcome"]), (1, "accepted"))
        self.assertEqual((self.folder / "sum-1/sorted.txt").read_text(), "1\n2\n")
        self.assertEqual(os.readlink(self.folder / "sum-1/link"), "sorted.txt")
        self.assertTrue((self.folder / "sum-1/empty").is_dir())
        self.assertEqual(self.document("run", "job.yaml")["jobs"][0]["job"], 2)
        self.assertEqual(self.daemons_of(self.folder), [])
        self.assertEqual(self.private.stat().st_mode & 0o777, 0o700)

    def test_the_cluster_file_is_the_one_of_the_founding(self):
        """A nexapod that comes with another file later goes on with what is there."""
        self.document("run", "job.yaml")
        kept = self.private / "cluster.yaml"
        default = Path(os.environ["SOURCE_DIR"], "configs/local.yaml").read_text()
        self.assertEqual(kept.read_text(), default)
        other = self.folder / "other"
        other.mkdir(mode=0o700)
        (other / "cluster.yaml").write_text(default.replace("welcome: 1000", "welcome: 77"))
        job = self.document("run", "job.yaml", "--state", other, "--output", "by-others")["jobs"]
        self.assertEqual(job[0]["outcome"], "accepted")
        self.assertIn("welcome: 77", (other / "facts.jsonl").read_text())

    def test_an_archive_that_other_programs_check(self):
        job = self.document("run", "job.yaml", "--archive", "sum.tar")["jobs"][0]
        with tarfile.open(self.folder / "sum.tar") as archive:
            for member in archive.getmembers():
                self.write("open/" + member.name, archive.extractfile(member).read())
        extras = self.folder / "open/1.evidence"
        keys = ["--key", extras / "nodes.vkeys", "--verifier", extras / "coordinator.vkey"]
        text = self.succeeds("attest", "verify", "--archive", "sum.tar", *keys, "--quorum", 2)
        self.assertIn("verified: 2 nodes for the canonical result 1.", text)
        self.assertIn("archive signed: file:1.tar", text)
        self.assertEqual(hashlib.sha256((extras / "contract.json").read_bytes()).hexdigest(),
                         job["verdict"]["contract"])
        self.assertTrue(list((extras / "receipts").glob("*.tlog-proof")))
        self.run_foreign("sha256sum", "--strict", "--check", "SHA256SUMS", cwd="open")
        self.check_with_openssl(extras / "coordinator.vkey")
        # A changed byte is found.
        (self.folder / "open/sorted.txt").write_text("1\n3\n")
        done = self.nexa("attest", "verify", "--archive", "open", *keys)
        self.assertEqual(done.returncode, 1)
        self.assertIn("sorted.txt", done.stdout)

    def run_foreign(self, *words, cwd="."):
        done = subprocess.run([*map(str, words)], cwd=self.folder / cwd, capture_output=True,
                              text=True, check=False)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)

    def check_with_openssl(self, key):
        """The verdict's signature, without any code of ours."""
        bundle = (self.folder / "open/1.intoto.jsonl").read_text().splitlines()
        verdict = json.loads(bundle[-1])
        payload = base64.b64decode(verdict["payload"])
        kind = verdict["payloadType"].encode()
        self.write("signed", b"DSSEv1 %d %s %d %s" % (len(kind), kind, len(payload), payload))
        self.write("signature", base64.b64decode(verdict["signatures"][0]["sig"]))
        self.write("key.pem", self.succeeds("key", "show", key.read_text().strip(), "--as", "pem"))
        if shutil.which("openssl"):
            self.run_foreign("openssl", "pkeyutl", "-verify", "-pubin", "-inkey", "key.pem",
                             "-rawin", "-in", "signed", "-sigfile", "signature")
        if shutil.which("minisign"):
            raw = base64.b64decode(key.read_text().strip().split("+", 2)[2])[1:]
            key_id = hashlib.sha256(raw).digest()[:8]
            self.run_foreign("minisign", "-Vm", "sum.tar", "-P",
                             base64.b64encode(b"Ed" + key_id + raw).decode())

    def test_a_node_that_lies_is_outvoted(self):
        job = self.document("run", "job.yaml", "--cluster", SOURCES / "configs/local-liar.yaml",
                            "--state", "liars")["jobs"][0]
        self.assertEqual(job["outcome"], "accepted")
        states = [replica["state"] for replica in job["verdict"]["replicas"]]
        self.assertIn("invalid", states)
        self.assertEqual((self.folder / "sum-1/sorted.txt").read_text(), "1\n2\n")

    def test_a_job_without_one_answer_fails_and_no_node_is_to_blame(self):
        self.write("now.yaml", "name: now\noutputs: [out.txt]\nscript: date +%N > out.txt\n")
        done = self.nexa("run", "now.yaml")
        self.assertEqual(done.returncode, 1, done.stderr)
        self.assertIn("a comparator can say which differences do not matter", done.stdout)
        self.assertNotIn("invalid", done.stdout)
        self.assertEqual(self.document("run", "job.yaml")["jobs"][0]["outcome"], "accepted")


class Afterwards(PrivateTest):
    """What other commands find when a run is over."""

    def setUp(self):
        super().setUp()
        common.ENVIRONMENT["NEXA_SOCKET"] = ""

    def test_all_evidence_is_there_and_nothing_runs_on(self):
        self.fails(5, "queue", says="cannot connect to nexad")
        self.assertFalse(self.private.exists(), "asking founds nothing")
        self.write("job.yaml", JOB.replace("[sh, -c, '", "[sh, -c, 'echo said; "))
        self.document("run", "job.yaml")
        done = self.nexa("job", "log", 1)
        self.assertEqual((done.returncode, done.stdout), (0, "said\n"), done.stderr)
        self.assertIn(f"using the state of 'nexa run' in {self.private}\n", done.stderr)
        self.assertIn("job 1: accepted", self.succeeds("job", "verdict", 1))
        self.assertEqual(self.document("queue", "--all")["jobs"][0]["name"], "sum")
        self.succeeds("job", "result", 1, "--output", "again")
        self.assertEqual((self.folder / "again/sorted.txt").read_text(), "1\n2\n")
        for words in (["job", "show", 1], ["explain", 1], ["credit", "statement"],
                      ["dispute", "list"], ["node", "show", "cpu-1"]):
            self.assertNotEqual(self.succeeds(*words), "")
        # A trusted node's check may go on for a moment.
        self.wait_for(lambda: not self.daemons_of(self.folder))
        self.assertEqual(self.document("run", "job.yaml")["jobs"][0]["job"], 2)

    def test_what_was_named_is_not_replaced_and_jobs_are_not_left_to_it(self):
        self.document("run", "job.yaml")
        self.fails(5, "submit", "job.yaml",
                   says=["cannot connect to nexad", "'nexa run' works without a running nexad"])
        self.fails(5, "queue", "--socket", "none", says="cannot connect to nexad")
        common.ENVIRONMENT["NEXA_SOCKET"] = "none"
        self.fails(5, "queue", says="cannot connect to nexad")

    def test_a_folder_that_was_named_keeps_its_cluster(self):
        liars = ["--cluster", SOURCES / "configs/local-liar.yaml"]
        self.document("run", "job.yaml", *liars, "--state", "liars")
        self.assertIn("mallory", self.succeeds("node", "list", "--state", "liars"))
        # Job 2 was the liar's control job.
        self.assertEqual(self.document("run", "job.yaml", "--state", "liars")["jobs"][0]["job"], 3)
        self.fails(2, "queue", "--state", "nowhere", says="no 'nexa run' state found in 'nowhere'")
        self.assertFalse((self.folder / "nowhere").exists())

    def test_each_cluster_file_has_a_folder_of_its_own(self):
        self.document("run", "job.yaml")
        liars = ["--cluster", SOURCES / "configs/local-liar.yaml"]
        for number in (1, 3):  # 2 is the liar's control job
            done = self.nexa("run", "job.yaml", "--json", *liars)
            self.assertEqual(done.returncode, 0, done.stderr)
            self.assertEqual(json.loads(done.stdout)["jobs"][0]["job"], number)
        [state] = self.private.parent.glob("private-local-liar-*")
        self.assertIn(f"is kept in {state}; ", done.stderr)
        self.assertIn("job 3: accepted", self.succeeds("job", "verdict", 3, "--state", state))
        self.assertEqual(self.document("run", "job.yaml")["jobs"][0]["job"], 2)

    def test_a_run_that_goes_on_answers_itself(self):
        self.start_sleeper()
        self.assertEqual(self.document("queue")["jobs"][0]["name"], "sleeper")

    def test_several_commands_at_a_time_take_turns(self):
        self.document("run", "job.yaml")
        for process in [self.start("job", "verdict", 1) for _ in range(4)]:
            out, err = process.communicate(timeout=60)
            self.assertEqual(process.returncode, 0, err)
            self.assertIn("job 1: accepted", out)
        # Nor does a question send a run to another folder.
        question = self.start("job", "verdict", 1)
        self.assertEqual(self.document("run", "job.yaml")["jobs"][0]["job"], 2)
        question.communicate(timeout=60)


class Impossible(PrivateTest):
    def test_what_can_never_run_says_where_the_file_asks_for_it(self):
        self.write("job.yaml", JOB + "resources:\n  cores: 4000\n")
        self.fails(3, "run", "job.yaml", says=["job.yaml:7:3: error:", "cores: 4000"])
        self.write("job.yaml", JOB + "tier: gpuu\n")
        self.assertIn("job.yaml:6:7: error:", self.nexa("run", "job.yaml").stderr)
        self.write("job.yaml", JOB + "price: {max: 0.000001}\n")
        self.fails(4, "run", "job.yaml", says="job.yaml:6:9: error:")

    def test_a_cluster_file_that_is_wrong_is_quoted(self):
        self.write("cluster.yaml", "name: nowhere\nnodse: []\n")
        self.fails(2, "run", "job.yaml", "--cluster", "cluster.yaml",
                   says=["nexad failed to start", "cluster.yaml:1:1", "nexad.log"])

    def test_a_home_that_cannot_hold_the_state_is_an_error(self):
        common.ENVIRONMENT["XDG_STATE_HOME"] = str(self.folder / "numbers.txt")
        self.fails(2, "run", "job.yaml", says=["numbers.txt", "--state"])


class Shared(PrivateTest):
    """Several runs at a time."""

    def start_gated(self, name):
        """A run whose two replicas wait at a gate."""
        if not self.private.exists():
            # No replica may wait for a node that was drawn for it and is held at another gate.
            self.private.mkdir(mode=0o700, parents=True)
            (self.private / "cluster.yaml").write_text(
                (SOURCES / "configs/local.yaml").read_text().replace(
                    "\nvalidation:\n", "\nvalidation:\n  partner_wait: 0s\n"))
        gate = Gate()
        self.addCleanup(gate.release)
        self.addCleanup(gate.close)
        self.write(f"{name}.yaml", json.dumps(
            {"name": name, "script": f"{gate}; echo {name} > out", "outputs": ["out"]}))
        process = self.start("run", f"{name}.yaml", "--output", name, "--json")
        self.addCleanup(process.communicate)
        self.addCleanup(process.kill)
        gate.wait_for_replicas(2)
        return process, gate

    def finish(self, process, gate):
        """Returns the ID of its job."""
        gate.open()
        out, err = process.communicate(timeout=120)
        self.assertEqual(process.returncode, 0, out + err)
        return json.loads(out)["jobs"][0]["job"]

    def test_an_id_means_one_job_and_nexad_outlives_the_run_that_started_it(self):
        first, second = self.start_gated("first"), self.start_gated("second")
        self.assertEqual([self.finish(*first), self.finish(*second)], [1, 2])
        self.assertEqual(self.daemons_of(self.folder), [])
        self.write("copy.yaml", "name: copy\ninputs: ['job://2/out']\nafter: [2]\n"
                                "script: cp /input/out got\noutputs: [got]\n")
        self.succeeds("run", "copy.yaml", "--output", "copy")
        self.assertEqual((self.folder / "copy/got").read_text(), "second\n")

    def test_runs_that_start_at_once_get_different_ids(self):
        runs = [self.start("run", "job.yaml", "--json") for _ in range(5)]
        said = [run.communicate(timeout=120) for run in runs]
        self.assertEqual([run.returncode for run in runs], [0] * 5, said)
        self.assertEqual(sorted(json.loads(out)["jobs"][0]["job"] for out, _ in said),
                         [1, 2, 3, 4, 5])
        self.assertEqual(self.daemons_of(self.folder), [])

    def test_an_interrupt_cancels_only_the_job_of_its_run(self):
        (first, _), second = self.start_gated("first"), self.start_gated("second")
        first.send_signal(signal.SIGINT)
        self.assertEqual(first.wait(LIMIT_S), 130)
        self.assertEqual(self.finish(*second), 2)
        jobs = self.document("queue", "--all", "--state", self.private)["jobs"]
        self.assertEqual([job["state"] for job in jobs], ["cancelled", "accepted"])

    def test_the_others_go_on_when_the_first_is_killed(self):
        (first, gate), second = self.start_gated("first"), self.start_gated("second")
        first.kill()
        first.wait(LIMIT_S)
        self.assertEqual(self.finish(*second), 2)
        gate.open()
        self.wait_for(lambda: not self.daemons_of(self.folder))

    def test_a_larger_job_gets_nodes_beside_those_in_use(self):
        if os.sysconf("SC_PHYS_PAGES") * os.sysconf("SC_PAGESIZE") < 6 << 30:
            self.skipTest("this machine is no larger than the standard nodes")
        first = self.start_gated("first")
        self.write("job.yaml", JOB + "resources: {memory: 4200 MiB}\n")
        job = self.document("run", "job.yaml", "--state", self.private)["jobs"][0]
        self.assertEqual((job["job"], job["outcome"]), (2, "accepted"))
        self.assertEqual(self.finish(*first), 1)

    def test_a_run_with_another_cluster_file_does_not_get_the_running_cluster(self):
        first = self.start_gated("first")
        self.fails(1, "run", "job.yaml", "--state", self.private, "--cluster",
                   SOURCES / "configs/local-liar.yaml", says="another version of the cluster file")
        self.assertEqual(self.finish(*first), 1)


class Ends(PrivateTest):
    def test_interrupted_it_cancels_and_stops_everything(self):
        process = self.start_sleeper()
        process.send_signal(signal.SIGINT)
        self.assertEqual(process.wait(LIMIT_S), 130)
        self.assertIn("1 of 1 job cancelled", process.stderr.read())
        self.wait_for(lambda: not self.daemons_of(self.folder))

    def test_killed_it_leaves_no_daemon_and_the_next_run_goes_on(self):
        process = self.start_sleeper()
        process.kill()
        process.wait(LIMIT_S)
        # Its replicas outlive it. It closes its socket a moment before its books.
        self.wait_for(lambda: not any(b" --private " in words
                                      for words in self.daemons_of(self.folder)))
        job = self.document("run", "job.yaml")["jobs"][0]
        self.assertEqual((job["job"], job["outcome"]), (2, "accepted"))


if __name__ == "__main__":
    common.main()
