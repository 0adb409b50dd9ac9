"""Parses amounts as people, spreadsheets and exports write them, with or without units.

A cell may contain several amounts. A single separator before exactly three digits is ambiguous:
``1,500`` can mean 1500 or 1.5. The other values in the column decide (see ``decimal_separator``).
If they don't, ``AmbiguousError`` is raised.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, replace
from itertools import chain

from planner.core.units import conversion_factor, vendor_factor

LARGEST = 2.0**53
SMALLER = {"GiB": ("MiB", "bytes"), "Gbit/s": ("Mbit/s", "bit/s")}  # common in exports
NO_AMOUNT = "must be a number that is 0 or greater, such as 1024 or 1.5"
NOT_WHOLE = "must be a whole number, such as 12"

# Spaces used only between thousands; a plain space may also separate two values.
NARROW = "\u00a0\u2007\u2009\u202f"
APOSTROPHES = "'\u2019\u02bc`\u00b4"
_GROUPS = re.compile(rf"([1-9][0-9]{{0,2}}(?:[ _{NARROW}{APOSTROPHES}][0-9]{{3}})+)([.,][0-9]+)?")
_LAKHS = re.compile(r"([1-9][0-9]?(?:,[0-9]{2})+,[0-9]{3})(\.[0-9]+)?")  # 12,34,567 in India
_THOUSANDS = re.compile(
    r"([1-9][0-9]{0,2}(?P<sign>[.,])[0-9]{3}(?:(?P=sign)[0-9]{3})*)((?!(?P=sign))[.,][0-9]+)?"
)
_DECIMAL = re.compile(r"([0-9]{0,18})(?:[.,]([0-9]{1,40}))?(e[+-]?[0-9]{1,2})?", re.IGNORECASE)
_MISTAKABLE = re.compile(r"[1-9][0-9]{0,2}[.,][0-9]{3}")

_FIGURES = rf"[0-9.,](?:[0-9.,_{NARROW}{APOSTROPHES} ]*[0-9])?(?:[eE][+-]?[0-9]{{1,2}})?"
_UNIT = r"[^\W\d_]+(?:\s?/\s?[^\W\d_]+)?|%"
_AMOUNT = re.compile(rf"({_FIGURES})\s*({_UNIT})?(?:(?:[\s(\[]|[,.](?!\w))[^0-9]*)?")
_TIMES = r"\s*[x\u00d7*]\s*"
_REPEATED = re.compile(  # 2 x 100 GB, 100 GB x 2
    rf"([1-9][0-9]?){_TIMES}([0-9].*)|([0-9].*?){_TIMES}([1-9][0-9]?)", re.IGNORECASE
)
_LABEL = re.compile(  # labels such as C: 60, D 100, Disk 2: 80, Data 200; never a unit
    r"(?<![^\W_])\(?(?:[A-Z]\s?[:=]\\?|[C-FHIJLNQRSUVWYZ](?=\s[0-9])"
    r"|(?<![0-9]\s)(?![KMGTP]i?[BO]?\b)[^\W\d_]{2,}(?:\s[^\W\d_]{2,})*"
    r"(?:(?:\s?[0-9]{1,2})?\s?[:=]|\s?[0-9](?=\s[0-9]{2})|(?=\s[0-9])))\)?\s*=?\s*(?=[0-9])",
    re.IGNORECASE,
)
_BETWEEN = re.compile(  # a comma too, unless it is between two digits
    r"\s*(?:(?:[;|&\r\n\t]|(?<![0-9]e)\+)+|/(?!\s?s\b)|,(?![0-9])|(?<![0-9]),"
    r"|\b(?:and|und|et|plus)\b)\s*"
    r"|(?:(?<=[^\W\d_])(?<![0-9]x)(?<!\Wx)|(?<=[)\]])) +(?=[0-9])"
    r"|(?<=[0-9]) +(?=[1-9][0-9]?\s?[x\u00d7*]\s?[0-9])",
    re.IGNORECASE,
)

_WITH_SIGN = re.compile(r"(?<![0-9.,])[0-9]+[.,](?:[0-9.,]*[0-9])")

_FULL_WIDTH = {0xFEE0 + code: code for code in range(0x21, 0x7F)}  # East Asian keyboards
TWO_VALUES = re.compile(r"[1-9][0-9]+(?:,[1-9][0-9]+)+")

Values = tuple[float, ...]
Readings = dict[Values, str]  # each interpretation with its unambiguous spelling


class AmbiguousError(ValueError):
    """An amount such as ``1,500`` can be read in more than one way.

    ``spellings`` holds an unambiguous text for each interpretation. If only one interpretation is
    within the usual range, ``likely`` holds its values.
    """

    def __init__(self, texts: Iterable[str], likely: Values | None = None) -> None:
        self.spellings, self.likely = tuple(texts), likely
        super().__init__(
            f"could mean {' or '.join(self.spellings)}. Enter the value that you intended"
        )


def unambiguous_text(value: float) -> str:
    """Format a number so that it can be read in only one way: ``2125``, ``1.5``, ``2.1250``."""
    text = str(int(value)) if value == int(value) else format(value, ".12f").rstrip("0")
    return f"{text}0" if _MISTAKABLE.fullmatch(text) else text


@dataclass(frozen=True, slots=True)
class AmountReader:
    """A parser for the amounts in one form field or one spreadsheet column.

    ``unit`` is the unit of the result, as in the plan format ("" for a count). ``said`` is the unit
    given in the column header, which applies to numbers that have none. ``decimal`` is the decimal
    separator, if known. ``integer`` forbids decimals and ``maximum`` is the upper limit, which
    together resolve many ambiguous amounts such as ``1,500``. The ``usual`` range only indicates
    which interpretation is likely. With ``vendor_units``, GB and TB are decimal, as on a data
    sheet, and ``rounds_down`` makes their result a whole number. ``words`` is a pattern for what
    may accompany the number, as in "4 nodes".

    The methods raise ``ValueError`` with a message that is meant to follow the field's name, such
    as "must be a number …".
    """

    unit: str = ""
    said: str = ""
    decimal: str = ""
    integer: bool = False
    maximum: float = LARGEST
    usual: tuple[float, float] = (0, LARGEST)
    vendor_units: bool = False
    rounds_down: bool = True
    words: str = ""

    def fit_to_column(
        self, texts: Iterable[str], said: str = "", *, several: bool = False
    ) -> AmountReader:
        """Return a copy of this reader with the decimal separator and unit of a column.

        The separator is inferred from the cells in ``texts``, and ``several`` means that a cell may
        hold more than one amount. ``said`` is the unit in the column header. If there is none and
        the amounts would be implausibly large, they are assumed to be in a smaller unit.
        """
        cells = [text.translate(_FULL_WIDTH) for text in texts if text.strip()]
        decimal = self.decimal or decimal_separator(cells, several=several)
        reader = replace(self, said=said or self.said, decimal=decimal)
        if self.unit not in SMALLER or reader.said:
            return reader
        parts = chain.from_iterable(map(_parts, cells)) if several else map(str.strip, cells)
        amounts = [match for match in map(_AMOUNT.fullmatch, parts) if match and not match[2]]
        single = [amount for amount in amounts if not (several and TWO_VALUES.fullmatch(amount[1]))]
        readings = [possible_values(amount[1], decimal) for amount in single or amounts]
        sizes = [reading[0] for reading in readings if reading and reading[0]]
        if sizes:
            for unit in (self.unit, *SMALLER[self.unit]):
                factor = conversion_factor(unit, self.unit) or 1
                smallest, largest = min(sizes) * factor, max(sizes) * factor
                if (
                    min(1, self.usual[0]) <= smallest <= self.usual[1] / 4
                    and largest <= self.usual[1]
                ):
                    return replace(reader, said=unit)
        return reader

    def unit_in(self, text: str) -> str:
        """Return the unit written in ``text``, falling back to the unit of the column."""
        match = self._match(text)
        return (match and match[2]) or self.said or self.unit

    def one(self, text: str) -> float:
        """Parse a single amount, such as ``8``, ``8 GB`` or ``8,192 MiB``."""
        amount = self._resolve_readings([self._readings(text, several=False)])[0]
        return (
            int(amount) if self.rounds_down and self._vendor_factor(self.unit_in(text)) else amount
        )

    def several(self, text: str) -> Values:
        """Parse a cell that may hold several amounts. ``2 x 100`` gives two amounts of 100.

        Any separator is accepted. If only some of the amounts have a unit, the column header must
        give the unit of the others.
        """
        readings: list[Readings] = []
        factors = set()
        for amount in _parts(text.translate(_FULL_WIDTH)):
            readings.append(self._readings(amount, several=True))
            unit_match = re.search(rf"[0-9]\s*({_UNIT})", amount)
            factors.add(conversion_factor(unit_match[1], self.unit) if unit_match else None)
        if None in factors and not self.said and factors - {None, 1}:
            raise ValueError("includes a unit for only some values. Add a unit to each value")
        return self._resolve_readings(readings)

    def _match(self, text: str) -> re.Match[str] | None:
        text = text.translate(_FULL_WIDTH).strip()
        if self.words:  # Only at the ends, so that "2 nodes 100" does not become 2 100.
            words = rf"(?<![a-z])(?:{self.words})(?![a-z])"
            text = re.sub(rf"^{words}|{words}(?=\D{{0,40}}$)", "", text, flags=re.IGNORECASE)
        return _AMOUNT.fullmatch(text.strip())

    def _vendor_factor(self, unit: str) -> float | None:
        return vendor_factor(unit, self.unit) if self.vendor_units else None

    def _resolve_readings(self, parts: Sequence[Readings]) -> Values:
        """Return a cell's values, given the possible interpretations of each amount in it.

        Raise ``AmbiguousError`` if an amount has more than one interpretation.
        """
        max_readings = max(map(len, parts), default=1)
        if max_readings == 1:
            return _flatten(next(iter(readings)) for readings in parts)
        texts = [list(readings.values()) for readings in parts]
        alternatives = [
            "; ".join(spellings[min(index, len(spellings) - 1)] for spellings in texts)
            for index in range(max_readings)
        ]
        usual = [[values for values in readings if self._is_usual(values)] for readings in parts]
        sure = all(len(candidates) == 1 for candidates in usual)
        raise AmbiguousError(
            alternatives, _flatten(candidates[0] for candidates in usual) if sure else None
        )

    def _readings(self, text: str, *, several: bool) -> Readings:
        """Map each possible interpretation of an amount to an unambiguous way of writing it.

        An interpretation is a tuple of numbers in the reader's unit. With ``several``, text such as
        ``60,80`` may also be read as two numbers.
        """
        match, no_amount = self._match(text), NOT_WHOLE if self.integer else NO_AMOUNT
        if match is None:
            raise ValueError(no_amount)
        unit = match[2] or self.said or self.unit
        factor = self._vendor_factor(unit) or conversion_factor(unit, self.unit)
        if factor is None:
            raise ValueError(f"must be in {self.unit}, not {unit}" if self.unit else no_amount)
        figures = match[1]
        single: list[Values] = [(value,) for value in possible_values(figures, self.decimal)]
        if len(single) > 1:
            possible = single[:1] if factor < 1 else single  # small units have no decimals
            single = [
                values for values in possible if self._is_possible(values[0] * factor)
            ] or possible
        lists = self._lists(figures) if several else []
        if single:
            lists = [values for values in lists if self._is_usual(_times(values, factor))]
        if lists and "," in figures and self.decimal == "." and not _THOUSANDS.fullmatch(figures):
            single = []  # 60,80 where the decimal separator is a point
        if not (single or lists):
            raise ValueError(no_amount)
        if not lists and single[0][0] * factor > self.maximum:
            raise ValueError(f"must not exceed {self.maximum:,.0f} {self.unit}".rstrip())
        if not lists and self.integer and not self._is_possible(single[0][0] * factor):
            raise ValueError(NOT_WHOLE)
        unit = f" {match[2]}" if match[2] else ""
        return {
            _times(values, factor): "; ".join(unambiguous_text(value) + unit for value in values)
            for values in (*single, *lists)
        }

    def _lists(self, figures: str) -> list[Values]:
        """Return the ways to split numeric text such as ``60,80`` at spaces or commas.

        Each way is a tuple of two or more numbers.
        """
        lists = []
        padded = re.search(",[0-9]{2}0$", figures)  # nobody writes 100.200
        for sign in " " if self.decimal == "," and not padded else " ,":
            groups = [possible_values(group, self.decimal) for group in figures.split(sign)]
            thousands = re.search(r"[ ,]0[0-9]", figures)  # 2 000 is one value
            if len(groups) > 1 and not thousands and {1} == set(map(len, groups)):
                lists.append(_flatten(groups))
        return lists

    def _is_usual(self, values: Values) -> bool:
        return self.usual[0] <= min(values) and max(values) <= self.usual[1]

    def _is_possible(self, value: float) -> bool:
        return value <= self.maximum and (not self.integer or value == int(value))


def _parts(text: str) -> Iterator[str]:
    """Split a cell into the texts of its amounts, and yield them without any drive labels.

    A repeated amount such as ``2 x 100`` yields ``100`` twice.
    """
    for part in filter(None, _BETWEEN.split(_LABEL.sub(";", text).strip())):
        match = _REPEATED.fullmatch(part)
        before, size, other, behind = match.groups() if match else ("", part, "", "")
        if before and re.fullmatch("[0-9]", size):  # 60 x 2
            before, size = size, before
        yield from [size or other] * int(before or behind or 1)


def _times(values: Values, factor: float) -> Values:
    return tuple(value * factor for value in values)


def _flatten(parts: Iterable[Values]) -> Values:
    return tuple(value for values in parts for value in values)


def possible_values(figures: str, decimal: str = "") -> Values:
    """Return every number that the text ``figures`` could mean, or () if it is not a number.

    ``1,500`` gives both 1500 and 1.5, unless the decimal separator is given in ``decimal``.
    """
    figures = figures.translate(_FULL_WIDTH).strip()
    match = _GROUPS.fullmatch(figures) or _LAKHS.fullmatch(figures)
    match = match or _THOUSANDS.fullmatch(figures)
    if match:
        integer_part, fraction = re.sub(r"[^0-9]", "", match[1]), match.groups()[-1] or ".0"
        values = [float(f"{integer_part}.{fraction[1:]}")]
        if _MISTAKABLE.fullmatch(figures):
            values.append(float(figures.replace(",", ".")))
            sign = match["sign"]
            values = values if not decimal else values[1:] if sign == decimal else values[:1]
    else:
        match = _DECIMAL.fullmatch(figures)
        if not match or not (match[1] or match[2]):
            return ()
        values = [float(f"{match[1] or 0}.{match[2] or 0}{match[3] or ''}")]
    return tuple(value for value in values if value <= LARGEST)


def decimal_separator(texts: Iterable[str], *, several: bool = False) -> str:
    """Infer a column's decimal separator, or return "" if its values are inconclusive.

    Values are inconclusive if they are all ambiguous or contradict each other. If cells can hold
    ``several`` values, ``60,80`` is not evidence of a decimal comma.
    """
    figures = (match[0] for text in texts for match in _WITH_SIGN.finditer(text))
    signs = {
        _sign_in(figure) for figure in figures if not (several and TWO_VALUES.fullmatch(figure))
    } - {""}
    return signs.pop() if len(signs) == 1 else ""


def _sign_in(figures: str) -> str:
    """Return the decimal separator that a number implies, or "" if it implies none.

    Both ``8,5`` and ``1.234.567`` imply a decimal comma.
    """
    signs = re.sub(r"[0-9]", "", figures)
    if len(possible_values(figures)) != 1 or not signs:
        return ""
    if len(signs) > 1 and signs[0] == signs[-1]:
        return "." if signs[0] == "," else ","
    return signs[-1]


# Placeholders that people enter instead of an amount.
UNKNOWN = re.compile(r"\?+|k\.\s?a\.|tbd", re.IGNORECASE)
NOT_APPLICABLE = re.compile(r"n/?a|n\.a\.", re.IGNORECASE)
NO_ANSWER = re.compile(
    rf"[-\u2013\u2014?]+|{NOT_APPLICABLE.pattern}|{UNKNOWN.pattern}", re.IGNORECASE
)
NOTHING = re.compile(rf"{NO_ANSWER.pattern}|none|null|keine?|aucune?", re.IGNORECASE)
# Signs and words around a readable amount that make it a limit or a guess.
ESTIMATE = re.compile(
    r"\+(?!\s*\w)|\?|\b(?:or more|or less|more than|less than|at least|at most|up to|over|under"
    r"|about|around|approx\w*|estimated?|min|max|minimum|maximum|ca|circa|etwa|mindestens|bis"
    r"|mehr|\u00fcber|environ|moins|ou plus|plus de|tbd)\b",
    re.IGNORECASE,
)
# Typical ranges by field name. They decide how to read 1,400, or 10000 without a unit.
USUAL: dict[str, tuple[float, float]] = {
    "memory_gib": (8, 32_768),
    "mtu": (576, 9216),
    "power_watts": (20, 20_000),
    "size_gib": (10, 400_000),
    "speed_gbps": (1, 800),
}
MEMORY = AmountReader("GiB", usual=(1 / 32, 1023))  # of VMs
DISKS = AmountReader("GiB", usual=(10, 10_000), maximum=65_536)  # a VHDX has at most 64 TiB
