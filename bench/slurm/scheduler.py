"""How fast sched/nexapod starts jobs on a Slurm cluster, beside Slurm's own scheduler.

usage: scheduler.py BUILD [--quick]     as root, on a machine with Slurm's packages
"""

import os
import sys
import tempfile
from functools import partial
from pathlib import Path

from plugins import Plugins, ratio_row

import measure  # found by the path of plugins
from cluster import ClusterError

RATES = (("placed per second", "placed/s"),
         ("placed per CPU second of `slurmctld`", "per CPU second"))


def section(facts, plugins, placed):
    rows = [ratio_row(text, unit, placed["sched/backfill"], placed["sched/nexapod"])
            for text, unit in RATES]
    header = [f"{plugins.waiting:,} jobs, {plugins.nodes:,} emulated nodes", "`sched/backfill`",
              "`sched/nexapod`", "ratio", "range"]
    return f"{measure.table(header, rows)}\n\n{measure.machine_line(facts)}"


def main():
    arguments = measure.parser(__doc__.splitlines()[0]).parse_args()
    facts = measure.machine(measure.nexa_of(arguments.build))
    with tempfile.TemporaryDirectory(prefix="nexa-scheduler-", ignore_cleanup_errors=True) as name:
        Path(name).chmod(0o755)
        plugins = Plugins(arguments.build, arguments.quick, name)
        placed = plugins.alternate("placements", {
            scheduler: partial(plugins.place_jobs, plugins.all,
                               settings=[f"SchedulerType={scheduler}"])
            for scheduler in ("sched/backfill", "sched/nexapod")})
    facts["load_after"] = round(os.getloadavg()[0], 2)
    measure.keep(arguments.build, "scheduler", {"machine": facts, "placed": placed})
    measure.publish("scheduler", section(facts, plugins, placed), arguments.quick)


if __name__ == "__main__":
    try:
        measure.run_main(main)
    except ClusterError as error:
        sys.exit(f"scheduler.py: {error}")
