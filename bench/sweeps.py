#!/usr/bin/env python3
"""Measures large arrays, and what an empty replica costs an agent.

usage: sweeps.py BUILD [--quick]
"""

# mypy: allow-untyped-calls

import contextlib
import ctypes
import json
import multiprocessing
import os
import re
import resource
import statistics
import subprocess
import tempfile
import time
from pathlib import Path

import measure
from api_server import ApiServer, api_server
from jobs import BWRAP

JOB = {"name": "empty", "command": ["true"], "outputs": [], "time_limit": "1m", "offsite": True,
       "resources": {"memory": "64 MiB", "disk": "1 MiB"}}
STEPS = ("submit", "list", "cancel")


def join(server: ApiServer, name: str) -> list[str]:
    """Returns the command that runs the agent."""
    nexa, state = str(server.programs / "nexa"), str(server.folder / name)
    subprocess.run([nexa, "agent", "join", f"https://127.0.0.1:{server.port}", "--name", name,
                    "--token", server.token(name, "node"), "--state", state, "--cores", "1",
                    "--tier", "cpu"], check=True, capture_output=True)
    return [nexa, "agent", "run", "--quiet", "--state", state]


def job_file(server: ApiServer, array: object) -> str:
    account = json.loads(server.nexa("credit", "balance", "--json"))["account"]
    server.nexa("credit", "grant", account, "1000000")
    path = server.folder / "job.json"
    path.write_text(json.dumps({**JOB, "array": array}))
    return str(path)


def array_figures(build: str, tasks: int) -> dict[str, float]:
    """Seconds of each step, and nexad's peak memory. The agents are offline, so nothing runs."""
    with tempfile.TemporaryDirectory(dir=Path(build, "bench")) as folder, \
            api_server(build, Path(folder).resolve(), "mesh.yaml") as server:
        for name in ("one", "two"):
            join(server, name)
        rows = "".join(f"sample-{row},{row / 7:.4f}\n" for row in range(tasks))
        (server.folder / "table.csv").write_text("sample,dose\n" + rows)
        commands = (("submit", job_file(server, {"csv": "table.csv"})), ("queue", "1_all"),
                    ("cancel", "1_all"))
        figures = {}
        for step, words in zip(STEPS, commands):
            start = time.perf_counter()
            printed = server.nexa(*words)
            figures[step] = time.perf_counter() - start
        if f"{tasks} tasks cancelled" not in printed.replace(",", ""):
            raise measure.Failure(printed)
        server.nexa("node", "list")  # after the snapshot that these events may cause
        status = Path(f"/proc/{server.pid}/status").read_text()
        return {**figures, "mib": int(re.findall(r"VmHWM:\s*(\d+)", status)[0]) / 1024}


def bare_cpu(count: int) -> float:
    """Processor seconds of `bwrap true`, with the processes that it does not wait for."""
    set_child_subreaper = 36
    ctypes.CDLL(None).prctl(set_child_subreaper, 1, 0, 0, 0)
    for _ in range(count):
        subprocess.run(BWRAP, check=True)
    with contextlib.suppress(ChildProcessError):
        while True:
            os.wait()
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return (usage.ru_utime + usage.ru_stime) / count


def cpu_with_children(pid: int) -> float:
    fields = Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()
    return sum(map(int, fields[11:15])) / 100


def agent_figures(build: str, jobs: int, rounds: int) -> tuple[float, float]:
    """Processor seconds of a replica on an agent, with all its processes, and of `bwrap true`."""
    with tempfile.TemporaryDirectory(dir=Path(build, "bench")) as folder, \
            api_server(build, Path(folder).resolve(), "mesh.yaml") as server:
        agents = [subprocess.Popen(join(server, name)) for name in ("one", "two")]
        try:
            server.nexa("submit", job_file(server, "1-10"), "--wait")
            replica, bare = [], []
            for _ in range(rounds):
                file = job_file(server, f"1-{jobs}")
                before = sum(cpu_with_children(agent.pid) for agent in agents)
                server.nexa("submit", file, "--wait")
                used = sum(cpu_with_children(agent.pid) for agent in agents) - before
                replica.append(used / (2 * jobs))
                with multiprocessing.Pool(1) as pool:
                    bare.append(pool.apply(bare_cpu, [jobs]))
        finally:
            for agent in agents:
                agent.terminate()
                agent.wait()
    return statistics.median(replica), statistics.median(bare)


def main() -> None:
    arguments = measure.parser(__doc__).parse_args()
    facts = measure.machine(measure.nexa_of(arguments.build))
    small, jobs, rounds = (100, 10, 1) if arguments.quick else (10_000, 200, 3)
    runs = [[array_figures(arguments.build, tasks) for tasks in (small, 10 * small)]
            for _ in range(rounds)]
    few, many = ({name: statistics.median(run[size][name] for run in runs)
                  for name in (*STEPS, "mib")} for size in (0, 1))
    rows = [[step, measure.seconds(few[step]), measure.seconds(many[step]),
             f"{many[step] / few[step]:.1f}x"] for step in STEPS]
    rows.append(["nexad's peak memory", f"{few['mib']:.0f} MiB", f"{many['mib']:.0f} MiB", ""])
    table = measure.table(["array", f"{small:,} tasks", f"{10 * small:,} tasks", "ratio"], rows)
    replica, bare = agent_figures(arguments.build, jobs, rounds)
    text = (f"{table}\n\nAn empty replica costs an agent {replica * 1e3:.1f} ms of processor time, "
            f"{replica / bare:.1f} times the {bare * 1e3:.1f} ms of `bwrap true`.")
    measure.publish("sweeps", f"{text}\n\n{measure.machine_line(facts)}", arguments.quick)


if __name__ == "__main__":
    measure.run_main(main)
