"""Rules about the folder in which the hosts store VM files."""

from collections.abc import Iterator

from planner.engine.core.plan import Plan
from planner.engine.core.workload.vms import disks_by_volume
from planner.engine.rules.base import Level, Problem, Unknown, rule
from planner.engine.rules.facts import source
from planner.engine.rules.queries.storage import system_drive, vm_path

SYSTEM = "%SYSTEMDRIVE%"


def _may_be_a_cluster_disk(plan: Plan) -> bool:
    """Return whether the plan has a non-CSV cluster disk that could hold the default VM path.

    If so, a drive letter in that path is not necessarily a local drive. If the plan has a CSV, only
    cluster disks that hold virtual disks count.
    """
    disks = {
        volume.name.casefold()
        for volume in plan.storage.volumes
        if volume.purpose in ("disk", None)
    }
    if any(volume.purpose == "csv" for volume in plan.storage.volumes):
        return any(name in disks_by_volume(plan) for name in disks)
    return bool(disks)


@rule(
    Level.RISK,
    title="VM folder not on cluster storage",
    why=(
        "Hyper-V stores a new VM in the default folder unless you choose another location. A "
        "highly available VM must be on shared storage, or it cannot restart on another node."
    ),
    remedy=(
        "Change the default VM folder to a folder on a CSV (such as "
        "C:\\ClusterStorage\\CSV01\\VMs) or on the SMB share."
    ),
    source=source("PRACTICE"),
    more_sources=(source("W-HVNET"), source("P-SETVMHOST"), source("W-CSV")),
    source_note=(
        "The pages require shared storage for highly available VMs but set no requirement for the "
        "default folder."
    ),
    facts=("VM-09", "STO-SMB-06"),
    tests=("HV-12",),
)
def outside_cluster_storage(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report a default VM folder that is on a local drive instead of cluster storage.

    A drive letter is accepted if it could belong to one of the plan's cluster disks.
    """
    folder = vm_path(plan)
    if folder is None:
        yield Unknown("host", "vm_path")
        return
    if folder.drive is None:
        return
    system = system_drive(plan)
    on_system_drive = folder.drive in (system, SYSTEM)
    if folder.below_cluster_storage:
        if system and not on_system_drive:
            message = f"The default VM folder is {folder.text}, but CSVs are mounted under"
            yield Problem("host", f"{message} {system}\\ClusterStorage.")
    elif not on_system_drive and not plan.storage.volumes:
        # The drive letter could belong to a cluster disk that is not planned yet.
        yield Unknown("storage", "volumes")
    elif on_system_drive or not _may_be_a_cluster_disk(plan):
        message = f"The default VM folder ({folder.text}) is on a local drive on each node."
        yield Problem("host", message)


@rule(
    Level.ADVICE,  # the build plan creates a folder for each VM, which is supported
    title="Default VM folder set to a volume root",
    why=(
        "Hyper-V cannot control the permissions on VM files that are stored directly in the root "
        "of a volume or share, so they must be in a subfolder."
    ),
    remedy="Change the default VM folder to a subfolder, such as C:\\ClusterStorage\\CSV01\\VMs.",
    source=source("PRACTICE"),
    more_sources=(source("S-VMLOC"),),
    source_note=(
        "The article requires VM files to be in a subfolder. It does not mention the default VM "
        "folder."
    ),
    facts=("STO-17", "STO-SMB-06"),
    applies=lambda plan: plan.host.vm_path is not None,
)
def no_folder_of_their_own(plan: Plan) -> Iterator[Problem | Unknown]:
    path = vm_path(plan)
    if path is None or (path.drive is None and not path.share):
        return
    # These roots take two names: \\server\share and C:\ClusterStorage\volume.
    root_depth = 2 if path.share or path.below_cluster_storage else 0
    if len(path.folders) <= root_depth:
        message = f"The default VM folder ({path.text}) is the root of a volume or share."
        yield Problem("host", message)
