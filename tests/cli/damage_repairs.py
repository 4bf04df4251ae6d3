"""What nexad does about a damaged file: it repairs it, reports it, and blames no node."""

import hashlib
import json
import os
import shutil
import subprocess
import unittest

import common
from agent_lab import OFFSITE_JOB, WITHOUT_SPOT_CHECKS, Agent, AgentTest
from daemon_lab import FOUR_NODES, NEXAD, DaemonTest, wait_until

DOSE = "name: dose\nscript: cp /input/dose out; echo read\ninputs: [dose]\ntime_limit: 1m\n"
EXACT = DOSE + "outputs: [out]\n"
CLOSE = DOSE + "outputs: [{path: out, comparator: 'absrel:rtol=1e-6'}]\n"
NODES = ("cpu-1", "cpu-2", "cpu-3", "cpu-4", "hpc-1")


def flip(path, text):
    """Flips a bit of the last occurrence of the text, in place."""
    data = path.read_bytes()
    at = data.rindex(text)
    path.chmod(path.stat().st_mode | 0o200)
    with path.open("r+b") as file:
        file.seek(at)
        file.write(bytes([data[at] ^ 1]))


def cached(state, content):
    digits = hashlib.sha256(content).hexdigest()
    return state / "cache" / digits[:2] / digits[2:]


class Damage(DaemonTest):
    cluster = FOUR_NODES.replace("fee: 0.025", "fee: 0.025, dispute_window: 1h")

    def setUp(self):
        super().setUp()
        common.need_sandbox()
        self.write("dose", "1200\n")
        self.start_daemon()

    def finished(self, text=EXACT):
        job = self.submit(text)
        self.assertEqual(self.wait_for([job]), {job: "accepted"})
        return job

    def drain(self, nodes, *words):
        for node in nodes:
            self.succeeds("node", "drain", node, *words)

    def storage(self, state):
        wait_until(lambda: self.health()["storage"]["state"] == state)
        return self.health()["storage"]

    def assert_nobody_is_blamed(self, job):
        replicas = self.document("job", "verdict", job)["replicas"]
        self.assertNotIn("invalid", [replica["state"] for replica in replicas])


class Inputs(Damage):
    def test_a_damaged_input_fails_its_job_and_submitting_again_heals_it(self):
        self.drain(NODES)
        job = self.submit(EXACT)
        flip(cached(self.state, b"1200\n"), b"2")
        self.drain(NODES, "--undo")
        self.assertEqual(self.wait_for([job]), {job: "failed"})
        self.assertRegex(self.nexa("job", "verdict", job).stdout, "input 'dose' is damaged")
        self.succeeds("job", "result", self.finished(), "--output", "again")
        self.assertEqual((self.folder / "again/out").read_text(), "1200\n")

    def test_an_input_that_was_damaged_after_its_job_is_uploaded_again(self):
        self.finished()
        flip(cached(self.state, b"1200\n"), b"2")
        self.finished()
        self.assertEqual(cached(self.state, b"1200\n").read_text(), "1200\n")

    def test_an_input_that_changes_while_the_job_runs_gives_no_result(self):
        gate = self.new_gate()
        job = self.submit(EXACT.replace("script: ", f"script: {gate}; "))
        gate.wait_for_replicas(2)
        flip(cached(self.state, b"1200\n"), b"2")
        gate.open()
        self.assertEqual(self.wait_for([job]), {job: "failed"})


