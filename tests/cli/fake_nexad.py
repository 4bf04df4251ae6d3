"""A nexad that says what a test wants it to say, right or wrong.

It speaks the protocol of protocol/protocol.hpp over a Unix socket, descriptors included, and runs
in a thread of the test.
"""

import array
import contextlib
import hashlib
import json
import os
import socket
import tempfile
import threading

NOW_US = 1_764_540_000_000_000  # 2025-11-30T22:00:00Z


class Refusal(Exception):
    """What a call is answered with in place of a result."""

    def __init__(self, code, message, hint="", pointer=None):
        super().__init__(message)
        self.error = {"code": code, "message": message, "hint": hint}
        if pointer is not None:
            self.error["pointer"] = pointer


class Raw(Exception):
    """Bytes to send as they are; the connection ends behind them."""


def sha256(data):
    return hashlib.sha256(data).hexdigest()


def file_of(data):
    """A descriptor of a file with these bytes, whose position is at its end."""
    with tempfile.TemporaryFile() as file:
        file.write(data)
        file.flush()
        return os.dup(file.fileno())


class FakeNexad:
    """`answers` has a function for each call that is not answered as usual: it gets what was asked
    with, and gives a result, or a pair of it and bytes to send as a file."""

    def __init__(self, path, answers=None, outputs=None):
        self.answers = {**self.usual(), **(answers or {})}
        self.outputs = {"pi.txt": b"3.14\n"} if outputs is None else outputs
        self.calls = []  # (name, with) in order
        self.files = []  # what came with input.put
        self.decided = threading.Event()
        self.decided.set()
        self.socket = socket.socket(socket.AF_UNIX, socket.SOCK_STREAM)
        self.socket.bind(str(path))
        self.socket.listen(16)
        threading.Thread(target=self.serve, daemon=True).start()

    def close(self):
        self.decided.set()
        self.socket.close()

    def asked(self, name):
        return [given for call, given in self.calls if call == name]

    def serve(self):
        while True:
            try:
                connection, _ = self.socket.accept()
            except OSError:
                return
            threading.Thread(target=self.talk, args=(connection,), daemon=True).start()

    def talk(self, connection):
        with connection:
            pending = b""
            while True:
                data, control, _, _ = connection.recvmsg(1 << 16, socket.CMSG_SPACE(4 * 4))
                for level, kind, payload in control:
                    if (level, kind) == (socket.SOL_SOCKET, socket.SCM_RIGHTS):
                        descriptors = array.array("i")
                        descriptors.frombytes(payload)
                        for descriptor in descriptors:
                            with os.fdopen(descriptor, "rb") as file:
                                self.files.append(file.read())
                if not data:
                    return
                pending += data
                while b"\n" in pending:
                    line, pending = pending.split(b"\n", 1)
                    try:
                        self.answer(connection, json.loads(line))
                    except Raw as raw:
                        # The client need not read to the end of what is no answer.
                        with contextlib.suppress(OSError):
                            connection.sendall(raw.args[0])
                        return
                    except OSError:
                        return

    def answer(self, connection, request):
        self.calls.append((request["call"], request["with"]))
        given = self.answers.get(request["call"])
        reply = {"id": request["id"]}
        data = None
        try:
            if given is None:
                raise Refusal("not_found", f"no call '{request['call']}'")
            result = given(request["with"])
            if isinstance(result, list):  # events, and then the result
                for event in result[:-1]:
                    connection.sendall(self.line({**reply, "event": event}))
                result = result[-1]
                self.decided.wait(60)
            if isinstance(result, tuple):
                result, data = result
            reply["result"] = result
        except Refusal as refusal:
            reply["error"] = refusal.error
        if data is None:
            connection.sendall(self.line(reply))
            return
        descriptor = file_of(data)
        try:
            socket.send_fds(connection, [self.line(reply)], [descriptor])
        finally:
            os.close(descriptor)

    @staticmethod
    def line(document):
        return json.dumps(document).encode() + b"\n"

    def usual(self):
        """A job 17 that two nodes agree on."""
        return {
            "hello": lambda _: {"protocol": 1, "version": "0", "cluster": "test", "user": "alice",
                                "admin": True, "pid": os.getpid(), "state": "/", "now_us": NOW_US},
            "input.put": lambda _: {"sha256": sha256(self.files[-1]),
                                    "bytes": len(self.files[-1])},
            "job.submit": self.submit,
            "job.wait": self.wait,
            "job.verdict": lambda given: verdict(given["job"]),
            "job.result": lambda given: {
                "job": given["job"], "outcome": "accepted",
                "files": [{"name": name, "kind": "file", "bytes": len(data),
                           "sha256": sha256(data), "executable": name.endswith(".sh")}
                          for name, data in self.outputs.items()]},
            "job.file": lambda given: ({"bytes": len(self.outputs[given["name"]])},
                                       self.outputs[given["name"]]),
            "job.archive": lambda given: (
                {"name": f"{given['job']}.tar", "bytes": 7, "signature": "signed\n",
                 "public_key": "key\n"}, b"archive"),
            "job.cancel": lambda _: {"state": "cancelled"},
        }

    @staticmethod
    def submit(given):
        quote = {"worst_case": "0.500000", "per_replica": "0.100000"}
        if given["dry_run"]:
            return {"possible": True, "reasons": [], "quote": quote}
        array_of = given["description"].get("array")
        first, last = array_of.split("-") if array_of else (0, 0)
        count = int(last) - int(first) + 1
        return {"jobs": [{"job": 17 + i, "index": i} for i in range(count)], "quote": quote,
                "balance": "9.500000"}

    def wait(self, given):
        def state(job, how, replicas):
            return {"job": job, "state": how,
                    "replicas": [{"replica": i + 1, "node": f"n0{i + 1}", "state": each}
                                 for i, each in enumerate(replicas)]}

        events = []
        for job in given["job"]:
            events += [state(job, "waiting", []), state(job, "running", ["running", "running"]),
                       state(job, "running", ["committed", "running"]),
                       state(job, "accepted", ["valid", "valid"])]
        return events + [{"jobs": [{"job": job, "state": "accepted", "outcome": "accepted"}
                                   for job in given["job"]]}]


def verdict(job):
    def replica(number):
        return {"replica": number, "node": f"n0{number}", "owner": f"owner {number}",
                "tier": "cpu", "purpose": "work", "digest": "ab" * 32, "state": "valid",
                "ground": "agrees", "against": 1, "weight": 1,
                "usage": {"wall_us": 1_500_000, "core_us": 1_000_000}}

    return {"job": job, "outcome": "accepted", "rule": "quorum", "canonical": 1,
            "digest": "ab" * 32, "confirmed": False, "decided_us": NOW_US,
            "quorum": {"agreeing": 2, "of": 2}, "replicas": [replica(1), replica(2)],
            "comparisons": [{"a": 1, "b": 2, "equal": True}],
            "money": {"held": "0.500000", "reward": "0.200000", "pending": "0.000000",
                      "fee": "0.010000", "arbitration": "0.000000", "refund": "0.290000",
                      "bounty_paid": "0.000000"},
            "ledger": {"journal": "/state/ledger.jsonl",
                       "entries": [{"entry": 5, "what": "verdict"},
                                   {"entry": 9, "what": "reward", "kind": "pending",
                                    "amount": "0.100000", "from": "escrow:1", "to": "node:4"}]},
            "revised": []}
