"""What keeps the state directory small: packed jobs, expired records and the archived ledger."""

import json
import random
import os
import shutil
import sqlite3
import subprocess
import time
import unittest
from contextlib import closing

from api_lab import wait_until
from clock_lab import DAY, Clock
from daemon_lab import FOUR_NODES, NEXAD, DaemonTest

JOB = """\
name: sample
script: |
  echo working
  mkdir -p out/empty; echo 4.2 > out/value.txt; ln -s value.txt out/link
  printf '#!/bin/sh\\n' > out/run; chmod +x out/run
outputs: [{path: out, comparator: "absrel:rtol=1e-6"}]
time_limit: 1m
"""
PLAIN = 'name: plain\ncommand: [sh, -c, "echo 1 > out.txt"]\noutputs: [out.txt]\ntime_limit: 1m\n'
FINAL_AT_ONCE = FOUR_NODES.replace("trusted_tier: hpc", "trusted_tier: hpc, vest_results: 0")


@unittest.skipUnless(shutil.which("cc"), "there is no compiler for the library that moves a clock")
class Years(DaemonTest):
    cluster = FOUR_NODES.replace("fee: 0.025", "fee: 0.025, dispute_window: 20d")

    def setUp(self):
        super().setUp()
        self.clock, self.days = Clock(self.folder), 0
        self.environment = self.clock.environment
        self.start_daemon()

    def restart(self):
        self.stop_daemon()
        self.start_daemon()

    def pass_days(self, days):
        self.days += days
        self.clock.shift(self.days * DAY)
        wait_until(lambda: self.health()["clock"]["state"] == "warning")
        self.succeeds("cluster", "clock", "--confirm")

    def finished(self, text):
        job = self.submit(text)
        self.assertEqual(self.wait_for([job]), {job: "accepted"})
        return job

    def finished_array(self, tasks):
        self.succeeds("submit", self.write("array.yaml", f"{PLAIN}array: 1-{tasks}\n"), "--wait")

    def directories(self):
        return sorted(path.name for path in (self.state / "jobs").iterdir())

    def pack_all_but(self, *kept):
        self.pass_days(1)
        self.restart()
        wait_until(lambda: self.directories() == list(map(str, kept)))

    def check(self):
        return subprocess.run([NEXAD, "--check", "--state", self.state], capture_output=True,
                              text=True, timeout=120, check=False)

    def assert_sound(self):
        done = self.check()
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        return done.stdout


class Packing(Years):
    def test_a_packed_job_is_one_file_and_answers_as_before(self):
        job = self.finished(JOB)
        large = self.finished(PLAIN.replace("echo 1", "seq 300000"))
        questions = [("job", kind, job) for kind in ("show", "verdict", "result", "log")]
        questions.append(("credit", "balance", "--account", f"escrow:{job}"))
        before = [self.document(*words) for words in questions]
        self.pack_all_but(large)
        self.assertEqual([path.name for path in self.state.glob("packed/*/*")], [str(job)])
        self.assertEqual([self.document(*words) for words in questions], before)
        self.succeeds("job", "result", job, "--output", "result")
        self.assertEqual((self.folder / "result/out/link").read_text(), "4.2\n")
        self.assertTrue((self.folder / "result/out/run").stat().st_mode & 0o100)
        self.assertEqual(self.succeeds("job", "log", job, "--follow"), "working\n")
        self.succeeds("job", "result", job, "--archive", "result.tar")
        wait_until(lambda: not list(self.state.glob("scratch/*")))
        self.assertIn("results: 4 replicas", self.assert_sound())

    def test_a_packed_job_can_be_read_by_another_disputed_and_purged(self):
        job = self.finished(JOB)
        self.pack_all_but()
        later = self.finished(
            f"name: later\ncommand: [cp, /input/all/link, copy.txt]\noutputs: [copy.txt]\n"
            f"after: [{job}]\ninputs: [{{name: all, from: 'job://{job}/out'}}]\ntime_limit: 1m\n")
        self.pack_all_but()
        for disputed in (job, later):
            self.succeeds("dispute", "open", disputed)
            wait_until(lambda: all(one["state"] != "open"
                                   for one in self.document("dispute", "list")["disputes"]))
            states = [one["state"] for one in self.document("job", "verdict", disputed)["replicas"]]
            self.assertGreater(len(states), 2)
            self.assertEqual(set(states), {"valid"})
        self.pack_all_but()
        self.assert_sound()
        self.succeeds("job", "purge", later)
        self.assertEqual([path.name for path in self.state.glob("packed/*/*")], [str(job)])
        bundle = (self.state / f"attestations/{later}.jsonl").read_text()
        self.assertEqual(len(bundle.splitlines()), len(states))

    def test_a_kill_at_any_point_of_the_migration_loses_no_result(self):
        self.finished_array(40)
        self.stop_daemon()
        shutil.copytree(self.state / "jobs", self.folder / "jobs", symlinks=True)
        self.start_daemon()
        self.pass_days(1)
        self.stop_daemon()
        draw = random.Random(1)
        for _ in range(12):
            for name in ("jobs", "packed"):
                shutil.rmtree(self.state / name)
            shutil.copytree(self.folder / "jobs", self.state / "jobs", symlinks=True)
            self.start_daemon()
            time.sleep(draw.uniform(0, 0.1))  # the point of the kill
            self.kill_daemon()
            self.assertIn("results: 80 replicas", self.assert_sound())
        self.start_daemon()
        wait_until(lambda: not self.directories())
        self.assertIn("results: 80 replicas", self.assert_sound())

    def test_a_backup_has_the_packed_jobs(self):
        job = self.finished(JOB)
        self.pack_all_but()
        self.succeeds("backup", "backup", "--socket", self.socket)
        self.stop_daemon()
        shutil.rmtree(self.state)
        subprocess.run([NEXAD, "--restore", self.folder / "backup", "--state", self.state],
                       check=True, capture_output=True)
        self.start_daemon()
        self.succeeds("job", "result", job, "--output", "result")


