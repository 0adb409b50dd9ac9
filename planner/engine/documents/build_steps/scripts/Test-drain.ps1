<#
.SYNOPSIS
Drains a node, then resumes it and moves its VMs back.
.DESCRIPTION
Run this script on a node other than the one you want to drain. -Node specifies the node to drain (default: the last node in the plan).
#>
[CmdletBinding(SupportsShouldProcess = $true)]
param([string] $Node)
$folder = Split-Path -Path $MyInvocation.MyCommand.Path
. (Join-Path -Path $folder -ChildPath 'Common.ps1')

if (-not $Node) { $Node = @($plan.Nodes | ForEach-Object { $_.Name })[-1] }
if (-not $PSCmdlet.ShouldProcess($Node, 'drain, then resume')) { return }
#since 2012
try { Suspend-ClusterNode -Name $Node -Drain -Wait | Out-Null }
catch {
    # Nobody should find the node paused later.
    Resume-ClusterNode -Name $Node -Failback Immediate -ErrorAction SilentlyContinue | Out-Null
    throw
}
$left = @(Get-ClusterGroup | Where-Object { "$($_.OwnerNode)" -eq $Node -and "$($_.State)" -eq 'Online' })
Resume-ClusterNode -Name $Node -Failback Immediate | Out-Null
#end
#before 2012
function Move-Role($Group, [string] $Target) {
    if (@($plan.VirtualMachines | ForEach-Object { $_.Names }) + $plan.TestVM -contains $Group.Name -and "$($Group.State)" -eq 'Online') { Move-ClusterVirtualMachineRole -Name $Group.Name -Node $Target | Out-Null }
    else { Move-ClusterGroup -Name $Group.Name -Node $Target | Out-Null }
}
$groups = @(Get-ClusterGroup | Where-Object { "$($_.OwnerNode)" -eq $Node })
$targets = @(Get-ClusterNode | Where-Object { $_.Name -ne $Node -and "$($_.State)" -eq 'Up' })
foreach ($group in $groups) {
    # A node without enough free memory refuses the VM, so try the next one.
    foreach ($target in $targets) {
        try { Move-Role $group $target.Name; break }
        catch { Write-Warning "$($group.Name) could not be moved to $($target.Name). $_" }
    }
}
Suspend-ClusterNode -Name $Node | Out-Null
$left = @(Get-ClusterGroup | Where-Object { "$($_.OwnerNode)" -eq $Node -and "$($_.State)" -eq 'Online' })
Resume-ClusterNode -Name $Node | Out-Null
foreach ($group in @($groups | ForEach-Object { Get-ClusterGroup -Name $_.Name } | Where-Object { "$($_.OwnerNode)" -ne $Node })) { Move-Role $group $Node }
#end
if ($left) { throw "These roles are still running on ${Node}: $(($left | ForEach-Object { $_.Name }) -join ', ')" }
#since 2016
if ($plan.Cluster.Pooled) {
    while (Get-StorageJob | Where-Object { "$($_.JobState)" -ne 'Completed' }) {
        'Waiting for storage jobs to finish. Do not drain another node until they are complete.'
        Start-Sleep -Seconds 30
    }
}
#end
"$Node was fully drained and is back in service."
