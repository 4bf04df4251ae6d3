"""What-if questions about a site: `nexa sim compare`, `nexa tune` and `nexa site export`."""

import json
import os
import shutil
import statistics
from unittest import mock

import common
from slurm_model import BEN, SETTINGS, SiteTest, associations, job, nodes, sacct

# On one node the waits are 0, 600, 1200 and 1800 s; on two they are 0, 0, 600 and 600 s.
FOUR_JOBS = [job(0, 600), job(0, 600), job(0, 600, **BEN), job(0, 600, **BEN)]
SECOND_NODE = ("--variant", "two:set=NodeName=n2 CPUs=4 RealMemory=16000",
               "--variant", "two:set=PartitionName=batch Nodes=n[1-2]")


class Compare(SiteTest):
    def words(self, *more, jobs=FOUR_JOBS):
        return ("sim", "compare", *self.site(nodes(1), jobs), *more)

    def test_a_second_node_shortens_the_waits(self):
        document = self.document(*self.words("--policy", "fcfs", *SECOND_NODE))
        self.assertEqual((document["schema"], document["jobs"], document["seeds"]),
                         ("nexa.sim_compare/1", 4, 5))
        (variant,) = document["variants"]
        wait = variant["metrics"]["wait_s.mean"]
        self.assertEqual((wait["baseline"], wait["variant"], wait["difference"]), (900, 300, -600))
        self.assertTrue(wait["low"] < -600 < wait["high"], wait)
        self.assertEqual(variant["metrics"]["makespan_s"]["difference"], -1200)
        self.assertEqual({user: (row["jobs"], row["difference"])
                          for user, row in variant["wait_by"]["user"].items()},
                         {"ana": (2, -300), "ben": (2, -900)})

    def test_an_identical_variant_has_no_difference(self):
        document = self.document(*self.words("--variant", "same:policy=slurm"))
        metrics = document["variants"][0]["metrics"]
        self.assertAlmostEqual(metrics["wait_s.mean"]["baseline"], 900, delta=8)
        self.assertEqual({(row["difference"], row["low"], row["high"])
                          for row in metrics.values()}, {(0, 0, 0)})
        self.assertEqual([row["outcome"] for row in
                          document["variants"][0]["wait_by"]["user"].values()], [None, None])

    def test_a_weight_moves_the_wait_from_one_user_to_another(self):
        # In each of six rounds, Ana's second job and Ben's job swap places.
        jobs = [row for at in range(0, 18000, 3000) for row in
                (job(at, 600), job(at + 60, 600), job(at + 120, 600, QOS="high", **BEN))]
        self.write("qos.txt", "Name|Priority\nnormal|0\nhigh|1\n")
        words = self.words("--qos", "qos.txt", "--variant", "qos:set=PriorityWeightQOS=100",
                           "--seeds", 2, jobs=jobs)
        users = self.document(*words)["variants"][0]["wait_by"]["user"]
        self.assertAlmostEqual(users["ben"]["difference"], -600, delta=4)
        self.assertAlmostEqual(users["ana"]["difference"], 300, delta=4)
        self.assertEqual((users["ben"]["outcome"], users["ana"]["outcome"]), ("gains", "loses"))
        text = self.succeeds(*words)
        self.assertRegex(text, r"(?m)^ *ben .* gains$")
        self.assertRegex(text, r"(?m)^ *ana .* loses$")

    def test_verification_is_a_variant(self):
        document = self.document("sim", "compare", *self.site(nodes(8), FOUR_JOBS), "--seeds", 1,
                                 "--variant", "audit:verify=100%")
        replicas = document["variants"][0]["metrics"]["replicas"]
        self.assertEqual((replicas["baseline"], replicas["variant"]), (4, 8))

    def test_scenario_files_are_variants(self):
        self.write("jobs.swf", common.swf([(0, 600, 1)] * 4))
        for name, cores in (("one", 1), ("two", 2), ("four", 4)):
            self.write(f"{name}.yaml",
                       f"name: {name}\nworkload: {{file: jobs.swf}}\nplatform: cores:{cores}\n")
        document = self.document("sim", "compare", "one.yaml", "two.yaml", "four.yaml")
        self.assertEqual([(variant["name"], variant["metrics"]["wait_s.mean"]["difference"])
                          for variant in document["variants"]], [("two", -600), ("four", -900)])

    def test_the_report_is_one_page_in_which_names_are_data(self):
        name = "</script><b>"
        self.succeeds(*self.words("--variant", f"{name}:policy=fcfs", "--report", "out/a.html"))
        page = (self.folder / "out/a.html").read_text(encoding="utf-8")
        data = json.loads(page.split('id="nexa-data">', 1)[1].split("</script>")[0])
        self.assertEqual([variant["name"] for variant in data["variants"]], [name])
        self.assertNotRegex(page, r'(src|href)="https?:')

    def test_errors(self):
        self.fails(2, *self.words(), says="nothing to compare with")
        for variant in ("policy=fcfs", "a:colour=red", ":policy=fcfs", "a:policy="):
            self.fails(2, *self.words("--variant", variant), says="NAME:OPTION=VALUE")
        self.fails(2, *self.words("--variant", "a:policy=esay"), says="esay")
        self.fails(2, *self.words("--variant", "a:platform=none.conf"), says="none.conf")
        self.fails(2, *self.words("--variant", "a:verify=much"), says="not a share")
        self.fails(2, *self.words("--variant", "a:policy=fcfs", "--seeds", 0), says="--seeds")

    def test_variants_must_have_the_same_jobs(self):
        for count in (2, 3):
            self.write(f"{count}.swf", common.swf([(0, 600, 1)] * count))
            self.write(f"{count}.yaml",
                       f"name: a\nworkload: {{file: {count}.swf}}\nplatform: cores:1\n")
        self.fails(2, "sim", "compare", "2.yaml", "3.yaml", says="other jobs than the baseline")


