"""Studies of a cluster's matching and rewards, and their winners in nexad."""

import json
import subprocess
from decimal import Decimal

import common
import daemon_lab

PLATFORM = """name: pair
groups:
  - {name: home, count: 2, owners: 2, owner: home, tier: cpu, cores: 2, memory: 4 GiB}
  - {name: office, count: 2, owner: office, tier: hpc, cores: 2, memory: 4 GiB}
"""
RULES = {"policy": "arbitrated", "trusted_tier": "hpc"}
CLUSTER = {
    "name": "test.example/main", "welcome": 100000,
    "nodes": [{"name": "home-[1-2]", "tier": "cpu", "owner": "home-[1-2]", "memory": "4 GiB"},
              {"name": "office-[1-2]", "tier": "hpc", "owner": "office", "memory": "4 GiB"}],
    "validation": RULES | {"min_quorum": 2, "p_arbiter": 0.3},
    "credits": {"fee": 0.2, "rates": {"cpu": 2, "consumer_gpu": 2, "hpc": 2}}}
WORLD = {"platform": "platform.yaml",
         "workload": {"synthetic": {"jobs": 200, "load": 0.2, "tier": "cpu"}}}
COST = "credits.cost_per_valid_result"
READ = """import h5py, json, sys
print(json.dumps({name: column[:].tolist()
                  for name, column in h5py.File(sys.argv[1])["trials"].items()}))"""


def span(first, last, step):
    return {"tune": {"from": first, "to": last, "step": step}}


