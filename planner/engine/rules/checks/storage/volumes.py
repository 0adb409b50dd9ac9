"""Rules about volumes: which nodes have access, and how they are partitioned and formatted.

``plan.volumes_on(*BLOCK, None)`` returns the LUNs and the volumes whose storage type is not set.
"""

from collections.abc import Iterator

from planner.engine.analysis.capacity.array_space import volumes_by_array
from planner.engine.analysis.capacity.volume_space import used_gib_by_volume
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import format_rounded, join_names, pluralize
from planner.engine.core.workload.vms import disks_by_volume
from planner.engine.rules.base import Level, Problem, Unknown, rule, since, until, volume_subject
from planner.engine.rules.checks.storage.reach import has_local_replica
from planner.engine.rules.checks.storage.s2d import pooled_luns
from planner.engine.rules.checks.storage.storage import may_use_block_storage
from planner.engine.rules.facts import source
from planner.engine.rules.queries.storage import BLOCK, uses_block_storage
from planner.engine.schema import StorageArray

MANY_NODES = 4  # our own limit: CSV-15 starts to matter at this size
FEW_VMS = 3  # our own limit: a few VMs may need dedicated volumes
LARGE_GIB = 5 * 1024  # two such VMs exceed the advised volume size for backup (S2D-19)
MAX_SHARED_PER_DEDICATED_CSV = 0.2  # our own limit
MAX_MBR_GIB = 2048  # LIM-24: GPT above 2 TB
MAX_SNAPSHOT_GIB = 64 * 1024
MAX_LUN_ID = 254


