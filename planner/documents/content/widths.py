"""Widens table columns so that their longest words fit, for both PDF and Word."""

from collections.abc import Sequence

MAX_SHARE = 0.3  # of the table's width; longer words, such as file paths, may still break


def widen(planned: Sequence[float], longest: Sequence[float]) -> list[float]:
    """Return column widths with the same total as ``planned`` that fit the ``longest`` words.

    The extra width comes from the columns that have some to spare, in proportion to their surplus.
    """
    table_width = sum(planned)
    minimums = []
    surpluses = []
    for planned_width, word_width in zip(planned, longest, strict=True):
        limit = max(table_width * MAX_SHARE, planned_width)
        minimum = min(word_width, limit)
        minimums.append(minimum)
        surpluses.append(max(0, planned_width - minimum))
    if sum(minimums) >= table_width:  # not all words fit, so every column shrinks alike
        return [table_width * minimum / sum(minimums) for minimum in minimums]
    kept_share = (table_width - sum(minimums)) / sum(surpluses)
    return [
        minimum + surplus * kept_share for minimum, surplus in zip(minimums, surpluses, strict=True)
    ]
