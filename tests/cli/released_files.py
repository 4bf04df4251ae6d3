"""What a release has stored opens with this build, which answers as that release did.

The scripts in tests/data/released have made each archive with the programs of its release.
"""

import json
import re
import shutil
import sqlite3
import subprocess
import tarfile
import time
import unittest
from contextlib import closing
from pathlib import Path

import common
from agent_lab import OFFSITE_JOB
from api_lab import JOB, Http, nexapod, wait_until
from daemon_lab import NEXAD, DaemonTest

# They name this machine or this build, or are text for people.
MAY_DIFFER = {"journal", "reason", "message", "notes", "idle"}

# Prints the type and the unit of each column of an HDF5 file, and the names of its attributes.
HDF5_LAYOUT = """
import json, sys, h5py
file = h5py.File(sys.argv[1])
layout = {"attributes": dict.fromkeys(file.attrs)}
def add(name, item):
    if isinstance(item, h5py.Dataset):
        layout[name] = [item.dtype.kind, h5py.check_enum_dtype(item.dtype),
                        str(item.attrs["units"])]
file.visititems(add)
print(json.dumps(layout))
"""


class Unpacked:
    archive = None

    def setUp(self):
        super().setUp()
        with tarfile.open(common.SOURCES / "tests/data/released" / self.archive) as archive:
            for member in archive:
                member.uid, member.gid, member.uname, member.gname = -1, -1, "", ""
            archive.extraction_filter = lambda member, _: member  # Python 3.14 would drop modes
            archive.extractall(self.folder)
        self.expected = json.loads((self.folder / "expected.json").read_text())

    def upgrade_in_place(self, name):
        """Records the unpacked event log's inode, so that nexad does not treat it as a copy."""
        state = self.folder / name
        (state / "identity").write_text(f"inode {(state / 'facts.jsonl').stat().st_ino}\n")

    def assert_opened_as_stored(self):
        self.assertNotRegex(self.daemon_log(), "was rebuilt|restored or copied|cannot use the data")

    def open(self, name, *options):
        self.state = self.folder / name
        self.cluster_file = self.folder / f"{name}.yaml"
        self.start_daemon(*options)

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
        elif path.endswith(".host_class") and expected == "":
            self.assertRegex(found, r"^$|/glibc-", path)  # virtual nodes report theirs at start
        elif path.endswith(".host_class") and path.startswith("node show"):
            self.assertIn("/glibc-", found, path)  # that of this machine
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
    sort_job = 2

    def keep_rewards_pending(self):
        """The busy cluster pays them after 30 days, so a later nexad gets the fixture's date."""
        age_s = int(time.time() - (self.folder / "expected.json").stat().st_mtime)
        if age_s < 29 * 86400:
            return
        library = next(Path("/usr/lib").glob("*/faketime/libfaketimeMT.so.1"), None)
        if not library or re.search(b"__[at]san_init", NEXAD.read_bytes()):
            self.skipTest("needs libfaketime, and a build without sanitizers")
        self.environment = {"LD_PRELOAD": str(library), "FAKETIME": f"-{age_s}",
                            "FAKETIME_DONT_FAKE_MONOTONIC": "1", "NO_FAKE_STAT": "1"}

    def test_a_state_directory_keeps_everything_and_runs_its_queued_jobs(self):
        self.state = self.folder / "small"
        self.assert_sound()
        ledger = (self.state / "ledger.jsonl").read_bytes()
        for _ in ("from the files of the release", "from a snapshot of this build"):
            self.open("small")
            self.assert_answers(self.expected["small"])
            self.stop_daemon()
        self.assertTrue((self.state / "facts.jsonl").read_text().startswith(
            '{"schema":"nexa.facts/4","version":'))
        rules = [members["rules"] for _, members in self.facts() if "rules" in members]
        self.assertEqual(rules[-1], "measured")
        self.assertIn(rules[:-1], ([], ["attribution"], ["lottery"]))

        common.need_sandbox()
        self.open("small")
        self.succeeds("job", "result", self.sort_job, "--output", "old", "--archive", "again.tar")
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
        self.keep_rewards_pending()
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


class Release020(Fixture, DaemonTest):
    archive = "0.2.0.tar.gz"


class Format3(Unpacked, DaemonTest):
    """Event log 3, whose first segment is archived."""

    archive = "format-3.tar.gz"

    def test_it_opens_from_its_snapshot_and_from_its_segments(self):
        for _ in ("from the snapshot", "rebuilt"):
            self.open("state")
            self.assert_answers(self.expected)
            self.stop_daemon()
            self.assert_sound()
            shutil.copytree(self.folder / "archive", self.state / "log", dirs_exist_ok=True)
            for name in ("snapshot", "ledger.jsonl"):
                (self.state / name).unlink()


