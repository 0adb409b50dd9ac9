"""Turns a node into the server of a kept host, and back into a new server."""

from collections.abc import Sequence
from dataclasses import replace
from typing import Any

from planner.engine.core.editing.assumptions import is_assumed
from planner.engine.core.grouping import common
from planner.engine.core.hardware.components import model_name, split_vendor
from planner.engine.core.hardware.like_parts import LikeParts, with_certifications
from planner.engine.core.paths import Names, find_value, replace_at
from planner.engine.core.plan import Plan, with_migration
from planner.engine.core.running.kept_hosts import HOST_HARDWARE, kept_hosts, other_nodes
from planner.engine.core.running.purchase_marks import without_marks
from planner.engine.core.text.computer_names import computer_name
from planner.engine.designer.assumptions import assume_values, with_entered
from planner.engine.schema import Certification, MigrationChoices, Node, OldHost, Processor
from planner.engine.schema.nodes import UPGRADE_ROOM

# As a host's ``becomes_node`` in an answer, this leaves the choice of the node to the designer.
ANY_NODE = "*"
# The fields of a node that no longer apply when another server takes its place
SERVER_FACTS = ("certification", "serial", "firmware", "height_units", "power_watts", *UPGRADE_ROOM)
SIZES = (("processor", "cores_per_socket"), ("memory_gib",))
PROCESSOR_MARKS = ("owned_sockets", "owned_cores_per_socket", "owned_processor_model")


def with_described_hosts(plan: Plan, hosts: Sequence[OldHost], added: Sequence[Node] = ()) -> Plan:
    """Store the hosts, and the hardware of each kept one in its node. There must be enough nodes.

    ``hosts`` is a changed copy of ``existing_hosts(plan)``. A newly kept host prefers the nodes
    that were ``added`` with it, and then those that the client owns.
    """
    former_hosts = {node.name: host for host, node in kept_hosts(plan)}
    former_models = {node.name: model_name(node) for _, node in kept_hosts(plan)}
    template = next(iter(other_nodes(plan)), None)
    vacated = nodes_of_retired_hosts(plan, hosts)
    hosts = _with_nodes_chosen(plan, hosts, added)
    host_by_node = {host.becomes_node: host for host in hosts}
    for node in plan.nodes:
        if node.name in vacated or node.name in former_hosts.keys() - host_by_node.keys():
            del former_hosts[node.name]
            plan = as_new_server(plan, node, template)
    for node in plan.nodes:
        if host := host_by_node.get(node.name):
            plan = _as_host(plan, node, host, former_hosts.get(node.name))

    stored = tuple(_without_hardware(host) if host.becomes_node else host for host in hosts)
    choices = replace(plan.migration or MigrationChoices(), hosts=stored)
    return _with_known_certifications(with_migration(plan, choices), former_models)


def _with_known_certifications(plan: Plan, former_models: dict[str, str]) -> Plan:
    """Apply the catalog's result for a server model to a further host of that model."""
    further_nodes = [
        node
        for _, node in kept_hosts(plan)
        if node.model and model_name(node) != former_models.get(node.name)
    ]

    def of_other_servers(group: LikeParts) -> Certification | None:
        others = [part for part in group.parts.values() if part not in further_nodes]
        if len(others) == len(group.parts):
            return None
        return common(part.certification for part in others)

    return with_certifications(plan, of_other_servers) if further_nodes else plan


def nodes_of_retired_hosts(plan: Plan, hosts: Sequence[OldHost]) -> list[str]:
    """Return the nodes whose hosts are no longer kept in ``hosts``, under any name."""
    host_names = {host.name for host in hosts if host.becomes_node}
    node_names = {host.becomes_node for host in hosts}
    return [
        node.name
        for host, node in kept_hosts(plan)
        if host.name not in host_names and node.name not in node_names
    ]


def follow_kept_hosts(before: Plan, after: Plan) -> Plan:
    """Move hardware between hosts and nodes after an edit on a page of details, or an import."""
    if after.migration is None or after.migration == before.migration:
        return after
    former_hosts = {host.name: host for host, _ in kept_hosts(before)}
    kept = {pair.host.name: pair for pair in kept_hosts(after)}
    plan = after
    for index, stored in enumerate(after.migration.hosts):
        position = ("migration", "hosts", index)
        has_hardware = stored != _without_hardware(stored)
        if stored.name in kept and has_hardware:
            host, node = kept[stored.name]
            known_values = {names: value for names, value in _hardware(host).items() if value}
            gaps = {
                names: value
                for names, value in known_values.items()
                if find_value(node, names) is None or is_assumed(plan, "nodes", node.name, *names)
            }
            plan = replace_at(_with_values(plan, node, gaps), position, _without_hardware(stored))
        elif stored.name in former_hosts and not (stored.becomes_node or has_hardware):
            former = former_hosts[stored.name]
            retired = replace(
                stored, model=former.model, processor=former.processor, memory_gib=former.memory_gib
            )
            plan = replace_at(plan, position, retired)
    return plan


