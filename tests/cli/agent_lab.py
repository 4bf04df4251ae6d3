"""Real agents of a test's own, and a network between them and nexad."""

import http.server
import json
import os
import shutil
import socket
import subprocess
import threading
from contextlib import suppress

import api_lab
import common
import daemon_lab
from api_lab import wait_until

MESH = (common.SOURCES / "configs/mesh.yaml").read_text().replace("nexapod.local/mesh",
                                                                  api_lab.CLUSTER)
QUICK_MESH = MESH.replace("agents:\n", "agents:\n  heartbeat: 1s\n  lost_after: 15s\n")
WITHOUT_SPOT_CHECKS = ("\nvalidation:\n",
                       "\nvalidation:\n  p_trusted: 0\n  p_trusted_newcomers: 0\n")
OFFSITE_JOB = {**api_lab.JOB, "offsite": True}
ORDINARY = 61004


class Agent:
    """It runs as an ordinary user, also if the test is root. `prefix` starts its commands."""

    def __init__(self, test, name, *options, url=None, prefix=(), cores=1):
        self.test, self.name, self.process = test, name, None
        self.home = test.folder / name
        self.home.mkdir()
        if os.geteuid() == 0:
            os.chown(self.home, ORDINARY, ORDINARY)
            prefix = [*prefix, "setpriv", f"--reuid={ORDINARY}", f"--regid={ORDINARY}",
                      "--clear-groups"]
        self.command = [*prefix, test.command_for_all(), "agent"]
        self.environment = {"PATH": "/usr/sbin:/usr/bin", "HOME": str(self.home),
                            **{key: value for key, value in os.environ.items()
                               if "SAN_" in key or key == "TZ"}}
        self.state = self.home / ".local/state/nexapod-agent"
        self.token = test.token(name, "node")
        test.addCleanup(self.end)
        tier = [] if "--tier" in options else ["--tier", "cpu"]
        self.succeeds("join", url or test.url, "--token", self.token, "--name", name,
                      "--cores", cores, "--memory", "512M", *tier, *options)

    def nexa(self, *words):
        return subprocess.run([*self.command, *map(str, words)], env=self.environment, cwd="/",
                              capture_output=True, text=True, timeout=120, check=False)

    def succeeds(self, *words):
        done = self.nexa(*words)
        self.test.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        return done.stdout

    def status(self):
        return json.loads(self.succeeds("status", "--json"))

    def start(self, *options, state="up"):
        with open(self.test.folder / f"{self.name}.log", "ab") as log:
            self.process = subprocess.Popen([*self.command, "run", *options], cwd="/",
                                            env=self.environment, stdout=log, stderr=log)
        if state:
            wait_until(lambda: self.test.node(self.name)["state"] == state)
        return self

    def log(self):
        return (self.test.folder / f"{self.name}.log").read_text()

    def executors(self):
        return [pid for pid, words in daemon_lab.command_lines()
                if words[1] == b"--execute-replica" and words[2].startswith(bytes(self.state))]

    def kill(self):
        self.process.kill()
        self.process.wait()

    def end(self):
        if self.process:
            self.kill()
        for pid in self.executors():
            daemon_lab.kill(pid)


class AgentTest(api_lab.ApiTest):
    cluster = QUICK_MESH

    def replicas(self, client, job):
        return {one["node"]: one for one in client.job(job)["replicas"]}

    def accepted(self, client, job):
        verdict = client.wait(job)
        self.assertEqual(verdict["outcome"], "accepted", json.dumps(verdict, indent=1))
        return {one["node"]: one["state"] for one in verdict["replicas"]}


def has_namespaces():
    return os.geteuid() == 0 and shutil.which("ip") and subprocess.run(
        ["unshare", "--net", "true"], capture_output=True, check=False).returncode == 0


class Namespace:
    """A network namespace that reaches this machine at `host`, and nothing else."""

    def __init__(self, test):
        self.name = f"nexa{os.getpid()}"
        third, fourth = divmod(os.getpid() % 16384 * 4, 256)
        self.host = f"198.18.{third}.{fourth + 1}"
        self.prefix = ["nsenter", f"--net=/run/netns/{self.name}"]
        self.run(f"ip netns add {self.name}")
        test.addCleanup(self.run, f"ip netns delete {self.name}")
        self.run(f"ip link add {self.name} type veth peer name eth0 netns {self.name}")
        test.addCleanup(self.run, f"ip link delete {self.name}")
        self.run(f"ip address add {self.host}/30 dev {self.name}")
        self.run(f"ip -n {self.name} address add 198.18.{third}.{fourth + 2}/30 dev eth0")
        self.run(f"ip -n {self.name} link set eth0 up")
        self.set_link("up")

    @staticmethod
    def run(command):
        return subprocess.run(command.split(), check=True, capture_output=True, text=True).stdout

    def set_link(self, state):
        self.run(f"ip link set {self.name} {state}")

    def limit(self, rate):
        """Both directions, with a queue so short that packets are lost."""
        for command in (f"tc qdisc add dev {self.name}", f"tc -n {self.name} qdisc add dev eth0"):
            self.run(f"{command} root tbf rate {rate} burst 8kb limit 16kb")

    def lost_packets(self):
        statistics = self.run(f"tc -s -j qdisc show dev {self.name}")
        return json.loads(statistics)[0]["drops"]


def serve_connections(test, listener, serve):
    """Each in a thread of its own, until the test ends."""
    def accept():
        with suppress(OSError):
            while True:
                threading.Thread(target=serve, args=[listener.accept()[0]], daemon=True).start()

    test.addCleanup(listener.close)
    threading.Thread(target=accept, daemon=True).start()


class TearingProxy:
    """Passes connections on to a port, and breaks each after so many bytes."""

    def __init__(self, test, port, most_bytes):
        self.target, self.most_bytes, self.torn = port, most_bytes, 0
        self.listener = socket.create_server(("127.0.0.1", 0))
        self.url = f"https://127.0.0.1:{self.listener.getsockname()[1]}"
        serve_connections(test, self.listener, self.serve)

    def serve(self, client):
        with suppress(OSError), client, socket.create_connection(("127.0.0.1", self.target)) as to:
            back = threading.Thread(target=self.copy, args=[to, client], daemon=True)
            back.start()
            self.copy(client, to)
            back.join()

    def copy(self, source, sink):
        count = 0
        with suppress(OSError):
            while count < self.most_bytes and (piece := source.recv(16384)):
                sink.sendall(piece)
                count += len(piece)
        self.torn += count >= self.most_bytes
        for end in (source, sink):
            with suppress(OSError):
                end.shutdown(socket.SHUT_RDWR)


class FalseNexad:
    """Gives any agent one task, and keeps what it uploads."""

    def __init__(self, test, task):
        self.upload, outer = b"", self
        reply = json.dumps({**task, "cluster": api_lab.CLUSTER, "head": "0" * 64, "revision": 1,
                            "heartbeat_ms": 1000,
                            "replicas": [{"replica": "1.1.0", "tick": 0}]}).encode()

        class Handler(http.server.BaseHTTPRequestHandler):
            def do_GET(self):
                body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
                if self.command == "PUT":
                    outer.upload = body
                self.wfile.write(b"HTTP/1.0 200 OK\r\n\r\n" + reply)

            do_POST = do_PUT = do_GET

        server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        server.handle_error = lambda *_: None  # an agent that was killed
        self.port = server.server_port
        self.url = f"http://127.0.0.1:{self.port}"
        threading.Thread(target=server.serve_forever, daemon=True).start()
        test.addCleanup(server.server_close)
        test.addCleanup(server.shutdown)
