"""Steps that add, extend and retire volumes, and add drives to a storage pool."""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from functools import partial

from planner.engine.analysis.resiliency import resiliency_to_build
from planner.engine.change_plan.operations.config_store import (
    READ_CONFIG_STORE,
    may_have_config_store,
)
from planner.engine.change_plan.work import AddDrives, AddVolumes, ExtendVolumes
from planner.engine.core.plan import Plan
from planner.engine.core.running.added_parts import increase
from planner.engine.core.text.formatting import and_list, gib
from planner.engine.documents.build_steps.command_line import (
    Code,
    Value,
    argument,
    block,
    command,
    literal,
)
from planner.engine.documents.build_steps.data_values import Entry, entries, gigabytes
from planner.engine.documents.build_steps.model import Step, as_unit, once, run
from planner.engine.documents.build_steps.nodes.leaving import health_check
from planner.engine.documents.build_steps.plan_terms import BLOCK, disk_name, is_2008r2, uses_mpio
from planner.engine.documents.build_steps.repetition import Variable, for_each, per_item
from planner.engine.documents.build_steps.storage.arrays import grant_cluster_access, provide_shares
from planner.engine.documents.build_steps.storage.shared_disks import format_disks, lun_details
from planner.engine.documents.build_steps.storage.storage_data import (
    POOL,
    RESILIENCY,
    shared_volumes,
    storage_data,
)
from planner.engine.documents.build_steps.storage.volumes import (
    encrypt_volumes,
    tier_command,
    volume_commands,
)
from planner.engine.documents.change_steps.pool_space import check_pool_space
from planner.engine.documents.change_steps.storage_paths import path_check, single_path_caution
from planner.engine.documents.change_steps.transition import (
    ALL_VMS,
    RACK,
    STORAGE_TEAM,
    Transition,
    on,
)
from planner.engine.documents.content.steps import Caution, Checklist, Commands, Instruction
from planner.engine.schema import Node, Volume

CSV_PATH = "$csv.SharedVolumeInfo[0].FriendlyVolumeName"
# A pool's CSV is named like "Cluster Virtual Disk (Data)", in the language of Windows.
TO_VIRTUAL_DISK = r"-replace '^.*?\(|\)$'"
VIRTUAL_DISK = Code(f"($csv.Name {TO_VIRTUAL_DISK})")
REQUIRE_UNUSED_DISK = (
    "if ($disk.OwnerGroup.GroupType -ne 'AvailableStorage') { throw 'Disk in use.' }"
)
TEST_DISK = (
    "$disk | Stop-ClusterResource",
    "Test-Cluster -Disk $disk -Include Storage",
    "$disk | Start-ClusterResource",
)
RESCAN = "Update-HostStorageCache"
NEVER_SHRINK = (
    "Identify each volume and read its real size before you extend it. A smaller size destroys "
    "data."
)


def known_volume(plan: Plan, volume: Volume) -> Volume:
    """Return a volume as a state has it, with its name marked if that is a guess."""
    return plan.volume_by_name.get(volume.name.casefold(), volume)


def find_csv(name: Value, *, is_pooled: bool = False) -> Iterator[str]:
    """Yield the commands that set ``$csv`` to the CSV with this resource name or folder.

    Windows names the two independently, as in "Cluster Disk 2" and "Volume1". A pool's volume is
    also known by its virtual disk.
    """
    names = f"$_.Name, $leaf, ($_.Name {TO_VIRTUAL_DISK})" if is_pooled else "$_.Name, $leaf"
    yield from block(
        "$csv = Get-ClusterSharedVolume | Where-Object",
        (
            r"$leaf = $_.SharedVolumeInfo.FriendlyVolumeName -replace '.*\\'",
            f"{names} -contains {literal(name, 'Name')}",
        ),
    )
    yield "if (@($csv).Count -ne 1) { throw 'The name must match exactly one CSV or folder.' }"


def find_existing_csv(plan: Plan, volume: Volume) -> Iterator[str]:
    return find_csv(disk_name(plan, volume), is_pooled=plan.storage_of(volume) == POOL)


def find_new_csv(plan: Plan, volume: Volume) -> str:
    """Return the command that sets ``$csv`` to a new CSV, whose name an old folder may have."""
    name = disk_name(plan, volume)
    if plan.storage_of(volume) != POOL:
        return command("$csv = Get-ClusterSharedVolume", Name=name)
    ending = f"'(' + {literal(name, 'Name')} + ')'"
    return f"$csv = Get-ClusterSharedVolume | Where-Object {{ $_.Name.EndsWith({ending}) }}"


