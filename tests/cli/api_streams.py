"""Streams of the HTTP API outlast their clients' timeouts. It takes over a minute of waiting."""

import time
from concurrent.futures import ThreadPoolExecutor

import common
from api_lab import JOB, ApiTest


class QuietStreams(ApiTest):
    def test_a_long_job_can_be_waited_for_and_a_quiet_follower_gets_keepalives(self):
        self.write("job.yaml", "name: long\nscript: sleep 80\noutputs: []\ntime_limit: 5m\n")
        connection = self.connection()
        connection.request("GET", "/api/v1/events",
                           headers={"Authorization": f"Bearer {self.token('quiet', 'read')}"})
        lines, bob = connection.getresponse(), self.client("bob")
        with ThreadPoolExecutor() as pool:
            waiting = pool.submit(self.succeeds, "submit", "job.yaml", "--wait", "--server",
                                  self.url, "--token", self.token("alice", "submit"))
            keepalive = pool.submit(next, (line for line in lines if line.startswith(b":")))
            while not keepalive.done():
                bob.submit(JOB)
                self.assertFalse(waiting.done(), "the events of others suppress the keepalive")
                time.sleep(2)
            keepalive.result()
            self.assertIn("accepted", waiting.result())


if __name__ == "__main__":
    common.main()
