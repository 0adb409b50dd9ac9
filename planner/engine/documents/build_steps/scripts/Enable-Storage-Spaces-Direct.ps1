<#
.SYNOPSIS
Enables Storage Spaces Direct and adds all empty drives to a single pool.
.DESCRIPTION
Run this script once, on any node. -Undo disables Storage Spaces Direct, which requires the pool to be empty.
#>
[CmdletBinding(SupportsShouldProcess = $true)]
param([switch] $Undo)
$folder = Split-Path -Path $MyInvocation.MyCommand.Path
. (Join-Path -Path $folder -ChildPath 'Common.ps1')

$name = (Get-Cluster).Name
if ($Undo) {
    if ($PSCmdlet.ShouldProcess($name, 'disable Storage Spaces Direct')) { Disable-ClusterStorageSpacesDirect -Confirm:$false }
    return
}
$cache = @{}
if ($plan.Cluster.ContainsKey('CacheModels')) {
    Assert-Value $plan.Cluster.CacheModels 'the cache drive model'
    $cache['CacheDeviceModel'] = $plan.Cluster.CacheModels
}
$pools = @(Get-StoragePool | Where-Object { $_.IsClustered })
if (-not $pools -and $PSCmdlet.ShouldProcess($name, 'enable Storage Spaces Direct')) { Enable-ClusterStorageSpacesDirect @cache -Confirm:$false }
Get-StoragePool | Where-Object { $_.IsClustered } | Format-Table -Property 'FriendlyName', 'HealthStatus', 'Size'
