"""Jobs over HTTP as users send them: by the command, by Python, as forms and as descriptors."""

import json
import os
import shutil
import socket
import subprocess
import unittest
from itertools import islice

import common
import containers
from api_lab import JOB, ApiTest, nexapod, wait_until


def form(parts):
    body = "".join(f'--b\r\nContent-Disposition: form-data; name="{name}"; filename="x"\r\n\r\n'
                   f"{content}\r\n" for name, content in parts.items()) + "--b--\r\n"
    return {"body": body.encode(), "headers": {"Content-Type": "multipart/form-data; boundary=b"}}


class Jobs(ApiTest):
    def remote(self, token, *words):
        return common.CommandTest.nexa(self, "--server", self.url, "--token", token, *words)

    def test_the_command_prints_the_same_over_http_as_at_the_socket(self):
        token = self.admin_token()
        self.write("data/a b.txt", "b\na\n" * 300_000)
        self.write("job.yaml", json.dumps({**JOB, "inputs": ["data"], "outputs": ["é %.txt"],
                                           "script": "echo hi; sort /input/data/* > 'é %.txt'"}))
        done = self.remote(token, "run", "job.yaml", "--output", "result")
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertEqual((self.folder / "result/é %.txt").stat().st_size, 1_200_000)
        for command in ("queue --all", "queue", "job show 1 --json", "job log 1", "job result 1",
                        "explain 1", "job show 7", "credit statement", "dispute list"):
            there, here = self.remote(token, *command.split()), self.nexa(*command.split())
            self.assertEqual((there.returncode, there.stdout, there.stderr),
                             (here.returncode, here.stdout, here.stderr), command)
        self.assertEqual(self.remote(token, "job", "result", 1, "--archive", "a.tar").returncode, 0)
        self.stop_daemon()
        self.assertEqual(self.remote(token, "run", "job.yaml").returncode, 5)

    def test_a_form_brings_files_and_directories(self):
        token = self.token("alice", "submit")
        job = json.dumps({**JOB, "inputs": ["./a.txt", "d"],
                          "script": "cat /input/a.txt /input/d/x /input/d/e/y > out.txt"})
        parts = {"job": job, "a.txt": "1\r\n--c", "d/x": "2", "d/e/y": ""}
        self.assertEqual(self.http("POST", "/jobs", token, **form(parts)).status, 201)
        self.assertEqual(self.wait_for([1]), {1: "accepted"})
        whole = self.http("GET", "/jobs/1/file?name=out.txt", token)
        self.assertEqual((whole.body, whole.headers["Content-Disposition"]),
                         (b"1\r\n--c2", "attachment"))
        part = self.http("GET", "/jobs/1/file?name=out.txt", token, headers={"Range": "bytes=5-"})
        self.assertEqual((part.status, part.body), (206, b"c2"))
        self.refuses(404, "not found", "GET", "/jobs/1/file?name=../../../keys/ledger.key", token)
        self.refuses(400, "lacks the input 'a.txt'", "POST", "/jobs", token, job)
        self.refuses(400, "'z' is the source of no input", "POST", "/jobs", token,
                     **form({**parts, "z": ""}))

    def test_a_job_cannot_name_files_of_nexads_machine_or_of_another_user(self):
        token = self.token("bob", "submit")
        theirs = self.client("alice").upload(self.write("secret", "x"))
        self.refuses(404, "has not been uploaded", "POST", "/jobs", token,
                     {**JOB, "inputs": [theirs]})
        self.refuses(400, "lacks the input", "POST", "/jobs", token,
                     {**JOB, "inputs": ["/etc/shadow"]})

    def test_all_faults_of_a_job_file_are_located(self):
        response = self.refuses(400, "line 2", "POST", "/jobs", self.token("alice", "submit"),
                                "name: a\ntime_limit: soon\nscript: x\noutputs: []\ncores: 2\n")
        self.assertEqual([error["line"] for error in response.json["errors"]], [2, 5])

    def test_a_dry_run_quotes_and_submits_nothing(self):
        token = self.token("alice", "submit")
        response = self.http("POST", "/jobs?dry_run=true", token, JOB)
        self.assertEqual((response.status, response.json["possible"]), (200, True))
        empty = self.http("GET", "/jobs", token)
        self.assertEqual(empty.json, {"jobs": []})
        self.assertEqual(self.http("GET", "/jobs", token,
                                   headers={"If-None-Match": empty.headers["ETag"]}).status, 304)

    def test_a_waiting_job_is_assigned_and_rated_without_effect_on_trust(self):
        alice = self.client("alice")
        nodes = [f"cpu-{number}" for number in range(1, 5)]
        for node in nodes:
            self.succeeds("node", "drain", node)
        (job,) = alice.submit(JOB)
        alice.request("POST", f"/jobs/{job}/assign", {"node": "cpu-4"})
        for node in nodes:
            self.succeeds("node", "drain", node, "--undo")
        self.assertEqual(alice.wait(job)["replicas"][0]["node"], "cpu-4")
        before = self.node("cpu-4")
        for stars in (5, 1):
            alice.request("PUT", f"/jobs/{job}/rating", {"stars": stars, "comment": "<b>slow"})
        self.restart_daemon()
        self.assertEqual(self.node("cpu-4"), {**before, "rating": {"stars": 1, "count": 1}})
        self.assertEqual(alice.job(job)["rating"], {"stars": 1, "comment": "<b>slow"})
        self.assertRaisesRegex(nexapod.ApiError, "stars", alice.request, "PUT",
                               f"/jobs/{job}/rating", {"stars": 6})
        self.stop_daemon()
        self.check_journals()

    def test_a_proof_verifies_without_nexad(self):
        alice = self.client("alice")
        entry = alice.wait(alice.submit(JOB)[0])["ledger"]["entries"][-1]["entry"]
        proof = alice.request("GET", f"/ledger/entries/{entry}/proof", job=1)
        self.write("entry.tlog-proof", proof["receipt"])
        head = alice.request("GET", "/ledger/checkpoint")
        self.write("checkpoint", head["checkpoint"])
        ledger = self.state / "ledger.jsonl"
        self.assertEqual(proof["line"], ledger.read_text().splitlines()[entry])
        self.succeeds("ledger", "verify", ledger, "--receipt", "entry.tlog-proof", "--checkpoint",
                      "checkpoint", "--key", head["key"])

    def test_events_reach_only_the_owner_and_resume_after_the_last_id(self):
        alice, bob = self.client("alice"), self.client("bob")
        of_alice, of_bob = alice.events(), bob.events()
        start = next(of_alice).id
        next(of_bob)
        alice.wait(alice.submit(JOB)[0])
        self.succeeds("node", "drain", "cpu-1")
        self.assertEqual(next(of_bob).data, {"node": "cpu-1", "tier": "cpu", "state": "draining"})
        seen = []
        while not seen or seen[-1].type != "node":
            seen.append(next(of_alice))
        self.assertEqual((seen[0].data["state"], seen[-2].data["state"]), ("running", "accepted"))
        self.assertEqual(list(islice(alice.events(start), len(seen))), seen)
        self.assertEqual(list(islice(alice.events(seen[0].id), len(seen) - 1)), seen[1:])
        self.restart_daemon()
        self.assertEqual(next(alice.events(seen[-1].id)).type, "reset")

    @unittest.skipIf(subprocess.run(["/usr/bin/python3", "-c", "import setuptools, pip, wheel"],
                                    capture_output=True, check=False).returncode, "no pip")
    def test_the_python_client_installs_with_pip(self):
        shutil.copytree(common.SOURCES / "clients/python", self.folder / "source")
        subprocess.run("/usr/bin/python3 -m pip install --no-index --no-build-isolation --target "
                       "site ./source".split(), cwd=self.folder, check=True, capture_output=True)
        self.assertTrue((self.folder / "site/nexapod/py.typed").exists())
        script = (f"import nexapod; c = nexapod.Client(); [job] = c.submit({JOB!r}); c.wait(job); "
                  "print(len(c.download(job, 'result')[0].read_text().split()))")
        done = subprocess.run(["/usr/bin/python3", "-S", "-c", script], cwd=self.folder, text=True,
                              env={"PYTHONPATH": "site", "NEXA_SERVER": self.url,
                                   "NEXA_TOKEN": self.token("alice", "submit")},
                              capture_output=True, check=False)
        self.assertEqual(done.stdout, "1000\n", done.stderr)


