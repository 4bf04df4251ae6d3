#!/usr/bin/env python3
"""Lets our select/cons_tres keep replicas apart on a real cluster, whatever happens to it."""

import socket
import unittest
from collections import defaultdict

import slurm_lab
from replica_lab import (ReplicaTest, log_of_controller, mark, restart_controller,
                         start_dynamic_node, start_failing_controller, stop_controller)
from slurm_lab import NOBODY, wait_until

# Those of n5 and n6 are the same.
OWNERS = {"n1": "alice-lab", "n2": "bob-lab", "n3": "carol-lab", "n4": "dave-lab", "n5": "centre",
          "n6": "centre"}


class Select(ReplicaTest):
    def test_replicas_never_share_a_machine_or_an_owner(self):
        lab = self.lab()
        jobs = [(mark(group, replica), "sleep 0.1") for group in range(40) for replica in range(3)]
        for place in range(0, len(jobs), 10):
            jobs.insert(place, (None, "exit 0"))
        numbers = self.submit(lab, *jobs, user=NOBODY)
        wait_until(lambda: not lab.succeeds("squeue", "--noheader"), seconds=300)
        owners = defaultdict(list)
        for (comment, _), number in zip(jobs, numbers):
            node = lab.job(number)["NodeList"]
            if comment:
                owners[comment.split(".")[0]].append(OWNERS[node])
        self.assertEqual(len(owners), 40)
        for group, found in owners.items():
            self.assertEqual(len(set(found)), 3, f"{group}: {found}")

    def test_replicas_share_no_rack_and_no_site_where_that_is_asked_for(self):
        lab = self.lab()
        groups = {"n[1-2]": "nexa_rack_a", "n[3-4]": "nexa_rack_b", "n[5-6]": "nexa_site_a"}
        for nodes, feature in groups.items():
            lab.succeeds("scontrol", "update", f"nodename={nodes}", f"availablefeatures={feature}",
                         f"activefeatures={feature}")
        jobs = self.submit(lab, *((mark(1, replica, apart="machine,rack,site"), "exit 0")
                                  for replica in range(4)))
        taken = sorted(self.nodes(lab, jobs[:3]))
        self.assertEqual([(int(node[1:]) - 1) // 2 for node in taken], [0, 1, 2])
        for job in self.submit(lab, *[(None, "exit 0")] * 3):
            lab.wait_for_state(job, "COMPLETED")
        self.assertEqual(lab.job(jobs[3])["JobState"], "PENDING")

    def test_replicas_fill_nodes_rank_after_rank(self):
        lab = self.lab()
        ranked = [(mark(group, 0) + ";ranking=gone>n2>n[4,9]", "sleep 1000") for group in range(40)]
        cores = [int(lab.succeeds("sinfo", "--noheader", f"--nodes={node}", "--format=%c"))
                 for node in ("n2", "n4")]
        *first, last = self.nodes(lab, self.submit(lab, *ranked[:sum(cores) + 1]))
        self.assertEqual(first, ["n2"] * cores[0] + ["n4"] * cores[1])
        self.assertNotIn(last, first)

    def test_a_ranking_keeps_replicas_neither_together_nor_from_running(self):
        lab = self.lab()
        jobs = self.submit(lab, *((mark(1, replica) + ";ranking=n6>n5>n3", "exit 0")
                                  for replica in range(2)))
        self.assertEqual(self.nodes(lab, jobs), ["n6", "n3"])
        for group, nonsense in enumerate(("n[3-", ">>", "n[9-1]", "n[1-99999999999]"), 2):
            job, = self.submit(lab, (f"{mark(group, 0)};ranking={nonsense}", "exit 0"))
            lab.wait_for_state(job, "COMPLETED")
        self.assertNotIn("failed:", log_of_controller(lab))

    def test_no_core_is_shared_for_a_better_node(self):
        lab = self.lab(PartitionName="DEFAULT OverSubscribe=FORCE:2")
        lab.wait_for_state(lab.submit("sleep 1000", "--nodelist=n4", "--ntasks=4"), "RUNNING")
        jobs = self.submit(lab, (mark(1, 0) + ";ranking=n4", "exit 0"))
        self.assertNotEqual(self.nodes(lab, jobs), ["n4"])

    def test_no_better_node_is_booted_while_another_is_free(self):
        lab = self.lab(SuspendProgram="/bin/true", ResumeProgram="/bin/true", SuspendTime=86400,
                       NodeName="rented NodeAddr=127.0.0.1 Port=1 State=CLOUD RealMemory=500")
        jobs = self.submit(lab, (mark(1, 0) + ";ranking=rented>n3", "exit 0"))
        self.assertEqual(self.nodes(lab, jobs), ["n3"])

    def test_nobody_is_preempted_for_a_better_node(self):
        lab = self.lab(PreemptType="preempt/partition_prio", PreemptMode="CANCEL",
                       PartitionName="spare Nodes=ALL PriorityTier=0")
        spare = lab.submit("sleep 1000", "--partition=spare", "--nodelist=n4", "--exclusive")
        lab.wait_for_state(spare, "RUNNING")
        jobs = self.submit(lab, (mark(1, 0) + ";ranking=n4>n3", "exit 0"))
        self.assertEqual(self.nodes(lab, jobs), ["n3"])
        self.assertEqual(lab.job(spare)["JobState"], "RUNNING")

    def test_replicas_without_a_machine_wait_and_hold_nobody_up(self):
        # Without backfill, nothing would start behind a job that waits for nodes.
        lab = self.lab(SchedulerParameters="sched_interval=1,sched_min_interval=0,bf_interval=600")
        jobs = self.submit(lab, *((mark(1, replica, apart="machine"), "exit 0")
                                  for replica in range(8)))
        self.assertEqual(sorted(self.nodes(lab, jobs[:6])), sorted(OWNERS))
        for job in self.submit(lab, *[(None, "exit 0")] * 3):
            lab.wait_for_state(job, "COMPLETED")
        for job in jobs[6:]:
            self.assertEqual(lab.job(job)["JobState"], "PENDING")

    def test_a_restart_forgets_nothing(self):
        lab = self.lab()
        ended, requeued = self.submit(lab, (mark(1, 0), "exit 0"), (mark(2, 0), "sleep 1000"))
        lab.wait_for_state(ended, "COMPLETED")
        first, second = self.nodes(lab, [ended, requeued])
        lab.succeeds("scontrol", "update", f"jobid={requeued}", "requeue=1")
        lab.succeeds("scontrol", "requeue", requeued)
        lab.wait_for_state(requeued, "PENDING")
        restart_controller(lab)
        for group, before in ((1, first), (2, second)):
            jobs = self.submit(lab, *((mark(group, replica), "exit 0") for replica in range(1, 4)))
            nodes = [before, *self.nodes(lab, jobs)]
            self.assertEqual(len({OWNERS[node] for node in nodes}), 4, nodes)
        # The job that Slurm runs again may have the one owner that is left, not its first one.
        self.assertNotIn(OWNERS[self.nodes(lab, [requeued])[0]], [OWNERS[node] for node in nodes])

    def test_an_owner_stays_taken_when_its_machine_leaves(self):
        lab = self.lab()
        node, = self.nodes(lab, self.submit(lab, (mark(1, 0), "exit 0")))
        stop_controller(lab)
        settings = lab.place / "etc/slurm.conf"
        lines = settings.read_text().splitlines()
        # All others but one now belong to the owner of the machine that leaves.
        left = "n6" if node != "n6" else "n5"
        lines = [line if line.startswith(f"NodeName={left} ") or not line.startswith("NodeName=")
                 else line.replace("nexa_owner_", f"nexa_owner_{OWNERS[node]},was_")
                 for line in lines if not line.startswith(f"NodeName={node} ")]
        settings.write_text("\n".join([*lines, ""]))
        lab.start("slurmctld")
        jobs = self.submit(lab, (mark(1, 1), "exit 0"))
        self.assertEqual(self.nodes(lab, jobs), [left])

    def test_a_node_that_joins_by_itself_has_an_owner_too(self):
        with socket.create_server(("127.0.0.1", 0)) as server:
            port = server.getsockname()[1]
        lab = self.lab(MaxNodeCount=10, SlurmdPort=port)
        start_dynamic_node(lab, "n7", "nexa_tier_cpu,nexa_owner_alice-lab")
        lab.succeeds("scontrol", "update", "nodename=n[2-6]", "state=drain", "reason=test")
        apart = self.submit(lab, *((mark(1, replica, apart="machine"), "exit 0")
                                   for replica in range(2)))
        self.assertEqual(set(self.nodes(lab, apart)), {"n1", "n7"})
        first, second = self.submit(lab, *((mark(2, replica), "exit 0") for replica in range(2)))
        lab.wait_for_state(first, "COMPLETED")
        lab.wait_for_state(*self.submit(lab, (None, "exit 0")), "COMPLETED")
        self.assertEqual(lab.job(second)["JobState"], "PENDING")

    def test_a_new_owner_counts_at_once(self):
        lab = self.lab()

        def begin(*replicas, apart):
            jobs = [(mark(1, replica, apart=apart), "exit 0") for replica in replicas]
            return self.answers(lab, *jobs, options=["now"])[0]

        # For the second one the plugin looks at all nodes, and not again for some seconds.
        for answer in begin(0, 1, apart="machine"):
            self.assertTrue(answer.isdigit(), answer)
        lab.succeeds("scontrol", "update", "nodename=" + ",".join(OWNERS),
                     "availablefeatures=nexa_owner_eve", "activefeatures=nexa_owner_eve")
        first, second = begin(2, 3, apart="machine,owner")
        self.assertTrue(first.isdigit(), first)
        self.assertFalse(second.isdigit(), "two replicas on machines of eve")

    def test_a_mistake_of_the_plugin_leaves_slurm_as_it_was(self):
        lab = self.lab()
        for group, function in enumerate(("select_p_job_test", "select_p_job_begin")):
            stop_controller(lab)
            start_failing_controller(lab, function)
            jobs = self.submit(lab, (mark(group, 0), "exit 0"), (None, "exit 0"),
                               (mark(group, 1), "exit 0"))
            for job in jobs:
                lab.wait_for_state(job, "COMPLETED")
            self.assertEqual(log_of_controller(lab).count(f"{function} failed"), 1)

    def test_slurm_goes_on_without_the_file(self):
        lab = self.lab()
        plugin = lab.place / "plugins/select_cons_tres.so"
        running, = self.submit(lab, (mark(1, 0), "sleep 1000"))
        node, = self.nodes(lab, [running])
        for content in (None, b"no plugin"):
            stop_controller(lab)
            plugin.unlink(missing_ok=True)
            if content:
                plugin.write_bytes(content)
            lab.start("slurmctld")
            self.assertEqual(lab.job(running)["JobState"], "RUNNING")
            lab.wait_for_state(*self.submit(lab, (None, "exit 0")), "COMPLETED")
        # Nothing keeps a replica from the machine of another one now.
        lab.succeeds("scontrol", "update", "nodename=ALL", "state=drain", "reason=test")
        lab.succeeds("scontrol", "update", f"nodename={node}", "state=resume")
        lab.wait_for_state(*self.submit(lab, (mark(1, 1), "exit 0")), "COMPLETED")

    def test_in_its_shadow_mode_it_only_speaks(self):
        lab = self.lab(SlurmctldParameters="nexapod_shadow")
        # Only one node has so much to do that all must go there.
        lab.succeeds("scontrol", "update", "nodename=n[2-6]", "state=drain", "reason=test")
        for job in self.submit(lab, (mark(1, 0), "exit 0"), (mark(1, 1), "exit 0")):
            lab.wait_for_state(job, "COMPLETED")
        self.assertIn("replica 1.1.0, should not start in a fault domain that another replica has "
                      "used: machine=n1", log_of_controller(lab))
        settings = lab.place / "etc/slurm.conf"
        line = "SlurmctldParameters=nexapod_shadow\n"
        settings.write_text(settings.read_text().replace(line, ""))
        lab.succeeds("scontrol", "reconfigure")
        kept_away, ordinary = self.submit(lab, (mark(1, 2), "exit 0"), (None, "exit 0"))
        lab.wait_for_state(ordinary, "COMPLETED")
        self.assertEqual(lab.job(kept_away)["JobState"], "PENDING")


if __name__ == "__main__":
    slurm_lab.main()
