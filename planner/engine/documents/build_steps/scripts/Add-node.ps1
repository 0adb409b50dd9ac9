<#
.SYNOPSIS
Adds this node to the cluster.
.DESCRIPTION
Run this script on the node after you install the new Windows Server version. First, restore any virtual TPM certificates, and check that its virtual switch names match those on the other nodes. -Undo removes the node from the cluster.
#>
[CmdletBinding(SupportsShouldProcess = $true)]
param([string] $Cluster, [switch] $Undo)
$folder = Split-Path -Path $MyInvocation.MyCommand.Path
. (Join-Path -Path $folder -ChildPath 'Common.ps1')
Assert-DomainAccount

$node = (Get-OwnNode).Name
if (-not $Cluster) { $Cluster = $plan.Cluster.Name }
Assert-Value $Cluster 'the cluster name'
$there = @(Get-ClusterNode -Cluster $Cluster | ForEach-Object { $_.Name }) -contains $node
if ($Undo) {
    if ($there -and $PSCmdlet.ShouldProcess($node, "remove from $Cluster")) {
#since 2016
#before 2022
        if ($plan.Cluster.StorageMaintenance) { Get-ScaleUnit $node | Enable-StorageMaintenanceMode }
#end
#end
        Remove-ClusterNode -Name $node -Cluster $Cluster -Force
    }
}
else {
    $isWithoutPool = -not $plan.Cluster.Pooled
    if (-not $there -and $PSCmdlet.ShouldProcess($node, "add to $Cluster")) { Add-ClusterNode -Name $node -Cluster $Cluster -NoStorage:$isWithoutPool }
#since 2016
#before 2022
    if ($plan.Cluster.StorageMaintenance -and $PSCmdlet.ShouldProcess($node, 'end storage maintenance mode')) { Get-ScaleUnit $node | Disable-StorageMaintenanceMode }
#end
#end
}
Get-ClusterNode -Cluster $Cluster
