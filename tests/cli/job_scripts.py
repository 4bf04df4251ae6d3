"""With default settings, a failure in a pipe fails a script, and no output is silently lost."""

import gzip
import json

import common
from daemon_lab import DaemonTest

MANY_COMMANDS = "for i in {1..99}; do (:); done"
FOR_MANY_COMMANDS = {"time_limit": "5m"}  # 5,000 forks take over a minute on busy cores


class ScriptTest(DaemonTest):
    def setUp(self):
        super().setUp()
        self.write("data/reads.txt", "reads\n")
        self.start_daemon()

    def decided(self, script, state, **keys):
        job = self.submit(json.dumps({"name": "job", "script": script, "outputs": ["out"],
                                      "time_limit": "1m", **keys}))
        self.assertEqual(self.wait_for([job], 360)[job], state,
                         script + self.nexa("job", "verdict", job).stdout)
        return job

    def result(self, script, **keys):
        job = self.decided(script, "accepted", **keys)
        self.succeeds("job", "result", job, "--output", self.folder / f"result-{job}")
        return self.folder / f"result-{job}"

    def failure(self, script, **keys):
        return self.nexa("job", "verdict", self.decided(script, "failed", **keys)).stdout


class Pipes(ScriptTest):
    def test_a_command_that_fails_in_a_pipe_fails_the_job(self):
        for line in ("cat lost | wc -l", "seq 3 | cat - lost | sort", "n=$(cat lost | wc -l)",
                     "f() { cat lost | head; }; f", "(cat lost | sort)", "eval 'cat lost | sort'",
                     "{ cat lost; echo 1; } | head -1",
                     "yes | { head -1; cat lost; } | sort"):
            with self.subTest(line):
                self.assertIn("lost: No such file", self.failure(f"{line}\necho 1 > out"))

    def test_a_command_fails_the_job_where_bash_drops_its_status(self):
        for line in ('echo "n=$({})"', "f() {{ local n=$({}); }}; f", "paste <({})",
                     "for n in $({}); do :; done", 'echo "$(echo "$({})")"; exec touch out',
                     "{} & wait", "f() {{ {}; }}; f & wait", "{} & sleep 0.2 | cat & wait",
                     "set -E; trap '/bin/echo no; exit 1' ERR; echo \"$({})\"",
                     "false & p=$!; {} & wait $p || true; wait", "({} || exit 1) & wait",
                     "{} & p=$!; true & wait $p $!", "{{ sleep 0.2; {}; }} &",
                     "echo | while read -r; do {} & done; wait", 'cat <<< "$({})"',
                     'f() {{ {}; echo 5; }}; echo "$(f)"', '/bin/echo "$({})" | cat',
                     "perl -e 'sleep 1; 1 while wait > 0' <({}) | cat"):
            for command in ("cat lost | wc -l", "zcat /dev/zero"):
                with self.subTest(line, command=command):
                    script = f"echo 1 > out\n{line.format(command)}\ntrue"
                    self.assertRegex(self.failure(script), "line 2: .* has failed with status 1")
        handled = ("n=$({}) || true", 'echo "$({} || true)"', 'if [ "$({})" = 0 ]; then :; fi',
                   "if (( $({}) > 0 )); then :; fi", "{} || true & wait", "yes | head -1 & wait",
                   "sleep 9 | cat & kill -9 %%; wait", "set +e; {} & wait; set -e",
                   "{} & wait $! || true", "sleep 0.2 | {} & wait -n || true",
                   "sleep 9 | grep x & kill $(jobs -p); wait",
                   "sleep 99 & pkill -P $$ sleep; wait", "head -1 <(yes)",
                   "p=$(sleep 99 >&- & echo $!); kill -9 $p", "( {} & wait ) || true",
                   'set +e; (set -e; echo "$({})"); set -e', "cmp <({}) <(yes) || true",
                   'set +o pipefail; echo "$({})"', "{} & wait", "touch out")
        self.decided("\n".join(line.format("cat lost | wc -l") for line in handled), "accepted")

    def test_sigterm_is_a_failure_unless_the_script_sends_it(self):
        self.assertIn("status 143", self.failure("touch out; sh -c 'kill $$' & wait"))
        self.decided("touch out; sleep 99 & jobs -p | xargs kill; wait", "accepted")

    def test_the_script_is_not_sourced(self):
        script = ("for i in $(seq 30); do true & true & wait %1 %2; done\n"
                  "(return 0 2>&-) || echo ${BASH_ENV-none} > out")
        self.assertEqual((self.result(script) / "out").read_text(), "none\n")
        self.write("data/start.sh", "from=$unset_name/start\n")
        out = self.result("echo $from $BASH_ENV > out", inputs=[str(self.folder / "data/start.sh")],
                          environment={"BASH_ENV": "/input/start.sh", "POSIXLY_CORRECT": "1"})
        self.assertEqual((out / "out").read_text(), "/start /input/start.sh\n")

    def test_a_trap_interrupts_the_wait_for_a_pipe(self):
        script = ("trap 'echo trapped > out; kill %1; exit 0' USR1; sleep 999 | cat &\n"
                  "while sleep 0.2; do kill -USR1 $$ || break; done & wait")
        self.assertEqual((self.result(script) / "out").read_text(), "trapped\n")

    def test_a_writer_that_only_got_sigpipe_has_not_failed(self):
        lines = {"seq 999999 | sort -n | head -1": "1", "yes | cat | head -1": "y",
                 'x=$(yes a | head -1); echo "$x"': "a", "f() { yes b | cat; }; f | head -1": "b",
                 "(yes c | head -1)": "c",
                 f"while /bin/echo d; do {MANY_COMMANDS}; done | head -1": "d",
                 "while :; do echo e; done | head -1": "e",
                 "if yes | grep -q y; then echo found; else echo missed; fi": "found",
                 "! yes | grep -q y || echo negated": "negated",
                 "(shopt -s lastpipe; yes f | read -r x; echo $x)": "f",
                 "{ seq 999999; echo done > w; } | head -0; cat w": "done",
                 "sh -c 'yes g; exit $?' | head -1": "g",
                 "exec 3< <(echo; sleep 999); read -r <&3; (kill $!); cat <&3; echo h": "h",
                 "false | cat || echo caught": "caught",
                 "(set +o pipefail; false | echo lenient)": "lenient",
                 "echo ${LD_PRELOAD-none}:$#": "none:0"}
        out = self.result("exec > out\n" + "\n".join(lines), **FOR_MANY_COMMANDS) / "out"
        self.assertEqual(out.read_text().split(), list(lines.values()))

    def test_a_program_that_ignores_sigpipe_fails_only_if_its_output_was_taken(self):
        count = "python3 -c 'for i in range(10**7): print(i)'"
        lines = {f"{count} | head -1": "0", f"timeout 50 {count} $(echo word) | head -1": "0",
                 f"if {count} | grep -q 5; then echo found; else echo missed; fi": "found",
                 "echo 999999 | xargs seq | head -1": "1",
                 "python3 -c 'print(7); exit(3)' | head -1 || echo failed": "7 failed",
                 "{ seq 999999; false; } | head -1 || echo failed": "1 failed",
                 f"f() {{ echo h; {count}; echo on > w; }}; if f | grep -q 5; then cat w; fi": "on",
                 f"for i in 1 2 3; do {count}; echo $i > w; done | head -1; cat w": "0 3",
                 f"{{ {count}; python3 -c 'exit(3)'; }} | head -1 || echo failed": "0 failed",
                 "python3 -uc 'import time; print(8); time.sleep(2.5)\nwhile 1: print()' | head -1":
                 "8"}
        out = self.result("exec > out\n" + "\n".join(lines)) / "out"
        self.assertEqual(out.read_text().split(), " ".join(lines.values()).split())

    def test_an_early_reader_hides_no_failure_of_a_writer_with_little_more_to_say(self):
        for line in ("python3 -c 'import json; json.loads(\"{\")' 2>&1 | head -1",
                     "seq 999999 > n; cat lost n | head -1",
                     "for s in $(seq 9); do echo $s; sleep 1; touch $s; done | head -1",
                     "sh -c 'echo 1; sleep 0.3; echo 2; echo 3; exit 3' | head -1"):
            with self.subTest(line):
                self.failure(f"{line}\necho 1 > out")

    def test_an_early_reader_cuts_no_copy_short(self):
        script = ("exec 3> log; yes | head -1 > out\n"
                  "seq 999999 | tee all | head -1 >> out; wc -l < all >> out\n"
                  "seq 999999 | awk '1; NR % 99999 == 1 {print >> \"a\"; close(\"a\")}' | head -0\n"
                  "wc -l < a >> out; seq 999999 | tee >(wc -l >> out) | head -0")
        self.assertEqual((self.result(script) / "out").read_text().split(),
                         ["y", "1", "999999", "11", "999999"])

    def test_echo_expands_no_backslash_of_a_value(self):
        value = r'@II\tI\\c{"a":"\n"}'
        script = ('exec > out; echo "$v"; echo $v; echo "\\"$v\\""; echo "$(printf \'%s\\n\' "$v")"'
                  '; echo -E "$v"; echo -e "a\\tb"; sh -c \'echo "a\\tb"\'')
        lines = (self.result(script, environment={"v": value}) / "out").read_text().splitlines()
        self.assertEqual(lines, [value, value, f'"{value}"', value, value, "a\tb", lines[-1]])
        if lines[-1] == "a\tb":
            for script in ('echo "1\\t$v" > out', "echo '\\begin{table}' > out",
                           "echo '\\toprule' > out"):
                self.assertIn("use printf", self.failure(script, environment={"v": value}))

    def test_an_early_reader_skips_no_command_of_a_loop_or_group(self):
        writers = {"for i in $(seq 30); do /bin/echo $i; sleep 0.15; echo >> rows; done": "30",
                   "for i in $(seq 30); do (echo $i); sleep 0.15; echo >> rows; done": "30",
                   "{ yes | while read -r y; do echo $y; done; echo > rows; }": "1",
                   "{ (yes; echo > rows); echo >> rows; }": "2"}
        script = "\n".join(f": > rows; {one} | head -1; wc -l < rows >> out" for one in writers)
        self.assertEqual((self.result(script) / "out").read_text().split(), list(writers.values()))

    def test_a_loop_that_is_given_up_fails_the_job(self):
        script = f"while :; do /bin/echo; {MANY_COMMANDS}; done | head -1 > out"
        self.assertRegex(self.failure(script, **FOR_MANY_COMMANDS),
                         "SIGPIPE.*a loop or tee had more to do")

    def test_a_pipe_carries_what_it_would_in_any_shell(self):
        lines = {"seq 300000 | cat | tail -1": "300000", "x=$(seq 50000); echo ${#x}": "288893",
                 "{ (sleep 0.2; echo late) & echo early; } | sort | paste -sd,": "early,late",
                 "seq 20000 | { sleep 0.2; wc -l; }": "20000",
                 "echo ready > log; tail -f log | grep -m1 ready": "ready",
                 "f() { timeout 50 tail -f log; :; }; f | grep -m1 ready": "ready",
                 "for i in 1 2; do /bin/echo $i; echo x; done | paste -sd,": "1,x,2,x",
                 "{ sh -c 'echo 1; echo 2 >&2; echo 3'; :; } 2>&1 | paste -sd,": "1,2,3",
                 "{ for i in $(seq 99); do /bin/echo; done; touch all; } |"
                 "{ until [ -e all ]; do sleep 0.1; done; wc -l; }": "99"}
        out = self.result("exec > out\n" + "\n".join(lines)) / "out"
        self.assertEqual(out.read_text().split(), list(lines.values()))

    def test_sigpipe_elsewhere_is_a_failure(self):
        for line in ("{0}", "x=$({0})", "echo | {0}", "{0} | sort", "({0}; echo late) | sort",
                     "bash -eo pipefail -c 'yes | head -1; echo late' | sort"):
            with self.subTest(line):
                script = line.format("sh -c 'kill -PIPE $$'") + "\necho 1 > out"
                self.assertIn("SIGPIPE", self.failure(script))

    def test_a_script_keeps_its_interpreter_and_its_libraries(self):
        self.decided("#!/bin/bash -e\nfalse | cat > out", "accepted")
        out = self.result("printenv LD_PRELOAD > out", environment={"LD_PRELOAD": "libm.so.6"})
        self.assertEqual((out / "out").read_text(), "libm.so.6\n")


