"""Parses amounts as people, spreadsheets and exports write them, with or without units.

A cell may contain several amounts. A single separator before exactly three digits is ambiguous:
``1,500`` can mean 1500 or 1.5. The other values in the column decide (see ``decimal_separator``).
If they don't, ``AmbiguousError`` is raised.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, replace
from decimal import Decimal
from itertools import chain

from planner.engine.core.text.units import conversion_factor, vendor_factor

LARGEST = 2.0**53
SMALLER_UNITS = {"GiB": ("MiB", "bytes"), "Gbit/s": ("Mbit/s", "bit/s")}  # common in exports
NO_AMOUNT = "must be a number that is 0 or greater, such as 1024 or 1.5"
NOT_WHOLE = "must be a whole number, such as 12"

# Spaces used only between thousands; a plain space may also separate two values.
NARROW = "\u00a0\u2007\u2009\u202f"
APOSTROPHES = "'\u2019\u02bc`\u00b4"
_LETTER = r"[^\W\d_]"

# Thousands that are set apart by anything but a point or comma: 1 234,5 or 1'234.5
_GROUPS = re.compile(rf"([1-9][0-9]{{0,2}}(?:[ _{NARROW}{APOSTROPHES}][0-9]{{3}})+)([.,][0-9]+)?")
_LAKHS = re.compile(r"([1-9][0-9]?(?:,[0-9]{2})+,[0-9]{3})(\.[0-9]+)?")  # 12,34,567 in India
_THOUSANDS = re.compile(  # 1,234,567.8 or 1.234.567,8
    r"([1-9][0-9]{0,2}(?P<sign>[.,])[0-9]{3}(?:(?P=sign)[0-9]{3})*)"  # groups with one separator
    r"((?!(?P=sign))[.,][0-9]+)?"  # decimals after the other separator
)
_DECIMAL = re.compile(  # 12, 1,5 or 8.59E+09
    r"([0-9]{0,18})(?:[.,]([0-9]{1,40}))?(e[+-]?[0-9]{1,2})?", re.IGNORECASE
)
_MISTAKABLE = re.compile(r"[1-9][0-9]{0,2}[.,][0-9]{3}")  # 1,500

_EXPONENT = r"[eE][+-]?[0-9]{1,2}"
# Digits with any separators between them, which may or may not form a valid number.
_FIGURES = rf"[0-9.,](?:[0-9.,_{NARROW}{APOSTROPHES} ]*[0-9])?(?:{_EXPONENT})?"
_UNIT = rf"{_LETTER}+(?:\s?/\s?{_LETTER}+)?|%"  # GB, Gbit/s or %
_REMARK = r"(?:[\s(\[]|[,.](?!\w))[^0-9]*"

# A number, its optional unit, and an optional remark without digits: 8 GB (shared)
_AMOUNT = re.compile(rf"(?P<figures>{_FIGURES})\s*(?P<unit>{_UNIT})?(?P<remark>{_REMARK})?")
_TIMES = r"\s*[x\u00d7*]\s*"
_REPEATED = re.compile(  # 2 x 100 GB, 100 GB x 2
    rf"([1-9][0-9]?){_TIMES}([0-9].*)|([0-9].*?){_TIMES}([1-9][0-9]?)", re.IGNORECASE
)

_DRIVE_LETTER = (
    r"[A-Z]\s?[:=]\\?"  # C: 60
    r"|[C-FHIJLNQRSUVWYZ](?=\s[0-9])"  # D 100, but no letter that could be a unit
)
_NOT_A_UNIT = r"(?<![0-9]\s)(?![KMGTP]i?[BO]?\b)"
_WORDS = rf"{_LETTER}{{2,}}(?:\s{_LETTER}{{2,}})*"
_END_OF_NAME = (
    r"(?:\s?[0-9]{1,2})?\s?[:=]"  # Disk 2: 80
    r"|\s?[0-9](?=\s[0-9]{2})"  # Disk 2 80
    r"|(?=\s[0-9])"  # Data 200
)
_LABEL = re.compile(
    r"(?<![^\W_])"  # at the start of a word,
    rf"\(?(?:{_DRIVE_LETTER}|{_NOT_A_UNIT}{_WORDS}(?:{_END_OF_NAME}))\)?"  # a disk's letter or name
    r"\s*=?\s*(?=[0-9])",  # before its size
    re.IGNORECASE,
)

_LIST_SEPARATOR = (
    r"(?:[;|&\r\n\t]|(?<![0-9]e)\+)+"  # 60; 80 or 60 + 80, but not 1e+9
    r"|/(?!\s?s\b)"  # 60/80, but not Gbit/s
    r"|,(?![0-9])|(?<![0-9]),"  # 60, 80, but not 60,80
    r"|\b(?:and|und|et|plus)\b"
)
_AFTER_UNIT = rf"(?<={_LETTER})(?<![0-9]x)(?<!\Wx)"  # The x in 2 x 100 is not a unit.
_AMOUNT_SEPARATOR = re.compile(
    rf"\s*(?:{_LIST_SEPARATOR})\s*"
    rf"|(?:{_AFTER_UNIT}|(?<=[)\]])) +(?=[0-9])"  # 60 GB 80 GB or 60 (OS) 80
    r"|(?<=[0-9]) +(?=[1-9][0-9]?\s?[x\u00d7*]\s?[0-9])",  # 60 2 x 100
    re.IGNORECASE,
)
_WITH_SEPARATOR = re.compile(r"(?<![0-9.,])[0-9]+[.,](?:[0-9.,]*[0-9])")  # 8,5 or 1.234.567


_FULL_WIDTH = {0xFEE0 + code: code for code in range(0x21, 0x7F)}  # East Asian keyboards
# The invisible marks that Hebrew and Arabic formats put around a number
DIRECTION_MARKS = dict.fromkeys(
    (0x061C, 0x200E, 0x200F, *range(0x202A, 0x202F), *range(0x2066, 0x206A))
)
_PLAIN = {**_FULL_WIDTH, **DIRECTION_MARKS}
TWO_VALUES = re.compile(r"[1-9][0-9]+(?:,[1-9][0-9]+)+")  # 60,80 or 60,80,120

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
    text = str(int(value)) if value == int(value) else f"{Decimal(repr(round(value, 12))):f}"
    return f"{text}0" if _MISTAKABLE.fullmatch(text) else text


@dataclass(frozen=True, slots=True)
class AmountReader:
    """A parser for the amounts in one form field or one spreadsheet column.

    ``unit`` is the unit of the result, as in the plan format ("" for a count). ``header_unit`` is
    the unit given in the column header, which applies to numbers that have none. ``decimal`` is the
    decimal separator, if known. ``integer`` forbids decimals and ``maximum`` is the upper limit,
    which together resolve many ambiguous amounts such as ``1,500``. The ``usual`` range only
    indicates which interpretation is likely. With ``vendor_units``, GB and TB are decimal, as on a
    data sheet, and ``rounds_down`` makes their result a whole number. ``words`` is a pattern for
    what may accompany the number, as in "4 nodes".

    The methods raise ``ValueError`` with a message that is meant to follow the field's name, such
    as "must be a number …".
    """

    unit: str = ""
    header_unit: str = ""
    decimal: str = ""
    integer: bool = False
    maximum: float = LARGEST
    usual: tuple[float, float] = (0, LARGEST)
    vendor_units: bool = False
    rounds_down: bool = True
    words: str = ""

    def fit_to_column(
        self, texts: Iterable[str], header_unit: str = "", *, several: bool = False
    ) -> AmountReader:
        """Return a copy of this reader with the decimal separator and unit of a column.

        The separator is inferred from the cells in ``texts``, and ``several`` means that a cell may
        hold more than one amount. ``header_unit`` is the unit in the column header. If there is
        none and the amounts would be implausibly large, they are assumed to be in a smaller unit.
        """
        cells = [text.translate(_PLAIN) for text in texts if text.strip()]
        decimal = self.decimal or decimal_separator(cells, several=several)
        reader = replace(self, header_unit=header_unit or self.header_unit, decimal=decimal)
        if self.unit not in SMALLER_UNITS or reader.header_unit:
            return reader
        sizes = _sizes_without_unit(cells, decimal, several=several)
        return replace(reader, header_unit=self._plausible_unit(sizes)) if sizes else reader

    def _plausible_unit(self, sizes: list[float]) -> str:
        """Return the largest unit in which a column's sizes are plausible, or "" if none is."""
        usual_min, usual_max = self.usual
        for unit in (self.unit, *SMALLER_UNITS[self.unit]):
            factor = conversion_factor(unit, self.unit) or 1
            smallest = min(sizes) * factor
            largest = max(sizes) * factor
            starts_low_in_range = min(1, usual_min) <= smallest <= usual_max / 4
            if starts_low_in_range and largest <= usual_max:
                return unit
        return ""

    def unit_in(self, text: str) -> str:
        """Return the unit written in ``text``, falling back to the unit of the column."""
        match = self._match(text)
        return (match and match["unit"]) or self.header_unit or self.unit

    def remark_in(self, text: str) -> str:
        """Return the words after an amount that ``one`` ignores, such as "raw" in "40 TB raw"."""
        match = self._match(text)
        return " ".join(re.findall(r"\w+", match["remark"] or "")) if match else ""

    def one(self, text: str) -> float:
        """Parse a single amount, such as ``8``, ``8 GB`` or ``8,192 MiB``."""
        (amount,) = self._resolve_readings([self._readings(text, several=False)])
        if self.rounds_down and self._vendor_factor(self.unit_in(text)):
            return int(amount)
        return amount

    def several(self, text: str) -> Values:
        """Parse a cell that may hold several amounts. ``2 x 100`` gives two amounts of 100.

        Any separator is accepted. If only some of the amounts have a unit, the column header must
        give the unit of the others.
        """
        readings: list[Readings] = []
        factors = set()
        for amount in _split_cell(text.translate(_PLAIN)):
            readings.append(self._readings(amount, several=True))
            unit_match = re.search(rf"[0-9]\s*({_UNIT})", amount)
            factors.add(conversion_factor(unit_match[1], self.unit) if unit_match else None)
        lacks_unit = None in factors and not self.header_unit
        has_other_unit = bool(factors - {None, 1})
        if lacks_unit and has_other_unit:
            raise ValueError("includes a unit for only some values. Add a unit to each value")
        return self._resolve_readings(readings)

    def _match(self, text: str) -> re.Match[str] | None:
        text = text.translate(_PLAIN).strip()
        if self.words:  # Only at the ends, so that "2 nodes 100" does not become 2 100.
            words = rf"(?<![a-z])(?:{self.words})(?![a-z])"
            text = re.sub(rf"^{words}|{words}(?=\D{{0,40}}$)", "", text, flags=re.IGNORECASE)
        return _AMOUNT.fullmatch(text.strip())

    def _vendor_factor(self, unit: str) -> float | None:
        return vendor_factor(unit, self.unit) if self.vendor_units else None

    def _resolve_readings(self, amounts: Sequence[Readings]) -> Values:
        """Return a cell's values, given the possible interpretations of each amount in it.

        Raise ``AmbiguousError`` if an amount has more than one interpretation.
        """
        max_readings = max(map(len, amounts), default=1)
        if max_readings == 1:
            return _flatten(next(iter(readings)) for readings in amounts)
        alternatives = [_spell_cell(amounts, index) for index in range(max_readings)]
        raise AmbiguousError(alternatives, self._likely_values(amounts))

    def _likely_values(self, amounts: Sequence[Readings]) -> Values | None:
        """Return a cell's values if each amount has just one interpretation in the usual range."""
        likely: list[float] = []
        for readings in amounts:
            candidates = [values for values in readings if self._is_usual(values)]
            if len(candidates) != 1:
                return None
            likely += candidates[0]
        return tuple(likely)

    def _readings(self, text: str, *, several: bool) -> Readings:
        """Map each possible interpretation of an amount to an unambiguous way of writing it.

        An interpretation is a tuple of numbers in the reader's unit. With ``several``, text such as
        ``60,80`` may also be read as two numbers.
        """
        match = self._match(text)
        if match is None:
            raise self._not_a_number()
        figures = match["figures"]
        factor = self._factor_from(match["unit"] or self.header_unit or self.unit)

        suffix = f" {match['unit']}" if match["unit"] else ""
        readings = {}
        for values in self._interpretations(figures, factor, several=several):
            spelling = "; ".join(unambiguous_text(value) + suffix for value in values)
            readings[_scale(values, factor)] = spelling
        return readings

    def _interpretations(self, figures: str, factor: float, *, several: bool) -> list[Values]:
        """Return what numeric text can mean as one number, followed by what it can as a list."""
        numbers = self._single_numbers(figures, factor)
        as_one_number: list[Values] = [(number,) for number in numbers]
        as_list = self._lists(figures) if several else []
        if as_one_number:  # A list competes with a valid number only if its values are usual.
            as_list = [values for values in as_list if self._is_usual(_scale(values, factor))]
        if not as_list:
            self._check_numbers(numbers, factor)
            return as_one_number
        if "," in figures and self.decimal == "." and not _THOUSANDS.fullmatch(figures):
            return as_list  # 60,80 is a list where the decimal separator is a point.
        return as_one_number + as_list

    def _factor_from(self, unit: str) -> float:
        """Return the factor that converts ``unit`` to the reader's unit."""
        factor = self._vendor_factor(unit) or conversion_factor(unit, self.unit)
        if factor is not None:
            return factor
        if self.unit:
            raise ValueError(f"must be in {self.unit}, not {unit}")
        raise self._not_a_number()

    def _single_numbers(self, figures: str, factor: float) -> list[float]:
        """Return what numeric text can mean as one number, preferring what the field allows."""
        numbers = list(possible_values(figures, self.decimal))
        if len(numbers) <= 1 or factor < 1:  # Small units, such as MiB, have no decimals.
            return numbers[:1]
        return [number for number in numbers if self._is_possible(number * factor)] or numbers

    def _check_numbers(self, numbers: list[float], factor: float) -> None:
        if not numbers:
            raise self._not_a_number()
        value = numbers[0] * factor
        if value > self.maximum:
            raise ValueError(f"must not exceed {self.maximum:,.0f} {self.unit}".rstrip())
        if self.integer and not self._is_possible(value):
            raise ValueError(NOT_WHOLE)

    def _not_a_number(self) -> ValueError:
        return ValueError(NOT_WHOLE if self.integer else NO_AMOUNT)

    def _lists(self, figures: str) -> list[Values]:
        """Return the ways to split numeric text such as ``60,80`` at spaces or commas.

        Each way is a tuple of two or more numbers.
        """
        if re.search(r"[ ,]0[0-9]", figures):  # 2 000 is one value.
            return []
        separators = [" "]
        ends_in_zero = re.search(",[0-9]{2}0$", figures)  # Nobody writes 100.2 as 100,200.
        if self.decimal != "," or ends_in_zero:
            separators.append(",")
        lists = []
        for separator in separators:
            groups = [possible_values(group, self.decimal) for group in figures.split(separator)]
            if len(groups) > 1 and all(len(values) == 1 for values in groups):
                lists.append(_flatten(groups))
        return lists

    def _is_usual(self, values: Values) -> bool:
        return self.usual[0] <= min(values) and max(values) <= self.usual[1]

    def _is_possible(self, value: float) -> bool:
        return value <= self.maximum and (not self.integer or value == int(value))


