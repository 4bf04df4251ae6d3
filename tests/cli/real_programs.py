"""Ordinary jobs with default settings: shells, limits, software directories and pipelines."""

import base64
import hashlib
import json
import os
import shutil
import subprocess
import tarfile
import unittest
from pathlib import Path

import common
from daemon_lab import FOUR_NODES, DaemonTest


def job_file(script, **keys):
    return json.dumps({"name": "job", "script": script, "outputs": ["out"], **keys})


def install_tool(directory):
    """A program that finds its data by an absolute path, as those of conda do."""
    (directory / "bin").mkdir(parents=True)
    (directory / "data").write_text("42\n")
    (directory / "bin/answer").write_text(f"#!/bin/sh\ncat {directory}/data\n")
    for path in (directory, *directory.rglob("*")):
        path.chmod(0o755)


def failures(verdict):
    return [replica["failure"] for replica in verdict["replicas"] if "failure" in replica]


class RunTest(common.CommandTest):
    def run_job(self, script, *words, code=0, **keys):
        self.write("job.yaml", job_file(script, **keys))
        shutil.rmtree(self.folder / "result", ignore_errors=True)
        done = self.nexa("run", "job.yaml", "--state", "state", "--output", "result", "--json",
                         *words)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return json.loads(done.stdout)["jobs"] if code < 2 else done.stdout + done.stderr

    def output(self, script, *words, **keys):
        self.run_job(script, *words, **keys)
        return (self.folder / "result/out").read_text()

    def failure(self, script, **keys):
        return failures(self.run_job(script, code=1, **keys)[0]["verdict"])[0]


class Scripts(RunTest):
    def test_bash_works_and_pipefail_fails_a_broken_pipe(self):
        script = "a=({1..3}); [[ ${a[2]} == 3 ]]; cat <(echo ok) > out"
        self.assertEqual(self.output(script), "ok\n")
        failure = self.failure("set -o pipefail\ncat /input/missing | sort > out")
        self.assertIn("/input/missing: No such file", failure["message"])

    def log(self, *words):
        return self.succeeds("job", "log", 1, "--state", "state", *words)

    def test_the_standard_streams_can_be_opened_by_name(self):
        self.run_job("for to in stdout fd/1 stderr fd/2; do echo $to > /dev/$to; done\n"
                     "echo last >> /proc/self/fd/2; cat /dev/stdin > out")
        self.assertEqual(self.log(), "stdout\nfd/1\n")
        self.assertEqual(self.log("--stderr"), "stderr\nfd/2\nlast\n")

    def test_a_long_log_keeps_both_ends_and_reports_the_cut(self):
        self.run_job("seq 400000; seq 400000 >&2; echo 1 > out")
        whole = "".join(f"{number}\n" for number in range(1, 400001))
        for log in (self.log(), self.log("--stderr")):
            first, last = log.split(
                f"\n[nexapod: log truncated: the middle of {len(whole)} bytes is omitted]\n")
            self.assertTrue(whole.startswith(first) and whole.endswith(last))
            self.assertGreater(min(len(first), len(last)), 500_000)

    @unittest.skipUnless(Path("/bin/sh").resolve().name == "dash", "/bin/sh is not dash")
    def test_scripts_for_dash_keep_their_results_or_fail(self):
        self.assertIn("use printf, echo -e", self.failure(r"echo 'a\tb' > out")["message"])
        script = r"echo -e 'a\tb' > out; echo -n $0 >> out; yes | head -1 >> out"
        self.assertEqual(self.output(script), "a\tb\n/scripty\n")
        self.assertEqual(self.failure("x=$(false; echo late); echo $x > out")["how"], "exit_status")

    def test_hash_seeds_and_dates_are_fixed_unless_the_job_sets_them(self):
        script = ("python3 -c 'print(set(\"abcdefghijkl\"))' > out\n"
                  "date -d @$SOURCE_DATE_EPOCH +'%F %T %Z' >> out")
        self.assertTrue(self.output(script).endswith("}\n1980-01-01 00:00:00 UTC\n"))
        own = {"PYTHONHASHSEED": "5", "SOURCE_DATE_EPOCH": "7"}
        self.assertEqual(self.output("echo $PYTHONHASHSEED $SOURCE_DATE_EPOCH > out",
                                     environment=own), "5 7\n")


