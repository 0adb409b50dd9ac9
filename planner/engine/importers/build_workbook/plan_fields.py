"""Converts the text of workbook cells to values, and sets them in a plan."""

import re
from collections.abc import Iterable, Iterator
from typing import Any, get_args

from planner.engine.core.paths import Position, owner_class, part_at, replace_at
from planner.engine.core.plan import Plan
from planner.engine.core.references import list_of, ref_of
from planner.engine.core.structure import field_annotations
from planner.engine.core.text.formatting import and_list
from planner.engine.core.text.labels import choices, field_info
from planner.engine.importers.build_workbook.layout import comparable_text
from planner.engine.importers.column_headers import matching_option
from planner.engine.importers.dates import read_date
from planner.engine.schema.fields import Amount, Normalized, WholeNumber

# Excel turns a port such as 1/10 into a date, and a long number into scientific notation.
EXCEL_DATE = re.compile(r"[0-9]{4}-[0-9]{2}-[0-9]{2}( 00:00:00)?")
WWN = re.compile(r"[0-9a-f]{2}(:[0-9a-f]{2}){7}")
AMOUNT = re.compile(r"[0-9]{1,9}([.,][0-9]{1,3})?")
EXCEL_NUMBER = re.compile(r"[0-9.]+e\+?[0-9]+", re.IGNORECASE)


Values = tuple[tuple[Position, Any], ...]


def put_values(plan: Plan, values: Values) -> Plan:
    """Return the plan with these values, first creating any parent object that is missing."""
    for position, value in values:
        if value_at(plan, position[:-1]) is None:
            plan = replace_at(plan, position[:-1], owner_class(Plan, position)())
        plan = replace_at(plan, position, value)
    return plan


def value_at(plan: Plan, position: Position) -> Any:
    """Return the value of the field at ``position``, or None if its parent object is missing."""
    holder = part_at(plan, position[:-1])
    return None if holder is None else part_at(holder, position[-1:])


def convert(plan: Plan, position: Position, text: str) -> Any:
    """Convert a cell's text to the type of the plan field at ``position``.

    Raise ``ValueError`` if the text is invalid. The message is a sentence ending such as "is not a
    whole number", which the caller appends to the column header and the cell's text.
    """
    part_class = owner_class(Plan, position)
    name = str(position[-1])
    annotation = field_annotations(part_class)[name]
    options = choices(part_class.__name__, name)
    # The schema describes a field with marks, as in Annotated[int, WholeNumber(...)] | None.
    marks = [mark for part in (annotation, *get_args(annotation)) for mark in _metadata(part)]
    notation = next((mark.kind for mark in marks if isinstance(mark, Normalized)), None)
    if notation == "date":
        return read_date(text)
    if EXCEL_DATE.fullmatch(text) or EXCEL_NUMBER.fullmatch(text):
        raise ValueError(
            "was reformatted by Excel. Format the cell as text and enter the value again"
        )
    if options:
        value = matching_option(text, options)
        if value is None:
            raise ValueError(f"is not a valid option. The options are {and_list(options.values())}")
        return value
    if any(isinstance(mark, WholeNumber) for mark in marks):
        if not text.isdigit():
            raise ValueError("is not a whole number")
        return int(text)
    if any(isinstance(mark, Amount) for mark in marks):
        return _amount(text.removesuffix(field_info(part_class.__name__, name).unit).strip())
    ref = ref_of(annotation)
    if ref is not None:
        return _reference(plan, ref.to, text)
    normalized_text = next(
        (mark.spell(text) for mark in marks if isinstance(mark, Normalized)), text
    )
    if notation == "wwn" and not WWN.fullmatch(normalized_text):
        raise ValueError("must have 16 hexadecimal digits")
    return normalized_text


def _amount(text: str) -> float:
    """Parse a non-negative number that may have a decimal point or a decimal comma."""
    if not AMOUNT.fullmatch(text):
        raise ValueError("is not a number")
    amount = float(text.replace(",", "."))
    return int(amount) if amount.is_integer() else amount


def _metadata(annotation: Any) -> Iterator[Any]:
    yield from getattr(annotation, "__metadata__", ())


def _reference(plan: Plan, lists: Iterable[str], text: str) -> str:
    """Return the name of the plan object that a cell's ``text`` names, as the plan spells it.

    ``lists`` names the plan's lists to search. Raise ``ValueError`` if none has such an object.
    """
    names = [part.name for kind in lists for part in list_of(plan, kind)]
    name_in_plan = next(
        (name for name in names if comparable_text(name) == comparable_text(text)), None
    )
    if name_in_plan is None:
        raise ValueError("was not found in the plan. Add it to the plan first")
    return str(name_in_plan)
