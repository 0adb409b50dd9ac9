"""The existing hosts that are reinstalled as nodes of the new cluster.

Only the node stores the hardware of such a *kept* host, so read hosts with ``existing_hosts``.
"""

from collections.abc import Collection
from dataclasses import replace
from typing import Any, NamedTuple

from planner.engine.core.caching import once_per_plan
from planner.engine.core.editing.assumptions import is_assumed
from planner.engine.core.hardware.components import model_name
from planner.engine.core.hardware.known_hardware.processors import processor_vendor
from planner.engine.core.paths import Names, find_value, map_parts
from planner.engine.core.plan import Plan
from planner.engine.core.running.ownership import existing_server
from planner.engine.core.text.computer_names import computer_name
from planner.engine.schema import Node, OldHost, Processor

# The values of a node that describe its host
HOST_HARDWARE: tuple[Names, ...] = (
    ("vendor",),
    ("model",),
    ("processor", "vendor"),
    ("processor", "model"),
    ("processor", "sockets"),
    ("processor", "cores_per_socket"),
    ("memory_gib",),
)


class KeptHost(NamedTuple):
    """A host with today's hardware, and the node that it becomes, with any upgrades."""

    host: OldHost
    node: Node


def kept_hosts(plan: Plan) -> tuple[KeptHost, ...]:
    """Return the kept hosts in their listed order. If two name one node, only the first is kept."""
    pairs = _hosts_with_nodes(plan)
    return pairs if pairs and plan.moves_from_hosts else ()


@once_per_plan
def _hosts_with_nodes(plan: Plan) -> tuple[KeptHost, ...]:
    kept: dict[str, KeptHost] = {}
    for host in plan.migration.hosts if plan.migration else ():
        node = plan.node_by_name.get((host.becomes_node or "").casefold())
        if node and node.name not in kept:
            kept[node.name] = KeptHost(_with_hardware(plan, host, node), node)
    return tuple(kept.values())


@once_per_plan
def existing_hosts(plan: Plan) -> tuple[OldHost, ...]:
    """Return all hosts with the hardware that they have today. What nobody entered is None."""
    kept = {host.name: host for host, _ in _hosts_with_nodes(plan)}
    stored = plan.migration.hosts if plan.migration else ()
    return tuple(kept.get(host.name, host) for host in stored)


@once_per_plan
def kept_node_names(plan: Plan) -> frozenset[str]:
    return frozenset(node.name for _, node in kept_hosts(plan))


def other_nodes(plan: Plan) -> tuple[Node, ...]:
    """Return the nodes that run no VMs today: new servers, and spare ones that the client owns."""
    return tuple(node for node in plan.nodes if node.name not in kept_node_names(plan))


def keeps_name(host_name: str, node_name: str) -> bool:
    return computer_name(host_name) == node_name.casefold()


def needs_boot_drives(host: OldHost) -> bool:
    """Return whether a kept host is known to have nothing that Windows can be installed on."""
    return bool(host.becomes_node) and host.boot_device == "sd_or_usb"


def with_hosts_retired(plan: Plan, node_names: Collection[str]) -> Plan:
    """Give the hosts of these nodes their hardware back. Call this before the nodes go."""
    retired = {
        host.name: replace(host, becomes_node=None)
        for host, node in kept_hosts(plan)
        if node.name in node_names
    }
    if not retired:
        return plan
    return map_parts(plan, "migration/hosts/*", lambda _, host: retired.get(host.name, host))


def described_hosts(plan: Plan) -> tuple[OldHost, ...]:
    """Return the existing hosts for use in another plan, which has other nodes."""
    return tuple(replace(host, becomes_node=None) for host in existing_hosts(plan))


def _with_hardware(plan: Plan, host: OldHost, node: Node) -> OldHost:
    today = existing_server(node)

    def entered(*names: str) -> Any:
        return None if is_assumed(plan, "nodes", node.name, *names) else find_value(today, names)

    processor = Processor(
        vendor=entered("processor", "vendor") or processor_vendor(today.processor.model),
        model=today.processor.model,
        sockets=entered("processor", "sockets"),
        cores_per_socket=entered("processor", "cores_per_socket"),
    )
    return replace(
        host,
        model=model_name(today) or host.model,
        processor=host.processor if processor == Processor() else processor,
        memory_gib=node.owned_memory_gib or entered("memory_gib") or host.memory_gib,
    )