@rule(
    Level.UNSUPPORTED,
    title="Volume not presented to all nodes",
    why=(
        "For a VM to be highly available, Microsoft requires that all nodes can access its "
        "configuration and virtual disks."
    ),
    remedy="Present the LUN to all nodes.",
    source=source("W-HVNET"),
    more_sources=(source("W-CSVM"), source("S-VALID")),
    source_note=(
        "The validation guide allows storage that only some nodes can access, as in a multi-site "
        "cluster. The rule exempts nodes that use a replica in their own site."
    ),
    facts=("STO-03",),
    applies=may_use_block_storage,
)
def hidden_from_a_node(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each volume that is not presented to all nodes.

    Nodes in another site are exempt if that site has a replica.
    """
    for volume in plan.volumes_on(*BLOCK, None):
        if not volume.presented_to:
            continue
        presented_to = {name.casefold() for name in volume.presented_to}
        sites = {node.site for node in plan.nodes if node.name.casefold() in presented_to}
        array = plan.array_by_name.get((volume.array or "").casefold())
        missing = []
        for node in plan.nodes:
            if node.name.casefold() in presented_to:
                continue
            is_in_other_site = node.site not in sites
            uses_replica = array and is_in_other_site and has_local_replica(plan, node, array)
            if not uses_replica:
                missing.append(node.name)
        if missing:
            message = f"{volume.name} is not presented to {join_names(missing)}."
            yield Problem(volume_subject(volume), message)


@rule(
    Level.BLOCKER,
    title="Cluster disk is a dynamic disk",
    why="The native disk support in failover clustering requires basic disks, not dynamic disks.",
    remedy="Use a basic disk instead of a dynamic disk.",
    source=source("W-CREQ"),
    facts=("STO-05", "CSV-06"),
    applies=may_use_block_storage,
)
def dynamic_disk(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each volume on a dynamic disk, except pass-through disks, which the guest manages.

    No open questions are reported while the storage type is not set.
    """
    for volume in plan.volumes_on(*BLOCK, None):
        if volume.purpose == "pass_through":
            continue
        if volume.dynamic_disk is None:
            if plan.storage_of(volume) is not None:
                yield Unknown(volume_subject(volume), "dynamic_disk")
        elif volume.dynamic_disk:
            message = f"{volume.name} is a dynamic disk, which clusters do not support."
            yield Problem(volume_subject(volume), message)


@rule(
    Level.BLOCKER,
    title="MBR volume larger than 2 TiB",
    why="The MBR partition style cannot address more than 2 TiB.",
    remedy="Initialize the disk with the GPT partition style.",
    source=source("S-2TB"),
    facts=("LIM-24", "STO-06"),
    applies=may_use_block_storage,
)
def mbr_too_large(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each MBR volume larger than 2 TiB.

    Smaller volumes may use either partition style, and the guest OS partitions a pass-through disk.
    No open questions are reported while the storage type is not set.
    """
    for volume in plan.volumes_on(*BLOCK, None):
        subject = volume_subject(volume)
        is_small = volume.size_gib is not None and volume.size_gib <= MAX_MBR_GIB
        if volume.partition_style == "gpt" or is_small or volume.purpose == "pass_through":
            continue
        if plan.storage_of(volume) is None and None in (volume.partition_style, volume.size_gib):
            continue
        if volume.partition_style is None:
            yield Unknown(subject, "partition_style")
        elif volume.size_gib is None:
            yield Unknown(subject, "size_gib")
        else:
            size = format_rounded(volume.size_gib)
            message = (
                f"{volume.name} is {size} GiB, but the MBR partition style is limited to "
                f"{MAX_MBR_GIB:,} GiB."
            )
            yield Problem(subject, message)


@rule(
    until("2012", Level.BLOCKER),
    title="ReFS CSV on an unsupported Windows Server version",
    why="Versions earlier than Windows Server 2012 R2 support only NTFS on CSVs.",
    remedy="Use NTFS for the volume.",
    source=source("W-CSV"),
    more_sources=(source("M-REFS2012"),),
    facts=("CSV-02",),
    tests=("STO-08",),
)
def refs_too_early(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each Cluster Shared Volume that uses ReFS before Windows Server 2012 R2."""
    for volume in plan.storage.volumes:
        if volume.purpose != "csv":
            continue
        subject = volume_subject(volume)
        if volume.file_system is None:
            yield Unknown(subject, "file_system")
        elif volume.file_system == "refs":
            message = (
                f"{volume.name} is formatted with ReFS, but Cluster Shared Volumes support ReFS "
                "only in Windows Server 2012 R2 or later."
            )
            yield Problem(subject, message, plan.oldest_version)


@rule(
    since("2012r2", Level.RISK),
    title="ReFS on a SAN-based CSV",
    why=(
        "On a SAN, a CSV with ReFS runs in redirected mode and sends its writes through the "
        "coordinator node. TRIM and ODX on a SAN also require NTFS."
    ),
    remedy=(
        "Use NTFS for the volume, and reserve ReFS for Storage Spaces Direct. Reformatting erases "
        "a volume, so move any VMs off it first."
    ),
    source=source("W-REFS"),
    more_sources=(source("W-CSV"),),
    facts=("CSV-03", "CSV-04"),
    applies=lambda plan: uses_block_storage(plan) and not plan.has_storage("storage_spaces_direct"),
)
def refs_on_san(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each Cluster Shared Volume on a SAN array that uses ReFS.

    Another rule covers clusters that also use Storage Spaces Direct.
    """
    for volume in plan.volumes_on(*BLOCK):
        if volume.purpose != "csv":
            continue
        subject = volume_subject(volume)
        if volume.file_system is None:
            yield Unknown(subject, "file_system")
        elif volume.file_system == "refs":
            message = (
                f"{volume.name} is a Cluster Shared Volume on a SAN array, but it is formatted "
                "with ReFS."
            )
            yield Problem(subject, message)


@rule(
    since("2016", Level.UNSUPPORTED),
    title="ReFS on a SAN alongside Storage Spaces Direct",
    why=(
        "A cluster can combine SAN storage with Storage Spaces Direct only if the SAN volumes use "
        "NTFS."
    ),
    remedy="Use NTFS for volumes on the array and ReFS for volumes in the storage pool.",
    source=source("W-ARCH"),
    facts=("STO-14",),
    applies=lambda plan: plan.has_storage("storage_spaces_direct") and bool(plan.storage.arrays),
)
def refs_beside_spaces_direct(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each ReFS Cluster Shared Volume on an array in a Storage Spaces Direct cluster.

    Arrays whose type is not set count too, and another rule reports that open question. If the pool
    itself is on LUNs, ``pool_on_san`` reports that instead.
    """
    for volume in plan.volumes_on(*BLOCK, None):
        if volume.purpose != "csv" or volume in pooled_luns(plan):
            continue
        if volume.file_system is None:
            yield Unknown(volume_subject(volume), "file_system")
        elif volume.file_system == "refs":
            message = (
                f"{volume.name} on {volume.array} is formatted with ReFS, but SAN volumes in a "
                "Storage Spaces Direct cluster must use NTFS."
            )
            yield Problem(volume_subject(volume), message)


@rule(
    since("2012r2", Level.ADVICE),
    title="Only one CSV for multiple nodes",
    why=(
        "Each CSV has one coordinator node, so a single CSV cannot spread that work across the "
        "cluster."
    ),
    remedy="Add more CSVs, ideally one per node.",
    source=source("PRACTICE"),
    more_sources=(source("W-CSV"),),
    source_note=(
        "The page recommends at least one CSV per node. The rule reports only a single CSV in a "
        "cluster of four or more nodes."
    ),
    facts=("CSV-14", "CSV-15"),
    applies=uses_block_storage,
)
def single_csv(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report a cluster of four or more nodes that has only one Cluster Shared Volume.

    A volume without a purpose counts as a possible second CSV. One CSV per node is recommended, but
    smaller clusters gain little from a second CSV.
    """
    volumes = [volume for volume in plan.storage.volumes if volume.purpose in ("csv", None)]
    if len(volumes) == 1 and volumes[0].purpose == "csv" and len(plan.nodes) >= MANY_NODES:
        message = (
            f"{volumes[0].name} is the only Cluster Shared Volume for {len(plan.nodes)} nodes."
        )
        yield Problem("storage/volumes", message)


@rule(
    since("2012", Level.ADVICE),
    title="Separate CSV for each VM",
    why=(
        "VMs that share a CSV can still fail over individually. Unless a VM needs its own LUN for "
        "performance or backup, extra LUNs fragment free space and add administrative work."
    ),
    remedy=(
        "Create the same number of CSVs for each node (at least one per node), and distribute the "
        "VMs across them."
    ),
    source=source("PRACTICE"),
    facts=("CSV-12", "CSV-15"),
    applies=uses_block_storage,
)
def one_for_each_vm(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each array on which most Cluster Shared Volumes (CSVs) hold only one VM.

    The array is reported only if the VMs with a CSV to themselves outnumber the nodes. Dedicated
    CSVs are tolerated for large VMs, and for a few VMs that may need them for performance or backup
    (fact CSV-13).
    """
    for array in plan.arrays_of(*BLOCK):
        sole_vms: list[str] = []  # one name for each dedicated CSV
        shared_csvs = 0
        for count_by_vm in _vms_on_small_csvs(plan, array):
            vm_count = sum(count_by_vm.values())
            if vm_count == 1:
                sole_vms.append(next(iter(count_by_vm)))
            elif vm_count > 1:
                shared_csvs += 1
        has_many_dedicated = len(set(sole_vms)) > max(len(plan.nodes), FEW_VMS)
        has_few_shared = shared_csvs <= max(1, MAX_SHARED_PER_DEDICATED_CSV * len(sole_vms))
        if has_many_dedicated and has_few_shared:
            message = (
                f"{array.name} has {len(sole_vms)} volumes that each store only one VM, even "
                f"though the cluster has only {pluralize(len(plan.nodes), 'node')}. The VMs are "
                f"{join_names(sole_vms)}."
            )
            yield Problem("storage/volumes", message)


def _vms_on_small_csvs(plan: Plan, array: StorageArray) -> Iterator[dict[str, int]]:
    """Yield the VM counts by name for each of the array's CSVs that holds up to ``LARGE_GIB``."""
    for volume in volumes_by_array(plan)[array.name.casefold()]:
        key = volume.name.casefold()
        if volume.purpose == "csv" and used_gib_by_volume(plan)[key] <= LARGE_GIB:
            yield {vm.name: vm.count for vm, _ in disks_by_volume(plan).get(key, ())}


@rule(
    Level.RISK,
    title="Duplicate LUN ID",
    why=(
        "An array normally presents only one LUN to a node under each ID, so the LUNs cannot all "
        "be mapped as planned."
    ),
    remedy="Give each volume on the array a unique LUN ID.",
    source=source("PRACTICE"),
    facts=("STO-12",),
    applies=uses_block_storage,
)
def lun_number_twice(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each duplicate LUN ID on an array, and an open question for each missing LUN ID."""
    for volume in plan.volumes_on(*BLOCK):
        if volume.lun_id is None:
            yield Unknown(volume_subject(volume), "lun_id")
    for array in plan.arrays_of(*BLOCK):
        owners: dict[int, list[str]] = {}
        for volume in volumes_by_array(plan)[array.name.casefold()]:
            if volume.lun_id is not None:
                owners.setdefault(volume.lun_id, []).append(volume.name)
        for number, names in owners.items():
            if len(names) > 1:
                message = f"{join_names(names)} on {array.name} have the same LUN ID ({number})."
                yield Problem("storage/volumes", message)


@rule(
    Level.RISK,
    title="Volume too large for snapshots",
    why=(
        "Microsoft does not support VSS on volumes larger than 64 TiB, so backups that use VSS "
        "snapshots can fail."
    ),
    remedy=(
        "Split the volume into multiple volumes of no more than 64 TiB each, or confirm that your "
        "backup product does not take VSS snapshots of it."
    ),
    source=source("S-VSS64"),
    source_note="The limit applies to VSS and not to the volume itself, so the finding is a risk.",
    facts=("HAS-22",),
    applies=uses_block_storage,
)
def too_large_for_snapshots(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each array volume larger than 64 TiB, the limit for Windows snapshots.

    Pass-through disks are exempt because the hosts do not use them as volumes.
    """
    for volume in plan.volumes_on(*BLOCK):
        if (volume.size_gib or 0) > MAX_SNAPSHOT_GIB and volume.purpose != "pass_through":
            size = format_rounded((volume.size_gib or 0) / 1024)
            message = (
                f"{volume.name} is {size} TiB, but Windows cannot create snapshots of volumes "
                "larger than 64 TiB."
            )
            yield Problem(volume_subject(volume), message)


@rule(
    since("2019", Level.RISK, Level.BLOCKER),
    title="LUN ID above 254",
    why=(
        "Windows recognizes only LUN IDs 0 through 254 on each target, so the nodes cannot see a "
        "LUN with a higher ID."
    ),
    remedy="Present the volume with an unused LUN ID from 0 through 254.",
    source=source("S-LUNS"),
    source_note=(
        "The article gives the limit for Windows Server 2008 and all later versions. Its list of "
        "products ends with Windows Server 2016, so the finding is a risk for newer versions."
    ),
    facts=("HVS-04",),
    applies=uses_block_storage,
)
def lun_number_too_high(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report each LUN ID above 254, which Windows ignores.

    Another rule reports open questions for missing LUN IDs.
    """
    for volume in plan.volumes_on(*BLOCK):
        if (volume.lun_id or 0) > MAX_LUN_ID:
            message = (
                f"{volume.name} has LUN ID {volume.lun_id}, but the highest ID that Windows "
                f"recognizes is {MAX_LUN_ID}."
            )
            yield Problem(volume_subject(volume), message, plan.oldest_version)


@rule(
    Level.ADVICE,
    title="No spare volume for storage validation",
    why=(
        "Storage validation tests take a disk offline, so you need a spare disk to run the tests "
        "without stopping VMs."
    ),
    remedy="Present a small spare LUN to all nodes, and do not store any VMs on it.",
    source=source("S-VALID"),
    facts=("STO-13", "CERT-17"),
    applies=lambda plan: uses_block_storage(plan) and bool(plan.storage.volumes),
)
def no_validation_volume(plan: Plan) -> Iterator[Problem | Unknown]:
    volumes_in_use = disks_by_volume(plan)
    has_spare_disk = any(
        volume.purpose in ("disk", None) and volume.name.casefold() not in volumes_in_use
        for volume in plan.volumes_on(*BLOCK)
    )
    if not has_spare_disk:
        message = "No spare cluster disk is available for the storage validation tests."
        yield Problem("storage", message)
