"""Gives the servers and NICs that an edit names the facts that are known about their models.

A fact fills an empty value or replaces an assumed one, even for the client's own hardware, which no
stage may resize. It follows only a change of the model, so stored plans keep their values.
"""

from collections.abc import Iterator
from dataclasses import replace
from typing import Any

from planner.engine.core.editing.assumptions import is_assumed
from planner.engine.core.hardware.known_hardware.adapters import (
    find_adapter,
    lacks_rdma,
    usual_rdma,
)
from planner.engine.core.hardware.known_hardware.nodes import known_cores
from planner.engine.core.hardware.known_hardware.processors import is_processor_model
from planner.engine.core.paths import Names, find_value
from planner.engine.designer.assumptions import assume_values, with_entered
from planner.engine.designer.edit import Edit
from planner.engine.designer.stages.nodes import suggested_sockets
from planner.engine.designer.stages.servers import CORES
from planner.engine.schema import Nic, Node, Processor

Fact = tuple[Names, Any]  # a path within the node, and its value


def with_model_facts(edit: Edit) -> Edit:
    """Return the edit with the facts written. In a handmade plan, they count as entered."""
    plan = edit.after
    if plan.nodes is edit.before.nodes:
        return edit
    values = {}
    requested_fields = set(edit.requested_fields)
    for node in plan.nodes:
        former = edit.former("nodes", node.name) or Node(name=node.name)
        for names, fact in _facts(former, node):
            value = find_value(node, names)
            value_path = ("nodes", node.name, *names)
            if value != fact and (value is None or is_assumed(plan, *value_path)):
                values[value_path] = fact
        if _has_lost_its_model(former.processor, node.processor) and edit.designs("nodes"):
            requested_fields.add(CORES)
    if not values and requested_fields == edit.requested_fields:
        return edit
    plan = with_entered(plan, values)
    if edit.designs("nodes"):
        plan = assume_values(plan, values)
    return replace(edit, after=plan, requested_fields=frozenset(requested_fields))


def _has_lost_its_model(former: Processor, processor: Processor) -> bool:
    return is_processor_model(former.model) and not is_processor_model(processor.model)


def _facts(former: Node, node: Node) -> Iterator[Fact]:
    if former == node:
        return
    yield from _processor_facts(former, node)
    for nic in node.nics:
        if nic.model and nic not in former.nics:
            yield from _adapter_facts(nic)


def _processor_facts(former: Node, node: Node) -> Iterator[Fact]:
    old, new = former.processor, node.processor
    are_cores_cleared = old.cores_per_socket is not None and new.cores_per_socket is None
    if (new.model != old.model or are_cores_cleared) and is_processor_model(new.model):
        # For an unknown model, this is None, which makes the cores a question.
        yield ("processor", "cores_per_socket"), known_cores(node)

    sockets = suggested_sockets(node)
    if sockets != suggested_sockets(former) and (sockets == 1 or new.sockets):
        yield ("processor", "sockets"), sockets


def _adapter_facts(nic: Nic) -> Iterator[Fact]:
    adapter = find_adapter(nic.model)
    if adapter is None:
        return
    if (nic.speed_gbps or 0) > adapter.max_gbps:
        yield ("nics", nic.name, "speed_gbps"), adapter.max_gbps
    if not adapter.rdma or lacks_rdma(adapter, nic.rdma):
        yield ("nics", nic.name, "rdma"), usual_rdma(adapter)
