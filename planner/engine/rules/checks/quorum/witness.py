"""Rules about the quorum witness: the types each version supports, and its share or disk."""

from collections.abc import Iterator

from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import format_rounded, join_names
from planner.engine.core.workload.vms import disks_by_volume, vm_by_name
from planner.engine.rules.base import Level, Problem, Unknown, rule, since, until, volume_subject
from planner.engine.rules.facts import source
from planner.engine.rules.queries.storage import (
    has_disk_witness,
    share_server,
    witness_disk,
    witness_disk_is_on,
    witness_volumes,
)

MIN_DISK_GIB = 0.5  # QRM-10


def has_share_witness(plan: Plan) -> bool:
    return plan.quorum.witness.type == "file_share"


@rule(
    until("2012r2", Level.BLOCKER),
    title="Cloud witness requires Windows Server 2016 or later",
    why="Versions earlier than Windows Server 2016 do not support a cloud witness.",
    remedy="Use a disk witness or a file share witness.",
    source=source("W-NEWFC"),
    facts=("QRM-21",),
)
def cloud_too_early(plan: Plan) -> Iterator[Problem | Unknown]:
    if plan.quorum.witness.type == "cloud":
        message = "A cloud witness requires Windows Server 2016 or later."
        yield Problem("quorum", message, plan.oldest_version)


@rule(
    until("2016", Level.BLOCKER),
    title="USB share witness unsupported before Windows Server 2019",
    why=(
        "A device that is not joined to the domain, such as a router with a USB drive, can host "
        "the witness share only for a cluster that runs Windows Server 2019 or later."
    ),
    remedy="Select a different witness type, or use Windows Server 2019 or later.",
    source=source("W-WIT"),
    more_sources=(source("W-NEWFC"),),
    facts=("QRM-19",),
)
def usb_too_early(plan: Plan) -> Iterator[Problem | Unknown]:
    if plan.quorum.witness.type == "usb":
        message = "A USB share witness requires Windows Server 2019 or later."
        yield Problem("quorum", message, plan.oldest_version)


