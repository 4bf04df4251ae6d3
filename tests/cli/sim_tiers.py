"""A site's own tiers, and measured speeds, in simulations of nexad's rules."""

import json
import shutil

import common


def group(name, count, **keys):
    return {"name": name, "count": count, "owners": count, "owner": name, "tier": "medium",
            "cores": 1, "memory": "4 GiB", **keys}


class Simulations(common.CommandTest):
    def simulate(self, groups, validation=None, workload=None, **keys):
        shutil.copy(common.SOURCES / "tests/data/tiers/five.yaml", self.folder)
        self.write("p.yaml", json.dumps({"name": "p", "catalog": "five.yaml", "groups": groups}))
        self.write("s.yaml", json.dumps({
            "name": "s", "platform": "p.yaml", "validation": validation or {},
            "workload": {"synthetic": {"jobs": 10000, "load": 0.2, **(workload or {})}}, **keys}))
        return self.document("sim", "run", "s.yaml")

    def test_little_core_time_is_lost_to_limits(self):
        def core_s(speed, seed, rules="measured"):
            groups = [group("a", 40), group("b", 20, speed=speed, declared_speed=1)]
            run = self.simulate(groups, {"rules": rules}, {"limit": 1.1}, seed=seed)["validation"]
            if rules == "measured":
                self.assertEqual(run["attribution"]["suspicions"], 0)
            return run["behaviours"][0]["core_s"] / run["jobs_accepted"]

        for seed in (1, 2, 3):
            # A slow node finishes nothing, so all further time is lost.
            needed = core_s(1, seed)
            lost, before = (1 - needed / core_s(0.8, seed, one) for one in ("measured", "lottery"))
            print(f"lost to limits: {lost:.1%}; under lottery: {before:.1%}")
            self.assertLess(lost, 0.02)
            self.assertGreater(before, 0.1)

    def test_fastest_first_gains_without_declared_speeds(self):
        def turnaround(policy, **declared):
            groups = [group(f"g{i}", 15, speed=speed, **declared)
                      for i, speed in enumerate((0.5, 0.8, 1.2, 2))]
            return self.simulate(groups, {"policy": "adaptive"}, {"limit": 5},
                                 policy=policy)["turnaround_s"]["mean"]

        plain = turnaround("easy", declared_speed=1)
        true = plain - turnaround("easy+fastest_first")
        measured = plain - turnaround("easy+fastest_first", declared_speed=1)
        print(f"gain of fastest_first: {measured / true:.0%}")
        self.assertGreater(true, 0.1 * plain)
        self.assertGreater(measured, 0.8 * true)

    def test_a_slow_node_loses_the_jobs_of_its_tier_unless_the_site_is_only_told(self):
        slow = [{"kind": "straggler", "share": 1, "rate": 1, "slowdown": 1.176}]
        results = {}
        for demote in (True, False):
            run = self.simulate([group("a", 15), group("b", 1, behaviours=slow)],
                                {"screening": {"period": "6h", "demote": demote}},
                                {"tier": "medium"})["validation"]
            self.assertEqual(run["screening"]["found_slow"], 1)
            self.assertEqual(run["attribution"]["suspicions"], 0)
            results[demote] = run["behaviours"][-1]["replicas"]["valid"]
        self.assertLess(results[True], results[False] / 5)

    def test_a_study_takes_the_tiers_of_its_platform(self):
        self.simulate([group("a", 4), group("b", 4, tier="large")], workload={"jobs": 10})
        case = {"name": "c", "platform": "p.yaml", "seeds": 2,
                "workload": {"synthetic": {"jobs": 200, "tier": "large", "load": 0.9}}}
        self.write("study.yaml", json.dumps({
            "name": "t", "scenario": {"policy": {"order": {"tune": ["fcfs", "sjf"]}}},
            "training": [case], "objectives": [{"minimize": "wait_s.mean"}],
            "baselines": {"plain": {"policy": "easy"}}, "search": {"runs": 20}}))
        self.assertIn("sjf", self.succeeds("tune", "study.yaml"))


if __name__ == "__main__":
    common.main()
