"""Finds what an RVTools export lists twice: after merging two exports, or during a backup."""

import re
from collections.abc import Mapping, Sequence

from planner.engine.importers.columns import Row, text_at
from planner.engine.importers.vms.rvtools_vms import ColumnIndexes

Key = tuple[str, ...]  # a VM's ID or name, and then any vCenter
SNAPSHOT_SUFFIX = re.compile(r"-\d{6}(?=\.vmdk$)")


def without_repeats(rows: Sequence[Row], columns: Sequence[int | None]) -> list[Row]:
    """Return the first of a VM's rows for each value of the columns that identify them."""
    distinct: dict[Key | int, Row] = {}
    for position, row in enumerate(rows):
        values = tuple(text_at(row, column) for column in columns)
        distinct.setdefault(values if values[0] else position, row)
    return list(distinct.values())


def own_disks(disks: Mapping[Key, list[Row]], indexes: ColumnIndexes) -> dict[Key, list[Row]]:
    """Leave out the disks that backup software has attached to its proxy without their changes."""

    def file_of(key: Key, row: Row) -> Key:
        return (*key[1:], SNAPSHOT_SUFFIX.sub("", text_at(row, indexes["path"])))

    def is_nonpersistent(row: Row) -> bool:
        return "nonpersistent" in text_at(row, indexes["mode"]).casefold()

    owned_files = set()
    for key, rows in disks.items():
        for row in rows:
            if text_at(row, indexes["path"]) and not is_nonpersistent(row):
                owned_files.add(file_of(key, row))
    return {
        key: [
            row for row in rows if not (is_nonpersistent(row) and file_of(key, row) in owned_files)
        ]
        for key, rows in disks.items()
    }