def _without_hardware(host: OldHost) -> OldHost:
    return replace(host, model=None, processor=None, memory_gib=None)


def _with_nodes_chosen(
    plan: Plan, hosts: Sequence[OldHost], added: Sequence[Node]
) -> list[OldHost]:
    """Give each kept host its present node, its namesake, or else one of the last nodes."""
    kept = [host for host in hosts if host.becomes_node]
    present = {host.name: node.name for host, node in kept_hosts(plan)}
    wishes = [(host, present.get(host.name)) for host in kept]
    wishes += [(host, host.becomes_node) for host in kept]
    wishes += [(host, computer_name(host.name)) for host in kept]
    free_nodes = dict(plan.node_by_name)
    chosen: dict[str, str] = {}
    for host, node_name in wishes:
        if host.name not in chosen and node_name and node_name.casefold() in free_nodes:
            chosen[host.name] = free_nodes.pop(node_name.casefold()).name

    best_last = sorted(free_nodes.values(), key=lambda node: (node in added, bool(node.owned)))
    for host in reversed(kept):
        if host.name not in chosen:
            chosen[host.name] = best_last.pop().name
    return [replace(host, becomes_node=chosen.get(host.name)) for host in hosts]


def _hardware(host: OldHost) -> dict[Names, Any]:
    vendor, model = split_vendor(host.model or "")
    server = Node(
        name=host.name,
        vendor=vendor,
        model=model,
        processor=host.processor or Processor(),
        memory_gib=host.memory_gib,
    )
    return {names: find_value(server, names) for names in HOST_HARDWARE}


def _as_host(plan: Plan, node: Node, host: OldHost, former: OldHost | None) -> Plan:
    """Write a host's hardware to its node. ``former`` is the host that the node was so far."""
    values = _hardware(host)
    if former:
        values = _corrections(node, former, host)
    elif node.owned:  # The node already describes this server, so the host only adds to it.
        for names in HOST_HARDWARE:
            is_guess = names in SIZES and is_assumed(plan, "nodes", node.name, *names)
            if getattr(host, _host_field(names)) is None and not is_guess:
                del values[names]
    else:
        plan = _with_other_server(plan, node)
    values["owned",] = True
    return _with_values(plan, node, values)


def _host_field(names: Names) -> str:
    return "model" if names == ("vendor",) else names[0]


def _corrections(node: Node, former: OldHost, host: OldHost) -> dict[Names, Any]:
    """Return the node's values that change. A memory upgrade stays while it still adds memory."""
    values = {}
    for names, value in _hardware(host).items():
        field = _host_field(names)
        if getattr(host, field) != getattr(former, field) or find_value(node, names) is None:
            values[names] = value
    if former.model and host.model != former.model:
        values["certification",] = None
    if host.processor != former.processor:
        values |= {(mark,): None for mark in PROCESSOR_MARKS}
    if host.memory_gib != former.memory_gib and node.owned_memory_gib:
        is_upgraded = 0 < (host.memory_gib or 0) < (node.memory_gib or 0)
        values["owned_memory_gib",] = values.pop(("memory_gib",)) if is_upgraded else None
    return values


def with_planned_memory(plan: Plan, host_name: str, memory_gib: float | None) -> Plan:
    """Upgrade a kept host's memory to this amount. None removes the upgrade."""
    for host, node in kept_hosts(plan):
        if host.name == host_name and host.memory_gib:
            planned_gib = max(memory_gib or 0, host.memory_gib)
            owned_gib = host.memory_gib if planned_gib > host.memory_gib else None
            values: dict[Names, Any] = {
                ("memory_gib",): planned_gib,
                ("owned_memory_gib",): owned_gib,
            }
            return _with_values(plan, node, values)
    return plan


def as_new_server(plan: Plan, node: Node, template: Node | None) -> Plan:
    """Make a node like the other new servers, or leave it to the designer if there are none."""
    plan = _with_other_server(plan, node)
    if template is None:
        return _with_values(plan, node, dict.fromkeys(HOST_HARDWARE))
    fields = (*HOST_HARDWARE, ("certification",))
    plan = _with_values(plan, node, {names: find_value(template, names) for names in fields})
    suggested = [names for names in fields if is_assumed(plan, "nodes", template.name, *names)]
    return assume_values(plan, [("nodes", node.name, *names) for names in suggested])


def _with_other_server(plan: Plan, node: Node) -> Plan:
    cleared: dict[str, Any] = dict.fromkeys(SERVER_FACTS)
    blank = replace(without_marks(node), **cleared)
    return replace(plan, nodes=tuple(blank if other == node else other for other in plan.nodes))


def _with_values(plan: Plan, node: Node, values: dict[Names, Any]) -> Plan:
    in_plan = {("nodes", node.name, *names): value for names, value in values.items()}
    return with_entered(plan, in_plan)