class PagedJobs(Years):
    def test_a_damaged_record_stops_nexad_once_and_is_rebuilt(self):
        self.finished_array(20)
        job = 7  # on a page that a start does not read
        verdict = self.document("job", "verdict", job)
        self.stop_daemon()
        history = self.state / "history.db"
        history.write_bytes(history.read_bytes().replace(b"job/7\x28\xb5", b"job/7\x28\xb4"))
        self.start_daemon()
        self.nexa("credit", "balance", "--account", f"escrow:{job}")
        self.assertEqual(self.daemon.wait(60), 1)
        self.assertIn("the next start of nexad rebuilds this file", self.daemon_log())
        self.start_daemon()
        self.assertEqual(self.document("job", "verdict", job), verdict)
        self.stop_daemon()
        self.assert_sound()


class Records(Years):
    cluster = FINAL_AT_ONCE + "retention: {records: {max_age: 10d}}\n"

    def listed(self):
        return [row["job"] for row in self.document("queue", "--all", "--tasks")["jobs"]]

    def rows(self):
        with closing(sqlite3.connect(self.state / "lists.db")) as lists:
            return [row[0] for row in lists.execute("SELECT id FROM nexa_jobs")]

    def test_old_jobs_go_with_their_files_arrays_and_rows(self):
        self.finished_array(3)
        purged = self.finished(PLAIN)
        self.succeeds("job", "purge", purged)
        self.pass_days(6)
        young = self.finished(PLAIN)
        self.restart()
        self.assertEqual(sorted(self.listed()), [1, 2, 3, purged, young])
        self.pass_days(6)
        self.restart()
        wait_until(lambda: self.listed() == [young])
        wait_until(lambda: self.rows() == [young] and not self.directories())
        self.assertEqual([path.name for path in self.state.glob("packed/*/*")], [str(young)])
        self.assertEqual(list(self.state.glob("attestations/*")), [])
        self.fails(2, "job", "show", purged, says="retention limits delete the records")
        self.assertNotIn("1_", self.succeeds("queue", "--all"))
        self.kill_daemon()
        self.start_daemon()
        self.assertEqual(self.finished(PLAIN), young + 1)
        self.stop_daemon()
        self.assertIn("history: 2 jobs", self.assert_sound())

    def test_a_job_stays_while_a_waiting_one_reads_it_or_the_clock_is_in_doubt(self):
        read, other = self.finished(PLAIN), self.finished(PLAIN)
        for node in range(1, 5):
            self.succeeds("node", "drain", f"cpu-{node}")
        reader = self.submit(
            f"name: reader\ncommand: [cp, /input/one, copy.txt]\noutputs: [copy.txt]\n"
            f"after: [{read}]\ninputs: [{{name: one, from: 'job://{read}/out.txt'}}]\n"
            "time_limit: 1m\n")
        self.clock.shift(400 * DAY)
        self.restart()
        self.assertEqual(self.health()["clock"]["state"], "warning")
        self.assertEqual(sorted(self.listed()), [read, other, reader])
        self.succeeds("cluster", "clock", "--confirm")
        wait_until(lambda: sorted(self.listed()) == [read, reader])
        for node in (1, 2):
            self.succeeds("node", "drain", f"cpu-{node}", "--undo")
        self.assertEqual(self.wait_for([reader]), {reader: "accepted"})


