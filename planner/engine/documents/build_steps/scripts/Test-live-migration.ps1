<#
.SYNOPSIS
Live migrates a VM to every node and back, and reports how long each migration takes.
.DESCRIPTION
Run this script on any node while a client computer pings the VM. Use -Name to specify the VM, which does not have to be in the plan.
#>
[CmdletBinding(SupportsShouldProcess = $true)]
param([string] $Name)
$folder = Split-Path -Path $MyInvocation.MyCommand.Path
. (Join-Path -Path $folder -ChildPath 'Common.ps1')

if (-not $Name) {
    $planned = @($plan.VirtualMachines | ForEach-Object { $_.Names }) + $plan.TestVM
    $Name = Get-ClusterGroup | Where-Object { $planned -contains $_.Name } | Sort-Object -Property @{ Expression = { "$($_.State)" -ne 'Online' } }, 'Name' | Select-Object -First 1 | ForEach-Object { $_.Name }
}
if (-not $Name) { throw 'None of the planned VMs are in the cluster yet. Use -Name to specify another VM.' }
$vm = $plan.VirtualMachines | Where-Object { $_.Names -contains $Name }
$role = Get-ClusterGroup -Name $Name
$owner = "$($role.OwnerNode)"
# Windows refuses to live migrate a VM that is off.
if ("$($role.State)" -ne 'Online' -and $PSCmdlet.ShouldProcess($Name, 'start')) { Start-ClusterGroup -Name $Name | Out-Null }
$nodes = @($plan.Nodes | ForEach-Object { $_.Name })
if ($vm.Owners) { $nodes = $vm.Owners }
foreach ($node in @($nodes | Where-Object { $_ -ne $owner }) + $owner) {
    if (-not $PSCmdlet.ShouldProcess($Name, "live migrate to $node")) { continue }
    $start = Get-Date
#since 2012
    Move-ClusterVirtualMachineRole -Name $Name -Node $node -MigrationType $plan.HyperV.MigrationType | Out-Null
#end
#before 2012
    Move-ClusterVirtualMachineRole -Name $Name -Node $node | Out-Null
#end
    "$Name was live migrated to $node in $([math]::Round(((Get-Date) - $start).TotalSeconds)) seconds."
}
