"""Reads VM lists that have a row per VM or disk, whether handwritten or exported by a tool.

RVTools has its own module because it spreads each VM over several sheets.
"""

import math
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import asdict
from typing import Any

from planner.engine.core.text.formatting import and_list, join_names
from planner.engine.importers.columns import (
    ColumnIndex,
    Row,
    SourceTable,
    amount_at,
    int_at,
    text_at,
    texts_of,
)
from planner.engine.importers.import_report import join_reports
from planner.engine.importers.left_out import IS_NAMELESS
from planner.engine.importers.vms import live_optics, platform_values
from planner.engine.importers.vms.column_meanings import (
    SIZE_KEYS,
    SIZES,
    TOGETHER,
)
from planner.engine.importers.vms.counted_names import vms_in_name
from planner.engine.importers.vms.export_report import report_columns, unreadable_numbers
from planner.engine.importers.vms.inventory import PLAIN_LIST
from planner.engine.importers.vms.joining import mark_repeated_vms
from planner.engine.importers.vms.list_columns import ListColumns
from planner.engine.importers.vms.list_disks import read_disks, used_gib
from planner.engine.importers.vms.list_layout import read_vm_headers
from planner.engine.importers.vms.list_sheets import VmList, combine_sheets
from planner.engine.importers.vms.row_groups import RowGroup, group_rows
from planner.engine.importers.vms.shared_disks import file_key

VmUse = Mapping[tuple[str, str], dict[str, Any]]

MAIN = "list"
PARTS = frozenset(live_optics.PARTS)
LIVE_OPTICS = frozenset(
    {
        "vmos",
        "guestvmos",
        "isrunning",
        "virtualcpu",
        "provisionedmemorymib",
        "provisionedmemorybytes",
        "virtualdisksizemib",
    }
)
# template headers
AZURE_MIGRATE = ("servername", "osname", "osversion", "cpuutilizationpercentage")
# The expected columns, each with its header in Live Optics and in Clusterwright's own list.
EXPECTED_COLUMNS = {
    ("vcpus",): ("Virtual CPU", "vCPUs"),
    ("memory_gib",): ("Provisioned Memory (MiB)", "Memory (GiB)"),
    (SIZES, TOGETHER, "used_gib"): ("Virtual Disk Size (MiB)", "Disks (GiB)"),
}
DOUBTFUL_GIB = 2048  # more memory means that the unit is probably wrong
MAX_NAMED_ROWS = 10
ZERO_COUNT = "The count is 0"


def sheets(names: frozenset[str]) -> frozenset[str]:
    """Return the names of the sheets to read from a Live Optics workbook, or an empty set."""
    if "details" not in names or names.isdisjoint(("vms", "servers")):
        return frozenset()
    return names & {"vms", "servers", *live_optics.SHEETS}


def kind_of(columns: ColumnIndex) -> str:
    """Identify a table by its columns, and return its type, or "" if it is not recognized.

    The type is ``MAIN`` for a VM list, or the type of a Live Optics sheet. A VM list needs a name
    column and at least one column for vCPUs, memory or disk size. RVTools sheets are excluded.
    """
    if part := live_optics.kind_of(columns):
        return part
    keys = _keys(columns)
    is_rvtools_detail = columns.has("vm", "powerstate", "template") and not is_complete(columns)
    lists_infrastructure = columns.any("numhosts", "#vms")
    if is_rvtools_detail or lists_infrastructure:
        return ""
    return MAIN if "name" in keys and keys & SIZE_KEYS else ""


def is_complete(columns: ColumnIndex) -> bool:
    """Return whether a table has names, vCPUs and memory, unlike a detail sheet of an export."""
    return {"name", "vcpus", "memory_gib"} <= _keys(columns)


def _keys(columns: ColumnIndex) -> set[str]:
    return {header.key for header in read_vm_headers(columns.headers)}


def _is_live_optics(columns: ColumnIndex) -> bool:
    return (
        columns.any("vmname", "guestvmname") and len(LIVE_OPTICS & set(columns.index_by_header)) > 1
    )


def is_from_live_optics(tables: Sequence[SourceTable]) -> bool:
    return all(
        live_optics.lists_servers(table.columns) or _is_live_optics(table.columns)
        for table in tables
    )


