"""Tests in which an ordinary user submits scripts with sbatch, under nexapod's default rules."""

import json
import os
import time

from nexapod_lab import UserTest
from slurm_lab import NOBODY, OPEN_STATES


class ScriptTest(UserTest):
    def own(self, name, text, mode=0o644):
        path = self.home / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)
        path.chmod(mode)
        for part in (path, *path.parents[:len(path.relative_to(self.home).parts) - 1]):
            os.chown(part, NOBODY, NOBODY)
        return path

    def call_sbatch(self, script, *options):
        path = self.write(f"job{time.monotonic_ns()}.sh", "#!/bin/bash\n" + script + "\n")
        return self.lab.call("env", f"--chdir={self.home}", f"HOME={self.home}",
                             f"NEXA_SOCKET={self.client}", "sbatch", "--parsable", *options,
                             str(path), user=NOBODY)

    def sbatch(self, script, *options):
        done = self.call_sbatch(script, *options)
        self.assertEqual(done.returncode, 0, done.stderr)
        return int(done.stdout)

    def finish(self, job, seconds=120):
        """The state in which a job ends."""
        end = time.monotonic() + seconds
        while True:
            states = self.slurm("squeue", "-h", "--states=all", "-o%T", f"--job={job}").split()
            if not OPEN_STATES & set(states):
                return states[0]
            if time.monotonic() > end:
                self.fail(f"{self.slurm('squeue')}\n{self.output_of(job)}\n{self.daemon_log()}")
            time.sleep(0.2)

    def until(self, condition, seconds=60):
        end = time.monotonic() + seconds
        while not condition():
            self.assertLess(time.monotonic(), end, self.slurm("squeue") + self.daemon_log())
            time.sleep(0.1)

    def output_of(self, job):
        path = self.home / f"slurm-{job}.out"
        return path.read_text(errors="replace") if path.exists() else ""

    def verified(self, script, *options, state="COMPLETED"):
        """The output of a script that is submitted with two replicas."""
        job = self.sbatch(script, "--nexa-redundancy=2", *options)
        self.assertEqual(self.finish(job), state, self.output_of(job))
        return self.output_of(job)

    def node(self, name):
        return json.loads(self.lab.succeeds("--json", "node", "show", name))

    def change_cluster(self, **sections):
        self.lab.change_cluster(self.lab.read_cluster() | sections)
