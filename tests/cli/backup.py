"""`nexa backup`, `nexad --restore`, and archiving the event log."""

import json
import os
import shutil
import signal
import subprocess
import threading
import time
import unittest

from agent_lab import OFFSITE_JOB, Agent, AgentTest
from api_lab import JOB, ApiTest, wait_until
from daemon_lab import NEXAD


class Backups:
    def back_up(self, *words):
        return self.document("backup", *words, "--socket", self.socket)

    def nexad(self, *words):
        return self.nexad_on(self.state, *words)

    def nexad_on(self, state, *words):
        return subprocess.run([NEXAD, "--state", state, *words], cwd=self.folder, text=True,
                              capture_output=True, timeout=120, check=False)

    def lose_state(self):
        self.kill_daemon()
        self.state.rename(self.folder / f"lost-{self.daemon.pid}")

    def roll_back(self, copy):
        """As a snapshot of the file system does it: the event log keeps its inode."""
        self.kill_daemon()
        kept = (self.state / "facts.jsonl", self.state / "identity")
        for path in self.state.iterdir():
            if path not in kept:
                shutil.rmtree(path) if path.is_dir() else path.unlink()
        shutil.copytree(self.folder / copy, self.state, dirs_exist_ok=True)
        self.start_daemon()

    def copy_state(self, name):
        self.stop_daemon()
        shutil.copytree(self.state, self.folder / name)
        self.start_daemon()

    def confirm(self):
        self.succeeds("cluster", "restore", "--confirm")

    def restore(self, backup, confirms=True):
        done = self.nexad("--restore", backup)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        self.assertIn("no damage found", done.stdout)
        self.start_daemon()
        if confirms:
            self.confirm()
        return done.stdout

    def run_job(self, client, job=JOB):
        number = client.submit(job)[0]
        self.assertEqual(client.wait(number)["outcome"], "accepted")
        return number


