"""Why a migration cannot be done as planned, and on which step of the wizard to remedy that."""

from typing import NamedTuple

from planner.engine.change_plan.build_obstacle import VALID_BUT_REFUSED, build_obstacle, is_refused
from planner.engine.change_plan.kept_hosts.obstacles import Subject, obstacles_by_subject
from planner.engine.core.caching import once_per_plan
from planner.engine.core.plan import Plan
from planner.engine.documents.chapters.design.verdict_reason import supported_sentence
from planner.engine.rules import Report


class Refusal(NamedTuple):
    step: Subject
    reason: str


@once_per_plan
def migration_refusals(plan: Plan) -> tuple[Refusal, ...]:
    """Return the obstacles without planning the tasks, which is too slow for a live check."""
    if not is_refused(plan):
        return ()
    refusals = tuple(
        Refusal(step, reason)
        for step, reasons in obstacles_by_subject(plan).items()
        for reason in reasons
    )
    if not refusals:
        has_sized_vms = plan.vms and all(vm.memory_gib is not None for vm in plan.vms)
        return (Refusal("nodes" if has_sized_vms else "workload", build_obstacle(plan)),)
    return refusals


def supported_unless_refused(report: Report, *, exists: bool = False) -> str:
    """Explain the verdict Supported, which judges the finished cluster and not the way to it."""
    if is_refused(report.plan):
        return VALID_BUT_REFUSED
    return supported_sentence(report, exists=exists)