def inventory(tables: Mapping[str, Sequence[SourceTable]]) -> dict[str, Any]:
    """Convert VM lists to the JSON form of ``importers.vms.inventory.Inventory``."""
    server_tables = [table for table in tables[MAIN] if live_optics.lists_servers(table.columns)]
    vm_tables = [table for table in tables[MAIN] if table not in server_tables]
    is_live_optics = is_from_live_optics(tables[MAIN])
    use = live_optics.vm_use(tables)
    vm_lists = [_read_list(table, use) for table in vm_tables]
    hosts = list(live_optics.hosts(tables))

    notes = combine_sheets(vm_lists)
    lists_with_vms = [vm_list for vm_list in vm_lists if vm_list.vms]
    if lists_with_vms and len(lists_with_vms) + len(server_tables) > 1:
        _use_sheets_as_clusters(vm_lists)
        notes.insert(0, _several_sheets_note(lists_with_vms))
    vms = []
    for table in server_tables:
        vms += table.use.select(list(live_optics.servers(table)))
    vms += [row for vm_list in vm_lists for row in vm_list.rows]
    vms.sort(key=lambda vm: "set_aside" in vm)  # The first VM with a name keeps it in the plan.

    vm_lists.sort(key=lambda vm_list: not vm_list.vms)  # The preview starts with the VMs.
    used_lists = [vm_list for vm_list in vm_lists if vm_list.is_used]
    utilization_notes = []
    size_warnings = []
    for vm_list in used_lists:
        if vm_list.vms:
            notes += vm_list.grouping_notes
            notes += _missing_column_notes(vm_list, is_live_optics=is_live_optics)
        notes += vm_list.columns.notes()
        utilization_notes += vm_list.columns.notes_about("utilization")
        if not is_live_optics:  # whose other columns are known to add nothing
            size_warnings += vm_list.columns.size_warnings()
            size_warnings += _quantity_warnings(vm_list)
    notes += size_warnings

    details = [table for kind in live_optics.PARTS for table in tables.get(kind, ())]
    other_tables = server_tables + details
    percentages = [header for header in live_optics.NUMERIC if "%" in header]
    list_report = asdict(join_reports(vm_list.columns.report() for vm_list in used_lists))
    other_report = report_columns(server_tables, details)
    return {
        "source": "Live Optics" if is_live_optics else _list_source(tables[MAIN]),
        "machines": vms,
        "notes": [*dict.fromkeys(notes), *unreadable_numbers(other_tables, live_optics.NUMERIC)],
        "used": [*list_report["used"], *other_report["used"]],
        "ignored": [*list_report["ignored"], *other_report["ignored"]],
        "by_hand": not is_live_optics,
        "hosts": hosts,
        "lists": [asdict(vm_list.columns.preview()) for vm_list in vm_lists],
        "utilization_notes": [*utilization_notes, *unreadable_numbers(other_tables, percentages)],
        "size_warnings": [*dict.fromkeys(size_warnings)],
        "measured": live_optics.period(tables),
    }


def _read_list(table: SourceTable, use: VmUse) -> VmList:
    columns = ListColumns(table)
    groups = group_rows(columns)
    vms = [
        _skipped(columns, group) if group.left_out else _vm(columns, group, use) for group in groups
    ]
    mark_repeated_vms(vms, "name", "cluster", "site")
    return VmList(columns, vms, list(_grouping_notes(columns, groups)))


def _list_source(tables: Sequence[SourceTable]) -> str:
    is_azure = all(table.columns.has(*AZURE_MIGRATE) for table in tables)
    return "Azure Migrate" if is_azure else PLAIN_LIST


def _use_sheets_as_clusters(vm_lists: Sequence[VmList]) -> None:
    """Give each VM without a cluster the name of its sheet, so that users can filter by sheet."""
    for vm_list in vm_lists:
        for vm in vm_list.rows:
            vm["cluster"] = vm["cluster"] or vm_list.sheet


def _several_sheets_note(vm_lists: Sequence[VmList]) -> str:
    counts = [f"{vm_list.sheet} ({len(vm_list.vms):,})" for vm_list in vm_lists]
    return f"VMs were found on several sheets: {', '.join(counts)}."


def _missing_column_notes(vm_list: VmList, *, is_live_optics: bool) -> Iterator[str]:
    """Yield notes on the columns that a VM list lacks, unless another sheet had their values."""
    keys = {key for key, indexes in vm_list.columns.places.items() if indexes}
    for vm in vm_list.vms:
        keys.update(key for key in ("vcpus", "memory_gib") if vm[key])
        if vm.get("together_gib") or any(disk["size_gib"] for disk in vm.get("disks", ())):
            keys.add(SIZES)
    missing = [
        live_optics_header if is_live_optics else our_header
        for alternatives, (live_optics_header, our_header) in EXPECTED_COLUMNS.items()
        if keys.isdisjoint(alternatives)
    ]
    if missing:
        yield f"Some values were not set because these columns are missing: {', '.join(missing)}."
    if vm_list.columns.is_from_get_vm and "host" not in keys:
        yield (
            "The list does not say which host runs each VM. If hosts become nodes, export it again "
            "with the ComputerName column."
        )
    if is_live_optics:
        yield "Live Optics exports do not include individual disks, NICs or VLANs."


