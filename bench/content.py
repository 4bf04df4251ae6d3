#!/usr/bin/env python3
"""The comparator `content` on two large files of each format, against hashing both.

usage: content.py BUILD_DIRECTORY [--quick]

Needs netcdf-bin and python3-numpy.
"""
# `measure` has no type annotations.
# mypy: allow-untyped-calls

import hashlib
import json
import multiprocessing
import operator
import sqlite3
import struct
import subprocess
import tempfile
import time
import zipfile
from collections.abc import Callable, Iterator
from contextlib import closing
from pathlib import Path
from typing import Any

import measure

BLOCK = 1 << 17  # numbers


def blocks(size: int, dtype: str, is_rounded: bool) -> Iterator[Any]:
    import numpy  # only in the writer's process, whose memory no measurement inherits
    draw = numpy.random.default_rng(1)
    for _ in range(size // (BLOCK * numpy.dtype(dtype).itemsize)):
        values = draw.uniform(1, 2, BLOCK).astype(dtype)
        yield numpy.nextafter(values, values + 1).astype(dtype) if is_rounded else values


def write_arrays(path: Path, header: bytes, arrays: Iterator[Any], padding: int = 0) -> None:
    with open(path, "wb") as file:
        file.write(header)
        file.writelines(array.tobytes() for array in arrays)
        file.write(bytes(padding))


def netcdf_classic(path: Path, size: int, is_rounded: bool) -> None:
    subprocess.run(["ncgen", "-x", "-o", path], text=True, check=True,
                   input=f"netcdf x {{ dimensions: x = {size // 8}; variables: double u(x); }}")
    with open(path, "rb") as file:
        header = file.read(path.stat().st_size - size)
    write_arrays(path, header, blocks(size, ">f8", is_rounded))


def netcdf4(path: Path, size: int, is_rounded: bool) -> None:
    classic = path.with_suffix(".nc")
    netcdf_classic(classic, size, is_rounded)
    subprocess.run(["nccopy", "-k", "nc4", classic, path], check=True)
    classic.unlink()


def fits(path: Path, size: int, is_rounded: bool) -> None:
    cards = {"SIMPLE": "T", "BITPIX": -32, "NAXIS": 1, "NAXIS1": size // 4}
    header = "".join(f"{key:8}= {value:>20}".ljust(80) for key, value in cards.items()) + "END"
    write_arrays(path, header.ljust(2880).encode(), blocks(size, ">f4", is_rounded), -size % 2880)


def safetensors(path: Path, size: int, is_rounded: bool) -> None:
    header = json.dumps({"w": {"dtype": "F16", "shape": [size // 2], "data_offsets": [0, size]}})
    write_arrays(path, struct.pack("<Q", len(header)) + header.encode(),
                 blocks(size, "<f2", is_rounded))


def sqlite(path: Path, size: int, is_rounded: bool) -> None:
    with closing(sqlite3.connect(path)) as database, database:
        database.execute("CREATE TABLE t (a, b, c, d, e, f, g, h)")
        for values in blocks(size * 3 // 4, "<f8", is_rounded):  # the rest is record headers
            database.executemany("INSERT INTO t VALUES (?,?,?,?,?,?,?,?)",
                                 values.reshape(-1, 8).tolist())


def npz(path: Path, size: int, is_rounded: bool) -> None:
    header = f"{{'descr': '<f8', 'fortran_order': False, 'shape': ({size // 8},), }}\n".encode()
    with zipfile.ZipFile(path, "w") as archive, archive.open("u.npy", "w") as member:
        member.write(b"\x93NUMPY\1\0" + struct.pack("<H", len(header)) + header)
        for values in blocks(size, "<f8", is_rounded):
            member.write(values.tobytes())


def text(path: Path, size: int, is_rounded: bool) -> None:
    lines = "".join(f"{value:.17e}\n" for value in next(blocks(size, "<f8", is_rounded))).encode()
    with open(path, "wb") as file:
        file.writelines([lines] * (size // len(lines)))


FORMATS: dict[str, Callable[[Path, int, bool], None]] = {
    "NetCDF classic, float64": netcdf_classic, "NetCDF-4, float64": netcdf4, "FITS, float32": fits,
    "safetensors, float16": safetensors, "SQLite, 8 columns": sqlite, "zip (npz), float64": npz,
    "text": text}


def hashing_time(paths: list[Path]) -> float:
    begun = time.perf_counter()
    for path in paths:
        with open(path, "rb") as file:
            hashlib.file_digest(file, "sha256")
    return time.perf_counter() - begun


def row_for(name: str, nexa: str, size: int) -> list[str]:
    with tempfile.TemporaryDirectory(prefix="nexa-content-") as directory:
        paths = [Path(directory) / side for side in "ab"]
        with multiprocessing.Pool(2) as pool:
            pool.starmap(FORMATS[name], [(paths[0], size, False), (paths[1], size, True)])
        command = [nexa, "result", "compare", *map(str, paths), "--comparator",
                   "content:rtol=1e-12,rtol32=1e-5,rtol16=2e-3"]
        rounds = [(hashing_time(paths), measure.run(command)) for _ in range(2)]
    hashing = min(seconds for seconds, _ in rounds)
    cost: measure.Cost = min((cost for _, cost in rounds), key=operator.attrgetter("wall"))
    return [name, measure.seconds(cost.wall), f"{cost.wall / hashing:.1f}",
            f"{cost.peak_kib / 1024:.0f}"]


def main() -> None:
    given = measure.parser(__doc__).parse_args()
    nexa = measure.nexa_of(given.build)
    machine = measure.machine_line(measure.machine(nexa))
    rows = [row_for(name, nexa, 1 << (25 if given.quick else 30)) for name in FORMATS]
    table = measure.table(["format", "time", "ratio to hashing", "peak MiB"], rows)
    measure.publish("content", f"{table}\n\n{machine}", given.quick)


if __name__ == "__main__":
    measure.run_main(main)
