"""Fits table columns to their longest words, for both PDF and Word."""

from collections.abc import Iterable, Sequence

MAX_SHARE = 0.3  # of the table's width; longer words, such as file paths, may still break
MAX_SHORT_WORD = 18  # characters, which fit a quarter of the page in small print


def all_words_are_short(columns: Iterable[Sequence[str]]) -> bool:
    """Return whether a row of up to four columns fits the page without a break inside a word."""
    words = (word for column in columns for text in column for word in text.split(" "))
    return all(len(word) <= MAX_SHORT_WORD for word in words)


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