def _quantity_warnings(vm_list: VmList) -> Iterator[str]:
    if counts := [
        f"“{name}” as {count} VMs" for name, count in vm_list.columns.named_counts.items()
    ]:
        yield (
            f"The import counted {join_names(counts, MAX_NAMED_ROWS)}, each with the row's sizes. "
            "To correct that, enter the number in a column named Quantity."
        )


def _grouping_notes(columns: ListColumns, groups: Sequence[RowGroup]) -> Iterator[str]:
    def vm_name(group: RowGroup) -> str:
        return columns.text(group.rows[0].cells, "name")

    if names := [vm_name(group) for group in groups if not group.is_certain]:
        yield (
            f"Rows with the same name were read as the disks of one VM: {join_names(names)}. If "
            "they are different VMs, give each its own name."
        )
    if names := [vm_name(group) for group in groups if group.may_end_in_subtotal]:
        yield (
            f"The last disk of {join_names(names)} is as large as the others together. If that "
            "row is a subtotal, enter “Total” as its name."
        )


def _skipped(columns: ListColumns, group: RowGroup) -> dict[str, Any]:
    (row,) = group.rows
    label = columns.text(row.cells, "name")
    if group.left_out == IS_NAMELESS:
        label = f"Row {row.number}"
    elif not label or label[0].isdigit():
        label = next(filter(None, texts_of(row.cells)))
    return {"row": row.number, "name": label, "cluster": "", "left_out": group.left_out}


def _vm(columns: ListColumns, group: RowGroup, use: VmUse) -> dict[str, Any]:
    """Return the values of the VM in a group of rows. ``use`` holds measured utilization."""
    rows = [row.cells for row in group.rows]
    row = rows[0]
    name = columns.text(row, "name")
    remarks = list(_layout_remarks(columns.table, group, name))
    doubts: list[str] = []
    memory = _memory(columns, row, remarks, doubts)
    measured = _use(columns, row, remarks)
    measured |= use.get((columns.text(row, "mob_id"), name.casefold()), {})
    power = _power(columns, row, remarks)
    template = columns.choice(row, "template", remarks)
    generation = columns.choice(row, "generation", remarks)
    firmware = columns.choice(row, "firmware", remarks)
    kind = columns.choice(row, "kind", remarks)
    guest_os = columns.label(row, "guest_os", remarks).removeprefix(f"{name}:")  # as in PowerCLI
    count = columns.total(row, "count", remarks)
    is_one_vm = _key(columns, row) or columns.is_from_get_vm  # A tool lists each VM on its own.
    if count is None and vms_in_name(name) > 1 and not is_one_vm:
        count = columns.named_counts[name] = vms_in_name(name)
    vm: dict[str, Any] = {
        "row": group.rows[0].number,
        "name": name,
        "key": _key(columns, row),
        "cluster": columns.label(row, "cluster", remarks),
        "host": columns.label(row, "host", remarks),
        "site": columns.label(row, "datacenter", remarks),
        "group": columns.label(row, "application", remarks),
        "power": power,
        "template": template or False,
        "count": int(count or 1),
        "left_out": ZERO_COUNT if count == 0 else "",
        "vcpus": columns.vcpus(row, remarks) or None,
        "memory_gib": memory,
        "generation": generation or platform_values.generation(firmware or "", guest_os),
        "configuration_version": columns.choice(row, "configuration_version", remarks),
        "priority": columns.choice(row, "priority", remarks) or None,
        "anti_affinity": columns.label(row, "anti_affinity", remarks),
        "guest_os": guest_os,
        **read_disks(columns, rows, remarks),
        "disk_rows": [disk_row.number for disk_row in group.rows[1:]],
        "nics": _all_nics(columns, rows, remarks),
        "remarks": remarks,
        "doubts": doubts,
        "unread_sizes": [*columns.unread(row, "vcpus", "memory_gib", "assigned_memory_gib")],
        "used_gib": used_gib(columns, rows, remarks),
        "use": platform_values.use_in_gib(measured, memory),
        "traits": ["physical"] if kind == "physical" else [],
    }
    for disk in vm.get("disks", ()):
        disk["file"] = file_key(disk["file"], vm["site"], vm["cluster"], vm["host"])
    guest_mib = int_at(row, columns.guest_capacity_index)
    remarks += platform_values.guest_size_remarks(vm, guest_mib)
    return vm


