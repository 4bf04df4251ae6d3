"""Agents with too little disk, behind nginx, and with a new address of nexad."""

import os
import re
import shutil
import socket
import subprocess
import unittest

from agent_lab import OFFSITE_JOB, Agent, AgentTest
from api_lab import nexapod, wait_until
from nexad_disk import OWN_MOUNTS, go_into_own_mounts

NGINX = shutil.which("nginx", path="/usr/sbin:" + os.environ["PATH"])


class Disk(AgentTest):
    def given_back(self, job):
        agents = [Agent(self, name).start() for name in ("ana", "ben")]
        agents.append(Agent(self, "cai", "--disk", "4M").start())
        client = self.client("alice")
        number = client.submit({**OFFSITE_JOB, "provider": "cai", **job(client)})[0]
        self.accepted(client, number)
        self.assertEqual(self.node("cai")["state"], "up")
        self.assertEqual(list((agents[-1].state / "replicas").iterdir()), [])
        shown = self.succeeds("job", "verdict", number)
        self.assertIn("gave it back", shown)
        self.assertIn("gave back replica", agents[-1].succeeds("status"))
        return shown

    def test_an_input_beyond_the_limit(self):
        self.write("data", "x" * 9_000_000)
        shown = self.given_back(lambda client: {"inputs": [client.upload(self.folder / "data")]})
        self.assertIn("no room for the input 'data'", shown)

    def test_outputs_beyond_the_limit(self):
        shown = self.given_back(lambda _: {"script": "seq 500000 > out.txt"})
        self.assertIn("no room for the outputs", shown)


@unittest.skipUnless(OWN_MOUNTS in os.environ, "only root can mount a small disk")
class SmallDisks(AgentTest):
    large_job = {**OFFSITE_JOB, "script": "seq 2000000 > out.txt"}

    def mount(self, directory, size):
        directory.mkdir(parents=True, exist_ok=True)
        options = f"size={size},mode=0700,uid={directory.parent.stat().st_uid}"
        subprocess.run(["mount", "-t", "tmpfs", "-o", options, "none", directory], check=True)
        self.addCleanup(subprocess.run, ["umount", "--lazy", directory], check=False)

    def test_an_agent_whose_disk_fills_up_gives_the_replica_back(self):
        for name in ("ana", "ben"):
            Agent(self, name).start()
        small = Agent(self, "cai")
        self.mount(small.state / "replicas", "10m")
        small.start()
        client = self.client("alice")
        self.accepted(client, client.submit({**self.large_job, "provider": "cai"})[0])
        self.assertRegex(small.succeeds("status"), "gave back replica .*No space left")

    def test_results_wait_on_their_agents_while_the_disk_of_nexad_is_full(self):
        self.stop_daemon()
        self.mount(self.folder / "disk", "200m")
        self.state = self.folder / "disk/state"
        self.start_daemon()
        # The ledger reserves its space in the background.
        wait_until(lambda: shutil.disk_usage(self.state).used > 32 << 20)
        for name in ("ana", "ben"):
            Agent(self, name).start()
        client, gate = self.client("alice"), self.new_gate()
        job = client.submit({**self.large_job, "script": f"{gate}; {self.large_job['script']}"})[0]
        gate.wait_for_replicas(2)
        ballast = self.folder / "disk/ballast"
        ballast.write_bytes(bytes(shutil.disk_usage(self.state).free - (24 << 20)))
        gate.open()
        wait_until(lambda: self.daemon_log().count("is nearly full") == 2)
        admin = self.admin_token()

        def refused_uploads():
            metrics = self.http("GET", "/metrics", admin).body.decode()
            return sum(map(int, re.findall(r'http_responses_total{.*"507".*} (\d+)', metrics)))
        wait_until(lambda: refused_uploads() >= 6)
        ballast.unlink()
        replicas = client.wait(job)["replicas"]
        self.assertEqual([one["state"] for one in replicas[:2]], ["valid", "valid"])


class Addresses(AgentTest):
    options = []

    def wait_for_acknowledgements(self, job):
        """nexad does not wait for an offline agent that has never reported its replica."""
        wait_until(lambda: len({event["replica"] for kind, event in self.facts()
                                if kind == "replica_ticked" and event["job"] == job}) == 2)

    def start_nginx(self, target):
        """Returns its URL."""
        with socket.create_server(("127.0.0.1", 0)) as server:
            port = server.getsockname()[1]
        paths = "".join(f"{kind}_temp_path {self.folder}/{kind};"
                        for kind in ("client_body", "proxy", "fastcgi", "uwsgi", "scgi"))
        settings = self.write("nginx.conf", f"""daemon off; master_process off; pid nginx.pid;
            events {{}} http {{ access_log off; {paths}
            server {{ listen 127.0.0.1:{port}; location / {{ proxy_pass {target}; }} }} }}""")
        nginx = subprocess.Popen([NGINX, "-p", self.folder, "-c", settings, "-e", "nginx.log"])
        self.addCleanup(nginx.wait)
        self.addCleanup(nginx.kill)
        wait_until((self.folder / "nginx.pid").exists)
        return f"http://127.0.0.1:{port}"

    @unittest.skipUnless(NGINX, "nginx is not installed")
    def test_clients_pass_over_a_proxy_whose_nexad_is_down(self):
        with socket.socket() as closed:
            closed.bind(("127.0.0.1", 0))
            urls = self.start_nginx(f"http://127.0.0.1:{closed.getsockname()[1]}") + "," + self.url
            token = self.token("alice", "submit")
            self.assertIn("alice", self.succeeds("--server", urls, "--token", token, "credit",
                                                 "balance"))
            self.assertEqual(list(nexapod.Client(urls, token).jobs()), [])

    @unittest.skipUnless(NGINX, "nginx is not installed")
    def test_large_results_pass_a_default_nginx(self):
        url = self.start_nginx(self.url)
        for name in ("ana", "ben"):
            Agent(self, name, url=url).start()
        client = self.client("alice")
        gate = self.new_gate()
        job = client.submit({**OFFSITE_JOB, "script": f"{gate}; seq 1500000 > out.txt"})[0]
        self.wait_for_acknowledgements(job)
        self.restart_daemon()  # nginx answers 502 meanwhile
        gate.open()
        states = self.accepted(client, job)
        self.assertEqual((states["ana"], states["ben"]), ("valid", "valid"))

    def test_a_running_agent_follows_a_new_address_with_its_replica(self):
        agents = [Agent(self, name).start() for name in ("ana", "ben")]
        gate = self.new_gate()
        job = self.client("alice").submit({**OFFSITE_JOB, "script": f"{gate}; echo > out.txt"})[0]
        self.wait_for_acknowledgements(job)
        self.port = 0
        self.restart_daemon()
        gate.open()
        self.assertIn("invalid server URL", agents[0].nexa("set", "--server", "nowhere").stderr)
        for agent in agents:
            self.assertIn(self.url, agent.succeeds("set", "--server", self.url))
        verdict = self.client("alice").wait(job)
        self.assertEqual([one["state"] for one in verdict["replicas"][:2]], ["valid", "valid"])


if __name__ == "__main__":
    go_into_own_mounts()
    unittest.main()
