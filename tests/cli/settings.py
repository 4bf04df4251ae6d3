"""A written quorum holds in nexad and in simulations, and keys without effect are reported."""

import json
import signal

import common
from api_lab import wait_until
from daemon_lab import DaemonTest

JOB = "name: one\nscript: echo 1 > y\noutputs: [y]\n"
# One compared result establishes a node, and one result in a million is audited.
TRUSTING = ("policy: adaptive, newcomer_results: 1, established_quantile: 0, audit_numerator: 0, "
            "p_min: 0.000001")


def cluster(validation, rest=""):
    return ("name: test.example/main\nwelcome: 10000\n"
            'nodes: [{name: "n[1-2]", tier: cpu, owner: "lab[1-2]", memory: 2 GiB}]\n'
            f"validation: {{{validation}}}\n{rest}")


class Cluster(DaemonTest):
    cluster = cluster(TRUSTING)

    def replicas(self, keys=""):
        job = self.submit(JOB + keys)
        self.assertEqual(self.wait_for([job]), {job: "accepted"})
        return len(self.document("job", "verdict", job)["replicas"])

    def test_a_written_quorum_holds_for_established_nodes(self):
        self.start_daemon()
        self.assertEqual([self.replicas(), self.replicas()], [2, 1])
        self.assertEqual(self.replicas("redundancy: {min_quorum: 2}"), 2)
        self.assertEqual(self.replicas("provider: n1"), 2)
        self.fails(3, "submit", self.write("three.yaml", JOB + "redundancy: {min_quorum: 3}"),
                   says="needs 3 replicas")
        self.assertNotIn("has no effect", self.daemon_log())

        self.write("cluster.yaml", cluster(TRUSTING + ", min_quorum: 2"))
        self.daemon.send_signal(signal.SIGHUP)
        wait_until(lambda: "reloaded" in self.daemon_log())
        self.assertRegex(self.daemon_log(), r"cluster.yaml:4:\d+: 'validation.p_min' has no effect")
        self.assertEqual(self.replicas(), 2)
        self.assertEqual(self.replicas("redundancy: {min_quorum: 1}"), 1)
        self.stop_daemon()
        self.check_journals()

    def test_unused_keys_of_a_job_are_reported_at_their_place(self):
        self.write("cluster.yaml", cluster("min_quorum: 2"))
        self.start_daemon()
        for keys in ("target_nresults: 1", "distinct: [rack]", "policy: arbitrated",
                     "policy: adaptive", "max_total_results: 1, policy: adaptive, min_quorum: 1",
                     "target_nresults: 2, policy: adaptive, min_quorum: 1"):
            with self.subTest(keys):
                self.write("job.yaml", JOB + f"redundancy: {{{keys}}}")
                self.assertIn(f"job.yaml:4:14: 'redundancy.{keys.split(':')[0]}' has no effect",
                              self.nexa("submit", "job.yaml", "--dry-run").stderr)
        warnings = self.document("submit", "job.yaml")["warnings"]
        self.write("paired.yaml", JOB + "redundancy: {hr: uarch}")
        self.assertEqual(self.nexa("submit", "paired.yaml", "--dry-run").stderr, "")
        self.assertEqual([one["pointer"] for one in warnings], ["/redundancy/target_nresults"])

    def test_a_script_that_relies_on_slurm_gets_a_warning(self):
        self.start_daemon()
        for script, warning in (("#!/bin/sh\n#SBATCH --array=1-3\ntrue", "'#SBATCH' lines have no"),
                                ("echo $SLURM_ARRAY_TASK_ID", "reads SLURM_ARRAY_TASK_ID, which"),
                                ('echo "${SLURM_NTASKS}x"', "reads SLURM_NTASKS, which")):
            self.write("job.yaml", f"name: one\nscript: {json.dumps(script)}\noutputs: [y]\n")
            for words in (["--dry-run"], []):
                self.assertRegex(self.nexa("submit", "job.yaml", *words).stderr,
                                 f"job.yaml:2:.*{warning}")
        self.write("job.yaml", "name: one\nscript: echo MY_SLURM_X $SLURM_N\noutputs: [y]\n"
                               "environment: {SLURM_N: '1'}\n")
        self.assertEqual(self.nexa("submit", "job.yaml", "--dry-run").stderr, "")

    def test_nexad_reports_unused_keys_when_it_starts(self):
        self.write("cluster.yaml", cluster(
            "policy: credibility, rules: strikes, p_trusted: 1, value: 2, cross_class: 1",
            "screening: {}\ncredits: {bond: 1, stream_grace: 5s, fee: 0.1}"))
        self.start_daemon()
        keys = ["validation.p_trusted", "validation.value", "validation.cross_class", "screening",
                "credits.bond", "credits.stream_grace"]
        self.assertEqual([line.split("'")[1] for line in self.daemon_log().splitlines()
                          if "has no effect" in line], keys)

    def test_keys_for_slurm_are_reported_without_slurm(self):
        self.write("cluster.yaml", cluster(
            "policy: adaptive",
            "screening: {notify: /bin/true, drain: false}\ncontrols: {user: a}"))
        self.start_daemon()
        for key in ("screening.notify", "screening.drain", "controls.user"):
            self.assertIn(f"'{key}' has no effect without a 'slurm' section", self.daemon_log())
        self.write("job.yaml", JOB + "slurm: {exclude: n1}")
        self.assertIn("'slurm' has no effect", self.nexa("submit", "job.yaml", "--dry-run").stderr)

    def test_nexa_run_reports_spot_checks_that_the_policy_does_not_make(self):
        self.write("cluster.yaml", cluster("p_trusted: 1"))
        done = self.nexa("run", self.write("job.yaml", JOB), "--cluster", "cluster.yaml",
                         "--state", self.state)
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertIn("cluster.yaml:4:14: 'validation.p_trusted' has no effect under policy fixed",
                      done.stderr)

    def test_the_shipped_cluster_files_have_no_unused_key(self):
        for name in ("local", "local-liar", "mesh"):
            self.cluster_file = common.SOURCES / f"configs/{name}.yaml"
            self.state = self.folder / name
            self.start_daemon()
            self.stop_daemon()
            self.assertNotIn("has no effect", self.daemon_log())


