"""Writes outputs to S3 as `nexa job result` does. It needs boto3."""

from __future__ import annotations

import functools
import importlib
import os
from collections.abc import Mapping
from typing import Any, BinaryIO


def is_s3_url(text: str) -> bool:
    return text.startswith("s3:/")  # pathlib drops the second slash


def _forbid_overwriting(params: dict[str, Any], **_: Any) -> None:
    # An older boto3 has no arguments for conditions, so `put` passes this one as metadata.
    replaced = params["headers"].pop("x-amz-meta-nexa-replaces", None)
    params["headers"].update({"If-Match": replaced} if replaced else {"If-None-Match": "*"})


@functools.lru_cache(maxsize=None)
def _client(endpoint: str | None) -> Any:
    try:
        boto3 = importlib.import_module("boto3")
    except ImportError as error:
        raise ImportError("writing to S3 needs boto3: pip install boto3") from error
    client = boto3.client("s3", endpoint_url=endpoint)
    for call in ("PutObject", "CompleteMultipartUpload"):
        client.meta.events.register(f"before-call.s3.{call}", _forbid_overwriting)
    return client


class S3Prefix:
    def __init__(self, url: str) -> None:
        self._bucket, _, prefix = url.removeprefix("s3://").partition("/")
        if not url.startswith("s3://") or not self._bucket:
            raise ValueError(f"'{url}' is not a URL such as s3://bucket/results")
        self._parts = [part for part in prefix.split("/") if part]
        names = ("NEXA_S3_ENDPOINT", "AWS_ENDPOINT_URL_S3", "AWS_ENDPOINT_URL")
        self._s3 = _client(next(filter(None, map(os.environ.get, names)), None))

    def put(self, file: BinaryIO, entry: Mapping[str, Any], job: int, series: str = "") -> str:
        """Returns the object's URL. Raises `FileExistsError` if it exists with other content,
        unless that is an earlier version of the same `series`."""
        key = "/".join([*self._parts, entry["name"]])
        url = f"s3://{self._bucket}/{key}"
        metadata = {"nexa-sha256": entry["sha256"], "nexa-job": str(job),
                    "nexa-verified": "true" if entry["verified"] else "false",
                    **({"nexa-series": series} if series else {})}
        file.seek(0)
        try:
            head = self._s3.head_object(Bucket=self._bucket, Key=key)
        except self._s3.exceptions.ClientError as error:
            # Without the right to list the bucket, a missing object gives 403.
            if error.response["Error"]["Code"] not in ("403", "404"):
                raise
            self._s3.upload_fileobj(file, self._bucket, key,
                                    ExtraArgs={"Metadata": metadata, "ChecksumAlgorithm": "SHA256"})
            return url
        known = {name.lower(): value for name, value in head["Metadata"].items()}
        if known.get("nexa-sha256") == entry["sha256"]:
            return url
        if not series or known.get("nexa-series") != series:
            raise FileExistsError(f"'{url}' exists with other content")
        self._s3.put_object(Bucket=self._bucket, Key=key, Body=file, ChecksumAlgorithm="SHA256",
                            Metadata={**metadata, "nexa-replaces": head["ETag"]})
        return url
