#!/usr/bin/env python3
"""Makes the state of a mesh with agents and tokens, of a cluster with arrays and workflows, and of
Slurm clusters with native jobs and with checks.

usage, as root: NEXA=BUILD/cli/nexa SOURCE_DIR=. FIXTURE=PREFIX make_service_fixtures.py [CLASS]

It writes PREFIX-NAME.tar.gz for mesh, agents, workflows, secrets, tiers, slurm, checks and
screening. Their keys and tokens belong to these made-up clusters alone.
"""

import json
import os
import shutil
import signal
import tarfile
import unittest
from pathlib import Path

from fixture import CREDITS, LONG, SOURCES, VALIDATION, clear_environment, pack, with_long_periods

from agent_lab import MESH, OFFSITE_JOB, Agent, AgentTest
from api_lab import ApiTest, nexapod, wait_until
from check_lab import WRONG_ON, CheckTest
from daemon_lab import FOUR_NODES
from demo import RATES
from script_lab import ScriptTest
from slurm_lab import NOBODY
from workflows import steps

PREFIX = os.environ["FIXTURE"]


def answers(test, accounts):
    questions = [["credit", what, "--account", account]
                 for account in accounts for what in ("balance", "statement")]
    for row in test.document("queue", "--all")["jobs"]:
        kinds = {"accepted": ["show", "verdict", "result", "log"], "failed": ["show", "verdict"]}
        questions += [["job", kind, row["job"]] for kind in kinds.get(row["state"], [])]
    return [[words, test.document(*words)] for words in questions]


def save(test, name, expected, files, stop=None):
    """Adds an archive of job 1, stops nexad, with `stop` if given, and writes the fixture."""
    test.succeeds("job", "result", 1, "--archive", "archive.tar")
    (stop or test.stop_daemon)()
    with tarfile.open(test.folder / "archive.tar") as archive:
        for key in ("nodes.vkeys", "coordinator.vkey"):
            files[key] = test.write(key, archive.extractfile(f"1.evidence/{key}").read())
    questions = [["replay", "state/facts.jsonl"], ["ledger", "verify", "state/ledger.jsonl"],
                 ["ledger", "balance", "state/ledger.jsonl"],
                 ["attest", "verify", "--archive", "archive.tar", "--key", "nodes.vkeys",
                  "--verifier", "coordinator.vkey", "--quorum", "2"]]
    expected["files"] = [[words, test.document(*words)] for words in questions]
    files |= {"state": test.state, **{path.name: path for path in test.folder.glob("archive.*")},
              "expected.json": test.write("expected.json", json.dumps(expected))}
    pack(f"{PREFIX}-{name}.tar.gz", files)


def save_slurm(test, name, expected, files, stop=None):
    (test.folder / "state").symlink_to(test.state)
    files |= {"state.yaml": test.lab.own / "cluster.yaml", "keys": test.lab.own / "keys"}
    save(test, name, expected, files, stop)


class Mesh(AgentTest):
    cluster = with_long_periods(MESH.replace("window: 1h", f"window: {LONG}")).replace(
        "agents:\n", "agents:\n  heartbeat: 1s\n").replace(
        "validation:\n", "validation:\n  vest_results: 3\n")

    def token(self, user, scope):
        return super().token(user, scope, "--expires", LONG if scope == "node" else "never")

    def test_make(self):
        agents = [Agent(self, name).start() for name in ("one", "two")]
        tokens = {"submit": self.token("alice", "submit"), "read": self.token("alice", "read"),
                  "admin": self.token("root", "admin"), "revoked": self.token("bob", "submit"),
                  "expired": super().token("carol", "submit", "--expires", "1s")}
        alice, admin = (nexapod.Client(self.url, tokens[name]) for name in ("submit", "admin"))
        for token in admin.request("GET", "/tokens")["tokens"]:
            if token["user"] == "bob":
                admin.request("DELETE", f"/tokens/{token['id']}")
        for more in ({"script": "echo said; sleep 3; seq 3 > out.txt"}, {"array": "1-8"},
                     {"name": "typo", "script": "exit 3"},
                     {"name": "date", "script": "(echo 1; echo at $(date +%s.%N)) > out.txt"}):
            for job in alice.submit({**OFFSITE_JOB, **more}):
                alice.wait(job)
        for agent in agents:
            agent.process.terminate()
            agent.process.wait()
        self.restart_daemon()
        paths = ["/tokens", "/jobs", "/jobs?state=failed", "/leaderboard"]
        expected = {"tokens": tokens, "daemon": answers(self, ["alice", "one", "two"]),
                    "http": {path: self.http("GET", path, tokens["admin"]).json for path in paths}}
        save(self, "mesh", expected, {"state.yaml": self.cluster_file,
                                      **{agent.name: agent.state for agent in agents}})


