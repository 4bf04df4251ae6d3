"""A result is called verified only as far as it was compared: every surface, for each level."""

import hashlib
import io
import json
import re
import tarfile
import unittest

from api_lab import JOB, ApiTest, nexapod, wait_until

NODES = """\
name: test.example/main
welcome: 100000
credits: {dispute_window: 1h, bond: 1}
nodes:
  - {name: "hpc-[1-2]", tier: hpc, owner: centre, cores: 1, memory: 1 GiB, stake: 100}
  - {name: "cpu-[1-2]", tier: cpu, owner: "lab-[1-2]", cores: 1, memory: 1 GiB, stake: 10}
"""
CLAIM = re.compile(r"(?<!not )\bverified\b", re.IGNORECASE)
# The words of each level, and its property in a signed verdict.
LEVELS = {"compared": ("verified: ", "COMPARED_WITH_1"),
          "node_record": ("accepted on the node's record", "NODE_RECORD"),
          "unverified": ("unverified", "UNVERIFIED")}


class AssuranceTest(ApiTest):
    options = []

    def setUp(self):
        super().setUp()
        self.api = nexapod.Client(self.url, self.admin_token())

    def decided(self, *words, **changes):
        return self.submit(json.dumps({**JOB, **changes}), "--wait", *words)

    def printed(self, *words, status=0):
        done = self.nexa(*words)
        self.assertEqual(done.returncode, status, done.stdout + done.stderr)
        return done.stdout + done.stderr

    def follow(self):
        events = self.api.events()
        self.addCleanup(events.close)
        self.assertEqual(next(events).type, "ready")
        return (event.data for event in events if event.type == "job")

    def archive(self, job):
        """The arguments that check the job's archive, and its README."""
        self.succeeds("job", "result", job, "--archive", "a.tar")
        with tarfile.open(self.folder / "a.tar") as archive:
            for name in ("nodes.vkeys", "coordinator.vkey", "README"):
                self.write(name, archive.extractfile(f"{job}.evidence/{name}").read())
        return (("attest", "verify", "--archive", "a.tar", "--key", "nodes.vkeys", "--verifier",
                 "coordinator.vkey"), (self.folder / "README").read_text())


