"""Reads an RVTools export: VMs from vInfo and related sheets, and VLANs from the port sheets.

Sizes are binary in every RVTools version, whether a header says MB or MiB.
"""

from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Any

from planner.engine.core.text.formatting import pluralize
from planner.engine.importers.columns import ColumnIndex, Row, SourceTable, compact_header, text_at
from planner.engine.importers.known_headers import SPELLINGS
from planner.engine.importers.vms import platform_values
from planner.engine.importers.vms.export_report import report_columns, unreadable_numbers
from planner.engine.importers.vms.joining import mark_repeated_vms
from planner.engine.importers.vms.rvtools_hosts import clusters, datastores, hosts
from planner.engine.importers.vms.rvtools_repeats import own_disks, without_repeats
from planner.engine.importers.vms.rvtools_traits import TraitReader
from planner.engine.importers.vms.rvtools_vms import ColumnIndexes, VmRows

# The columns to read from each sheet, with the headers that different RVTools versions use.
NAME = ("vm", "vmname")
ID = ("vmid", "objectid")
VCENTER = ("visdkuuid", "vcenteruuid", "visdkserver")
# Guest OS headers that users write when they trim the sheet by hand.
HANDWRITTEN_OS = tuple(map(compact_header, SPELLINGS["Vm"]["guest_os"].split(",")))
HEADERS: dict[str, dict[str, tuple[str, ...]]] = {
    "vinfo": {
        "name": NAME,
        "id": ID,
        "center": VCENTER,
        "power": ("powerstate",),
        "template": ("template",),
        "placeholder": ("srmplaceholder",),
        "connection": ("connectionstate",),
        "vcpus": ("cpus",),
        "memory": ("memory",),
        "disks": ("disks", "numvirtualdisks"),
        "disks_together": ("totaldiskcapacitymib",),
        "provisioned": ("provisionedmib", "provisionedmb", "provisioned"),
        "used": ("inusemib", "inusemb", "inuse"),
        "application": ("application", "applicationname"),  # a custom attribute or a tag
        "folder": ("folder",),
        "v_app": ("vapp",),
        "ft_role": ("ftrole",),
        "cluster": ("cluster",),
        "host": ("host",),
        "site": ("datacenter",),
        "priority": ("harestartpriority",),
        "rules": ("clusterrules", "clusterrule"),
        "rule_names": ("clusterrulenames", "clusterrulename"),
        "firmware": ("firmware",),
        "running_os": ("osaccordingtothevmwaretools", "ostools"),
        "configured_os": ("osaccordingtotheconfigurationfile", "os", *HANDWRITTEN_OS),
        **{
            f"network_{number}": (f"network#{number}", f"network{number}") for number in range(1, 9)
        },
    },
    "vdisk": {
        "name": ("disk", "name"),
        "size": ("capacitymib", "capacitymb"),
        "thin": ("thin", "thinprovisioned"),
        "raw": ("raw",),
        "sharing": ("sharingmode",),
        "bus": ("sharedbus",),
        "path": ("path",),
        "mode": ("diskmode",),
    },
    "vnetwork": {
        "name": ("niclabel", "nic"),
        "network": ("network", "name"),
        "connected": ("connected",),
        "starts": ("startsconnected",),
        "address": ("ipv4address", "ip4address", "ipaddress"),
    },
    "vsnapshot": {},
    "vtools": {},
    "vusb": {},
    "vpartition": {"name": ("disk",), "size": ("capacitymib", "capacitymb")},
}
# Sheets that describe the environment rather than single VMs, each with its reader function.
ENVIRONMENT_READERS = {"vhost": hosts, "vcluster": clusters, "vdatastore": datastores}
VINFO_HEADERS = (
    "powerstate",
    "vmid",
    "provisionedmib",
    "provisionedmb",
    "harestartpriority",
    "firmware",
)
# Any one of these headers identifies a sheet.
DETAIL_HEADERS = {
    "vsnapshot": ("snapshot", "sizemibtotal", "sizemibvmsn"),
    "vtools": ("toolsversion", "requiredversion"),
    "vusb": ("ehcienabled", "autoconnect"),
    "vpartition": ("freemib", "freemb", "consumedmib", "consumedmb"),
}
ENVIRONMENT_HEADERS = {
    "vhost": ("#cores", "corespercpu", "cpumodel"),
    "vcluster": ("numhosts", "failoverlevel", "admissioncontrolenabled"),
    "vdatastore": ("siocenabled", "vmfsupgradeable"),
}
# The columns with numbers, other than vCPUs and memory, which get a remark on their VM.
NUMERIC = frozenset(
    {
        *(
            header
            for field in ("disks", "disks_together", "provisioned", "used")
            for header in HEADERS["vinfo"][field]
        ),
        *("capacitymib", "capacitymb", "#cpu", "#cores", "corespercpu", "#memory", "speed"),
        *("cpuusage%", "memoryusage%", "#vms", "#hosts", "failoverlevel"),
    }
)
PROVISIONED = (
    "Disk sizes are based on the “Provisioned” column in the vInfo sheet. They include snapshots "
    "and swap files."
)
IDENTITIES = {"vdisk": ("path", "name"), "vnetwork": ("name",)}  # what tells a VM's rows apart
PORTS = "ports"
SHEETS = frozenset({*HEADERS, *ENVIRONMENT_READERS, "vport", "dvport", "vswitch", "dvswitch"})
MAIN = "vinfo"
PARTS = frozenset({*HEADERS, *ENVIRONMENT_READERS, PORTS}) - {MAIN}

