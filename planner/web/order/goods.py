"""Sums up an order list for a heading."""

from collections import Counter
from collections.abc import Iterable

from planner.engine.core.text.formatting import and_list, pluralize
from planner.engine.offers.materials import OWNED, Material

DEVICES = {  # by ``Piece.kind`` or ``Material.supplies``
    "server": ("server", "servers"),
    "storage": ("array", "arrays"),
    "switch": ("switch", "switches"),
    "backup_server": ("backup server", "backup servers"),
    "recovery_host": ("recovery host", "recovery hosts"),
}


def describe_goods(lines: Iterable[Material]) -> str:
    """Name the devices to buy, or else count the lines. Return "" if there is nothing to buy."""
    bought = [line for line in lines if line.group != OWNED]
    counts: Counter[str] = Counter()
    for line in bought:
        if kind := line.piece.kind if line.piece else line.supplies:
            counts["backup_server" if kind == "backup_copy" else kind] += line.quantity or 0
    devices = [pluralize(counts[kind], *nouns) for kind, nouns in DEVICES.items() if counts[kind]]
    if devices:
        return and_list(devices)
    return pluralize(len(bought), "item") if bought else ""
