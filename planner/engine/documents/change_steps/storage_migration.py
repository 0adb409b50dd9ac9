"""Steps that migrate the VMs' files to other volumes."""

from collections.abc import Iterable, Iterator
from dataclasses import replace

from planner.engine.change_plan.model import Task
from planner.engine.change_plan.operations.lun_replacement import replacement_lun
from planner.engine.change_plan.work import MoveStorage
from planner.engine.core.grouping import by_key
from planner.engine.core.paths import with_value
from planner.engine.core.plan import Plan
from planner.engine.documents.build_steps.command_line import Code, block, literal
from planner.engine.documents.build_steps.guesses import derived, guess
from planner.engine.documents.build_steps.model import Step, as_unit, once, run
from planner.engine.documents.build_steps.plan_terms import is_2008r2
from planner.engine.documents.build_steps.repetition import for_each
from planner.engine.documents.change_steps.blanks import individual_vms, vm_list
from planner.engine.documents.change_steps.settings import default_folder_commands
from planner.engine.documents.change_steps.transition import ALL_VMS, STORAGE_TEAM, Transition, on
from planner.engine.documents.change_steps.volumes import (
    CSV_PATH,
    as_retired,
    create_volumes,
    find_existing_csv,
    find_new_csv,
    known_volume,
    retire_volumes,
    second_folder,
)
from planner.engine.documents.content.steps import Caution, Checklist, Instruction
from planner.engine.schema import Vm, Volume

MOVE_STEP = "move-vm-storage"
BATCH_STEP = "move-batch-"  # followed by its number
# A VM's name may contain characters that a folder's name cannot.
MOVE_VM = (
    "$leaf = if ($vm.Name -match '^[\\w .-]*\\w$') { $vm.Name } else { $vm.Id }",
    'Move-VMStorage -VM $vm -DestinationStoragePath "$folder\\$leaf"',
)


def move_storage(change: Transition, work: MoveStorage) -> Iterator[Step]:
    lun = replacement_lun(work)
    # The planned LUN ID still belongs to the old LUN, which must never be formatted.
    yield from create_volumes(change, (replace(lun, lun_id=None),) if lun else work.new_volumes)
    if work.targets:
        yield _move_vms(change, work)
    if _changes_folder(change) or (work.targets and work.retired_volumes):
        yield _default_folders(change, work)
    yield from retire_volumes(change, work.retired_volumes)
    if lun:
        yield _delete_old_lun()


def _delete_old_lun() -> Step:
    return once(
        "Delete the old LUN",
        STORAGE_TEAM,
        key="delete-lun",
        how=(
            Caution("Deleting a LUN cannot be undone. Back up the migrated VMs first."),
            "Identify the unmapped LUN by its serial number. Give the new LUN the same snapshot "
            "schedule, and then delete the old one.",
            "After the change, enter the volume's new LUN ID in the plan.",
        ),
        expected="The array shows the old LUN's space as free, and the VMs are running.",
    )


def with_real_vm_path(state: Plan, finished: Iterable[Task]) -> Plan:
    """Move a state's default VM folder to where it is after CSVs have taken over old names."""
    folders = (state.host.vm_path or "").split("\\")
    if len(folders) < 3 or folders[1].casefold() != "clusterstorage":
        return state
    key = folders[2].casefold()
    for task in finished:
        for volume in task.work.new_volumes if isinstance(task.work, MoveStorage) else ():
            if volume.name.casefold() == key and key in task.before.volume_by_name:
                folders[2] = second_folder(volume.name)
    return with_value(state, "host/vm_path", "\\".join(folders))


def _changes_folder(change: Transition) -> bool:
    return change.after.host.vm_path != change.before.host.vm_path


def _is_csv(plan: Plan, volume: Volume) -> bool:
    return volume.purpose == "csv" and plan.storage_of(volume) != "smb"


def _path_blank(volume: Volume) -> str:
    return literal(guess(volume.name, f"path of {volume.name}"), "folder")


def _find_folder(change: Transition, work: MoveStorage, target: Volume) -> Iterator[str]:
    """Yield the commands that set ``$folder`` to the place for VMs on a volume."""
    plan = change.after
    if not _is_csv(plan, target):
        yield f"$folder = {_path_blank(target)}"
        return
    if target in work.new_volumes:
        yield find_new_csv(plan, target)
    else:
        yield from find_existing_csv(plan, known_volume(plan, target))
    yield f"$folder = {CSV_PATH} + '\\VMs'"


def _moves_as_a_whole(vm: Vm, targets: list[Volume]) -> bool:
    """Return whether all of a VM's disks are ordinary files that go to the same volume."""
    has_only_files = all(disk.format in (None, "vhd", "vhdx") for disk in vm.disks)
    return has_only_files and len(targets) == len(vm.disks) and len(set(targets)) == 1