Tables = Mapping[str, Sequence[SourceTable]]


def sheets(names: frozenset[str]) -> frozenset[str]:
    """Return those of a workbook's sheet names that are RVTools sheets to read."""
    return names & SHEETS


def kind_of(columns: ColumnIndex) -> str:
    """Identify an RVTools sheet by its columns, and return its key, such as "vdisk", or ""."""
    if columns.any(*NAME):
        if columns.has("cpus", "memory") and columns.any(*VINFO_HEADERS):
            return "vinfo"
        sized = columns.any("capacitymib", "capacitymb")
        if sized and columns.any("thin", "raw", "diskmode", "mode", "unit#"):
            return "vdisk"  # not vPartition, which has the file systems of the guest OS
        if columns.any("adapter", "macaddress") and columns.any("network", "name"):
            return "vnetwork"
        return next((kind for kind, headers in DETAIL_HEADERS.items() if columns.any(*headers)), "")
    if columns.has("vlan") and columns.any("portgroup", "port"):
        return PORTS
    kind = next(
        (kind for kind, headers in ENVIRONMENT_HEADERS.items() if columns.any(*headers)), ""
    )
    is_vm_list = kind == "vhost" and (columns.any("name") or not columns.any("host"))
    return "" if is_vm_list else kind


def inventory(tables: Tables) -> dict[str, Any]:
    """Convert RVTools sheets to the JSON form of ``importers.vms.inventory.Inventory``."""
    vinfo = tables["vinfo"][0]
    indexes = _column_indexes(vinfo.columns, "vinfo")
    names = Counter(text_at(row, indexes["name"]).casefold() for row in vinfo.rows)
    detail_sheets = {
        sheet: _DetailSheet(sheet, tables, vinfo.columns, names)
        for sheet in HEADERS
        if sheet != MAIN and sheet in tables
    }
    traits = TraitReader(vinfo.columns, detail_sheets)
    reader = VmRows(
        headers=vinfo.headers,
        indexes=indexes,
        disks=detail_sheets.get("vdisk"),
        nics=detail_sheets.get("vnetwork"),
        partitions=detail_sheets.get("vpartition"),
        vlans=_vlans(tables.get(PORTS, ())),
        traits=traits,
    )
    machines = (
        reader.machine(row_number, row) for row_number, row in enumerate(vinfo.rows, vinfo.first)
    )
    vms = [machine for machine in machines if machine]
    mark_repeated_vms(vms)
    environment = {
        sheet: [part for table in tables.get(sheet, ()) for part in read_sheet(table)]
        for sheet, read_sheet in ENVIRONMENT_READERS.items()
    }
    unknown = traits.unknown
    is_vsan_checked = _mark_vsan(vms, environment["vdatastore"])
    if not is_vsan_checked:
        unknown.append("vsan")
    details = [table for kind in tables if kind != MAIN for table in tables[kind]]
    notes = _notes(tables, indexes)
    notes += _vm_count_notes(vms, environment["vhost"])
    if "vdisk" in detail_sheets:
        notes += _disks_without_vm(detail_sheets["vdisk"], vinfo)
    notes += unreadable_numbers((vinfo, *details), NUMERIC)
    return {
        "source": "RVTools",
        "machines": vms,
        "rules": [
            {"name": name, "apart": is_separating} for name, is_separating in reader.rules.items()
        ],
        "notes": notes,
        **report_columns([vinfo], details),
        "hosts": environment["vhost"],
        "clusters": environment["vcluster"],
        "datastores": environment["vdatastore"],
        "unknown_traits": unknown,
    }


def _mark_vsan(vms: Sequence[dict[str, Any]], datastores: Sequence[dict[str, Any]]) -> bool:
    """Add "vsan" to the ``traits`` of each VM that has a disk on a vSAN datastore.

    Return whether the check was possible, which requires ``datastores`` to list the datastore of at
    least one disk.
    """
    types = {datastore["name"]: datastore["type"].casefold() for datastore in datastores}
    has_known_datastore = False
    for vm in vms:
        used_types = {
            types.get(disk["datastore"]) for disk in vm.get("disks", ()) if disk.get("datastore")
        }
        has_known_datastore = has_known_datastore or bool(used_types - {None})
        if "vsan" in used_types:
            vm["traits"].append("vsan")
    return has_known_datastore


