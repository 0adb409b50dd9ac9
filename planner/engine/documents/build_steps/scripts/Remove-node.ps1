<#
.SYNOPSIS
Drains a node and removes it from the cluster.
.DESCRIPTION
Run this script on a different node, and use -Node to specify the node to remove. With Storage Spaces Direct, every volume must be Healthy. -Undo adds the node back to the cluster.
#>
[CmdletBinding(SupportsShouldProcess = $true)]
param([string] $Node, [switch] $Undo)
$folder = Split-Path -Path $MyInvocation.MyCommand.Path
. (Join-Path -Path $folder -ChildPath 'Common.ps1')
Assert-DomainAccount

if (-not $Node) { $Node = Read-Host -Prompt "Node to upgrade ($(($plan.Nodes | ForEach-Object { $_.Name }) -join ', '))" }
$there = @(Get-ClusterNode | ForEach-Object { $_.Name }) -contains $Node
if ($Undo) {
    if (-not $there -and $PSCmdlet.ShouldProcess($Node, 'add to the cluster')) { Add-ClusterNode -Name $Node }
#since 2016
#before 2022
    if ($plan.Cluster.StorageMaintenance -and $PSCmdlet.ShouldProcess($Node, 'end storage maintenance mode')) { Get-ScaleUnit $Node | Disable-StorageMaintenanceMode }
#end
#end
}
elseif ($there -and $PSCmdlet.ShouldProcess($Node, 'drain and remove from the cluster')) {
#since 2016
    # If the node is paused already, an interrupted run may have degraded the volumes itself.
    $isUp = Get-ClusterNode | Where-Object { $_.Name -eq $Node -and "$($_.State)" -eq 'Up' }
    if ($plan.Cluster.Pooled -and $isUp) {
        $degraded = @(Get-VirtualDisk | Where-Object { "$($_.HealthStatus)" -ne 'Healthy' } | ForEach-Object { $_.FriendlyName })
        if ($degraded) { throw "These volumes are not Healthy: $($degraded -join ', '). Removing $Node could take them offline. Wait until every node is Up and Get-StorageJob shows no repair jobs." }
    }
#end
    Suspend-ClusterNode -Name $Node -Drain -Wait | Out-Null
#since 2016
#before 2022
    if ($plan.Cluster.StorageMaintenance) { Get-ScaleUnit $Node | Enable-StorageMaintenanceMode }
#end
#end
    Remove-ClusterNode -Name $Node -Force
}
Get-ClusterNode
