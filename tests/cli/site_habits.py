"""Jobs whose record differs from their command line, and outages as Slurm records them.

The pairs of ReqTRES and AllocTRES have the form that Slurm 22.05 writes for these options.
"""

import json

import common
from slurm_model import SiteTest, job, nodes, sacct, stamp


def held(requested, allocated, options="", submit=0):
    return job(submit, 600, options=options, ReqTRES=requested, AllocTRES=allocated)


def ran(eligible, start, options="", run=3600, **columns):
    return job(0, run, options=options, Eligible=stamp(eligible), Start=stamp(start), **columns)


def events(*rows):
    return "NodeName|TimeStart|TimeEnd|State\n" + "".join(
        f"n1|{stamp(start)}|{stamp(end)}|{state}\n" for start, end, state in rows)


class Allocations(SiteTest):
    def test_memory_per_cpu_counts_for_all_allocated_cpus(self):
        one = held("cpu=1,mem=6000M,node=1", "cpu=2,mem=12000M,node=1")
        self.run_site(nodes(1), [one, one])
        self.assert_starts(0, 600)

    def test_memory_per_node_counts_for_all_allocated_nodes(self):
        small = "cpu=1,mem=8000M,node=1"
        self.run_site(nodes(2), [held("cpu=6,mem=9000M,node=1", "cpu=6,mem=18000M,node=2"),
                                 held(small, small, submit=10)])
        self.assert_starts(0, 600)

    def test_allocated_memory_overrides_the_command_line(self):
        for options, cpus in (("--mem=15000", 1), ("--mem-per-cpu=8000", 2)):
            with self.subTest(options):
                one = held("cpu=1,mem=8000M,node=1", f"cpu={cpus},mem=8000M,node=1", options)
                self.run_site(nodes(1), [one] * 3)
                self.assert_starts(0, 0, 600)

    def test_memory_shrinks_with_the_cpus_when_a_partition_becomes_shared(self):
        for options in ("", "--mem-per-cpu=4000"):
            one = held("cpu=1,mem=4000M,node=1", "cpu=4,mem=16000M,node=1", options)
            self.run_site(nodes(1) + "PartitionName=batch OverSubscribe=EXCLUSIVE\n", [one] * 4,
                          "--set", "PartitionName=batch OverSubscribe=NO")
            self.assert_starts(0, 0, 0, 0)

    def test_an_exclusive_script_takes_a_whole_node_of_any_size(self):
        one = held("cpu=1,mem=100M,node=1", "cpu=4,mem=400M,node=1")
        for cpus in (2, 8):
            summary = self.run_site(nodes(1), [one, one], "--set", f"NodeName=n1 CPUs={cpus}")
            self.assert_starts(0, 600)
            self.assertIn("--exclusive inferred", json.dumps(summary["repairs"]))

    def test_an_exclusive_script_keeps_its_number_of_nodes(self):
        one = held("cpu=2,mem=100M,node=1", "cpu=8,mem=200M,node=2")
        self.run_site(nodes(3), [one, one])
        self.assert_starts(0, 600)

    def test_an_exclusive_script_holds_all_gpus_under_a_limit(self):
        one = "cpu=1,mem=100M,node=1,gres/gpu=1"
        self.run_site("NodeName=DEFAULT Gres=gpu:4\n" + nodes(2),
                      [held(one, "cpu=4,mem=100M,node=1,gres/gpu=4"), held(one, one, submit=10)],
                      qos="Name|MaxTRESPU\nnormal|gres/gpu=4\n")
        self.assert_starts(0, 600)

    def test_the_recorded_node_decides_whether_a_job_was_exclusive(self):
        conf = "NodeName=n1\nNodeName=n2 CPUs=16\nPartitionName=batch Nodes=ALL\n"
        one = held("cpu=1,mem=100M,node=1", "cpu=4,mem=100M,node=1")
        for node, third_start in (("n1", 600), ("n2", 0), ("", 0)):
            self.run_site(conf, [one | {"NodeList": node}] * 3)
            self.assert_starts(0, 0, third_start)

    def test_an_exclusive_script_keeps_its_memory(self):
        one = held("cpu=1,mem=4000M,node=1", "cpu=4,mem=16000M,node=1")
        self.run_site(nodes(2), [one, one], qos="Name|MaxTRESPU\nnormal|mem=17000M\n")
        self.assert_starts(0, 600)

    def test_whole_cores_and_cpus_per_gpu_are_not_exclusive(self):
        for node, request in (("Sockets=1 CoresPerSocket=2 ThreadsPerCore=2", "cpu=2"),
                              ("Gres=gpu:2", "gres/gpu=1,cpu=1")):
            one = held(request + ",mem=100M,node=1", request[:-1] + "4,mem=100M,node=1")
            summary = self.run_site(f"NodeName=DEFAULT {node}\n" + nodes(1), [one])
            self.assertNotIn("exclusive", json.dumps(summary["repairs"]))


