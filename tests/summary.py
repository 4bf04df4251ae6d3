#!/usr/bin/env python3
"""Counts the tests in a directory of ctest's JUnit files, and lists the failures and the skips.

A test program can pass while it skips some of its cases, so its output is searched as well.
If $NEXA_ALLOWED_SKIPS names a file, a skip that matches none of its patterns is a failure.
"""

import os
import re
import sys
from collections import Counter, defaultdict
from fnmatch import fnmatchcase
from pathlib import Path
from xml.etree import ElementTree

SKIPS = re.compile(
    r"^(?P<gtest>\S+:\d+): Skipped\n(?P<gtest_why>.*)"
    r"|^ *(?P<unittest>\w+) \(.*[)\]](?:\n.*)?? \.\.\. skipped (?P<unittest_why>.*)"
    r"|^ *ok \d+ - (?P<node>.*) # SKIP ?(?P<node_why>.*)"
    r"|^(?P<program>)skipped(?::|(?= ['\"])) (?P<program_why>.*)", re.MULTILINE)
# The frameworks' own totals reveal skips whose lines are missing, or mixed with other output.
TOTALS = re.compile(r"^(?:(?:OK|FAILED) \(.*skipped=|\[  SKIPPED \] |# skipped )(\d+)",
                    re.MULTILINE)
# Output that contradicts a pass or a skip, or that is too incomplete to show all skips.
# unittest also runs 0 tests if it skips every class, and then the rules for skips apply.
NO_PASS = re.compile(r"^\[  FAILED  \].*|^Ran 0 tests(?!.*\n\nOK \(skipped=)"
                     r"|^OK \(.*expected failures.*|^# todo [1-9]"
                     r"|test output was removed since it exceeds the threshold", re.MULTILINE)


def skips_of(test):
    """(place, reason) of each skip that GoogleTest, unittest, Node or a test program reports."""
    name, output = test.get("name"), test.findtext("system-out", "")
    skips = []
    for match in SKIPS.finditer(output):
        kind = match.lastgroup.removesuffix("_why")
        case = match[kind].rsplit("/tests/")[-1]
        skips.append((f"{name}: {case}" if case else name, match[kind + "_why"]))
    total = sum(map(int, TOTALS.findall(output))) or test.get("status") in ("notrun", "disabled")
    return skips + [(name, "no reason given")] * (total - len(skips))


def is_allowed(suite, place, reason):
    file = os.environ.get("NEXA_ALLOWED_SKIPS")
    return not file or any(fnmatchcase(f"{suite} {place}: {reason}", pattern)
                           for pattern in Path(file).read_text(encoding="utf-8").splitlines())


def failures_of(suite, test):
    if test.find("failure") is not None:
        return [test.get("name")]
    # ctest reports a test that it could not start like a skipped one, but for the message.
    skipped = test.find("skipped")
    if skipped is not None and not skipped.get("message", "").startswith("SKIP_"):
        return [f"{test.get('name')}: {skipped.get('message')}"]
    output = test.findtext("system-out", "")
    if match := NO_PASS.search(output):
        return [f"{test.get('name')}: {match[0]}"]
    if "[ RUN      ]" in output and "[  PASSED  ]" not in output:
        return [f"{test.get('name')}: the program exited during a test"]
    return [f"by a skip that is not allowed: {suite} {place}: {reason}"
            for place, reason in skips_of(test) if not is_allowed(suite, place, reason)]


def tests_in(path):
    return list(ElementTree.parse(path).iter("testcase"))


def summary_of(path):
    tests = tests_in(path)
    skipped = defaultdict(list)  # by reason, apart from its quotes and paths
    for test in tests:
        for place, reason in skips_of(test):
            skipped[re.sub(r"/\S+", "/...", reason.strip("'"))].append((place, reason))
    earlier = sum("earlier" in test.attrib for test in tests)
    lines = [f"  {earlier} passed in an earlier run, and were not repeated"] if earlier else []
    for kind, skips in skipped.items():
        if len(skips) > 2:
            lines.append(f"  skipped {len(skips)} cases: {kind}")
        else:
            lines += [f"  skipped {place}: {reason}" for place, reason in skips]
    lines += [f"  FAILED {what}" for test in tests for what in failures_of(path.stem, test)]
    return [f"{path.stem}: {len(tests)} tests{'' if skipped else ', none skipped'}", *lines]


def causes_of(path):
    """The first traceback of each failed Python test, for logs of which only the end is kept."""
    found = (re.search(r"^={70}\n((?:.*\n){1,25})", test.findtext("system-out", ""), re.MULTILINE)
             for test in tests_in(path) if test.find("failure") is not None)
    return [line[:200] for match in found if match for line in match[1].splitlines()]


def totals_of(paths):
    """A test that skips any of its cases counts as skipped."""
    count = Counter("failed" if failures_of(path.stem, test) else
                    "skipped" if skips_of(test) else "passed"
                    for path in paths for test in tests_in(path))
    return ", ".join(f"{count[word]} {word}" for word in ("passed", "failed", "skipped"))


if __name__ == "__main__":
    files = sorted(Path(sys.argv[1]).glob("*.xml"))
    for file in files:
        print("\n".join(summary_of(file)))
    for line in [line for file in files for line in causes_of(file)][:100]:
        print(line)
    if files:
        print(totals_of(files))
