#!/usr/bin/env python3
"""What users of one daemon can see and do of each other. Needs root, to be several users."""

import json
import os
import subprocess
import unittest

import common
import daemon_lab
import nexad_hostile

ALICE, BOB = 61001, 61002  # users that no account belongs to

JOB = "name: sample\ntime_limit: 30s\nscript: 'echo secret > out.txt'\noutputs: [out.txt]\n"


@unittest.skipUnless(os.geteuid() == 0, "only root can run commands as several users")
class Users(daemon_lab.DaemonTest):
    def setUp(self):
        super().setUp()
        os.chmod(self.folder, 0o755)
        self.start_daemon()
        job = self.write("job.yaml", JOB)
        os.chmod(job, 0o644)

    def as_user(self, user, *words):
        home = self.folder / f"home-{user}"
        home.mkdir(exist_ok=True)
        os.chown(home, user, user)
        environment = {**common.ENVIRONMENT, "HOME": str(home), "XDG_RUNTIME_DIR": str(home)}
        return subprocess.run([self.command_for_all(), *map(str, words), "--socket", self.socket],
                              cwd="/", env=environment, capture_output=True, text=True,
                              timeout=120, check=False, user=user, group=user, extra_groups=[])

    def connect(self, user):
        connection = nexad_hostile.Connection(self.socket, user)
        self.addCleanup(connection.close)
        return connection

    def succeeds_as(self, user, *words):
        done = self.as_user(user, *words)
        self.assertEqual(done.returncode, 0, done.stderr)
        return done.stdout

    def refused_as(self, user, code, says, *words):
        done = self.as_user(user, *words)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        self.assertIn(says, done.stderr)

    def test_jobs_of_others_are_as_if_they_were_not_there(self):
        job = int(self.succeeds_as(ALICE, "submit", self.folder / "job.yaml", "--parsable"))
        self.wait_for([job])
        nothing = f"job {job} not found"
        for words in (["job", "show"], ["job", "verdict"], ["job", "result"], ["job", "log"],
                      ["job", "result", "--archive", "/tmp/none.tar"], ["explain"], ["cancel"],
                      ["dispute", "open"]):
            done = self.as_user(BOB, *words, job)
            self.assertNotEqual(done.returncode, 0, words)
            self.assertIn(nothing, done.stderr, words)
        for call, members in (("job.wait", {"job": [job]}),
                              ("job.file", {"job": job, "name": "out.txt"}),
                              ("job.log", {"job": job, "replica": 1, "stream": "stdout"}),
                              ("job.archive", {"job": job})):
            error = self.connect(BOB).call(call, members)["error"]
            self.assertEqual((error["code"], error["message"]), ("not_found", nothing), call)
        listed = json.loads(self.succeeds_as(BOB, "queue", "--all", "--json"))
        self.assertEqual(listed["jobs"], [])
        listed = json.loads(self.succeeds_as(ALICE, "queue", "--all", "--json"))
        self.assertEqual([row["job"] for row in listed["jobs"]], [job])
        self.assertEqual(listed["jobs"][0]["user"], f"uid{ALICE}")
        verdict = json.loads(self.succeeds_as(ALICE, "job", "verdict", job, "--json"))
        self.assertEqual(verdict["outcome"], "accepted")

    def test_a_job_cannot_come_after_one_of_somebody_else(self):
        jobs = []
        for script in ("echo secret > out.txt", "exit 3", "sleep 600"):
            path = self.write("other.yaml", JOB.replace("echo secret > out.txt", script))
            os.chmod(path, 0o644)
            jobs.append(int(self.succeeds_as(ALICE, "submit", path, "--parsable")))
            if len(jobs) < 3:
                self.wait_for(jobs)
        nobodys = jobs[-1] + 1000
        answers = set()
        for job in [*jobs, nobodys]:
            path = self.write("probe.yaml", JOB + f"after: [{job}]\n")
            os.chmod(path, 0o644)
            for words in ([], ["--dry-run"]):
                done = self.as_user(BOB, "submit", path, *words)
                said = done.stdout + done.stderr
                for place in ("job {}", "[{}]"):
                    said = said.replace(place.format(job), place.format("N"))
                answers.add((len(words), done.returncode, said))
        self.assertEqual(len(answers), 2, answers)
        self.assertNotIn(0, {code for dry, code, _ in answers if not dry})

    def test_who_knows_a_digest_has_not_got_the_file(self):
        secret = self.write("secret.txt", "only alice's\n")
        os.chown(secret, ALICE, ALICE)
        os.chmod(secret, 0o600)
        path = self.write("reader.yaml", JOB.replace("echo secret", "cat /input/s") +
                          f"inputs: [{{name: s, from: '{secret}'}}]\n")
        os.chmod(path, 0o644)
        job = int(self.succeeds_as(ALICE, "submit", path, "--parsable"))
        again = {"description": self.connect(ALICE).call("job.show", {"job": job})["result"][
            "description"]}
        for _ in range(2):
            error = self.connect(BOB).call("job.submit", again)["error"]
            self.assertEqual(error["code"], "not_found")
            self.assertIn("has not been uploaded", error["message"])
            self.assertIn("result", self.connect(ALICE).call("job.submit", again))
            # A daemon that starts again still knows whose it is.
            self.stop_daemon()
            self.start_daemon()
        self.assertIn("result", self.connect(BOB).put(secret.read_bytes()))
        self.assertIn("result", self.connect(BOB).call("job.submit", again))

    def test_only_administrators_drain_nodes_and_grant_credits(self):
        self.refused_as(BOB, 4, "requires administrator", "node", "drain", "cpu-1")
        self.refused_as(BOB, 4, "requires administrator", "credit", "grant", f"uid{BOB}", "5")
        self.succeeds("credit", "grant", f"uid{BOB}", "5")
        self.refused_as(BOB, 4, "is not yours", "credit", "balance", "--account",
                        f"user:uid{ALICE}")

    def test_a_new_user_sees_the_credits_that_it_will_get(self):
        self.assertIn("welcome       10000.000000, added at first use\n",
                      self.succeeds_as(BOB, "credit", "balance"))
        self.succeeds("credit", "grant", f"uid{BOB}", "5")
        self.assertNotIn("welcome", self.succeeds_as(BOB, "credit", "balance"))

    def test_credits_are_ones_own_to_give(self):
        self.succeeds("credit", "grant", f"uid{BOB}", "5")
        self.succeeds_as(BOB, "credit", "transfer", f"uid{ALICE}", "7")
        balance = json.loads(self.succeeds_as(ALICE, "credit", "balance", "--json"))
        self.assertEqual(balance["available"], "10007.000000")

    def test_the_state_is_closed_to_others(self):
        for path in (self.state, self.state / "facts.jsonl", self.state / "keys"):
            done = subprocess.run(["ls", path], user=BOB, group=BOB, extra_groups=[],
                                  capture_output=True, check=False)
            self.assertNotEqual(done.returncode, 0, path)

    def test_no_file_is_read_that_the_caller_could_not_read(self):
        secret = self.write("secret.txt", "only root's\n")
        os.chmod(secret, 0o600)
        job = self.write("thief.yaml", f"name: thief\ntime_limit: 30s\ncommand: [cat, /input/s]\n"
                                       f"inputs: [{{name: s, from: '{secret}'}}]\noutputs: []\n")
        os.chmod(job, 0o644)
        done = self.as_user(BOB, "submit", job)
        self.assertEqual(done.returncode, 2, done.stdout + done.stderr)
        self.assertIn("Permission denied", done.stderr)


if __name__ == "__main__":
    unittest.main()
