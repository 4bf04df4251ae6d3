"""The experiments of configs/attacks: each attack works with the defence off and fails with it on,
and the mixes stay within bounds on wrong results and replicas."""

import unittest

from common import SOURCES, CommandTest
from trace_lab import KTH, needs_kth

ATTACKS = SOURCES / "configs" / "attacks"


class Experiment:
    """The figures of one run."""

    def __init__(self, run):
        self.run = run
        self.validation = run["validation"]
        for figure in ("jobs_accepted", "wrong_accepted", "wrong_at_first", "undetected",
                       "honest_convicted", "honest_identities", "copies_per_job_steady"):
            setattr(self, figure, self.validation[figure])

    def behaviour(self, name):
        return next(one for one in self.validation["behaviours"] if one["name"] == name)

    def profit_per_node(self, name):
        """In credits."""
        one = next(one for one in self.run["credits"]["behaviours"] if one["name"] == name)
        return one["profit"] / 1e6 / one["nodes"]


class Attacks(CommandTest):
    @classmethod
    def setUpClass(cls):
        cls.runs = None

    def experiments(self):
        """All of them by one command; the tests share it."""
        if Attacks.runs is None:
            document = self.document("sim", "run", *sorted(ATTACKS.glob("*.yaml")))
            self.assertEqual(document["schema"], "nexa.sim_runs/1")
            Attacks.runs = {one["scenario"].rsplit("/", 1)[1].removesuffix(".yaml"):
                            Experiment(one["run"]) for one in document["runs"]}
        return Attacks.runs

    def pair(self, name):
        runs = self.experiments()
        return runs[name + "-off"], runs[name + "-on"]

    def test_every_mix_keeps_the_targets(self):
        mixes = {name: one for name, one in self.experiments().items() if name.startswith("mix-")}
        self.assertEqual(len(mixes), 6)
        for name, mix in mixes.items():
            with self.subTest(name):
                self.assertEqual(mix.run["jobs"], 200_000)
                self.assertLessEqual(mix.wrong_accepted, 1e-4 * mix.jobs_accepted)
                self.assertLessEqual(mix.copies_per_job_steady, 1.20)
                self.assertEqual(mix.honest_convicted, 0)

    def test_users_whose_jobs_vary_or_crash_harm_no_honest_node(self):
        mixes = {name: one for name, one in self.experiments().items() if name.startswith("users-")}
        self.assertEqual(len(mixes), 7)
        for name, mix in mixes.items():
            figures = mix.validation["attribution"]
            with self.subTest(name):
                self.assertGreater(figures["honest_suspicions"], 0)
                self.assertEqual((mix.honest_convicted, figures["honest_expelled"],
                                  figures["honest_quarantined"]), (0, 0, 0))
                self.assertGreater(figures["reproducible_accepted"], 159_000)
                self.assertLessEqual(figures["reproducible_wrong"],
                                     1e-4 * figures["reproducible_accepted"])
                self.assertLessEqual(figures["replicas_per_reproducible_job"],
                                     1.35 if name == "users-evaders" else 1.20)

    def test_the_most_harmful_strategy_found_stays_near_the_floor(self):
        page = (SOURCES / "docs/benchmarks/attacks.md").read_text(encoding="utf-8")
        strategy = page.split("`users: 3`, `wrong.yaml` finds `")[1].split("`")[0]
        text = (ATTACKS / "search/free-accounts.yaml").read_text(encoding="utf-8")
        self.write("best.yaml",
                   text.split("\nattacker:")[0].replace("../../", f"{ATTACKS.parent}/")
                   + f"\n{strategy}\n")
        attack = self.document("sim", "run", "best.yaml", "--seed", 2000001)["attack"]
        self.assertGreater(attack["wrong_to_floor"], 0.5)
        self.assertLessEqual(attack["wrong_to_floor"], 1.25)
        self.assertEqual(attack["honest_penalized"], 0)

    def test_declaring_more_cores_or_slowing_down_earns_no_more_than_honest_work(self):
        text = (ATTACKS / "search/free-accounts.yaml").read_text(encoding="utf-8")
        text = text.split("\nattacker:")[0].replace("../../", f"{ATTACKS.parent}/")
        for strategy in ("cores: 2, speed: 3", "honest_results: 100, delay: 1.25",
                         "honest_results: 100, delay: 1.25, rejoin_after: 150, keeps_owner: true"):
            self.write("greedy.yaml", text.replace("200000", "80000") + "\ncredits: {}\n"
                       f"economy: {{cost: 0.5, probation_jobs: 0}}\nattacker: {{{strategy}}}\n")
            document = self.document("sim", "run", "greedy.yaml", "--seed", 1, "--seeds", 3)
            runs = document["scenarios"][0]["summary"]["runs"]
            self.assertLessEqual(sum(run["attack"]["profit_ratio"] for run in runs) / 3, 1.02,
                                 strategy)

    def variant(self, scenario, old, new):
        text = (ATTACKS / scenario).read_text(encoding="utf-8")
        self.assertIn(old, text)
        self.write("variant.yaml",
                   text.replace("platforms/", f"{ATTACKS}/platforms/").replace(old, new))
        return Experiment(self.document("sim", "run", "variant.yaml"))

    def test_the_same_users_get_honest_nodes_expelled_by_strikes(self):
        old = self.variant("users-honest.yaml", "validation: {", "validation: {rules: strikes, ")
        self.assertGreater(old.validation["attribution"]["honest_expelled"], 20)

    def test_a_fifth_of_the_users_cannot_frame_a_node_together(self):
        framed = self.variant("users-honest.yaml", "requesters:\n",
                              "requesters:\n  - {name: gang, users: 10, frames: 0}\n")
        self.assertGreaterEqual(framed.validation["attribution"]["kept_off"], 1)
        self.assertEqual(framed.honest_convicted, 0)

    def test_a4_copiers_live_on_results_that_they_can_read(self):
        off, on = self.pair("a04-commit-reveal")
        self.assertGreater(off.wrong_accepted, 0)
        self.assertEqual(off.behaviour("copier")["convicted"], 0)
        self.assertGreater(off.behaviour("copier")["replicas"]["valid"], 1000)
        self.assertEqual(on.wrong_accepted, 0)
        self.assertEqual(on.behaviour("copier")["replicas"]["valid"], 0)
        self.assertEqual(on.undetected, 0)

    def test_a8_a_farm_outvotes_others_where_an_owner_has_many_votes(self):
        off, on = self.pair("a08-domain-placement")
        self.assertGreater(off.wrong_accepted, 0)
        self.assertGreater(off.validation["attribution"]["honest_suspicions"], 0)
        self.assertEqual((off.honest_convicted, on.wrong_accepted, on.honest_convicted), (0, 0, 0))

    def test_a10_new_names_pay_where_they_cost_nothing(self):
        off, on = self.pair("a10-identity-cost")
        self.assertGreater(off.profit_per_node("saboteur"), 0)
        self.assertLess(on.profit_per_node("saboteur"), 0)
        self.assertGreater(off.behaviour("saboteur")["identities"],
                           2 * on.behaviour("saboteur")["identities"])

    def pair_over_seeds(self, name):
        """For effects that rest on the few nodes that a single run happens to catch."""
        document = self.document("sim", "run", ATTACKS / f"{name}-off.yaml",
                                 ATTACKS / f"{name}-on.yaml", "--seed", "1", "--seeds", "5")
        return ([Experiment(run) for run in one["summary"]["runs"]]
                for one in document["scenarios"])

    def test_a11_audits_without_a_floor_find_sleepers_later(self):
        off, on = self.pair_over_seeds("a11-audit-floor")
        self.assertGreater(sum(run.wrong_at_first for run in off),
                           2 * sum(run.wrong_at_first for run in on))
        self.assertEqual([run.wrong_accepted for run in on], [0] * 5)

    def test_a11_sleepers_keep_pay_that_is_not_withheld(self):
        off, on = self.pair_over_seeds("a11-vesting")
        for without, run in zip(off, on):
            self.assertGreater(without.profit_per_node("attacker"),
                               max(0, 2 * run.profit_per_node("attacker")))
            self.assertLess(run.profit_per_node("attacker"), run.profit_per_node("honest"))

    def test_a_long_record_does_not_hide_the_mismatch_rate_of_half_the_liars(self):
        document = self.document("sim", "run", ATTACKS / "a11-vesting-on.yaml", "--seed", 7)
        self.assertGreaterEqual(Experiment(document).behaviour("attacker")["convicted"], 4)

    def test_a11_wrong_results_stay_where_nobody_looks_back(self):
        off, on = self.pair("a11-backtracking")
        self.assertGreater(off.wrong_accepted, 10)
        self.assertEqual(on.wrong_accepted, 0)

    def test_a13_a_class_agrees_on_its_defect_unless_others_are_asked(self):
        off, on = self.pair("a13-cross-class")
        self.assertGreater(off.wrong_accepted, 5 * on.wrong_accepted)
        self.assertEqual(on.honest_convicted, 0)

    def test_a25_an_insider_is_noticed_by_a_witness_only(self):
        off, on = self.pair("a25-witness")
        self.assertGreater(off.wrong_accepted, 100)
        self.assertEqual(on.wrong_accepted, 0)

    def wide_jobs(self, *more):
        """Saboteurs among the machines of parallel jobs."""
        document = self.document("sim", "run", *more, "--workload", KTH)
        return Experiment(document)

    @needs_kth
    def test_of_several_machines_the_culprits_are_found(self):
        # Wrong results are so few that one run says little.
        runs = [self.wide_jobs(ATTACKS / "mix-saboteurs.yaml", "--seed", seed)
                for seed in range(1, 9)]
        total = {name: sum(getattr(run, name) for run in runs)
                 for name in ("wrong_accepted", "jobs_accepted", "honest_convicted",
                              "copies_per_job_steady")}
        self.assertLessEqual(total["wrong_accepted"], 1e-4 * total["jobs_accepted"])
        self.assertEqual(total["honest_convicted"], 0)
        self.assertLess(total["copies_per_job_steady"], 1.25 * len(runs))

    @needs_kth
    def test_of_several_machines_all_suffer_where_nobody_asks_who_it_was(self):
        text = (ATTACKS / "mix-saboteurs.yaml").read_text(encoding="utf-8")
        text = text.replace("platforms/", f"{ATTACKS}/platforms/")
        text = text.replace("validation: {", "validation: {crowd_blame: 0, ")
        self.assertIn("crowd_blame: 0", text)
        self.write("blind.yaml", text)
        blind = self.wide_jobs("blind.yaml", "--first", "3000")
        told = self.wide_jobs(ATTACKS / "mix-saboteurs.yaml", "--first", "3000")
        suspicions = [run.validation["attribution"]["honest_suspicions"] for run in (blind, told)]
        self.assertGreater(suspicions[0], max(100, 10 * suspicions[1]))
        self.assertEqual((blind.honest_convicted, told.honest_convicted), (0, 0))
        self.assertLess(told.wrong_accepted, told.wrong_at_first)
        # The trace lasts 11 months, and some saboteurs are caught after their results are final.
        self.write("patient.yaml", text.replace("crowd_blame: 0, ", "")
                   + "credits: {longest_vesting: 365d}\n")
        self.assertEqual(self.wide_jobs("patient.yaml").wrong_accepted, 0)


if __name__ == "__main__":
    unittest.main()