class Agents(Mesh):
    """Each agent has a cached input, and a result that it could not upload."""

    def test_make(self):
        agents = [Agent(self, name).start() for name in ("one", "two")]
        alice, gate = self.client("alice"), self.new_gate()
        sort = {**OFFSITE_JOB, "script": "sort /input/words > out.txt",
                "inputs": [alice.upload(self.write("words", "b\na\n"))]}
        alice.wait(alice.submit(sort)[0])
        (job,) = alice.submit({**sort, "script": f"{gate}; {sort['script']}"})
        gate.wait_for_replicas(2)
        self.assertEqual(set(self.replicas(alice, job)), {"one", "two"})

        def stop():
            self.stop_daemon()
            gate.release()
            for agent in agents:
                wait_until(lambda: not agent.executors())
                agent.process.terminate()
                agent.process.wait()

        save(self, "agents", {"job": job},
             {"state.yaml": self.cluster_file, **{one.name: one.state for one in agents}}, stop)


class Workflows(ApiTest):
    """Its jobs belong to a token's user, so that any user can continue them."""

    cluster = with_long_periods(FOUR_NODES).replace("validation: {",
                                                    "validation: {vest_results: 3, ")

    def submit_file(self, name, document, *words):
        path = self.write(f"project/{name}.yaml", json.dumps({"name": name, **document}))
        return self.document("--server", self.url, "--token", self.alice, "submit", path, *words)

    def run_file(self, *arguments):
        submitted = self.submit_file(*arguments)
        wait_until(lambda: not self.document("queue")["jobs"])
        return submitted

    def stop_during_a_step(self):
        """The replicas of the first step end while nexad is down, and the other steps wait."""
        slow, gate = steps(), self.new_gate()
        slow["prepare"]["script"] += f"; {gate}"
        slow["report"] |= {"script": "cat $PARTS > all", "environment": {"PARTS": "/input/fit/*/r"}}
        self.submit_file("open", {"steps": slow})
        gate.wait_for_replicas(2)
        self.stop_daemon()
        gate.release()
        wait_until(lambda: not self.executors())

    def test_make(self):
        self.alice = self.token("alice", "submit", "--expires", "never")
        for name, text in (("data", "12\n"), ("table.csv", "D\n1\n2\n3\n"), ("parts/a", "a\n"),
                           ("parts/b", "b\n")):
            self.write(f"project/{name}", text)
        self.run_file("done", {"steps": steps()})
        table = {"array": {"csv": "table.csv"}, "inputs": ["parts"], "outputs": ["r"]}
        script = "test $D -le {} && echo $D $(cat /input/parts/*) > r"
        array = self.run_file("table", {**table, "script": script.format(1)})["jobs"][0]["job"]
        self.run_file("table", {**table, "script": script.format(2)}, "--rerun", array)
        self.write("project/table.yaml",
                   json.dumps({"name": "table", **table, "script": script.format(3)}))
        files = self.run_file("files", {"array": {"files": "parts/*", "max_failures": 1},
                                        "script": "cp /input/$NEXA_ARRAY_VALUE r",
                                        "outputs": ["r"]})["jobs"][0]["job"]
        purged = self.run_file("purged", {"script": "echo 1 > r", "outputs": ["r"]})
        self.succeeds("job", "purge", purged["jobs"][0]["job"])
        questions = [["queue", f"{first}_all"] for first in (2, array, files)]
        questions += [["job", kind, row["job"]] for row in self.document("queue", "--all")["jobs"]
                      for kind in ("show", "verdict")]
        expected = {"token": self.alice, "table": array, "purged": purged["jobs"][0]["job"],
                    "daemon": [[words, self.document(*words)] for words in questions]}
        save(self, "workflows", expected,
             {"state.yaml": self.cluster_file, "project": self.folder / "project"},
             self.stop_during_a_step)


