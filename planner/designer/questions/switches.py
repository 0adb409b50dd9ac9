"""Reads and writes the answers about the switches, and whether the storage needs any."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from dataclasses import replace
from typing import TYPE_CHECKING, Any

from planner.analysis.network_layout.cables import TO_CLIENTS, port_groups
from planner.analysis.network_layout.networks import free_name
from planner.analysis.network_layout.requirements import storage_kind
from planner.core.assumptions import is_assumed
from planner.core.paths import Names, map_parts, path
from planner.core.plan import Plan
from planner.core.renaming import without_broken_references
from planner.designer.assumptions import assume, assume_changes, with_entered
from planner.designer.port_traffic import has_direct_nics, storage_nics
from planner.designer.stages.cables import ARRAY_PORTS, HBAS, PORTS
from planner.designer.stages.nodes import POWER_FEEDS
from planner.designer.stages.storage import POOL, SIDES, has_direct_hbas
from planner.designer.stages.switches import PAIR, storage_switches, switch_names
from planner.designer.wiring import UNPLUGGED
from planner.schema import Switch

if TYPE_CHECKING:
    from planner.designer.questions.answers import Answers

CAN_BE_DIRECT = ("iscsi", "fibre_channel", POOL)
ETHERNET = (
    *(Switch(name=f"LAN-{side}", kind="ethernet") for side in SIDES),
    *(Switch(name=f"STOR-{side}", kind="ethernet", uplink_cables=0) for side in SIDES),
)
FABRICS = tuple(
    Switch(name=f"SAN-{side}", kind="fibre_channel", fabric=side, power_feeds=POWER_FEEDS)
    for side in SIDES
)


def entered_count(plan: Plan, kind: str = "ethernet") -> int | None:
    names = switch_names(plan, kind)
    return (
        None
        if any(is_assumed(plan, "switches", name, "kind") for name in names)
        else len(names) or None
    )


def with_switches(plan: Plan, answers: Answers) -> Plan:
    """Provide the Ethernet switches. With Fibre Channel, the fabrics are the pair for storage."""
    count = answers.switches or PAIR
    count = min(count, PAIR) if plan.storage.type == "fibre_channel" else count
    return _with_count(plan, answers, ETHERNET[:count], is_given=bool(answers.switches))


def with_fabrics(plan: Plan, answers: Answers) -> Plan:
    if not switch_names(plan, "fibre_channel"):
        return plan
    return _with_count(
        plan, answers, FABRICS[: answers.fabrics or PAIR], is_given=bool(answers.fabrics)
    )


def _with_count(plan: Plan, answers: Answers, usual: Sequence[Switch], *, is_given: bool) -> Plan:
    """Keep as many switches of a kind as are ``usual``. With another number, all cables move."""
    kind = usual[0].kind
    present = [switch for switch in plan.switches if switch.kind == kind]
    if len(present) != len(usual):
        groups = (group for node in plan.nodes for group in port_groups(plan, node))
        to_clients = {
            nic.switch for group in groups if group.purposes & TO_CLIENTS for nic in group.nics
        }
        switches = sorted(present, key=lambda switch: switch.name not in to_clients)[
            : min(len(usual), PAIR)
        ]
        switches.sort(key=present.index)
        used_names = [
            switch.name for cluster in (plan, *answers.others) for switch in cluster.switches
        ]
        # A number that replaces a guess describes the client's switches. Any other adds new ones.
        is_theirs = any(switch.owned for switch in present) and not entered_count(plan, kind or "")
        added = (replace(switch, owned=is_theirs or None) for switch in usual[len(switches) :])
        switches += [replace(switch, name=free_name(switch.name, used_names)) for switch in added]
        other_switches = [switch for switch in plan.switches if switch not in present]
        new = replace(
            plan,
            switches=tuple(
                switches + other_switches if kind == "ethernet" else other_switches + switches
            ),
        )
        new = _unplugged_from(new, {switch.name for switch in present})
        plan, present = assume_changes(plan, without_broken_references(new, plan)), switches
    kinds: dict[Names, Any] = {("switches", switch.name, "kind"): kind for switch in present}
    return (
        with_entered(plan, kinds)
        if is_given
        else assume(plan, {"switches/*/kind": [path(*names) for names in kinds]})
    )


def _unplugged_from(plan: Plan, switches: Collection[str]) -> Plan:
    for pattern in PORTS:
        plan = map_parts(
            plan,
            pattern,
            lambda _, port: replace(port, **UNPLUGGED) if port.switch in switches else port,
        )
    return plan


def unmet_switches(plan: Plan, _: Answers) -> str | None:
    nics = (nic for node in plan.nodes[:1] for nic in storage_nics(plan, node))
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
    names = switch_names(plan)
    if answers.stacked == are_stacked(plan):
        return plan
    partners = dict(zip(names[1:PAIR], names, strict=False)) if answers.stacked else {}
    return with_entered(
        plan, {("switches", name, "stacked_with"): partners.get(name) for name in names}
    )


def storage_cabling(plan: Plan) -> str | None:
    is_direct = (
        has_direct_hbas(plan) if plan.storage.type == "fibre_channel" else has_direct_nics(plan)
    )
    return "direct" if is_direct and plan.storage.type in CAN_BE_DIRECT else None


def with_storage_cabling(plan: Plan, answers: Answers) -> Plan:
    """Unplug the storage, and remove the switches that direct cables make unnecessary."""
    is_direct = answers.storage_cabling == "direct"
    if is_direct == bool(storage_cabling(plan)) or plan.storage.type not in CAN_BE_DIRECT:
        return plan
    idle = _only_for_storage(plan) if is_direct else set()
    new = _unplugged_from(
        replace(
            plan, switches=tuple(switch for switch in plan.switches if switch.name not in idle)
        ),
        idle,
    )
    new = map_parts(new, ARRAY_PORTS, lambda _, port: replace(port, **UNPLUGGED))
    if plan.storage.type == "fibre_channel":
        new = map_parts(
            new, HBAS, lambda _, hba: replace(hba, **UNPLUGGED, direct_cable=is_direct or None)
        )
    return without_broken_references(new, plan)


def _only_for_storage(plan: Plan) -> set[str]:
    groups = [group for node in plan.nodes for group in port_groups(plan, node)]
    cabled = {nic.switch for group in groups for nic in group.nics if nic.switch}
    others = {nic.switch for group in groups if not group.is_for_storage for nic in group.nics}
    others |= {node.management_switch for node in plan.nodes} | {
        switch.name for switch in plan.switches if switch.uplink_cables
    }
    return {*(cabled - others), *storage_switches(plan), *switch_names(plan, "fibre_channel")}


def unmet_storage_cabling(plan: Plan, answers: Answers) -> str | None:
    is_direct, kind = answers.storage_cabling == "direct", plan.storage.type
    if is_direct == bool(kind == "sas" or storage_cabling(plan)):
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
