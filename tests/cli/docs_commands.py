"""The commands of the tuning guide work, and print what its pages show."""

import unittest

import common
from docs_lab import PageTest, blocks, examples, missing_line
from trace_lab import KTH, needs_kth


class Matching(unittest.TestCase):
    PRINTED = "jobs   200\nwait   12.5 s (mean)  \n\npaid   3.25\n"

    def test_lines_may_be_omitted(self):
        for shown in (self.PRINTED, "", "jobs   200\npaid   3.25\n", "…\npaid   3.25\n…\n"):
            self.assertIsNone(missing_line(shown, self.PRINTED), shown)

    def test_an_ellipsis_stands_for_text_within_one_line(self):
        self.assertIsNone(missing_line("wait … s (mean)\npaid   3.…\n", self.PRINTED))
        for line in ("wait … h (mean)", "jobs…3.25"):
            self.assertEqual(missing_line(line, self.PRINTED), line)

    def test_a_wrong_figure_is_found(self):
        for line in ("paid   3.26", "paid   3.2", "paid   3.250", "jobs   2.0", "aid   3.25"):
            self.assertEqual(missing_line(line, self.PRINTED), line)

    def test_order_and_repetition_count(self):
        for shown in ("paid   3.25\njobs   200\n", "jobs   200\njobs   200\n"):
            self.assertEqual(missing_line(shown, self.PRINTED), "jobs   200")

    def test_only_an_adjacent_text_block_is_output(self):
        text = ("```sh\na\n```\n\n```text\nA\n```\n```sh\nb\n```\nProse.\n```text\nB\n```\n"
                "```sh\nc\n```\n```yaml\nC\n```\n```sh\nd\n```\n")
        self.assertEqual(examples(text),
                         [("a\n", "A\n"), ("b\n", None), ("c\n", None), ("d\n", None)])


class Runner(PageTest):
    def failures(self, text, **options):
        """The number of failures that run_page reports for a page."""
        document = self.write("page.md", text)

        class Page(PageTest):
            def runTest(self):
                self.run_page(document, 1, **options)

        return len(Page().run().failures)

    def test_a_page_fails_on_a_wrong_figure_or_a_failed_command(self):
        self.assertEqual(self.failures("```sh\necho 41\n```\n```text\n41\n```\n"), 0)
        self.assertEqual(self.failures("```sh\necho 41\n```\n```text\n42\n```\n"), 1)
        self.assertEqual(self.failures("```sh\nfalse\ntrue\n```\n"), 1)
        self.assertEqual(self.failures("No commands.\n"), 1)

    def test_a_skipped_block_may_show_no_output(self):
        text = "```sh\ntrue\n```\n```sh\nfalse\n```\n"
        self.assertEqual(self.failures(text, skip=["false"]), 0)
        self.assertEqual(self.failures(text + "```text\n42\n```\n", skip=["false"]), 1)


class Pages(PageTest):
    def test_tutorial(self):
        document = "docs/tuning/tutorial.md"
        platform, scenario = blocks(document, "yaml")
        self.run_page(document, 5, [("lab.yaml", platform), ("lab-scenario.yaml", scenario)],
                      skip=["mpirun"])
        self.shell("nexa tune configs/studies/three-tiers.yaml --check")

    @needs_kth
    def test_public_traces(self):
        self.environment["NEXA_TRACES_DIR"] = str(KTH.parents[1])
        self.run_page("docs/reference/workloads.md", 1)

    def test_your_site(self):
        # The export needs Slurm, and the search takes too long.
        self.run_page("docs/tuning/your-site.md", 4, skip=["nexa site export", "nexa tune"])
        self.run_page("docs/tuning/gpu-clusters.md", 1)
        self.shell("nexa tune configs/studies/campus-priorities.yaml --check")

    def test_attacks(self):
        self.run_page("docs/tuning/attacks.md", 3)

    def test_studies(self):
        document = "docs/tuning/studies.md"
        self.run_page(document, 2, [("lab-study.yaml", blocks(document, "yaml")[0])],
                      skip=["order-f1f4.yaml", "mpirun"])
        self.shell("nexa tune configs/studies/order-f1f4.yaml --check")

    def test_rewards(self):
        self.run_page("docs/tuning/rewards.md", 2)

    def test_formulas(self):
        document = "docs/tuning/formulas.md"
        self.run_page(document, 1, [("bargain.yaml", blocks(document, "yaml")[0])])

    def test_writing_a_policy(self):
        self.run_page("docs/tuning/writing-a-policy.md", 1, skip=["make build"])
        self.assertIn("scheduler/policies/xfactor.cpp", self.files())


if __name__ == "__main__":
    common.main()
