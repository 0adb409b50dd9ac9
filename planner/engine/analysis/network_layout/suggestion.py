"""Builds a suggested network layout: checks inputs, then assigns NICs, uplinks and addresses."""

from collections import Counter
from dataclasses import dataclass, replace

from planner.engine.analysis.network_layout import addresses, hosts, networks
from planner.engine.analysis.network_layout.assignment import STORAGE, NicLimits
from planner.engine.analysis.network_layout.cables import ethernet_switches, with_cables
from planner.engine.analysis.network_layout.existing_networks import (
    Uplink,
    match_uplinks,
    with_purposes_by_name,
)
from planner.engine.analysis.network_layout.free_ranges import (
    FreeRanges,
    RangeTooSmallError,
    default_first_vlan,
    default_supernet,
)
from planner.engine.analysis.network_layout.network_sets import (
    LayoutRequirements,
    Variant,
    min_nics_for_converged,
    needed_uplinks,
)
from planner.engine.analysis.network_layout.nic_selection import (
    NicSelection,
    select_nics,
)
from planner.engine.analysis.network_layout.nics import slots, with_nics
from planner.engine.analysis.network_layout.proposed_addresses import with_addresses
from planner.engine.analysis.network_layout.requirements import (
    layout_obstacle,
    layout_requirements,
)
from planner.engine.core.editing.renaming import canonical
from planner.engine.core.paths import Position, part_at
from planner.engine.core.plan import Plan, at_least
from planner.engine.schema import Node

MIN_S2D_GBPS = 10  # S2D-04


@dataclass(frozen=True, slots=True)
class LayoutDraft:
    """An intermediate layout, with NICs assigned to uplinks but no VLANs or addresses yet."""

    plan: Plan
    requirements: LayoutRequirements
    uplinks: list[Uplink]
    selection: NicSelection


def suggest_layout(plan: Plan, variant: Variant = "separate") -> Plan | None:
    """Suggest networks, roles, subnets and addresses for a plan, keeping existing values.

    Return None if that is impossible. Running it again on the result changes nothing.
    """
    plan = with_nics(canonical(plan))
    if layout_obstacle(plan):
        return None
    try:
        return _apply_draft(_draft_layout(plan, variant))
    except RangeTooSmallError:
        return None


def suggest_wiring(plan: Plan, variant: Variant) -> Plan | None:
    """Suggest only the networks and what each NIC carries, or return None if that is impossible."""
    if layout_obstacle(plan):
        return None
    draft = _draft_layout(plan, variant)
    plan, _ = networks.with_networks(draft.plan, draft.uplinks)
    return _with_hosts(plan, draft)


def _with_hosts(plan: Plan, draft: LayoutDraft) -> Plan:
    plan = hosts.with_teams(plan, draft.uplinks, draft.requirements.switch_team)
    plan = hosts.with_switches(plan, draft.uplinks)
    return hosts.with_interfaces(plan, draft.uplinks)


def _draft_layout(plan: Plan, variant: Variant) -> LayoutDraft:
    """Choose the layout's uplinks and assign NICs to them.

    If the NICs cannot be teamed, fall back to separate networks and then to a layout without teams.
    """
    requirements = layout_requirements(plan, variant)
    if requirements.converged:
        draft = _best_converged_draft(plan, requirements)
        if not draft.selection.refused:
            return draft
    separate = replace(requirements, converged=False)
    draft = _assign_uplinks(plan, separate)
    if not draft.selection.refused:
        return draft
    return _assign_uplinks(plan, replace(separate, switch_team=None, plain_team=False))


def _best_converged_draft(plan: Plan, requirements: LayoutRequirements) -> LayoutDraft:
    """Draft the best converged layout, which may leave out NICs if their speeds differ."""
    speed_by_nic = {slot.name: slot.speed_gbps or 0 for slot in slots(plan)}
    nics_per_speed = Counter(speed_by_nic.values())
    if requirements.storage == "iscsi":
        min_nics = 4  # Leaving out NICs must not cost the second storage path.
    else:
        min_nics = min_nics_for_converged(requirements.storage, requirements.storage_on_team)

    drafts = [_assign_uplinks(plan, requirements)]
    if len(nics_per_speed) > 1:
        for nic_count in reversed(range(min_nics, requirements.nics)):
            with_fewer_nics = replace(requirements, nics=nic_count)
            team, *_ = needed_uplinks(with_fewer_nics)
            can_have_one_speed = team.width <= max(nics_per_speed.values())
            if can_have_one_speed:
                drafts.append(_assign_uplinks(plan, with_fewer_nics))
    return max(drafts, key=lambda draft: _rate_draft(draft, speed_by_nic))


