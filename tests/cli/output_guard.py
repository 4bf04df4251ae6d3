"""Each output option replaces its own earlier output, and no other file."""

import json
import shutil
import tarfile

import common
import node_suspects
import site_records
import tune
from agent_lab import Agent, AgentTest
from api_lab import JOB, ApiTest, wait_until
from common import SOURCES, CommandTest

SCENARIO = {"name": "s", "workload": {"synthetic": {"model": "parallel", "jobs": 20, "load": 0.5}},
            "platform": "cores:16"}


class Guarded:
    def foreign_files(self):
        if not (self.folder / "node.key").exists():
            self.succeeds("key", "new", "example.org/node/1", "--out", "node.key")
        return [(self.folder / "node.key").read_bytes(), b"name: my notes\n", b"no line break",
                b"<!doctype html><title>My page</title>\n", b'{"mine": 1}\n']

    def refuses_to_replace(self, words, name, contents):
        for content in contents:
            with self.subTest(words=words, name=name, content=content[:40]):
                path = self.write(name, content)
                before = self.own_files()
                self.fails(2, *words, says=f"{name}' exists and is not ")
                self.assertEqual((path.read_bytes(), self.own_files()), (content, before))
                path.unlink()

    def own_files(self):
        return [name for name in self.files() if not name.startswith("state/")]

    def check(self, words, *names):
        """Returns what the command writes to these files."""
        for name in names:
            self.refuses_to_replace(words, name, self.foreign_files())
        self.succeeds(*words)
        first = [(self.folder / name).stat().st_ino for name in names]
        self.succeeds(*words)
        for name, inode in zip(names, first):
            self.assertNotEqual((self.folder / name).stat().st_ino, inode, name)
        return [(self.folder / name).read_bytes() for name in names]

    def check_all(self, *commands):
        """No command replaces the output of another either. Each is (words, file, ...)."""
        written = {}
        for words, *names in commands:
            written.update(zip(names, self.check(words.split(), *names)))
            for name in names:
                (self.folder / name).unlink()
        for words, *names in commands:
            for name in names:
                self.refuses_to_replace(words.split(), name,
                                        [text for other, text in written.items() if other != name])


class Offline(Guarded, CommandTest):
    def test_simulations_and_studies(self):
        self.write("s.yaml", json.dumps(SCENARIO))
        self.write("j.yaml", json.dumps({**SCENARIO, "outputs": {"json": "summary.json"}}))
        self.write("study.yaml", tune.STUDY.replace("RUNS", "12").replace("JOBS", "20"))
        self.refuses_to_replace(["tune", "study.yaml"], "out/orders.jsonl", self.foreign_files())
        self.succeeds("tune", "study.yaml")
        self.check_all(("sim run s.yaml --out run.h5", "run.h5"),
                       ("sim run s.yaml --csv csv", "csv/jobs.csv", "csv/meta.json"),
                       ("sim run s.yaml --report run.html", "run.html"),
                       ("sim run s.yaml --event-log events", "events"),
                       ("sim run j.yaml", "summary.json"),
                       ("sim compare s.yaml --variant v:policy=sjf --report c.html", "c.html"),
                       ("tune study.yaml --resume --out trials.h5", "trials.h5"),
                       ("tune study.yaml --resume --report study.html", "study.html"),
                       ("tune apply study.yaml --out policy.yaml", "policy.yaml"),
                       ("tune apply study.yaml --scenario best.yaml", "best.yaml"))
        self.refuses_to_replace(["sim", "run", "s.yaml", "j.yaml"], "summary.json", [b"mine"])
        self.refuses_to_replace(["sim", "external", "s.yaml", "--scheduler", "cat", "--out", "x"],
                                "x", self.foreign_files())

    def test_a_simulated_ledger_replaces_no_real_one(self):
        words = ["sim", "run", SOURCES / "configs/attacks/a10-identity-cost-on.yaml", "--ledger",
                 "ledger"]
        self.refuses_to_replace(words, "ledger",
                                [(SOURCES / "tests/data/vectors/ledger.jsonl").read_bytes()])
        self.check(words, "ledger")

    def test_an_empty_file_as_from_mktemp_is_replaced(self):
        self.write("s.yaml", json.dumps(SCENARIO))
        page = self.write("page", "")
        self.succeeds("sim", "run", "s.yaml", "--report", page)
        self.assertIn("simulation report", page.read_text())

    def test_a_link_stands_for_its_target(self):
        self.write("s.yaml", json.dumps(SCENARIO))
        notes = self.write("notes", "mine\n")
        (self.folder / "link").symlink_to("notes")
        self.fails(2, "sim", "run", "s.yaml", "--report", "link", says="'link' exists")
        self.assertEqual(notes.read_text(), "mine\n")

    def test_suspects_and_ensembles(self):
        self.write("jobs.txt", node_suspects.export())
        self.write("runs.csv", "u,v\n" + "".join(f"{i % 7},{i % 11}\n" for i in range(80)))
        self.check_all(("node suspects jobs.txt --html page.html", "page.html"),
                       ("result ensemble runs.csv --out summary.json", "summary.json"))

    def test_ledgers(self):
        shutil.copy(SOURCES / "tests/data/vectors/ledger.jsonl", self.folder)
        self.succeeds("key", "new", "nexapod.example/ledger/test", "--out", "log.key")
        self.succeeds("key", "new", "example.org/witness", "--witness", "--out", "witness.key")
        key = self.succeeds("key", "show", "log.key", "-q").strip()
        sign = "ledger checkpoint ledger.jsonl --key log.key --state signed"
        self.succeeds(*sign.split())
        prove = "ledger prove ledger.jsonl --checkpoint checkpoint"
        self.check_all((f"{sign} --out mine", "mine"), (f"{prove} --index 1 --out proof", "proof"))
        self.check(f"{prove} --old-size 0 --out request".split(), "request")
        self.succeeds("ledger", "witness", "request", "--key-file", "witness.key", "--key", key,
                      "--state", "seen")
        self.check(["ledger", "witness", "checkpoint", "--key-file", "witness.key", "--key",
                    key, "--state", "seen", "--out", "cosigned"], "cosigned")
        self.check("ledger export ledger.jsonl --checkpoint checkpoint --out tiles".split(),
                   "tiles/checkpoint")

    def test_commands_that_write_only_new_files(self):
        self.write("job.yaml", json.dumps(JOB))
        for content in self.foreign_files():
            path = self.write("mine", content)
            for words in ("key new example.org/a --out", "run job.yaml --state s --output",
                          "policy new mine --out", "site export"):
                self.assertNotEqual(self.nexa(*words.split(), "mine").returncode, 0, words)
                self.assertEqual(path.read_bytes(), content)


