#!/usr/bin/env python3
"""Jobs of nexapod on a real Slurm: what becomes of them where nodes lie, crash or are slow, who is
paid, and what users cannot do to replicas, which are jobs of theirs.
"""

import base64
import hashlib
import json
import os
import re
import shutil
import subprocess
import tarfile
import unittest
from datetime import datetime, timedelta

import slurm_lab
from nexapod_lab import ARBITRATED, NAME, NexapodTest
from slurm_lab import NOBODY, wait_until

import containers  # a module that nexapod_lab lets Python find

# So that verdicts follow from the nodes' conduct alone: no lottery, no node that is believed by
# itself, and who was convicted comes back soon.
RULES = {**ARBITRATED, "p_trusted": 0, "p_trusted_newcomers": 0, "p_arbiter": 0,
         "newcomer_results": 1_000_000, "strikes_to_expel": 1_000_000,
         "wrong": {"first": "1s", "longest": "1s"}}
TWO_OF_THREE = {"target_nresults": 3, "min_quorum": 2}


def job(script="seq 1000 > out.txt", **keys):
    return json.dumps({"name": "sample", "script": script, "outputs": ["out.txt"],
                       "time_limit": "1m", "resources": {"cores": 1, "memory": "64 MiB"}, **keys})


class ReplicasTest(NexapodTest):
    needs_controller_plugins = True

    def setUp(self):
        super().setUp()
        self.addCleanup(self.settle, self.lab.read_cluster())

    def settle(self, document):
        """Waits for nodes that are left alone for what they did."""
        self.lab.change_cluster(document)
        wait_until(self.all_nodes_are_back, 120)

    def all_nodes_are_back(self):
        """Asks for the retest of each node that was drained as faulty."""
        nodes = self.document("node", "list")["nodes"]
        stages = {node["name"]: node.get("fence", {}).get("stage") for node in nodes}
        for name, stage in stages.items():
            if stage == "drained":
                self.succeeds("node", "screen", name)
        return ({node["state"] for node in nodes} == {"up"}
                and set(stages.values()) <= {None, "passed"})

    def let_nodes_behave(self, **misbehaving):
        """As they are told, or well."""
        document = self.lab.read_cluster()
        for node in document["nodes"]:
            node.pop("misbehaves", None)
            if node["name"] in misbehaving:
                node["misbehaves"] = misbehaving[node["name"]]
        self.lab.change_cluster(document)

    def drain(self, *nodes):
        """Lets them take no more jobs, until the test ends or `resume` is called."""
        self.slurm("scontrol", "update", "nodename=" + ",".join(nodes), "state=drain",
                   "reason=test")
        self.addCleanup(self.lab.call, "scontrol", "update", "nodename=" + ",".join(nodes),
                        "state=resume")

    def submit_as(self, user, text):
        path = self.write(f"job-of-{user}.yaml", text)
        return int(self.lab.succeeds("submit", path, "--parsable", user=user))

    def verdict(self, number):
        """What became of a job, and of its replicas by their nodes."""
        self.wait_for([number])
        verdict = self.document("job", "verdict", number)
        return verdict, {one["node"]: one for one in verdict["replicas"]}

    def run_job(self, text):
        return self.verdict(self.submit(text))

    def paid_to(self, verdict):
        """The numbers of the nodes that a job has rewarded."""
        return {one["to"] for one in verdict["ledger"]["entries"] if one["what"] == "reward"}

    def check_rewards(self, verdict):
        """Each replica gets the price of the cluster's file for its time, less the fee. The time is
        that of nexad, which hears of the end a little later."""
        rewards = {one["to"]: float(one["amount"]) for one in verdict["ledger"]["entries"]
                   if one["what"] == "reward"}
        for replica in verdict["replicas"]:
            begin, end = (datetime.fromisoformat(replica[word].rstrip("Z"))
                          for word in ("started", "ended"))
            rate = {"cpu": 0.001, "consumer_gpu": 0.002, "hpc": 0.004}[replica["tier"]]
            price = 0.01 + rate * (end - begin).total_seconds()
            self.assertAlmostEqual(rewards[self.account(replica["node"])], 0.975 * price,
                                   delta=0.001)

    def account(self, node):
        return f"node:{self.document('node', 'show', node)['number']}"

    def ask_for_task(self, replica, node, user=0, **settings):
        """What somebody hears who asks nexad for the task of a replica with settings of his own."""
        text = (self.lab.own / "node.yaml").read_text()
        spool = self.folder / f"spool-of-{user}"
        spool.mkdir(exist_ok=True)
        os.chown(spool, user, user)
        path = self.write("node.yaml", json.dumps(json.loads(text) | {"spool": str(spool / "own")}
                                                  | settings))
        done = subprocess.run([self.lab.programs / "nexad", "--node-replica", path, replica, node],
                              user=user, group=user, extra_groups=[], cwd="/", capture_output=True,
                              text=True, timeout=60, check=False)
        self.assertNotEqual(done.returncode, 0)
        return done.stderr

    def running(self, number):
        """The jobs of Slurm that run two replicas, once both have their tasks."""
        wait_until(lambda: len(self.document("job", "show", number)["replicas"]) == 2)
        return [one["id"] for _, one in sorted(self.slurm_jobs(number).items())]


