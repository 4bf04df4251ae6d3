"""What a job needs from this machine: packed directories, and the tasks of a pattern."""

from __future__ import annotations

import glob
import hashlib
import os
import re
import shutil
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any, BinaryIO

Document = dict[str, Any]


def sha256_of(file: BinaryIO) -> str:
    file.seek(0)
    digest = hashlib.sha256()
    while piece := file.read(1 << 20):
        digest.update(piece)
    return digest.hexdigest()


def _names_below(directory: Path, prefix: str = "") -> Iterator[str]:
    with os.scandir(directory) as entries:
        for entry in entries:
            if entry.is_dir(follow_symlinks=False):
                yield from _names_below(Path(entry), f"{prefix}{entry.name}/")
            elif entry.is_file() and "\n" not in entry.name:
                yield prefix + entry.name
            else:
                raise ValueError(f"{entry.path!r} is not a regular file with a usable name")


def pack_directory(directory: Path, packed: BinaryIO) -> None:
    """Writes the format nexa.directory/1, with the same bytes as `nexa`."""
    packed.write(b"nexa.directory/1\n")
    for name in sorted(_names_below(directory), key=os.fsencode):
        with (directory / name).open("rb") as file:
            status = os.fstat(file.fileno())
            mode = b"x" if status.st_mode & 0o100 else b"-"
            packed.write(b"%d %s %s\n" % (status.st_size, mode, os.fsencode(name)))
            shutil.copyfileobj(file, packed)
            if file.tell() != status.st_size:
                raise OSError(f"'{directory / name}' changed while it was read")


def tasks_of_files(pattern: str, upload: Callable[[str], Document]) -> list[Document]:
    if "**" in pattern:
        raise ValueError("'files' does not support '**'; write one '*/' for each level")
    if "[:" in pattern:
        raise ValueError("'files' does not support classes such as [:digit:] here; write [0-9]")
    paths = sorted(glob.glob(pattern.replace("[^", "[!")), key=os.fsencode)
    if not paths:
        raise FileNotFoundError(f"'{pattern}' matches no file")
    fixed = re.split(r"[*?[]", pattern)[0].rfind("/") + 1
    tasks = []
    for path in paths:
        source = path.rstrip("/")
        tasks.append({"environment": {"NEXA_ARRAY_VALUE": source[fixed:]},
                      "inputs": [{**upload(path), "from": source, "name": source[fixed:]}]})
    return tasks
