<#
.SYNOPSIS
Temporarily assigns the management IP address to a physical NIC until the virtual switch is created.
.DESCRIPTION
Run this script on every node. -Undo removes the address from the NIC. Creating the virtual switch also removes it.
#>
[CmdletBinding(SupportsShouldProcess = $true)]
param([switch] $Undo)
$folder = Split-Path -Path $MyInvocation.MyCommand.Path
. (Join-Path -Path $folder -ChildPath 'Common.ps1')

$node = Get-OwnNode
$entry = $node.Temporary
$final = $node.Addresses | Where-Object { $_.Network -eq $entry.Network } | ForEach-Object { $_.Adapter }
#since 2012
if ($Undo) { Remove-Address $entry }
elseif (Get-NetAdapter -Name $final -ErrorAction SilentlyContinue) { "$final already exists and has the management IP address." }
else { Set-Address $entry }
#end
#before 2012
if ($Undo) { Remove-Address $entry }
elseif (Get-WmiObject -Class Win32_NetworkAdapter | Where-Object { $_.NetConnectionID -eq $final }) { "$final already exists and has the management IP address." }
else { Set-Address $entry }
#end
