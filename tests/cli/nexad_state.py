"""The state directory: snapshots, `nexad --check`, lost keys, purging and retention."""

import hashlib
import shutil
import sqlite3
import subprocess
import time
import unittest
from contextlib import closing

from daemon_lab import FOUR_NODES, NEXAD, DaemonTest

JOB = """\
name: sort
command: [sh, -c, "echo sorting; sort /input/words.txt > out.txt"]
inputs: [words.txt]
outputs: [out.txt]
time_limit: 1m
"""
# Jobs are final a second after their verdict: the trusted node confirms each result.
SOON_FINAL = FOUR_NODES.replace("fee: 0.025", "fee: 0.025, dispute_window: 1s").replace(
    "trusted_tier: hpc", "trusted_tier: hpc, vest_results: 0")


class State(DaemonTest):
    def setUp(self):
        super().setUp()
        self.write("words.txt", "pear\napple\n")

    def finished_job(self, text=JOB):
        job = self.submit(text)
        self.assertEqual(self.wait_for([job]), {job: "accepted"})
        return job

    def restart(self):
        self.stop_daemon()
        self.start_daemon()

    def nexad(self, *words):
        return subprocess.run([NEXAD, "--state", self.state, "--socket", self.socket, "--cluster",
                               self.cluster_file, *words], capture_output=True, text=True,
                              timeout=60, check=False)

    def check(self, *damage):
        """Runs `nexad --check`, which must change nothing and name this damage."""
        def contents():
            # Links are not followed: the sandbox's mtab leads to this machine's mounts.
            return {path: (path.lstat().st_mtime_ns, path.readlink() if path.is_symlink()
                           else path.is_file() and path.read_bytes())
                    for path in self.state.rglob("*")}
        before = contents()
        done = self.nexad("--check")
        self.assertEqual(contents(), before)
        self.assertEqual(done.returncode, 1 if damage else 0, done.stdout + done.stderr)
        for text in damage:
            self.assertIn(text, done.stderr)
        return done.stdout

    def stored(self, pattern):
        return sorted(str(path.relative_to(self.state)) for path in self.state.glob(pattern))

    def wait_until_gone(self, pattern):
        end = time.monotonic() + 60
        while self.stored(pattern):
            self.assertLess(time.monotonic(), end, self.stored(pattern))
            time.sleep(0.05)


class StartUp(State):
    def test_a_socket_that_is_in_use_is_an_error_and_no_crash(self):
        self.start_daemon()
        self.state = self.folder / "other-state"
        done = self.nexad()
        self.assertGreater(done.returncode, 0, done.stderr)
        self.assertIn(str(self.socket), done.stderr)
        self.assertNotIn("Sanitizer", done.stderr)
        self.succeeds("node", "list")


