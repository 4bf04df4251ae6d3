"""Outputs that go to S3, with SeaweedFS on loopback as the server and boto3 as the reader."""

import base64
import hashlib
import http.client
import http.server
import json
import os
import socket
import subprocess
import threading
import unittest
from pathlib import Path

import common
from api_lab import JOB, ApiTest, wait_until

TOOLS = Path(os.environ.get("NEXA_S3_TOOLS", "/opt/s3-tools")) / "bin"
KEYS = {"AWS_ACCESS_KEY_ID": "tester", "AWS_SECRET_ACCESS_KEY": "not-a-secret"}
LISTING = """
import hashlib
found = {}
for one in s3.list_objects_v2(Bucket="results").get("Contents", []):
    got = s3.get_object(Bucket="results", Key=one["Key"])
    metadata = {name.lower(): value for name, value in got["Metadata"].items()}
    assert hashlib.sha256(got["Body"].read()).hexdigest() == metadata["nexa-sha256"]
    found[one["Key"]] = [metadata["nexa-sha256"], metadata["nexa-verified"]]
print(json.dumps(found))
"""


def free_ports(count):
    listeners = [socket.create_server(("127.0.0.1", 0)) for _ in range(count)]
    ports = [listener.getsockname()[1] for listener in listeners]
    for listener in listeners:
        listener.close()
    return ports


def digest(content):
    return hashlib.sha256(content).hexdigest()


class CheckingProxy(http.server.BaseHTTPRequestHandler):
    """Passes requests on to S3, and notes whether each upload has the checksum of its body."""

    protocol_version = "HTTP/1.1"

    def forward(self):
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        if self.command == "PUT":
            checksum = base64.b64encode(hashlib.sha256(body).digest()).decode()
            self.server.uploads.append((self.path,
                                        self.headers["x-amz-checksum-sha256"] == checksum))
        connection = http.client.HTTPConnection("127.0.0.1", self.server.s3_port)
        connection.request(self.command, self.path, body, dict(self.headers))
        reply = connection.getresponse()
        content = reply.read()
        connection.close()
        self.send_response(reply.status)
        self.send_header("ETag", reply.headers.get("ETag", ""))
        self.send_header("Content-Length", str(len(content)))
        self.end_headers()
        self.wfile.write(content)

    do_HEAD = do_PUT = do_POST = do_DELETE = forward

    def log_message(self, *_):
        pass


