<#
.SYNOPSIS
Installs the planned roles and features, and restarts this node if necessary.
.DESCRIPTION
Run this script on one node at a time. -Undo removes the roles and features.
#>
[CmdletBinding(SupportsShouldProcess = $true)]
param([switch] $Undo)
$folder = Split-Path -Path $MyInvocation.MyCommand.Path
. (Join-Path -Path $folder -ChildPath 'Common.ps1')

$there = @(Get-WindowsFeature | Where-Object { $_.Installed } | ForEach-Object { $_.Name })
if ($Undo) {
    $surplus = @($plan.Features | Where-Object { $there -contains $_ })
    if ($surplus -and $PSCmdlet.ShouldProcess($env:COMPUTERNAME, "remove $($surplus -join ', ')")) {
#since 2012
        Uninstall-WindowsFeature -Name $surplus -Restart
#end
#before 2012
        Remove-WindowsFeature -Name $surplus -Restart
#end
    }
    return
}
$missing = @($plan.Features | Where-Object { $there -notcontains $_ })
#since 2012
# A role that came with the server's image may lack its PowerShell module.
$modules = @{ 'Hyper-V' = 'Hyper-V-PowerShell'; 'Failover-Clustering' = 'RSAT-Clustering-PowerShell' }
$missing += @($modules.Keys | Where-Object { $there -contains $_ -and $there -notcontains $modules[$_] } | ForEach-Object { $modules[$_] })
#end
if (-not $missing) {
    if (-not (Test-Restart)) { "All planned roles and features are installed: $($plan.Features -join ', ')" }
    elseif ($PSCmdlet.ShouldProcess($env:COMPUTERNAME, 'restart to finish the installation')) { Restart-Node }
    return
}
if (-not $PSCmdlet.ShouldProcess($env:COMPUTERNAME, "install $($missing -join ', ')")) { return }
#since 2012
$answer = Install-WindowsFeature -Name $missing -IncludeManagementTools
#end
#before 2012
$answer = Add-WindowsFeature -Name $missing
#end
$answer
if ("$($answer.RestartNeeded)" -ne 'No') { Restart-Node }
