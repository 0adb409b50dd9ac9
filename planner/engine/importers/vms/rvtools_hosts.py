"""Reads existing hosts, clusters and datastores from an RVTools export."""

import math
from collections.abc import Iterator
from typing import Any

from planner.engine.importers.columns import Row, SourceTable, bool_at, int_at, text_at

Document = dict[str, Any]
MIB_PER_GIB = 1024


def hosts(table: SourceTable) -> Iterator[Document]:
    """Yield the hosts in the vHost sheet.

    Memory is rounded up, because a host reports slightly less than is installed.
    """
    find = table.columns.find
    use = {"cpu_percent": find("cpuusage%"), "memory_percent": find("memoryusage%")}
    for name, row in _iter_named_rows(table, "host"):
        sockets = int_at(row, find("#cpu"))
        cores = int_at(row, find("#cores"))
        cores_per_socket = int_at(row, find("corespercpu"))
        if not cores and sockets and cores_per_socket:
            cores = sockets * cores_per_socket
        memory = int_at(row, find("#memory"))
        if memory and memory >= 1024**3:  # no host has a PiB, so the value is in bytes
            memory //= 1024**2
        mhz = int_at(row, find("speed"))
        memory_gib = math.ceil(memory / MIB_PER_GIB) if memory else None
        percent = int_at(row, use["memory_percent"])
        used_gib = None if percent is None or memory_gib is None else memory_gib * percent / 100
        yield {
            "name": name,
            "cluster": text_at(row, find("cluster")),
            "vendor": text_at(row, find("vendor")),
            "model": text_at(row, find("model")),
            "processor": text_at(row, find("cpumodel")),
            "sockets": sockets or None,
            "cores": cores or None,
            "ghz": mhz / 1000 if mhz else None,
            "memory_gib": memory_gib,
            "vms": int_at(row, find("#vms")),
            "use": {
                "cpu_percent": int_at(row, use["cpu_percent"]),
                "memory_gib": used_gib,
            },
        }


def clusters(table: SourceTable) -> Iterator[Document]:
    """Yield the clusters in the vCluster sheet.

    A cluster without admission control reserves no capacity, so its ``failures`` is 0.
    """
    find = table.columns.find
    for name, row in _iter_named_rows(table, "name", "cluster"):
        has_admission_control = bool_at(row, find("admissioncontrolenabled"))
        failures = int_at(row, find("failoverlevel"))
        yield {"name": name, "failures": 0 if has_admission_control is False else failures}


def datastores(table: SourceTable) -> Iterator[Document]:
    find = table.columns.find
    for name, row in _iter_named_rows(table, "name"):
        capacity_mib = int_at(row, find("capacitymib", "capacitymb"))
        used_mib = int_at(row, find("inusemib", "inusemb"))
        yield {
            "name": name,
            "type": text_at(row, find("type")),
            "capacity_gib": None if capacity_mib is None else round(capacity_mib / MIB_PER_GIB, 1),
            "used_gib": None if used_mib is None else round(used_mib / MIB_PER_GIB, 1),
            "hosts": int_at(row, find("#hosts")),
        }


def _iter_named_rows(table: SourceTable, *headers: str) -> Iterator[tuple[str, Row]]:
    index = table.columns.find(*headers)
    for row in table.rows:
        if name := text_at(row, index):
            yield name, row
