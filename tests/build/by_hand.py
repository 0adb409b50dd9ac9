"""Manual changes and hardware failures that cause configuration drift in a simulated cluster."""

from typing import NamedTuple

REVISION = r"HKLM:\SOFTWARE\Microsoft\Windows NT\CurrentVersion\UBR"


class ManualChange(NamedTuple):
    """A change on node HV02 that makes the cluster drift from its plan.

    ``does`` is the PowerShell code that makes the change. It either runs an administrator's
    commands or simulates a failure by modifying ``$Here``, the simulated server. ``says`` and
    ``level`` are the message and severity that the drift report should show. ``back`` is the code
    that reverts the change. If ``back`` is empty, the drift report itself supplies the fix.
    """

    does: str
    says: str
    level: str
    back: str = ""


CHANGES = {
    "no witness": ManualChange(
        "Set-ClusterQuorum -NoWitness", "The cluster has no quorum witness.", "unsupported"
    ),
    "no vote": ManualChange(
        "Get-ClusterNode | Select-Object -First 1 | ForEach-Object { $_.NodeWeight = 0 }",
        "HV01 has no quorum vote.",
        "risk",
    ),
    "small frames": ManualChange(
        "Set-NetAdapterAdvancedProperty -Name 'iSCSI-B' -RegistryKeyword '*JumboPacket' "
        "-RegistryValue 1514",
        "iSCSI-B has an MTU of 1500 bytes on HV02.",
        "risk",
    ),
    "lost session": ManualChange(
        "Get-IscsiSession | Select-Object -First 1 | ForEach-Object { "
        "Disconnect-IscsiTarget -SessionIdentifier $_.SessionIdentifier }",
        "HV02 has no iSCSI session with A-P0 (10.30.21.101) on PST01.",
        "risk",
    ),
    "local disk": ManualChange(
        "Move-VMStorage -Name 'SQL01' -DestinationStoragePath 'D:\\VMs'",
        "SQL01 stores virtual disks on local drive D: of HV02.",
        "risk",
    ),
    "no anti-affinity": ManualChange(
        "'SQL01', 'SQL02' | ForEach-Object { "
        "(Get-ClusterGroup -Name $_).AntiAffinityClassNames = @() }",
        "SQL01 and SQL02 are not in an anti-affinity group.",
        "risk",
    ),
    "no start order": ManualChange(
        "Remove-ClusterGroupSet -Name 'APP01'",
        "APP01 starts without waiting for other VMs.",
        "risk",
    ),
    "other VLAN": ManualChange(
        "Set-VMNetworkAdapterVlan -VMName 'SQL01' -VMNetworkAdapterName 'LAN' -Access -VlanId 999",
        "LAN on SQL01 uses VLAN 999.",
        "risk",
    ),
    "no NIC": ManualChange(
        "Get-VMNetworkAdapter -VMName 'SQL01' -Name 'LAN' | Remove-VMNetworkAdapter",
        "LAN on SQL01 is missing.",
        "risk",
        back="Add-VMNetworkAdapter -VMName 'SQL01' -Name 'LAN' -SwitchName 'VSW-Prod'\n"
        "Set-VMNetworkAdapterVlan -VMName 'SQL01' -VMNetworkAdapterName 'LAN' -Access -VlanId 210",
    ),
    "more processors": ManualChange(
        "Set-VMProcessor -VMName 'SQL01' -Count 12", "SQL01 has 12 vCPUs.", "advice"
    ),
    "new VM": ManualChange(
        "New-VM -Name 'TEST01' -MemoryStartupBytes 4GB",
        "TEST01 was found on the cluster but is not in the plan "
        "(1 vCPU, 4 GiB, not highly available).",
        "advice",
        back="Remove-VM -Name 'TEST01' -Force",
    ),
    "not highly available": ManualChange(
        "Get-ClusterGroup -Name 'APP01' | Remove-ClusterGroup -RemoveResources -Force",
        "APP01 is not highly available.",
        "risk",
        back="Add-ClusterVirtualMachineRole -VirtualMachine 'APP01'",
    ),
    "priority": ManualChange(
        "(Get-ClusterGroup -Name 'SQL01').Priority = 1000",
        "The startup priority of SQL01 is set to “Low”.",
        "advice",
        back="(Get-ClusterGroup -Name 'SQL01').Priority = 3000",
    ),
    "cluster use": ManualChange(
        "Get-ClusterNetwork | Where-Object { $_.Name -eq 'iSCSI-A' } | "
        "ForEach-Object { $_.Role = 3 }",
        "“Cluster use” is set to Cluster and client for iSCSI-A.",
        "risk",
    ),
    "live migration": ManualChange(
        "Get-ClusterResourceType -Name 'Virtual Machine' | "
        "Set-ClusterParameter -Name 'MigrationExcludeNetworks' -Value ''",
        "Live migration uses Management, Cluster, Live Migration.",
        "advice",
    ),
    "metric": ManualChange(
        "Set-NetIPInterface -InterfaceAlias 'vEthernet (Cluster)' -InterfaceMetric 5",
        "“Interface metric” is set to 5 for Cluster on HV02.",
        "risk",
    ),
    "folder for VMs": ManualChange(
        "New-Item -ItemType Directory -Force -Path 'D:\\VMs'\n"
        "Set-VMHost -VirtualMachinePath 'D:\\VMs'",
        "“Default VM folder” is set to D:\\VMs on HV02.",
        "risk",
    ),
    "lost memory": ManualChange(
        "$Here.Hardware.Win32_PhysicalMemory = $Here.Hardware.Win32_PhysicalMemory[1..7]",
        "HV02 has 448 GiB of memory.",
        "risk",
        back="$Here.Hardware.Win32_PhysicalMemory += $Here.Hardware.Win32_PhysicalMemory[0]",
    ),
    "no link": ManualChange(
        "$Here.Nics[0].Status = 'Disconnected'",
        "SET-1 on HV02 is disconnected.",
        "risk",
        back="$Here.Nics[0].Status = 'Up'",
    ),
    "lost card": ManualChange(
        "$Here.Hardware.Lost = $Here.Nics[3]; $Here.Nics = @($Here.Nics -ne $Here.Nics[3])",
        "iSCSI-B on HV02 is missing.",
        "risk",
        back="$Here.Nics = @($Here.Nics[0..2]) + $Here.Hardware.Lost + $Here.Nics[3..9]",
    ),
    "replaced server": ManualChange(
        "$Here.Hardware.Win32_BIOS[0].SerialNumber = 'NEW'",
        "HV02 is a different server than planned (serial number NEW).",
        "advice",
        back="$Here.Hardware.Win32_BIOS[0].SerialNumber = $Here.Serial",
    ),
    "one node updated": ManualChange(
        f"$Here.Registry['{REVISION}'] += 1000",
        "HV01 and HV02 have different update levels: 26100.35025 and 26100.36025.",
        "risk",
        back=f"$Here.Registry['{REVISION}'] -= 1000",
    ),
    "larger LUN": ManualChange(
        "$World.Luns[0].Size += 1TB; $Resize = $World.Cluster.Resources | "
        "Where-Object { $_.Disk -eq $World.Luns[0] }; "
        "$Resize.SharedVolumeInfo[0].Partition.Size += 1TB",
        "CSV01 is 11,264 GiB in size.",
        "advice",
        back="$World.Luns[0].Size -= 1TB; $Resize.SharedVolumeInfo[0].Partition.Size -= 1TB",
    ),
}


def is_command(text):
    """Return whether the PowerShell text is an administrator's command, not a simulated failure."""
    return not text.startswith(("$Here", "$World"))


COMMANDS = "\n".join(
    text for change in CHANGES.values() for text in (change.does, change.back) if is_command(text)
)