class BackgroundProcesses(ScriptTest):
    def test_a_writer_that_outlives_the_script_completes_its_output(self):
        numbers = "".join(f"{n}\n" for n in range(1, 200001))
        for start in ("", "#!/bin/bash\n"):
            with self.subTest(start):
                out = self.result(f"{start}seq 200000 | tee >(gzip -9 > out) | wc -l") / "out"
                self.assertEqual(gzip.decompress(out.read_bytes()).decode(), numbers)
        script = "echo a | while read -r s; do (sleep 1; echo $s > $s.txt) & done; wait; > b.txt"
        self.assertEqual((self.result(script, outputs=["*.txt"]) / "a.txt").read_text(), "a\n")

    def test_work_is_waited_for_however_long_it_takes(self):
        script = ("(for i in 1 2 3 4; do sleep 1; echo $i >> out; done\n"
                  " timeout 7 md5sum /dev/zero || echo done >> out) &")
        self.assertEqual((self.result(script) / "out").read_text().split(), [*"1234", "done"])

    def test_idle_daemons_and_the_rest_of_a_killed_loop_are_killed(self):
        script = ("setsid sh -c 'while date; do sleep 0.5; done' > log &\n"
                  "while sleep 99; do :; done & until pgrep -P $! sleep; do sleep 0.1; done\n"
                  "kill $!; echo 1 > out")
        result = self.result(script, outputs=["out", {"path": "log", "compare": False}])
        self.assertEqual((result / "out").read_text(), "1\n")

    def test_an_idle_process_that_holds_an_output_fails_the_job(self):
        script = "#!/bin/sh\nmkdir out; (echo 1; sleep 999; echo 2) > out/rows &"
        self.assertRegex(self.failure(script), "'out/rows' was still being written .*sleep")

    def test_commands_that_have_not_run_fail_the_job(self):
        for script in ("(sleep 99; echo 2 >> out) &", "sh -c 'sleep 99; echo 2 >> out' &",
                       "perl -e 'sleep 99; open F, \">>out\"' &"):
            with self.subTest(script):
                self.assertIn("had not finished", self.failure(f"echo 1 > out; {script}"))

    def test_a_failed_script_waits_for_nothing(self):
        self.assertIn("exited with status 3", self.failure("md5sum /dev/zero > out & exit 3"))


