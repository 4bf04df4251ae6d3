"""Sessions of the dashboard, and the calls behind its pages. web/test drives the pages."""

import re

import agent_lab
import common
from api_lab import JOB, ApiTest, FakeAgent, wait_until


class SessionTest(ApiTest):
    cluster = agent_lab.MESH

    def code(self, *words):
        words = words if "--server" in words else (*words, "--socket", self.socket)
        return self.document("dashboard", *words)["link"].rpartition("/")[2]

    def session(self, *words):
        """The headers that the page sends."""
        response = self.http("POST", "/session", body={"code": self.code(*words)})
        self.assertEqual(response.status, 201, response.body)
        self.assertNotIn(b"nexa_", response.body)
        return {"Cookie": "other=1; " + response.headers["Set-Cookie"].split(";")[0],
                "Nexa-CSRF": response.json["csrf"]}

    def remotely(self, token):
        return ["--server", self.url, "--token", token]


class Sessions(SessionTest):
    def test_the_page_has_a_strict_policy_and_needs_no_other_file(self):
        page = self.http("GET", "/")
        policy = page.headers["Content-Security-Policy"]
        self.assertRegex(policy, r"^default-src 'none'; script-src 'sha256-\S+'; style-src 'sha256-"
                                 r".*frame-ancestors 'none'$")
        self.assertNotIn("unsafe", policy)
        self.assertEqual(page.body, (common.SOURCES / "web/dist/dashboard.html").read_bytes())
        self.assertEqual(
            self.http("GET", "/", headers={"If-None-Match": page.headers["ETag"]}).status, 304)

    def test_a_link_works_once_and_not_from_a_form_of_another_site(self):
        command = ["dashboard", "--socket", self.socket]
        self.assertRegex(self.succeeds(*command), rf"^{self.url}/#/sign-in/[0-9a-f]{{32}}\n$")
        self.assertIn("http://localhost:1/x/#/",
                      self.succeeds(*command, "--url", "http://localhost:1/x/"))
        body = {"code": self.code()}
        self.refuses(415, "application/json", "POST", "/session", body=body,
                     headers={"Content-Type": "text/plain"})
        opened = self.http("POST", "/session", body=body, headers={"Origin": self.url})
        self.assertRegex(opened.headers["Set-Cookie"], "; HttpOnly; SameSite=Strict; Secure$")
        self.refuses(403, "expired or was used", "POST", "/session", body=body)
        for wrong, status in (({}, 400), ({"code": 1}, 400), ({"code": "x" * 300}, 413)):
            self.assertEqual(self.http("POST", "/session", body=wrong).status, status)

    def test_the_cookie_alone_changes_nothing(self):
        self.restart_daemon("--rate-limit", "10000")
        session, other = self.session(), self.session()
        cookie = {"Cookie": session["Cookie"]}
        self.assertTrue(self.http("GET", "/info", headers=cookie).json["admin"])
        self.refuses(401, "not valid", "GET", "/info", session["Cookie"].rpartition("=")[2])
        as_cookie = re.sub("=nexa_.*", "=" + self.admin_token(), session["Cookie"])
        self.refuses(401, "not valid", "GET", "/info", headers={"Cookie": as_cookie})
        for path, methods in self.http("GET", "/openapi.json").json["paths"].items():
            for method, operation in methods.items():
                if method == "get" or not operation["security"]:
                    continue
                for headers in (cookie, {**other, **cookie}):
                    self.refuses(401, "CSRF", method.upper(),
                                 re.sub("{.*?}", "1", path.removeprefix("/api/v1")),
                                 headers=headers)

    def test_a_session_survives_a_crash_and_ends_when_its_user_signs_out(self):
        session = self.session()
        self.refuses(403, "cannot start another", "POST", "/sign-in-links", headers=session)
        self.kill_daemon()
        self.start_daemon()
        self.restart_daemon()
        closed = self.http("DELETE", "/session", headers=session)
        self.assertIn("=; Max-Age=0", closed.headers["Set-Cookie"])
        self.refuses(401, "revoked", "GET", "/info", headers=session)

    def test_a_session_has_the_rights_and_the_lifetime_of_its_token(self):
        token = self.token("alice", "read", "--expires", "1h")
        session, unused = self.session(*self.remotely(token)), self.code(*self.remotely(token))
        self.refuses(403, "scope 'submit'", "POST", "/jobs", body=JOB, headers=session)
        self.fails(4, "dashboard", "--user", "bob", *self.remotely(token), says="administrator")
        self.assertEqual(len({row["expires_us"] for row in
                              self.http("GET", "/tokens", token).json["tokens"]}), 1)
        self.succeeds("token", "revoke", token, "--socket", self.socket)
        self.refuses(401, "revoked", "GET", "/info", headers=session)
        self.refuses(403, "expired", "POST", "/session", body={"code": unused})

    def test_a_user_of_the_socket_manages_own_agents_and_registers_none(self):
        agent = FakeAgent(self, "desk", "alice")
        FakeAgent(self, "other")
        alice, pause = self.session("--user", "alice"), {"paused": True}
        self.assertTrue(self.http("PUT", "/nodes/desk/availability", body=pause, headers=alice)
                        .json["agent"]["paused"])
        self.refuses(403, "not your", "PUT", "/nodes/other/availability", body=pause, headers=alice)
        self.refuses(403, "scope 'node'", "POST", "/nodes", body=agent.registration, headers=alice)
        self.refuses(403, "scope 'admin'", "GET", "/network", headers=alice)

    def test_without_a_listener_the_command_says_what_to_do(self):
        self.stop_daemon()
        super(ApiTest, self).start_daemon()
        self.assertIn("--listen", self.nexa("dashboard", "--socket", self.socket).stderr)