class Outcomes(ReplicasTest):
    @classmethod
    def setUpClass(cls):
        cls.bring_up(validation=RULES)

    def test_sbatch_refuses_the_trusted_tier(self):
        done = self.lab.call("env", f"NEXA_SOCKET={self.socket}", "sbatch", "--nexa-tier=hpc",
                             "--wrap=true", user=NOBODY)
        self.assertNotEqual(done.returncode, 0)
        self.assertIn("the nodes of tier 'hpc' are reserved for arbitration", done.stderr)

    def test_two_owners_agree_and_both_are_paid(self):
        number = self.submit_as(NOBODY, job("sleep 3; seq 1000 > out.txt", tier="cpu"))
        other = self.submit(job(tier="consumer_gpu"))
        verdict, replicas = self.verdict(number)
        self.assertEqual((verdict["outcome"], verdict["rule"]), ("accepted", "quorum"))
        self.assertEqual([one["state"] for one in replicas.values()], ["valid"] * 2)
        self.assertEqual(len({one["owner"] for one in replicas.values()}), 2)
        self.check_rewards(verdict)
        self.assertEqual({(one["name"], one["user"]) for one in self.slurm_jobs(number).values()},
                         {(f"nexa-{number}.{replica}", slurm_lab.USER) for replica in (1, 2)})
        self.assertEqual(set(self.verdict(other)[1]), {"n3", "n4"})
        archive = self.check_archive(number, self.lab.read_cluster()["slurm"]["keys"])
        if shutil.which("openssl"):
            self.check_with_openssl(archive, number)

    def test_a_node_sends_the_log_that_is_followed(self):
        number = self.submit(job("seq 20000; sleep 50", tier="cpu"))
        output = self.start("job", "log", number, "--follow", "--socket", self.socket)
        self.assertEqual([output.stdout.readline() for _ in range(20000)],
                         [f"{line + 1}\n" for line in range(20000)])
        self.assertEqual(self.state_of(number), "running")
        self.succeeds("cancel", number)
        self.assertIn("UNVERIFIED", output.communicate(timeout=60)[1])

    def check_archive(self, number, keys):
        """What anybody can check who has the archive and the keys of nodes."""
        archive = self.folder / "archive.tar"
        self.succeeds("job", "result", number, "--archive", archive)
        judge = self.succeeds("key", "show", self.state / "keys/coordinator.key").strip()
        said = self.succeeds("attest", "verify", "--archive", archive, "--key",
                             self.write("nodes.vkeys", "\n".join(keys)), "--verifier", judge)
        self.assertIn("verified: 2 nodes for the canonical result", said)
        return archive

    def check_with_openssl(self, archive, number):
        with tarfile.open(archive) as tar:
            lines = tar.extractfile(f"{number}.intoto.jsonl").read().splitlines()
        for line in lines[:2]:
            envelope = json.loads(line)
            kind, payload = envelope["payloadType"].encode(), base64.b64decode(envelope["payload"])
            self.write("signed", b"DSSEv1 %d %s %d %s" % (len(kind), kind, len(payload), payload))
            self.write("signature", base64.b64decode(envelope["signatures"][0]["sig"]))
            node = json.loads(payload)["predicate"]["runDetails"]["builder"]["id"].split("/")[-1]
            shown = self.document("node", "show", node)
            self.assertRegex(shown["host_class"], r"/glibc-2\.\d+$")  # reported by the node
            key = shown["key"]
            self.write("key.pem", self.succeeds("key", "show", key, "--as", "pem"))
            subprocess.run(["openssl", "pkeyutl", "-verify", "-pubin", "-inkey", "key.pem",
                            "-rawin", "-in", "signed", "-sigfile", "signature"], check=True,
                           cwd=self.folder, capture_output=True)

    def test_slurm_hears_the_wishes_of_a_job_whose_gpu_must_be_real(self):
        number = self.submit(job(tier="consumer_gpu", slurm={"account": "physics"},
                                 resources={"cores": 1, "memory": "64 MiB", "gpus": 1}))
        # The GPUs of this cluster are other character devices.
        wait_until(lambda: "the job needs a GPU" in self.succeeds("job", "show", number, "--json"))
        jobs = self.slurm("squeue", "--noheader", "--states=all", "--format=%j %a %b")
        self.assertRegex(jobs, f"nexa-{number}.1 physics .*gpu:1")
        self.nexa("cancel", number)

    @unittest.skipIf(containers.PROBLEM, containers.PROBLEM)
    def test_a_job_in_a_container_sees_its_image(self):
        digest = containers.make_layout(self.folder / "layout")
        number = self.submit(job("cat /etc/motd > out.txt", tier="cpu",
                                 container={"image": f"oci:{self.folder}/layout@{digest}"}))
        self.assertEqual(self.verdict(number)[0]["outcome"], "accepted",
                         self.succeeds("job", "verdict", number))
        self.succeeds("job", "result", number, "--output", self.folder / "result")
        self.assertEqual((self.folder / "result/out.txt").read_text(), "of the image\n")

    def test_the_trusted_tier_runs_no_jobs_of_users(self):
        path = self.write("job.yaml", job(tier="hpc"))
        self.fails(3, "submit", path, says="the nodes of tier 'hpc' are reserved for arbitration")

    def nodes_being_screened(self):
        """A control job of another node can last long: it may have begun while that was slow."""
        marks = self.slurm("squeue", "--noheader", "--Format=admin_comment:100")
        return {self.document("job", "show", number).get("control_of")
                for number in re.findall(r"replica=(\d+)\.", marks)}

    def test_who_lies_is_overruled_by_the_arbiter_and_convicted_by_a_control_job(self):
        document = self.lab.read_cluster()
        document["validation"]["wrong"] = {"first": "10s", "longest": "10s"}  # to be seen
        self.lab.change_cluster(document)
        # A control job that an earlier test has caused would convict it before its lie.
        self.succeeds("node", "pardon", "n4", "--reason", "a clean record")
        wait_until(lambda: "n4" not in self.nodes_being_screened())
        self.let_nodes_behave(n4={"as": "lies"})
        verdict, replicas = self.run_job(job(tier="consumer_gpu"))
        wait_until(lambda: self.document("node", "show", "n4")["state"] == "quarantined")
        liar = self.document("node", "show", "n4")
        self.assertEqual((verdict["outcome"], verdict["rule"]), ("accepted", "arbiter"))
        self.assertEqual(verdict["digest"], replicas["n3"]["digest"])
        self.assertEqual((replicas["n4"]["state"], replicas["n4"]["ground"]),
                         ("invalid", "arbiter"))
        arbiter = next(one for one in replicas.values() if one["tier"] == "hpc")
        self.assertEqual((arbiter["purpose"], arbiter["state"]), ("arbitration", "valid"))
        self.assertEqual(self.paid_to(verdict), {self.account("n3")})
        control = self.document("job", "show", liar["strikes"][-1]["job"])
        self.assertEqual((control["control_of"], control["state"]), ("n4", "failed"))
        self.assertEqual((liar["state"], liar["stake"]), ("quarantined", "0.000000"))
        costs = {(one["from"], one["to"]) for one in verdict["ledger"]["entries"]
                 if one["what"] == "arbitration"}
        self.assertIn(("arb:cost", self.account(arbiter["node"])), costs)

    def test_who_flips_a_bit_now_and_then_is_found_each_time(self):
        self.let_nodes_behave(n4={"as": "flips", "probability": 0.5})
        self.drain("n[5-6]")  # so that no arbiter gets n4 drained while jobs still need it
        jobs = [self.submit(job(tier="consumer_gpu")) for _ in range(4)]
        for number in jobs:
            wait_until(lambda: any(one["node"] == "n4" and one.get("ended") for one in
                                   self.document("job", "show", number)["replicas"]))
        self.slurm("scontrol", "update", "nodename=n[5-6]", "state=resume")
        for number in jobs:
            verdict, replicas = self.verdict(number)
            self.assertEqual(verdict["digest"], replicas["n3"]["digest"])
            flips = self.draw(number, replicas["n4"]["replica"], "n4") < 500_000
            self.assertEqual(replicas["n4"]["state"], "invalid" if flips else "valid")
        # A control job that is under way would convict it during the next test.
        self.let_nodes_behave()
        wait_until(lambda: self.all_nodes_are_back() and self.status_of("n4") != "suspect", 120)

    def status_of(self, node):
        return self.document("node", "show", node)["assessment"]["status"]

    def test_who_loses_a_vote_while_drained_can_pass_its_retest(self):
        self.succeeds("node", "pardon", "n4", "--reason", "a clean record")
        wait_until(lambda: "n4" not in self.nodes_being_screened())
        self.let_nodes_behave(n4={"as": "lies"})
        self.drain("n[5-6]")  # so that the arbiter decides after the conviction
        number = self.submit(job(tier="consumer_gpu"))
        wait_until(lambda: len(self.slurm_jobs(number)) == 3)
        self.succeeds("node", "screen", "n4")
        wait_until(lambda: self.document("node", "show", "n4").get("fence", {}).get("stage")
                   == "drained")
        self.slurm("scontrol", "update", "nodename=n[5-6]", "state=resume")
        self.assertEqual(self.verdict(number)[1]["n4"]["state"], "invalid")
        wait_until(lambda: "n4" in self.nodes_being_screened())
        self.let_nodes_behave()
        self.assertEqual(self.document("node", "screen", "n4", "--wait")["nodes"][0]["result"],
                         "passed")
        wait_until(lambda: self.all_nodes_are_back() and self.status_of("n4") != "suspect", 120)

    @staticmethod
    def draw(number, replica, node):
        """As worker/replica_fault.cpp draws whether a node misbehaves."""
        words = ["nexapod/virtual-fault/v1", "draw", str(number), str(replica), node]
        digest = hashlib.sha256("\0".join(words).encode()).digest()
        return int.from_bytes(digest[:8], "big") % 1_000_000

    def test_who_crashes_is_replaced_and_not_to_blame(self):
        crashes = {"as": "crashes"}
        self.let_nodes_behave(n1=crashes, n2=crashes)
        verdict, replicas = self.run_job(job(tier="cpu", redundancy=TWO_OF_THREE))
        self.assertEqual(verdict["outcome"], "accepted")
        valid = {node for node, one in replicas.items() if one["state"] == "valid"}
        self.assertEqual(valid, {"n3", "n4"})
        self.assertEqual(self.paid_to(verdict), {self.account(node) for node in valid})
        for node in ("n1", "n2"):
            self.assertEqual(self.document("node", "show", node)["strikes"], [])

    def test_who_is_slow_is_waited_for(self):
        self.let_nodes_behave(n4={"as": "slow", "delay": "3s"})
        verdict, replicas = self.run_job(job(tier="consumer_gpu"))
        times = [datetime.fromisoformat(replicas["n4"][word].rstrip("Z"))
                 for word in ("started", "ended")]
        self.assertGreaterEqual(times[1] - times[0], timedelta(seconds=3))
        self.assertEqual((verdict["rule"], replicas["n4"]["state"]), ("quorum", "valid"),
                         self.succeeds("job", "verdict", verdict["job"]) + self.daemon_log())

    def test_who_is_too_slow_is_given_up_and_replaced(self):
        self.let_nodes_behave(n2={"as": "slow", "delay": "100s"})
        self.drain("n[3-4]")
        number = self.submit(job("sleep 2; seq 1000 > out.txt", tier="cpu",
                                 redundancy={"delay_bound": "6s"}))
        self.running(number)
        self.slurm("scontrol", "update", "nodename=n[3-4]", "state=resume")
        verdict, replicas = self.verdict(number)
        self.assertEqual(verdict["outcome"], "accepted")
        in_time = set(replicas) - {"n2"}
        self.assertEqual({node: one["state"] for node, one in replicas.items()},
                         {"n2": "no_reply"} | dict.fromkeys(in_time, "valid"))
        self.assertEqual(len(in_time), 2)
        self.assertEqual(self.paid_to(verdict), {self.account(node) for node in in_time})
        slow = replicas["n2"]["replica"]
        wait_until(lambda: self.slurm_jobs(verdict["job"])[slow]["state"] == "CANCELLED")

    def test_a_node_with_a_key_that_is_not_its_own_gets_no_task(self):
        for node in ("n1", "n2"):
            key = self.lab.own / f"keys/{node}.key"
            own = key.rename(key.with_suffix(".own"))
            self.addCleanup(own.rename, key)
            self.succeeds("key", "new", f"{NAME}/node/{node}", "--out", key)
        _, replicas = self.run_job(job(tier="cpu", redundancy=TWO_OF_THREE))
        self.assertEqual({node for node, one in replicas.items() if one["state"] == "valid"},
                         {"n3", "n4"})
        self.assertLessEqual(set(replicas), {"n3", "n4"})

    def test_a_node_that_is_left_out_is_unknown_and_its_results_stay(self):
        number = self.submit(job(tier="consumer_gpu"))
        self.wait_for([number])
        before = self.lab.read_cluster()
        self.lab.change_cluster(dict(
            before, nodes=[one for one in before["nodes"] if one["name"] != "n4"],
            slurm=dict(before["slurm"], keys=[one for one in before["slurm"]["keys"]
                                              if "/node/n4+" not in one])))
        self.assertIn("unknown node 'n4'", self.ask_for_task("1.1.0", "n4"))
        self.assertNotIn("n4", self.run_job(job(tier="cpu"))[1])
        self.check_archive(number, before["slurm"]["keys"])


