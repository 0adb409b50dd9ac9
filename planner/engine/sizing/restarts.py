"""Simulate node failures to show that every VM can restart on the chosen servers."""

import math
from collections import Counter
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, replace

from planner.engine.analysis.capacity.memory import node_memory
from planner.engine.analysis.placement.after_failure import place_after_failure
from planner.engine.analysis.placement.model import Placement, vm_instances
from planner.engine.analysis.placement.placement import place_all_with_growth
from planner.engine.analysis.several_clusters import names_in_use
from planner.engine.core.grouping import by_key
from planner.engine.core.plan import Plan
from planner.engine.core.running.kept_hosts import kept_node_names, with_hosts_retired
from planner.engine.core.text.name_series import free_names
from planner.engine.schema import Vm
from planner.engine.sizing.node_count import in_sites
from planner.engine.sizing.node_size import FIRST_NODE
from planner.engine.sizing.server_choice import ServerChoice, as_node


@dataclass(frozen=True, slots=True)
class Restarts:
    """The outcome of a failure of the nodes in ``down``, including planned growth.

    ``restarted`` maps each affected VM to the node on which it restarts. ``moved`` lists running
    VMs that must move first to free up capacity, and ``left_off`` lists VMs that cannot restart.
    ``min_free_gib`` is the free memory of the fullest node, and ``used_gib`` is the memory in use
    on each node afterward.
    """

    down: tuple[str, ...]
    restarted: Mapping[str, str]
    moved: tuple[str, ...]
    left_off: tuple[str, ...]
    min_free_gib: float
    used_gib: Mapping[str, float]

    @property
    def by_node(self) -> Counter[str]:
        return Counter(self.restarted.values())


def with_servers(
    plan: Plan, choice: ServerChoice, vms: Iterable[Vm], others: Iterable[Plan] = ()
) -> Plan:
    """Return the plan with the chosen servers as its nodes and with the given VMs.

    The node names do not collide with names in ``others``, the plans of the project's other
    clusters.
    """
    template = replace(as_node(choice.server), model=choice.server.model or choice.server.name)
    names = free_names(FIRST_NODE, choice.nodes, names_in_use(others))
    nodes = in_sites(plan, (replace(template, name=name) for name in names))
    plan = with_hosts_retired(plan, kept_node_names(plan))
    return replace(plan, nodes=nodes, vms=tuple(vms))


def restarts(plan: Plan) -> Iterator[Restarts]:
    """Simulate the failure of each node and each site in turn, and yield where the VMs restart."""
    usable_gib = {node.name: node_memory(plan, node).usable_gib or 0 for node in plan.nodes}
    before = _NormalOperation(plan)
    for down in _failures(plan):
        survivors = [node.name for node in plan.nodes if node.name not in down]
        after = place_after_failure(plan, {name.casefold() for name in survivors}, growth=True)

        affected_vms = [vm for node in down for vm in before.by_node[node]]
        used_gib = before.used_gib_after_failure(after, down)
        free_gib = [usable_gib[node] - used_gib[node] for node in survivors]
        yield Restarts(
            down=tuple(down),
            restarted={vm: after.hosts[vm] for vm in affected_vms if vm in after.hosts},
            moved=tuple(vm for vm in after.moved if before.hosts.get(vm) not in down),
            left_off=after.not_placed,
            min_free_gib=round(min(free_gib, default=0), 1),
            used_gib=used_gib,
        )


def _failures(plan: Plan) -> Iterator[list[str]]:
    """Yield the names of the nodes that fail together.

    If the plan tolerates several failures, the next nodes in the plan's order fail at the same
    time, up to that number. A site is yielded only if it has more nodes than that.
    """
    names = [node.name for node in plan.nodes]
    failures = plan.capacity.node_failures_to_tolerate
    if failures:
        for first in range(len(names)):
            yield [names[(first + offset) % len(names)] for offset in range(failures)]
    names_by_site = by_key((node.site, node.name) for node in plan.nodes if node.site)
    for site_nodes in names_by_site.values():
        if failures < len(site_nodes) < len(names):
            yield site_nodes


class _NormalOperation:
    """The placement of the VMs while all nodes are up, and the memory in use on each node."""

    def __init__(self, plan: Plan) -> None:
        growth = 1 + plan.capacity.growth.memory / 100
        before = place_all_with_growth(plan)
        self.hosts = before.hosts
        self.not_placed = before.not_placed
        self.gib_by_vm = {
            name: (instance.vm.memory_gib or 0) * growth
            for name, instance in vm_instances(plan).items()
        }
        self.by_node: dict[str, list[str]] = {node.name: [] for node in plan.nodes}
        for name, host in self.hosts.items():
            self.by_node[host].append(name)
        self.used_gib = {
            node: math.fsum(self.gib_by_vm[name] for name in names)
            for node, names in self.by_node.items()
        }

    def used_gib_after_failure(self, placement: Placement, down: Iterable[str]) -> dict[str, float]:
        """Map each node to its memory in use, in GiB, after the nodes in ``down`` fail.

        ``placement`` says where the VMs run after the failure. Few VMs change nodes, so only those
        are recalculated.
        """
        used_gib = dict(self.used_gib)
        changed = {name for node in down for name in self.by_node[node]}
        changed.update(placement.moved, placement.not_placed, placement.gone, self.not_placed)
        for name in changed:
            if name in self.hosts:
                used_gib[self.hosts[name]] -= self.gib_by_vm[name]
            if name in placement.hosts:
                used_gib[placement.hosts[name]] += self.gib_by_vm[name]
        return used_gib
