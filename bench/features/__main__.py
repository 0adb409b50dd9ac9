"""Times every feature through every interface: ``.venv/bin/python -m bench.features FOLDER``.

``FOLDER`` is a checkout of version 1.9.0 in which ``bin/test`` has set up ``.venv``. The yardstick
is its CPU time for a repeated view of Findings in the same job. Each version runs in a process of
its own, and the two take turns, so that both meet the same load. A first view follows a save that
renames the cluster. The exit code is 1 if a goal is missed.
"""

import argparse
import json
import os
import re
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from statistics import mean, median
from typing import Any, NamedTuple

import django

BENCH = Path(__file__).resolve().parent.parent
MAX_YARDSTICKS = {"small": 7, "large": 15}
MAX_MIB = 400
MAX_STEP_GROWTH = 1.1
ROUNDS = 5  # of a comparison, after one that loads the templates
YARDSTICK = "page findings/"
STEPS = ("project", "workload", "nodes", "storage", "networking", "addresses", "certification")
FIRST, REPEATED = 0, 1


class View(NamedTuple):
    job: str
    entry: str
    which: int


PLANS, SEND, DATES = "page /plans/", "page proposal/send/", "page proposal/dates/"
GOALS = [  # a view of this version, the view of 1.9.0 that it is compared with, and the limit
    (View("medium", f"{PLANS} after the worker", FIRST), View("medium", PLANS, REPEATED), 2.5),
    (View("medium", "page documents/order/", FIRST), View("medium", YARDSTICK, REPEATED), 12),
    (View("medium", SEND, REPEATED), View("medium draft", SEND, REPEATED), 1.5),
    (
        View("large draft", "file proposal/prices.xlsx", FIRST),
        View("large draft", "file move/waves.ics", FIRST),
        2,
    ),
    *(
        (View("medium", entry, FIRST), View("medium", entry, REPEATED), 4)
        for entry in ("page handover/", YARDSTICK, "page documents/progress/")
    ),
    (View("small with own lines", DATES, REPEATED), View("small draft", DATES, REPEATED), 2),
]


class Version:
    """The process that times one checkout."""

    def __init__(self, process: subprocess.Popen[str]) -> None:
        self.process, self.peak_mib = process, 0

    def ask(self, job: str, entry: str = "") -> Any:
        assert self.process.stdin and self.process.stdout  # noqa: PT018
        print(json.dumps([job, entry]), file=self.process.stdin, flush=True)
        line = self.process.stdout.readline() or sys.exit(f"Could not time “{entry}”.")
        answer, self.peak_mib = json.loads(line)
        return answer

    def time(self, view: View) -> float:
        return float(self.ask(view.job, view.entry)[view.which])


@contextmanager
def start(checkout: Path, seed: int) -> Iterator[Version]:
    """Run this benchmark on the code of a checkout, which may have another ``bench``."""
    with tempfile.TemporaryDirectory() as folder:
        Path(folder, "bench").symlink_to(BENCH)
        with subprocess.Popen(  # noqa: S603
            [
                checkout.resolve() / ".venv/bin/python",
                "-P",
                "-m",
                "bench.features.worker",
                str(seed),
            ],
            cwd=checkout,
            env={**os.environ, "PYTHONPATH": os.pathsep.join([folder, str(checkout.resolve())])},
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            text=True,
        ) as process:
            yield Version(process)


def time_entries(new: Version, old: Version, job: str, options: argparse.Namespace) -> bool:
    """Print the entries of a job, slowest first, and return whether its pages meet the goal."""
    version = old if options.before else new
    yardsticks, rows = [], []
    entries = [entry for entry in version.ask(job) if re.search(options.only, entry)]
    for number, entry in enumerate(entries):
        if number % 20 == 0:
            yardsticks += [old.time(View(job, YARDSTICK, REPEATED)) for _ in range(2)]
        is_slow = entry.startswith(("document", "command", "Python"))
        samples = [version.ask(job, entry) for _ in range(1 if is_slow else options.rounds)]
        rows.append((*map(median, zip(*samples, strict=True)), entry))
    yardstick, is_met = median(yardsticks), True
    print(f"\nThe {job} job, whose yardstick is {yardstick:.0f} ms\n   first  repeated  yardsticks")
    for first, repeated, entry in sorted(rows, reverse=True):
        ratio = max(first, repeated) / yardstick
        is_missed = entry.startswith("page") and ratio > MAX_YARDSTICKS[job]
        is_met &= not is_missed
        remark = ", missed" if is_missed else ""
        print(f"{first:8.0f}{repeated:10.0f}{ratio:12.1f}  {entry}{remark}")
    return is_met


def compare(name: str, rounds: list[tuple[float, float]], limit: float) -> bool:
    now, then = map(median, zip(*rounds[1:], strict=True))
    is_met = now <= limit * then
    remark = "" if is_met else ", missed"
    print(f"{now:6.0f} / {then:4.0f} ms = {now / then:4.2f} of {limit}  {name}{remark}")
    return is_met


def check_goals(new: Version, old: Version) -> bool:
    print("\nCompared with 1.9.0")
    results = []
    for view, basis, limit in GOALS:
        rounds = [(new.time(view), old.time(basis)) for _ in range(ROUNDS + 1)]
        results.append(compare(f"{view.entry} ({view.job})", rounds, limit))
    for job in MAX_YARDSTICKS:
        steps = [View(job, f"page wizard/{slug}/", REPEATED) for slug in STEPS]
        rounds = []
        for _ in range(ROUNDS + 1):
            pairs = [(new.time(step), old.time(step)) for step in steps]
            now, then = map(mean, zip(*pairs, strict=True))
            rounds.append((now, then))
        results.append(compare(f"a wizard step ({job})", rounds, MAX_STEP_GROWTH))
    return all(results)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("folder", type=Path, help="a checkout of version 1.9.0")
    parser.add_argument("--seed", type=int, default=1, help="for the VMs of the large job")
    parser.add_argument("--rounds", type=int, default=3, help="for each page, file and REST call")
    parser.add_argument("--only", default="", help="a pattern for entries, or “goals”")
    parser.add_argument("--before", action="store_true", help="time the entries of FOLDER instead")
    options = parser.parse_args()
    os.environ.setdefault("DJANGO_SETTINGS_MODULE", "planner.settings")
    django.setup()
    from bench.features.entries import lacking_arguments

    if lacking := lacking_arguments():
        sys.exit(f"Add arguments, or a reason to skip them, for: {', '.join(lacking)}")
    with start(BENCH.parent, options.seed) as new, start(options.folder, options.seed) as old:
        results = []
        if options.only != "goals":
            results += [time_entries(new, old, job, options) for job in MAX_YARDSTICKS]
            peak_mib = (old if options.before else new).peak_mib
            print(f"\nPeak memory: {peak_mib} MiB of {MAX_MIB}")
            results.append(peak_mib <= MAX_MIB)
        if options.only in ("", "goals") and not options.before:
            results.append(check_goals(new, old))
    return int(not all(results))


if __name__ == "__main__":
    sys.exit(main())
