<#
.SYNOPSIS
Configures anti-affinity and the startup order for VMs.
.DESCRIPTION
Run this script on any node. It skips VMs that are not in the cluster yet, so run it again whenever you add VMs. -Undo removes the anti-affinity and startup order settings.
#>
[CmdletBinding(SupportsShouldProcess = $true)]
param([switch] $Undo)
$folder = Split-Path -Path $MyInvocation.MyCommand.Path
. (Join-Path -Path $folder -ChildPath 'Common.ps1')

$roles = @(Get-ClusterGroup | ForEach-Object { $_.Name })
$missing = @(@($plan.KeepApart) + @($plan.StartOrder) | ForEach-Object { $_.Members } | Where-Object { $_ -and $roles -notcontains $_ } | Sort-Object -Unique)
if ($missing -and -not $Undo) { Write-Warning "Run this script again after you add these VMs to the cluster: $($missing -join ', ')" }
foreach ($group in $plan.KeepApart) {
    $members = @($group.Members | Where-Object { $roles -contains $_ })
    if (-not $members -or -not $PSCmdlet.ShouldProcess($members -join ', ', 'keep on different nodes')) { continue }
    $classes = New-Object -TypeName Collections.Specialized.StringCollection
    if (-not $Undo) { $classes.Add($group.Name) | Out-Null }
    foreach ($vm in $members) { (Get-ClusterGroup -Name $vm).AntiAffinityClassNames = $classes }
}
#since 2012
if ($plan.Cluster.EnforcedAntiAffinity -and $PSCmdlet.ShouldProcess('anti-affinity', 'enforce')) { (Get-Cluster).ClusterEnforcedAntiAffinity = [int] (-not $Undo) }
#end
#since 2016
$there = @(Get-ClusterGroupSet | ForEach-Object { $_.Name })
$present = @($plan.StartOrder | Where-Object { $_.Members | Where-Object { $roles -contains $_ } } | ForEach-Object { $_.Name })
if ($Undo) {
    foreach ($set in @($plan.StartOrder | Where-Object { $there -contains $_.Name })) {
        if ($PSCmdlet.ShouldProcess($set.Name, 'remove the group set')) { Remove-ClusterGroupSet -Name $set.Name }
    }
    return
}
foreach ($set in @($plan.StartOrder | Where-Object { $present -contains $_.Name })) {
    $old = @(Get-ClusterGroupSet | Where-Object { $_.Name -eq $set.Name } | ForEach-Object { $_.GroupNames })
    $new = @($set.Members | Where-Object { $roles -contains $_ -and $old -notcontains $_ })
    if (-not $new -or -not $PSCmdlet.ShouldProcess($set.Name, "add $($new -join ', ') to the group set")) { continue }
    if ($there -contains $set.Name) { foreach ($vm in $new) { Add-ClusterGroupToSet -Name $set.Name -Group $vm | Out-Null } }
    else { New-ClusterGroupSet -Name $set.Name -Group $new | Out-Null }
}
foreach ($set in @($plan.StartOrder | Where-Object { $present -contains $_.Name })) {
    $before = @(Get-ClusterGroupSet | Where-Object { $_.Name -eq $set.Name } | ForEach-Object { $_.ProviderNames })
    foreach ($provider in @($set.After | Where-Object { $present -contains $_ -and $before -notcontains $_ })) {
        if ($PSCmdlet.ShouldProcess($set.Name, "start after $provider")) { Add-ClusterGroupSetDependency -Name $set.Name -Provider $provider }
    }
}
Get-ClusterGroupSet | Format-Table -Property 'Name', 'ProviderNames'
#end
