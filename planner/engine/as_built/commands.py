"""Finds the build script or writes the PowerShell command that restores a planned value."""

from planner.engine.as_built.classification import (
    ENFORCED,
    TRAFFIC_CLASSES,
)
from planner.engine.comparison.change_lines import item_name
from planner.engine.comparison.changes import Change
from planner.engine.schema import Vm

# The build script that sets a planned value again, by field, part or list.
SCRIPTS = {
    "Witness": "Set-quorum.ps1",
    "Quorum": "Set-quorum.ps1",
    "Vm.anti_affinity": "Set-VM-placement.ps1",
    "Vm.depends_on": "Set-VM-placement.ps1",
    "Network.cluster_use": "Set-cluster-networks.ps1",
    "LiveMigration.networks": "Set-cluster-networks.ps1",
    ENFORCED: "Set-VM-placement.ps1",
    "ClusterProperties": "Set-cluster-networks.ps1",
    "Network.vlan": "Create-virtual-switches.ps1",
    "Network.bandwidth_weight": "Create-virtual-switches.ps1",
    "VirtualSwitch": "Create-virtual-switches.ps1",
    "Network": "Set-IP-addresses.ps1",
    "Interface": "Set-IP-addresses.ps1",
    "Nic.rdma": "Configure-RDMA.ps1",
    "Mpio": "Claim-disks.ps1",
    "StorageArray": "Connect-iSCSI.ps1",
    "LiveMigration": "Set-Hyper-V-host.ps1",
    "Host.vm_path": "Set-Hyper-V-host.ps1",
    **dict.fromkeys(TRAFFIC_CLASSES, "Configure-RDMA.ps1"),
    "Host": "Set-host-settings.ps1",
}


def quote_powershell(text: str) -> str:
    return "'" + text.replace("'", "''") + "'"


def restoring_script(part: type, field: str) -> str:
    """Return the name of the build script that sets a field of a plan class, or "" if none does."""
    return SCRIPTS.get(f"{part.__name__}.{field}") or SCRIPTS.get(part.__name__, "")


def restoring_command(change: Change) -> str:
    """Return the PowerShell command that restores a VM's planned value, or an empty string."""
    items = change.location.items
    is_about_vm = bool(items) and isinstance(items[0], Vm)
    if not is_about_vm or not change.field:
        return ""
    vm = quote_powershell(items[0].name)
    planned = change.before
    match f"{change.part.__name__}.{change.field}":
        case "Vm.vcpus":
            return f"Set-VMProcessor -VMName {vm} -Count {planned}"
        case "Vm.memory_gib":
            return f"Set-VMMemory -VMName {vm} -StartupBytes {planned:g}GB"
        case "Vm.dynamic_memory" if planned is None:
            return f"Set-VMMemory -VMName {vm} -DynamicMemoryEnabled $false"
        case "Vm.highly_available" if planned:
            return f"Add-ClusterVirtualMachineRole -VirtualMachine {vm}"
        case "Vm.owners" if not planned:
            resource = f"Get-ClusterGroup -Name {vm} | Get-ClusterResource"
            return f"{resource} | Set-ClusterOwnerNode -Owners (Get-ClusterNode)"
        case "VmNic.vlan":
            nic = quote_powershell(item_name(items[1]))
            vlan = f"-Access -VlanId {planned}" if planned else "-Untagged"
            return f"Set-VMNetworkAdapterVlan -VMName {vm} -VMNetworkAdapterName {nic} {vlan}"
        case "VmNic.virtual_switch" if planned:
            nic = quote_powershell(item_name(items[1]))
            return (
                f"Connect-VMNetworkAdapter -VMName {vm} -Name {nic} -SwitchName "
                f"{quote_powershell(planned)}"
            )
    return ""
