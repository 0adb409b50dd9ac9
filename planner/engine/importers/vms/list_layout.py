"""Decides what each column of a VM list means, from its header and from its cells."""

import re
from bisect import insort
from collections import defaultdict
from collections.abc import Container, Iterable, Sequence
from dataclasses import replace

from planner.engine.core.text.amounts import NOTHING, possible_values
from planner.engine.core.text.computer_names import computer_name
from planner.engine.importers.column_headers import (
    SEVERAL_COLUMNS,
    SUM,
    ColumnHeader,
    plain_header,
    read_headers,
    split_unit,
    split_words,
)
from planner.engine.importers.columns import SourceTable, amount_at, text_at, texts_of
from planner.engine.importers.import_report import column_name
from planner.engine.importers.left_out import reasons_left_out
from planner.engine.importers.vms import proxmox
from planner.engine.importers.vms.column_meanings import (
    DISK_COUNT,
    DISK_NAMES,
    SIZES,
    TOGETHER,
    AssignedColumn,
    ColumnNote,
    assigned_by_index,
)
from planner.engine.importers.vms.list_choices import CHOICES, read_choice

CORES = re.compile(r"(?<!v)(?:core|kerne|c(?:oe|\u0153)ur)", re.IGNORECASE)
PROCESSORS = re.compile(r"cpu|pro[cz]ess", re.IGNORECASE)
VIRTUAL = re.compile(r"\bv ?(?:cpu|core|kern|proc)|virtu|vcpu|^numcpu$", re.IGNORECASE)
PLURALS = ("disks", "drives", "platten", "disques")
FEW_DISKS = 10  # if all values in a "Disks" column are below this, they are disk counts
FEW_BESIDE_SIZES = 30  # the same threshold if another column holds disk sizes
# Export-Csv writes the name of a .NET type for a property that holds objects.
TYPE_NAME = re.compile(r"(?:System|Microsoft|VMware)(?:\.\w+)+(?:[`\[].*)?")
DISK_FILE = re.compile(r".*\.(?:a?vhd[xs]?|vmdk|qcow2|vdi|raw|img|iso)", re.IGNORECASE)
DISK_LABEL = re.compile(
    r"(?:(?:hard ?|v)?disk|festplatte|disque(?: dur)?|(?:cd/)?dvd drive|scsi|sata|ide|virtio)"
    rf" ?[0-9]{{1,2}}(?::[0-9])?|(?:xv|s|v)d[a-z]|[a-z]:\\?|{DISK_FILE.pattern}",
    re.IGNORECASE,
)
MAXIMUM = re.compile(r"\bmax(?:imum)?\b", re.IGNORECASE)
ONE_DISK = re.compile(r"(?:hard|v)?disk|drive|vhdx?|(?:fest)?platte|laufwerk|disqu|lecteur")
ABOUT_A_DISK = re.compile(rf"(?:{ONE_DISK.pattern})(?:name|label|path|type)?|path")
BARE_SIZE = ("size", "grosse", "taille")
PROCESSOR_KEYS = ("vcpus", "sockets", "cores_per_socket")
ABOUT_POWER = re.compile(r"(?:vm|current)?(?:power|pwr)(?:ed)?(?:stat\w*|on|off|onoff)?|onoff")
HOST = re.compile(r"(?:vm|esxi?|hyperv|hv|owner|physical|current|parent)(?:host|node)|esxi?")
HOST_OR_GUEST = re.compile(r"(?:vm)?host(?:name)?|computername|node")
SAYS_PERCENT = re.compile(r"%|percent(?!ile)|utili[sz]ation|auslastung", re.IGNORECASE)


def read_vm_headers(texts: Sequence[str], ignored: Container[int] = ()) -> list[ColumnHeader]:
    """Return the headers of a VM list. Beside a disk's name, "Size" is the size of that disk."""
    usable = ["" if index in ignored else text for index, text in enumerate(texts)]
    headers = read_headers(usable, "Vm")
    if proxmox.is_resource_list(usable):
        headers = [proxmox.corrected_header(header) for header in headers]
    if _is_from_get_vm(texts):  # In other lists, "Version" could be that of anything.
        headers = [
            replace(header, key="configuration_version") if header.text == "Version" else header
            for header in headers
        ]
    has_sizes = any(header.key == SIZES for header in headers)
    if has_sizes or not any(ABOUT_A_DISK.fullmatch(plain_header(text)) for text in texts):
        return headers
    return [replace(header, key=SIZES) if _is_bare_size(header) else header for header in headers]