class Outage(ReplicasTest):
    """nexad is away when nodes have results, and one of them has another one's."""

    @classmethod
    def setUpClass(cls):
        cls.bring_up(validation=RULES)

    def test_results_wait_on_their_nodes_and_a_copied_one_is_found_out(self):
        gate = self.new_gate()
        number = self.submit(job(f"{gate}; seq 1000 > out.txt", tier="cpu"))
        self.running(number)
        nodes = {replica: one["node"] for replica, one in self.slurm_jobs(number).items()}
        gate.wait_for_replicas(2)
        self.kill_daemon()
        gate.open()
        results = [self.lab.own / f"spool/{node}/{number}.{replica}.0/result"
                   for replica, node in nodes.items()]
        wait_until(lambda: all(result.exists() for result in results))
        wait_until(lambda: not self.slurm("squeue", "--noheader"))
        shutil.rmtree(results[1])
        shutil.copytree(results[0], results[1])
        self.start_daemon()
        for node in nodes.values():
            self.deliver(node)
        verdict, replicas = self.verdict(number)
        honest, copier = (replicas[node] for node in nodes.values())
        self.assertEqual((verdict["outcome"], honest["state"]), ("accepted", "valid"))
        self.assertEqual((copier["state"], copier["ground"]), ("invalid", "bad_proof"))
        self.assertNotIn(self.account(copier["node"]), self.paid_to(verdict))


