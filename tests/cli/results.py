"""Why replicas differ, what a job file can do about it, and what is served as a result."""

import json
import re
import shutil
import tarfile

import common
from common import CommandTest

# No two replicas run in the same nanosecond.
NOW = "$(date +%s.%N)"
ARCHIVES = """\
#!/usr/bin/env python3
import gzip, io, os, random, tarfile, zipfile
members = [("a.txt", b"1\\n"), ("d/größe.txt", b"2\\n")]
random.shuffle(members)
stamp = random.randrange(10**9, 2 * 10**9)
with tarfile.open("r.tar.gz", "w:gz") as tar:
    for name, data in members + [("inner.gz", gzip.compress(b"3", mtime=stamp))]:
        info = tarfile.TarInfo(name)
        info.size, info.mtime = len(data), stamp
        tar.addfile(info, io.BytesIO(data))
with zipfile.ZipFile("r.zip", "w") as archive:
    archive.comment = str(stamp).encode()
    for name, data in members:
        archive.writestr(name, data)
"""


class ResultTest(CommandTest):
    def run_job(self, script, outputs, *words):
        self.write("job.yaml", f"name: j\nscript: {json.dumps(script, ensure_ascii=False)}\n"
                               f"time_limit: 1m\n{outputs}\n")
        return self.nexa("run", "job.yaml", "--state", "st", *words)

    def accepted(self, script, outputs, *words):
        done = self.run_job(script, outputs, *words)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        return done

    def hint_of(self, script, outputs):
        """What a failed run printed, and the lines that it says to paste."""
        done = self.run_job(script, outputs)
        self.assertEqual(done.returncode, 1, done.stdout + done.stderr)
        self.assertIn("\noutputs:\n", done.stdout)
        return done.stdout, "outputs:\n" + done.stdout.split("\noutputs:\n")[1].split("\n\n")[0]

    def job(self, *words):
        return self.document("job", *words, "--state", "st")


