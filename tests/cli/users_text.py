"""Names, messages and logs stay text in CSV files, in --parsable tables and on a terminal."""

import csv
import os
import subprocess

import common
from common import CommandTest
from fake_nexad import FakeNexad

TRACE = "1 0 0 10 1 -1 -1 1 20 -1 1 1 1 1 1 1 -1 -1\n"
ODD = "a\x1b[2J\nb"


class UsersText(CommandTest):
    def on_terminal(self, *arguments):
        """What a terminal receives of both streams."""
        terminal, other_end = os.openpty()
        self.addCleanup(os.close, terminal)
        subprocess.run([common.NEXA, *arguments], cwd=self.folder, env=common.ENVIRONMENT,
                       stdout=other_end, stderr=other_end, timeout=60, check=False)
        os.close(other_end)
        return os.read(terminal, 65536).decode()

    def test_the_name_of_a_workload_is_no_formula_and_stays_on_its_line(self):
        for name, cell, shown in (("=2+3", "'=2+3", "=2+3"), (ODD, "a?[2J?b", "a?[2J?b")):
            self.write(name + ".swf", TRACE)
            run = ("sim", "run", "--workload", name + ".swf", "--platform", "cores:1")
            done = self.nexa(*run, "--csv", name)
            self.assertEqual(done.returncode, 0, done.stderr)
            self.assertRegex(done.stdout, r"^workload +\S+, 1 job\n")
            self.assertIn(shown + "/jobs.csv", done.stdout)
            self.assertIn(f"ok: {shown}, 1 jobs", self.nexa(*run, "--check").stdout)
            with open(self.folder / name / "jobs.csv", encoding="utf-8", newline="") as file:
                self.assertEqual([row["workload_name"] for row in csv.DictReader(file)], [cell])

    def test_errors_show_the_names_of_files_without_control_characters(self):
        self.write(ODD + ".yaml", "nonsense: 1\n")
        for arguments in (("sim", "run", ODD + ".yaml"), ("submit", ODD + ".yaml"), (ODD,),
                          ("sim", "run", ODD + ".absent"), ("result", "compare", ODD, ODD),
                          ("ledger", "verify", ODD)):
            said = self.nexa(*arguments).stderr
            self.assertIn("a?[2J?b", said, arguments)
            self.assertNotIn("\x1b", said, arguments)

    def test_a_terminal_gets_no_escape_sequence_from_a_compared_directory(self):
        for side in "ab":
            (self.folder / side).mkdir()
        self.write("a/x\x1b[2Jy", "1")
        self.assertIn("x?[2Jy: only in A", self.on_terminal("result", "compare", "a", "b"))

    def test_a_log_is_unchanged_in_a_pipe_and_harmless_on_a_terminal(self):
        log = b"\x1b[31mred\x1b]0;title\x07\n"
        nexad = FakeNexad(self.folder / "socket", {"job.log": lambda _: ({"bytes": len(log)}, log)})
        self.addCleanup(nexad.close)
        command = ("job", "log", "17", "--replica", "1", "--socket", "socket")
        self.assertEqual(self.succeeds(*command), log.decode())
        self.assertEqual(self.on_terminal(*command), "red?]0;title?\r\n")


if __name__ == "__main__":
    common.main()
