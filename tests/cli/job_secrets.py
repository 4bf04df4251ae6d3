"""The values of a job's `environment` reach its replicas and its owner, and nobody else."""

import hashlib
import json
import secrets
import shutil
import subprocess
import tarfile

import common
from agent_lab import Agent, AgentTest
from api_lab import ApiTest, nexapod, wait_until
from daemon_lab import FOUR_NODES, NEXAD
from nexad_years import Years

ZSTD_MAGIC = b"\x28\xb5\x2f\xfd"
PROOF = 'printf %s "$KEY" | sha256sum | cut -c-64 > r'


class Secrets:
    """Each job's result proves that its replicas had the secret."""

    offsite = False

    def setUp(self):
        self.secret = "secret-" + secrets.token_hex(12)
        self.fetches = 0
        super().setUp()

    def job(self, **keys):
        return {"script": PROOF, "outputs": ["r"], "time_limit": "1m", "offsite": self.offsite,
                "resources": {"memory": "64 MiB", "disk": "16 MiB"},
                "environment": {"KEY": self.secret, "EMPTY": ""}, **keys}

    def new_job(self, **keys):
        file = self.write("job.yaml", json.dumps({"name": "fit", **self.job(**keys)}))
        return self.document("submit", file)["jobs"][0]["job"]

    def accepted_job(self, **keys):
        job = self.new_job(**keys)
        self.assert_had_secret(job)
        return job

    def assert_had_secret(self, job):
        self.assertEqual(self.wait_for([job]), {job: "accepted"})
        self.fetches += 1
        self.succeeds("job", "result", job, "--output", f"out{self.fetches}")
        self.assertEqual((self.folder / f"out{self.fetches}/r").read_text().strip(),
                         hashlib.sha256(self.secret.encode()).hexdigest())

    def holders(self, *places, secret=None):
        """The files that have the secret, plain or in a zstd frame."""
        def has_secret(path):
            try:
                data = path.read_bytes()
            except FileNotFoundError:
                return False
            frames = [subprocess.run(["zstd", "-dcq"], input=ZSTD_MAGIC + part, check=False,
                                     capture_output=True).stdout
                      for part in data.split(ZSTD_MAGIC)[1:]]
            return any((secret or self.secret).encode() in text for text in (data, *frames))

        paths = [path for place in places
                 for path in (self.folder / place, *(self.folder / place).rglob("*"))]
        self.assertTrue(all((self.folder / place).exists() for place in places), places)
        return [str(path.relative_to(self.folder)) for path in paths
                if path.is_file() and has_secret(path)]

    def back_up(self, name):
        self.succeeds("backup", name, "--socket", self.socket)

    def verify(self, archive, job):
        with tarfile.open(self.folder / archive) as files:
            for name in ("nodes.vkeys", "coordinator.vkey"):
                self.write(name, files.extractfile(f"{job}.evidence/{name}").read())
        return self.succeeds("attest", "verify", "--archive", archive, "--key", "nodes.vkeys",
                             "--verifier", "coordinator.vkey")

    def run_each_kind_of_job(self):
        """A job, an array and a workflow, with an archive of each job. Returns the jobs."""
        self.new_job()
        self.new_job(array={"values": [1, 2]})
        # So long that it is uploaded.
        padding = "\n#" + "x" * 60_000
        steps = {f"step{n}": self.job(script=PROOF + padding) for n in range(10)}
        steps["tasks"] = self.job(array={"values": {"N": [1, 2]}, "name_by": "N"})
        flow = self.write("flow.yaml", json.dumps({"name": "flow", "steps": steps}, indent=1))
        self.succeeds("submit", flow, "--dry-run")
        self.succeeds("submit", flow)
        jobs = [row["job"] for row in self.document("queue", "--all", "--tasks")["jobs"]]
        self.assertEqual(len(jobs), 15)
        (self.folder / "archives").mkdir()
        for job in jobs:
            self.assert_had_secret(job)
            self.succeeds("job", "result", job, "--archive", f"archives/{job}.tar")
            self.verify(f"archives/{job}.tar", job)
        return jobs


