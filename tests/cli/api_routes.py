"""Every route of the HTTP API against its OpenAPI document, with every kind of credentials."""

import re

import agent_lab
import common
import openapi_lab
from api_lab import JOB, ApiTest, FakeAgent, nexapod, wait_until

# What another user's tokens may do: nothing of it is private.
FOR_EVERYBODY = {"metrics", "hello", "event.follow", "input.put", "job.submit", "job.list",
                 "node.list", "node.show", "node.statistics", "credit.transfer", "bounty.list",
                 "sponsor.list", "leaderboard", "dispute.list", "ledger.checkpoint",
                 "ledger.consistency", "token.list", "overview", "node.reputation", "session.link",
                 "session.close", "check.list", "check.report", "input.find", "workflow.submit",
                 "health.list", "check.files"}


class Routes(ApiTest):
    cluster = agent_lab.MESH.replace("nodes:\n", """nodes:
  - {name: "cpu-[1-3]", tier: cpu, owner: "lab-[1-3]", cores: 1, memory: 1 GiB, stake: 10}
""") + "sponsors: [{name: fund, amount: 100}]\n"
    cluster = cluster.replace("agents:\n", "agents:\n  open_enrolment: 1\n")

    def setUp(self):
        super().setUp()
        self.openapi = openapi_lab.document()
        self.operations = {
            operation["operationId"]: (method.upper(), path.removeprefix("/api/v1"), operation)
            for path, methods in self.openapi["paths"].items()
            for method, operation in methods.items()}
        self.tokens = {scope: self.token("alice", scope) for scope in ("read", "submit", "node")}
        self.tokens["admin"] = self.admin_token()
        alice = self.client("alice")
        (done,) = alice.submit(JOB)
        (purged,) = alice.submit(JOB)
        alice.wait(purged)
        entry = alice.wait(done)["ledger"]["entries"][0]["entry"]
        self.agent = FakeAgent(self, "desk", "alice")
        spare = FakeAgent(self, "spare", "alice")
        self.agent.heartbeat()
        (running,) = alice.submit({**JOB, "offsite": True, "provider": "desk", "inputs": [
            alice.upload(self.write("words", "a b"))], "price": {"bounty": 1}})
        (held,) = alice.submit({**JOB, "after": [running]})
        array = alice.submit({**JOB, "after": [running], "array": "1-2"})[0]
        replica = self.agent.replica()
        job, node = {"job": done}, {"node": "desk"}
        own = {**node, "replica": replica}
        # The parameters in the path and query, and the body. Those that change most come last.
        self.requests = {call: (job, None) for call in self.operations} | {
            "input.put": ({}, b"bytes"), "job.submit": ({}, JOB), "job.wait": ({}, {"job": [done]}),
            "input.find": ({}, {"sha256": ["ab" * 32]}),
            "array.show": ({"tasks": f"{array}"}, None),
            "array.table": ({"tasks": f"{array}"}, None),
            "table.read": (alice.upload(self.write("t.csv", "a\n1\n")), None),
            "workflow.submit": ({}, {"name": "w", "steps": {"a": {"script": ":", "outputs": []}}}),
            "array.cancel": ({"tasks": f"{array}_2"}, None),
            "job.assign": ({"job": held}, {"node": "cpu-1"}), "job.cancel": ({"job": held}, None),
            "job.purge": ({"job": purged}, None), "job.rate": (job, {"stars": 4}),
            "job.file": ({**job, "name": "out.txt"}, None),
            "job.log": ({**job, "replica": 1, "stream": "stdout"}, None),
            "job.resubmit": ({}, {"jobs": [f"{done}"]}), "node.work": (node, None),
            "node.enrol": ({}, {**spare.registration, "name": "guest"}),
            "node.leave": ({"node": "spare"}, None), "agent.leave": (node, None),
            "node.register": ({}, spare.registration), "node.show": (node, None),
            "node.statistics": (node, None), "node.withdraw": (node, None),
            "node.reputation": (node, None), "node.offer": (node, {"price": "0.1"}),
            "clock.confirm": ({}, {}), "session.link": ({}, {}), "session.close": ({}, None),
            "session.open": ({}, {"code": alice.request("POST", "/sign-in-links")["code"]}),
            "node.availability": ({"node": "spare"}, {"paused": True}),
            "node.revoke": ({"node": "spare"}, None), "node.drain": ({"node": "spare"}, {}),
            "node.pardon": ({"node": "cpu-1"}, {"reason": "repaired"}),
            "node.screen": ({}, {"nodes": ["cpu-1"]}), "agent.hello": (node, None),
            "agent.heartbeat": (node, {"previous": self.agent.head, "wait": False, "replicas": []}),
            "agent.task": (own, None), "agent.input": ({**own, "index": 0}, None),
            "agent.upload": ({**own, "offset": 0}, b"bytes"),
            "agent.finish": (own, {"sha256": "0" * 64}),
            "credit.balance": ({"account": "alice"}, None),
            "credit.statement": ({"account": "alice"}, None),
            "credit.transfer": ({}, {"to": "nobody", "amount": "1"}),
            "credit.grant": ({}, {"user": "carol", "amount": "1"}), "dispute.open": ({}, job),
            "check.attestation": ({"slurm_job": "7"}, None),
            "check.files": ({}, {"files": [{"path": "/a", "bytes": 1, "modified_ns": 1}]}),
            "check.repeat": ({"slurm_job": "7"}, {"nodes": "cpu-1"}),
            "ledger.proof": ({**job, "entry": entry}, None),
            "ledger.consistency": ({"from": 1}, None), "token.create": ({}, {"scope": "read"}),
            "token.revoke": ({"token": self.tokens["read"].split("_")[1]}, None)}

    def send(self, call, credentials):
        """`credentials` is a token or a `FakeAgent`."""
        method, path, operation = self.operations[call]
        values, body = self.requests[call]
        listed = [self.openapi["components"]["parameters"][one["$ref"].rpartition("/")[2]]
                  if "$ref" in one else one for one in operation.get("parameters", [])]
        values = {one["name"]: values[one["name"]] for one in listed if one["name"] in values}
        if isinstance(credentials, FakeAgent):
            defaults = {one["name"]: one["schema"]["default"] for one in listed
                        if "default" in one["schema"]}
            members = body if isinstance(body, dict) and not call.endswith(".submit") else {}
            credentials = credentials.key.authorization(call, {**members, **defaults, **values})
        query = "&".join(f"{name}={value}" for name, value in values.items()
                         if f"{{{name}}}" not in path)
        return self.http(method, path.format(**values) + (query and "?" + query), credentials, body)

    def guarded(self):
        """The calls that need credentials, each with its scope; `key` for an agent's."""
        return {call: (operation["security"][0].get("token") or ["key"])[0]
                for call, (_, _, operation) in self.operations.items() if operation["security"]}

    def test_every_route_answers_as_the_document_says(self):
        scopes = self.guarded()
        order = sorted(self.operations, key=lambda call: (
            call.endswith((".revoke", ".cancel", ".leave"))))
        # There is no Slurm, and no result to finish.
        failing = {"link.open": 426, "agent.finish": 409, "check.attestation": 404,
                   "check.repeat": 404}
        for call in order:
            scope = scopes.get(call)
            response = self.send(call, self.agent if scope == "key" else self.tokens.get(scope))
            responses = self.operations[call][2]["responses"]
            self.assertEqual(response.status, failing.get(call, int(next(iter(responses)))),
                             (call, response.body))
            described = responses.get(str(response.status), responses["default"])
            if "$ref" in described:
                described = self.openapi["components"]["responses"][described["$ref"].split("/")[3]]
            ((kind, content),) = described["content"].items()
            self.assertEqual(response.headers["Content-Type"].split(";")[0], kind, call)
            if "schema" in content:
                self.assertIn((f"{call} {response.status}", response.body), self.samples)

    def test_nexad_serves_the_document_of_the_source_tree(self):
        self.assertEqual(self.http("GET", "/openapi.json").json, self.openapi)

    def test_the_document_has_every_call_but_those_of_the_socket_alone(self):
        table = (common.SOURCES / "daemon/api/calls.cpp").read_text()
        calls = set(re.findall(r'{"([a-z.]+)", call_', table))
        self.assertEqual(calls ^ set(self.operations),
                         {"job.find", "daemon.stop", "backup.begin", "backup.end", "openapi",
                          "daemon.reload", "restore.confirm"})

    def test_no_route_serves_a_missing_false_expired_or_revoked_token(self):
        self.restart_daemon("--rate-limit", "10000")
        expired = self.succeeds("token", "create", "--scope", "admin", "--expires", "1s",
                                "--socket", self.socket).strip()
        revoked, good = self.admin_token(), self.tokens["admin"]
        self.succeeds("token", "revoke", revoked, "--socket", self.socket)
        false = good[:20] + ("0" if good[20] != "0" else "1") + good[21:]
        wait_until(lambda: self.http("GET", "/info", expired).status == 401)
        for call in self.guarded():
            for token, says in ((None, "no token"), (false, "not valid"), ("x", "not valid"),
                                (expired, "expired"), (revoked, "revoked")):
                response = self.send(call, token)
                self.assertEqual(response.status, 401, (call, says))
                self.assertIn(says, response.json["detail"])

    def test_another_user_reaches_nothing_private(self):
        bob = {scope: self.token("bob", scope) for scope in ("read", "submit", "node")}
        for call, scope in self.guarded().items():
            response = self.send(call, bob.get(scope, bob["submit"]))
            if call in FOR_EVERYBODY:
                self.assertLess(response.status, 300, (call, response.body))
            else:
                self.assertIn(response.status, (409,) if call == "node.register" else (403, 404),
                              (call, response.body))
        for path in ("/jobs", "/jobs?user=alice", "/tokens", "/disputes", "/leaderboard", "/info"):
            self.assertNotRegex(self.http("GET", path, bob["read"]).body.decode(),
                                f"alice|{self.folder}", path)

    def test_a_token_does_no_more_than_its_scope(self):
        for call, needed in self.guarded().items():
            for scope, token in self.tokens.items():
                if needed == "key" or (needed not in ("read", scope) and scope != "admin"):
                    self.assertEqual(self.send(call, token).status, 403, (call, scope))

    def test_a_key_speaks_only_for_its_own_node(self):
        other = FakeAgent(self, "other")
        for call in self.guarded():
            self.assertEqual(self.send(call, other).status, 403, call)
        other.key.name = "desk"
        for call, needed in self.guarded().items():
            if needed == "key":
                self.assertEqual(self.send(call, other).status, 401, call)
        other.key.name = "other"
        self.assertEqual(other.task(self.requests["agent.task"][0]["replica"]).status, 404)


