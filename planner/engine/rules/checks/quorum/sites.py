"""Rules about multi-site clusters: each site's networks, and inter-site latency and bandwidth."""

from collections.abc import Callable, Iterable, Iterator
from itertools import combinations

from planner.engine.analysis.connections.storage_paths import stack_members
from planner.engine.analysis.connections.switch_links import SwitchLink, switch_links
from planner.engine.analysis.connections.switch_networks import link_networks, networks_that_need
from planner.engine.analysis.failures.replicas import SYNCHRONOUS_MS
from planner.engine.analysis.placement.live_migration import can_live_migrate, migration_networks
from planner.engine.core.hardware.rooms import node_sites
from planner.engine.core.paths import path
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import format_rounded, join_names
from planner.engine.core.workload.vms import group_by_vm, virtual_nics_by_vlan
from planner.engine.rules.base import Level, Problem, Unknown, rule, since, until, vm_subject
from planner.engine.rules.facts import source
from planner.engine.rules.queries.nodes import is_stretched, owner_nodes
from planner.engine.schema import Network, Node, SiteLink, StorageArray, Switch
from planner.engine.schema.fields import same_name

CAMPUS_MS = 1  # HB-11
MIN_MBPS = 1000  # NET-46
EVERY_SITE_NEEDS = {"management": "management", "cluster": "heartbeat"}


@rule(
    Level.RISK,
    title="Node connected to another site's network",
    why="A subnet that exists in only one site is not available to nodes in the other site.",
    remedy=(
        "Connect the node to a network in its own site, or correct the “Site” field for the node "
        "or the network."
    ),
    source=source("DERIVED"),
    facts=("NET-20",),
    applies=lambda plan: is_stretched(plan) and any(network.site for network in plan.networks),
)
def network_of_another_site(plan: Plan) -> Iterator[Problem | Unknown]:
    undecided: dict[str, None] = {}
    for network in plan.networks:
        remote_nodes = []
        for connection in plan.connections_by_network[network.name.casefold()]:
            if network.site is None:
                continue
            if connection.node.site is None:
                undecided[connection.node.name] = None
            elif connection.node.site.casefold() != network.site.casefold():
                remote_nodes.append(f"{connection.node.name} in the {connection.node.site} site")
        if remote_nodes:
            belongs = f"The {network.name} network belongs to the {network.site} site"
            message = f"{belongs}, but it is connected to {join_names(remote_nodes)}."
            yield Problem(path("networks", network.name), message)
    for name in undecided:
        yield Unknown(path("nodes", name), "site")


