<#
.SYNOPSIS
Creates virtual SANs on this node's HBA ports.
.DESCRIPTION
Run this script on every node. NPIV must be enabled on both the HBA ports and the switch ports. -Undo removes the virtual SANs.
#>
[CmdletBinding(SupportsShouldProcess = $true)]
param([switch] $Undo)
$folder = Split-Path -Path $MyInvocation.MyCommand.Path
. (Join-Path -Path $folder -ChildPath 'Common.ps1')

foreach ($san in (Get-OwnNode).VirtualSans) {
    $there = Get-VMSan -Name $san.Name -ErrorAction SilentlyContinue
    if ($Undo) {
        if ($there -and $PSCmdlet.ShouldProcess($san.Name, 'remove the virtual SAN')) { Remove-VMSan -Name $san.Name -Confirm:$false }
        continue
    }
    if ($there) { continue }
    Assert-Value $san 'the virtual SAN'
    if ($PSCmdlet.ShouldProcess($san.Name, "create the virtual SAN on $($san.Ports -join ', ')")) {
        New-VMSan -Name $san.Name -WorldWideNodeName $san.Nodes -WorldWidePortName $san.Ports | Out-Null
    }
}
Get-VMSan | Format-Table -Property 'Name'
