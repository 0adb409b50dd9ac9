"""Reads and writes the answers about the switches, and whether the storage needs any."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from dataclasses import replace
from typing import TYPE_CHECKING, Any

from planner.engine.analysis.network_layout.cables import TO_CLIENTS, port_groups
from planner.engine.analysis.network_layout.networks import free_name
from planner.engine.analysis.network_layout.requirements import storage_kind
from planner.engine.core.editing.assumptions import is_assumed
from planner.engine.core.editing.renaming import without_broken_references
from planner.engine.core.hardware.link_speeds import limiting_speed
from planner.engine.core.hardware.rooms import first_room_switches, switch_twins
from planner.engine.core.paths import Names, map_parts
from planner.engine.core.plan import Plan
from planner.engine.designer.assumptions import assume_changes, assume_values, with_entered
from planner.engine.designer.networks.port_patterns import ARRAY_PORTS, HBAS, PORTS
from planner.engine.designer.networks.port_traffic import has_direct_nics, storage_nics
from planner.engine.designer.networks.second_room import with_twin_switches
from planner.engine.designer.networks.wiring import UNPLUGGED
from planner.engine.designer.stages.nodes import POWER_FEEDS
from planner.engine.designer.stages.storage import POOL, SIDES, has_direct_hbas
from planner.engine.designer.stages.switches import PAIR, storage_switches, switch_names, with_twins
from planner.engine.schema import Switch

if TYPE_CHECKING:
    from planner.engine.designer.questions.answers import Answers

CAN_BE_DIRECT = ("iscsi", "fibre_channel", POOL)
# The switches of a new plan, which uses as many of them as the answers ask for
ETHERNET = (
    *(Switch(name=f"LAN-{side}", kind="ethernet") for side in SIDES),
    *(Switch(name=f"STOR-{side}", kind="ethernet", uplink_cables=0) for side in SIDES),
)
FABRICS = tuple(
    Switch(name=f"SAN-{side}", kind="fibre_channel", fabric=side, power_feeds=POWER_FEEDS)
    for side in SIDES
)


def entered_count(plan: Plan, kind: str = "ethernet") -> int | None:
    """Return the number of switches of a kind, if it is entered.

    The number has no field, so it counts as entered if each switch's ``kind`` is.
    """
    names = switch_names(plan, kind)
    if not names or any(is_assumed(plan, "switches", name, "kind") for name in names):
        return None
    return len(names)


def with_switches(plan: Plan, answers: Answers) -> Plan:
    """Provide the Ethernet switches. With Fibre Channel, the fabrics are the pair for storage."""
    count = answers.switches or PAIR
    if plan.storage.type == "fibre_channel":
        count = min(count, PAIR)
    plan = _with_switch_count(plan, "ethernet", ETHERNET[:count], answers.others)
    return _mark_count(plan, "ethernet", is_entered=bool(answers.switches))


def with_fabrics(plan: Plan, answers: Answers) -> Plan:
    if not switch_names(plan, "fibre_channel"):
        return plan
    count = answers.fabrics or PAIR
    plan = _with_switch_count(plan, "fibre_channel", FABRICS[:count], answers.others)
    return _mark_count(plan, "fibre_channel", is_entered=bool(answers.fabrics))


def _with_switch_count(
    plan: Plan, kind: str, templates: Sequence[Switch], others: Sequence[Plan]
) -> Plan:
    """Give the plan as many switches of a kind as there are ``templates``.

    If their number changes, all their cables are unplugged, and the designer lays them again.
    """
    old_switches = [switch for switch in first_room_switches(plan) if switch.kind == kind]
    if len(old_switches) == len(templates):
        return plan
    switches = _switches_to_keep(plan, old_switches, count=min(len(templates), PAIR))

    # If the client owns the switches and their number was only assumed, the user is correcting that
    # guess, so the added ones are the client's too. Raising an entered number means buying more.
    was_count_assumed = entered_count(plan, kind) is None
    is_owned = was_count_assumed and any(switch.owned for switch in old_switches)
    used_names = [switch.name for cluster in (plan, *others) for switch in cluster.switches]
    for template in templates[len(switches) :]:
        name = free_name(template.name, used_names)
        is_beside_lan = template.uplink_cables == 0 and not plan.is_existing
        switches.append(
            replace(template, name=name, owned=(is_owned and not is_beside_lan) or None)
        )

    other_switches = [switch for switch in plan.switches if switch not in old_switches]
    ethernet_first = switches + other_switches if kind == "ethernet" else other_switches + switches
    new_plan = with_twin_switches(plan, replace(plan, switches=tuple(ethernet_first)), others)
    new_plan = _unplug_from(new_plan, with_twins(plan, switch_names(plan, kind)))
    new_plan = assume_changes(plan, without_broken_references(new_plan, plan))
    buys_partner = plan.is_change and len(old_switches) == 1 and not is_owned
    if buys_partner and (speed_gbps := limiting_speed(plan, old_switches[0])):
        names = with_twins(new_plan, [switches[1].name])
        return with_entered(
            new_plan, {("switches", name, "ordered_speed_gbps"): speed_gbps for name in names}
        )
    return new_plan


def _switches_to_keep(plan: Plan, switches: list[Switch], count: int) -> list[Switch]:
    """Return up to ``count`` switches in their order, preferring those that lead to the clients."""
    client_facing = set()
    for node in plan.nodes:
        for group in port_groups(plan, node):
            if group.purposes & TO_CLIENTS:
                client_facing |= {nic.switch for nic in group.nics}
    by_preference = sorted(switches, key=lambda switch: switch.name not in client_facing)
    return sorted(by_preference[:count], key=switches.index)


def _mark_count(plan: Plan, kind: str, *, is_entered: bool) -> Plan:
    paths: list[Names] = [
        ("switches", name, "kind") for name in with_twins(plan, switch_names(plan, kind))
    ]
    if is_entered:
        return with_entered(plan, dict.fromkeys(paths, kind))
    return assume_values(plan, paths)


def _unplug_from(plan: Plan, switches: Collection[str]) -> Plan:
    def unplug(_: Names, port: Any) -> Any:
        return replace(port, **UNPLUGGED) if port.switch in switches else port

    for pattern in PORTS:
        plan = map_parts(plan, pattern, unplug)
    return plan


def unmet_switches(plan: Plan, _: Answers) -> str | None:
    """Return an error if the design has separate storage switches, but cannot use them."""
    nics = storage_nics(plan, plan.nodes[0]) if plan.nodes else ()
    if not storage_switches(plan) or any(nic.switch for nic in nics):
        return None
    if storage_kind(plan) == "block" or has_direct_nics(plan):
        return "This storage is not cabled to Ethernet switches. Use one or two switches."
    return (
        "Separate storage switches need storage ports without management or VM traffic. Change "
        "the ports, or use two switches."
    )


def are_stacked(plan: Plan) -> bool:
    return any(switch.stacked_with for switch in plan.switches if switch.kind == "ethernet")


def with_stacks(plan: Plan, answers: Answers) -> Plan:
    """Stack the first two Ethernet switches, or dissolve all stacks."""
    if answers.stacked == are_stacked(plan):
        return plan
    names = switch_names(plan)
    partners: dict[Names, str | None] = {
        ("switches", name, "stacked_with"): None for name in with_twins(plan, names)
    }
    if answers.stacked and len(names) >= PAIR:
        first, second = names[:PAIR]
        partners["switches", second, "stacked_with"] = first
        twins = switch_twins(plan)
        if second in twins:
            partners["switches", twins[second], "stacked_with"] = twins[first]
    return with_entered(plan, partners)


def storage_cabling(plan: Plan) -> str | None:
    """Return "direct" if storage that could use switches is cabled without them."""
    if plan.storage.type not in CAN_BE_DIRECT:
        return None
    uses_hbas = plan.storage.type == "fibre_channel"
    is_direct = has_direct_hbas(plan) if uses_hbas else has_direct_nics(plan)
    return "direct" if is_direct else None


def with_storage_cabling(plan: Plan, answers: Answers) -> Plan:
    """Unplug the storage, and remove the switches that direct cables make unnecessary."""
    wants_direct = answers.storage_cabling == "direct"
    is_direct = storage_cabling(plan) == "direct"
    if wants_direct == is_direct or plan.storage.type not in CAN_BE_DIRECT:
        return plan
    idle_names = _storage_only_switches(plan) if wants_direct else set()
    switches = tuple(switch for switch in plan.switches if switch.name not in idle_names)
    new_plan = _unplug_from(replace(plan, switches=switches), idle_names)
    new_plan = map_parts(new_plan, ARRAY_PORTS, lambda _, port: replace(port, **UNPLUGGED))
    if plan.storage.type == "fibre_channel":
        hba_values = {**UNPLUGGED, "direct_cable": wants_direct or None}
        new_plan = map_parts(new_plan, HBAS, lambda _, hba: replace(hba, **hba_values))
    return without_broken_references(new_plan, plan)


def _storage_only_switches(plan: Plan) -> set[str]:
    with_storage = set()
    with_other_use = {node.management_switch for node in plan.nodes}
    with_other_use |= {switch.name for switch in plan.switches if switch.uplink_cables}
    for node in plan.nodes:
        for group in port_groups(plan, node):
            switches = {nic.switch for nic in group.nics if nic.switch}
            if group.is_for_storage:
                with_storage |= switches
            else:
                with_other_use |= switches
    dedicated = {*storage_switches(plan), *switch_names(plan, "fibre_channel")}
    return dedicated | (with_storage - with_other_use)


def unmet_storage_cabling(plan: Plan, answers: Answers) -> str | None:
    kind = plan.storage.type
    wants_direct = answers.storage_cabling == "direct"
    is_direct = kind == "sas" or storage_cabling(plan) == "direct"
    if wants_direct == is_direct:
        return None
    if kind == "sas":
        return "Shared SAS is cabled directly. Select direct cables, or another storage type."
    if kind not in CAN_BE_DIRECT:
        return (
            "A file server is reached through switches. Select switches, or another storage type."
        )
    return (
        "Direct cables need storage ports without management or VM traffic. Change the ports, or "
        "cable the storage through switches."
    )
