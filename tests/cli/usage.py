"""How the command is called: help, version, mistyped words, exit codes, streams."""

import json
import re

import common
from common import CommandTest

COMMANDS = ["", "sim", "sim run", "replay", "policy", "policy list", "policy doc", "policy check",
            "policy new", "sim external", "result", "result compare", "result comparators",
            "result ensemble", "node", "node profile", "node show", "attest", "attest verify",
            "attest sign", "attest archive", "key", "key new", "key show", "key add",
            "key revoke", "schema", "run", "submit", "queue", "explain", "cancel", "job",
            "job show", "job verdict", "job result", "job log", "node list", "node drain", "credit",
            "credit balance", "credit statement", "credit grant", "credit transfer", "dispute",
            "dispute open", "dispute list", "node join", "doctor", "slurm-job", "tune",
            "tune apply", "tune evaluate", "slurm-check", "slurm-step", "sim compare", "site",
            "site export", "completion", "token", "token create", "token list", "token revoke",
            "agent", "agent join", "agent run", "agent set", "agent status", "agent pause",
            "agent resume", "node revoke", "node withdraw", "dashboard",
            "job list", "job submit", "job cancel", "job explain", "check", "sim checks",
            "wait", "job wait", "rehearse"]


class Help(CommandTest):
    def test_without_arguments_the_help_is_printed(self):
        text = self.succeeds()
        self.assertEqual(text, self.succeeds("--help"))
        for command in ("run", "queue", "job", "sim", "replay", "policy", "result", "node"):
            self.assertRegex(text, rf"(?m)^  {command} ")
        self.assertNotIn("slurm-job", text)  # Slurm's plugin calls it

    def test_each_help_fits_a_screen_and_ends_with_two_examples(self):
        for command in COMMANDS:
            text = self.succeeds(*command.split(), "--help").rstrip()
            self.assertLessEqual(len(text.splitlines()), 40, command)
            self.assertLessEqual(max(map(len, text.splitlines())), 100, text)
            if command != "node":
                last = text.splitlines()[-3:]
                self.assertEqual(last[0], "Examples:", text)
                for example in last[1:]:
                    self.assertTrue(example.startswith("  nexa " + command), example)

    def test_the_options_for_a_site_are_named_and_have_a_page_of_their_own(self):
        self.assertIn("--gpu-speed --rewrite", self.succeeds("sim", "compare", "--help"))
        self.assertRegex(self.succeeds("help", "site-options"), r"--rewrite RULE .* Change jobs")

    def test_the_commands_are_grouped_by_audience(self):
        title, *groups = self.succeeds("--help").split("\nFor ")
        self.assertIn("verify", title)
        found = {group.split(":")[0]: re.findall(r"(?m)^  (\w+)  ", group) for group in groups}
        self.assertIn("submit", found["researchers"])
        self.assertEqual(found["contributors of machines"], ["agent"])
        self.assertIn("doctor", found["administrators"])
        self.assertIn("sim", found["policy tuners"])

    def test_help_as_a_command(self):
        for command in ("", "job", "job show", "sim run", "job list"):
            self.assertEqual(self.succeeds("help", *command.split()),
                             self.succeeds(*command.split(), "--help"))
        for option in ("--json", "--server", "--token", "--verbose", "--version"):
            self.assertIn(option, self.succeeds("help", "options"))
        self.fails(2, "help", "verdict", says="did you mean 'nexa job verdict'?")

    def test_each_spelling_of_the_output_option_works_wherever_one_does(self):
        for command in ("run", "job result", "sim run", "tune apply", "attest archive", "key new",
                        "ledger prove", "ledger checkpoint", "ledger witness", "ledger export",
                        "result ensemble", "policy new", "cluster init"):
            line = re.search(r"(?m)^  (-o,\S+)", self.succeeds(*command.split(), "--help"))
            self.assertLessEqual({"-o", "--out", "--output"}, set(line[1].split(",")), command)
        for flag in ("-o", "--out", "--output"):
            self.succeeds("key", "new", "example.org/a", flag, f"key{flag}")
            self.assertIn(f"key{flag}", self.files())

    def test_the_version_names_commit_and_compiler(self):
        self.assertRegex(self.succeeds("--version"),
                         r"^nexa \d+\.\d+\.\d+(-dev)? "
                         r"\(commit ([0-9a-f]{12}(-dirty)?|unknown), .+\)\n$")

    def test_the_changelog_the_client_and_the_image_have_the_same_version(self):
        version = self.succeeds("--version").split()[1]
        for name, text in (("CHANGELOG.md", f"\n## {version} "),
                           ("clients/python/pyproject.toml",
                            f'version = "{version.replace("-dev", ".dev0")}"'),
                           ("deploy/kubernetes/kustomization.yaml", f"newTag: {version}}}")):
            self.assertIn(text, (common.SOURCES / name).read_text(), name)


