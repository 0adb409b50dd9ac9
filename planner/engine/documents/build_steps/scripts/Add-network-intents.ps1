<#
.SYNOPSIS
Uses Network ATC to configure virtual switches, host adapters, storage VLANs and quality of service on all nodes.
.DESCRIPTION
Run this script on any node after you create the cluster. Use the console or the BMC, because the network connection will be interrupted. To undo an intent, run Remove-NetIntent and then remove the intent's virtual switch on every node.
#>
[CmdletBinding(SupportsShouldProcess = $true)]
param()
$folder = Split-Path -Path $MyInvocation.MyCommand.Path
. (Join-Path -Path $folder -ChildPath 'Common.ps1')

$there = @(Get-NetIntent | ForEach-Object { $_.IntentName })
foreach ($intent in $plan.NetworkIntents) {
    if ($there -contains $intent.Name) { "The intent $($intent.Name) already exists."; continue }
    Assert-Value $intent 'the network intent'
    if (-not $PSCmdlet.ShouldProcess($intent.Name, "add a network intent for $($intent.Adapters -join ', ')")) { continue }
    if ($intent.Management) { Confirm-Outage "all nodes while their management addresses move to a virtual switch on $($intent.Adapters -join ', ')" }
    $new = @{ Name = $intent.Name; AdapterName = $intent.Adapters; Management = [bool] $intent.Management; Compute = [bool] $intent.Compute; Storage = [bool] $intent.Storage }
    if ($intent.ManagementVlan) { $new.ManagementVlan = $intent.ManagementVlan }
    $driver = @{}
    if ($intent.JumboPacket) { $driver.JumboPacket = $intent.JumboPacket }
    # Otherwise Network ATC enables RDMA, with the protocol that the driver prefers.
    if ($intent.WithoutRdma) { $driver.NetworkDirect = 0 }
    if ($intent.RdmaTechnology) { $driver.NetworkDirectTechnology = $intent.RdmaTechnology }
    if ($driver.Count) { $new.AdapterPropertyOverrides = New-NetIntentAdapterPropertyOverrides @driver }
    if ($intent.Storage) {
        $new.StorageVlans = $intent.StorageVlans
        # Otherwise it takes addresses from 10.71.0.0/16 instead of those of the plan.
        $new.StorageOverrides = New-NetIntentStorageOverrides -EnableAutomaticIPGeneration $false
    }
    if ($intent.Qos) {
        $new.QoSPolicyOverrides = New-NetIntentQoSPolicyOverrides -PriorityValue8021Action_SMB $intent.Qos.SmbPriority -BandwidthPercentage_SMB $intent.Qos.SmbPercent -PriorityValue8021Action_Cluster $intent.Qos.HeartbeatPriority -BandwidthPercentage_Cluster $intent.Qos.HeartbeatPercent
    }
    $own = @{}
    if ($intent.LoadBalancing) { $own.LoadBalancingAlgorithm = $intent.LoadBalancing }
    # It cannot be changed once the virtual switch exists.
    if ($intent.Contains('SrIov')) { $own.EnableIov = $intent.SrIov }
    if ($own.Count) { $new.SwitchPropertyOverrides = New-NetIntentSwitchConfigurationOverrides @own }
    Add-NetIntent @new
}
if ($PSCmdlet.ShouldProcess((Get-Cluster).Name, "keep the planned cluster network names and allow $($plan.HyperV.Simultaneous) simultaneous live migrations")) {
    # Otherwise Network ATC undoes later steps: it names networks, selects those for live migration, and allows one at a time.
    $ofCluster = @{ EnableNetworkNaming = $false; EnableLiveMigrationNetworkSelection = -not $plan.LiveMigrationNetworks; EnableVirtualMachineMigrationPerformanceSelection = $false }
    if ($plan.HyperV.Performance) { $ofCluster.VirtualMachineMigrationPerformanceOption = $plan.HyperV.Performance }
    if ($plan.HyperV.Simultaneous) { $ofCluster.MaximumVirtualMachineMigrations = $plan.HyperV.Simultaneous }
    Set-NetIntent -GlobalClusterOverrides (New-NetIntentGlobalClusterOverrides @ofCluster)
}
if ($WhatIfPreference) { return }
# After an earlier run, what failed is tried again.
Get-NetIntentStatus | Where-Object { "$($_.ConfigurationStatus)" -eq 'Failed' } | ForEach-Object { Set-NetIntentRetryState -Name $_.IntentName -NodeName $_.Host }
$wanted = @($plan.NetworkIntents).Count * @($plan.Nodes).Count
$left = 1800
do {
    Start-Sleep -Seconds 10
    $left -= 10
    $states = @(Get-NetIntentStatus)
    $failed = @($states | Where-Object { "$($_.ConfigurationStatus)" -eq 'Failed' })
    $ready = @($states | Where-Object { "$($_.ConfigurationStatus)" -eq 'Success' -and "$($_.ProvisioningStatus)" -eq 'Completed' })
} until ($failed -or $ready.Count -ge $wanted -or $left -le 0)
$states | Format-Table -Property 'IntentName', 'Host', 'ConfigurationStatus', 'ProvisioningStatus', 'Error' | Out-Host
if ($failed) { throw "Network ATC failed: $(@($failed | ForEach-Object { "$($_.IntentName) on $($_.Host) ($($_.Error))" }) -join ', ')" }
if ($ready.Count -lt $wanted) { throw "Only $($ready.Count) of $wanted intents were ready after 30 minutes. Run the script again." }
"All $wanted intents are ready."
