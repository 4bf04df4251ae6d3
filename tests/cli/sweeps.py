"""Arrays as one object: where tasks come from, selectors, stopping, reruns, and later jobs."""

import getpass
import json
import os

import common
from api_lab import ApiTest, nexapod, wait_until
from daemon_lab import DaemonTest

BASE = {"name": "sweep", "outputs": ["r"], "time_limit": "1m"}
INDEX = "echo $NEXA_ARRAY_INDEX > r"


class SweepTest(DaemonTest):
    def setUp(self):
        super().setUp()
        self.start_daemon()

    def job(self, script, **keys):
        return self.write("work/job.yaml", json.dumps({**BASE, "script": script, **keys}))

    def sweep(self, script, *words, **keys):
        return self.document("submit", self.job(script, **keys), *words)

    def results(self, tasks):
        """The text of each task's output, by its index."""
        self.nexa("wait", tasks)
        self.fetches = getattr(self, "fetches", 0) + 1
        directory = self.folder / f"out{self.fetches}"
        self.nexa("job", "result", tasks, "--output", directory)
        return {int(path.parent.name): path.read_text().strip() for path in directory.glob("*/r")}

    def states(self, tasks):
        return {job["array"]["index"]: job["state"]
                for job in self.document("queue", tasks)["jobs"]}


class Sources(SweepTest):
    def test_values_stay_text(self):
        self.sweep('printf %s "$NEXA_ARRAY_VALUE" > r', array={"values": ["1.10", "a b", "$(id)"]})
        self.assertEqual(self.results("1_all"), {0: "1.10", 1: "a b", 2: "$(id)"})

    def test_named_values_are_combined_and_override_the_environment(self):
        self.sweep("echo $B$A$C > r", array={"values": {"B": [1, 2], "A": ["x", "y"]}},
                   environment={"A": "default", "C": "!"})
        self.assertEqual(self.results("1_all"), {0: "1x!", 1: "1y!", 2: "2x!", 3: "2y!"})

    def test_a_table_as_a_spreadsheet_exports_it(self):
        self.write("work/t.csv", "").write_bytes(
            b'\xef\xbb\xbfsample;dose\r\n"a;b";0,5\r\n\xc3\xa9;\r\n;\r\n')
        self.sweep('echo "$sample|$dose" > r', array={"csv": "t.csv"})
        self.assertEqual(self.results("1_all"), {0: "a;b|0,5", 1: "é|"})

    def test_files_and_directories_that_match(self):
        for name in ("b/x 1.txt", "a/x 1.txt", "a/.x.txt", "a/y.dat"):
            self.write(f"work/data/{name}", name)
        self.sweep('cat "$NEXA_INPUT/$NEXA_ARRAY_VALUE" > r; find /input -type f | wc -l >> r',
                   array={"files": "data/*/*.txt"})
        self.assertEqual(self.results("1_all"), {0: "a/x 1.txt1", 1: "b/x 1.txt1"})
        self.sweep('ls -A "/input/$NEXA_ARRAY_VALUE" | wc -l > r', array={"files": "data/*/"})
        self.assertEqual(self.results("3_all"), {0: "3", 1: "1"})

    def test_errors_name_their_place(self):
        for table, says in (("a,b\n1,2\n3\n", "t.csv:3"), ("1,2\n3,4\n", "name the columns"),
                            ("a,a\n1,2\n", "twice"), ("a\n", "no rows"),
                            ('a\n"1\n2\n', "t.csv:2"), ("a\n" + "1\n" * 100001, "100000 rows")):
            self.write("work/t.csv", table)
            self.fails(2, "submit", self.job(INDEX, array={"csv": "t.csv"}), says=says)
        many = list(range(317))
        for array, says in (({"files": "*.none"}, "matches 0 files"), ([1, 2], "values: [a, b]"),
                            ({"values": [1], "range": "1-2"}, "exactly one"),
                            ({"values": {"A": many, "B": many}}, "100000 combinations"),
                            ({"values": {"no name": [1]}}, "task 0: 'no name'")):
            self.fails(2, "submit", self.job(INDEX, array=array), says=["job.yaml:1:", says])
        self.assertEqual(self.document("queue", "--all")["jobs"], [])


