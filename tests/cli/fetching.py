"""Inputs on the network: whom the command asks, as whom, and how it stops."""

import os
import signal
import socket
import subprocess
import unittest.mock

import common
from common import CommandTest
from fake_nexad import FakeNexad, sha256

JOB = """\
name: fetches
command: ["true"]
outputs: []
inputs: [{from: "%s", sha256: %s}]
"""


class Fetching(CommandTest):
    def setUp(self):
        super().setUp()
        # A server that takes connections and says nothing.
        self.server = socket.create_server(("127.0.0.1", 0))
        self.server.settimeout(60)
        self.addCleanup(self.server.close)
        self.url = f"https://127.0.0.1:{self.server.getsockname()[1]}"
        self.nexad = FakeNexad(self.folder / "socket")
        self.addCleanup(self.nexad.close)
        self.set(NEXA_SOCKET="socket", XDG_CACHE_HOME=str(self.folder / "cache"),
                 NEXA_S3_ENDPOINT=self.url)
        self.set(**dict.fromkeys(("https_proxy", "HTTPS_PROXY", "all_proxy", "ALL_PROXY",
                                  "no_proxy", "NO_PROXY", "AWS_ENDPOINT_URL",
                                  "AWS_ENDPOINT_URL_S3", "AWS_REGION"), ""))

    def set(self, **variables):
        patch = unittest.mock.patch.dict(common.ENVIRONMENT, variables)
        patch.start()
        self.addCleanup(patch.stop)

    def write_job(self, source):
        self.write("job.yaml", JOB % (source, sha256(b"something")))

    def test_a_signal_ends_a_download_and_nothing_of_it_stays(self):
        self.write_job("s3://bucket/key")
        for command in ("submit", "run"):
            for number, code in ((signal.SIGINT, 130), (signal.SIGTERM, 143)):
                process = self.start(command, "job.yaml")
                self.addCleanup(process.kill)
                with self.server.accept()[0]:
                    process.send_signal(number)
                    out, err = process.communicate(timeout=60)
                self.assertEqual((process.returncode, out), (code, ""), err)
                self.assertIn("interrupted while fetching", err)
        self.assertEqual(self.files(), ["job.yaml"])
        self.assertEqual(self.nexad.asked("job.submit"), [])

    def test_a_terminal_shows_how_much_has_come(self):
        self.write_job("s3://bucket/key")
        terminal, other_end = os.openpty()
        self.addCleanup(os.close, terminal)
        with subprocess.Popen([common.NEXA, "submit", "job.yaml"], cwd=self.folder,
                              env=common.ENVIRONMENT, stderr=other_end) as process:
            os.close(other_end)
            with self.server.accept()[0]:
                shown = b""
                while b" MB  0:0" not in shown:
                    shown += os.read(terminal, 4096)  # fails when the command has ended
                process.send_signal(signal.SIGINT)
                self.assertEqual(process.wait(60), 130)

    def test_only_a_store_that_was_configured_may_be_on_a_private_address(self):
        self.write_job(f"{self.url}/key")
        self.fails(4, "submit", "job.yaml", says="a local or non-public address")

    def test_the_keys_of_aws_say_who_asks_and_where(self):
        self.write_job("s3://bucket/key")
        # No name of a host has a blank, so nobody is asked.
        self.set(NEXA_S3_ENDPOINT="", AWS_ACCESS_KEY_ID="key", AWS_SECRET_ACCESS_KEY="secret",
                 AWS_REGION="no where")
        self.fails(2, "submit", "job.yaml", says="bucket.s3.no where.amazonaws.com")

    def test_the_default_region_counts_without_keys(self):
        self.write_job("s3://bucket/key")
        self.set(NEXA_S3_ENDPOINT="", AWS_ACCESS_KEY_ID="", AWS_DEFAULT_REGION="no where")
        self.fails(2, "submit", "job.yaml", says="bucket.s3.no where.amazonaws.com")

    def test_the_proxy_of_the_environment_is_asked_and_asked_again(self):
        self.write_job("s3://bucket/key")
        with socket.create_server(("127.0.0.1", 0)) as proxy:
            proxy.settimeout(60)
            self.set(NEXA_S3_ENDPOINT="", AWS_ENDPOINT_URL=self.url,
                     HTTPS_PROXY=f"127.0.0.1:{proxy.getsockname()[1]}")
            process = self.start("submit", "job.yaml")
            self.addCleanup(process.kill)
            for status in (b"502", b"403"):
                with proxy.accept()[0] as client:
                    self.assertIn(f"CONNECT {self.url[8:]} ".encode(), client.recv(4096))
                    client.sendall(b"HTTP/1.1 " + status + b" No\r\nContent-Length: 0\r\n\r\n")
            _, err = process.communicate(timeout=60)
        self.assertNotEqual(process.returncode, 0)
        self.assertRegex(err, r"note: the proxy .* returned HTTP 502 .*; retrying in 0.5 s\n")
        self.assertRegex(err, r"the proxy .* returned HTTP 403 for ")


if __name__ == "__main__":
    common.main()
