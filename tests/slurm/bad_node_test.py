#!/usr/bin/env python3
"""NumPy on a node with a faulty matrix product is found by screening, by checks and by sacct."""

import json

import slurm_lab
from bad_node_lab import BadNodeTest
from slurm_lab import NOBODY


class Screening(BadNodeTest):
    @classmethod
    def setUpClass(cls):
        cls.bring_up_for_checks(accounting=True)

    def test_a_screening_names_the_test_and_only_that_test_brings_the_node_back(self):
        settings = {"share": 0, "memory": 0.1, "blas": str(self.faults.blas)}
        self.change_cluster(screening=settings)
        self.addCleanup(self.change_cluster, screening={"share": 0, "memory": 0.1})
        doubted = self.sbatch("true", "-wn2")
        self.finish(doubted)
        self.faults.switch_on("blas-n2")
        self.until(lambda: self.node("n2").get("slurm_state") == "idle")
        self.assertEqual(self.screen("n2")[0], "failed")
        self.wait_until_drained("n2")
        self.assertIn(" in the test blas on core", self.slurm_state("n2"))
        self.change_cluster(screening=settings | {"blas": "/moved/libblas.so.3"})
        result, detail = self.screen("n2")
        self.assertEqual(result, "inconclusive")
        self.assertIn("the test blas could not run", detail)
        self.wait_until_drained("n2")
        self.assertEqual(self.statuses()["n2"], "faulty")
        self.change_cluster(screening=settings)
        self.faults.switch_on()
        self.assertEqual(self.screen("n2")[0], "passed")
        self.until(lambda: not self.slurm_state("n2").startswith("drain"))
        report = json.loads(self.lab.succeeds("--json", "node", "report", "n2"))
        self.assertIn(str(doubted), [row["job"] for row in report["jobs"]])
        # The circuit breaker allows one node of this tier, and n2 no longer counts.
        self.faults.switch_on("blas-n1")
        self.assertEqual(self.screen("n1")[0], "failed")
        self.wait_until_drained("n1")
        self.faults.switch_on()
        self.assertEqual(self.screen("n1")[0], "passed")
        self.until(lambda: not self.slurm_state("n1").startswith("drain"))

    def test_crashes_name_the_node_in_sacct_and_in_nexad_but_do_not_drain_it(self):
        self.faults.switch_on("crash-n5")
        # ASan, which jobs inherit from a sanitized cluster, would report the intended crashes.
        self.run_everywhere("unset LD_PRELOAD; " + self.numpy, 6)

        def named():
            done = self.lab.succeeds("--json", "node", "suspects")
            return [node["name"] for node in json.loads(done)["nodes"]
                    if node["status"] in ("suspect", "unclear")]

        self.until(lambda: named() == ["n5"])
        self.until(lambda: self.statuses() == {"n5": "suspect"}, 200)
        self.assertRegex(self.node("n5")["assessment"]["evidence"], r"\d+ jobs (crashed|failed)")
        report = json.loads(self.lab.succeeds("--json", "check", "--report"))
        self.assertEqual([row["node"] for row in report["nodes"] if row["suspect"]], ["n5"])
        self.until(lambda: self.node("n5")["controls"]["passed"] > 0)
        self.assertEqual(self.statuses(), {"n5": "suspect"})
        self.assertNotIn("drain", self.slurm_state("n5"))
        self.lab.succeeds("node", "pardon", "n5", "--reason", "repaired")