class VirtualNodes(Secrets, ApiTest):
    cluster = FOUR_NODES.replace("fee: 0.025", "fee: 0.025, dispute_window: 1d")

    def test_after_a_purge_no_file_has_the_secret(self):
        jobs = self.run_each_kind_of_job()
        self.back_up("before")
        self.restart_daemon()
        self.assertEqual(self.holders("archives", "before", "nexad.log"), [])
        for name in self.holders("state"):
            self.assertRegex(name, r"^state/(environments/0/\d+|jobs/\d+/\d+/task.json)$")
            self.assertEqual((self.folder / name).stat().st_mode & 0o077, 0)
        self.succeeds("job", "purge", *jobs)
        self.assertEqual(self.holders("state"), [])
        self.assertEqual(self.document("job", "show", 2)["description"]["environment"],
                         {"EMPTY": "(purged)", "KEY": "(purged)", "NEXA_ARRAY_VALUE": "1"})
        self.fails(1, "dispute", "open", 1, says="the environment of job 1 was purged")
        self.stop_daemon()
        self.check_journals()

    def test_the_cause_of_a_failure_quotes_no_secret(self):
        lines = {"using $KEY now": "using <KEY> now", "${KEY:3:12}.": "<KEY>.",
                 "$(printf %0148d 0) $KEY": "0 <KEY>…", "$(printf %0154d 0) $KEY": "0 <KEY>…",
                 "as $PHRASE": "as <PHRASE>"}
        for line, recorded in lines.items():
            job = self.new_job(script=f'echo "{line}" >&2; exit 2',
                               environment={"KEY": self.secret, "PHRASE": "grüne Tür"})
            self.assertEqual(self.wait_for([job]), {job: "failed"})
            self.succeeds("job", "purge", job)
            self.assertIn(recorded + "'", self.nexa("job", "verdict", job).stdout)
        self.stop_daemon()
        self.assertEqual(self.holders("state", "nexad.log", secret=self.secret[3:11]), [])

    def test_a_purge_of_one_task_leaves_the_others_their_values(self):
        job = self.accepted_job(array={"values": [1, 2]})
        self.assert_had_secret(job + 1)
        self.succeeds("job", "purge", job)
        self.restart_daemon()
        self.succeeds("dispute", "open", job + 1)
        wait_until(lambda: self.document("dispute", "list")["disputes"][0]["state"] == "rejected")
        states = [one["state"] for one in self.document("job", "verdict", job + 1)["replicas"]]
        self.assertEqual(set(states), {"valid"})
        self.assertGreater(len(states), 2)

    def test_only_its_owner_sees_the_values_and_not_with_a_read_token(self):
        token = self.token("alice", "submit")
        alice = nexapod.Client(self.url, token)
        (job,) = alice.submit({"name": "fit", **self.job()})
        alice.wait(job)
        self.assertEqual(alice.job(job)["description"]["environment"]["KEY"], self.secret)
        disclosing = f"/jobs/{job}/archive?with_environment=true"
        self.assertIn(self.secret.encode(), self.http("GET", disclosing, token).body)
        for other in (self.token("alice", "read"), self.admin_token()):
            for path in ("", "/verdict", "/result", "/archive", "/escrow"):
                response = self.http("GET", f"/jobs/{job}{path}", other)
                self.assertEqual(response.status, 200, path)
                self.assertNotIn(self.secret.encode(), response.body, path)
            self.refuses(403, "only the job's submitter", "GET", disclosing, other)
        self.assertEqual(self.document("job", "show", job)["description"]["environment"],
                         {"EMPTY": "(hidden)", "KEY": "(hidden)"})

    def test_an_archive_has_the_salt_and_the_values_only_on_request(self):
        job = self.accepted_job(array={"values": {"SAMPLE": ["patient-17"]}})
        self.succeeds("job", "result", job, "--archive", "plain.tar")
        self.succeeds("job", "result", job, "--archive", "open.tar", "--with-environment")
        self.assertIn("discloses 3 values", self.verify("open.tar", job))
        with tarfile.open(self.folder / "open.tar") as files:
            disclosed, contract = (json.load(files.extractfile(f"{job}.evidence/{name}.json"))
                                   for name in ("environment", "contract"))
        self.assertEqual(disclosed["values"],
                         {"EMPTY": "", "KEY": self.secret, "SAMPLE": "patient-17"})
        self.assertEqual(contract["description"]["environment"], {
            name: "sha256:" + hashlib.sha256(
                f"{disclosed['salt']} {name}={value}".encode()).hexdigest()
            for name, value in disclosed["values"].items()})
        for text in (self.secret, disclosed["salt"], "patient-17"):
            self.assertEqual(self.holders("plain.tar", secret=text), [])
        with tarfile.open(self.folder / "open.tar") as files:
            files.extractall(self.folder / "forged")
        disclosed["values"]["KEY"] = "another"
        self.write(f"forged/{job}.evidence/environment.json", json.dumps(disclosed))
        done = self.nexa("attest", "verify", "--archive", "forged", "--key", "nodes.vkeys",
                         "--verifier", "coordinator.vkey")
        self.assertEqual(done.returncode, 1)
        self.assertIn("the value of KEY does not match the digest in the contract", done.stdout)

    def test_a_workflow_runs_again_only_for_another_value(self):
        def run():
            flow = {"name": "flow", "steps": {"fit": self.job()}}
            return self.succeeds("submit", self.write("flow.yaml", json.dumps(flow)), "--wait")
        run()
        self.restart_daemon()
        self.assertIn("unchanged", run())
        self.secret += "2"
        self.assertIn("$KEY has changed", run())
        self.assert_had_secret(2)

    def held_job(self):
        """A job that starts when the gate opens."""
        gate = self.new_gate()
        first = self.new_job(script=f"{gate}; echo 1 > r", environment={})
        return gate, self.new_job(after=[first])

    def test_a_cancelled_job_is_submitted_again_with_its_values(self):
        gate, job = self.held_job()
        self.succeeds("cancel", job)
        self.restart_daemon()
        owner = nexapod.Client(self.url, self.admin_token())
        self.assertEqual(owner.resubmit(job), [job + 1])
        gate.open()
        self.assert_had_secret(job + 1)
        self.succeeds("job", "purge", job)
        with self.assertRaisesRegex(nexapod.ApiError, f"the environment of job {job} was purged"):
            owner.resubmit(job)

    def test_a_job_never_runs_without_its_values(self):
        def flipped(path):
            data = path.read_bytes()
            path.write_bytes(data[:5] + bytes([data[5] ^ 1]) + data[6:])
        for cause, harm in (("is damaged", flipped), ("is missing", lambda path: path.unlink()),
                            ("is damaged", lambda path: path.write_bytes(b""))):
            gate, job = self.held_job()
            harm(self.state / f"environments/0/{job}")
            gate.open()
            self.assertEqual(self.wait_for([job]), {job: "failed"})
            self.assertIn(f"the environment of job {job} {cause}",
                          self.nexa("job", "verdict", job).stdout)
        self.assertEqual({node["state"] for node in self.document("node", "list")["nodes"]}, {"up"})

    def test_no_node_is_blamed_for_a_rerun_whose_values_are_gone(self):
        job = self.accepted_job()
        self.succeeds("node", "drain", "hpc-1")  # the only node that may settle a dispute
        self.succeeds("dispute", "open", job)
        (self.state / f"environments/0/{job}").unlink()
        self.succeeds("node", "drain", "hpc-1", "--undo")
        wait_until(lambda: any(word == "replica_lost" for word, _ in self.facts()))
        self.assertEqual({fact["ending"] for word, fact in self.facts() if word == "replica_lost"},
                         {"aborted"})
        self.assert_had_secret(job)
        self.assertEqual({node["state"] for node in self.document("node", "list")["nodes"]}, {"up"})

    def test_a_restored_job_names_the_values_that_the_backup_lacks(self):
        gate, job = self.held_job()
        gate.wait_for_replicas(2)
        self.back_up("backup")
        self.kill_daemon()
        gate.open()
        wait_until(lambda: not self.executors())
        shutil.rmtree(self.state)
        subprocess.run([NEXAD, "--restore", self.folder / "backup", "--state", self.state],
                       capture_output=True, check=True)
        self.start_daemon()
        self.assertEqual(self.wait_for([job]), {job: "failed"})
        self.assertIn("backups do not contain it", self.nexa("job", "verdict", job).stdout)


