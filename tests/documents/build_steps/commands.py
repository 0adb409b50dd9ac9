"""The PowerShell cmdlets and parameters that the build scripts use, by Windows Server version."""

import json
from pathlib import Path

DATA = Path(__file__).parent.parent.parent / "data"
USED = json.loads((DATA / "cmdlets-used.json").read_bytes())["versions"]
# Built-in PowerShell cmdlets and the parameters that the scripts use. Microsoft's module reference
# does not cover them. All have existed since PowerShell 2.0 unless they are listed in SINCE_3.
OWN = {
    "Add-Computer": "Credential DomainName OUPath",
    "Add-Type": "MemberDefinition Name PassThru",
    "ConvertFrom-Csv": "Delimiter",
    "Export-PfxCertificate": "Cert FilePath Password",
    "ForEach-Object": "",
    "Format-List": "Property",
    "Format-Table": "Property",
    "Get-ChildItem": "Filter Path",
    "Get-Command": "Name",
    "Get-Content": "Path",
    "Get-Credential": "Message",
    "Get-Date": "",
    "Get-HotFix": "",
    "Get-Item": "Path",
    "Get-ItemProperty": "Path",
    "Get-UICulture": "",
    "Get-WmiObject": "Class Filter Namespace",
    "Group-Object": "Property",
    "Import-LocalizedData": "BaseDirectory BindingVariable FileName",
    "Import-Module": "Name",
    "Import-PfxCertificate": "CertStoreLocation Exportable FilePath Password",
    "Invoke-Command": "ArgumentList ComputerName ScriptBlock",
    "Join-Path": "ChildPath Path",
    "New-Item": "Force ItemType Path",
    "New-ItemProperty": "Force Name Path PropertyType Value",
    "New-Object": "ArgumentList TypeName",
    "Out-Host": "",
    "Out-Null": "",
    "Read-Host": "AsSecureString Prompt",
    "Remove-Computer": "Credential Force UnjoinDomainCredential",
    "Remove-Item": "Path",
    "Remove-ItemProperty": "Name Path",
    "Rename-Computer": "Force NewName",
    "Rename-Item": "NewName Path",
    "Restart-Computer": "",
    "Select-Object": "First Skip",
    "Set-Content": "Path Value",
    "Set-Item": "Force Path Value",
    "Set-ItemProperty": "Name Path Value",
    "Set-Service": "Name StartupType",
    "Sort-Object": "Property Unique",
    "Split-Path": "Leaf Path",
    "Start-Service": "Name",
    "Start-Sleep": "Seconds",
    "Stop-Service": "Name",
    "Test-ComputerSecureChannel": "",
    "Test-Connection": "ComputerName Count Quiet",
    "Test-Path": "Path",
    "Where-Object": "",
    "Write-Verbose": "",
    "Write-Warning": "",
}
# Cmdlets used only by Get-ClusterReport.ps1, which runs on PowerShell 4.0.
FOR_REPORTS = {
    "Confirm-SecureBootUEFI": "",
    "Get-CimInstance": "ClassName Namespace",
    "Get-WinSystemLocale": "",
    "Invoke-Command": "ArgumentList ComputerName Credential ScriptBlock SessionOption",
    "Measure-Object": "Property Sum",
    "New-PSSessionOption": "OpenTimeout",
    "Set-StrictMode": "Off",
    "Write-Progress": "Activity Completed PercentComplete Status",
}
SINCE_3 = {
    ("Rename-Computer", ""),
    ("Get-Credential", "Message"),
    ("Remove-Computer", "UnjoinDomainCredential"),
    ("Export-PfxCertificate", ""),
    ("Import-PfxCertificate", ""),
}
COMMON_PARAMETERS = {"Confirm", "ErrorAction", "ErrorVariable"}
# Cmdlets that Microsoft's reference lists for only some versions, each with the reason it is
# allowed.
ELSEWHERE = {
    # The ActiveDirectory module runs on the domain controller, whatever version the nodes have.
    "New-ADComputer": "Enabled Name Path",
    "Get-ADComputer": "Filter",
    "Remove-ADComputer": "Identity",
    # Missing from the reference of 2016 and 2019, though there since 2012.
    "Install-WindowsFeature": "IncludeManagementTools Name",
    "Uninstall-WindowsFeature": "Name Restart",
    "Get-WindowsFeature": "",
}
# Parameters that only Microsoft's conceptual documentation mentions. The scripts point this out.
UNLISTED = {
    ("Set-ClusterQuorum", "Credential"),
    ("Set-VMProcessor", "CompatibilityForMigrationMode"),
}
# Cmdlets in Windows Server 2008 R2. This list is from general knowledge, because no reference
# covers these modules.
IN_2008R2 = {
    "Add-ClusterDisk": "",
    "Add-ClusterSharedVolume": "Name",
    "Add-ClusterVirtualMachineRole": "Name VirtualMachine",
    "Add-WindowsFeature": "Name",
    "Get-ADComputer": "Filter",
    "Get-Cluster": "",
    "Get-ClusterAvailableDisk": "",
    "Get-ClusterGroup": "Name",
    "Get-ClusterNetwork": "",
    "Get-ClusterNetworkInterface": "",
    "Get-ClusterNode": "",
    "Get-ClusterQuorum": "",
    "Get-ClusterResource": "Name",
    "Get-ClusterSharedVolume": "",
    "Get-WindowsFeature": "",
    "Move-ClusterGroup": "Name Node",
    "Move-ClusterSharedVolume": "Name Node",
    "Move-ClusterVirtualMachineRole": "Name Node",
    "New-ADComputer": "Enabled Name Path",
    "New-Cluster": "IgnoreNetwork Name NoStorage Node StaticAddress",
    "Remove-ADComputer": "Identity",
    "Remove-Cluster": "CleanupAD Force",
    "Remove-ClusterGroup": "Force Name RemoveResources",
    "Remove-ClusterResource": "Force Name",
    "Remove-ClusterSharedVolume": "Name",
    "Remove-WindowsFeature": "Name Restart",
    "Resume-ClusterNode": "Name",
    "Set-ClusterOwnerNode": "Owners",
    "Start-ClusterGroup": "Name",
    "Set-ClusterQuorum": "DiskOnly NodeAndDiskMajority NodeAndFileShareMajority NodeMajority",
    "Suspend-ClusterNode": "Name",
    "Test-Cluster": "Include Node",
}