@rule(
    Level.UNSUPPORTED,
    title="Witness share hosted on the cluster itself",
    why=(
        "Microsoft requires the witness file server to be separate from the cluster that uses it, "
        "even if the file server is a VM. Otherwise, one failure can take down both a node and the "
        "witness."
    ),
    remedy=(
        "Use a file server outside the cluster, or use a cloud witness (Windows Server 2016 or "
        "later)."
    ),
    source=source("W-QRM"),
    facts=("QRM-17",),
    applies=has_share_witness,
)
def share_on_the_cluster(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report a witness share that is hosted on a node, on the cluster or on one of its VMs."""
    witness = plan.quorum.witness
    server = _find_cluster_computer(plan, share_server(witness.path) or "")
    if server:
        yield Problem(
            "quorum",
            f"The witness share {witness.path} is on {server}, which is part of this cluster.",
        )
    elif witness.on_cluster:
        yield Problem("quorum", "The witness share is hosted on this cluster.")
    elif witness.on_cluster is None:
        yield Unknown("quorum", "witness/on_cluster")


def _find_cluster_computer(plan: Plan, server: str) -> str | None:
    """Return the name of the plan's cluster, node or VM whose host name is ``server``.

    Return ``None`` if there is no match. ``server`` must be case-folded.
    """
    for name in (plan.cluster.name, *(node.name for node in plan.nodes)):
        if name and name.casefold() == server:
            return name
    if server in vm_by_name(plan):
        return vm_by_name(plan)[server].name
    # The VMs in a group of identical VMs are numbered, as in "files-2".
    group_name, _, number = server.rpartition("-")
    group = vm_by_name(plan).get(group_name)
    if group and group.count > 1 and number.isdecimal() and 1 <= int(number) <= group.count:
        return group.name
    return None


@rule(
    since("2019", Level.BLOCKER, Level.UNSUPPORTED),
    title="Witness share on a DFS path",
    why=(
        "Microsoft does not support a witness share on a DFS path, and Windows Server 2019 or "
        "later rejects it."
    ),
    remedy="Use a witness path that points directly to the file server, such as \\\\server\\share.",
    source=source("W-NEWFC"),
    facts=("QRM-18",),
    applies=has_share_witness,
)
def share_in_dfs(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report a witness share in a DFS namespace, or an open question if that is not known."""
    if plan.quorum.witness.uses_dfs is None:
        yield Unknown("quorum", "witness/uses_dfs")
    elif plan.quorum.witness.uses_dfs:
        path_note = f" ({plan.quorum.witness.path})" if plan.quorum.witness.path else ""
        yield Problem("quorum", f"The witness share is on a DFS path{path_note}.")


@rule(
    Level.BLOCKER,
    title="Witness share path missing or invalid",
    why="The cluster cannot use a file share witness without a valid path to an SMB share.",
    remedy="Set “Share path” to a UNC path, such as \\\\server\\share.",
    source=source("DERIVED"),
    facts=("QRM-15",),
    applies=lambda plan: plan.quorum.witness.type in ("file_share", "usb"),
)
def no_share(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report a witness share path that is missing or does not name a server and a share."""
    share = plan.quorum.witness.path
    if share is None:
        yield Unknown("quorum", "witness/path")
    elif share_server(share) is None:
        yield Problem("quorum", f"The witness path {share} is not a valid SMB share path.")


@rule(
    since("2019", Level.ADVICE, Level.BLOCKER),
    title="File share witness in a workgroup cluster",
    why=(
        "A workgroup cluster has no CNO in Active Directory, and a cluster without a CNO can use a "
        "file share witness only in Windows Server 2019 or later."
    ),
    remedy=(
        "Use a cloud witness. If you do not use Storage Spaces Direct, you can use a disk witness "
        "instead. To keep the share on Windows Server 2019 or later, connect to it with a local "
        "account on the file server."
    ),
    source=source("PRACTICE"),
    more_sources=(source("W-NEWFC"), source("W-WGC")),
    source_note=(
        "Microsoft announced this combination for Windows Server 2019, but its guide to workgroup "
        "clusters lists only cloud, disk and USB witnesses."
    ),
    facts=("QRM-34",),
    applies=has_share_witness,
)
def share_in_a_workgroup(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report a file share witness in a workgroup cluster.

    Another rule reports an open question if the directory mode is not set.
    """
    if plan.directory.mode == "workgroup":
        message = "The cluster uses a file share witness, but its nodes are in a workgroup."
        yield Problem("quorum", message, plan.oldest_version)


@rule(
    Level.UNSUPPORTED,
    title="Witness disk not selected",
    why="A disk witness requires a dedicated LUN that every node can access.",
    remedy="Add a 1 GiB LUN, and configure it as the witness disk.",
    source=source("W-WIT"),
    facts=("QRM-10",),
    applies=has_disk_witness,
)
def no_disk(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report an open question if no volume is selected for the disk witness."""
    if plan.quorum.witness.volume is None:
        yield Unknown("quorum", "witness/volume")


@rule(
    since("2016", Level.UNSUPPORTED),
    title="Disk witness on Storage Spaces Direct",
    why="Microsoft does not support a disk witness with Storage Spaces Direct.",
    remedy=(
        "Use a cloud witness or a file share witness. In Windows Server 2019 or later, the share "
        "can also be on a USB drive in a router or NAS."
    ),
    source=source("W-S2DQ"),
    more_sources=(source("W-TOPO"),),
    source_note=(
        "Sources disagree. The topology overview lists a disk witness as an option for campus "
        "clusters."
    ),
    facts=("S2D-22", "QRM-34"),
    applies=lambda plan: plan.storage.type == "storage_spaces_direct",
)
def disk_on_spaces_direct(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report a disk witness on Storage Spaces Direct, unless the disk is on a separate array."""
    if witness_disk_is_on(plan, "storage_spaces_direct"):
        yield Problem(
            "quorum",
            "The cluster uses a disk witness, which is not supported on Storage Spaces Direct.",
        )


@rule(
    until("2008r2", Level.BLOCKER),
    title="ReFS witness disk on Windows Server 2008 R2",
    why="Windows Server 2008 R2 supports only NTFS on the witness disk.",
    remedy="Use NTFS for the witness disk.",
    source=source("W-WIT"),
    facts=("QRM-11",),
)
def refs_too_early(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each witness disk that uses ReFS on Windows Server 2008 R2.

    Report an open question if the file system is not set.
    """
    for volume in witness_volumes(plan):
        if volume.file_system is None:
            yield Unknown(volume_subject(volume), "file_system")
        elif volume.file_system == "refs":
            message = f"The witness disk “{volume.name}” uses ReFS."
            yield Problem(volume_subject(volume), message, plan.oldest_version)


@rule(
    Level.BLOCKER,
    title="CSV selected as disk witness",
    why="A Cluster Shared Volume cannot be used as the disk witness.",
    remedy="Use a small, dedicated LUN as the witness disk.",
    source=source("W-CSV"),
    facts=("CSV-07", "QRM-11"),
    applies=has_disk_witness,
)
def csv_as_witness(plan: Plan) -> Iterator[Problem | Unknown]:
    volume = witness_disk(plan)
    if volume is not None and volume.purpose == "csv":
        yield Problem("quorum", f"The witness disk “{volume.name}” is a Cluster Shared Volume.")


@rule(
    Level.UNSUPPORTED,
    title="Witness disk too small",
    why="The witness disk stores a copy of the cluster database and must be at least 512 MB.",
    remedy="Increase the size of the witness disk to 1 GiB.",
    source=source("W-QRM"),
    more_sources=(source("W-WIT"),),
    source_note=(
        "The two pages differ slightly. The deployment guide says that the witness disk must be "
        "larger than 512 MB."
    ),
    facts=("QRM-10",),
)
def disk_too_small(plan: Plan) -> Iterator[Problem | Unknown]:
    for volume in witness_volumes(plan):
        if volume.size_gib is None:
            yield Unknown(volume_subject(volume), "size_gib")
        elif volume.size_gib < MIN_DISK_GIB:
            size = format_rounded(volume.size_gib * 1024)
            yield Problem(
                volume_subject(volume), f"The witness disk “{volume.name}” is only {size} MiB."
            )


@rule(
    Level.UNSUPPORTED,
    title="VMs on the witness disk",
    why="Microsoft requires a dedicated witness disk that holds no user data or applications.",
    remedy="Move the virtual disks to a Cluster Shared Volume.",
    source=source("W-WIT"),
    facts=("QRM-11",),
)
def disk_holds_vms(plan: Plan) -> Iterator[Problem | Unknown]:
    for volume in witness_volumes(plan):
        disks = disks_by_volume(plan).get(volume.name.casefold(), ())
        if disks and volume.purpose != "csv":
            names = join_names(vm.name for vm, _ in disks)
            message = f"The witness disk “{volume.name}” stores virtual disks for {names}."
            yield Problem(volume_subject(volume), message)


@rule(
    Level.ADVICE,
    title="Unused witness disk",
    why=(
        "A volume that is reserved as a witness disk serves no purpose unless the cluster is "
        "configured to use it for quorum."
    ),
    remedy="Configure the disk as the quorum witness, or remove it.",
    source=source("DERIVED"),
    facts=("QRM-14", "STO-13"),
    applies=lambda plan: plan.quorum.witness.type is not None,
)
def unused_disk(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report volumes that are reserved for the witness but not used by the quorum."""
    unused = [volume.name for volume in plan.storage.volumes if volume.purpose == "witness"]
    if has_disk_witness(plan):
        selected = plan.quorum.witness.volume
        if selected is None:  # Any of the volumes may still be selected.
            return
        unused = [name for name in unused if name.casefold() != selected.casefold()]
    if unused:
        noun = "a witness disk" if len(unused) == 1 else "witness disks"
        message = f"The plan reserves {noun} ({join_names(unused)}) that the cluster does not use."
        yield Problem("quorum", message)