class Rules(daemon_lab.DaemonTest):
    def study(self, scenario, name="s", **more):
        self.write("platform.yaml", PLATFORM)
        self.write("cluster.yaml", json.dumps(CLUSTER))
        study = {"name": name, "cluster": "cluster.yaml", "scenario": WORLD | scenario,
                 "training": [{"name": "t", "seeds": 3}], "objectives": [{"minimize": COST}],
                 "search": {"sampler": "grid"}} | more
        return self.write("study.yaml", json.dumps(
            {key: value for key, value in study.items() if value is not None}))

    def reward_study(self, **more):
        reward = {"name": "formula", "value": "(a * price)", "a": span(0.1, 0.7, 0.1)}
        return self.study({"credits": {"reward": reward}, "economy": {"cost": 0.75}}, **more)

    def test_the_winner_leaves_providers_a_profit_under_the_cluster_s_rates_and_fee(self):
        found = self.document("tune", self.reward_study(), "--out", "trials.h5")
        self.assertEqual(found["best"][0]["values"], {"credits.reward.a": "0.5"})
        trials = json.loads(subprocess.check_output(
            ["/usr/bin/python3", "-c", READ, self.folder / "trials.h5"]))
        self.assertEqual(trials["credits.reward.a"], [0.1, 0.2, 0.3, 0.4, 0.5, 0.6, 0.7])
        self.assertEqual(trials["best"], [0, 0, 0, 0, 1, 0, 0])
        self.assertAlmostEqual(trials["credits.honest_return"][4], 2 * 0.5 * 0.8 / 0.75, delta=0.01)
        self.assertIn("  p_arbiter: 0.3\n", self.succeeds("tune", "apply", "study.yaml"))
        found = self.document("tune", self.reward_study(name="other", requires_profit=False))
        self.assertEqual(found["best"][0]["values"], {"credits.reward.a": "0.1"})

    def test_a_winner_whose_reward_is_undefined_gets_a_warning(self):
        reward = {"name": "formula", "value": "(a * sqrt(-price))", "a": span(1, 2, 1)}
        study = self.study({"credits": {"reward": reward}}, holdout=[{"name": "h", "seeds": 3}])
        warning = r"under #\d, the formula for the reward gave values that are undefined"
        self.assertRegex(self.succeeds("tune", study), warning)
        self.assertRegex(self.nexa("tune", "apply", study).stderr,
                         "(?s)within the noise.*" + warning)
        without_holdout = self.study({"credits": {"reward": reward}}, name="other")
        self.assertRegex(self.document("tune", without_holdout)["formula_warnings"][0], warning)

    def test_a_dearer_winner_is_not_worse_than_a_default_that_violates_the_constraints(self):
        study = self.reward_study(
            baselines={"stingy": {"credits": {"reward": "formula:value=(0.1 * price)"}}},
            holdout=[{"name": "h", "seeds": 3}])
        self.assertRegex(self.succeeds("tune", study),
                         r"#\d .* \+\d.* keeps the constraints, unlike the default")
        applied = self.nexa("tune", "apply", study)
        self.assertEqual(applied.returncode, 0)
        self.assertNotIn("worse", applied.stdout + applied.stderr)

    def test_a_hold_out_that_cannot_show_a_gain_is_named_before_the_search(self):
        study = self.reward_study(holdout=[{"name": "h", "seeds": 5}])
        self.assertIn("needs at least 6 blocks", self.nexa("tune", study, "--check").stderr)
        self.assertIn("unknown: needs 6 blocks", self.succeeds("tune", study, "--report", "r.html"))
        self.assertIn("unknown: needs 6 blocks", (self.folder / "r.html").read_text())
        study = self.reward_study(name="six", holdout=[{"name": "h", "seeds": 6}])
        done = self.nexa("tune", study)
        self.assertIn("better than the default", done.stdout)
        self.assertNotIn("6 blocks to", done.stderr)

    def test_the_slowest_group_of_providers_keeps_a_profit_too(self):
        study = self.reward_study()
        self.write("platform.yaml", PLATFORM + "  - {name: old, count: 2, owners: 2, owner: old, "
                   "tier: cpu, cores: 2, memory: 4 GiB, speed: 0.75}\n")
        self.assertEqual(self.document("tune", study)["best"][0]["values"],
                         {"credits.reward.a": "0.7"})

    def test_apply_names_the_tuned_values_that_a_policy_file_cannot_hold(self):
        rules = {"p_min": {"tune": [0.1, 0.2]}, "screening": {"share": {"tune": [0.01, 0.02]}}}
        self.succeeds("tune", self.study(
            {"economy": {"stake": {"tune": [10, 50]}}, "validation": rules},
            baselines={"today": {"economy": {"stake": 10}}}))
        self.succeeds("tune", "apply", "study.yaml", "--out", "tuned.yaml")
        self.assertRegex(
            (self.folder / "tuned.yaml").read_text(),
            r'not_included: "economy.stake = \d+, validation.screening.share = [\d.]+"')
        self.succeeds("policy", "check", "tuned.yaml")

    def test_check_finds_what_a_search_cannot_do(self):
        self.fails(2, "tune", self.reward_study(objectives=[{"minimize": COST[:-1]}]), "--check",
                   says=["unknown metric", f"'{COST}'"])
        self.fails(2, "tune", self.reward_study(search={"sampler": "grid", "runs": 23}), "--check",
                   says=["the grid has 7 points", "24 runs"])
        self.fails(2, "tune", self.reward_study(cluster=None), "--check", says="baselines")
        study = self.study({"credits": {"reward": {"name": "quality_weighted",
                                                   "floor": {"tune": None}}}}, search={})
        self.assertIn("costs of providers are unknown", self.nexa("tune", study, "--check").stderr)
        self.assertFalse((self.folder / "out").exists())

    def test_a_study_in_which_no_job_can_run_has_no_winner(self):
        study = self.reward_study()
        credits = CLUSTER["credits"] | {"stake_per_replica": 1}
        nodes = [node | {"stake": 10} for node in CLUSTER["nodes"]]
        self.write("cluster.yaml", json.dumps(CLUSTER | {"credits": credits, "nodes": nodes}))
        for options in ([], ["--check"]):
            self.fails(2, "tune", study, *options,
                       says=["'economy.stake' is 0", "no job finishes under the default"])

    def test_mistakes_are_found_before_the_search(self):
        self.fails(2, "tune", self.reward_study(search={"grid_values": 3}), says="'sampler: grid'")
        self.fails(2, "tune", self.reward_study(), "--out", "missing/trials.h5", says="missing")
        self.assertFalse((self.folder / "out").exists())

    def test_no_output_replaces_an_input(self):
        self.succeeds("tune", self.reward_study())
        self.write("s.yaml", json.dumps(WORLD | {"name": "s"}))
        (self.folder / "link").symlink_to("platform.yaml")
        before = {file: file.read_bytes() for file in self.folder.glob("*.yaml")}
        for command in ("tune apply study.yaml --out cluster.yaml",
                        "tune apply study.yaml --scenario study.yaml",
                        "tune study.yaml --resume --report platform.yaml",
                        "sim run s.yaml --report ./s.yaml", "sim run s.yaml --event-log link",
                        "sim run s.yaml --out platform.yaml",
                        "sim compare s.yaml --variant v:policy=sjf --report s.yaml"):
            self.fails(2, *command.split(), says="would replace the input")
        self.assertEqual({file: file.read_bytes() for file in before}, before)

    def test_a_study_has_the_cluster_s_tiers_and_its_winner_names_their_rates(self):
        def tiers(*names):
            return [{"name": name, "doc": "A tier.",
                     "any_of": [{"name": "any", "all_of": {"physical_cores": cores}}]}
                    for cores, name in enumerate(names, 1)]

        study = self.reward_study()
        cluster = CLUSTER | {"tiers": tiers("tiny", "cpu", "hpc"),
                             "credits": {"fee": 0.2, "rates": {"tiny": 0.5, "cpu": 2, "hpc": 4}}}
        self.write("cluster.yaml", json.dumps(cluster))
        self.assertEqual(self.document("tune", study)["best"][0]["values"],
                         {"credits.reward.a": "0.5"})
        self.assertIn("  rates: {cpu: 2, hpc: 4, tiny: 0.5}\n",
                      self.succeeds("tune", "apply", study))
        self.write("platform.yaml", f"{PLATFORM}tiers: {json.dumps(tiers('cpu', 'big', 'hpc'))}\n")
        self.fails(2, "tune", study, "--check", says="other tiers than the cluster")

    def test_a_report_can_go_into_the_directory_that_the_journal_creates(self):
        self.succeeds("tune", self.reward_study(), "--report", "out/study.html")
        self.assertIn("credits.reward.a", (self.folder / "out/study.html").read_text())

    def test_a_quorum_of_the_study_replaces_the_strictness_of_the_cluster_s(self):
        self.succeeds("tune", self.study(
            {"validation": {"policy": "adaptive", "min_quorum": 1, "p_min": {"tune": [0.1, 0.2]}}}))
        self.assertIn("  strict_quorum: false\n", self.succeeds("tune", "apply", "study.yaml"))

    def test_nexad_runs_the_winner_as_the_simulator_does(self):
        rules = RULES | {"target_nresults": 1, "newcomer_results": 2, "established_quantile": 0,
                         "p_trusted": 0, "p_trusted_newcomers": 0, "p_min": 0.000001}
        credits = {"price": {"name": "formula", "value": "(1 + tier)"},
                   "reward": "formula:value=(price / 2)"}
        self.succeeds("tune", self.study(
            {"validation": rules | {"audit_numerator": {"tune": [0, 50]}}, "credits": credits},
            cluster=None, baselines={"default": {"validation": RULES}}))
        self.succeeds("tune", "apply", "study.yaml", "-o", "tuned.yaml", "--scenario", "best.yaml")
        simulated = self.document("sim", "run", "best.yaml")
        self.assertEqual(simulated["validation"]["copies_per_job_steady"], 1)
        reward = Decimal("0.4875")
        self.assertEqual(simulated["credits"]["paid"],
                         1_000_000 * reward * simulated["validation"]["replicas"])

        self.cluster_file = self.write("site.yaml", json.dumps(CLUSTER | {"policy": "tuned.yaml"}))
        self.start_daemon()
        self.assertIn("'validation.min_quorum' has no effect because", self.daemon_log())
        for _ in range(8):
            job = self.submit("name: j\nscript: seq 3 > o\noutputs: [o]\ntime_limit: 1m\n")
            self.wait_for([job])
        verdict = self.document("job", "verdict", job)
        self.assertEqual((len(verdict["replicas"]), Decimal(verdict["money"]["reward"])),
                         (1, reward))


if __name__ == "__main__":
    common.main()