STUDY = """name: weights
scenario:
  platform: slurm.conf
  site: {qos: qos.txt}
  policy:
    backfill: {name: slurm, weight_qos: {tune: [0, 1000]}, bf_interval: 10}
baselines: {today: {policy: slurm}}
training: [{name: t, workload: {file: sacct.txt}, seeds: 4}]
holdout: [{name: h, workload: {file: later.txt}, seeds: 4}]
objectives: [{minimize: wait_s.mean}]
search: {runs: 40}
"""


class Tune(SiteTest):
    def test_the_default_policy_of_a_site_may_have_several_seeds(self):
        self.site(nodes(1), [job(0, 600)])
        self.write("later.txt", sacct([job(0, 60)]))
        self.write("study.yaml", """name: seeds
scenario:
  platform: slurm.conf
  site: {settings: [{tune: [PriorityWeightAge=0, PriorityWeightAge=1000]}]}
baselines: {today: {site: {settings: [PriorityWeightAge=0]}}}
training: [{name: t, workload: {file: sacct.txt}, seeds: 4}]
holdout: [{name: h, workload: {file: later.txt}, seeds: 4}]
objectives: [{minimize: wait_s.mean}]
""")
        self.succeeds("tune", "study.yaml", "--check")

    def test_the_example_study_runs(self):
        shutil.copytree(common.SOURCES / "configs/sites", self.folder / "sites")
        text = (common.SOURCES / "configs/studies/campus-priorities.yaml").read_text("utf-8")
        self.write("study.yaml", text.replace("../", "").replace("runs: 600", "runs: 40"))
        done = self.nexa("tune", "study.yaml")
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertNotIn("failed", done.stderr)
        self.assertRegex(self.succeeds("tune", "apply", "study.yaml"),
                         r"(?m)^SchedulerParameters=.*bf_interval=\d+$")

    def test_a_study_prints_lines_for_slurm_conf(self):
        # The mean wait is lower if the short job, which has the higher QOS, goes first.
        jobs = [job(0, 600), job(60, 3000), job(120, 60, QOS="high")]
        words = self.site(nodes(1) + "SchedulerParameters=bf_continue,bf_interval=45\n", jobs,
                          qos="Name|Priority\nnormal|0\nhigh|1\n")
        self.write("later.txt", sacct(jobs + [job(180, 60, QOS="high")]))
        self.write("study.yaml", STUDY)
        self.assertTrue(self.document("tune", "study.yaml")["complete"])
        lines = self.succeeds("tune", "apply", "study.yaml")
        self.assertEqual(lines, "PriorityWeightQOS=1000\n"
                                "SchedulerParameters=bf_continue,bf_interval=10\n")
        self.write("slurm.conf", SETTINGS + nodes(1) + lines)
        self.simulate(*words)
        self.assert_starts(0, 660, 600)


