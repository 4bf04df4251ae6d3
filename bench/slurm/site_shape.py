"""Expands a shape file into timed actions for record_site.py.

A shape is a JSON object with these keys:

  name        ClusterName
  about       what the recording shows; not read
  settings    lines of slurm.conf
  partitions  PartitionName lines of slurm.conf
  nodes       node groups: `name` (a prefix), `count` and `spec` (the rest of a NodeName line)
  sacctmgr    sacctmgr commands that create the QOSs, accounts and users
  users       each user's relative submission rate
  directives  true puts job options in #SBATCH lines instead of on the command line
  actions     fixed actions, each with the fields of Job or Command
  kinds       synthetic jobs: `name`, `weight`, `median_s`, `max_s` and a choice of `options`,
              in which `;` separates jobs that are submitted together
  seed, minutes, gap_s   random seed, duration and mean interval of synthetic submissions
"""

import math
import random
from dataclasses import dataclass
from typing import Any, Iterator

Shape = dict[str, Any]


@dataclass(frozen=True)
class Job:
    """A submission. In `options`, {previous} is the ID of the last accepted job."""

    at_s: float
    user: str
    name: str
    options: str
    run_s: int


@dataclass(frozen=True)
class Command:
    """A command run as root. {job} is the newest job that the squeue options in `select` match."""

    at_s: float
    command: str
    select: str = ""


def synthetic_jobs(shape: Shape) -> Iterator[Job]:
    rng, now = random.Random(shape["seed"]), 0.0
    users, kinds = shape["users"], shape["kinds"]
    while True:
        # The arrival rate oscillates, so that the queue both builds up and drains.
        now += rng.expovariate(1 / shape["gap_s"]) / (1 + 0.6 * math.sin(now / 130))
        if now >= shape["minutes"] * 60:
            return
        user = rng.choices(list(users), list(users.values()))[0]
        kind = rng.choices(kinds, [each["weight"] for each in kinds])[0]
        for options in rng.choice(kind["options"]).split(";"):
            sample = rng.lognormvariate(math.log(kind["median_s"]), 0.8)
            run_s = min(kind["max_s"], max(3, round(sample)))
            limit = min(kind["max_s"] // 60 + 1, math.ceil(run_s * rng.uniform(1.1, 4) / 60))
            yield Job(now, user, kind["name"], f"--time={limit} {options.strip()}", run_s)


def timeline(shape: Shape) -> list[Job | Command]:
    actions: list[Job | Command] = [Command(**fields) if "command" in fields else Job(**fields)
                                    for fields in shape.get("actions", [])]
    if "kinds" in shape:
        actions += synthetic_jobs(shape)
    return sorted(actions, key=lambda action: action.at_s)
