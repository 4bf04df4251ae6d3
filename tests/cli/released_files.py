"""What a release has stored opens with this build, which answers as that release did.

tests/data/released/make_fixtures.py has made each archive with the programs of its release.
"""

import json
import subprocess
import tarfile
import unittest

import common
from daemon_lab import NEXAD, DaemonTest

# They name this machine or this build, or are text for people.
MAY_DIFFER = {"journal", "reason", "message"}


class Unpacked:
    archive = None

    def setUp(self):
        super().setUp()
        with tarfile.open(common.SOURCES / "tests/data/released" / self.archive) as archive:
            for member in archive:
                member.uid, member.gid, member.uname, member.gname = -1, -1, "", ""
            archive.extractall(self.folder)
        self.expected = json.loads((self.folder / "expected.json").read_text())

    def open(self, name):
        self.state = self.folder / name
        self.cluster_file = self.folder / f"{name}.yaml"
        self.start_daemon()

    def assert_contains(self, found, expected, path):
        """Later releases may add members."""
        if isinstance(expected, dict):
            for key in expected.keys() - MAY_DIFFER:
                self.assertIn(key, found, path)
                self.assert_contains(found[key], expected[key], f"{path}.{key}")
        elif isinstance(expected, list):
            self.assertEqual(len(found), len(expected), path)
            for index, (one, other) in enumerate(zip(found, expected)):
                self.assert_contains(one, other, f"{path}[{index}]")
        else:
            self.assertEqual(found, expected, path)

    def assert_answers(self, answers):
        self.assertGreater(len(answers), 2)
        for words, answer in answers:
            self.assert_contains(self.document(*words), answer, " ".join(map(str, words)))

    def assert_sound(self):
        done = subprocess.run([NEXAD, "--check", "--state", self.state], capture_output=True,
                              text=True, timeout=60, check=False)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)


class Fixture(Unpacked):
    def test_a_state_directory_keeps_everything_and_runs_its_queued_jobs(self):
        self.state = self.folder / "small"
        self.assert_sound()
        ledger = (self.state / "ledger.jsonl").read_bytes()
        for _ in ("from the files of the release", "from a snapshot of this build"):
            self.open("small")
            self.assert_answers(self.expected["small"])
            self.stop_daemon()
        self.assertTrue((self.state / "facts.jsonl").read_text().startswith(
            '{"schema":"nexa.facts/2","version":'))
        rules = [members["rules"] for _, members in self.facts() if "rules" in members]
        self.assertEqual(rules, ["attribution"])

        self.open("small")
        self.succeeds("job", "result", 2, "--output", "old", "--archive", "again.tar")
        self.assertEqual((self.folder / "old/out.txt").read_text(), "apple\npear\n")
        queued = [job["job"] for job in self.document("queue")["jobs"]]
        for node in ("cpu-1", "cpu-2", "cpu-3"):
            self.succeeds("node", "drain", node, "--undo")
        self.assertEqual(list(self.wait_for(queued).values()), ["accepted", "accepted"])
        self.stop_daemon()
        self.assertTrue((self.state / "ledger.jsonl").read_bytes().startswith(ledger))
        self.check_journals()
        self.assert_sound()

    def test_a_busy_cluster_keeps_every_balance_verdict_and_reputation(self):
        self.open("busy")
        self.stop_daemon()
        self.open("busy")
        self.assert_answers(self.expected["busy"])

    def test_event_logs_ledgers_and_study_journals_give_the_same_results(self):
        self.assert_answers(self.expected["files"])
        self.succeeds("tune", "apply", "study.yaml", "--out", "best.yaml")
        best = self.expected["study"][0]["values"]["policy.order.a"]
        self.assertIn(f"a: {best}", (self.folder / "best.yaml").read_text())
        # Another build counts as a change of the study.
        resumed = self.document("tune", "study.yaml", "--resume", "--accept-changes")
        self.assert_contains(resumed["best"], self.expected["study"], "study")

    def test_an_archive_is_still_verified(self):
        self.succeeds(*self.expected["verify"])


class Format1(Fixture, DaemonTest):
    archive = "format-1.tar.gz"


class Format2(Fixture, DaemonTest):
    """Event log 2, with snapshot 1 and history 1."""

    archive = "format-2.tar.gz"


class Format2OnSlurm(Unpacked, DaemonTest):
    archive = "format-2-slurm.tar.gz"

    def test_enrolment_drains_and_bills_replay_to_the_same_ledger(self):
        self.state = self.folder / "state"
        self.assertLessEqual(
            {"node_enrolled", "node_fenced", "slurm_jobs_billed", "account_restricted"},
            {kind for kind, _ in self.facts()})
        self.assert_sound()
        self.assert_answers(self.expected)


if __name__ == "__main__":
    unittest.main()
