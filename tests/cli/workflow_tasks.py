"""Named tasks, chains and gathers, and what a later step gets of a result."""

import csv
import json
import os
import subprocess

import common
from agent_lab import OFFSITE_JOB, Agent, AgentTest
from api_lab import ApiTest, nexapod, wait_until
from daemon_lab import FOUR_NODES, DaemonTest


def table(path):
    with open(path, encoding="utf-8") as file:
        return list(csv.DictReader(file))


def step(script, **keys):
    return {"script": script, "outputs": ["r"], "time_limit": "1m", **keys}


class FlowTest(DaemonTest):
    def setUp(self):
        super().setUp()
        self.start_daemon()

    def flow(self, **steps):
        return self.write("flow.yaml", json.dumps({"name": "flow", "steps": steps}))

    def run_file(self, file, output, *words):
        return self.nexa("run", file, "--socket", self.socket, "-o", output, *words)

    def read(self, name):
        return (self.folder / name).read_text()


class HiddenErrors(FlowTest):
    def test_each_step_shows_its_error_message_once(self):
        tasks = {"values": {"s": ["x", "y", "z"]}}
        done = self.run_file(self.flow(a=step("cat lost > r || :", array=tasks),
                                       b=step("cat gone || echo 0 > r", array=tasks)), "out")
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertEqual(done.stderr.count("'r' is empty, and the job wrote"), 1, done.stderr)
        self.assertEqual(done.stderr.count("standard error: cat: gone"), 1, done.stderr)


class Chains(FlowTest):
    def chains(self, *samples):
        return self.flow(
            a=step("test $s != bad; echo $s > r", array={"values": {"s": samples}, "name_by": "s"}),
            b=step("cat /input/r /input/r > r", array={"follow": "a"}, inputs=["step://a/r"]),
            c=step("cat /input/a/r /input/r > r", array={"follow": "b", "max_failures": 9},
                   inputs=["step://a", "step://b/r"]),
            all=step("cp /input/c/tasks.csv r", inputs=["step://c"]))

    def test_a_sample_fails_and_runs_by_itself(self):
        self.assertEqual(self.run_file(self.chains("x", "bad", "y"), "1").returncode, 1)
        self.assertEqual([list(row.values()) for row in table(self.folder / "1/c/tasks.csv")],
                         [["0", "x", "7", "accepted", "compared", "x"],
                          ["1", "bad", "8", "failed", "unverified", "bad"],
                          ["2", "y", "9", "accepted", "compared", "y"]])
        self.assertIn("flow.c (s=bad)", self.succeeds("queue", "7_failed"))
        done = self.run_file(self.chains("y", "new", "x"), "2")
        self.assertEqual(done.stdout.count("1 task submitted, 2 kept: new\n"), 3, done.stdout)
        self.assertEqual((self.read("2/c/new/r"), self.read("2/c/y/r")), ("new\n" * 3, "y\n" * 3))
        self.assertEqual(self.read("2/all/r"), self.read("2/c/tasks.csv"))
        self.assertEqual(self.document("job", "show", "7_0")["job"], 9)

    def test_a_dry_run_says_what_force_would_run(self):
        file = self.chains("x")
        self.succeeds("submit", file, "--wait")
        self.assertRegex(self.run_file(file, "1", "--dry-run", "--force", "c").stdout,
                         "^step a: unchanged\nstep b: unchanged\nstep c: 1 task would .*: forced\n"
                         "step all: 1 job would .*: what it takes from earlier jobs has changed\n$")
        self.fails(2, "submit", file, "--force", "alll", says="did you mean 'all'")
        self.assertEqual(self.succeeds("submit", "--force", "c", file, "--parsable"),
                         "a|1_all\nb|2_all\nc|5_all\nall|6\n")

    def test_a_refused_workflow_changes_nothing(self):
        self.succeeds("submit", self.flow(a=step("sleep 60")))
        for code, keys, says in ((3, {"resources": {"cores": 99}}, "no node is large enough"),
                                 (2, {"inputs": ["absent"]}, "absent"),
                                 (2, {"array": {"values": [1, 1], "name_by": "value"}}, "both"),
                                 (2, {"array": {"follow": "a"}}, "no tasks to follow"),
                                 (2, {"after": [77]}, "job 77 not found"),
                                 (4, {"array": "1-9999", "time_limit": "9h"}, "may cost")):
            self.fails(code, "submit", self.flow(a=step("other"), b=step("true", **keys)),
                       says=["flow.yaml:1:", says])
        self.fails(2, "submit", self.flow(**{f"s{n}": step("true") for n in range(201)}),
                   says="201 steps; the limit is 200")
        self.assertEqual([job["state"] for job in self.document("queue", "--all")["jobs"]],
                         ["running"])
        self.assertIn("1 open job of an earlier version cancelled",
                      self.succeeds("submit", self.flow(renamed=step("sleep 60"))))

    def test_a_rerun_replaces_the_open_tasks_whose_settings_have_changed(self):
        job = {"name": "a", **step("sleep 60", array="0-1")}
        self.succeeds("submit", self.write("a.yaml", json.dumps(job)))
        self.succeeds("cancel", "1_0")
        for limit, indexes in (("1m", [0]), ("2m", [0, 1])):
            file = self.write("a.yaml", json.dumps({**job, "time_limit": limit}))
            again = self.document("submit", file, "--rerun", 1)
            self.assertEqual([one["index"] for one in again["jobs"]], indexes)
        self.assertEqual(len(self.document("queue")["jobs"]), 2)