class Inferred(Guarded, site_records.RecordTest):
    def test_saved_settings(self):
        conf = site_records.nodes(6)
        site = self.site(conf, self.recorded(conf, site_records.busy_week(3)))
        words = ["sim", "run", *site, "--save-inferred", "found.conf"]
        self.check(words, "found.conf")


class WithNexad(Guarded, ApiTest):
    def test_archives(self):
        socket = f"--socket {self.socket}"
        self.write("job.yaml", json.dumps(JOB))
        self.check(f"run job.yaml {socket} --archive r.tar".split(), "r.tar", "r.tar.minisig")
        self.assertEqual(len(self.document("queue", "--all")["jobs"]), 2, "a refusal ran a job")
        self.check("job result 1 --archive j.tar".split(), "j.tar", "j.tar.minisig")
        with tarfile.open(self.folder / "j.tar") as archive:
            for member in archive.getmembers():
                self.write("open/" + member.name, archive.extractfile(member).read())
        self.check("attest archive open --key node.key --out a.tar".split(), "a.tar",
                   "a.tar.minisig")
        with tarfile.open(self.folder / "own.tar", "w") as archive:
            archive.add(self.folder / "job.yaml", "SHA256SUMS")
        self.refuses_to_replace("job result 1 --archive x.tar".split(), "x.tar",
                                [(self.folder / "own.tar").read_bytes()])

        words = f"check 1 {socket} --attestation bundle".split()
        self.refuses_to_replace(words, "bundle", self.foreign_files())
        shutil.copy(self.folder / "open/1.intoto.jsonl", self.folder / "bundle")
        self.assertNotIn("exists and is not", self.nexa(*words).stderr)  # there is no Slurm job

    def test_the_archive_of_the_ledger(self):
        self.check(f"backup --archive-ledger books --socket {self.socket}".split(),
                   "books/checkpoint")


class Metrics(Guarded, AgentTest):
    def test_an_agent_s_metrics_file(self):
        agent = Agent(self, "ana")
        path = agent.home / "metrics"
        for content in self.foreign_files():
            path.write_bytes(content)
            self.assertIn("exists and is not", agent.nexa("run", "--metrics-file", path).stderr)
            self.assertEqual(path.read_bytes(), content)
        path.unlink()
        agent.start("--metrics-file", path)
        wait_until(lambda: "agent_connected 1" in path.read_text())
        agent.process.terminate()
        agent.process.wait()
        path.write_text(path.read_text().replace("agent_connected 1", "agent_connected 0"))
        agent.start("--metrics-file", path)
        wait_until(lambda: "agent_connected 1" in path.read_text())


if __name__ == "__main__":
    common.main()
