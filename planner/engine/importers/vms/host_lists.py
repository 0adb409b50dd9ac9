"""Recognizes the lists of hosts in an upload, whose names, cores and memory resemble VMs."""

import re
from collections.abc import Sequence
from enum import IntEnum

from planner.engine.core.text.computer_names import computer_name
from planner.engine.importers.column_headers import plain_header
from planner.engine.importers.columns import SourceTable, text_at, texts_of
from planner.engine.importers.vms import plain_list
from planner.engine.importers.vms.exports import Export
from planner.engine.importers.vms.list_layout import VIRTUAL, ListLayout, read_vm_headers

# The plain name of a sheet or column of hosts. A sheet such as "Host 1" lists that host's VMs.
HOSTS = re.compile(
    r"(?:physical|hyperv|esxi?|vmware|cluster|owner|vm?)?"
    r"(?:host|node|knoten|hote|noud|(?P<platform>hypervisor|esxi?))s?"
    r"(?:servers?|liste?|inventory|info|details|summary)?"
)
HOST_WORDS = frozenset({"hosts", "nodes", "hypervisors", "hostlist", "hardware"})
WORKLOAD_WORDS = frozenset({"vm", "vms", "guests", "virtual", "p2v", "physical", "physische"})
HARDWARE_HEADER = re.compile(
    r"(?:server|system|hardware|cpu|processor)?(?:model[le]?|manufacturer|hersteller)"
    r"|serial(?:number|no)?|seriennummer|servicetag|(?:idrac|ilo|bmc|ipmi)(?:ip)?(?:address)?"
)
VIRTUAL_HARDWARE = re.compile(
    r"virtual|vmware|microsoft|qemu|kvm|xen|hvm|ahv|\bvm\b", re.IGNORECASE
)


class Evidence(IntEnum):
    NONE = 0
    LIKELY = 1
    STATED = 2


def detect_host_lists(exports: Sequence[Export]) -> None:
    """Give a plain list the role of hosts if another list is more likely to hold the VMs."""
    all_tables = [table for export in exports for table in export.tables[export.reader.MAIN]]
    plain_export = next((export for export in exports if export.is_plain), None)
    if plain_export is None or len(all_tables) < 2:
        return
    titles = {}
    for file in plain_export.files:
        for name, use in file.uses.items():
            titles[use] = [name, file.path.stem] if len(file.recognized) == 1 else [name]
    named_hosts = {table.use: _named_hosts(table) for table in all_tables}

    rated_tables = []
    for table in plain_export.tables[plain_list.MAIN]:
        layout = ListLayout(table)
        if layout.places["vcpus"] or layout.places["memory_gib"]:
            others = [names for use, names in named_hosts.items() if use is not table.use]
            evidence = _evidence(layout, titles[table.use], set().union(*others))
            rated_tables.append((table, evidence))
    weakest = min((evidence for _, evidence in rated_tables), default=Evidence.NONE)
    if len(exports) > 1:  # A tool's export certainly has VMs.
        weakest = Evidence.NONE
    vm_headers = [_header_set(table) for table, evidence in rated_tables if evidence == weakest]
    for table, evidence in rated_tables:
        is_like_vm_list = evidence == Evidence.LIKELY and _header_set(table) in vm_headers
        if evidence > weakest and not is_like_vm_list:
            table.use.detected = "hosts"


def count_listed_hosts(table: SourceTable, vm_hosts: set[str]) -> int:
    """Count the hosts in a table without VM names, or return 0 if it may list something else."""
    hosts = _named_hosts(table) - {""}
    is_stated = HOSTS.fullmatch(plain_header(table.sheet)) or len(hosts & vm_hosts) > len(hosts) / 2
    has_one_row_each = len(hosts) == len(ListLayout(table).rows)
    return len(hosts) if is_stated and has_one_row_each else 0


def _header_set(table: SourceTable) -> set[str]:
    return set(table.columns.index_by_header)


def _evidence(layout: ListLayout, titles: Sequence[str], named_hosts: set[str]) -> Evidence:
    """Weigh a list's columns, the names of its sheet and file, and what other lists call hosts."""
    names = [name for index in layout.places["name"] for name in layout.cells(index)]
    if sum(computer_name(name) in named_hosts for name in names) > len(names) / 2:
        return Evidence.STATED
    matches = [match for title in titles if (match := HOSTS.fullmatch(plain_header(title)))]
    if any(not match["platform"] for match in matches):  # "ESXi" may also hold that platform's VMs.
        return Evidence.STATED
    words = set(re.findall(r"[^\W_]+", " ".join(titles).casefold()))
    if words & WORKLOAD_WORDS or _has_vm_columns(layout):
        return Evidence.NONE
    hardware = _hardware_cells(layout)
    if any(map(VIRTUAL_HARDWARE.search, hardware)):
        return Evidence.NONE
    return Evidence.LIKELY if matches or words & HOST_WORDS or hardware else Evidence.NONE


def _has_vm_columns(layout: ListLayout) -> bool:
    for header in layout.headers:
        if header.key in ("host", "generation", "kind"):
            return True
        if header.key == "vcpus" and VIRTUAL.search(header.text):
            return True
        if header.key == "name" and re.match("vm(?!host)|virtu|guest", plain_header(header.text)):
            return True
    return False


def _hardware_cells(layout: ListLayout) -> list[str]:
    cells = []
    for index, header in enumerate(layout.headers):
        if HARDWARE_HEADER.fullmatch(plain_header(header.text)):
            cells += layout.cells(index)
    return cells


def _named_hosts(table: SourceTable) -> set[str]:
    """Return the hosts on which a table's rows run. A "Host" column may also name the rows."""
    hosts: set[str] = set()
    for index, header in enumerate(read_vm_headers(texts_of(table.headers))):
        if header.key != "name" and HOSTS.fullmatch(plain_header(header.text)):
            hosts.update(text_at(row, index) for row in table.rows)
    return set(map(computer_name, hosts))
