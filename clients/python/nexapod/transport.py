"""Requests to nexad: TLS with a pinned key, the token, rate limits and errors."""

from __future__ import annotations

import base64
import hashlib
import http.client
import ipaddress
import json
import secrets
import ssl
import time
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from typing import Any, BinaryIO
from urllib.parse import SplitResult, urlencode, urlsplit

MOST_WAITS = 60
LONGEST_TAKEOVER = 45  # seconds
CONNECT_TIMEOUT_WITH_STANDBY = 4


class ApiError(Exception):
    """An error response. `problem` is its whole document."""

    def __init__(self, problem: Mapping[str, Any]) -> None:
        self.problem = problem
        self.status: int = problem.get("status", 0)
        self.code: str = problem.get("code", "")
        hint = f" ({problem['hint']})" if problem.get("hint") else ""
        super().__init__(f"{problem.get('detail', f'HTTP {self.status}')}{hint}")


def _der_elements(der: bytes) -> list[bytes]:
    """The encoded elements of a DER sequence."""
    def bounds(at: int) -> tuple[int, int]:
        size, start = der[at + 1], at + 2
        if size < 0x80:
            return start, start + size
        content = start + size - 0x80
        return content, content + int.from_bytes(der[start:content], "big")

    at, end = bounds(0)
    elements = []
    while at < end:
        elements.append(der[at:bounds(at)[1]])
        at = bounds(at)[1]
    return elements


def fingerprint_of(certificate: bytes) -> str:
    """`sha256//BASE64` of the public key in a DER certificate."""
    fields = _der_elements(_der_elements(certificate)[0])
    has_version = fields[0][0] == 0xA0
    return _pin(hashlib.sha256(fields[6 if has_version else 5]).digest())


def _pin(digest: bytes) -> str:
    return "sha256//" + base64.b64encode(digest).decode()


def _is_loopback(host: str) -> bool:
    try:
        return ipaddress.ip_address(host).is_loopback
    except ValueError:
        return host == "localhost"


def _server(text: str) -> SplitResult:
    url = urlsplit(text.strip())
    if url.scheme not in ("http", "https") or not url.hostname:
        raise ValueError(f"'{text}' is not a URL such as https://nexa.example.org:7443")
    if url.scheme == "http" and not _is_loopback(url.hostname):
        raise ValueError("http:// would expose the token; use https://")
    return url


class Transport:
    def __init__(self, url: str, token: str, fingerprint: str, timeout: float) -> None:
        self._servers = [_server(one) for one in url.split(",")]  # the one in use first
        parts = token.split("_")
        if not fingerprint and len(parts) == 4:
            fingerprint = _pin(bytes.fromhex(parts[3]))
        self._token, self._timeout = token, timeout
        self._fingerprint = "" if fingerprint == "none" else fingerprint
        self._knows_keys: bool | None = None  # nexad does; None until it was asked

    def _connect(self) -> http.client.HTTPConnection:
        """To the first server that answers. With several, it waits for a takeover."""
        if len(self._servers) == 1:
            return self._connect_to(self._servers[0], self._timeout)
        end = time.monotonic() + LONGEST_TAKEOVER
        while True:
            try:
                connection = self._connect_to(self._servers[0], CONNECT_TIMEOUT_WITH_STANDBY)
                connection.sock.settimeout(self._timeout)
                return connection
            except OSError as error:
                if isinstance(error, ssl.SSLCertVerificationError) or time.monotonic() > end:
                    raise
            self._servers = self._servers[1:] + self._servers[:1]
            time.sleep(0.1)

    def _connect_to(self, url: SplitResult, timeout: float) -> http.client.HTTPConnection:
        host = url.hostname or ""
        if url.scheme == "http":
            plain = http.client.HTTPConnection(host, url.port, timeout=timeout)
            plain.connect()
            return plain
        if self._fingerprint:
            context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
            context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
        else:
            context = ssl.create_default_context()
        connection = http.client.HTTPSConnection(host, url.port, context=context, timeout=timeout)
        connection.connect()
        connection.auto_open = 0  # another connection would not be checked
        if self._fingerprint:
            found = fingerprint_of(connection.sock.getpeercert(binary_form=True) or b"")
            if found != self._fingerprint:
                connection.close()
                raise ssl.SSLCertVerificationError(
                    f"the server's key is {found}, not {self._fingerprint}")
        return connection

    def _idempotency_header(self) -> dict[str, str]:
        """Empty for a nexad up to 0.3.0, which would execute a repeated request twice."""
        if self._knows_keys is None:
            with self.open("GET", "/info") as response:
                self._knows_keys = json.load(response).get("idempotency_keys", False)
        return {"Idempotency-Key": secrets.token_hex(16)} if self._knows_keys else {}

    def _send(self, method: str, target: str, body: bytes | BinaryIO | None,
              headers: Mapping[str, str],
              may_repeat: bool) -> tuple[http.client.HTTPConnection, http.client.HTTPResponse]:
        """Repeats a request whose response was lost, for as long as a takeover may take."""
        end = None
        while True:
            connection = None
            try:
                connection = self._connect()
                if body is not None and not isinstance(body, bytes):
                    body.seek(0)
                prefix = self._servers[0].path.rstrip("/")
                connection.request(method, prefix + target, body, headers)
                return connection, connection.getresponse()
            except (OSError, http.client.HTTPException) as error:
                if connection is not None:
                    connection.close()
                    end = end or time.monotonic() + LONGEST_TAKEOVER
                is_final = not may_repeat or isinstance(error, ssl.SSLCertVerificationError)
                if is_final or end is None or time.monotonic() > end:
                    raise
            self._servers = self._servers[1:] + self._servers[:1]
            time.sleep(0.2)

    @contextmanager
    def open(self, method: str, path: str, query: Mapping[str, Any] | None = None,
             body: bytes | BinaryIO | None = None,
             headers: Mapping[str, str] | None = None) -> Iterator[http.client.HTTPResponse]:
        """A successful response. It waits while nexad is busy. Raises `ApiError`."""
        values = {name: json.dumps(value) if isinstance(value, bool) else value
                  for name, value in (query or {}).items() if value is not None}
        key = {} if method == "GET" or path == "/wait" else self._idempotency_header()
        sent = {"Authorization": f"Bearer {self._token}", **key, **(headers or {})}
        may_repeat = bool(key) or (method == "GET" and len(self._servers) > 1)
        for waits in range(MOST_WAITS + 1):
            connection, response = self._send(method, f"/api/v1{path}?{urlencode(values)}", body,
                                              sent, may_repeat)
            try:
                with response:
                    if response.status // 100 == 2:
                        yield response
                        return
                    is_problem = "problem+json" in response.getheader("Content-Type", "")
                    problem = json.load(response) if is_problem else {"status": response.status}
            finally:
                connection.close()
            is_busy = response.status == 503 and bool(response.getheader("Retry-After"))
            is_busy |= response.status == 503 and problem.get("pointer") == "/idempotency_key"
            if response.status in (502, 504) and may_repeat:  # from a proxy
                self._servers = self._servers[1:] + self._servers[:1]
                is_busy = waits < LONGEST_TAKEOVER
            if not (response.status == 429 or is_busy) or waits == MOST_WAITS:
                raise ApiError(problem)
            time.sleep(1)
