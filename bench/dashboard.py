#!/usr/bin/env python3
"""Time to the dashboard's first view, on a small cluster and on one of 5,000 nodes.

usage: dashboard.py BUILD_DIRECTORY [--nodes N] [--jobs N]

Needs Node, Chromium, and the targets nexa, nexad and state_history. Exits with 1 if the first view
of the large cluster takes a second or more.
"""

import argparse
import json
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from api_server import SOURCES, ApiServer, api_server

PAGES = ["jobs", "jobs?state=accepted", "nodes", "nodes?show=flagged", "nodes/cpu-1",
         "marketplace", "network", "statement?account=alice"]
RUNS = 5
CLUSTER = """\
name: nexapod.local/bench
nodes:
  - {{name: "cpu-[1-{nodes}]", tier: cpu, owner: "lab-[1-{owners}]", site: "site-[1-4]", cores: 1,
     memory: 2 GiB, stake: 100}}
  - {{name: "gpu-[1-2]", tier: consumer_gpu, owner: "studio-[1-2]", cores: 1, memory: 2 GiB,
     stake: 100}}
  - {{name: "hpc-[1-2]", tier: hpc, owner: centre, cores: 2, memory: 4 GiB, stake: 100}}
validation: {{policy: fixed, target_nresults: 2, min_quorum: 2, trusted_tier: hpc}}
welcome: 100000000
"""
# One task runs, and the others wait for its two nodes.
QUEUE = "name: queued\nscript: sleep 3000\noutputs: []\ntier: consumer_gpu\narray: 1-{tasks}\n"


@contextmanager
def cluster_with(build: Path, nodes: int, jobs: int) -> Iterator[ApiServer]:
    with tempfile.TemporaryDirectory(prefix="nexa-dashboard-") as work:
        folder = Path(work)
        cluster = folder / "cluster.yaml"
        cluster.write_text(CLUSTER.format(nodes=nodes - 4, owners=max(nodes // 10, 4)))
        subprocess.run([build / "bench/state_history", cluster, folder / "state", str(jobs), "10"],
                       check=True, stdout=subprocess.DEVNULL)
        with api_server(str(build), folder, str(cluster)) as server:
            (folder / "job.yaml").write_text(QUEUE.format(tasks=jobs // 100))
            server.nexa("submit", str(folder / "job.yaml"))
            # nexad indexes the history that it has found, which happens once.
            busy = -1.0
            while server.cpu_seconds() - busy > 0.2:
                busy = server.cpu_seconds()
                time.sleep(2)
            try:
                yield server
            finally:
                server.nexa("cancel", *map(str, range(jobs + jobs // 100, jobs, -1)))


def load_times(server: ApiServer) -> list[float]:
    times: list[float] = json.loads(subprocess.check_output(
        ["node", SOURCES / "web/test/dashboard_timing.js", server.nexa("dashboard"), *PAGES]))
    return times


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("build", type=Path)
    parser.add_argument("--nodes", type=int, default=5000)
    parser.add_argument("--jobs", type=int, default=100_000)
    given = parser.parse_args()
    with cluster_with(given.build, 12, 200) as small:
        with cluster_with(given.build, given.nodes, given.jobs) as large:
            runs = [(load_times(small), load_times(large)) for _ in range(RUNS)]
    medians = [[statistics.median(times) for times in zip(*side)] for side in zip(*runs)]
    print(f"{'page':26}{'small ms':>10}{'large ms':>10}{'ratio':>7}")
    for page, few, many in zip(["sign-in and overview", *PAGES], *medians):
        print(f"{page:26}{few:10.0f}{many:10.0f}{many / few:7.1f}")
    return int(medians[1][0] >= 1000)


if __name__ == "__main__":
    sys.exit(main())
