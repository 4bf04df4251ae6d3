"""What identifies a workflow, and the software that its steps use."""

import json
import os
import time

import common
from api_lab import ApiTest, wait_until


class Projects(ApiTest):
    def setUp(self):
        super().setUp()
        self.gate = self.new_gate()

    def flow(self, word, **more):
        return {"name": "study", "steps": {
            "one": {"script": f"{self.gate}; echo {word} > r", "outputs": ["r"], **more},
            "many": {"script": f"echo {word} > r", "outputs": ["r"], "after": ["one"],
                     "array": {"values": {"N": [1, 2]}}}}}

    def submit_from(self, directory, word):
        """The jobs that were submitted."""
        file = self.write(f"{directory}/flow.yaml", json.dumps(self.flow(word)))
        steps = self.document("submit", file.relative_to(self.folder))["steps"]
        return [job for step in steps for job in step["submitted"]]

    def cancelled(self, *jobs):
        """Those of the jobs that are cancelled, once all have ended."""
        self.gate.open()
        return [job for job, outcome in self.wait_for(jobs).items() if outcome != "accepted"]

    def test_projects_with_one_name_keep_their_jobs(self):
        directories = ("a", "b", os.fsdecode(b"caf\xe9"), os.fsdecode(b"caf\xe8"))
        jobs = [self.submit_from(name, f"w{i}") for i, name in enumerate(directories)]
        self.restart_daemon()
        (self.folder / "link").symlink_to("a")
        self.assertEqual(self.submit_from("link", "w0"), [])
        edited = self.submit_from("b", "edited")
        self.assertEqual(self.cancelled(*sum(jobs, []), *edited), jobs[1])
        self.stop_daemon()
        self.check_journals()

    def test_a_job_file_with_the_name_of_a_step_does_not_replace_it(self):
        jobs = self.submit_from("a", "a")
        other = self.submit(f"name: study.one\nscript: '{self.gate}'\noutputs: []\n")
        self.assertEqual(self.submit_from("a", "a"), [])
        self.assertEqual(self.cancelled(*jobs, other), [])

    def test_the_python_client_and_http_name_their_directory(self):
        client = self.client("alice")
        first = client.submit_workflow(self.flow("a"), directory=self.folder / "a")
        here = client.submit_workflow(self.flow("here"))
        bare = client.request("POST", "/workflows", self.flow("bare"))
        self.assertEqual(bare["cancelled"], 0)
        self.assertEqual(client.submit_workflow(self.flow("a"), directory=self.folder / "a"), first)
        self.assertEqual(client.plan_workflow(self.flow("edited"))["cancelled"], 3)
        listed = client.request("GET", "/jobs", group_arrays=True)["workflows"]
        self.assertEqual({row["directory"] for row in listed},
                         {"", os.getcwd(), str((self.folder / "a").resolve())})
        self.assertEqual(self.cancelled(first["one"], here["one"], bare["steps"][0]["job"]), [])

    def test_a_workflow_without_a_directory_lends_its_jobs_once_and_loses_none(self):
        """Release 0.4 has stored all workflows so."""
        client = self.client("alice")
        step = {"name": "study.one", **self.flow("a")["steps"]["one"]}
        old = client.request("POST", "/jobs", step, steps="one")["jobs"][0]["job"]
        other = client.submit_workflow(self.flow("b"), directory="b")["one"]
        self.assertEqual(client.submit_workflow(self.flow("a"), directory="a")["one"], old)
        copy = client.submit_workflow(self.flow("a"), directory="copy")["one"]
        self.assertEqual(len({old, other, copy}), 3)
        self.assertEqual(self.cancelled(old, other, copy), [])

    def test_a_resubmitted_step_stays_in_its_own_workflow(self):
        client = self.client("alice")
        a, b = (client.submit_workflow(self.flow(name), directory=name) for name in "ab")
        client.cancel(a["one"])
        client.wait(a["one"])
        [again] = client.resubmit(a["one"])
        self.assertEqual(client.submit_workflow(self.flow("a"), directory="a")["one"], again)
        self.assertEqual(client.submit_workflow(self.flow("b"), directory="b"), b)


class Software(ApiTest):
    def setUp(self):
        super().setUp()
        self.tools = self.folder / "tools"
        self.cluster_file.write_text(f"{self.cluster}software: [{self.tools}]\n")
        self.restart_daemon()
        self.write("flow.yaml", json.dumps({"name": "flow", "steps": {"call": {
            "software": [str(self.tools)], "script": "tool > r", "outputs": ["r"]}}}))
        self.runs = 0

    def install(self, name, number):
        """With one size and one time."""
        path = self.write(f"tools/bin/{name}", f"#!/bin/sh\necho {number}\n")
        path.chmod(0o755)
        os.utime(path, (1, 1))
        return path

    def run_flow(self):
        """Whether the step ran, and its result."""
        self.runs += 1
        [step] = self.document("run", "flow.yaml", "--socket", self.socket, "-o",
                               self.runs)["steps"]
        return bool(step["submitted"]), int((self.folder / f"{self.runs}/call/r").read_text())

    def test_only_another_content_runs_a_step_again(self):
        tool = self.install("tool", 1)
        wait_until(lambda: time.time() > tool.stat().st_ctime + 2.5)  # old enough for the cache
        self.assertEqual(self.run_flow(), (True, 1))
        [cache] = self.state.glob("images/software-*")
        cache.write_bytes(cache.read_bytes()[:32] + bytes(32) + cache.read_bytes()[64:])
        self.assertEqual(self.run_flow(), (False, 1))
        self.install("tool", 2)
        self.assertEqual(self.run_flow(), (True, 2))
        tool.touch()
        self.assertEqual(self.run_flow(), (False, 2))

    def test_a_link_that_leads_elsewhere_runs_a_step_again(self):
        self.install("v1", 1)
        self.install("v2", 2)
        link = self.tools / "bin/tool"
        for number in (1, 2):
            link.unlink(missing_ok=True)
            link.symlink_to(f"v{number}")
            os.utime(link, (1, 1), follow_symlinks=False)
            self.assertEqual(self.run_flow(), (True, number))


if __name__ == "__main__":
    common.main()
