"""The calls that researchers need most. `Client.request` reaches all others."""

from __future__ import annotations

import base64
import io
import json
import os
import shutil
import tempfile
import time
from collections.abc import Iterator, Mapping, Sequence
from decimal import Decimal
from http.client import HTTPException, HTTPResponse
from pathlib import Path
from typing import Any, BinaryIO, NamedTuple, TypedDict, cast
from urllib.parse import quote

from .local_files import pack_directory, sha256_of, tasks_of_files, tasks_of_table
from .s3 import S3Prefix, is_s3_url
from .transport import ApiError, Transport
from .workflow import bound, in_order

Document = dict[str, Any]
MOST_TASK_BYTES_IN_REQUEST = 32 << 10


class Job(TypedDict):
    """The members that every job has; the OpenAPI document lists the others."""
    job: int
    name: str
    user: str
    state: str


class Node(TypedDict):
    name: str
    tier: str
    owner: str
    state: str
    cores: int
    price: str
    reputation_ppm: int


class Assurance(NamedTuple):
    """How far a result is verified."""
    level: str  # compared, node_record (accepted without comparison), or unverified
    compared_with: int  # other independent results that agree
    partial: bool  # the job excludes parts from the comparison
    replaced: bool  # an earlier result was wrong; the verdict lists its users in `used_by`

    @property
    def verified(self) -> bool:
        return self.level == "compared"


class Event(NamedTuple):
    type: str  # job, node, ready, or reset: some events were missed
    id: str
    data: Document


def _events_in(response: HTTPResponse) -> Iterator[Event]:
    fields: dict[str, str] = {}
    for line in response:
        name, _, value = line.decode().rstrip("\n").partition(": ")
        if name:
            fields[name] = value
        elif "data" in fields:
            event = Event(fields.get("event", ""), fields.get("id", ""), json.loads(fields["data"]))
            if event.type == "error":
                raise ApiError(event.data)
            yield event
            fields = {}


def _entries_at(entries: list[Document], paths: Sequence[str]) -> list[Document]:
    chosen = {}
    for path in paths:
        below = {entry["name"]: entry for entry in entries
                 if f"{entry['name']}/".startswith(path.rstrip("/") + "/")}
        if not below:
            raise FileNotFoundError(f"the result has no output '{path}'")
        chosen.update(below)
    return list(chosen.values()) if paths else entries


