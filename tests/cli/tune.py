"""Studies: `nexa tune` and `nexa tune apply`."""

import json
import shutil
import signal
import subprocess
import time
from pathlib import Path

import common
from common import CommandTest
from trace_lab import TRACE

STUDY = """name: orders
scenario:
  workload: {synthetic: {model: parallel, jobs: JOBS, load: 0.9}}
  platform: cores:64
  policy:
    order: {name: formula, key: (limit * cores ^ a), a: {tune: {from: 0, to: 2}}}
    backfill: {name: easy, order: {tune: [fcfs, saf]}}
baselines: {FCFS: {policy: fcfs+easy}, SJF: {policy: sjf+easy}}
training: [{name: t, seeds: 8}]
holdout: [{name: h, seeds: 8}]
objectives: [{minimize: bounded_slowdown.mean}]
search: {runs: RUNS, batch: 6}
"""


class Studies(CommandTest):
    def study(self, runs=60, jobs=300, **changes):
        text = STUDY.replace("RUNS", str(runs)).replace("JOBS", str(jobs))
        for old, new in changes.items():
            self.assertIn(old, text)
            text = text.replace(old, new)
        return self.write("study.yaml", text)

    def runs(self):
        """The journal's runs, without what they took, in an order of their own."""
        lines = (self.folder / "out/orders.jsonl").read_text(encoding="utf-8").splitlines()
        rows = [json.loads(line) for line in lines if line.endswith("}")]  # whole ones
        return sorted(json.dumps({**row, "s": 0}) for row in rows if "run" in row)

    def test_a_study_finds_a_policy_that_a_simulation_loads(self):
        self.study()
        self.fails(2, "tune", "apply", "study.yaml", says="the study has no runs yet")
        found = self.document("tune", "study.yaml")
        self.assertTrue(found["complete"])
        self.assertGreater(found["runs"], 0)
        self.assertEqual([row["name"] for row in found["holdout"]],
                         ["FCFS", "SJF", f"#{found['best'][0]['point']}"])
        self.succeeds("tune", "apply", "study.yaml", "--out", "policy.yaml")
        (self.folder / "point").mkdir()
        text = (self.folder / "policy.yaml").read_text(encoding="utf-8")
        self.assertIn(f"a: {found['best'][0]['values']['policy.order.a']}", text)
        self.assertIn("study: \"orders\"", text)
        self.succeeds("sim", "run", "--workload", TRACE, "--platform", "cores:100",
                      "--first", 100, "--policy", "policy.yaml")
        other = self.succeeds("tune", "apply", "study.yaml", "--point", 2, "--scenario",
                              "point/run.yaml")
        self.succeeds("sim", "run", "point/run.yaml", "--report", "run.html")
        self.assertIn("name: orders-2\n", other)
        self.fails(2, "tune", "apply", "study.yaml", "--point", 9999, says="no point 9999")

    def test_the_page_shows_runs_of_points_job_by_job(self):
        self.study()
        best = self.document("tune", "study.yaml", "--report", "study.html")["best"][0]["point"]

        def shown(*words):
            self.succeeds("tune", "--resume", "--report", "study.html", *words, "study.yaml")
            page = (self.folder / "study.html").read_text(encoding="utf-8")
            data = page.split('id="nexa-data">', 1)[1].split("</script>")[0]
            return [schedule["name"] for schedule in json.loads(data)["schedules"]]
        self.assertEqual(shown(), ["FCFS on h 1/8", f"#{best} on h 1/8"])
        self.assertEqual(shown("--gantt", "2,3"),
                         ["FCFS on h 1/8", "#2 on h 1/8", "#3 on h 1/8"])
        self.fails(2, "tune", "study.yaml", "--resume", "--report", "other.html", "--gantt", 9999,
                   says="no point 9999")
        self.assertFalse((self.folder / "other.html").exists())
        self.fails(2, "tune", "study.yaml", "--resume", "--gantt", 1, says="requires --report")
        self.fails(2, "tune", says="study is required")

    def test_a_bound_is_held_against_the_default(self):
        bound = "constraints: [{figure: wait_s.max, times_default: 1.3}]\nsearch: {"
        self.study(runs=200, **{"search: {": bound})
        best = self.document("tune", "study.yaml")["best"][0]
        runs = [json.loads(run) for run in self.runs()]
        values = {name: str(value) for name, value in best["values"].items()}

        def longest_waits(of):
            return {run["block"]: run["figures"]["wait_s.max"] for run in runs
                    if {name: str(value) for name, value in run["values"].items()} == of}
        own, default = longest_waits(values), longest_waits({"baseline": "FCFS"})
        ratios = [own[f"t {number}/8"] / default[f"t {number}/8"] for number in range(1, 9)]
        excess = sum(ratios) / len(ratios) / 1.3 - 1
        self.assertAlmostEqual(best["violation"], max(0, excess))
        self.assertLess(excess, 0.1)

    def test_the_number_of_workers_changes_no_run(self):
        self.study(**{"search: {": "search: {prefix: 0.5, "})
        found = self.document("tune", "study.yaml", "--workers", 1)
        runs = self.runs()
        self.assertIn('"t 8/8, first 50 %"', "".join(runs))
        (self.folder / "out/orders.jsonl").unlink()
        self.assertEqual(self.document("tune", "study.yaml", "--workers", 4), found)
        self.assertEqual(self.runs(), runs)

    def test_a_killed_study_goes_on(self):
        self.study(runs=400, jobs=2000)
        whole = self.document("tune", "study.yaml")
        runs = self.runs()
        journal = self.folder / "out/orders.jsonl"
        journal.unlink()
        process = self.start("tune", "study.yaml")
        self.addCleanup(process.kill)
        self.wait_for_lines(journal, 31)
        process.kill()
        process.communicate()
        # On a busy machine it may have come to its end, so most lines are taken away again.
        journal.write_bytes(b"\n".join(journal.read_bytes().split(b"\n")[:31])[:-40])
        known = 29
        self.fails(1, "tune", "study.yaml", says=[f"already contains {known} runs", "--resume"])
        self.assertEqual(self.document("tune", "study.yaml", "--resume"), whole)
        self.assertEqual(self.runs(), runs)

    def test_an_interrupted_study_says_how_to_go_on(self):
        self.study(runs=5000, jobs=2000)
        process = self.start("tune", "study.yaml")
        self.addCleanup(process.kill)
        self.wait_for_lines(self.folder / "out/orders.jsonl", 30)
        process.send_signal(signal.SIGINT)
        _, said = process.communicate(timeout=60)
        self.assertEqual(process.returncode, 130)
        self.assertIn("continue with 'nexa tune study.yaml --resume'", said)

    def test_changes_of_a_study_are_named(self):
        self.study()
        self.succeeds("tune", "study.yaml")
        before = len(self.runs())
        self.study(**{"to: 2": "to: 3"})
        for options in ([], ["--resume"]):
            self.fails(1, "tune", "study.yaml", *options, says=[
                "written: scenario.policy.order.a.tune.to: 2, now 3", "--accept-changes"])
        self.succeeds("tune", "study.yaml", "--accept-changes")
        self.assertGreater(len(self.runs()), before)

    def test_a_changed_file_makes_its_runs_anew(self):
        platform = "name: p\ngroups: [{name: n, count: %d, tier: cpu, cores: 1, memory: 1 GiB}]\n"
        self.write("lab.yaml", platform % 64)
        self.study(**{"cores:64": "lab.yaml"})
        self.succeeds("tune", "study.yaml")
        before = len(self.runs())
        self.write("lab.yaml", platform % 48)
        self.fails(1, "tune", "study.yaml", "--resume", says="scenario.platform: lab.yaml (sha256")
        self.succeeds("tune", "study.yaml", "--resume", "--accept-changes")
        self.assertGreater(len(self.runs()), before + 20)

    def test_runs_that_fail_are_remembered(self):
        self.study()
        found = self.document("tune", "study.yaml")
        journal = self.folder / "out/orders.jsonl"
        rows = [json.loads(line) for line in journal.read_text(encoding="utf-8").splitlines()]
        best = found["best"][0]["values"]
        for row in rows:
            if row.get("values") == best:
                row.update(figures={}, error="the worker process was killed by a signal: Killed")
        journal.write_text("".join(json.dumps(row) + "\n" for row in rows), encoding="utf-8")
        applied = self.succeeds("tune", "apply", "study.yaml")
        self.assertNotIn(f"a: {best['policy.order.a']}", applied)
        self.assertEqual(self.document("tune", "study.yaml", "--resume"), found)

    def test_two_processes_share_a_study(self):
        self.study(runs=300, jobs=2000)
        self.succeeds("tune", "study.yaml")
        runs = self.runs()
        (self.folder / "out/orders.jsonl").unlink()
        first = self.start("tune", "study.yaml", "--workers", 1)
        self.addCleanup(first.kill)
        self.wait_for_lines(self.folder / "out/orders.jsonl", 5)
        second = self.start("tune", "study.yaml", "--workers", 1, "--resume")
        self.addCleanup(second.kill)
        for process in (first, second):
            _, said = process.communicate(timeout=300)
            self.assertEqual(process.returncode, 0, said)
        self.assertEqual(sorted(set(self.runs())), runs)

    def test_a_figure_that_no_run_has(self):
        self.study(**{"bounded_slowdown.mean": "bounded_slowdwn.mean"})
        self.fails(2, "tune", "study.yaml",
                   says=["study.yaml:11:", "bounded_slowdwn.mean", "bounded_slowdown.mean"])
        self.assertFalse((self.folder / "out").exists())

    def test_another_program_proposes_points(self):
        self.study()
        lines = [{"id": 7, "values": {"policy.order.a": 1, "policy.backfill.order": "saf"}},
                 {"id": "x", "values": {"policy.order.a": 9, "policy.backfill.order": "saf"}},
                 {"values": {"policy.order.a": 1}}, {"values": {"order": 1}}, "no object",
                 {"values": {"policy.order.a": 1, "policy.backfill.order": "saf"}, "blocks": 2}]
        text = "".join(json.dumps(line) + "\n" for line in lines)
        answers = [json.loads(line) for line in
                   self.succeeds("tune", "evaluate", "study.yaml", input=text).splitlines()]
        self.assertEqual([one["name"] for one in answers[0]["parameters"]],
                         ["policy.order.a", "policy.backfill.order"])
        self.assertEqual(answers[1]["id"], 7)
        self.assertEqual(answers[1]["blocks"], 8)
        self.assertLess(answers[1]["differences"][0], 0)
        self.assertIn("must be from 0 to 2", answers[2]["error"])
        self.assertIn("'policy.backfill.order' is missing", answers[3]["error"])
        self.assertIn("is missing", answers[4]["error"])
        self.assertIn("JSON object", answers[5]["error"])
        self.assertEqual(answers[6]["blocks"], 2)

    def test_optuna_proposes_points(self):
        python = "/usr/bin/python3"  # Debian's packages are for that one
        if subprocess.run([python, "-c", "import optuna"], capture_output=True,
                          check=False).returncode != 0:
            self.skipTest("needs Debian's package python3-optuna")
        self.study()
        done = subprocess.run([python, common.SOURCES / "examples/tune_with_optuna.py",
                               "study.yaml", "15"], cwd=self.folder, capture_output=True,
                              env={**common.ENVIRONMENT, "NEXA": common.NEXA}, text=True,
                              timeout=300, check=False)
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertLess(json.loads(done.stdout)["difference"], 0)

    def test_ranks_make_the_same_runs(self):
        if shutil.which("mpirun") is None:
            self.skipTest("needs mpirun, of Debian's package openmpi-bin")
        if not Path(common.NEXA).with_name("libnexa_mpi.so").exists():
            self.skipTest("was built without MPI")
        self.study()
        found = self.document("tune", "study.yaml")
        runs = self.runs()
        (self.folder / "out/orders.jsonl").unlink()
        done = subprocess.run(["mpirun", "--allow-run-as-root", "--oversubscribe", "-n", "3",
                               common.NEXA, "tune", "study.yaml", "--json"], cwd=self.folder,
                              env=common.ENVIRONMENT, capture_output=True, text=True, timeout=300,
                              check=False)
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertEqual(json.loads(done.stdout), found)
        self.assertEqual(self.runs(), runs)

    def test_a_file_named_out_does_not_block_the_journal(self):
        self.write("out", "mine")
        self.succeeds("tune", self.study(runs=20))
        self.assertIn("name: orders-", self.succeeds("tune", "apply", "study.yaml"))

    def test_check_writes_nothing(self):
        self.study()
        self.assertIn("2 tuned parameters", self.succeeds("tune", "study.yaml", "--check"))
        self.assertFalse((self.folder / "out").exists())

    def wait_for_lines(self, path, count):
        for _ in range(6000):
            if path.exists() and path.read_bytes().count(b"\n") >= count:
                return
            time.sleep(0.01)
        self.fail(f"{path} has not grown")


if __name__ == "__main__":
    common.main()
