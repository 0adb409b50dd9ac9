"""Determines which switches and sites are still connected after components fail.

Stacked switches fail together, so this module works with *stacks*, and a standalone switch is a
stack of one. A *medium* is a network or a storage fabric. A *segment* is a group of stacks that can
reach each other on a medium. An *exit* is a stack with an uplink to the client's network.

A stack without links in the plan is assumed to be connected to every stack on the same medium.
Sites are connected by their site links. If no site links join two sites, a connection outside the
plan is assumed. Traffic does not pass through a witness-only site.
"""

from collections.abc import Collection, Hashable, Iterable, Iterator
from dataclasses import dataclass
from functools import cached_property
from itertools import combinations

from planner.engine.analysis.connections.storage_paths import fabric_of, network_of, stack_of
from planner.engine.analysis.connections.switch_links import uplinks
from planner.engine.analysis.connections.switch_networks import (
    borrowed_uplinks,
    linked_groups,
    uplinked,
    uses_uplinks,
)
from planner.engine.analysis.disjoint_sets import DisjointSets
from planner.engine.analysis.failures.failed_components import FailedComponents
from planner.engine.core.caching import once_per_plan
from planner.engine.core.grouping import by_key
from planner.engine.core.hardware.host_ports import ports
from planner.engine.core.hardware.rooms import witness_location
from planner.engine.core.plan import Plan

Medium = str  # a casefolded network name, or a fabric name from ``fabric_of``


@dataclass(frozen=True, slots=True)
class SwitchCabling:
    """The media, sites and links of the stacks while nothing has failed.

    ``exits`` maps a stack to the exits that it reaches over links, and omits stacks without any.
    ``assumed_exits`` does the same for stacks that need a link that is not in the plan.
    ``bridged`` holds the networks that are on the uplinks.
    """

    stacks_by_medium: dict[Medium, frozenset[str]]
    sites: dict[str, str]
    links: tuple[tuple[str, str], ...]
    exits: dict[str, frozenset[str]]
    assumed_exits: dict[str, frozenset[str]]
    bridged: frozenset[Medium]

    @property
    def linked(self) -> frozenset[str]:
        return frozenset(name for link in self.links for name in link)


@once_per_plan
def switch_cabling(plan: Plan) -> SwitchCabling:
    assumed_exits = {
        stack_of(plan, name): _stacks(plan, lenders)
        for name, lenders in borrowed_uplinks(plan).items()
    }
    return SwitchCabling(
        stacks_by_medium=_stacks_by_medium(plan),
        sites=_site_by_stack(plan),
        links=_links_between_stacks(plan),
        exits=_exits_by_stack(plan),
        assumed_exits=assumed_exits,
        bridged=_networks_on_uplinks(plan),
    )


def _stacks(plan: Plan, switches: Iterable[str]) -> frozenset[str]:
    return frozenset(stack_of(plan, switch) for switch in switches)


def _stacks_by_medium(plan: Plan) -> dict[Medium, frozenset[str]]:
    switches: dict[Medium, set[str]] = {}
    for medium, switch in _media_and_switches(plan):
        if medium and switch:
            switches.setdefault(medium.casefold(), set()).add(switch)
    return {medium: _stacks(plan, names) for medium, names in switches.items()}


def _links_between_stacks(plan: Plan) -> tuple[tuple[str, str], ...]:
    links = set()
    for switch in plan.switches:
        stack = stack_of(plan, switch.name)
        for other_stack in _stacks(plan, switch.connected_to) - {stack}:
            links.add((stack, other_stack))
    return tuple(sorted(links))


def _exits_by_stack(plan: Plan) -> dict[str, frozenset[str]]:
    # A switch whose uplinks are not set may well have one, so only 0 rules it out.
    without_uplink = {switch.name for switch in plan.switches if switch.uplink_cables == 0}
    return {
        stack_of(plan, name): _stacks(plan, group - without_uplink)
        for name, group in linked_groups(plan).items()
        if group & uplinked(plan)
    }


def _networks_on_uplinks(plan: Plan) -> frozenset[Medium]:
    if not uplinks(plan):
        return frozenset()
    return frozenset(
        network.name.casefold() for network in plan.networks if uses_uplinks(plan, network)
    )


