"""Tells a buyer, who has not seen the tasks, whether a change stops any VMs."""

from collections.abc import Iterator

from planner.engine.change_plan import ChangePlan
from planner.engine.change_plan.effects.domain_outages import domain_condition


def client_downtime(work: ChangePlan) -> str:
    """Return the facts of ``downtime_statement`` without task numbers or memory sizes."""
    if work.is_blocked:
        return work.downtime_statement
    sentences = list(_stops(work.without_full_validation))
    if work.processor_caveat:
        sentences.append(work.processor_caveat)
    if validation := work.full_validation:
        vms = "all VMs" if validation.downtime == "all" else "the VMs on the storage array"
        sentences = sentences or ["We plan no downtime for the change itself."]
        sentences.append(
            f"Microsoft asks for a full validation afterward, which stops {vms} and can be "
            "scheduled separately."
        )
    if condition := domain_condition(work):
        sentences.append(condition)
    if any(task.is_estimate for task in work.tasks):
        sentences = sentences or ["We plan no downtime."]
        sentences.append("This is based partly on our estimate.")
    return work.after_repairs(" ".join(sentences)) if sentences else work.downtime_statement


def _stops(change: ChangePlan) -> Iterator[str]:
    if change.downtime == "all":
        yield "All VMs must stop for part of the work."
    elif change.memory_to_free_gib:
        yield "Some VMs must stop for part of the work, and you choose which ones."
    elif change.stops_vms:
        yield f"For part of the work, {change.vms_to_stop} must stop."
    if unknown := [task for task in change.tasks if task.downtime == "unknown"]:
        if unknown[0].kind == "move_vms":
            yield "VMs may have to stop while they move to the new cluster."
        else:
            yield "The downtime of some of the work is not known yet."