class FinalJobs(State):
    cluster = SOON_FINAL

    def make_final(self, job):
        while self.document("job", "show", job)["money"]["pending"] != "0.000000":
            time.sleep(0.1)

    def test_a_job_that_has_left_the_memory_can_still_be_used(self):
        self.start_daemon()
        job = self.finished_job()
        self.make_final(job)
        questions = [("job", "show", job), ("job", "verdict", job), ("job", "result", job),
                     ("job", "log", job), ("queue", "--all"), ("credit", "statement"),
                     ("credit", "statement", "--account", f"escrow:{job}"),
                     ("credit", "balance", "--account", f"escrow:{job}")]
        before = [self.document(*words) for words in questions]
        self.stop_daemon()
        self.assertIn("snapshot: 0 live jobs, 0 later events\nhistory: 1 jobs", self.check())

        self.start_daemon()
        self.assertEqual([self.document(*words) for words in questions], before)
        self.succeeds("job", "result", job, "--archive", "result.tar")
        self.fails(1, "dispute", "open", job, says="its dispute window has closed")
        later = self.finished_job(
            f"name: later\ncommand: [cp, /input/earlier, copy.txt]\noutputs: [copy.txt]\n"
            f"after: [{job}]\ninputs: [{{name: earlier, from: 'job://{job}/out.txt'}}]\n"
            "time_limit: 1m\n")
        self.succeeds("job", "result", later, "--output", "later")
        self.assertEqual((self.folder / "later/copy.txt").read_text(), "apple\npear\n")

        self.assertEqual(self.document("job", "purge", job)["purged"],
                         [{"job": job, "deferred": []}])
        self.assertEqual(self.stored(f"jobs/{job}") + self.stored("cache/??/*"), [])
        self.kill_daemon()
        self.start_daemon()
        self.assertIn("purged", self.document("job", "show", job))
        self.stop_daemon()
        self.check_journals()
        self.check()

    def test_check_names_each_damaged_file_and_its_remedy_works(self):
        self.start_daemon()
        job = self.finished_job()
        self.make_final(job)
        verdict = self.document("job", "verdict", job)
        self.stop_daemon()

        def change(name, old, new):
            content = (self.state / name).read_bytes()
            self.assertIn(old, content)
            (self.state / name).write_bytes(content.replace(old, new, 1))

        def recovers():
            self.start_daemon()
            self.assertEqual(self.document("job", "verdict", job), verdict)
            self.stop_daemon()
            self.check()

        change("snapshot", b"test.example", b"best.example")
        self.check("snapshot: error: the checksum does not match", "next start")
        recovers()
        with closing(sqlite3.connect(self.state / "history.db")) as history:
            record, = history.execute("SELECT value FROM entries WHERE key = ?", [b"job/1"])
        change("history.db", record[0][50:66], bytes(16))
        self.check("history.db: error: the checksum of a page does not match", "next start")
        recovers()
        change("ledger.jsonl", b'"amt":"1', b'"amt":"2')
        self.check("ledger.jsonl:", "move ledger.jsonl away")
        self.assertEqual(self.nexad().returncode, 1)
        (self.state / "ledger.jsonl").unlink()
        recovers()

        (self.state / f"jobs/{job}/2/outputs/out.txt").unlink()
        self.check("replica 2 of job 1 are missing or changed")
        log = (self.state / "facts.jsonl").read_text()
        line = log[:log.index('"job_asked"')].count("\n") + 1
        change("facts.jsonl", b'"job_asked"', b'"job_axed"')
        self.check(f"facts.jsonl:{line}: error", "from a backup")


class Keys(State):
    def test_missing_keys_stop_the_start_until_they_are_replaced_on_purpose(self):
        self.start_daemon()
        job = self.finished_job()
        self.stop_daemon()
        shutil.rmtree(self.state / "keys")
        self.check("keys of this cluster are missing: coordinator.key, ledger.key, nodes/cpu-1.key")
        refused = self.nexad()
        self.assertEqual(refused.returncode, 1)
        self.assertIn("--replace-lost-keys", refused.stderr)
        self.assertEqual(self.stored("keys/**/*.key"), [])

        self.start_daemon("--replace-lost-keys")
        self.succeeds("job", "result", job, "--output", "old")
        self.succeeds("job", "result", self.finished_job(), "--archive", "new.tar")
        self.restart()


