<#
.SYNOPSIS
Ejects the installation media from all VMs so that they can be live migrated.
.DESCRIPTION
Run this script once, on any node, after you install the guest operating systems.
#>
[CmdletBinding(SupportsShouldProcess = $true)]
param()
$folder = Split-Path -Path $MyInvocation.MyCommand.Path
. (Join-Path -Path $folder -ChildPath 'Common.ps1')
Assert-DomainAccount

foreach ($drive in @(Get-ClusterNode | ForEach-Object { Get-VM -ComputerName $_.Name } | Get-VMDvdDrive | Where-Object { $_.Path })) {
    if ($PSCmdlet.ShouldProcess($drive.VMName, "eject $($drive.Path)")) { $drive | Set-VMDvdDrive -Path $null }
}
