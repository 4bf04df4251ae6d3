"""The files in deploy/, each checked by its own tool. No container engine runs them."""

import json
import os
import re
import shutil
import socket
import subprocess
import unittest
import urllib.parse
import urllib.request
from contextlib import suppress

import common
from agent_lab import OFFSITE_JOB, Agent, AgentTest
from api_lab import wait_until

DEPLOY = common.SOURCES / "deploy"
GO_LIBRARIES = "/usr/share/gocode"
PATH = os.environ["PATH"] + ":/opt/deploy-tools/bin"  # where .ci/run installs them


def needs(*tools):
    missing = [tool for tool in tools if not shutil.which(tool, path=PATH)]
    return unittest.skipIf(missing, f"not installed: {missing}")


def tool(*words, **options):
    done = subprocess.run([shutil.which(words[0], path=PATH), *words[1:]], capture_output=True,
                          text=True, check=False, **options)
    if done.returncode:
        raise AssertionError(f"{words}: {done.stdout}{done.stderr}")
    return done.stdout


@needs("prometheus", "promtool")
class Monitoring(AgentTest):
    def query(self, expression):
        url = f"http://{self.address}/api/v1/query?query={urllib.parse.quote(expression)}"
        opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        with suppress(OSError), opener.open(url) as reply:
            return json.load(reply)["data"]["result"]
        return []

    def start_prometheus(self):
        self.write("metrics.token", self.token("prometheus", "read"))
        shutil.copy(self.state / "keys/tls.crt", self.folder)
        shutil.copy(DEPLOY / "monitoring/alerts.yaml", self.folder)
        self.write("prometheus.yaml", (DEPLOY / "monitoring/prometheus.yaml").read_text()
                   .replace("/run/secrets/", "").replace("15s", "1s")
                   .replace("nexad:7443", f"127.0.0.1:{self.port}"))
        with socket.create_server(("127.0.0.1", 0)) as probe:
            self.address = f"127.0.0.1:{probe.getsockname()[1]}"
        server = subprocess.Popen(
            ["prometheus", "--config.file=prometheus.yaml", "--storage.tsdb.path=data",
             f"--web.listen-address={self.address}"], cwd=self.folder, stderr=subprocess.DEVNULL)
        self.addCleanup(server.wait)
        self.addCleanup(server.kill)

    def test_every_panel_and_alert_has_data_and_no_label_has_a_name(self):
        self.start_prometheus()
        agents = [Agent(self, name).start() for name in ("secret-1", "secret-2")]
        alice = self.client("secret")
        alice.wait(alice.submit({**OFFSITE_JOB, "name": "secret"})[0])
        self.http("GET", "/secret")
        text = self.http("GET", "/metrics", self.admin_token()).body.decode()
        self.assertNotIn("secret", text)
        tool("promtool", "check", "metrics", input=text)
        tool("promtool", "check", "metrics", input=agents[0].succeeds("status", "--metrics"))
        for panel in json.loads((DEPLOY / "monitoring/dashboard.json").read_text())["panels"]:
            for target in panel["targets"]:
                with self.subTest(target["expr"]):
                    wait_until(lambda target=target: self.query(target["expr"]))
        for name in re.findall(r"nexapod_\w+", (DEPLOY / "monitoring/alerts.yaml").read_text()):
            self.assertTrue(self.query(name), name)
        self.assertEqual(self.query('sum(nexapod_nodes{kind="agent"})')[0]["value"][1], "2")


class Files(common.CommandTest):
    @needs("promtool")
    def test_each_alert_fires_when_it_should(self):
        cases = common.SOURCES / "tests/data/alert_cases.yaml"
        tool("promtool", "test", "rules", cases)
        self.assertEqual(re.findall(r'alertname="(\w+)"', cases.read_text()),
                         re.findall(r"alert: (\w+)",
                                    (DEPLOY / "monitoring/alerts.yaml").read_text()))

    @needs("docker-compose")
    def test_the_compose_file_is_valid_and_names_files_that_exist(self):
        services = json.loads(tool("docker-compose", "--file", DEPLOY / "compose.yaml", "config",
                                   "--format", "json"))["services"]
        for service in services.values():
            for volume in service["volumes"]:
                if volume["type"] == "bind":
                    self.assertTrue(os.path.isfile(volume["source"]), volume)

    @needs("kustomize", "kubectl-convert")
    def test_kubernetes_knows_every_field_of_the_manifests(self):
        built = tool("kustomize", "build", DEPLOY / "kubernetes")
        # Decoding into Kubernetes' own types drops the fields that they do not have.
        decoded = tool("kubectl-convert", "--local", "--filename", "-", input=built,
                       env={"HOME": str(self.folder)})
        self.assertEqual(set(re.findall(r"(\w+):", built)) - set(re.findall(r"(\w+):", decoded)),
                         set())

    @needs("go")
    @unittest.skipUnless(os.path.isdir(f"{GO_LIBRARIES}/src/github.com/openshift/imagebuilder"),
                         "podman's parser is not installed")
    def test_podman_parses_the_containerfile_and_sh_its_commands(self):
        def steps(text):
            return tool("go", "run", common.SOURCES / "tests/cli/containerfile_check.go",
                        input=text, env={**os.environ, "GO111MODULE": "off", "GOFLAGS": "",
                                         "GOPATH": GO_LIBRARIES, "CGO_ENABLED": "0"}).splitlines()

        self.assertRaisesRegex(AssertionError, "line 2: invalid", steps, "FROM a\nRUM b\n")
        parsed = steps((DEPLOY / "Containerfile").read_text())
        self.assertEqual(parsed[-1], "entrypoint nexad")
        tool("sh", "-n", input="\n".join(step[4:] for step in parsed if step.startswith("run ")))

    @needs("openapi-spec-validator")
    def test_the_openapi_document_is_valid(self):
        self.assertIn("OK",
                      tool("openapi-spec-validator", common.SOURCES / "protocol/openapi.yaml"))


if __name__ == "__main__":
    common.main()
