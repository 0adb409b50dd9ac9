"""Reads each hardware table when it is first needed."""

import csv
from collections.abc import Iterator, Mapping
from functools import cache
from typing import Literal, NamedTuple

from planner.engine.core.text.labels import choices
from planner.paths import DATA

Vendor = Literal["intel", "amd"]

FOLDER = DATA / "hardware"
VENDOR_NAMES: Mapping[str, str] = choices("Processor", "vendor")
VENDORS: Mapping[str, Vendor] = {"intel": "intel", "amd": "amd"}
CACHED_NAMES = 1024


class Generation(NamedTuple):
    """A processor generation. Its limits are per socket."""

    vendor: Vendor
    name: str
    series: str
    line: str
    order: int
    launch_year: int
    max_cores: int
    max_memory_gib: int | None
    usual_memory_gib: int | None
    large_memory_suffixes: tuple[str, ...]
    predates_2025_list: bool


class KnownProcessor(NamedTuple):
    model: str
    generation: Generation
    cores: int
    max_sockets: int | None
    is_oem: bool

    @property
    def name(self) -> str:
        return f"{VENDOR_NAMES[self.generation.vendor]} {self.model}"

    @property
    def max_memory_gib(self) -> int | None:
        generation = self.generation
        if self.model.endswith(generation.large_memory_suffixes):
            return generation.max_memory_gib
        return generation.usual_memory_gib


class KnownServer(NamedTuple):
    vendor: str
    model: str
    processor_vendor: Vendor
    sockets: int
    memory_slots: int
    height_units: int | None
    generations_seen: tuple[Generation, ...]

    @property
    def name(self) -> str:
        return f"{self.vendor} {self.model}"


class KnownAdapter(NamedTuple):
    vendor: str
    family: str
    other_names: tuple[str, ...]
    max_gbps: int
    rdma: tuple[str, ...]  # empty if it has none

    @property
    def name(self) -> str:
        return f"{self.vendor} {self.family}"


@cache
def generations() -> Mapping[str, Generation]:
    return {
        row["generation"]: Generation(
            vendor=VENDORS[row["vendor"]],
            name=row["generation"],
            series=row["series"],
            line=row["line"],
            order=int(row["order"]),
            launch_year=int(row["launch_year"]),
            max_cores=int(row["max_cores"]),
            max_memory_gib=_number(row["max_memory_gib"]),
            usual_memory_gib=_number(row["usual_memory_gib"] or row["max_memory_gib"]),
            large_memory_suffixes=tuple(row["large_memory_suffixes"].split()),
            predates_2025_list=row["on_2025_list"] == "no",
        )
        for row in _rows("generations")
    }


@cache
def processors() -> tuple[KnownProcessor, ...]:
    return tuple(
        KnownProcessor(
            model=row["model"],
            generation=generations()[row["generation"]],
            cores=int(row["cores"]),
            max_sockets=_number(row["max_sockets"]),
            is_oem=row["oem"] == "yes",
        )
        for row in _rows("processors")
    )


@cache
def servers() -> tuple[KnownServer, ...]:
    return tuple(
        KnownServer(
            vendor=row["vendor"],
            model=row["model"],
            processor_vendor=VENDORS[row["processor_vendor"]],
            sockets=int(row["sockets"]),
            memory_slots=int(row["dimm_slots"]),
            height_units=_number(row["height_units"]),
            generations_seen=tuple(
                generations()[name] for name in row["generations_seen"].split("; ") if name
            ),
        )
        for row in _rows("servers")
    )


@cache
def adapters() -> tuple[KnownAdapter, ...]:
    return tuple(
        KnownAdapter(
            vendor=row["vendor"],
            family=row["family"],
            other_names=tuple(row["other_names"].split()),
            max_gbps=int(row["max_gbps"]),
            rdma=tuple(kind for kind in row["rdma"].split() if kind != "none"),
        )
        for row in _rows("adapters")
    )


def _rows(table: str) -> Iterator[dict[str, str]]:
    with (FOLDER / f"{table}.csv").open(encoding="utf-8", newline="") as file:
        yield from csv.DictReader(file)


def _number(cell: str) -> int | None:
    return int(cell) if cell else None
