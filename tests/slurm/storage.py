#!/usr/bin/env python3
"""The habits under checks, on stand-ins for the storage of clusters. Each class is one test of
ctest. tests/vm/ has real NFS and autofs."""

import contextlib
import os
import shutil
import subprocess
import tempfile
import threading
from pathlib import Path

import slurm_lab
from check_lab import WRONG_ON
from habit_lab import HabitTest
from habits import HABITS, LASTING_TMPDIR, RANDOM, Habit, python
from slurm_lab import mount


class OnStorage:
    def test_checks_change_nothing_and_most_habits_are_confirmed(self):
        self.assert_checks_change_nothing(most_unconfirmed=0.15)

    def test_wrong_results_are_found(self):
        runs = {}
        for number, path in enumerate(("r", "$SCRATCH/r")):
            node = f"n{2 * number + 1}"
            runs[node] = self.start(f"wrong-{node}",
                                    Habit(WRONG_ON.format(node) + f"echo $e > {path}"),
                                    "--nexa-check", f"-w{node}")
        for node, run in runs.items():
            self.assert_outcome(run.job, "wrong")
            self.lab.succeeds("node", "pardon", node, "--reason", "test")

    def test_inputs_that_are_replaced_after_the_job_blame_no_node(self):
        setup = "cd $SCRATCH; mkdir v1 v2; echo 1 > v1/n; echo 2 > v2/n; ln -s v1 current"
        changes = ("ln -sfn v2 current", "mv v1 v0; mv v2 v1", "cp -p v2/n v1", "rm v1/n")
        with self.nexad_stopped():
            runs = [self.start(f"replaced-{number}", Habit("cat $SCRATCH/current/* > r", setup),
                               "--nexa-check") for number in range(len(changes))]
            for run, change in zip(runs, changes):
                self.assertEqual(self.ending(run), {"COMPLETED"})
                self.output("sh", "-ec", f"cd {run.root}/scratch; {change}")
        self.assertEqual([self.rows_of(run)[0]["outcome"] for run in runs], ["unchecked"] * 4)

    def test_a_moved_directory_of_results_is_not_taken_for_scratch(self):
        def moved(name, place, script):
            habit = Habit(f"mkdir -p $OUT; {script} > $OUT/r; echo done", "mkdir $SCRATCH/out",
                          f"--export=ALL,OUT=$SCRATCH/{place}")
            run = self.start(f"moved-{name}", habit, "--nexa-check")
            self.assertEqual(self.ending(run), {"COMPLETED"})
            (run.root / "scratch" / place).rename(run.root / "home/final")
            return run

        with self.nexad_stopped():
            runs = [moved("own", "out", RANDOM), moved("common", "../common/out", RANDOM)]
            right = moved("right", "out", "seq 3")
        for run in runs:
            (row,) = self.rows_of(run)
            self.assertIn(row["outcome"], ("varies", "unchecked"), row)
        self.assert_outcome(right.job, "confirmed", "1 file")

    def test_files_that_stay_in_a_lasting_tmpdir_are_results(self):
        scripts = {"seq 3 > $TMPDIR/r": ("confirmed", "2 files"),
                   f"{RANDOM} > $(mktemp)": ("unchecked", "scratch/tmp.")}
        for number, (script, outcome) in enumerate(scripts.items()):
            habit = Habit(f"{script}; echo 1 > r", options=LASTING_TMPDIR)
            self.assert_outcome(self.start(f"left-{number}", habit, "--nexa-check").job, *outcome)

    def test_directories_are_read_in_the_order_that_the_job_saw(self):
        # More names than one call returns. `rm` deletes while it reads.
        habit = Habit("touch d/{a,b,c}; find d; mkdir e; cp -r d e; rm -r e\n" + python(
            "import concurrent.futures as f, os", "d = os.open('d', os.O_RDONLY)",
            "print(*f.ThreadPoolExecutor(1).map(os.listdir, [d, d, 'd']))"),
            "mkdir d; seq -f d/%0100g 400 | shuf | xargs touch")
        self.assert_outcome(self.start("order", habit, "--nexa-check").job, "confirmed")


class NoBirthTimes(OnStorage, HabitTest):
    """Like NFS, ramfs has neither birth times nor events with names."""

    @classmethod
    def setUpClass(cls):
        cls.bring_up_for_habits()
        mount(cls.addClassCleanup, "-t", "ramfs", "-o", "mode=755", "none", cls.storage)

    def test_a_verified_job_reads_directories_in_the_real_order(self):
        habit = Habit("find d > r", "mkdir d; touch d/{c,e,a,d,b}; find d > real")
        run = self.start("verified-order", habit, "--nexa-redundancy=2")
        self.assertEqual(self.ending(run), {"COMPLETED"})
        self.assertEqual(*((run.root / "home/project" / name).read_text()
                           for name in ("r", "real")))

    def test_the_order_of_a_deleted_directory_blames_no_node(self):
        # The first job makes nexad trust the replicas of this script.
        for count, outcome in ((1, "confirmed"), (20, "differs")):
            habit = Habit("mkdir d; (cd d; touch $(< ../n)); ls -U d > r; rm -r d",
                          f"seq {count} > n")
            self.assert_outcome(self.start(f"gone-{count}", habit, "--nexa-check").job, outcome)
        self.assertNotIn("suspect", self.node_list())

    def test_one_item_of_a_work_list_confirms_only_one_task(self):
        # Without events, each task may have written the other one's result too.
        ways = {"for f in a b c; do mkdir $f 2>&- && break; done": ["partly", "unchecked"],
                "for f in x y; do mkdir $f.lock 2>&- && break; done": ["partly", "unchecked"],
                "f=$SLURM_ARRAY_TASK_ID; mkdir $f; echo 1 > settings": ["partly", "partly"]}
        for number, (choice, outcomes) in enumerate(ways.items()):
            first, last = self.new_gate(), self.new_gate()
            habit = Habit(f"{first}; {choice}; echo $f > $f/r; {last}", "mkdir x y", "--array=1-2")
            run = self.start(f"list-{number}", habit, "--nexa-check")
            for gate in (first, last):
                gate.wait_for_replicas(2)
                gate.open()
            self.assertEqual(sorted(row["outcome"] for row in self.rows_of(run)), outcomes)