def _vm_count_notes(
    vms: Sequence[dict[str, Any]], hosts: Sequence[dict[str, Any]]
) -> Iterator[str]:
    """Yield a note if vHost and vInfo disagree on the number of running VMs.

    A difference suggests that rows are missing from the export.
    """
    on_hosts = sum(host["vms"] or 0 for host in hosts)
    in_vinfo = sum(vm["power"] == "on" for vm in vms)
    if on_hosts and on_hosts != in_vinfo:
        yield (
            f"The hosts report {pluralize(on_hosts, 'running VM')}, but the vInfo sheet lists "
            f"{in_vinfo:,} as powered on. The import uses the VMs in the vInfo sheet."
        )


def _column_indexes(columns: ColumnIndex, sheet: str) -> ColumnIndexes:
    return {field: columns.find(*headers) for field, headers in HEADERS[sheet].items()}


def _notes(tables: Tables, indexes: ColumnIndexes) -> list[str]:
    """Return notes for the user on values taken from vInfo because other sheets are missing.

    This concerns disk sizes without vDisk and NICs without vNetwork. ``indexes`` holds vInfo's
    column indexes. ``not_checked`` reports what remains unknown without these sheets.
    """
    notes = []
    from_provisioned = indexes["disks_together"] is None and indexes["provisioned"] is not None
    if "vdisk" not in tables and from_provisioned:
        notes.append(PROVISIONED)
    if "vnetwork" not in tables:
        notes.append("NICs are based on the networks listed in the vInfo sheet.")
    notes += (
        f"The VMs have several {sheet.replace('v', '', 1)} lists, and only the first was used."
        for sheet in HEADERS
        if len(tables.get(sheet, ())) > 1
    )
    return notes


class _DetailSheet:
    """The rows of a related RVTools sheet, such as vDisk, grouped by VM.

    Rows are joined by VM ID if both sheets have it, because VM names are not unique.
    """

    def __init__(
        self, sheet: str, tables: Tables, vinfo: ColumnIndex, name_counts: Counter[str]
    ) -> None:
        table = tables[sheet][0]
        self.columns = table.columns
        self.indexes = _column_indexes(self.columns, sheet)
        self.name_counts = name_counts

        possible_keys: list[tuple[str, ...]] = [ID, VCENTER, NAME]
        in_vinfo = {headers: vinfo.find(*headers) for headers in possible_keys}
        in_sheet = {headers: self.columns.find(*headers) for headers in possible_keys}
        self.by_id = in_vinfo[ID] is not None and in_sheet[ID] is not None
        join_on: list[tuple[str, ...]] = [ID if self.by_id else NAME]
        if in_vinfo[VCENTER] is not None and in_sheet[VCENTER] is not None:
            join_on.append(VCENTER)
        self.vinfo_key_columns = [in_vinfo[headers] for headers in join_on]
        key_columns = [in_sheet[headers] for headers in join_on]

        self.rows: dict[tuple[str, ...], list[Row]] = defaultdict(list)
        for row in table.rows:
            key = tuple(text_at(row, index).casefold() for index in key_columns)
            self.rows[key].append(row)
        if self.by_id and VCENTER in join_on and sheet in IDENTITIES:
            columns = [self.indexes[field] for field in IDENTITIES[sheet]]
            self.rows = {key: without_repeats(rows, columns) for key, rows in self.rows.items()}
        self._listed_counts = {key: len(rows) for key, rows in self.rows.items()}
        if sheet == "vdisk":
            self.rows = own_disks(self.rows, self.indexes)

    def borrowed_count(self, row: Row) -> int:
        key = self.key_of(row)
        return self._listed_counts.get(key, 0) - len(self.rows.get(key, ()))

    def rows_of_vm(self, row: Row, name: str) -> Sequence[Row] | None:
        """Return this sheet's rows that belong to the VM called ``name`` in the vInfo ``row``.

        Return None if the rows can only be matched by name and several VMs have this name.
        """
        if not self.by_id and self.name_counts[name.casefold()] > 1:
            return None
        return self.rows.get(self.key_of(row), ())

    def key_of(self, row: Row) -> tuple[str, ...]:
        return tuple(text_at(row, index).casefold() for index in self.vinfo_key_columns)


def _disks_without_vm(disks: _DetailSheet, vinfo: SourceTable) -> Iterator[str]:
    """Yield a note if vDisk has rows that match no VM, which suggests that VMs are missing."""
    vm_keys = {disks.key_of(row) for row in vinfo.rows}
    count = sum(len(rows) for key, rows in disks.rows.items() if any(key) and key not in vm_keys)
    if count:
        yield (
            f"The import skipped {pluralize(count, 'disk that belongs', 'disks that belong')} to "
            "no VM in the vInfo sheet."
        )


def _vlans(tables: Iterable[SourceTable]) -> dict[str, int | None]:
    """Map each port group to its VLAN, or to None for a trunk or conflicting duplicates."""
    vlans: dict[str, int | None] = {}
    for table in tables:
        group = table.columns.find("portgroup", "port")
        vlan = table.columns.find("vlan")
        for row in table.rows:
            name = text_at(row, group).casefold()
            tag = platform_values.single_vlan(text_at(row, vlan))
            is_conflict = name in vlans and vlans[name] != tag
            vlans[name] = None if is_conflict else tag
    return vlans
