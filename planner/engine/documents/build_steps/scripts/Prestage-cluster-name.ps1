<#
.SYNOPSIS
Prestages the cluster's computer object as a disabled account.
.DESCRIPTION
Run this script once, on a domain controller. -Undo deletes the computer object if it is still disabled.
#>
[CmdletBinding(SupportsShouldProcess = $true)]
param([switch] $Undo)
$folder = Split-Path -Path $MyInvocation.MyCommand.Path
. (Join-Path -Path $folder -ChildPath 'Common.ps1')

Import-Module -Name 'ActiveDirectory'
$name = $plan.Cluster.Name
Assert-Value $name 'the cluster name'
$there = Get-ADComputer -Filter { Name -eq $name }
if ($Undo) {
    if ($there -and $there.Enabled) { throw "The computer object $name was not deleted because it is enabled, which indicates that a cluster uses it." }
    if ($there -and $PSCmdlet.ShouldProcess($name, 'delete the computer object')) { Remove-ADComputer -Identity $there -Confirm:$false }
    return
}
if (-not $there -and $PSCmdlet.ShouldProcess($name, 'create a disabled computer object')) {
    $new = @{ Name = $name; Enabled = $false }
    if ($plan.Cluster.OrganizationalUnit) { $new.Path = $plan.Cluster.OrganizationalUnit }
    New-ADComputer @new
}
Get-ADComputer -Filter { Name -eq $name } | Format-List -Property 'DistinguishedName', 'Enabled'
