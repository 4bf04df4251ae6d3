"""`nexa node join`: a node's key and settings, and what the cluster has to know of it."""

import re

import common
from common import CommandTest

CLUSTER = "test.example/lab"


class NodeJoin(CommandTest):
    def words(self, **given):
        """The command's words; an option that is None is left out."""
        node = given.get("name", "n1")
        options = {"cluster": CLUSTER, "owner": "physics", "name": node, "nexad": "127.0.0.1:7310",
                   "config": self.folder / f"etc/{node}.yaml",
                   "key": self.folder / f"etc/{node}.key", **given}
        return ["node", "join", *(f"--{option}={value}" for option, value in options.items()
                                  if value is not None)]

    def contents(self):
        return {path: (self.folder / path).read_bytes() for path in self.files()}

    def test_it_makes_key_and_settings_that_others_cannot_change(self):
        done = self.nexa(*self.words(), umask=0)
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertEqual(done.stderr.count("note: created "), 2, done.stderr)
        modes = {path: (self.folder / path).stat().st_mode & 0o777
                 for path in ("etc", "etc/n1.key", "etc/n1.yaml")}
        self.assertEqual(modes, {"etc": 0o755, "etc/n1.key": 0o600, "etc/n1.yaml": 0o644})
        self.assertIn('nexad: "127.0.0.1:7310"\n', (self.folder / "etc/n1.yaml").read_text())
        public = self.succeeds("key", "show", "etc/n1.key").strip()
        self.assertTrue(public.startswith(f"{CLUSTER}/node/n1+"), public)
        self.assertIn(f"\n    - {public}\n", done.stdout)

    def test_a_second_time_it_changes_nothing_and_prints_the_same(self):
        first = self.succeeds(*self.words())
        made = self.contents()
        for words in (self.words(), self.words(nexad=None, key=None)):
            second = self.nexa(*words)
            self.assertEqual((second.returncode, second.stdout), (0, first), second.stderr)
            self.assertNotIn("note: created", second.stderr)
        self.assertEqual(self.contents(), made)

    def test_slurm_learns_tier_owner_site_and_rack_as_features(self):
        measured = self.document("node", "profile")["tier"]["name"]
        made = self.document(*self.words(site="basement", rack="r.7"))
        features = (f"Feature=nexa_tier_{measured},nexa_owner_physics,nexa_site_basement,"
                    "nexa_rack_r.7")
        self.assertRegex(made["slurm_conf"], rf"^NodeName=n1 CPUs=\d+ .* {features} NodeHostname=")
        self.assertRegex(made["slurmd"], r'^slurmd -Z -N n1 --conf "(Gres=\S+ )?Weight=\d+ '
                         rf'{features}"$')
        self.assertRegex(made["plugstack"], r"^optional /.*/lib/nexapod/slurm/spank_nexapod\.so "
                         rf"config={self.folder}/etc/n1\.yaml program=/.*/bin/nexad$")

    def test_a_tier_that_was_not_measured_is_told_as_such(self):
        made = self.document(*self.words(tier="hpc"))
        self.assertEqual((made["tier"], made["entry"]["tier"]), ("hpc", "hpc"))
        self.assertIn("nexa_tier_hpc", made["slurm_conf"])
        self.assertTrue(made["tier_reason"].startswith("tier hpc: "), made["tier_reason"])
        self.fails(2, *self.words(tier="hcp"), says="did you mean 'hpc'?")

    def test_what_it_prints_makes_a_cluster_file(self):
        entries = keys = ""
        for node in ("n1", "n2"):
            text = self.succeeds(*self.words(name=node, owner=f"lab-{node}", price="2.5"))
            entries += re.search(r"under 'nodes:'\n(.*?)\n\n", text, re.S)[1] + "\n"
            keys += re.search(r"'slurm:'\n(.*?)\n\n", text, re.S)[1] + "\n"
        self.write("cluster.yaml", f"name: {CLUSTER}\nnodes:\n{entries}slurm:\n"
                   f"  listen: 127.0.0.1:1\n  keys:\n{keys}")
        done = self.nexa("doctor", "--json", "--cluster", "cluster.yaml", "--socket", "none")
        self.assertIn("cluster.yaml: 2 nodes", done.stdout)

    def test_names_that_slurm_cannot_hold_are_refused_before_anything_is_made(self):
        for option, name in (("owner", "a|b"), ("owner", "a,b"), ("site", "-x"), ("rack", "r 1")):
            self.fails(2, *self.words(**{option: name}), says=[f"'{name}'", "'_' and '-'"])
        self.fails(2, *self.words(name="n[1-2]"), says="'n[1-2]' is not a valid Slurm node name")
        self.fails(2, *self.words(cluster="lab/"), says="'lab/' is not a valid cluster name")
        self.fails(2, *self.words(nexad="head"), says="head.example.org:7310")
        self.fails(2, *self.words(nexad=None), says="specify --nexad https://HOST:PORT")
        self.assertEqual(self.files(), [])

    def test_what_is_there_is_never_overwritten(self):
        self.succeeds(*self.words())
        made = self.contents()
        self.fails(1, *self.words(nexad="127.0.0.1:7311"), says="sets nexad: 127.0.0.1:7310")
        self.fails(1, *self.words(key=self.folder / "other.key"), says="omit --key")
        self.fails(1, *self.words(cluster="test.example/other"),
                   says=[f"'{CLUSTER}/node/n1'", "never overwritten"])
        self.assertEqual(self.contents(), made)


if __name__ == "__main__":
    common.main()
