<#
.SYNOPSIS
Sets up Cluster-Aware Updating.
.DESCRIPTION
Run this script once, on any node. Then set the schedule with Set-CauClusterRole and disable automatic updates on the nodes. -Undo removes the Cluster-Aware Updating role.
#>
[CmdletBinding(SupportsShouldProcess = $true)]
param([switch] $Undo)
$folder = Split-Path -Path $MyInvocation.MyCommand.Path
. (Join-Path -Path $folder -ChildPath 'Common.ps1')

$name = (Get-Cluster).Name
$there = Get-CauClusterRole -ClusterName $name -ErrorAction SilentlyContinue
if ($Undo) {
    if ($there -and $PSCmdlet.ShouldProcess($name, 'remove Cluster-Aware Updating')) { Remove-CauClusterRole -ClusterName $name -Force }
    return
}
if (-not $there -and $PSCmdlet.ShouldProcess($name, 'add Cluster-Aware Updating')) { Add-CauClusterRole -ClusterName $name -EnableFirewallRules -Force | Out-Null }
if ($there -and $PSCmdlet.ShouldProcess($name, 'enable Cluster-Aware Updating')) { Enable-CauClusterRole -ClusterName $name -Force | Out-Null }
Test-CauSetup -ClusterName $name
