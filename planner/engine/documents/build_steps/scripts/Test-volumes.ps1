<#
.SYNOPSIS
Moves every Cluster Shared Volume to each node in turn, tests write access and then moves the volume back.
.DESCRIPTION
Run this script once, on any node, while no VMs are running.
#>
[CmdletBinding(SupportsShouldProcess = $true)]
param()
$folder = Split-Path -Path $MyInvocation.MyCommand.Path
. (Join-Path -Path $folder -ChildPath 'Common.ps1')

$nodes = @(Get-ClusterNode | ForEach-Object { $_.Name })
foreach ($volume in Get-ClusterSharedVolume) {
    $owner = "$($volume.OwnerNode)"
    $file = Join-Path -Path $volume.SharedVolumeInfo[0].FriendlyVolumeName -ChildPath 'test.txt'
    if (-not $PSCmdlet.ShouldProcess($volume.Name, "move to $($nodes -join ', ') and back to $owner")) { continue }
    foreach ($node in @($nodes | Where-Object { $_ -ne $owner }) + $owner) {
        Move-ClusterSharedVolume -Name $volume.Name -Node $node | Out-Null
        Set-Content -Path $file -Value $node
        Remove-Item -Path $file
    }
    "$($volume.Name) works on all $($nodes.Count) nodes."
}
#since 2012r2
Get-ClusterSharedVolumeState | Format-Table -Property 'Name', 'Node', 'StateInfo'
#end
