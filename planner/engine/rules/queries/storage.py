"""Storage helpers for rules: storage type, witness disk, VM and share paths, and fabric ports."""

import re
from collections.abc import Iterator
from dataclasses import dataclass

from planner.engine.analysis.connections.storage_paths import storage_hbas
from planner.engine.core.caching import once_per_plan
from planner.engine.core.paths import path
from planner.engine.core.plan import Plan
from planner.engine.schema import Volume

BLOCK = ("iscsi", "fibre_channel", "sas")
DRIVE = re.compile(r"\s*([C-Z])(?:[:\\\s]|$)", re.IGNORECASE)
ON_A_DRIVE = re.compile(r"([A-Z]:|%SystemDrive%)(?:\\|$)", re.IGNORECASE)

SWITCHED_TYPES = ("iscsi", "fibre_channel")
SHARE = re.compile(r"\\\\([^\\/\s]+)\\[^\\/]")


def has_disk_witness(plan: Plan) -> bool:
    return plan.quorum.witness.type in ("disk", "disk_only")


def witness_disk(plan: Plan) -> Volume | None:
    """Return the volume selected as the disk witness, or ``None`` if there is none."""
    return plan.volume_by_name.get((plan.quorum.witness.volume or "").casefold())


def witness_disk_is_on(plan: Plan, storage_type: str) -> bool:
    """Return whether the witness is known to be a disk on storage of the given type.

    If no volume is selected yet and the plan also has block storage, return ``False``, because the
    witness could still be placed on a LUN.
    """
    if not has_disk_witness(plan):
        return False
    volume = witness_disk(plan)
    if volume is not None:
        return volume in plan.volumes_on(storage_type)
    may_have_luns = plan.storage.type is None or uses_block_storage(plan)
    return not may_have_luns and plan.has_storage(storage_type)


def witness_volumes(plan: Plan) -> list[Volume]:
    """Return the volume selected as the disk witness and all volumes with the witness purpose."""
    selected_name = (plan.quorum.witness.volume or "").casefold() if has_disk_witness(plan) else ""
    return [
        volume
        for volume in plan.storage.volumes
        if volume.purpose == "witness" or volume.name.casefold() == selected_name
    ]


def uses_block_storage(plan: Plan) -> bool:
    """Return whether the nodes share array LUNs over iSCSI, Fibre Channel or SAS."""
    return plan.has_storage(*BLOCK)


def system_drive(plan: Plan) -> str | None:
    """Return the system drive in the form ``C:``, or ``None`` if no valid drive letter is set."""
    match = DRIVE.match(plan.host.system_drive or "")
    return f"{match.group(1).upper()}:" if match else None


def uses_s2d(plan: Plan) -> bool:
    """Return whether the plan's storage type is Storage Spaces Direct."""
    return plan.storage.type == "storage_spaces_direct"


def uses_s2d_on_nodes(plan: Plan) -> bool:
    """Return whether the plan uses Storage Spaces Direct and has at least one node."""
    return uses_s2d(plan) and bool(plan.nodes)


@dataclass(frozen=True, slots=True)
class FabricPort:
    """A Fibre Channel port on a node or array, with its subject path, display label and WWPN."""

    subject: str
    label: str
    wwpn: str | None


@once_per_plan
def fabric_ports(plan: Plan) -> tuple[FabricPort, ...]:
    """Return the nodes' Fibre Channel HBAs, followed by the arrays' Fibre Channel ports."""
    return tuple(_each_fabric_port(plan))


def _each_fabric_port(plan: Plan) -> Iterator[FabricPort]:
    for node in plan.nodes:
        for hba in storage_hbas(plan, node, "fibre_channel"):
            subject = path("nodes", node.name, "hbas", hba.name)
            yield FabricPort(subject, f"{hba.name} on {node.name}", hba.wwpn)
    for array in plan.arrays_of("fibre_channel"):
        for port in array.ports:
            subject = path("storage", "arrays", array.name, "ports", port.name)
            yield FabricPort(subject, f"{port.name} on {array.name}", port.wwpn)


@dataclass(frozen=True, slots=True)
class VmPath:
    """The default VM path, split into drive and folders.

    ``drive`` is ``None`` if the path is on a share or has no drive letter.
    """

    text: str
    drive: str | None
    folders: tuple[str, ...]
    share: bool

    @property
    def below_cluster_storage(self) -> bool:
        """Return whether the first folder is ClusterStorage, where CSVs are mounted."""
        return bool(self.folders) and self.folders[0].casefold() == "clusterstorage"


def vm_path(plan: Plan) -> VmPath | None:
    """Parse the plan's default VM path, or return ``None`` if it is not set."""
    if plan.host.vm_path is None:
        return None
    text = plan.host.vm_path.strip().replace("/", "\\")
    match = ON_A_DRIVE.match(text)
    after_drive = text[match.end() :] if match else text
    folders = tuple(filter(None, after_drive.split("\\")))
    drive = match.group(1).upper() if match else None
    return VmPath(text, drive, folders, text.startswith("\\\\"))


def share_server(share: str | None) -> str | None:
    """Return the case-folded short host name in a UNC share path, or ``None`` if there is none."""
    match = SHARE.match(share or "")
    return match.group(1).casefold().partition(".")[0] if match else None