class Restore(Backups, ApiTest):
    def test_backups_under_load_hold_all_that_was_acknowledged(self):
        client, jobs, ended = self.client("alice"), [], threading.Event()

        def load():
            while not ended.wait(0.03):
                jobs.extend(client.submit(JOB))
                self.http("GET", "/ledger/checkpoint", token)

        token = self.admin_token()
        thread = threading.Thread(target=load)
        thread.start()
        self.addCleanup(thread.join)
        self.addCleanup(ended.set)
        known = {}
        for name, options in (("first", []), ("second", ["--archive-log", "archive"]),
                              ("third", [])):
            wait_until(lambda: len(jobs) > 8 * (len(known) + 1))
            known[name] = list(jobs)
            self.back_up(name, *options)
        ended.set()
        thread.join()
        for name, numbers in known.items():
            self.lose_state()
            self.restore(name)
            self.assertEqual(set(self.wait_for(numbers).values()), {"accepted"})
            self.succeeds("job", "result", numbers[0], "--output", f"{name}-result")
            self.assertEqual(self.http("GET", "/ledger/checkpoint", token).status, 200)

    def test_job_ids_are_not_reused_and_lists_cross_the_gap(self):
        client = self.client("alice")
        kept = self.run_job(client)
        self.back_up("backup")
        lost = self.run_job(client)
        self.lose_state()
        self.restore("backup")
        later = self.run_job(client)
        self.assertGreater(later, lost + 10_000)
        self.fails(2, "job", "show", lost, says="not found")
        for _ in ("live", "final"):
            self.assertEqual([job["job"] for job in client.jobs(all=True, limit=1)], [kept, later])
            self.assertEqual([job["job"] for job in client.jobs(all=True, newest_first=True)],
                             [later, kept])
            self.restart_daemon()
        self.assertLess(self.run_job(client), later + 10, "a restart is no restore")
        self.stop_daemon()
        self.check_journals()

    def test_no_id_is_reused_when_one_backup_is_restored_again_and_again(self):
        client = self.client("alice")
        self.back_up("backup")
        jobs, gate = [self.run_job(client)], self.new_gate()
        for name in ("state", "state", "elsewhere"):
            self.lose_state()
            self.state = self.folder / name
            self.restore("backup")
            jobs += client.submit({**JOB, "array": {"values": {"N": list(range(200))}},
                                   "after": client.submit({**JOB, "script": f"{gate}"})})
        self.assertEqual(jobs, sorted(set(jobs)))

    def test_a_rollback_in_place_is_a_restore(self):
        client = self.client("alice")
        self.copy_state("copy")
        lost = self.run_job(client)
        self.roll_back("copy")
        self.assertEqual(self.health()["restore"]["state"], "problem")
        self.confirm()
        self.assertGreater(self.run_job(client), lost)

    def test_a_trial_restore_beside_the_state_does_not_disturb_it(self):
        client = self.client("alice")
        self.back_up("backup")
        self.stop_daemon()
        original, self.state = self.state, self.folder / "trial"
        self.restore("backup")
        self.stop_daemon()
        self.state = original
        self.start_daemon()
        self.assertEqual(self.run_job(client), 1)

    def test_a_revoked_token_does_not_come_back(self):
        def restore():
            self.lose_state()
            self.restore("copy", confirms=False)

        for go_back in (lambda: self.roll_back("copy"), restore):
            good, bad = self.token("alice", "submit"), self.token("mallory", "submit")
            shutil.rmtree(self.folder / "copy", ignore_errors=True)
            self.copy_state("copy")
            self.succeeds("token", "revoke", bad, "--socket", self.socket)
            go_back()
            for _ in ("at once", "from the snapshot"):
                for token in (good, bad):
                    self.refuses(401, "suspended", "GET", "/jobs", token)
                self.assertIn("suspended since a restore", self.health()["restore"]["found"])
                self.restart_daemon()
            self.assertEqual(self.http("GET", "/jobs", self.token("new", "read")).status, 200)
            self.succeeds("token", "revoke", bad, "--socket", self.socket)
            self.confirm()
            self.assertEqual(self.http("GET", "/jobs", good).status, 200)
            self.refuses(401, "revoked", "GET", "/jobs", bad)
            self.assertEqual(self.health()["restore"]["state"], "ok")
        self.stop_daemon()
        self.check_journals()

    def test_the_operator_is_told_what_to_review(self):
        token = self.token("mallory", "submit")
        self.succeeds("node", "drain", "cpu-2")
        self.back_up("backup")
        self.succeeds("token", "revoke", token, "--socket", self.socket)
        self.lose_state()
        said = self.restore("backup")
        self.assertRegex(said, rf"Revoke again .*\n  {token.split('_')[1]} of mallory, scope sub")
        self.assertRegex(said, r"take replicas.*\n  cpu-1\n  cpu-3\n")
        self.assertRegex(said, r"drained or quarantined.*\n  cpu-2\n")
        self.assertIn("of mallory", self.daemon_log())

    def test_nothing_is_overwritten(self):
        self.write("taken/file", "mine")
        for place, says in (("taken", "is not empty"), ("taken/file", "is not empty"),
                            (self.state / "inside", "lies in the state directory")):
            done = self.nexa("backup", place, "--socket", self.socket)
            self.assertIn(says, done.stderr)
            self.assertNotEqual(done.returncode, 0)
        self.assertEqual((self.folder / "taken/file").read_text(), "mine")
        self.back_up("backup")
        self.assertEqual((self.folder / "backup").stat().st_mode & 0o777, 0o700)
        self.assertIn("is not empty", self.nexad("--restore", "backup").stderr)
        self.lose_state()
        self.assertIn("no complete backup", self.nexad("--restore", "taken").stderr)
        self.assertFalse(self.state.exists())

    def test_directories_that_are_links_to_another_disk_are_copied(self):
        self.stop_daemon()
        disk = self.folder / "disk"
        disk.mkdir()
        for name in ("jobs", "cache", "keys"):
            (self.state / name).symlink_to((self.state / name).rename(disk / name))
        self.start_daemon()
        job = self.run_job(self.client("alice"))
        self.assertIn("linked from it",
                      self.nexa("backup", disk / "jobs/backup", "--socket", self.socket).stderr)
        self.back_up("backup")
        self.lose_state()
        shutil.rmtree(disk)
        self.restore("backup")
        self.succeeds("job", "result", job, "--output", "result")

    def test_any_damage_of_a_backup_is_found_before_it_is_restored(self):
        self.run_job(self.client("alice"))
        (self.state / "cache/odd\\name\n").write_text("text")
        self.back_up("backup")
        self.lose_state()
        backup = self.folder / "backup"
        subprocess.run(["sha256sum", "--check", "--quiet", "SHA256SUMS"], cwd=backup, check=True)
        for file in (path for path in backup.rglob("*") if path.is_file()):
            saved = file.rename(self.folder / "saved")
            for content in (None, saved.read_bytes()[:-20] + b"x"):
                if content and file.name != "identity":
                    file.write_bytes(content)
                with self.subTest(file=file, is_missing=not content):
                    self.assertNotEqual(self.nexad("--restore", "backup").returncode, 0)
                    self.assertFalse(self.state.exists())
            saved.rename(file)
        self.assertIn("have their checksums", self.nexad_on(backup, "--check").stdout)
        (backup / "ledger.jsonl").unlink()
        self.assertIn("ledger.jsonl: error: the file is", self.nexad_on(backup, "--check").stderr)
        for name in ("SHA256SUMS", "identity"):
            (backup / name).unlink()
        self.restore("backup")

    def test_pruning_old_files_spares_a_new_backup(self):
        self.run_job(self.client("alice"))
        for file in (self.state / "keys").rglob("*"):
            os.utime(file, (0, 0))
        self.back_up("backup")
        self.assertGreater(min(path.stat().st_mtime for path in self.folder.glob("backup/**/*")),
                           time.time() - 3600)


