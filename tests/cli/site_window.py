"""An export is a window: the recorded state, what sacct does not show, and the fidelity."""

import json
import sys

import common
from slurm_model import BEN, SiteTest, associations, job, nodes, sacct, stamp

sys.path.insert(0, str(common.SOURCES / "bench"))
import slurm_site  # noqa: E402


def ran(number, submit, start, run, cpus=4, eligible=None, **more):
    """A row with recorded times."""
    return job(submit, run, cpus, **{
        "JobID": number, "Eligible": stamp(submit if eligible is None else eligible),
        "Start": stamp(start), "End": stamp(start + run), "NodeList": "n1", **more})


def cautions(summary):
    return " ".join(summary["site"]["cautions"])


class Window(SiteTest):
    # Job 11 has queued behind jobs that the export lacks.
    JOBS = [ran(11, 0, 9000, 2000), ran(25, 5000, 11000, 600), ran(26, 10500, 11600, 600)]

    def test_every_policy_starts_from_the_recorded_state(self):
        for policy in ("slurm", "easy", "conservative"):
            for period in ([], ["--since", stamp(10000)]):
                with self.subTest(policy, period=period):
                    summary = self.simulate(*self.site(nodes(1), self.JOBS), "--policy", policy,
                                            *period)
                    self.assert_starts(9000, 11000, 11600)
                    self.assertEqual(self.column("reported"), [0, 1, 1])
                    self.assertAlmostEqual(summary["wait_s"]["mean"], (6000 + 1100) / 2, delta=8)
                    self.assertAlmostEqual(summary["utilization"], 1, delta=0.01)
                    self.assertEqual(summary["site"]["period"]["inferred"], not period)

    def test_a_variant_changes_nothing_before_the_period(self):
        self.run_site(nodes(3), self.JOBS, "--since", stamp(10000))
        self.assert_starts(9000, 10000, 10500)

    def test_running_jobs_keep_their_nodes(self):
        summary = self.run_site(
            nodes(2), [ran(11, 0, 0, 900, 1), ran(15, 0, 0, 800, 1, NodeList="n2"),
                       ran(19, 200, 800, 60)], "--since", stamp(100), "--event-log", "log.jsonl")
        self.assert_starts(0, 0, 800)
        self.assertIn(summary["command_hash"], json.dumps(self.document("replay", "log.jsonl")))

    def test_queued_jobs_keep_their_age(self):
        self.run_site(nodes(1) + "PriorityWeightAge=1000\nPriorityMaxAge=200\n"
                      "PriorityWeightQOS=100\n", [*self.JOBS[:2], self.JOBS[2] | {"QOS": "high"}],
                      "--since", stamp(10400), qos="Name|Priority\nnormal|0\nhigh|1\n")
        self.assert_starts(9000, 11000, 11600)

    def test_earlier_usage_decides_the_order_and_decays(self):
        conf = nodes(1) + "PriorityWeightFairshare=1000\n"
        earlier = [ran(1, 0, 0, 9000), ran(2, 0, 9000, 900, **BEN)]
        jobs = [ran(3, 9950, 10600, 600), ran(4, 9960, 10000, 600, **BEN)]
        words = ("--since", stamp(10000))
        self.assertIn("--usage", cautions(self.run_site(conf, jobs, *words)))
        self.assert_starts(50, 650)
        for rows, files in ((jobs, {"usage": sacct(earlier + jobs)}), (earlier + jobs, {})):
            summary = self.run_site(conf, rows, *words, associations=associations(), **files)
            self.assertNotIn("--usage", cautions(summary))
            self.assert_starts(650, 50)
            self.run_site(conf + "PriorityDecayHalfLife=5\n", rows, *words, **files)
            self.assert_starts(50, 650)

    def test_later_jobs_compete_but_are_not_reported(self):
        summary = self.run_site(nodes(1), self.JOBS, "--since", stamp(10000), "--until",
                                stamp(10400))
        self.assertEqual((self.column("reported"), summary["recorded"]["jobs"]), ([0, 1, 0], 1))

    def test_the_first_jobs_include_the_state_at_the_start(self):
        self.run_site(nodes(1), [*self.JOBS, ran(27, 10900, 12200, 60)], "--since", stamp(10000),
                      "--first", "1")
        self.assert_starts(9000, 11000, 11600)

    def test_a_delay_outlasts_a_job_that_ended_before_the_period(self):
        self.run_site(nodes(2), [ran(1, 0, 0, 100), ran(2, 0, 3600, 50, options="-d after:1+60"),
                                 ran(3, 300, 300, 50)], "--since", stamp(200))
        self.assert_starts(3600, 300)

    def test_a_throttle_holds_back_no_task_that_was_running(self):
        tasks = [ran(f"1_{n}", 0, 0, 5000, 1, options="--array=0-1%1") for n in (0, 1)]
        self.run_site(nodes(2), [*tasks, ran(3, 300, 300, 50)], "--since", stamp(200))
        self.assert_starts(0, 0, 300)

    def test_verification_of_earlier_jobs_is_named(self):
        summary = self.run_site(nodes(3), self.JOBS, "--since", stamp(10000), "--verify", "5%")
        self.assertIn("verified too", cautions(summary))

    def test_periods_that_cannot_be_right(self):
        for since, says in (("March", "not a time"), ("2031-01-01", "no job starts")):
            self.fails(2, "sim", "run", *self.site(nodes(1), self.JOBS), "--since", since,
                       says=says)

    def test_windows_of_a_recording_are_as_accurate_as_the_whole(self):
        errors = slurm_site.window_errors(str(common.NEXA), common.SOURCES / "configs/sites/campus")
        self.assertEqual(len(errors), 5)
        for start, (whole, export, *_) in errors.items():
            self.assertAlmostEqual(export, whole, delta=0.1, msg=start)