class Distribution(RunTest):
    @unittest.skipUnless(shutil.which("mpirun"), "Open MPI is not installed")
    def test_mpirun_needs_no_settings(self):
        script = "mpirun -n 2 printenv OMPI_COMM_WORLD_RANK | sort > out"
        self.assertEqual(self.output(script, resources={"cores": 2}), "0\n1\n")

    @unittest.skipUnless(shutil.which("Rscript"), "R is not installed")
    def test_r_loads_its_default_packages(self):
        self.assertEqual(self.output("Rscript -e 'cat(sd(c(1, 3, 5)))' > out"), "2")

    @unittest.skipUnless(os.path.exists("/etc/matplotlibrc"), "matplotlib is not installed")
    def test_matplotlib_draws_the_same_on_each_node(self):
        script = ("#!/usr/bin/python3\nimport matplotlib.pyplot as plt\nplt.plot([1, 4, 9])\n"
                  "plt.savefig('out', format='svg')\n")
        self.assertIn("<dc:date>1980-01-01", self.output(script))

    def test_all_that_comes_from_the_node_is_mounted_read_only(self):
        script = "grep -E '^[^ ]+ /(etc|var|sys|usr)[ /]' /proc/mounts | cut -d ' ' -f 4 > out"
        self.assertEqual({line.split(",")[0] for line in self.output(script).splitlines()}, {"ro"})

    def test_the_sandbox_has_the_topology_and_system_tables_but_no_identity_of_the_node(self):
        script = ("grep ^ID= /etc/os-release > out; cat /sys/devices/system/cpu/online >> out\n"
                  "ls -d /etc/{machine-id,ssh,apt,munge,ssl/private} /sys/class >> out || true")
        lines = Path("/etc/os-release").read_text().splitlines(keepends=True)
        self.assertEqual(self.output(script, network=True),
                         next(line for line in lines if line.startswith("ID=")) +
                         Path("/sys/devices/system/cpu/online").read_text())


class Limits(RunTest):
    def test_one_large_allocation_is_reported_as_the_memory_limit(self):
        failure = self.failure("python3 -c 'import time; x = b\"x\" * (300 << 20); time.sleep(30)'",
                               resources={"memory": "64 MiB"})
        self.assertEqual(failure["how"], "memory_limit")
        self.assertIn("memory limit of 64 MiB (raise resources.memory)", failure["message"])

    def test_memory_that_is_only_reserved_does_not_count(self):
        script = "python3 -c 'import mmap; print(len(mmap.mmap(-1, 1 << 30, 2)) >> 30)' > out"
        self.assertEqual(self.output(script), "1\n")

    def test_a_full_disk_is_reported_even_if_the_job_hides_it(self):
        fill = "head -c 3000000 /dev/zero > out"
        for script in (fill, fill + " || true", fill + " || { rm out; exit 1; }"):
            failure = self.failure(script, resources={"disk": "2 MiB"})
            self.assertEqual(failure["how"], "disk_limit", script)
            self.assertIn("disk limit of 2 MiB (raise resources.disk)", failure["message"])
        self.run_job("head -c 2097152 /dev/zero > out", resources={"disk": "2 MiB"})


class PrivateCluster(RunTest):
    def test_no_job_is_refused_for_lack_of_credits(self):
        jobs = self.run_job("echo $NEXA_ARRAY_INDEX > out", array="1-10")
        self.assertEqual([job["outcome"] for job in jobs], ["accepted"] * 10)
        self.assertEqual(self.output("echo 1 > out", time_limit="30d",
                                     price={"sponsor": "foundation"}), "1\n")
        self.assertIn("more than its cap", self.run_job("true", code=4, price={"max": 1}))

    @unittest.skipIf(os.sysconf("SC_PHYS_PAGES") * os.sysconf("SC_PAGESIZE") < 7 << 30,
                     "the machine is no larger than the standard nodes")
    def test_an_existing_cluster_gets_nodes_for_a_large_job(self):
        self.assertEqual(self.output("echo 1 > out"), "1\n")
        large = {"cores": len(os.sched_getaffinity(0)), "memory": "5 GiB"}
        self.assertEqual(self.output("echo 2 > out", resources=large), "2\n")
        self.assertIn("no node is large enough",
                      self.run_job("true", code=3, resources={"memory": "60 TiB"}))
        self.assertIn("job 2: accepted", self.succeeds("job", "verdict", 2, "--state", "state"))

    def test_a_software_directory_is_read_only_on_the_path_and_attested(self):
        tool = self.folder / "env"
        install_tool(tool)
        self.assertIn("under 'software'", self.failure(f"{tool}/bin/answer > out")["message"])
        script = f"answer > out; if touch {tool}/new; then exit 1; fi"
        self.assertEqual(self.output(script, "--archive", "a.tar", software=[f"{tool}/"]), "42\n")
        with tarfile.open(self.folder / "a.tar") as archive:
            envelope = json.loads(archive.extractfile("2.intoto.jsonl").readline())
        statement = json.loads(base64.b64decode(envelope["payload"]))
        listing = subprocess.check_output(
            r"find . -type f -readable -exec sha256sum -z {} \; -perm /111 "
            r"-printf 'executable %p\0' -o -type l -printf 'link %p -> %l\0' | LC_ALL=C sort -z",
            shell=True, cwd=tool)
        self.assertEqual(statement["predicate"]["buildDefinition"]["resolvedDependencies"],
                         [{"name": f"software:{tool}", "uri": f"file://{tool.resolve()}",
                           "digest": {"sha256": hashlib.sha256(listing).hexdigest()}}])

    def test_a_wrong_software_directory_is_reported_at_its_place(self):
        for path, code, text in (("~/env", 2, "not an absolute path"),
                                 ("/opt/../etc", 2, "not a plain path"),
                                 ("/", 2, "a part of the sandbox"),
                                 (f"{self.folder}/none", 4, "No such file"),
                                 (str(self.folder), 4, "keys of nexad")):
            said = self.run_job("true", code=code, software=[path])
            self.assertIn(text, said)
            self.assertIn("job.yaml", said)