class Selectors(SweepTest):
    def test_an_array_is_one_row_and_is_cancelled_in_parts(self):
        self.sweep(f"[ $NEXA_ARRAY_INDEX = 10 ] || sleep 60; {INDEX}", array="10-80:10")
        self.succeeds("wait", "1_10")
        self.assertEqual(self.succeeds("cancel", "1_[30,70-200]"),
                         "1_[30,70-200]: 3 tasks cancelled\n")
        (row,) = self.succeeds("queue", "--no-header").splitlines()
        self.assertRegex(row, r"^1_all +sweep .* 1 accepted, 3 cancelled$")
        self.assertEqual(len(self.succeeds("queue", "--parsable", "--no-header").splitlines()), 4)
        self.assertIn("the whole array is 1_all", self.nexa("cancel", 1).stderr)
        self.succeeds("cancel", "1_all")
        self.assertEqual(list(self.states("1_accepted")), [10])
        self.assertEqual(len(self.states("1_cancelled")), 7)
        self.assertEqual(self.succeeds("queue", "--no-header"), "")
        self.assertEqual(self.document("job", "show", "1_30")["job"], 3)
        self.assertEqual(self.nexa("wait", "1_all").returncode, 1)
        self.assertEqual(self.nexa("job", "result", "1_all", "-o", "some").returncode, 1)

    def test_one_can_wait_for_the_largest_array(self):
        tasks = 10_000 if os.environ.get("WITH_ASAN") == "1" else 100_000
        last = tasks - 1
        self.succeeds("credit", "grant", getpass.getuser(), 100_000_000)
        self.write("work/t.csv", "n,text\n" + "".join(f"{n},row {n}\n" for n in range(tasks)))
        self.sweep("sleep 60", array={"csv": "t.csv"})
        self.assertEqual(self.document("job", "show", f"1_{last}")["description"]["environment"],
                         {"n": str(last), "text": f"row {last}"})
        waiting = self.start("wait", "1_all", "--socket", self.socket)
        self.succeeds("cancel", "1_all")
        self.assertIn(f"{tasks} tasks: {tasks} cancelled", waiting.communicate(timeout=100)[0])

    def test_wrong_selectors(self):
        self.sweep(INDEX, array="1-2")
        for selector, says in (("1_3", "has no task 3"), ("2_all", "job 2 is task 1_2"),
                               ("9_all", "array 9 not found"), ("1-2", "17_all"),
                               ("1_1,2", "17_[1-5,9]"), ("1_2-1", "17_all")):
            self.fails(2, "wait", selector, says=says)
        self.fails(2, "job", "verdict", "1_all", says="needs one job")

    def test_a_later_job_reads_all_tasks_or_one(self):
        gate = self.new_gate()
        self.sweep(f"{gate}; {INDEX}", array="1-3")
        inputs = [{"from": "job://1_all/r", "name": "all"}, "job://1_[1,3]", "job://1_2/r"]
        self.sweep("(cd /input; grep -r . --exclude=tasks.csv) | sort > r", inputs=inputs,
                   array="0-0")
        gate.open()
        self.assertEqual(self.results("4_all")[0].split(), [
            "1_[1,3]/1/r:1", "1_[1,3]/3/r:3", "all/1/r:1", "all/2/r:2", "all/3/r:3", "r:2"])
        job = self.sweep("touch r", after=["1_1-2", 2])["jobs"][0]["job"]
        self.assertEqual(self.document("job", "show", job)["description"]["after"], [1, 2])


