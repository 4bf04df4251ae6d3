"""`nexa cluster update`, with a stand-in for sinfo."""

import json
import os
from unittest import mock

import common

FILE = """\
name: lab  # ours
nodes:
  # The old rack.
  - name: n[1-4]
    tier: cpu
    owner: lab-[1-2]  # in turn
    cores: 4
    memory: 8 GiB

  - {name: g, tier: consumer_gpu, owner: x, cores: 8, memory: 8 GiB, gpus: {type: t4, count: 1},
     capabilities: [gpu]}
# The link.
slurm: {listen: "head:7310", enrol: true}
"""


class Update(common.CommandTest):
    def update(self, *words, code=0, **changed):
        nodes = {**{f"n{i}": "4|8192||" for i in range(1, 5)}, "g": "8|8192|gpu:1|", **changed}
        lines = "".join(f"echo '{name}|{rest}'\n" for name, rest in nodes.items() if rest)
        self.write("bin/sinfo", "#!/bin/sh\n" + lines).chmod(0o755)
        with mock.patch.dict(common.ENVIRONMENT, PATH=f"{self.folder}/bin:{os.environ['PATH']}"):
            done = self.nexa("cluster", "update", "--cluster", "c.yaml", *words)
        self.assertEqual(done.returncode, code, done.stderr)
        return done.stdout + done.stderr

    def test_it_splits_an_entry_and_keeps_owners_comments_and_other_lines(self):
        file = self.write("c.yaml", FILE)
        file.chmod(0o640)
        self.assertIn("n2: memory 8 GiB -> 16 GiB\n", self.update(n2="4|16384||"))
        text = file.read_text()
        self.assertIn('- name: "n4"\n    tier: "cpu"\n    owner: "lab-2"\n', text)
        self.assertTrue(text.startswith(FILE[:FILE.index("  - name")] + "  # in turn\n"), text)
        self.assertTrue(text.endswith(FILE[FILE.index("\n\n"):]), text)
        self.assertEqual((self.folder / "c.yaml.old").read_text(), FILE)
        self.assertEqual(file.stat().st_mode & 0o777, 0o640)
        self.assertIn("Slurm agrees", self.update(n2="4|16384||"))

    def test_a_lost_gpu_takes_the_tier_and_the_capability(self):
        self.write("c.yaml", FILE)
        self.assertRegex(self.update(g="8|8192||"),
                         r"g: tier consumer_gpu -> cpu, gpus .* -> none, capabilities \[gpu] -> no")

    def test_it_changes_nothing_on_a_guess_or_unasked(self):
        file = self.write("c.yaml", FILE)
        self.update(n1="4|1||", n3=None, n9="4|8192||",
                    g="8|8192|gpu:1|nexa_tier_cpu,nexa_declared_consumer_gpu")
        self.update("--dry-run", n1="8|8192||")
        self.update("n2", n1="8|8192||")
        self.assertIn("unknown node 'n7'", self.update("n7", code=2))
        self.assertIn("names no tier", self.update(n1="4|8192||nexa_tier_best"))
        self.assertEqual(file.read_text(), FILE)

    def test_it_loses_no_comment_and_passes_over_a_stale_feature(self):
        text = FILE.replace("cores: 4", "cores: &c 4").replace("cores: 8", "cores: *c")
        file = self.write("c.yaml", text)
        self.assertIn("losing its comments", self.update("n2", code=2, n2="4|16384||"))
        self.assertEqual(file.read_text(), text)
        file.write_text(FILE)
        self.assertIn("n2: its feature nexa_tier_old", self.update(n2="4|16384||nexa_tier_old"))
        self.assertIn("16 GiB", file.read_text())

    def test_json_stays_json_and_takes_new_nodes(self):
        file = self.write("c.yaml", json.dumps({
            "name": "lab", "slurm": {"listen": "head:7310", "enrol": True},
            "nodes": [{"name": "n[1-2]", "tier": "hpc", "owner": "a", "memory": "8 GiB"}]}))
        self.update("--add")
        self.assertEqual([(one["name"], one["tier"], one["cores"])
                          for one in json.loads(file.read_text())["nodes"]],
                         [("n[1-2]", "hpc", 4), ("g", "cpu", 8), ("n[3-4]", "hpc", 4)])


if __name__ == "__main__":
    common.main()
