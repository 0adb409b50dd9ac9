"""Groups a plan's hardware for the wizard's certification questions.

The models may not be chosen yet, so servers and ports are also identified by their configuration.
"""

from __future__ import annotations

from collections.abc import Hashable
from typing import Any

from planner.engine.core.caching import once_per_plan
from planner.engine.core.editing.assumptions import is_assumed
from planner.engine.core.hardware.components import (
    PORTS,
    HardwareKey,
)
from planner.engine.core.hardware.like_parts import LikeParts, group_parts, model_key
from planner.engine.core.plan import Plan
from planner.engine.schema import Hba, Nic, Node, Processor


@once_per_plan
def hardware_kinds(plan: Plan) -> list[LikeParts]:
    """Group the servers, ports and arrays, so that each group needs one certification."""

    def group_key(part_key: HardwareKey, part: Any) -> Hashable:
        if isinstance(part, Node):
            return _server_key(part)
        if isinstance(part, Nic | Hba):
            return _port_key(plan, part_key, part)
        return model_key(part)

    return [group for group in group_parts(plan, group_key) if group.kind is not Processor]


def _server_key(node: Node) -> Hashable:
    """Identify a server by its model and CPU vendor, or else by its processors and memory."""
    processor = node.processor
    if node.model:
        return model_key(node), processor.vendor
    return model_key(node), processor.sockets, model_key(processor), node.memory_gib


def _port_key(plan: Plan, part_key: HardwareKey, port: Nic | Hba) -> Hashable:
    """Identify a port by its card if only that is known, and otherwise by ``model_key``.

    Cards in different nodes are alike if they have the same name and the same kinds of ports.
    """
    card = entered_card(plan, part_key, port)
    if port.model or not card:
        return model_key(port)
    _, node_name, _ = part_key
    node = plan.node_by_name[node_name.casefold()]
    node_ports = node.nics if isinstance(port, Nic) else node.hbas
    kinds_on_card = frozenset(model_key(other) for other in node_ports if other.card == card)
    return card.casefold(), kinds_on_card


def entered_card(plan: Plan, part_key: HardwareKey, part: Any) -> str | None:
    """Return the name of a port's card, or None if it is assumed or not set."""
    kind, node, port = part_key
    if kind not in PORTS:
        return None
    is_entered = not is_assumed(plan, "nodes", node, PORTS[kind], port, "card")
    return part.card if is_entered else None