def add_volumes(change: Transition, work: AddVolumes) -> Iterator[Step]:
    return create_volumes(change, work.volumes)


def create_volumes(change: Transition, volumes: tuple[Volume, ...]) -> Iterator[Step]:
    """Yield the steps for new volumes, from a plan without the volumes that hold data."""
    plan = replace(change.after, storage=replace(change.after.storage, volumes=volumes))
    yield from check_pool_space(change, volumes)
    yield from _free_names(change, volumes)
    if luns := plan.volumes_on(*BLOCK):
        yield _present(plan, luns)
        yield _rescan(plan, f"The new LUNs are offline and RAW. {path_check(plan, plan.nodes)}")
        yield format_disks(plan, [change.peer.name])
        yield _add_to_cluster(plan, change.peer, luns)
    if shared_volumes(plan):
        yield _create_csvs(change, plan)
        yield from encrypt_volumes(plan)
    if plan.volumes_on("smb"):
        yield from provide_shares(plan)
        yield grant_cluster_access(plan)


def _is_name_taken(change: Transition, name: str) -> bool:
    return name.casefold() in change.before.volume_by_name


def second_folder(name: str) -> str:
    """Return the folder of a CSV whose predecessor's folder still holds running VMs."""
    return f"{name}-2"


def as_retired(change: Transition, volume: Volume) -> Volume:
    """Return an old volume under the name that it has once the new volumes exist."""
    if volume.name.casefold() in change.after.volume_by_name:
        return replace(volume, name=f"Old {volume.name}")
    return known_volume(change.before, volume)


def _free_names(change: Transition, volumes: tuple[Volume, ...]) -> Iterator[Step]:
    plan = change.before
    lines = []
    for volume in volumes:
        old = known_volume(plan, volume)
        if not _is_name_taken(change, volume.name) or plan.storage_of(old) == "smb":
            continue
        name, new_name = disk_name(plan, old), disk_name(plan, as_retired(change, old))
        if plan.storage_of(old) == POOL:
            lines += [
                *find_existing_csv(plan, old),
                command("Set-VirtualDisk", FriendlyName=VIRTUAL_DISK, NewFriendlyName=new_name),
                f"$csv.Name = {literal(f'Cluster Virtual Disk ({new_name})', 'Name')}",
            ]
        elif old.purpose == "csv":
            lines += [*find_existing_csv(plan, old), f"$csv.Name = {literal(new_name, 'Name')}"]
        else:
            resource = command("Get-ClusterResource", Name=name)
            lines.append(f"({resource}).Name = {literal(new_name, 'Name')}")
    if lines:
        yield on(
            change.peer,
            "Rename the old cluster disks",
            "The new volumes take over these names. Do not rename any folder that holds VMs.",
            as_unit(*lines),
            key="rename-old-disks",
            expected="The disks are still Online.",
        )


def _present(plan: Plan, luns: Sequence[Volume]) -> Step:
    rows = tuple((lun.name, lun.array or "", gib(lun.size_gib)) for lun in luns)
    paths = "all paths" if uses_mpio(plan) else "one path"
    return once(
        "Create and present the LUNs",
        STORAGE_TEAM,
        key="present-luns",
        how=(
            single_path_caution(plan),
            "Create new, empty LUNs. Present each to the nodes with one LUN ID that is free on "
            "all of them.",
            Checklist(("LUN", "Array", "Size"), rows),
            f"If the array now offers more iSCSI targets, connect every node to them on {paths}."
            if plan.volumes_on("iscsi")
            else "",
        ),
        expected="You have noted each LUN's ID and serial number.",
    )


def _rescan(plan: Plan, expected: str) -> Step:
    rescan = "'rescan' | diskpart" if is_2008r2(plan) else RESCAN
    return on(plan.nodes, "Rescan the disks", run(rescan), key="rescan-disks", expected=expected)


def _add_to_cluster(plan: Plan, node: Node, luns: Sequence[Volume]) -> Step:
    how: list[Instruction] = [
        "In Failover Cluster Manager, add only the new disks, and name each after its label. "
        "Take them offline, validate the storage with all services left online, and bring them "
        "online."
    ]
    if not is_2008r2(plan):
        body = (
            "$disk = Get-Disk -Number $number | Add-ClusterDisk -ErrorAction Stop",
            "if (-not $disk) { throw 'This disk is not available.' }",
            *TEST_DISK,
            "$disk.Name = $name",
        )
        how = [
            run(
                *block("function AddDisk($number, $name)", body),
                lead="Define this function, and run each disk's line.",
            )
        ]
        how += (
            Commands(
                (f"AddDisk <index> {argument(disk_name(plan, lun), 'Name')}",),
                " · ".join(lun_details(plan, lun)),
            )
            for lun in luns
        )
    return on(
        node,
        "Add and validate the new disks",
        *how,
        key="add-cluster-disks",
        expected="No storage test fails, and each disk is Online under its planned name.",
    )


