"""The step that records which VMs form a wave, where they go, and what they must get back."""

from collections.abc import Iterable, Iterator, Mapping, Sequence

from planner.engine.analysis.placement.model import vm_instances
from planner.engine.analysis.unnamed_vms import describe_vms
from planner.engine.change_plan.new_cluster.move_vms import MoveVms
from planner.engine.core.grouping import by_key
from planner.engine.core.plan import Plan
from planner.engine.core.workload.vms import volumes_of
from planner.engine.documents.build_steps.command_line import Code, Value, block
from planner.engine.documents.build_steps.migration.waves.route import RECORD_FILES, Route
from planner.engine.documents.build_steps.model import Step
from planner.engine.documents.build_steps.repetition import for_each
from planner.engine.documents.content.steps import Caution, Instruction

KEY = "record-wave"
DESTINATION, VM_NAMES = "destination", "VMs on this host"  # the labels of the script's blanks
DISK_FIELDS = "Path, ControllerType, ControllerNumber, ControllerLocation"
# What it takes to create a VM again.
HARDWARE = (
    "Generation = $vm.Generation; Processors = $vm.ProcessorCount",
    "Memory = $vm.MemoryStartup; IsDynamic = $vm.DynamicMemoryEnabled",
    "Minimum = $vm.MemoryMinimum; Maximum = $vm.MemoryMaximum",
    'SecureBoot = if ($vm.Generation -eq 2) { "$((Get-VMFirmware -VM $vm).SecureBoot)" }',
    "Disks = @($vm.HardDrives | Where-Object { $null -eq $_.DiskNumber -and $_.Path -notin "
    f"$shared.Path }} | Select-Object {DISK_FIELDS})",
    "Nics = @($vm.NetworkAdapters | Select-Object SwitchName, MacAddress, "
    "@{ Name = 'Vlan'; Expression = { $_.VlanSetting.AccessVlanId } })",
)


def vms_by_volume(new: Plan, wave: MoveVms) -> dict[str | None, list[str]]:
    """Group a wave's VMs by the planned volume of their first disk."""
    if wave.keeps_files or not wave.vms:
        return {None: list(wave.vms)}
    return by_key(
        (next(iter(_volumes(new, wave.planned_name(name))), None), name) for name in wave.vms
    )


def _volumes(new: Plan, name: str) -> tuple[str, ...]:
    instance = vm_instances(new).get(name)
    return volumes_of(instance.vm) if instance else ()


def spanning_note(new: Plan, vms: Iterable[str]) -> str:
    names = [name for name in vms if len(_volumes(new, name)) > 1]
    if not names:
        return ""
    spanning = describe_vms(new, names, max_items=4)
    return (
        f"The disks of {spanning} are planned on several volumes, but each VM arrives on "
        "one. Check that it has the space, and distribute the disks afterward with Move > Virtual "
        "Machine Storage in Failover Cluster Manager."
    )


def define_recorder(route: Route, *, with_hardware: bool) -> Iterator[str]:
    """Define the function RecordVMs. It keeps a record, since the VM's role may be gone by then."""
    body = (
        f"$records = {RECORD_FILES} | Import-Clixml",
        *for_each("name", Code("$names"), *_record_vm(route, with_hardware=with_hardware)),
    )
    yield "New-Item -ItemType Directory -Force -Path $wave"
    yield from block("function RecordVMs($folder, $names)", body)


def _record_vm(route: Route, *, with_hardware: bool) -> Iterator[str]:
    yield f"$vm = {route.old_vms} | Where-Object {{ $_.Name -eq $name }}"
    yield "$known = $records | Where-Object { $_.Name -eq $name }"
    yield "if ($known -and (-not $vm -or $vm.Id -eq $known.Id)) { continue }"
    yield 'if ($known -or @($vm).Count -ne 1) { throw "No single VM is named $name." }'
    yield 'if ($vm | Get-VMSnapshot) { throw "Delete the checkpoints of $name." }'
    yield "if ($vm.State -notin 'Running', 'Off') { throw \"Resume $name.\" }"
    yield "$shared = @($vm.HardDrives | Where-Object { $_.SupportPersistentReservations })"
    # The size only sets the order, so a disk that this node cannot reach is left out.
    yield "$size = $vm.MemoryStartup"
    yield from for_each(
        "path",
        Code("@($vm.HardDrives.Path) -like '*.vhd*'"),
        "$size += (Get-Item -LiteralPath $path -ErrorAction Ignore).Length",
    )
    fields = [
        "Name = $name; Id = $vm.Id; Source = $vm.Path; Folder = $folder",
        "WasRunning = $vm.State -eq 'Running'; Size = $size",
        f"Shared = @($shared | Select-Object {DISK_FIELDS})",
    ]
    if route.old:
        yield "$role = if ($vm.IsClustered) { Get-ClusterGroup -VMId $vm.Id }"
        fields.append("HadRole = $vm.IsClustered; Priority = $role.Priority")
        fields.append("Classes = @($role.AntiAffinityClassNames | Where-Object { $_ })")
    if with_hardware:
        fields += HARDWARE
    yield "$leaf = ($name -replace '[^\\w-]', '_') + '-' + \"$($vm.Id)\".Split('-')[-1]"
    yield "@{"
    yield from (f"    {field}" for field in fields)
    yield '} | Export-Clixml -LiteralPath "$wave\\$leaf.xml" -Depth 3'


def record_wave(
    route: Route, calls: Sequence[Mapping[str, Value]], *notes: Instruction, with_hardware: bool
) -> Step:
    """Return the step with one of the ``calls`` for the VMs of each ``DESTINATION``."""
    folder = "" if route.keeps_files else f" -Folder <{DESTINATION}>"
    return route.on_old(
        "Record the wave's VMs",
        "Check that each has a current backup, and pause its backup job until it has moved.",
        Caution(
            "If the wave runs overnight or over a day off, its VMs can miss a backup. In that "
            "case, repeat its steps for a few VMs at a time, and pause only their backups."
        ),
        *notes,
        route.script(
            "Record-VMs-and-hardware" if with_hardware else "Record-VMs",
            *define_recorder(route, with_hardware=with_hardware),
            f"RecordVMs{folder} -Names <{VM_NAMES}>",
            lead="Record the VMs. To correct a record, delete its file first.",
            calls=calls,
        ),
        key=KEY,
        expected="The wave's folder has one file for each of its VMs.",
    )