class Service(Unpacked):
    def test_the_state_and_an_archive_verify(self):
        self.assert_sound()
        self.assert_answers(self.expected["files"])


class Release020OnSlurm(Service, DaemonTest):
    """tests/slurm/released_test.py starts nexad on it."""

    archive = "0.2.0-slurm.tar.gz"


class Served(Service, Http):
    def serve(self):
        self.open("state", "--listen", "127.0.0.1:0", "--tls")
        self.find_url()
        self.succeeds("cluster", "restore", "--confirm")  # an unpacked state is a copy

    def start_agents(self):
        common.need_sandbox()
        for name in ("one", "two"):
            config = self.folder / name / "agent.json"
            config.write_text(json.dumps({**json.loads(config.read_text()), "server": self.url}))
            agent = self.start("agent", "run", "--state", config.parent)
            self.addCleanup(agent.communicate)
            self.addCleanup(agent.terminate)
            wait_until(lambda: self.node(name)["state"] == "up")


class Mesh(Served):
    def test_jobs_lists_and_tokens_are_the_same_from_the_files_and_from_the_event_log(self):
        for _ in ("as they were stored", "rebuilt"):
            self.serve()
            for path, answer in self.expected["http"].items():
                response = self.http("GET", path, self.expected["tokens"]["admin"])
                self.assert_contains(response.json, answer, path)
            self.assert_answers(self.expected["daemon"])
            self.stop_daemon()
            for name in ("snapshot", "history.db", "lists.db"):
                (self.state / name).unlink()

    def test_agents_and_tokens_keep_working(self):
        self.serve()
        alice = nexapod.Client(self.url, self.expected["tokens"]["submit"])
        for name, status in (("read", 403), ("revoked", 401), ("expired", 401)):
            response = self.http("POST", "/jobs/1/cancel", self.expected["tokens"][name])
            self.assertEqual(response.status, status, name)
        self.start_agents()
        verdict = alice.wait(alice.submit({**OFFSITE_JOB, "provider": "one"})[0])
        self.assertIn(("one", "valid"), [(it["node"], it["state"]) for it in verdict["replicas"]])


class Release020Mesh(Mesh, DaemonTest):
    archive = "0.2.0-mesh.tar.gz"

    def setUp(self):
        """Release 0.2.0 wrongly called a result verified that only one node had computed."""
        super().setUp()
        answers = {tuple(words[1:]): answer for words, answer in self.expected["daemon"]}
        for (kind, job, *_), answer in answers.items():
            if kind == "result" and answers["verdict", job]["quorum"]["agreeing"] == 1:
                for part in (answer, *answer["files"]):
                    del part["verified"]


class Lists2(Mesh, DaemonTest):
    """List index 2, whose rows have a level of assurance."""

    archive = "lists-2-mesh.tar.gz"


class Release030(Fixture, DaemonTest):
    archive = "0.3.0.tar.gz"
    sort_job = 3  # job 2 is a control job

    def keep_rewards_pending(self):
        """The cluster file does that."""

    def test_an_upgrade_in_place_starts_from_the_snapshot(self):
        self.upgrade_in_place("small")
        self.open("small")
        self.assert_answers(self.expected["small"])
        self.assert_opened_as_stored()

    def test_a_witness_cosigns_the_continued_ledger(self):
        self.open("small")
        self.succeeds("credit", "grant", "carol", 1)
        self.succeeds("job", "result", 1, "--archive", "new.tar")  # signs a checkpoint
        self.stop_daemon()
        size = (self.folder / "cosigned").read_text().splitlines()[1]
        self.succeeds("ledger", "prove", "small/ledger.jsonl", "--checkpoint", "small/checkpoint",
                      "--old-size", size, "--out", "proof")
        cosigned = self.succeeds("ledger", "witness", "proof", *self.expected["witness"])
        self.assertGreater(int(cosigned.splitlines()[1]), int(size))

    def hdf5_layout(self, name):
        done = subprocess.run(["/usr/bin/python3", "-c", HDF5_LAYOUT, self.folder / name],
                              capture_output=True, text=True, check=False)
        if "ModuleNotFoundError" in done.stderr:
            self.skipTest("it needs python3-h5py")
        self.assertEqual(done.returncode, 0, done.stderr)
        return json.loads(done.stdout)

    def test_results_of_a_simulation_are_readable_and_keep_their_columns(self):
        self.succeeds("sim", "run", "validated.yaml", "--seed", 2, "--out", "new.h5", "--csv=new")
        for other, code in (("results.h5", 0), ("new.h5", 1)):
            done = self.nexa("result", "compare", "results.h5", other, "--comparator",
                             "hdf5:nan=equal,attributes=ignore")
            self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        old, new = ((self.folder / name / "jobs.csv").read_text().splitlines()[0].split(",")
                    for name in ("results", "new"))
        self.assertEqual(new[:len(old)], old)
        layout = self.hdf5_layout("results.h5")
        self.assertIn("ledger/debit", layout)
        self.assert_contains(self.hdf5_layout("new.h5"), layout, "HDF5")