class Rows(SiteTest):
    def test_a_job_blocks_the_queue_until_it_is_cancelled(self):
        jobs = [ran(1, 0, 0, 3600, 2),
                ran(2, 10, 900, 0, minutes=60, Start="None", State="CANCELLED by 7"),
                ran(3, 20, 900, 7200, 2)]
        summary = self.run_site(nodes(1), jobs)
        self.assertAlmostEqual(float(self.rows["3"]["starting_time"]), 900, delta=8)
        self.assertEqual((summary["jobs_finished"], summary["jobs_cancelled"]), (2, 1))
        for more in ([], ["--verify", "5%"]):
            summary = self.run_site(nodes(6), jobs, *more)
            self.assertEqual(float(self.rows["2"]["finish_time"]), 900)
            self.assertEqual((summary["jobs_finished"], summary["jobs_cancelled"]), (2, 1))

    def test_a_cancelled_job_counts_for_the_period_of_the_utilization(self):
        jobs = [ran(1, 0, 0, 1000),
                ran(2, 10, 1900, 0, minutes=60, Start="None", State="CANCELLED")]
        self.assertAlmostEqual(self.run_site(nodes(1), jobs)["utilization"], 1, delta=0.01)

    def test_a_dependency_on_a_cancelled_job_ends_as_recorded(self):
        for options, end in (("-d afterany:1", 100), ("", 5000)):
            self.run_site(nodes(3), [
                ran(1, 0, 0, 1000),
                ran(2, 10, end, 0, minutes=60, Start="None", State="CANCELLED", options=options),
                ran(3, 20, end, 50, eligible=end, options="-d afterany:2")])
            self.assertAlmostEqual(float(self.rows["3"]["starting_time"]), end, delta=8)

    def test_each_recorded_run_of_a_requeued_job_runs_once(self):
        self.write("down.csv", "node,down_s,up_s\nn1,2900,4000\n")
        jobs = [ran(1, 0, 0, 3000, State="NODE_FAIL"), ran(1, 3000, 3000, 500),
                ran(2, 0, 0, 60, options="-d after:1")]
        for words in (["--outages", "down.csv"], ["--load", "2"]):
            summary = self.run_site(nodes(2), jobs, *words)
            self.assertAlmostEqual(summary["makespan_s"], 3500, delta=8)
            self.assertLess(summary["wait_s"]["max"], 8)
        self.run_site(nodes(1), [ran(1, 0, 50, 0, minutes=9, State="REQUEUED"), jobs[1]])
        self.assertEqual(set(self.rows), {"1#1", "1"})

    def test_a_load_variant_pairs_jobs_that_overtake_a_rerun(self):
        jobs = [ran(1, 0, 0, 3000, State="REQUEUED"), ran(1, 3000, 3000, 500),
                ran(2, 4000, 4000, 60, **BEN)]
        text = self.succeeds("sim", "compare", *self.site(nodes(1), jobs), "--policy", "fcfs",
                             "--variant", "busy:load=2")
        self.assertRegex(text, r"(?m)^ *ben .*16m ?40s")

    def test_joined_exports_count_each_run_once(self):
        done = [ran(1, 0, 0, 600), ran("2_1", 10, 600, 60), ran("2_2", 10, 660, 60)]
        earlier = [ran(1, 0, 0, 100, minutes=10, End="Unknown", State="RUNNING"),
                   ran("2_[1-2]", 10, 0, 0, minutes=1, Start="Unknown", End="Unknown",
                       State="PENDING")]
        expected = self.run_site(nodes(1), done)["command_hash"]
        for rows in (earlier + done, done + earlier, done + done):
            summary = self.run_site(nodes(1), rows)
            self.assertEqual((summary["jobs"], summary["command_hash"]), (3, expected))

    def test_a_throttle_is_inferred_only_from_tasks_that_were_held(self):
        starts = (0, 0, 600, 600, 1200)
        for eligible, expected in ((starts, starts), ((0, 0, 0, 600, 600), (0,) * 5)):
            self.run_site(nodes(5), [ran(f"1_{task}", 0, start, 600, eligible=eligible[task])
                                     for task, start in enumerate(starts)])
            self.assert_starts(*expected)

    def test_gpus_are_divided_unevenly_among_nodes(self):
        def gpus(count, asked, held):
            return job(0, 600, ReqTRES=f"cpu={asked},mem=1G,node={asked},gres/gpu={count}",
                       AllocTRES=f"cpu={held},mem=1G,node={held},gres/gpu={count}")

        for asked in (1, 3):
            self.run_site(nodes(3) + "NodeName=n[1-3] Gres=gpu:2\n",
                          [gpus(5, asked, 3), gpus(1, 1, 1), gpus(1, 1, 1)])
            self.assert_starts(0, 0, 600)

    def test_what_accounting_lacks_is_named(self):
        conf = nodes(2) + "NodeName=n1 Gres=gpu:t4:1\nNodeName=n2 Gres=gpu:a100:1\nLicenses=x:1\n"
        found = cautions(self.run_site(conf, [job(0, 60)]))
        for text in ("lacks gres/gpu", "lacks license/x", "#SBATCH lines of 1 job", "Eligible"):
            self.assertIn(text, found)
        gpu = job(0, 60, ReqTRES="cpu=1,node=1,gres/gpu=1", options="--wrap")
        self.assertIn("gres/gpu:TYPE", cautions(self.run_site(conf, [gpu])))
        conf += "AccountingStorageTRES=gres/gpu,gres/gpu:t4,gres/gpu:a100,license/x\n"
        self.assertEqual(cautions(self.run_site(conf, [gpu])), "")


