"""Build steps for the Cluster Shared Volumes, their read cache and Storage Replica."""

from collections.abc import Iterator
from functools import partial

from planner.engine.analysis.connections.storage_paths import paths_to
from planner.engine.analysis.failures.replicas import storage_replica_of
from planner.engine.core.plan import Plan, at_least
from planner.engine.core.text.formatting import and_list, join_names
from planner.engine.documents.build_steps.command_line import (
    Code,
    Value,
    argument,
    block,
    command,
    literal,
)
from planner.engine.documents.build_steps.data_values import Entry, entries, gigabytes
from planner.engine.documents.build_steps.guesses import derived
from planner.engine.documents.build_steps.model import Step, once, run
from planner.engine.documents.build_steps.name_lists import all_names, every_node
from planner.engine.documents.build_steps.plan_terms import (
    disk_name,
    is_2008r2,
    storage_replica_sources,
    uses_storage_replica,
)
from planner.engine.documents.build_steps.repetition import Variable, per_item
from planner.engine.documents.build_steps.storage.storage_data import (
    POOL,
    encrypted_csvs,
    is_presented,
    shared_volumes,
    storage_data,
)
from planner.engine.documents.content.steps import Caution, Commands
from planner.engine.schema import Volume

POOL_NAME = Code("S2D*")
PARITY_TIER: Entry = {
    "ResiliencySettingName": "Parity",
    "NumberOfDataCopies": 2,
    "PhysicalDiskRedundancy": 1,
    "NumberOfGroups": 1,
    "FaultDomainAwareness": "StorageScaleUnit",
    "ColumnIsolation": "PhysicalDisk",
}
MIRROR_TIER: Entry = {"ResiliencySettingName": "Mirror", "NumberOfDataCopies": 4}


def cluster_volumes(plan: Plan) -> Iterator[Step]:
    """Yield the steps that create the Cluster Shared Volumes and set up their cache."""
    if shared_volumes(plan):
        yield from (
            _create(plan),
            *encrypt_volumes(plan),
            *ownership_test(plan),
            *_storage_replica(plan),
        )


def volume_commands(plan: Plan, volume: Entry, var: Variable) -> Iterator[str]:
    name = var("name", volume["Name"])
    yield _create_command(volume, var)
    if not _needs_rename(plan, volume):
        return
    # ``name`` may be a PowerShell variable. Reusing it lets several volumes share these commands.
    folder = name if volume["Folder"] == volume["Name"] else volume["Folder"]
    yield _find_command(volume, name)
    yield "$path = $csv.SharedVolumeInfo[0].FriendlyVolumeName"
    # Only the volume's owner is sure to be allowed to rename its folder.
    rename = [
        "Invoke-Command -ComputerName $csv.OwnerNode -ArgumentList $path, "
        f"{argument(folder, 'folder')} -ScriptBlock "
        f"{{ Rename-Item -Path $args[0] -NewName $args[1] }}"
    ]
    if is_2008r2(plan):
        rename = [
            "Move-ClusterSharedVolume -Name $csv.Name -Node $env:COMPUTERNAME",
            command("Rename-Item -Path $path", NewName=folder),
        ]
    # Windows may already have chosen this name, and cannot rename a folder to its current name.
    yield from block(f"if ((Split-Path -Path $path -Leaf) -ne {literal(folder, 'folder')})", rename)


def _create(plan: Plan) -> Step:
    data = storage_data(plan)
    volumes = entries(data["Volumes"])
    renames_folders = any(_needs_rename(plan, volume) for volume in volumes)
    warning = Caution("Renaming a CSV's folder breaks the paths of any VMs on it.")
    return once(
        "Create the Cluster Shared Volumes",
        key="create-csvs",
        script="Create-volumes.ps1",
        automatic=True,
        how=warning if renames_folders else "",
        commands=(
            "(Get-Cluster).EnableSharedVolumes = 'Enabled/NoticeRead'" if is_2008r2(plan) else "",
            *map(tier_command, entries(data.get("StorageTiers"))),
            *per_item("CreateVolume", volumes, partial(volume_commands, plan)),
            *_cache_commands(plan),
        ),
        verify="Get-ClusterSharedVolume",
        expected=f"lists {all_names(str(volume['Name']) for volume in volumes)} as online.",
    )


