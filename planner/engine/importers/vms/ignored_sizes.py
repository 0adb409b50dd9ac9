"""Finds the ignored columns of a VM list that may be missing from its totals."""

import math
import re
from collections.abc import Callable

from planner.engine.core.text.amounts import possible_values
from planner.engine.core.text.formatting import and_list
from planner.engine.core.text.units import conversion_factor
from planner.engine.importers.column_headers import plain_header, read_headers, split_words
from planner.engine.importers.columns import Row, amount_at
from planner.engine.importers.import_report import column_name
from planner.engine.importers.vms.column_meanings import SIZE_KEYS, SIZES
from planner.engine.importers.vms.list_layout import ListLayout

PROCESSORS = re.compile(
    r"\bv?(?:cpus?|cores?|procs?|sockets?|sockel|c(?:oe|\u0153)urs?)\b|pro[cz]ess(?:o|eu)r|kerne\b"
)
SIZE = re.compile(
    r"\b(?:v?ram|mem|memory|m[eé]moire|v?disks?|drives?|ssd|hdd|nvme|vhdx?|vmdk|storage|size"
    r"|capacity|space|data|logs?|daten|disques?|stockage|taille|donn[eé]es|[kmgt]i?b)\b"
    r"|speicher|platte|kapazit|gr(?:ö|oe)sse"
)
# Measurements, settings and the figures of other objects do not add to what a VM is allocated.
NOT_ALLOCATED = re.compile(
    r"%|/s\b|\b(?:used?|usage|free|available|consumed|active|demand|(?:un)?committed|unshared"
    r"|ballooned|swapped|overhead|avg|average|peak|load|ready|reads?|writes?|i?ops|throughput"
    r"|latency|speed|[mg] ?hz|min|minimum|limit|shares|weight|buffer|priority|hot|numa|mapped"
    r"|video|block|sector|system files|snapshots?|checkpoints?|host|datastore|center|id|key|type"
    r"|version|model|days|cost|price|frei\w*|libre)\b"
    r"|percent|utili[sz]|reserv|belegt|genutzt|verwendet|auslastung|mem.*max|max.*(?:mem|ram)"
)
PART_OF_DISKS = re.compile(r"\b(?:current|actual|remaining|file ?size|on disk)\b")
COUNT_OR_CLASS = re.compile(r"#|\b(?:count|number|num|no|tier|class|anzahl|nombre)\b")
AMOUNT = re.compile(r"(?:[a-z]:|~)? ?[0-9][0-9.,'\u2019\s;+/x]*(?P<unit>[^\W\d]*)", re.IGNORECASE)
MEMORY = re.compile(r"\b(?:v?ram|mem|memory)\b")
MAX_FILE_OVERHEAD = 1.05  # A full disk's file is a little larger than the disk.
UNIT_FACTORS = [1024.0**power for power in range(-3, 4)]


def ignored_size_warning(layout: ListLayout, disk_gib: Callable[[Row], float], unit: str) -> str:
    """Return a sentence that names such columns, or "" if there are none.

    ``disk_gib`` returns the disk size that is imported from a row, and ``unit`` is its columns'.
    """
    names = [
        f"“{column_name(layout.headers[index].text, index)}”"
        for index in layout.places[""]
        if _looks_like_size(layout, index)
        and not _is_accounted_for(layout, index)
        and not _is_part_of_disks(layout, index, disk_gib, unit)
    ]
    if not names:
        return ""
    if len(names) == 1:
        cause = "column was ignored, although it appears"
    else:
        cause = "columns were ignored, although they appear"
    return (
        f"The totals may be too low because the {and_list(names)} {cause} to contain sizes or "
        "processor counts."
    )


def _looks_like_size(layout: ListLayout, index: int) -> bool:
    header = layout.headers[index]
    words = re.sub("[0-9]+", " ", split_words(header.text)).casefold()
    if NOT_ALLOCATED.search(words):
        return False
    cells = layout.cells(index)
    amounts = [match for cell in cells if "%" not in cell and (match := AMOUNT.match(cell))]
    if 2 * len(amounts) < len(cells) or not any(re.search("[1-9]", match[0]) for match in amounts):
        return False
    sizes = [match for match in amounts if _is_size_unit(match["unit"])]
    if _is_size_unit(header.unit) or 2 * len(sizes) > len(cells) or PROCESSORS.search(words):
        return True
    return bool(SIZE.search(words)) and not COUNT_OR_CLASS.search(words)


def _is_size_unit(text: str) -> bool:
    return len(text) > 1 and conversion_factor(text, "GiB") is not None


def _is_accounted_for(layout: ListLayout, index: int) -> bool:
    """Return whether the user ignored a column, or a column that was read includes its values."""
    if index in layout.assigned:
        return True
    text = layout.headers[index].text
    used_indexes = [place for size_key in SIZE_KEYS for place in layout.places[size_key]]
    used_names = {plain_header(layout.headers[place].text) for place in used_indexes}
    if f"max{plain_header(text)}" in used_names:
        return True
    key = read_headers([text], "Vm")[0].key
    if key in ("vcpus", "sockets", "cores_per_socket") and layout.places["vcpus"]:
        totals = layout.numbers_by_row(index, *layout.places["vcpus"], *layout.places["sockets"])
        return all(math.prod(factors) % part == 0 for part, *factors in totals)
    if key == SIZES and text in layout.note_by_header:  # Its maximum size was read instead.
        return True
    return key in SIZE_KEYS and any(_repeats(layout, index, place) for place in layout.places[key])


def _is_part_of_disks(
    layout: ListLayout, index: int, disk_gib: Callable[[Row], float], unit: str
) -> bool:
    """Return whether a column says how full the disks are, and never exceeds their size."""
    words = split_words(layout.headers[index].text).casefold()
    if not PART_OF_DISKS.search(words) or PROCESSORS.search(words) or MEMORY.search(words):
        return False
    factor = conversion_factor(layout.headers[index].unit or unit, "GiB") or 1
    for row in layout.rows:
        part_gib = factor * min(possible_values(amount_at(row, index)), default=0)
        if part_gib > MAX_FILE_OVERHEAD * disk_gib(row):
            return False
    return True


def _repeats(layout: ListLayout, index: int, used_index: int) -> bool:
    """Return whether two columns hold the same sizes, as MemoryMB and MemoryGB do."""
    pairs = layout.numbers_by_row(index, used_index)
    return bool(pairs) and any(
        all(math.isclose(size * factor, used_size, rel_tol=0.05) for size, used_size in pairs)
        for factor in UNIT_FACTORS
    )