class Pages(ApiTest):
    def test_the_overview_the_network_and_reputation_follow_the_jobs(self):
        alice, admin = self.client("alice"), self.admin_token()
        nodes = [[replica["node"] for replica in alice.wait(job)["replicas"]]
                 for _ in range(3) for job in alice.submit(JOB)]
        name = nodes[0][0]
        self.restart_daemon("--rate-limit", "10000")
        points = alice.request("GET", f"/nodes/{name}/reputation")["points"]
        values = [point["reputation_ppm"] for point in points]
        # One point for each result, the first at the 5 % quantile of Beta(2, 1), and the present.
        self.assertEqual((len(values), values[0], values[-1]),
                         (sum(name in pair for pair in nodes) + 1, round(0.05 ** 0.5 * 1e6),
                          self.node(name)["reputation_ppm"]))
        network = self.http("GET", "/network", admin).json
        names = [node["name"] for node in network["nodes"]]
        self.assertLessEqual({frozenset(pair[:2]) for pair in nodes},
                             {frozenset((names[link["a"]], names[link["b"]]))
                              for link in network["links"] if link["agreed"]})
        (job,) = alice.submit({**JOB, "script": "sleep 50"})
        alice.submit({**JOB, "after": [job]})
        wait_until(lambda: len(alice.job(job)["replicas"]) == 2)
        overview = alice.request("GET", "/overview")
        self.assertEqual(overview["queue"], {"held": 1, "waiting": 0, "running": 1})
        self.assertEqual(sum(tier["busy"] for tier in overview["tiers"]), 2)
        self.assertEqual(overview["history"]["running"][-1], 1)
        self.assertGreaterEqual(overview["results"]["valid"], 6)

    def test_a_statement_can_be_paged_backwards_while_it_grows(self):
        alice = self.client("alice")
        alice.wait(alice.submit(JOB)[0])
        token = self.token("alice", "read")
        expected, lines, cursor = list(alice.statement())[::-1], [], ""
        while cursor is not None:
            page = self.http("GET", f"/credits/statement?newest_first=true&limit=2&cursor={cursor}",
                             token).json
            lines, cursor = lines + page["lines"], page.get("next_cursor")
            self.succeeds("credit", "grant", "alice", "1")
        self.assertEqual(lines, expected)


if __name__ == "__main__":
    common.main()
