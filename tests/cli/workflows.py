"""Workflow files: the order of steps, what a second run skips, and the example on agents."""

import json
import shutil

import common
from agent_lab import Agent, AgentTest
from api_lab import ApiTest, nexapod, wait_until
from daemon_lab import DaemonTest


def steps():
    return {
        "report": {"script": "cat /input/fit/*/r > all", "inputs": ["step://fit/r"],
                   "outputs": ["all"]},
        "fit": {"script": "expr $(cat /input/n) / $D > r", "inputs": ["step://prepare/n"],
                "outputs": ["r"], "array": {"values": {"D": [1, 2]}}},
        "prepare": {"script": "cp /input/data n", "inputs": ["data"], "outputs": ["n"]}}


class LocalNodes(DaemonTest):
    def setUp(self):
        super().setUp()
        self.start_daemon()
        self.write("data", "12\n")
        self.steps = steps()
        self.runs = 0

    def file(self):
        return self.write("flow.yaml", json.dumps({"name": "flow", "steps": self.steps}))

    def run_flow(self):
        """How many jobs each step has submitted, and the report."""
        self.runs += 1
        document = self.document("run", self.file(), "--socket", self.socket, "-o", self.runs)
        return ([len(step["submitted"]) for step in document["steps"]],
                (self.folder / f"{self.runs}/report/all").read_text().split())

    def test_only_what_has_changed_runs_again(self):
        self.assertEqual(self.run_flow(), ([1, 2, 1], ["12", "6"]))
        self.assertEqual((self.folder / "1/fit/1/r").read_text(), "6\n")
        self.stop_daemon()
        self.start_daemon()
        self.steps["fit"]["time_limit"] = "5m"
        self.assertEqual(self.run_flow(), ([0, 0, 0], ["12", "6"]))
        self.steps["fit"]["array"]["values"]["D"] = [1, 3, 4]
        self.assertEqual(self.run_flow(), ([0, 2, 1], ["12", "4", "3"]))
        self.steps["report"]["script"] = "cat /input/fit/*/r | sort -n > all"
        self.assertEqual(self.run_flow(), ([0, 0, 1], ["3", "4", "12"]))
        self.steps["fit"]["array"]["values"]["D"] = [1, 3]
        self.assertEqual(self.run_flow(), ([0, 0, 1], ["4", "12"]))
        self.write("data", "24\n")
        self.assertEqual(self.run_flow(), ([1, 2, 1], ["8", "24"]))
        self.succeeds("job", "purge", self.document("queue", "--all")["jobs"][-1]["job"])
        self.assertEqual(self.run_flow(), ([0, 0, 1], ["8", "24"]))

    def test_a_failure_is_explained_and_only_its_task_runs_again(self):
        self.steps["fit"]["array"]["values"]["D"] = [1, 0]
        done = self.nexa("submit", self.file(), "--wait")
        self.assertEqual(done.returncode, 1, done.stderr)
        self.assertRegex(done.stdout, "step fit: job 3: failed.*division by zero")
        self.succeeds("wait", "2_0")
        self.steps["fit"]["array"]["values"]["D"] = [1, 2]
        self.assertEqual(self.run_flow(), ([0, 1, 1], ["12", "6"]))

    def test_open_steps_are_not_submitted_twice(self):
        self.steps["prepare"]["script"] = "sleep 60"
        lines = self.succeeds("submit", self.file(), "--parsable")
        self.assertEqual(lines, "prepare|1\nfit|2_all\nreport|4\n")
        self.assertEqual(self.succeeds("submit", self.file(), "--parsable"), lines)
        self.steps["fit"]["array"]["values"]["D"] = [1, 5]
        self.succeeds("submit", self.file())
        self.assertEqual([self.state_of(job) for job in range(2, 7)],
                         ["held", "cancelled", "failed", "held", "held"])

    def test_a_run_fetches_its_own_tasks_when_another_replaces_them(self):
        gate = self.new_gate()
        self.steps = {"a": {"script": f"test $D != slow || {gate}; echo $D > r", "outputs": ["r"],
                            "array": {"values": {"D": ["mine", "slow"]}}}}
        first = self.start("run", self.file(), "--socket", self.socket, "-o", "first")
        wait_until(lambda: self.nexa("wait", 1).returncode == 0)
        self.steps["a"]["array"]["values"]["D"][0] = "other"
        self.succeeds("submit", self.file())
        gate.open()
        first.communicate(timeout=60)
        self.assertEqual((first.returncode, (self.folder / "first/a/0/r").read_text()),
                         (0, "mine\n"))

    def test_a_target_of_make_among_the_inputs_is_warned_of(self):
        self.write("project/out.txt", "stale")
        for make, is_warned in (("make", True), ("make -B", False), ("./remake", False)):
            self.steps = {"a": {"script": f"cp -r /input/project/. .;{make}", "inputs": ["project"],
                                "outputs": ["out.txt"]}}
            done = self.nexa("submit", self.file())
            self.assertEqual("'project/out.txt' may not be rebuilt" in done.stderr, is_warned)

    def test_errors_name_their_place_and_submit_nothing(self):
        step = "    script: 'true'\n    outputs: []\n"
        for text, says in (
                (f"  a:\n{step}    after: [bb]\n  b:\n{step}", [":6:13", "did you mean 'b'"]),
                (f"  a:\n{step}    inputs: [step://a/x]\n", [":3:3", "cycle"]),
                (f"  a:\n{step}  b:\n    outputs: []\n", ["neither 'command' nor 'script'"]),
                (f"  a:\n    script: x\n    outputs: [d/x]\n  b:\n{step}"
                 "    inputs: [step://a/d/y]\n", [":9:14", "not among the outputs"]),
                ("  a:\n    script: x\n", ["outputs"]), (f"  ../a:\n{step}", ["invalid name"]),
                ("  - a\n", ["a mapping of 1 to 200"]), (f"  a:\n{step}array: 1-2\n", [":6:1"])):
            self.fails(2, "submit", self.write("w.yaml", f"name: w\nsteps:\n{text}"), says=says)
        self.assertEqual(self.document("queue", "--all")["jobs"], [])


