#!/usr/bin/env python3
"""Counts the tests in a directory of ctest's JUnit files, and lists every failure and every skip.

A test program can pass while it skips some of its cases, so its output is searched as well.
"""

import re
import sys
from pathlib import Path
from xml.etree import ElementTree

SKIPS = re.compile(
    r"^(?P<gtest>\S+:\d+): Skipped\n(?P<gtest_why>.*)"
    r"|^(?P<unittest>\w+) \(.*\)(?:\n.*)? \.\.\. skipped (?P<unittest_why>.*)"
    r"|^ *ok \d+ - (?P<node>.*) # SKIP ?(?P<node_why>.*)"
    r"|^(?P<program>)skipped: (?P<program_why>.*)", re.MULTILINE)


def skips_in(output):
    """`case: reason` for each skip that GoogleTest, unittest, Node or a test program reports."""
    for match in SKIPS.finditer(output):
        kind = match.lastgroup.removesuffix("_why")
        yield ": ".join(filter(None, [match[kind].rsplit("/tests/")[-1], match[kind + "_why"]]))


def summary_of(path):
    cases = list(ElementTree.parse(path).iter("testcase"))
    lines = []
    for case in cases:
        if case.find("failure") is not None:
            lines.append(f"  FAILED {case.get('name')}")
        skips = list(skips_in(case.findtext("system-out", "")))
        if not skips and case.get("status") in ("notrun", "disabled"):
            skips = ["no reason given"]
        lines += [f"  skipped {case.get('name')}: {skip}" for skip in skips]
    return [f"{path.stem}: {len(cases)} tests{'' if lines else ', none skipped'}", *lines]


if __name__ == "__main__":
    for file in sorted(Path(sys.argv[1]).glob("*.xml")):
        print("\n".join(summary_of(file)))
