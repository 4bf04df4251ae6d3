"""Edits a workflow at random and submits it again, also while its steps wait for agents.

NEXA_SEEDS="1 2 3" chooses the seeds.
"""

import json
import os
import random

import common
from agent_lab import QUICK_MESH, Agent, AgentTest

SITE = '  - {name: "site-[1-2]", tier: cpu, owner: "lab-[1-2]", cores: 2, memory: 2 GiB, stake: 50}'
STEPS = ("scale", "shift", "report")


class Study:
    """The files of a workflow, and the report that a fresh run of them gives."""

    def __init__(self, test, seed):
        self.test, self.name, self.draw = test, f"study{seed}", random.Random(seed)
        self.rows, self.count = [["a", 1], ["b", 2]], 2
        self.numbers = dict.fromkeys(("factor", "offset", "variable", "tool"), 1)
        self.settings = {step: {"offsite": True, "time_limit": "5m"} for step in STEPS}
        self.secrets = {step: self.new_secret() for step in STEPS}
        self.naming, self.uses_index = {"name_by": "sample"}, False
        self.write_tool()

    def new_secret(self):
        return f"secret-{self.draw.getrandbits(64):x}"

    def write_tool(self):
        """Always of one size, and often within one second."""
        self.test.write("tools/bin/tool", f"#!/bin/sh\necho {self.numbers['tool']}\n").chmod(0o755)

    def edit(self):
        draw, step = self.draw, self.draw.choice(STEPS)
        kind = draw.choice([*self.numbers, "insert", "insert", "remove", "value", "shuffle",
                            "naming", "index", "offsite", "offsite", "limit", "secret"])
        if kind in self.numbers:
            self.numbers[kind] = self.numbers[kind] % 9 + 1
        if kind == "tool":
            self.write_tool()
        elif kind == "insert":
            self.count += 1
            self.rows.insert(draw.randint(0, len(self.rows)), [f"s{self.count}", self.count])
        elif kind == "remove" and len(self.rows) > 1:
            self.rows.remove(draw.choice(self.rows))
        elif kind == "value":
            draw.choice(self.rows)[1] += 10
        elif kind == "shuffle":
            draw.shuffle(self.rows)
        elif kind == "naming":
            self.naming = draw.choice([{}, {"name_by": "index"}, {"name_by": "sample"}])
        elif kind == "index":
            self.uses_index ^= True
        elif kind == "offsite":
            self.settings[step]["offsite"] ^= True
        elif kind == "limit":
            self.settings[step]["time_limit"] = f"{draw.randint(2, 9)}m"
        elif kind == "secret":
            self.secrets[step] = self.new_secret()

    def file(self):
        index = "NEXA_ARRAY_INDEX" if self.uses_index else "0"
        steps = {
            "tool": {"software": [str(self.test.folder / "tools")], "script": "tool > r"},
            "scale": {"array": {"csv": "rows.csv", **self.naming}, "inputs": ["factor"],
                      "script": "echo $((n * $(< /input/factor))) > r"},
            "shift": {"array": {"follow": "scale"}, "inputs": ["step://scale/r"],
                      "environment": {"V": self.numbers["variable"]}, "script":
                      f"echo $(< /input/r) {self.numbers['offset']} $V $(({index})) $sample > r"},
            "report": {"inputs": ["step://shift", "step://tool/r"], "script":
                       "tail -n +2 /input/shift/tasks.csv | while IFS=, read i d _ _ _ _ s; do "
                       "echo $i $s $(cat /input/shift/$d/r /input/r); done > r"}}
        for name, step in steps.items():
            step.update(self.settings.get(name, {}), outputs=["r"],
                        resources={"memory": "64 MiB", "disk": "8 MiB"})
            if name in self.secrets:
                step["inputs"].append(self.test.write(f"{name}.secret", self.secrets[name]).name)
        self.test.write("factor", str(self.numbers["factor"]))
        self.test.write("rows.csv", "sample,n\n" + "".join(f"{s},{n}\n" for s, n in self.rows))
        return self.test.write("flow.yaml", json.dumps({"name": self.name, "steps": steps}))

    def report(self):
        factor, offset, variable, tool = self.numbers.values()
        return "".join(
            f"{i} {s} {n * factor} {offset} {variable} {i * self.uses_index} {s} {tool}\n"
            for i, (s, n) in enumerate(self.rows))

    def allowed_secrets(self):
        return {self.secrets[step] for step in STEPS if self.settings[step]["offsite"]}


class Edits(AgentTest):
    cluster = QUICK_MESH.replace("nodes:\n", f"nodes:\n{SITE}\n")

    def start_daemon(self, *options):
        self.cluster_file.write_text(f"{self.cluster}software: [{self.folder}/tools]\n")
        super().start_daemon(*options)

    def secrets_on(self, agents):
        files = [path for agent in agents for path in agent.state.glob("inputs/*")]
        return {text for path in files if (text := path.read_text()).startswith("secret-")}

    def drain(self, nodes, *words):
        for node in nodes:
            self.succeeds("node", "drain", node, *words)

    def run_round(self, study, agents, output):
        """Nothing runs during the edits. The agents then return first."""
        names, site = [agent.name for agent in agents], ["site-1", "site-2"]
        self.drain(names + site)
        before = self.secrets_on(agents)
        for _ in range(study.draw.randint(1, 4)):
            study.edit()
            self.succeeds("submit", study.file())
        if study.draw.random() < 0.2:
            self.restart_daemon()
        self.drain(names + site, "--undo")
        allowed = study.allowed_secrets()
        if study.draw.random() < 0.3:  # while jobs run
            study.edit()
        self.succeeds("run", study.file(), "--socket", self.socket, "-o", output)
        self.assertEqual((self.folder / output / "report/r").read_text(), study.report())
        self.assertEqual(self.document("queue")["jobs"], [])
        self.assertLessEqual(self.secrets_on(agents) - before, allowed | study.allowed_secrets())
        plan = self.document("submit", study.file(), "--dry-run")
        self.assertEqual({step["submitted"] for step in plan["steps"]}, {0})

    def test_results_are_those_of_a_fresh_run_and_inputs_stay_where_they_must(self):
        agents = [Agent(self, name, cores=2).start() for name in ("ana", "ben")]
        for seed in os.environ.get("NEXA_SEEDS", "1 2").split():
            study = Study(self, int(seed))
            for number in range(8):
                self.run_round(study, agents, f"out-{seed}-{number}")
        self.assertTrue(self.secrets_on(agents))
        self.stop_daemon()
        self.succeeds("replay", self.state / "facts.jsonl")

    def test_even_a_refused_workflow_stops_a_step_from_leaving_the_site(self):
        study = Study(self, 1)
        self.drain(["site-1", "site-2"])
        self.succeeds("submit", study.file())
        study.settings["report"].update(offsite=False, tier="unknown")
        self.fails(2, "submit", study.file(), "--dry-run")
        self.assertEqual(self.state_of(6), "held")
        self.fails(2, "submit", study.file(), says="may no longer leave the site: 1")
        self.assertEqual([self.state_of(job) for job in (5, 6)], ["held", "cancelled"])


if __name__ == "__main__":
    common.main()
