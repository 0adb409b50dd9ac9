"""What an operation does to the VMs."""

from collections.abc import Iterable
from dataclasses import dataclass

from planner.engine.analysis.failures.components import Component
from planner.engine.analysis.placement.drain import Drain
from planner.engine.analysis.placement.model import vm_instances
from planner.engine.analysis.plan_field import PlanField
from planner.engine.change_plan.model import Downtime
from planner.engine.core.grouping import by_key
from planner.engine.core.paths import item_names_in
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import and_list, join_names
from planner.engine.core.text.labels import label, lower_first
from planner.engine.core.text.subject_labels import field_at, subject_label


@dataclass(frozen=True)
class Effect:
    """The fields are those of ``Task``. An ``obstacle`` says why the operation cannot be done."""

    downtime: Downtime = "none"
    outcome: str = ""
    stopped_vms: tuple[str, ...] = ()
    down: tuple[Component, ...] = ()
    drain: Drain | None = None
    obstacle: str = ""
    lost_connection: str = ""  # a clause, if the obstacle is that running VMs would be cut off
    memory_to_free_gib: int = 0
    missing_values: tuple[PlanField, ...] = ()


def stopping(plan: Plan, vms: Iterable[str], outcome: str) -> Effect:
    """Return the effect of stopping some VMs. Without a VM list, all of them are meant."""
    names = set(vms)
    stopped = tuple(name for name in vm_instances(plan) if name in names)
    if len(stopped) == len(vm_instances(plan)):
        return Effect("all", outcome, stopped)
    return Effect("some", outcome, stopped) if stopped else Effect()


def undecided(doubt: str, missing: Iterable[PlanField]) -> Effect:
    """Return an unknown downtime whose outcome asks for the values that would decide it."""
    values = tuple(dict.fromkeys(missing))
    outcome = f"{doubt} Enter {name_values(values)}." if values else doubt
    return Effect("unknown", outcome, missing_values=values)


def name_values(values: Iterable[PlanField]) -> str:
    """Return a phrase such as "the processor model of HV01 to HV03"."""
    phrases = []
    for field, subjects in by_key((field_at(*value), value[0]) for value in values).items():
        name = lower_first(label(*field))
        if item_names_in(Plan, subjects[0]):
            phrases.append(f"the {name} of {join_names(map(subject_label, subjects))}")
        else:
            phrases.append(f"a value for “{label(*field)}”" if subjects[0] else f"the {name}")
    return and_list(phrases)
