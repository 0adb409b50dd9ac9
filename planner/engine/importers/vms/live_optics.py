"""Reads hosts and the measured utilization of hosts and VMs from a Live Optics workbook.

A Live Optics project without hypervisors lists physical servers instead.
"""

from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from planner.engine.core.text.amounts import possible_values
from planner.engine.core.text.formatting import day
from planner.engine.importers.columns import ColumnIndex, Row, SourceTable, int_at, text_at
from planner.engine.importers.dates import read_date

Document = dict[str, Any]
Tables = Mapping[str, Sequence[SourceTable]]

SHEETS = frozenset({"details", "vm performance", "esx hosts", "esx performance", "hypervisors"})
VM_USE = "live_optics_vm_use"
HOSTS = "live_optics_hosts"
HOST_USE = "live_optics_host_use"
DETAILS = "live_optics_details"
PARTS = (VM_USE, HOSTS, HOST_USE, DETAILS)
HOST_HEADERS = ("hostname", "servername", "host")
KIB_PER_GIB = 1024 * 1024
MIB_PER_GIB = 1024
# The headers of each measurement, and the divisor that converts its values to our unit.
FIGURES: dict[str, tuple[tuple[str, ...], float]] = {
    "cpu_percent": (("averagevcpu%", "avgvcpu%", "averagecpu%", "avgcpu%"), 1),
    "memory_gib": (("avgmemorymib", "averagememorymib", "avgmemorymb"), MIB_PER_GIB),
    "iops": (("averageiops", "avgiops"), 1),
    "peak_cpu_percent": (("peakvcpu%", "peakcpu%", "peakcpupercentage"), 1),
    "peak_memory_gib": (("peakmemorymib", "peakmemorymb", "maxmemorymib"), MIB_PER_GIB),
    "peak_iops": (("peakiops", "maxiops"), 1),
    "iops_95": (("95%iops",), 1),
    "cpu_95_percent": (("95%vcpu%", "95%cpu%", "95%vcpu", "95%cpu", "cpu95%"), 1),
    "memory_95_gib": (("95%memorymib", "95%memorymb"), MIB_PER_GIB),
}
# Memory use as a percentage of the VM's memory, for exports without a column in MiB.
SHARES = {
    "memory_percent": ("avgmemory%", "averagememory%"),
    "memory_95_percent": ("95%memory%", "95%memory"),
    "peak_memory_percent": ("peakmemory%", "maxmemory%"),
}
NUMERIC = frozenset(
    {
        *(header for headers, _ in FIGURES.values() for header in headers),
        *(header for headers in SHARES.values() for header in headers),
        *("cpusockets", "cpucores", "cpuclockspeedghz", "guestvmcount", "usedcapacitygib"),
        *("memorykib", "peakmemoryusagekib"),
    }
)


def kind_of(columns: ColumnIndex) -> str:
    """Return the type of the Live Optics sheet that has these columns, or "" if none does."""
    if columns.any("projectid", "projectname") and len(list(filter(None, columns.headers))) <= 2:
        return DETAILS  # a key-value sheet, whose first pair is in the header row
    iops_headers, _ = FIGURES["peak_iops"]
    cpu_headers, _ = FIGURES["peak_cpu_percent"]
    measured = columns.any(*iops_headers, *cpu_headers)
    if columns.any("cpusockets") and columns.any(*HOST_HEADERS):
        return HOSTS if columns.any("guestvmcount", "cputhreads") else ""
    if measured and columns.any("vmname", "guestvmname"):
        return VM_USE
    return HOST_USE if measured and columns.any("host") else ""


def vm_use(tables: Tables) -> dict[tuple[str, str], Document]:
    """Return the VMs' measured utilization, keyed by (vCenter object ID, casefolded VM name)."""
    use_by_vm = {}
    for table in tables.get(VM_USE, ()):
        for row in table.rows:
            use = _use(table.columns, row) | _shares(table.columns, row)
            if use:
                mob_id = text_at(row, table.columns.find("mobid"))
                name = text_at(row, table.columns.find("vmname", "guestvmname"))
                use_by_vm[mob_id, name.casefold()] = use
    return use_by_vm