class Results(Damage):
    def test_the_scrub_repairs_outputs_and_reports_a_log_until_it_is_purged(self):
        repaired, reported = self.finished(), self.finished()
        self.stop_daemon()
        flip(self.state / f"jobs/{repaired}/1/outputs/out", b"2")
        flip(self.state / f"jobs/{reported}/2/stdout", b"r")
        self.start_daemon()
        storage = self.storage("problem")
        self.assertIn(f"'stdout' of replica 2 of job {reported}", storage["found"])
        self.assertEqual(self.nexa("cluster", "health").returncode, 1)
        self.assertEqual((self.state / f"jobs/{repaired}/1/outputs/out").read_text(), "1200\n")
        self.fails(2, "job", "log", reported, "--replica", 2, says="is damaged")
        self.assertEqual(self.succeeds("job", "log", reported, "--replica", 1), "read\n")
        self.succeeds("job", "purge", reported)
        self.assertIn("repaired", self.storage("warning")["found"])

    def test_a_lost_directory_is_damage_and_no_missing_log(self):
        job = self.finished()
        shutil.rmtree(self.state / f"jobs/{job}/2")
        self.fails(2, "job", "log", job, "--replica", 2, says="is damaged or missing")
        self.assertIn(f"replica 2 of job {job}", self.storage("problem")["found"])

    def test_a_failed_job_that_lost_its_files_has_not_ended_without_any(self):
        jobs = [self.submit(EXACT.replace("echo read", end))
                for end in ("exit 3", "rm out; mkfifo out")]
        self.assertEqual(self.wait_for(jobs), dict.fromkeys(jobs, "failed"))
        for job in jobs:
            shutil.rmtree(self.state / f"jobs/{job}")
            self.fails(2, "job", "log", job, "--replica", 1, says="is damaged or missing")
            self.fails(2, "job", "result", job, "--replica", 1, "--output", "out", says="damaged")
        self.assertIn(f"of job {jobs[0]}", self.storage("problem")["found"])

    def test_a_damaged_input_counts_against_no_node_that_also_needs_software(self):
        self.write("apps/tool", "")
        self.write("cluster.yaml", self.cluster + f"software: ['{self.folder}/apps']\n")
        self.stop_daemon()
        self.start_daemon()
        job = self.finished(EXACT + f"software: ['{self.folder}/apps']\n")
        flip(cached(self.state, b"1200\n"), b"2")
        self.succeeds("dispute", "open", job)
        wait_until(lambda: self.document("dispute", "list")["disputes"][0]["state"] != "open")
        self.assertEqual({members["ending"] for word, members in self.facts()
                          if word == "replica_lost"}, {"aborted"})

    def test_a_result_that_is_damaged_before_its_examination_is_no_lie(self):
        gate = self.new_gate()
        job = self.submit(EXACT.replace("script: ", f"script: {gate}; "))
        gate.wait_for_replicas(2)
        gate.release(1)
        first, = wait_until(lambda: list(self.state.glob(f"jobs/{job}/*/checksums")))
        flip(first.with_name("outputs") / "out", b"2")
        gate.open()
        self.assertEqual(self.wait_for([job]), {job: "accepted"})
        self.assert_nobody_is_blamed(job)
        revealed = [members for word, members in self.facts() if word == "revealed"]
        self.assertEqual([one["blameless"] for one in revealed if "blameless" in one], [True])

    def test_a_dispute_compares_with_no_damaged_result(self):
        job = self.finished(CLOSE)
        for replica in (1, 2):
            flip(self.state / f"jobs/{job}/{replica}/outputs/out", b"2")
        self.succeeds("dispute", "open", job)
        self.assertIn("outputs of replica", self.storage("problem")["found"])
        wait_until(lambda: self.document("dispute", "list")["disputes"][0]["state"] != "open")
        self.assert_nobody_is_blamed(job)


