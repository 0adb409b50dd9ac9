"""Rules about campus clusters (Storage Spaces Direct across two sites on Windows Server 2025)."""

from collections import Counter
from collections.abc import Iterator

from planner.engine.analysis.capacity.storage_pool import pool_drives
from planner.engine.analysis.resiliency import RACK_LEVEL
from planner.engine.core.paths import path
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import and_list, join_names, pluralize
from planner.engine.core.text.labels import version_name
from planner.engine.core.text.update_level import Update, parse_update_level
from planner.engine.rules.base import Level, Problem, Unknown, rule, since
from planner.engine.rules.facts import source
from planner.engine.rules.queries.storage import uses_s2d

MAX_NODES = 8  # S2D-30, in each of the two sites

DECEMBER_2025 = Update(2512, 5072033, 7462)  # S2D-30


def _nodes_by_site(plan: Plan) -> Counter[str]:
    """Return the number of nodes in each site, keyed by the case-folded site name."""
    return Counter(node.site.casefold() for node in plan.nodes if node.site)


def _spans_sites(plan: Plan) -> bool:
    return len(_nodes_by_site(plan)) > 1


def is_campus(plan: Plan) -> bool:
    """Return whether a storage pool spans several sites, or keeps four copies in two racks."""
    has_four_copies = any(volume.resiliency == RACK_LEVEL for volume in plan.storage.volumes)
    return uses_s2d(plan) and bool(plan.nodes) and (_spans_sites(plan) or has_four_copies)


@rule(
    since("2025", Level.UNSUPPORTED),
    title="Unsupported node distribution in a campus cluster",
    why=(
        "Microsoft supports a campus cluster only with exactly two rack fault domains that have "
        "the same number of nodes, up to 8 each."
    ),
    remedy="Split the nodes evenly between two racks or sites, with no more than 8 in each.",
    source=source("W-TOPO"),
    facts=("S2D-30",),
    applies=is_campus,
)
def unlike_rooms(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report a campus cluster whose nodes are not split evenly between exactly two rooms.

    Also report it if a room has more than 8 nodes. The rooms are the sites, or else the racks.
    """
    field = "site" if _spans_sites(plan) else "rack"
    room_by_node = {node.name: getattr(node, field) for node in plan.nodes}
    undecided = [name for name, room in room_by_node.items() if room is None]
    for name in undecided:
        yield Unknown(path("nodes", name), field)
    if undecided:
        return
    names = {room.casefold(): room for room in room_by_node.values()}
    if field == "site":  # Prefer the spelling in the list of sites.
        names |= {site.name.casefold(): site.name for site in plan.sites}
    nodes_per_room = Counter(room.casefold() for room in room_by_node.values())
    room_sizes = set(nodes_per_room.values())
    if len(nodes_per_room) != 2 or len(room_sizes) > 1 or max(room_sizes) > MAX_NODES:
        counts = and_list(
            f"{pluralize(count, 'node')} in {names[room]}" for room, count in nodes_per_room.items()
        )
        message = (
            f"The campus cluster has {counts}, but it requires two {field}s with the same number "
            f"of nodes (up to {MAX_NODES} each)."
        )
        yield Problem("nodes", message)


@rule(
    since("2025", Level.UNSUPPORTED),
    title="Hard disks in a campus cluster",
    why=(
        "A campus cluster requires all-flash storage (SSD or NVMe), and Microsoft does not support "
        "hard disks in it."
    ),
    remedy="Use NVMe or SSD drives in every node.",
    source=source("W-TOPO"),
    facts=("S2D-30",),
    applies=is_campus,
)
def hard_disks(plan: Plan) -> Iterator[Problem | Unknown]:
    for node in plan.nodes:
        for drive in pool_drives(node):
            if drive.media is None:
                yield Unknown(path("nodes", node.name, "drives", drive.name), "media")
        if any(drive.media == "hdd" for drive in pool_drives(node)):
            message = f"{node.name} has hard disks, which a campus cluster does not support."
            yield Problem(path("nodes", node.name), message)


@rule(
    dict.fromkeys(("2016", "2019", "2022"), Level.UNSUPPORTED),
    title="Storage pool spans multiple sites",
    why=(
        "A single storage pool can span two locations only in a campus cluster, which requires "
        "Windows Server 2025."
    ),
    remedy=(
        "Keep all nodes in one site, or use storage arrays with replication. With Windows Server "
        "2025, the pool can span two buildings on the same campus."
    ),
    source=source("W-TOPO"),
    source_note=(
        "The source also describes stretch clusters, which need a separate pool in each site and "
        "Storage Replica."
    ),
    facts=("S2D-30",),
    applies=uses_s2d,
)
def too_early(plan: Plan) -> Iterator[Problem | Unknown]:
    if _spans_sites(plan):
        names = join_names(node.site for node in plan.nodes if node.site)
        version = plan.oldest_version
        message = (
            f"The storage pool spans {names}, but {version_name(version)} requires each pool "
            "to stay within one site."
        )
        yield Problem("nodes", message, version, names_version=True)


@rule(
    since("2025", Level.UNSUPPORTED),
    title="Campus cluster without the required update",
    why=(
        "Campus clusters require Windows Server 2025 with the December 2025 update (KB5072033) or "
        "later."
    ),
    remedy="Install the latest cumulative update on every node before you create the storage pool.",
    source=source("W-TOPO"),
    facts=("S2D-30",),
    applies=is_campus,
)
def old_update(plan: Plan) -> Iterator[Problem | Unknown]:
    for node in plan.nodes:
        subject = path("nodes", node.name)
        if node.update_level is None:
            yield Unknown(subject, "update_level")
        elif parse_update_level(node.update_level, "2025").is_before(DECEMBER_2025):
            message = (
                f"{node.name} is at update level {node.update_level}, which is older than the "
                "required update (KB5072033)."
            )
            yield Problem(subject, message)