REFERENCE = json.loads((DATA / "cmdlets-printed.json").read_bytes())["versions"]
# The tables below add what no script uses. They are from general knowledge, because Microsoft's
# module reference lacks these modules and does not cover Windows Server 2008 R2.
IN_EVERY_VERSION = {
    "Get-ADComputer": "Identity",
    "Get-ChildItem": "Recurse",
    "Get-ClusterSharedVolume": "Name",
    "Restart-Service": "Name",
    "Set-ADAccountControl": "Identity TrustedToAuthForDelegation",
    "Set-ADComputer": "Add Identity",
    "Set-ADObject": "ProtectedFromAccidentalDeletion",
}
ONLY_2008R2 = {
    "Add-WindowsFeature": "Restart",
    "Add-ClusterNode": "Name",
    "Remove-ClusterNode": "Name",
}
SINCE_2012 = {
    "Add-Computer": "Restart",
    "Rename-Computer": "Restart",
    "Add-BitLockerKeyProtector": "ADAccountOrGroup ADAccountOrGroupProtector MountPoint",
    "Enable-BitLocker": "MountPoint RecoveryPasswordProtector UsedSpaceOnly",
    "Get-BitLockerVolume": "MountPoint",
    "Install-WindowsFeature": "IncludeAllSubFeature Restart",
}
# What the move of VMs to a new cluster prints, from the reference for Windows Server 2016.
MIGRATION = {
    "Add-ClusterVirtualMachineRole": "Cluster VMId",
    "Add-VMHardDiskDrive": "ControllerLocation ControllerNumber SupportPersistentReservations",
    "Add-VMScsiController": "",
    "Compare-VM": "DestinationHost DestinationStoragePath IncludeStorage VM",
    "Copy-Item": "Destination Force LiteralPath Path Recurse",
    "Enable-VMMigration": "",
    "Export-Clixml": "Depth InputObject LiteralPath",
    "Export-VM": "Path",
    "Get-ChildItem": "LiteralPath",
    "Get-CimInstance": "ClassName ComputerName",
    "Get-ClusterGroup": "Cluster VMId",
    "Get-Item": "LiteralPath",
    "Get-VHD": "Path",
    "Get-VMFirmware": "VM",
    "Get-VMNetworkAdapterVlan": "ManagementOS",
    "Get-VMSnapshot": "",
    "Import-Clixml": "LiteralPath",
    "Import-VM": "Path Register",
    "Move-VM": "CompatibilityReport",
    "Remove-ClusterGroup": "VMId",
    "Remove-Item": "LiteralPath Recurse",
    "Remove-VMDvdDrive": "",
    "Remove-VMHardDiskDrive": "",
    "Set-ADComputer": "Remove",
    "Set-Content": "LiteralPath",
    "Set-VM": "AutomaticStartAction NewVMName",
    "Start-VM": "",
    "Stop-VM": "",
    "Test-Path": "LiteralPath",
}


def of(table, cmdlet, parameter):
    known = table.get(cmdlet)
    return known is not None and parameter in {"", *known.split(), *COMMON_PARAMETERS}


def commands_of(version):
    """Map each known cmdlet of a Windows Server version to its space-separated parameters."""
    later = (OWN, FOR_REPORTS, ELSEWHERE, USED.get(version, {}))
    tables = (OWN, IN_2008R2) if version == "2008r2" else later
    found = {name: parameters for table in tables for name, parameters in table.items()}
    printed = (IN_EVERY_VERSION, SINCE_2012, MIGRATION, REFERENCE.get(version, {}))
    for table in () if version == "2008r2" else printed:
        for name, parameters in table.items():
            found[name] = " ".join(sorted({*found.get(name, "").split(), *parameters.split()}))
    for name, parameter in UNLISTED:
        if name in found:
            found[name] += f" {parameter}"
    return found