def encrypt_volumes(plan: Plan) -> Iterator[Step]:
    names = [disk_name(plan, volume) for volume in encrypted_csvs(plan)]
    if not names:
        return
    volumes = entries(storage_data(plan)["Volumes"])
    encrypted = [volume for volume in volumes if volume["Name"] in names]
    subject = "Each volume" if len(names) > 1 else names[0]
    protector: tuple[str, ...]
    if at_least(plan.oldest_version, "2022"):
        unlocking = (
            "The cluster keeps its own key on the nodes' system drives, so Microsoft recommends "
            "encrypting those too."
        )
        protector = (
            "$key = (Get-BitLockerVolume -MountPoint $path).KeyProtector | "
            "Where-Object { $_.RecoveryPassword }",
            "$info = $key.KeyProtectorId + ':' + $key.RecoveryPassword",
            "$csv | Set-ClusterParameter -Name BitLockerProtectorInfo -Value $info -Create",
        )
    else:
        unlocking = "The cluster needs a domain controller to unlock an encrypted volume."
        name = plan.cluster.name
        protector = (
            command(
                "Add-BitLockerKeyProtector -MountPoint $path -ADAccountOrGroupProtector",
                ADAccountOrGroup=derived(f"{name}$", name, "cluster account") if name else None,
            ),
        )
    yield once(
        "Encrypt the volumes with BitLocker",
        "the volume's owner node",
        key="encrypt-csvs",
        how=(
            Caution(
                f"Store each recovery password in a safe place outside the cluster. {unlocking}"
            ),
            "Do all of the following for one volume at a time. First, select it.",
            *(
                Commands((_find_command(volume, volume["Name"]),), str(volume["Name"]))
                for volume in encrypted
            ),
            "Encrypt it in maintenance mode.",
            run(
                "$path = $csv.SharedVolumeInfo[0].FriendlyVolumeName",
                "$csv | Suspend-ClusterResource -Force",
                "Enable-BitLocker -MountPoint $path -RecoveryPasswordProtector -UsedSpaceOnly",
                *protector,
            ),
            "Wait until VolumeStatus is FullyEncrypted.",
            run("Get-BitLockerVolume -MountPoint $path"),
            "End maintenance mode.",
            run("$csv | Resume-ClusterResource"),
        ),
        expected=f"{subject} is fully encrypted, online and out "
        "of maintenance mode, and its recovery password is stored outside the cluster.",
    )


def _find_command(volume: Entry, name: Value) -> str:
    """Return the command that puts a Cluster Shared Volume into ``$csv``.

    New-Volume names the resource "Cluster Virtual Disk (NAME)" in the language of Windows, so only
    the part in parentheses is certain.
    """
    if "Pooled" not in volume:
        return f"$csv = {command('Get-ClusterSharedVolume', Name=name)}"
    if isinstance(name, Code):  # PowerShell expands a variable only in double quotes
        ending = f'"({name.text})"'
    else:
        ending = literal(f"({volume['Name']})", "Name")
    return f"$csv = Get-ClusterSharedVolume | Where-Object {{ $_.Name.EndsWith({ending}) }}"


def tier_command(tier: Entry) -> str:
    settings = PARITY_TIER if "Parity" in tier else MIRROR_TIER
    return command(
        "New-StorageTier",
        StoragePoolFriendlyName=POOL_NAME,
        FriendlyName=tier["FriendlyName"],
        MediaType=tier["MediaType"],
        **settings,
    )


def _create_command(volume: Entry, var: Variable) -> str:
    name = var("name", volume["Name"])
    if "Pooled" not in volume:
        return command("Add-ClusterSharedVolume", Name=name)
    start = command(
        "New-Volume",
        StoragePoolFriendlyName=POOL_NAME,
        FriendlyName=name,
        FileSystem=volume["FileSystem"],
    )
    if "Tiers" in volume:
        sizes = gigabytes(volume["TierSizesGB"])
        return command(start, StorageTierFriendlyNames=volume["Tiers"], StorageTierSizes=sizes)
    return command(
        start,
        Size=var("size", gigabytes(volume["SizeGB"])),
        ResiliencySettingName=volume["Resiliency"],
        PhysicalDiskRedundancy=volume["Redundancy"],
    )


def _needs_rename(plan: Plan, volume: Entry) -> bool:
    """Return whether a volume's folder does not get its planned name from Windows."""
    if "Folder" not in volume:
        return False
    is_named_after_volume = at_least(plan.oldest_version, "2019") and "Pooled" in volume
    gets_planned_name = is_named_after_volume and volume["Folder"] == volume["Name"]
    return not gets_planned_name


