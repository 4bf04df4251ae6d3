"""What a contributor sees and gets: tasks, earnings, leaving, idle machines, open enrolment."""

import http.client
import json
import os
import pty
import time
from decimal import Decimal

import agent_lab
import common
from agent_key import AgentKey
from agent_lab import OFFSITE_JOB, Agent, AgentTest
from api_lab import CLUSTER, FakeAgent, nexapod, unverified_tls, wait_until

SLOW_JOB = {**OFFSITE_JOB, "script": "sleep 1; seq 9 > out.txt"}


class Earnings(AgentTest):
    cluster = agent_lab.QUICK_MESH.replace("dispute_window: 1h",
                                           "dispute_window: 1s\n  longest_vesting: 25s")
    # A spot check would confirm the result, whose reward would then vest at once.
    cluster = cluster.replace(*agent_lab.WITHOUT_SPOT_CHECKS)

    def setUp(self):
        super().setUp()
        self.agents = {name: Agent(self, name).start() for name in ("one", "two")}
        self.alice, self.owner = self.client("alice"), self.client("one", "read")
        (self.job,) = self.alice.submit(SLOW_JOB)
        self.accepted(self.alice, self.job)

    def test_the_owner_sees_tasks_earnings_and_when_the_machine_was_seen(self):
        node = self.owner.request("GET", "/nodes/one")
        work = self.owner.request("GET", "/nodes/one/work")
        (task,) = (task for task in work["tasks"] if task["job"] == self.job)
        self.assertEqual(task["state"], "valid")
        self.assertGreater(Decimal(task["earned"]), 0)
        self.assertNotIn("alice", json.dumps(work))
        self.assertEqual([work["earned"][at]["credits"] for at in (0, -1)],
                         ["0.000000", node["earnings"]["earned"]])
        self.assertAlmostEqual(node["earnings"]["vested_by_us"] / 1e6,
                               self.alice.job(self.job)["ended_us"] / 1e6 + 25, delta=0.01)
        self.agents["one"].kill()
        killed = time.time()
        wait_until(lambda: self.node("one")["state"] == "offline")
        self.restart_daemon()
        wait_until(lambda: self.owner.request("GET", "/nodes/one")["earnings"]["unvested"]
                   == "0.000000")
        after = self.owner.request("GET", "/nodes/one")
        self.assertTrue(node["agent"]["seen_us"] <= after["agent"]["seen_us"] <= killed * 1e6)
        self.assertEqual(after["idle"], "its agent is offline")
        self.assertEqual(self.owner.request("GET", "/nodes/one/work")["earned"][-1]["credits"],
                         node["earnings"]["earned"])

    def test_earnings_are_private_until_the_owner_lists_them(self):
        earned = self.owner.request("GET", "/nodes/one/statistics")["earnings"]["earned"]

        def seen():
            paths = ("/nodes", "/nodes/one", "/nodes/one/statistics", "/leaderboard")
            return [path for path in paths if earned in json.dumps(self.alice.request("GET", path))]

        self.assertEqual(seen(), [])
        self.assertRaisesRegex(nexapod.ApiError, "not your agent", self.alice.request, "GET",
                               "/nodes/one/work")
        self.agents["one"].succeeds("set", "--listed")
        wait_until(lambda: seen() == ["/nodes/one", "/nodes/one/statistics", "/leaderboard"])

    def test_leaving_needs_no_token_and_returns_everything_after_a_restart(self):
        agent = self.agents["one"]
        self.succeeds("token", "revoke", agent.token, "--socket", self.socket)
        earned = Decimal(self.owner.request("GET", "/nodes/one")["earnings"]["earned"])
        self.assertRegex(agent.succeeds("leave"), r"has left .*\nthe stake of 10\.0+ and .* by 20")
        self.assertEqual(self.owner.balance(), 990)
        self.assertEqual(agent.process.wait(timeout=60), 4)
        self.kill_daemon()
        self.start_daemon()
        wait_until(lambda: self.owner.balance() == 1000 + earned)
        self.assertIn("has not left already", agent.nexa("leave").stderr)
        agent.succeeds("join", self.url, "--token", self.token("one", "node"), "--tier", "cpu")
        agent.start()
        self.assertEqual(self.owner.balance(), 990 + earned)
        self.stop_daemon()
        self.check_journals()

    def test_the_statement_has_the_net_cost_of_a_job(self):
        def lines():
            return [line for line in self.alice.statement() if "net_cost" in line]

        (line,) = wait_until(lines)
        self.assertEqual((line["job"], Decimal(line["net_cost"])),
                         (self.job, 1000 - self.alice.balance()))


