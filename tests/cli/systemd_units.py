"""Jobs run under the shipped units. tests/slurm/systemd_test.py has those of a Slurm cluster."""

import json

import common
from agent_lab import OFFSITE_JOB, ORDINARY, Agent, AgentTest
from api_lab import JOB, wait_until
from daemon_lab import DaemonTest
from systemd_lab import UNITS, Systemd


class Daemon(DaemonTest):
    def test_no_unit_is_without_a_test(self):
        self.assertEqual({path.name.split(".")[0] for path in UNITS.glob("*.in")},
                         {"nexad", "nexad-delivery", "nexapod-agent"})

    def test_nexad_verifies_jobs_across_a_reload_and_a_restart(self):
        systemd = Systemd(self, {"cluster.yaml": self.cluster})
        self.nexa, self.daemon_log = systemd.nexa, systemd.log
        systemd.start("nexad")
        # Any other value closes the GPUs, at least in some releases of systemd.
        self.assertLessEqual({"ProtectClock=no", "PrivateDevices=no", "DevicePolicy=auto"},
                             set(systemd.systemctl("show", "nexad").splitlines()))
        # A replay of a long event log takes more than the default of 90 s.
        self.assertIn("TimeoutStartUSec=infinity", systemd.systemctl("show", "nexad").splitlines())
        systemd.systemctl("reload", "nexad")
        gate = self.new_gate()
        jobs = [self.submit(json.dumps({**JOB, "script": f"echo on; {gate}; echo 1 > out.txt"}))]
        wait_until(lambda: [log.read_text() for log in systemd.lib.glob("nexad/jobs/1/*/stdout")]
                   .count("on\n") >= 2)
        systemd.systemctl("restart", "nexad")
        gate.open()
        jobs.append(self.submit(json.dumps(JOB)))
        self.assertEqual(self.wait_for(jobs), dict.fromkeys(jobs, "accepted"), systemd.log())
        replicas = self.document("job", "verdict", jobs[0])["replicas"]
        self.assertEqual({replica["state"] for replica in replicas}, {"valid"})
        systemd.stop("nexad")


class Contributor(AgentTest):
    def test_the_agent_runs_a_replica_as_the_service_of_an_ordinary_user(self):
        systemd = Systemd(self, user=ORDINARY, home=Agent(self, "service").home)
        systemd.start("nexapod-agent")
        Agent(self, "partner").start()
        wait_until(lambda: self.node("service")["state"] == "up")
        alice = self.client("alice")
        job = alice.submit({**OFFSITE_JOB, "provider": "service"})[0]
        self.assertEqual(self.accepted(alice, job)["service"], "valid")
        systemd.stop("nexapod-agent")


if __name__ == "__main__":
    common.main()
