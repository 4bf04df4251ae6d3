#!/usr/bin/env python3
"""Ordinary scripts as native replicas, with SPANK alone, cgroups and a non-root SlurmUser."""

import json
import os
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

import slurm_lab
from habits import MPI_SUM
from script_lab import ScriptTest
from slurm_lab import NOBODY, wait_until

LMOD = Path("/usr/share/lmod/lmod/init/bash")
APPTAINER = shutil.which("apptainer", path="/opt/apptainer/bin:/usr/bin")


class NativeTest(ScriptTest):
    @classmethod
    def setUpClass(cls):
        cls.bring_up(confined=True, spank_only=True)

    def nodes_of_last_job(self):
        # While a job is completing, squeue lists only the nodes that have not finished.
        wait_until(lambda: not self.slurm("squeue", "--noheader"))
        jobs = self.slurm_jobs(self.last_job()).values()
        return [set(self.slurm("scontrol", "show", "hostnames", job["node"]).split())
                for job in jobs]

    def test_what_the_script_changes_lands_once(self):
        self.own("log", "before\n")
        self.own("old/file", "x")
        output = self.verified("echo $ALPHA >> log; mkdir 'new dir'; sort words > 'new dir/s'; "
                               "ln -s log link; rm -r old; id -u", "--export=ALL,ALPHA=0.5")
        self.assertEqual(output.splitlines()[0], str(NOBODY))
        self.assertEqual((self.home / "log").read_text(), "before\n0.5\n")
        self.assertEqual((self.home / "new dir/s").read_text(), "a\nb\n")
        self.assertEqual((self.home / "new dir/s").stat().st_uid, NOBODY)
        self.assertEqual({path.name for path in self.home.iterdir() if path.suffix != ".out"},
                         {"link", "log", "new dir", "words", ".nexapod"})
        backup, = (self.home / ".nexapod").iterdir()
        self.assertEqual((backup / "old/file~").read_text(), "x")
        self.assertRegex(output, f"deleted in .*: old/file\n.*7 days in {backup}")

    def test_export_none_exports_nothing(self):
        output = self.verified("echo ${NEXA_SOCKET-unset}", "--export=NONE")
        self.assertEqual(output.splitlines()[0], "unset")

    def test_output_that_differs_is_reported_and_the_files_count(self):
        output = self.verified("date +%N; echo 42 > result")
        self.assertEqual((self.home / "result").read_text(), "42\n")
        self.assertRegex(output, "accepted.*3 of 3 replicas agree, partly verified")
        self.assertRegex(output, r"unverified +stdout.txt.*\n.*line 1: \[\d{9}\]")

    def test_without_a_verdict_the_user_keeps_every_replica(self):
        output = self.verified("echo working; date +%N > result", state="FAILED")
        self.assertIn("working", output)
        self.assertIn("UNVERIFIED", output)
        self.assertFalse((self.home / "result").exists())
        self.assertGreaterEqual(len(list(self.home.glob("*unverified*/*/result"))), 2, output)

    def test_an_ignored_file_is_delivered_and_not_compared(self):
        self.verified("date +%N > timing.log; echo 1 > result", "--nexa-ignore=*.log")
        self.assertTrue((self.home / "timing.log").exists())

    def test_a_write_elsewhere_is_delivered_and_names_the_option(self):
        elsewhere = Path(self.enterContext(self.shared_directory()))
        script, option = f"echo 1 >> {elsewhere}/result", f"--nexa-writable={elsewhere}"
        self.assertIn(option, self.verified(script))
        self.assertEqual((elsewhere / "result").read_text(), "1\n")
        self.assertNotIn(option, self.verified(script, option))
        self.assertEqual((elsewhere / "result").read_text(), "1\n1\n")

    def test_a_replica_takes_no_result_from_the_cache_that_another_has_filled(self):
        self.own(".cache/solver/other", "")
        self.own("project/input", "")
        job = self.sbatch("f=~/.cache/solver/e; [ $SLURMD_NODENAME = n1 ] || sleep 3\n"
                          "[ -s $f ] && echo cached || echo 6 | tee $f", "--nexa-redundancy=2",
                          "-wn1", f"--chdir={self.home}/project", f"-o{self.home}/slurm-%j.out")
        self.assertEqual(self.finish(job), "COMPLETED")
        self.assertRegex(self.output_of(job), "(?s)^6\n.*2 of 2 replicas agree")
        self.assertEqual((self.home / ".cache/solver/e").read_text(), "6\n")

    def shared_directory(self):
        directory = tempfile.TemporaryDirectory(dir="/srv")
        shutil.chown(directory.name, NOBODY)
        return directory

    def test_replicas_on_several_nodes_share_none(self):
        output = self.verified("srun sh -c 'echo $SLURM_PROCID > rank$SLURM_PROCID'; cat rank*",
                               "--nodes=2", "--ntasks=4", "--exclude=n1")
        self.assertEqual(output.splitlines()[:4], ["0", "1", "2", "3"])
        first, second = self.nodes_of_last_job()
        self.assertEqual((len(first), len(second), first & second), (2, 2, set()))
        self.assertNotIn("n1", first | second)

    def test_srun_delivers_files_and_output(self):
        done = self.lab.call("env", f"--chdir={self.home}", f"NEXA_SOCKET={self.client}", "N=7",
                             "srun", "--nexa-redundancy=2", "sh", "-c", "echo $N | tee -a words",
                             user=NOBODY)
        self.assertEqual((done.returncode, done.stdout), (0, "7\n"), done.stderr)
        self.assertEqual((self.home / "words").read_text(), "b\na\n7\n")

    def test_srun_may_name_its_job_as_open_mpi_5_does(self):
        output = self.verified("set -e; srun --no-kill --jobid=$SLURM_JOB_ID echo one\n"
                               "srun -n 1 --jobid $SLURM_JOBID echo --jobid=$SLURM_JOB_ID\n"
                               "echo --jobid=$SLURM_JOB_ID")
        first, second, third = output.splitlines()[:3]
        self.assertEqual((first, second), ("one", third))

    def test_the_node_list_holds_for_the_first_replica(self):
        self.verified("echo 1", "--nodelist=n3")
        first, second = self.nodes_of_last_job()
        self.assertEqual(first, {"n3"})
        self.assertNotEqual(second, {"n3"})

    @unittest.skipUnless(shutil.which("mpicc"), "Open MPI is not installed")
    def test_open_mpi(self):
        self.own("sum.c", MPI_SUM)
        subprocess.run(["mpicc", "-o", "sum", "sum.c"], cwd=self.home, check=True)
        output = self.verified("mpirun --bind-to none ./sum", "--ntasks=3", "--nodes=1")
        self.assertIn("sum 3\n", output)

    @unittest.skipUnless(LMOD.exists(), "Lmod is not installed")
    def test_a_module_and_a_virtual_environment(self):
        self.own("tool/bin/answer", "#!/bin/sh\necho 42\n", 0o755)
        self.own("modules/tool/1.lua", f'prepend_path("PATH", "{self.home}/tool/bin")\n')
        subprocess.run(["/usr/bin/python3", "-m", "venv", "--without-pip", self.home / "venv"],
                       user=NOBODY, check=True)
        output = self.verified(f"set -e; . {LMOD}; module use ~/modules; module load tool; answer\n"
                               ". venv/bin/activate; python -c 'import sys; print(sys.prefix)'")
        self.assertEqual(output.splitlines()[:2], ["42", str(self.home / "venv")])

    @unittest.skipUnless(APPTAINER and shutil.which("busybox"), "Apptainer is not installed")
    def test_apptainer(self):
        image = self.folder / "image"
        for name in ("bin", "dev", "etc", "proc", "sys", "tmp", "var/tmp", "mnt"):
            (image / name).mkdir(parents=True)
        shutil.copy(shutil.which("busybox"), image / "bin/sh")
        self.verified(f"{APPTAINER} exec --no-home --bind .:/mnt {image} "
                      "/bin/sh -c 'echo 42 > /mnt/result'")
        self.assertEqual((self.home / "result").read_text(), "42\n")

    def test_what_cannot_be_honoured_is_refused_by_sbatch(self):
        for options, word in ((["--nodes=4"], "nodes"),
                              (["--constraint=nexa_owner_bob-lab"], "nodes")):
            done = self.call_sbatch("true", "--nexa-redundancy=2", *options)
            self.assertEqual((done.returncode, done.stdout), (1, ""), options)
            self.assertIn(word, done.stderr)

    def test_a_job_file_asks_for_several_nodes(self):
        # srun loads the SPANK plugin, which may need the runtime of a sanitizer.
        runtime = {name: os.environ[name] for name in ("LD_PRELOAD", "ASAN_OPTIONS")
                   if name in os.environ}
        file = self.write("wide.yaml", "name: wide\nisolation: native\nscript: srun echo 1 > o\n"
                          "outputs: [o]\nresources: {nodes: 2, tasks: 2, memory: 100 MiB}\n"
                          f"time_limit: 2m\nenvironment: {json.dumps(runtime)}\n")
        done = self.lab.call("env", f"--chdir={self.home}", f"NEXA_SOCKET={self.client}",
                             self.lab.programs / "nexa", "submit", "--parsable", file, user=NOBODY)
        self.assertEqual(done.returncode, 0, done.stderr)
        job = int(done.stdout)
        self.assertEqual(self.wait_for([job]), {job: "accepted"},
                         self.lab.nexa("job", "verdict", job).stdout)
        self.assertEqual([len(nodes) for nodes in self.nodes_of_last_job()], [2, 2])

    def test_nodes_unpack_a_large_input_directory(self):
        for number in range(1001):
            self.write(f"many/{number % 7}/{number}", "1\n")
        for isolation in ("native", "sandbox"):
            file = self.write("many.yaml", json.dumps({
                "name": "many", "isolation": isolation, "inputs": ["many"], "outputs": ["o"],
                "script": 'cat "$NEXA_INPUT"/many/*/* | wc -l > o', "time_limit": "2m",
                "resources": {"memory": "100 MiB", "disk": "10 MiB"}}))
            done = self.lab.call("env", f"--chdir={self.home}", f"NEXA_SOCKET={self.client}",
                                 self.lab.programs / "nexa", "run", file, "--output", isolation,
                                 user=NOBODY)
            self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
            self.assertEqual((self.home / isolation / "o").read_text(), "1001\n")


if __name__ == "__main__":
    slurm_lab.main()
