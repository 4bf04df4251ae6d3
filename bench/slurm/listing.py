#!/usr/bin/env python3
"""Lists 1,000 waiting jobs from nexad and from slurmrestd, in turn.

usage: listing.py BUILD [--quick]     as root, with Debian's package slurmrestd
"""

# mypy: allow-untyped-calls

import http.client
import json
import socket
import ssl
import statistics
import subprocess
import sys
import tempfile
import time
from argparse import Namespace
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from dataclasses import dataclass, field
from pathlib import Path

SOURCES = Path(__file__).resolve().parents[2]
sys.path += [str(SOURCES / "bench"), str(SOURCES / "packaging/slurm")]

import measure  # noqa: E402
from api_server import api_server  # noqa: E402
from cluster import PROGRAM_PATH  # noqa: E402
from nexapod_cluster import NexapodCluster  # noqa: E402

JOBS, CLIENTS, NOBODY = 1000, 4, 65534


@dataclass
class Target:
    name: str
    connect: Callable[[], http.client.HTTPConnection]
    path: str
    headers: dict[str, str]
    latencies: list[float] = field(default_factory=list)
    seconds: float = 0

    def get(self, connection: http.client.HTTPConnection) -> bytes:
        connection.request("GET", self.path, headers=self.headers)
        response = connection.getresponse()
        if response.status != 200:
            raise measure.Failure(f"{self.name}: HTTP {response.status}")
        return response.read()

    def load(self, seconds: float) -> None:
        def client(end: float) -> None:
            connection = self.connect()
            while (began := time.monotonic()) < end:
                self.get(connection)
                self.latencies.append(time.monotonic() - began)
            connection.close()

        start = time.monotonic()
        with ThreadPoolExecutor(CLIENTS) as pool:
            list(pool.map(client, [start + seconds] * CLIENTS))
        self.seconds += time.monotonic() - start

    def figures(self) -> tuple[float, float, int]:
        body = self.get(self.connect())
        if len(json.loads(body)["jobs"]) != JOBS:
            raise measure.Failure(f"{self.name} does not list {JOBS} jobs")
        return (len(self.latencies) / self.seconds,
                statistics.quantiles(self.latencies, n=100, method="inclusive")[98], len(body))


def nexad_target(build: str, folder: Path, stack: ExitStack) -> Target:
    server = stack.enter_context(api_server(build, folder, "local.yaml", "--rate-limit", "100000"))
    for node in json.loads(server.nexa("node", "list", "--json"))["nodes"]:
        server.nexa("node", "drain", node["name"])
    (folder / "job.yaml").write_text(f"{{name: a, script: 'true', outputs: [], time_limit: 1s, "
                                     f"array: 1-{JOBS}}}")
    server.nexa("credit", "grant", "root", "1000000")
    server.nexa("submit", str(folder / "job.yaml"))
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    tls.check_hostname, tls.verify_mode = False, ssl.CERT_NONE
    return Target("nexad",
                  lambda: http.client.HTTPSConnection("127.0.0.1", server.port, context=tls),
                  "/api/v1/jobs", {"Authorization": "Bearer " + server.token("root", "read")})


def slurm_target(build: str, folder: Path, stack: ExitStack) -> Target:
    slurm = NexapodCluster(folder / "cluster", build)
    stack.callback(slurm.down)
    slurm.bring_up(spank_only=True)
    for _ in range(JOBS):
        slurm.call("sbatch", "--hold", "--output=/dev/null", "--wrap=true", user=NOBODY)
    (folder / "rest").mkdir(mode=0o777)
    (folder / "rest").chmod(0o777)
    path = folder / "rest/socket"
    daemon = stack.enter_context(subprocess.Popen(
        ["slurmrestd", "-a", "rest_auth/local", "-s", "openapi/v0.0.38", f"unix:{path}"], cwd="/",
        env={"PATH": PROGRAM_PATH, "SLURM_CONF": str(slurm.settings),
             "SLURMRESTD_SECURITY": "disable_unshare_sysv,disable_unshare_files"},
        user=NOBODY, group=NOBODY, extra_groups=[], stderr=subprocess.DEVNULL))
    stack.callback(daemon.kill)
    while not path.exists() and daemon.poll() is None:
        time.sleep(0.05)

    def connect() -> http.client.HTTPConnection:
        connection = http.client.HTTPConnection("localhost")
        connection.sock = socket.socket(socket.AF_UNIX)
        connection.sock.connect(str(path))
        return connection

    return Target("slurmrestd", connect, "/slurm/v0.0.38/jobs", {})


def main() -> None:
    arguments: Namespace = measure.parser(__doc__).parse_args()
    facts = measure.machine(measure.nexa_of(arguments.build))
    with tempfile.TemporaryDirectory() as name, ExitStack() as stack:
        Path(name).chmod(0o755)
        targets = [make(arguments.build, Path(name), stack)
                   for make in (nexad_target, slurm_target)]
        for _ in range(1 if arguments.quick else 3):
            for target in targets:
                target.load(3 if arguments.quick else 8)
        figures = [target.figures() for target in targets]
    rows = [[target.name, f"{rate:.1f}", measure.seconds(p99), f"{size // 1000:,} kB"]
            for target, (rate, p99, size) in zip(targets, figures)]
    measure.publish("listing", measure.table(["", "lists per second", "p99", "response"], rows)
                    + "\n\n" + measure.machine_line(facts), arguments.quick)


if __name__ == "__main__":
    measure.run_main(main)
