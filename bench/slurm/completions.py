"""How long jobcomp/nexapod holds slurmctld's lock when a replica ends.

usage: completions.py BUILD [--quick]     as root, on a machine with Slurm's packages
"""

import os
import statistics
import tempfile

from plugins import TIMED_RUNS, Plugins, calls_of, mark, succeeds, timed_calls

import measure  # a module that plugins lets Python find


def time_completions(bench):
    """The microseconds of each call, for replicas that are cancelled while they wait."""
    with timed_calls(), bench.cluster(bench.all, bench.most_nodes) as cluster:
        succeeds(cluster, "scontrol", "update", "partitionname=main", "state=down")
        bench.submit(cluster, [mark(job, bench.most_nodes) for job in range(bench.small)])
        succeeds(cluster, "scancel", "--user=root")
        return calls_of(cluster)["jobcomp_record"]


def main():
    arguments = measure.parser(__doc__).parse_args()
    with tempfile.TemporaryDirectory(prefix="nexa-bench-") as folder:
        os.chmod(folder, 0o755)
        bench = Plugins(arguments.build, arguments.quick, folder)
        for _ in range(TIMED_RUNS):
            times = time_completions(bench)
            print(f"{len(times):,} completions: median {statistics.median(times):.0f} µs, "
                  f"p99 {statistics.quantiles(times, n=100)[98]:.0f} µs", flush=True)


if __name__ == "__main__":
    measure.run_main(main)