@unittest.skipIf(containers.PROBLEM, containers.PROBLEM)
@unittest.skipUnless(shutil.which("docker-registry") and shutil.which("skopeo"), "no registry")
class Images(ApiTest):
    """With a registry on loopback that mirrors all short names."""

    cluster = ApiTest.cluster.replace("memory: 1 GiB", "memory: 2 GiB")

    def start_daemon(self, *options):
        self.folder.chmod(0o755)
        with socket.create_server(("127.0.0.1", 0)) as probe:
            self.registry = f"127.0.0.1:{probe.getsockname()[1]}"
        settings = self.write("registry.yaml", json.dumps({
            "version": "0.1", "http": {"addr": self.registry},
            "storage": {"filesystem": {"rootdirectory": str(self.folder / "registry")}}}))
        server = subprocess.Popen(["docker-registry", "serve", settings],
                                  stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        self.addCleanup(server.wait)
        self.addCleanup(server.kill)
        self.digest = containers.make_layout(self.folder / "layout",
                                             {"Cmd": ["sh", "-c", "cat /etc/motd"]})
        wait_until(lambda: subprocess.run(
            ["skopeo", "copy", "--dest-tls-verify=false", f"oci:{self.folder}/layout",
             f"docker://{self.registry}/library/python:3.9"], capture_output=True).returncode == 0)
        self.environment = {"CONTAINERS_REGISTRIES_CONF": str(self.write("registries.conf", f"""
            unqualified-search-registries = ["{self.registry}"]
            [[registry]]
            prefix = "*.io"
            insecure = true
            [[registry.mirror]]
            location = "{self.registry}"
            insecure = true
            [[registry]]
            location = "{self.registry}"
            insecure = true
            """))}
        # Should the mirror fail, no request leaves this machine.
        self.environment |= dict.fromkeys(["HTTPS_PROXY", "HTTP_PROXY"], f"http://{self.registry}")
        self.addCleanup(os.system, f"podman image rm --force python@{self.digest} >/dev/null 2>&1")
        super().start_daemon(*options)

    def test_a_tag_is_pinned_and_the_images_own_command_runs(self):
        alice = self.client("alice")
        (job,) = alice.submit({"job_id": "job_001", "docker_image": "python:3.9",
                               "requirements": {"ram_gb": 1.0}})
        self.assertEqual(alice.job(job)["description"]["container"]["image"],
                         f"docker://python@{self.digest}")
        self.assertEqual(alice.wait(job)["outcome"], "accepted", alice.job(job))
        self.assertEqual(self.succeeds("job", "log", job), "of the image\n")

    def test_a_token_cannot_probe_the_private_network(self):
        self.refuses(400, "private network", "POST", "/jobs", self.token("alice", "submit"),
                     {"job_id": "a", "docker_image": f"{self.registry}/library/python:3.9"})


if __name__ == "__main__":
    common.main()
