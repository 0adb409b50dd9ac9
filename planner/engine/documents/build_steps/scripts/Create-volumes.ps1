<#
.SYNOPSIS
Creates the Cluster Shared Volumes with the folder names that the VMs use.
.DESCRIPTION
Run this script once, on any node. -Undo converts volumes on a storage array back to cluster disks. Volumes in a storage pool are not changed.
#>
[CmdletBinding(SupportsShouldProcess = $true)]
param([switch] $Undo)
$folder = Split-Path -Path $MyInvocation.MyCommand.Path
. (Join-Path -Path $folder -ChildPath 'Common.ps1')

function Find-Volume($Planned) {
    # New-Volume names the resource "Cluster Virtual Disk (NAME)" in the language of Windows, so only the part in parentheses is certain.
    $pattern = '[(\uFF08]' + [regex]::Escape("$($Planned.Name)") + '[)\uFF09]$'
    Get-ClusterSharedVolume | Where-Object { $_.Name -eq $Planned.Name -or ($Planned.Pooled -and $_.Name -match $pattern) } | Select-Object -First 1
}

if ($Undo) {
    foreach ($volume in @($plan.Volumes | Where-Object { -not $_.Pooled -and (Find-Volume $_) })) {
        if ($PSCmdlet.ShouldProcess($volume.Name, 'convert back to a cluster disk')) { Remove-ClusterSharedVolume -Name $volume.Resource | Out-Null }
    }
    return
}
#before 2012
$cluster = Get-Cluster
if ("$($cluster.EnableSharedVolumes)" -notlike 'Enabled*' -and $PSCmdlet.ShouldProcess($cluster.Name, 'enable Cluster Shared Volumes for VMs only')) { $cluster.EnableSharedVolumes = 'Enabled/NoticeRead' }
#end
#since 2016
foreach ($tier in $plan.StorageTiers) {
    if (Get-StorageTier -FriendlyName $tier.FriendlyName -ErrorAction SilentlyContinue) { continue }
    $template = @{ StoragePoolFriendlyName = 'S2D*'; FriendlyName = $tier.FriendlyName; MediaType = $tier.MediaType }
    if ($tier.Parity) {
        $template.ResiliencySettingName = 'Parity'
        $template.NumberOfDataCopies = 2
        $template.PhysicalDiskRedundancy = 1
        $template.NumberOfGroups = 1
        $template.FaultDomainAwareness = 'StorageScaleUnit'
        $template.ColumnIsolation = 'PhysicalDisk'
    }
    else {
        $template.ResiliencySettingName = 'Mirror'
        $template.NumberOfDataCopies = 4
    }
    if ($PSCmdlet.ShouldProcess($tier.FriendlyName, 'create the storage tier')) { New-StorageTier @template | Out-Null }
}
#end
foreach ($volume in $plan.Volumes) {
    if (Find-Volume $volume) { continue }
    Assert-Value $volume 'the volume'
    if (-not $PSCmdlet.ShouldProcess($volume.Name, 'create the Cluster Shared Volume')) { continue }
#since 2016
    if ($volume.Pooled) {
        $new = @{ StoragePoolFriendlyName = 'S2D*'; FriendlyName = $volume.Name; FileSystem = $volume.FileSystem }
        if ($volume.Tiers) {
            $new.StorageTierFriendlyNames = $volume.Tiers
            $new.StorageTierSizes = @($volume.TierSizesGB | ForEach-Object { $_ * 1GB })
        }
        else {
            $new.Size = $volume.SizeGB * 1GB
            $new.ResiliencySettingName = $volume.Resiliency
            $new.PhysicalDiskRedundancy = $volume.Redundancy
        }
        New-Volume @new | Out-Null
        continue
    }
#end
    Add-ClusterSharedVolume -Name $volume.Resource | Out-Null
}
foreach ($volume in @($plan.Volumes | Where-Object { $_.Folder })) {
    $shared = Find-Volume $volume
    if (-not $shared) {
        if (-not $WhatIfPreference) { Write-Warning "$($volume.Name) is not a Cluster Shared Volume yet, so its folder was not checked. Run the script again." }
        continue
    }
    $path = $shared.SharedVolumeInfo[0].FriendlyVolumeName
    if ((Split-Path -Path $path -Leaf) -eq $volume.Folder -or -not $PSCmdlet.ShouldProcess($path, "rename to $($volume.Folder)")) { continue }
    try { Rename-Item -Path $path -NewName $volume.Folder }
    catch {
        # Windows may allow this only on the node that owns the volume.
        $owner = "$($shared.OwnerNode)"
        if ($owner -eq $env:COMPUTERNAME) { throw }
#since 2012
        Invoke-Command -ComputerName $owner -ArgumentList $path, $volume.Folder -ScriptBlock { param($from, $to) Rename-Item -Path $from -NewName $to -ErrorAction Stop }
#end
#before 2012
        # PowerShell remoting is disabled by default in this version.
        Move-ClusterSharedVolume -Name $shared.Name -Node $env:COMPUTERNAME | Out-Null
        Rename-Item -Path $path -NewName $volume.Folder
#end
    }
}
if ($plan.Cluster.CacheMB -and $PSCmdlet.ShouldProcess('CSV read cache', "set to $($plan.Cluster.CacheMB) MB on every node")) {
#since 2012r2
    (Get-Cluster).BlockCacheSize = $plan.Cluster.CacheMB
#end
#since 2012
#before 2012r2
    (Get-Cluster).SharedVolumeBlockCacheSizeInMB = $plan.Cluster.CacheMB
    Get-ClusterSharedVolume | Set-ClusterParameter -Name 'CsvEnableBlockCache' -Value 1
#end
#end
}
Get-ClusterSharedVolume | Format-Table -Property 'Name', 'State', 'OwnerNode'
