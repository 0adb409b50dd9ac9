"""Steps that put a wave's VMs into service on the new cluster."""

from collections.abc import Iterator

from planner.engine.change_plan.confirmations import ALL_VMS
from planner.engine.core.plan import at_least
from planner.engine.documents.build_steps.command_line import Code, block
from planner.engine.documents.build_steps.migration.waves.route import CHOOSE_NODE, Route
from planner.engine.documents.build_steps.migration.waves.transfer import ONE_COPY, VM_FOLDER
from planner.engine.documents.build_steps.model import DESK, Step, once
from planner.engine.documents.build_steps.nodes import processor_mode
from planner.engine.documents.build_steps.repetition import for_each
from planner.engine.vm_moves.choices import choices_of

ADD_ROLES = "cluster-migrated-vms"
FIND_VM = f"$vm = {ALL_VMS} | Where-Object {{ $_.Name -eq $record.Name }}"
SKIP_EXISTING = (FIND_VM, "if ($vm) { continue }")
ADD_DISK = (
    '$vm | Add-VMHardDiskDrive -Path $path -ControllerType "$($disk.ControllerType)" '
    "-ControllerNumber $disk.ControllerNumber -ControllerLocation $disk.ControllerLocation"
)
EXEMPT_ADVICE = (
    f"For ExemptVMs, list the VMs with {processor_mode.NEW_GUESTS}, or write @() if there are "
    "none. These guests may not start with the minimum processor feature set."
)


def register(route: Route) -> Step:
    folder = "$record.Source" if route.keeps_files else VM_FOLDER
    return route.on_new(
        "Register the VMs",
        route.script(
            "Register-VMs",
            *route.for_each_record(
                *SKIP_EXISTING,
                f"$folder = {folder}",
                '$path = "$folder\\Virtual Machines\\$($record.Id).vmcx"',
                *block(
                    "if (-not (Test-Path -LiteralPath $path))",
                    ["$path = $path -replace 'vmcx$', 'xml'"],
                ),
                "Import-VM -Path $path -Register",
            ),
            lead="Register each VM where its files are. It keeps its ID and its settings.",
        ),
        "If an import fails, run Compare-VM -Path with the VM's configuration file to see why.",
        key="import-source-vms",
        expected="Hyper-V Manager lists each VM on this node.",
    )


def recreate(route: Route) -> Step:
    return route.on_new(
        "Create the VMs from their disks",
        route.script(
            "Recreate-VMs",
            *route.for_each_record(
                *SKIP_EXISTING,
                *_create_vm(route),
                *_add_disks(route),
                *_add_nics(),
                "$vm | Set-VM -NewVMName $record.Name",
            ),
            lead="Create each VM with its recorded hardware. After an error, delete the unfinished "
            "new VM, which leaves its disks, and run the script again.",
        ),
        "Copy any other settings manually, such as VLAN trunks and legacy network adapters. A "
        "generation 2 Linux guest may need its boot entry repaired.",
        key="recreate-source-vms",
        expected="Each new VM has the same disks, in the same order, as the old one.",
    )


def _create_vm(route: Route) -> Iterator[str]:
    """Yield commands that create ``$vm`` under a name that is safe as a folder and a pattern."""
    yield "$name = $file.BaseName"
    yield 'if ((Get-VM).Name -contains $name) { throw "Delete the unfinished VM $name." }'
    folder = "$record.Source" if route.keeps_files else "$record.Folder"
    create = f"New-VM -Name $name -Path {folder} -MemoryStartupBytes $record.Memory"
    if at_least(route.new.oldest_version, "2012r2"):
        yield "$generation = if ($record.Generation -eq 2) { 2 } else { 1 }"
        yield f"{create} -Generation $generation"
    else:
        yield create
    yield "$vm = Get-VM -Name $name"
    yield "Set-VMProcessor -VMName $vm.Name -Count $record.Processors"
    yield from block(
        "if ($record.IsDynamic)",
        [
            "Set-VMMemory -VMName $vm.Name -DynamicMemoryEnabled $true "
            "-MinimumBytes $record.Minimum -MaximumBytes $record.Maximum"
        ],
    )


