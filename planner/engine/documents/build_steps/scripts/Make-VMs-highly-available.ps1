<#
.SYNOPSIS
Makes the planned VMs highly available and sets their possible owners.
.DESCRIPTION
Run this script on the node where you created the VMs. -Undo removes the clustered roles but keeps the VMs.
#>
[CmdletBinding(SupportsShouldProcess = $true)]
param([switch] $Undo)
$folder = Split-Path -Path $MyInvocation.MyCommand.Path
. (Join-Path -Path $folder -ChildPath 'Common.ps1')

$there = @(Get-ClusterGroup | ForEach-Object { $_.Name })
foreach ($vm in @($plan.VirtualMachines | Where-Object { $_.HighlyAvailable })) {
    foreach ($own in $vm.Names) {
        if ($Undo) {
            if ($there -contains $own -and $PSCmdlet.ShouldProcess($own, 'remove the role')) { Remove-ClusterGroup -Name $own -RemoveResources -Force }
            continue
        }
        if ($there -contains $own -or -not $PSCmdlet.ShouldProcess($own, 'make highly available')) { continue }
        Add-ClusterVirtualMachineRole -VirtualMachine $own -Name $own | Out-Null
        if ($vm.Owners) { Get-ClusterGroup -Name $own | Get-ClusterResource | Set-ClusterOwnerNode -Owners $vm.Owners }
    }
}
Get-ClusterGroup