def _cache_commands(plan: Plan) -> Iterator[str]:
    size = plan.cluster.properties.csv_cache_mib
    if not size or is_2008r2(plan):
        return
    if at_least(plan.oldest_version, "2012r2"):
        yield f"(Get-Cluster).BlockCacheSize = {size}"
    else:
        yield f"(Get-Cluster).SharedVolumeBlockCacheSizeInMB = {size}"
        yield "Get-ClusterSharedVolume | Set-ClusterParameter -Name CsvEnableBlockCache -Value 1"


def ownership_test(plan: Plan) -> Iterator[Step]:
    if len(plan.nodes) < 2:
        return
    has_state = at_least(plan.oldest_version, "2012r2")
    owners = {
        disk_name(plan, volume): [
            node.name for node in plan.nodes if is_presented(plan, volume, node)
        ]
        for volume in shared_volumes(plan)
    }

    def move(volume: Entry, var: Variable) -> Iterator[str]:
        name = var("name", volume["Name"])
        if "Pooled" in volume:
            yield _find_command(volume, name)
            name = Code("$csv.Name")
        call = command("Move-ClusterSharedVolume", Name=name, Node=Code("$_"))
        yield f"{literal(owners[str(volume['Name'])], 'node')} | ForEach-Object {{ {call} }}"

    has_script = not uses_storage_replica(plan)  # the script moves each volume to every node
    yield once(
        "Test CSV ownership moves",
        key="move-csvs",
        script="Test-volumes.ps1" if has_script else "",
        automatic=has_script,
        how=(
            run(
                *per_item("MoveVolume", entries(storage_data(plan)["Volumes"]), move),
                "Get-ClusterSharedVolumeState" if has_state else "",
            ),
            f"From {every_node(plan, 'each node')}, create and delete a file on every volume.",
        ),
        expected="Every volume is writable." + (_expected_io_modes(plan) if has_state else ""),
    )


def _reaches_all_nodes(plan: Plan, volume: Volume, connected_arrays: set[str]) -> bool:
    """Return whether every node is known to have its own path to a LUN."""
    array = plan.array_by_name.get((volume.array or "").casefold())
    if array is None or uses_storage_replica(plan):
        return False
    if array.name not in connected_arrays:
        return False
    return all(is_presented(plan, volume, node) for node in plan.nodes)


def _expected_io_modes(plan: Plan) -> str:
    """Return the sentences about the I/O mode that healthy volumes report, where it is certain."""
    volumes = shared_volumes(plan)
    connected_arrays = {
        array.name
        for array in plan.storage.arrays
        if all(paths_to(plan, node, array) for node in plan.nodes)
    }
    refs_volumes = []
    direct_volumes = []
    for volume in volumes:
        is_pooled = plan.storage_of(volume) == POOL
        # ReFS is the default in a storage pool, and NTFS on a LUN.
        if (volume.file_system or ("refs" if is_pooled else "ntfs")) == "refs":
            refs_volumes.append(volume)
        elif not is_pooled and _reaches_all_nodes(plan, volume, connected_arrays):
            direct_volumes.append(volume)
    text = ""
    if direct_volumes:
        names = join_names(volume.name for volume in direct_volumes)
        scope = "" if direct_volumes == volumes else f" for {names}"
        text += f" StateInfo shows Direct on {every_node(plan)}{scope}."
    if refs_volumes:
        text += " The state FileSystemRedirected is normal for ReFS volumes."
    return text


def _storage_replica(plan: Plan) -> Iterator[Step]:
    sources = storage_replica_sources(plan)
    if not sources or not at_least(plan.oldest_version, "2016"):
        return
    pairs = and_list(f"from {array.name} to {array.replicates_to}" for array in sources)
    is_automatic = all(storage_replica_of(plan, array.name.casefold()) for array in sources)
    mode = "synchronous mode" if is_automatic else "the mode agreed with the client"
    yield once(
        "Set up Storage Replica",
        "the management computer",
        key="set-up-storage-replica",
        how=(
            "The build kit does not cover this step, so follow Microsoft's guide “Stretch "
            "cluster replication using shared storage”. Initialize the destination and log "
            "LUNs as GPT disks, format them and add them to the cluster.",
            "Check the link and the log size with Test-SRTopology.",
            f"Replicate each volume that will hold VMs {pairs} in {mode}, and wait for the "
            "initial synchronization to finish.",
        ),
        expected="Get-SRGroup reports the status ContinuouslyReplicating for every group.",
    )