@once_per_plan
def stretched_media(plan: Plan) -> frozenset[Medium]:
    """Return the media whose stacks are linked within each site, but not across the sites.

    They are assumed to use the site links, unless the uplinks already connect all their stacks.
    """
    cabling = switch_cabling(plan)
    linked = DisjointSets()
    for link in cabling.links:
        linked.join(link)
    media = set()
    for medium, stacks in cabling.stacks_by_medium.items():
        is_joined_by_uplinks = medium in cabling.bridged and stacks <= cabling.exits.keys()
        if not is_joined_by_uplinks and _is_split_by_site(stacks, cabling.sites, linked):
            media.add(medium)
    return frozenset(media)


def _is_split_by_site(
    stacks: frozenset[str], site_by_stack: dict[str, str], linked: DisjointSets
) -> bool:
    """Return whether the stacks span sites, and each is linked with just those at its own site."""
    sites = {site_by_stack.get(stack) for stack in stacks}
    if None in sites or len(sites) < 2:
        return False
    for stack, other in combinations(stacks, 2):
        share_site = site_by_stack[stack] == site_by_stack[other]
        are_linked = linked.of(stack) == linked.of(other)
        if share_site != are_linked:
            return False
    return True


def _site_by_stack(plan: Plan) -> dict[str, str]:
    """Map each stack to its site, omitting stacks that span several sites."""
    sites_by_stack: dict[str, set[str]] = {}
    for switch in plan.switches:
        if switch.site:
            stack = stack_of(plan, switch.name)
            sites_by_stack.setdefault(stack, set()).add(switch.site.casefold())
    return {stack: sites.pop() for stack, sites in sites_by_stack.items() if len(sites) == 1}


def _media_and_switches(plan: Plan) -> Iterator[tuple[str | None, str | None]]:
    """Yield a (network or fabric, switch) pair for each port and each switch in the plan."""
    for connection in plan.connections:
        yield from ((connection.network.name, nic.switch) for nic in connection.nics)
    for node in plan.nodes:
        yield from ((hba.network, hba.switch) for hba in node.hbas)
        yield from ((fabric_of(plan, port.switch), port.switch) for port in ports(node))
    for array in plan.storage.arrays:
        for target in array.ports:
            network = network_of(plan, target)
            yield (network.name if network else None), target.switch
            yield fabric_of(plan, target.switch), target.switch
    yield from ((fabric_of(plan, switch.name), switch.name) for switch in plan.switches)


