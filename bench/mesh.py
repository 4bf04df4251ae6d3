#!/usr/bin/env python3
"""Measures validated simulations with credits on meshes whose volunteers have one or two nodes.

    mesh.py BUILD_DIR [--quick]
"""
# `inputs` and `measure` have no type annotations.
# mypy: allow-untyped-calls

import json
import statistics
from pathlib import Path
from typing import Any

import inputs
import measure

LIARS = "behaviours: [{kind: saboteur, share: 0.1, rate: 0.1, whitewash_after: 1}]"
ROUNDS = 2
SIZES = (300, 10_000, 100_000)

Case = tuple[int, float, str]  # nodes, load and policy


class Mesh:
    def __init__(self, build: str) -> None:
        self.nexa = measure.nexa_of(build)
        self.folder = Path(build, "bench", "data")
        self.folder.mkdir(parents=True, exist_ok=True)

    def scenario(self, nodes: int, jobs: int, load: float) -> Path:
        cpu, gpu = nodes * 70 // 100, nodes * 28 // 100
        (self.folder / "mesh-platform.yaml").write_text(
            "name: mesh\ngroups:\n"
            f"  - {{name: cpu, count: {cpu}, owners: {cpu}, tier: cpu, cores: 4,\n"
            f"     memory: 16 GiB, {LIARS}}}\n"
            f"  - {{name: gpu, count: {gpu}, owners: {gpu}, tier: consumer_gpu, cores: 8,\n"
            f"     memory: 32 GiB, gpus: {{type: rtx4090, count: 1}}, {LIARS}}}\n"
            f"  - {{name: hpc, count: {nodes // 50}, owner: centre, tier: hpc, cores: 64,\n"
            "     memory: 256 GiB}\n")
        path = self.folder / "mesh.yaml"
        path.write_text(
            f"name: mesh\nworkload: {{synthetic: {{jobs: {jobs}, load: {load}}}}}\n"
            "platform: mesh-platform.yaml\nseed: 3\n"
            "validation: {policy: arbitrated, target_nresults: 1, trusted_tier: hpc}\n"
            "credits: {price: flat_per_tier, fee: 0.025}\n")
        return path

    def run(self, nodes: int, jobs: int, load: float = 0.3, policy: str = "easy") -> dict[str, Any]:
        """The summary of a run, and `cpu_s`."""
        cost = measure.run(measure.sim_run(self.nexa, self.scenario(nodes, jobs, load),
                                           "--policy", policy))
        summary = json.loads(cost.output)
        found = summary["validation"]
        print(f"{nodes:,} nodes, {jobs:,} jobs, load {load}, {policy}: "
              f"{found['wrong_share']:.1e} wrong, {found['copies_per_job']:.2f} replicas per job, "
              f"{found['copies_per_job_steady']:.2f} in the second half", flush=True)
        return {**summary, "cpu_s": cost.cpu}

    def streamed_peak_mib(self, nodes: int, jobs: int) -> float:
        results = self.folder / "mesh.h5"
        cost = measure.run(measure.sim_run(self.nexa, self.scenario(nodes, jobs, 0.3),
                                           "--out", results))
        results.unlink()
        return float(json.loads(cost.output)["peak_rss_mib"])

    def speedup(self, jobs: int) -> float:
        command = measure.sim_run(self.nexa, self.scenario(3000, jobs, 0.3), "--seeds", 8)
        one, two = (measure.run(["mpirun", "--allow-run-as-root", "--oversubscribe", "--bind-to",
                                 "none", "-n", ranks, *command]).wall for ranks in "12")
        return float(one / two)


def replica_times(mesh: Mesh, jobs: int, cases: list[Case]) -> list[str]:
    """The time per replica of each case, as the best of alternating runs."""
    rounds = [[mesh.run(nodes, jobs, load, policy) for nodes, load, policy in cases]
              for _ in range(ROUNDS)]
    return [f"{min(1e6 * run['cpu_s'] / run['replicas'] for run in runs):.1f} µs"
            for runs in zip(*rounds, strict=True)]


def main() -> None:
    arguments = measure.parser(__doc__).parse_args()
    mesh = Mesh(arguments.build)
    facts = measure.machine(mesh.nexa)
    jobs = 5_000 if arguments.quick else 100_000
    rows = [[f"`{policy}`", *replica_times(mesh, jobs, [(nodes, 0.3, policy) for nodes in SIZES])]
            for policy in ("easy", "easy+trusted_first", "easy+cheapest_first")]
    table = measure.table(["time per replica", *(f"{nodes:,} nodes" for nodes in SIZES)], rows)
    loads = [replica_times(mesh, jobs, [(nodes, load, "easy") for load in (0.3, 0.8)])
             for nodes in (300, 3000)]
    baseline = [measure.program(arguments.build, "bench", "reference_easy"),
                inputs.kth_repeated(10 * jobs, str(mesh.folder)), "100"]
    reference = statistics.median(measure.run(baseline).cpu for _ in range(5))
    large = mesh.run(100_000, 10 * jobs)
    text = "\n\n".join([
        table,
        f"At a load of 0.8 the queue grows throughout, and a replica takes {loads[0][1]} instead "
        f"of {loads[0][0]} on 300 nodes, and {loads[1][1]} instead of {loads[1][0]} on 3,000.\n"
        f"{10 * jobs:,} jobs on 100,000 nodes take {measure.seconds(large['cpu_s'])}, "
        f"{large['cpu_s'] / reference:.0f} times the baseline, and "
        f"{large['peak_rss_mib'] / 1024:.2f} GiB. {100 * jobs:,} jobs on 3,000 nodes need "
        f"{mesh.streamed_peak_mib(3000, 100 * jobs) / 1024:.2f} GiB with HDF5 output.\n"
        f"Two MPI ranks run 8 seeds {mesh.speedup(jobs):.2f} times as fast as one.",
        measure.machine_line(facts)])
    measure.publish("mesh", text, arguments.quick)


if __name__ == "__main__":
    measure.run_main(main)