class Failures(SweepTest):
    failing = f'[ "$NEXA_ARRAY_VALUE" != bad ] || exit 3; {INDEX}'

    def test_max_failures_cancels_the_rest(self):
        self.sweep("[ $NEXA_ARRAY_INDEX -gt 2 ] || exit 3; sleep 60",
                   array={"range": "1-2", "max_failures": 3})
        self.nexa("wait", "1_all")
        self.assertEqual(self.states("1_all"), {1: "failed", 2: "failed"})
        gate = self.new_gate()
        self.sweep(f"[ $NEXA_ARRAY_INDEX -gt 1 ] || exit 3; {gate}; touch r",
                   array={"range": "1-40", "max_failures": 1})
        wait_until(lambda: "cancelled" in self.states("3_all").values())
        gate.open()
        text = self.nexa("wait", "3_all").stdout
        self.assertRegex(text, r"array 3, 40 tasks: (\d+ accepted, )?1 failed, \d+ cancelled\n")
        self.assertIn("max_failures", self.succeeds("queue", "3_cancelled"))

    def test_a_rerun_replaces_only_the_failed_tasks_also_after_a_restart(self):
        values = {"values": ["a", "bad", "c"]}
        done = self.nexa("submit", self.job(self.failing, array=values), "--wait")
        self.assertRegex(done.stdout, r"job 2: failed.*status 3(.|\n)*2 accepted, 1 failed\n"
                                      r"assurance +2 verified\n")
        self.stop_daemon()
        self.start_daemon()
        for other, says in ((["c", "bad", "a"], "task 1_0 has not failed"), (["a"], "3 tasks")):
            self.fails(2, "submit", self.job(INDEX, array={"values": other}), "--rerun", 1,
                       says=says)
        again = self.sweep("echo again > r", "--rerun", 1, array=values)
        self.assertEqual((again["array"], again["jobs"]), (1, [{"job": 4, "index": 1}]))
        self.assertEqual(self.results("1_all"), {0: "0", 1: "again", 2: "2"})
        self.fails(1, "submit", self.job(INDEX, array=values), "--rerun", 1, says="no failed")
        self.kill_daemon()
        self.start_daemon()
        self.assertEqual(set(self.states("1_all").values()), {"accepted"})
        self.assertEqual(len(self.succeeds("queue", "--all", "--no-header").splitlines()), 1)

    def test_nexa_run_ends_with_a_summary(self):
        job = self.job(self.failing, array={"values": ["a", *["bad"] * 5]})
        done = self.nexa("run", job, "--socket", self.socket, "--output", "first")
        self.assertEqual((done.returncode, done.stdout.count(": failed")), (1, 3), done.stdout)
        self.assertIn("array 1, 6 tasks: 1 accepted, 5 failed\n", done.stdout)
        job = self.job(INDEX, array={"values": ["a", *["bad"] * 5]})
        text = self.succeeds("run", job, "--socket", self.socket, "--rerun", 1, "--output", "all")
        self.assertRegex(text, r"^array 1, 6 tasks: 6 accepted\n.*\noutputs +6 files in all/JOB\n")


class Habits(SweepTest):
    def warns(self, says, *words, script=INDEX, **keys):
        job = self.job(script, **keys)
        if "command" in keys:
            job.write_text(json.dumps({**BASE, **keys}))
        done = self.nexa("submit", job, "--dry-run", *words)
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertIn(says, done.stderr)

    def test_tasks_that_would_not_get_their_values(self):
        self.write("work/s.sh", 'sed -n "${SLURM_ARRAY_TASK_ID}p" list')
        self.warns("uses SLURM_ARRAY_TASK_ID", script="sh /input/s.sh", inputs=["s.sh"],
                   array="1-2")
        self.warns("$A is not replaced", command=["echo", "-a=$A"], array={"values": {"A": [1]}})
        self.warns("uses SECONDS itself", array={"values": {"SECONDS": [1]}})
        self.write("work/t.csv", "first\nsecond\n")
        self.warns("1 task with the variables first", array={"csv": "t.csv"})

    def test_a_part_of_an_array_that_may_be_taken_for_all(self):
        self.sweep(f"[ $NEXA_ARRAY_INDEX = 1 ] || sleep 60; {INDEX}", array="1-2")
        self.assertIn("the whole array is 1_all", self.nexa("wait", 1).stderr)
        self.warns("write 1_all", after=[1])
        self.warns("has not finished", inputs=["job://1_accepted"])

    def test_a_rerun_with_other_inputs_or_of_another_job(self):
        keys = {"array": "0-1", "inputs": ["list"]}
        self.write("work/list", "a")
        self.sweep("expr $NEXA_ARRAY_INDEX > r", **keys, environment={"A": "b"})
        self.nexa("wait", "1_all")
        self.assertRegex(self.succeeds("job", "show", "1_0"), r"\ntask +1_0\n +A=b\n")
        self.write("work/list", "b")
        self.warns("$A, 'script' and the input 'list' have changed", "--rerun", 1, **keys)
        self.fails(2, "submit", self.job(INDEX, **keys, outputs=["x"]), "--rerun", 1,
                   says="other outputs")


