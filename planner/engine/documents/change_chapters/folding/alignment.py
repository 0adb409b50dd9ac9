"""Lines up similar sequences."""

from collections.abc import Callable, Hashable, Mapping, Sequence
from difflib import SequenceMatcher


def align[Owner, Item](
    sequences: Mapping[Owner, Sequence[Item]], key: Callable[[Item], Hashable]
) -> list[dict[Owner, Item]]:
    """Return rows of items with equal keys. Each owner's items stay in their order."""
    rows: list[dict[Owner, Item]] = []
    row_keys: list[Hashable] = []
    for owner, items in sequences.items():
        keys = [key(item) for item in items]
        edits = SequenceMatcher(None, row_keys, keys, autojunk=False).get_opcodes()
        for edit, row_start, row_end, start, end in reversed(edits):
            if edit == "equal":
                for row, item in zip(rows[row_start:row_end], items[start:end], strict=True):
                    row[owner] = item
            else:
                rows[row_end:row_end] = [{owner: item} for item in items[start:end]]
                row_keys[row_end:row_end] = keys[start:end]
    return rows
