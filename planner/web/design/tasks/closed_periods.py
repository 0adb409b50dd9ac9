"""The rows of closed dates on the Dates page. All rows post their cells under the same names."""

from collections.abc import Iterable, Sequence
from itertools import count, zip_longest
from typing import NamedTuple

from django import forms
from django.http import QueryDict

from planner.engine.core.dates.working_days import NO_REASON, reason_of
from planner.engine.core.text.formatting import date
from planner.engine.schema import ClosedDates
from planner.web.parts.forms.planned_day import PlannedDayField
from planner.web.parts.own_work import MAX_TITLE_LENGTH, line_field

BOTH_EDITED = "You both changed a closed period, so remove the row that no longer applies."


class PeriodTexts(NamedTuple):
    closed_from: str = ""
    closed_to: str = ""
    closed_reason: str = ""


class PeriodForm(forms.Form):
    closed_from = PlannedDayField(label="From", error_messages={"required": "Enter the first day."})
    closed_to = PlannedDayField(label="To (optional)", required=False)
    closed_reason = line_field("Reason (optional)", required=False)

    def __init__(self, number: int, texts: PeriodTexts) -> None:
        super().__init__(
            texts._asdict(),
            auto_id=f"id_period_{number}_%s",
            empty_permitted=True,
            use_required_attribute=False,
        )
        self.number = number

    def clean(self) -> None:
        first, last = self.cleaned_data.get("closed_from"), self.cleaned_data.get("closed_to")
        if first and last and last < first:
            self.add_error("closed_to", f"Enter {date(first)} or a later day.")


def stored_rows(periods: Iterable[ClosedDates]) -> list[PeriodTexts]:
    return [
        PeriodTexts(period.first_day, period.last_day or "", reason_of(period))
        for period in periods
    ]


def posted_rows(data: QueryDict) -> list[PeriodTexts]:
    """Return the rows as the buttons for adding and removing one leave them."""
    columns = map(data.getlist, PeriodTexts._fields)
    rows = []
    for number, cells in enumerate(zip_longest(*columns, fillvalue=""), start=1):
        if str(number) != data.get("remove_period"):
            rows.append(PeriodTexts(*cells))
    return [*rows, PeriodTexts()] if "add_period" in data else rows


def merge_rows(
    data: QueryDict, seen: Iterable[ClosedDates], latest: Iterable[ClosedDates]
) -> list[str]:
    """Apply somebody else's changes to the posted rows, and return any conflict as a sentence."""
    seen_rows, latest_rows = stored_rows(seen), stored_rows(latest)
    own_rows = posted_rows(data)
    is_changed_twice = any(row not in own_rows and row not in latest_rows for row in seen_rows)
    conflicts = []
    rows = [row for row in own_rows if row in latest_rows or row not in seen_rows]
    own_days = {(row.closed_from, row.closed_to) for row in rows}
    for row in latest_rows:
        if row not in seen_rows and (row.closed_from, row.closed_to) not in own_days:
            rows.append(row)
            if is_changed_twice:
                conflicts = [BOTH_EDITED]
    data.pop("add_period", None)
    data.pop("remove_period", None)
    for name in PeriodTexts._fields:
        data.setlist(name, [getattr(row, name) for row in rows] or [""])
    return conflicts


def read_periods(rows: Sequence[PeriodForm]) -> tuple[ClosedDates, ...]:
    """Return the periods of the valid rows. A repeated reason gets a number."""
    periods: dict[str, ClosedDates] = {}
    for row in rows:
        if not (row.is_valid() and row.cleaned_data):
            continue
        first, last = row.cleaned_data["closed_from"], row.cleaned_data["closed_to"]
        name = reason = row.cleaned_data["closed_reason"] or NO_REASON
        repeats = count(2)
        while name.casefold() in periods:
            suffix = f" ({next(repeats)})"
            name = reason[: MAX_TITLE_LENGTH - len(suffix)] + suffix
        periods[name.casefold()] = ClosedDates(
            name=name, first_day=first.isoformat(), last_day=last and last.isoformat()
        )
    return tuple(periods.values())
