"""Models the sites of the nodes and witness, and the partitions that failed site links cause."""

from collections.abc import Collection, Iterable, Iterator
from dataclasses import dataclass

from planner.engine.analysis.disjoint_sets import DisjointSets
from planner.engine.analysis.quorum.dynamic_quorum import Partition
from planner.engine.core.caching import once_per_plan
from planner.engine.core.grouping import by_key
from planner.engine.core.hardware.rooms import internet_site
from planner.engine.core.plan import Plan


@dataclass(frozen=True, slots=True)
class SiteNodes:
    """A site and its nodes in plan order. ``name`` is empty if all nodes are in one location."""

    name: str
    nodes: tuple[str, ...] = ()


@dataclass(frozen=True, slots=True)
class SiteConnection:
    """A link between two sites, given by index. ``assumed`` is true if the plan lacks it."""

    name: str
    ends: tuple[int, int]
    assumed: bool = False


@dataclass(frozen=True, slots=True)
class SiteTopology:
    """The sites and site links of a cluster, and the location of its witness.

    ``witness`` is the index of the witness's site. It is None if there is no witness, or if every
    site has its own connection to it, as with a cloud witness. ``assumed`` holds sentences about
    missing values.
    """

    places: tuple[SiteNodes, ...]
    lines: tuple[SiteConnection, ...]
    witness: int | None
    assumed: tuple[str, ...]

    def sides(
        self, up: Collection[str], *, witness: bool = True, cut: Collection[int] = ()
    ) -> tuple[Partition, ...]:
        """Group the running nodes in ``up`` into partitions whose members can communicate.

        ``cut`` holds the indexes of the failed site links, and ``witness`` says whether the witness
        is up. Names are casefolded. Nodes do not communicate through a witness-only site, because
        links to it carry only witness traffic. Several partitions may therefore reach the witness.
        """
        intact = [line.ends for index, line in enumerate(self.lines) if index not in cut]
        node_links = [ends for ends in intact if all(self.places[index].nodes for index in ends)]
        witness_groups = _connected_groups(len(self.places), intact)
        partitions = []
        for group in _connected_groups(len(self.places), node_links):
            names = (name.casefold() for index in group for name in self.places[index].nodes)
            nodes = frozenset(names).intersection(up)
            if nodes:
                reachable_sites = next(sites for sites in witness_groups if group <= sites)
                has_path_to_witness = self.witness is None or self.witness in reachable_sites
                partitions.append(Partition(nodes, witness and has_path_to_witness))
        return tuple(partitions)


@once_per_plan
def site_topology(plan: Plan) -> SiteTopology:
    """Build a plan's site topology, with a sentence for each assumption about missing values."""
    node_sites = {node.site.casefold() for node in plan.nodes if node.site}
    if node_sites and any(not node.site for node in plan.nodes):
        return _single_site(plan, "To simulate site link failures, assign every node to a site.")
    if len(node_sites) < 2:
        return _single_site(plan)
    return _several_sites(plan)


def _single_site(plan: Plan, *assumed: str) -> SiteTopology:
    site = SiteNodes("", tuple(node.name for node in plan.nodes))
    return SiteTopology((site,), (), witness=None, assumed=assumed)


def _several_sites(plan: Plan) -> SiteTopology:
    sites = _sites_with_nodes(plan)
    names = [site.name.casefold() for site in sites]
    assumed = []

    witness_index = None
    if witness_site := _witness_site(plan):
        if witness_site.casefold() not in names:
            sites.append(SiteNodes(witness_site))
            names.append(witness_site.casefold())
        witness_index = names.index(witness_site.casefold())
    elif plan.quorum.witness.type not in (None, "none", "cloud"):
        assumed.append(
            "The witness site is not set, so the analysis assumes that every site can reach the "
            "witness."
        )

    links = list(_planned_links(plan, names))
    missing_pairs = _unconnected_pairs(sites, links)
    for first, second in missing_pairs:
        name = f"{sites[first].name} \u2013 {sites[second].name}"
        links.append(SiteConnection(name, (first, second), assumed=True))
        assumed.append(
            f"The site link {name} is not in the plan, so the analysis assumes that it exists."
        )
    return SiteTopology(tuple(sites), tuple(links), witness_index, tuple(assumed))


def _sites_with_nodes(plan: Plan) -> list[SiteNodes]:
    """Return the nodes' sites in plan order, followed by any that the plan does not list."""
    nodes_by_site = by_key(((node.site or "").casefold(), node.name) for node in plan.nodes)
    names = {site.name.casefold(): site.name for site in plan.sites}
    listed = [key for key in names if key in nodes_by_site]
    unlisted = [key for key in nodes_by_site if key not in names]
    return [SiteNodes(names.get(key, key), tuple(nodes_by_site[key])) for key in listed + unlisted]


def _witness_site(plan: Plan) -> str | None:
    """Return the name of the site that hosts the quorum witness, or None if there is none.

    A disk witness is in the site of its storage array.
    """
    witness = plan.quorum.witness
    if witness.type == "cloud":
        return internet_site(plan)
    if witness.type in ("file_share", "usb"):
        return witness.site
    if witness.type in ("disk", "disk_only"):
        volume = plan.volume_by_name.get((witness.volume or "").casefold())
        arrays = plan.storage.arrays
        if volume and volume.array:
            array = plan.array_by_name.get(volume.array.casefold())
        else:
            array = arrays[0] if len(arrays) == 1 else None
        return array.site if array else None
    return None


def _planned_links(plan: Plan, names: list[str]) -> Iterator[SiteConnection]:
    for link in plan.site_links:
        ends = [(end or "").casefold() for end in (link.a, link.b)]
        if ends[0] != ends[1] and set(ends) <= set(names):
            yield SiteConnection(link.name, (names.index(ends[0]), names.index(ends[1])))


def _unconnected_pairs(
    sites: list[SiteNodes], links: list[SiteConnection]
) -> list[tuple[int, int]]:
    """Return the pairs of site indexes that need a link.

    Each separate group of sites with nodes needs one to the first site. A witness site without
    links needs one to each site with nodes.
    """
    node_sites = [index for index, site in enumerate(sites) if site.nodes]
    pairs = []
    for group in _connected_groups(len(sites), (link.ends for link in links)):
        members = group.intersection(node_sites)
        if members and node_sites[0] not in members:
            pairs.append((node_sites[0], min(members)))
    for index, site in enumerate(sites):
        if not site.nodes and not any(index in link.ends for link in links):
            pairs += [(node_site, index) for node_site in node_sites]
    return pairs


def _connected_groups(count: int, pairs: Iterable[tuple[int, int]]) -> list[frozenset[int]]:
    """Group the indexes below ``count`` that the pairs connect, ordered by their first member."""
    connected = DisjointSets()
    for pair in pairs:
        connected.join(pair)
    groups = by_key((connected.of(index), index) for index in range(count))
    return [frozenset(group) for group in groups.values()]
