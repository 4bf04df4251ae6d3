"""Two nexads on one state directory. $NEXA_TAKEOVERS sets how often the leader is killed or stopped
under load."""

import json
import os
import signal
import socket
import subprocess
import threading
import time
import unittest
from http.client import HTTPException

from agent_lab import MESH, OFFSITE_JOB, Agent, has_namespaces
from api_lab import Http, nexapod, wait_until
from daemon_lab import NEXAD, DaemonTest


def free_port():
    with socket.create_server(("127.0.0.1", 0)) as server:
        return server.getsockname()[1]


class Host:
    """A nexad with a socket and a port of its own."""

    def __init__(self, test, name):
        self.test, self.port, self.process = test, free_port(), None
        self.socket, self.log = test.folder / f"{name}.socket", test.folder / f"{name}.log"
        test.addCleanup(self.kill)

    def start(self, options=("--standby",), prefix=()):
        with self.log.open("w") as log:
            self.process = subprocess.Popen(
                [*prefix, NEXAD, "--state", self.test.state, "--cluster", self.test.cluster_file,
                 "--socket", self.socket, "--listen", f"127.0.0.1:{self.port}", "--tls", *options],
                stderr=log)
        return self

    def says(self, text, seconds=60):
        wait_until(lambda: text in self.log.read_text(), seconds)
        return self

    def leads(self, seconds=60):
        self.test.socket = self.says(f"socket {self.socket}", seconds).socket
        return self

    def kill(self):
        if self.process:
            self.process.kill()
            self.process.wait()