class Secrets(ApiTest):
    """Jobs in every state with one secret, before and after the event log was archived."""

    cluster = with_long_periods(FOUR_NODES)
    secret = "made-up-secret-4c1f09"

    def submit_with_secret(self, script='printf %s "$KEY" | sha256sum | cut -c-64 > r', **keys):
        path = self.write("job.yaml", json.dumps({"name": "job", "script": script, "outputs": ["r"],
                                                  "environment": {"KEY": self.secret}, **keys}))
        return self.document(*self.alice, "submit", path)["jobs"][0]["job"]

    def finish(self, **jobs):
        wait_until(lambda: not self.document("queue")["jobs"])
        self.jobs |= jobs

    def test_make(self):
        self.alice = ("--server", self.url, "--token",
                      self.token("alice", "submit", "--expires", "never"))
        self.jobs = {}
        self.finish(archived=self.submit_with_secret())
        self.succeeds("backup", "--archive-log", "segments", "--socket", self.socket)
        self.finish(accepted=self.submit_with_secret(), purged=self.submit_with_secret(),
                    failed=self.submit_with_secret('echo "no licence for $KEY" >&2; exit 2'),
                    indexes=self.submit_with_secret(array="0-1"),
                    sweep=self.submit_with_secret(array={"values": {"D": [1, 2]}}))
        flow = self.write("flow.yaml", json.dumps({"name": "flow", "steps": {
            "piped": {"script": "seq 3 | wc -l > r", "outputs": ["r"]},
            "plain": {"script": "seq 3 > r", "outputs": ["r"]},
            **{name: {"script": "seq 3 > r", "outputs": ["r"], "array": {"values": {"D": values}}}
               for name, values in (("sign", ["-O2", "O3"]), ("word", ["O2", "O3"]))},
            **{f"reads_{name}": {"script": f"cp /input/{name}/tasks.csv r", "outputs": ["r"],
                                 "inputs": [f"step://{name}"]}
               for name in ("sign", "word")}}}))
        self.succeeds(*self.alice, "submit", flow, "--wait")
        self.succeeds("job", "purge", self.jobs["purged"])
        self.succeeds(*self.alice, "job", "result", self.jobs["accepted"], "--archive", "old.tar")
        with tarfile.open(self.folder / "old.tar") as archive:
            contract = archive.extractfile(f"{self.jobs['accepted']}.evidence/contract.json").read()
        for node in ("cpu-1", "cpu-2", "cpu-3", "cpu-4", "hpc-1"):
            self.succeeds("node", "drain", node)
        self.jobs["open"] = self.submit_with_secret()
        contracts = {row["job"]: self.document("job", "show", row["job"])["contract"]
                     for row in self.document("queue", "--all", "--tasks")["jobs"]}
        save(self, "secrets", {"secret": self.secret, "token": self.alice[3], "jobs": self.jobs,
                               "contract": contract.decode(), "contracts": contracts},
             {"state.yaml": self.cluster_file, "segments": self.folder / "segments",
              "flow.yaml": flow},
             self.stop_with_whole_log)

    def stop_with_whole_log(self):
        self.stop_daemon()
        shutil.copytree(self.folder / "segments", self.state / "log", dirs_exist_ok=True)


