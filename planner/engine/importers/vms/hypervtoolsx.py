"""Reads Hyper-V VMs and hosts from the vInfo and related sheets of a HyperVToolsX export.

The export lists neither guest operating systems nor the sockets and cores of hosts. Sizes are
binary and use the unit in their column header.
"""

import re
from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from functools import partial
from typing import Any

from planner.engine.core.text.amounts import possible_values
from planner.engine.core.text.formatting import pluralize
from planner.engine.core.text.units import conversion_factor
from planner.engine.importers.column_headers import split_unit
from planner.engine.importers.columns import (
    ColumnIndex,
    Row,
    SourceTable,
    bool_at,
    compact_header,
    int_at,
    text_at,
    texts_of,
)
from planner.engine.importers.left_out import IS_NAMELESS, reason_left_out
from planner.engine.importers.vms import platform_values
from planner.engine.importers.vms.export_report import report_columns, unreadable_numbers
from planner.engine.importers.vms.joining import mark_repeated_vms
from planner.engine.importers.vms.list_choices import read_choice, read_power
from planner.engine.importers.vms.shared_disks import file_key

Document = dict[str, Any]
Key = tuple[str, ...]
SizeReader = Callable[[Row], float | None]

MAIN = "hypervtoolsx"
SHEETS = frozenset({"vinfo", "vdisk", "vvhd", "vnetwork", "vvlan", "vcheckpoint", "vhost"})
# These headers distinguish the sheets from each other, and from those of other programs.
IDENTIFYING_HEADERS = {
    MAIN: ("name", "vmid", "hostname", "clustername", "processorcount"),
    "vvhd": ("path", "vhdformat", "vhdtype"),
    "hypervdisk": ("vmname", "hostname", "path", "controllertype"),
    "hypervnetwork": ("vmname", "hostname", "switchname", "macaddress"),
    "vvlan": ("vmname", "adaptername", "accessvlanid"),
    "vcheckpoint": ("vmname", "parentcheckpointid"),
    "hypervhost": ("hostname", "logicalprocessorcount"),
}
PARTS = frozenset(IDENTIFYING_HEADERS) - {MAIN}
VOLUME = re.compile(r"[a-z]:\\clusterstorage\\([^\\]+)", re.IGNORECASE)
MEMORY = ("startup", "assigned", "maximum")
COUNTS = ("processorcount", "generation", "virtualmachinecount")
SIZES = ("memorystartup", "memoryassigned", "size", "filesize", "totalmemorybytes")
NUMERIC = frozenset(
    {*COUNTS, *(size + unit for size in SIZES for unit in ("", "bytes", "kb", "mb", "gb", "tb"))}
)
KINDS = {"fixed": "fixed", "dynamic": "dynamic"}


def sheets(names: frozenset[str]) -> frozenset[str]:
    """Return the names of the sheets to read, or an empty set for another tool's workbook.

    Only a HyperVToolsX workbook has a vVHD sheet.
    """
    return names & SHEETS if "vvhd" in names else frozenset()


def kind_of(columns: ColumnIndex) -> str:
    """Identify a HyperVToolsX sheet by its columns, and return its key, such as "vvhd", or ""."""
    return next(
        (kind for kind, headers in IDENTIFYING_HEADERS.items() if columns.has(*headers)), ""
    )


def inventory(tables: Mapping[str, Sequence[SourceTable]]) -> Document:
    """Convert HyperVToolsX sheets to the JSON form of ``importers.vms.inventory.Inventory``."""
    reader = _Reader(tables)
    vms = [vm for table in tables[MAIN] for vm in reader.machines(table)]
    mark_repeated_vms(vms, "name", "cluster")
    hosts = [host for table in tables.get("hypervhost", ()) for host in _hosts(table)]
    details = [table for kind in tables if kind != MAIN for table in tables[kind]]
    return {
        "source": "HyperVToolsX",
        "machines": vms,
        "notes": [*_notes(tables), *unreadable_numbers((*tables[MAIN], *details), NUMERIC)],
        "hosts": hosts,
        **report_columns(tables[MAIN], details),
    }


