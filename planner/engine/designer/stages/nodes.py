"""Designs the number of nodes, their features, and their NIC ports and cards."""

from dataclasses import replace
from typing import Any

from planner.engine.core.editing.copies import copy_as
from planner.engine.core.editing.value_changes import changes
from planner.engine.core.hardware.known_hardware.nodes import fitting_sockets, known_vendor
from planner.engine.core.hardware.rooms import rooms_of
from planner.engine.core.paths import Names, map_parts
from planner.engine.core.plan import Plan, at_least
from planner.engine.core.structure import UNSET, shape_of
from planner.engine.designer.assumptions import has_reason
from planner.engine.designer.edit import Edit, Values, only_missing
from planner.engine.designer.networks.nic_cards import (
    cards_for,
    has_like_nics,
    nic_kind,
    usual_nics,
)
from planner.engine.designer.node_copies import NODE_NAME_FIELD, has_usual_count, with_node_count
from planner.engine.designer.reasons import REASONS, USUAL_NODE_COUNT
from planner.engine.designer.stage import stage
from planner.engine.schema import Nic, Node
from planner.engine.sizing.node_count import THREADS_PER_CORE
from planner.engine.sizing.node_size import SOCKETS, USUAL_NODES, usual_node_count

POWER_FEEDS = ("A", "B")
WORKLOAD = (
    "vms/*/count",
    "vms/*/vcpus",
    "vms/*/memory_gib",
    "capacity",
    "windows_server",
    "storage/type",
    "scenario",
)
MODELS = ("nodes/*/model", "nodes/*/processor/model")
PAIR_CONDITIONS = (  # what ``pair_obstacle`` reads, besides the workload
    *MODELS,
    "assumed",
    "edition",
    "licenses",
    "quorum/witness/type",
    "nodes/*/memory_gib",
    "nodes/*/processor",
    "nodes/*/drives",
    "storage/volumes/*/resiliency",
    "vms/*/owners",
    "vms/*/anti_affinity",
)
FEATURES: Values = {"x64": True, "hardware_virtualization": True, "slat": True, "dep": True}


@stage(reads=[*WORKLOAD, *PAIR_CONDITIONS, "sites/*"])
def count_nodes(plan: Plan, edit: Edit) -> Plan:
    """Add or remove nodes until their number is entered, or the client owns one."""
    is_still_marked_as_assumed = has_reason(plan, NODE_NAME_FIELD, USUAL_NODE_COUNT)
    is_count_assumed = has_usual_count(edit.before) and is_still_marked_as_assumed
    if not is_count_assumed or not plan.vms:
        return plan
    count = _suggested_count(plan, edit)
    if count == len(plan.nodes):
        return plan
    for surplus_node in plan.nodes[count:]:
        differences = changes(plan.nodes[0], surplus_node, ("nodes", surplus_node.name))
        if any(edit.is_entered(*difference.names) for difference in differences):
            return plan  # Removing this node would lose a value that only it has.
    return with_node_count(plan, count, edit.others)


def _suggested_count(plan: Plan, edit: Edit) -> int:
    before, present_count = edit.before, len(plan.nodes)
    # Even for known servers, a number that nobody entered must divide between the rooms.
    if "rooms" in edit.answers and len(rooms_of(plan)) != len(rooms_of(before)):
        return usual_node_count(plan)
    if plan.is_existing or edit.keeps_hardware or any(node.owned for node in plan.nodes):
        return present_count
    count = usual_node_count(plan)
    if any(edit.is_entered("nodes", node.name, "memory_gib") for node in plan.nodes):
        # The usual number presumes that the servers grow too, so only decide about a pair.
        if present_count > USUAL_NODES or rooms_of(plan):
            return present_count
        count = min(count, USUAL_NODES)
    was_sized = before.vms and not before.is_existing
    if count < present_count and was_sized and count >= usual_node_count(before):
        return present_count  # Only an edit that lowers the suggestion removes a node.
    return count


@stage(reads=["nodes/*/nics/*"])
def complete_new_nodes(plan: Plan, edit: Edit) -> Plan:
    """Complete a node that was added without NICs, so that it is like the others."""
    template = next((node for node in reversed(plan.nodes) if node.nics), None)
    if template is None or not edit.designs("nodes"):
        return plan

    def complete(names: Names, node: Node) -> Any:
        if node.nics or not edit.is_new(*names):
            return node
        return _fill_from_template(node, copy_as(template, node.name), "nodes/*")

    return map_parts(plan, "nodes/*", complete)


def _fill_from_template(part: Any, template: Any, pattern: str) -> Any:
    """Copy the values that a part lacks from the same part of another node.

    Only the fields in ``REASONS`` may be assumed, so facts such as the model are not copied.
    """
    values = {}
    for field, nested in shape_of(type(part)).items():
        value = getattr(part, field)
        template_value = getattr(template, field)
        field_pattern = f"{pattern}/{field}"
        if nested is None:  # a plain value, such as the memory
            if value in UNSET and field_pattern in REASONS:
                values[field] = template_value
        elif field == "interfaces":  # These have no names, and are copied whole.
            values[field] = value or template_value
        elif nested.is_list:  # such as the NICs
            values[field] = value or _items_like(template_value, f"{field_pattern}/*")
        elif value and template_value:  # an object, such as the processor
            values[field] = _fill_from_template(value, template_value, field_pattern)
    return replace(part, **values)


