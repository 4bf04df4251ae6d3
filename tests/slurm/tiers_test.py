#!/usr/bin/env python3
"""A Slurm cluster takes five tiers of its own by a reload, and its features follow."""

import json

import slurm_lab
from nexapod_lab import ARBITRATED
from script_lab import ScriptTest
from slurm_lab import wait_until

TIERS = {"n1": "small", "n2": "medium", "n3": "large", "n4": "huge", "n5": "referee",
         "n6": "referee"}


class TiersTest(ScriptTest):
    @classmethod
    def setUpClass(cls):
        cls.bring_up(validation=ARBITRATED)

    def features(self, node):
        return self.slurm("sinfo", "-h", "-n", node, "-o", "%f").strip().split(",")

    def setUp(self):
        super().setUp()
        names = list(dict.fromkeys(TIERS.values()))
        rules = [{"name": "any", "all_of": {"physical_cores": 1}}]
        self.nodes = [node | {"tier": TIERS[node["name"]]}
                      for node in self.lab.read_cluster()["nodes"]]
        self.change_cluster(
            nodes=self.nodes, credits={"rates": dict.fromkeys(names, 1)}, screening={"share": 0},
            tiers=[{"name": name, "doc": "A tier.", "any_of": rules,
                    "formerly": ["hpc"] * (name == "referee")} for name in names])
        wait_until(lambda: all(f"nexa_tier_{TIERS[one]}" in self.features(one) for one in TIERS))

    def test_a_waiting_job_finds_the_node_that_joins_its_tier(self):
        self.slurm("scontrol", "update", "nodename=n4", "state=drain", "reason=test")
        self.addCleanup(self.slurm, "scontrol", "update", "nodename=n4", "state=resume")
        job = self.sbatch("echo $((6 * 7))", "--nexa-redundancy=2", "--nexa-tier=large")
        wait_until(lambda: "nexa-" in self.slurm("squeue", "-h", "-tCD", "-o%j"), 240)
        wait_until(lambda: "nexa-" in self.slurm("squeue", "-h", "-tPD", "-o%j"))
        self.nodes[1]["tier"] = "large"
        self.change_cluster(nodes=self.nodes)
        self.assertEqual(self.finish(job), "COMPLETED", self.output_of(job))
        (verified,) = [one["job"] for one in self.document("queue", "--all")["jobs"]
                       if one["tier"] == "large"]
        self.assertEqual({one["node"] for one in self.document("job", "show", verified)["replicas"]
                          if one["tier"] != "referee"}, {"n2", "n3"})
        # sbatch does not wait for a busy nexad.
        wait_until(lambda: "did you mean 'large'" in self.call_sbatch(
            "true", "--hold", "--nexa-redundancy=2", "--nexa-tier=larg").stderr)

    def test_slowness_lowers_the_feature_until_the_node_recovers(self):
        for node in self.nodes[:4]:  # as like nodes
            node.pop("gpus", None)
            node["tier"] = "huge"
            # Their usual time, beside which the load of this machine is small.
            node["misbehaves"] = {"as": "slow", "delay": "1s"}
        self.nodes[3]["misbehaves"] = {"as": "slow", "delay": "5s"}
        # Six nodes share this machine, so with all tests they would slow each other more than that.
        self.change_cluster(nodes=self.nodes, screening={
            "period": "3s", "share": 0.05,
            "skip": ["basic", "blas", "math", "crypto", "atomics", "memory", "gpu", "gpu-count"]})
        wait_until(lambda: "nexa_declared_huge" in self.features("n4"), 240)
        self.assertIn("nexa_tier_large", self.features("n4"))
        self.assertIn("n4 is demoted from huge", self.lab.succeeds("node", "list"))
        # It runs sinfo, whose select plugin may need the runtime of a sanitizer.
        update = self.slurm("env", f"NEXA_SOCKET={self.lab.socket}", self.lab.programs / "nexa",
                            "--json", "cluster", "update", "n4", "--dry-run", "--cluster",
                            self.lab.own / "cluster.yaml")
        self.assertRegex(json.loads(update)["differences"][0]["text"], "^gpus none -> ")
        del self.nodes[3]["misbehaves"]
        self.change_cluster(nodes=self.nodes)
        wait_until(lambda: "nexa_tier_huge" in self.features("n4"), 240)


if __name__ == "__main__":
    slurm_lab.main()