# Each mock records its arguments and prints the file that belongs to them.
MOCK = """#!/bin/sh
here=$(dirname "$0")
echo "TZ=$TZ $(basename "$0") $*" >> "$here/calls"
case "$*" in
  *--helpformat*) echo "JobID JobName Constraints SubmitLine" ;;
  *"show config"*) printf 'ClusterName = lab\\nSLURM_CONF = %s\\n' "$here/slurm.conf" ;;
  *"show association"*) cat "$here/associations" ;;
  *"show qos"*) cat "$here/qos" ;;
  *"show reservation"*) cat "$here/reservations" ;;
  *) cat "$here/jobs" ;;
esac
"""


class Export(SiteTest):
    def setUp(self):
        super().setUp()
        for name in ("sacct", "sacctmgr", "scontrol"):
            self.write(f"mock/{name}", MOCK).chmod(0o755)
        self.write("mock/slurm.conf",
                   SETTINGS + "AccountingStoragePass=hunter2\nInclude nodes.conf\n")
        self.write("mock/nodes.conf", nodes(2))
        self.write("mock/associations", associations(ana="1||1"))
        self.write("mock/qos", "Name|Priority\nnormal|0\n")
        self.write("mock/reservations", "No reservations in the system\n")
        self.write("mock/jobs", sacct([
            job(0, 600, JobName="secret|plan", ExitCode="0:0", options="--chdir=/home/ana"),
            job(60, 600, JobName="secret", ExitCode="0:0", options="-J secret"),
            job(120, 600, 1, JobName="b", ExitCode="0:0", options="-d afterok:2", **BEN)]))
        path = f"{self.folder / 'mock'}{os.pathsep}{os.environ['PATH']}"
        patch = mock.patch.dict(common.ENVIRONMENT, PATH=path)
        patch.start()
        self.addCleanup(patch.stop)
        common.ENVIRONMENT.pop("SLURM_CONF", None)

    def text_in(self, directory):
        return "".join(path.read_text(encoding="utf-8")
                       for path in (self.folder / directory).iterdir())

    def test_the_export_simulates(self):
        document = self.document("site", "export", "--since", "2025-01-01", "--until", "2025-02-01")
        self.assertEqual(sorted(document["files"]),
                         ["site/associations.txt", "site/qos.txt", "site/reservations.txt",
                          "site/sacct.txt", "site/scenario.yaml", "site/slurm.conf"])
        self.assertRegex((self.folder / "mock/calls").read_text(encoding="utf-8"),
                         "TZ=UTC sacct --allusers .*--starttime=2025-01-01 --endtime=2025-02-01")
        self.assertNotIn("hunter2", self.text_in("site"))
        (self.folder / "mock/nodes.conf").unlink()
        self.simulate("site/scenario.yaml")
        self.assert_starts(0, 600, 1200)  # MaxJobs, then the dependency

    def test_the_export_has_its_period_and_the_earlier_usage(self):
        self.write("mock/jobs", sacct([job(0, 600), job(7200, 600, **BEN)]))
        self.succeeds("site", "export", "--since", "2025-01-06T09:00", "--anonymize")
        self.assertIn("--starttime=2024-12-02T09:00:00 --endtime=2025-01-06T09:00:00",
                      (self.folder / "mock/calls").read_text(encoding="utf-8"))
        self.assertRegex(self.text_in("site"), "(?s)since: '2025-01-06T09:00:00'.*usage: usage.txt")
        self.assertNotRegex(self.text_in("site"), r"\b(ana|ben)\b")
        self.assertEqual(self.simulate("site/scenario.yaml")["jobs"], 1)

    def test_the_export_goes_on_until_the_jobs_of_the_period_have_started(self):
        self.write("mock/jobs", sacct([job(0, 600, Start="2025-01-07T05:00:00")]))
        self.succeeds("site", "export", "--since", "2025-01-06", "--until", "2025-01-07")
        self.assertIn("--starttime=2025-01-06 --endtime=2025-01-07T05:00:00",
                      (self.folder / "mock/calls").read_text(encoding="utf-8"))

    def test_an_anonymized_export_has_no_names_and_the_same_schedule(self):
        self.write("mock/reservations", "ReservationName=r StartTime=2025-02-01T00:00:00 "
                   "EndTime=2025-02-02T00:00:00 Nodes=n1 Flags=MAINT Users=ana\n")
        self.succeeds("site", "export", "hidden", "--anonymize")
        self.assertNotRegex(self.text_in("hidden"), r"\b(ana|ben|cleo|secret|plan|home|job\.sh)\b")
        self.simulate("hidden/scenario.yaml")
        self.assert_starts(0, 600, 1200)

    def test_a_directory_with_files_is_not_overwritten(self):
        self.write("site/notes", "mine")
        done = self.nexa("site", "export")
        self.assertNotEqual(done.returncode, 0)
        self.assertIn("'site' is not empty", done.stderr)
        self.assertEqual(self.text_in("site"), "mine")

    def test_a_failing_command_is_named_and_nothing_is_written(self):
        self.write("mock/sacctmgr", "#!/bin/sh\necho 'slurmdbd is down' >&2\nexit 1\n")
        done = self.nexa("site", "export")
        self.assertNotEqual(done.returncode, 0)
        self.assertRegex(done.stderr, "sacctmgr.*slurmdbd is down")
        self.assertFalse((self.folder / "site").exists())