class Standby(Http, DaemonTest):
    cluster = MESH.replace("welcome: 1000", "welcome: 10000000")

    def setUp(self):
        super().setUp()
        self.first, self.second = Host(self, "first"), Host(self, "second")
        self.start_daemon()
        self.stop_daemon()
        self.url = ",".join(f"https://127.0.0.1:{host.port}" for host in (self.first, self.second))

    def start_both(self, **options):
        self.first.start(**options).leads()
        self.second.start().says("standing by")

    def load(self, token, jobs, payees, failures, ended):
        """By turns with the command and with the Python client."""
        client = nexapod.Client(self.url, token)
        while not ended.wait(0.2):
            name = f"uid{time.monotonic_ns() // 1000 % 2**31}"  # a Unix user, who can be paid
            job = {**OFFSITE_JOB, "name": name}
            try:
                if len(payees) % 2:
                    jobs[client.submit(job)[0]] = name
                    client.request("POST", "/credits/transfers", {"to": name, "amount": "1"})
                else:
                    remote = ("--server", self.url, "--token", token)
                    path = self.write(f"{name}.yaml", json.dumps(job))
                    jobs[int(self.succeeds(*remote, "submit", path, "--parsable"))] = name
                    self.succeeds(*remote, "credit", "transfer", name, 1)
                payees.append(name)
            except (AssertionError, OSError, HTTPException, nexapod.ApiError) as error:
                failures.append(error)

    def test_takeovers_under_load_lose_nothing(self):
        self.start_both()
        agents = [Agent(self, name).start() for name in ("ana", "ben", "cai")]
        token, jobs, payees, ended = self.token("alice", "submit"), {}, [], threading.Event()
        gate = self.new_gate()
        self.write("job.yaml", json.dumps({**OFFSITE_JOB, "script": f"{gate}; echo > out.txt"}))
        waiter = self.start("--server", self.url, "--token", token, "submit", "job.yaml", "--wait")
        wait_until(lambda: any(agent.executors() for agent in agents))
        failures = []
        threads = [threading.Thread(target=self.load, args=[token, jobs, payees, failures, ended])
                   for _ in range(2)]
        for thread in threads:
            thread.start()
            self.addCleanup(thread.join)
        self.addCleanup(ended.set)
        leader, standby, longest = self.first, self.second, 0
        for takeover in range(int(os.environ.get("NEXA_TAKEOVERS", "2"))):
            count = len(payees)
            wait_until(lambda: len(payees) > count + 3)
            began = time.monotonic()
            leader.process.send_signal(signal.SIGSTOP if takeover % 2 else signal.SIGKILL)
            standby.leads(30)
            longest = max(longest, time.monotonic() - began)
            gate.open()
            leader.process.send_signal(signal.SIGCONT)
            self.assertEqual(leader.process.wait(60), -signal.SIGKILL)
            leader, standby = standby, leader.start().says("standing by")
        ended.set()
        for thread in threads:
            thread.join()
        self.assertEqual(failures, [])
        print(f"longest takeover {longest:.1f} s, {len(jobs)} jobs, {len(payees)} transfers")

        said = waiter.communicate(timeout=120)
        self.assertEqual(waiter.returncode, 0, said)
        self.assertEqual(set(self.wait_for(jobs).values()), {"accepted"})
        listed = {job["job"]: job["name"] for job in self.document("queue", "--all")["jobs"]}
        self.assertEqual({job: name for job, name in listed.items() if name != "sample"}, jobs)
        for agent in agents:
            self.assertEqual(self.node(agent.name)["state"], "up")
        standby.kill()
        leader.process.terminate()
        self.assertEqual(leader.process.wait(60), 0)
        accounts = self.document("ledger", "balance", self.state / "ledger.jsonl")["accounts"]
        balances = {one["account"]: float(one["balance"]) for one in accounts}
        self.assertEqual({balances[f"user:{name}"] for name in payees}, {10_000_001})
        self.assertEqual(balances.get("slash:pool", 0), 0)
        self.assertRegex(self.succeeds("replay", self.state / "facts.jsonl"), "^identical")

    @unittest.skipUnless(has_namespaces(), "needs root, to give nexad another boot ID")
    def test_the_lease_of_a_lost_host_runs_out(self):
        mount = f"mount --bind {self.write('boot', 'elsewhere')} /proc/sys/kernel/random/boot_id"
        self.start_both(prefix=["unshare", "--mount", "sh", "-c", f'{mount}; exec "$@"', "sh"])
        token = self.token("alice", "read")
        began = time.monotonic()
        self.first.kill()
        self.succeeds("--server", self.url, "--token", token, "queue")
        self.assertTrue(10 < time.monotonic() - began < 30, time.monotonic() - began)

    def test_a_leader_that_has_lost_its_lease_changes_nothing(self):
        self.first.start().leads()
        self.first.process.send_signal(signal.SIGSTOP)
        before = {file: file.read_bytes() for file in self.state.glob("*.jsonl")}
        (self.state / "lease/1").rename(self.state / "lease/2")  # as a successor leaves it
        grant = self.start("credit", "grant", "alice", 5, "--socket", self.socket)
        self.first.process.send_signal(signal.SIGCONT)
        self.assertEqual(self.first.process.wait(60), 1)
        self.assertIn("error", grant.communicate(timeout=60)[1])
        self.first.says("is lost to another nexad")
        self.assertEqual({file: file.read_bytes() for file in before}, before)

    def test_a_host_without_the_shared_directory_founds_no_second_cluster(self):
        self.state = self.folder / "not-mounted"
        self.first.start().says("holds no cluster")
        self.assertEqual(self.first.process.wait(60), 2)
        self.assertFalse(self.state.exists())

    def test_a_standby_that_could_not_take_over_says_so_at_once(self):
        self.first.start().leads()
        self.second.start(["--standby", "--tls-cert=lost.crt", "--tls-key=lost.key"])
        self.assertNotEqual(self.second.says("lost.crt").process.wait(60), 0)
        self.second.start().says("standing by")
        self.cluster_file.write_text(self.cluster.replace("name: ", "name: other-", 1))
        self.second.process.send_signal(signal.SIGHUP)
        self.second.says("cannot take over").kill()
        self.assertNotEqual(self.second.start().process.wait(60), 0)
        self.assertNotIn("standing by", self.second.log.read_text())

    def test_nexa_run_follows_a_takeover(self):
        self.start_both()
        agents = [Agent(self, name).start() for name in ("ana", "ben")]
        gate = self.new_gate()
        self.write("job.yaml", json.dumps({**OFFSITE_JOB, "script": f"{gate}; seq 3 > out.txt"}))
        run = self.start("--server", self.url, "--token", self.token("alice", "submit"),
                         "run", "job.yaml", "--output", "result")
        wait_until(lambda: any(agent.executors() for agent in agents))
        self.first.process.terminate()
        self.second.leads()
        gate.open()
        self.assertEqual(run.wait(120), 0)
        self.assertEqual((self.folder / "result/out.txt").read_text(), "1\n2\n3\n")

    def test_a_standby_joins_a_running_nexad_and_follows_a_planned_stop_at_once(self):
        self.start_both(options=[])
        self.succeeds("credit", "grant", "alice", 5)
        for leader, standby in ((self.first, self.second), (self.second, self.first)) * 2:
            leader.process.terminate()
            self.assertEqual(leader.process.wait(60), 0)
            standby.leads(10)
            leader.start().says("standing by")
        self.assertIn("10000005", self.succeeds("credit", "balance", "--account", "user:alice"))
        self.second.process.terminate()
        self.assertEqual(self.second.process.wait(60), 0)
        self.second.start(options=[]).says("add --standby")
        self.assertEqual(self.second.process.wait(60), 1)


if __name__ == "__main__":
    unittest.main()