class Fidelity(SiteTest):
    JOBS = [ran(1, 0, 90_000, 60, eligible=90_000),
            *(ran(2 + n, 0, 600 * n, 600) for n in range(4))]

    def test_holds_do_not_flatter_a_wrong_cluster(self):
        right = self.run_site(nodes(1), self.JOBS)["site"]["fidelity"]
        self.assertEqual((right["recorded_mean_wait_s"], right["warnings"]), (720, []))
        self.assertGreater(right["correlation"], 0.99)
        wrong = self.run_site(nodes(100), self.JOBS)
        self.assertIsNone(wrong["recorded"]["correlation"])
        self.assertFalse(wrong["site"]["fidelity"]["partitions"]["batch"]["matches"])

    def test_a_comparison_and_a_study_begin_with_the_warning(self):
        words = self.site(nodes(100) + "TopologyPlugin=topology/tree\n", self.JOBS)
        self.write("study.yaml", """name: s
scenario:
  platform: slurm.conf
  site: {settings: [PriorityWeightAge=7, SchedulerParameters=bf_window=60]}
  policy: {backfill: {name: slurm, weight_qos: {tune: [1, 1000]}}}
baselines: {today: {policy: slurm}}
training: [{name: t, workload: {file: sacct.txt}, seeds: 2}]
holdout: [{name: h, workload: {file: later.txt}, seeds: 2}]
objectives: [{minimize: wait_s.mean}]
search: {runs: 10}
""")
        self.write("later.txt", sacct(self.JOBS[:-1]))
        conf = (self.folder / "slurm.conf").read_text(encoding="utf-8")
        self.write("slurm.conf", conf.replace("PriorityType=priority/multifactor", ""))
        for command in (("sim", "compare", *words, "--variant", "e:policy=easy"),
                        ("tune", "study.yaml")):
            self.assertRegex(self.succeeds(*command), r"(?s)TopologyPlugin.*\nwarning .*"
                                                      r"partition batch.*\n(== e|study )")
        done = self.nexa("tune", "apply", "study.yaml")
        self.assertRegex(done.stdout, r"^PriorityWeightAge=7\nPriorityType=priority/multifactor\n"
                                      r"PriorityWeightQOS=\d+\nSchedulerParameters=bf_window=60\n$")
        self.assertIn("the gain is within the noise", done.stderr)
        self.write("slurm.conf", conf.replace("multifactor", "basic"))
        self.fails(2, "tune", "study.yaml", says="needs PriorityType")


