"""The policy `slurm` on small sites whose start times follow from Slurm's documented rules."""

import csv
import json
from datetime import datetime, timedelta

import common
from common import CommandTest

ORIGIN = datetime(2025, 1, 6, 8)

SETTINGS = """ClusterName=lab
SelectType=select/cons_tres
SelectTypeParameters=CR_Core_Memory
PriorityType=priority/multifactor
AccountingStorageEnforce=limits,qos
NodeName=DEFAULT CPUs=4 RealMemory=16000
"""


def nodes(count):
    """The lines for one partition of `count` nodes."""
    return f"NodeName=n[1-{count}]\nPartitionName=batch Nodes=ALL Default=YES\n"


def stamp(seconds):
    return (ORIGIN + timedelta(seconds=seconds)).isoformat()


def job(submit, run, cpus=4, count=1, minutes=None, options="", **columns):
    """A row of sacct for a job on `count` nodes. By default the time limit is the run time."""
    limit = minutes or -(-run // 60)
    return {"User": "ana", "Account": "phys", "Partition": "batch", "QOS": "normal",
            "Submit": stamp(submit), "ElapsedRaw": run,
            "Timelimit": f"{limit // 60:02}:{limit % 60:02}:00", "State": "COMPLETED",
            "ReqTRES": f"cpu={cpus},mem={100 * cpus}M,node={count}", **columns,
            "SubmitLine": " ".join(["sbatch", *options.split(), "job.sh"])}


def sacct(jobs):
    """The output of `sacct --parsable2`. Job IDs count from 1 unless a job has one."""
    rows = [{"JobID": number + 1, **row} for number, row in enumerate(jobs)]
    lines = [rows[0], *([row[column] for column in rows[0]] for row in rows)]
    return "".join("|".join(map(str, line)) + "\n" for line in lines)


def associations(phys="1||", bio="1||", ana="1||"):
    """Ana and Cleo are in phys, Ben is in bio. The arguments are `Share|GrpTRES|MaxJobs`."""
    return ("Cluster|Account|User|ParentName|Share|GrpTRES|MaxJobs\nlab|root|||1||\n"
            f"lab|phys||root|{phys}\nlab|phys|ana||{ana}\nlab|phys|cleo||1||\n"
            f"lab|bio||root|{bio}\nlab|bio|ben||1||\n")


BEN = {"User": "ben", "Account": "bio"}


class SiteTest(CommandTest):
    """Runs simulations and keeps the rows of jobs.csv in `self.rows`, by job ID."""

    def simulate(self, *words):
        summary = self.document("sim", "run", *words, "--csv", "csv")
        with open(self.folder / "csv/jobs.csv", encoding="utf-8", newline="") as file:
            self.rows = {row["job_id"]: row for row in csv.DictReader(file)}
        return summary

    def site(self, conf, jobs, **files):
        """Writes a site and returns the options that name its files."""
        self.write("slurm.conf", SETTINGS + conf)
        self.write("sacct.txt", sacct(jobs))
        words = ["--workload", "sacct.txt", "--platform", "slurm.conf"]
        for option, text in files.items():
            words += [f"--{option}", self.write(f"{option}.txt", text).name]
        return words

    def run_site(self, conf, jobs, *words, **files):
        return self.simulate(*self.site(conf, jobs, **files), "--policy", "slurm", *words)

    def column(self, name, kind=float):
        """The values of all jobs, ordered by job ID as text."""
        return [kind(self.rows[key][name]) for key in sorted(self.rows)]

    def assert_starts(self, *expected, slack=8):
        """Slurm needs up to batch_sched_delay (3 s) for each start, and the delays add up."""
        found = self.column("starting_time")
        self.assertEqual(len(found), len(expected))
        self.assertTrue(all(0 <= start - earliest <= slack
                            for start, earliest in zip(found, expected)),
                        f"jobs start at {found}, expected {expected}")


class Selection(SiteTest):
    def test_the_node_of_the_lowest_weight_is_used_first(self):
        self.run_site("NodeName=n1 Weight=30\nNodeName=n2 Weight=10\nNodeName=n3 Weight=20\n"
                      "PartitionName=batch Nodes=ALL Default=YES\n",
                      [job(0, 600), job(60, 600), job(120, 600)])
        self.assertEqual(self.column("allocated_resources", str), ["1", "2", "0"])

    def test_a_job_waits_for_the_node_with_its_feature(self):
        self.run_site("NodeName=n1 Features=intel\nNodeName=n2 Features=amd,ib\n"
                      "PartitionName=batch Nodes=ALL Default=YES\n",
                      [job(0, 600, options="-C amd"), job(60, 600, options="-C amd&ib")])
        self.assert_starts(0, 600)
        self.assertEqual(self.column("allocated_resources", str), ["1", "1"])

    def test_an_exclusive_job_shares_its_node_with_no_other(self):
        self.run_site(nodes(1), [job(0, 600, 1), job(60, 600, 1, options="--exclusive"),
                                 job(700, 600, 1)])
        self.assert_starts(0, 600, 1200)

    def test_an_exclusive_partition_allocates_whole_nodes(self):
        jobs = [job(0, 600, 1), job(60, 600, 1)]
        self.run_site(nodes(1), jobs)
        self.assert_starts(0, 60)
        self.run_site(nodes(1), jobs, "--set", "PartitionName=batch OverSubscribe=EXCLUSIVE")
        self.assert_starts(0, 600)

    def test_memory_is_allocated_only_if_it_is_a_consumable_resource(self):
        jobs = [job(submit, 600, ReqTRES="cpu=1,mem=10000M,node=1") for submit in (0, 60)]
        self.run_site(nodes(1), jobs)
        self.assert_starts(0, 600)
        self.run_site(nodes(1), jobs, "--set", "SelectTypeParameters=CR_Core")
        self.assert_starts(0, 60)


class Priorities(SiteTest):
    def test_a_higher_partition_tier_goes_before_any_priority(self):
        self.run_site(nodes(1) + "PriorityWeightPartition=10000\n"
                      "PartitionName=top Nodes=n1 PriorityTier=2 PriorityJobFactor=0\n",
                      [job(0, 600), job(60, 600), job(120, 600, Partition="top")])
        self.assert_starts(0, 1200, 600)

    def test_the_priority_of_a_qos_counts_by_its_weight(self):
        jobs = [job(0, 600), job(60, 600), job(120, 600, QOS="high")]
        qos = "Name|Priority\nnormal|0\nhigh|100\n"
        self.run_site(nodes(1) + "PriorityWeightQOS=1000\n", jobs, qos=qos)
        self.assert_starts(0, 1200, 600)
        self.run_site(nodes(1), jobs, qos=qos)
        self.assert_starts(0, 600, 1200)

    def test_job_size_favors_large_jobs_unless_configured_otherwise(self):
        conf = nodes(1) + "PriorityWeightJobSize=1000\n"
        jobs = [job(0, 600), job(60, 600, 2), job(120, 600, 4)]
        self.run_site(conf, jobs)
        self.assert_starts(0, 1200, 600)
        self.run_site(conf + "PriorityFavorSmall=YES\n", jobs)
        self.assert_starts(0, 600, 1200)

    def test_fair_tree_ranks_the_account_before_the_user(self):
        # Cleo has used nothing, but her account has, so Ben goes first.
        jobs = [job(0, 1200), job(60, 600), job(120, 600, User="cleo"), job(180, 600, **BEN)]
        self.run_site(nodes(1) + "PriorityWeightFairshare=10000\n", jobs,
                      associations=associations())
        self.assert_starts(0, 2400, 1800, 1200)

    def test_usage_is_relative_to_shares(self):
        # At 2400 s phys has 3/4 of the usage. With 1/2 of the shares it is behind bio, with 9/10
        # it is ahead.
        conf = nodes(1) + "PriorityWeightFairshare=10000\nPriorityCalcPeriod=1\n"
        jobs = [job(0, 1800), job(60, 600, **BEN), job(2000, 600), job(2060, 600, **BEN)]
        self.run_site(conf, jobs, associations=associations())
        self.assert_starts(0, 1800, 3000, 2400)
        self.run_site(conf, jobs, associations=associations(phys="9||"))
        self.assert_starts(0, 1800, 2400, 3000)

    def test_old_usage_decays(self):
        # With a half-life of 5 minutes, Ben's recent 900 s outweigh Ana's earlier 3600 s.
        conf = nodes(1) + "PriorityWeightFairshare=10000\nPriorityCalcPeriod=1\n"
        jobs = [job(0, 3600), job(60, 900, **BEN), job(4000, 600), job(4060, 600, **BEN)]
        self.run_site(conf, jobs, associations=associations())
        self.assert_starts(0, 3600, 5100, 4500)
        self.run_site(conf + "PriorityDecayHalfLife=5\n", jobs, associations=associations())
        self.assert_starts(0, 3600, 4500, 5100)


class Limits(SiteTest):
    JOBS = [job(0, 600), job(60, 600), job(120, 600, User="cleo"), job(180, 600, **BEN)]

    def test_max_jobs_per_user_of_a_qos(self):
        self.run_site(nodes(4), self.JOBS, qos="Name|MaxJobsPU\nnormal|1\n")
        self.assert_starts(0, 600, 120, 180)

    def test_max_jobs_of_an_association(self):
        self.run_site(nodes(4), self.JOBS, associations=associations(ana="1||1"))
        self.assert_starts(0, 600, 120, 180)

    def test_group_tres_of_an_account_counts_all_its_users(self):
        self.run_site(nodes(4), self.JOBS, associations=associations(phys="1|cpu=8|"))
        self.assert_starts(0, 60, 600, 180)

    def test_limits_apply_only_if_they_are_enforced(self):
        self.run_site(nodes(4), self.JOBS, "--set", "AccountingStorageEnforce=associations",
                      qos="Name|MaxJobsPU\nnormal|1\n")
        self.assert_starts(0, 60, 120, 180)

    def test_a_job_beyond_the_time_limit_of_its_partition_never_runs(self):
        self.run_site(nodes(1), [job(0, 60, minutes=10), job(0, 60, minutes=11)],
                      "--set", "PartitionName=batch MaxTime=10")
        self.assertEqual(self.column("final_state", str), ["COMPLETED_SUCCESSFULLY", "REJECTED"])


class Backfill(SiteTest):
    # One of two nodes is busy for an hour, and the first job in the queue needs both.
    BLOCKED = [job(0, 3600), job(60, 600, 8, 2)]

    def test_a_short_job_starts_in_the_next_backfill_cycle(self):
        starts = set()
        for seed in (1, 2, 3):
            self.run_site(nodes(2) + "SchedulerParameters=bf_interval=200\n",
                          self.BLOCKED + [job(120, 600)], "--seed", seed)
            self.assertEqual(self.column("selected_by", str)[2], "backfill")
            _, head, short = self.column("starting_time")
            self.assertTrue(120 <= short <= 320, short)
            self.assertTrue(3600 <= head <= 3608, head)
            starts.add(short)
        self.assertEqual(len(starts), 3, "the phase of the timer depends on the seed")

    def test_a_job_whose_time_limit_would_delay_the_head_waits(self):
        self.run_site(nodes(2), self.BLOCKED + [job(120, 600, minutes=70)])
        self.assert_starts(0, 3600, 4200)

    def test_the_builtin_scheduler_does_not_backfill(self):
        self.run_site(nodes(2) + "SchedulerType=sched/builtin\n", self.BLOCKED + [job(120, 600)])
        self.assert_starts(0, 3600, 4200)

    def test_no_nodes_are_reserved_beyond_the_window(self):
        self.run_site(nodes(2) + "SchedulerParameters=bf_window=10\n",
                      self.BLOCKED + [job(120, 4200)])
        self.assert_starts(0, 4320, 120, slack=35)

    def test_bf_max_job_user_hides_later_jobs_of_one_user(self):
        self.run_site(nodes(2) + "SchedulerParameters=bf_max_job_user=1\n",
                      self.BLOCKED + [job(120, 600), job(180, 600, **BEN)])
        self.assert_starts(0, 3600, 4200, 180, slack=30)

    def test_bf_max_job_test_hides_later_jobs_of_all_users(self):
        self.run_site(nodes(2) + "SchedulerParameters=bf_max_job_test=1\n",
                      self.BLOCKED + [job(120, 600, **BEN)])
        self.assert_starts(0, 3600, 4200)


class Reservations(SiteTest):
    RESERVED = (f"ReservationName=course StartTime={stamp(1800)} EndTime={stamp(3600)} "
                "Duration=00:30:00\n   Nodes=n1 NodeCnt=1 Flags=SPEC_NODES\n   Users=ben\n")

    def test_only_a_job_that_ends_before_the_reservation_starts(self):
        self.run_site(nodes(1), [job(0, 600, minutes=40), job(60, 600)],
                      reservations=self.RESERVED)
        self.assert_starts(3600, 60, slack=60)

    def test_a_job_of_the_reservation_runs_in_it(self):
        self.run_site(nodes(1), [job(0, 600, options="--reservation=course", **BEN)],
                      reservations=self.RESERVED)
        self.assert_starts(1800, slack=60)

    def test_a_job_waits_for_the_end_of_an_outage(self):
        self.run_site(nodes(1), [job(0, 60), job(1000, 60)],
                      outages="node,down_s,up_s\nn1,900,2000\n")
        self.assert_starts(0, 2000)


class Preemption(SiteTest):
    TIERS = nodes(1) + "PartitionName=top Nodes=n1 PriorityTier=2\n"
    BY_QOS = nodes(1) + "PreemptType=preempt/qos\nPreemptMode=REQUEUE\nPriorityWeightQOS=10\n"

    def assert_requeued(self, summary):
        """Job 1 loses its first 600 s and runs again in full after job 2."""
        self.assertEqual((summary["requeues"], summary["jobs_finished"]), (1, 2))
        self.assert_starts(900, 600)
        self.assertAlmostEqual(summary["makespan_s"], 900 + 3600, delta=8)

    def test_a_higher_tier_requeues_a_running_job(self):
        self.assert_requeued(self.run_site(
            self.TIERS + "PreemptType=preempt/partition_prio\nPreemptMode=REQUEUE\n",
            [job(0, 3600), job(600, 300, Partition="top")]))

    def test_a_partition_can_be_exempt(self):
        summary = self.run_site(
            self.TIERS + "PreemptType=preempt/partition_prio\nPreemptMode=REQUEUE\n",
            [job(0, 3600), job(600, 300, Partition="top")],
            "--set", "PartitionName=batch PreemptMode=OFF")
        self.assertEqual(summary["requeues"], 0)
        self.assert_starts(0, 3600)

    def test_a_qos_requeues_only_those_that_it_lists(self):
        qos = "Name|Priority|Preempt\nnormal|0|\nsafe|0|\nhigh|10|normal\n"
        self.assert_requeued(self.run_site(
            self.BY_QOS, [job(0, 3600), job(600, 300, QOS="high")], qos=qos))
        self.run_site(self.BY_QOS, [job(0, 3600, QOS="safe"), job(600, 300, QOS="high")], qos=qos)
        self.assert_starts(0, 3600)

    def test_a_run_with_preemption_replays(self):
        summary = self.run_site(self.BY_QOS, [job(0, 3600), job(600, 300, QOS="high")],
                                "--event-log", "log.jsonl",
                                qos="Name|Priority|Preempt\nnormal|0|\nhigh|10|normal\n")
        self.assertIn(summary["command_hash"], json.dumps(self.document("replay", "log.jsonl")))


class Engine(SiteTest):
    CONF = nodes(3) + "PriorityWeightAge=1000\nPriorityWeightFairshare=1000\n"
    JOBS = [job(40 * n, 300 + 70 * (n % 5), 4 + 4 * (n % 2), 1 + n % 2, **(BEN if n % 3 else {}))
            for n in range(9)]

    def hash(self, jobs, seed=1):
        return self.run_site(self.CONF, jobs, "--seed", seed,
                             associations=associations())["command_hash"]

    def test_a_seed_determines_the_run(self):
        self.assertEqual(self.hash(self.JOBS, 7), self.hash(self.JOBS, 7))

    def test_recorded_starts_nodes_and_priorities_have_no_influence(self):
        def recorded(step):
            return [{"Start": stamp(1000 + step * n), "NodeList": f"n{1 + step * n % 3}",
                     "End": stamp(1000 + step * n + row["ElapsedRaw"]),
                     "Priority": 5000 + step * n, **row} for n, row in enumerate(self.JOBS)]

        expected = self.hash(self.JOBS)
        self.assertEqual([self.hash(recorded(step)) for step in (500, -50)], [expected] * 2)

    def test_verification_runs_each_job_twice(self):
        summary = self.run_site(nodes(4), [job(0, 600), job(60, 600)], "--verify", "100%")
        self.assertEqual((summary["jobs_finished"], summary["replicas"]), (2, 4))
        self.assertEqual(summary["wrong_accepted"], 0)

    def test_replicas_count_against_limits(self):
        summary = self.run_site(nodes(4), [job(0, 600)], "--verify", "100%",
                                qos="Name|MaxJobsPU\nnormal|1\n")
        self.assertAlmostEqual(summary["makespan_s"], 1200, delta=8)

    def test_credits_work_on_a_site(self):
        self.site(nodes(4), [job(0, 600), job(60, 600)])
        self.write("paid.yaml", "name: paid\nworkload: {file: sacct.txt}\nplatform: slurm.conf\n"
                   "policy: slurm\nvalidation: {policy: fixed, distinct: [machine]}\n"
                   "credits: {price: flat_per_tier}\n")
        summary = self.simulate("paid.yaml")
        self.assertEqual((summary["jobs_finished"], summary["replicas"]), (2, 4))
        self.assertIsNotNone(summary["credits"])

    def test_the_event_log_replays_without_the_files_of_the_site(self):
        summary = self.run_site(self.CONF, self.JOBS, "--event-log", "log.jsonl",
                                associations=associations(ana="1||1"))
        for name in ("slurm.conf", "sacct.txt", "associations.txt"):
            (self.folder / name).unlink()
        self.assertIn(summary["command_hash"], json.dumps(self.document("replay", "log.jsonl")))

    def test_replay_explains_a_limit_and_the_priority(self):
        self.run_site(nodes(2) + "PriorityWeightQOS=1000\n", [job(0, 600), job(60, 600)],
                      "--event-log", "log.jsonl",
                      qos="Name|Priority|MaxJobsPU\nnormal|25|1\nhigh|100|\n")
        words = ("replay", "log.jsonl", "--explain", self.rows["2"]["workload_index"],
                 "--at", "300s")
        why = self.document(*words)["now"]
        self.assertEqual((why["reason"], why["priority"]), ("limit_reached", 250))
        self.assertIn("MaxJobsPU", why["limit"])
        self.assertIn("MaxJobsPU", self.succeeds(*words))


class Sprio(SiteTest):
    CONF = ("NodeName=n[1-3]\nPartitionName=batch Nodes=ALL Default=YES PriorityJobFactor=2\n"
            "PartitionName=pair Nodes=n[1-2] PriorityJobFactor=5\nPriorityCalcPeriod=1\n"
            "PriorityWeightFairshare=10000\nPriorityWeightJobSize=3000\n"
            "PriorityWeightPartition=700\nPriorityWeightQOS=1100\n"
            "PriorityWeightTRES=CPU=500,Mem=900\n")

    def test_priorities_equal_those_of_sprio(self):
        """The expected values are from Slurm 22.05.8, 130 s after the same submissions."""
        def waiting(options, cpus, memory, count, **columns):
            return job(5, 500, options=options, ReqTRES=f"cpu={cpus},mem={memory}M,node={count}",
                       **columns)

        jobs = [job(0, 500, 8, 2, options="-N2 -n8"), job(0, 500, options="-n4", **BEN),
                waiting("-n1 --mem-per-cpu=100", 1, 100, 1),
                waiting("-N2 -n8 --mem-per-cpu=1000", 8, 8000, 2, User="cleo"),
                waiting("-n3 --mem-per-cpu=2000", 3, 6000, 1, Partition="pair", **BEN),
                waiting("-c4 --mem=16000", 4, 16000, 1, QOS="high", **BEN),
                waiting("-N3 -n3 --mem=500 --nice=400", 3, 1500, 3, User="cleo"),
                waiting("-N2 --ntasks-per-node=2 --mem=3000", 4, 6000, 2, Partition="pair",
                        QOS="high"),
                job(130, 60)]  # an explanation is as of the last event
        self.run_site(self.CONF, jobs, "--event-log", "log.jsonl",
                      associations=associations(phys="3||") + "lab|root|root||1||\n",
                      qos="Name|Priority\nnormal|30\nhigh|80\n")
        found = [self.document("replay", "log.jsonl", "--at", "135s", "--explain",
                               self.rows[str(number)]["workload_index"])["now"]["priority"]
                 for number in range(3, 9)]
        self.assertEqual(found, [6361, 10675, 4843, 5346, 9820, 8718])


if __name__ == "__main__":
    common.main()