class Release030Recovery(Format3):
    """One cluster after a crash, after a leader's exit, as a backup, and just restored."""

    archive = "0.3.0-recovery.tar.gz"

    def continue_in(self, name, *options):
        """Runs a new job, and returns how many job IDs nexad has skipped."""
        shutil.copy(self.folder / "state.yaml", self.folder / f"{name}.yaml")
        self.open(name, *options)
        self.assert_answers(self.expected)
        common.need_sandbox()
        job = self.submit(json.dumps(JOB))
        self.assertEqual(self.wait_for([job]), {job: "accepted"})
        self.stop_daemon()
        shutil.copytree(self.folder / "archive", self.state / "log", dirs_exist_ok=True)
        self.assert_sound()
        return job - max(words[-1] for words, _ in self.expected) - 1

    def test_a_backup_verifies_and_is_restored(self):
        self.state = self.folder / "backup"
        self.assert_sound()
        subprocess.run([NEXAD, "--restore", self.state, "--state", self.folder / "new"],
                       stdout=subprocess.DEVNULL, timeout=60, check=True)
        self.assertGreaterEqual(self.continue_in("new"), 100_000)

    def test_a_restored_state_starts_with_a_gap_in_its_job_ids(self):
        self.assertGreaterEqual(self.continue_in("restored"), 100_000)

    def test_a_standby_takes_over_the_lease(self):
        self.upgrade_in_place("leader")
        self.assertEqual(self.continue_in("leader", "--standby"), 0)
        self.assert_opened_as_stored()


class Release030Mesh(Mesh, DaemonTest):
    archive = "0.3.0-mesh.tar.gz"

    def setUp(self):
        super().setUp()
        self.upgrade_in_place("state")  # nexad rebuilds the list index of a copy

    def test_the_list_index_is_used_and_not_rebuilt(self):
        with closing(sqlite3.connect(self.state / "lists.db")) as index, index:
            index.execute("UPDATE nexa_jobs SET json = replace(json, 'sample', 'from-the-index')")
        self.serve()
        token = self.expected["tokens"]["admin"]
        wait_until(lambda: b"from-the-index" in self.http("GET", "/jobs", token).body)
        self.assert_opened_as_stored()


class Release030Agents(Served, DaemonTest):
    archive = "0.3.0-agents.tar.gz"

    def test_agents_upload_the_results_that_they_have_stored(self):
        # After a reboot, an agent repeats a replica whose upload it has not packed yet.
        commit, = self.folder.glob("one/replicas/2.*/run/commit.json")
        boot = Path("/proc/sys/kernel/random/boot_id").read_text().strip()
        commit.write_text(re.sub(r'(?<="boot":")[^"]*', boot, commit.read_text()))
        self.upgrade_in_place("state")
        self.serve()
        self.start_agents()
        job = self.expected["job"]
        # A replica that started again would block until its time limit.
        self.assertEqual(self.wait_for([job]), {job: "accepted"})
        self.succeeds("job", "result", job, "--output", "out")
        self.assertEqual((self.folder / "out/out.txt").read_text(), "a\nb\n")


