"""Benchmark of sizing servers for exported VMs: ``.venv/bin/python -m bench.sizing [mixes]``.

Each random mix has 800 VMs in 2 to 200 sizes, and 500 servers to choose from. ``bench.sizing
exports`` instead measures the ``size`` command and the pages that show its result, using RVTools
workbooks in which a quarter of the VMs are powered off.
"""

from __future__ import annotations

import os
import subprocess
import sys
import tempfile
import time
from collections import Counter
from collections.abc import Iterator
from pathlib import Path
from random import Random
from statistics import median

from bench.vm_import import build_rvtools_workbook, own_server, seconds as cpu_seconds
from planner.engine.core.plan import Plan
from planner.engine.importers.server_list import ServerOffer
from planner.engine.schema import CapacityPolicy, Storage
from planner.engine.sizing.node_count import Workload
from planner.engine.sizing.prices import LICENSE_PRICES
from planner.engine.sizing.server_choice import compare_servers

MIXES = 60
VMS, SERVERS = 800, 500
MEMORY_GIB = (2, 4, 8, 12, 16, 24, 32, 48, 64, 96, 128, 200)
VCPUS = (1, 2, 4, 6, 8, 12, 16)
PLAN = Plan(
    title="Servers",
    environment="production",
    windows_server="2025",
    storage=Storage(type="fibre_channel"),
    capacity=CapacityPolicy(growth_percent=20, vcpus_per_core_limit=4),
)


def seconds(seed: int) -> float:
    """Return the CPU seconds to rank server models for the random VMs that ``seed`` generates.

    The time includes verifying the three best models.
    """
    random = Random(seed)  # noqa: S311 - sizes, no secrets
    menu = [
        (random.choice(MEMORY_GIB), random.choice(VCPUS))
        for _ in range(random.choice((2, 3, 5, 12, 60, 200)))
    ]
    weights = [random.random() ** 3 for _ in menu]
    sizes = Counter(random.choices(menu, weights, k=VMS))
    work = Workload(sizes, sizes)
    servers = []
    for index in range(SERVERS):
        cores, memory = random.choice(range(16, 257, 8)), random.choice(range(128, 4097, 64))
        price = 5000 + 120 * cores + 11 * memory + random.randint(0, 3000)
        servers.append(ServerOffer(name=str(index), cores=cores, memory_gib=memory, price=price))
    before = time.process_time()
    compare_servers(PLAN, work, servers, LICENSE_PRICES)
    return time.process_time() - before


EXPORTS = (100, 1000, 10_000)  # VMs
PRICES = "Name,Cores,Memory GB,Price\n" + "".join(
    f"{cores} cores {memory},{cores},{memory},{100 * cores + 10 * memory}\n"
    for cores in (64, 128, 192, 256)
    for memory in (512, 1024, 2048, 4096)
)


def command(export: Path, prices: Path) -> tuple[float, float]:
    """Run the ``size`` command on a VM export and a server price list.

    Return the CPU seconds and the peak memory in MiB. Both figures take the command's subprocess
    into account.
    """
    size = [sys.executable, "-m", "planner.cli", "size", str(export), "--servers", str(prices)]
    process = subprocess.Popen(size, stdout=subprocess.DEVNULL)  # noqa: S603 - our own command
    _, status, used = os.wait4(process.pid, 0)
    if status:
        raise SystemExit(f"size ended with {os.waitstatus_to_exitcode(status)}")
    return used.ru_utime + used.ru_stime, used.ru_maxrss / 1024


def pages(exports: dict[int, Path]) -> Iterator[tuple[int, str, float]]:
    """Load each server sizing page twice, and yield (VM count, label, CPU seconds) per load.

    ``exports`` maps a VM count to the path of an RVTools workbook with that many VMs.
    """
    with own_server() as (web, user, team):
        from planner.engine.importers.vms.files import read_inventory
        from planner.services.plans.saving import create_plan
        from tests.support.vm_imports import add_export

        for vms, export in exports.items():
            row = create_plan(team=team, plan=PLAN, by=user)
            inventory = read_inventory(export.read_bytes())
            add_export(row=row, by=user, inventory=inventory, file_name=export.name)
            here = f"/plans/{row.code}/"
            web.post(f"{here}servers/choice/", {"rows": PRICES, "confirmed": "1"})
            for page in ("requirements/existing/", "servers/choice/"):
                for times in ("first", "again"):
                    took = cpu_seconds(lambda page=page: web.get(f"{here}{page}"))  # noqa: B023
                    yield vms, f"{page} {times}", took


def measure_exports() -> None:
    """Print the time that the ``size`` command and the sizing pages take for each export."""
    with tempfile.TemporaryDirectory() as folder:
        prices = Path(folder) / "servers.csv"
        prices.write_text(PRICES)
        exports = {}
        for vms in EXPORTS:
            export = exports[vms] = Path(folder) / f"{vms}.xlsx"
            export.write_bytes(build_rvtools_workbook(vms, off=vms // 4))
            took, memory = command(export, prices)
            print(f"{vms:,} VMs: size {took:.1f} s, {memory:.0f} MiB", flush=True)
        for vms, page, took in pages(exports):
            print(f"{vms:,} VMs: {page} {took:.2f} s", flush=True)


def main() -> None:
    """Print the median and maximum sizing time, or run the ``exports`` benchmark."""
    if sys.argv[1:] == ["exports"]:
        measure_exports()
        return
    found = [seconds(seed) for seed in range(int(sys.argv[1]) if sys.argv[1:] else MIXES)]
    print(f"{median(found) * 1000:.0f} ms, at most {max(found) * 1000:.0f} ms")


if __name__ == "__main__":
    main()
