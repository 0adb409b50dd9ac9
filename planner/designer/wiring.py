"""Lays out what each NIC carries, either from scratch or by extending the present layout."""

from collections.abc import Iterable, Iterator
from dataclasses import replace
from math import inf
from typing import Any, Literal, NamedTuple

from planner.analysis.network_layout import Variant
from planner.analysis.network_layout.addresses import with_migration_networks
from planner.analysis.network_layout.cables import STORAGE, TO_CLIENTS, port_groups
from planner.analysis.network_layout.networks import cluster_use_of, free_name, with_weights
from planner.analysis.network_layout.nics import nics_in_use, slots
from planner.analysis.network_layout.proposed_addresses import ENDS
from planner.analysis.network_layout.suggestion import suggest_wiring
from planner.core.grouping import by_key
from planner.core.paths import Names, map_parts, parts_at, with_value
from planner.core.plan import Plan
from planner.core.renaming import rename_all_references, without_broken_references
from planner.core.value_changes import changes
from planner.designer.edit import Edit
from planner.designer.mixed_speeds import wired_on_fast_ports, with_heartbeat_on_slow_port
from planner.designer.nic_cards import nic_kind
from planner.designer.port_layout import Wiring, wired
from planner.designer.teaming import usual_teaming, with_teaming
from planner.schema import Interface, Network, Nic, Node

# The networks for this traffic exist only because of the layout, so a new layout may replace them.
# The first of these purposes that a network has is its role.
INTERNAL = ("iscsi", "smb", "cluster", "live_migration")
UNPLUGGED = {"switch": None, "switch_port": None}
VM_NETWORK = "VM"


class Layout(NamedTuple):
    """A kind of layout. With a VM network, the VMs do not share their NICs with management.

    ``slow_ports`` says what the ports below 10 Gbit/s may carry.
    """

    variant: Variant
    has_vm_network: bool = False
    slow_ports: Literal["anything", "heartbeat", "nothing"] = "anything"


def role_of(network: Network, plan: Plan) -> str | None:
    """Return the role of a network that only the layout needs, or None for any other network."""
    has_hbas = any(hba.network == network.name for node in plan.nodes for hba in node.hbas)
    if has_hbas or not set(network.purposes).issubset(INTERNAL):
        return None
    return next((each for each in INTERNAL if each in network.purposes), None)


def has_entered_addresses(plan: Plan, edit: Edit, network: Network) -> bool:
    ends = (at for each in ENDS for at, end in parts_at(plan, each) if end.network == network.name)
    return any(edit.is_entered(*at, "address") for at in ends)


def _is_own(plan: Plan, edit: Edit, network: Network) -> bool:
    return edit.owns("networks", network.name) and not has_entered_addresses(plan, edit, network)


def with_networks(plan: Plan, networks: Iterable[Network]) -> Plan:
    return without_broken_references(with_value(plan, "networks", tuple(networks)), plan)


def without_idle_storage_networks(plan: Plan, edit: Edit) -> Plan:
    """Remove the networks for a type of storage that the plan no longer has."""
    idle = STORAGE - {"smb" if e == "storage_spaces_direct" else e for e in plan.storage_types}
    kept = (e for e in plan.networks if not (role_of(e, plan) in idle and _is_own(plan, edit, e)))
    return with_networks(plan, kept)


def keeps_entered_values(plan: Plan, new: Plan, edit: Edit) -> bool:
    return not any(e.old is not None and edit.is_entered(*e.names) for e in changes(plan, new))


def extended(plan: Plan, edit: Edit) -> Plan:
    """Keep the layout, and use the free ports for whatever it lacks and then for its team."""
    plan = without_idle_storage_networks(without_broken_references(plan), edit)
    plan = suggest_wiring(plan, "separate") or plan
    used = nics_in_use(plan)

    def teamed(at: Names, nic: Nic) -> Nic:
        if nic.name.casefold() in used or edit.former(*at):
            return nic
        beside = plan.node_by_name[at[1].casefold()].nics
        teams = (e.team for e in beside if (nic_kind(e), e.model) == (nic_kind(nic), nic.model))
        return replace(nic, team=next(filter(None, teams), None))

    return with_settings(map_parts(plan, "nodes/*/nics/*", teamed), edit)


