"""Jobs follow the defaults that a what-if changes, or the run says that they cannot."""

import common
from slurm_model import SETTINGS, SiteTest, job, nodes, stamp


def with_memory(mib, **more):
    return job(0, 600, ReqTRES=f"cpu=1,mem={mib}M,node=1", **more)


class Defaults(SiteTest):
    def test_default_memory(self):
        for before, after in (("DefMemPerCPU=16000", "DefMemPerCPU=8000"),
                              ("DefMemPerCPU=16000", "DefMemPerNode=8000"),
                              ("DefMemPerNode=16000", "DefMemPerCPU=8000"),
                              ("", "DefMemPerCPU=8000")):
            with self.subTest(before=before, after=after):
                conf, jobs = f"{nodes(1)}{before}\n", [with_memory(16000)] * 3
                self.run_site(conf, jobs)
                self.assert_starts(0, 600, 1200)
                self.run_site(conf, jobs, "--set", after)
                self.assert_starts(0, 0, 600)

    def test_the_last_default_counts_also_for_old_exports(self):
        self.run_site(nodes(1), [job(0, 600, ReqTRES="", NCPUS=1, ReqMem="0n")] * 3,
                      "--set", "DefMemPerNode=16000", "--set", "DefMemPerCPU=8000")
        self.assert_starts(0, 0, 600)

    def test_requested_memory_stays(self):
        for row in (with_memory(10000, options="--mem=10000"), with_memory(9000)):
            self.run_site(nodes(1) + "DefMemPerCPU=10000\n", [row] * 2, "--set", "DefMemPerCPU=1")
            self.assert_starts(0, 600)

    def test_an_edited_copy_of_slurm_conf(self):
        words = self.site(nodes(1) + "DefMemPerCPU=10000\n", [with_memory(10000)] * 2)
        self.write("new.conf", SETTINGS + nodes(1) + "DefMemPerCPU=1000\n")
        (variant,) = self.document("sim", "compare", *words, "--variant",
                                   "new:platform=new.conf")["variants"]
        self.assertAlmostEqual(variant["metrics"]["wait_s.mean"]["difference"], -300, delta=4)

    def test_a_lower_max_time(self):
        jobs = [job(0, 600, minutes=60), job(0, 3000, minutes=60),
                job(0, 3000, Timelimit="Partition_Limit"), job(0, 60, minutes=60, options="-t 60")]
        for more, timed_out, rejected in (("", 2, 1), ("DefaultTime=5", 1, 3)):
            summary = self.run_site(nodes(4) + f"PartitionName=batch MaxTime=60 {more}\n", jobs,
                                    "--set", "PartitionName=batch MaxTime=20")
            self.assertEqual((summary["jobs_timed_out"], summary["jobs_rejected"]),
                             (timed_out, rejected))
            self.assertEqual(float(self.rows["3"]["execution_time"]), 1200)

    def test_a_first_max_time(self):
        summary = self.run_site(nodes(2) + "PartitionName=long Nodes=ALL\n",
                                [job(0, 3000, Timelimit="365-00:00:00", options=options)
                                 for options in ("", "-p batch,long")],
                                "--set", "PartitionName=batch MaxTime=20")
        self.assertEqual(self.column("execution_time"), [1200, 3000], summary["repairs"])

    def test_smaller_nodes(self):
        summary = self.run_site(nodes(4), [job(0, 60, options="-N1"), job(0, 60)],
                                "--set", "NodeName=n[1-4] CoreSpecCount=1")
        self.assertEqual((summary["jobs_rejected"], summary["jobs_finished"]), (1, 1))
        self.assertIn("it may use more", str(summary["repairs"]))

    def test_a_job_uses_the_node_that_its_limit_counts_and_one_more(self):
        self.run_site(nodes(3), [job(0, 3000, 1, options="-w n3"), job(100, 60, 2, 2)],
                      qos="Name|MaxTRESPU\nnormal|node=2\n")
        self.assert_starts(0, 100)

    def test_an_exclusive_partition_becomes_shared(self):
        self.run_site(nodes(1) + "PartitionName=batch OverSubscribe=EXCLUSIVE\n",
                      [job(0, 600, 2, AllocTRES="cpu=4,mem=200M,node=1")] * 3,
                      "--set", "PartitionName=batch OverSubscribe=NO")
        self.assert_starts(0, 0, 600)

    def test_the_option_of_a_job_overrides_job_requeue(self):
        conf = nodes(1) + ("PartitionName=urgent Nodes=ALL PriorityTier=9\n"
                           "PreemptType=preempt/partition_prio\nPreemptMode=REQUEUE\n")
        for default, option, starts in ((1, "", 3), (1, "--no-requeue", 2), (0, "", 2),
                                        (0, "--requeue", 3)):
            summary = self.run_site(f"{conf}JobRequeue={default}\n",
                                    [job(0, 600, options=option), job(60, 60, Partition="urgent")])
            self.assertEqual(summary["replicas"], starts, (default, option))