class Recordings(SiteTest):
    def test_the_waits_of_campus_are_close_to_the_recorded_ones(self):
        """A second run of Slurm differs by 5.6 % in the mean and has a correlation of 0.89."""
        runs = [self.document("sim", "run", common.SOURCES / "configs/scenarios/campus.yaml",
                              "--seed", seed) for seed in range(1, 6)]
        self.assertLess(statistics.median(
            abs(run["wait_s"]["mean"] / run["recorded"]["mean_wait_s"] - 1) for run in runs), 0.106)
        self.assertGreater(statistics.median(run["recorded"]["correlation"] for run in runs), 0.79)

    def test_a_share_of_the_jobs_is_verified(self):
        run = self.document("sim", "run", common.SOURCES / "configs/scenarios/campus.yaml",
                            "--verify", "5%")
        self.assertTrue(1.02 < run["replicas"] / run["jobs_finished"] < 1.12, run["replicas"])

    def test_a_misspelt_setting_is_refused(self):
        for setting in ("PriorityWeightFairshar=0", "NodeName=n1 RealMemroy=1"):
            done = self.nexa("sim", "run", *self.site(nodes(1), [job(0, 60)]), "--set", setting)
            self.assertEqual(done.returncode, 2)
            self.assertIn("has no effect on a simulation", done.stderr)


if __name__ == "__main__":
    common.main()