class WholeSeconds(OnStorage, HabitTest):
    """Like Lustre, ext4 with small inodes keeps times in whole seconds."""

    @classmethod
    def setUpClass(cls):
        cls.bring_up_for_habits()
        disk = cls.storage.with_name("disk")
        subprocess.run(["mkfs.ext4", "-q", "-I", "128", "-N", "50000", "-O", "^has_journal",
                        disk, "8G"],
                       check=True, capture_output=True)
        mount(cls.addClassCleanup, "-o", "loop", disk, cls.storage)


class Automounted(OnStorage, HabitTest):
    """Each job has a mount of its own, which expires while its replicas run unless it is busy."""

    @classmethod
    def setUpClass(cls):
        cls.bring_up_for_habits()
        cls.server = cls.storage.with_name("server")
        cls.server.mkdir(mode=0o700)
        mount(cls.addClassCleanup, "-t", "tmpfs", "-o", "mode=755,shared", "none", cls.storage)

    def new_root(self, name):
        if name.startswith("plain-"):
            return self.storage.with_name(name)
        (self.server / name).mkdir()
        self.attach(name)
        return self.storage / name

    def attach(self, name):
        (self.storage / name).mkdir()
        subprocess.run(["mount", "--bind", self.server / name, self.storage / name], check=True)

    def names_with_replicas(self):
        names, home = set(), f"\0HOME={self.storage}/".encode()
        for process in filter(str.isdigit, os.listdir("/proc")):
            with contextlib.suppress(OSError):
                variables = Path("/proc", process, "environ").read_bytes()
                if b"\0SLURM_NEXA_VIEW=" in variables and home in variables:
                    names.add(variables.partition(home)[2].partition(b"/")[0].decode())
        return names

    def await_checks(self, runs):
        done, busy = threading.Event(), set()

        def expire():
            while not done.wait(0.2):
                for name in self.names_with_replicas():
                    if subprocess.run(["umount", self.storage / name], capture_output=True,
                                      check=False).returncode:
                        busy.add(name)
                    else:
                        (self.storage / name).rmdir()
                        self.attach(name)

        automounter = threading.Thread(target=expire)
        automounter.start()
        try:
            rows = super().await_checks(runs)
        finally:
            done.set()
            automounter.join()
        self.assertIn("checked-computes_then_appends", busy)
        return rows


def in_scratch(directory, then=""):
    return Habit(f"set -e; cp in.dat {directory}; cd {directory}; tac in.dat > r\n"
                 f"cp r $SLURM_SUBMIT_DIR; {then}", log_varies=True, is_essential=True)


OF_THE_SITE = {
    "exported_variable": Habit("echo ${SITE_THREADS:?} > r", log_varies=True, is_essential=True),
    "scratch_of_prolog": in_scratch("${JOB_SCRATCH:?}"),
    "file_of_prolog": in_scratch("$JOB_SCRATCH", "cp given ~/project"),
    "scratch_by_its_name": in_scratch("$SITE/unnamed/job.$SLURM_JOB_ID"),
    "scratch_of_task_prolog": in_scratch("${WORK:?}", "cd; rm -r $WORK"),
    "scratch_in_a_step": in_scratch("$TMPDIR", "srun sh -c 'cat $TMPDIR/r' > $HOME/project/s"),
}


class WithPrologs(OnStorage, HabitTest):
    """The site prints a header, exports variables, and gives each job scratch directories."""

    habits = HABITS | OF_THE_SITE

    @classmethod
    def setUpClass(cls):
        site = Path(tempfile.mkdtemp(prefix="nexa-site-"))
        cls.addClassCleanup(shutil.rmtree, site)
        for name, mode in ((".", 0o755), ("local", 0o755), ("unnamed", 0o711), ("work", 0o1777)):
            (site / name).mkdir(exist_ok=True)
            (site / name).chmod(mode)
        local, unnamed, work = (f"{site}/{name}$SLURM_JOB_ID"
                                for name in ("local/", "unnamed/job.", "work/"))
        scripts = {
            "Prolog": f"install -d -m 700 -o $SLURM_JOB_UID {local} {local}/tmp {unnamed}\n"
                      f"echo 7 > {local}/given",
            "Epilog": f"rm -rf {local} {unnamed} {work}",
            "TaskProlog": f"""mkdir -p {work}
                [ -n "$SLURM_STEP_ID$SLURM_ARRAY_JOB_ID" ] ||
                    echo "print Starting job $SLURM_JOB_ID now"
                printf 'export %s\\n' SITE={site} SITE_THREADS=3 WORK={work} \\
                    JOB_SCRATCH={local}
                [ "$TMPDIR" = "${{SCRATCH:-none}}" ] || echo export TMPDIR={local}/tmp"""}
        for name, text in scripts.items():
            (site / name).write_text(f"#!/bin/sh\nPATH=/usr/bin:/bin\n{text}\nexit 0\n")
            (site / name).chmod(0o755)
        cls.bring_up_for_habits(*(f"{name}={site / name}" for name in scripts))

    def test_verified_jobs_get_the_variables_and_directories(self):
        self.assert_verified_like_plain(OF_THE_SITE)


if __name__ == "__main__":
    slurm_lab.main(own_mounts=True)
