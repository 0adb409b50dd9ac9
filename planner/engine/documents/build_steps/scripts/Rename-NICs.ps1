<#
.SYNOPSIS
Renames this node's NICs to match the plan, and disables RDMA on those that are planned without it.
.DESCRIPTION
Run this script on every node. It lists the ports and prompts for the current name of each NIC. Press Enter to skip a NIC.
#>
[CmdletBinding(SupportsShouldProcess = $true)]
param()
$folder = Split-Path -Path $MyInvocation.MyCommand.Path
. (Join-Path -Path $folder -ChildPath 'Common.ps1')

#since 2012
Get-NetAdapter -Physical | Sort-Object -Property 'Name' | Format-Table -Property 'Name', 'InterfaceDescription', 'MacAddress', 'Status' | Out-Host
Get-NetAdapterHardwareInfo | Sort-Object -Property 'Name' | Format-Table -Property 'Name', 'Slot', 'Bus', 'Function' | Out-Host
#end
#before 2012
Get-WmiObject -Class Win32_NetworkAdapter -Filter 'PhysicalAdapter=true' | Format-Table -Property 'NetConnectionID', 'Name', 'MACAddress', @{ Label = 'Link'; Expression = { $_.NetConnectionStatus -eq 2 } } | Out-Host
#end
foreach ($nic in (Get-OwnNode).Nics) {
    Assert-Value $nic.Name 'a NIC name'
#since 2012
    $there = Get-NetAdapter -Name $nic.Name -ErrorAction SilentlyContinue
#end
#before 2012
    $there = Get-WmiObject -Class Win32_NetworkAdapter | Where-Object { $_.NetConnectionID -eq $nic.Name }
#end
    if ($there) { "$($nic.Name) already exists. Check that it is the port for $($nic.Place)."; continue }
    $present = Read-Host -Prompt "Current name of the port for $($nic.Place)"
    if (-not $present -or -not $PSCmdlet.ShouldProcess($present, "rename to $($nic.Name)")) { continue }
#since 2012
    Rename-NetAdapter -Name $present -NewName $nic.Name
#end
#before 2012
    Invoke-Program { netsh interface set interface "name=$present" "newname=$($nic.Name)" }
#end
}
#since 2012
Disable-UnplannedRdma
#end