class Trees(FlowTest):
    def test_links_are_passed_on_and_each_omission_is_named(self):
        make = ("mkdir -p r/d r/empty; cd r; echo 1 > d/f; echo $RANDOM > log; ln -s d/f file; "
                "ln -s d directory; ln -s gone nowhere; ln -s .. d/up; ln -s log secret")
        done = self.run_file(self.flow(
            a=step(make, outputs=["r", {"path": "r/log", "compare": False}]),
            b=step("(cd /input; grep -r .) | sort > r",
                   inputs=["step://a/r", "step://a/r/file", "step://a/r/directory/f"])), "out")
        self.assertEqual(self.read("out/b/r").split(),
                         ["f:1", "file:1", "r/d/f:1", "r/directory/f:1", "r/file:1"])
        for name in ("empty", "log", "nowhere", "d/up", "secret"):
            self.assertIn(f"lacks the output 'r/{name}'", done.stderr)

    def test_a_gather_names_the_tasks_without_their_optional_output(self):
        done = self.run_file(self.flow(
            a=step("[ $NEXA_ARRAY_INDEX = 0 ] || touch r", array="0-1",
                   outputs=[{"path": "r", "optional": True}]),
            b=step("ls /input/a > r", inputs=["step://a"])), "out")
        self.assertEqual(self.read("out/b/r"), "1\ntasks.csv\n")
        self.assertIn("'a/0' (it is optional)", done.stderr)
        inputs = self.document("job", "show", 3)["description"]["inputs"]
        self.assertEqual([(one["name"], one["from"]) for one in inputs],
                         [("a/0", "job://1"), ("a/1", "job://2")])
        self.succeeds("job", "result", "1_all", "--replica", 1, "-o", "raw")
        self.assertEqual(table(self.folder / "raw/tasks.csv")[1]["assurance"], "unverified")

    def test_more_files_than_an_attestation_lists(self):
        self.run_file(self.flow(a=step("mkdir r; cd r; seq 10001 | xargs touch"),
                                b=step("ls /input/r | wc -l > r", inputs=["step://a/r"])), "out")
        self.assertEqual(self.read("out/b/r"), "10001\n")

    def test_every_layout_of_results_has_its_table(self):
        for array, words, path in (("0-1", ["-o", "jobs"], "jobs/tasks.csv"),
                                   ("4-4", ["-o", "one"], "one/tasks.csv"),
                                   ("0-1", [], "a.4.tasks.csv"),
                                   ({"range": "9-10", "name_by": "index"}, [], "a-6/tasks.csv")):
            job = {"name": "a", **step("printf $NEXA_ARRAY_INDEX > r", array=array)}
            self.succeeds("run", self.write("a.yaml", json.dumps(job)), "--socket", self.socket,
                          *words)
            for row in table(self.folder / path):
                result = (self.folder / path).parent / row["directory"] / "r"
                self.assertEqual(result.read_text(), row["index"])
        self.assertEqual(sorted(os.listdir(self.folder / "a-6")), ["09", "10", "tasks.csv"])


class Credits(FlowTest):
    cluster = FOUR_NODES.replace("welcome: 10000", "welcome: 1000\nprepaid_tasks: 1")

    def test_more_than_1000_tasks_share_their_credits_and_are_gathered(self):
        self.succeeds("submit", self.flow(
            a=step("echo $NEXA_ARRAY_INDEX > r", array={"range": "1-1050", "name_by": "index"},
                   time_limit="1h"),
            b=step("seq 1050 | cmp - <(cat /input/a/*/r); touch r", inputs=["step://a"])))
        self.assertIn("credits", self.succeeds("explain", 1050))
        self.stop_daemon()
        self.start_daemon()
        waiting = self.start("wait", 1051, "--socket", self.socket)
        self.assertIn("accepted", waiting.communicate(timeout=500)[0])


class Mesh(AgentTest):
    def test_a_new_user_submits_1000_tasks_and_follows_python(self):
        for name in ("ana", "ben"):
            Agent(self, name).start()
        client = self.client("alice")
        jobs = client.submit({**OFFSITE_JOB, "array": range(1000), "time_limit": "1h",
                              "script": "python3 -c 'import time; print(1); time.sleep(90)'"})
        self.assertEqual((len(jobs), next(client.follow(jobs[0]))[:1]), (1000, b"1"))
        self.assertEqual(len(client.cancel_array(jobs[0])), 1000)


