#!/usr/bin/env python3
"""nexad.service with its drop-in for Slurm, and nexad-delivery.service, under a real systemd."""

import json
import re

import slurm_lab
from nexapod_lab import NexapodTest
from slurm_lab import SOURCES

from api_lab import JOB, wait_until  # modules that nexapod_lab lets Python find
from daemon_lab import command_lines, kill
from systemd_lab import Systemd

DROP_IN = re.search(r"```ini\n(\[Unit\].*?)```", (SOURCES / "docs/admin/slurm.md").read_text(),
                    re.DOTALL)[1]


class Units(NexapodTest):
    @classmethod
    def setUpClass(cls):
        cls.bring_up(spank_only=True)

    def test_results_that_waited_on_their_nodes_are_delivered_and_compared_by_a_script(self):
        self.stop_daemon()
        systemd = Systemd(self, {name: (self.lab.own / name).read_text()
                                 for name in ("cluster.yaml", "node.yaml")})
        self.nexa, self.daemon_log = systemd.nexa, systemd.log
        # The units have a private /tmp, where this cluster is.
        cluster = (f"BindReadOnlyPaths={self.lab.own.parent}\n"
                   f"Environment=SLURM_CONF={self.lab.settings}\n")
        systemd.start("nexad", DROP_IN + cluster)
        self.write("same", "#!/bin/sh\nexit 0\n").chmod(0o755)
        job = self.submit(json.dumps({
            **JOB, "script": f"(exec -a {self.folder.name} sleep 600) || date +%s%N > out.txt",
            "time_limit": "15m", "inputs": [{"from": "same", "executable": True}],
            "outputs": [{"path": "out.txt", "comparator": "script:path=same"}]}))
        wait_until(lambda: len(self.sleepers()) == 2)
        nodes = {replica: one["node"] for replica, one in self.slurm_jobs(job).items()}
        systemd.stop("nexad")
        for pid in self.sleepers():
            kill(pid)
        wait_until(lambda: not self.slurm("squeue", "--noheader"))

        systemd.systemctl("start", "nexad")
        for replica, node in nodes.items():
            [result] = self.lab.spools.glob(f"{node}/{job}.{replica}.*/result")
            systemd.start("nexad-delivery", f"{cluster}BindPaths={self.lab.spools}", host=node)
            wait_until(lambda: not result.exists())
            systemd.stop("nexad-delivery")
        systemd.skip_if_root_is_the_only_user("nexad")  # the script runs as `nobody`
        self.assertEqual(self.wait_for([job]), {job: "accepted"}, systemd.log())
        replicas = self.document("job", "verdict", job)["replicas"]
        self.assertEqual({one["replica"]: one["state"] for one in replicas},
                         dict.fromkeys(nodes, "valid"))

    def sleepers(self):
        return [pid for pid, words in command_lines() if words[0] == self.folder.name.encode()]


if __name__ == "__main__":
    slurm_lab.main()