@rule(
    Level.RISK,
    title="Site without a management or cluster network",
    why=(
        "Nodes cannot connect directly to another site's subnets, so they need a management "
        "network and a cluster network in their own site."
    ),
    remedy=(
        "Add the missing network to the site. If an existing network spans all sites, clear that "
        "network's “Site” field instead."
    ),
    source=source("DERIVED"),
    facts=("NET-20",),
    applies=lambda plan: is_stretched(plan) and any(network.site for network in plan.networks),
)
def no_network_for_a_site(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each site with nodes that has no management network or no heartbeat network.

    A network without a site serves all sites. Any network that is open to the cluster counts for
    heartbeats.
    """
    for purpose, label in EVERY_SITE_NEEDS.items():
        networks = list(plan.networks_for(purpose))
        if not networks:
            continue
        if purpose == "cluster":
            networks += [
                network for network in plan.networks if network.cluster_use not in (None, "none")
            ]
        if any(network.site is None for network in networks):
            continue
        covered_sites = {network.site.casefold() for network in networks if network.site}
        uncovered = [site for site in node_sites(plan) if site.casefold() not in covered_sites]
        if uncovered:
            message = f"No network carries {label} traffic in {_describe_sites(uncovered)}."
            yield Problem("networks", message)


def _describe_sites(names: list[str]) -> str:
    noun = "site" if len(names) == 1 else "sites"
    return f"the {join_names(names)} {noun}"


@rule(
    since("2012r2", Level.RISK),
    title="Two-node cluster with a stretched cluster-only network",
    why=(
        "If one site loses its client network, the cluster IP addresses can fail in both sites and "
        "remain offline until someone intervenes."
    ),
    remedy="Place two nodes in each site, or use a separate cluster-only network for each site.",
    source=source("PRACTICE"),
    more_sources=(source("S-2NODE"),),
    source_note=(
        "The article describes Windows Server 2012 R2 to 2019 with a file share witness. The rule "
        "also covers later versions and other witness types, because the failure starts in the "
        "network."
    ),
    facts=("HAS-14",),
    applies=lambda plan: len(plan.nodes) == len(node_sites(plan)) == 2,
)
def addresses_lost_with_one_site(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report a cluster-only network that spans two sites with separate client networks.

    This applies to clusters with one node in each of two sites. If one site loses its client
    network, the cluster's IP addresses fail in both sites.
    """
    clients = [network for network in plan.networks if network.cluster_use == "cluster_and_client"]
    private = [
        network
        for network in plan.networks
        if network.cluster_use == "cluster_only" and network.site is None
    ]
    if private and clients and all(network.site for network in clients):
        names = join_names(network.name for network in private)
        spans = "networks span" if len(private) > 1 else "network spans"
        message = f"The {names} {spans} both sites, but each site has its own client networks."
        yield Problem("networks", message, plan.oldest_version)


def _best_link_by_pair(
    plan: Plan, cost_of: Callable[[SiteLink], float | None]
) -> dict[frozenset[str], SiteLink]:
    """Return the best link between each pair of sites, keyed by ``_site_pair``.

    The best link is the one with the lowest ``cost_of``, such as the shortest round-trip time. A
    link whose cost is unknown might be the best, so it is preferred, and the caller asks about it.
    """

    def rank(link: SiteLink) -> tuple[bool, float, str]:
        cost = cost_of(link)
        return cost is not None, cost or 0, link.name.casefold()

    links: dict[frozenset[str], SiteLink] = {}
    for link in sorted(plan.site_links, key=rank):
        if link.a and link.b:
            links.setdefault(_site_pair(link.a, link.b), link)
    return links


def _site_pair(first: str, second: str) -> frozenset[str]:
    return frozenset((first.casefold(), second.casefold()))


def _bandwidth_cost(link: SiteLink) -> float | None:
    """Return a cost that is lowest for the fastest link."""
    return None if link.bandwidth_mbps is None else -link.bandwidth_mbps


def _check_round_trips(
    plan: Plan,
    pairs: list[tuple[str, str]],
    limit_clause: str,
    limit_ms: float,
    *,
    may_equal_limit: bool,
) -> Iterator[Problem | Unknown]:
    """Report each of the site ``pairs`` whose round-trip time exceeds ``limit_ms``.

    ``limit_clause`` states the limit in the message. Report an open question if a pair has no site
    link or the link's round-trip time is not set.
    """
    links = _best_link_by_pair(plan, lambda link: link.round_trip_ms)
    site_links = [links.get(_site_pair(site_a, site_b)) for site_a, site_b in pairs]
    if None in site_links:
        yield Unknown("", "site_links")
    for link in filter(None, site_links):
        subject = path("site_links", link.name)
        if link.round_trip_ms is None:
            yield Unknown(subject, "round_trip_ms")
            continue
        if may_equal_limit:
            is_too_slow = link.round_trip_ms > limit_ms
        else:
            is_too_slow = link.round_trip_ms >= limit_ms
        if is_too_slow:
            latency = f"is {format_rounded(link.round_trip_ms)} ms"
            message = (
                f"The round-trip time between {link.a} and {link.b} {latency}, but {limit_clause}."
            )
            yield Problem(subject, message)


@rule(
    since("2025", Level.RISK),
    title="Storage Spaces Direct sites too far apart",
    why=(
        "A campus cluster keeps copies of the data in both sites and works best with a latency of "
        "1 ms or less between them."
    ),
    remedy=(
        "Reduce the round-trip time between the sites to 1 ms or less, or keep the storage pool "
        "in one site."
    ),
    source=source("W-TOPO"),
    facts=("HB-11",),
    applies=lambda plan: plan.storage.type == "storage_spaces_direct" and len(node_sites(plan)) > 1,
)
def campus_too_far_apart(plan: Plan) -> Iterator[Problem | Unknown]:
    pairs = list(combinations(node_sites(plan), 2))
    yield from _check_round_trips(
        plan,
        pairs,
        "a campus cluster performs best at 1 ms or less",
        CAMPUS_MS,
        may_equal_limit=True,
    )


def _replicated_sites(plan: Plan, arrays: Iterable[StorageArray]) -> list[tuple[str, str]]:
    """Return each pair of sites between which one of the ``arrays`` replicates."""
    pairs: dict[frozenset[str], tuple[str, str]] = {}
    for array in arrays:
        other = plan.array_by_name.get((array.replicates_to or "").casefold())
        if other and array.site and other.site and not same_name(array.site, other.site):
            key = _site_pair(array.site, other.site)
            pairs.setdefault(key, (array.site, other.site))
    return list(pairs.values())


def _check_replicas(
    plan: Plan, arrays: list[StorageArray], limit_clause: str
) -> Iterator[Problem | Unknown]:
    """Report a round trip of 5 ms or more between the ``arrays`` and their replicas."""
    if is_stretched(plan):
        without_site = []
        for array in arrays:
            if replica := plan.array_by_name.get((array.replicates_to or "").casefold()):
                without_site += [copy.name for copy in (array, replica) if copy.site is None]
        for name in dict.fromkeys(without_site):
            yield Unknown(path("storage", "arrays", name), "site")
    pairs = _replicated_sites(plan, arrays)
    yield from _check_round_trips(plan, pairs, limit_clause, SYNCHRONOUS_MS, may_equal_limit=False)


def _arrays_replicated_by(plan: Plan, *methods: str | None) -> list[StorageArray]:
    """Return the arrays that replicate by one of the methods, where None stands for "not set"."""
    return [
        array
        for array in plan.storage.arrays
        if array.replicates_to and array.replicated_by in methods
    ]


@rule(
    Level.RISK,
    title="Sites too far apart for Storage Replica",
    why=(
        "Synchronous replication with Storage Replica requires a round-trip time below 5 ms to "
        "perform well. Asynchronous replication tolerates more latency but can lose more data in a "
        "failure."
    ),
    remedy="Keep the round-trip time below 5 ms, or use asynchronous replication.",
    source=source("W-TOPO"),
    source_note="The plan does not record the replication mode, so the finding is a risk.",
    facts=("HB-10",),
    applies=lambda plan: bool(_arrays_replicated_by(plan, "storage_replica", None)),
)
def replica_too_far_away(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each pair of sites that use Storage Replica with a round trip of 5 ms or more.

    A replication method that is not set is an open question only at such a distance.
    """
    limit_clause = "synchronous Storage Replica requires less than 5 ms"
    yield from _check_replicas(plan, _arrays_replicated_by(plan, "storage_replica"), limit_clause)
    for array in _arrays_replicated_by(plan, None):
        findings = _check_replicas(plan, [array], limit_clause)
        if any(isinstance(finding, Problem) for finding in findings):
            yield Unknown(path("storage", "arrays", array.name), "replicated_by")


@rule(
    Level.ADVICE,
    title="Check the vendor's latency limit for array replication",
    why=(
        "The array vendor determines the maximum round-trip time for array replication, and higher "
        "latency can reduce the performance of synchronous replication."
    ),
    remedy="Confirm that the array vendor supports this round-trip time for your replication mode.",
    source=source("PRACTICE"),
    more_sources=(source("W-TOPO"),),
    source_note=(
        "The page leaves the limit to the vendor. This recommendation appears at 5 ms or more, "
        "which is the limit for Storage Replica."
    ),
    facts=("HB-12",),
    applies=lambda plan: bool(_arrays_replicated_by(plan, "array", None)),
)
def vendor_latency_limit(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each pair of sites that use array replication with a round trip of 5 ms or more."""
    limit_clause = "the limit for array replication depends on the vendor"
    yield from _check_replicas(plan, _arrays_replicated_by(plan, "array", None), limit_clause)


@rule(
    Level.RISK,
    title="VM's VLAN not available in every site",
    why=(
        "A VM keeps its VLAN when it moves between sites, so it loses network connectivity in any "
        "site where that VLAN is not available."
    ),
    remedy=(
        "Stretch the VLAN across the sites, or limit “Possible owners” to nodes in sites where "
        "the VLAN is available."
    ),
    source=source("DERIVED"),
    facts=("NET-37", "NET-38"),
    applies=lambda plan: is_stretched(plan) and any(network.site for network in plan.networks),
)
def vlan_in_one_site(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each clustered VM whose VLAN is missing in the site of one of its possible owners.

    Other rules check VLANs that are not set or that no network uses.
    """
    sites_by_vlan = _sites_of_vlans(plan)
    nics_by_vlan = virtual_nics_by_vlan(plan)
    vm_nics = (vm_nic for vlan in sites_by_vlan for vm_nic in nics_by_vlan.get(vlan, ()))
    nodes_without_site: dict[str, None] = {}
    # Cached, because thousands of VMs can have the same possible owners.
    sites_by_owners: dict[tuple[str, ...], dict[str, str]] = {}
    for vm, nics in group_by_vm(vm_nics):
        if not vm.highly_available:
            continue
        if vm.owners not in sites_by_owners:
            owners = owner_nodes(plan, vm.owners)
            nodes_without_site.update({node.name: None for node in owners if node.site is None})
            sites_by_owners[vm.owners] = _sites_of(owners)
        sites = sites_by_owners[vm.owners]
        for vlan in dict.fromkeys(nic.vlan for nic in nics if nic.vlan is not None):
            uncovered = [site for key, site in sites.items() if key not in sites_by_vlan[vlan]]
            if uncovered:
                message = (
                    f"{vm.name} is allowed to run in {_describe_sites(uncovered)}, but its VLAN "
                    f"({vlan}) is not available there."
                )
                yield Problem(vm_subject(vm), message)
    for name in nodes_without_site:
        yield Unknown(path("nodes", name), "site")


def _sites_of(nodes: Iterable[Node]) -> dict[str, str]:
    """Map the case-folded name of each of the nodes' sites to its name as spelled."""
    return {node.site.casefold(): node.site for node in nodes if node.site}


def _sites_of_vlans(plan: Plan) -> dict[int, set[str]]:
    """Map each VLAN ID to the case-folded names of the sites in which the VLAN exists.

    A VLAN is left out if one of its networks spans all sites.
    """
    sites: dict[int, set[str]] = {}
    stretched = {network.vlan for network in plan.networks if network.site is None}
    for network in plan.networks:
        if network.vlan is not None and network.site and network.vlan not in stretched:
            sites.setdefault(network.vlan, set()).add(network.site.casefold())
    return sites


@rule(
    until("2008r2", Level.UNSUPPORTED),
    title="Cross-subnet live migration on Windows Server 2008 R2",
    why="On Windows Server 2008 R2, live migration requires the hosts to be in the same subnet.",
    remedy=(
        "Stretch the live migration network across the sites, or use a later Windows Server "
        "version."
    ),
    source=source("X-LM08"),
    source_note=(
        "The source quotes the requirements from Microsoft's white paper on live migration."
    ),
    facts=("NET-37",),
    applies=lambda plan: is_stretched(plan) and bool(migration_networks(plan)),
)
def live_migration_across_subnets(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report a multi-site cluster in which no live migration network spans the sites."""
    networks = migration_networks(plan)
    if len(node_sites(plan)) > 1 and all(network.site for network in networks):
        limits = join_names(
            f"“{network.name}” is limited to the {network.site} site" for network in networks
        )
        message = f"No live migration network spans the sites because {limits}."
        yield Problem("networks", message, plan.oldest_version)


@rule(
    Level.RISK,
    title="Site link too slow for live migration",
    why=(
        "Over a link slower than 1 Gbit/s, a live migration can be so slow that a TCP timeout "
        "disrupts the network connection."
    ),
    remedy=(
        "Use a site link of at least 1 Gbit/s, or restart VMs in the other site instead of live "
        "migrating them."
    ),
    source=source("W-BPA-LMSPEED"),
    facts=("NET-46", "NET-07"),
    applies=lambda plan: len(node_sites(plan)) > 1 and can_live_migrate(plan),
)
def thin_line(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each link between node sites that has less than 1 Gbit/s of bandwidth."""
    pairs = combinations(node_sites(plan), 2)
    links = _best_link_by_pair(plan, _bandwidth_cost)
    site_links = [links.get(_site_pair(site_a, site_b)) for site_a, site_b in pairs]
    if None in site_links:
        yield Unknown("", "site_links")
    for link in filter(None, site_links):
        subject = path("site_links", link.name)
        if link.bandwidth_mbps is None:
            yield Unknown(subject, "bandwidth_mbps")
        elif link.bandwidth_mbps < MIN_MBPS:
            capacity = (
                f"The site link “{link.name}” provides only {format_rounded(link.bandwidth_mbps)} "
                "Mbit/s"
            )
            yield Problem(subject, f"{capacity} between {link.a} and {link.b}.")


@rule(
    Level.RISK,
    title="Single switch link between two sites",
    why=(
        "If the link or the switch at either end fails, the networks that depend on it no longer "
        "connect the sites."
    ),
    remedy=(
        "Link two pairs of switches between the sites, over separate routes, and link the "
        "switches within each site."
    ),
    source=source("DERIVED"),
    facts=("CERT-29",),
    applies=lambda plan: len(node_sites(plan)) > 1,
)
def single_switch_link(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each link between the switches of two sites that is some network's only route.

    Several cables between two stacks are taken to end on different members.
    """
    for link in switch_links(plan):
        site_a = plan.switch_by_name[link.a.casefold()].site
        site_b = plan.switch_by_name[link.b.casefold()].site
        if not site_a or not site_b or same_name(site_a, site_b):
            continue
        joins_two_stacks = all(len(stack_members(plan, end)) > 1 for end in (link.a, link.b))
        if link.cables > 1 and joins_two_stacks:
            continue
        parallel_links = _parallel_links(plan, link)
        if networks := _networks_without_backup(plan, link, parallel_links):
            names = join_names(network.name for network in networks)
            message = (
                f"{names} traffic between {site_a} and {site_b} depends on the link from {link.a} "
                f"to {link.b}."
            )
            if missing := _missing_local_links(plan, link, parallel_links):
                message += f" It cannot use the other link without {' and '.join(missing)}."
            yield Problem(path("switches", link.a), message)


def _ends_by_site(plan: Plan, link: SwitchLink) -> dict[str, Switch]:
    switches = (plan.switch_by_name[name.casefold()] for name in (link.a, link.b))
    return {(switch.site or "").casefold(): switch for switch in switches}


def _parallel_links(plan: Plan, link: SwitchLink) -> list[SwitchLink]:
    """Return the other Ethernet links between the same two sites."""
    sites = _ends_by_site(plan, link).keys()
    links = []
    for other in switch_links(plan):
        ends = _ends_by_site(plan, other)
        is_ethernet = all(switch.kind != "fibre_channel" for switch in ends.values())
        if other != link and ends.keys() == sites and is_ethernet:
            links.append(other)
    return links


def _networks_without_backup(
    plan: Plan, link: SwitchLink, parallel_links: list[SwitchLink]
) -> list[Network]:
    """Return the networks that need a link, except iSCSI if MPIO has a path over another link."""
    networks = list(networks_that_need(plan, link))
    elsewhere = {network for other in parallel_links for network in link_networks(plan, other)}
    if any("iscsi" in network.purposes for network in elsewhere.difference(networks)):
        return [network for network in networks if network.purposes != ("iscsi",)]
    return networks


def _missing_local_links(
    plan: Plan, link: SwitchLink, parallel_links: list[SwitchLink]
) -> list[str]:
    """Name the links within the sites that would let a parallel link take over."""
    if not parallel_links:
        return []
    linked_pairs = [{other.a, other.b} for other in switch_links(plan)]
    other_ends = _ends_by_site(plan, parallel_links[0])
    missing = []
    for site, switch in _ends_by_site(plan, link).items():
        neighbor = other_ends[site]
        if neighbor != switch and {switch.name, neighbor.name} not in linked_pairs:
            missing.append(f"a link from {switch.name} to {neighbor.name}")
    return missing


@rule(
    Level.RISK,
    title="Single cable route between two sites",
    why=(
        "One damaged duct can cut all cables between the sites, which stops the VMs in at least "
        "one of them."
    ),
    remedy="Add a second site link that follows a separate route.",
    source=source("DERIVED"),
    facts=("CERT-29",),
    applies=lambda plan: (
        len(node_sites(plan)) == 2
        and any(link.single_route is not None for link in plan.site_links)
    ),
)
def single_route(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report the only link between two sites if all of its cables follow one route.

    A link that does not say so may stand for a redundant connection, such as a fiber ring.
    """
    sites = _site_pair(*node_sites(plan))
    links = [link for link in plan.site_links if _site_pair(link.a or "", link.b or "") == sites]
    if len(links) == 1 and links[0].single_route:
        (link,) = links
        message = f"All cables between {link.a} and {link.b} follow the same route."
        yield Problem(path("site_links", link.name), message)