class PythonClient(ApiTest):
    def test_a_download_never_mixes_two_sweeps(self):
        client = self.client("alice")
        job = {"name": "a", **step("mkdir -p r/e; touch r/f; ln -s f r/l")}
        first, second = (client.submit({**job, "array": range(size)})[0] for size in (3, 2))
        wait_until(lambda: not self.document("queue", "--user", "alice")["jobs"])
        for tasks in (f"{first}_2", f"{first}_0-1", f"{first}_0"):
            client.download_array(tasks, self.folder / "out")
        self.assertRaises(FileExistsError, client.download_array, second, self.folder / "out")
        self.succeeds("job", "result", f"{first}_all", "-o", "same")
        subprocess.run(["diff", "-r", "--no-dereference", "out", "same"], cwd=self.folder,
                       check=True)
        (self.folder / "out/tasks.csv").unlink()
        self.assertRaises(FileExistsError, client.download_array, second, self.folder / "out")

    def test_a_download_continues_that_of_a_client_without_tables(self):
        client, out = self.client("alice"), self.folder / "out"
        for word in ("one", "two"):
            client.wait_array(client.submit({"name": "a", **step(f"echo {word} > r"),
                                             "array": "0-1"})[0])
        client.download(1, out / "0")
        self.assertRaises(FileExistsError, client.download_array, 3, out)
        client.download_array("1_1", out)
        self.assertEqual([row["job"] for row in table(out / "tasks.csv")], ["1", "2"])

    def test_a_download_does_not_write_through_a_link(self):
        client, out = self.client("alice"), self.folder / "out"
        script = "mkdir r; echo 1 > r/a; echo 2 > r/b; ln -s a r/b.partial"
        (job,) = client.submit({"name": "a", **step(script)})
        client.wait(job)
        self.write("out/r/b.partial", "mine")
        self.assertRaises(FileExistsError, client.download, job, out)
        self.assertEqual([path.read_text() for path in (out / "r").iterdir()], ["mine"])
        with self.assertWarnsRegex(UserWarning, "replaces a file"):
            client.download(job, out, replace=True)
        client.download(job, out)
        self.assertEqual({path.name: path.read_text() for path in (out / "r").iterdir()},
                         {"a": "1\n", "b": "2\n", "b.partial": "1\n"})

    def test_a_resubmitted_job_never_reads_the_sample_that_took_an_index(self):
        client, array = self.client("alice"), {"values": ["A", "B"], "name_by": "value"}
        flow = {"name": "f", "steps": {"a": step("sleep 60", array=array)}}
        client.submit_workflow(flow)
        (reader,) = client.submit({"name": "b", **step("true", inputs=["job://1_1"])})
        array["values"] = ["N", "M", "A"]
        client.submit_workflow(flow)
        self.assertRaisesRegex(nexapod.ApiError, "job 2 has been", client.resubmit, reader)

    def test_local_inputs_and_tables_of_a_workflow(self):
        client = self.client("alice")
        rows = self.write("t.csv", "Sample Name,text\n" + f"s1,{'x' * 40000}\n")
        flow = {"name": "f", "steps": {"a": step("echo $Sample_Name $(cat /input/d/f) > r",
                                                 inputs=[self.write("d/f", "7").parent],
                                                 array={"csv": rows, "name_by": "Sample_Name"})}}
        plan = client.plan_workflow(flow)
        self.assertEqual(plan["steps"][0]["reasons"], [{"text": "new", "jobs": 1}])
        self.add_sample("plan", {"$ref": "#/components/schemas/SubmittedWorkflow"},
                        json.dumps(plan))
        client.wait_array(client.submit_workflow(flow)["a"])
        client.download_array(1, self.folder / "out")
        self.assertEqual((self.folder / "out/s1/r").read_text(), "s1 7\n")
        self.assertEqual(client.submit_workflow(flow, force=["a"]), {"a": "2_all"})
        flow["steps"]["a"]["after"] = ["b"]
        self.assertRaisesRegex(ValueError, "unknown step 'b'", client.submit_workflow, flow)
        rows.write_text('a,b\n"1,2"\n')
        self.assertRaisesRegex(ValueError, "t.csv:2: the row has 1", client.submit_workflow, flow)

    def test_numpy_values_are_passed_as_they_print(self):
        code = ("import nexapod, numpy as n; nexapod.Client().submit(dict(name='a', script='true', "
                "outputs=[], resources={'cores': n.int64(1)}, array={'values': "
                "{'A': n.array([0.1], 'f4'), 'B': n.arange(2), 'C': range(5, 6)}}))")
        subprocess.run(["/usr/bin/python3", "-Bc", code], check=True,
                       cwd=common.SOURCES / "clients/python",
                       env={"NEXA_SERVER": self.url, "NEXA_TOKEN": self.token("alice", "submit")})
        self.assertEqual(self.client("alice").job(2)["values"], "A=0.1 B=1 C=5")


if __name__ == "__main__":
    common.main()