class Simulation(common.CommandTest):
    def simulate(self, validation, **sections):
        self.write("p.yaml", "name: p\n"
                   "groups: [{name: a, count: 4, owners: 4, tier: cpu, cores: 1, memory: 4 GiB}]")
        self.write("s.yaml", json.dumps({
            "name": "s", "platform": "p.yaml", **sections,
            "workload": {"synthetic": {"jobs": 200, "load": 0.2}},
            "validation": {"policy": "adaptive", **validation}}))
        done = self.nexa("sim", "run", "s.yaml", "--json")
        self.assertEqual(done.returncode, 0, done.stderr)
        return json.loads(done.stdout)["validation"]["copies_per_job"], done.stderr

    def test_a_written_quorum_holds_unless_it_is_declared_not_strict(self):
        default = self.simulate({})
        self.assertLess(default[0], 2)
        self.assertEqual(self.simulate({"min_quorum": 2})[0], 2)
        self.assertEqual(self.simulate({"strict_quorum": True})[0], 2)
        self.assertEqual(self.simulate({"min_quorum": 2, "strict_quorum": False})[0], default[0])

    def test_keys_that_other_sections_override_are_reported(self):
        _, notes = self.simulate({"p_min": 0.5}, defences={"audit_floor": False},
                                 credits={"dispute_window": "2h", "longest_vesting": "1h"})
        self.assertIn("'validation.p_min' has no effect while the defence audit_floor", notes)
        self.assertIn("'credits.longest_vesting' has no effect", notes)

    def test_a_study_reports_a_tuned_key_that_its_policy_does_not_use(self):
        shipped = common.SOURCES / "configs/studies/reward.yaml"
        text = shipped.read_text().replace("../", f"{common.SOURCES}/configs/")
        for policy, is_unused in (("arbitrated", False), ("fixed", True)):
            self.write("study.yaml", text.replace("policy: arbitrated", f"policy: {policy}", 1))
            done = self.nexa("tune", "study.yaml", "--check")
            self.assertEqual(done.returncode, 0, done.stderr)
            self.assertEqual("'validation.audit_numerator' has no effect" in done.stderr,
                             is_unused)


if __name__ == "__main__":
    common.main()
