"""Widens table columns so that their longest words fit, for both PDF and Word."""

from collections.abc import Sequence

MAX_SHARE = 0.3  # of the table's width; longer words, such as file paths, may still break


def widen(planned: Sequence[float], longest: Sequence[float]) -> list[float]:
    """Return column widths with the same total as ``planned`` that fit the ``longest`` words.

    The extra width comes from the columns that have some to spare.
    """
    width = sum(planned)
    needed = [
        min(word, max(width * MAX_SHARE, have)) for word, have in zip(longest, planned, strict=True)
    ]
    if sum(needed) >= width:
        return [width * need / sum(needed) for need in needed]
    spare = [max(0, have - need) for have, need in zip(planned, needed, strict=True)]
    kept_share = (width - sum(needed)) / sum(spare)
    return [need + extra * kept_share for need, extra in zip(needed, spare, strict=True)]