def _shares(columns: ColumnIndex, row: Row) -> Document:
    shares = {field: _number(row, columns.find(*headers)) for field, headers in SHARES.items()}
    return {field: value for field, value in shares.items() if value is not None}


def period(tables: Tables) -> str:
    """Return the measurement period as far as it is stated, such as ``until 4 June 2026``."""
    details = {}
    for table in tables.get(DETAILS, ()):
        for row in (table.headers, *table.rows):
            if row:
                details[str(row[0]).casefold()] = str(row[1]) if len(row) > 1 else ""
    duration = next((value for key, value in details.items() if "duration" in key), "")
    date = details.get("date", "").partition(" ")[0].partition(".")[0]
    try:
        until = f"until {day(read_date(date))}"
    except ValueError:  # the date is missing or ambiguous
        until = f"until {date}" if date else ""
    return " ".join(filter(None, (duration, until)))


def hosts(tables: Tables) -> Iterator[Document]:
    """Yield each host with its utilization, taken from a separate sheet or the host's own row."""
    use_by_host = {
        text_at(row, table.columns.find("host")).casefold(): _use(table.columns, row)
        for table in tables.get(HOST_USE, ())
        for row in table.rows
    }
    for table in tables.get(HOSTS, ()):
        find = table.columns.find
        for row in table.rows:
            name = text_at(row, find(*HOST_HEADERS))
            memory = _number(row, find("memorykib"))
            ghz = _number(row, find("cpuclockspeedghz"))
            if name:
                yield {
                    "name": name,
                    "cluster": text_at(row, find("cluster")),
                    "vendor": text_at(row, find("manufacturer")),
                    "model": text_at(row, find("model")),
                    "processor": text_at(row, find("cpudescription")),
                    "sockets": int_at(row, find("cpusockets")) or None,
                    "cores": int_at(row, find("cpucores")) or None,
                    "ghz": ghz,
                    "memory_gib": memory and round(memory / KIB_PER_GIB, 1),
                    "vms": int_at(row, find("guestvmcount")),
                    "use": use_by_host.get(name.casefold()) or _use(table.columns, row),
                }


def lists_servers(columns: ColumnIndex) -> bool:
    """Return whether these columns belong to a Live Optics table of physical servers."""
    return columns.has("servername", "cpusockets", "netclockspeedghz", "usedcapacitygib")


def servers(table: SourceTable) -> Iterator[Document]:
    """Yield each physical server as a VM whose disk size is the server's used capacity."""
    find = table.columns.find
    for row_number, row in enumerate(table.rows, table.first):
        memory = _number(row, find("memorykib"))
        peak = _number(row, find("peakmemoryusagekib"))
        used_gib = _number(row, find("usedcapacitygib"))
        use = _use(table.columns, row)
        if peak is not None:
            use["peak_memory_gib"] = round(peak / KIB_PER_GIB, 3)
        if name := text_at(row, find("servername")):
            yield {
                "row": row_number,
                "name": name,
                "cluster": "",
                "vcpus": int_at(row, find("cpucores")) or None,
                "memory_gib": memory and round(memory / KIB_PER_GIB, 1),
                "guest_os": text_at(row, find("os")),
                "together_gib": used_gib,
                "used_gib": used_gib,
                "use": use or None,
                "traits": ["physical"],
            }


def _use(columns: ColumnIndex, row: Row) -> Document:
    use = {
        field: _number(row, columns.find(*headers), divisor)
        for field, (headers, divisor) in FIGURES.items()
    }
    return {field: value for field, value in use.items() if value is not None}


def _number(row: Row, index: int | None, divisor: float = 1) -> float | None:
    """Return a cell's number divided by ``divisor``, or None rather than 0 if the cell is empty.

    The decimal separator is a point.
    """
    values = possible_values(text_at(row, index).removesuffix("%"), ".")
    return round(values[0] / divisor, 3) if values else None
