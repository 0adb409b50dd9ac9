"""Benchmark of the suggestion's price: ``.venv/bin/python -m bench.lean_orders``.

Compares each suggestion with the cheapest design that has the same margins. The search has its own
arithmetic. The product only checks a candidate against the rules, and counts its licenses. The exit
code is 1 if the suggestions cost over 5% more at the median, or over 16% more at worst.

``--against CHECKOUT`` instead compares the results of answer files with those of another version.
The exit code is then 1 for a worse verdict, a new refusal or a new finding of Risk or worse.
"""

import argparse
import json
import os
import subprocess
import sys
import warnings
from collections.abc import Iterator
from itertools import product
from math import ceil, inf
from operator import mul, sub
from pathlib import Path
from random import Random
from statistics import median
from typing import Any, NamedTuple

import clusterwright
from planner.engine.analysis.capacity.license_needs import needs_by_node
from planner.engine.core.plan import Plan
from planner.engine.rules.report import FAULTS

MAX_MEDIAN, MAX_WORST = 0.05, 0.16
WORKLOADS, ANSWER_FILES = 60, 120
DATE = "2026-06-01"
STORAGE_TYPES = ("iSCSI", "FC", "S2D")
VERDICTS = ("supported", "incomplete", "unsupported", "not_buildable", "refused")  # best first

NODE_COUNTS = range(2, 17)
SOCKETS = 2
CORES = (16, 24, 32, 48, 64, 96, 128)  # per node
MEMORY_GIB = (64, 128, 192, 256, 384, 512, 768, 1024, 1536, 2048, 3072, 4096)
DRIVE_COUNTS = range(4, 25)
DRIVE_TB = (1.92, 3.84, 7.68, 15.36)
TB_PER_GIB = 2**30 / 10**12
VCPUS_PER_CORE = 4
FREE_SHARE = 0.15
YEARS = 3
LICENSE_USD = {"standard": 1176, "datacenter": 6771}  # for 16 cores

AnswerFile = dict[str, Any]


class VmRow(NamedTuple):
    number: int
    vcpus: int
    memory_gib: int
    disk_gib: int


class Workload(NamedTuple):
    rows: list[VmRow]  # from the smallest VMs to the largest
    growth_percent: int  # per year
    storage: str

    @property
    def growth_factor(self) -> float:
        return round((1 + self.growth_percent / 100) ** YEARS, 2)

    @property
    def answers(self) -> AnswerFile:
        vms = "; ".join("{} x {}/{}/{}".format(*row) for row in self.rows)
        return {"vms": vms, "growth": f"{self.growth_percent}%", "storage": self.storage}


class Storage(NamedTuple):
    """An array of ``tb``, or else ``drives`` of that size in each node."""

    tb: float
    drives: int = 0

    def __str__(self) -> str:
        return f"{self.drives} x {self.tb:g} TB NVMe" if self.drives else f"{self.tb:g} TB"

    def price(self, nodes: int) -> float:
        if self.drives:
            return nodes * self.drives * (200 + 250 * self.tb)
        return 14_000 + 500 * self.tb


class Design(NamedTuple):
    nodes: int
    cores: int
    memory_gib: float
    edition: str
    licensed_cores: int
    storage: Storage
    has_fibre_channel: bool

    def __str__(self) -> str:
        servers = f"{self.nodes} x {self.cores} cores, {self.memory_gib:g} GiB"
        return f"{servers}, {self.edition}, {self.storage}: {self.price():,.0f} USD"

    def price(self) -> float:
        """Return the estimated price in USD."""
        server = 6000 + 400 * SOCKETS + 90 * self.cores + 12 * self.memory_gib
        network = 10_000 + (14_000 + 1800 * self.nodes if self.has_fibre_channel else 0)
        licenses = self.licensed_cores / 16 * LICENSE_USD[self.edition]
        return self.nodes * server + network + licenses + self.storage.price(self.nodes)


def any_workload(random: Random, vms: int, storage: str) -> Workload:
    large = round(vms * random.uniform(0, 0.12))
    medium = round(vms * random.uniform(0.1, 0.4))
    rows = [
        VmRow(vms - medium - large, 2, random.choice((4, 6, 8)), random.choice((60, 100, 150))),
        VmRow(medium, 4, random.choice((12, 16, 24)), random.choice((150, 200, 400))),
        VmRow(large, 8, random.choice((32, 48, 64)), random.choice((400, 500, 1000))),
    ]
    return Workload([row for row in rows if row.number], random.choice((0, 5, 10, 10, 20)), storage)