def _notes(tables: Mapping[str, Sequence[SourceTable]]) -> Iterable[str]:
    yield "HyperVToolsX exports do not include guest operating systems."
    if not {"vvhd", "hypervdisk"} <= tables.keys():
        yield "Disks were not imported because they require both the vDisk and vVHD sheets."
    dynamic = sum(_is_dynamic(table.columns, row) for table in tables[MAIN] for row in table.rows)
    if dynamic:
        yield (
            f"Dynamic Memory is enabled on {pluralize(dynamic, 'VM')}. For VMs with Dynamic "
            "Memory, the startup memory is used unless more memory is assigned."
        )


def _is_dynamic(columns: ColumnIndex, row: Row) -> bool:
    return bool(bool_at(row, columns.find("dynamicmemoryenabled")))


def _size_reader(table: SourceTable, name: str) -> SizeReader:
    """Return a function that reads a row's size in GiB from the column ``name``.

    The unit of the cells is taken from the column's header and defaults to bytes.
    """
    for index, header in enumerate(table.headers):
        label, unit = split_unit(str(header or ""))
        if compact_header(label) != name:
            continue
        factor = conversion_factor(unit or "bytes", "GiB")
        if factor is None:
            break
        table.columns.used_indexes.add(index)
        return partial(_size_at, index=index, factor=factor)
    return lambda _: None


def _size_at(row: Row, index: int, factor: float) -> float | None:
    values = possible_values(text_at(row, index), ".")
    return values[0] * factor if values else None


def _hosts(table: SourceTable) -> Iterable[Document]:
    find = table.columns.find
    read_memory = _size_reader(table, "totalmemorybytes")
    read_used_memory = _size_reader(table, "usedmemorybytes")
    for row in table.rows:
        yield {
            "name": text_at(row, find("hostname")),
            "cluster": text_at(row, find("clustername")),
            "memory_gib": read_memory(row),
            "vms": int_at(row, find("virtualmachinecount")),
            "use": {"memory_gib": read_used_memory(row)},
        }


