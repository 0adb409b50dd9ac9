"""What the last step says about a migration from hosts, and the two sides that it draws."""

from typing import Any

from planner.engine.change_plan import ChangePlan, Task
from planner.engine.change_plan.new_cluster.move_vms import MoveVms
from planner.engine.change_plan.new_cluster.states import running_only
from planner.engine.change_plan.task import last_day_of
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import date, pluralize
from planner.engine.documents.chapters.design.resilience import in_words
from planner.engine.vm_moves.choices import chosen_method, source_platform
from planner.engine.vm_moves.methods import METHODS


def migration_headline(change: ChangePlan) -> str:
    if today := change.tasks[0].sides:
        headline = f"From {in_words(len(today.existing.servers), 'host')} to a cluster"
        last_day = change.ends_on
    else:
        vms = pluralize(sum(len(wave.vms) for wave in change.vm_moves), "VM moves", "VMs move")
        headline = f"{vms} in {in_words(len(change.waves), 'wave')}"
        last_day = last_day_of(change.waves)
    return f"{headline}, by {date(last_day)}" if last_day else headline


def migration_context(plan: Plan, change: ChangePlan, task: Task) -> dict[str, Any]:
    done = [earlier.work for earlier in change.tasks[: task.number]]
    kinds = {work.kind for work in done}
    moved = {name for work in done if isinstance(work, MoveVms) for name in work.vms}
    members = [member for wave in change.vm_moves for member in wave.members]
    method = chosen_method(plan)
    return {
        "method": METHODS[method],
        "fallback_count": sum(member.method != method for member in members),
        "is_from_vmware": source_platform(plan) == "vmware",
        "moved_vms": moved,
        "old_load": _count_vms(len(members) - len(moved)),
        "new_load": _count_vms(len(moved)),
        "new_cluster": running_only(plan, moved),
        "is_built": "build_cluster" in kinds,
        "is_retired": "retire_cluster" in kinds,
    }


def _count_vms(count: int) -> str:
    return pluralize(count, "VM") if count else "no VMs"
