"""Measures loading the hardware tables, and checks lists of names against them.

    python -m bench.hardware [--processors FILE] [--servers FILE]

Each list is a .csv file with the columns ``name`` and ``model``, and optionally ``manufacturer``.
A name must give its model, or none if the tables lack that model.
"""

import argparse
import csv
import statistics
import sys
import time
import tracemalloc
from collections.abc import Callable, Sequence
from concurrent.futures import ProcessPoolExecutor
from pathlib import Path

from planner.engine.core.hardware.known_hardware import tables
from planner.engine.core.hardware.known_hardware.adapters import find_adapter
from planner.engine.core.hardware.known_hardware.processors import find_processor
from planner.engine.core.hardware.known_hardware.servers import find_server

Model = tables.KnownProcessor | tables.KnownServer

RUNS = 9
MAX_MILLISECONDS = 30
MAX_MIB = 5


def first_use_milliseconds() -> float:
    start = time.perf_counter()
    find_processor("Intel Xeon Gold 6430")
    find_server("Dell PowerEdge R660")
    find_adapter("Intel X710")
    return 1000 * (time.perf_counter() - start)


def first_use_mib() -> float:
    tracemalloc.start()
    first_use_milliseconds()
    _, peak = tracemalloc.get_traced_memory()
    return peak / 2**20


def count_wrong(file: Path, find: Callable[[str], Model | None], table: Sequence[Model]) -> int:
    by_model = {known.model: known for known in table}
    with file.open(encoding="utf-8", newline="") as lines:
        rows = list(csv.DictReader(lines))
    wrong = 0
    for row in rows:
        name = f"{row.get('manufacturer', '')} {row['name']}".strip()
        if find(name) != by_model.get(row["model"]):
            print(f"{name}: expected {row['model'] or 'no model'}, but found {find(name)}")
            wrong += 1
    print(f"{file.name}: {len(rows) - wrong} of {len(rows)} names are right")
    return wrong


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--processors", type=Path)
    parser.add_argument("--servers", type=Path)
    options = parser.parse_args()

    with ProcessPoolExecutor(1, max_tasks_per_child=1) as new_processes:
        times = [new_processes.submit(first_use_milliseconds).result() for _ in range(RUNS)]
        mib = new_processes.submit(first_use_mib).result()
    milliseconds = statistics.median(times)
    print(f"First use: {milliseconds:.0f} ms (goal: {MAX_MILLISECONDS})")
    print(f"Memory: {mib:.1f} MiB (goal: {MAX_MIB})")

    wrong = 0
    if options.processors:
        wrong += count_wrong(options.processors, find_processor, tables.processors())
    if options.servers:
        wrong += count_wrong(options.servers, find_server, tables.servers())
    return int(wrong > 0 or milliseconds > MAX_MILLISECONDS or mib > MAX_MIB)


if __name__ == "__main__":
    sys.exit(main())
