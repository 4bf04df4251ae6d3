"""The file tasks.csv, which says what each directory of an array's results holds."""

from __future__ import annotations

import csv
import hashlib
import io
from collections.abc import Callable
from pathlib import Path
from typing import Any, NamedTuple

NAME = "tasks.csv"


class TaskTable(NamedTuple):
    header: str
    tasks: list[dict[str, Any]]

    def text(self) -> bytes:
        return "".join([self.header, *(task["csv"] for task in self.tasks)]).encode()

    def series(self, array: int) -> str:
        """It stays the same while each directory stands for the same task of this array."""
        cells = [cell for task in self.tasks for cell in (task["directory"], *task["values"])]
        return hashlib.sha256("\0".join([str(array), *cells]).encode()).hexdigest()


def _owners(text: str) -> dict[str, list[str]]:
    """The job ID and the values of each directory, without the guards against formulas."""
    rows = [[cell.lstrip("'") for cell in row] for row in csv.reader(io.StringIO(text, newline=""))]
    return {row[1]: [row[2], *row[5:]] for row in rows[1:] if len(row) >= 5}


def claim_directory(directory: Path, array: TaskTable, selected: TaskTable,
                    holds_result: Callable[[Path, int], bool]) -> None:
    """Lists the selected tasks in the directory, beside those of the array that it has already.
    Raises `FileExistsError` if it holds the results of other jobs."""
    path = directory / NAME
    text = path.read_bytes().decode() if path.exists() else array.header
    if text.partition("\n")[0].rstrip().split(",")[:5] != array.header.rstrip().split(",")[:5]:
        raise FileExistsError(f"'{path}' is not a table of tasks; choose another directory")
    before, now = _owners(text), _owners(array.text().decode())
    directory.mkdir(parents=True, exist_ok=True)
    accepted = {task["directory"] for task in array.tasks if task["state"] == "accepted"}
    for name in (entry.name for entry in directory.iterdir()):
        # Earlier releases wrote no table, so the files must show whose they are.
        if (name not in before and name in accepted and name in now
                and holds_result(directory / name, int(now[name][0]))):
            before[name] = now[name]
        if before.get(name) != now.get(name) or (name.isdigit() and name not in now):
            raise FileExistsError(f"'{directory / name}' is from another job; "
                                  "download into a new directory")
    listed = before.keys() | {task["directory"] for task in selected.tasks}
    tasks = [task for task in array.tasks if task["directory"] in listed]
    partial = directory / f".{NAME}.partial"
    partial.write_bytes(TaskTable(array.header, tasks).text())
    partial.replace(path)
