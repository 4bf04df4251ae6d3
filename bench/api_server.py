"""A nexad with the HTTP API, for benchmarks."""

import re
import subprocess
import time
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path

SOURCES = Path(__file__).resolve().parents[1]
CLUSTER = "nexapod.local/mesh"


@dataclass
class ApiServer:
    programs: Path
    folder: Path
    pid: int
    port: int

    def nexa(self, *words: str) -> str:
        return subprocess.run([self.programs / "nexa", *words, "--socket", self.folder / "socket"],
                              check=True, capture_output=True, text=True).stdout.strip()

    def token(self, user: str, scope: str) -> str:
        return self.nexa("token", "create", "--user", user, "--scope", scope)

    def processes(self) -> list[Path]:
        """nexad and its HTTP front in /proc."""
        children = Path(f"/proc/{self.pid}/task/{self.pid}/children").read_text().split()
        paths = [Path("/proc", pid) for pid in children]
        return [Path(f"/proc/{self.pid}"),
                *(path for path in paths if b"--http-front" in (path / "cmdline").read_bytes())]

    def resident_mib(self) -> float:
        return sum(int(re.findall(r"VmRSS:\s*(\d+)", (path / "status").read_text())[0])
                   for path in self.processes()) / 1024

    def cpu_seconds(self) -> float:
        return sum(int(ticks) for path in self.processes()
                   for ticks in (path / "stat").read_text().split()[13:15]) / 100


@contextmanager
def api_server(build: str, folder: Path, cluster: str, *options: str) -> Iterator[ApiServer]:
    """`cluster` is a file in configs/, or an absolute path."""
    programs, log = Path(build).resolve() / "cli", folder / "nexad.log"
    with log.open("w") as file, subprocess.Popen(
            [programs / "nexad", "--cluster", SOURCES / "configs" / cluster, "--state", "state",
             "--socket", "socket", "--listen", "127.0.0.1:0", "--tls", *options],
            cwd=folder, stderr=file) as nexad:
        try:
            while not (folder / "socket").exists() and nexad.poll() is None:
                time.sleep(0.05)
            port = re.findall(r"listening on https://[\d.]+:(\d+)", log.read_text())[0]
            yield ApiServer(programs, folder, nexad.pid, int(port))
        finally:
            nexad.terminate()
