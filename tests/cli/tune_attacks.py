"""Studies against an adversary, the policy file that they write, and `nexa tune audits`."""

import json

import common
import daemon_lab

PLATFORM = """name: small
groups:
  - {name: v, count: 30, owners: 30, tier: cpu, cores: 1, memory: 4 GiB}
  - {name: a, count: 3, owner: centre, tier: hpc, cores: 8, memory: 64 GiB}
"""
RULES = {"policy": "arbitrated", "target_nresults": 1, "trusted_tier": "hpc"}
SCENARIO = {"platform": "platform.yaml", "validation": RULES,
            "workload": {"synthetic": {"jobs": 3000, "load": 0.3, "tier": "cpu"}}}
STUDY = {
    "name": "guard",
    "scenario": {**SCENARIO, "validation": {**RULES, "p_trusted": {"tune": [0.01, 0.6]}},
                 "credits": {"fee": 0.05}},
    "adversary": {"attacker": {"gang": 6, "lie_rate": {"tune": [0, 0.05]}},
                  "objectives": [{"maximize": "wrong_accepted"}], "runs": 8, "rounds": 2},
    "baselines": {"default": {"validation": RULES}},
    "training": [{"name": "t", "seeds": 3}], "holdout": [{"name": "h", "seeds": 6}],
    "objectives": [{"minimize": "wrong_accepted"}], "search": {"runs": 18, "batch": 6}}
CLUSTER = """name: test.example/main
policy: tuned.yaml
welcome: 100
nodes:
  - {name: "cpu-[1-3]", tier: cpu, owner: "lab-[1-3]", memory: 2 GiB}
  - {name: hpc-1, tier: hpc, owner: centre, memory: 2 GiB}
validation: {trusted_tier: hpc, p_trusted: 0.2}
"""


class Adversary(daemon_lab.DaemonTest):
    def study(self, **changes):
        self.write("platform.yaml", PLATFORM)
        return self.write("study.yaml", json.dumps({**STUDY, **changes}))

    def test_a_policy_is_tuned_against_its_best_response_and_nexad_loads_it(self):
        found = self.document("tune", self.study())
        default, tuned = found["holdout"]
        self.assertEqual(found["best"][0]["values"], {"validation.p_trusted": "0.6"})
        self.assertEqual(default["best_responses"][0]["values"], {"attacker.lie_rate": "0.05"})
        self.assertGreater(default["best_responses"][0]["mean"],
                           2 * tuned["best_responses"][0]["mean"])
        self.succeeds("tune", "apply", "study.yaml", "--out", "tuned.yaml")
        self.succeeds("policy", "check", "tuned.yaml")

        self.write("plain.yaml", json.dumps({"name": "s", **SCENARIO}))
        run = self.document("sim", "run", "plain.yaml", "--policy", "tuned.yaml")
        self.assertGreater(run["validation"]["copies_per_job_steady"], 1.6)
        self.assertIsNotNone(run["credits"])

        self.cluster_file = self.write("cluster.yaml", CLUSTER)
        self.start_daemon()
        self.assertIn("'validation.p_trusted' has no effect because the policy file sets it",
                      self.daemon_log())
        job = self.submit("name: j\nscript: seq 3 > o\noutputs: [o]\ntime_limit: 1m\n")
        self.wait_for([job])
        money = self.document("job", "verdict", job)["money"]
        self.assertAlmostEqual(float(money["fee"]), float(money["reward"]) / 19, delta=3e-6)

    def test_the_hold_out_names_the_constraints_that_a_policy_violates(self):
        study = self.study(constraints=[{"figure": "wrong_accepted", "at_most": 1},
                                        {"figure": "turnaround_s.mean", "at_most": 1}],
                           holdout=[{"name": "h", "seeds": 2}], search={"runs": 3, "batch": 1})
        said = self.nexa("tune", study).stdout
        self.assertIn("violates the constraints: turnaround_s.mean\n", said)
        self.assertNotIn("nexa tune apply", said)

    def test_a_second_attacker_is_refused(self):
        study = self.study(training=[{"name": "t", "attacker": {}}])
        self.fails(2, "tune", study, "--check", says="'attacker' has no effect in a study with")

    def test_errors_in_the_sections_of_a_policy_file_are_located(self):
        for section, says in (("validation: {p_mim: 0.1}", "p_min"),
                              ("validation: {trusted_tier: hpc}", "cannot name the trusted tier"),
                              ("credits: {fee: 2}", "p.yaml:2:")):
            self.write("p.yaml", f"order: fcfs\n{section}\n")
            self.fails(2, "policy", "check", "p.yaml", says=says)

    def test_a_price_that_strands_the_jobs_does_not_win(self):
        prices = [f"flat_per_tier:rates={rate}" for rate in (1_000_000, 700_000, 100_000)]
        study = {**STUDY, "objectives": [{"minimize": "credits.cost_per_valid_result"}],
                 "scenario": {**SCENARIO, "credits": {"price": {"tune": prices}},
                              "economy": {"cost": 0.5, "review_every": "1h"}},
                 "baselines": {name: {"credits": {"price": price}}
                               for name, price in (("default", prices[0]), ("mean", prices[2]))}}
        del study["adversary"]
        self.write("platform.yaml", PLATFORM)
        found = self.document("tune", self.write("study.yaml", json.dumps(study)))
        self.assertEqual(found["best"][0]["values"], {"credits.price": prices[1]})
        self.assertEqual([row["leaves_jobs_unfinished"] for row in found["holdout"]],
                         [False, True, False])


