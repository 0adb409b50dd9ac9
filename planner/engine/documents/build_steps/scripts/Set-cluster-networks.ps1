<#
.SYNOPSIS
Configures the cluster network names and roles, the live migration networks and the heartbeat settings.
.DESCRIPTION
Run this script on any one node. You can rerun it at any time. The network roles are 0 (not used by the cluster), 1 (cluster only) and 3 (cluster and client).
#>
[CmdletBinding(SupportsShouldProcess = $true)]
param()
$folder = Split-Path -Path $MyInvocation.MyCommand.Path
. (Join-Path -Path $folder -ChildPath 'Common.ps1')

foreach ($network in @($plan.Networks | Where-Object { $_.Contains('Role') })) {
    Assert-Value $network.Start "the subnet of $($network.Name)"
    Assert-Value $network.Role "the cluster network role of $($network.Name)"
    $there = Get-ClusterNetwork | Where-Object { $_.Address -eq $network.Start -or $_.IPv6Addresses -contains $network.Start }
    if (-not $there) { Write-Warning "No cluster network was found for subnet $($network.Start)."; continue }
    if (-not $PSCmdlet.ShouldProcess($there.Name, "set the name to $($network.Name) and the role to $($network.Role)")) { continue }
    if ($there.Name -ne $network.Name) { $there.Name = $network.Name }
    if ($there.Role -ne $network.Role) { $there.Role = $network.Role }
}
#since 2012
if ($plan.LiveMigrationNetworks -and $PSCmdlet.ShouldProcess('live migration', "restrict to $($plan.LiveMigrationNetworks -join ', ')")) {
    $others = @(Get-ClusterNetwork | Where-Object { $plan.LiveMigrationNetworks -notcontains $_.Name } | ForEach-Object { $_.Id })
    if ($others.Count -eq @(Get-ClusterNetwork).Count) { throw "None of the planned live migration networks were found in the cluster: $($plan.LiveMigrationNetworks -join ', ')" }
    Get-ClusterResourceType -Name 'Virtual Machine' | Set-ClusterParameter -Name 'MigrationExcludeNetworks' -Value ($others -join ';')
}
#end
$cluster = Get-Cluster
foreach ($name in @($plan.Heartbeat.Keys)) {
    if ($cluster.$name -ne $plan.Heartbeat[$name] -and $PSCmdlet.ShouldProcess($name, "change from $($cluster.$name) to $($plan.Heartbeat[$name])")) { $cluster.$name = $plan.Heartbeat[$name] }
}
Get-ClusterNetwork | Format-Table -Property 'Name', 'Address', 'Role', 'State' | Out-Host
foreach ($network in Get-ClusterNetwork) {
    $count = @(Get-ClusterNetworkInterface | Where-Object { "$($_.Network)" -eq $network.Name } | ForEach-Object { "$($_.Node)" } | Sort-Object -Unique).Count
    # A network on a direct cable reaches only some of the nodes.
    $wanted = @($plan.Nodes | Where-Object { $_.Addresses | Where-Object { $_.Network -eq $network.Name } }).Count
    if ($wanted) { "$($network.Name): $count of $wanted nodes connected" }
    else { "$($network.Name): not in the plan" }
}