class Boundaries(ReplicasTest):
    """What users cannot do to replicas, though these are jobs of theirs."""

    @classmethod
    def setUpClass(cls):
        cls.bring_up()

    def as_nobody(self, *words):
        return self.lab.call(*map(str, words), user=NOBODY)

    def refused(self, *words):
        done = self.as_nobody(*words)
        self.assertNotEqual(done.returncode, 0, words)
        return done.stderr

    def test_users_and_their_replicas(self):
        own = self.submit_as(NOBODY, job("sleep 250", tier="cpu", time_limit="5m"))
        others = self.submit(job("sleep 250", tier="consumer_gpu", time_limit="5m"))
        first, second = self.running(own)
        node = self.slurm_jobs(own)[1]["node"]
        with self.subTest("no replica is changed, or run again"):
            for change in ("name=x", "nice=100", "timelimit=1", "nodelist=n5", "comment=x",
                           "admincomment=nexapod:replica=9.1.0;apart=machine;of=1a2b3c4d"):
                self.refused("scontrol", "update", f"jobid={first}", change)
            for word in ("hold", "requeue", "requeuehold", *slurm_lab.refused_suspend()):
                self.refused("scontrol", word, first)
        with self.subTest("what runs beside a replica runs as the user, and sees nothing of it"):
            paths = (self.state, self.lab.own / f"keys/{node}.key", self.lab.own / f"spool/{node}")
            step = ["srun", "--overlap", f"--jobid={first}"]
            self.assertEqual(self.as_nobody(*step, "id", "-u").stdout, f"{NOBODY}\n")
            for path in paths:
                self.assertIn("Permission denied", self.refused(*step, "cat", f"{path}/."
                                                                if path.is_dir() else path))
        with self.subTest("nobody makes a replica by hand"):
            for words in (["--export=ALL,NEXA_REPLICA=9.1.0"], ["--export=NEXA_REPLICA=9.1.0"]):
                self.assertIn("only nexapod starts replicas", self.refused(
                    "sbatch", "--output=/dev/null", *words, "--wrap", "true"))
        with self.subTest("nexad gives a task to its node alone"):
            self.check_node_port(own, node)
        with self.subTest("jobs of others cannot be seen or ended"):
            for words in (["job", "verdict"], ["job", "result"], ["job", "log"], ["cancel"]):
                done = self.lab.nexa(*words, others, user=NOBODY)
                self.assertIn(f"job {others} not found", done.stderr)
            self.refused("scancel", self.running(others)[0])
            self.assertEqual(self.state_of(others), "running")
        with self.subTest("who ends one replica ends the job, and owes nothing for it"):
            self.assertEqual(self.as_nobody("scancel", second).returncode, 0)
            self.assertEqual(self.wait_for([own]), {own: "cancelled"})
        self.succeeds("cancel", others)
        self.wait_for([others])

    def test_nobody_sees_a_digest_before_the_verdict(self):
        gate = self.new_gate()
        number = self.submit_as(NOBODY, job(f"{gate}; seq 1000 > out.txt", tier="cpu"))
        gate.wait_for_replicas(2)
        gate.release(1)

        def states():
            replicas = self.document("job", "show", number)["replicas"]
            return sorted(one["state"] for one in replicas)
        wait_until(lambda: "committed" in states())
        shown = [self.slurm("scontrol", "show", "job"), self.succeeds("explain", number),
                 json.dumps(self.document("job", "show", number))]
        for user in (0, NOBODY):
            for words in (["job", "verdict"], ["job", "result"], ["job", "log"]):
                done = self.lab.nexa(*words, number, user=user)
                self.assertIn("has no verdict yet", done.stderr, words)
                shown.append(done.stdout + done.stderr)
        self.assertEqual(self.state_of(number), "running")
        gate.open()
        digest = self.verdict(number)[0]["digest"]
        self.assertNotIn(digest[:12], "".join(shown))

    def check_node_port(self, number, node):
        """`node` runs the job's first replica."""
        replica, key = f"{number}.1.0", self.folder / "node.key"
        other = "n3" if node == "n4" else "n4"
        self.succeeds("key", "new", f"{NAME}/node/{node}", "--out", key)
        self.assertIn("the handshake is not signed with its key",
                      self.ask_for_task(replica, node, key=str(key)))
        self.assertIn(f"replica {replica} is not expected on node {other}",
                      self.ask_for_task(replica, other))
        os.chown(key, NOBODY, NOBODY)
        self.assertIn(f"the credential belongs to UID {NOBODY}",
                      self.ask_for_task(replica, node, user=NOBODY, key=str(key)))