class Aging(Secrets, Years):
    def test_a_pack_has_no_values_and_its_job_can_be_disputed(self):
        job = self.accepted_job()
        self.pack_all_but()
        self.assertEqual(self.holders("state"), [f"state/environments/0/{job}"])
        self.succeeds("dispute", "open", job)
        wait_until(lambda: self.document("dispute", "list")["disputes"][0]["state"] == "rejected")
        self.succeeds("job", "purge", job)
        self.assertEqual(self.holders("state"), [])


class Retention(Secrets, ApiTest):
    cluster = FOUR_NODES.replace("fee: 0.025", "fee: 0.025, dispute_window: 1s").replace(
        "trusted_tier: hpc", "trusted_tier: hpc, vest_results: 0")

    def check_limit(self, limit):
        gate = self.new_gate()
        first = self.new_job(script=f"{gate}; {PROOF}")
        self.succeeds("cancel", self.new_job(after=[first]))
        gate.open()
        self.assert_had_secret(first)
        self.write("cluster.yaml", self.cluster + f"retention: {{{limit}: {{max_age: 1s}}}}\n")

        def is_gone():
            self.restart_daemon()  # which compacts the state, and begins a sweep
            return not self.holders("state")
        wait_until(is_gone)

    def test_values_go_with_the_outputs(self):
        self.check_limit("outputs")

    def test_values_go_with_the_record(self):
        self.check_limit("records")


