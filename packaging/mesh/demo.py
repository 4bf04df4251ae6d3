#!/usr/bin/env python3
"""Starts nexad and five agents on loopback. One of them lies, and is caught.

usage: demo.py [BUILD]
"""

import json
import os
import re
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable
from contextlib import ExitStack
from pathlib import Path

SOURCES = Path(__file__).resolve().parents[2]
HONEST, LIAR = ["desk-1", "desk-2", "desk-3", "desk-4"], "liar"
JOB = """\
name: primes
script: seq $((NEXA_ARRAY_INDEX * 1000 + 2)) 99999 | factor | grep -vc ' .* ' > primes.txt; sleep 2
outputs: [primes.txt]
resources: {memory: 64 MiB, disk: 16 MiB}
time_limit: 1m
array: 1-6
offsite: true
"""


class DemoError(Exception):
    pass


def wait_for(what: str, condition: Callable[[], object]) -> None:
    end = time.monotonic() + 300
    while not condition():
        if time.monotonic() > end:
            raise DemoError(f"timed out waiting for {what}")
        time.sleep(0.2)


class Demo:
    def __init__(self, folder: Path, build: Path, stack: ExitStack) -> None:
        self.folder, self.programs, self.stack = folder, build / "cli", stack
        self.environment = {name: value for name, value in os.environ.items()
                            if not name.startswith("NEXA")}
        self.url = ""

    def start(self, log: str, program: str, *words: str) -> None:
        with (self.folder / log).open("w") as file:
            process = subprocess.Popen([str(self.programs / program), *words], cwd=self.folder,
                                       env=self.environment, stdout=file, stderr=file)
        self.stack.callback(process.wait)
        self.stack.callback(process.terminate)

    def nexa(self, *words: str) -> str:
        done = subprocess.run([str(self.programs / "nexa"), *words], cwd=self.folder, text=True,
                              env=self.environment, capture_output=True, check=False)
        if done.returncode != 0:
            raise DemoError(f"nexa {' '.join(words)}: {done.stdout}{done.stderr}")
        return done.stdout

    def show(self, command: str) -> None:
        print(f"$ nexa {command}\n{self.nexa(*command.split())}", flush=True)

    def token(self, user: str, scope: str) -> str:
        return self.nexa("token", "create", "--user", user, "--scope", scope,
                         "--socket", "socket").strip()

    def states(self) -> dict[str, str]:
        nodes = json.loads(self.nexa("node", "list", "--json"))["nodes"]
        return {node["name"]: node["state"] for node in nodes}

    def start_mesh(self) -> None:
        self.start("nexad.log", "nexad", "--cluster", str(SOURCES / "configs/mesh.yaml"),
                   "--state", "state", "--socket", "socket", "--listen", "127.0.0.1:0", "--tls")
        wait_for("nexad", (self.folder / "socket").exists)
        self.url = re.findall(r"listening on (\S+),", (self.folder / "nexad.log").read_text())[0]
        for name in [*HONEST, LIAR]:
            print(self.nexa("agent", "join", self.url, "--token", self.token(name, "node"),
                            "--state", name, "--name", name, "--tier", "cpu", "--cores", "1",
                            "--memory", "256M").splitlines()[0], flush=True)
            self.start(f"{name}.log", "nexa", "agent", "run", "--state", name,
                       *(["--misbehave", "lies"] if name == LIAR else []))
        self.environment |= {"NEXA_SERVER": self.url, "NEXA_TOKEN": self.token("user", "submit")}
        wait_for("the agents", lambda: set(self.states().values()) == {"up"})

    def run_jobs(self) -> None:
        (self.folder / "job.yaml").write_text(JOB)
        self.show("submit job.yaml --wait")
        for job in json.loads(self.nexa("queue", "--all", "--json"))["jobs"]:
            verdict = json.loads(self.nexa("job", "verdict", str(job["job"]), "--json"))
            if any(replica["node"] == LIAR for replica in verdict["replicas"]):
                self.show(f"job verdict {job['job']}")
                return
        raise DemoError("the liar has run no replica")

    def run(self) -> None:
        print("1. Five contributors join over HTTPS\n", flush=True)
        self.start_mesh()
        print(f"\n2. Each job runs on two agents. '{LIAR}' changes its results\n", flush=True)
        self.run_jobs()
        print("3. The liar is quarantined, and the others have earned\n", flush=True)
        wait_for("the quarantine", lambda: self.states()[LIAR] != "up")
        self.show("node list")
        self.show(f"agent status --state {HONEST[0]}")


def main() -> None:
    build = Path(sys.argv[1] if len(sys.argv) > 1 else SOURCES / "build/release").resolve()
    with tempfile.TemporaryDirectory(prefix="nexa-mesh-") as folder, ExitStack() as stack:
        Demo(Path(folder), build, stack).run()


if __name__ == "__main__":
    try:
        main()
    except DemoError as error:
        sys.exit(f"mesh-demo: {error}")
