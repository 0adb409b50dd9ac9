<#
.SYNOPSIS
Configures the default Hyper-V folders and live migration settings on this host.
.DESCRIPTION
Run this script on every node. -Undo restores the Windows defaults.
#>
[CmdletBinding(SupportsShouldProcess = $true)]
param([switch] $Undo)
$folder = Split-Path -Path $MyInvocation.MyCommand.Path
. (Join-Path -Path $folder -ChildPath 'Common.ps1')

$wanted = $plan.HyperV
if ($Undo) {
    $wanted = @{ MachineFolder = "$env:ProgramData\Microsoft\Windows\Hyper-V"; DiskFolder = "$env:PUBLIC\Documents\Hyper-V\Virtual Hard Disks"; Simultaneous = 2; Authentication = 'CredSSP'; Performance = 'Compression' }
}
Assert-Value $wanted 'Hyper-V'
$with = if ($wanted.Authentication) { " with $($wanted.Authentication)" }
$migrations = if ($wanted.Simultaneous) { " and allow $($wanted.Simultaneous) simultaneous live migrations$with" }
if ($PSCmdlet.ShouldProcess($env:COMPUTERNAME, "store VMs in $($wanted.MachineFolder)$migrations")) {
    foreach ($path in $wanted.MachineFolder, $wanted.DiskFolder) { New-Item -ItemType Directory -Force -Path $path | Out-Null }
    $settings = @{ VirtualMachinePath = $wanted.MachineFolder; VirtualHardDiskPath = $wanted.DiskFolder }
    if ($wanted.Simultaneous) { $settings.MaximumVirtualMachineMigrations = $wanted.Simultaneous }
    if ($wanted.Authentication) { $settings.VirtualMachineMigrationAuthenticationType = $wanted.Authentication }
#since 2012r2
    if ($wanted.Performance) { $settings.VirtualMachineMigrationPerformanceOption = $wanted.Performance }
#end
    Set-VMHost @settings
#since 2025
    if ($plan.Cluster.Workgroup) { Enable-VMMigration }
#end
}
#since 2012r2
if ($wanted.SmbBytesPerSecond -and $PSCmdlet.ShouldProcess('live migration over SMB', "limit to $($wanted.SmbBytesPerSecond) bytes per second")) {
    Set-SmbBandwidthLimit -Category LiveMigration -BytesPerSecond $wanted.SmbBytesPerSecond
}
if ($Undo -and (Get-Command -Name 'Remove-SmbBandwidthLimit' -ErrorAction SilentlyContinue)) { Get-SmbBandwidthLimit -Category LiveMigration -ErrorAction SilentlyContinue | Remove-SmbBandwidthLimit }
#end
#since 2022
# From the update of September 2022 on, this property of the cluster overrides the setting of its hosts.
if ($wanted.Parallel -and $PSCmdlet.ShouldProcess((Get-Cluster).Name, "allow $($wanted.Parallel) simultaneous live migrations")) { (Get-Cluster).MaximumParallelMigrations = $wanted.Parallel }
#end
# The range of MAC addresses has to differ from that of every other host.
Get-VMHost | Format-List -Property 'VirtualMachinePath', 'VirtualHardDiskPath', 'MaximumVirtualMachineMigrations', 'MacAddressMinimum', 'MacAddressMaximum'