class Records(Damage):
    def test_a_damaged_history_is_named_and_rebuilt_at_the_next_start(self):
        self.succeeds("submit", self.write("array.yaml", EXACT + "array: 0-19\n"), "--wait")
        self.stop_daemon()
        flip(self.state / "history.db", b"job/7\x28\xb5")
        self.start_daemon()
        for words in (["job", "result", "1_all", "--output", "never"], ["job", "show", 7]):
            self.fails(2, *words, says="history of jobs is damaged")
        self.assertIn("restart nexad", self.storage("problem")["help"])
        self.stop_daemon()
        self.start_daemon()
        self.succeeds("job", "result", "1_all", "--output", "all")
        self.assertEqual(len(list(self.folder.glob("all/*/out"))), 20)

    def test_an_event_log_that_has_lost_its_last_event_is_refused(self):
        self.succeeds("token", "create", "--scope", "read", "--socket", self.socket)
        self.kill_daemon()
        log = self.state / "facts.jsonl"
        log.write_text("".join(log.read_text().splitlines(keepends=True)[:-1]))
        with self.assertRaisesRegex(AssertionError, r"facts.jsonl:\d+: .*the file ends before"):
            self.start_daemon()

    def test_an_event_log_that_is_deleted_under_nexad_is_written_again(self):
        first = self.finished()
        (self.state / "facts.jsonl").unlink()
        second = self.finished()
        self.kill_daemon()
        self.start_daemon()
        (self.state / "facts.jsonl").unlink()
        self.stop_daemon()
        self.start_daemon()
        self.assertEqual(self.wait_for([first, second]), {first: "accepted", second: "accepted"})

    def test_work_outlasts_an_event_log_that_is_replaced_or_truncated_under_nexad(self):
        log, jobs = self.state / "facts.jsonl", [self.finished()]
        shutil.copy(log, self.folder / "copy")
        (self.folder / "copy").replace(log)
        jobs.append(self.finished())
        self.kill_daemon()
        self.start_daemon()
        (self.state / "snapshot").unlink(missing_ok=True)
        os.truncate(log, 3000)
        jobs.append(self.finished())
        wait_until(lambda: (self.state / "snapshot").exists())
        wait_until(lambda: "facts.jsonl" in json.dumps(self.health()["storage"]))
        self.kill_daemon()
        self.start_daemon()
        self.assertEqual(self.wait_for(jobs), dict.fromkeys(jobs, "accepted"))

    def test_the_files_of_another_job_are_damage(self):
        first, second = self.finished(), self.finished(EXACT.replace("echo read", "echo other"))
        self.stop_daemon()
        shutil.copytree(self.state / f"jobs/{second}", self.state / f"jobs/{first}",
                        dirs_exist_ok=True)
        self.start_daemon()
        self.fails(2, "job", "log", first, says="damaged")

    def test_a_directory_with_files_of_the_user_becomes_no_state_directory(self):
        mine = self.write("project/scratch/data.csv", "mine")
        (self.folder / "project").chmod(0o700)
        self.fails(2, "run", self.write("job.yaml", EXACT), "--state", "project", says="not empty")
        self.stop_daemon()
        self.state = self.folder / "project"
        with self.assertRaisesRegex(AssertionError, "scratch.* is not nexad's"):
            self.start_daemon()
        self.assertEqual([path for path in self.state.rglob("*") if path != mine.parent], [mine])

    def test_the_advice_for_a_truncated_ledger_and_a_damaged_key_works(self):
        job = self.finished()
        self.succeeds("job", "result", job, "--archive", "job.tar")  # which signs a checkpoint
        self.stop_daemon()
        ledger, key = self.state / "ledger.jsonl", self.state / "keys/coordinator.key"
        ledger.write_text("".join(ledger.read_text().splitlines(keepends=True)[:2]))
        key.write_text(key.read_text()[:-9])
        for damaged, advice in ((ledger, "move ledger.jsonl away"), (key, "move it away")):
            with self.assertRaisesRegex(AssertionError, advice):
                self.start_daemon("--replace-lost-keys")
            damaged.unlink()
        self.start_daemon("--replace-lost-keys")
        self.assertEqual(self.wait_for([job]), {job: "accepted"})

    def test_a_lost_ledger_is_damage_and_no_unknown_account(self):
        self.finished()
        (self.state / "ledger.jsonl").unlink()
        self.finished()
        self.fails(2, "credit", "statement", says="ledger is damaged or missing")

    def test_a_check_beside_purges_finds_no_damage(self):
        self.succeeds("submit", self.write("array.yaml", EXACT + "array: 0-19\n"), "--wait")
        for job in range(20, 10, -1):
            with subprocess.Popen([NEXAD, "--check", "--state", self.state], text=True,
                                  stdout=subprocess.PIPE, stderr=subprocess.STDOUT) as check:
                self.succeeds("job", "purge", job)
                self.assertIn("no damage found", check.stdout.read())

    def test_no_archive_takes_damage_and_a_backup_names_it(self):
        self.finished()
        self.succeeds("credit", "statement")  # which brings the ledger up to date
        for option, name, text in (("--archive-ledger", "ledger.jsonl", b"amt"),
                                   ("--archive-log", "facts.jsonl", b"job_asked")):
            flip(self.state / name, text)
            self.fails(2, "backup", option, "archive", "--socket", self.socket, says="damaged file")
            self.assertEqual(list(self.folder.glob("archive/*")), [])
        done = self.nexa("backup", "backup", "--socket", self.socket)
        self.assertNotEqual(done.returncode, 0)
        self.assertIn("has damaged files", done.stderr)
        self.assertTrue((self.folder / "backup/SHA256SUMS").exists())


class Agents(AgentTest):
    # After a spot check, a dispute would run nothing.
    cluster = AgentTest.cluster.replace(*WITHOUT_SPOT_CHECKS)

    def test_a_dispute_with_a_damaged_input_overturns_no_agent(self):
        common.need_sandbox()
        for name in ("one", "two"):
            Agent(self, name).start()
        self.write("dose", "1200\n")
        job = self.submit(json.dumps({**OFFSITE_JOB, "script": "cp /input/dose out.txt",
                                      "inputs": ["dose"], "redundancy": {"min_quorum": 2}}))
        self.assertEqual(self.wait_for([job]), {job: "accepted"})
        before = self.document("job", "verdict", job)
        flip(cached(self.state, b"1200\n"), b"2")
        self.succeeds("dispute", "open", job)
        wait_until(lambda: self.health()["storage"]["state"] == "problem")
        wait_until(lambda: self.document("dispute", "list")["disputes"][0]["state"] != "open")
        after = self.document("job", "verdict", job)
        self.assertEqual([replica["state"] for replica in after["replicas"][:2]], ["valid"] * 2)
        self.assertEqual(after["digest"], before["digest"])
        self.assertNotIn("error", [members["ending"] for word, members in self.facts()
                                   if word == "replica_lost"])
        done = subprocess.run([NEXAD, "--check", "--state", self.state], capture_output=True,
                              text=True, timeout=60, check=False)
        self.assertIn(f"the input 'dose' of job {job}", done.stderr)


if __name__ == "__main__":
    unittest.main()
