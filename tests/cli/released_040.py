"""What release 0.4.0 has stored passes the tests of the earlier releases."""

import hashlib
import shutil
import sqlite3
import tarfile
import unittest
from contextlib import closing

import common
import job_secrets
import released_files as earlier
from daemon_lab import DaemonTest, wait_until


class Release040(earlier.Release030):
    archive = "0.4.0.tar.gz"


class Release040Recovery(earlier.Release030Recovery):
    archive = "0.4.0-recovery.tar.gz"


class Release040Mesh(earlier.Release030Mesh):
    archive = "0.4.0-mesh.tar.gz"


class Release040Agents(earlier.Release030Agents):
    archive = "0.4.0-agents.tar.gz"


class Release040Workflows(earlier.Release030Workflows):
    """nexad has crashed with open jobs."""

    archive = "0.4.0-workflows.tar.gz"


class Release040Tiers(earlier.Format3Tiers):
    archive = "0.4.0-tiers.tar.gz"


class Release040Archived(earlier.Archived):
    archive = "0.4.0-archived.tar.gz"


class Release040OnSlurm(earlier.Release030OnSlurm):
    archive = "0.4.0-slurm.tar.gz"


class Release040Checks(earlier.Release030Checks):
    archive = "0.4.0-checks.tar.gz"


class Release040Screening(earlier.Format3Screening):
    archive = "0.4.0-screening.tar.gz"


class Release040Enrolment(earlier.Format2OnSlurm):
    archive = "0.4.0-enrolment.tar.gz"


class Release040Secrets(earlier.Served, DaemonTest):
    """That release had the values of `environment` in its events and records."""

    archive = "0.4.0-secrets.tar.gz"
    holders = job_secrets.Secrets.holders

    def setUp(self):
        super().setUp()
        self.secret, self.jobs = self.expected["secret"], self.expected["jobs"]
        self.upgrade_in_place("state")

    def as_owner(self, *words):
        return self.document("--server", self.url, "--token", self.expected["token"], *words)

    def assert_jobs_are_whole(self, output):
        for job, contract in self.expected["contracts"].items():
            self.assertEqual(self.document("job", "show", job)["contract"], contract)
        shown = {name: self.as_owner("job", "show", job)["description"]["environment"]
                 for name, job in self.jobs.items()}
        self.assertEqual(shown, dict.fromkeys(self.jobs, {"KEY": self.secret}) | {
            "purged": {"KEY": "(purged)"}, "sweep": {"D": "1", "KEY": self.secret}})
        self.assertIn("no licence for <KEY>'",
                      self.nexa("job", "verdict", self.jobs["failed"]).stdout)
        job = self.jobs["accepted"]
        self.as_owner("job", "result", job, "--archive", f"{output}.tar", "--with-environment")
        with tarfile.open(self.folder / f"{output}.tar") as archive:
            self.assertEqual(archive.extractfile(f"{job}.evidence/contract.json").read().decode(),
                             self.expected["contract"])

    def assert_a_purge_leaves_nothing(self):
        common.need_sandbox()
        self.serve()
        self.assert_jobs_are_whole("first")
        self.succeeds("job", "result", self.jobs["accepted"], "--archive", "plain.tar")
        self.succeeds("backup", "backup", "--socket", self.socket)
        # The job has printed it.
        self.assertEqual([name for name in self.holders("plain.tar", "backup")
                          if not name.startswith((f"backup/jobs/{self.jobs['failed']}/",
                                                  f"backup/packed/0/{self.jobs['failed']}"))], [])
        for node in ("cpu-1", "cpu-2", "hpc-1"):
            self.succeeds("node", "drain", node, "--undo")
        self.assertEqual(self.wait_for([self.jobs["open"]]), {self.jobs["open"]: "accepted"})
        self.succeeds("job", "result", self.jobs["open"], "--output", "out")
        self.assertEqual((self.folder / "out/r").read_text().strip(),
                         hashlib.sha256(self.secret.encode()).hexdigest())
        self.succeeds("job", "purge", *self.expected["contracts"])
        self.assertEqual(self.holders("state", "nexad.log"), [])
        self.stop_daemon()
        self.assert_sound()

    def test_a_purge_removes_the_secret(self):
        self.assertLessEqual({"state/facts.jsonl", "state/history.db", "state/snapshot"},
                             set(self.holders("state")))
        self.assert_a_purge_leaves_nothing()

    def test_a_purge_removes_the_secret_if_events_are_archived(self):
        shutil.rmtree(self.state / "log")
        self.assert_a_purge_leaves_nothing()

    def test_the_edited_events_give_the_same_jobs_also_with_an_unedited_archive(self):
        for output in ("upgraded", "rebuilt", "with the archive"):
            self.serve()
            self.assert_jobs_are_whole(output)
            self.stop_daemon()
            self.assert_sound()
            (self.state / "snapshot").unlink()
            if output == "rebuilt":
                shutil.copytree(self.folder / "segments", self.state / "log", dirs_exist_ok=True)
        self.assertEqual(self.holders("state/log"), [])
        self.serve()
        self.succeeds("backup", "--archive-log", "segments", "--socket", self.socket)

    def test_the_list_index_loses_the_rows_that_quote_the_secret(self):
        # The row of a failed job that has left the snapshot.
        with closing(sqlite3.connect(self.state / "lists.db")) as index, index:
            index.execute("UPDATE nexa_jobs SET json = json_set(json, '$.reason', ?) WHERE id = 1",
                          [self.secret])
        self.serve()
        wait_until(lambda: "lists.db" not in " ".join(self.holders("state")))
        self.assertNotIn(self.secret, str(self.document("queue", "--all")))

    def test_a_workflow_reuses_no_result_of_the_earlier_rules_for_pipes_and_tables(self):
        self.serve()
        self.as_owner("submit", "flow.yaml")
        self.assertEqual(sorted(row["name"] for row in self.document("queue")["jobs"]),
                         ["flow.piped", "flow.reads_sign", "job"])

    def test_a_result_of_the_earlier_rules_for_pipes_is_not_judged_by_the_new_ones(self):
        for _ in ("from the snapshot", "rebuilt"):
            self.serve()
            self.fails(1, "dispute", "open", self.jobs["accepted"], says="the rules for pipes")
            self.assertNotIn("lists.db", " ".join(self.holders("state")))
            self.stop_daemon()
            (self.state / "snapshot").unlink()

    def test_an_upgrade_that_has_failed_goes_on_at_the_next_start(self):
        first = min(self.state.glob("log/*"))
        obstacle = first.with_name(first.name + ".new")
        obstacle.mkdir()
        self.serve()
        self.assertIn("stay in the state until the next start", self.daemon_log())
        self.assertIn("the upgrade has not removed", self.health()["storage"]["found"])
        self.stop_daemon()
        obstacle.rmdir()
        self.write("state/environments/partial.x1Y2z3", self.secret)  # as after a crash
        self.assert_a_purge_leaves_nothing()


if __name__ == "__main__":
    unittest.main()
