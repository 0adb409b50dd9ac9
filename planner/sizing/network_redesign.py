"""Lays out the networks of a hand-made plan again, after its NIC ports or its storage changed."""

from collections import Counter
from collections.abc import Iterator
from dataclasses import replace

from planner.analysis.network_layout import LayoutOptions, Variant, suggest_layout
from planner.core.copies import copy_as
from planner.core.name_series import extend_names
from planner.core.plan import Plan
from planner.core.renaming import without_broken_references
from planner.schema import Network, Nic, Node
from planner.sizing.answers import Answers, AnswersError
from planner.sizing.answers_in_plan import nic_kind
from planner.sizing.derivation import layout_weakness, layouts_to_try
from planner.sizing.nodes import make_nics

# The networks for this traffic exist only because of the layout, so a new layout may replace them.
INTERNAL = frozenset({"cluster", "live_migration", "iscsi", "smb"})


def with_nic_ports(plan: Plan, answers: Answers) -> Plan:
    """Return the plan with the answered NIC ports on every node, keeping those that still fit."""
    nodes = tuple(replace(node, nics=tuple(_nics(node, answers))) for node in plan.nodes)
    return replace(plan, nodes=nodes)


def _nics(node: Node, answers: Answers) -> Iterator[Nic]:
    if not node.nics:
        yield from make_nics(answers)
        return
    left = list(node.nics)
    names = extend_names([nic.name for nic in left], len(left) + len(answers.nics))[len(left) :]
    added = 0
    for kind in answers.nics:
        same = [nic for nic in node.nics if nic_kind(nic) == kind]
        if nic := next((each for each in left if each in same), None):
            left.remove(nic)
        elif spare := [each for each in left if nic_kind(each) not in answers.nics]:
            left.remove(nic := spare[0])
        else:
            like = same[-1] if same else Nic(name="")
            card = f"Added card {1 + added // 2}"
            nic = replace(copy_as(like, names[added]), card=card, slot=None, port=None, team=None)
            nic = replace(nic, switch=None, direct_cable=None)
            added += 1
        certification = nic.certification if nic.model or nic_kind(nic) == kind else None
        yield replace(nic, speed_gbps=kind[0] or None, rdma=kind[1], certification=certification)


def with_new_layout(plan: Plan, answers: Answers) -> Plan:
    """Return the plan with the best network layout for its ports, or raise ``AnswersError``."""
    if not plan.nodes:
        return plan
    variants = dict.fromkeys(variant for variant, _ in layouts_to_try(answers))
    return min((_laid_out(plan, answers, each) for each in variants), key=layout_weakness)


def _laid_out(plan: Plan, answers: Answers, variant: Variant) -> Plan:
    """Return the plan in one layout. Networks that the layout still needs keep their values."""
    options = LayoutOptions(variant=variant, others=answers.others)
    outer = [e for e in plan.networks if not (e.purposes and INTERNAL.issuperset(e.purposes))]
    needed = Counter(
        frozenset(each.purposes) for each in _suggest(_unwired(plan, outer), options).networks
    )
    kept: list[Network] = []
    for network in plan.networks:
        purposes = frozenset(network.purposes)
        if network in outer or needed[purposes] > 0:
            needed[purposes] -= 1
            kept.append(network)
    laid_out = _with_former_addresses(_suggest(_unwired(plan, kept), options), plan)
    return _with_former_vms(_with_cables(laid_out, plan), plan)


def _suggest(plan: Plan, options: LayoutOptions) -> Plan:
    proposal = suggest_layout(plan, options)
    if proposal.questions:
        raise AnswersError("nics", proposal.questions[0].text)
    return proposal.plan


def _unwired(plan: Plan, networks: list[Network]) -> Plan:
    """Return the plan with only these networks, and with no NIC assigned to anything."""
    names = {network.name for network in networks}
    is_whole = len(networks) == len(plan.networks)
    nodes = (
        replace(
            node,
            interfaces=(),
            nics=tuple(
                replace(nic, team=None, switch=None, switch_port=None, direct_cable=None)
                for nic in node.nics
            ),
        )
        for node in plan.nodes
    )
    arrays = (
        replace(
            array,
            ports=tuple(
                port
                if port.network is None or port.network in names
                else replace(port, network=None, address=None)
                for port in array.ports
            ),
        )
        for array in plan.storage.arrays
    )
    unwired = replace(
        plan,
        networks=tuple(networks),
        teams=(),
        virtual_switches=tuple(replace(each, via=None) for each in plan.virtual_switches),
        nodes=tuple(nodes),
        storage=replace(plan.storage, arrays=tuple(arrays)),
        live_migration=plan.live_migration
        if is_whole
        else replace(plan.live_migration, networks=()),
    )
    return without_broken_references(unwired)


def _with_former_addresses(plan: Plan, before: Plan) -> Plan:
    """Return the plan with the addresses that its nodes had on the networks that they kept."""
    nodes = []
    for node, was in zip(plan.nodes, before.nodes, strict=True):
        known = {each.network: each.address for each in reversed(was.interfaces) if each.address}
        interfaces = (replace(e, address=known.pop(e.network, e.address)) for e in node.interfaces)
        nodes.append(replace(node, interfaces=tuple(interfaces)))
    return replace(plan, nodes=tuple(nodes))


def _with_former_vms(plan: Plan, before: Plan) -> Plan:
    """Return the plan with its VMs as before, except for references that are no longer valid."""
    return without_broken_references(replace(plan, vms=before.vms))


def _with_cables(plan: Plan, before: Plan) -> Plan:
    """Return the plan with its NICs on the switches that carried their traffic before.

    iSCSI NICs go where the array's ports on their network are. A NIC that ends up on its former
    switch keeps its switch port.
    """
    nodes = []
    for node, was in zip(plan.nodes, before.nodes, strict=True):
        former = {nic.name: nic for nic in was.nics}
        wanted = _switches_by_nic(plan, node, before, was)
        nics = []
        for nic in node.nics:
            switch = wanted.get(nic.name, nic.switch)
            port = former[nic.name].switch_port if former[nic.name].switch == switch else None
            nics.append(replace(nic, switch=switch, switch_port=port))
        nodes.append(replace(node, nics=tuple(nics)))
    return replace(plan, nodes=tuple(nodes))


def _switches_by_nic(plan: Plan, node: Node, before: Plan, was: Node) -> dict[str, str]:
    """Map the names of a node's NICs to switches, where the plan's other cables decide them."""
    ports = [port for array in plan.storage.arrays for port in array.ports if port.switch]
    lan = _lan_switches(before, was)
    uplinks = [each.via for each in plan.virtual_switches if each.via]
    wanted: dict[str, str] = {}
    for each in plan.connections_by_node[node.name.casefold()]:
        at_array = [port.switch for port in ports if port.network == each.network.name]
        wanted |= {nic.name: at_array[0] for nic in each.nics if at_array and at_array[0]}
        uplinks.append(each.interface.via)
    used = dict.fromkeys(nic for via in uplinks for nic in plan.nics_below(node, via)[0])
    uncabled = [nic for nic in used if nic.name not in wanted and nic.switch is None]
    return wanted | {nic.name: lan[n % len(lan)] for n, nic in enumerate(uncabled) if lan}


def _lan_switches(plan: Plan, node: Node) -> list[str]:
    """Return the switches that carry a node's traffic other than iSCSI."""
    connections = plan.connections_by_node[node.name.casefold()]
    nics = [nic for e in connections if e.network.purposes != ("iscsi",) for nic in e.nics]
    return list(dict.fromkeys(nic.switch for nic in nics if nic.switch))
