"""Handles the resource list of Proxmox VE, in which "cpu" is the load and "maxcpu" the count."""

from collections.abc import Sequence
from dataclasses import replace

from planner.engine.importers.column_headers import ColumnHeader
from planner.engine.importers.columns import Row, text_at

IS_OTHER_RESOURCE = "Proxmox resource that is not a VM"
OTHER_TYPES = frozenset({"node", "storage", "pool", "sdn", "network"})


def is_resource_list(texts: Sequence[str]) -> bool:
    """Return whether these are Proxmox's headers. Elsewhere, "MaxCPU" is the peak utilization."""
    return "maxcpu" in texts or {"maxcpu", "maxmem", "maxdisk"} <= {*map(str.casefold, texts)}


def corrected_header(header: ColumnHeader) -> ColumnHeader:
    if header.text.casefold() == "maxcpu":
        return replace(header, key="vcpus")
    return replace(header, key="") if header.key == "vcpus" else header


def other_resources(texts: Sequence[str], rows: Sequence[Row]) -> list[int]:
    """Return the indexes of the rows that describe nodes, storage and the like."""
    names = [text.casefold() for text in texts]
    if not is_resource_list(texts) or "type" not in names:
        return []
    column = names.index("type")
    return [index for index, row in enumerate(rows) if text_at(row, column) in OTHER_TYPES]
