# What only Get-ClusterReport.ps1 asks for. SimulatedCluster.psm1 reads this file after Commands.ps1.

#region Windows and the hardware, which hardware.py gives to each server
function Get-CimInstance([string] $ClassName, [string] $Namespace, [string[]] $ComputerName) {
    if ($ComputerName) { return $ComputerName.ForEach({ [pscustomobject] @{ CSName = $_; FreePhysicalMemory = (Get-FreeMemory $World.Nodes[$_]) / 1KB } }) }
    $hardware = $Here.Hardware
    switch ($ClassName) {
        'Win32_ComputerSystem' { [pscustomobject] ($hardware[$ClassName] + @{ PartOfDomain = $Here.IsJoined; Domain = @('WORKGROUP', $Here.Domain)[$Here.IsJoined]; DomainRole = @(2, 3)[$Here.IsJoined]; HypervisorPresent = $Here.Features -contains 'Hyper-V' }); return }
        'Win32_PowerPlan' {
            $active = "$($Here.Registry.PowerPlan)" -replace '^$', 'SCHEME_BALANCED'
            @{ SCHEME_BALANCED = '381b4222-f694-41f0-9685-ff5bb260df2e'; SCHEME_MIN = '8c5e7fda-e8bf-4a96-9a85-a6e23a8c635c' }.GetEnumerator() | ForEach-Object { [pscustomobject] @{ InstanceID = "Microsoft:PowerPlan\{$($_.Value)}"; IsActive = $_.Key -eq $active } }
            return
        }
        'Win32_Service' {
            # Remote Registry stops whenever nobody needs it.
            foreach ($name in 'RemoteRegistry', 'MSiSCSI', 'Spooler') { [pscustomobject] @{ Name = $name; StartMode = "$($Here.Services[$name])" -replace '^$', @('Manual', 'Auto')[$name -eq 'RemoteRegistry'] -replace 'matic$'; State = @('Stopped', 'Running')[[bool] $Here.Services["$name runs"]] } }
            return
        }
        'DSM_QueryLBPolicy_V2' {
            if (-not $Here.Claimed) { break }
            Get-Disk | Where-Object { $_.IsClustered -and $_.BusType -ne 'Spaces' } | ForEach-Object { [pscustomobject] @{ InstanceName = "MPIO\Disk&$($_.UniqueId)_0"; LoadBalancePolicy = [pscustomobject] @{ LoadBalancePolicy = $Here.Policy; DSMPathCount = Get-PathCount $Here $_.Source } } }
            return
        }
        'MPIO_DISK_INFO' {
            if (-not $Here.Claimed) { break }
            [pscustomobject] @{ DriveInfo = @(Get-Disk | Where-Object { $_.IsClustered } | ForEach-Object { [pscustomobject] @{ Name = "MPIO Disk$($_.Number)"; SerialNumber = $_.SerialNumber; NumberPaths = Get-PathCount $Here $_.Source; DsmName = $Here.Dsm } }) }
            return
        }
        'Win32_PhysicalMemoryArray' { [pscustomobject] @{ Use = 3; MemoryDevices = 32; MaxCapacityEx = 8TB / 1KB; MemoryErrorCorrection = @(3, 6)[$hardware.Win32_PhysicalMemory[0].TotalWidth -gt 64] }; return }
        'Win32_SystemSlot' { 3, 4, 4 | ForEach-Object { [pscustomobject] @{ CurrentUsage = $_ } }; return }
        # Nobody has installed an operating system in the VMs, unless a test says what they report.
        'Msvm_KvpExchangeComponent' {
            if (-not $hardware.Contains('Guest')) { return }
            $items = $hardware.Guest.GetEnumerator() | ForEach-Object { "<INSTANCE><PROPERTY NAME=`"Data`"><VALUE>$($_.Value)</VALUE></PROPERTY><PROPERTY NAME=`"Name`"><VALUE>$($_.Key)</VALUE></PROPERTY></INSTANCE>" }
            $Here.VMs | ForEach-Object { [pscustomobject] @{ SystemName = "$($_.Id)"; GuestIntrinsicExchangeItems = $items } }
            return
        }
    }
    if (-not $hardware.Contains($ClassName)) { throw [SimulatedCimException] @{ NativeErrorCode = 'InvalidClass' } }
    $hardware[$ClassName] | ForEach-Object { [pscustomobject] $_ }
}
function Confirm-SecureBootUEFI { $Here.Hardware.SecureBoot }
function Get-WinSystemLocale { [pscustomobject] @{ Name = $Here.Hardware.Locale } }
# The local store knows nothing of Group Policy, which decides in the active store.
function Get-NetFirewallProfile([string] $PolicyStore) { 'Domain', 'Private', 'Public' | ForEach-Object { [pscustomobject] @{ Name = $_; Enabled = if ($PolicyStore -eq 'ActiveStore') { "$($Here.Hardware.Firewall)" } else { 'True' } } } }
function New-PSSessionOption([int] $OpenTimeout) { }
#endregion

#region Network and storage
function Get-NetAdapterSriov { $Here.Nics | Where-Object { $_.Physical } | ForEach-Object { [pscustomobject] @{ Name = $_.Name; Enabled = $_.Sriov; SriovSupport = 'Supported' } } }
function Get-NetAdapterBinding {
    foreach ($nic in $Here.Nics) {
        foreach ($id in 'ms_msclient', 'ms_server', 'ms_tcpip') { [pscustomobject] @{ Name = $nic.Name; ComponentID = $id; Enabled = -not $nic.Holder -and ($nic.Bindings -contains $id -or $id -eq 'ms_tcpip') } }
        if ($nic.Physical) { [pscustomobject] @{ Name = $nic.Name; ComponentID = 'vms_pp'; Enabled = $Here.Switches.Name -contains $nic.Holder } }
    }
}
function Get-NetIPInterface { $Here.Nics | Where-Object { -not $_.Holder } | ForEach-Object { [pscustomobject] @{ InterfaceAlias = $_.Name; AddressFamily = 'IPv4'; NlMtu = $_.Frame - 14; InterfaceMetric = @(15, $_.Metric)[$_.Metric -gt 0]; AutomaticMetric = @('Enabled', 'Disabled')[$_.Metric -gt 0]; Dhcp = $_.Dhcp } } }
# Without DNS servers, an adapter lists three well-known addresses: https://barncover.blogspot.com/2012/11/
function Get-DnsClientServerAddress { $Here.Nics | ForEach-Object { [pscustomobject] @{ InterfaceAlias = $_.Name; ServerAddresses = $(if ($_.Dns) { $_.Dns } else { 1..3 | ForEach-Object { "fec0:0:0:ffff::$_" } }) } } }
function Get-DnsClient { $Here.Nics | ForEach-Object { [pscustomobject] @{ InterfaceAlias = $_.Name; RegisterThisConnectionsAddress = $_.InDns } } }
function Get-NetLbfoTeamNic { foreach ($team in $Here.Teams) { foreach ($name in $team.TeamNics) { [pscustomobject] @{ Name = $name; Team = $team.Name; VlanID = ($Here.Nics | Where-Object { $_.Name -eq $name }).VlanID } } } }
function Get-NetQosFlowControl { 0..7 | ForEach-Object { [pscustomobject] @{ Priority = $_; Enabled = $Here.Lossless -contains $_ } } }
function Get-SmbClientConfiguration { [pscustomobject] @{ EnableMultiChannel = $true; RequireSecuritySignature = $World.Version -eq '2025' } }
# A node is listed once for each storage subsystem, and the local one does not have the pool's drives.
function Get-StorageNode { $World.Cluster.Nodes | ForEach-Object { foreach ($isLocal in $true, $false, $false) { [pscustomobject] @{ Name = "$($_.Name).$($Here.Domain)"; IsLocal = $isLocal } } } }
function Get-MSDSMGlobalDefaultLoadBalancePolicy { "$(@{ 1 = 'FOO'; 2 = 'RR'; 4 = 'LQD'; 6 = 'LB' }[$Here.Policy])" -replace '^$', 'None' }
#endregion

#region Failover clustering and Hyper-V
function Get-ClusterParameter([string] $Name = '*', [Parameter(ValueFromPipeline)] $InputObject) { @($InputObject.Parameters.Keys) -like $Name | ForEach-Object { [pscustomobject] @{ ClusterObject = $InputObject.Name; Name = $_; Value = $InputObject.Parameters[$_] } } }
function Get-ClusterOwnerNode([Parameter(ValueFromPipeline)] $InputObject) { [pscustomobject] @{ ClusterObject = $InputObject.Name; OwnerNodes = @(if ($InputObject.Owners) { $InputObject.Owners } else { $World.Cluster.Nodes.Name }) } }
function Get-VMHostNumaNode { for ($at = 0; $at -lt $Here.Hardware.NumaNodes; $at++) { [pscustomobject] @{ NodeId = $at; MemoryTotal = 131072 } } }
function Get-VMHostSupportedVersion { [pscustomobject] @{ Version = [version] '8.0'; IsDefault = $World.Version -eq '2016' }; [pscustomobject] @{ Version = [version] $Builds[$World.Version].VmVersion; IsDefault = $World.Version -ne '2016' } }
function Get-VMSwitchTeam([Parameter(ValueFromPipeline)] $InputObject) { [pscustomobject] @{ Name = $InputObject.Name; TeamingMode = 'SwitchIndependent'; LoadBalancingAlgorithm = $InputObject.LoadBalancingAlgorithm } }
function Get-VMProcessor([Parameter(ValueFromPipeline)] $InputObject) { $InputObject }
function Get-VMSnapshot([Parameter(ValueFromPipeline)] $InputObject) { $InputObject.Snapshots }
function Get-VHD([string] $Path) {
    Assert-Path $Path
    $header = [IO.File]::ReadAllLines((Get-RealPath $Path))[0] | ConvertFrom-Json
    $header | Add-Member -NotePropertyName Path -NotePropertyValue $Path -PassThru
}
#endregion
