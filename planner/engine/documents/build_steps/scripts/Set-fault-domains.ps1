<#
.SYNOPSIS
Assigns each node to its site, rack or chassis fault domain, and sets the preferred site of a stretched cluster.
.DESCRIPTION
Run this script once, on any node, before you enable Storage Spaces Direct. -Undo removes the fault domains.
#>
[CmdletBinding(SupportsShouldProcess = $true)]
param([switch] $Undo)
$folder = Split-Path -Path $MyInvocation.MyCommand.Path
. (Join-Path -Path $folder -ChildPath 'Common.ps1')

$there = @(Get-ClusterFaultDomain | ForEach-Object { $_.Name })
foreach ($domain in $plan.FaultDomains) {
    if ($Undo) {
        if ($there -notcontains $domain.Name -or -not $PSCmdlet.ShouldProcess($domain.Name, "remove the $($domain.Type)")) { continue }
        if ($domain.Preferred) { (Get-Cluster).PreferredSite = '' }
        foreach ($node in $domain.Nodes) { Set-ClusterFaultDomain -Name $node -FaultDomain '' }
        Remove-ClusterFaultDomain -Name $domain.Name
        continue
    }
    Assert-Value $domain 'the site, rack or chassis'
    if (-not $PSCmdlet.ShouldProcess($domain.Name, "assign $($domain.Nodes -join ', ') to this $($domain.Type)")) { continue }
    if ($there -notcontains $domain.Name) { New-ClusterFaultDomain -Name $domain.Name -FaultDomainType $domain.Type | Out-Null }
    foreach ($node in $domain.Nodes) { Set-ClusterFaultDomain -Name $node -FaultDomain $domain.Name }
    if ($domain.Preferred) { (Get-Cluster).PreferredSite = $domain.Name }
}
Get-ClusterFaultDomain