class Differences(ResultTest):
    def test_a_log_with_timestamps_is_explained_and_verified_after_the_hint(self):
        script = f"seq 3 > data.txt; echo begin > run.log; echo started {NOW} >> run.log"
        printed, hint = self.hint_of(script, "outputs: [run.log, data.txt]")
        self.assertRegex(printed, r"differs +run.log\n +line 2\n +replica \d: started \d+")
        self.assertRegex(printed, r"likely cause: a timestamp")
        self.assertRegex(printed, r"agrees +data.txt")
        self.assertIn(hint, self.succeeds("job", "verdict", 1, "--state", "st"))
        diagnosis = self.job("verdict", 1)["diagnosis"]
        self.assertEqual(diagnosis["agreeing"], ["data.txt"])
        difference = diagnosis["differing"][0]["differences"][0]
        self.assertEqual((difference["cause"], difference["line"]), ("timestamp", 2))

        self.fails(1, "job", "result", 1, "--state", "st", says="--replica N")
        self.fails(2, "job", "result", 1, "--replica", 40, "--state", "st", says="no replica 40")
        for value in difference["values"]:
            name = f"r{value['replica']}"
            done = self.nexa("job", "result", 1, "--replica", value["replica"], "--output", name,
                             "--state", "st")
            self.assertIn("UNVERIFIED", done.stderr)
            self.assertEqual((self.folder / name / "run.log").read_text(),
                             f"begin\n{value['text']}\n")
        self.assertIs(self.job("result", 1, "--replica", 1)["verified"], False)

        done = self.accepted(script, hint, "--archive", "a.tar")
        self.assertRegex(done.stdout, "not verified +run.log: ignored lines")
        # The trusted nodes differed too, so their control jobs have taken the next IDs.
        job = re.search(r"^job (\d+): accepted", done.stdout, re.M)[1]
        files = self.job("result", job)["files"]
        self.assertEqual({file["name"]: file["verified"] for file in files},
                         {"data.txt": True, "run.log": False})
        with tarfile.open(self.folder / "a.tar") as archive:
            for name in ("nodes.vkeys", "coordinator.vkey"):
                self.write(name, archive.extractfile(f"{job}.evidence/{name}").read())
        verified = self.succeeds("attest", "verify", "--archive", "a.tar", "--key", "nodes.vkeys",
                                 "--verifier", "coordinator.vkey")
        self.assertIn("verified in part", verified)
        self.assertIn("not verified: run.log: ignored lines", verified)

    def test_a_result_beside_a_timing_is_still_compared_after_the_hint(self):
        script = "echo \"accuracy 0.93 (took $(date +%N) ms)\" > out"
        printed, hint = self.hint_of(script, "outputs: [out]")
        self.assertIn("compared as: accuracy 0.93 (took <ignored> ms)", printed)
        self.assertIn("# out: the masked fields are not compared", printed)
        self.accepted(script, hint)
        self.assertEqual(self.run_job(script.replace("0.93", NOW), hint).returncode, 1)

    def test_archives_are_compared_by_content_after_the_hint(self):
        printed, hint = self.hint_of(ARCHIVES, "outputs: [r.tar.gz, r.zip]")
        self.assertEqual(printed.count("likely cause: archive metadata"), 2, printed)
        self.accepted(ARCHIVES, hint)
        done = self.run_job(ARCHIVES.replace('b"2\\n"', "os.urandom(8).hex().encode()"), hint)
        self.assertEqual(done.returncode, 1)
        self.assertEqual(done.stdout.count("member d/größe.txt, line 1"), 2, done.stdout)

    def test_only_a_log_is_excluded_for_an_unknown_cause(self):
        script = "od -An -N8 -tx1 /dev/urandom | tee random > run.log; echo 1 > out"
        printed, hint = self.hint_of(script, "outputs: [run.log, out]")
        self.assertIn("# run.log: not compared at all; any result in it is unverified", printed)
        self.assertEqual(hint, "outputs:\n  - path: run.log\n    compare: false\n  - out")
        for outputs in ("[random, out]", "[run.log]"):
            printed = self.run_job(script, f"outputs: {outputs}").stdout
            self.assertIn("likely cause: different values", printed)
            self.assertNotIn("outputs:", printed)

    def test_patterns_name_outputs_and_an_uncompared_file_is_delivered(self):
        self.accepted(f"echo 1 > a.csv; echo 2 > b.csv; echo 3 > c.txt; echo {NOW} > time.csv",
                      "outputs: ['*.csv', {path: time.csv, compare: false}]", "--output", "o")
        self.assertEqual(sorted(path.name for path in (self.folder / "o").iterdir()),
                         ["a.csv", "b.csv", "time.csv"])
        self.assertEqual(self.job("verdict", 1)["unverified"],
                         [{"path": "time.csv", "part": "all content"}])
        self.assertIn("left no '*.png'", self.run_job("true", "outputs: ['*.png']").stdout)

    def test_identical_files_with_nan_are_accepted_with_a_warning(self):
        done = self.accepted("echo 1.5,nan > t.csv",
                             "outputs: [{path: t.csv, comparator: 'absrel:rtol=1e-6'}]")
        self.assertIn("nan=equal", done.stderr)
        self.assertEqual(len(self.job("verdict", 1)["replicas"]), 2)

    def test_many_outputs_with_comparators_fit_into_an_attestation(self):
        outputs = [{"path": f"result-{i}.txt", "comparator": "absrel:rtol=1e-6"} for i in range(50)]
        self.accepted("for i in $(seq 0 49); do echo 1 > result-$i.txt; done",
                      f"outputs: {json.dumps(outputs)}")

    def test_an_empty_output_beside_an_error_message_gets_a_warning(self):
        for number, filter_ in enumerate(("sort", "gzip"), start=1):
            done = self.accepted(f"{{ cat nothere || :; }} | {filter_} > out", "outputs: [out]")
            self.assertRegex(done.stderr, "warning: .*'out' is empty.*nothere")
            self.assertEqual(self.job("verdict", number)["warnings"][0]["code"], "empty_output")
        for script in (": > out", "echo note >&2; echo 1 > out"):
            self.assertNotIn("warning", self.accepted(script, "outputs: [out]").stderr)

    def test_the_last_error_message_of_an_accepted_job_is_shown(self):
        done = self.accepted("{ cat nothere || :; } | wc -l > out", "outputs: [out]")
        self.assertRegex(done.stderr, "note: job 1 wrote to standard error: cat: nothere")
        self.assertIn("nothere", self.job("verdict", 1)["stderr_line"])
        self.assertNotIn("standard error", self.accepted("echo 1 > out", "outputs: [out]").stderr)

    def test_a_harmless_line_does_not_hide_the_error_of_another_task(self):
        script = "echo loaded >&2; [ $NEXA_ARRAY_INDEX != 2 ] || cat gone || :; echo 1 > out"
        said = self.accepted(script, "outputs: [out]\narray: 0-3").stderr
        self.assertEqual(said.count("standard error: loaded"), 1, said)
        self.assertIn("standard error: cat: gone", said)
        self.assertNotIn("further tasks", said)

    def test_too_many_error_lines_to_show_are_mentioned(self):
        script = "echo task $NEXA_ARRAY_INDEX >&2; echo 1 > out"
        said = self.accepted(script, "outputs: [out]\narray: 0-7").stderr
        self.assertEqual(said.count("standard error: task"), 5, said)
        self.assertEqual(said.count("further tasks"), 1, said)


