"""Designs the clusters of a split plan around the hardware that the client keeps."""

import math
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import replace
from typing import Any

from planner.engine.core.grouping import common
from planner.engine.core.paths import change_part, path, with_value
from planner.engine.core.plan import Plan
from planner.engine.core.running.baseline import devices
from planner.engine.core.running.kept_hosts import existing_hosts, kept_hosts
from planner.engine.core.running.ownership import added_memory_gib, existing_array, existing_server
from planner.engine.designer.answering import answers_of, change_answers, first_design
from planner.engine.designer.changes.host_nodes import ANY_NODE
from planner.engine.designer.questions.cards import NodeCards, cards_of
from planner.engine.designer.questions.kept_switches import switch_group
from planner.engine.designer.questions.question import AnswersError
from planner.engine.schema import Node

ARRAY_ANSWERS = (
    "owns_storage",
    "array_vendor",
    "array_model",
    "usable_gib",
    "controllers",
    "standby",
    "single_subnet",
)
LAN_ANSWERS = ("owns_switches", "switches", "stacked", "switch_model", "switch_speed")
STORAGE_SWITCH_ANSWERS = (
    "owns_storage_switches",
    "switches",
    "storage_switch_model",
    "storage_switch_speed",
)


def with_hardware_still_kept(clusters: Sequence[Plan], whole: Plan) -> list[Plan]:
    """Design each cluster that uses any of the hardware that ``whole`` keeps.

    A cluster that shares a host keeps none, because its order of work would overlook the other VMs.
    """
    kept_names = {host.name for host, _ in kept_hosts(whole)}
    plans = list(clusters)
    for index, cluster in enumerate(clusters):
        others = (*plans[:index], *plans[index + 1 :])
        names = {host.name for host in existing_hosts(cluster)}
        shares_host = any(host.name in names for other in others for host in existing_hosts(other))
        values = _equipment_answers(whole, _data_share(cluster, clusters))
        if names & kept_names and not shares_host:
            values["hosts"] = tuple(
                replace(host, becomes_node=ANY_NODE) if host.name in kept_names else host
                for host in existing_hosts(cluster)
            )
        if values:
            with suppress(AnswersError):  # The page then reports what is no longer kept.
                plan = first_design(cluster, answers_of(cluster).given(**values, others=others))
                plan = _with_subnet_support(plan, whole)
                plans[index] = _with_ordered_memory(_with_host_cards(plan, whole, others), whole)
    return plans


def _with_subnet_support(plan: Plan, whole: Plan) -> Plan:
    """Keep what the vendor of the client's array has said, which is not among the answers."""
    if not answers_of(whole).owns_storage:
        return plan
    support = common(array.single_subnet_support for array in whole.storage.arrays)
    return with_value(plan, "storage/arrays/*/single_subnet_support", support)


def hosts_no_longer_kept(clusters: Sequence[Plan], whole: Plan) -> list[str]:
    still_kept = {host.name for cluster in clusters for host, _ in kept_hosts(cluster)}
    return [host.name for host, _ in kept_hosts(whole) if host.name not in still_kept]


def kept_equipment(plan: Plan) -> set[type]:
    """Return which kinds of equipment, out of arrays and switches, the client provides."""
    if plan.is_existing:
        return set()
    return {type(device) for device in devices(plan) if device.owned} - {Node}


def _equipment_answers(whole: Plan, share: float) -> dict[str, Any]:
    """Describe the client's array and switches, with a ``share`` of the array's free space."""
    if not kept_equipment(whole):
        return {}
    answers = answers_of(whole)
    names = [*ARRAY_ANSWERS] if answers.owns_storage else []
    # The answers would also mark a switch that is still to be ordered as the client's.
    for for_storage, switch_answers in ((False, LAN_ANSWERS), (True, STORAGE_SWITCH_ANSWERS)):
        switches = switch_group(whole, for_storage=for_storage)
        if switches and all(switch.owned for switch in switches):
            names += switch_answers
    values = {name: getattr(answers, name) for name in names if answers.is_entered(name)}
    if "usable_gib" in values:  # without any expansion that is still to be ordered
        values["usable_gib"] = existing_array(whole.storage.arrays[0]).usable_gib
    if answers.owns_storage and answers.array_free_gib is not None:
        values["array_free_gib"] = math.floor(share * answers.array_free_gib)
    return values


def _data_share(cluster: Plan, clusters: Sequence[Plan]) -> float:
    def disk_gib(plan: Plan) -> float:
        return sum(vm.count * (disk.size_gib or 0) for vm in plan.vms for disk in vm.disks)

    total_gib = sum(map(disk_gib, clusters))
    return disk_gib(cluster) / total_gib if total_gib else 1 / len(clusters)


def _with_host_cards(plan: Plan, whole: Plan, others: tuple[Plan, ...]) -> Plan:
    cards_by_host = {
        host.name: cards_of(whole, [existing_server(node)]) for host, node in kept_hosts(whole)
    }
    node_cards = tuple(
        NodeCards(node.name, cards_by_host[host.name]) for host, node in kept_hosts(plan)
    )
    if not any(card.is_entered for entry in node_cards for card in entry.cards):
        return plan
    answers = answers_of(plan)
    first_cards = dict(node_cards).get(plan.nodes[0].name, answers.cards)
    return change_answers(
        plan, answers.given(cards=first_cards, node_cards=node_cards, others=others)
    )


def _with_ordered_memory(plan: Plan, whole: Plan) -> Plan:
    upgraded = {host.name: node for host, node in kept_hosts(whole) if added_memory_gib(node)}
    for host, node in kept_hosts(plan):
        if planned := upgraded.get(host.name):
            memory = {"memory_gib": planned.memory_gib, "owned_memory_gib": host.memory_gib}
            plan = change_part(plan, path("nodes", node.name), **memory) or plan
    return plan
