<#
.SYNOPSIS
Sets up Cluster-Aware Updating.
.DESCRIPTION
Run this script once, on any node. Specify the agreed schedule with -DaysOfWeek, -WeeksOfMonth and -StartDate, or enter it when prompted. Then disable automatic updates on the nodes. -Undo removes the Cluster-Aware Updating role.
#>
[CmdletBinding(SupportsShouldProcess = $true)]
param([string[]] $DaysOfWeek, [int[]] $WeeksOfMonth, [string] $StartDate, [switch] $Undo)
$folder = Split-Path -Path $MyInvocation.MyCommand.Path
. (Join-Path -Path $folder -ChildPath 'Common.ps1')
Assert-DomainAccount

$name = (Get-Cluster).Name
$there = Get-CauClusterRole -ClusterName $name -ErrorAction SilentlyContinue
if ($Undo) {
    if ($there -and $PSCmdlet.ShouldProcess($name, 'remove Cluster-Aware Updating')) { Remove-CauClusterRole -ClusterName $name -Force }
    return
}
if (-not $there -and -not $DaysOfWeek -and -not $WhatIfPreference) {
    $DaysOfWeek = @((Read-Host -Prompt 'Days of the week on which to update the nodes, in English, such as Saturday') -split '[,\s]+' | Where-Object { $_ })
    if (-not $WeeksOfMonth) { $WeeksOfMonth = @((Read-Host -Prompt 'Weeks of the month in which to update the nodes, such as 2, 4') -split '[,\s]+' | Where-Object { $_ }) }
    if (-not $StartDate) { $StartDate = Read-Host -Prompt 'Earliest date and time for an updating run (yyyy-MM-dd HH:mm)' }
    if (-not $DaysOfWeek -or -not $WeeksOfMonth -or -not $StartDate) { throw 'The schedule is incomplete. Run the script again, and enter the days, the weeks and the start time.' }
}
if ($there -and ($DaysOfWeek -or $WeeksOfMonth -or $StartDate)) { Write-Warning 'The role already exists, so its schedule was not changed. Change it with Set-CauClusterRole.' }
$settings = @{}
if ($DaysOfWeek) { $settings.DaysOfWeek = $DaysOfWeek -join ',' }
if ($WeeksOfMonth) { $settings.WeeksOfMonth = $WeeksOfMonth }
if ($StartDate) { $settings.StartDate = [datetime] $StartDate }
if (-not $there -and $PSCmdlet.ShouldProcess($name, 'add Cluster-Aware Updating')) {
    Add-CauClusterRole -ClusterName $name @settings -EnableFirewallRules -Force | Out-Null
}
if ($there -and $PSCmdlet.ShouldProcess($name, 'enable Cluster-Aware Updating')) { Enable-CauClusterRole -ClusterName $name -Force | Out-Null }
Test-CauSetup -ClusterName $name