class Owners(ReplicasTest):
    """Without a trusted tier, so that the two nodes of one owner run jobs, too."""

    @classmethod
    def setUpClass(cls):
        cls.bring_up()

    def run_three_at_once(self):
        """In one pass of Slurm's scheduler, so that two have not agreed before the third begins."""
        self.slurm("scontrol", "update", "partitionname=main", "state=down")
        gate = self.new_gate()
        number = self.submit(job(f"{gate}; seq 1000 > out.txt", redundancy=TWO_OF_THREE))
        wait_until(lambda: len(self.slurm_jobs(number)) == 3)
        self.slurm("scontrol", "update", "partitionname=main", "state=up")
        gate.wait_for_replicas(3)
        gate.open()
        return self.verdict(number)

    def test_nodes_of_one_owner_run_a_job_together_only_if_that_is_allowed(self):
        path = self.write("job.yaml", job(tier="hpc"))
        self.fails(3, "submit", path, says="owner")
        _, replicas = self.run_job(job(tier="hpc", redundancy={"distinct": ["machine"]}))
        self.assertEqual(set(replicas), {"n5", "n6"})

    def test_users_cannot_choose_nodes_by_killing_replicas(self):
        # Four kills leave n5 and n6. They have one owner, so by default the job could end as
        # unplaceable at that same moment.
        number = self.submit_as(NOBODY, job("sleep 1000; seq 1000 > out.txt",
                                            redundancy={"distinct": ["machine"]}))
        killed = set()

        def kill_next():
            running = [one["id"] for one in self.slurm_jobs(number).values()
                       if one["state"] == "RUNNING"]
            if running:
                killed.add(running[0])
                self.lab.call("scancel", "--batch", "--signal=KILL", running[0], user=NOBODY)
            return self.state_of(number) == "cancelled"
        wait_until(kill_next, 120)
        self.assertIn("cancelled by nexad, since 4 replicas were killed",
                      self.succeeds("job", "verdict", number))
        self.assertGreaterEqual(len(killed), 4)

    def test_what_is_not_needed_any_more_leaves_slurms_queue(self):
        self.drain("n[3-6]")
        gate = self.new_gate()
        number = self.submit(job(f"{gate}; seq 1000 > out.txt", tier="cpu",
                                 redundancy=TWO_OF_THREE))
        wait_until(lambda: len(self.slurm_jobs(number)) == 3)
        self.assertEqual(self.slurm_jobs(number)[3]["state"], "PENDING")
        gate.open()
        verdict, replicas = self.verdict(number)
        self.assertEqual((verdict["outcome"], set(replicas)), ("accepted", {"n1", "n2"}))
        wait_until(lambda: self.slurm_jobs(number)[3]["state"] == "CANCELLED")

    def test_who_computes_what_is_not_needed_any_more_is_ended(self):
        self.drain("n[4-6]")
        self.let_nodes_behave(n3={"as": "slow", "delay": "200s"})
        verdict, replicas = self.run_three_at_once()
        self.assertEqual({node: one["state"] for node, one in replicas.items()},
                         {"n1": "valid", "n2": "valid", "n3": "not_needed"})
        slow = replicas["n3"]["replica"]
        wait_until(lambda: self.slurm_jobs(verdict["job"])[slow]["state"] == "CANCELLED")

    def test_all_that_agree_are_paid_also_beyond_the_quorum(self):
        verdict, replicas = self.run_three_at_once()
        self.assertEqual([one["state"] for one in replicas.values()], ["valid"] * 3)
        self.check_rewards(verdict)

    def test_two_that_collude_have_one_vote(self):
        colludes = {"as": "colludes", "group": 1}
        self.let_nodes_behave(n5=colludes, n6=colludes)
        self.drain("n3")  # so that one honest node is left, and two that would outvote it
        number = self.submit(job(tier="consumer_gpu", redundancy=TWO_OF_THREE))

        def states():
            return sorted(one["state"] for one in self.slurm_jobs(number).values())
        wait_until(lambda: states() == ["COMPLETED", "COMPLETED", "PENDING"])

        def scheduler_passes():
            return int(self.slurm("sdiag").split("Total cycles:")[1].split()[0])
        before = scheduler_passes()
        wait_until(lambda: scheduler_passes() >= before + 2)
        self.assertEqual(states()[-1], "PENDING")
        self.slurm("scontrol", "update", "nodename=n3", "state=resume")
        verdict, replicas = self.verdict(number)
        self.assertEqual({node for node, one in replicas.items() if one["state"] == "valid"},
                         {"n3", "n4"})
        (colluder,) = set(replicas) - {"n3", "n4"}
        self.assertEqual(replicas[colluder]["state"], "invalid")
        wait_until(lambda: self.document("node", "show", colluder)["stake"] == "0.000000")


if __name__ == "__main__":
    slurm_lab.main()
