<#
.SYNOPSIS
Configures this node's IP addresses, gateway, DNS settings, frame size and adapter bindings.
.DESCRIPTION
Run this script on every node. You can rerun it at any time. -Undo removes the IP addresses.
#>
[CmdletBinding(SupportsShouldProcess = $true)]
param([switch] $Undo)
$folder = Split-Path -Path $MyInvocation.MyCommand.Path
. (Join-Path -Path $folder -ChildPath 'Common.ps1')

foreach ($entry in (Get-OwnNode).Addresses) {
    if ($Undo) { Remove-Address $entry } else { Set-Address $entry }
}