class Tiers(ApiTest):
    """A catalogue, screenings with readings, a renamed tier and a node that was sold."""

    cluster = with_long_periods(FOUR_NODES)

    def reload(self, text, tier):
        self.cluster_file.write_text(text + "catalog: tiers.yaml\n")
        self.daemon.send_signal(signal.SIGHUP)
        wait_until(lambda: self.document("node", "list")["nodes"][0]["tier"] == tier)

    def test_make(self):
        job = "{name: j, tier: cpu, script: echo 1 > r, outputs: [r], resources: {memory: 64 MiB}}"
        self.wait_for([self.submit(job)])
        five = (SOURCES / "tests/data/tiers/five.yaml").read_text()
        catalog = self.write("tiers.yaml", five.replace("small", "small, formerly: [cpu]").replace(
            "large", "large, formerly: [hpc]"))
        self.reload(self.cluster.replace("lab-", "new-"), "small")
        self.succeeds("node", "screen", "--all", "--wait")
        self.wait_for([self.submit(job)])
        save(self, "tiers", {"daemon": answers(self, [])},
             {"state.yaml": self.cluster_file, "tiers.yaml": catalog})


class Slurm(ScriptTest):
    @classmethod
    def setUpClass(cls):
        cls.bring_up(validation=VALIDATION, accounting=True, spank_only=True,
                     slurm={"billing": {"rates": RATES, "interval": "1s"}})

    def has_billed_all(self):
        lines = self.slurm("sacct", "-aXDnP", "-A", "physics", "-o", "ElapsedRaw", "-Snow-1hour",
                           "-Enow", "--state=R,CD,RQ,F,CA,NF,TO")
        statement = self.document("credit", "statement", "--account", "physics")["lines"]
        return sum(map(int, lines.split())) == sum(
            line["seconds"] for line in statement if line["what"] == "settle")

    def test_make(self):
        self.change_cluster(credits=self.lab.read_cluster()["credits"] | CREDITS)
        self.slurm("sacctmgr", "-i", "add", "account", "physics")
        self.slurm("sacctmgr", "-i", "add", "user", "nobody", "account=physics")
        wait_until(lambda: self.call_sbatch("sleep 2", "--account=physics").returncode == 0)
        self.verified("sort words > sorted; rm words; echo done; sleep 2")
        self.verified("srun echo task > tasks; echo $RANDOM$RANDOM", "--nodes=2")
        self.verified("echo partial > part; echo no >&2; exit 3", state="FAILED")
        self.verified("echo $RANDOM$RANDOM > random", state="FAILED")
        late = self.submit(json.dumps({"name": "late", "isolation": "native", "time_limit": "2s",
                                       "script": "sleep 600", "outputs": [],
                                       "resources": {"memory": "64 MiB"}}))
        self.finish(self.sbatch("sleep 600", "--nexa-redundancy=2", "--time=1"), 600)
        self.wait_for([late], 600)
        wait_until(lambda: not self.slurm("squeue", "--noheader"), 600)
        wait_until(self.has_billed_all)
        save_slurm(self, "slurm", {"daemon": answers(self, ["physics"])}, {})


