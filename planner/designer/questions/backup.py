"""Reads and writes the answer about who provides the backup."""

from __future__ import annotations

import re
from dataclasses import replace
from typing import TYPE_CHECKING, Any, NamedTuple

from planner.core import quantities
from planner.core.backup import USUAL_RETENTION, may_sell_backup, sold_retention
from planner.core.plan import Plan
from planner.designer.questions.answer_texts import split_parts
from planner.designer.questions.question import AnswersError

if TYPE_CHECKING:
    from planner.designer.questions.answers import Answers

PARTS = {  # by the field of ``SuppliedBackup``
    "change_percent": (r"(\S+ ?%)(?: daily)?(?: change)?", quantities.DAILY_CHANGE),
    "days": (r"(\S+) days?", quantities.BACKUP_DAYS),
    "months": (r"(\S+) months?", quantities.BACKUP_MONTHS),
}
ADVICE = "Enter “existing”, “supplied”, or values such as “30 days, 12 months, 5% daily change”."


class SuppliedBackup(NamedTuple):
    days: int = USUAL_RETENTION.days
    months: int = USUAL_RETENTION.months
    change_percent: float | None = None


def supplied_backup(plan: Plan) -> SuppliedBackup | None:
    retention = sold_retention(plan)
    return SuppliedBackup(*retention, plan.operations.backup_change_percent) if retention else None


def with_backup(plan: Plan, answers: Answers) -> Plan:
    if not may_sell_backup(plan):
        return plan
    days, months, change_percent = answers.backup or (None, None, None)
    operations = replace(
        plan.operations,
        backup_days=days,
        backup_months=months,
        backup_change_percent=change_percent,
    )
    return replace(plan, operations=operations)


def parse_backup(text: str) -> dict[str, Any]:
    """Read a text such as "14 days, 6 months". Days alone mean that no months are kept."""
    parts = [part.strip() for part in split_parts(text.casefold())]
    if parts == ["existing"]:
        return {"backup": None}
    values = dict(_read_part(part) for part in parts if part != "supplied")
    if "days" in values:
        values.setdefault("months", 0)
    return {"backup": SuppliedBackup(**values)}


def _read_part(text: str) -> tuple[str, Any]:
    for name, (pattern, quantity) in PARTS.items():
        if match := re.fullmatch(pattern, text):
            try:
                value = quantity.read(match[1])
            except ValueError as error:
                raise AnswersError("backup", f"“{text}” {error}.") from None
            if not quantity.allows(value):
                raise AnswersError("backup", f"“{text}” is outside the range of {quantity.range}.")
            return name, value if name == "change_percent" else int(value)
    raise AnswersError("backup", f"“{text}” was not recognized. {ADVICE}")
