"""Groups identical components, so that the failure analysis simulates only one from each group.

Nodes are identical if they have the same wiring, drives and capacity for VMs, share a fault domain,
and no VM is tied to them. The remaining cluster is then the same whichever of them fails.
"""

from collections import Counter
from collections.abc import Hashable
from dataclasses import dataclass

from planner.engine.analysis.capacity.storage_pool import pool_drives
from planner.engine.analysis.connections.storage_paths import stack_of
from planner.engine.analysis.failures.components import Component, components_of
from planner.engine.analysis.failures.current_faults import ports_down_on
from planner.engine.analysis.failures.wiring import wiring_kinds
from planner.engine.analysis.fault_domains import pool_domains
from planner.engine.analysis.placement import place_all
from planner.engine.analysis.placement.model import instance_names, node_rooms
from planner.engine.core.caching import once_per_plan
from planner.engine.core.grouping import by_key
from planner.engine.core.hardware.host_ports import card_text, ports
from planner.engine.core.plan import Plan
from planner.engine.core.workload.host_devices import is_tied

OF_NODES = ("node", "nic", "hba", "card", "drive")


@dataclass(frozen=True, slots=True)
class ComponentGroup:
    """A representative component and the nodes that have an identical one.

    ``nodes`` is empty if the component does not belong to a node, and otherwise starts with the
    nodes that run the most VMs. ``part`` is the component on the first node, and ``twin`` is the
    same component on the second.
    """

    part: Component
    nodes: tuple[str, ...] = ()

    @property
    def twin(self) -> Component | None:
        """Return the same component on the group's second node, or None if there is none."""
        return self.on(self.nodes[1]) if len(self.nodes) > 1 else None

    def on(self, node: str) -> Component:
        return Component(self.part.kind, (node, *self.part.names[1:]))


@once_per_plan
def group_components(plan: Plan) -> tuple[ComponentGroup, ...]:
    """Return the plan's components sorted by type, with identical ones in one group."""
    nodes_by_example = identical_nodes(plan)
    groups: list[ComponentGroup] = []
    listed_stacks: set[str] = set()
    for part in components_of(plan):
        if part.kind in OF_NODES:
            if nodes := nodes_by_example.get(part.names[0].casefold()):
                groups.append(ComponentGroup(part, nodes))
        elif part.kind == "switch":
            stack = stack_of(plan, part.last)
            if stack not in listed_stacks:  # the switches of a stack fail together
                listed_stacks.add(stack)
                groups.append(ComponentGroup(part))
        else:
            groups.append(ComponentGroup(part))
    return tuple(groups)


def identical_nodes(plan: Plan) -> dict[str, tuple[str, ...]]:
    """Return the groups of identical nodes, keyed by the casefolded name of the busiest one."""
    groups = by_key(
        (_comparison_keys(plan)[node.name.casefold()], node.name) for node in plan.nodes
    )
    vm_counts = Counter(place_all(plan).hosts.values())
    nodes_by_example = {}
    for names in groups.values():
        busiest_first = sorted(names, key=lambda name: -vm_counts[name])
        nodes_by_example[busiest_first[0].casefold()] = tuple(busiest_first)
    return nodes_by_example


@once_per_plan
def _comparison_keys(plan: Plan) -> dict[str, Hashable]:
    """Map each casefolded node name to a key that is equal for identical nodes."""
    owner_sets = {frozenset(map(str.casefold, owners)) for owners in {vm.owners for vm in plan.vms}}
    nodes_with_tied_vms = _nodes_with_tied_vms(plan)
    # If every node has a fault domain to itself, the domains make no difference between them.
    nodes_per_domain = Counter(pool_domains(plan).values())
    are_domains_shared = any(count > 1 for count in nodes_per_domain.values())
    keys: dict[str, Hashable] = {}
    for node, capacity in zip(plan.nodes, node_rooms(plan), strict=True):
        name = node.name.casefold()
        cards = tuple(card_text(port) for port in ports(node))
        owned = frozenset(owners for owners in owner_sets if name in owners)
        keys[name] = (
            wiring_kinds(plan)[name],
            capacity,
            cards,
            tuple((drive.name, drive.count, drive.role) for drive in pool_drives(node)),
            pool_domains(plan).get(name) if are_domains_shared else None,
            owned,
            ports_down_on(plan, node.name),
            name if name in nodes_with_tied_vms else None,  # makes such a node unlike any other
        )
    return keys


def _nodes_with_tied_vms(plan: Plan) -> set[str]:
    """Return the casefolded names of the nodes that host a VM that cannot run elsewhere."""
    tied_vms = [vm for vm in plan.vms if not vm.highly_available or is_tied(plan, vm)]
    hosts = place_all(plan).hosts if tied_vms else {}
    if not hosts:
        return set()
    return {
        hosts[name].casefold() for vm in tied_vms for name in instance_names(vm) if name in hosts
    }