def _add_disks(route: Route) -> Iterator[str]:
    path = "$disk.Path"
    if not route.keeps_files:
        path = f"Join-Path -Path {VM_FOLDER} -ChildPath (Split-Path -Path $disk.Path -Leaf)"
    # A generation 1 VM comes with a DVD drive, where the old one may have had a disk.
    yield "$vm | Get-VMDvdDrive | Remove-VMDvdDrive"
    yield from block(
        "if (($record.Disks + $record.Shared).ControllerNumber -gt 0)",
        ["1..3 | ForEach-Object { $vm | Add-VMScsiController }"],
    )
    yield from for_each("disk", Code("$record.Disks"), f"$path = {path}", ADD_DISK)
    if at_least(route.new.oldest_version, "2012r2"):
        yield from block(
            "if ($generation -eq 2)",
            [
                "Set-VMFirmware -VMName $vm.Name -EnableSecureBoot $record.SecureBoot "
                "-FirstBootDevice @(Get-VMHardDiskDrive -VMName $vm.Name)[0]"
            ],
        )


def _add_nics() -> Iterator[str]:
    yield "Remove-VMNetworkAdapter -VMName $vm.Name"
    yield from for_each(
        "nic",
        Code("$record.Nics | Where-Object { $_.SwitchName }"),
        "$mac = $nic.MacAddress",
        "Add-VMNetworkAdapter -VMName $vm.Name -Name $mac -SwitchName $nic.SwitchName",
        "Set-VMNetworkAdapter -VMName $vm.Name -Name $mac -StaticMacAddress $mac",
        "if (-not $nic.Vlan) { continue }",
        "Set-VMNetworkAdapterVlan -VMName $vm.Name -VMNetworkAdapterName $mac -Access "
        "-VlanId $nic.Vlan",
    )


def recreate_by_hand(vms: str = "", *, hands_over: bool = False) -> Step:
    """Return the move from or to Windows Server 2008 R2, which has no Hyper-V cmdlets."""
    transfer = "copy its virtual disks to its planned volume."
    if hands_over:
        transfer = (
            "remove the volume from the old cluster, and unmap its LUN from the old nodes. Only "
            "then map it to the new nodes, and add it as a CSV without formatting it."
        )
    return once(
        "Create the VMs from their disks",
        DESK,
        key="recreate-source-vms",
        how=(
            ONE_COPY,
            vms,
            "Note each VM's settings, and shut it down. Remove any clustered role, and set its "
            "automatic start action to Nothing.",
            f"Once no snapshot is left to merge, {transfer}",
            "On a new node, create a generation 1 VM on that volume with the same settings, and "
            "attach the disks in their original order.",
            "Make it highly available in Failover Cluster Manager, and start it.",
        ),
        expected="Each VM runs on the new cluster, and the original is still off.",
    )


def add_roles(route: Route) -> Step:
    condition = "-not $vm.IsClustered"
    add = route.add_role("-VMId $vm.Id")
    place = block("if ($node -ne $vm.ComputerName)", ["$role | Move-ClusterGroup -Node $node"])
    settings = "Set each role's startup priority and any possible owners."
    if route.old:
        condition = f"$record.HadRole -and {condition}"
        settings = "Set any preferred or possible owners again."
    elif not all(vm.highly_available for vm in route.new.vms):
        settings += " Remove the role of any VM that is planned without one."
    keeps_hosts = any(host.becomes_node for host in choices_of(route.new).hosts)
    compatibility: list[str] = []
    if keeps_hosts and route.new.live_migration.processor_compatibility:
        # Otherwise, a VM that starts here could not live migrate to an older host that joins later.
        compatibility += block(
            "if ($vm.State -eq 'Off')", processor_mode.enable_safe_mode(route.new)
        )
    return route.on_new(
        "Make the VMs highly available",
        EXEMPT_ADVICE if compatibility else "",
        route.script(
            "Add-roles",
            *([processor_mode.SELECT_EXEMPT] if compatibility else ()),
            "$nodes = (Get-ClusterNode).Name",
            *route.for_each_record(
                FIND_VM,
                'if (-not $vm) { "$($record.Name) has not arrived."; continue }',
                *block(
                    f"if ({condition})",
                    (*add, *block("if ($vm.State -eq 'Off')", (*CHOOSE_NODE, *place))),
                ),
                FIND_VM,
                *compatibility,
                "if ($record.WasRunning -and $vm.State -eq 'Off') { $vm | Start-VM }",
            ),
            lead="Add any missing roles, and start any VM that was shut down for the migration.",
        ),
        settings,
        key=ADD_ROLES,
        expected="Every VM has arrived, and each one that ran before is running.",
    )


def accept(*, are_recreated: bool) -> Step:
    return once(
        "Test and back up the VMs",
        "with the applications' owners",
        key="accept-wave",
        how=(
            "In a VM that was created again, restore the IP settings, and bring any offline data "
            "disks online."
            if are_recreated
            else "",
            "Test each application, and check that Windows is still activated.",
            "Move the VMs to the new cluster's backup jobs, and allow space for full backups.",
        ),
        expected="The owners accept their applications, and a backup of each VM succeeds.",
    )