def workloads(random: Random) -> Iterator[Workload]:
    """Yield workloads of 4 to 300 VMs, each larger than the last by the same factor."""
    for index in range(WORKLOADS):
        vms = round(4 * (300 / 4) ** (index / (WORKLOADS - 1)))
        yield any_workload(random, vms, STORAGE_TYPES[index % len(STORAGE_TYPES)])


def holds_vms(work: Workload, nodes: int, cores: int, memory_gib: float) -> bool:
    """Fill each node in turn with every mix of larger VMs, and count the room for the smallest."""
    usable_gib = memory_gib - max(4, memory_gib / 10) - 1  # less the host and the CSV cache
    node_gib = usable_gib / work.growth_factor
    node_vcpus = cores * VCPUS_PER_CORE / work.growth_factor
    if (
        sum(row.number * row.memory_gib for row in work.rows) > nodes * node_gib
        or sum(row.number * row.vcpus for row in work.rows) > nodes * node_vcpus
    ):
        return False
    small, *larger = work.rows
    mixes = {}
    for mix in product(*(range(row.number + 1) for row in larger)):
        free_gib = node_gib - sum(map(mul, mix, (row.memory_gib for row in larger), strict=False))
        free_vcpus = node_vcpus - sum(map(mul, mix, (row.vcpus for row in larger), strict=False))
        if free_gib >= 0 and free_vcpus >= 0:
            mixes[mix] = min(free_gib // small.memory_gib, free_vcpus // small.vcpus)
    room = {tuple(row.number for row in larger): 0.0}  # by the larger VMs that are still to place
    for _ in range(nodes):
        former_room, room = room, {}
        for waiting, mix in product(former_room, mixes):
            rest = tuple(map(sub, waiting, mix, strict=False))
            if min(rest, default=0) >= 0:
                room[rest] = max(room.get(rest, 0), former_room[waiting] + mixes[mix])
    return room.get((0,) * len(larger), 0) >= small.number


def cheapest_storage(work: Workload, nodes: int) -> Storage | None:
    data_gib = sum(row.number * (row.disk_gib + row.memory_gib) for row in work.rows)
    needed_tb = data_gib * work.growth_factor / (1 - FREE_SHARE) * TB_PER_GIB
    if work.storage != "S2D":
        return Storage(ceil(needed_tb) if needed_tb > 10 else ceil(needed_tb * 2) / 2)
    copies = 4 if nodes == 2 else 3  # a nested or a three-way mirror
    repair_drives = min(nodes, 4)
    pools = [
        Storage(tb, drives)
        for tb, drives in product(DRIVE_TB, DRIVE_COUNTS)
        if (nodes * drives - repair_drives) * tb >= copies * needed_tb
    ]
    return min(pools, key=lambda pool: pool.price(nodes), default=None)


def candidates(work: Workload) -> Iterator[Design]:
    """Yield designs with the fewest licenses conceivable, which are those for evenly spread VMs."""
    vms = sum(row.number for row in work.rows)
    for nodes in NODE_COUNTS:
        storage = cheapest_storage(work, nodes)
        if storage is None:
            continue
        sets = {"datacenter": 1}
        if work.storage != "S2D":
            sets["standard"] = ceil(vms / (nodes - 1) / 2)
        for cores, gib, edition in product(CORES, MEMORY_GIB, sets):
            licensed_cores = nodes * cores * sets[edition]
            yield Design(nodes, cores, gib, edition, licensed_cores, storage, work.storage == "FC")


def plan_for(work: Workload, design: Design) -> Plan:
    resiliency = ", nested two-way mirror" if design.storage.drives and design.nodes == 2 else ""
    answers = {
        "nodes": design.nodes,
        "server": f"{SOCKETS} x {design.cores // SOCKETS} cores, {design.memory_gib} GB",
        "windows_server": f"2025 {design.edition}",
        "storage": f"{work.storage}, {design.storage}{resiliency}",
    }
    return clusterwright.quick_start(work.answers | answers)


def design_of(plan: Plan) -> Design:
    node = plan.nodes[0]
    if plan.storage.arrays:
        storage = Storage(round((plan.storage.arrays[0].usable_gib or 0) * TB_PER_GIB, 2))
    else:
        (drive,) = node.drives
        storage = Storage(round((drive.size_gib or 0) * TB_PER_GIB, 2), drive.count or 0)
    return Design(
        nodes=len(plan.nodes),
        cores=node.processor.cores or 0,
        memory_gib=node.memory_gib or 0,
        edition=plan.edition or "",
        licensed_cores=sum(need.quantity for need in needs_by_node(plan).values()),
        storage=storage,
        has_fibre_channel=plan.has_storage("fibre_channel"),
    )


class Outcome(NamedTuple):
    verdict: str
    faults: dict[str, str]  # a message for each rule with a finding of Risk or worse
    summary: str

    def setbacks(self, before: Outcome) -> list[str]:
        if before.verdict == "refused":
            return []
        lines = [
            f"{rule}: {text}" for rule, text in self.faults.items() if rule not in before.faults
        ]
        if VERDICTS.index(self.verdict) > VERDICTS.index(before.verdict):
            lines.insert(0, f"The verdict falls from {before.verdict} to {self.verdict}.")
        return lines


def outcome_of(plan: Plan) -> Outcome:
    report = clusterwright.check(plan, stage="proposal", date=DATE)
    faults = {
        f"{finding.rule.id} ({finding.level})": finding.message
        for finding in report.findings
        if finding.level in FAULTS
    }
    node = plan.nodes[0]
    servers = f"{len(plan.nodes)} x {node.processor.cores} cores, {node.memory_gib} GiB"
    return Outcome(report.verdict, faults, servers)


def cheapest_design(work: Workload, suggested: Outcome) -> Design:
    """Return the cheapest design that the rules judge no worse than the suggestion."""
    sound: list[Design] = []
    for design in sorted(candidates(work), key=Design.price):
        if design.price() >= min(map(Design.price, sound), default=inf):
            break
        if holds_vms(work, design.nodes - 1, design.cores, design.memory_gib):
            plan = plan_for(work, design)
            if not outcome_of(plan).setbacks(suggested):
                sound.append(design._replace(licensed_cores=design_of(plan).licensed_cores))
    return min(sound, key=Design.price)


def compare_prices(random: Random) -> bool:
    results = []
    for work in workloads(random):
        plan = clusterwright.quick_start(work.answers)
        suggested, cheapest = design_of(plan), cheapest_design(work, outcome_of(plan))
        results.append((suggested.price() / cheapest.price() - 1, work, suggested, cheapest))
    results.sort(reverse=True)
    for rank, (excess, work, suggested, cheapest) in enumerate(results):
        if rank < 5 or excess > MAX_WORST:
            print(f"{excess:+.1%} {json.dumps(work.answers)}")
            print(f"  suggested: {suggested}\n  cheapest:  {cheapest}")
    excesses = [excess for excess, *_ in results]
    print(
        f"Excess price for {len(results)} workloads: best {min(excesses):.1%}, "
        f"median {median(excesses):.1%}, worst {max(excesses):.1%}"
    )
    return median(excesses) <= MAX_MEDIAN and max(excesses) <= MAX_WORST


HOST = {"name": "HOST1", "server": "2 x Xeon Silver 4310, 256 GB"}
LICENSES = {"kind": "volume", "version": "2025"}
OTHER_ANSWERS: tuple[AnswerFile, ...] = (
    *({"witness": witness} for witness in ("none", "disk", "cloud", "file share")),
    *({"storage": f"S2D, {ways} mirror"} for ways in ("two-way", "three-way")),
    *({"storage": f"S2D, {size}"} for size in ("4 x 1.92 TB NVMe", "SSD", "10 TB", "150 TB")),
    *({"storage": storage} for storage in ("iSCSI, 4 TB", "FC, 20 TB", "SAS", "SMB")),
    {"storage": "iSCSI, 20 TB", "owned": ["storage"], "array_free": "5 TB"},
    *({"owned": [hardware]} for hardware in ("servers", "storage", "switches")),
    *({"owned": ["switches"], "switch_speed": gbps} for gbps in (1, 10)),
    {"owned": ["switches"], "switch_speed": 1, "storage": "iSCSI"},
    {"licenses": LICENSES | {"edition": "standard", "cores": 192}},
    {"licenses": LICENSES | {"edition": "datacenter", "cores": 48}},
    *({"storage": storage, "storage_cabling": "direct"} for storage in STORAGE_TYPES),
    *({"nics": nics} for nics in ("2 x 10", "4 x 1", "2 x 10, 4 x 25 RoCE")),
    {"cards": {"Onboard": "4 x 1", "Card 2": "2 x 10"}},
    {
        "storage": "iSCSI",
        "ports": {
            "NIC1, NIC2": "management, VMs, heartbeat, live migration",
            "NIC3, NIC4": "iSCSI",
        },
    },
    {
        "storage": "S2D, direct",
        "nics": "2 x 10, 4 x 25 RoCE",
        "ports": {"NIC1, NIC2": "management, VMs", "NIC3, NIC4, NIC5, NIC6": "storage"},
    },
    *({"node_names": names} for names in ("SRV01", "HV01-HV03", "HV01-03", "Ash, Elm, Oak")),
    {"storage": "iSCSI", "networks": {"iSCSI A": "10.20.13.0/24, VLAN 13"}},
    {"networks": {"VMs": "VLAN 20, 30"}, "lan": "10.20.10.0/24, first node .21"},
    *({"windows_server": version} for version in ("2008 R2", "2012 R2", "2016", "2019", "2022")),
    {"windows_server": "2025 standard"},
    {"scenario": "existing_cluster"},
    {"scenario": "vmware_migration"},
    {"scenario": "hyper_v_migration", "hosts": [HOST]},
    {"scenario": "hyper_v_migration", "hosts": [HOST | {"becomes_node": True}]},
    *({"server": text} for text in ("128 GB", "AMD", "Xeon Gold 5416S", "Dell PowerEdge R660")),
    *({"domain_controllers": place} for place in ("inside", "none")),
    *({"failures": failures} for failures in (0, 2)),
    {"switches": "1"},
    {"rooms": 2},
    {"vcpus_per_core": 2},
    {"environment": "lab"},
)


def answer_files(random: Random) -> Iterator[AnswerFile]:
    """Yield each of the other answers alone, and then together with two more."""
    for index in range(ANSWER_FILES):
        vms = random.randint(4, 24) if random.random() < 0.9 else random.randint(25, 150)
        answers = any_workload(random, vms, random.choice(STORAGE_TYPES)).answers
        for other in random.sample(OTHER_ANSWERS, 0 if index < len(OTHER_ANSWERS) else 2):
            answers |= other
        yield answers | OTHER_ANSWERS[index % len(OTHER_ANSWERS)]


def outcomes(random: Random) -> Iterator[tuple[AnswerFile, Outcome]]:
    for answers in answer_files(random):
        try:
            yield answers, outcome_of(clusterwright.quick_start(answers))
        except clusterwright.ClusterwrightError as error:
            yield answers, Outcome("refused", {}, str(error))


def outcomes_in(checkout: Path, seed: int) -> list[Outcome]:
    """Run this file with the product of another checkout."""
    output = subprocess.check_output(  # noqa: S603 - This runs our own file.
        [sys.executable, "-P", __file__, "--outcomes", f"--seed={seed}"],
        env=os.environ | {"PYTHONPATH": str(checkout)},
    )
    return [Outcome(*values) for values in json.loads(output)]


def compare_outcomes(random: Random, former: list[Outcome]) -> bool:
    worse = resized = refused = 0
    for (answers, now), before in zip(outcomes(random), former, strict=True):
        resized += now.summary != before.summary
        refused += now.verdict == before.verdict == "refused"
        if setbacks := now.setbacks(before):
            worse += 1
            change = (f"before: {before.summary}", f"now:    {now.summary}")
            print(json.dumps(answers), *change, *setbacks, sep="\n  ")
    print(
        f"{len(former)} answer files: {resized} resized, {refused} refused by both, {worse} worse"
    )
    return not worse


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--against", type=Path, metavar="CHECKOUT")
    parser.add_argument("--seed", type=int, default=0)
    parser.add_argument("--outcomes", action="store_true", help=argparse.SUPPRESS)
    arguments = parser.parse_args()
    warnings.simplefilter("ignore", UserWarning)
    random = Random(arguments.seed)  # noqa: S311 - Test data is not a secret.
    if arguments.outcomes:
        print(json.dumps([outcome for _, outcome in outcomes(random)]))
        return 0
    if arguments.against is None:
        return 0 if compare_prices(random) else 1
    if not (arguments.against / "planner/engine").is_dir():
        parser.error(f"{arguments.against} is not a checkout of version 2.0.0 or later")
    return 0 if compare_outcomes(random, outcomes_in(arguments.against, arguments.seed)) else 1


if __name__ == "__main__":
    sys.exit(main())