class Checks(CheckTest):
    # The record of a job names its directory, so the test unpacks it to the same place.
    HOME = Path("/tmp/nexapod-fixture-checks/home")

    @classmethod
    def setUpClass(cls):
        # The Slurm of a test counts from 1, and must not know these jobs.
        cls.bring_up_for_checks("FirstJobId=5000", validation=VALIDATION)

    def setUp(self):
        super().setUp()
        self.home = self.HOME
        self.home.mkdir(mode=0o700, parents=True)
        self.addCleanup(shutil.rmtree, self.home)
        os.chown(self.home, NOBODY, NOBODY)
        self.own("words", "b\na\n")
        cluster = self.lab.read_cluster()
        self.change_cluster(credits=cluster["credits"] | CREDITS,
                            checks={"wait": "3650d", "keep": "3650d"},  # the maximum
                            nodes=[node | {"host_class": "lab"} for node in cluster["nodes"]])

    def finished_checks(self):
        rounding = "e=0.1234567890123456; [[ $SLURM_JOB_NODELIST != n1 ]] || e=0.1234567890123457\n"
        jobs = {}
        for outcome, *job in (("confirmed", "date; sort words > sorted"),
                              ("varies", "echo $RANDOM$RANDOM > random"), ("unchecked", "true"),
                              ("differs", rounding + "echo $e > exact", "-w", "n1"),
                              ("wrong", WRONG_ON.format("n3") + "echo $e > energy", "-w", "n3"),
                              ("derived", "sha256sum energy > sum", "-w", "n2"),
                              ("partly", "sort words > known; echo $SRANDOM > run")):
            jobs[outcome] = self.checked(*job)
            self.assert_outcome(jobs[outcome], outcome)
        jobs["sample"] = self.sbatch("echo $SLURM_ARRAY_TASK_ID > task$SLURM_ARRAY_TASK_ID",
                                     "--array=1-4", "--mem=100M", "--nexa-check=50%")
        self.checks_of(jobs["sample"])
        self.until(lambda: not self.slurm("squeue", "--noheader"))
        return jobs

    def stop_with_open_checks(self, expected):
        """Two checks wait for nodes, and the record of a third job stays in its node's spool."""
        others = [node["name"] for node in self.lab.read_cluster()["nodes"][1:]]
        self.slurm("scontrol", "update", f"nodename={','.join(others)}", "state=drain", "reason=x")
        pending = expected["pending"] = {}
        # Only the record has the earlier content of `counter`.
        self.own("counter", "1\n")
        for outcome, script in (("confirmed", "n=$(< counter); echo $((n + 1)) > counter"),
                                ("wrong", WRONG_ON.format("n1") + "echo total $e > total")):
            job = pending[outcome] = self.checked(script, "-w", "n1")
            self.until(lambda: "waits in Slurm" in self.lab.nexa("check", job).stdout)
        expected["report"] = json.loads(self.lab.succeeds("--json", "check", "--report"))
        self.stop_daemon()
        pending["spooled"] = self.checked("sort -r words > reversed", "-w", "n1")
        self.finish(pending["spooled"])
        self.until(lambda: list(self.lab.spools.glob("n1/checks/*/header.json")))

    def test_make(self):
        self.verified("echo 1 > first")
        jobs = self.finished_checks()
        bundle = self.folder / "check.intoto.jsonl"
        self.lab.succeeds("check", jobs["confirmed"], "--attestation", bundle)
        expected = {"home": str(self.home), "finished": jobs,
                    "checks": [[job, self.checks_of(job)] for job in jobs.values()],
                    "statuses": self.statuses()}
        save_slurm(self, "checks", expected,
                   {"home": self.home, "spool": self.lab.spools, bundle.name: bundle},
                   lambda: self.stop_with_open_checks(expected))


class Screening(Checks):
    """Results of hardware tests, a ranking of ordinary jobs, and repeats of checked jobs."""

    def test_make(self):
        self.verified("echo 1 > first")
        self.change_cluster(screening={"share": 0, "memory": 0.05, "tests": [
            {"name": "link", "command": "echo port 1; test $SLURMD_NODENAME != n4"}]})
        for node in ("n2", "n4"):
            self.lab.nexa("node", "screen", node, "--wait")
        crash = "test $SLURM_JOB_NODELIST != n6 || kill -SEGV $$"
        for user in (NOBODY, 1) * 6:
            for node in range(1, 7):
                self.lab.call("sbatch", "-o/dev/null", f"-wn{node}", "--mem=100M", "-Jsolver",
                              "--wrap", crash, user=user)
            self.until(lambda: not self.slurm("squeue", "--noheader", "--name=solver"))
        self.until(lambda: "n6" in self.statuses(), 300)
        jobs = {"confirmed": self.checked("sort words > sorted", "-wn2"),
                "wrong": self.checked(WRONG_ON.format("n3") + "echo $e > energy", "-wn3")}
        for outcome, job in jobs.items():
            self.assert_outcome(job, outcome)
            self.lab.nexa("check", job, "--repeat-on", "n5", "--wait", user=NOBODY)
        self.until(lambda: not self.slurm("squeue", "--noheader"))
        nodes = [self.node(f"n{number}") for number in range(1, 7)]
        kept = ("name", "assessment", "controls", "estimate", "tests")
        expected = {"home": str(self.home), "finished": jobs,
                    "checks": [[job, self.checks_of(job)] for job in jobs.values()],
                    "nodes": [{key: node[key] for key in kept if key in node} for node in nodes]}
        save_slurm(self, "screening", expected, {"home": self.home})


if __name__ == "__main__":
    clear_environment()
    unittest.main()
