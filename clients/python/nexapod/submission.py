"""Turns the Python values of a job or workflow into a request, and uploads what it needs."""

from __future__ import annotations

import io
import json
import os
import re
import tempfile
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any, BinaryIO, cast

from .local_files import pack_directory, sha256_of, tasks_of_files
from .transport import ApiError, Transport

Document = dict[str, Any]
MOST_TASK_BYTES_IN_REQUEST = 32 << 10


class InvalidWorkflow(ApiError, ValueError):
    """Such as one with an unknown step or a cycle."""


def _plain(value: Any) -> Any:
    """For what `json` cannot write: paths, ranges, and the arrays and scalars of NumPy."""
    if isinstance(value, os.PathLike):
        return os.fspath(value)
    if isinstance(value, Mapping):
        return dict(value)
    if hasattr(value, "dtype") and hasattr(value, "to_numpy"):  # a column of pandas
        return value.to_numpy()
    if isinstance(value, range) or (hasattr(value, "dtype") and value.ndim > 0):
        return list(value)
    if hasattr(value, "dtype"):
        # As a Python float, a float32 of 0.1 would be 0.10000000149011612.
        return value.item() if value.dtype.kind in "biu" else str(value)
    raise TypeError(f"a job cannot contain a value of type {type(value).__name__}")


def _json(value: Any) -> bytes:
    return json.dumps(value, ensure_ascii=False, default=_plain).encode()


def _range_text(indexes: range) -> str:
    if not indexes or indexes.start < 0 or indexes.step < 0:
        raise ValueError(f"{indexes} does not count upwards from 0 or more; pass it as 'values'")
    return f"{indexes[0]}-{indexes[-1]}:{indexes.step}"


class Submitter:
    def __init__(self, transport: Transport) -> None:
        self._transport = transport

    def _post(self, path: str, body: bytes, query: Mapping[str, Any] | None = None,
              kind: str = "yaml") -> Document:
        with self._transport.open("POST", path, query, body,
                                  {"Content-Type": f"application/{kind}"}) as response:
            return cast(Document, json.load(response))

    def _store(self, file: BinaryIO) -> str:
        digest, size = sha256_of(file), file.tell()
        try:
            if self._post("/inputs/search", _json({"sha256": [digest]}), kind="json")["found"]:
                return digest
        except ApiError:
            pass  # a nexad up to 0.2.0; the upload reports any other error
        with self._transport.open("POST", "/inputs", body=file,
                                  headers={"Content-Length": str(size)}) as response:
            return cast(str, json.load(response)["sha256"])

    def upload(self, path: str | Path) -> Document:
        path = Path(path)
        if path.is_dir():
            with cast(BinaryIO, tempfile.TemporaryFile()) as packed:
                pack_directory(path, packed)
                return {"from": os.path.basename(os.path.abspath(path)),
                        "sha256": self._store(packed), "packed": True}
        with path.open("rb") as file:
            return {"from": path.name, "sha256": self._store(file),
                    "executable": os.access(path, os.X_OK)}

    def _uploaded(self, given: Any) -> Any:
        """An input, with its digest if it is a local path. nexad reports what is missing."""
        entry = given if isinstance(given, Mapping) else {"from": given}
        source = entry.get("from")
        if ("sha256" in entry or not isinstance(source, (str, os.PathLike))
                or "://" in str(source) or not os.path.exists(source)):
            return given
        uploaded = self.upload(Path(source))
        return {**uploaded, **entry, "from": uploaded["from"]}

    def _with_uploads(self, job: Mapping[str, Any]) -> Document:
        if not isinstance(job.get("inputs"), (list, tuple)):
            return dict(job)
        return {**job, "inputs": [self._uploaded(one) for one in job["inputs"]]}

    def _tasks_of_table(self, path: str | Path) -> list[Document]:
        """nexad reads the table, with the same code as `nexa`."""
        with open(path, "rb") as file:
            digest = self._store(file)
        try:
            with self._transport.open("GET", f"/tables/{digest}") as response:
                return [json.loads(line) for line in response.read().splitlines()]
        except ApiError as error:
            if error.status != 400:
                raise
            raise ValueError(f"{path}:{str(error).removeprefix('line ')}") from None

    def _prepared(self, given: Mapping[str, Any]) -> tuple[Document, str | None]:
        """The job, and the digest of its tasks if they are too many for a request."""
        job = self._with_uploads(given)
        if isinstance(job.get("array"), range):
            job["array"] = {"range": job["array"]}
        if not isinstance(job.get("array"), Mapping):
            return job, None
        array = job["array"] = dict(job["array"])
        if isinstance(array.get("range"), range):
            array["range"] = _range_text(array["range"])
        if "tasks" in array:
            array["tasks"] = [self._with_uploads(task) for task in array["tasks"]]
        elif "csv" in array:
            array["tasks"] = self._tasks_of_table(array.pop("csv"))
        elif "files" in array:
            array["tasks"] = tasks_of_files(os.fspath(array.pop("files")), self.upload)
        lines = b"".join(_json(task) + b"\n" for task in array.get("tasks", ()))
        if len(lines) <= MOST_TASK_BYTES_IN_REQUEST or "range" in array:
            return job, None
        array["range"] = f"0-{len(array.pop('tasks')) - 1}"
        return job, self._store(io.BytesIO(lines))

    def job(self, job: Mapping[str, Any] | str, rerun: int | None) -> Document:
        if isinstance(job, str):
            return self._post("/jobs", job.encode(), {"rerun": rerun})
        prepared, tasks = self._prepared(job)
        return self._post("/jobs", _json(prepared), {"rerun": rerun, "task_list": tasks})

    def workflow(self, workflow: Mapping[str, Any], force: Sequence[str],
                 directory: str | os.PathLike[str], dry_run: bool) -> Document:
        steps, lists = {}, []
        for name, step in workflow["steps"].items():
            steps[name], tasks = self._prepared(step)
            steps[name].pop("name", None)
            if tasks:
                lists.append(f"{name}:{tasks}")
        # As `nexa` writes it: with %XX for each byte that is not UTF-8.
        origin = re.sub("[\udc80-\udcff]", lambda byte: f"%{ord(byte[0]) - 0xdc00:02X}",
                        os.path.realpath(directory))
        query = {"dry_run": dry_run, "task_lists": ",".join(lists), "directory": origin,
                 "force": force if isinstance(force, str) else ",".join(force)}
        try:
            return self._post("/workflows", _json({"name": workflow["name"], "steps": steps}),
                              query)
        except ApiError as error:
            if error.status != 400:
                raise
            raise InvalidWorkflow(error.problem) from None
