"""Each key of `validation`, under each policy and rule set, changes a simulation or is reported."""

import json
import re

import common

POLICIES = ("fixed", "adaptive", "credibility", "arbitrated", "boinc_adaptive", "iexec_poco")

PLATFORM = """\
name: troubled
groups:
  - {name: a, count: 24, tier: cpu, cores: 2, memory: 8 GiB, owners: 12, owner: a, host_class: a,
     behaviours: [{kind: saboteur, count: 5, rate: 0.3},
                  {kind: flaky, count: 3, mtbf: 1m}, {kind: hoarder, count: 2, rate: 0.7}]}
  - {name: b, count: 12, tier: cpu, cores: 2, memory: 8 GiB, owners: 12, owner: b, host_class: b,
     behaviours: [{kind: class_defect, jobs: 0.1}]}
  - {name: arbiter, count: 4, tier: hpc, cores: 8, memory: 64 GiB, owner: centre, host_class: a}
"""
SCENARIO = {
    "name": "matrix", "platform": "platform.yaml", "seed": 3,
    "workload": {"synthetic": {"jobs": 600, "load": 0.1, "tier": "cpu", "users": 10}},
    "requesters": [{"name": "random", "users": 1, "nondeterministic": 0.3},
                   {"name": "crashes", "users": 1, "crashes": 0.5}]}
# Rare events are made frequent, so that a short run meets them.
BASE = {"trusted_tier": "hpc", "hr": "uarch", "cross_class": 0.3, "class_mismatches": 1,
        "newcomer_results": 3, "audit_numerator": 1, "boinc_trusted_from": 3}
BACK_OFF = {"after": 1, "first": "3d"}
CHANGES = {
    "target_nresults": 4, "min_quorum": 3, "max_error_results": 1, "max_total_results": 2,
    "max_success_results": 2, "delay_bound": "1m", "distinct": ["machine"], "hr": "none",
    "p_min": 0.9, "audit_numerator": 100, "p_trusted": 0.9, "p_trusted_newcomers": 0.9,
    "newcomer_results": 50, "newcomer_share": 1, "established_quantile": 0.99,
    "value_weight_max": 1, "p_arbiter": 1, "max_arbiters": 1, "cross_class": 0,
    "class_mismatches": 1000, "class_clean_samples": 1, "suspected_share": 1, "epoch": "10m",
    "vest_results": 0, "strikes_to_expel": 1, "strike_memory": 1, "soft_strikes_to_hard": 1,
    "soft_strike_window": 1, "crowd_blame": 0, "rerun_after_strike": True, "poison_errors": 1000,
    "poison_nodes": 1000, "errors": BACK_OFF, "wrong": BACK_OFF, "late": BACK_OFF,
    "in_flight_at_first": 1, "admission_burst": 1, "admission_period": "1d", "forget": 0.9,
    "controls_per_loss": 20, "keep_off_after": 1, "confirm_submitters": 2, "poison_alike": 9,
    "check_budget": 1, "check_share": 1, "circuit_breaker": 0, "control_interval": "30d",
    "nondeterministic_for": "1s", "evidence_memory": "1s", "theta": 0.6, "assumed_faulty": 0.01,
    "odds_per_domain": 3, "boinc_trusted_from": 1000, "poco_trust": 2, "partner_wait": "0s"}
# The axes of the matrix, and keys that describe the simulated world.
OTHER_KEYS = {"policy", "rules", "strict_quorum", "trusted_tier", "value", "comparator",
              "screening", "job_classes", "answer_bits", "recognises_machines"}
# These act on events that some of the runs do not have. Only their warnings are tested.
RARE = {"epoch", "soft_strikes_to_hard", "soft_strike_window", "crowd_blame", "poison_errors",
        "poison_nodes", "admission_period", "confirm_submitters", "check_share", "evidence_memory",
        "partner_wait"}


class SettingsMatrix(common.CommandTest):
    def simulate(self, validation):
        """The outcome of a run, and the keys that it reports."""
        scenario = {**SCENARIO, "validation": validation}
        if validation["policy"] == "boinc_adaptive" and validation.get("rules") != "measured":
            # These rules fill the first nodes, and this policy sends few replicas.
            scenario["workload"] = {"synthetic": {**SCENARIO["workload"]["synthetic"], "load": 0.3}}
        self.write("s.yaml", json.dumps(scenario))
        done = self.nexa("sim", "run", "s.yaml", "--json")
        self.assertEqual(done.returncode, 0, done.stderr)
        run = json.loads(done.stdout)
        reported = re.findall(r"s\.yaml:1:\d+: 'validation\.(\w+)' has no effect", done.stderr)
        return (run["command_hash"], run["validation"]), set(reported)

    def check_keys(self, base):
        before, _ = self.simulate(base)
        ignored, falsely_reported = set(), set()
        for key, value in CHANGES.items():
            after, reported = self.simulate({**base, key: value})
            if key in reported and after != before:
                falsely_reported.add(key)
            if key not in reported and after == before:
                ignored.add(key)
        self.assertEqual((sorted(ignored - RARE), sorted(falsely_reported)), ([], []))

    def test_a_key_is_reported_exactly_if_it_changes_nothing(self):
        self.write("platform.yaml", PLATFORM)
        variants = [{"policy": policy, "rules": rules}
                    for policy in POLICIES for rules in ("measured", "attribution", "strikes")]
        for variant in variants:
            with self.subTest(**variant):
                self.check_keys({**BASE, **variant})

    def test_a_strict_quorum_leaves_the_audit_keys_without_effect(self):
        self.write("platform.yaml", PLATFORM)
        base = {**BASE, "policy": "arbitrated", "min_quorum": 2}
        audits = {key: CHANGES[key] for key in ("p_min", "audit_numerator", "value_weight_max")}
        self.assertEqual(self.simulate({**base, **audits}),
                         (self.simulate(base)[0], {*audits, "boinc_trusted_from"}))

    def test_the_matrix_has_every_key(self):
        schema = json.loads(self.succeeds("schema", "scenario"))
        self.assertEqual(set(schema["properties"]["validation"]["properties"]),
                         set(CHANGES) | OTHER_KEYS)


if __name__ == "__main__":
    common.main()
