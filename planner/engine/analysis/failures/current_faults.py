"""Decides how the failure analysis treats the parts that are already broken.

A witness or a port counts as failed in every simulation. The rules about the design do not see it
that way, or an unplugged cable would become a design flaw. Other faults are assumed to be repaired.
"""

from planner.engine.analysis.failures.components import Component, components_of
from planner.engine.core.caching import once_per_plan
from planner.engine.core.paths import names_in
from planner.engine.core.plan import Plan
from planner.engine.core.running.health import (
    current_faults,
    fault_heading,
    faults_preventing_drain,
)
from planner.engine.core.running.unread_nodes import unread_nodes
from planner.engine.schema import Observation

NODE_LOST = ("node_down", "storage_disconnected")
PORT_KINDS = {"nics": "nic", "hbas": "hba"}


@once_per_plan
def already_down(plan: Plan) -> tuple[Component, ...]:
    parts = (_component(plan, fault) for fault in current_faults(plan))
    return tuple(part for part in parts if part)


def ports_down_on(plan: Plan, node: str) -> tuple[Component, ...]:
    return tuple(part for part in already_down(plan) if part.names[:1] == (node,))


def withholds_failure_table(plan: Plan) -> bool:
    """Return whether a summary of failures would count on a node that may not take over VMs."""
    has_lost_node = any(fault.kind in NODE_LOST for fault in current_faults(plan))
    return has_lost_node or bool(unread_nodes(plan))


def assumed_repairs(plan: Plan) -> list[Observation]:
    return [fault for fault in faults_preventing_drain(plan) if not _component(plan, fault)]


def faults_caveat(plan: Plan) -> str:
    """Say which faults the results include, and whether they depend on a repair."""
    sentences = []
    if parts := already_down(plan):
        nouns = ["the offline witness"] if Component("witness") in parts else []
        if port_count := len(parts) - len(nouns):
            nouns.append(f"the {'port' if port_count == 1 else 'ports'} without a link")
        sentences.append(f"These results take {' and '.join(nouns)} into account.")
    if repairs := assumed_repairs(plan):
        faults = "this fault is" if len(repairs) == 1 else "this and the other faults are"
        sentences.append(
            f"{fault_heading(repairs[0])}, and the results assume that {faults} repaired."
        )
    return " ".join(sentences)


def _component(plan: Plan, fault: Observation) -> Component | None:
    match fault.kind, names_in(fault.subject):
        case "witness_offline", _:
            broken = Component("witness")
        case "link_down", ["nodes", node, ports, port] if ports in PORT_KINDS:
            broken = Component(PORT_KINDS[ports], (node, port))
        case _:
            return None
    return next((part for part in components_of(plan) if part.key == broken.key), None)
