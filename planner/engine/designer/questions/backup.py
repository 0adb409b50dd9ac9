"""Reads and writes the answer about who provides the backup."""

from __future__ import annotations

import re
from dataclasses import replace
from itertools import count
from typing import TYPE_CHECKING, Any, NamedTuple

from planner.engine.core.editing.renaming import without_broken_references
from planner.engine.core.plan import Plan
from planner.engine.core.text import quantities
from planner.engine.core.workload.backup import (
    BACKUP_FIELDS,
    USUAL_RETENTION,
    backup_vm,
    may_sell_backup,
    sells_backup,
    sold_protection,
)
from planner.engine.core.workload.vms import vm_by_name
from planner.engine.designer.questions.answer_texts import split_parts
from planner.engine.designer.questions.question import AnswersError
from planner.engine.designer.stages.vms import vm_row
from planner.engine.schema.purchases import MAX_PLACE_LENGTH

if TYPE_CHECKING:
    from planner.engine.designer.questions.answers import Answers

PARTS = {  # by the field of ``SuppliedBackup``
    "change_percent": (r"(\S+ ?%)(?: daily)?(?: change)?", quantities.DAILY_CHANGE),
    "days": (r"(\S+) days?", quantities.BACKUP_DAYS),
    "months": (r"(\S+) months?", quantities.BACKUP_MONTHS),
    "immutable_days": (r"immutable(?: for)? (\S+) days?", quantities.BACKUP_IMMUTABLE_DAYS),
}
COPY_SITE = re.compile(r"(?:second )?copy at (.+)", re.IGNORECASE)
ADVICE = (
    "Enter “existing”, “supplied”, or values such as “30 days, 12 months, 5% daily change, copy at "
    "Depot, immutable for 14 days”."
)
BACKUP_VM = vm_row(name="Backup", count=1, vcpus=4, memory_gib=16, disk_gib=200)


class SuppliedBackup(NamedTuple):
    """The values of ``BACKUP_FIELDS``, in their order."""

    days: int = USUAL_RETENTION.days
    months: int = USUAL_RETENTION.months
    change_percent: float | None = None
    copy_site: str | None = None
    immutable_days: int | None = None


def supplied_backup(plan: Plan) -> SuppliedBackup | None:
    if not sells_backup(plan):
        return None
    backup = SuppliedBackup._make(getattr(plan.operations, name) for name in BACKUP_FIELDS)
    return backup._replace(months=backup.months or 0)


def with_backup(plan: Plan, answers: Answers) -> Plan:
    if not may_sell_backup(plan):
        return plan
    values: dict[str, Any] = dict.fromkeys(BACKUP_FIELDS)
    values.update(zip(BACKUP_FIELDS, answers.backup or (), strict=False))
    plan = replace(plan, operations=replace(plan.operations, **values))
    return _with_vm(plan) if sold_protection(plan).needs_vm else _without_vm(plan)


def _with_vm(plan: Plan) -> Plan:
    """Add a VM for the backup software, so that it counts in the capacity and the licenses."""
    if backup_vm(plan):
        return plan
    names = (f"{BACKUP_VM.name}{number if number > 1 else ''}" for number in count(1))
    name = next(name for name in names if name.casefold() not in vm_by_name(plan))
    vms = (*plan.vms, replace(BACKUP_VM, name=name, origin="new"))
    return replace(plan, vms=vms, operations=replace(plan.operations, backup_vm=name))


def _without_vm(plan: Plan) -> Plan:
    """Remove the VM that ``_with_vm`` added. One that a user has chosen or resized stays."""
    vm = backup_vm(plan)
    if vm is None:
        return plan
    released = replace(plan, operations=replace(plan.operations, backup_vm=None))
    has_our_size = (vm.count, vm.vcpus, vm.memory_gib) == (1, BACKUP_VM.vcpus, BACKUP_VM.memory_gib)
    if not (has_our_size and vm.origin == "new" and vm.name.startswith(BACKUP_VM.name)):
        return released
    vms = tuple(row for row in plan.vms if row is not vm)
    return without_broken_references(replace(released, vms=vms), plan)


def parse_backup(text: str) -> dict[str, Any]:
    """Read a text such as "14 days, 6 months". Days alone mean that no months are kept."""
    parts = [part.strip() for part in split_parts(text)]
    if [part.casefold() for part in parts] == ["existing"]:
        return {"backup": None}
    values = dict(_read_part(part) for part in parts if part.casefold() != "supplied")
    if "days" in values:
        values.setdefault("months", 0)
    return {"backup": SuppliedBackup(**values)}


def _read_part(text: str) -> tuple[str, Any]:
    if match := COPY_SITE.fullmatch(text):
        if len(match[1]) > MAX_PLACE_LENGTH:
            message = f"Shorten the second copy's place to {MAX_PLACE_LENGTH} characters."
            raise AnswersError("backup", message)
        return "copy_site", match[1]
    for name, (pattern, quantity) in PARTS.items():
        if match := re.fullmatch(pattern, text, re.IGNORECASE):
            try:
                value = quantity.read(match[1])
            except ValueError as error:
                raise AnswersError("backup", f"“{text}” {error}.") from None
            if not quantity.allows(value):
                raise AnswersError("backup", f"“{text}” is outside the range of {quantity.range}.")
            return name, value if name == "change_percent" else int(value)
    raise AnswersError("backup", f"“{text}” was not recognized. {ADVICE}")
