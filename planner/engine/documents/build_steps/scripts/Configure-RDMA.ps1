<#
.SYNOPSIS
Enables RDMA with the planned protocol and, for RoCE, configures a lossless priority for SMB traffic.
.DESCRIPTION
Run this script on every node. Configure the same priorities and bandwidth shares on the switch ports. -Undo disables RDMA and removes the priorities.
#>
[CmdletBinding(SupportsShouldProcess = $true)]
param([switch] $Undo)
$folder = Split-Path -Path $MyInvocation.MyCommand.Path
. (Join-Path -Path $folder -ChildPath 'Common.ps1')

if (-not $Undo) { Disable-UnplannedRdma }
$rdma = (Get-OwnNode).Rdma
if (-not $rdma.Nics) { 'This node has no RDMA NICs.'; return }
$virtual = @($rdma.Mappings | ForEach-Object { "vEthernet ($($_.Name))" })
if ($Undo) {
    if (-not $PSCmdlet.ShouldProcess($rdma.Nics -join ', ', 'disable RDMA')) { return }
    Disable-NetAdapterRdma -Name (@($rdma.Nics) + $virtual)
    if ($rdma.RoceNics) {
        foreach ($name in 'SMB', 'Cluster') {
            Get-NetQosTrafficClass | Where-Object { $_.Name -eq $name } | Remove-NetQosTrafficClass -Confirm:$false
            Get-NetQosPolicy | Where-Object { $_.Name -eq $name } | Remove-NetQosPolicy -Confirm:$false
        }
        Disable-NetQosFlowControl -Priority (0..7)
        Set-NetQosDcbxSetting -Willing $true -Confirm:$false
    }
    return
}
$protocols = @{ 1 = 'iWARP'; 2 = 'InfiniBand'; 3 = 'RoCE'; 4 = 'RoCE v2' }
foreach ($nic in @((Get-OwnNode).Nics | Where-Object { $_.RdmaTechnology })) {
    $protocol = $protocols[$nic.RdmaTechnology]
    $setting = Get-NetAdapterAdvancedProperty -Name $nic.Name -RegistryKeyword '*NetworkDirectTechnology' -ErrorAction SilentlyContinue
    if (-not $setting) { "The driver of $($nic.Name) has no standard setting for the RDMA protocol. If it supports several, select $protocol in its properties."; continue }
    if ("$($setting.RegistryValue)" -eq "$($nic.RdmaTechnology)") { continue }
    if ($setting.ValidRegistryValues -and $setting.ValidRegistryValues -notcontains "$($nic.RdmaTechnology)") {
        throw "The driver of $($nic.Name) does not offer $protocol. Check the NIC's firmware settings and driver, or correct the RDMA protocol in the plan."
    }
    if (-not $PSCmdlet.ShouldProcess($nic.Name, "use $protocol for RDMA")) { continue }
    Confirm-Outage "$($nic.Name) for a few seconds"
    Set-NetAdapterAdvancedProperty -Name $nic.Name -RegistryKeyword '*NetworkDirectTechnology' -RegistryValue $nic.RdmaTechnology
}
if ($rdma.RoceNics -and $PSCmdlet.ShouldProcess($rdma.RoceNics -join ', ', "set lossless priority $($rdma.SmbPriority) for SMB")) {
    # Otherwise the NICs take these settings from the switch alone.
    Set-NetQosDcbxSetting -Willing $false -Confirm:$false
    # An earlier run may have set other values. They go first, as a priority can be in one class only.
    $planned = @{ SMB = $rdma.SmbPriority, $rdma.SmbPercent; Cluster = $rdma.HeartbeatPriority, $rdma.HeartbeatPercent }
    Get-NetQosTrafficClass | Where-Object { $planned[$_.Name] -and "$($planned[$_.Name])" -ne "$($_.Priority) $($_.BandwidthPercentage)" } | Remove-NetQosTrafficClass -Confirm:$false
    Get-NetQosPolicy | Where-Object { $planned[$_.Name] -and $planned[$_.Name][0] -ne $_.PriorityValue8021Action } | Remove-NetQosPolicy -Confirm:$false
    $policies = @(Get-NetQosPolicy | ForEach-Object { $_.Name })
    $classes = @(Get-NetQosTrafficClass | ForEach-Object { $_.Name })
    if ($policies -notcontains 'SMB') { New-NetQosPolicy -Name 'SMB' -NetDirectPortMatchCondition 445 -PriorityValue8021Action $rdma.SmbPriority | Out-Null }
    Enable-NetQosFlowControl -Priority $rdma.SmbPriority
    Disable-NetQosFlowControl -Priority @(0..7 | Where-Object { $_ -ne $rdma.SmbPriority })
    $ready = @(Get-NetAdapterQos | Where-Object { $_.Enabled } | ForEach-Object { $_.Name })
    $others = @($rdma.RoceNics | Where-Object { $ready -notcontains $_ })
    if ($others) { Enable-NetAdapterQos -Name $others }
    if ($classes -notcontains 'SMB') { New-NetQosTrafficClass -Name 'SMB' -Priority $rdma.SmbPriority -BandwidthPercentage $rdma.SmbPercent -Algorithm ETS | Out-Null }
#since 2012r2
    if ($policies -notcontains 'Cluster') { New-NetQosPolicy -Name 'Cluster' -Cluster -PriorityValue8021Action $rdma.HeartbeatPriority | Out-Null }
    if ($classes -notcontains 'Cluster') { New-NetQosTrafficClass -Name 'Cluster' -Priority $rdma.HeartbeatPriority -BandwidthPercentage $rdma.HeartbeatPercent -Algorithm ETS | Out-Null }
#end
}
if ($PSCmdlet.ShouldProcess($rdma.Nics -join ', ', 'enable RDMA')) {
    # NICs restart for it, so those that have it stay as they are.
    $ready = @(Get-NetAdapterRdma | Where-Object { $_.Enabled } | ForEach-Object { $_.Name })
    $others = @(@($rdma.Nics) + $virtual | Where-Object { $ready -notcontains $_ })
    if ($others) { Enable-NetAdapterRdma -Name $others }
#since 2016
    # Each virtual NIC for SMB uses a port of its own.
    foreach ($pair in $rdma.Mappings) {
        Set-VMNetworkAdapterTeamMapping -ManagementOS -VMNetworkAdapterName $pair.Name -PhysicalNetAdapterName $pair.Nic
        # Otherwise the virtual switch clears the priority of cluster heartbeats.
        if ($rdma.RoceNics) { Set-VMNetworkAdapter -ManagementOS -Name $pair.Name -IeeePriorityTag On }
    }
#end
}
Get-NetAdapterRdma | Format-Table -Property 'Name', 'Enabled'