class PythonClient(ApiTest):
    def test_it_shares_its_steps_with_the_command(self):
        client = self.client("alice")
        flow = {"name": "flow", "steps": steps()}
        self.write("flow.yaml", json.dumps(flow))
        flow["steps"]["prepare"]["inputs"] = [client.upload(self.write("data", "12\n"))]
        jobs = client.submit_workflow(flow, directory=self.folder)
        self.assertEqual(jobs, {"prepare": 1, "fit": "2_all", "report": 4})
        client.wait(4)
        self.assertEqual(client.download(4, self.folder / "out")[0].read_text(), "12\n6\n")
        self.assertEqual(client.submit_workflow(flow, directory=self.folder), jobs)
        text = self.succeeds("--server", self.url, "--token", self.token("alice", "submit"),
                             "run", "flow.yaml")
        self.assertEqual(text.count(": unchanged\n"), 3, text)
        self.assertEqual(self.client("bob").submit_workflow(
            {"name": "flow", "steps": {"fit": {"script": "true", "outputs": []}}}), {"fit": 5})

    def test_a_cancelled_workflow_is_resubmitted_with_its_dependencies(self):
        client = self.client("alice")
        flow = {"name": "my.flow", "steps": steps()}
        gate = self.new_gate()
        flow["steps"]["prepare"] = {"script": f"{gate}; echo 12 > n", "outputs": ["n"]}
        client.submit_workflow(flow)
        client.cancel(1)
        client.wait(4)
        gate.open()
        self.assertRaisesRegex(nexapod.ApiError, "4 again: job 2 has failed", client.resubmit, 4)
        self.assertRaisesRegex(nexapod.ApiError, "not found", self.client("bob").resubmit, 1)
        self.assertEqual(client.resubmit(1), [5])
        self.restart_daemon()
        self.assertEqual(client.resubmit(1, "2_all", 4), [6, 7, 8])
        self.assertEqual(client.resubmit(1, "2_all", 4), [])
        client.wait(8)
        self.assertEqual(client.download(8, self.folder / "out")[0].read_text(), "12\n6\n")
        self.assertEqual(client.submit_workflow(flow), {"prepare": 5, "fit": "2_all", "report": 8})
        (listed,) = client.request("GET", "/jobs", group_arrays=True)["workflows"]
        self.assertEqual([(step["step"], step["counts"]["accepted"]) for step in listed["steps"]],
                         [("prepare", 1), ("fit", 2), ("report", 1)])


class Example(AgentTest):
    def test_a_chain_per_sample_on_agents(self):
        for name in ("ana", "ben"):
            Agent(self, name, cores=2).start()
        shutil.copytree(common.SOURCES / "examples/08-workflow", self.folder / "example")
        command = ["--server", self.url, "--token", self.token("alice", "submit"), "run",
                   "example/workflow.yaml", "--json"]
        process = self.start(*command)
        fit = json.loads(process.communicate(timeout=600)[0])["steps"][1]
        self.assertEqual((process.returncode, len(fit["jobs"])), (0, 12))
        samples = self.folder / "example/samples.csv"
        self.assertEqual((self.folder / "oscillator-results/report/fits.csv").read_text(),
                         samples.read_text())
        job = self.client("alice").job(fit["jobs"][-1]["job"])
        self.assertIn(job["replicas"][0]["node"], ("ana", "ben"))
        samples.write_text(samples.read_text().replace("iron", "gold,2.5,0.15\niron"))
        again = json.loads(self.succeeds(*command))
        self.assertEqual([len(step["submitted"]) for step in again["steps"]], [1, 1, 1])


if __name__ == "__main__":
    common.main()