class Tokens(ApiTest):
    def test_only_a_hash_is_stored_and_it_survives_a_crash(self):
        token = self.token("alice", "read")
        self.kill_daemon()
        secret = token.split("_")[2].encode()
        self.assertFalse([path for path in self.folder.rglob("*")
                          if path.is_file() and secret in path.read_bytes()])
        self.start_daemon()
        self.assertEqual(self.http("GET", "/info", token).json["user"], "alice")
        self.restart_daemon()
        (row,) = self.document("token", "list", "--socket", self.socket)["tokens"]
        self.assertEqual((row["user"], row["scope"], row["state"]), ("alice", "read", "valid"))

    def test_an_admin_token_ends_with_its_users_office(self):
        self.fails(4, "token", "create", "--scope", "admin", "--user", "alice", "--socket",
                   self.socket, says="'alice' is not an administrator")
        self.write("cluster.yaml", self.cluster + "administrators: [alice]\n")
        self.restart_daemon()
        token = self.token("alice", "admin")
        self.assertTrue(self.http("GET", "/info", token).json["admin"])
        self.write("cluster.yaml", self.cluster)
        self.restart_daemon()
        self.refuses(401, "no longer an administrator", "GET", "/info", token)

    def test_a_token_cannot_run_a_native_job(self):
        job = {**JOB, "isolation": "native", "native": {"directory": "/tmp"}}
        self.refuses(403, "cannot run native jobs", "POST", "/jobs", self.admin_token(), job)

    def test_revocation_and_expiry_end_an_open_stream(self):
        for words, says in (((), "revoked"), (("--expires", "3s"), "expired")):
            token = self.token("alice", "read", *words)
            with self.assertRaisesRegex(nexapod.ApiError, says):
                for _ in nexapod.Client(self.url, token).events():
                    if not words:
                        self.succeeds("token", "revoke", token, "--socket", self.socket)


if __name__ == "__main__":
    common.main()