class Purging(State):
    cluster = FOUR_NODES.replace("fee: 0.025", "fee: 0.025, dispute_window: 1h")

    def test_a_purged_job_says_so_and_keeps_its_verdict_and_receipts(self):
        self.start_daemon()
        job = self.finished_job()
        verdict = self.document("job", "verdict", job)
        self.assertIn("inputs are kept until", self.succeeds("job", "purge", job))
        self.assertEqual(self.stored("jobs/*"), [])

        self.restart()
        for words in (["result"], ["result", "--archive", "a.tar"], ["result", "--replica", "1"],
                      ["log"]):
            self.fails(1, "job", *words, job, says=f"of job {job} were purged by")
        self.assertRegex(self.succeeds("job", "show", job), r"purged +outputs, logs, inputs")
        after = self.document("job", "verdict", job)
        self.assertTrue(after.pop("purged")["outputs"])
        self.assertEqual(after, verdict)
        keys = [word for replica in verdict["replicas"]
                for word in ("--key", self.document("node", "show", replica["node"])["key"])]
        self.write("out.txt", "apple\npear\n")
        done = self.nexa("attest", "verify", self.state / f"attestations/{job}.jsonl", *keys,
                         "--without-verdict", "--artifact", "out.txt")
        self.assertEqual(done.returncode, 3, done.stdout + done.stderr)

        # A dispute runs the job again, from the inputs that were kept for it.
        self.succeeds("dispute", "open", job)
        while self.document("dispute", "list")["disputes"][0]["state"] == "open":
            time.sleep(0.1)
        replicas = self.document("job", "verdict", job)["replicas"]
        self.assertEqual({replica["state"] for replica in replicas}, {"valid"})
        self.assertGreater(len(replicas), 2)
        self.stop_daemon()
        self.check_journals()
        self.check()

    def test_a_job_that_has_not_finished_is_not_purged(self):
        self.start_daemon()
        job = self.submit("name: long\ncommand: [sleep, '50']\noutputs: []\ntime_limit: 1m\n")
        self.fails(1, "job", "purge", job, says="has not finished")
        self.fails(2, "job", "purge", 99, says="job 99 not found")


class Retention(State):
    cluster = SOON_FINAL

    def limit(self, retention):
        self.stop_daemon()
        self.write("cluster.yaml", f"{self.cluster}retention: {retention}\n")
        self.start_daemon()

    def test_limits_delete_the_oldest_files_of_their_kind_alone(self):
        self.start_daemon()
        large = JOB.replace("> out.txt", "> out.txt; seq 20000 >> out.txt")  # 108 KiB, twice
        jobs = [self.finished_job(large) for _ in range(3)]
        self.limit("{outputs: {max_size: 300 KiB}}")
        self.wait_until_gone("jobs/[12]/*/outputs")
        self.fails(1, "job", "result", jobs[0], says="purged by the cluster's retention limits")
        self.assertEqual(self.succeeds("job", "log", jobs[0]), "sorting\n")
        self.succeeds("job", "result", jobs[2])
        self.assertEqual(len(self.stored("cache/??/*")), 1)

        time.sleep(1)  # the files must be older than max_age
        self.limit("{logs: {max_age: 1s}, inputs: {max_age: 1s}, outputs: {max_age: 30d}}")
        for pattern in ("jobs/[12]", "jobs/3/*/stdout", "cache/??/*"):
            self.wait_until_gone(pattern)
        self.succeeds("job", "result", jobs[2], "--archive", "result.tar")
        self.fails(1, "job", "log", jobs[2], says="the logs of job 3 were purged")

    def test_the_inputs_of_a_queued_job_are_kept(self):
        self.start_daemon()
        unused = hashlib.sha256(b"pear\napple\n").hexdigest()
        self.finished_job()
        for node in ("cpu-1", "cpu-2", "cpu-3", "cpu-4"):
            self.succeeds("node", "drain", node)
        self.write("words.txt", "b\na\n")
        job = self.submit(JOB)
        time.sleep(1)  # both inputs must be older than max_age
        self.limit("{inputs: {max_age: 1s}}")
        self.wait_until_gone(f"cache/{unused[:2]}/{unused[2:]}")
        for node in ("cpu-1", "cpu-2"):
            self.succeeds("node", "drain", node, "--undo")
        self.assertEqual(self.wait_for([job]), {job: "accepted"})

    def test_a_wrong_limit_is_a_located_error(self):
        for limit in ("{max_age: soon}", "{max_age: 0s}", "{max_size: 5 apples}", "{size: 1 GiB}"):
            self.write("cluster.yaml", f"{self.cluster}retention: {{outputs: {limit}}}\n")
            done = self.nexad()
            self.assertEqual(done.returncode, 2)
            self.assertIn("cluster.yaml:9:", done.stderr)


if __name__ == "__main__":
    unittest.main()
