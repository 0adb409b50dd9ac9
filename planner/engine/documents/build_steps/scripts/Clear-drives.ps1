<#
.SYNOPSIS
Erases local drives that Storage Spaces Direct cannot pool yet.
.DESCRIPTION
Run this script on every node. It prompts you before erasing each drive. Answer Yes only for drives that are intended for the pool. Erasing a drive cannot be undone.
#>
[CmdletBinding(SupportsShouldProcess = $true, ConfirmImpact = 'High')]
param()
$folder = Split-Path -Path $MyInvocation.MyCommand.Path
. (Join-Path -Path $folder -ChildPath 'Common.ps1')

$pools = @(Get-StoragePool | Where-Object { -not $_.IsPrimordial })
if ($pools | Where-Object { $_.IsClustered }) { 'The drives are already in the cluster storage pool.'; return }
# Drives of an earlier pool stay hidden until that is gone.
foreach ($pool in $pools) {
    $drives = @($pool | Get-PhysicalDisk)
    $volumes = @($pool | Get-VirtualDisk | ForEach-Object { $_.FriendlyName })
    $words = "pool $($pool.FriendlyName) with $($drives.Count) drives: $(($drives | ForEach-Object { $_.SerialNumber }) -join ', ')$(if ($volumes) { "; volumes: $($volumes -join ', ')" })"
    if (-not $PSCmdlet.ShouldProcess($words, 'delete all data')) { continue }
    "Deleting all data on $words"
    $pool | Set-StoragePool -IsReadOnly $false
    $pool | Get-VirtualDisk | Remove-VirtualDisk -Confirm:$false
    $pool | Remove-StoragePool -Confirm:$false
    $drives | Reset-PhysicalDisk
}
$old = @(Get-Disk | Where-Object { -not $_.IsBoot -and -not $_.IsSystem -and $_.PartitionStyle -ne 'RAW' -and 'SATA', 'SAS', 'NVMe', 'SCM' -contains $_.BusType })
# Whoever answers Yes to All has to see the whole list first.
$names = @($old | ForEach-Object { Get-DiskName $_ })
if ($old) { Write-Warning "$($old.Count) disks are not empty:`n$($names -join "`n")" }
foreach ($disk in $old) {
    $words = Get-DiskName $disk
    if (-not $PSCmdlet.ShouldProcess($words, 'delete all data')) { continue }
    "Deleting all data on $words"
    Set-Disk -Number $disk.Number -IsOffline $false
    Set-Disk -Number $disk.Number -IsReadOnly $false
    Clear-Disk -Number $disk.Number -RemoveData -RemoveOEM -Confirm:$false
}
Update-StorageProviderCache -DiscoveryLevel Full
$drives = @(Get-PhysicalDisk)
$drives | Format-Table -Property 'FriendlyName', 'SerialNumber', 'MediaType', 'Size', 'CanPool' | Out-Host
if ($WhatIfPreference) { return }
$ready = @($drives | Where-Object { $_.CanPool }).Count
$planned = (Get-OwnNode).PoolDrives
if ($planned -and $ready -ne $planned) { throw "$ready drives can be pooled, but the plan specifies $planned." }
"$ready drives can be pooled."