class NetworkLinks:
    """The connections between stacks and between sites that remain after a failure."""

    def __init__(self, plan: Plan, broken: FailedComponents) -> None:
        self._plan = plan
        self._broken = broken
        self._connected_sites = _connected_sites(plan, broken)
        self._segments_by_medium: dict[Medium, DisjointSets] = {}
        self._stack_reachability: dict[tuple[str | None, str], bool] = {}

    def site(self, name: str | None) -> Hashable:
        """Return a key shared by all sites connected to this one, or None if ``name`` is None."""
        return None if name is None else self._connected_sites.of(name.casefold())

    def are_sites_connected(self, site: str | None, other: str | None) -> bool:
        """Return whether two sites are connected, which is assumed if either is None."""
        group = self.site(site)
        other_group = self.site(other)
        return group is None or other_group is None or group == other_group

    def reaches_stack(self, site: str | None, stack: str) -> bool:
        """Return whether a site is still connected to the site of a stack."""
        if (site, stack) not in self._stack_reachability:
            stack_site = switch_cabling(self._plan).sites.get(stack)
            self._stack_reachability[site, stack] = self.are_sites_connected(site, stack_site)
        return self._stack_reachability[site, stack]

    def reaches_witness(self, sites: Collection[str | None]) -> bool:
        """Return whether any of these sites still has a path to the witness's site."""
        witness_site = witness_location(self._plan)
        links = {
            name: ends for name, ends in _sites_by_link(self._plan).items() if witness_site in ends
        }
        if not links:
            return True  # through a connection outside the plan
        # A witness-only site is in no group of connected sites, so its links are followed here.
        targets = {witness_site}
        for name, ends in links.items():
            if name not in self._broken.links:
                targets |= ends
        return any(self.are_sites_connected(site, target) for site in sites for target in targets)

    def segment(self, medium: Medium, stack: str) -> Hashable:
        """Return a key shared by all stacks that still reach ``stack`` on a medium."""
        if medium not in self._segments_by_medium:
            self._segments_by_medium[medium] = self._find_segments(medium)
        return self._segments_by_medium[medium].of(stack)

    def are_connected(self, medium: Medium, stack: str, other: str) -> bool:
        """Return whether two stacks are connected on a medium, or True if that is unknown."""
        cabling = switch_cabling(self._plan)
        known_stacks = cabling.stacks_by_medium.get(medium, frozenset()) | cabling.linked
        if stack not in known_stacks or other not in known_stacks:
            return True
        return self.segment(medium, stack) == self.segment(medium, other)

    def reaches_client(self, stack: str | None) -> bool:
        """Return whether a stack still reaches an exit, or True if none is planned for it."""
        cabling = switch_cabling(self._plan)
        failed_stacks = self._broken.switches
        if stack in cabling.assumed_exits:
            return bool(cabling.assumed_exits[stack] - failed_stacks)
        if stack not in cabling.exits:
            return True
        return any(
            self._linked_stacks.of(exit_stack) == self._linked_stacks.of(stack)
            for exit_stack in cabling.exits[stack] - failed_stacks
        )

    @cached_property
    def _linked_stacks(self) -> DisjointSets:
        return self._follow_links()

    def _follow_links(self) -> DisjointSets:
        """Group the stacks that the plan's links still connect."""
        groups = DisjointSets()
        cabling = switch_cabling(self._plan)
        for stack, other in cabling.links:
            are_both_up = self._broken.switches.isdisjoint((stack, other))
            if are_both_up and self.reaches_stack(cabling.sites.get(stack), other):
                groups.join((stack, other))
        return groups

    def _group_by_site(self, stacks: Iterable[str]) -> list[list[str]]:
        """Group the working stacks by connected sites. One without a site is in every group."""
        site_by_stack = switch_cabling(self._plan).sites
        working_stacks = sorted(stack for stack in stacks if stack not in self._broken.switches)
        groups = by_key((self.site(site_by_stack.get(stack)), stack) for stack in working_stacks)
        without_site = groups.pop(None, [])
        if not groups:
            return [without_site]
        return [without_site + members for members in groups.values()]

    def _find_segments(self, medium: Medium) -> DisjointSets:
        """Join a medium's stacks over planned links, then assumed links, and then uplinks."""
        segments = self._follow_links()
        cabling = switch_cabling(self._plan)
        stacks = cabling.stacks_by_medium.get(medium, frozenset())
        for group in self._group_by_site(stacks):
            has_unlinked_stack = not cabling.linked.issuperset(group)
            if has_unlinked_stack or medium in stretched_media(self._plan):
                segments.join(group)
        if medium in cabling.bridged:
            exits = {exit_stack for stack in stacks for exit_stack in cabling.exits.get(stack, ())}
            for group in self._group_by_site(exits):
                segments.join(group)
        return segments


@once_per_plan
def _sites_by_link(plan: Plan) -> dict[str, frozenset[str]]:
    """Map each site link to the two sites that it connects, all casefolded."""
    return {
        link.name.casefold(): frozenset((link.a.casefold(), link.b.casefold()))
        for link in plan.site_links
        if link.a and link.b
    }


def _connected_sites(plan: Plan, broken: FailedComponents) -> DisjointSets:
    """Group the sites that are still connected to each other after a failure."""
    connected = DisjointSets()
    for name, sites in _traffic_links(plan).items():
        if name not in broken.links and sites.isdisjoint(broken.sites):
            connected.join(sorted(sites))
    connected.join(_sites_assumed_connected(plan))
    return connected


@once_per_plan
def _traffic_links(plan: Plan) -> dict[str, frozenset[str]]:
    """Return ``_sites_by_link`` without the links to witness-only sites."""
    witness_sites = {site.name.casefold() for site in plan.sites if site.witness_only}
    links = _sites_by_link(plan)
    return {name: sites for name, sites in links.items() if sites.isdisjoint(witness_sites)}


@once_per_plan
def _sites_assumed_connected(plan: Plan) -> tuple[str, ...]:
    """Return one site from each group of linked sites, for the connection outside the plan.

    If the plan links A with B but has no link to C, only A and C are assumed to be connected.
    Connecting B to C too would hide the failure of the planned link. Each group uses its first site
    with nodes, like the assumed links that ``site_topology`` reports to the user.
    """
    linked = DisjointSets()
    for ends in _traffic_links(plan).values():
        linked.join(ends)
    node_sites = {node.site.casefold() for node in plan.nodes if node.site}
    sites = [site.name.casefold() for site in plan.sites if not site.witness_only]
    node_sites_first = sorted(sites, key=lambda site: site not in node_sites)
    groups = by_key((linked.of(site), site) for site in node_sites_first)
    return tuple(members[0] for members in groups.values())
