<#
.SYNOPSIS
Checks that this node can reach the other nodes on every network with full-size frames.
.DESCRIPTION
Run this script on every node. It makes no changes. Set-host-settings.ps1 opens Windows Firewall for its pings.
#>
[CmdletBinding()]
param()
$folder = Split-Path -Path $MyInvocation.MyCommand.Path
. (Join-Path -Path $folder -ChildPath 'Common.ps1')

$ping = New-Object -TypeName Net.NetworkInformation.Ping
$whole = New-Object -TypeName Net.NetworkInformation.PingOptions -ArgumentList 64, $true
$mine = [Net.NetworkInformation.NetworkInterface]::GetAllNetworkInterfaces() | ForEach-Object { $_.GetIPProperties().UnicastAddresses } | ForEach-Object { $_.Address.ToString() }
$node = Get-OwnNode
$silent = 0
$answered = 0
foreach ($entry in @($node.Addresses | Where-Object { $mine -contains $_.IPAddress })) {
    $network = Get-Network $entry
    $targets = @($plan.Nodes | Where-Object { $_.Name -ne $node.Name } | ForEach-Object { $_.Addresses } | Where-Object { $_.Network -eq $entry.Network } | ForEach-Object { $_.IPAddress })
    $targets += @($node.Sessions | Where-Object { $_.Initiator -eq $entry.IPAddress } | ForEach-Object { $_.Portal })
    $targets += $network.Gateway
    foreach ($target in @($targets | Where-Object { $_ } | Sort-Object -Unique)) {
        # The headers of IP and ICMP are part of the frame.
        $size = 32
        if ($network.Mtu -gt 1500 -and $target -ne $network.Gateway) { $size = $network.Mtu - 28 }
        if ($size -gt 32 -and $target -like '*:*') { $size -= 20 }
        $answer = $ping.Send($target, 2000, [byte[]] (New-Object -TypeName 'byte[]' -ArgumentList $size), $whole)
        if ($answer.Status -eq 'Success') { $answered++ }
        else {
            Write-Warning "$($entry.Network): $target did not respond to a ping of $size bytes ($($answer.Status))."
            $silent++
        }
    }
}
if ((Get-WmiObject -Class Win32_ComputerSystem).PartOfDomain) {
    foreach ($other in @($plan.Nodes | Where-Object { $_.Name -ne $node.Name })) {
        $managed = @($other.Addresses | Where-Object { (Get-Network $_).Management } | ForEach-Object { $_.IPAddress })
        try { $resolved = @([Net.Dns]::GetHostAddresses($other.Name) | ForEach-Object { $_.ToString() }) }
        catch [Net.Sockets.SocketException] { $resolved = @('none') }
        $wrong = @($resolved | Where-Object { $managed -notcontains $_ })
        if ($managed -and $wrong) {
            Write-Warning "$($other.Name) does not resolve to its management address only. Unexpected DNS results: $($wrong -join ', ')"
            $silent++
        }
    }
}
if (-not ($silent + $answered)) { throw 'There is nothing to test because this node has no planned IP address yet or is the only node on its networks.' }
if ($silent -and -not $answered) { throw 'None of the addresses responded. Run this command on every node to allow echo requests: netsh advfirewall firewall add rule name=Ping dir=in action=allow "protocol=icmpv4:8,any"' }
if ($silent) { throw "$silent of the checks failed." }
"All $answered addresses responded."