class Variants(SiteTest):
    CONF = nodes(1) + "PartitionName=DEFAULT GraceTime=9\nPartitionName=b Nodes=n1\n"

    def compare(self, *changes):
        words = self.site(self.CONF, [job(0, 600), job(600, 600, QOS="high")],
                          qos="Name|MaxSubmitPU\nnormal|5\nhigh|\n")
        return ["sim", "compare", *words, *(f"--variant=v:{change}" for change in changes)]

    def test_ignored_and_misspelt_changes_are_refused(self):
        self.compare()
        self.write("other.conf", (self.folder / "slurm.conf").read_text() + "PriorityWieghtAge=1\n")
        self.write("other.txt", "Name|MaxSubmitPU\nnormal|1\nhigh|\n")
        for *changes, says in (
                ("set=SchedulerParameters=bf_intervall=600", "bf_intervall"),
                ("set=SchedulerParameters=bf_continue", "bf_continue"),
                ("set=TopologyPlugin=topology/tree", "TopologyPlugin"),
                ("set=PartitionName=b GraceTime=0", "GraceTime"),
                ("set=PartitionName=bacth MaxTime=1", "no partition 'bacth'"),
                ("set=PartitionName=batch OverSubscribe=FROCE", "FROCE"),
                ("set=PreemptType=preempt/qso", "qso"),
                ("set=PriorityFlags=NO_FAIRTREE", "no_fairtree"),
                ("set=SchedulerType=sched/builtin", "policy=slurm:bf_window=9", "backfill is off"),
                ("policy=easy", "set=PriorityWeightAge=5", "needs the policy slurm"),
                ("platform=other.conf", "PriorityWieghtAge"), ("qos=other.txt", "MaxSubmitPU=1"),
                ("load=20%", "not a factor")):
            with self.subTest(changes):
                self.fails(2, *self.compare(*changes), says=says)

    def test_no_effect_and_lost_jobs_are_warned_of(self):
        for change, says in (("set=PartitionName=new Nodes=n1", "exactly as in the baseline"),
                             ("set=PartitionName=batch AllowQos=high", "1 job of the baseline"),
                             ("set=PartitionName=batch QOS=nosuch", "QOS is not in the list"),
                             ("set=NodeName=n2 RealMemory=1", "without RealMemory, such as n2")):
            warnings = self.document(*self.compare(change))["variants"][0]["warnings"]
            self.assertIn(says, " ".join(warnings))

    def test_the_load_is_scaled(self):
        for change in ("load=2", "load=+100%"):
            variant = self.document(*self.compare(change))["variants"][0]
            self.assertAlmostEqual(variant["wait_by"]["qos"]["high"]["difference"], 300, delta=4)


if __name__ == "__main__":
    common.main()
