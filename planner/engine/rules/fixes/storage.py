"""Fixes for storage findings: MPIO, LUNs and volumes, initiator names and path redundancy."""

from collections import Counter
from collections.abc import Iterator
from dataclasses import replace
from itertools import count
from typing import Literal

from planner.engine.analysis.network_layout import suggest_layout
from planner.engine.analysis.network_layout.networks import free_name
from planner.engine.core.editing.derived_values import default_iqn
from planner.engine.core.hardware.rooms import primary_arrays
from planner.engine.core.paths import change_part, path
from planner.engine.core.plan import Plan
from planner.engine.rules.checks.storage.volumes import MAX_LUN_ID
from planner.engine.rules.fixes.base import fix, fix_by_value
from planner.engine.rules.fixes.edits import has_finding
from planner.engine.schema import Node, StorageArray, Volume

SMALL_GIB = 1


def small_disk(plan: Plan, name: str, purpose: Literal["witness", "disk"]) -> Volume | None:
    """Return a new 1 GiB volume on the plan's only array, presented to all nodes.

    Return ``None`` if the plan has no array, or several that are not a mirrored pair.
    """
    if len(primary_arrays(plan)) != 1:
        return None
    volumes = plan.storage.volumes
    ids_in_use = {volume.lun_id for volume in volumes}
    return Volume(
        name=free_name(name, (volume.name for volume in volumes)),
        array=primary_arrays(plan)[0].name,
        size_gib=SMALL_GIB,
        purpose=purpose,
        file_system="ntfs",
        partition_style="gpt",
        dynamic_disk=False,
        bitlocker=False,
        lun_id=next(number for number in count() if number not in ids_in_use),
    )


fix_by_value(
    "present-to-all",
    title="Present the volume to all nodes",
    resolves=("volumes.hidden-from-a-node",),
    presented_to=None,
)
fix_by_value(
    "basic-disk",
    title="Use a basic disk",
    resolves=("volumes.dynamic-disk",),
    dynamic_disk=False,
)
fix_by_value(
    "gpt",
    title="Change the partition style to GPT",
    resolves=("volumes.mbr-too-large",),
    partition_style="gpt",
)
fix_by_value(
    "ntfs",
    title="Change the file system to NTFS",
    resolves=(
        "volumes.refs-too-early",
        "volumes.refs-on-san",
        "volumes.refs-beside-spaces-direct",
        "partitions.refs-on-a-cluster-disk",
        "witness.refs-too-early",
    ),
    file_system="ntfs",
)
fix_by_value(
    "refs",
    title="Change the file system to ReFS",
    resolves=("pool.no-refs", "resiliency.accelerated-parity-without-refs"),
    file_system="refs",
)
fix_by_value(
    "large-allocation-unit",
    title="Set the allocation unit size to 64 KiB",
    resolves=("partitions.no-such-allocation-unit", "partitions.too-large-for-allocation-unit"),
    allocation_unit_kib=64,
)
fix_by_value(
    "bitlocker-off",
    title="Disable BitLocker",
    resolves=("partitions.bitlocker-too-early", "partitions.bitlocker-without-name-object"),
    bitlocker=False,
)
fix_by_value(
    "witness-of-1-gib",
    title="Set the witness disk size to 1 GiB",
    resolves=("witness.disk-too-small",),
    size_gib=1,
)
fix_by_value(
    "no-copy-to-itself",
    title="Remove the replication target",
    resolves=("replication.to-itself",),
    replicates_to=None,
)


@fix(title="Enable MPIO on all nodes", resolves=("paths.mpio-off",))
def mpio_on(plan: Plan, subject: str) -> Plan | None:
    return change_part(plan, "storage/mpio", enabled=True)


@fix(title="Disable MPIO", resolves=("s2d.mpio-on",))
def mpio_off(plan: Plan, subject: str) -> Plan | None:
    return change_part(plan, "storage/mpio", enabled=False)


