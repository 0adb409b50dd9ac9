<#
.SYNOPSIS
Adds the shared disks to the cluster and names each disk after its volume.
.DESCRIPTION
Run this script once, on any node. -Undo removes the disks that are not Cluster Shared Volumes from the cluster without deleting their data.
#>
[CmdletBinding(SupportsShouldProcess = $true)]
param([switch] $Undo)
$folder = Split-Path -Path $MyInvocation.MyCommand.Path
. (Join-Path -Path $folder -ChildPath 'Common.ps1')

$names = @($plan.Disks | Where-Object { -not $_.PassThrough } | ForEach-Object { $_.Name })
if ($Undo) {
    foreach ($disk in @(Get-ClusterResource | Where-Object { "$($_.ResourceType)" -eq 'Physical Disk' -and $names -contains $_.Name })) {
        if ($PSCmdlet.ShouldProcess($disk.Name, 'remove from the cluster')) { Remove-ClusterResource -Name $disk.Name -Force }
    }
    return
}
if ($PSCmdlet.ShouldProcess('available disks', 'add to the cluster')) { Get-ClusterAvailableDisk | Add-ClusterDisk | Out-Null }
Get-WmiObject -Namespace 'root\MSCluster' -Class MSCluster_Resource -Filter "Type='Physical Disk'" | ForEach-Object {
    $disk = $_.Name
    $label = $_.GetRelated('MSCluster_Disk') | ForEach-Object { $_.GetRelated('MSCluster_DiskPartition') } | ForEach-Object { $_.VolumeLabel } | Where-Object { $names -contains $_ } | Select-Object -First 1
    if ($label -and $label -ne $disk -and $PSCmdlet.ShouldProcess($disk, "rename to $label")) { (Get-ClusterResource -Name $disk).Name = $label }
}
$there = @(Get-ClusterResource | ForEach-Object { $_.Name }) + @(Get-ClusterSharedVolume | ForEach-Object { $_.Name })
$missing = @($names | Where-Object { $there -notcontains $_ })
if ($missing) { Write-Warning "These disks are not in the cluster: $($missing -join ', ')" } else { "All $($names.Count) disks are in the cluster." }
