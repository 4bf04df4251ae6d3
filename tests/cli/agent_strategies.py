"""Delays, collusion and new names, played by real agents against nexad."""

import os
import signal
import time
from decimal import Decimal

import common
from agent_lab import OFFSITE_JOB, QUICK_MESH, Agent, AgentTest
from api_lab import wait_until


class StrategyTest(AgentTest):
    def earned(self, name):
        node = self.document("node", "show", name)
        return Decimal(node["pending_rewards"]) + Decimal(node["accounts"]["node"])

    def hold_back(self, executors, gate, seconds):
        for pid in executors:
            os.kill(pid, signal.SIGSTOP)
        gate.open()
        time.sleep(seconds)  # the delay that must not be paid
        for pid in executors:
            os.kill(pid, signal.SIGCONT)


class WithoutAStrictQuorum(StrategyTest):
    cluster = QUICK_MESH.replace("target_nresults: 2\n  min_quorum: 2", "target_nresults: 1")

    def test_an_established_agent_that_starts_to_delay_is_checked_and_gains_nothing(self):
        agents = [Agent(self, name, cores=2).start() for name in ("one", "two")]
        alice = self.client("alice")
        gate = self.new_gate()
        # A delay stands out only among jobs with regular run times, so a busy machine must not
        # be able to double them.
        job = {**OFFSITE_JOB, "script": f"sleep 4; {gate}; seq 3 > out.txt"}
        gate.open()
        for number in [number for _ in range(12) for number in alice.submit(job)]:
            self.accepted(alice, number)
        self.assertEqual({self.node(agent.name)["trust"] for agent in agents}, {"established"})
        before = {agent.name: self.earned(agent.name) for agent in agents}
        gate.close()
        (number,) = alice.submit(job)
        gate.wait_for_replicas(1)
        idler = wait_until(lambda: next((agent for agent in agents if agent.executors()), None))
        self.hold_back(idler.executors(), gate, 48)
        self.assertGreaterEqual(len(self.accepted(alice, number)), 2)
        gain = wait_until(lambda: self.earned(idler.name) - before[idler.name])
        self.assertLess(gain, 4 * before[idler.name] / 12)


class Strategies(StrategyTest):
    """With the shipped mesh's rules, under which every result is compared."""

    def test_holding_a_result_back_earns_no_more_than_honest_work(self):
        idler = Agent(self, "idler").start()
        Agent(self, "quick").start()
        alice = self.client("alice")
        gate = self.new_gate()
        (job,) = alice.submit({**OFFSITE_JOB, "script": f"sleep 5; {gate}; seq 3 > out.txt"})
        self.hold_back(wait_until(idler.executors), gate, 12)
        self.assertEqual(self.accepted(alice, job)["idler"], "valid")
        wait_until(lambda: self.earned("quick") > 0)
        self.assertLessEqual(self.earned("idler"), Decimal("1.02") * self.earned("quick"))

    def test_colluders_that_declare_less_memory_keep_no_wrong_result(self):
        for name in ("eve", "mallory"):
            agent = Agent(self, name)
            agent.succeeds("set", "--memory", "500M")
            agent.start("--misbehave", "colludes")
        honest = {Agent(self, f"honest-{number}").start().name for number in range(4)}
        alice = self.client("alice")
        jobs = [job for _ in range(16) for job in alice.submit(OFFSITE_JOB)]
        verdicts = [alice.wait(job) for job in jobs]
        right = {one["digest"] for verdict in verdicts for one in verdict["replicas"]
                 if one["node"] in honest and one.get("digest")}
        self.assertEqual(len(right), 1)
        wait_until(lambda: {alice.wait(job)["digest"] for job in jobs} == right)
        for name in honest:
            self.assertEqual(self.document("node", "show", name)["strikes"], [])

    def test_a_new_name_of_a_convicted_owner_gets_no_work(self):
        Agent(self, "honest").start()
        liar = Agent(self, "liar").start("--misbehave", "lies")
        self.client("alice").submit(OFFSITE_JOB)
        wait_until(lambda: self.node("liar")["state"] == "quarantined")
        self.succeeds("node", "revoke", "liar")
        liar.succeeds("join", self.url, "--token", self.token("liar", "node"), "--name", "again",
                      "--state", liar.home / "again", "--tier", "cpu", "--cores", 1,
                      "--memory", "512M")
        again = self.document("node", "show", "again")
        self.assertEqual(len(again["strikes"]), 1)
        self.assertIn("quarantined", again["idle"])


if __name__ == "__main__":
    common.main()
