#!/usr/bin/env python3
"""The state, the node keys and the checks of each release go on working on a Slurm cluster."""

import fcntl
import json
import os
import shutil
import time
from datetime import datetime
from pathlib import Path

import slurm_lab
from check_lab import CheckTest
from script_lab import ScriptTest
from slurm_lab import NOBODY

from released_files import Unpacked  # a module that nexapod_lab lets Python find


def with_seconds(report):
    """Up to 0.4.0, a report showed its core times as dates in 1970."""
    def convert(row):
        return dict((f"{key}_s", datetime.fromisoformat(value).timestamp())
                    if key.endswith("_core") else (key, value) for key, value in row.items())
    return json.loads(json.dumps(report), object_hook=convert)


class OnSlurm(Unpacked):
    def install(self, *directories):
        """Stops nexad, and replaces the lab's cluster file and directories with the fixture's."""
        self.stop_daemon()
        for name in ("state", "keys", *directories):
            shutil.rmtree(self.lab.own / name, ignore_errors=True)
            (self.folder / name).rename(self.lab.own / name)
        cluster = json.loads((self.folder / "state.yaml").read_text())
        cluster["slurm"] = self.lab.read_cluster()["slurm"] | {"keys": cluster["slurm"]["keys"]}
        self.lab.write_cluster(cluster)


class Release020(OnSlurm, ScriptTest):
    archive = "0.2.0-slurm.tar.gz"

    @classmethod
    def setUpClass(cls):
        cls.bring_up(spank_only=True)

    def test_native_jobs_and_bills_are_kept_and_a_new_job_is_verified(self):
        self.install()
        self.start_daemon()
        self.assert_answers(self.expected["daemon"])
        self.verified("sort words > sorted")
        self.assertEqual((self.home / "sorted").read_text(), "a\nb\n")
        self.stop_daemon()
        self.assert_sound()


class Release030(Release020):
    archive = "0.3.0-slurm.tar.gz"


class Release040(Release020):
    archive = "0.4.0-slurm.tar.gz"


class StoredChecks(OnSlurm, CheckTest):
    @classmethod
    def setUpClass(cls):
        cls.bring_up_for_checks()

    def setUp(self):
        super().setUp()
        if time.time() - (self.folder / "expected.json").stat().st_mtime > 3649 * 86400:
            self.skipTest("nexad keeps the files of checks for at most 3650 days")
        if slurm_lab.USER != "nobody":
            self.skipTest("the stored checks belong to the user nobody")
        self.move_home(Path(self.expected["home"]))
        # The jobs have read another machine's bash and libc, which would count as changed inputs.
        settings = self.lab.own / "node.yaml"
        settings.write_text(json.dumps(json.loads(settings.read_text()) | {"caches": ["/usr/*"]}))
        self.upgrade_in_place("state")

    def move_home(self, home):
        """To the path in the records of the jobs, which concurrent tests use in turn."""
        home.parent.mkdir(exist_ok=True)
        lock = os.open(home.parent, os.O_RDONLY | os.O_NOFOLLOW)
        self.addCleanup(os.close, lock)
        self.assertEqual(os.fstat(lock).st_uid, 0, f"{home.parent} must belong to root")
        fcntl.flock(lock, fcntl.LOCK_EX)
        shutil.rmtree(home, ignore_errors=True)
        self.home = shutil.move(self.home, home)
        self.addCleanup(shutil.rmtree, home)
        for path in (*home.rglob("*"), home):
            os.chown(path, NOBODY, NOBODY)

    def assert_finished_checks(self):
        for job, answer in self.expected["checks"]:
            self.assert_contains(self.checks_of(job), answer, f"check {job}")


class Release030Checks(StoredChecks):
    archive = "0.3.0-checks.tar.gz"

    def test_outcomes_are_kept_and_pending_checks_are_decided(self):
        self.install("spool")
        self.slurm("scontrol", "update", "partition=main", "state=down")
        self.start_daemon()
        self.assert_opened_as_stored()
        self.assert_finished_checks()
        self.assertEqual(self.statuses(), self.expected["statuses"])
        self.assert_contains(json.loads(self.lab.succeeds("--json", "check", "--report")),
                             with_seconds(self.expected["report"]), "report")
        bundle = self.folder / "again.intoto.jsonl"
        self.lab.succeeds("check", self.expected["finished"]["confirmed"], "--attestation", bundle)
        self.succeeds("attest", "verify", bundle, "--verifier", "coordinator.vkey",
                      *(f"--key={key}" for key in self.lab.read_cluster()["slurm"]["keys"]))

        self.slurm("scontrol", "update", "partition=main", "state=up")
        pending = self.expected["pending"]
        self.assert_outcome(pending["confirmed"], "confirmed", "1 file")
        self.assertEqual((self.home / "counter").read_text(), "2\n")
        self.assert_outcome(pending["wrong"], "wrong", "total")
        self.assertEqual((self.home / f"nexapod-check-{pending['wrong']}/total").read_text(),
                         "total 338350\n")
        self.deliver("n1")
        self.until(lambda: not list(self.lab.spools.glob("n1/checks/*/header.json")))
        self.assert_outcome(pending["spooled"], "confirmed", "1 file")
        self.assert_outcome(self.checked("sort words > new"), "confirmed")
        self.stop_daemon()
        self.assert_sound()

        for name in ("snapshot", "history.db", "lists.db"):
            (self.state / name).unlink()
        self.start_daemon()
        self.assert_finished_checks()


class Release040Checks(Release030Checks):
    archive = "0.4.0-checks.tar.gz"


class Format4Checks(Release030Checks):
    """Its environments are encrypted, and its records have the files that each job has used."""
    archive = "format-4-checks.tar.gz"


class Format3Screening(StoredChecks):
    archive = "format-3-screening.tar.gz"

    def test_tests_estimates_and_repeats_are_kept(self):
        self.install()
        # The text for people now names a check by its Slurm job.
        nodes = json.loads(json.dumps(self.expected["nodes"]).replace(
            "outvoted in check 2;", "outvoted in the check of Slurm job 5079;"))
        for _ in ("from the snapshot", "from the event log"):
            self.start_daemon()
            self.assert_finished_checks()
            for node in nodes:
                self.assert_contains(self.node(node["name"]), node, node["name"])
            self.stop_daemon()
            self.assert_sound()
            (self.state / "snapshot").unlink()


if __name__ == "__main__":
    slurm_lab.main()
