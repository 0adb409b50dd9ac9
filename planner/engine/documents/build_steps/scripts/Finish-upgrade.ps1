<#
.SYNOPSIS
Raises the cluster functional level. Afterward, nodes that run the earlier Windows Server version cannot join the cluster.
.DESCRIPTION
Run this script once, on any node, after all nodes are running the new Windows Server version. This change cannot be undone.
#>
[CmdletBinding(SupportsShouldProcess = $true, ConfirmImpact = 'High')]
param()
$folder = Split-Path -Path $MyInvocation.MyCommand.Path
. (Join-Path -Path $folder -ChildPath 'Common.ps1')

Get-ClusterNode | Format-Table -Property 'Name', 'State', 'MajorVersion', 'BuildNumber' | Out-Host
if ($PSCmdlet.ShouldProcess((Get-Cluster).Name, 'raise the functional level')) {
    Update-ClusterFunctionalLevel -Force
    if ($plan.Cluster.Pooled) { Get-StoragePool -IsPrimordial $false | Update-StoragePool -Confirm:$false }
}
"Functional level: $((Get-Cluster).ClusterFunctionalLevel)"
