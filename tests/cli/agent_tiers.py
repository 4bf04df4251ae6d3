"""Real agents in a cluster with five tiers of its own."""

import os
import signal
import threading
from contextlib import suppress

import common
from agent_lab import OFFSITE_JOB, QUICK_MESH, Agent, AgentTest
from api_lab import wait_until

FIVE = (common.SOURCES / "tests/data/tiers/five.yaml").read_text()


class Tiers(AgentTest):
    cluster = FIVE + QUICK_MESH.replace("tier: hpc", "tier: referee").replace(
        "agents:\n", "agents:\n  check_time: 5s\n  check_rates: {medium: 0.1}\n"
    ) + "screening: {period: 2s}\n"

    def wait_for_tier(self, name, tier):
        wait_until(lambda: self.node(name)["tier"] == tier, 200)

    def test_agents_get_the_sites_tiers_and_keep_them_through_a_rename(self):
        for name in ("ana", "ben"):
            Agent(self, name, "--tier", "").start()
            self.wait_for_tier(name, "medium")
        Agent(self, "old", "--tier", "cpu").start()
        self.assertEqual(self.node("old")["declared_tier"], "small")
        alice = self.client("alice")
        (job,) = alice.submit({**OFFSITE_JOB, "tier": "medium"})
        self.assertLessEqual({"ana", "ben"}, self.accepted(alice, job).keys())
        self.cluster_file.write_text(
            self.cluster.replace("name: medium", "name: desk, formerly: [medium]"))
        self.daemon.send_signal(signal.SIGHUP)
        self.wait_for_tier("ana", "desk")
        self.restart_daemon()
        self.assertEqual(self.replicas(alice, job)["ana"]["tier"], "medium")

    def test_an_agent_follows_the_rules_of_its_tier(self):
        Agent(self, "ana", "--tier", "").start()
        self.wait_for_tier("ana", "medium")
        for memory, tier in (("32 TiB", "small"), ("1 GiB", "medium")):
            self.cluster_file.write_text(self.cluster.replace("1 GiB}}", memory + "}}", 1))
            self.daemon.send_signal(signal.SIGHUP)
            self.wait_for_tier("ana", tier)

    def test_an_agent_that_is_slowed_down_is_demoted_and_comes_back(self):
        agent, recovered = Agent(self, "ana", "--tier", "medium").start(), threading.Event()
        self.wait_for_tier("ana", "medium")
        stake = self.node("ana")["stake"]

        def slow_down():
            seen = set()
            while not recovered.wait(0.005):
                for pid in set(agent.executors()) - seen:
                    seen.add(pid)
                    with suppress(ProcessLookupError):
                        os.kill(pid, signal.SIGSTOP)
                        recovered.wait(6)
                        os.kill(pid, signal.SIGCONT)
        brake = threading.Thread(target=slow_down)
        brake.start()
        self.addCleanup(brake.join)
        self.addCleanup(recovered.set)
        self.wait_for_tier("ana", "small")
        self.assertIn("ana is demoted from medium: it did not", self.succeeds("node", "list"))
        wait_until(lambda: "timed check" in agent.succeeds("status"))
        recovered.set()
        self.wait_for_tier("ana", "medium")
        node = self.node("ana")
        self.assertEqual((node["stake"], node["assessment"]["status"]), (stake, "ok"))


if __name__ == "__main__":
    common.main()
