"""Every job in examples/ through `nexa run`, on the clusters in configs/.

What an example promises on its page is what is asserted here: that replicas of several owners
agree, by which comparison, what the result says, and why a job failed.
"""

import re
import shutil
import unittest

import common
from common import SOURCES, CommandTest

EXAMPLES = SOURCES / "examples"


class ExampleTest(CommandTest):
    def run_example(self, name, *more, code=0):
        """The document of `nexa run`, which must end with `code`."""
        done = self.nexa("run", EXAMPLES / name / "job.yaml", "--state", self.folder / "state",
                         "--output", self.folder / "result", "--json", *more)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return common.json.loads(done.stdout)

    def only_job(self, name, *more, code=0):
        jobs = self.run_example(name, *more, code=code)["jobs"]
        self.assertEqual(len(jobs), 1)
        return jobs[0]

    def result(self, name):
        return (self.folder / "result" / name).read_text(encoding="ascii")

    def assert_agreed(self, job):
        """At least two replicas agree, and no two that vote are of one owner."""
        self.assertEqual(job["outcome"], "accepted")
        verdict = job["verdict"]
        self.assertGreaterEqual(verdict["quorum"]["agreeing"], 2)
        owners = [replica["owner"] for replica in verdict["replicas"]
                  if replica["tier"] != "hpc"]
        self.assertEqual(len(owners), len(set(owners)), owners)

    @staticmethod
    def digests(job):
        return {replica["digest"] for replica in job["verdict"]["replicas"]
                if replica.get("digest")}


class Examples(ExampleTest):
    def test_a_monte_carlo_job_has_one_result_to_the_byte(self):
        job = self.only_job("01-monte-carlo")
        self.assert_agreed(job)
        self.assertEqual(len(self.digests(job)), 1)
        self.assertIn("returned 99841\n", self.result("result.txt"))

    def test_a_regression_agrees_although_its_last_bits_may_differ(self):
        self.assert_agreed(self.only_job("02-regression"))
        weights = [float(line.split()[2]) for line in self.result("weights.txt").splitlines()]
        self.assertEqual(len(weights), 24)
        for feature, weight in enumerate(weights):
            self.assertAlmostEqual(weight, 1 + feature / 8, delta=0.001)

    @unittest.skipUnless(shutil.which("mpicc"), "Open MPI is not installed")
    def test_an_mpi_job_agrees_although_its_files_differ(self):
        job = self.only_job("03-heat-mpi")
        self.assert_agreed(job)
        # The file says how long it took, in nanoseconds.
        self.assertGreater(len(self.digests(job)), 1)
        for replica in job["verdict"]["replicas"]:
            self.assertRegex(replica["node"], r"^(workstation|hpc)-\d$")

    def test_a_job_without_one_right_answer_agrees_by_its_checker(self):
        job = self.only_job("04-annealing")
        self.assert_agreed(job)
        self.assertGreater(len(self.digests(job)), 1)
        self.assertEqual(len(set(self.result("tour.txt").splitlines())), 64)

    def test_the_tasks_of_an_array_have_a_verdict_each(self):
        jobs = self.run_example("05-array")["jobs"]
        self.assertEqual(len(jobs), 8)
        primes = 0
        for index, job in enumerate(jobs):
            self.assert_agreed(job)
            text = self.result(f"{index}/primes.txt")
            primes += int(re.search(r"^primes (\d+)$", text, re.M)[1])
        self.assertEqual(primes, 63_951)

    def test_a_job_that_fails_says_why(self):
        job = self.only_job("06-failing", code=1)
        self.assertEqual(job["outcome"], "failed")
        self.assertFalse((self.folder / "result").exists())
        # A third one may have been stopped before it said anything.
        messages = [replica["failure"]["message"] for replica in job["verdict"]["replicas"]
                    if "failure" in replica]
        self.assertGreaterEqual(len(messages), 2)
        for message in messages:
            self.assertIn("status 3", message)
            self.assertIn("'---' is no reading", message)

    @unittest.skipUnless(shutil.which("samtools"), "samtools is not installed")
    def test_samtools_of_the_distribution_agrees_to_the_byte(self):
        job = self.only_job("07-samtools")
        self.assert_agreed(job)
        self.assertEqual(len(self.digests(job)), 1)
        self.assertEqual(self.result("counts.tsv"), "chrA\t120\t8\t0\nchrB\t80\t4\t0\n*\t0\t0\t0\n")


class Liar(ExampleTest):
    def test_it_is_outvoted_and_pays(self):
        job = self.only_job("01-monte-carlo", "--cluster", SOURCES / "configs/local-liar.yaml")
        self.assert_agreed(job)
        self.assertIn("returned 99841\n", self.result("result.txt"))
        by_node = {replica["node"]: replica for replica in job["verdict"]["replicas"]}
        self.assertIn("liar", by_node)
        self.assertGreater(len(self.digests(job)), 1)
        self.assertNotEqual(by_node["liar"]["digest"], job["verdict"]["digest"])


if __name__ == "__main__":
    common.main()
