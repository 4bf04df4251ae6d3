"""What redundancy achieves against attacks: the tables of docs/benchmarks/attacks.md.

usage: attacks.py BUILD [--quick]
"""

import glob
import json
import os
import re
import tempfile

import measure

FOLDER = os.path.join(measure.ROOT, "configs", "attacks")
PAGE = os.path.join(measure.ROOT, "docs", "benchmarks", "attacks.md")
MIXES = {"mix-honest": "honest",
         "mix-saboteurs": "10 % saboteurs, one result in ten wrong",
         "mix-colluders": "20 % colluders, one job in ten",
         "mix-on-off": "10 % that build trust, then lie",
         "mix-colluding-on-off": "20 % that build trust, then collude",
         "mix-sdc": "1 % that corrupt one job in 100"}
COLUMNS = {"quorum of 2": "{policy: fixed, target_nresults: 2, min_quorum: 2}",
           "BOINC adaptive": "{policy: boinc_adaptive}",
           "`arbitrated`": None}  # as the file says
# The same nodes, with a fifth of the users submitting jobs that vary or crash.
USERS = {**{mix.replace("mix-", "users-"): what for mix, what in MIXES.items()},
         "users-evaders": "10 % saboteurs that recognise control jobs"}
RULE_SETS = ("strikes", "measured")
PAIRS = {"a04-commit-reveal": "copying results, `commit_reveal`",
         "a08-domain-placement": "one owner's colluders, `domain_placement`",
         "a10-identity-cost": "Sybil identities, `identity_cost` and `vesting`",
         "a11-audit-floor": "sleepers, `audit_floor`",
         "a11-vesting": "sleepers, `vesting`",
         "a11-backtracking": "sleepers, `backtracking`",
         "a13-cross-class": "a defective host class, `cross_class`",
         "a25-witness": "a biased coordinator, `witness`"}


def under(text, rules):
    """A scenario with other rules of validation, and its platform by its full name."""
    text = re.sub(r"(?m)^platform: ", f"platform: {FOLDER}/", text)
    if rules is None:
        return text
    changed, count = re.subn(r"(?m)^validation:\s+\{[^}]*\}", f"validation: {rules}", text)
    if count != 1:
        raise measure.Failure("a mix has one section 'validation', in braces")
    return changed


def run_all(nexa, quick):
    """Figures of all mixes under all rules and of all pairs, from one command."""
    with tempfile.TemporaryDirectory() as folder:
        wanted = {}
        for mix in MIXES:
            with open(os.path.join(FOLDER, mix + ".yaml"), encoding="utf-8") as source:
                text = source.read()
            for number, (column, rules) in enumerate(COLUMNS.items()):
                path = os.path.join(folder, f"{mix}-{number}.yaml")
                with open(path, "w", encoding="utf-8") as out:
                    out.write(under(text, rules))
                wanted[path] = (mix, column)
        for mix in USERS:
            with open(os.path.join(FOLDER, mix + ".yaml"), encoding="utf-8") as source:
                text = under(source.read(), None)
            for rules in RULE_SETS:
                path = os.path.join(folder, f"{mix}-{rules}.yaml")
                with open(path, "w", encoding="utf-8") as out:
                    out.write(text.replace("validation: {", f"validation: {{rules: {rules}, "))
                wanted[path] = (mix, rules)
        for path in glob.glob(os.path.join(FOLDER, "a*.yaml")):
            pair, side = os.path.basename(path).removesuffix(".yaml").rsplit("-", 1)
            wanted[path] = (pair, side)
        command = [nexa, "sim", "run", "--json", "--quiet", *wanted]
        if quick:
            command += ["--first", "2000"]
        runs = json.loads(measure.run(command).output)["runs"]
    return {wanted[one["scenario"]]: one["run"] for one in runs}


def cell(wrong, accepted, replicas):
    share = f"{wrong / accepted:.1e}".replace("e-0", "e-") if wrong else "0"
    return f"{share}, {replicas:.3f}"


def mix_section(runs):
    rows, convicted = [], 0
    for mix, what in MIXES.items():
        plain = [runs[mix, column]["validation"] for column in COLUMNS]
        varying = runs[mix.replace("mix-", "users-"), "measured"]["validation"]
        figures = varying["attribution"]
        convicted += plain[-1]["honest_convicted"] + varying["honest_convicted"]
        rows.append([what,
                     *(cell(one["wrong_accepted"], one["jobs_accepted"],
                            one["copies_per_job_steady"]) for one in plain),
                     cell(figures["reproducible_wrong"], figures["reproducible_accepted"],
                          figures["replicas_per_reproducible_job"])])
    table = measure.table(["nodes", *COLUMNS, "with erratic users"], rows)
    return f"{table}\n\nHonest nodes convicted in the last two columns: {convicted}."


def users_table(runs: dict[tuple[str, str], dict]) -> str:
    rows = []
    for mix, what in USERS.items():
        cells = []
        for rules in RULE_SETS:
            validation = runs[mix, rules]["validation"]
            figures = validation["attribution"]
            # Once all honest nodes are expelled, no steady state is left to measure.
            is_dead = figures["honest_expelled"] >= validation["honest_identities"]
            cells.append([str(validation["honest_convicted"]), str(figures["honest_expelled"]),
                          str(figures["honest_quarantined"]), str(figures["reproducible_wrong"]),
                          str(figures["reproducible_accepted"]),
                          "–" if is_dead else f"{figures['replicas_per_reproducible_job']:.3f}"])
        rows.append([what] + [" / ".join(pair) for pair in zip(*cells)])
    return measure.table(["mix, `strikes` / `measured`", "honest slashed", "honest expelled",
                          "honest quarantined", "wrong", "accepted", "replicas per job"], rows)


def hostile_profit(run):
    """Of a node whose behaviour is not honest, in credits."""
    if run["credits"] is None:
        return "–"
    hostile = [one for one in run["credits"]["behaviours"] if one["intent"] == "hostile"]
    nodes = sum(one["nodes"] for one in hostile)
    if nodes == 0:
        return "–"
    return f"{sum(one['profit'] for one in hostile) / 1e6 / nodes:.2f}"


def pair_table(runs):
    rows = []
    for pair, what in PAIRS.items():
        off, on = runs[pair, "off"], runs[pair, "on"]

        def both(figure, off=off, on=on):
            return f"{figure(off)} / {figure(on)}"
        rows.append([what,
                     both(lambda run: run["validation"]["wrong_accepted"]),
                     both(lambda run: run["validation"]["wrong_at_first"]),
                     both(hostile_profit)])
    return measure.table(["attack and defence, off / on", "wrong in the end", "wrong at first",
                          "credits per liar"], rows)


def main():
    parser = measure.parser(re.sub(r"\n.*", "", __doc__))
    arguments = parser.parse_args()
    print("attacks ...", flush=True)
    nexa = measure.nexa_of(arguments.build)
    runs = run_all(nexa, arguments.quick)
    measure.publish("mixes", mix_section(runs), arguments.quick, [users_table(runs)], PAGE)
    measure.publish("pairs", pair_table(runs), arguments.quick, path=PAGE)


if __name__ == "__main__":
    measure.run_main(main)
