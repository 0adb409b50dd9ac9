"""Counts the licenses for nodes that run more Windows VMs while kept hosts have yet to join.

A license can move to another server only every 90 days (LIC-07), so even a short peak counts. The
peaks follow from the tasks, on which the finished cluster's count in ``analysis`` cannot depend.
"""

from collections import Counter
from collections.abc import Iterator

from planner.engine.analysis.capacity.licenses import needs_rights, node_licenses
from planner.engine.analysis.capacity.owned_licenses import planned_shortfalls, shortfalls
from planner.engine.analysis.placement.model import vm_instances
from planner.engine.change_plan.planning import change_plan
from planner.engine.core.caching import once_per_plan
from planner.engine.core.plan import Plan
from planner.engine.core.running.kept_hosts import kept_hosts


def interim_cores(plan: Plan) -> int:
    """Return the core licenses to buy in addition to those for the finished cluster."""
    peaks = uncovered_peaks(plan)
    if not peaks:
        return 0
    planned = planned_shortfalls(plan)
    needs = []
    for need, _, _ in planned:
        cores = need.quantity
        if need.node.name in peaks:
            cores = node_licenses(plan, need.node, peaks[need.node.name]).smaller or cores
        needs.append(need._replace(quantity=cores))
    to_buy = sum(shortfall.to_buy for shortfall in shortfalls(plan, needs))
    return to_buy - sum(shortfall.to_buy for shortfall in planned)


@once_per_plan
def uncovered_peaks(plan: Plan) -> dict[str, int]:
    """Return the most Windows VMs on each node whose planned Standard licenses are too few."""
    if not kept_hosts(plan):
        return {}
    needs = {
        need.node.name: need
        for need, _, _ in planned_shortfalls(plan)
        if need.edition == "standard" and need.is_in_cores
    }

    def is_covered(name: str, guests: int) -> bool:
        need = needs.get(name)
        return (
            need is None or (node_licenses(plan, need.node, guests).smaller or 0) <= need.quantity
        )

    peaks: Counter[str] = Counter()
    for guests in _guests_while_incomplete(plan) if needs else ():
        peaks |= guests
    return {name: count for name, count in peaks.items() if not is_covered(name, count)}


def _guests_while_incomplete(plan: Plan) -> Iterator[Counter[str]]:
    """Yield the number of Windows VMs on each node, for every task before the last one joins."""
    instances = vm_instances(plan)
    windows_vms = {name for name in instances if needs_rights(instances[name].vm.guest_os or "")}
    for task in change_plan(plan).tasks:
        nodes = task.sides.cluster.servers if task.sides else ()
        if 0 < len(nodes) < len(plan.nodes):
            yield Counter({node.name: len(windows_vms.intersection(node.vms)) for node in nodes})
