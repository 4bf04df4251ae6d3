"""Waits and pay under the default rules, with wide jobs, uneven nodes and few trusted cores."""

import csv
import json
import subprocess

import common

PAY_PER_WORK = """import h5py, sys
table = h5py.File(sys.argv[1])["replicas"]
pay, work, machine = (table[name][:] for name in ("pay_microcredits", "work_us", "machine"))
for rows in (machine < 40, (machine >= 40) & (machine < 80)):
    print(3600 * pay[rows].sum() / work[rows].sum())"""

FEWEST_WIDE_JOBS = """import h5py, numpy, sys
table = h5py.File(sys.argv[1])["replicas"]
wide = table["machine"][:][table["cores_held"][:] == 4]
counts = numpy.bincount(wide)[:50]
print(counts.min() / counts.mean())"""
UNLIKE = ({"cores": 1, "speed": 0.7}, {"cores": 2}, {"cores": 2, "speed": 1.3}, {"cores": 8})


def volunteers(name, count, cores, **keys):
    return {"name": name, "count": count, "owners": count, "owner": name, "tier": "cpu",
            "cores": cores, "memory": "8 GiB", "declared_speed": 1} | keys


class Economy(common.CommandTest):
    def simulate(self, groups, jobs, trusted_cores=64, rules=None, **keys):
        office = {"name": "office", "count": 1, "owner": "office", "tier": "hpc",
                  "cores": trusted_cores, "memory": "64 GiB"}
        self.write("platform.yaml", json.dumps({"name": "mesh", "groups": [*groups, office]}))
        return self.document("sim", "run", self.write("s.yaml", json.dumps({
            "name": "mesh", "platform": "platform.yaml",
            "workload": {"synthetic": {"limit": 4, "users": 3, "tier": "cpu"} | jobs},
            "validation": {"policy": "arbitrated", "trusted_tier": "hpc"} | (rules or {})} | keys)))

    def pay_per_work(self):
        return [float(line) for line in subprocess.check_output(
            ["/usr/bin/python3", "-c", PAY_PER_WORK, self.folder / "run.h5"]).split()]

    def test_a_small_trusted_tier_delays_no_job_for_long_and_costs_no_checks(self):
        mesh = [volunteers("home", 120, 2)], {"jobs": 9000, "load": 0.3}
        ample, small = (self.simulate(*mesh, cores) for cores in (64, 1))
        self.assertLessEqual(small["turnaround_s"]["max"], 2 * ample["turnaround_s"]["max"])
        self.assertGreater(small["validation"]["trusted_load"], 0.9)
        self.assertAlmostEqual(small["validation"]["copies_per_job_steady"],
                               ample["validation"]["copies_per_job_steady"], delta=0.02)

    def test_with_a_rate_of_one_every_result_waits_for_a_trusted_node(self):
        run = self.simulate([volunteers("home", 20, 1)], {"jobs": 500, "load": 0.3}, 1,
                            {"p_trusted": 1, "p_trusted_newcomers": 1})
        self.assertEqual(run["validation"]["trusted_replicas"], 500)

    def test_uneven_nodes_earn_the_rate_for_their_work(self):
        for rate, cores in ((0.1, 64), (0.5, 1)):
            uneven = [{"kind": "straggler", "rate": rate, "slowdown": 3}]
            self.simulate([volunteers("lab", 40, 1), volunteers("home", 40, 1, behaviours=uneven)],
                          {"jobs": 40000, "load": 0.2}, cores, credits={"fee": 0},
                          outputs={"hdf5": "run.h5"})
            steady, other = self.pay_per_work()
            self.assertAlmostEqual(steady, 1, delta=0.05)
            self.assertAlmostEqual(other / steady, 1, delta=0.05)

    def test_trusted_nodes_set_the_scale_of_pay_where_peers_always_meet(self):
        for speed in (0.5, 2):
            self.simulate([volunteers(name, 40, 1, speed=speed) for name in ("lab", "home")],
                          {"jobs": 30000, "load": 0.1}, rules={"min_quorum": 2}, credits={"fee": 0},
                          outputs={"hdf5": "run.h5"})
            self.assertAlmostEqual(self.pay_per_work()[0], 1, delta=0.05)

    def test_neither_false_cores_nor_a_delay_of_short_jobs_pays(self):
        wide = {"load": 0.1, "mix": [{"share": 3}, {"share": 1, "cores": 4}]}
        short = {"load": 0.1, "min_run_time": "1s", "max_run_time": "1s"}
        for jobs, attacker in ((wide, {"cores": 2}), (wide, {"cores": 4}), (short, {"delay": 3})):
            run = self.simulate([volunteers("home", 100, 2), volunteers("lab", 40, 8)],
                                {"jobs": 40000} | jobs, credits={}, attacker=attacker,
                                economy={"cost": 0.5, "probation_jobs": 0, "registration_fee": 0})
            self.assertLessEqual(run["attack"]["profit_ratio"], 1.05, attacker)

    def test_false_cores_do_not_pay_with_jobs_of_seconds(self):
        jobs = {"jobs": 40000, "load": 0.15, "min_run_time": "1s", "max_run_time": "3s",
                "mix": [{"share": 1}, {"share": 1, "cores": 4}]}
        for speed in (1, 1.3):
            run = self.simulate([volunteers("home", 100, 2, speed=speed), volunteers("lab", 60, 8)],
                                jobs, credits={}, attacker={"cores": 2},
                                economy={"cost": 0.5, "probation_jobs": 0, "registration_fee": 0})
            self.assertLessEqual(run["attack"]["profit_ratio"], 1.05, speed)

    def test_uneven_nodes_do_not_raise_the_pay_of_replicas_on_several_nodes(self):
        uneven = {"behaviours": [{"kind": "straggler", "rate": 0.3, "slowdown": 2}]}
        self.simulate([volunteers("home", 40, 4), volunteers("lab", 40, 4, **uneven),
                       volunteers("old", 20, 4, speed=0.5)],
                      {"jobs": 12000, "load": 0.1, "limit": 8,
                       "mix": [{"share": 4}, {"share": 1, "slots": 8}]},
                      trusted_cores=1, credits={"fee": 0}, outputs={"hdf5": "run.h5"})
        self.assertAlmostEqual(sum(self.pay_per_work()) / 2, 1, delta=0.06)

    def test_false_cores_bring_no_more_work_on_a_busy_or_young_mesh(self):
        unlike = [volunteers(f"home{cores}", 50, cores) for cores in (1, 2, 8)]
        for jobs in ({"jobs": 20000, "load": 0.6}, {"jobs": 8000, "load": 0.3}):
            run = self.simulate(unlike, jobs, credits={}, attacker={"cores": 2},
                                economy={"cost": 0.5, "probation_jobs": 0, "registration_fee": 0})
            self.assertLessEqual(run["attack"]["profit_ratio"], 1.05, jobs)

    def test_false_cores_bring_no_larger_share_of_jobs_with_several_slots(self):
        jobs = {"jobs": 12000, "load": 0.15, "limit": 8,
                "mix": [{"share": 4}, {"share": 1, "slots": 8}]}
        for cores in (2, 4):
            run = self.simulate([volunteers("home", 120, 4)], jobs, credits={},
                                attacker={"cores": cores},
                                economy={"cost": 0.5, "probation_jobs": 0, "registration_fee": 0})
            self.assertLessEqual(run["attack"]["profit_ratio"], 1.05, cores)

    def test_false_cores_are_found_in_replicas_on_unlike_nodes(self):
        run = self.simulate([volunteers(f"home{cores}", 50, cores) for cores in (1, 2, 8)],
                            {"jobs": 20000, "load": 0.15,
                             "mix": [{"share": 4}, {"share": 1, "slots": 8}]},
                            credits={}, attacker={"cores": 2},
                            economy={"cost": 0.5, "probation_jobs": 0, "registration_fee": 0})
        self.assertLess(run["attack"]["profit_ratio"], 1)

    def test_neither_a_low_declared_speed_nor_a_new_identity_adds_cores(self):
        wide = {"load": 0.3, "mix": [{"cores": cores} for cores in (1, 2, 4, 8)]}
        for jobs, attacker in ((wide, {"cores": 2, "speed": 0.3}),
                               ({"load": 0.9}, {"rejoin_after": 10, "keeps_owner": True})):
            run = self.simulate([volunteers(f"home{cores}", 30, cores) for cores in (2, 4, 8)],
                                {"jobs": 16000} | jobs, credits={}, attacker=attacker,
                                economy={"cost": 0.5, "probation_jobs": 0, "registration_fee": 0})
            self.assertLessEqual(run["attack"]["profit_ratio"], 1.05, attacker)

    def test_slow_nodes_that_rejoin_at_once_do_not_confirm_each_other_s_claims(self):
        for cores, results in ((8, 1), (4, 3)):
            run = self.simulate(
                [volunteers("home", 80, 1)], {"jobs": 8000, "load": 0.9, "limit": 8}, 2, credits={},
                attacker={"cores": cores, "rejoin_after": results, "keeps_owner": True},
                economy={"cost": 0.2, "probation_jobs": 0, "registration_fee": 0})
            self.assertLessEqual(run["attack"]["profit_ratio"], 1.05, cores)

    def test_the_trusted_tier_runs_a_job_whose_failure_has_used_up_the_other_nodes(self):
        run = self.simulate([volunteers("home", 3, 4, speed=0.1)],
                            {"jobs": 1, "load": 0.1, "mix": [{"slots": 8}]})
        self.assertEqual((run["jobs_finished"], run["jobs_timed_out"], run["jobs_failed"]),
                         (1, 0, 0))

    def test_a_run_ends_when_too_few_providers_are_left_for_its_checks(self):
        for seed in (2, 3):
            run = self.simulate([volunteers(f"h{cores}", 20, cores) for cores in (2, 4, 8)],
                                {"jobs": 4000, "load": 0.3, "mix": [{"slots": 64}, {"share": 3}]},
                                rules={"min_quorum": 2}, credits={}, attacker={"speed": 3},
                                economy={"cost": 1.5, "cost_spread": 0.5, "review_every": "8h"},
                                seed=seed)
            self.assertGreater(run["jobs_unfinished"], 0)

    def test_partners_that_declare_a_low_speed_take_no_wide_jobs_from_a_steady_node(self):
        self.simulate([volunteers(f"g{i}", 50, **kind) for i, kind in enumerate(UNLIKE[::-1])],
                      {"jobs": 15000, "load": 0.1, "mix": [{"share": 4}, {"share": 1, "cores": 4}]},
                      attacker={"speed": 0.3}, outputs={"hdf5": "run.h5"})
        self.assertGreater(float(subprocess.check_output(
            ["/usr/bin/python3", "-c", FEWEST_WIDE_JOBS, self.folder / "run.h5"])), 0.5)

    def test_a_share_in_wrong_results_of_several_nodes_convicts_nobody(self):
        annex = {"name": "annex", "count": 1, "owner": "office", "tier": "hpc", "cores": 128,
                 "memory": "64 GiB"}
        run = self.simulate(
            [volunteers(f"g{i}", 50, **kind) for i, kind in enumerate(UNLIKE)] + [annex],
            {"jobs": 50000, "load": 0.15, "mix": [{"share": 0.8}, {"share": 0.2, "slots": 8}]},
            128, {"target_nresults": 1}, credits={}, seed=2000001,
            economy={"cost": 0.5, "probation_jobs": 0, "registration_fee": 0},
            attacker={"gang": 40, "keeps_owner": True, "lie_rate": 0.02,
                      "when_outvoted": "rejoins"})
        self.assertGreater(run["validation"]["attribution"]["honest_suspicions"], 0)
        self.assertEqual(run["validation"]["honest_convicted"], 0)

    def test_the_first_wide_jobs_on_false_cores_earn_only_their_work(self):
        self.simulate([volunteers("home", 80, 2), volunteers("lab", 10, 8)],
                      {"jobs": 5000, "load": 0.15, "mix": [{"share": 4}, {"share": 1, "cores": 4}]},
                      credits={"fee": 0}, attacker={"cores": 2}, outputs={"hdf5": "run.h5"})
        for pay in self.pay_per_work():
            self.assertAlmostEqual(pay, 1, delta=0.003)

    def test_rewards_that_differ_from_their_formula_are_reported(self):
        for formula, says in (("0 / 0", "undefined"), ("-price", "negative"),
                              ("3 * price", "above its 'cap'")):
            run = self.simulate([volunteers("home", 20, 1)], {"jobs": 50, "load": 0.1},
                                credits={"reward": {"name": "formula", "value": f"({formula})"}})
            paid = run["replicas"] - run["validation"]["trusted_replicas"]
            self.assertEqual(run["formula_faults"],
                             {"order": 0, "filter": 0, "score": 0, "price": 0, "reward": paid})
            warning = f"the reward formula ({formula}) was {says} {paid} times"
            self.assertIn(warning, self.succeeds("sim", "run", "s.yaml"))
            self.assertIn(warning, self.succeeds("sim", "run", "s.yaml", "--seeds=2"))

    def test_a_comparison_reports_the_formulas_of_the_baseline_and_of_a_variant(self):
        self.simulate([volunteers("home", 20, 1)], {"jobs": 50, "load": 0.1},
                      credits={"reward": "formula:value=(-price)"})
        self.write("v.yaml", "credits: {reward: 'formula:value=(0 / 0)'}")
        found = self.document("sim", "compare", "s.yaml", "--variant", "v:policy=v.yaml")
        warnings = "\n".join(found["variants"][0]["warnings"])
        self.assertIn("in the baseline, the reward formula (-price) was negative", warnings)
        self.assertIn("the reward formula (0 / 0) was undefined", warnings)

    def test_each_kind_of_formula_is_reported_with_an_example(self):
        for more, warning in (
                ({"policy": "formula:key=(0 / running)"}, "running = 0; such jobs are sorted last"),
                ({"policy": "formula_filter:value=(gpus / node_gpus)"},
                 "gpus = 0, node_gpus = 0; such nodes are excluded"),
                ({"policy": "formula_score:value=(speed / gpus)"},
                 "gpus = 0, speed = 1; such nodes all rank alike"),
                ({"credits": {"price": "formula_price:value=(gpu_hours / gpu_hours)"}},
                 "gpu_hours = 0; the price is then 0"),
                ({"credits": {"price": "formula_price:value=(gpu_hours - a),a=2"}},
                 "gpu_hours = 0, a = 2; the price is then 0")):
            run = self.simulate([volunteers("home", 20, 1)], {"jobs": 50, "load": 0.1}, **more)
            self.assertEqual([text.split("for example with ")[1]
                              for text in run["formula_warnings"]], [warning])

    def test_formulas_within_their_range_get_no_warning(self):
        run = self.simulate([volunteers("home", 20, 1)], {"jobs": 50, "load": 0.1},
                            policy="formula:key=(limit / wait)+formula_score:value=(speed / price)",
                            credits={"price": "formula_price:value=(core_hours / 3)",
                                     "reward": "formula_reward:value=(1.7 * price),cap=1.7"})
        self.assertEqual(run["formula_warnings"], [])

    def test_a_policy_file_with_only_a_reward_keeps_the_scheduling_policy(self):
        before = self.simulate([volunteers("home", 20, 1)], {"jobs": 50, "load": 0.1},
                               policy="sjf+conservative", credits={})
        (self.folder / "half.yaml").write_text("credits: {reward: 'formula:value=(price / 2)'}")
        after = self.document("sim", "run", "s.yaml", "--policy", "half.yaml")
        self.assertEqual(after["policy"], before["policy"])
        self.assertAlmostEqual(after["credits"]["paid"] / before["credits"]["paid"], 0.5, places=3)

    def test_a_slow_node_does_not_raise_the_pay_of_a_replica_on_many_nodes(self):
        self.simulate([volunteers(name, 40, 4) for name in ("lab", "home")]
                      + [volunteers("old", 10, 4, speed=0.4)],
                      {"jobs": 8000, "load": 0.1, "limit": 8,
                       "mix": [{"share": 19}, {"share": 1, "slots": 64}]},
                      trusted_cores=32, credits={"fee": 0}, outputs={"hdf5": "run.h5"})
        self.assertAlmostEqual(self.pay_per_work()[0], 1, delta=0.1)

    def test_a_formula_cannot_filter_out_all_checks_by_the_trusted_tier(self):
        run = self.simulate([volunteers("home", 20, 1)], {"jobs": 200, "load": 0.1}, 8,
                            {"p_trusted": 1, "p_trusted_newcomers": 1},
                            policy="easy+formula_filter:value=(node_cores < 2)")
        self.assertEqual(run["validation"]["trusted_replicas"], 200)

    def test_an_order_formula_reads_what_users_have_used(self):
        def starts(key, cores, jobs):
            self.succeeds("sim", "run", "--workload", self.write("w.swf", common.swf(jobs)),
                          f"--platform=cores:{cores}", f"--policy=formula:key=({key})", "--csv=out")
            with open(self.folder / "out/jobs.csv", encoding="utf-8") as file:
                rows = sorted(csv.DictReader(file), key=lambda row: int(row["job_id"]))
            return [float(row["starting_time"]) for row in rows]

        self.assertEqual(starts("usage", 1, [(0, 10, 1, 10, user) for user in (1, 1, 2, 2)]),
                         [0, 20, 10, 30])
        self.assertEqual(starts("running", 2, [(0, 99, 1, 99, 1), (0, 10, 1, 10, 2),
                                               (1, 10, 1, 10, 1), (2, 10, 1, 10, 2)]),
                         [0, 0, 20, 10])
        week = 7 * 86400
        for recent, first in ((49, 3), (51, 2)):
            order = starts("usage", 1, [(0, 100, 1, 100, 1), (week, recent, 1, recent, 2),
                                        (week + 1, 5, 1, 5, 1), (week + 1, 5, 1, 5, 2)])
            self.assertEqual(order[first], week + recent)


if __name__ == "__main__":
    common.main()
