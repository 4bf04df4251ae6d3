"""tests/phases.sh and tests/run_suite.py, with a real ctest on made-up tests."""

import os
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

import tidy

SKIPPING = """import unittest
class A(unittest.TestCase):
    def test_a(self):
        self.skipTest("no tool")
unittest.main()
"""


class Phases(unittest.TestCase):
    def setUp(self):
        self.root = Path(tempfile.mkdtemp())
        self.addCleanup(shutil.rmtree, self.root)
        (self.root / "tests").symlink_to(tidy.ROOT / "tests")
        (self.root / "skipping.py").write_text(SKIPPING)

    def define(self, tests):
        (self.root / "CTestTestfile.cmake").write_text("".join(
            f'add_test("{name}" {command})\n' for name, command in tests.items()))

    def run_phases(self, script, status, allowed=None):
        """Returns the summary, and the words that were appended to the file `ran`."""
        (self.root / "ran").write_text("")
        (self.root / "allowed").write_text(allowed or "")
        done = subprocess.run(
            ["bash", "-euc", f"source tests/suites.sh\n{script}\nsummarize"], cwd=self.root,
            env={**os.environ, "NEXA_ALLOWED_SKIPS": "" if allowed is None else "allowed"},
            capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, status, done.stdout + done.stderr)
        return done.stdout.split("== summary")[1], sorted((self.root / "ran").read_text().split())

    def test_a_run_goes_on_and_a_repetition_runs_only_what_failed(self):
        self.define({"a+b/1": 'sh -c "echo bad >>ran; test -e fixed"',
                     "a+b/10": 'sh -c "echo good >>ran"'})
        script = "phase one run_tests s --tests-regex a; phase two sh -c 'echo later >>ran'"
        summary, ran = self.run_phases("clear_results; " + script, 1)
        self.assertEqual(ran, ["bad", "good", "later"])
        self.assertRegex(summary, r"1 passed, 1 failed, 0 skipped\n\none .* FAILED\ntwo .* passed")
        self.assertEqual(self.run_phases(script, 1)[1], ["bad"])
        (self.root / "fixed").touch()
        summary, ran = self.run_phases(script, 0)
        self.assertEqual(ran, ["bad"])
        self.assertIn("2 passed, 0 failed, 0 skipped", summary)

    def test_a_repetition_runs_renamed_tests_and_names_old_results(self):
        script = "phase one run_tests s; phase two true"
        self.define({"good": "true", "a": "false", "b": "false"})
        self.run_phases("clear_results; " + script, 1)
        self.define({"good": "true", "a": "true", "renamed": "false"})
        summary, _ = self.run_phases(script, 1)
        self.assertIn("1 passed in an earlier run, and were not repeated\n  FAILED renamed",
                      summary)
        self.assertRegex(summary, "two +not run: passed in an earlier run")

    def test_exit_status_0_is_no_pass_if_the_output_contradicts_it(self):
        self.define({"empty": f'"{sys.executable}" -c "import unittest; unittest.main()"',
                     "truncated": "seq 200000", "exited": 'echo "[ RUN      ] A.b"',
                     "healthy": "echo skipped 0 rows"})
        summary, _ = self.run_phases("clear_results; phase one run_tests s", 1, allowed="")
        self.assertIn("1 passed, 3 failed", summary)
        self.assertNotIn("healthy", summary)

    def test_a_phase_ends_at_its_first_failure_also_in_the_background(self):
        for start in ("phase one steps", "start_phase one steps; join_phase"):
            script = f"steps() {{ false; echo stale >>ran; }}; clear_results; {start}"
            self.assertEqual(self.run_phases(script, 1)[1], [])

    def test_a_skip_fails_unless_the_list_allows_it(self):
        self.define({"t": f'"{sys.executable}" skipping.py --verbose'})
        script = "clear_results; phase one run_tests s"
        self.assertIn("skipped t: test_a: 'no tool'", self.run_phases(script, 0)[0])
        self.run_phases(script, 0, allowed="s t: *: 'no tool'\n")
        for allowed in ("# none\n\n", "other t: *", "s t: *: 'no root'"):
            self.assertIn("not allowed: s t: test_a: 'no tool'",
                          self.run_phases(script, 1, allowed)[0])

    def test_a_program_that_skips_all_of_its_classes_is_a_skip(self):
        (self.root / "skipping.py").write_text(SKIPPING.replace(
            "    def test_a", "    @classmethod\n    def setUpClass(cls):\n"
            "        raise unittest.SkipTest('no plugin')\n    def test_a"))
        self.define({"t": f'"{sys.executable}" skipping.py --verbose'})
        script = "clear_results; phase one run_tests s"
        self.assertIn("0 passed, 0 failed, 1 skipped",
                      self.run_phases(script, 0, allowed="s t: *: 'no plugin'\n")[0])
        self.assertIn("not allowed: s t: setUpClass: 'no plugin'",
                      self.run_phases(script, 1, allowed="")[0])

    def test_a_skip_that_is_only_counted_fails_too(self):
        self.define({"t": f'"{sys.executable}" skipping.py'})
        summary, _ = self.run_phases("clear_results; phase one run_tests s", 1, allowed="")
        self.assertIn("not allowed: s t: no reason given", summary)

    def test_a_missing_program_and_an_empty_suite_fail(self):
        script = "clear_results; phase one run_tests s"
        self.define({"t": "./absent"})
        self.assertIn("0 passed, 1 failed", self.run_phases(script, 1)[0])
        self.define({})
        self.run_phases(script, 1)


if __name__ == "__main__":
    unittest.main()
