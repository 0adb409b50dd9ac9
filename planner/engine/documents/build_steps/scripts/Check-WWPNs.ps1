<#
.SYNOPSIS
Compares this node's WWPNs with the WWPNs in the plan.
.DESCRIPTION
Run this script on every node. It makes no changes. Enter any missing WWPNs in the build workbook (registers.xlsx), then import the workbook into the plan.
#>
[CmdletBinding()]
param()
$folder = Split-Path -Path $MyInvocation.MyCommand.Path
. (Join-Path -Path $folder -ChildPath 'Common.ps1')

$node = Get-OwnNode
#since 2012
$present = @(Get-InitiatorPort | Where-Object { $_.ConnectionType -eq 'Fibre Channel' } | ForEach-Object { $_.PortAddress })
#end
#before 2012
$present = @(Get-WmiObject -Namespace 'root\WMI' -Class MSFC_FibrePortHBAAttributes | ForEach-Object { ($_.Attributes.PortWWN | ForEach-Object { '{0:x2}' -f $_ }) -join '' })
#end
$planned = @($node.Hbas | Where-Object { $_.Wwpn } | ForEach-Object { $_.Wwpn })
$present = @($present | ForEach-Object { $_.Replace(':', '').ToLower() })
$wrong = 0
foreach ($hba in $node.Hbas) {
    if (-not $hba.Wwpn) { Write-Warning "The plan does not specify a WWPN for $($hba.Name)." }
    elseif ($present -contains $hba.Wwpn) { "$($hba.Name) $($hba.Wwpn) matches the plan." }
    else { Write-Warning "$($hba.Name) $($hba.Wwpn) was not found on this node."; $wrong++ }
}
$present | Where-Object { $planned -notcontains $_ } | ForEach-Object { "$_ is not in the plan." }
if ($wrong) { throw "This node is missing $wrong of its planned WWPNs. Correct the WWPNs in the plan, in the zones and on the array." }