class Agents(Secrets, AgentTest):
    offsite = True

    def test_after_a_purge_no_file_has_the_secret(self):
        for name in ("one", "two"):
            Agent(self, name).start()
        jobs = self.run_each_kind_of_job()
        self.assertIn("one", [one["node"] for job in jobs
                              for one in self.document("job", "show", job)["replicas"]])
        self.succeeds("job", "purge", *jobs)
        self.back_up("backup")
        self.assertEqual(self.holders("state", "backup", "archives", "one.log"), [])
        wait_until(lambda: not self.holders("one", "two"))

    def test_a_purge_removes_cached_inputs_also_from_an_agent_that_was_offline(self):
        online, offline = (Agent(self, name).start() for name in ("one", "two"))
        self.write("private", self.secret + " in a file")
        self.write("kept", "of another job")
        purged, _ = (self.accepted_job(inputs=[name]) for name in ("private", "kept"))
        for agent in (online, offline):
            wait_until(lambda: len(self.holders(agent.name)) == 1)
        offline.kill()
        self.succeeds("job", "purge", purged)
        wait_until(lambda: not self.holders("one"))
        self.assertEqual(len(self.holders("two")), 1)
        self.restart_daemon()
        offline.start()
        wait_until(lambda: not self.holders("two"))
        for agent in (online, offline):
            self.assertEqual([path.read_text() for path in (agent.state / "inputs").iterdir()],
                             ["of another job"])


if __name__ == "__main__":
    common.main()
