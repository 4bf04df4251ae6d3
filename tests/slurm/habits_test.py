#!/usr/bin/env python3
"""Verification never changes what a job does: each habit runs plain, verified and checked, under
default rules. The user gets the same files, log and end state, or a failure that has changed
nothing."""

import hashlib
import json
import os
import re
import shutil

import slurm_lab
from habits import HABITS
from script_lab import ScriptTest
from slurm_lab import NOBODY

NOT_THE_JOBS = re.compile(r"(^|/)(\.nexapod|nexapod-unverified-[^/]*|slurm-[\d_]+\.out|\.git)(/|$)")
VARYING = re.compile(r"\.cache/|\.sitetool/|__pycache__/")


def tree(root):
    """The mode and content of everything below a directory."""
    found = {}
    for path in root.rglob("*"):
        name = str(path.relative_to(root))
        if NOT_THE_JOBS.search(name):
            continue
        content = os.readlink(path) if path.is_symlink() else None
        if content is None and path.is_file() and not VARYING.search(name):
            content = hashlib.sha256(path.read_bytes()).hexdigest()[:16]
        found[name] = (oct(path.lstat().st_mode), content)
    return found


def log(root):
    return "".join(path.read_text() for path in sorted(root.glob("home/project/slurm-*.out")))


class HabitsTest(ScriptTest):
    maxDiff = None
    plain_runs = {}

    @classmethod
    def setUpClass(cls):
        cls.bring_up(spank_only=True, settings=["MinJobAge=3600"])
        node = cls.lab.own / "node.yaml"
        node.write_text(json.dumps(json.loads(node.read_text()) | {"caches": ["~/.sitetool/"]}))

    def as_user(self, root, *words):
        # Under `make test`, a job's make would print its directory.
        done = self.lab.call("env", "--unset=MAKELEVEL", "--unset=MAKEFLAGS",
                             f"--chdir={root}/home/project", f"HOME={root}/home",
                             f"SCRATCH={root}/scratch", f"COMMON={root}/common",
                             f"NEXA_SOCKET={self.client}", *words, user=NOBODY, seconds=120)
        self.assertEqual(done.returncode, 0, done.stderr)
        return done.stdout

    def start(self, name, kind, *options):
        """The job, its directory, and the files before it."""
        habit, root = HABITS[name], self.lab.folder.parents[1] / kind / name
        for directory in ("home", "home/project", "scratch"):
            (root / directory).mkdir(parents=True)
            shutil.chown(root / directory, NOBODY, NOBODY)
        (root / "common").mkdir()
        (root / "common").chmod(0o1777)
        (root / "job.sh").write_text(f"#!/bin/bash\n{habit.script}\n")
        self.as_user(root, "bash", "-ec", f"seq 9 > in.dat; echo mine > notes.txt\n{habit.setup}")
        before = tree(root)
        job = self.as_user(root, "sbatch", "--parsable", "--time=30", *habit.options.split(),
                           *options, str(root / "job.sh"))
        return int(job), root, before

    def plain(self, name):
        """Both tests compare with one plain run."""
        if name not in self.plain_runs:
            self.plain_runs[name] = self.start(name, "plain")
        return self.plain_runs[name]

    def ending(self, job):
        self.finish(job, seconds=600)
        return set(self.slurm("squeue", "-h", "-tall", "-o%T", f"--job={job}").split())

    def check(self, habit, plain, verified):
        (plain_job, plain_root, _), (job, root, before) = plain, verified
        self.assertEqual(self.ending(plain_job), {habit.state}, log(plain_root))
        self.assertEqual(self.ending(job), {"FAILED" if habit.refused else habit.state}, log(root))
        self.assertEqual(tree(root), before if habit.refused else tree(plain_root), log(root))
        self.assertIn(habit.refused, log(root))
        if habit.refused or habit.state == "FAILED":
            return
        if not habit.may_run_again:
            self.assertNotIn("ran again", log(root))
        if not habit.log_varies:
            self.assertEqual(re.sub(r"(?m)^nexapod: .*\n", "", log(root)), log(plain_root))
        self.assertEqual([path for path in root.rglob(".nexapod/*")
                          if not path.name.startswith("backup-")], [])
        failed = self.slurm("squeue", "-h", "--states=failed", "-o%j")
        self.assertNotRegex(failed, rf"job\.sh-{job}[._]")

    def assert_healthy_nodes(self):
        errors = [f"{path.stem}: {line}" for path in self.lab.folder.glob("log/*.log")
                  for line in path.read_text(errors="replace").splitlines()
                  if re.search("error|drain", line, re.IGNORECASE)]
        self.assertNotRegex(self.slurm("sinfo") + self.lab.succeeds("node", "list"),
                            "drain|suspect|quarantined|faulty",
                            "\n".join([self.slurm("sinfo", "--format=%N %E"), *errors]))

    def test_each_habit_gives_the_plain_result_or_changes_nothing(self):
        names = os.environ.get("NEXA_HABITS", "").split() or HABITS
        runs = {name: (self.plain(name),
                       self.start(name, "verified", "--nexa-redundancy=2")) for name in names}
        for name, (plain, verified) in runs.items():
            with self.subTest(name):
                self.check(HABITS[name], plain, verified)
        self.assert_healthy_nodes()

    def test_each_checked_habit_equals_the_plain_run_and_most_are_confirmed(self):
        names = os.environ.get("NEXA_HABITS", "").split() or HABITS
        runs = {name: (self.plain(name), self.start(name, "checked", "--nexa-check"))
                for name in names}
        others = {}
        for name, ((plain_job, plain_root, _), (job, root, _)) in runs.items():
            with self.subTest(name):
                done = self.lab.nexa("--json", "check", "--wait", job, seconds=600)
                rows = json.loads(done.stdout)["checks"]
                self.assertFalse({row["outcome"] for row in rows} & {"wrong", "differs"}, rows)
                self.assertEqual(self.ending(job), self.ending(plain_job), log(root))
                self.assertEqual(tree(root), tree(plain_root), rows)
                if not HABITS[name].log_varies:
                    self.assertEqual(log(root), log(plain_root))
                self.assertEqual(list(root.rglob(".nexapod")), [])
                if done.returncode != 0:
                    others[name] = [row["reason"] for row in rows if row["outcome"] != "confirmed"]
        print(f"not confirmed, of {len(runs)}:", json.dumps(others, indent=1))
        # The result of these depends on the order in which their tasks run.
        reproducible = {name for name in runs if not HABITS[name].may_run_again}
        self.assertLessEqual(len(reproducible & set(others)), len(reproducible) // 10)
        self.assertNotRegex(self.lab.succeeds("node", "list"), "suspect|quarantined|faulty")


if __name__ == "__main__":
    slurm_lab.main()