def laid_out(plan: Plan, edit: Edit, layout: Layout) -> Plan | None:
    """Return the plan in a new layout, with the names and numbers of whatever it still needs."""
    plan = _without_host_switches(plan, edit)
    unwired = _unwired(plan, edit, has_vm_network=layout.has_vm_network)
    if layout.slow_ports == "anything":
        new = suggest_wiring(unwired, layout.variant)
    else:
        new = wired_on_fast_ports(unwired, layout.variant)
    if new is None:
        return None
    if new.teams and usual_teaming(new) == "set":  # The wizard shows one kind for all teams.
        new = with_teaming(new, "set")
    if layout.slow_ports == "heartbeat":
        new = with_heartbeat_on_slow_port(new)
    new = _with_former_teams(
        _with_former_networks(new, plan, edit, keeps_idle=not edit.is_answered("ports")), plan, edit
    )
    used = nics_in_use(new)
    free = (slot.name for slot in slots(new) if slot.name.casefold() not in used)
    return _completed(
        _with_extra_networks(_with_extra_switches(new, plan, free), plan, free), plan, edit
    )


def rewired(plan: Plan, edit: Edit, wiring: Wiring) -> Plan:
    """Return the plan in exactly this layout, with the names and numbers that still apply."""
    plan = _without_host_switches(plan, edit)
    is_apart = not any(traffic >= TO_CLIENTS for _, traffic in wiring.ports)
    new = wired(_unwired(plan, edit, has_vm_network=is_apart), wiring)
    new = _with_former_teams(_with_former_networks(new, plan, edit, keeps_idle=False), plan, edit)
    return _completed(_with_extra_networks(new, plan, iter(())), plan, edit)


def _without_host_switches(plan: Plan, edit: Edit) -> Plan:
    """Remove the further virtual switches that only the present layout needs."""
    own = {e.name for e in plan.virtual_switches[1:] if edit.owns("virtual_switches", e.name)}
    if own:
        own -= {nic.virtual_switch for vm in plan.vms for nic in vm.nics}
    return with_value(
        plan, "virtual_switches", tuple(e for e in plan.virtual_switches if e.name not in own)
    )


def _completed(new: Plan, plan: Plan, edit: Edit) -> Plan:
    field = f"{ENDS[0]}/address"
    addresses = by_key(parts_at(plan, field))  # A node can be on one network twice.
    new = map_parts(new, field, lambda at, _: (addresses.get(at) or [None]).pop(0))
    names = {None, *(each.name for each in new.networks)}
    new = map_parts(
        new,
        ENDS[1],
        lambda _, e: e if e.network in names else replace(e, address=None, switch=None),
    )
    return with_settings(without_broken_references(new), edit)


def _unwired(plan: Plan, edit: Edit, *, has_vm_network: bool) -> Plan:
    """Return the plan with only the client's networks, and with free NICs."""

    def bare(network: Network) -> Network:
        is_open = edit.is_answered("ports") or edit.is_open("networks", network.name, "purposes")
        purposes = tuple(each for each in network.purposes if each not in INTERNAL)
        return replace(network, purposes=purposes) if is_open and purposes else network

    outer = [bare(each) for each in plan.networks if not role_of(each, plan)]
    lan = next((each for each in outer if "management" in each.purposes), None)
    if lan and edit.is_open("networks", lan.name, "purposes"):
        rest = [
            e
            for e in outer
            if e is not lan and not (e.name == VM_NETWORK and _is_own(plan, edit, e))
        ]
        name = free_name(VM_NETWORK, (each.name for each in (lan, *rest)))
        for_vms = next(
            (e for e in outer if e.name == name),
            Network(name=name, purposes=("vm",), vlan=lan.vlan),
        )
        if name != VM_NETWORK:
            outer = [lan, *rest]
        elif has_vm_network:
            outer = [replace(lan, purposes=("management",)), for_vms, *rest]
        else:
            outer = [replace(lan, purposes=("management", "vm")), *rest]
    dedicated = {vm.dedicated_nic for vm in plan.vms if vm.dedicated_nic}
    switches = tuple(
        each if each.via in dedicated else replace(each, via=None, allow_management_os=None)
        for each in plan.virtual_switches
    )
    new = replace(plan, networks=tuple(outer), teams=(), virtual_switches=switches)
    new = with_value(with_value(new, "nodes/*/interfaces", ()), "nodes/*/nics/*/team", None)
    new = edit.suggest(new, "virtual_switches/*", {"bandwidth_mode": None, "load_balancing": None})
    return unplugged(new, edit, "nodes/*/nics/*")


def _with_former_networks(new: Plan, plan: Plan, edit: Edit, *, keeps_idle: bool) -> Plan:
    """Put the plan's networks in the places of the new ones with the same name or role.

    With ``keeps_idle``, the user's own networks stay even if the layout has no place for them.
    """
    left = [each for each in plan.networks if role_of(each, plan)]
    networks, names = [], {}
    for network in new.networks:
        role = role_of(network, plan)
        unplaced = (e for e in left if e.name.casefold() not in new.network_by_name)
        old = next((e for e in left if e.name.casefold() == network.name.casefold()), None) or next(
            (e for e in unplaced if role_of(e, plan) == role and not _is_own(plan, edit, e)), None
        )
        if old:
            left.remove(old)
            names[network.name] = old.name
            is_same = set(old.purposes) == set(network.purposes)
            network = (
                old
                if is_same
                else replace(old, purposes=network.purposes, cluster_use=cluster_use_of(network))
            )
        networks.append(network)
    if keeps_idle:
        networks += [
            e for e in left if not _is_own(plan, edit, e) and role_of(e, plan) not in STORAGE
        ]
    networks.sort(key=lambda e: e.purposes == ("vm",) and e.name == f"{VM_NETWORK}-{e.vlan}")
    return rename_all_references(replace(new, networks=tuple(networks)), "networks", names)