class Recovery(Years):
    def test_retention_goes_by_verdicts_whatever_the_times_of_the_files(self):
        old = self.finished(PLAIN)
        self.pass_days(5)
        young = self.finished(PLAIN)
        self.stop_daemon()
        # As after a restore that copies the older job last.
        for job, days in ((young, self.days - 4), (old, self.days)):
            for path in (self.state / f"jobs/{job}", self.state / f"packed/0/{job}"):
                if path.exists():
                    os.utime(path, (time.time() + days * DAY,) * 2)
        self.write("cluster.yaml", self.cluster + "retention: {logs: {max_age: 3d}}\n")
        self.start_daemon()
        wait_until(lambda: "purged" in self.nexa("job", "log", old).stderr)
        self.succeeds("job", "log", young)

    def test_a_rebuilt_ledger_is_signed_at_once(self):
        job = self.finished(PLAIN)
        self.succeeds("job", "result", job, "--archive", "before.tar")
        self.stop_daemon()
        (self.state / "ledger.jsonl").unlink()
        self.start_daemon()
        self.succeeds("job", "result", self.finished(PLAIN), "--archive", "after.tar")

    def test_a_crash_while_the_log_is_archived_leaves_nothing_behind(self):
        self.finished(PLAIN)
        self.stop_daemon()
        log = self.state / "facts.jsonl"
        (self.state / "log").mkdir(exist_ok=True)
        os.link(log, self.state / f"log/facts-{len(log.read_bytes().splitlines()) - 1:012}.jsonl")
        self.start_daemon()
        for archive, warns in (("archive", False), ("archive", False), ("elsewhere", True)):
            self.finished(PLAIN)
            done = self.nexa("backup", "--archive-log", archive, "--socket", self.socket)
            self.assertEqual((done.returncode, "lacks the events" in done.stderr), (0, warns))
        self.assertEqual(list((self.state / "log").iterdir()), [])
        self.assert_sound()


class LedgerArchive(Years):
    def archive(self, *words):
        return json.loads(self.succeeds("backup", "--archive-ledger", "archive", "--json",
                                        "--socket", self.socket, *words))

    def test_old_entries_leave_the_state_and_still_verify(self):
        old = self.finished(PLAIN)
        self.assertEqual(self.archive()["dropped_ledger_entries"], 0)
        self.pass_days(15)
        young = self.finished(PLAIN)
        whole = self.document("credit", "statement")
        self.assertGreater(self.archive("--keep-ledger", "10d")["dropped_ledger_entries"], 10)
        for _ in ("at once", "after a crash"):
            part = self.document("credit", "statement")
            self.assertIn("archived_until", part)
            self.assertEqual({line["job"] for line in part["lines"]}, {young})
            self.assertEqual(part["closing"], whole["closing"])
            self.kill_daemon()
            self.start_daemon()
        for job in (old, young):
            self.succeeds("job", "result", job, "--archive", f"{job}.tar")
        self.fails(2, "ledger", "verify", self.state / "ledger.jsonl", says="have been archived")
        self.archive("backup", "--keep-ledger", "1s")
        key = self.succeeds("key", "show", self.state / "keys/ledger.key").strip()
        self.succeeds("ledger", "verify", "archive/ledger.jsonl", "--checkpoint",
                      "archive/checkpoint", "--key", key)
        self.fails(1, "backup", "--archive-ledger", "elsewhere", "--socket", self.socket,
                   says="lacks entries that were archived earlier")
        self.stop_daemon()
        self.assert_sound()
        (self.state / "snapshot").unlink()
        self.start_daemon()
        self.finished(PLAIN)


if __name__ == "__main__":
    unittest.main()
