"""Runs the commands of a page of the manual and checks the output that the page shows.

A fenced `text` block that follows a fenced `sh` block, with only blank lines between them, is the
output of that block. Each of its lines must be a line of the real output, in the same order. `…`
stands for any text within a line or, alone on a line, for omitted lines.
"""

import os
import re
import shlex
import shutil
import subprocess

import common
from common import NEXA, SOURCES, CommandTest

BLOCK = re.compile(r"^```(\w*)[ \t]*\n(.*?)^```[ \t]*$", re.M | re.S)


def page(document):
    return (SOURCES / document).read_text(encoding="utf-8")


def blocks(document, language):
    """The page's fenced blocks of one language, as text."""
    return [body for kind, body in BLOCK.findall(page(document)) if kind == language]


def commands(document):
    """The `nexa` and `sed` lines of the page's `sh` blocks, in order."""
    return [line for block in blocks(document, "sh") for line in block.splitlines()
            if line.startswith(("nexa ", "sed "))]


def examples(text):
    """Each `sh` block of a Markdown text, paired with the output shown for it or with None."""
    found = list(BLOCK.finditer(text))
    pairs = []
    for block, following in zip(found, [*found[1:], None]):
        if block[1] == "sh":
            is_output = (following and following[1] == "text"
                         and not text[block.end():following.start()].strip())
            pairs.append((block[2], following[2] if is_output else None))
    return pairs


def missing_line(shown, printed):
    """The first line of `shown` that `printed` lacks at its place, or None if all are there."""
    remaining = (line.rstrip() for line in printed.splitlines())
    for line in map(str.rstrip, shown.splitlines()):
        if line.strip() in ("", "…"):
            continue
        pattern = re.compile(".*".join(map(re.escape, line.split("…"))))
        if not any(map(pattern.fullmatch, remaining)):
            return line
    return None


def with_path(script):
    """The script, with the `nexa` under test first in its PATH."""
    return f"PATH={shlex.quote(os.path.dirname(NEXA))}:$PATH; {script}"


class PageTest(CommandTest):
    """A test whose directory has the files of a clone that the manual's commands use."""

    def setUp(self):
        super().setUp()
        for directory in ("configs", "examples", "tests/data/hwloc"):
            shutil.copytree(SOURCES / directory, self.folder / directory)
        (self.folder / "scheduler/policies").mkdir(parents=True)
        # Private daemons keep their state in the test's directory, and no other nexad is used.
        self.environment = {**common.ENVIRONMENT, "XDG_STATE_HOME": str(self.folder / "state"),
                            "NEXA_SOCKET": ""}

    def shell(self, script):
        """Runs a script that must succeed. Returns stdout and stderr, as a terminal shows them."""
        done = subprocess.run(["sh", "-euc", with_path(script)], cwd=self.folder,
                              env=self.environment, stdin=subprocess.DEVNULL,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
                              timeout=300, check=False)
        self.assertEqual(done.returncode, 0, script + done.stdout)
        return done.stdout

    def run_page(self, document, at_least, files=(), skip=()):
        """Runs the page's `sh` blocks in order, checks the outputs shown, and returns the outputs.

        `at_least` blocks must run. `files` are (name, text) pairs to write first. A block that
        contains one of the strings in `skip` is not run, and so must show no output."""
        for name, text in files:
            self.write(name, text)
        outputs = []
        for script, shown in examples(page(document)):
            if any(text in script for text in skip):
                self.assertIsNone(shown, f"{document} shows unchecked output of:\n{script}")
                continue
            outputs.append(self.shell(script))
            with self.subTest(document=document, command=script):
                line = missing_line(shown or "", outputs[-1])
                if line is not None:
                    self.fail(f"the page shows\n{line}\nbut the command prints\n{outputs[-1]}")
        self.assertGreaterEqual(len(outputs), at_least, f"{document} lost some commands")
        return outputs