class Checks(BadNodeTest):
    @classmethod
    def setUpClass(cls):
        cls.bring_up_for_checks()

    def repeat(self, job, nodes, exits):
        done = self.lab.nexa("--json", "check", job, "--repeat-on", nodes, "--wait", user=NOBODY,
                             seconds=300)
        self.assertEqual(done.returncode, exits, done.stdout + done.stderr)
        (check,) = json.loads(done.stdout)["checks"]
        return {one["nodes"]: one["outcome"] for one in check["repeats"]}

    def test_a_drained_node_returns_only_by_repeating_the_job_that_was_wrong(self):
        self.change_cluster(screening={"share": 0, "memory": 0.05, "drain_suspects": True})
        self.addCleanup(self.change_cluster, screening={"share": 0, "memory": 0.05})
        self.faults.switch_on("blas-n1", "blas-steady")
        job = self.checked(self.numpy + " > sum", "-wn1")
        self.assert_outcome(job, "wrong", "sum")
        self.wait_until_drained("n1")
        self.assertEqual(self.repeat(job, "n6", exits=1), {"n6": "different"})
        result, detail = self.screen("n1")
        self.assertEqual(result, "drained")
        self.assertIn("nexa node pardon n1 --reason", detail)
        self.wait_until_drained("n1")
        # The built-in tests use the healthy library, and cannot see the fault.
        self.lab.succeeds("node", "pardon", "n1", "--reason", "nothing was repaired")
        self.until(lambda: self.node("n1")["controls"]["failed"] == 1, 200)
        self.assertIn(f"the repeat of job {job}: n1 gave the job's result",
                      self.node("n1")["controls"]["problem"])
        self.wait_until_drained("n1")
        self.assertEqual(self.statuses()["n1"], "faulty")
        self.kill_daemon()
        self.start_daemon()
        self.until(lambda: "slurm_state" in self.node("n1"))
        self.faults.switch_on()
        result, detail = self.screen("n1")
        self.assertEqual(result, "passed", detail)
        self.assertIn(f"job {job} was right", detail)
        self.until(lambda: not self.slurm_state("n1").startswith("drain"))
        self.assertEqual((self.home / "sum").read_text().count("\n"), 1)

    def test_one_program_exposes_a_second_node_after_the_first_passed_its_retest(self):
        self.change_cluster(screening={"share": 0, "memory": 0.05, "blas": str(self.faults.blas)})
        self.addCleanup(self.change_cluster, screening={"share": 0, "memory": 0.05})
        for node in ("n2", "n5"):
            self.faults.switch_on(f"blas-{node}", "blas-steady")
            job = self.checked(self.numpy + " > product", f"-w{node}")
            self.assert_outcome(job, "wrong", "product")
            self.faults.switch_on(f"blas-{node}")  # only an unsteady fault drains the node
            # A screening that is still running may have seen the steady fault.
            self.until(lambda: self.screen(node)[0] == "failed" and "fence" in self.node(node))
            self.wait_until_drained(node)
            self.faults.switch_on()
            result, detail = self.screen(node)
            self.assertEqual(result, "passed", detail)
            self.until(lambda: not self.slurm_state(node).startswith("drain"))
        for node in ("n2", "n5"):
            self.lab.succeeds("node", "pardon", node, "--reason", "repaired")

    def test_a_user_repeats_a_confirmed_job_on_chosen_nodes(self):
        job = self.checked("sleep 0.1; date +%N | cut -c1 > /dev/null; " + self.numpy, "-wn3")
        self.assert_outcome(job, "confirmed")
        self.faults.switch_on("blas-n4", "blas-steady")
        self.assertEqual(self.repeat(job, "n[2-3]", exits=0), {"n2": "same", "n3": "same"})
        self.assertEqual(self.repeat(job, "n4", exits=1)["n4"], "different")
        self.assert_outcome(job, "confirmed")
        self.assertEqual(self.statuses(), {"n4": "suspect"})
        self.lab.succeeds("node", "pardon", "n4", "--reason", "test")
        for user, words, says in ((1, (job, "n2"), "no record"), (NOBODY, (job, "n9"), "unknown"),
                                  (NOBODY, (999, "n2"), "no record")):
            done = self.lab.nexa("check", words[0], "--repeat-on", words[1], user=user)
            self.assertEqual(done.returncode, 2, done.stderr)
            self.assertIn(says, done.stderr)

    def test_without_accounting_crashes_count_too_and_a_name_forges_no_job(self):
        forged = "".join(f"\n{i}|u{i % 3}|main|1|{i}000|1:00|1|FAILED|0:11||n2|a" for i in range(9))
        self.submit_as(NOBODY, "true", f"-Jx{forged}")
        crash = "exec env --unset=LD_PRELOAD sh -c 'kill -SEGV $$'"  # without ASan's handler
        self.run_everywhere(f"test $SLURM_JOB_NODELIST != n6 || {crash}", 6)
        self.until(lambda: self.statuses() == {"n6": "suspect"}, 200)
        self.lab.succeeds("node", "pardon", "n6", "--reason", "repaired")