def _layout_remarks(table: SourceTable, group: RowGroup, name: str) -> Iterator[str]:
    disk_rows = [str(row.number) for row in group.rows[1:]]
    if len(disk_rows) > 1:
        yield f"Rows {and_list(disk_rows)} were read as further disks of {name}"
    elif disk_rows:
        yield f"Row {disk_rows[0]} was read as another disk of {name}"
    extra_cells = (cell for row in group.rows for cell in row.cells[len(table.headers) :])
    if table.delimiter and any(extra_cells):
        yield (
            "The row has more cells than the header row, so its values may be in the wrong "
            "columns. Put quotes around any value that contains the column separator"
        )


def _power(columns: ListColumns, row: Row, remarks: list[str]) -> str:
    power: str = columns.choice(row, "power", remarks) or ""
    is_running = columns.choice(row, "running", remarks)
    if power or is_running is None:
        return power
    return "on" if is_running else "off"


def _use(columns: ListColumns, row: Row, remarks: list[str]) -> dict[str, Any]:
    """Return a VM's utilization from Azure Migrate style columns, with IOPS summed over disks."""
    return {
        key.removeprefix("use."): columns.total(row, key, remarks)
        for key, amount_columns in columns.amounts.items()
        if amount_columns and key.startswith("use.")
    }


def _key(columns: ListColumns, row: Row) -> str:
    """Return the VM's instance UUID, or else its MOB ID prefixed with its datacenter.

    The MOB ID alone is not unique across vCenters.
    """
    if uuid := columns.text(row, "instance_uuid"):
        return uuid
    mob_id = columns.text(row, "mob_id")
    return f"{columns.text(row, 'datacenter')}/{mob_id}" if mob_id else ""


def _memory(columns: ListColumns, row: Row, remarks: list[str], doubts: list[str]) -> float | None:
    """Return a VM's memory in GiB. An unlikely size is noted in ``doubts`` and in ``remarks``."""
    startup = columns.total(row, "memory_gib", remarks)
    assigned = columns.total(row, "assigned_memory_gib", remarks)
    value = platform_values.larger_memory(startup, assigned, remarks)
    if not value:
        return None
    (column,) = columns.amounts["memory_gib" if value == startup else "assigned_memory_gib"]
    if value >= DOUBTFUL_GIB:
        doubts.append(
            f"{value:,.0f} GiB is an unusually large amount of memory. Check the unit of the "
            f"“{column.header.text}” column"
        )
        remarks += doubts
    if column.is_rounded(amount_at(row, column.index)):
        return platform_values.memory_gib(math.ceil(round(value * 1024, 3)), remarks)
    return value


def _all_nics(
    columns: ListColumns, rows: Sequence[Row], remarks: list[str]
) -> list[dict[str, Any]]:
    """Return the NICs in a VM's first row, and those that its other rows do not just repeat."""
    nics = _nics(columns, rows[0], remarks)
    for row in rows[1:]:
        for nic in _nics(columns, row, remarks):
            if not any(_repeats(nic, earlier_nic) for earlier_nic in nics):
                nics.append(nic)
    return nics


def _repeats(nic: dict[str, Any], earlier_nic: dict[str, Any]) -> bool:
    if nic["name"]:
        return bool(nic["name"] == earlier_nic["name"])
    return all(value == earlier_nic[key] for key, value in nic.items() if value)


def _nics(columns: ListColumns, row: Row, remarks: list[str]) -> list[dict[str, Any]]:
    names = columns.texts(row, "nics.name")
    switches = columns.texts(row, "nics.virtual_switch")
    vlans = columns.texts(row, "nics.vlan")
    addresses = columns.texts(row, "nics.address")
    nics = []
    for index in range(max(map(len, (names, switches, vlans, addresses)))):
        vlan = text_at(vlans, index)
        address = text_at(addresses, index)
        tag = platform_values.single_vlan(vlan)
        valid_address = platform_values.single_address(address)
        if vlan and tag is None:
            remarks.append(
                f"The VLAN was not set because “{vlan}” is not a number between 0 and 4094"
            )
        if address and not valid_address:
            remarks.append(
                f"The IP address was not set because “{address}” is not a single valid address"
            )
        nics.append(
            {
                "name": text_at(names, index),
                "virtual_switch": text_at(switches, index),
                "vlan": tag,
                "address": valid_address,
            }
        )
    return nics
