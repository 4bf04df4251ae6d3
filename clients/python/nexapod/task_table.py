"""The file tasks.csv, which says what each directory of an array's results holds."""

from __future__ import annotations

import csv
from collections.abc import Iterable
from pathlib import Path
from typing import Any, NamedTuple

NAME = "tasks.csv"


class TaskTable(NamedTuple):
    header: str
    tasks: list[dict[str, Any]]

    def text(self) -> bytes:
        return "".join([self.header, *(task["csv"] for task in self.tasks)]).encode()


def _owners(lines: Iterable[str]) -> dict[str, list[str]]:
    """The job ID and the values of each directory."""
    return {row[1]: [row[2], *row[5:]] for row in csv.reader(lines) if len(row) >= 5}


def claim_directory(directory: Path, array: TaskTable, selected: TaskTable) -> None:
    """Lists the selected tasks in the directory, beside those of the array that it has already.
    Raises `FileExistsError` if it holds the results of other jobs."""
    path = directory / NAME
    header, *lines = (path.read_text(encoding="utf-8") if path.exists()
                      else array.header).split("\n")
    if header.split(",")[:5] != array.header.rstrip("\n").split(",")[:5]:
        raise FileExistsError(f"'{path}' is not a table of tasks; choose another directory")
    before, now = _owners(lines), _owners(task["csv"] for task in array.tasks)
    directory.mkdir(parents=True, exist_ok=True)
    for name in (entry.name for entry in directory.iterdir()):
        # Earlier releases wrote no table.
        if before.get(name) != now.get(name) or (name.isdigit() and name not in now):
            raise FileExistsError(f"'{directory / name}' is from another job; "
                                  "download into a new directory")
    listed = before.keys() | {task["directory"] for task in selected.tasks}
    tasks = [task for task in array.tasks if task["directory"] in listed]
    partial = directory / f".{NAME}.partial"
    partial.write_bytes(TaskTable(array.header, tasks).text())
    partial.replace(path)