class Prices(common.CommandTest):
    def run_with(self, attacker, price, **more):
        self.write("platform.yaml", PLATFORM.replace("owners: 30,", f"owners: 30, price: {price},"))
        self.write("s.yaml", json.dumps({"name": "s", **SCENARIO, "credits": {},
                                         "attacker": attacker, **more}))
        done = self.nexa("sim", "run", "s.yaml", "--json")
        return json.loads(done.stdout)["attack"]["profit_ratio"], done.stderr

    def test_an_attacker_gains_nothing_by_the_luck_of_its_costs(self):
        for seed in (1, 2, 3):
            even, spread = (self.run_with({}, 1, seed=seed,
                                          economy={"cost": 0.5, "cost_spread": spread})[0]
                            for spread in (0, 0.8))
            self.assertAlmostEqual(even, spread, delta=0.04)

    def test_an_attacker_that_asks_more_is_compared_with_honest_work_at_its_price(self):
        self.assertAlmostEqual(self.run_with({"price": 2}, 0.4)[0], self.run_with({}, 0.4)[0],
                               delta=0.01)

    def test_settings_that_do_not_act_as_written_are_reported(self):
        said = self.run_with({"delayed": 0.3, "on_call": 0.5}, 5)[1]
        self.assertIn("group 'v' asks 5.000000 per core hour and is paid 1.000000", said)
        self.assertIn("'attacker.delayed' has no effect without a delay", said)
        self.assertIn("'attacker.on_call' has no effect without a gang", said)


class Audits(common.CommandTest):
    def test_the_recommended_rate_keeps_the_error_rate_at_the_stated_cost(self):
        plan = self.document("tune", "audits", "--error-rate", 0.002, "--results-per-node", 200)
        rules = {**RULES, "p_min": plan["p_min"], "vest_results": plan["vest_results"]}
        self.write("platform.yaml", PLATFORM)

        def runs(lie_rate):
            workload = {"synthetic": {**SCENARIO["workload"]["synthetic"], "jobs": 6000}}
            self.write("s.yaml", json.dumps({
                **SCENARIO, "name": "s", "workload": workload, "validation": rules,
                "attacker": {"gang": 6, "lie_rate": lie_rate}}))
            return [self.document("sim", "run", "s.yaml", "--seed", seed)["validation"]
                    for seed in range(1, 7)]

        for lie_rate in (0.01, 0.025, 0.06):
            self.assertLessEqual(sum(run["wrong_share"] for run in runs(lie_rate)) / 6, 0.002)
        self.assertAlmostEqual(sum(run["copies_per_job"] for run in runs(0)) / 6,
                               plan["replicas_per_job"], delta=0.05)

    def test_an_error_rate_that_no_audit_rate_reaches_is_refused(self):
        done = self.nexa("tune", "audits", "--error-rate", 1e-6, "--results-per-node", 100)
        self.assertNotEqual(done.returncode, 0)
        self.assertIn("no audit rate reaches an error rate below 0.00092", done.stderr)
        self.fails(2, "tune", "audits", "--error-rate", 2, "--results-per-node", 100,
                   says="between 0 and 1")


if __name__ == "__main__":
    common.main()
