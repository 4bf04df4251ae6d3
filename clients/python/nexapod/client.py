"""The calls that researchers need most. `Client.request` reaches all others."""

from __future__ import annotations

import base64
import filecmp
import io
import json
import os
import shutil
import tempfile
import time
import warnings
from collections.abc import Iterator, Mapping, Sequence
from decimal import Decimal
from http.client import HTTPException, HTTPResponse
from pathlib import Path
from typing import Any, BinaryIO, NamedTuple, TypedDict, cast
from urllib.parse import quote

from .local_files import sha256_of
from .s3 import S3Prefix, is_s3_url
from .submission import Submitter
from .task_table import NAME, TaskTable, claim_directory
from .transport import ApiError, Transport

Document = dict[str, Any]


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
    level: str  # compared, partly, node_record (accepted without comparison), or unverified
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


def _pass_on_warnings(response: Document, prefix: str) -> None:
    for warning in response.get("warnings", ()):
        warnings.warn(prefix + warning["message"], stacklevel=3)


def _check_is_local(directory: str | Path) -> None:
    if is_s3_url(str(directory)):
        raise ValueError("download() writes to a directory; export() writes to S3")


def _check_is_free(path: Path, entry: Document) -> None:
    if path.is_symlink() or not path.is_file():
        return
    with path.open("rb") as file:
        if sha256_of(file) != entry.get("sha256"):
            raise FileExistsError(f"'{path}' has other content; pass replace=True to overwrite it")


def _write_link(path: Path, target: str, root: Path) -> None:
    if not (path.parent / target).resolve().is_relative_to(root):
        raise ValueError(f"the link '{path}' leads outside {root}")
    if path.is_file() and not path.is_symlink():
        warnings.warn(f"the link '{path}' replaces a file", stacklevel=3)
    path.unlink(missing_ok=True)
    path.symlink_to(target)


