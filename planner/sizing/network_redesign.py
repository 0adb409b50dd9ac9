"""Lays out the networks of a hand-made plan again, after its NIC ports or its storage changed."""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from planner.analysis.network_layout import LayoutOptions, Variant, suggest_layout
from planner.analysis.network_layout.networks import STORAGE_SHARE, weight_of
from planner.core.host_ports import host_networks, uses_weights
from planner.core.plan import Plan, at_least
from planner.core.renaming import rename_all_references, without_broken_references
from planner.schema import Network, Node
from planner.sizing.answers import Answers, AnswersError
from planner.sizing.derivation import layout_weakness, layouts_to_try, with_vm_network
from planner.sizing.extra_networks import with_extra_networks
from planner.sizing.recabling import is_cabled_directly, with_cables
from planner.sizing.vms import in_few_rows, with_vms_for_layout

# The networks for this traffic exist only because of the layout, so a new layout may replace them.
# The first of these purposes that a network has is its role.
INTERNAL = ("iscsi", "smb", "cluster", "live_migration")


def with_new_layout(plan: Plan, before: Plan, answers: Answers) -> Plan:
    """Return the plan with the best network layout for its ports, or raise ``AnswersError``.

    ``before`` is the plan with its former ports and storage. Its layout is only extended, unless a
    new one has fewer problems or uses more of the ports.
    """
    if not plan.nodes:
        return plan
    _check_is_possible(plan, before)
    bare = with_vms_for_layout(plan)
    layouts = [_laid_out(bare, answers, *each) for each in layouts_to_try(answers)]
    if not (answers.layout and answers.has_two_layouts) and _has_former_nics(plan, before):
        layouts.insert(0, _extended(bare, before, answers))
    few_rows = in_few_rows(plan)
    best = min(layouts, key=lambda each: layout_weakness(_finished(each, few_rows, before)))
    return _finished(best, plan, before)


def _check_is_possible(plan: Plan, before: Plan) -> None:
    field = "nics" if plan.storage.type == before.storage.type else "storage"
    is_direct = any(is_cabled_directly(nic) for node in before.nodes for nic in node.nics)
    networks = {frozenset(each.network for each in node.interfaces) for node in before.nodes}
    if len(plan.storage_types) > 1:
        reason = "This plan has several types of storage"
    elif any(each.site for each in plan.networks):
        reason = "Some networks are limited to one site"
    elif is_direct and len(networks) > 1:
        reason = "The nodes have direct cables with networks of their own"
    else:
        return
    message = f"{reason}, so the layout cannot be redesigned here. Edit the NICs in the design."
    raise AnswersError(field, message)


def _has_former_nics(plan: Plan, before: Plan) -> bool:
    return all(
        {nic.name for nic in was.nics} <= {nic.name for nic in node.nics}
        for node, was in zip(plan.nodes, before.nodes, strict=True)
    )


def _extended(plan: Plan, before: Plan, answers: Answers) -> Plan:
    """Return the plan with its layout kept, and its free ports used for whatever it lacks."""
    if plan.storage.type != before.storage.type:
        storage = [e for e in plan.networks if _role(e, plan) in ("iscsi", "smb")]
        plan = _with_networks(plan, [each for each in plan.networks if each not in storage])
    return _suggest(plan, LayoutOptions(others=answers.others))


def _laid_out(plan: Plan, answers: Answers, variant: Variant, has_vm_network: bool) -> Plan:
    """Return the plan in a new layout. Networks that the layout still needs keep their values."""
    options = LayoutOptions(variant=variant, others=answers.others)
    plan = with_vm_network(plan) if has_vm_network else plan
    outer = [each for each in plan.networks if not _role(each, plan)]
    needed = _suggest(_unwired(_with_networks(plan, outer)), options).networks
    kept = list(_kept_networks(plan, needed))
    return _suggest(_unwired(_with_networks(plan, kept)), options)


def _role(network: Network, plan: Plan) -> str | None:
    """Return the role of a network that only the layout needs, or None for any other network."""
    has_hbas = any(hba.network == network.name for node in plan.nodes for hba in node.hbas)
    if has_hbas or not set(network.purposes).issubset(INTERNAL):
        return None
    return next((each for each in INTERNAL if each in network.purposes), None)


def _kept_networks(plan: Plan, needed: Sequence[Network]) -> Iterator[Network]:
    """Yield the plan's networks that have a place in a layout, with their purposes in it."""
    vacant = [each for each in needed if _role(each, plan)]
    for network in plan.networks:
        role = _role(network, plan)
        if role is None:
            yield network
        elif new := next((each for each in vacant if _role(each, plan) == role), None):
            vacant.remove(new)
            is_same = set(new.purposes) == set(network.purposes)
            yield network if is_same else replace(network, purposes=new.purposes, cluster_use=None)


def _suggest(plan: Plan, options: LayoutOptions) -> Plan:
    proposal = suggest_layout(plan, options)
    if proposal.questions:
        raise AnswersError("nics", proposal.questions[0].text)
    return proposal.plan