def _split_cell(text: str) -> Iterator[str]:
    """Split a cell into the texts of its amounts, and yield them without any drive labels.

    A repeated amount such as ``2 x 100`` yields ``100`` twice.
    """
    unlabeled = _LABEL.sub(";", text).strip()
    for part in filter(None, _AMOUNT_SEPARATOR.split(unlabeled)):
        match = _REPEATED.fullmatch(part)
        if match is None:
            yield part
            continue
        count, size, leading_size, trailing_count = match.groups()
        if trailing_count:  # 100 GB x 2
            count, size = trailing_count, leading_size
        elif re.fullmatch("[0-9]", size):  # 60 x 2
            count, size = size, count
        yield from [size] * int(count)


def _sizes_without_unit(cells: list[str], decimal: str, *, several: bool) -> list[float]:
    """Return a column's numbers that have no unit and are not zero."""
    texts = chain.from_iterable(map(_split_cell, cells)) if several else map(str.strip, cells)
    matches = filter(None, map(_AMOUNT.fullmatch, texts))
    numbers = [match["figures"] for match in matches if not match["unit"]]
    if several:  # 60,80 may be two sizes, so it counts only if there is nothing else.
        numbers = [number for number in numbers if not TWO_VALUES.fullmatch(number)] or numbers
    sizes = []
    for number in numbers:
        values = possible_values(number, decimal)
        if values and values[0]:
            sizes.append(values[0])
    return sizes


