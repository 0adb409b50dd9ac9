"""The number of nodes, their features, and their NIC ports and cards."""

from dataclasses import replace
from typing import Any

from planner.core.copies import copy_as
from planner.core.derived_values import processor_vendor
from planner.core.paths import Names, map_parts
from planner.core.plan import Plan, at_least
from planner.core.structure import UNSET, shape_of
from planner.core.value_changes import changes
from planner.designer.assumptions import has_reason
from planner.designer.edit import Edit, Values, stage
from planner.designer.nic_cards import cards_for, has_like_nics, nic_kind, usual_nics
from planner.designer.node_copies import NAMES, has_usual_count, with_node_count
from planner.designer.reasons import REASONS, USUAL_NODE_COUNT
from planner.schema import Nic, Node, Processor
from planner.sizing.node_count import THREADS_PER_CORE
from planner.sizing.node_size import SOCKETS, usual_node_count

POWER_FEEDS = ("A", "B")
WORKLOAD = "vms/*/count vms/*/vcpus vms/*/memory_gib capacity windows_server storage/type"
FEATURES = dict.fromkeys(("x64", "hardware_virtualization", "slat", "dep"), True)


@stage(WORKLOAD)
def node_count(plan: Plan, edit: Edit) -> Plan:
    """Add or remove nodes until somebody chooses their number or describes one of them."""
    is_open = has_usual_count(edit.before) and has_reason(plan, NAMES, USUAL_NODE_COUNT)
    if not (is_open and plan.vms) or plan.is_existing or any(node.owned for node in plan.nodes):
        return plan
    count = usual_node_count(plan)
    is_sized = not any(edit.is_entered("nodes", e.name, "memory_gib") for e in plan.nodes)
    own = (
        e for node in plan.nodes[count:] for e in changes(plan.nodes[0], node, ("nodes", node.name))
    )
    if count == len(plan.nodes) or not is_sized or any(edit.is_entered(*e.names) for e in own):
        return plan
    return with_node_count(plan, count, edit.others)


@stage("nodes/*/nics/*")
def new_nodes(plan: Plan, edit: Edit) -> Plan:
    """Complete a node that was added without NICs, so that it is like the others."""
    like = next((node for node in reversed(plan.nodes) if node.nics), None)

    def complete(at: Names, node: Node) -> Any:
        if like is None or node.nics or edit.former(*at) or not edit.designs("nodes"):
            return node
        return _filled(node, copy_as(like, node.name), "nodes/*/")

    return map_parts(plan, "nodes/*", complete)


def _filled(part: Any, like: Any, start: str) -> Any:
    """Copy the values that a part lacks from ``like``, except for facts such as the model."""
    values = {}
    for name, inner in shape_of(type(part)).items():
        own, other = getattr(part, name), getattr(like, name)
        if inner and not inner[1] and own and other:
            values[name] = _filled(own, other, f"{start}{name}/")
        elif inner and inner[1] and not own and name != "interfaces":
            values[name] = tuple(
                _filled(inner[0](name=e.name), e, f"{start}{name}/*/") for e in other
            )
        elif own in UNSET and (start + name in REASONS or name == "interfaces"):
            values[name] = other
    return replace(part, **values)


@stage(
    "windows_server nodes/*/processor/model nodes/*/processor/sockets",
    writes="nodes/*/processor/ nodes/*/numa_nodes",
)
def features(plan: Plan, edit: Edit) -> Plan:
    is_current = at_least(plan.windows_server, "2016")
    are_new = not edit.before.nodes and edit.designs("nodes/*/name")

    def of_node(node: Node) -> Values:
        usual = {
            "ecc_memory": True,
            "secure_boot": is_current,
            "power_feeds": node.power_feeds or POWER_FEEDS,
        }
        return {**usual, "numa_nodes": node.processor.sockets}

    def vendor(processor: Processor) -> Values:
        return {"vendor": processor_vendor(processor.model)}

    def usual(processor: Processor) -> Values:
        values = {**FEATURES, "sockets": SOCKETS, "threads_per_core": THREADS_PER_CORE}
        return {name: each for name, each in values.items() if getattr(processor, name) is None}

    plan = edit.suggest(plan, "nodes/*/processor", usual, fill=are_new)
    plan = edit.suggest(plan, "nodes/*", of_node, fill=are_new)
    if edit.changed(plan, "nodes/*/processor/model"):
        plan = edit.suggest(
            plan, "nodes/*/processor", vendor, fill=edit.designs("nodes/*/processor")
        )
    fill = edit.changed(plan, "windows_server") and edit.designs("nodes/*/secure_boot")
    return edit.suggest(
        plan, "nodes/*", {"tpm": "2.0" if is_current else None}, fill=fill or are_new
    )


@stage("windows_server storage/type", writes="nodes/*/nics/*/speed_gbps nodes/*/nics/*/rdma")
def nic_types(plan: Plan, edit: Edit) -> Plan:
    """Keep the NICs typical for the version and the storage, until their model is known."""
    was, now = usual_nics(edit.before)[0], usual_nics(plan)[0]

    def usual(nic: Nic) -> Values:
        is_chosen = (
            edit.is_first or plan.is_existing or nic.model or nic.certification or was == now
        )
        values = zip(("speed_gbps", "rdma"), now, strict=True)
        return {name: each for name, each in values if not is_chosen or getattr(nic, name) is None}

    return edit.suggest(plan, "nodes/*/nics/*", usual)


@stage("nodes/*/nics/*/speed_gbps nodes/*/nics/*/rdma", writes="nodes/*/nics/*/card")
def nic_cards(plan: Plan, edit: Edit) -> Plan:
    if not (plan.nodes and has_like_nics(plan)):
        return plan
    was, now = (
        [nic_kind(e) for node in each.nodes[:1] for e in node.nics] for each in (edit.before, plan)
    )
    nics = plan.nodes[0].nics
    is_known = any(
        edit.is_entered("nodes", plan.nodes[0].name, "nics", e.name, "card") for e in nics
    )
    cards = dict(zip((nic.name for nic in nics), cards_for(now), strict=True))

    def usual(nic: Nic) -> Values:
        is_kept = nic.card and (is_known or was == now or edit.answers.get("cards"))
        return {
            "card": nic.card if is_kept else cards.get(nic.name, nic.card),
            "sr_iov": bool(nic.sr_iov),
        }

    return edit.suggest(plan, "nodes/*/nics/*", usual)


STAGES = (node_count, new_nodes, features, nic_types, nic_cards)