def _is_from_get_vm(headers: Iterable[str]) -> bool:
    return {"ProcessorCount", "MemoryStartup"}.issubset(headers)


def _is_bare_size(header: ColumnHeader) -> bool:
    return plain_header(split_unit(header.text)[0]) in BARE_SIZE


class ListLayout:
    """The columns of a VM list.

    The headers give each column a first meaning. Several checks then correct it where the cells
    contradict it, and the user's choices override both.

    ``places`` has the column indexes by field key, and those of ignored columns under "".
    ``note_by_header`` holds notes on how columns were interpreted. ``left_out`` has the reason why
    each row of the table is not a VM, or "" if it may be one.

    A VM's vCPUs are its "vcpus" column times its "sockets" column, if there is one. A column of
    cores per socket therefore ends up under "vcpus", and a "sockets" column beside a total is
    ignored. ``has_ambiguous_cores`` is true for a header such as "Cores", which could mean either.
    """

    def __init__(self, table: SourceTable) -> None:
        texts = texts_of(table.headers)
        texts += [""] * (max(map(len, table.rows), default=0) - len(texts))
        self.headers = read_vm_headers(texts)
        self.assigned = assigned_by_index(texts, table.assigned)
        candidates: list[tuple[int, AssignedColumn | ColumnHeader]] = [
            *self.assigned.items(),
            *enumerate(self.headers),
        ]
        name_index = next((index for index, column in candidates if column.key == "name"), None)
        self.left_out = reasons_left_out(table.rows, texts, name_index)
        for index in proxmox.other_resources(texts, table.rows):
            self.left_out[index] = proxmox.IS_OTHER_RESOURCE
        self.rows = [
            row for row, reason in zip(table.rows, self.left_out, strict=True) if not reason
        ]
        self._cells: dict[int, list[str]] = {}
        self.note_by_header: dict[str, ColumnNote] = {}
        self._disk_label_columns = [
            index for index in range(len(texts)) if self._labels_disks(index, name_index)
        ]
        self._ignore_misleading_columns(texts)
        self.places: dict[str, list[int]] = defaultdict(list)
        for index, header in enumerate(self.headers):
            self.places[header.key].append(index)
        self._find_disk_count()
        self._prefer_maximum_size()
        self._find_disk_names()
        self.has_ambiguous_cores = False
        self._find_processors()
        self._find_host()
        self._assign()
        self._find_power_states()
        self._ignore_fractions()

    def meaning(self, index: int) -> str:
        """Return a column's key in ``MEANINGS``, or "" if it is ignored."""
        key = self.headers[index].key
        return "cores_per_socket" if key == "vcpus" and self.places["sockets"] else key

    def cells(self, index: int) -> list[str]:
        """Return the cells of a column that hold a value, without totals and repeated headers."""
        if index not in self._cells:
            cells = (amount_at(row, index) for row in self.rows)
            self._cells[index] = [cell for cell in cells if cell and not NOTHING.fullmatch(cell)]
        return self._cells[index]

    def _set_meaning(self, index: int, key: str) -> None:
        self.places[self.headers[index].key].remove(index)
        insort(self.places[key], index)
        self.headers[index] = replace(self.headers[index], key=key)

    def _assign(self) -> None:
        """Apply the user's choices, which displace the columns that were detected for a field."""
        changes_processors = any(
            choice.key in PROCESSOR_KEYS or self.meaning(index) in PROCESSOR_KEYS
            for index, choice in self.assigned.items()
        )
        if changes_processors:  # A "vcpus" column that holds cores per socket gets that key back.
            for index in list(self.places["vcpus"]):
                self._set_meaning(index, self.meaning(index))
        for index, choice in self.assigned.items():
            if choice.key and choice.key not in SEVERAL_COLUMNS:
                self._ignore(choice.key)
            self._set_meaning(index, choice.key)
            header = self.headers[index]
            self.note_by_header.pop(header.text, None)
            self.headers[index] = replace(header, unit=choice.unit or header.unit)
        if changes_processors:
            self._resolve_assigned_processors()

    def _resolve_assigned_processors(self) -> None:
        """Multiply sockets by cores per socket if the list has both, but no total."""
        cores = self.places["cores_per_socket"]
        self.has_ambiguous_cores = False
        if cores and self.places["sockets"] and not self.places["vcpus"]:
            self._set_meaning(cores[0], "vcpus")
        else:
            self._ignore("sockets", "cores_per_socket")

    def _ignore(self, *keys: str) -> None:
        for index in [index for key in keys for index in self.places[key]]:
            self._set_meaning(index, "")
            self.note_by_header.pop(self.headers[index].text, None)

    def _labels_disks(self, index: int, name_index: int | None) -> bool:
        """Return whether a column such as "Disk" names or numbers the disks that another sizes."""
        header = self.headers[index]
        if not ONE_DISK.fullmatch(plain_header(header.text)):
            return False
        others = (other for other in self.headers if other is not header)
        if not any(other.key in (SIZES, TOGETHER) or _is_bare_size(other) for other in others):
            return False
        cells = self.cells(index)
        if all(re.fullmatch("[0-9]{1,2}", cell) for cell in cells):
            # Disk numbers include a 1, and some VM continues on a row with its name or with none.
            pairs = {(text_at(row, name_index), text_at(row, index)) for row in self.rows}
            owners = [name for name, number in pairs if number]
            has_vm_with_several_rows = "" in owners or len(set(owners)) < len(owners)
            return "1" in cells and has_vm_with_several_rows
        # A size starts with a digit, unlike a label such as "scsi0" or "disk-1".
        return not any(re.search(r"(?<![\w-])[0-9]", cell) for cell in cells)

    def _find_disk_names(self) -> None:
        """Use a column of labels such as "Hard disk 1", or of disk files, whatever its header."""
        if self.places[DISK_NAMES] or len(self.places[SIZES] or self.places[TOGETHER]) != 1:
            return
        for index in self.places[""]:
            cells = self.cells(index)
            is_media = all(cell.casefold().endswith(".iso") for cell in cells)
            has_labels = not is_media and all(map(DISK_LABEL.fullmatch, cells))
            if has_labels or index in self._disk_label_columns:
                self._set_meaning(index, DISK_NAMES)
                return

    @property
    def is_from_get_vm(self) -> bool:
        return _is_from_get_vm(header.text for header in self.headers)

    def _find_host(self) -> None:
        if not self.places["name"]:
            return
        for index in self.places[""]:
            if self._names_hosts(index):
                self._set_meaning(index, "host")
                return

    def _names_hosts(self, index: int) -> bool:
        header = plain_header(self.headers[index].text)
        if HOST.fullmatch(header) or (header == "computername" and self.is_from_get_vm):
            return True
        if not HOST_OR_GUEST.fullmatch(header):
            return False
        cells, vm_names = self.cells(index), set(self.cells(self.places["name"][0]))
        if 0 < len(set(cells)) <= min(len(vm_names), len(cells)) / 2:
            return True
        # "Host name" usually means the guest, even if that has another name than its VM.
        guests = set(map(computer_name, vm_names))
        repeat_count = sum(computer_name(cell) in guests for cell in cells)
        return header == "host" and repeat_count < len(cells) / 2

    def _find_power_states(self) -> None:
        """Use a column of power states with an unknown header, or point it out if in doubt.

        A column such as "Backup" also holds On and Off, and would remove VMs from the totals.
        """
        if self.places["power"] or self.places["running"]:
            return
        doubtful_headers = []
        for index in self.places[""]:
            cells = self.cells(index)
            has_only_states = cells and all(read_choice("power", cell) for cell in cells)
            if index in self.assigned or not has_only_states:
                continue
            header = column_name(self.headers[index].text, index)
            cells_say_power = all("powered" in cell.casefold() for cell in cells)
            if cells_say_power or ABOUT_POWER.fullmatch(plain_header(header)):
                self._set_meaning(index, "power")
                self.note_by_header[header] = ColumnNote(
                    "power", f"The “{header}” column was interpreted as the power state."
                )
                return
            if any(read_choice("power", cell) == "off" for cell in cells):
                doubtful_headers.append(header)
        for header in doubtful_headers:
            self.note_by_header[header] = ColumnNote(
                "power",
                f"All VMs count as running. If the “{header}” column shows which are powered off, "
                "assign it to “Power state”.",
            )

    def _prefer_maximum_size(self) -> None:
        """If disks have both a size and a maximum size, treat the former as their used space."""
        maximum_columns = []
        size_columns = []
        for index in self.places[SIZES]:
            if MAXIMUM.search(split_words(self.headers[index].text)):
                maximum_columns.append(index)
            else:
                size_columns.append(index)
        if not size_columns:
            return
        if len(maximum_columns) != len(size_columns):
            for index in maximum_columns:
                self._set_meaning(index, "")  # a limit for the VM, since not every disk has one
            return
        is_used_space = len(size_columns) == 1 and not self.places["used_gib"]
        for index in size_columns:
            self._set_meaning(index, "used_gib" if is_used_space else "")
            header = self.headers[index].text
            self.note_by_header[header] = ColumnNote(
                "disks", f"Disks were sized by their maximum size instead of “{header}”."
            )

    def _ignore_misleading_columns(self, texts: Sequence[str]) -> None:
        """Ignore columns whose cells contradict their header, and use the next best instead."""
        ignored: set[int] = set()
        while misleading := [index for index in range(len(texts)) if self._is_misleading(index)]:
            ignored.update(misleading)
            headers = zip(self.headers, read_vm_headers(texts, ignored), strict=True)
            self.headers = [replace(old, key=new.key) for old, new in headers]

    def _is_misleading(self, index: int) -> bool:
        key = self.headers[index].key
        if key in ("", "name"):
            return False
        cells = self.cells(index)
        if not cells:
            return False
        if key in CHOICES:  # such as a "Status" column that has no power states
            return all(read_choice(key, cell) is None for cell in set(cells))
        if key.endswith("_percent"):
            return not self._holds_percentages(index, cells)
        if key == SIZES and all(map(DISK_LABEL.fullmatch, cells)):
            return True
        return index in self._disk_label_columns or all(map(TYPE_NAME.fullmatch, cells))

    def _holds_percentages(self, index: int, cells: Sequence[str]) -> bool:
        header = self.headers[index]
        if SAYS_PERCENT.search(header.text) or any("%" in cell for cell in cells):
            return True
        if header.unit or "usage" in header.text.casefold():  # usage may be in MHz or GB
            return False
        if "memory" in header.key and "max" in header.text.casefold():  # a Dynamic Memory limit
            return False
        return max(self._numbers(index), default=0) <= 100

    def _numbers(self, index: int) -> list[float]:
        """Return the numbers without a unit in a column."""
        return [min(values) for cell in self.cells(index) if (values := possible_values(cell))]

    def _find_disk_count(self) -> None:
        """Reinterpret a column such as "Disks" as the number of disks rather than their size.

        This applies if the header has no unit and the column holds only small integers.
        """
        sizes = self.places[SIZES]
        is_only_size_column = len(sizes) + len(self.places[TOGETHER]) == 1
        for index in list(sizes):
            header = self.headers[index]
            if header.unit or self.places[DISK_COUNT] or header.text[-1:].isdigit():  # "Disk 2"
                continue
            is_plural = plain_header(header.text).endswith(PLURALS)
            limit = FEW_BESIDE_SIZES if is_plural and not is_only_size_column else FEW_DISKS
            cells = self.cells(index)
            are_integers = all(re.fullmatch("[0-9]{1,2}", cell) for cell in cells)
            if cells and are_integers and max(map(int, cells)) < limit:
                self._set_meaning(index, DISK_COUNT)
                self.note_by_header[header.text] = ColumnNote(
                    "disks", f"The “{header.text}” column was interpreted as the number of disks."
                )

    def _find_processors(self) -> None:
        """Choose the "vcpus" column, and keep a "sockets" column only if it multiplies that one."""
        cpu_index = self._first_column("vcpus")
        sockets_index = self._first_column("sockets")
        cores_index = self._first_column("cores_per_socket")
        if cpu_index is None:
            if sockets_index is not None and cores_index is not None:
                self._set_meaning(cores_index, "vcpus")
            else:
                self._ignore_indexes(sockets_index, cores_index)
        elif cores_index is None:
            header = self.headers[cpu_index].text
            self.has_ambiguous_cores = bool(CORES.search(header)) and not SUM.search(header)
            if sockets_index is None:
                self._prefer_cores(cpu_index)
            elif not self.has_ambiguous_cores:
                self._ignore_indexes(sockets_index)
        elif sockets_index is None and self._counts_processors(cpu_index, cores_index):
            self._set_meaning(cpu_index, "sockets")
            self._set_meaning(cores_index, "vcpus")
        else:  # The list has the total, so there is nothing to multiply.
            self._ignore_indexes(sockets_index, cores_index)

    def _ignore_indexes(self, *indexes: int | None) -> None:
        for index in indexes:
            if index is not None:
                self._set_meaning(index, "")

    def _first_column(self, key: str) -> int | None:
        return self.places[key][0] if self.places[key] else None

    def _counts_processors(self, cpu_index: int, cores_index: int) -> bool:
        """Return whether a "CPUs" column beside a cores-per-processor column counts processors.

        VMware lists have the total in a "CPUs" column, next to the cores per socket.
        """
        header = self.headers[cpu_index].text
        cores_header = self.headers[cores_index].text
        if VIRTUAL.search(cores_header):  # Nutanix AHV has vCPUs with several cores each
            return True
        if VIRTUAL.search(header) or CORES.search(header) or SUM.search(header):
            return False
        if PROCESSORS.search(cores_header):
            return True
        if all(total % cores == 0 for total, cores in self.numbers_by_row(cpu_index, cores_index)):
            self.note_by_header[header] = ColumnNote(
                "vcpus",
                f"The “{header}” column was interpreted as each VM's total vCPUs. If it contains "
                "the number of processors, rename it to “Sockets”.",
            )
            return False
        self.note_by_header[header] = ColumnNote(
            "vcpus",
            f"The “{header}” column was interpreted as the number of processors and multiplied by "
            f"“{cores_header}”. If it contains each VM's total, rename it to “vCPUs”.",
        )
        return True

    def _prefer_cores(self, cpu_index: int) -> None:
        """Use a "Cores" column rather than a "CPUs" column, which then counts processors."""
        header = self.headers[cpu_index].text
        if VIRTUAL.search(header) or CORES.search(header):
            return
        for index in list(self.places[""]):
            other = self.headers[index].text
            if not CORES.search(other) or read_headers([other], "Vm")[0].key != "vcpus":
                continue
            pairs = self.numbers_by_row(cpu_index, index)
            if pairs and all(cpus <= cores for cpus, cores in pairs):
                self._set_meaning(cpu_index, "")
                self._set_meaning(index, "vcpus")
                self.note_by_header[other] = ColumnNote(
                    "vcpus",
                    f"The “{other}” column was interpreted as the total for all processors. If it "
                    "contains the cores of one processor, rename it to “Cores per processor”.",
                )
            elif pairs:
                self.note_by_header[other] = ColumnNote(
                    "vcpus",
                    f"The “{header}” column was interpreted as each VM's total vCPUs, and "
                    f"“{other}” was ignored. To multiply them, rename the latter to “Cores per "
                    "processor”.",
                )
            return

    def numbers_by_row(self, *indexes: int) -> list[tuple[float, ...]]:
        """Return the numbers in these columns for each row in which all of them are above 0."""
        rows = (
            tuple(min(possible_values(amount_at(row, index)), default=0) for index in indexes)
            for row in self.rows
        )
        return [numbers for numbers in rows if all(numbers)]

    def _ignore_fractions(self) -> None:
        """Ignore utilization columns in which 0.6 could mean either 60% or 0.6%."""
        largest = {
            index: max(self._numbers(index), default=0)
            for index, header in enumerate(self.headers)
            if header.key.endswith("_percent")
        }
        for index, number in largest.items():
            if not 0 < number <= 1:
                continue
            header = self.headers[index].text
            if max(largest.values()) > 1:
                self.note_by_header[header] = ColumnNote(
                    "utilization",
                    f"The “{header}” column was interpreted like the other utilization columns, "
                    f"so {number:g} means {number:g}%. If it means {number * 100:g}%, add a "
                    "percent sign to each value.",
                )
                continue
            self._set_meaning(index, "")
            self.note_by_header[header] = ColumnNote(
                "utilization",
                f"The “{header}” column was not used because {number:g} could mean "
                f"{number * 100:g}% or {number:g}%. Write each value with a percent sign, or "
                "format the cells as percentages, and import the file again.",
            )