class Release030Workflows(Served, DaemonTest):
    """The workflow `done` has finished. The first step of `open` ended while nexad was down."""

    archive = "0.3.0-workflows.tar.gz"

    def setUp(self):
        super().setUp()
        self.upgrade_in_place("state")

    def run_file(self, name, output, *words):
        return self.document("--server", self.url, "--token", self.expected["token"], "run",
                             f"project/{name}.yaml", "--output", output, *words)

    def run_workflow(self, name, output):
        """How many jobs each step has submitted, and the report."""
        return ([len(step["submitted"]) for step in self.run_file(name, output)["steps"]],
                (self.folder / output / "report/all").read_text().split())

    def test_finished_steps_are_reused_from_the_files_and_from_the_event_log(self):
        for output in ("stored", "rebuilt"):
            self.serve()
            self.assert_answers(self.expected["daemon"])
            self.assertEqual(self.run_workflow("done", output), ([0, 0, 0], ["12", "6"]))
            self.stop_daemon()
            for name in ("snapshot", "history.db", "lists.db"):
                (self.state / name).unlink()

    def test_the_values_in_an_old_contract_reach_an_archive_only_on_request(self):
        self.serve()
        owner = ("--server", self.url, "--token", self.expected["token"])
        task = next(row["job"] for row in self.document("queue", "--all", "--tasks")["jobs"]
                    if row["name"] == "done.fit")
        self.succeeds(*owner, "job", "result", task, "--archive", "plain.tar")
        self.succeeds(*owner, "job", "result", task, "--archive", "open.tar", "--with-environment")
        self.assertEqual([b'"D":"1"' in (self.folder / name).read_bytes()
                          for name in ("plain.tar", "open.tar")], [False, True])

    def test_a_changed_step_reads_the_stored_results(self):
        common.need_sandbox()
        self.serve()
        workflow = json.loads((self.folder / "project/done.yaml").read_text())
        workflow["steps"]["fit"]["array"]["values"]["D"].append(3)
        self.write("project/done.yaml", json.dumps(workflow))
        self.assertEqual(self.run_workflow("done", "out"), ([0, 1, 1], ["12", "6", "4"]))

    def test_results_are_collected_and_waiting_steps_go_on(self):
        common.need_sandbox()
        self.serve()
        wait_until(lambda: not self.document("queue")["jobs"])
        self.assertEqual(self.run_workflow("open", "out"), ([0, 0, 0], ["12", "6"]))
        self.stop_daemon()
        self.assert_opened_as_stored()
        self.check_journals()
        self.assert_sound()

    def test_only_the_failed_task_of_an_array_runs_again(self):
        common.need_sandbox()
        self.serve()
        tasks = f"{self.expected['table']}_all"
        before = {row["job"] for row in self.document("queue", tasks)["jobs"]}
        self.run_file("table", "ran", "--rerun", self.expected["table"])
        after = {row["job"] for row in self.document("queue", tasks)["jobs"]}
        self.assertEqual((len(after), len(after - before)), (3, 1))
        self.succeeds("job", "result", tasks, "--output", "out")
        self.assertEqual([(self.folder / f"out/{index}/r").read_text() for index in range(3)],
                         ["1 a b\n", "2 a b\n", "3 a b\n"])


class Format3Workflows(Release030Workflows):
    """With the events that define arrays and workflows, and that stage inputs."""

    archive = "format-3-workflows.tar.gz"


class Format3Tiers(Service, DaemonTest):
    archive = "format-3-tiers.tar.gz"

    def test_verdicts_keep_the_tiers_and_owners_of_their_time(self):
        for _ in ("from the snapshot", "from the event log"):
            self.open("state")
            self.assert_answers(self.expected["daemon"])
            self.stop_daemon()
            (self.state / "snapshot").unlink()


class Release030OnSlurm(Service, DaemonTest):
    """tests/slurm/released_test.py starts nexad on this fixture and the next."""

    archive = "0.3.0-slurm.tar.gz"


class Release030Checks(Service, DaemonTest):
    archive = "0.3.0-checks.tar.gz"

    def test_the_attestation_of_a_check_verifies(self):
        keys = json.loads((self.folder / "state.yaml").read_text())["slurm"]["keys"]
        shown = self.succeeds("attest", "verify", "check.intoto.jsonl", "--verifier",
                              "coordinator.vkey", *(f"--key={key}" for key in keys))
        self.assertIn("2 nodes", shown)


class Format3Screening(Service, DaemonTest):
    archive = "format-3-screening.tar.gz"


class Archived(Unpacked, DaemonTest):
    """Snapshot 2, history 2, packs of jobs 1 and the ledger's opening 1."""

    archive = "snapshot-2.tar.gz"

    def test_paged_and_packed_jobs_open_and_can_be_disputed(self):
        self.upgrade_in_place("state")
        for disputed in (2, 3):
            self.open("state")
            self.assert_answers([one for one in self.expected if one[0][2] == 4])
            if disputed == 2:
                self.assert_opened_as_stored()
                self.assert_answers(self.expected)
            self.fails(2, "job", "show", 1, says="retention limits")
            self.succeeds("backup", "--archive-ledger", "archive", "--socket", self.socket)
            common.need_sandbox()
            self.succeeds("dispute", "open", disputed)
            wait_until(lambda: self.document("job", "verdict", disputed)["replicas"][-1].get(
                "trusted"))
            self.stop_daemon()
            self.assert_sound()
            (self.state / "snapshot").unlink()


class Release030Enrolment(Format2OnSlurm):
    archive = "0.3.0-enrolment.tar.gz"


if __name__ == "__main__":
    unittest.main()