def _items_like(templates: tuple[Any, ...], pattern: str) -> tuple[Any, ...]:
    items = []
    for template in templates:
        blank_item = type(template)(name=template.name)
        items.append(_fill_from_template(blank_item, template, pattern))
    return tuple(items)


@stage(
    reads=["windows_server", *MODELS, "nodes/*/processor/sockets"],
    fills=["nodes/*/processor", "nodes/*/numa_nodes"],
)
def suggest_features(plan: Plan, edit: Edit) -> Plan:
    """Assume the processor, memory and security features of a typical server."""
    is_modern = at_least(plan.windows_server, "2016")
    are_first_nodes = not edit.before.nodes and edit.designs("nodes/*/name")

    def node_values(node: Node) -> Values:
        return {
            "ecc_memory": True,
            "secure_boot": is_modern,
            "power_feeds": node.power_feeds or POWER_FEEDS,
            "numa_nodes": node.processor.sockets,
        }

    def with_processor(names: Names, node: Node) -> Node:
        place = (*names, "processor")
        values = _processor_values(plan, node)
        processor = edit.suggest_for(place, node.processor, values, fill_empty=are_first_nodes)
        former = edit.former(*names)
        if known_vendor(node) != (known_vendor(former) if former else None):
            values = {"vendor": known_vendor(node)}
            is_designed = edit.designs("nodes/*/processor")
            processor = edit.suggest_for(place, processor, values, fill_empty=is_designed)
        return node if processor is node.processor else replace(node, processor=processor)

    plan = map_parts(plan, "nodes/*", with_processor)
    plan = edit.suggest(plan, "nodes/*", node_values, fill_empty=are_first_nodes)
    follows_version = edit.changed(plan, "windows_server") and edit.designs("nodes/*/secure_boot")
    tpm = "2.0" if is_modern else None
    return edit.suggest(
        plan, "nodes/*", {"tpm": tpm}, fill_empty=follows_version or are_first_nodes
    )


def suggested_sockets(node: Node) -> int:
    return fitting_sockets(node, SOCKETS)


def _processor_values(plan: Plan, node: Node) -> Values:
    sockets = suggested_sockets(node)
    usual_values = {**FEATURES, "sockets": sockets, "threads_per_core": THREADS_PER_CORE}
    return only_missing(usual_values, node.processor)


@stage(
    reads=["windows_server", "storage/type"],
    fills=["nodes/*/nics/*/speed_gbps", "nodes/*/nics/*/rdma"],
)
def suggest_nic_types(plan: Plan, edit: Edit) -> Plan:
    """Keep the NICs typical for the version and the storage, until their model is known."""
    usual_kind = usual_nics(plan)[0]
    has_other_usual_kind = not edit.is_first_design and usual_kind != usual_nics(edit.before)[0]
    speed_gbps, rdma = usual_kind
    usual_values = {"speed_gbps": speed_gbps, "rdma": rdma}

    def nic_values(nic: Nic) -> Values:
        is_real_hardware = plan.is_existing or nic.model or nic.certification
        if has_other_usual_kind and not is_real_hardware:
            return usual_values
        return only_missing(usual_values, nic)

    return edit.suggest(plan, "nodes/*/nics/*", nic_values)


@stage(reads=["nodes/*/nics/*/speed_gbps", "nodes/*/nics/*/rdma"], fills=["nodes/*/nics/*/card"])
def assign_nic_cards(plan: Plan, edit: Edit) -> Plan:
    """Spread the ports over cards. They move only if their kinds change and no card was entered."""
    if not (plan.nodes and has_like_nics(plan)):
        return plan
    node = plan.nodes[0]
    kinds = [nic_kind(nic) for nic in node.nics]
    former_nics = edit.before.nodes[0].nics if edit.before.nodes else ()
    has_same_kinds = kinds == [nic_kind(nic) for nic in former_nics]
    has_entered_card = any(
        edit.is_entered("nodes", node.name, "nics", nic.name, "card") for nic in node.nics
    )
    keeps_cards = has_same_kinds or has_entered_card or plan.is_change or edit.answers.get("cards")
    card_by_nic = {nic.name: card for nic, card in zip(node.nics, cards_for(kinds), strict=True)}

    def nic_values(nic: Nic) -> Values:
        card = nic.card if nic.card and keeps_cards else card_by_nic.get(nic.name, nic.card)
        return {"card": card, "sr_iov": bool(nic.sr_iov)}

    return edit.suggest(plan, "nodes/*/nics/*", nic_values)


STAGES = (count_nodes, complete_new_nodes, suggest_features, suggest_nic_types, assign_nic_cards)