class _Reader:
    """Reads each VM from the vInfo sheet and joins it with its rows in the other sheets."""

    def __init__(self, tables: Mapping[str, Sequence[SourceTable]]) -> None:
        self.disks = _by_key(tables, "hypervdisk", "vmname", "hostname")
        self.nics = _by_key(tables, "hypervnetwork", "vmname", "hostname")
        self.vlans = _by_key(tables, "vvlan", "vmname", "adaptername")
        self.checkpoints = _by_key(tables, "vcheckpoint", "vmname", "hostname")
        self.vhds: dict[str, Document] = {}
        for table in tables.get("vvhd", ()):
            read_size = _size_reader(table, "size")
            read_file_size = _size_reader(table, "filesize")
            find = table.columns.find
            for row in table.rows:
                self.vhds[text_at(row, find("path")).casefold()] = {
                    "size_gib": read_size(row),
                    "used_gib": read_file_size(row),
                    "format": text_at(row, find("vhdformat")).casefold(),
                    "kind": KINDS.get(text_at(row, find("vhdtype")).casefold()),
                }

    def machines(self, table: SourceTable) -> Iterator[Document]:
        memory = {kind: _size_reader(table, f"memory{kind}") for kind in MEMORY}
        for row_number, row in enumerate(table.rows, table.first):
            name_index = table.columns.find("name")
            vm = self._vm(table.columns, row_number, row, memory)
            left_out = reason_left_out(row, table.headers, name_index)
            if vm["name"]:
                yield {**vm, "left_out": left_out}
            elif any(texts_of(row)):
                yield {**vm, "name": f"Row {row_number}", "left_out": left_out or IS_NAMELESS}

    def _vm(
        self, columns: ColumnIndex, row_number: int, row: Row, memory: Mapping[str, SizeReader]
    ) -> Document:
        find = columns.find
        name = text_at(row, find("name"))
        host = text_at(row, find("hostname"))
        key = (name.casefold(), host.casefold())
        remarks: list[str] = []
        startup = memory["startup"](row)
        maximum = memory["maximum"](row)
        if _is_dynamic(columns, row):
            remarks.append(
                f"Dynamic Memory is enabled, with {startup or 0:g} GiB at startup and a maximum "
                f"of {maximum or 0:g} GiB"
            )
        needed = platform_values.larger_memory(startup, memory["assigned"](row), remarks)
        generation = int_at(row, find("generation"))
        cluster = text_at(row, find("clustername"))
        disk_rows = {
            text_at(disk_row, table.columns.find("path")) or position: (table, disk_row)
            for position, (table, disk_row) in enumerate(self.disks[key])
        }
        disks = [
            self._disk(*table_row, number, cluster, host)
            for number, table_row in enumerate(disk_rows.values(), 1)
        ]
        used_sizes = [disk.pop("used_gib") for disk in disks]
        return {
            "row": row_number,
            "name": name,
            "key": text_at(row, find("vmid")),
            "cluster": cluster,
            "host": host,
            "power": read_power(text_at(row, find("state")), remarks),
            "vcpus": int_at(row, find("processorcount")) or None,
            "memory_gib": platform_values.memory_gib(round((needed or 0) * 1024), remarks),
            "generation": generation if generation in (1, 2) else None,
            "configuration_version": read_choice(
                "configuration_version", text_at(row, find("version"))
            ),
            "disks": disks,
            "nics": [self._nic(name, *table_row) for table_row in self.nics[key]],
            "remarks": remarks,
            "used_gib": sum(size or 0 for size in used_sizes) if any(used_sizes) else None,
            "traits": ["snapshots"] if self.checkpoints[key] else [],
        }

    def _disk(self, table: SourceTable, row: Row, number: int, cluster: str, host: str) -> Document:
        """Read one of a VM's disks, treating a disk without a file as a pass-through disk."""
        path = text_at(row, table.columns.find("path"))
        file = self.vhds.get(path.casefold(), {})
        volume = VOLUME.match(path)
        size = file.get("size_gib")
        return {
            "name": f"Hard disk {number}",
            "size_gib": size and platform_values.disk_gib(round(size * 1024), "", []),
            "kind": file.get("kind"),
            "format": file["format"] if file.get("format") in ("vhd", "vhdx") else None,
            "raw": not path or bool(text_at(row, table.columns.find("disknumber"))),
            "datastore": volume[1] if volume else "",
            "file": file_key(path, "", cluster, host),
            "used_gib": file.get("used_gib"),
        }

    def _nic(self, vm: str, table: SourceTable, row: Row) -> Document:
        find = table.columns.find
        name = text_at(row, find("name"))
        vlan = None
        if vlan_rows := self.vlans[vm.casefold(), name.casefold()]:
            vlans, vlan_row = vlan_rows[0]
            mode = text_at(vlan_row, vlans.columns.find("operationmode")).casefold()
            tag = text_at(vlan_row, vlans.columns.find("accessvlanid"))
            vlan = platform_values.single_vlan(tag if mode == "access" else mode)
        return {
            "name": name or "Network adapter",
            "network": text_at(row, find("switchname")),
            "vlan": vlan,
            "address": platform_values.single_address(text_at(row, find("ipv4addresses"))),
        }


def _by_key(
    tables: Mapping[str, Sequence[SourceTable]], kind: str, *headers: str
) -> defaultdict[Key, list[tuple[SourceTable, Row]]]:
    """Group the rows of all sheets of type ``kind`` by their values in the columns ``headers``.

    The result maps each tuple of casefolded values to a list of (table, row) pairs.
    """
    rows: defaultdict[Key, list[tuple[SourceTable, Row]]] = defaultdict(list)
    for table in tables.get(kind, ()):
        places = [table.columns.find(header) for header in headers]
        for row in table.rows:
            rows[tuple(text_at(row, index).casefold() for index in places)].append((table, row))
    return rows