class OpenChecks(BadNodeTest):
    @classmethod
    def setUpClass(cls):
        cls.bring_up_for_checks()

    def test_a_check_does_not_wait_for_a_node_that_nexad_has_drained(self):
        self.change_cluster(screening={"share": 0, "memory": 0.05})
        # The first replica waits until the node is drained.
        self.slurm("scontrol", "update", "NodeName=n[2-6]", "State=DRAIN", "Reason=test")
        job = self.checked("test $SLURMD_NODENAME != n1; echo $? > r", "-wn1")
        self.finish(job)
        nodes = self.lab.read_cluster()["nodes"]
        self.change_cluster(nodes=[nodes[0] | {"misbehaves": {"as": "flips"}}, *nodes[1:]])
        self.until(lambda: self.screen("n1")[0] != "passed")
        self.wait_until_drained("n1")
        self.slurm("scontrol", "update", "NodeName=n[2-6]", "State=RESUME")
        self.assert_outcome(job, "differs", "nexad has drained n1, so run the job again")
        self.until(lambda: "nexad has drained n1" in self.output_of(job))

        def outvoted():
            report = json.loads(self.lab.succeeds("--json", "node", "report", "n1"))
            return [(row["job"], row["state"], row["check"])
                    for row in report["jobs"] if "check" in row]

        self.assertEqual(outvoted(), [(str(job), "COMPLETED", "differs")])
        text = self.lab.succeeds("node", "report", "n1")
        self.assertRegex(text, rf"(?m)^{job} .* differs$")
        self.assertNotIn("'env'", text)
        for line in self.lab.succeeds("--parsable", "node", "report", "n1").splitlines():
            self.assertEqual(len(line.split("|")), 6, line)
        self.lab.settings.write_text(self.lab.settings.read_text() + "MinJobAge=2\n")
        self.slurm("scontrol", "reconfigure")
        self.until(lambda: outvoted() == [(str(job), "UNKNOWN", "differs")], 150)


class DrainedSuspect(BadNodeTest):
    @classmethod
    def setUpClass(cls):
        cls.bring_up_for_checks()

    def test_it_returns_by_the_two_commands_of_the_manual(self):
        self.change_cluster(screening={"share": 0, "memory": 0.05, "drain_suspects": True})
        self.faults.switch_on("blas-n1", "blas-steady")
        self.assert_outcome(self.checked(self.numpy + " > sum", "-wn1"), "wrong", "sum")
        # Not `wait_until_drained`: an administrator acts on what Slurm shows.
        self.until(lambda: "|nexapod: " in self.slurm_state("n1"))
        self.assertIn("nexa node pardon n1", self.screen("n1")[1])
        self.faults.switch_on()
        self.lab.succeeds("node", "pardon", "n1", "--reason", "repaired")
        result, detail = self.screen("n1")
        self.assertEqual(result, "passed", detail)
        self.until(lambda: not self.slurm_state("n1").startswith("drain"))


class WideJobs(BadNodeTest):
    @classmethod
    def setUpClass(cls):
        cls.bring_up_for_checks()

    def test_a_faulty_node_repeats_a_job_that_it_has_shared_with_another(self):
        self.change_cluster(screening={"share": 0, "memory": 0.05})
        job = self.checked("srun sh -c 'test $SLURMD_NODENAME != n1; echo $?' | sort > r",
                           "-N2", "-wn[1-2]")
        self.assert_outcome(job, "differs")
        self.until(lambda: self.node("n1")["controls"]["passed"] > 0)
        self.assertEqual(self.statuses(), {})
        nodes = self.lab.read_cluster()["nodes"]
        self.change_cluster(nodes=[nodes[0] | {"misbehaves": {"as": "flips"}}, *nodes[1:]])
        self.until(lambda: self.screen("n1")[0] != "passed")
        self.wait_until_drained("n1")
        self.change_cluster(nodes=nodes)
        result, detail = self.screen("n1")
        self.assertEqual(result, "failed", detail)
        self.assertIn(f"the repeat of job {job}", detail)


if __name__ == "__main__":
    slurm_lab.main()