def _move_vms(change: Transition, work: MoveStorage) -> Step:
    plan = change.after
    vms = individual_vms(plan)
    targets_by_vm = by_key((move.vm, move.target) for move in work.moves)
    vms_by_target: dict[Volume, list[str]] = {}
    by_hand = set()
    successors = [(old.name, new) for old, new in work.successors]
    sources_by_vm = by_key((move.vm, move.source) for move in work.moves)
    for name, targets in targets_by_vm.items():
        vm = vms.get(name)
        source, *other_sources = set(sources_by_vm[name])
        if not vm or not _moves_as_a_whole(vm, targets) or is_2008r2(plan):
            by_hand.add(name)
        elif other_sources or source is None or (source.name, targets[0]) not in successors:
            vms_by_target.setdefault(targets[0], []).append(derived(name, vm.name))
    how: list[Instruction] = [
        Caution(
            "A full volume pauses its VMs. Check the free space before each batch, and migrate "
            "outside backup hours."
        )
    ]
    batch = f" of batch {work.batch}" if work.batch_count > 1 else ""
    for target, names in vms_by_target.items():
        how.append(
            as_unit(
                *_find_folder(change, work, target),
                f"$names = {literal(vm_list(names, f'VMs{batch} for {target.name}'), 'VMs')}",
                f"$vms = {ALL_VMS} | Where-Object {{ $_.Name -in $names }}",
                "if (@($vms).Count -ne @($names).Count) { throw 'Check the VM names.' }",
                *for_each("vm", Code("$vms"), *MOVE_VM),
                lead=f"Migrate {change.overview.describe_vms(names)} to {target.name}.",
            )
        )
    if rows := tuple(
        (change.overview.describe_vms([move.vm]), move.disk, move.target.name)
        for move in work.moves
        if move.vm in by_hand
    ):
        how += [_manual_move(plan), Checklist(("VM", "Disk", "Destination"), rows)]
    if work.successors:
        how += _move_by_path(change, work)
    if work.is_last_batch and work.batch_count > 1:
        how.append("Also migrate any VM that an earlier batch has left on the old volumes.")
    return on(
        change.peer,
        "Migrate the VMs' files",
        *how,
        key=MOVE_STEP if work.is_last_batch else f"{BATCH_STEP}{work.batch}",
        expected="Each VM's settings show the new paths, and a backup of it succeeds.",
    )


def _move_by_path(change: Transition, work: MoveStorage) -> Iterator[Instruction]:
    """Migrate the VMs that Hyper-V finds on each old volume, wherever the plan has them."""
    plan = change.before
    pairs = [(as_retired(change, old), new) for old, new in work.successors]
    if is_2008r2(plan):
        yield "Do the same for any other VM on these volumes." if work.moves else _manual_move(plan)
        rows = tuple((old.name, new.name) for old, new in pairs)
        yield Checklist(("Old volume", "New volume"), rows)
        return
    # Moving a VM that spans several volumes as a whole could fill the new one.
    loop = for_each(
        "vm",
        Code(ALL_VMS),
        "$paths = @($vm.Path + '\\') + $vm.HardDrives.Path",
        'if (-not ($paths -like "$old\\*")) { continue }',
        'if ($paths -notlike "$old\\*") { "Skipped $($vm.Name)"; continue }',
        *MOVE_VM,
    )
    yield run(*block("function MoveVMs($old, $folder)", loop), lead="Define this function.")
    for old, new in pairs:
        find_old = [f"$old = {_path_blank(old)}"]
        if _is_csv(plan, old):
            find_old = [*find_existing_csv(plan, old), f"$old = {CSV_PATH}"]
        yield as_unit(
            *find_old,
            *_find_folder(change, work, new),
            "MoveVMs $old $folder",
            lead=f"Migrate the VMs on {old.name} to {new.name}.",
        )
    yield (
        "The function skips VMs that also use other storage. Migrate their files with Move > "
        "Virtual Machine Storage in Failover Cluster Manager."
    )


def _manual_move(plan: Plan) -> str:
    if is_2008r2(plan):
        return (
            "Export each VM to its new volume, import it there and make it highly available again."
        )
    return (
        "Migrate these disks with Move > Virtual Machine Storage in Failover Cluster Manager, and "
        "keep each VM's other files with its first disk. Shared and pass-through disks must be "
        "copied while their VMs are off."
    )


def _default_folders(change: Transition, work: MoveStorage) -> Step:
    how: Instruction = (
        "In each node's Hyper-V settings, change any default folder on an old volume."
    )
    folder = change.after.host.vm_path
    if _changes_folder(change) and is_2008r2(change.after):
        how = f"In each node's Hyper-V settings, change the default folders to {folder}."
    elif _changes_folder(change):
        how = as_unit(*default_folder_commands(change.after), lead="Change the default VM folders.")
    elif folder != change.overview.tasks[0].before.host.vm_path:
        how = ""  # An earlier task has changed them.
    elif not is_2008r2(change.after):
        how = as_unit(
            *_find_folder(change, work, work.targets[0]),
            "New-Item -ItemType Directory -Force -Path $folder",
            "Set-VMHost -ComputerName (Get-ClusterNode).Name -VirtualMachinePath $folder "
            "-VirtualHardDiskPath $folder",
            lead="If the default VM folders are on an old volume, change them.",
        )
    return on(
        change.peer,
        "Empty the old volumes",
        how,
        f"After the change, enter {folder} as the plan's default VM folder."
        if _changes_folder(change) and folder != change.overview.tasks[-1].after.host.vm_path
        else "",
        "Move what remains, such as the test VM, templates and ISO files. Eject mounted ISO files.",
        key="set-default-folders",
        expected="The old volumes hold no file that anyone needs.",
    )
