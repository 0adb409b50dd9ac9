"""Keeps the hardware of a running cluster as it is, and marks it as the client's.

The marks are recorded as assumed. That tells them from the user's own, which apply again if the
scenario changes back to a new cluster.
"""

from dataclasses import replace
from typing import Any

from planner.engine.core.editing.assumptions import is_assumed, without_stale_assumptions
from planner.engine.core.editing.value_changes import changes
from planner.engine.core.hardware.known_hardware.processors import is_processor_model
from planner.engine.core.paths import Names, find_value, map_parts, parts_at
from planner.engine.core.plan import Plan
from planner.engine.core.running.baseline import renamed_baseline
from planner.engine.designer.assumptions import assume_values, with_entered
from planner.engine.designer.edit import HARDWARE_BY_SIZE_FIELD, Edit

DEVICES = ("nodes/*", "switches/*", "storage/arrays/*")
OWNED_FIELDS = tuple(f"{devices}/owned" for devices in DEVICES)
OWNERSHIP_ANSWERS = frozenset(
    {"scenario", "owns_servers", "owns_storage", "owns_switches", "owns_storage_switches"}
)


def is_description(plan: Plan) -> bool:
    """Return whether a plan describes a running cluster as it is, rather than a change to it."""
    return plan.is_existing and not plan.is_change


def is_recorded(plan: Plan, edit: Edit) -> bool:
    """Return whether a description holds only facts, as one from a cluster report does.

    The wizard does not ask about volume formats and VM settings, so its descriptions assume them.
    These follow the answers, or the rules would find faults in what nobody said.
    """
    fields = ("storage/volumes/*/size_gib", "storage/volumes/*/file_system")
    return is_description(plan) and not any(map(edit.designs, fields))


def with_client_hardware(plan: Plan, edit: Edit) -> Plan:
    """Mark the devices that an edit adds to a description, or all of them in a new description."""
    marks_all = not OWNERSHIP_ANSWERS.isdisjoint(edit.answers)
    marks_added = any(node.owned for node in edit.before.nodes)
    if not (is_description(plan) and (marks_all or marks_added)):
        return plan

    def mark(names: Names, device: Any) -> Any:
        if device.owned or not (marks_all or edit.is_new(*names)):
            return device
        return replace(device, owned=True)

    marked = plan
    for pattern in DEVICES:
        marked = map_parts(marked, pattern, mark)
    if marked is plan or not plan.assumed:  # A first assumption would hand a plan to the designer.
        return marked
    return assume_values(marked, (change.names for change in changes(plan, marked)))


def without_client_hardware(plan: Plan) -> Plan:
    """Remove the marks that only followed from the scenario."""

    def unmark(names: Names, is_owned: bool | None) -> bool | None:
        return None if is_assumed(plan, *names) else is_owned

    unmarked = plan
    for pattern in OWNED_FIELDS:
        unmarked = map_parts(unmarked, pattern, unmark)
    return plan if unmarked is plan else without_stale_assumptions(unmarked)


def least_size(plan: Plan, edit: Edit, pattern: str) -> float:
    """Return the size below which a change suggests no hardware: that of the largest device today.

    Nobody has measured the load, so a smaller one may not cope. A guess about retired hardware is
    no reason to buy more.
    """
    if plan.baseline is None:
        return 0
    kept = [size for names, size in parts_at(plan, pattern) if edit.is_installed(*names[:-1])]
    known = [
        size
        for names, size in parts_at(plan.baseline, pattern)
        if not is_assumed(plan.baseline, *names)
    ]
    return max(filter(None, (*kept, *known)), default=0)


def _is_new_processor(plan: Plan, edit: Edit, size_names: Names) -> bool:
    """Return whether a size belongs to a named processor that the server does not have today."""
    if "processor" not in size_names[2:]:
        return False
    model_names = (*size_names[:-1], "model")
    model = find_value(plan, model_names)
    return is_processor_model(model) and edit.today(*model_names) not in (None, model)


def restore_installed_sizes(plan: Plan, edit: Edit) -> Plan:
    """Give kept hardware today's size again if the user clears the planned one."""
    if not plan.is_change:
        return plan
    sizes = {}
    for pattern in HARDWARE_BY_SIZE_FIELD:
        for names, size in parts_at(plan, pattern):
            if size is None and edit.today(*names) and not _is_new_processor(plan, edit, names):
                sizes[names] = edit.today(*names)
    if not sizes:
        return plan
    guesses = [names for names in sizes if is_assumed(renamed_baseline(plan), *names)]
    return assume_values(with_entered(plan, sizes), guesses)