@fix(
    title="Assign unique LUN IDs",
    resolves=("volumes.lun-number-twice", "volumes.lun-number-too-high"),
)
def free_lun_number(plan: Plan, subject: str) -> Plan | None:
    """Assign free LUN IDs to volumes whose ID is missing, too high or a duplicate."""
    ids_in_use = {volume.lun_id for volume in plan.storage.volumes}
    free_ids = (number for number in count() if number not in ids_in_use)
    if subject == "storage/volumes":  # Duplicates are reported for the whole list.
        return _renumber_duplicates(plan, free_ids)
    for volume in plan.storage.volumes:
        is_invalid = volume.lun_id is None or volume.lun_id > MAX_LUN_ID
        if is_invalid and path("storage", "volumes", volume.name) == subject:
            return change_part(plan, subject, lun_id=next(free_ids))
    return None


def _renumber_duplicates(plan: Plan, free_ids: Iterator[int]) -> Plan | None:
    """Give a free ID to each volume that repeats the LUN ID of an earlier one on its array."""
    earlier_luns: set[tuple[str, int | None]] = set()
    volumes = []
    for volume in plan.storage.volumes:
        lun = ((volume.array or "").casefold(), volume.lun_id)
        is_duplicate = volume.lun_id is not None and lun in earlier_luns
        earlier_luns.add(lun)
        volumes.append(replace(volume, lun_id=next(free_ids)) if is_duplicate else volume)
    return change_part(plan, "storage", volumes=tuple(volumes))


@fix(
    title="Add a spare volume for validation",
    resolves=("volumes.no-validation-volume",),
)
def volume_for_validation(plan: Plan, subject: str) -> Plan | None:
    """Add a spare 1 GiB cluster disk for storage validation on the plan's only array."""
    disk = small_disk(plan, "Validation", "disk")
    if disk is None:
        return None
    return change_part(plan, "storage", volumes=(*plan.storage.volumes, disk))


@fix(
    title="Use the default Windows IQN",
    resolves=("storage.one-initiator-name", "iscsi.malformed-name", "iscsi.name-of-another-host"),
)
def microsoft_initiator_name(plan: Plan, subject: str) -> Plan | None:
    """Set the default Microsoft iSCSI initiator name on each node that the finding is about."""

    def with_default_iqn(node: Node) -> Node:
        is_affected = subject in ("nodes", path("nodes", node.name))
        return replace(node, iscsi_initiator=default_iqn(plan, node)) if is_affected else node

    nodes = tuple(map(with_default_iqn, plan.nodes))
    return None if nodes == plan.nodes else replace(plan, nodes=nodes)


@fix(
    title="Use the recommended mirror type",
    resolves=("pool.two-way-mirror", "resiliency.nested-too-early"),
)
def usual_mirror(plan: Plan, subject: str) -> Plan | None:
    """Use a three-way mirror on three or more nodes, otherwise a two-way mirror.

    The fix does not apply if the pool would no longer have enough space.
    """
    resiliency = "three_way_mirror" if len(plan.nodes) > 2 else "two_way_mirror"
    fixed_plan = change_part(plan, subject, resiliency=resiliency)
    if fixed_plan is None:
        return None
    for rule_id in ("pool.too-small", "pool.volumes-beyond-drives"):
        if has_finding(fixed_plan, rule_id) and not has_finding(plan, rule_id):
            return None
    return fixed_plan


@fix(
    title="Add a second storage path on an unused NIC",
    resolves=("paths.single-path",),
)
def second_path(plan: Plan, subject: str) -> Plan | None:
    """Add a second iSCSI network over a free NIC, and move half the array ports to it.

    ``suggest_layout`` designs the new network.
    """
    if plan.storage.type != "iscsi" or len(plan.networks_for("iscsi")) != 1:
        return None
    arrays = tuple(map(_with_free_ports, plan.storage.arrays))
    freed = replace(plan, storage=replace(plan.storage, arrays=arrays))
    fixed_plan = suggest_layout(freed)
    if fixed_plan is None:
        return None
    if has_finding(fixed_plan, "paths.single-path", "reach.array-missing-on-a-network"):
        return None
    return fixed_plan


def _with_free_ports(array: StorageArray) -> StorageArray:
    """Return a copy of the array in which every second port of each controller is disconnected.

    ``suggest_layout`` can then assign these ports to a second iSCSI network.
    """
    ports_seen: Counter[str | None] = Counter()
    ports = []
    for port in array.ports:
        ports_seen[port.controller] += 1
        is_second = ports_seen[port.controller] % 2 == 0
        ports.append(replace(port, network=None, address=None, switch=None) if is_second else port)
    return replace(array, ports=tuple(ports))
