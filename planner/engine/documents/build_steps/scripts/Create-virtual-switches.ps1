<#
.SYNOPSIS
Creates the teams, virtual switches and host virtual NICs, and assigns their IP addresses.
.DESCRIPTION
Run this script on every node. Use the console or the BMC, because the network connection will be interrupted. -Undo removes the teams, virtual switches and virtual NICs.
#>
[CmdletBinding(SupportsShouldProcess = $true)]
param([switch] $Undo)
$folder = Split-Path -Path $MyInvocation.MyCommand.Path
. (Join-Path -Path $folder -ChildPath 'Common.ps1')

$node = Get-OwnNode
if ($Undo) {
    foreach ($vswitch in $node.VirtualSwitches) {
        if ((Get-VMSwitch -Name $vswitch.Name -ErrorAction SilentlyContinue) -and $PSCmdlet.ShouldProcess($vswitch.Name, 'remove the virtual switch')) {
            $vms = @(Get-VMNetworkAdapter -All | Where-Object { $_.VMName -and $_.SwitchName -eq $vswitch.Name } | ForEach-Object { "the VM $($_.VMName)" })
            Confirm-Outage (@(Get-AddressInUse @($node.HostAdapters | Where-Object { $_.Switch -eq $vswitch.Name } | ForEach-Object { "vEthernet ($($_.Name))" })) + $vms)
            Remove-VMSwitch -Name $vswitch.Name -Force
        }
    }
    foreach ($team in $node.Teams) {
        if ((Get-NetLbfoTeam -Name $team.Name -ErrorAction SilentlyContinue) -and $PSCmdlet.ShouldProcess($team.Name, 'remove the team')) {
            Confirm-Outage @(Get-AddressInUse (@($team.Name) + @($team.Adapters | ForEach-Object { $_.Name })))
            Remove-NetLbfoTeam -Name $team.Name -Confirm:$false
        }
    }
    return
}
foreach ($team in $node.Teams) {
    Assert-Value $team 'the team'
    $there = Get-NetLbfoTeam -Name $team.Name -ErrorAction SilentlyContinue
    if (-not $there -and $PSCmdlet.ShouldProcess($team.Name, "create a team from $($team.Members -join ', ')")) {
        if ($node.Temporary -and $team.Members -contains $node.Temporary.Adapter) { Remove-Address $node.Temporary }
        Confirm-Outage @(Get-AddressInUse $team.Members)
        if ($team.Mtu) { foreach ($nic in $team.Members) { Set-FrameSize $nic $team.Mtu } }
        New-NetLbfoTeam -Name $team.Name -TeamMembers $team.Members -TeamingMode $team.Mode -LoadBalancingAlgorithm $team.LoadBalancing -Confirm:$false | Out-Null
    }
    # The host uses several VLANs of this team: each has an adapter.
    foreach ($adapter in $team.Adapters) {
        if ((Get-NetAdapter -Name $adapter.Name -ErrorAction SilentlyContinue) -or -not $PSCmdlet.ShouldProcess($adapter.Name, "create an adapter for VLAN $($adapter.VlanId)")) { continue }
        Add-NetLbfoTeamNic -Team $team.Name -Name $adapter.Name -VlanID $adapter.VlanId -Confirm:$false | Out-Null
    }
}
foreach ($vswitch in $node.VirtualSwitches) {
    $there = Get-VMSwitch -Name $vswitch.Name -ErrorAction SilentlyContinue
    Assert-Value $vswitch 'the virtual switch'
    if ($vswitch.Type -ne 'External') {
        if (-not $there -and $PSCmdlet.ShouldProcess($vswitch.Name, "create a virtual switch ($($vswitch.Type))")) { New-VMSwitch -Name $vswitch.Name -SwitchType $vswitch.Type | Out-Null }
        continue
    }
    if (-not $PSCmdlet.ShouldProcess($vswitch.Name, "create a virtual switch on $($vswitch.Uplinks -join ', ')")) { continue }
    if (-not $there) {
        if ($node.Temporary -and $vswitch.Uplinks -contains $node.Temporary.Adapter) { Remove-Address $node.Temporary }
        Confirm-Outage @(Get-AddressInUse $vswitch.Uplinks)
        if ($vswitch.Mtu) { foreach ($nic in $vswitch.Uplinks) { Set-FrameSize $nic $vswitch.Mtu } }
        $new = @{ Name = $vswitch.Name; NetAdapterName = $vswitch.Uplinks; AllowManagementOS = $vswitch.AllowManagementOS; MinimumBandwidthMode = $vswitch.BandwidthMode; EnableIov = $vswitch.SrIov }
#since 2016
        if ($vswitch.Embedded) { $new.EnableEmbeddedTeaming = $true }
#end
        New-VMSwitch @new | Out-Null
    }
#since 2016
    if ($vswitch.LoadBalancing) { Set-VMSwitchTeam -Name $vswitch.Name -LoadBalancingAlgorithm $vswitch.LoadBalancing }
#end
    if ($vswitch.DefaultWeight) { Set-VMSwitch -Name $vswitch.Name -DefaultFlowMinimumBandwidthWeight $vswitch.DefaultWeight }
}
foreach ($adapter in $node.HostAdapters) {
    Assert-Value $adapter 'the virtual NIC'
    if (-not $PSCmdlet.ShouldProcess($adapter.Name, "create a virtual NIC on $($adapter.Switch), VLAN $($adapter.VlanId)")) { continue }
    if (-not (Get-VMNetworkAdapter -ManagementOS -Name $adapter.Name -ErrorAction SilentlyContinue)) {
        Add-VMNetworkAdapter -ManagementOS -Name $adapter.Name -SwitchName $adapter.Switch
    }
    if ($adapter.VlanId) { Set-VMNetworkAdapterVlan -ManagementOS -VMNetworkAdapterName $adapter.Name -Access -VlanId $adapter.VlanId }
    else { Set-VMNetworkAdapterVlan -ManagementOS -VMNetworkAdapterName $adapter.Name -Untagged }
    if ($adapter.Weight) { Set-VMNetworkAdapter -ManagementOS -Name $adapter.Name -MinimumBandwidthWeight $adapter.Weight }
}
# Windows needs a moment until it shows the new adapters.
if (-not $WhatIfPreference) { Start-Sleep -Seconds 10 }
foreach ($entry in @($node.Addresses | Where-Object { $_.Over })) {
    $left = 60
    while (-not $WhatIfPreference -and -not (Get-NetAdapter -Name $entry.Adapter -ErrorAction SilentlyContinue)) {
        if (-not $left) { throw "$($entry.Adapter) has not appeared yet, so its IP address could not be set. Run the script again." }
        Start-Sleep -Seconds 5
        $left -= 5
    }
    Set-Address $entry
}
Get-VMSwitch | Format-Table -Property 'Name', 'SwitchType', 'NetAdapterInterfaceDescription'
