"""`nexa rehearse` judges a batch script without Slurm or privileges, and changes no file."""

import json
import os
import signal
import socket
import subprocess
from pathlib import Path

import common
from daemon_lab import command_lines, wait_until

USER = 65534 if os.geteuid() == 0 else None
SUM = "awk '{ s += $1 } END { print \"sum\", s }' numbers > sum\n"
ID = "cat /proc/sys/kernel/random/uuid"


class RehearsalTest(common.CommandTest):
    def setUp(self):
        super().setUp()
        common.need_sandbox()
        self.program = self.command_for_all()
        self.home = self.folder / "home"
        self.write("home/project/numbers", "1000\n234\n")
        self.write("home/project/sum", "of an earlier run\n")
        self.write("home/elsewhere/counter", "41000\n")

    def contents(self):
        return {path: path.is_file() and path.read_bytes() for path in self.home.rglob("*")}

    def scratch_directories(self):
        return {path for top in ("/tmp", "/var/tmp", "/dev/shm")
                for path in Path(top).glob(".nexapod-??????*")
                if path.exists() and path.owner() == self.home.owner()
                and not path.name.endswith(("-replicas", "-checks"))}

    def begin(self, script, *words, options=()):
        self.write("home/project/job.sh", "#!/bin/bash\n" + script)
        if USER:
            subprocess.run(["chown", "-R", f"{USER}:{USER}", self.home], check=True)
        self.before = self.contents(), self.scratch_directories()
        return subprocess.Popen(
            [self.program, "rehearse", *options, "job.sh", *words], cwd=self.home / "project",
            env={**common.ENVIRONMENT, "HOME": str(self.home)}, user=USER, group=USER, text=True,
            extra_groups=[] if USER else None, stdout=subprocess.PIPE, stderr=subprocess.PIPE)

    def end(self, process, status):
        printed, errors = process.communicate(timeout=300)
        self.assertEqual(process.returncode, status, printed + errors)
        self.assertEqual((self.contents(), self.scratch_directories()), self.before)
        return printed + errors

    def outcome(self, script, outcome, *words, options=()):
        status = {"confirmed": 0, "partly": 6}.get(outcome, 1)
        answer = json.loads(self.end(self.begin(script, *words, options=["--json", *options]),
                                     status))
        self.assertEqual(answer["outcome"], outcome, answer)
        return answer

    def test_a_steady_script_needs_two_runs_and_sees_its_user_and_arguments(self):
        user = USER or os.geteuid()
        script = f'set -eu; [ $(id -u) = {user} ]; [ "$*" = "--json a b" ]; cd $SLURM_SUBMIT_DIR\n'
        self.assertEqual(self.outcome(script + SUM, "confirmed", "--json", "a", "b")["runs"], 2)

    def test_an_injected_fault_is_found_beside_timings(self):
        script = (common.SOURCES / "examples/energy.sh").read_text()
        excused = self.outcome(script, "confirmed")["details"]["excused"]
        self.assertEqual({row["name"] for row in excused}, {"stdout.txt"})
        printed = self.end(self.begin(script, options=["--inject-fault", "energy.txt"]), 1)
        self.assertRegex(printed, r"(?s)would be +differs.*\[338351\].*\[338350\]")
        self.assertIn("no small file 'lost'",
                      self.end(self.begin(script, options=["--inject-fault", "lost"]), 2))

    def test_what_varies_is_named_with_its_cause(self):
        answer = self.outcome(f"{SUM}{ID} > id", "partly")
        self.assertEqual([row["name"] for row in answer["details"]["unverified"]], ["id"])
        draw = "python3 -c 'import random; print(random.random())' > sum"
        self.assertIn("random bytes", self.outcome(draw, "varies")["reason"])

    def test_the_options_in_the_script_apply(self):
        options = "#SBATCH -t 5 --nexa-check --nexa-ignore-lines '^run \\\\w' # --nexa-print=\n"
        script = f"{SUM}echo run $({ID}) >> sum\n"
        self.outcome(options + script, "confirmed")
        self.outcome(script + options, "partly")
        self.assertIn("(", self.end(self.begin("#SBATCH --nexa-ignore-lines=(\n" + SUM), 2))

    def test_every_run_starts_from_the_same_files_wherever_it_writes(self):
        script = ("n=$(< ~/elsewhere/counter); echo $((n + 1)) > ~/elsewhere/counter\n"
                  "echo $n >> sum; rm numbers; mkdir /tmp/once")
        self.assertEqual(self.outcome(script, "confirmed")["details"]["files"], 3)

    def test_a_script_that_fails_or_needs_the_network_is_unchecked(self):
        with socket.create_server(("127.0.0.1", 0)) as server:
            script = f"{SUM}echo > /dev/tcp/127.0.0.1/{server.getsockname()[1]} || exit 3"
            self.assertRegex(self.outcome(script, "unchecked")["reason"], "run 1.*status 3")

    def test_an_interrupt_ends_the_script_and_leaves_nothing(self):
        pause = f"3600.{os.getpid()}"

        def is_running():
            return any(words[1] == pause.encode() for _, words in command_lines())
        process = self.begin(f"{SUM}sleep {pause}")
        wait_until(is_running)
        process.send_signal(signal.SIGINT)
        self.end(process, 130)
        self.assertFalse(is_running())


if __name__ == "__main__":
    common.main()