def _spell_cell(amounts: Sequence[Readings], index: int) -> str:
    """Write a cell with each amount's interpretation at ``index``, or else with its last one."""
    texts = []
    for readings in amounts:
        spellings = list(readings.values())
        texts.append(spellings[min(index, len(spellings) - 1)])
    return "; ".join(texts)


def _scale(values: Values, factor: float) -> Values:
    return tuple(value * factor for value in values)


def _flatten(parts: Iterable[Values]) -> Values:
    return tuple(value for values in parts for value in values)


def possible_values(figures: str, decimal: str = "") -> Values:
    """Return every number that the text ``figures`` could mean, or () if it is not a number.

    ``1,500`` gives both 1500 and 1.5, unless the decimal separator is given in ``decimal``.
    """
    figures = figures.translate(_PLAIN).strip()
    grouped = (
        _GROUPS.fullmatch(figures) or _LAKHS.fullmatch(figures) or _THOUSANDS.fullmatch(figures)
    )
    if grouped:
        integer_part = re.sub(r"[^0-9]", "", grouped[1])
        fraction = grouped.groups()[-1] or ".0"
        values = [float(f"{integer_part}.{fraction[1:]}")]
        if _MISTAKABLE.fullmatch(figures):
            as_decimal = float(figures.replace(",", "."))
            if not decimal:
                values.append(as_decimal)
            elif grouped["sign"] == decimal:
                values = [as_decimal]
    elif plain := _DECIMAL.fullmatch(figures):
        integer_part, fraction, exponent = plain.groups("")
        if not integer_part and not fraction:
            return ()
        values = [float(f"{integer_part or 0}.{fraction or 0}{exponent}")]
    else:
        return ()
    return tuple(value for value in values if value <= LARGEST)


def decimal_separator(texts: Iterable[str], *, several: bool = False) -> str:
    """Infer a column's decimal separator, or return "" if its values are inconclusive.

    Values are inconclusive if they are all ambiguous or contradict each other. If cells can hold
    ``several`` values, ``60,80`` is not evidence of a decimal comma.
    """
    separators = set()
    for text in texts:
        for figures in _WITH_SEPARATOR.findall(text):
            if not (several and TWO_VALUES.fullmatch(figures)):
                separators.add(_implied_separator(figures))
    separators.discard("")
    return separators.pop() if len(separators) == 1 else ""


def _implied_separator(figures: str) -> str:
    """Return the decimal separator that a number implies, or "" if it implies none.

    Both ``8,5`` and ``1.234.567`` imply a decimal comma.
    """
    separators = re.sub(r"[0-9]", "", figures)
    if len(possible_values(figures)) != 1 or not separators:
        return ""
    marks_only_thousands = len(separators) > 1 and separators[0] == separators[-1]
    if marks_only_thousands:
        return "." if separators[0] == "," else ","
    return separators[-1]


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
