"""A damped oscillator: `measure` prints a noisy signal, `fit` the nearest of 200 models, and
`report` a table of all fits."""

import csv
import math
import random
import sys
from pathlib import Path

TIMES = [step / 20 for step in range(400)]


def model(frequency: float, damping: float) -> list[float]:
    return [math.exp(-damping * time) * math.cos(frequency * time) for time in TIMES]


def measure(sample: str, frequency: str, damping: str) -> None:
    noise = random.Random(sample)
    for value in model(float(frequency), float(damping)):
        print(f"{value + noise.uniform(-0.05, 0.05):.4f}")


def fit(path: Path) -> None:
    signal = [float(line) for line in path.read_text().split()]
    models = [(tenths / 10, steps / 20) for tenths in range(11, 31) for steps in range(1, 11)]
    frequency, damping = min(models, key=lambda one: math.dist(signal, model(*one)))
    print(f"{frequency:.1f},{damping:.2f}")


def report(fits: Path) -> None:
    print("sample,frequency,damping")
    with open(fits / "tasks.csv", encoding="utf-8") as table:
        for task in csv.DictReader(table):
            result = (fits / task["directory"] / "fit.txt").read_text()
            print(task["sample"], result, sep=",", end="")


if sys.argv[1] == "measure":
    measure(*sys.argv[2:])
elif sys.argv[1] == "fit":
    fit(Path(sys.argv[2]))
else:
    report(Path(sys.argv[2]))