def _rate_draft(draft: LayoutDraft, speed_by_nic: dict[str, float]) -> tuple[bool, float, float]:
    """Return a sort key that prefers a valid draft, then fast storage, and then a fast team."""
    storage_speeds = []
    team_speeds = []
    for uplink in draft.uplinks:
        speeds = [speed_by_nic.get(name, 0) for name in uplink.nics]
        if uplink.spec.key in STORAGE:
            storage_speeds += speeds
        elif uplink.spec.key == "converged":
            team_speeds += speeds
    return not draft.selection.refused, min(storage_speeds, default=0), sum(team_speeds)


def _assign_uplinks(plan: Plan, requirements: LayoutRequirements) -> LayoutDraft:
    specs = needed_uplinks(requirements)
    plan = with_purposes_by_name(plan, specs)
    uplinks = match_uplinks(plan, specs)
    selection = select_nics(plan, uplinks, requirements.switch_team, _nic_limits(plan))
    _handle_uplinks_without_nic(plan, uplinks, selection)
    return LayoutDraft(plan, requirements, uplinks, selection)


def _nic_limits(plan: Plan) -> NicLimits:
    return NicLimits(
        min_storage_gbps=MIN_S2D_GBPS if plan.storage.type == "storage_spaces_direct" else 1,
        rdma_below_switch=plan.oldest_version not in ("2012", "2012r2"),
    )


def _handle_uplinks_without_nic(plan: Plan, uplinks: list[Uplink], selection: NicSelection) -> None:
    """Handle the uplinks for which no NIC was left, modifying them in place.

    Their networks move to a virtual switch that is on a NIC team. If that is not possible, the
    networks that they would have added to the plan are dropped.
    """
    switch = _teamed_host_switch(uplinks)
    for uplink in selection.without_nic:
        if switch and at_least(plan.oldest_version, "2012"):
            uplink.via = uplink.switch = switch
        else:
            uplink.new_networks = []


def _teamed_host_switch(uplinks: list[Uplink]) -> str | None:
    """Return the first virtual switch that is on a team and that the hosts already use."""
    for uplink in uplinks:
        if uplink.team and uplink.switch and uplink.via == uplink.switch:
            return uplink.switch
    return None


def _apply_draft(draft: LayoutDraft) -> Plan:
    """Return the plan with the draft applied.

    Raise ``RangeTooSmallError`` if the address range cannot hold the new subnets.
    """
    plan, added_networks = networks.with_networks(draft.plan, draft.uplinks)
    plan, added_networks = networks.with_vm_vlans(plan, added_networks)
    plan = _with_hosts(plan, draft)
    plan = replace(plan, nodes=tuple(_cable_to_switch_pair(plan, node) for node in plan.nodes))

    new_names = {network.name for network in added_networks}
    names = new_names | {network.name for uplink in draft.uplinks for network in uplink.networks}
    subnet_count = sum(network.subnet is None for network in plan.networks if network.name in names)
    ranges = FreeRanges(plan, default_supernet(plan), default_first_vlan(plan), subnet_count)
    plan = networks.NetworkDefaults(plan, ranges, names, new_names).apply_to_plan()
    plan = networks.with_weights(plan, names)
    plan = _with_layout_addresses(plan, names)
    return canonical(addresses.with_migration_networks(plan))


def _with_layout_addresses(plan: Plan, network_names: set[str]) -> Plan:
    """Give addresses to the cluster, the array ports and the hosts on the layout's networks."""
    plan = addresses.with_array_ports(addresses.with_cluster_address(plan), network_names)

    def is_in_layout(position: Position) -> bool:
        if "interfaces" in position:
            interface = part_at(plan, position[:-1])
            return interface.network in network_names
        return position[0] != "nodes"  # BMCs and HBAs are not part of the layout.

    return with_addresses(plan, is_in_layout)


def _cable_to_switch_pair(plan: Plan, node: Node) -> Node:
    """Cable a node's NICs if its site has two switches. Only the user knows what more are for."""
    switches = ethernet_switches(plan, node)
    uncabled_nics = {
        nic.name for nic in node.nics if nic.switch is None and nic.switch_port is None
    }
    if len(switches) != 2:
        return node
    return with_cables(plan, node, uncabled_nics, lambda _: switches)
