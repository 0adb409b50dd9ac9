"""Tells a column of used and total space, such as "41.2 GiB / 200 GiB", from one of two disks."""

import re
from collections.abc import Sequence
from typing import NamedTuple

from planner.engine.core.text.amounts import NOTHING, AmountReader
from planner.engine.importers.column_headers import plain_header, split_unit
from planner.engine.importers.vms.list_layout import PLURALS

SEPARATOR = re.compile(r"(/|\b(?:out of|of|von|sur)\b)", re.IGNORECASE)
SAYS_USED = re.compile(r"\b(?:of|von|sur|used|free|belegt|frei|utilis[eé]s?)\b|%", re.IGNORECASE)
PERCENTAGE = re.compile(r"\([0-9.,]+ ?%\)")


class _Pair(NamedTuple):
    cell: str
    larger_text: str
    smaller_gib: float


def find_totals(
    header: str, cells: Sequence[str], reader: AmountReader
) -> tuple[dict[str, str], str]:
    """Return the text of the total for each cell that also has the used space, and any warning.

    Unless the cells say what they are, fractions are the evidence, since disks are created in
    whole GiB. Without evidence, both sizes count.
    """
    candidates = [cell for cell in dict.fromkeys(cells) if SEPARATOR.search(cell)]
    pairs = [pair for cell in candidates if (pair := _read_pair(cell, reader))]
    explicit_totals = {pair.cell: pair.larger_text for pair in pairs if SAYS_USED.search(pair.cell)}
    unclear = [pair for pair in pairs if pair.cell not in explicit_totals]
    # A list of disks also has VMs with one disk, or with three.
    is_mostly_pairs = len(pairs) >= 2 * (len(set(cells)) - len(pairs))
    names_several_disks = plain_header(split_unit(header)[0]).endswith(PLURALS)
    fractions = [pair for pair in unclear if pair.smaller_gib % 1]
    if not unclear or (not fractions and (names_several_disks or not is_mostly_pairs)):
        return explicit_totals, ""

    if fractions and is_mostly_pairs and not names_several_disks:
        example = fractions[0]
        return {pair.cell: pair.larger_text for pair in pairs}, (
            f"Values such as “{example.cell}” in the “{header}” column were read as used and total "
            f"space, so only {example.larger_text} was counted. If they are two disks, separate "
            "them with a semicolon."
        )
    return explicit_totals, (
        f"Values such as “{(fractions or unclear)[0].cell}” in the “{header}” column were added up "
        "as two disks. If they are used and total space, keep only the total."
    )


def _read_pair(cell: str, reader: AmountReader) -> _Pair | None:
    """Return a cell's two sizes, or None if it holds anything else."""
    texts = [text.strip() for text in SEPARATOR.split(PERCENTAGE.sub("", cell))[::2]]
    if len(texts) != 2:
        return None
    first, second = texts
    if first[-1:].isdigit():  # The unit in 0.4 / 2 TiB applies to both.
        first = f"{first} {reader.unit_in(second)}"
    try:
        sizes = [0 if NOTHING.fullmatch(text) else reader.one(text) for text in (first, second)]
    except ValueError:
        return None  # The cell gets its remark when its row is read.
    return _Pair(cell, first if sizes[0] > sizes[1] else second, min(sizes))
