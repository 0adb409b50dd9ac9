"""Reads the disks of a VM from its row or rows in a VM list.

A list has either one row for all of a VM's disks, or a row for each. Its ``SIZES`` columns hold
single disks. Its ``TOGETHER`` column normally holds their total, but can hold a single disk in a
list with a row for each. ``columns.places[key]`` is empty if the list has no column for a key.
"""

import re
from collections import Counter
from collections.abc import Sequence
from pathlib import PureWindowsPath
from typing import Any

from planner.engine.core.text.amounts import NOTHING, UNKNOWN
from planner.engine.importers.column_headers import SUM, split_words
from planner.engine.importers.columns import Row, amount_at, text_at
from planner.engine.importers.vms import platform_values
from planner.engine.importers.vms.column_meanings import (
    DISK_COUNT,
    DISK_NAMES,
    SIZES,
    TOGETHER,
    ColumnNote,
)
from planner.engine.importers.vms.list_columns import AmountColumn, ListColumns
from planner.engine.importers.vms.list_layout import DISK_FILE

OPTICAL = re.compile(
    r"^(?:cd|dvd|cd/dvd|floppy)(?:[- ]?(?:rom|drive))?[ 0-9]*$|\.iso\b|\bcd-?rom\b", re.IGNORECASE
)
EMPTY = re.compile(rf"(?:{NOTHING.pattern}|empty|no media|leer|vide)", re.IGNORECASE)
DRIVE = re.compile(r"(?:[^;|\n,]|,(?=[0-9]|media=))+")  # one of several in a cell
ONLY_NUMBERS = re.compile(r"[0-9.,; ]+")
TOTAL_HEADER = re.compile(rf"{SUM.pattern}|provisioned space", re.IGNORECASE)


def read_disks(columns: ListColumns, rows: Sequence[Row], remarks: list[str]) -> dict[str, Any]:
    """Return a VM's "disks", or "together_gib" if only their total size is known.

    Messages for the user are appended to ``remarks``.
    """
    first_row = rows[0]
    if len(rows) == 1 and not _names_one_disk(columns, first_row):
        return _disks_in_one_row(columns, first_row, remarks)
    if len(rows) > 1 and is_empty_drive(columns, first_row):
        remarks.append("The drive in the VM's first row was skipped because it has no virtual disk")
        rows = rows[1:]

    key = SIZES if columns.places[SIZES] else TOGETHER
    sizes_by_row = [_sizes(columns, key, row, remarks) for row in rows]
    repeats_one_size = all(sizes == sizes_by_row[0] for sizes in sizes_by_row if sizes)
    if key == TOGETHER and has_vm_totals(columns) and repeats_one_size:
        return {"together_gib": _sum(sizes_by_row[0]) or None}

    disks = []
    for row, sizes in zip(rows, sizes_by_row, strict=True):
        disks += _disks(columns, row, sizes, _names(columns, row))
    if key == SIZES:
        total = _sum(_sizes(columns, TOGETHER, first_row, remarks))
        disk_count = columns.count(first_row, DISK_COUNT, remarks)
        if _uses_total(columns, [disk["size_gib"] for disk in disks], total, disk_count, remarks):
            return {"together_gib": total}
    return {"disks": with_unique_names(disks)}


def used_gib(columns: ListColumns, rows: Sequence[Row], remarks: list[str]) -> float | None:
    """Return the space that a VM uses. A figure that its rows only repeat is counted once."""
    used_sizes = [columns.total(row, "used_gib", remarks) for row in rows]
    if len(rows) == 1:
        return used_sizes[0]
    if len(set(used_sizes)) == 1:
        # Equally large disks that are all full have the same figure too, but it adds up.
        are_full_disks = used_sizes == [columns.total(row, SIZES, []) for row in rows]
        if not are_full_disks:
            return used_sizes[0]
    return _sum(used_sizes) or None


def has_vm_totals(columns: ListColumns) -> bool:
    """Return whether a header says that its column adds up a VM's disks, unlike "Capacity"."""
    headers = (split_words(columns.headers[index].text) for index in columns.places[TOGETHER])
    return any(map(TOTAL_HEADER.search, headers))


def is_empty_drive(columns: ListColumns, row: Row) -> bool:
    """Return whether the only drive in a row is empty or optical."""
    sizes = [text_at(row, index) for index in columns.places[SIZES] or columns.places[TOGETHER]]
    is_empty = any(sizes) and all(map(_has_no_disk, filter(None, sizes)))
    return is_empty or bool(OPTICAL.search(columns.text(row, DISK_NAMES)))


def _has_no_disk(drive: str) -> bool:
    """Return whether a text such as "ide2: none" means no disk, rather than an unknown size."""
    label, _, size = (text.strip(" ()") for text in drive.replace("=", ":").rpartition(":"))
    if OPTICAL.search(drive) or OPTICAL.search(label) or OPTICAL.search(size):
        return True
    if not size:
        return bool(label)
    return bool(EMPTY.fullmatch(size)) and not UNKNOWN.fullmatch(size)


def _without_empty_drives(cell: str, remarks: list[str]) -> str:
    if ONLY_NUMBERS.fullmatch(cell) or NOTHING.fullmatch(cell):
        return cell
    drives = [drive.strip() for drive in DRIVE.findall(cell)]
    empty = [*filter(_has_no_disk, drives)]
    remarks += (f"“{drive}” was skipped because it is not a virtual disk" for drive in empty)
    if not empty:
        return cell
    return "; ".join(drive for drive in drives if drive and drive not in empty)


