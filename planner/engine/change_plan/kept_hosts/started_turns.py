"""Finds the turns that the work has reached. A save stores them, so that they keep their order."""

from collections.abc import Collection

from planner.engine.change_plan.kept_hosts.turns import planned_turns
from planner.engine.change_plan.kept_hosts.work import EmptyHost, ReuseHost
from planner.engine.change_plan.new_cluster.move_vms import MoveVms
from planner.engine.core.plan import Plan
from planner.engine.core.running.kept_hosts import other_nodes
from planner.engine.schema import StartedTurn


def turns_reached(plan: Plan, task_keys: Collection[str]) -> tuple[StartedTurn, ...]:
    """Return the turns of a plan with kept hosts, up to the last one among these tasks."""
    course = planned_turns(plan).course
    if course is None:
        return plan.work.turns
    site = course.site
    turns = []
    for key, work, _ in course.turns:
        if isinstance(work, EmptyHost | ReuseHost):
            vms = tuple(vm for vm in site.unlocated if site.homes[vm] == work.host.name)
            turns.append(StartedTurn(name=key, host=work.host.name, vms=vms))
        elif isinstance(work, MoveVms):
            turns.append(StartedTurn(name=key))
        else:
            turns.append(StartedTurn(name=key, free_servers=len(other_nodes(plan))))
    while turns and turns[-1].name not in task_keys:
        turns.pop()
    return tuple(turns)
