#!/usr/bin/env python3
"""Lets urgent jobs take nodes from replicas, in each way that Slurm has for this."""

import json

import slurm_lab
from nexapod_lab import NexapodTest
from slurm_lab import wait_until

# Jobs of a partition without a mode of its own are suspended.
SETTINGS = ("PreemptType=preempt/partition_prio", "PreemptMode=SUSPEND,GANG",
            "PartitionName=urgent Nodes=ALL PriorityTier=10")


class PreemptionTest(NexapodTest):
    needs_controller_plugins = True

    @classmethod
    def setUpClass(cls):
        cls.bring_up(settings=SETTINGS)

    def preempt_one(self, mode):
        """Takes the node of a job's first replica for something urgent. What Slurm says of that
        replica then, and in the end the states of all replicas by their numbers."""
        self.slurm("scontrol", "update", "partition=main", f"preemptmode={mode}")
        gate = self.new_gate()
        number = self.submit(json.dumps({
            "name": "sample", "script": f"{gate}; seq 1000 > out.txt", "outputs": ["out.txt"],
            "time_limit": "1m", "resources": {"cores": 1, "memory": "64 MiB", "disk": "16 MiB"}}))
        wait_until(lambda: len(self.document("job", "show", number)["replicas"]) == 2)
        self.slurm("sbatch", "--partition=urgent", "--exclusive", "--output=/dev/null",
                   f"--nodelist={self.slurm_jobs(number)[1]['node']}", "--wrap", gate)
        wait_until(lambda: self.slurm_jobs(number)[1]["state"] != "RUNNING")
        state = self.slurm_jobs(number)[1]["state"]
        if mode != "suspend":
            # Slurm changes the state before its signal reaches the node.
            wait_until(lambda: len(self.document("job", "show", number)["replicas"]) == 3)
        gate.open()
        self.assertEqual(self.wait_for([number]), {number: "accepted"}, self.daemon_log())
        replicas = self.document("job", "verdict", number)["replicas"]
        return state, {one["replica"]: one["state"] for one in replicas}

    def test_another_replica_takes_the_place_of_one_that_is_ended(self):
        for mode in ("cancel", "requeue"):
            state, replicas = self.preempt_one(mode)
            self.assertIn(state, ("COMPLETING", "PREEMPTED"))
            self.assertEqual(replicas, {1: "not_needed", 2: "valid", 3: "valid"}, mode)

    def test_one_that_is_suspended_goes_on_later(self):
        state, replicas = self.preempt_one("suspend")
        self.assertEqual(state, "SUSPENDED")
        self.assertEqual(replicas, {1: "valid", 2: "valid"})


if __name__ == "__main__":
    slurm_lab.main()