class Client:
    """The defaults are $NEXA_SERVER, $NEXA_TOKEN and $NEXA_FINGERPRINT. Without a fingerprint, the
    one in the token is pinned; if it has none, the system's CAs decide. With a standby, `url`
    has both addresses, separated by a comma."""

    def __init__(self, url: str = "", token: str = "", fingerprint: str = "",
                 timeout: float = 120) -> None:
        self._transport = Transport(url or os.environ.get("NEXA_SERVER", ""),
                                    (token or os.environ.get("NEXA_TOKEN", "")).strip(),
                                    fingerprint or os.environ.get("NEXA_FINGERPRINT", ""), timeout)
        self._submitter = Submitter(self._transport)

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

    def upload(self, path: str | Path) -> Document:
        """Uploads a file or a directory unless nexad has it, and returns it as an entry for a job's
        `inputs`."""
        return self._submitter.upload(path)

    def submit(self, job: Mapping[str, Any] | str, rerun: int | None = None) -> list[int]:
        """Submits the keys of a job file, or its text. Returns several IDs for an array, of which
        the first is the array's. With `rerun`, only the failed and cancelled tasks of that array
        run. Local `inputs`, and an array's `csv` and `files`, count from the current directory,
        and need a mapping. It may contain ranges, paths and NumPy arrays."""
        submitted = self._submitter.job(job, rerun)
        _pass_on_warnings(submitted, "")
        return [one["job"] for one in submitted["jobs"]]

    def submit_workflow(self, workflow: Mapping[str, Any],
                        force: Sequence[str] = (),
                        directory: str | os.PathLike[str] = ".") -> dict[str, int | str]:
        """Submits the keys of a workflow file, whole or not at all. Unchanged steps run only if
        `force` names them. Returns for each step its job's ID, or the selector of its array.
        The workflow's name and `directory` identify it."""
        for key in workflow.keys() - {"name", "steps"}:
            warnings.warn(f"'{key}' has no effect outside a step", stacklevel=2)
        steps = self._submitter.workflow(workflow, force, directory, dry_run=False)["steps"]
        for step in steps:
            _pass_on_warnings(step, f"step {step['step']}: ")
        return {step["step"]: f"{step['job']}_all" if step["array"] else step["job"]
                for step in steps}

    def plan_workflow(self, workflow: Mapping[str, Any], force: Sequence[str] = (),
                      directory: str | os.PathLike[str] = ".") -> Document:
        """A dry run of `submit_workflow`: its `steps` say how many jobs would run, and why."""
        return self._submitter.workflow(workflow, force, directory, dry_run=True)

    def _table(self, tasks: int | str) -> TaskTable:
        path = f"/arrays/{quote(str(tasks), safe='')}/table"
        rows = list(self._rows(path, "tasks", {}))
        if any("/" in row["directory"] or row["directory"].startswith(".") for row in rows):
            raise ValueError("a task has an invalid directory")
        return TaskTable(self.request("GET", path, limit=1)["csv"], rows)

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
        """Writes each accepted result to `directory`/INDEX, or under its name, and lists them in
        tasks.csv. Returns the files by index, and None for a task without a stored result.
        Raises `FileExistsError` if the directory has the results of other jobs."""
        _check_is_local(directory)
        table = self._table(tasks)
        array, _, part = str(tasks).partition("_")
        claim_directory(Path(directory), table if part in ("", "all") else self._table(array),
                        table, self._holds_result)
        return {one["index"]: self.download(one["job"], Path(directory, one["directory"]), files,
                                            replace=True)
                if one["state"] == "accepted" else None for one in table.tasks}

    def _holds_result(self, directory: Path, job: int) -> bool:
        """Whether the directory is empty, or has files of the job and no other version of any."""
        matches = []
        for entry in self.request("GET", f"/jobs/{job:d}/result")["files"]:
            if entry["kind"] == "file" and (directory / entry["name"]).is_file():
                with (directory / entry["name"]).open("rb") as file:
                    matches.append(sha256_of(file) == entry["sha256"])
        return all(matches) if matches else directory.is_dir() and not any(directory.iterdir())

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
        a selector, it copies each task as `download_array` does. Returns the outputs' URLs."""
        if isinstance(job, str):
            table = self._table(job)
            if purged := sum(task["state"] == "purged" for task in table.tasks):
                raise ValueError(f"the results of {purged} of the tasks of {job} were purged")
            if missing := sum(task["state"] != "accepted" for task in table.tasks):
                raise ValueError(f"{missing} of the tasks of {job} have no result; "
                                 f"{job.partition('_')[0]}_accepted selects the others")
            array = int(job.partition("_")[0])
            whole = self._table(array)
            listing = io.BytesIO(whole.text())
            S3Prefix(url).put(listing, {"name": NAME, "sha256": sha256_of(listing),
                                        "verified": False}, array, whole.series(array))
            return [one for task in table.tasks for one in self.export(
                task["job"], f"{url.rstrip('/')}/{task['directory']}", files)]
        prefix = S3Prefix(url)
        result = self.request("GET", f"/jobs/{job:d}/result")
        if result["assurance"]["level"] == "unverified":
            raise ValueError(f"the outputs of job {job} are unverified")
        _pass_on_warnings(result, "a result: ")
        written = []
        for entry in _entries_at(result["files"], [files] if isinstance(files, str) else files):
            if entry["kind"] == "file":
                with cast(BinaryIO, tempfile.TemporaryFile()) as file:
                    self._fetch(job, result["replica"], entry, file)
                    written.append(prefix.put(file, entry, job))
            elif entry["kind"] == "link":
                warnings.warn(f"S3 has no links, so '{entry['name']}' is left out", stacklevel=2)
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
                 replica: int | None = None, replace: bool = False) -> list[Path]:
        """Writes the accepted result, checks its digests, and returns its regular files.
        `assurance` says whether that result is verified. `files` names the outputs to write, by
        default all. `replica` takes that replica's files, unverified, also of a failed job.
        Unless it may `replace` files with other content, it raises `FileExistsError` first."""
        result = self.request("GET", f"/jobs/{job:d}/result", replica=replica)
        _check_is_local(directory)
        _pass_on_warnings(result, "a result: ")
        root = Path(directory).resolve()
        written = []
        entries = list(_entries_at(result["files"], [files] if isinstance(files, str) else files))
        for entry in () if replace else entries:
            _check_is_free(root / entry["name"], entry)
        for entry in entries:
            path = root / entry["name"]
            path = path.parent.resolve() / path.name
            if root not in path.parents or path.name == "..":
                raise ValueError(f"'{entry['name']}' lies outside {root}")
            path.parent.mkdir(parents=True, exist_ok=True)
            if entry["kind"] == "link":
                _write_link(path, entry["target"], root)
                continue
            if entry["kind"] == "folder":
                path.mkdir(exist_ok=True)
                continue
            partial = path.with_name(f".{os.urandom(8).hex()}.partial")
            try:
                with partial.open("x+b") as file:
                    self._fetch(job, result["replica"], entry, file)
            except BaseException:
                partial.unlink(missing_ok=True)
                raise
            if path.is_file() and not filecmp.cmp(path, partial, shallow=False):
                warnings.warn(f"job {job} replaces files in {root}, and others may be stale",
                              stacklevel=2)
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
