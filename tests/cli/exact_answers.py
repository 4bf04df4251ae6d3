"""Tables of tasks, times in JSON and transfers of credits say and do exactly what is meant."""

import csv
import getpass

import common
from api_lab import JOB, ApiTest

VALUES = ["+", "-", "-O2", "+5 dB", "@list", "a,\"b\"", "two\nlines", "a\tb", "'quoted'"]
FORMULAS = ["=1+1", "@SUM(A1)", "-2+cmd|' /C calc'!A0"]


def column(path, name):
    with path.open(newline="", encoding="utf-8") as file:
        return [row[name] for row in csv.DictReader(file)]


class TaskTables(ApiTest):
    def array(self, values):
        self.alice = self.client("alice")
        self.alice.submit({**JOB, "array": {"values": {"x": values}}})
        self.alice.wait_array(1)

    def test_values_are_exact_and_only_downloads_guard_formulas(self):
        self.array(VALUES + FORMULAS)
        (gather,) = self.alice.submit({**JOB, "script": "cp /input/each/tasks.csv out.txt",
                                       "inputs": [{"from": "job://1_all", "name": "each"}]})
        self.alice.wait(gather)
        self.assertEqual(column(self.alice.download(gather, self.folder / "seen")[0], "x"),
                         VALUES + FORMULAS)
        self.succeeds("job", "result", "1_all", "--output", self.folder / "command")
        for part in ("1_6", "1_all"):
            self.alice.download_array(part, self.folder / "python")
        for directory in ("command", "python"):
            self.assertEqual(column(self.folder / directory / "tasks.csv", "x"),
                             VALUES + ["'" + formula for formula in FORMULAS])

    def test_a_purged_result_is_listed_as_purged(self):
        self.array(["a", "b"])
        self.succeeds("job", "purge", 2)
        done = self.nexa("job", "result", "1_all", "--output", self.folder / "command")
        self.assertEqual(done.returncode, 1, done.stderr)
        self.assertIn("1 accepted, 1 purged", done.stdout)
        self.assertIsNone(self.alice.download_array(1, self.folder / "python")[1])
        for directory in (self.folder / "command", self.folder / "python"):
            self.assertEqual(column(directory / "tasks.csv", "state"), ["accepted", "purged"])
            self.assertEqual(sorted(path.name for path in directory.iterdir()), ["0", "tasks.csv"])


class Times(ApiTest):
    def test_durations_are_seconds_and_dates_are_text(self):
        total = self.document("check", "--report", "--socket", self.socket)["total"]
        self.assertEqual((total["confirmed_core_s"], total["replica_core_s"]), (0, 0))
        alice = self.client("alice")
        alice.wait(alice.submit(JOB)[0])
        self.assertRegex(self.document("job", "show", 1)["submitted"], r"^2\d{3}-")
        for command in ("show", "verdict"):
            self.assertNotRegex(self.succeeds("job", command, 1, "--json"), r'"1970-|_us": \d')


class Recipients(ApiTest):
    def test_a_transfer_to_an_unknown_name_is_refused(self):
        alice = self.token("alice", "submit")
        for name in ("alcie", "user:alcie", "org:alice"):
            done = self.nexa("credit", "transfer", name, 5)
            self.assertNotEqual(done.returncode, 0)
            self.assertIn("no user or account is named", done.stderr)
            self.refuses(404, "no user or account is named", "POST", "/credits/transfers", alice,
                         {"to": name, "amount": "5"})
        self.assertNotIn("credit_moved", [word for word, _ in self.facts()])

    def test_a_token_a_unix_account_or_a_grant_makes_a_recipient(self):
        alice = self.token("alice", "submit")
        self.assertIn("opened an account for 'carol'",
                      self.nexa("credit", "grant", "carol", 1).stderr)
        self.assertEqual(self.nexa("credit", "grant", "carol", 1).stderr, "")
        for name in ("alice", "nobody", "carol"):
            self.succeeds("credit", "transfer", name, 5)
        self.http("POST", "/credits/transfers", alice, {"to": getpass.getuser(), "amount": "5"})
        self.assertEqual([word for word, _ in self.facts()].count("credit_moved"), 4)


if __name__ == "__main__":
    common.main()