def _with_networks(plan: Plan, networks: Sequence[Network]) -> Plan:
    """Return the plan with only these networks. Array ports on any other network become free."""
    names = {None, *(network.name for network in networks)}
    arrays = (
        replace(
            array,
            ports=tuple(
                e if e.network in names else replace(e, network=None, address=None, switch=None)
                for e in array.ports
            ),
        )
        for array in plan.storage.arrays
    )
    migration = plan.live_migration
    if [e for e in networks if _role(e, plan)] != [e for e in plan.networks if _role(e, plan)]:
        migration = replace(migration, networks=())
    storage = replace(plan.storage, arrays=tuple(arrays))
    plan = replace(plan, networks=tuple(networks), storage=storage, live_migration=migration)
    return without_broken_references(plan)


def _unwired(plan: Plan) -> Plan:
    """Return the plan with its NICs free, except for fast ones on iSCSI and those of single VMs."""
    dedicated = {vm.dedicated_nic for vm in plan.vms if vm.dedicated_nic}
    iscsi = {each.name for each in plan.networks if each.purposes == ("iscsi",)}

    def unwired(node: Node) -> Node:
        fastest = max((nic.speed_gbps or 0 for nic in node.nics), default=0)
        fast = {nic.name for nic in node.nics if (nic.speed_gbps or 0) == fastest}
        kept = {e.network: e for e in reversed(node.interfaces) if e.via in fast}
        return replace(
            node,
            interfaces=tuple(
                e for e in node.interfaces if e.network in iscsi and e in kept.values()
            ),
            nics=tuple(
                replace(nic, team=None, switch=None, switch_port=None, direct_cable=None)
                for nic in node.nics
            ),
        )

    switches = (
        each if each.via in dedicated else replace(each, via=None, allow_management_os=None)
        for each in plan.virtual_switches
    )
    nodes = tuple(map(unwired, plan.nodes))
    return replace(plan, teams=(), virtual_switches=tuple(switches), nodes=nodes)


def _finished(layout: Plan, plan: Plan, before: Plan) -> Plan:
    """Return a layout with the VMs of ``plan``, and the names, addresses and cables of before."""
    layout = with_extra_networks(replace(layout, vms=plan.vms), before)
    layout = with_former_addresses(_with_former_team(layout, before), before)
    return without_broken_references(with_cables(_with_weights(layout), before))


def _with_former_team(plan: Plan, before: Plan) -> Plan:
    """Return the plan with the name and settings of the team that a virtual switch had before."""
    for switch in plan.virtual_switches:
        was = before.virtual_switch_by_name.get(switch.name.casefold())
        old = before.team_by_name.get(((was and was.via) or "").casefold())
        new = plan.team_by_name.get((switch.via or "").casefold())
        if old and new and old.kind == new.kind and old.name.casefold() not in plan.team_by_name:
            plan = replace(plan, teams=tuple(old if e is new else e for e in plan.teams))
            plan = rename_all_references(plan, "teams", {new.name: old.name})
    return plan


def with_former_addresses(plan: Plan, before: Plan) -> Plan:
    """Return the plan with the addresses that its nodes had on the networks that they kept."""
    kept = {e.name for e in plan.networks for f in before.networks if _is_same_subnet(e, f)}
    nodes = []
    for node in plan.nodes:
        was = before.node_by_name.get(node.name.casefold(), node)
        known = {e.network: e.address for e in reversed(was.interfaces) if e.network in kept}
        interfaces = (
            replace(each, address=known.pop(each.network, None) or each.address)
            for each in node.interfaces
        )
        nodes.append(replace(node, interfaces=tuple(interfaces)))
    return replace(plan, nodes=tuple(nodes))


def _is_same_subnet(network: Network, other: Network) -> bool:
    return network.name == other.name and other.subnet in (None, network.subnet)


def _with_weights(plan: Plan) -> Plan:
    """Return the plan with a bandwidth guarantee for the host networks that share a switch.

    The weights are relative, so the existing ones stay as they are, whatever their sum.
    """
    can_share = at_least(plan.oldest_version, "2012")
    switches = tuple(
        replace(each, bandwidth_mode="weight")
        if can_share
        and each.bandwidth_mode == "none"
        and not each.sr_iov
        and len(host_networks(plan, each)) > 1
        else each
        for each in plan.virtual_switches
    )
    plan = replace(plan, virtual_switches=switches)
    sharing = {e for switch in filter(uses_weights, switches) for e in host_networks(plan, switch)}
    paths = sum("smb" in each.purposes for each in sharing)
    networks = (
        replace(e, bandwidth_weight=STORAGE_SHARE // paths if "smb" in e.purposes else weight_of(e))
        if e in sharing and e.bandwidth_weight is None and e.purposes
        else e
        for e in plan.networks
    )
    return replace(plan, networks=tuple(networks))
