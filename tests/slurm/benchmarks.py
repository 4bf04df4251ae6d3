"""The benchmarks of bench/slurm that compile a submitter still run. Times are not checked."""

import subprocess
import sys
import unittest

import slurm_lab
from slurm_lab import BUILD, PLUGINS, SOURCES


@unittest.skipUnless((PLUGINS / "sched_nexapod.so").exists(), "slurmctld's plugins are not built")
class QuickRuns(unittest.TestCase):
    def output_of(self, script):
        done = subprocess.run([sys.executable, "-B", SOURCES / "bench/slurm" / script, BUILD,
                               "--quick"], capture_output=True, text=True)
        self.assertEqual(done.returncode, 0, done.stderr)
        return done.stdout

    def test_each_completion_is_timed(self):
        self.assertRegex(self.output_of("completions.py"), r"^100 completions: median \d+ µs")

    def test_native_replicas_and_polling(self):
        self.assertIn("polling, 500 queued jobs", self.output_of("native.py"))

    def test_plugin_overhead(self):
        self.assertRegex(self.output_of("plugins.py"), r"hold its job lock for \d+ µs")

    def test_scheduler(self):
        self.assertRegex(self.output_of("scheduler.py"), r"placed per second \| [1-9]")


if __name__ == "__main__":
    slurm_lab.main()