def _with_former_teams(new: Plan, plan: Plan, edit: Edit) -> Plan:
    """Keep the team that the user described for a virtual switch."""
    for switch, was in zip(new.virtual_switches, plan.virtual_switches, strict=False):
        old = plan.team_by_name.get((was.via or "").casefold())
        team = new.team_by_name.get((switch.via or "").casefold())
        if (
            old
            and team
            and not edit.owns("teams", old.name)
            and new.team_by_name.get(old.name.casefold(), team) is team
        ):
            kept = edit.suggested(("teams", old.name), old, {"kind": team.kind})
            new = replace(new, teams=tuple(kept if each is team else each for each in new.teams))
            new = rename_all_references(new, "teams", {team.name: old.name})
    return new


def _with_extra_switches(new: Plan, plan: Plan, free: Iterator[str]) -> Plan:
    """Reconnect further virtual switches, each to one of the ``free`` NICs."""
    switches = list(new.virtual_switches)
    for index, was in enumerate(plan.virtual_switches):
        if not switches[index].via:
            switches[index] = replace(was, via=was.via and next(free, None))
        elif (switches[index].via or "").casefold() not in new.team_by_name:
            switches[index] = replace(switches[index], load_balancing=None)
    return replace(new, virtual_switches=tuple(switches))


def _with_extra_networks(new: Plan, plan: Plan, free: Iterator[str]) -> Plan:
    """Reconnect further host networks, each to a free NIC or else to the main virtual switch."""
    main = next((each.name for each in new.virtual_switches if each.via), None)
    keys = (key for key, ends in plan.connections_by_network.items() if ends)
    loose = [new.network_by_name[e].name for e in keys if new.connections_by_network.get(e) == ()]
    added = tuple(Interface(network=e, via=via) for e in loose if (via := next(free, main)))
    shared = {each.via for each in added}
    switches = [
        replace(e, allow_management_os=True) if e.name in shared else e
        for e in new.virtual_switches
    ]
    nodes = tuple(replace(node, interfaces=node.interfaces + added) for node in new.nodes)
    return replace(new, virtual_switches=tuple(switches), nodes=nodes)


def with_settings(plan: Plan, edit: Edit) -> Plan:
    plan = edit.suggest(plan, "networks/*", {"bandwidth_weight": None})
    plan = edit.suggest(plan, "live_migration", {"networks": ()})
    plan = edit.suggest(plan, "virtual_switches/*", {"sr_iov": False})
    names = {each.name for each in plan.networks}
    new = with_migration_networks(with_weights(plan, names, limit=inf))
    if plan.live_migration.networks:
        return new
    private = new.live_migration.networks  # The LAN is used if it is chosen, or all there is.
    lan = (
        e.name
        for e in plan.networks_for("management")
        if "live_migration" in e.purposes or not private
    )
    return with_value(new, "live_migration/networks", (*lan, *private))


def unplugged(plan: Plan, edit: Edit, pattern: str) -> Plan:
    """Forget the assumed cables. A switch port that the user entered holds its cable in place."""

    def unplug(at: Names, port: Any) -> Any:
        return port if edit.is_entered(*at, "switch_port") else edit.suggested(at, port, UNPLUGGED)

    return map_parts(plan, pattern, unplug)


def duties(plan: Plan, node: Node) -> dict[str, Any]:
    """Map each of a node's NICs that is in use to its team and the networks that it carries."""
    return {
        e.name: (e.team, group.networks) for group in port_groups(plan, node) for e in group.nics
    }


def without_stale_cables(new: Plan, plan: Plan) -> Plan:
    """Unplug the ports that carry other networks now, whoever entered their cables."""

    def cabled(node: Node, was: Node) -> Node:
        now, then = duties(new, node), duties(plan, was)
        loose = {e for e in then if now.get(e, (None, None))[1] != then[e][1]}
        nics = (
            replace(e, switch=None, switch_port=None, direct_cable=None) if e.name in loose else e
            for e in node.nics
        )
        return replace(node, nics=tuple(nics))

    return replace(new, nodes=tuple(map(cabled, new.nodes, plan.nodes)))
