"""Rules about where the quorum witness is located: its disk, its site and its internet access."""

from collections.abc import Iterator

from planner.engine.core.hardware.rooms import site_noun
from planner.engine.core.paths import path
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import join_names
from planner.engine.rules.base import Level, Problem, Unknown, array_subject, rule, since
from planner.engine.rules.checks.quorum.voters import voting_sites
from planner.engine.rules.facts import source
from planner.engine.rules.queries.storage import (
    has_disk_witness,
    uses_block_storage,
    witness_disk,
    witness_disk_is_on,
)


@rule(
    Level.RISK,
    title="Witness disk shares a site with cluster nodes",
    why=(
        "If the site that hosts the witness disk fails, the cluster can lose the witness together "
        "with that site's votes. The other site then stops unless it has a majority of its own."
    ),
    remedy=(
        "Use a file share witness in a third site, or use a cloud witness (Windows Server 2016 or "
        "later)."
    ),
    source=source("DERIVED"),
    facts=("QRM-30", "QRM-32"),
    applies=lambda plan: (
        uses_block_storage(plan)
        and len(voting_sites(plan)) == 2
        and plan.quorum.witness.type == "disk"
    ),
)
def disk_in_a_node_site(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report a two-site cluster whose witness disk is on an array in one of the node sites.

    Report an open question if the array's site is not set. Other rules do so if the disk is not
    selected or has no array.
    """
    volume = witness_disk(plan)
    if volume is None:
        return
    arrays = plan.storage.arrays
    only_array = arrays[0].name if len(arrays) == 1 else ""
    array = plan.array_by_name.get((volume.array or only_array).casefold())
    if array is None:
        return
    if array.site is None:
        yield Unknown(array_subject(array), "site")
    elif array.site.casefold() in {name.casefold() for name in voting_sites(plan)}:
        location = (
            f"{array.name}, which is in the same site ({array.site}) as some of the cluster nodes"
        )
        message = f"The witness disk “{volume.name}” is on {location}."
        yield Problem("quorum", message)


@rule(
    Level.BLOCKER,
    title="Disk witness not supported on SMB storage",
    why=(
        "A disk witness requires a LUN that every node can access, and a file server does not "
        "provide LUNs."
    ),
    remedy=(
        "Use a file share witness on another server, or use a cloud witness (Windows Server 2016 "
        "or later)."
    ),
    source=source("W-WIT"),
    facts=("QRM-10", "STO-SMB-07"),
    applies=lambda plan: plan.has_storage("smb"),
)
def disk_without_shared_disks(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report a disk witness in a cluster on SMB storage, unless the disk is on a separate array."""
    if witness_disk_is_on(plan, "smb"):
        yield Problem(
            "quorum",
            "The cluster uses a disk witness, but SMB storage cannot provide a witness disk.",
        )


@rule(
    Level.RISK,
    title="Witness disk configured as a data disk",
    why="If a role or its data takes the witness disk offline, the cluster loses that vote.",
    remedy=(
        "Add a small volume, and set its “Purpose” to “Witness”. Then select the volume in the "
        "“Witness volume” field."
    ),
    source=source("W-WIT"),
    facts=("QRM-10", "QRM-11"),
    applies=has_disk_witness,
)
def disk_of_another_purpose(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report a witness volume that is planned as a data disk or pass-through disk.

    A separate rule covers CSVs.
    """
    volume = witness_disk(plan)
    labels = {"disk": "a cluster data disk", "pass_through": "a pass-through disk"}
    if volume is not None and volume.purpose in labels:
        message = f"The witness disk “{volume.name}” is configured as {labels[volume.purpose]}."
        yield Problem("quorum", message)


@rule(
    since("2016", Level.RISK),
    title="Cloud witness without a default gateway",
    why=(
        "Nodes connect to the cloud witness over HTTPS, so they need either a default gateway or "
        "a proxy."
    ),
    remedy=(
        "Configure a default gateway on the management network, and allow outbound traffic on TCP "
        "port 443."
    ),
    source=source("DERIVED"),
    more_sources=(source("W-WIT"),),
    source_note=(
        "The deployment guide requires outbound HTTPS and allows a proxy. The plan does not record "
        "whether the nodes use a proxy."
    ),
    facts=("QRM-22",),
    applies=lambda plan: plan.quorum.witness.type == "cloud",
)
def cloud_without_a_way_out(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report nodes that cannot reach the cloud witness because they have no default gateway.

    A network that uses DHCP is assumed to provide a gateway.
    """
    unknown: dict[str, None] = {}
    cut_off: list[str] = []
    for node in plan.nodes:
        networks = [
            connection.network for connection in plan.connections_by_node[node.name.casefold()]
        ]
        if not networks or any(network.gateway or network.dhcp for network in networks):
            continue
        undecided = [network.name for network in networks if network.dhcp is None]
        unknown |= dict.fromkeys(undecided)
        if not undecided:
            cut_off.append(node.name)
    if cut_off:
        names = join_names(cut_off)
        message = (
            f"{names} can reach the cloud witness only through a proxy because "
            f"{'it has' if len(cut_off) == 1 else 'they have'} no default gateway."
        )
        yield Problem("quorum", message)
    for name in unknown:
        yield Unknown(path("networks", name), "dhcp")


@rule(
    since("2016", Level.RISK),
    title="Cloud witness behind a single internet line",
    why=(
        "If the site with the internet line fails, the other site also loses the witness. It then "
        "stops unless it has a majority of its own."
    ),
    remedy="Give each site its own internet line, or use a file share witness in a third location.",
    source=source("DERIVED"),
    facts=("QRM-22", "QRM-30"),
    applies=lambda plan: (
        plan.quorum.witness.type == "cloud"
        and plan.quorum.witness.internet_at_each_site is not None
        and len(voting_sites(plan)) == 2
    ),
)
def single_internet_line(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report two sites that share an internet line. Until that is known, it is a condition."""
    if not plan.quorum.witness.internet_at_each_site:
        message = f"Both {site_noun(plan)}s reach the cloud witness through the same internet line."
        yield Problem("quorum", message)
