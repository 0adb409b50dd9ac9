"""Rules about the drives and network of a Storage Spaces Direct cluster.

The platform and node rules check the version, the edition and the number of nodes.
"""

from collections import Counter
from collections.abc import Iterator

from planner.engine.analysis.capacity.storage_pool import drive_roles, pool_drives
from planner.engine.core.caching import once_per_plan
from planner.engine.core.grouping import by_key
from planner.engine.core.hardware.host_ports import certainly_direct, is_direct
from planner.engine.core.hardware.link_speeds import at_link_speeds
from planner.engine.core.paths import path
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import join_names, pluralize
from planner.engine.core.text.labels import choices
from planner.engine.rules.base import Level, Problem, Unknown, rule, since
from planner.engine.rules.facts import source
from planner.engine.rules.node_differences import values_text
from planner.engine.rules.queries.network import MIN_NIC_GBPS, storage_network_nics, storage_purpose
from planner.engine.rules.queries.storage import uses_s2d, uses_s2d_on_nodes
from planner.engine.schema import Drive, Node, Volume

MAX_SWITCHLESS_NODES = 4
MIN_CACHE_DRIVES = 2  # S2D-08
MIN_CAPACITY_DRIVES = 4
MEDIA = choices("Drive", "media")


@rule(
    since("2016", Level.UNSUPPORTED),
    title="Storage Spaces Direct with hard disks only",
    why=(
        "Microsoft does not support Storage Spaces Direct on hard disks alone, because flash "
        "drives are needed for the cache."
    ),
    remedy="Add at least two NVMe or SSD cache drives per node.",
    source=source("W-S2DDRV"),
    more_sources=(source("W-S2DHW"),),
    facts=("S2D-11",),
    applies=uses_s2d_on_nodes,
)
def hdd_only(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each node that has only hard disks, and an open question for nodes without drives."""
    for node in plan.nodes:
        media = {drive.media for drive in pool_drives(node)}
        if not pool_drives(node):
            yield Unknown(path("nodes", node.name), "drives")
        elif media <= {"hdd", None}:
            undecided = [drive for drive in pool_drives(node) if drive.media is None]
            for drive in undecided:
                yield Unknown(_subject(node, drive), "media")
            if not undecided:
                message = f"{node.name} has hard disks but no flash drives."
                yield Problem(path("nodes", node.name), message)


@once_per_plan
def pooled_luns(plan: Plan) -> tuple[Volume, ...]:
    """Return the volumes on storage arrays that are planned as Storage Spaces Direct volumes.

    An array volume counts if it has a resiliency type, such as a mirror, which only pool volumes
    need. If every volume in the plan is on an array, all of them except the witness count.
    """
    if not uses_s2d_on_nodes(plan):
        return ()
    on_arrays = [
        volume
        for volume in plan.storage.volumes
        if volume.array is not None and volume.purpose != "witness"
    ]
    without_pool = all(volume.array is not None for volume in plan.storage.volumes)
    return tuple(volume for volume in on_arrays if volume.resiliency or without_pool)


@rule(
    since("2016", Level.UNSUPPORTED),
    title="Storage Spaces Direct on SAN LUNs",
    why=(
        "Storage Spaces Direct requires drives that are attached directly to one node. Microsoft "
        "does not support SAN storage in the pool."
    ),
    remedy=(
        "To use local drives, clear the volume's “Array” field. To use a SAN LUN alongside the "
        "pool, clear the “Resiliency” field instead."
    ),
    source=source("W-S2DHW"),
    more_sources=(source("W-ARCH"),),
    facts=("S2D-10",),
    tests=("S2D-10",),
    applies=lambda plan: uses_s2d_on_nodes(plan) and bool(plan.storage.arrays),
)
def pool_on_san(plan: Plan) -> Iterator[Problem | Unknown]:
    for volume in pooled_luns(plan):
        message = (
            f"The Storage Spaces Direct volume {volume.name} is on a SAN array ({volume.array})."
        )
        yield Problem(path("storage", "volumes", volume.name), message)


@rule(
    since("2016", Level.UNSUPPORTED),
    title="Too few drives per node",
    why=(
        "Microsoft does not support Storage Spaces Direct on nodes with fewer than the minimum "
        "number of drives."
    ),
    remedy=(
        "Install at least 4 capacity drives in each node, plus 2 cache drives if you use a cache."
    ),
    source=source("W-S2DHW"),
    facts=("S2D-08",),
    tests=("S2D-10",),
    applies=uses_s2d_on_nodes,
)
def too_few_drives(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each node with too few cache drives or too few capacity drives.

    Another rule covers nodes without any drives.
    """
    for node in plan.nodes:
        if not pool_drives(node):
            continue
        roles = drive_roles(node)
        for subject, field in roles.undecided:
            yield Unknown(subject, field)
        if roles.undecided:
            continue
        if roles.cache:
            yield from _too_few(node, roles.cache, MIN_CACHE_DRIVES, "cache")
        yield from _too_few(node, roles.capacity, MIN_CAPACITY_DRIVES, "capacity")


def _too_few(
    node: Node, drives: tuple[Drive, ...], minimum: int, role: str
) -> Iterator[Problem | Unknown]:
    drive_count = sum(drive.count or 0 for drive in drives)
    if drive_count >= minimum:
        return
    undecided = [drive for drive in drives if drive.count is None]
    for drive in undecided:
        yield Unknown(_subject(node, drive), "count")
    if not undecided:
        drives_word = (
            pluralize(drive_count, f"{role} drive") if drive_count else f"no {role} drives"
        )
        message = (
            f"{node.name} has {drives_word}, but Storage Spaces Direct requires at least {minimum}."
        )
        yield Problem(path("nodes", node.name), message)


@rule(
    since("2016", Level.UNSUPPORTED),
    title="Nodes differ in number or type of drives",
    why=(
        "Microsoft requires the same number and types of drives in every node, although sizes and "
        "models can differ."
    ),
    remedy="Add or replace drives so that every node has the same number of each type.",
    source=source("W-S2DHW"),
    more_sources=(source("W-S2DSYM"),),
    facts=("S2D-03",),
    tests=("S2D-10",),
    applies=uses_s2d_on_nodes,
)
def unequal_drives(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report nodes that differ from each other in the number or type of their pool drives."""
    for node in plan.nodes:
        for drive in pool_drives(node):
            if drive.count is None:
                yield Unknown(_subject(node, drive), "count")
    groups = _identical_nodes(plan, "media")
    if len(groups) > 1:
        configurations = []
        has_mixed_media = False
        for nodes in groups:
            configurations.append((_describe_drives(nodes[0]), [node.name for node in nodes]))
            has_mixed_media |= len({drive.media for drive in pool_drives(nodes[0])}) > 1
        differences = values_text(configurations, "in", has_list_values=has_mixed_media)
        yield Problem("nodes", f"The nodes have different drive configurations: {differences}.")


@rule(
    since("2016", Level.ADVICE),
    title="Drive sizes differ between nodes",
    why=(
        "Larger cache drives in some nodes might not improve performance, and extra capacity can "
        "go unused because each copy of the data must be on a different node."
    ),
    remedy="Use the same drive sizes in every node where possible.",
    source=source("W-S2DSYM"),
    facts=("S2D-03",),
    applies=uses_s2d_on_nodes,
)
def unequal_drive_sizes(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report nodes that have the same number and type of drives as the rest but different sizes."""
    for node in plan.nodes:
        for drive in pool_drives(node):
            if drive.size_gib is None:
                yield Unknown(_subject(node, drive), "size_gib")
    groups = _identical_nodes(plan, "media", "size_gib")
    if len(groups) > 1 and len(_identical_nodes(plan, "media")) == 1:
        usual, *others = groups
        names = [node.name for nodes in others for node in nodes]
        message = f"The drive sizes in {join_names(names)} differ from those in {usual[0].name}."
        yield Problem("nodes", message)


def _identical_nodes(plan: Plan, *fields: str) -> list[list[Node]]:
    """Return lists of nodes that have identical pool drives, largest list first.

    Nodes match if they have the same number of drives for each combination of the drive attributes
    named in ``fields``. Nodes with a missing count or attribute are left out.
    """
    groups: dict[frozenset[tuple[object, int]], list[Node]] = {}
    for node in plan.nodes:
        drive_counts: Counter[tuple[object, ...]] = Counter()
        for drive in pool_drives(node):
            attributes = tuple(getattr(drive, field) for field in fields)  # such as ("nvme", 3576)
            drive_counts[attributes] += drive.count or 0
        are_counts_known = all(drive.count is not None for drive in pool_drives(node))
        are_attributes_known = all(None not in attributes for attributes in drive_counts)
        if drive_counts and are_counts_known and are_attributes_known:
            groups.setdefault(frozenset(drive_counts.items()), []).append(node)
    return sorted(groups.values(), key=len, reverse=True)


def _describe_drives(node: Node) -> str:
    """Return the node's drive counts by media type as text, such as ``8 NVMe drives``."""
    numbers: Counter[str] = Counter()
    for drive in pool_drives(node):
        numbers[MEDIA[drive.media or ""]] += drive.count or 0
    return join_names(pluralize(number, f"{media} drive") for media, number in numbers.items())


def _subject(node: Node, drive: Drive) -> str:
    return path("nodes", node.name, "drives", drive.name)


@rule(
    since("2016", Level.ADVICE),
    title="Uneven ratio of capacity to cache drives",
    why=(
        "Performance is more consistent if the number of capacity drives is a multiple of the "
        "number of cache drives."
    ),
    remedy="Make the number of capacity drives a multiple of the number of cache drives.",
    source=source("W-S2DDRV"),
    facts=("S2D-09",),
    applies=uses_s2d_on_nodes,
)
def odd_cache_ratio(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each node whose capacity drive count is not a multiple of its cache drive count.

    Another rule reports open questions for missing counts.
    """
    for node in plan.nodes:
        roles = drive_roles(node)
        if any(drive.count is None for drive in (*roles.cache, *roles.capacity)):
            continue
        cache = sum(drive.count or 0 for drive in roles.cache)
        capacity = sum(drive.count or 0 for drive in roles.capacity)
        if cache and capacity % cache:
            message = (
                f"{node.name} has {pluralize(capacity, 'capacity drive')}, which cannot be divided "
                f"evenly among its {cache} cache drives."
            )
            yield Problem(path("nodes", node.name), message)


@rule(
    since("2016", Level.UNSUPPORTED),
    title="Storage network slower than 10 Gbit/s",
    why=(
        "Storage Spaces Direct needs high bandwidth and low latency between the nodes, and "
        "Microsoft requires NICs of at least 10 Gbit/s."
    ),
    remedy="Use 10 Gbit/s or faster NICs for storage traffic on every node.",
    source=source("W-S2DHW"),
    facts=("S2D-04",),
    applies=uses_s2d_on_nodes,
)
def slow_network(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each storage NIC that is slower than 10 Gbit/s.

    Storage NICs are those on SMB networks, or on cluster networks if there is no SMB network.
    """
    for (node_name, _), nic in storage_network_nics(at_link_speeds(plan)).items():
        subject = path("nodes", node_name, "nics", nic.name)
        if nic.speed_gbps is None:
            yield Unknown(subject, "speed_gbps")
        elif nic.speed_gbps < MIN_NIC_GBPS:
            message = (
                f"{nic.name} on {node_name} carries storage traffic at {nic.speed_gbps:g} Gbit/s, "
                f"but at least {MIN_NIC_GBPS} Gbit/s is required."
            )
            yield Problem(subject, message)


@rule(
    since("2016", Level.RISK),
    title="MPIO with Storage Spaces Direct",
    why=(
        "Storage Spaces Direct does not support pool drives that are accessible over multiple "
        "paths. Without a storage array, the pool drives are the only data disks that MPIO could "
        "claim."
    ),
    remedy="Set “MPIO installed on all nodes” to No.",
    source=source("PRACTICE"),
    more_sources=(source("W-S2DHW"),),
    source_note=(
        "The requirements rule out MPIO only for drives that have multiple paths, which the plan "
        "does not record."
    ),
    facts=("S2D-10",),
    applies=lambda plan: uses_s2d(plan) and not plan.storage.arrays,
)
def mpio_on(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report MPIO if it is enabled although the plan has no array that needs it.

    A missing value means that MPIO is not installed, which is the default.
    """
    if plan.storage.mpio.enabled:
        yield Problem(
            "storage", "MPIO is enabled, but the plan has no storage array that requires it."
        )


@rule(
    since("2016", Level.BLOCKER),
    title="Direct cables do not connect all nodes",
    why=(
        "Without a switch, Storage Spaces Direct requires a direct connection from every node to "
        "every other node."
    ),
    remedy="Cable each node directly to every other node, or use switches.",
    source=source("W-S2DHW"),
    facts=("S2D-06",),
    applies=lambda plan: (
        uses_s2d_on_nodes(plan) and any(map(is_direct, storage_network_nics(plan).values()))
    ),
)
def no_full_mesh(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each node in a switchless storage network that is not cabled to every other node.

    If all cables are in one network, their far ends are unknown, so only their number is checked.
    """
    storage_nics = storage_network_nics(plan)
    has_switch = any(nic.switch for nic in storage_nics.values())
    nics_by_node = by_key((node_name, nic) for (node_name, _), nic in storage_nics.items())
    peers_by_node = _storage_peers(plan)
    other_nodes = len(plan.nodes) - 1
    for node_name, nics in nics_by_node.items():
        if not all(certainly_direct(nic, has_switch) for nic in nics):
            continue
        unreached = [node.name for node in plan.nodes if node.name not in peers_by_node[node_name]]
        if unreached:
            shortfall = f"has no direct connection to {join_names(unreached)}"
        elif len(nics) < other_nodes:
            shortfall = f"needs to reach {other_nodes} other nodes"
        else:
            continue
        cables = pluralize(len(nics), "direct cable")
        message = f"{node_name} has {cables} for storage traffic, but it {shortfall}."
        yield Problem(path("nodes", node_name), message)


def _storage_peers(plan: Plan) -> dict[str, set[str]]:
    """Map each node's name to the names of all nodes on its storage networks, including its own."""
    peers: dict[str, set[str]] = {node.name: set() for node in plan.nodes}
    for network in plan.networks_for(storage_purpose(plan)):
        connections = plan.connections_by_network[network.name.casefold()]
        names = {connection.node.name for connection in connections}
        for name in names:
            peers[name] |= names
    return peers


@rule(
    since("2016", Level.ADVICE),
    title="Too many nodes for switchless storage",
    why=(
        "Without switches, each added node needs more ports, cables and subnets in every other "
        "node, so a large cluster is hard to maintain and to extend."
    ),
    remedy="Connect the storage NICs to two switches, which takes only two ports per node.",
    source=source("PRACTICE"),
    facts=("S2D-06",),
    applies=uses_s2d_on_nodes,
)
def large_mesh(plan: Plan) -> Iterator[Problem | Unknown]:
    nics = storage_network_nics(plan).values()
    if len(plan.nodes) > MAX_SWITCHLESS_NODES and nics and all(map(is_direct, nics)):
        message = (
            f"The {len(plan.nodes)} nodes use {pluralize(len(nics), 'port')} for direct storage "
            f"cables, but switches are recommended for more than {MAX_SWITCHLESS_NODES} nodes."
        )
        yield Problem("nodes", message)
