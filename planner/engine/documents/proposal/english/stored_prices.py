"""Finds the item that a name in an offer file or a price list refers to."""

import re
from functools import lru_cache

from planner.engine.core.text.formatting import format_rounded, gib_to_tb
from planner.engine.core.text.labels import choices
from planner.engine.documents.proposal.english.pieces import NO_QUANTITY, price_name
from planner.engine.documents.proposal.english.words import GIB_IN_A_TIB
from planner.engine.former_wording.price_names import FORMER_WORDING
from planner.engine.offers.schema import Piece

SIZES = re.compile(r"([\d,.]+) (cores|GiB|TiB|TB)")


def is_name_of(text: str, piece: Piece) -> bool:
    """Return whether ``text``, from a price line, names the hardware or license item ``piece``.

    The text may continue after a comma, but all sizes in it must equal those in the item's name.
    The names that older proposals used also match. Those omitted the switch type and the Windows
    Server version, gave storage in another unit, or used the wording in ``FORMER_WORDING``.
    """
    reworded = _with_current_wording(text)
    has_former_wording = reworded != text
    if has_former_wording and _starts_with_name(reworded, price_name(piece)):
        return _details_match(reworded, piece)
    return any(
        _starts_with_name(text, name) and SIZES.findall(text) == SIZES.findall(name)
        for name in _names_of(piece)
    )


@lru_cache(maxsize=256)  # Every custom line is compared with every item.
def _names_of(piece: Piece) -> tuple[str, ...]:
    if piece.lacks:
        return ()
    former_names_by_kind = {
        "switch": [f"Switch {piece.model}".rstrip()],
        "licences": [piece.model],
        "storage": _former_storage_names(piece),
    }
    return tuple(filter(None, (price_name(piece), *former_names_by_kind.get(piece.kind, []))))


def _starts_with_name(text: str, name: str) -> bool:
    """Return whether the text is the name in any letter case, or continues it after a comma."""
    return f"{text},".casefold().startswith(f"{name},".casefold())


def _former_storage_names(piece: Piece) -> list[str]:
    """Return an array's former names, with its size in TiB and in TB.

    Version 1.0.0 chose the unit in which the size is closer to a whole number, so that comes first.
    """
    size_gib = piece.size_gib or 0
    sizes = {"TiB": size_gib / GIB_IN_A_TIB, "TB": gib_to_tb(size_gib)}
    units = sorted(sizes, key=lambda unit: abs(sizes[unit] - round(sizes[unit])))
    names = []
    for noun in ("Storage system", "Storage array"):
        device = f"{noun} {piece.model}".rstrip()
        names += [f"{device}, {format_rounded(sizes[unit])} {unit} usable" for unit in units]
    return names


@lru_cache(maxsize=1024)
def _with_current_wording(text: str) -> str:
    """Replace the former wording wherever it starts a price name or one of the name's details."""
    for former, current in FORMER_WORDING.items():
        text = re.sub(rf"(^|[:,] ){re.escape(former)}", rf"\1{current}", text, flags=re.IGNORECASE)
    return text


def _details_match(text: str, piece: Piece) -> bool:
    """Return whether the details that follow the item's name in an older price name fit ``piece``.

    Older names no longer equal the results of ``price_names``, so the details that it adds to tell
    similar items apart are compared here.
    """
    name = price_name(piece)
    added = text[len(name) :]
    if piece.lacks:
        return not added or added.endswith(NO_QUANTITY)
    types = choices("StorageArray", "type")
    other_types = {f", {label}" for value, label in types.items() if value != piece.type}
    return (
        SIZES.findall(text) == SIZES.findall(name)
        and added not in other_types
        and not added.endswith(NO_QUANTITY)
    )