class Mistakes(CommandTest):
    def test_mistyped_words_are_answered_with_a_suggestion(self):
        for words, message, hint in [
                (["sm", "run"], "unknown command 'nexa sm'", "'sim'"),
                (["sim", "rnu"], "unknown command 'nexa sim rnu'", "'run'"),
                (["sim", "run", "--workloda", "x"],
                 "unknown option '--workloda' for 'nexa sim run'", "'--workload'"),
                (["sim", "run", "--sed=1"], "unknown option '--sed'", "'--seed'"),
                (["policy", "list", "--jsn"], "unknown option '--jsn'", "'--json'"),
                (["schema", "scenaro"], "no schema for 'scenaro'", "'scenario'")]:
            self.fails(2, *words, says=[f"nexa: error: {message}", f"did you mean {hint}?"])

    def test_a_wrong_guess_names_the_right_command(self):
        for guess, command in [
                ("status", "queue"), ("jobs", "queue"), ("squeue", "queue"), ("sbatch x", "submit"),
                ("verdict 17", "job verdict"), ("logs 17", "job log"), ("nodes", "node list"),
                ("list nodes", "node list"), ("jobs show 1", "job show"), ("job ls", "job list"),
                ("job status 17", "job show"), ("job kill 17", "job cancel"),
                ("job run job.yaml", "run"), ("job 17", "job show 17"),
                ("result 17", "job result"), ("sim demo.yaml", "sim run demo.yaml"),
                ("key create", "key new"), ("token new", "token create"),
                ("fetch 2", "job result"), ("result get 2", "job result"),
                ("status 2", "job show 2"),
                ("get jobs", "job list"), ("get nodes", "node list"), ("verify job.yaml", "run"),
                ("check job.yaml", "submit --dry-run"), ("worker list", "node list"),
                ("node resume n1", "node drain --undo"), ("undrain n1", "node drain --undo"),
                ("credits", "credit"), ("version", "--version"),
                ("verify", "attest verify' or 'nexa ledger verify")]:
            with self.subTest(guess):
                self.fails(2, *guess.split(), says=f"did you mean 'nexa {command}'?")

    def test_wrong_values_of_options(self):
        for words, message in [
                (["--seed", "abc"], "'abc' is not an integer from 0"),
                (["--seed", "-1"], "'-1' is not an integer from 0"),
                (["--first", "0"], "'0' is not an integer from 1"),
                (["--first"], "--first"),
                (["--progress", "loud"], "loud"),
                (["--color", "red"], "red"),
                ([], "nothing to simulate")]:
            text = self.fails(2, "sim", "run", *words, says=message)
            self.assertRegex(text, r"^nexa: error: [^A-Z]")

    def test_what_stands_for_a_script_of_slurm_needs_its_job(self):
        for words in ([], ["/tmp/script.sh", "--json", "run"]):
            self.fails(2, "slurm-job", *words,
                       says="not running in a job submitted by 'sbatch --nexa-…'")
            self.fails(2, "slurm-step", *words,
                       says="not running in a step started by 'srun --nexa-…'")

    def test_a_group_of_commands_alone_is_not_enough(self):
        self.fails(2, "sim", says="'nexa sim' requires a subcommand")
        self.fails(2, "policy", says="one of: list, doc, check, new")

    def test_with_json_even_wrong_usage_is_one_document_on_standard_output(self):
        for words in (["sm", "--json"], ["sim", "run", "--json"], ["--json", "policy", "doc", "x"],
                      ["sim", "run", "--json", "--seed", "x"]):
            done = self.nexa(*words)
            self.assertEqual((done.returncode, done.stderr), (2, ""), words)
            self.assertEqual(set(json.loads(done.stdout)["error"]) - {"count", "all"},
                             {"code", "message", "where", "hint"})


class Schema(CommandTest):
    def test_each_schema_is_json_of_draft_7(self):
        for kind in ("scenario", "platform", "policy", "tiers", "study"):
            schema = json.loads(self.succeeds("schema", kind))
            self.assertIn("draft-07", schema["$schema"])
            self.assertTrue(schema["title"])


if __name__ == "__main__":
    common.main()
