"""Prerequisites for the network team: links between switches, uplinks and loop prevention."""

from collections.abc import Iterator, Sequence, Set

from planner.engine.analysis.connections.storage_paths import stack_of
from planner.engine.analysis.connections.switch_links import SwitchLink, switch_links, uplinks
from planner.engine.analysis.connections.switch_networks import (
    lacking_uplink,
    lacks_link,
    link_networks,
    linked_groups,
    network_nics,
    switches_by_network,
    uplink_networks,
    uplinked,
    uses_uplinks,
)
from planner.engine.core.grouping import by_key
from planner.engine.core.hardware.rooms import switch_twins
from planner.engine.core.hardware.traffic_classes import ROCE
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import and_list, pluralize
from planner.engine.documents.build_steps.networks.switch_ports import trunk_text
from planner.engine.documents.build_steps.plan_terms import jumbo_mtu
from planner.engine.documents.prerequisites.model import (
    Prerequisite,
    names_in_sentence,
    need,
)
from planner.engine.documents.shared_hardware import new_links, new_uplinks, shared_switches
from planner.engine.schema import Network


def links_and_uplinks(plan: Plan) -> Iterator[Prerequisite]:
    """Yield the links and uplinks that the plan states, and those that it needs but omits."""
    links = [link for link in switch_links(plan) if _is_ethernet(plan, link)]
    added = {(link.a, link.b) for link in new_links(plan)}
    yield from _links(plan, [link for link in links if (link.a, link.b) in added])
    yield from _omitted_links(plan)
    yield from _uplinks(plan)
    if added or new_uplinks(plan) or len(shared_switches(plan)) < len(plan.switches):
        yield from _loops(plan, links)


def _is_ethernet(plan: Plan, link: SwitchLink) -> bool:
    return all(
        plan.switch_by_name[name.casefold()].kind != "fibre_channel" for name in (link.a, link.b)
    )


def _links(plan: Plan, links: Sequence[SwitchLink]) -> Iterator[Prerequisite]:
    """Yield one item for all links that are set up in the same way."""
    pairs_by_setup = by_key((_link_setup(plan, link), f"{link.a} and {link.b}") for link in links)
    for (state, *settings), pairs in pairs_by_setup.items():
        if len(pairs) == 1:
            yield need(f"{pairs[0]} are {state}", *settings)
        else:
            yield need(f"The switches of each pair are {state}: {'; '.join(pairs)}", *settings)


def _link_setup(plan: Plan, link: SwitchLink) -> tuple[str, ...]:
    """Return how two switches are joined, followed by the sentences on the link's settings."""
    if link.stacked:
        return ("stacked and operate as one switch",)
    state = "linked with one LACP port channel" if link.cables > 1 else "linked"
    return (state, *_link_settings(plan, link_networks(plan, link)))


def _unlinked_networks(plan: Plan) -> list[Network]:
    return [network for network in plan.networks if lacks_link(plan, network)]


def _omitted_links(plan: Plan) -> Iterator[Prerequisite]:
    networks_by_switches = by_key(
        (switches_by_network(plan)[network.name], network) for network in _unlinked_networks(plan)
    )
    for names, networks in networks_by_switches.items():
        switches = [plan.switch_by_name[name.casefold()] for name in names]
        sites = {switch.site.casefold() for switch in switches if switch.site}
        yield need(
            f"The ports that link {_names(plan, names)} are configured",
            "The VLANs must be stretched between the sites." if len(sites) > 1 else "",
            _vlan_sentence(networks),
            "The link must be at least as fast as the nodes' ports.",
            *_link_settings(plan, networks),
        )


def _link_settings(plan: Plan, networks: Sequence[Network]) -> Iterator[str]:
    """Yield what a link needs in order to carry ``networks`` as well as the nodes' ports do."""
    if any(map(jumbo_mtu, networks)):
        yield "Enable jumbo frames."
    if carries_roce(plan, networks):
        yield "Use the same priority flow control (DCB) settings as on the nodes' ports."


def carries_roce(plan: Plan, networks: Sequence[Network]) -> bool:
    """Return whether any of ``networks`` carries storage traffic over RoCE."""
    storage = (network for network in networks if "smb" in network.purposes)
    return any(nic.rdma in ROCE for network in storage for nic in network_nics(plan, network))


def _uplinks(plan: Plan) -> Iterator[Prerequisite]:
    bundled = {uplink.switch for uplink in uplinks(plan) if uplink.cables > 1}
    if names := [uplink.switch for uplink in new_uplinks(plan) if uplink.switch in bundled]:
        yield need(f"The uplink cables of {names_in_sentence(names)} use LACP port channels")
    missing_uplinks = by_key((lacking_uplink(plan, network), network) for network in plan.networks)
    for switches, networks in missing_uplinks.items():
        if switches:
            ports = f"The ports that connect {_names(plan, switches)} to the client's network"
            yield need(f"{ports} are configured", _vlan_sentence(networks))