class Processes(ScriptTest):
    def test_a_command_with_one_process_runs_and_has_its_own_status(self):
        for command, state in (("true", "accepted"), ("false", "failed")):
            job = self.submit(json.dumps({"name": "job", "command": [command], "outputs": [],
                                          "resources": {"processes": 1}}))
            self.assertEqual(self.wait_for([job])[job], state)


class LinksUnderPatterns(ScriptTest):
    def test_a_link_to_another_output_is_delivered(self):
        result = self.result("echo 1 > a.txt; ln -s a.txt latest.txt", outputs=["*.txt"])
        self.assertEqual((result / "latest.txt").read_text(), "1\n")

    def test_any_other_link_is_named(self):
        inputs = [str(self.folder / "data"), str(self.folder / "data/reads.txt")]
        for script, pattern, link in (
                ("ln -s /input/reads.txt b.txt", "*.txt", "b.txt"),
                ("ln -s /input/reads.txt run/b.txt", "**/*.txt", "run/b.txt"),
                ("echo 2 > b.dat; ln -s b.dat b.txt", "*.txt", "b.txt"),
                ("ln -s /input/data kept", "*/*.txt", "kept")):
            with self.subTest(script):
                self.assertRegex(self.failure(f"mkdir run; touch a.txt run/a.txt; {script}",
                                              outputs=[pattern], inputs=inputs),
                                 f"{link}'? is a link")
        result = self.result("mkdir run; touch run/a.txt; ln -s /input/reads.txt .",
                             outputs=["*/*.txt"], inputs=inputs)
        self.assertEqual([path.name for path in result.iterdir()], ["run"])


if __name__ == "__main__":
    common.main()