class Archive(Backups, ApiTest):
    def archive_twice(self):
        client = self.client("alice")
        jobs = []
        for _ in range(2):
            jobs.append(self.run_job(client))
            self.assertEqual(self.back_up("--archive-log", "archive")["archived_files"], 1)
        return client, jobs

    def put_archive_back(self):
        for file in (self.folder / "archive").iterdir():
            (self.state / "log" / file.name).symlink_to(file)

    def test_the_log_leaves_the_state_directory_and_everything_stays(self):
        client, jobs = self.archive_twice()
        header, *events = (self.state / "facts.jsonl").read_text().splitlines()
        self.assertEqual(json.loads(header)["schema"], "nexa.facts/4")
        self.assertLess(len(events), 5)
        self.assertEqual(list((self.state / "log").iterdir()), [])
        self.kill_daemon()
        self.assertIn("are archived, and were not checked", self.nexad("--check").stdout)
        self.start_daemon()
        self.assertEqual(set(self.wait_for(jobs).values()), {"accepted"})
        self.assertLess(self.run_job(client), jobs[-1] + 10)
        self.stop_daemon()
        self.assertIn("have been archived", self.nexa("replay", self.state / "facts.jsonl").stderr)
        self.put_archive_back()
        self.assertRegex(self.succeeds("replay", self.state / "facts.jsonl"), "^identical")
        self.assertRegex(self.nexad("--check").stdout, "(?s)identically\n.*no damage")

    def test_a_damaged_snapshot_is_rebuilt_from_the_archive(self):
        _, jobs = self.archive_twice()
        self.stop_daemon()
        (self.state / "snapshot").write_text("damaged\n")
        done = self.nexad("--cluster", self.cluster_file, "--socket", self.socket)
        self.assertRegex(done.stderr, r"log/facts-\d+.jsonl: error: the first \d+ events have been")
        self.put_archive_back()
        self.start_daemon()
        self.assertEqual(set(self.wait_for(jobs).values()), {"accepted"})

    def test_an_archive_that_is_linked_as_the_log_directory_is_not_emptied(self):
        self.archive_twice()
        before = set((self.folder / "archive").iterdir())
        (self.state / "log").rmdir()
        (self.state / "log").symlink_to(self.folder / "archive")
        done = self.nexa("backup", "--archive-log", "archive", "--socket", self.socket)
        self.assertIn("linked from it", done.stderr)
        self.assertLessEqual(before, set((self.folder / "archive").iterdir()))

    def test_a_gap_in_the_archive_is_reported(self):
        self.archive_twice()
        self.put_archive_back()
        max((self.state / "log").iterdir()).unlink()
        self.assertIn("this segment of the event log is missing", self.nexad("--check").stderr)

    def test_an_archive_that_cannot_be_written_loses_nothing(self):
        self.run_job(self.client("alice"))
        self.write("file", "")
        self.assertNotEqual(
            self.nexa("backup", "--archive-log", "file/log", "--socket", self.socket).returncode, 0)
        self.assertEqual(self.back_up("--archive-log", "archive")["archived_files"], 2)