class StoredFiles(ResultTest):
    def copies(self):
        """The stored outputs of job 1, those of the canonical replica first."""
        canonical = str(self.job("verdict", 1)["canonical"])
        return sorted((self.folder / "st/jobs/1").glob("*/outputs"),
                      key=lambda path: not path.parent.name.startswith(canonical))

    def refused(self, says, archive_says=None):
        for words, text in (([], says), (["--output", "never"], says),
                            (["--archive", "never.tar"], archive_says or says)):
            self.fails(2, "job", "result", 1, "--state", "st", *words, says=text)
        self.assertEqual(list(self.folder.glob("never*")), [])

    def test_a_changed_result_is_replaced_by_an_intact_copy_or_refused(self):
        self.accepted("seq 2 > out.txt", "outputs: [out.txt]")
        first, second = self.copies()
        (first / "out.txt").write_text("9\n9\n")
        done = self.nexa("job", "result", 1, "--state", "st", "--output", "o", "--archive", "a.tar")
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertIn("have changed", done.stderr)
        self.assertEqual((self.folder / "o/out.txt").read_text(), "1\n2\n")
        with tarfile.open(self.folder / "a.tar") as archive:
            self.assertEqual(archive.extractfile("out.txt").read(), b"1\n2\n")
        (first / "out.txt").write_text("9\n9\n")  # nexad may have repaired it
        (second / "out.txt").chmod(0o700)
        self.refused("have changed")
        shutil.rmtree(self.folder / "st/jobs/1")
        self.refused("are missing", "of replica 1 of job 1 is damaged or missing")

    def test_a_lost_optional_file_or_an_added_one_is_noticed(self):
        self.accepted("mkdir d; echo 1 > d/a; echo 2 > b",
                      "outputs: [d, {path: b, optional: true}]")
        first, second = self.copies()
        (first / "b").unlink()
        (second / "d/more").write_text("3\n")
        self.refused("have changed")

    def test_a_replica_that_only_agrees_is_served_but_not_signed(self):
        self.accepted(f"echo 1 > out; echo {NOW} > log",
                      "outputs: [out, {path: log, compare: false}]")
        first, second = self.copies()
        shutil.rmtree(first)
        self.assertIn("are missing", self.job("result", 1, "--output", "o")["damage"])
        self.assertEqual((self.folder / "o/log").read_text(), (second / "log").read_text())
        self.fails(2, "job", "result", 1, "--state", "st", "--archive", "a.tar", says="are missing")


if __name__ == "__main__":
    common.main()