@unittest.skipUnless((TOOLS / "weed").exists(), "needs seaweedfs and boto3 in $NEXA_S3_TOOLS")
class Outputs(ApiTest):
    def setUp(self):
        super().setUp()
        names = [f"{part}.port{kind}" for part in ("s3", "master", "volume", "filer")
                 for kind in ("", ".grpc")]
        ports = free_ports(len(names))
        identity = {"name": "tester", "actions": ["Admin", "Read", "Write", "List"],
                    "credentials": [dict(zip(("accessKey", "secretKey"), KEYS.values()))]}
        config = self.write("s3.json", json.dumps({"identities": [identity]}))
        with open(self.folder / "weed.log", "wb") as log:
            weed = subprocess.Popen(
                [TOOLS / "weed", "server", "-s3", f"-s3.config={config}", "-ip=127.0.0.1",
                 "-ip.bind=127.0.0.1", f"-dir={self.folder}", "-master.volumeSizeLimitMB=256",
                 *(f"-{name}={port}" for name, port in zip(names, ports))],
                cwd=self.folder, stdout=log, stderr=log)
        self.s3_port = ports[0]
        self.addCleanup(weed.wait)
        self.addCleanup(weed.kill)
        self.variables = {"PATH": os.environ["PATH"], "HOME": str(self.folder), **KEYS,
                          "AWS_ENDPOINT_URL": f"http://127.0.0.1:{ports[0]}",
                          "AWS_DEFAULT_REGION": "us-east-1", "NEXA_SERVER": self.url,
                          "NEXA_TOKEN": self.token("alice", "submit"),
                          "PYTHONPATH": str(common.SOURCES / "clients/python"),
                          "PYTHONDONTWRITEBYTECODE": "1"}
        wait_until(lambda: self.python('s3.create_bucket(Bucket="results")').returncode == 0)
        self.alice = self.client("alice")

    def python(self, code):
        start = 'import boto3, json, nexapod\ns3 = boto3.client("s3")\nclient = nexapod.Client()\n'
        return subprocess.run([TOOLS / "python", "-c", start + code], env=self.variables,
                              capture_output=True, text=True, check=False)

    def objects(self):
        done = self.python(LISTING)
        self.assertEqual(done.returncode, 0, done.stderr)
        return json.loads(done.stdout)

    def remote(self, *words, **variables):
        return subprocess.run([common.NEXA, *map(str, words)], env=self.variables | variables,
                              cwd=self.folder, capture_output=True, text=True, check=False)

    def refused(self, says, *words, **variables):
        done = self.remote(*words, **variables)
        self.assertNotEqual(done.returncode, 0)
        self.assertIn(says, done.stderr)

    def test_the_command_and_the_python_client(self):
        script = ("mkdir d; : > d/empty; echo $NEXA_ARRAY_INDEX > 'd/a b+é%?.txt'; ln -s empty d/l;"
                  "date +%N > t")
        job = {**JOB, "script": script, "outputs": ["d", {"path": "t", "compare": False}]}
        self.alice.wait_array(self.alice.submit({**job, "array": "1-2"})[0])
        for _ in range(2):
            done = self.remote("job", "result", "1_all", "--output", "s3://results/cli/")
            self.assertEqual(done.returncode, 0, done.stderr)
        self.assertIn("'d/l' is left out", done.stderr)
        done = self.python('assert len(client.export("1_all", "s3://results/python")) == 6')
        self.assertEqual(done.returncode, 0, done.stderr)
        found = self.objects()
        self.assertEqual(len(found), 14)
        self.assertIn("cli/tasks.csv", found)
        self.assertEqual(found["cli/2/d/a b+é%?.txt"], [digest(b"2\n"), "true"])
        self.assertEqual(found["cli/1/d/empty"], [digest(b""), "true"])
        self.assertEqual(found["cli/1/t"][1], "false")
        for key, value in found.items():
            self.assertEqual(found[key.replace("cli/", "python/")], value)

        self.refused("exists with other content", "job", "result", 2, "-o", "s3://results/cli/1")
        self.assertIn("FileExistsError",
                      self.python('client.export(2, "s3://results/cli/1")').stderr)
        unseen = self.python("""
from nexapod import s3
import os
store = s3._client(os.environ["AWS_ENDPOINT_URL"])
head = store.head_object
store.head_object = lambda Bucket, Key: head(Bucket=Bucket, Key="missing")
client.export(2, "s3://results/cli/1")""")
        self.assertIn("PreconditionFailed", unseen.stderr)
        self.refused("HTTP 403", "job", "result", 2, "-o", "s3://results/x",
                     AWS_SECRET_ACCESS_KEY="wrong")
        (failed,) = self.alice.submit({**JOB, "script": "echo part > out.txt; exit 1"})
        self.alice.wait(failed)
        self.refused("unverified", "job", "result", failed, "--replica", 1, "-o", "s3://results/x")
        self.alice.submit({**JOB, "script": "sleep 50", "array": "1-1"})
        self.assertIn("1 of the tasks",
                      self.python('client.export("4_all", "s3://results/x")').stderr)
        self.alice.cancel(4)
        self.assertEqual(self.objects(), found)

        large = self.write("large.yaml", json.dumps({
            **JOB, "script": "head -c 70000000 /dev/zero > out.txt",
            "resources": {"disk": "80 MiB"}}))
        self.refused("$AWS_ACCESS_KEY_ID", "run", large, "-o", "s3://results", AWS_ACCESS_KEY_ID="")
        self.assertEqual(list(self.alice.jobs())[-1]["job"], 4)
        done = self.remote("run", large, "-o", "s3://results")
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertEqual(self.objects()["out.txt"], [digest(bytes(70_000_000)), "true"])
        self.export_in_parts()

    def test_every_upload_and_part_has_a_checksum(self):
        proxy = http.server.ThreadingHTTPServer(("127.0.0.1", 0), CheckingProxy)
        proxy.s3_port, proxy.uploads = self.s3_port, []
        threading.Thread(target=proxy.serve_forever, daemon=True).start()
        self.addCleanup(proxy.server_close)
        self.addCleanup(proxy.shutdown)
        self.alice.wait(self.alice.submit({
            **JOB, "script": "seq 9000000 > large; echo 1 > small", "outputs": ["large", "small"],
            "resources": {"disk": "80 MiB"}})[0])
        url = f"http://127.0.0.1:{proxy.server_port}"
        done = self.remote("job", "result", 1, "-o", "s3://results/cli", AWS_ENDPOINT_URL=url)
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertEqual(len(set(proxy.uploads)), 3)
        done = self.python(f'import os; os.environ["NEXA_S3_ENDPOINT"] = "{url}"\n'
                           'client.export(1, "s3://results/python")')
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertGreater(len(set(proxy.uploads)), 5)
        self.assertEqual([path for path, has_checksum in proxy.uploads if not has_checksum], [])
        self.assertEqual(len(self.objects()), 4)

    def export_in_parts(self):
        """The clients take turns after each rerun, and refuse another array."""
        array, url = None, "s3://results/parts"
        for last in range(3):
            job = {**JOB, "array": {"values": ["a", "é", "c"]},
                   "script": f"test $NEXA_ARRAY_INDEX -le {last}; touch out.txt"}
            submitted = self.alice.submit(job, rerun=array)
            array = array or submitted[0]
            self.alice.wait_array(array)
            done = (self.python(f'client.export("{array}_1", "{url}")') if last == 1
                    else self.remote("job", "result", f"{array}_[0-{last}]", "-o", url))
            self.assertEqual(done.returncode, 0, done.stderr)
        self.refused("exists with other content", "job", "result", "1_all", "-o", url)
        self.assertIn("FileExistsError", self.python(f'client.export("1_all", "{url}")').stderr)
        self.alice.download_array(array, self.folder / "parts")
        self.assertEqual(self.objects()["parts/tasks.csv"][0],
                         digest((self.folder / "parts/tasks.csv").read_bytes()))
        self.assertEqual(list(self.folder.glob("s3:*")), [])


if __name__ == "__main__":
    common.main()
