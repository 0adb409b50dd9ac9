<#
.SYNOPSIS
Checks that each LUN appears exactly once on this node.
.DESCRIPTION
Run this script on every node. Repeat it after a restart. It makes no changes.
#>
[CmdletBinding()]
param()
$folder = Split-Path -Path $MyInvocation.MyCommand.Path
. (Join-Path -Path $folder -ChildPath 'Common.ps1')

$luns = (Get-OwnNode).Luns
if ($plan.Mpio) { Invoke-Program { mpclaim -s -d } | Out-Host }
#since 2012
Update-HostStorageCache
$disks = @(Get-Disk | Where-Object { 'iSCSI', 'Fibre Channel', 'SAS' -contains $_.BusType -and -not $_.IsBoot })
$disks | Sort-Object -Property 'Number' | Format-Table -Property 'Number', 'FriendlyName', 'SerialNumber', 'Size', 'OperationalStatus' | Out-Host
$twice = @($disks | Group-Object -Property 'UniqueId' | Where-Object { $_.Count -gt 1 })
if ($twice) { throw "$($twice.Count) disks appear more than once because MPIO has not claimed them." }
if ($disks.Count -lt $luns) { Write-Warning "Only $($disks.Count) shared disks are visible on this node, but the plan specifies $luns LUNs." }
"Disks found: $($disks.Count). The plan specifies $luns LUNs."
#end
#before 2012
Get-WmiObject -Class Win32_DiskDrive | Sort-Object -Property 'Index' | Format-Table -Property 'Index', 'Model', 'SCSILogicalUnit', 'Size' | Out-Host
"The plan specifies $luns LUNs. Each LUN must appear only once."
#end
"This script does not count the paths. Check that each LUN has $($plan.Paths)."