class PythonClient(ApiTest):
    def test_a_sweep_over_a_table_and_over_files(self):
        self.addCleanup(os.chdir, os.getcwd())
        os.chdir(self.folder)
        client = self.client("alice")
        self.write("t.csv", 'n, word\n1,"a,b"\n0,c\n\n')
        job = {**BASE, "script": "expr 6 / $n > r; echo $word > w", "outputs": ["r", "w"],
               "array": {"csv": "t.csv"}}
        first, failed = client.submit(job)
        self.assertEqual(client.wait_array(first)["counts"]["failed"], 1)
        self.assertEqual(client.download_array(first, "out", ["w"]),
                         {0: [self.folder / "out/0/w"], 1: None})
        self.assertEqual((self.folder / "out/0/w").read_text(), "a,b\n")
        self.assertEqual(client.download(failed, "left", replica=1), [self.folder / "left/r"])
        self.succeeds("job", "result", "1_failed", "--replica", 1, "-o", "all")
        self.assertTrue((self.folder / "all/1/r").exists())
        client.submit({**job, "script": "touch r w"}, rerun=first)
        self.assertEqual(client.wait_array(f"{first}_[0,1]")["counts"]["accepted"], 2)
        with self.assertRaisesRegex(nexapod.ApiError, "not found"):
            self.client("bob").array(first)
        with self.assertRaisesRegex(nexapod.ApiError, "not found"):
            self.client("bob").submit({**BASE, "script": "true", "inputs": [f"job://{first}_all"]})

        self.write("data/a/deep/f", "1")
        self.write("data/b/f", "2")
        files = client.submit({**BASE, "array": {"files": "data/*"}, "script":
                               'cat $(find "/input/$NEXA_ARRAY_VALUE" -type f) > r'})[0]
        client.wait_array(files)
        self.assertEqual([paths[0].read_text()
                          for paths in client.download_array(files, "files").values()], ["1", "2"])

    def test_a_wait_for_thousands_of_jobs_reports_the_replicas_of_each(self):
        client = self.client("alice")
        self.succeeds("credit", "grant", "alice", 100_000_000)
        jobs = client.submit({**BASE, "script": "sleep 60", "array": "1-2000"})
        body = json.dumps({"job": jobs[::-1]}).encode()
        with client._transport.open("POST", "/wait", body=body) as response:
            events = (json.loads(line[5:]) for line in response if line.startswith(b"data:"))
            running = next(event for event in events if event.get("state") == "running")
        client.cancel_array(jobs[0])
        self.assertTrue(running["replicas"])

    def test_a_long_list_of_tasks_is_uploaded(self):
        client = self.client("alice")
        self.succeeds("credit", "grant", "alice", 100_000_000)
        tasks = [{"environment": {"n": n, "text": "é" * 500}} for n in range(2000)]
        job = {**BASE, "script": "sleep 60", "array": {"tasks": tasks, "max_failures": 7}}
        jobs = client.submit(job)
        shown = client.job(jobs[-1])["description"]
        self.assertEqual((len(jobs), shown["environment"], shown["array"]["max_failures"]),
                         (2000, {"n": "1999", "text": "é" * 500}, 7))
        tasks[1500] = {"environment": {"1x": ""}}
        self.assertRaisesRegex(nexapod.ApiError, "'1x' is not a valid", client.submit, job)
        tasks[1500] = {"inputs": [{"from": "secret", "sha256": "0" * 64}]}
        self.assertRaisesRegex(nexapod.ApiError, "has not been uploaded", client.submit, job)
        self.assertEqual(len(client.cancel_array(jobs[0])), 2000)
        (single,) = client.submit({**BASE, "script": INDEX})
        self.restart_daemon()
        page = client.request("GET", "/jobs", group_arrays=True, limit=1)
        self.assertEqual([job["job"] for job in page["jobs"]], [single])

    def test_cancelling(self):
        client = self.client("alice")
        jobs = client.submit({**BASE, "script": "sleep 60", "array": "1-5"})
        self.assertCountEqual(client.cancel_array(jobs[0]), jobs)
        wait_until(lambda: client.array(jobs[0])["counts"]["cancelled"] == 5)


if __name__ == "__main__":
    common.main()