def _create_csvs(change: Transition, plan: Plan) -> Step:
    data = storage_data(plan)
    volumes: list[Entry] = []
    for volume in entries(data["Volumes"]):
        name = str(volume["Name"])
        volumes.append(
            {**volume, "Folder": second_folder(name) if _is_name_taken(change, name) else name}
        )
    tiers = map(tier_command, entries(data.get("StorageTiers")))
    folders = and_list(str(volume["Folder"]) for volume in volumes)
    return on(
        change.peer,
        "Create the Cluster Shared Volumes",
        run(*tiers, lead="Create the storage tiers, unless Get-StorageTier lists them."),
        as_unit(*per_item("CreateVolume", volumes, partial(volume_commands, plan))),
        key="create-csvs",
        expected=f"Every node can write to {folders} in the ClusterStorage folder.",
    )


def retire_volumes(change: Transition, volumes: Iterable[Volume]) -> Iterator[Step]:
    plan = change.before
    retired = [as_retired(change, volume) for volume in volumes if plan.storage_of(volume) != "smb"]
    if not retired:
        return
    how: list[Instruction] = [
        "In Failover Cluster Manager, check that no VM uses "
        f"{and_list(volume.name for volume in retired)}, and remove these disks."
    ]
    if not is_2008r2(plan):
        how = [
            as_unit(
                *per_item("RemoveVolume", retired, partial(_removal_commands, plan)),
                lead="Remove each disk from the cluster. The commands erase nothing, and stop at "
                "a disk in use.",
            )
        ]
    in_pool = [volume for volume in retired if plan.storage_of(volume) == POOL]
    if in_pool != retired:
        how.append(
            "Unmap their LUNs from the nodes, but keep them for now. To roll back, map them again "
            "and add them to the cluster without formatting them. Make each former CSV a CSV "
            "again, and check its folder name."
        )
    yield on(
        change.peer,
        "Remove the old volumes",
        *how,
        key="remove-volumes",
        expected="The VMs are running, and all remaining disks are Online.",
    )
    if in_pool:
        yield _delete_from_pool(change, in_pool)


def _delete_from_pool(change: Transition, volumes: Sequence[Volume]) -> Step:
    names = [disk_name(change.before, volume) for volume in volumes]
    return on(
        change.peer,
        "Free the space in the pool",
        Caution("Deleting a volume cannot be undone. Back up the migrated VMs first."),
        as_unit(
            *for_each(
                "name",
                Code(", ".join(literal(name, "Name") for name in names)),
                "$disks = @(Get-ClusterSharedVolume) + @(Get-ClusterResource)",
                'if ($disks.Name -like "*($name)") { throw "$name is still in the cluster." }',
                "Get-VirtualDisk | Where-Object { $_.FriendlyName -eq $name } | Remove-VirtualDisk",
            )
        ),
        "If a volume's virtual disk has another name than its folder, use that name instead.",
        key="delete-volumes",
        expected=f"Get-VirtualDisk no longer lists {and_list(names)}.",
    )


def list_vm_paths(vms: str) -> tuple[str, str]:
    """Return the commands that set ``$used`` to the files and folders of the VMs in a variable."""
    return (
        f"$used = @({vms}.Path) + {vms}.SnapshotFileLocation + {vms}.HardDrives.Path",
        f"$used += @({vms}.DVDDrives.Path) + {vms}.SmartPagingFilePath",
    )


def _removal_commands(plan: Plan, volume: Volume, var: Variable) -> Iterator[str]:
    name = disk_name(plan, volume)
    if volume.purpose != "csv":
        yield command("$disk = Get-ClusterResource", Name=var("name", name))
        yield REQUIRE_UNUSED_DISK
        yield "$disk | Remove-ClusterResource -Force"
        return
    yield from find_csv(var("name", name), is_pooled=plan.storage_of(volume) == POOL)
    yield f"$path = {CSV_PATH}"
    yield f"$vms = {ALL_VMS}"
    yield from list_vm_paths("$vms")
    yield 'if ($used -like "$path\\*" -or $used -eq $path) { throw "A VM uses $path." }'
    # No VM lists the parent of a differencing disk.
    yield "$files = Get-ChildItem -Path $path -Recurse -Filter '*.*vhd*'"
    yield 'if ($files) { throw "Virtual disks remain in $path." }'
    if may_have_config_store(plan):
        yield f"$store = {READ_CONFIG_STORE}"
        yield from block(
            'if ("$($store.Value)\\" -like "$path\\*")',
            ['throw "Keep $path, because it holds the configuration store."'],
        )
    yield "Remove-ClusterSharedVolume -Name $csv.Name"
    yield "Remove-ClusterResource -Name $csv.Name -Force"