class Agents(Backups, AgentTest):
    def lose_a_running_job(self, restore):
        """Both agents hold its replicas when a job with the same or another ID arrives."""
        agents = [Agent(self, name).start() for name in ("ana", "ben")]
        client = self.client("alice")
        self.stop_daemon()
        shutil.copytree(self.state, self.folder / "copy")
        self.start_daemon()
        gate = self.new_gate()
        client.submit({**OFFSITE_JOB, "script": f"{gate}; echo lost > out.txt"})
        wait_until(lambda: all(agent.executors() for agent in agents))
        for agent in agents:
            agent.process.send_signal(signal.SIGSTOP)
        gate.open()
        self.lose_state()
        restore()
        job = client.submit({**OFFSITE_JOB, "script": "echo new > out.txt"})[0]
        wait_until(lambda: not any(agent.executors() for agent in agents))
        for agent in agents:
            agent.process.send_signal(signal.SIGCONT)
        self.assertNotIn("invalid", self.accepted(client, job).values())
        self.assertEqual(client.download(job, self.folder / "got")[0].read_text(), "new\n")
        self.assertEqual([self.node(agent.name)["state"] for agent in agents], ["up", "up"])
        return job

    def test_agents_drop_the_replicas_of_lost_jobs(self):
        self.assertGreater(self.lose_a_running_job(lambda: self.restore("copy")), 10_000)

    def test_also_if_nexad_cannot_notice_the_restore(self):
        def roll_back():
            (self.folder / "copy").rename(self.state)
            (self.state / "identity").unlink()
            shutil.rmtree(self.folder / "nexad-marks")
            self.start_daemon()

        self.assertEqual(self.lose_a_running_job(roll_back), 1)

    def test_a_revoked_agent_does_not_come_back(self):
        agents = {name: Agent(self, name).start() for name in ("ana", "ben", "eve")}
        self.back_up("backup")
        agents["eve"].kill()
        self.succeeds("node", "revoke", "eve")
        self.lose_state()
        self.assertRegex(self.restore("backup", confirms=False),
                         r"agents are suspended.*\n  ana of ana\n  ben of ben\n  eve of eve\n")
        agents["eve"].start(state=None)
        client = self.client("alice")
        job = client.submit(OFFSITE_JOB)[0]
        wait_until(lambda: all("suspended" in agent.log() for agent in agents.values()))
        self.assertEqual(self.replicas(client, job), {})
        self.assertIn("3 agents are suspended", self.health()["restore"]["found"])
        self.succeeds("node", "revoke", "eve")
        self.confirm()
        self.assertNotIn("eve", self.accepted(client, job))
        self.assertNotEqual(agents["eve"].process.wait(60), 0)

    def test_a_job_that_ran_during_the_backup_runs_again_on_the_same_agents(self):
        agents = [Agent(self, name).start() for name in ("ana", "ben")]
        client = self.client("alice")
        gate = self.new_gate()
        job = client.submit({**OFFSITE_JOB, "script": f"{gate}; echo 1 > out.txt"})[0]
        wait_until(lambda: all(agent.executors() for agent in agents))
        self.back_up("backup")
        gate.open()
        self.accepted(client, job)
        self.lose_state()
        self.restore("backup")
        states = self.accepted(client, job)
        self.assertEqual((states["ana"], states["ben"]), ("valid", "valid"))
        self.stop_daemon()
        self.check_journals()


if __name__ == "__main__":
    unittest.main()