class Cautions(SiteTest):
    def words(self, **files):
        return self.site(nodes(2) + "PartitionName=long Nodes=n2\n", [job(0, 600)] * 2, **files)

    def test_changes_that_jobs_or_slurm_would_not_follow(self):
        for change, says in (
                ("set=PartitionName=short Nodes=n1", "none moves to the new partition 'short'"),
                ("set=PartitionName=long Default=YES", "the new default partition 'long'"),
                ("set=SchedulerParameters=bf_window=50000", "1 to 43200, so 1440 is used"),
                ("set=NodeName=n[2-4] CPUs=1", "n[2-4] adds only 2 nodes, and redefines n2"),
                ("set=PreemptMode=SUSPEND", "SUSPEND,GANG"),
                ("policy=slurm:bf_interval=0", "bf_interval=0 is too small, so the policy uses 1"),
                ("policy=slurm:bf_resolution=7200", "Slurm accepts at most 3600")):
            with self.subTest(change):
                (variant,) = self.document("sim", "compare", *self.words(), "--seeds", 1,
                                           "--variant", f"a:{change}")["variants"]
                self.assertIn(says, " ".join(variant["warnings"]))

    def test_a_value_outside_the_range_of_slurm_becomes_the_default(self):
        site = self.simulate(*self.words(), "--set",
                             "SchedulerParameters=bf_resolution=7200,bf_interval=0")["site"]
        self.assertEqual((site["settings"]["bf_resolution"], site["settings"]["bf_interval"]),
                         (60, 30))

    def test_an_ignored_or_misspelt_limit_is_refused(self):
        for column in ("MinTRES", "MaxTRESPerUsr", "MaxTRESMinsPerJob"):
            self.write("new.txt", f"Name|{column}\nnormal|cpu=8\n")
            self.fails(2, "sim", "compare", *self.words(qos="Name|Priority\nnormal|0\n"),
                       "--variant", "a:qos=new.txt", says=column)

    def test_limits_without_users_or_enforcement(self):
        words = self.site(nodes(1), [job(0, 60, User="")], qos="Name|MaxJobsPU\nnormal|1\n")
        self.assertIn("the jobs have no users", self.succeeds("sim", "run", *words))
        self.assertIn("no QOS or association limit applies", self.succeeds(
            "sim", "run", *words, "--set", "AccountingStorageEnforce=associations"))

    def test_a_comparison_counts_killed_jobs(self):
        words = self.site(nodes(1), [job(0, 3000, Timelimit="UNLIMITED")])
        self.assertRegex(self.succeeds("sim", "compare", *words, "--variant",
                                       "a:set=PartitionName=batch MaxTime=20"), "timed out +0 +1 ")

    def test_states_of_nodes(self):
        for state, second_start in (("UP", 0), ("DRAIN", 600), ("IDLE+DRAIN", 600)):
            self.simulate(*self.words(), "--set", f"NodeName=n1 State={state}")
            self.assert_starts(0, second_start)
        self.fails(2, "sim", "compare", *self.words(), "--variant", "a:set=NodeName=n1 State=DRIAN",
                   says="drian")

    def test_options_that_a_command_cannot_use(self):
        self.assertIn("only under the policy slurm", self.nexa(
            "sim", "run", *self.words(), "--usage", "sacct.txt", "--policy", "easy").stderr)
        self.words()
        self.write("site.yaml", "name: site\nplatform: slurm.conf\n"
                                f"workload: {{file: sacct.txt, until: '{stamp(60)}'}}\n")
        self.assertIn("outside the period", self.nexa("sim", "checks", "site.yaml").stderr)


if __name__ == "__main__":
    common.main()