def extend_volumes(change: Transition, work: ExtendVolumes) -> Iterator[Step]:
    plan = change.after
    growth = (
        replace(new, size_gib=increase(old.size_gib, new.size_gib)) for old, new in work.volumes
    )
    yield from check_pool_space(change, growth)
    rows = tuple(
        (new.name, gib(old.size_gib), gib(increase(old.size_gib, new.size_gib)), gib(new.size_gib))
        for old, new in work.volumes
        if plan.storage_of(new) != POOL
    )
    if rows:
        yield once(
            "Grow the volumes on the storage",
            STORAGE_TEAM,
            key="grow-lun",
            how=(
                Caution(NEVER_SHRINK),
                Checklist(
                    (
                        "Assumed volume" if work.are_guessed else "Volume",
                        "Before",
                        "Add",
                        "Afterward",
                    ),
                    rows,
                ),
            ),
            expected="The storage shows the new sizes.",
        )
    if any(plan.storage_of(new) in BLOCK for _, new in work.volumes):
        yield _rescan(plan, "Windows shows the new size of each disk.")
    volumes = [known_volume(plan, new) for _, new in work.volumes if plan.storage_of(new) != "smb"]
    if volumes:
        how = (action for volume in volumes for action in _extension(plan, volume))
        yield on(
            change.peer,
            "Extend the volumes",
            Caution("An extension cannot be undone."),
            *how,
            key="extend-volumes",
            expected="Each volume is Online, with its new size.",
        )


def _extension(plan: Plan, volume: Volume) -> Iterator[Instruction]:
    if is_2008r2(plan) or volume.purpose != "csv":
        yield f"On the node or VM that owns {volume.name}, extend its partition with diskpart."
        return
    resize = ""
    if plan.storage_of(volume) == POOL and resiliency_to_build(plan, volume) in RESILIENCY:
        resize = command(
            "Resize-VirtualDisk",
            FriendlyName=VIRTUAL_DISK,
            Size=gigabytes(volume.size_gib),
        )
    elif plan.storage_of(volume) == POOL:
        yield (
            f"Use Resize-StorageTier to grow the tiers of {volume.name} to a total of "
            f"{gib(volume.size_gib)}, in their current proportions."
        )
    yield as_unit(
        *find_existing_csv(plan, volume),
        *block(
            "if ($csv.OwnerNode.Name -ne $env:COMPUTERNAME)",
            ["Move-ClusterSharedVolume -Name $csv.Name -Node $env:COMPUTERNAME"],
        ),
        resize,
        "$id = $csv.SharedVolumeInfo[0].Partition.Name.TrimEnd('\\') + '\\'",
        "$partition = Get-Partition | Where-Object { $_.AccessPaths -contains $id }",
        "$size = ($partition | Get-PartitionSupportedSize).SizeMax",
        "$partition | Resize-Partition -Size $size",
        lead=f"Extend {volume.name} to {gib(volume.size_gib)}.",
    )


def add_drives(change: Transition, work: AddDrives) -> Iterator[Step]:
    rows = tuple(
        (
            node,
            f"{quantity} \N{MULTIPLICATION SIGN} {drive.model or drive.name}",
            gib(drive.size_gib),
        )
        for node, drive, quantity in work.drives
    )
    yield once(
        "Insert the drives",
        RACK,
        key="insert-drives",
        how=(
            f"Start only if {health_check(change.before)}.",
            Caution("Use empty hot-plug bays. Do not pull or move a drive that is in the pool."),
            Checklist(("Node", "Drives", "Size of each"), rows),
        ),
        expected="Each BMC lists the new drives without a fault.",
    )
    yield wait_for_pool(change)


def wait_for_pool(change: Transition) -> Step:
    return on(
        change.peer,
        "Wait for the pool",
        "A single pool claims empty drives by itself. If a drive stays out, read its "
        "CannotPoolReason.",
        run("Get-PhysicalDisk | Format-Table SerialNumber, Usage, CanPool, CannotPoolReason"),
        key="check-pool",
        expected="Every new drive is in the pool. Rebalancing starts after 15 minutes, and can "
        "take days.",
    )