class Levels(AssuranceTest):
    cluster = NODES + """\
validation: {policy: adaptive, target_nresults: 1, trusted_tier: hpc, newcomer_results: 1,
             established_quantile: 0, audit_numerator: 0, p_min: 0.000001, p_trusted: 0,
             p_trusted_newcomers: 0}
"""

    def setUp(self):
        super().setUp()
        self.decided()  # establishes both nodes

    def check_surfaces(self, level, *flags, **changes):
        file = self.write("job.json", json.dumps({**JOB, **changes}))
        events = self.follow()
        [ended] = self.document("submit", file, "--wait", *flags)["ended"]
        job = ended["job"]
        verify, readme = self.archive(job)
        words, claim = LEVELS[level]
        status = 0 if level == "compared" else 3
        verified = self.printed(*verify, status=status)
        for text in [readme, verified] + [self.printed(*command) for command in (
                ("run", file, "--socket", self.socket, *flags), ("submit", file, "--wait", *flags),
                ("job", "show", job), ("job", "verdict", job), ("job", "result", job),
                ("job", "result", job, "--replica", 1), ("job", "result", job, "--output", "o"),
                ("job", "result", job, "--archive", "b.tar"))]:
            self.assertIn(words, text)
            self.assertEqual(bool(CLAIM.search(text)), level == "compared", text)
            self.assertEqual("--compare" in text, level == "node_record", text)
        self.assertRegex(self.printed("queue", "--all"), rf"(?m)^{job} .* {level} ")

        result = self.api.request("GET", f"/jobs/{job}/result")
        checked = json.loads(self.printed(*verify, "--json", status=status))
        fetched = self.document("job", "result", job, "--output", "p")
        for document in (result, *result["files"], checked, fetched):
            self.assertIs(document["verified"], level == "compared", document)
        self.assertIs(checked["checks_passed"], True)
        self.assertIn(f"NEXA_ASSURANCE_{claim}", checked["verdict"]["properties"])
        self.assertEqual(self.api.assurance(job).verified, level == "compared")
        documents = [ended, result, checked, fetched, self.api.wait(job),
                     next(one for one in events if one["job"] == job and "assurance" in one)]
        self.restart_daemon()
        documents += [self.api.job(job), self.document("job", "verdict", job),
                      next(row for row in self.api.jobs(all=True) if row["job"] == job)]
        for document in documents:
            found = document["assurance"]
            self.assertEqual((found["level"], found["compared_with"]),
                             (level, int(level == "compared")), document)

    def test_a_compared_result_is_verified(self):
        self.check_surfaces("compared", redundancy={"policy": "fixed"})

    def test_the_result_of_one_node_is_not_verified(self):
        self.check_surfaces("node_record")

    def test_replicas_whose_outputs_are_all_excluded_verify_nothing(self):
        self.check_surfaces("unverified", redundancy={"policy": "fixed"},
                            outputs=[{"path": "out.txt", "compare": False}])

    def test_a_given_file_that_was_excluded_is_not_verified(self):
        job = self.decided("--compare", script="echo 1 > out.txt; head -c9 /dev/urandom > own",
                           outputs=["out.txt", {"path": "own", "compare": False}])
        self.succeeds("job", "result", job, "--output", "result")
        words = self.archive(job)[0]
        self.succeeds(*words, "--artifact", "result/out.txt")
        done = self.nexa(*words, "--artifact", "result/own", "--json")
        self.assertEqual((done.returncode, json.loads(done.stdout)["conclusion"]),
                         (3, "unverified"))

    def test_a_comparison_can_be_demanded(self):
        self.check_surfaces("compared", "--compare")

    def test_a_job_without_outputs_is_verified_only_in_its_exit_status(self):
        job = self.decided("--compare", outputs=[])
        self.assertEqual(self.api.assurance(job), ("compared", 1, True, False))
        for words in (("job", "verdict", job), self.archive(job)[0]):
            self.assertRegex(self.printed(*words), "(?s)only the exit status")
            self.assertIn("verified in part", self.printed(*words))

    def test_the_archive_of_more_files_than_an_attestation_lists_is_checked(self):
        job = self.decided("--compare", script="mkdir d; cd d; seq 10001 | xargs touch; ln -s 1 a",
                           outputs=["d"], resources={"files": 20000})
        verify = list(self.archive(job)[0])
        self.assertIn("verified: 2 nodes", self.printed(*verify))
        with tarfile.open(self.folder / "a.tar") as archive:
            archive.extractall(self.folder / "changed")
        self.write("changed/d/7", "7")
        self.write("changed/d/more", "")
        self.succeeds("attest", "archive", "changed", "--out", "c.tar")
        verify[3] = "c.tar"
        done = self.nexa(*verify)
        self.assertEqual(done.returncode, 1)
        self.assertRegex(done.stdout, "(?s)'d/7' does not match.*'d/more' is not in the attested")

    def test_each_change_of_an_archive_is_refused_also_without_its_signature(self):
        job = self.decided("--compare")
        verify = [*self.archive(job)[0]]
        verify[3] = "changed.tar"
        with tarfile.open(self.folder / "a.tar") as archive:
            members = {one.name: archive.extractfile(one).read() for one in archive}
        self.assertGreater(len(members), 9)

        def status_of(files):
            with tarfile.open(self.folder / "changed.tar", "w") as archive:
                for name, data in files.items():
                    info = tarfile.TarInfo(name)
                    info.size = len(data)
                    archive.addfile(info, io.BytesIO(data))
            return self.nexa(*verify).returncode

        def listed_again(files):
            return {**files, "SHA256SUMS": "".join(
                f"{hashlib.sha256(data).hexdigest()}  {name}\n"
                for name, data in sorted(files.items()) if name != "SHA256SUMS").encode()}

        self.assertEqual(status_of(listed_again(members)), 0)
        changes = {f"add {name}": {**members, name: b"{}"} for name in (
            "extra", f"{job}.evidence/extra", f"{job}.evidence/receipts/9999.json",
            f"{job}.evidence/environment.json", "9999.evidence/README")}
        for name, data in members.items():
            changes[f"remove {name}"] = {key: one for key, one in members.items() if key != name}
            at = re.search(b"[a-f1]", data[len(data) // 8:]).start() + len(data) // 8
            changes[f"flip {name}"] = {
                **members, name: data[:at] + bytes([data[at] ^ 0x20]) + data[at + 1:]}
        for change, files in changes.items():
            with self.subTest(change):
                self.assertIn(status_of(files), (1, 2))
                if not change.endswith("SHA256SUMS"):
                    self.assertIn(status_of(listed_again(files)), (1, 2))

    def test_a_result_from_an_uncompared_input_says_so(self):
        job = first = self.decided()
        for _ in range(2):
            job = self.decided("--compare", after=[job], inputs=[f"job://{job}/out.txt"])
            self.assertIn(f"job {first} that was not compared", self.printed("job", "result", job))

    def test_a_later_comparison_verifies_a_result(self):
        job = self.decided()
        self.assertEqual(self.api.assurance(job).level, "node_record")
        self.succeeds("dispute", "open", job)
        wait_until(lambda: self.api.assurance(job).verified)
        self.assertEqual(self.api.assurance(job), ("compared", 1, False, False))
        self.assertIn("verified: 2 nodes", self.printed(*self.archive(job)[0]))


class Quorum(AssuranceTest):
    cluster = NODES + "validation: {policy: fixed, min_quorum: 3, distinct: [machine]}\n"

    def test_demanding_a_comparison_lowers_no_quorum(self):
        for wish, quorum in (({}, 3), ({"min_quorum": 4}, 4),
                             ({"policy": "adaptive", "min_quorum": 1}, 2)):
            job = self.decided("--compare", redundancy=wish)
            self.assertEqual(self.api.job(job)["description"]["redundancy"]["min_quorum"], quorum)
            self.assertEqual(self.api.assurance(job).compared_with, quorum - 1)


class Revisions(AssuranceTest):
    cluster = NODES + """\
  - {name: "liar-[1-2]", tier: cpu, owner: "eve-[1-2]", cores: 1, memory: 1 GiB, stake: 10,
     misbehaves: {as: colludes}}
validation: {policy: fixed, trusted_tier: hpc, p_trusted: 0, p_trusted_newcomers: 0}
"""

    def drain(self, group, *words):
        for number in (1, 2):
            self.succeeds("node", "drain", f"{group}-{number}", *words)

    def test_a_replaced_result_is_reported_with_the_jobs_that_used_it(self):
        self.drain("cpu")
        job = self.decided()
        self.drain("liar")
        self.drain("cpu", "--undo")
        self.api.download(job, self.folder / "wrong")
        signed = self.document(*self.archive(job)[0])["verdict"]
        child = self.decided(after=[job], inputs=[f"job://{job}/out.txt"])
        expected = {child: "dependency", self.decided(after=[child]): "indirect",
                    self.decided(inputs=["wrong/out.txt"]): "input"}
        self.assertNotIn("replaced", self.printed("queue"))

        events = self.follow()
        self.succeeds("dispute", "open", job)
        wait_until(lambda: self.api.assurance(job).replaced)
        self.assertEqual(next(one for one in events if "replaced_us" in one)["job"], job)
        self.api.download(job, self.folder / "right")
        self.decided(after=[job], inputs=["right/out.txt"])
        self.assertNotEqual(self.document(*self.archive(job)[0])["verdict"]["time"], signed["time"])
        for _ in ("before a restart", "after it"):
            verdict = self.api.wait(job)
            self.assertEqual({one["job"]: one["use"] for one in verdict["used_by"]}, expected)
            self.assertIs(verdict["used_by_complete"], True)
            self.assertIn(f"job {job}: the accepted result was wrong", self.printed("queue"))
            self.assertIn(f"job {child} (sample): dependency", self.printed("job", "verdict", job))
            for command in ("show", "result"):
                self.assertIn("the earlier result was WRONG", self.printed("job", command, job))
            self.assertNotRegex(self.printed("job", "result", job, "--replica", 1), CLAIM)
            self.assertNotIn("replaced", self.client("bob").request("GET", "/jobs"))
            self.restart_daemon()

    def test_a_workflow_runs_again_what_was_built_on_a_replaced_result(self):
        steps = {"first": {key: JOB[key] for key in ("script", "outputs")}}

        def run():
            jobs = self.api.submit_workflow({"name": "flow", "steps": steps})
            self.wait_for(jobs.values())
            return list(jobs.values())

        self.drain("cpu")
        run()
        self.drain("liar")
        self.drain("cpu", "--undo")
        for name, source in (("second", "first"), ("third", "second")):
            steps[name] = {"script": "cp /input/out.txt .", "outputs": ["out.txt"],
                           "inputs": [f"step://{source}/out.txt"]}
        self.assertEqual(run(), [1, 2, 3])
        self.succeeds("dispute", "open", 1)
        wait_until(lambda: self.api.assurance(1).replaced)
        first, second, third = run()
        self.assertEqual((first, second > 3, third > 3), (1, True, True))
        self.assertEqual(self.api.wait(third)["digest"], self.api.wait(1)["digest"])

    def test_a_job_that_read_the_wrong_result_says_so_and_its_nodes_are_not_blamed(self):
        self.drain("cpu")
        job = self.decided()
        self.drain("liar")
        self.drain("cpu", "--undo")
        copy = {"after": [job], "inputs": [f"job://{job}/out.txt"], "script": "cp /input/out.txt ."}
        child = self.decided(**copy)
        self.succeeds("dispute", "open", job)
        wait_until(lambda: self.api.assurance(job).replaced)
        for words in (("verdict", child), ("result", child), ("result", child, "--output", "o"),
                      ("result", child, "--archive", "a.tar")):
            self.assertIn(f"job {job} that was WRONG", self.printed("job", *words))
        self.assertWarnsRegex(UserWarning, "WRONG", self.api.download, child, self.folder / "p")
        self.assertNotIn("WRONG", self.printed("job", "verdict", self.decided(**copy)))

        self.succeeds("dispute", "open", child)
        wait_until(lambda: self.api.assurance(child).compared_with > 1)
        self.assertEqual({one["state"] for one in self.api.wait(child)["replicas"]}, {"valid"})


if __name__ == "__main__":
    unittest.main()