def uplink_ports(plan: Plan) -> Iterator[Prerequisite]:
    """Yield what the client prepares at the other end of the uplinks that the build cables."""
    groups = by_key(
        (tuple(uplink_networks(plan, uplink.switch)), uplink) for uplink in new_uplinks(plan)
    )
    for networks, group in groups.items():
        ports = pluralize(sum(uplink.cables for uplink in group), "port")
        switches = names_in_sentence(uplink.switch for uplink in group)
        yield need(
            f"The client's network has {ports} ready for the uplinks of {switches}",
            _vlan_sentence(networks),
        )


def _loops(plan: Plan, links: Sequence[SwitchLink]) -> Iterator[Prerequisite]:
    """Yield the loop prevention prerequisite if the links and uplinks can form a loop.

    Links and uplinks that the plan needs but omits count too, because they will be cabled.
    """
    uplink_switches = set(uplinked(plan))
    for network in plan.networks:
        uplink_switches.update(lacking_uplink(plan, network))
    # A group is a set of switches that are linked to each other, or that a network needs linked.
    groups = {linked_groups(plan)[link.a] for link in links}
    groups |= {switches_by_network(plan)[network.name] for network in _unlinked_networks(plan)}
    loop_switches: set[str] = set()
    for group in groups:
        if _has_loop(plan, group, uplink_switches):
            loop_switches.update(group)
    if not loop_switches:
        return
    pair = "both switches" if len(loop_switches) == 2 else "each switch pair"
    details = [f"With MLAG, bundle the uplinks of {pair}."]
    private_networks = _private_networks(plan, [link for link in links if link.a in loop_switches])
    if _is_ring_between_rooms(plan, links):
        details.append(
            "The links within and between the rooms form a ring. With MLAG, join all cables "
            "between the two pairs in one port channel instead of two. With spanning tree, allow "
            "every VLAN on all four links, and set the port costs so that it blocks the redundant "
            "uplinks and only one link of the ring."
        )
    elif private_networks and loop_switches & uplink_switches:
        details.append(
            "Otherwise, STP must block an uplink, never the link for "
            f"{and_list(private_networks)} traffic."
        )
    yield need(
        f"Loops through {_names(plan, loop_switches)} are prevented by MLAG, RSTP or MSTP", *details
    )


def _is_ring_between_rooms(plan: Plan, links: Sequence[SwitchLink]) -> bool:
    """Return whether two linked switches are each linked to a twin, and the twins to each other."""
    twins = switch_twins(plan)
    pairs = [{link.a, link.b} for link in links]
    for link in links:
        if link.a in twins and link.b in twins:
            twin_a, twin_b = twins[link.a], twins[link.b]
            if all(
                pair in pairs for pair in ({link.a, twin_a}, {link.b, twin_b}, {twin_a, twin_b})
            ):
                return True
    return False


def _private_networks(plan: Plan, links: Sequence[SwitchLink]) -> list[str]:
    """Name the networks that depend on ``links`` or an omitted link, and cannot use an uplink."""
    on_links = set(_unlinked_networks(plan))
    for link in links:
        on_links.update(link_networks(plan, link))
    return [
        network.name
        for network in plan.networks
        if network in on_links and not uses_uplinks(plan, network)
    ]


def _has_loop(plan: Plan, group: Set[str], uplink_switches: Set[str]) -> bool:
    """Return whether linked switches form a ring, or have two ways to the client's network.

    ``uplink_switches`` are the switches that have or need an uplink. A stack counts as one switch.
    """
    stacks = {stack_of(plan, name) for name in group}
    linked_pairs = set()
    for link in switch_links(plan):
        if link.a in group and link.b in group:
            ends = frozenset((stack_of(plan, link.a), stack_of(plan, link.b)))
            joins_two_stacks = len(ends) == 2
            if joins_two_stacks:
                linked_pairs.add(ends)
    is_ring = len(linked_pairs) >= len(stacks)  # without a ring, N switches have N - 1 links
    stacks_with_uplink = {stack_of(plan, name) for name in group & uplink_switches}
    return is_ring or len(stacks_with_uplink) > 1


def _vlan_sentence(networks: Sequence[Network]) -> str:
    tagged = trunk_text(network for network in networks if network.vlan != 0)
    untagged = and_list(network.name for network in networks if network.vlan == 0)
    if untagged and tagged:
        return f"Leave {untagged} traffic untagged, and allow {tagged}."
    if untagged:
        return f"Leave {untagged} traffic untagged."
    return f"Allow {tagged}." if tagged else ""


def _names(plan: Plan, names: Set[str]) -> str:
    return names_in_sentence(switch.name for switch in plan.switches if switch.name in names)
