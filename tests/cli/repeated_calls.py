"""Calls whose responses are lost, and that clients repeat with their idempotency keys."""

import json
import socket
import threading
from contextlib import suppress

import common
from agent_lab import serve_connections
from api_lab import JOB, ApiTest, nexapod

TRANSFER = {"to": "bob", "amount": "5"}


class LossyProxy:
    """Passes requests on, and ends the connection in place of the first response to each one that
    contains `word`."""

    def __init__(self, test, listener, connect, word):
        self.listener, self.connect, self.word, self.lost = listener, connect, word, 0
        self.before_loss = lambda: None
        serve_connections(test, listener, self.serve)

    def serve(self, client):
        asked = []

        def forward(server):
            with suppress(OSError):
                while piece := client.recv(65536):
                    asked.append(piece)
                    server.sendall(piece)
                server.shutdown(socket.SHUT_RDWR)

        with suppress(OSError), client, self.connect() as server:
            threading.Thread(target=forward, args=[server], daemon=True).start()
            while piece := server.recv(65536):
                if self.lost == 0 and self.word in b"".join(asked):
                    self.lost += 1
                    self.before_loss()
                    break
                client.sendall(piece)
            client.shutdown(socket.SHUT_RDWR)


class Repeated(ApiTest):
    options = []

    def setUp(self):
        super().setUp()
        self.token("bob", "read")

    def balance(self):
        return float(self.document("credit", "balance", "--account", "bob")["balance"]) - 10_000

    def over_http(self, word):
        proxy = LossyProxy(self, socket.create_server(("127.0.0.1", 0)),
                           lambda: socket.create_connection(("127.0.0.1", self.port)), word)
        return proxy, f"http://127.0.0.1:{proxy.listener.getsockname()[1]}"

    def crash_and_restart(self):
        self.kill_daemon()
        self.start_daemon()

    def test_a_key_gives_the_same_response_also_after_a_restart(self):
        alice, key = self.token("alice", "submit"), {"Idempotency-Key": "one"}
        first = self.http("POST", "/credits/transfers", alice, TRANSFER, key)
        for restart in (lambda: None, self.crash_and_restart, self.restart_daemon):
            restart()
            again = self.http("POST", "/credits/transfers", alice, TRANSFER, key)
            self.assertEqual((again.status, again.json), (first.status, first.json))
        self.assertEqual(self.balance(), 5)
        self.refuses(409, "another request", "POST", "/credits/transfers", alice,
                     {**TRANSFER, "amount": "6"}, key)
        self.http("POST", "/credits/transfers", self.token("carol", "submit"), TRANSFER, key)
        self.assertEqual(self.balance(), 10)
        self.refuses(400, "255 bytes", "POST", "/credits/transfers", alice, TRANSFER,
                     {"Idempotency-Key": "x" * 256})

    def test_a_failed_request_is_executed_when_it_is_repeated(self):
        request = ("POST", "/credits/transfers", self.token("alice", "submit"),
                   {"to": "bob", "amount": "15000"}, {"Idempotency-Key": "one"})
        self.assertGreaterEqual(self.http(*request).status, 400)
        self.succeeds("credit", "grant", "alice", 5000)
        self.assertEqual(self.http(*request).status, 200)
        self.assertEqual(self.balance(), 15_000)

    def test_a_repeated_token_is_not_readable_in_the_state(self):
        request = ("POST", "/tokens", self.admin_token(), {"scope": "read"},
                   {"Idempotency-Key": "3f9c1e7a"})
        token = self.http(*request).json["token"]
        self.assertEqual(self.http(*request).json["token"], token)
        self.stop_daemon()
        for name in ("facts.jsonl", "snapshot"):
            for secret in (token.split("_")[2], "3f9c1e7a"):
                self.assertNotIn(secret.encode(), (self.state / name).read_bytes())

    def test_the_command_submits_once_if_nexad_crashes_before_its_response_arrives(self):
        proxy, url = self.over_http(b"POST /api/v1/jobs")
        proxy.before_loss = self.crash_and_restart
        self.write("job.yaml", json.dumps({**JOB, "array": "1-3"}))
        said = self.succeeds("--server", url, "--token", self.token("alice", "submit"),
                             "submit", "job.yaml", "--parsable")
        self.assertEqual((proxy.lost, said.split()), (1, ["1", "2", "3"]))
        self.assertEqual([word for word, _ in self.facts()].count("job_asked"), 3)

    def test_the_command_grants_once_over_the_socket(self):
        def connect():
            server = socket.socket(socket.AF_UNIX)
            server.connect(str(self.socket))
            return server

        path = str(self.folder / "proxy")
        proxy = LossyProxy(self, socket.create_server(path, family=socket.AF_UNIX), connect,
                           b"credit.grant")
        grant = self.start("credit", "grant", "bob", 5, "--socket", path)
        self.assertEqual(grant.wait(120), 0, grant.communicate())
        self.assertEqual(proxy.lost, 1)
        self.assertEqual([word for word, _ in self.facts()].count("credit_granted"), 1)

    def test_the_python_client_transfers_once(self):
        proxy, url = self.over_http(b"POST /api/v1/credits")
        nexapod.Client(url, self.token("alice", "submit")).request("POST", "/credits/transfers",
                                                                   TRANSFER)
        self.assertEqual((proxy.lost, self.balance()), (1, 5))


if __name__ == "__main__":
    common.main()