class Updates(SiteTest):
    def test_a_throttle_is_raised_at_the_recorded_time(self):
        for starts in ((0, 3600, 4000, 4000), (0, 1000, 3600, 4600), (0, 3600, 7200, 10800)):
            tasks = [ran(start, start, "--array=0-3%1", JobID=f"1_{task}")
                     for task, start in enumerate(starts)]
            self.run_site(nodes(4), tasks)
            self.assert_starts(*starts)

    def test_a_cleared_dependency_is_left_out(self):
        summary = self.run_site(nodes(2), [ran(0, 0), ran(100, 100, "-d afterok:1")])
        self.assert_starts(0, 100)
        self.assertIn("dependency left out", json.dumps(summary["repairs"]))

    def test_a_hold_can_outlast_a_dependency(self):
        for eligible, start in ((7200, 7200), (3660, 3600)):
            self.run_site(nodes(2), [ran(0, 0), ran(eligible, eligible, "-d afterok:1")])
            self.assert_starts(0, start)

    def test_a_moved_job_runs_in_its_recorded_partition(self):
        self.run_site("NodeName=n[1-2]\nPartitionName=batch Nodes=n1\n"
                      "PartitionName=q Nodes=n2\nPartitionName=r Nodes=n2\n",
                      [job(0, 600, Partition="q"), job(10, 600, options="-p q,r")])
        self.assert_starts(0, 10)


class Interruptions(SiteTest):
    def test_a_drained_node_finishes_its_job_and_starts_no_other(self):
        for policy in ("slurm", "easy", "conservative"):
            words = self.site(nodes(1), [job(0, 600, cpus=2), job(200, 600, cpus=2)],
                              outages=events((100, 900, "DRAIN")))
            self.simulate(*words, "--policy", policy)
            self.assert_starts(0, 900)

    def test_a_drain_and_a_failure_can_follow_each_other(self):
        outages = events((100, 300, "DRAIN"), (300, 500, "DRAIN*"), (500, 900, "DRAIN"))
        self.run_site(nodes(1), [job(0, 200, cpus=2), job(0, 600, cpus=2)], outages=outages)
        self.assert_starts(0, 900)

    def test_a_job_that_cannot_be_requeued_ends_with_its_node(self):
        for conf, line, end in (("", "srun --pty bash", 100), ("", "salloc", 100),
                                ("", "sbatch --no-requeue a", 100),
                                ("JobRequeue=0\n", "sbatch a", 100),
                                ("JobRequeue=0\n", "sbatch --requeue a", 1500)):
            with self.subTest(line):
                self.run_site(conf + nodes(1), [job(0, 600) | {"SubmitLine": line}],
                              outages=events((100, 900, "DOWN")))
                self.assertAlmostEqual(self.column("finish_time")[0], end, delta=8)

    def test_preemption_ends_an_interactive_job(self):
        self.run_site(nodes(1) + "PartitionName=high Nodes=ALL PriorityTier=2\n"
                      "PreemptType=preempt/partition_prio\nPreemptMode=REQUEUE\n",
                      [job(0, 600) | {"SubmitLine": "srun bash"}, job(100, 60, Partition="high")])
        self.assertAlmostEqual(self.column("finish_time")[0], 100, delta=8)

    def test_max_wall_ends_a_job_without_a_time_limit(self):
        jobs = [job(0, 3600, Timelimit=limit)
                for limit in ("UNLIMITED", "Partition_Limit", "02:00:00")]
        self.run_site(nodes(3) + "PartitionName=batch MaxTime=120\n", jobs,
                      qos="Name|MaxWall\nnormal|00:30:00\n")
        self.assertEqual(self.column("execution_time"), [1800] * 3)


class Cautions(SiteTest):
    def summary(self, text, *words):
        self.write("jobs", text)
        return self.succeeds("sim", "run", "--workload", "jobs", "--platform", "cores:8", *words)

    def test_unused_columns_are_named(self):
        text = self.summary("submit,wall_time,cpus,gres,mem\n0,60,1,gpu:1,4G\n",
                            "--columns", "run_time=wall_time")
        self.assertIn("'gres', 'mem'", " ".join(text.split()))
        self.assertIn("no estimate", text)

    def test_jobs_of_several_clusters(self):
        for other, count in (("lab", 0), ("other", 1)):
            text = self.summary(sacct([job(0, 60, Cluster="lab"), job(0, 60, Cluster=other)]))
            self.assertEqual(text.count("jobs of 2 clusters"), count)

    def test_exclusive_by_user_is_listed_as_not_modelled(self):
        summary = self.run_site(nodes(1), [job(0, 60, options="--exclusive=user")])
        self.assertIn("--exclusive=user", json.dumps(summary["site"]["not_modelled"]))

    def test_a_job_that_timed_out_would_use_a_longer_limit(self):
        summary = self.run_site(nodes(1) + "PartitionName=batch MaxTime=60\n",
                                [job(0, 3620, minutes=60, State="TIMEOUT")],
                                "--set", "PartitionName=batch MaxTime=120")
        self.assertIn("would run longer", json.dumps(summary["repairs"]))


if __name__ == "__main__":
    common.main()