class Client:
    """The defaults are $NEXA_SERVER, $NEXA_TOKEN and $NEXA_FINGERPRINT. Without a fingerprint, the
    one in the token is pinned; if it has none, the system's CAs decide. With a standby, `url`
    has both addresses, separated by a comma."""

    def __init__(self, url: str = "", token: str = "", fingerprint: str = "",
                 timeout: float = 120) -> None:
        self._transport = Transport(url or os.environ.get("NEXA_SERVER", ""),
                                    (token or os.environ.get("NEXA_TOKEN", "")).strip(),
                                    fingerprint or os.environ.get("NEXA_FINGERPRINT", ""), timeout)

    def request(self, method: str, path: str, body: Mapping[str, Any] | None = None,
                **query: Any) -> Document:
        """Any route below /api/v1 that returns JSON."""
        content = None if body is None else json.dumps(body).encode()
        with self._transport.open(method, path, query, content,
                                  {"Content-Type": "application/json"}) as response:
            return cast(Document, json.load(response))

    def _rows(self, path: str, name: str, query: Mapping[str, Any]) -> Iterator[Any]:
        cursor = None
        while True:
            page = self.request("GET", path, cursor=cursor, **query)
            yield from page[name]
            cursor = page.get("next_cursor")
            if cursor is None:
                return

    def _store(self, file: BinaryIO) -> str:
        digest, size = sha256_of(file), file.tell()
        try:
            if self.request("POST", "/inputs/search", {"sha256": [digest]})["found"]:
                return digest
        except ApiError:
            pass  # a nexad up to 0.2.0; the upload reports any other error
        with self._transport.open("POST", "/inputs", body=file,
                                  headers={"Content-Length": str(size)}) as response:
            return cast(str, json.load(response)["sha256"])

    def upload(self, path: str | Path) -> Document:
        """Uploads a file or a directory unless nexad has it, and returns it as an entry for a job's
        `inputs`."""
        path = Path(path)
        if path.is_dir():
            with cast(BinaryIO, tempfile.TemporaryFile()) as packed:
                pack_directory(path, packed)
                return {"from": os.path.basename(os.path.abspath(path)),
                        "sha256": self._store(packed), "packed": True}
        with path.open("rb") as file:
            return {"from": path.name, "sha256": self._store(file),
                    "executable": os.access(path, os.X_OK)}

    def _with_tasks(self, job: Mapping[str, Any]) -> Mapping[str, Any]:
        if not isinstance(job.get("array"), Mapping) or "tasks" in job["array"]:
            return job
        array = dict(job["array"])
        if "csv" in array:
            array["tasks"] = tasks_of_table(array.pop("csv"))
        elif "files" in array:
            array["tasks"] = tasks_of_files(os.fspath(array.pop("files")), self.upload)
        return {**job, "array": array}

    def submit(self, job: Mapping[str, Any] | str, rerun: int | None = None) -> list[int]:
        """Submits the keys of a job file, or its text. Returns several IDs for an array, of which
        the first is the array's. With `rerun`, only the failed and cancelled tasks of that array
        run. An array's `csv` and `files` count from the current directory, and need a mapping."""
        return [one["job"] for one in self._submit(job, rerun=rerun)["jobs"]]

    def _submit(self, job: Mapping[str, Any] | str, **query: int | str | None) -> Document:
        if not isinstance(job, str):
            job = self._with_tasks(job)
            array = dict(job["array"]) if isinstance(job.get("array"), Mapping) else {}
            lines = [json.dumps(task).encode() + b"\n" for task in array.pop("tasks", ())]
            if sum(map(len, lines)) > MOST_TASK_BYTES_IN_REQUEST:
                query["task_list"] = self._store(io.BytesIO(b"".join(lines)))
                job = {**job, "array": {**array, "range": f"0-{len(lines) - 1}"}}
        text = job if isinstance(job, str) else json.dumps(job, ensure_ascii=False)
        with self._transport.open("POST", "/jobs", query, text.encode(),
                                  {"Content-Type": "application/yaml"}) as response:
            return cast(Document, json.load(response))

    def submit_workflow(self, workflow: Mapping[str, Any]) -> dict[str, int | str]:
        """Submits the keys of a workflow file, without the steps that are unchanged. Returns for
        each step its job's ID, or the selector of its array."""
        user = self.request("GET", "/info")["user"]
        jobs: dict[str, int | str] = {}
        steps = list(in_order(workflow["steps"]))
        for step in steps:
            job = {**bound(workflow["steps"][step], jobs), "name": f"{workflow['name']}.{step}"}
            last = cast(Document, next(
                self.jobs(user=user, name=job["name"], newest_first=True, limit=1), {}))
            answer = self._submit(job, reuse=last.get("array", {}).get("first", last.get("job")),
                                  steps=",".join(steps))
            first = answer.get("reused") or answer["jobs"][0]["job"]
            jobs[step] = f"{first}_all" if "array" in job else first
        return jobs

    def array(self, tasks: int | str) -> Document:
        """The `counts` by state and the `tasks` of an array, or of a selector such as "17_failed"
        or "17_[1-5,9]"."""
        return self.request("GET", f"/arrays/{quote(str(tasks), safe='')}")

    def cancel_array(self, tasks: int | str) -> list[int]:
        """Returns the jobs that were still open."""
        cancelled = self.request("POST", f"/arrays/{quote(str(tasks), safe='')}/cancel")
        return [one["job"] for one in cancelled["jobs"]]

    def wait_array(self, tasks: int | str, patience: float = 300) -> Document:
        """Waits as `wait` does for the tasks that are selected now, and then calls `array`."""
        jobs = [one["job"] for one in self.array(tasks)["tasks"]]
        if jobs:
            self._wait(jobs, patience)
        return self.array(tasks)

    def download_array(self, tasks: int | str, directory: str | Path,
                       files: Sequence[str] = ()) -> dict[int, list[Path] | None]:
        """Writes each accepted result to `directory`/INDEX. Returns the files by index, and None
        for a task without a result."""
        return {one["index"]: self.download(one["job"], Path(directory, str(one["index"])), files)
                if one["state"] == "accepted" else None for one in self.array(tasks)["tasks"]}

    def resubmit(self, *jobs: int | str) -> list[int]:
        """Runs those of these jobs and selected tasks again, unchanged, that have failed or were
        cancelled. Name each after those that it depends on."""
        submitted = self.request("POST", "/resubmissions", {"jobs": list(map(str, jobs))})
        return [one["job"] for one in submitted["jobs"]]

    def follow(self, job: int, stream: str = "stdout",
               replica: int | None = None, patience: float = 300) -> Iterator[bytes]:
        """The unverified log of one replica, in pieces, until that replica ends. A line that
        starts with "[nexa: " marks a gap, a restart or the loss of the replica."""
        offset, attempt, run, heard = 0, None, None, time.monotonic()
        while True:
            try:
                part = self.request("GET", f"/jobs/{job:d}/tail", replica=replica, stream=stream,
                                    offset=offset)
            except (ConnectionError, HTTPException, TimeoutError):
                if time.monotonic() - heard > patience:
                    raise
                time.sleep(1)
                continue
            heard, replica = time.monotonic(), part.get("replica", replica)
            is_new = part.get("attempt") != attempt or run not in (None, part.get("run", run))
            attempt, run = part.get("attempt"), part.get("run", None if is_new else run)
            if is_new and offset > 0:
                yield b"\n[nexa: the replica has started again]\n"
                offset = 0
                continue
            if part["offset"] > offset:
                yield b"\n[nexa: %d bytes are no longer kept]\n" % (part["offset"] - offset)
            data = base64.b64decode(part["data"])
            offset = part["offset"] + len(data)
            if part["ended"]:
                if "abandoned" in part:
                    yield f"\n[nexa: the replica has not finished: {part['abandoned']}]\n".encode()
                return
            if data:
                yield data
            else:
                time.sleep(0.3)

    def export(self, job: int | str, url: str, files: Sequence[str] = ()) -> list[str]:
        """Copies the regular files of an accepted result below s3://BUCKET/PREFIX, with boto3. For
        a selector, it copies each task to PREFIX/INDEX. Returns the objects' URLs."""
        if isinstance(job, str):
            tasks = self.array(job)["tasks"]
            if missing := sum(task["state"] != "accepted" for task in tasks):
                raise ValueError(f"{missing} of the tasks of {job} have no result; "
                                 f"{job.partition('_')[0]}_accepted selects the others")
            return [one for task in tasks for one in self.export(
                task["job"], f"{url.rstrip('/')}/{task['index']}", files)]
        prefix = S3Prefix(url)
        result = self.request("GET", f"/jobs/{job:d}/result")
        if result["assurance"]["level"] == "unverified":
            raise ValueError(f"the outputs of job {job} are unverified")
        written = []
        for entry in _entries_at(result["files"], [files] if isinstance(files, str) else files):
            if entry["kind"] == "file":
                with cast(BinaryIO, tempfile.TemporaryFile()) as file:
                    self._fetch(job, result["replica"], entry, file)
                    written.append(prefix.put(file, entry, job))
        return written

    def _fetch(self, job: int, replica: int, entry: Document, file: BinaryIO) -> None:
        query = {"name": entry["name"], "replica": replica}
        with self._transport.open("GET", f"/jobs/{job:d}/file", query) as response:
            shutil.copyfileobj(response, file)
        if sha256_of(file) != entry["sha256"]:
            raise OSError(f"'{entry['name']}' was not downloaded intact")

    def jobs(self, **filters: Any) -> Iterator[Job]:
        """Filters: all, user, state, name, newest_first, tasks."""
        return self._rows("/jobs", "jobs", filters)

    def job(self, job: int) -> Job:
        return cast(Job, self.request("GET", f"/jobs/{job:d}"))

    def cancel(self, job: int) -> None:
        self.request("POST", f"/jobs/{job:d}/cancel")

    def wait(self, job: int, patience: float = 300) -> Document:
        """Returns the verdict. It outlasts `patience` seconds without nexad."""
        self._wait([job], patience)
        return self.request("GET", f"/jobs/{job:d}/verdict")

    def _wait(self, jobs: list[int], patience: float) -> None:
        heard = time.monotonic()
        while True:
            try:
                with self._transport.open("POST", "/wait",
                                          body=json.dumps({"job": jobs}).encode()) as response:
                    try:
                        if any(event.type == "result" for event in _events_in(response)):
                            return
                    finally:
                        heard = time.monotonic()
            except (ConnectionError, HTTPException, TimeoutError):
                if time.monotonic() - heard > patience:
                    raise
            time.sleep(1)

    def assurance(self, job: int) -> Assurance:
        """Unverified until the verdict. `"redundancy": {"min_quorum": 2}` demands a comparison."""
        shown = self.request("GET", f"/jobs/{job:d}")
        found = shown.get("assurance", {})
        return Assurance(found.get("level", "unverified"), found.get("compared_with", 0),
                         found.get("partial", False), "replaced_us" in shown)

    def download(self, job: int, directory: str | Path, files: Sequence[str] = (),
                 replica: int | None = None) -> list[Path]:
        """Writes the regular files of the accepted result, and checks their digests.
        `assurance` says whether that result is verified. `files` names the outputs to write, by
        default all. `replica` takes that replica's files, unverified, also of a failed job."""
        result = self.request("GET", f"/jobs/{job:d}/result", replica=replica)
        if is_s3_url(str(directory)):
            raise ValueError("download() writes to a directory; export() writes to S3")
        root = Path(directory).resolve()
        written = []
        for entry in _entries_at(result["files"], [files] if isinstance(files, str) else files):
            if entry["kind"] != "file":
                continue
            path = (root / entry["name"]).resolve()
            if root not in path.parents:
                raise ValueError(f"'{entry['name']}' lies outside {root}")
            path.parent.mkdir(parents=True, exist_ok=True)
            partial = path.with_name(path.name + ".partial")
            try:
                with partial.open("w+b") as file:
                    self._fetch(job, result["replica"], entry, file)
            except BaseException:
                partial.unlink(missing_ok=True)
                raise
            partial.chmod(partial.stat().st_mode | (0o100 if entry["executable"] else 0))
            written.append(partial.replace(path))
        return written

    def nodes(self, **filters: Any) -> Iterator[Node]:
        """Filters: available, tier, owner."""
        return self._rows("/nodes", "nodes", filters)

    def balance(self) -> Decimal:
        """The credits that the user can spend."""
        balance = self.request("GET", "/credits/balance")
        return Decimal(balance.get("welcome", balance["available"]))

    def statement(self) -> Iterator[Document]:
        return self._rows("/credits/statement", "lines", {})

    def events(self, last_id: str = "") -> Iterator[Event]:
        """Follows events until the connection ends. To resume, pass the last one's ID."""
        headers = {"Last-Event-ID": last_id} if last_id else {}
        with self._transport.open("GET", "/events", headers=headers) as response:
            yield from _events_in(response)