def _names_one_disk(columns: ListColumns, row: Row) -> bool:
    """Return whether a column such as "Capacity" has the size of the one disk that a row names."""
    has_other_sizes = columns.places[SIZES] or columns.places[DISK_COUNT]
    return not has_other_sizes and len(_names(columns, row)) == 1


def _disks_in_one_row(columns: ListColumns, row: Row, remarks: list[str]) -> dict[str, Any]:
    disk_count = columns.count(row, DISK_COUNT, remarks)
    names = _names(columns, row)
    sizes = _sizes(columns, SIZES, row, remarks)
    totals = _sizes(columns, TOGETHER, row, remarks)
    if _uses_total(columns, sizes, _sum(totals), disk_count, remarks) or not sizes:
        sizes = totals
        if disk_count == 1 and totals and not names:
            names = ["Hard disk 1"]
        if not disk_count:  # Assume that a total covers more than one disk.
            disk_count = 2 * len(totals)
    has_only_total = len(sizes) == 1 and disk_count > 1
    if has_only_total:
        _note_unused(columns, row, disks=0)
        return {"together_gib": sizes[0]}
    if not sizes:
        sizes = [None] * disk_count
    elif disk_count and len(sizes) != disk_count and columns.places[DISK_COUNT]:
        remarks.append(f"The number of disks is {disk_count}, but the row has {len(sizes)} sizes")
    return {"disks": with_unique_names(_disks(columns, row, sizes, names))}


def _uses_total(
    columns: ListColumns,
    sizes: Sequence[float | None],
    total: float,
    disk_count: int,
    remarks: list[str],
) -> bool:
    """Return whether a VM has more disks than are listed, and remark on a total that differs."""
    listed_gib = _sum(sizes)
    uses_total = bool(total) and (not listed_gib or len(sizes) < disk_count)
    tolerance_gib = max(len(sizes), total / 100)  # Each disk may have been rounded by 1 GiB.
    if listed_gib and total and abs(total - listed_gib) > tolerance_gib:
        remarks.append(
            f"The listed disks add up to {listed_gib:g} GiB, but “{columns.header(TOGETHER)}” is "
            f"{total:g} GiB. The {'total was' if uses_total else 'listed disks were'} used"
        )
    return uses_total


def _disks(
    columns: ListColumns, row: Row, sizes: Sequence[float | None], names: Sequence[str]
) -> list[dict[str, Any]]:
    volumes = columns.texts(row, "disks.volume")
    disk_count = max(len(sizes), len(names))
    paths = columns.texts(row, DISK_NAMES)
    _note_unused(columns, row, disk_count)
    return [
        {
            "name": text_at(names, index),
            "size_gib": sizes[index] if index < len(sizes) else None,
            "volume": text_at(volumes, index if len(volumes) > 1 else 0),
            "file": text_at(paths, index),
        }
        for index in range(disk_count)
    ]


def _note_unused(columns: ListColumns, row: Row, disks: int) -> None:
    """Add a note if a row has more disk names or volumes than the number of ``disks`` read."""
    for key in (DISK_NAMES, "disks.volume"):
        if any(columns.texts(row, key)[disks:]):
            columns.note_by_header[columns.header(key)] = ColumnNote(
                "disks",
                f"The “{columns.header(key)}” column was used only for disks that have their own "
                "size in the list.",
            )


def _names(columns: ListColumns, row: Row) -> list[str]:
    """Return the names of a row's disks, without the folders of their files."""
    names = columns.texts(row, DISK_NAMES)
    return [PureWindowsPath(name).name if DISK_FILE.fullmatch(name) else name for name in names]


def with_unique_names(disks: list[dict[str, Any]]) -> list[dict[str, Any]]:
    """Add a number to the name of each disk that repeats an earlier name."""
    if not any(disk["name"] for disk in disks):
        return disks
    seen = Counter[str]()
    for position, disk in enumerate(disks, 1):
        name = disk["name"] or f"Disk {position}"
        seen[name.casefold()] += 1
        if (number := seen[name.casefold()]) > 1:
            disk["name"] = f"{name} ({number})"
    return disks


def _sum(sizes: Sequence[float | None]) -> float:
    return sum(size or 0 for size in sizes)


def _sizes(columns: ListColumns, key: str, row: Row, remarks: list[str]) -> list[float | None]:
    """Return the sizes in a row's cells for a field, with None for an unknown size."""
    sizes = []
    for column in columns.amounts[key]:
        cell = amount_at(row, column.index)
        if columns.places[DISK_NAMES]:
            texts = cell.split(";")  # Empty drives stay, so that the sizes line up with the names.
        else:
            texts = [_without_empty_drives(cell, remarks)]
        for text in texts:
            sizes += _parse_sizes(columns, column, text, remarks)
    return sizes


def _parse_sizes(
    columns: ListColumns, column: AmountColumn, text: str, remarks: list[str]
) -> list[float | None]:
    values = columns.values(column, text, remarks)
    if column.is_rounded(text):
        name = column.header.text
        return [platform_values.disk_gib(round(gib * 1024), name, remarks) for gib in values]
    if not text:
        return []
    if columns.places[DISK_NAMES] or columns.places["disks.volume"]:
        # A missing size keeps its position, so that the others match their names and volumes.
        return [gib or None for gib in values] if values else [None]
    is_unreadable = not values and not NOTHING.fullmatch(text)
    return [None] if is_unreadable else [gib for gib in values if gib]