class SharedDaemon(DaemonTest):
    def setUp(self):
        super().setUp()
        self.apps = self.folder / "apps"
        install_tool(self.apps / "tool")
        self.write("cluster.yaml", FOUR_NODES + f"software: ['{self.apps}']\n")
        self.start_daemon()

    def output(self, job):
        self.wait_for([job])
        self.succeeds("job", "result", job, "--output", f"result-{job}")
        return (self.folder / f"result-{job}/out").read_text()

    def failure(self, job):
        self.wait_for([job])
        failure = failures(self.document("job", "verdict", job))[0]
        self.assertEqual(failure["how"], "unavailable")
        return failure["message"]

    def refusal(self, code, **keys):
        return self.fails(code, "submit", self.write("bad.yaml", job_file("true", **keys)))

    def test_jobs_get_only_the_software_that_the_operator_allows(self):
        (self.apps / "current").symlink_to("tool")
        self.assertEqual(self.output(self.submit(
            job_file("answer > out", software=[f"{self.apps}/current"]))), "42\n")
        install_tool(self.folder / "apps-other")
        self.assertIn(f"allowed: {self.apps};", self.refusal(4, software=[f"{self.apps}-other"]))
        (self.apps / "link").symlink_to("../apps-other")
        install_tool(self.apps / "closed/tool")
        (self.apps / "closed").chmod(0o700)
        for name, text in (("link", "is not allowed"), ("closed/tool", "not accessible"),
                           ("none", "No such file")):
            job = self.submit(job_file("answer > out", software=[f"{self.apps}/{name}"]))
            self.assertIn(text, self.failure(job))

    def test_a_pipeline_is_submitted_before_its_first_job_has_ended(self):
        gate = self.new_gate()
        first = self.submit(job_file(
            f"{gate}; mkdir -p d/e; echo 1 > out; echo 2 > d/e/f; echo 3 > d/log",
            outputs=["out", "d", {"path": "d/log", "compare": False}]))
        inputs = [f"job://{first}", {"from": f"job://{first}/d/e", "name": "part"},
                  f"job://{first}/out"]
        second = self.submit(job_file("cd /input; grep -r . | sort > ~/out", after=[first],
                                      inputs=inputs))
        typo = self.submit(job_file("true", after=[first], inputs=[f"job://{first}/typo"]))
        gate.open()
        self.assertEqual(self.output(second), "1/d/e/f:2\n1/out:1\nout:1\npart/f:2\n")
        self.assertIn("job 1 has no verified output 'typo'", self.failure(typo))
        self.assertIn("no verified output 'd/log'",
                      self.refusal(2, after=[1], inputs=["job://1/d/log"]))
        self.assertIn("add 'after: [1]'", self.refusal(2, inputs=["job://1/out"]))
        self.assertIn("does not name an output",
                      self.refusal(2, after=[1], inputs=["job://1/../x"]))

    def test_a_changed_output_is_not_passed_on(self):
        self.assertEqual(self.output(self.submit(job_file("echo 1 > out"))), "1\n")
        for stored in self.state.glob("jobs/1/*/outputs/out"):
            stored.write_text("2\n")
        job = self.submit(job_file("cp /input/out out", after=[1], inputs=["job://1/out"]))
        self.assertIn("differs from the accepted result", self.failure(job))


if __name__ == "__main__":
    common.main()
