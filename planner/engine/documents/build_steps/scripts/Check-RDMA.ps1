<#
.SYNOPSIS
Checks that the SMB connections between the nodes are RDMA-capable.
.DESCRIPTION
Run this script on every node while you copy a large file from another node. It makes no changes. To confirm that RDMA is in use, also run netstat -xan.
#>
[CmdletBinding()]
param()
$folder = Split-Path -Path $MyInvocation.MyCommand.Path
. (Join-Path -Path $folder -ChildPath 'Common.ps1')

Get-SmbClientNetworkInterface | Format-Table -Property 'FriendlyName', 'RdmaCapable', 'LinkSpeed' | Out-Host
# Domain controllers and file servers have connections too, and need no RDMA. With RDMA, a server counts under any name: nodes also answer at addresses that the plan lacks.
$nodes = @($plan.Nodes | ForEach-Object { $_.Name; $_.Addresses | ForEach-Object { $_.IPAddress } })
$connections = @(Get-SmbMultichannelConnection | Where-Object { ($_.ClientRdmaCapable -and $_.ServerRdmaCapable) -or $nodes -contains $_.ServerName -or $nodes -contains "$($_.ServerName)".Split('.')[0] })
$slow = @($connections | Where-Object { -not ($_.ClientRdmaCapable -and $_.ServerRdmaCapable) })
if (-not $connections) { throw 'No SMB connections were found. Run the script again while you copy a large file from another node.' }
$connections | Format-Table -Property 'ServerName', 'ClientIpAddress', 'ServerIpAddress', 'ClientRdmaCapable', 'ServerRdmaCapable' | Out-Host
if ($slow) { throw "$($slow.Count) of $($connections.Count) connections do not use RDMA." }
"All $($connections.Count) connections are RDMA-capable."
