<#
.SYNOPSIS
Checks that no other computer is using the planned names and IP addresses.
.DESCRIPTION
Run this script once before the build, from a computer on the management network. Existing DNS records are allowed if they point to the planned addresses. If a name has no static address, its record is allowed as long as the address does not respond. The script makes no changes.
#>
[CmdletBinding()]
param()
$folder = Split-Path -Path $MyInvocation.MyCommand.Path
. (Join-Path -Path $folder -ChildPath 'Common.ps1')

$names = @($plan.Nodes | ForEach-Object { $_.Name }) + @($plan.Cluster.Name) | Where-Object { $_ }
$addresses = @($plan.Nodes | ForEach-Object { $_.Addresses } | ForEach-Object { $_.IPAddress }) + $plan.Cluster.Addresses | Where-Object { $_ }
$dynamic = @($plan.Nodes | Where-Object { $_.Addresses | Where-Object { -not $_.ContainsKey('IPAddress') } } | ForEach-Object { $_.Name })
if (-not $plan.Cluster.Addresses) { $dynamic += $plan.Cluster.Name }
# An existing host may already have the name and the address of the node that it becomes.
$inherited = @()
foreach ($kept in @($plan.KeptHosts | Where-Object { $_ })) {
    if ($kept.Name.Split('.')[0] -eq $kept.Node) { $names = @($names | Where-Object { $_ -ne $kept.Node }) }
    $planned = @($plan.Nodes | Where-Object { $_.Name -eq $kept.Node } | ForEach-Object { $_.Addresses } | ForEach-Object { $_.IPAddress })
    try { $inherited += @([Net.Dns]::GetHostAddresses($kept.Name) | ForEach-Object { "$_" } | Where-Object { $planned -contains $_ }) }
    catch [Net.Sockets.SocketException] { Write-Verbose "$($kept.Name) has no DNS record." }
}
if ($inherited) { "These addresses were skipped, because existing hosts keep them as nodes: $($inherited -join ', ')" }
$taken = 0
foreach ($name in $names) {
    try {
        $wrong = @([Net.Dns]::GetHostAddresses($name) | Where-Object { $addresses -notcontains "$_" })
        if ($dynamic -contains $name) { $wrong = @($wrong | Where-Object { Test-Connection -ComputerName "$_" -Count 2 -Quiet }) }
        if ($wrong) {
            Write-Warning "$name resolves to an address that is not in the plan: $($wrong -join ', ')"
            $taken++
        }
    }
    catch [Net.Sockets.SocketException] { Write-Verbose "$name has no DNS record yet." }
}
foreach ($address in @($addresses | Where-Object { $inherited -notcontains $_ } | Sort-Object -Unique)) {
    if (Test-Connection -ComputerName $address -Count 2 -Quiet) {
        Write-Warning "$address already responds to ping."
        $taken++
    }
}
if ($taken) { throw "$taken of the planned names and addresses are already in use." }
'None of the planned addresses responded to this computer, and no conflicting DNS records were found.'