class IdleMachine(AgentTest):
    def test_replicas_run_in_the_idle_class_and_make_way_for_the_owner(self):
        # The load of other tests must not count as use.
        agent = Agent(self, "one", "--when-idle", "1h", "--idle-load", 4096).start(state="paused")
        Agent(self, "two").start()
        owner, alice = self.client("one", "read"), self.client("alice")
        self.assertIn("machine is in use", owner.request("GET", "/nodes/one")["idle"])
        agent.succeeds("set", "--when-idle", "3s")
        (job,) = alice.submit({**OFFSITE_JOB, "provider": "one", "script": "sleep 50"})
        (executor,) = wait_until(agent.executors)
        self.assertEqual(os.sched_getscheduler(executor), os.SCHED_IDLE)

        ends = pty.openpty()
        for end in ends:
            self.addCleanup(os.close, end)

        def types_until_given_back():
            os.utime(os.ttyname(ends[1]))
            return self.replicas(alice, job)["one"].get("failure")

        self.assertIn("the machine is in use", wait_until(types_until_given_back)["message"])
        self.assertEqual(self.node("one")["assessment"]["status"], "ok")
        alice.cancel(job)
        agent.succeeds("set", "--when-idle", "off")
        alice.submit({**OFFSITE_JOB, "provider": "one", "script": "sleep 50"})
        (executor,) = wait_until(lambda: set(agent.executors()) - {executor})
        self.assertEqual(os.sched_getscheduler(executor), os.SCHED_OTHER)

    def test_wrong_settings(self):
        agent = Agent(self, "one")
        for words, says in ((["--when-idle", "soon"], "such as 5m"),
                            (["--idle-load", "1"], "needs --when-idle"),
                            (["--when-idle", "1m", "--idle-load", "0"], "number of cores")):
            done = agent.nexa("set", *words)
            self.assertEqual(done.returncode, 2)
            self.assertIn(says, done.stderr)


class OpenEnrolment(AgentTest):
    cluster = agent_lab.MESH.replace("agents:\n", "agents:\n  open_enrolment: 4\n")
    source = "127.0.0.1"

    def connection(self):
        made = http.client.HTTPSConnection("127.0.0.1", self.port, timeout=60,
                                           source_address=(self.source, 0),
                                           context=unverified_tls())
        self.addCleanup(made.close)
        return made

    def guest(self, name, source):
        self.source = source
        return FakeAgent(self, name, route="/enrolments")

    def test_a_real_agent_joins_without_a_token_and_again_after_leaving(self):
        words = ["agent", "join", self.url, "--state", "home", "--name", "desk", "--tier", "cpu"]
        self.fails(4, *words, says="--fingerprint")
        pin = self.document("token", "create", "--scope", "read", "--socket", self.socket)
        self.assertIn("home/token", self.succeeds(*words, "--fingerprint", pin["fingerprint"]))
        owner = self.node("desk")["owner"]
        token = (self.folder / "home/token").read_text().strip()
        self.assertEqual(self.http("GET", "/info", token).json["user"], owner)
        self.refuses(403, "scope 'submit'", "POST", "/credits/transfers", token,
                     {"to": "eve", "amount": "1"})
        self.assertIn("10.000000 credits went", self.succeeds("agent", "leave", "--state", "home"))
        self.succeeds(*words)
        self.assertEqual((self.node("desk")["owner"], self.node("desk")["state"]),
                         (owner, "offline"))

    def test_agents_from_one_network_never_verify_each_other(self):
        first, second = self.guest("a", "127.0.1.1"), self.guest("b", "127.0.1.2")
        self.assertNotEqual(self.node("a")["owner"], self.node("b")["owner"])
        self.assertNotIn("127.", json.dumps(self.node("a")))
        # Nor does its token get a guest out of its network.
        self.source = "127.0.9.1"
        third = FakeAgent(self, "c", token=first.joined.json["token"])
        other = self.guest("d", "127.0.2.1")
        self.restart_daemon()
        for agent in (first, second, third, other):
            agent.heartbeat()
        alice = self.client("alice")
        (job,) = alice.submit({**OFFSITE_JOB, "provider": "a"})
        self.assertEqual(set(self.replicas(alice, job)), {"a", "d"})
        other.heartbeat(leaving=True)
        (job,) = alice.submit({**OFFSITE_JOB, "provider": "b"})
        self.assertEqual(set(self.replicas(alice, job)), {"b"})

    def test_the_daily_limit_holds_and_a_refusal_leaves_no_trace(self):
        guests = [self.guest(f"n{number}", f"127.0.{number}.1") for number in range(4)]
        events = len(self.facts())
        self.assertIn("no more agents", self.guest("late", "127.0.7.1").joined.json["detail"])
        again = self.http("POST", "/enrolments", None, guests[0].registration)
        self.assertEqual((again.status, "token" in again.json), (201, False))
        self.refuses(409, "is taken", "POST", "/enrolments", None,
                     {**guests[0].registration, "key": AgentKey(CLUSTER, "x").public})
        self.assertEqual([word for word, _ in self.facts()[events:] if "agent" in word], [])
        more = FakeAgent(self, "more", token=guests[0].joined.json["token"])
        self.assertEqual(more.joined.status, 403)
        self.assertEqual(FakeAgent(self, "invited").joined.status, 201)

    def test_it_is_closed_by_default_and_needs_the_defences(self):
        self.write("cluster.yaml", agent_lab.MESH)
        self.restart_daemon()
        self.assertIn("only with a token", self.guest("a", "127.0.0.1").joined.json["detail"])
        for old, new, says in (("policy: arbitrated", "policy: arbitrated\n  rules: attribution",
                                "defences against Sybil"),
                               ("welcome: 1000", "welcome: 5", "could not pay their stake")):
            self.write("job.yaml", json.dumps(OFFSITE_JOB))
            self.fails(2, "run", "job.yaml", "--state", "private", "--cluster",
                       self.write("other.yaml", self.cluster.replace(old, new)), says=says)


if __name__ == "__main__":
    common.main()
