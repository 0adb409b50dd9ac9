# What the networking commands do to a simulated server, or tell of it. SimulatedCluster.psm1 reads this file.

#region Network
function Get-NetAdapter([string[]] $Name = '*', [switch] $Physical) { Select-Named @($Here.Nics | Where-Object { $_.Appears -le $World.Slept }) $Name 'adapter' | Where-Object { $_.Physical -or -not $Physical } }
function Get-NetAdapterHardwareInfo { $Here.Nics | Where-Object { $_.Physical } }
function Rename-NetAdapter([string] $Name, [string] $NewName) {
    if ($Here.Nics.Name -contains $NewName) { throw "An adapter has the name $NewName already." }
    (Select-Named $Here.Nics $Name 'adapter').Name = $NewName
}
function Set-NetAdapter([string] $Name, [int] $VlanID) {
    $nic = Select-Named $Here.Nics $Name 'adapter'
    if (-not $nic.Physical) { throw "$Name has no VLAN of its own." }
    $nic.VlanID = $VlanID
    # A driver restarts when one of its advanced properties changes, and the link takes a moment to return:
    # https://learn.microsoft.com/windows-hardware/drivers/network/inf-requirements-for-ndkpi
    $nic.Status = 'Disconnected'
}
function Get-NetAdapterAdvancedProperty([string] $Name = '*', [string] $RegistryKeyword, [switch] $AllProperties) {
    foreach ($nic in Select-Named $Here.Nics $Name 'adapter') {
        $values = [ordered] @{ '*JumboPacket' = $nic.Frame }
        if ($nic.Physical) { $values.VlanID = $nic.VlanID }
        if ($nic.Technology) { $values['*NetworkDirectTechnology'] = $nic.Technology }
        foreach ($key in $values.Keys) { if (-not $RegistryKeyword -or $key -eq $RegistryKeyword) { [pscustomobject] @{ Name = $nic.Name; RegistryKeyword = $key; RegistryValue = @("$($values[$key])"); ValidRegistryValues = @(if ($key -eq '*NetworkDirectTechnology') { $nic.Technologies }) } } }
    }
}
function Set-NetAdapterAdvancedProperty([string[]] $Name, [string] $RegistryKeyword, $RegistryValue) {
    foreach ($nic in Select-Named $Here.Nics $Name 'adapter') {
        $property, $valid = @{ '*JumboPacket' = 'Frame', (1514, 4088, 9014); '*NetworkDirectTechnology' = 'Technology', $nic.Technologies }[$RegistryKeyword]
        if ($RegistryValue -notin $valid) { throw "The driver of $Name does not take $RegistryValue." }
        $nic.$property = $RegistryValue
    }
}
function Disable-NetAdapterBinding([string[]] $Name, [string[]] $ComponentID) { foreach ($nic in Select-Named $Here.Nics $Name 'adapter') { $nic.Bindings = @($nic.Bindings | Where-Object { $ComponentID -notcontains $_ }) } }
function Enable-NetFirewallRule([string[]] $Name) { if ($Name -like 'FPS-ICMP?-ERQ-In') { $Here.AllowsPing = $true } }
function Select-RdmaAdapter([string[]] $Name) { Select-Named @($Here.Nics | Where-Object { $_.Technologies -or -not $_.Physical }) $Name 'RDMA adapter' }
function Enable-NetAdapterRdma([string[]] $Name) { Select-RdmaAdapter $Name | ForEach-Object { $_.Rdma = $true } }
function Disable-NetAdapterRdma([string[]] $Name) { Select-RdmaAdapter $Name | ForEach-Object { $_.Rdma = $false } }
function Get-NetAdapterRdma { Select-RdmaAdapter '*' | ForEach-Object { [pscustomobject] @{ Name = $_.Name; Enabled = $_.Rdma } } }
function Enable-NetAdapterQos([string[]] $Name) { Select-Named $Here.Nics $Name 'adapter' | ForEach-Object { $_.Qos = $true } }
function Get-NetAdapterQos { $Here.Nics | ForEach-Object { [pscustomobject] @{ Name = $_.Name; Enabled = $_.Qos } } }
function Get-NetIPAddress([string] $InterfaceAlias, [string] $PolicyStore) {
    if (-not $InterfaceAlias) { return $Here.Addresses.InterfaceAlias | Sort-Object -Unique | ForEach-Object { Get-NetIPAddress $_ } }
    $found = @($Here.Addresses | Where-Object { $_.InterfaceAlias -eq $InterfaceAlias })
    if ($World.Lease -and $PolicyStore -ne 'PersistentStore' -and ($Here.Nics | Where-Object { $_.Name -eq $InterfaceAlias -and $_.Dhcp -eq 'Enabled' -and -not $_.Holder })) {
        $found += [pscustomobject] @{ InterfaceAlias = $InterfaceAlias; IPAddress = $World.Lease; PrefixLength = 24; PrefixOrigin = 'Dhcp' }
    }
    # A cluster keeps its own address on one of its nodes, but not beyond a restart.
    if ($PolicyStore -ne 'PersistentStore' -and $World.Cluster.OwnerNode -eq $Here.Name) {
        $found += foreach ($address in $World.Cluster.Addresses) { $found | Where-Object { (Get-Subnet $_.IPAddress $_.PrefixLength) -eq (Get-Subnet $address $_.PrefixLength) } | Select-Object -First 1 | ForEach-Object { [pscustomobject] @{ InterfaceAlias = $InterfaceAlias; IPAddress = $address; PrefixLength = $_.PrefixLength; PrefixOrigin = 'Manual' } } }
    }
    if ($found) { $found } else { throw "There is no address on $InterfaceAlias." }
}
function New-NetIPAddress([string] $InterfaceAlias, [string] $IPAddress, [int] $PrefixLength, [string] $DefaultGateway) {
    $nic = Select-Named $Here.Nics $InterfaceAlias 'adapter'
    if ($nic.Holder) { throw "$InterfaceAlias belongs to $($nic.Holder)." }
    if ($Here.Addresses.IPAddress -contains $IPAddress) { throw "The object $IPAddress already exists." }
    if ($nic.Dhcp -eq 'Enabled' -and $nic.Status -ne 'Up') { throw 'Inconsistent parameters PolicyStore PersistentStore and Dhcp Enabled' }
    $nic.Dhcp = 'Disabled'
    if ($DefaultGateway -and $Here.Routes.NextHop -contains $DefaultGateway) { throw 'Instance DefaultGateway already exists.' }
    if ($DefaultGateway) { New-NetRoute $nic.Name '0.0.0.0/0' $DefaultGateway }
    $Here.Addresses += [pscustomobject] @{ InterfaceAlias = $nic.Name; IPAddress = $IPAddress; PrefixLength = $PrefixLength; PrefixOrigin = 'Manual' }
}
function Remove-NetIPAddress([string] $InterfaceAlias, [string] $IPAddress, [Parameter(ValueFromPipeline)] $InputObject, [string] $AddressFamily) {
    $gone = if ($AddressFamily) { (Get-NetIPAddress $InterfaceAlias).IPAddress } else { "$IPAddress$($InputObject.IPAddress)" }
    if ($Here.Addresses.IPAddress -notcontains $gone) { throw "The cluster has lost its address $gone." }
    $Here.Addresses = @($Here.Addresses | Where-Object { $_.IPAddress -ne $gone })
}
function Get-NetRoute([string] $InterfaceAlias, [string] $DestinationPrefix = '*', [string] $PolicyStore) {
    $found = @($Here.Routes | Where-Object { (-not $InterfaceAlias -or $_.InterfaceAlias -eq $InterfaceAlias) -and $_.DestinationPrefix -like $DestinationPrefix })
    if ($found -or -not $InterfaceAlias) { $found } else { throw "There is no such route on $InterfaceAlias." }
}
function New-NetRoute([string] $InterfaceAlias, [string] $DestinationPrefix, [string] $NextHop) { $Here.Routes += [pscustomobject] @{ InterfaceAlias = $InterfaceAlias; DestinationPrefix = $DestinationPrefix; NextHop = $NextHop } }
function Remove-NetRoute([string] $InterfaceAlias, [string] $DestinationPrefix, [string] $NextHop, [Parameter(ValueFromPipeline)] $InputObject) {
    $Here.Routes = @($Here.Routes | Where-Object { $_.NextHop -ne "$NextHop$($InputObject.NextHop)" })
}
function Set-NetIPInterface([string[]] $InterfaceAlias, [string] $Dhcp, [int] $InterfaceMetric) {
    foreach ($nic in Select-Named $Here.Nics $InterfaceAlias 'adapter') {
        # Without a link, DHCP stays on in the persistent store, and New-NetIPAddress then fails.
        # See the fixes in the changelog of https://github.com/DoodzProg/PONI for a report of this error.
        if ($Dhcp -eq 'Enabled' -or ($Dhcp -and $nic.Status -eq 'Up')) { $nic.Dhcp = $Dhcp }
        if ($InterfaceMetric) { $nic.Metric = $InterfaceMetric }
    }
}
function Set-DnsClientServerAddress([string] $InterfaceAlias, [string[]] $ServerAddresses, [switch] $ResetServerAddresses) { (Select-Named $Here.Nics $InterfaceAlias 'adapter').Dns = @($ServerAddresses) }
function Set-DnsClient([string[]] $InterfaceAlias, [bool] $RegisterThisConnectionsAddress) { Select-Named $Here.Nics $InterfaceAlias 'adapter' | ForEach-Object { $_.InDns = $RegisterThisConnectionsAddress } }
function Get-NetLbfoTeam([string] $Name = '*') { Select-Named $Here.Teams $Name 'team' }
function New-NetLbfoTeam([string] $Name, [string[]] $TeamMembers, [string] $TeamingMode, [string] $LoadBalancingAlgorithm) {
    $members = Join-Adapter $TeamMembers $Name
    $Here.Teams += [pscustomobject] @{ Name = $Name; Members = $TeamMembers; TeamNics = @($Name); TeamingMode = $TeamingMode; LoadBalancingAlgorithm = $LoadBalancingAlgorithm; Status = 'Up' }
    $Here.Nics += New-Adapter $Name
    $Here.Nics[-1].Frame = $members[0].Frame
}
function Add-NetLbfoTeamNic([string] $Team, [string] $Name, [int] $VlanID) {
    (Select-Named $Here.Teams $Team 'team').TeamNics += $Name
    $Here.Nics += New-Adapter $Name
    $Here.Nics[-1].VlanID = $VlanID
}
function Join-Adapter([string[]] $Name, [string] $To) {
    # A team or virtual switch takes adapters, with what was bound to them.
    $nics = @(Select-Named $Here.Nics $Name 'adapter')
    if ($nics.Holder -ne '') { throw "$Name belong to another team or virtual switch." }
    foreach ($nic in $nics) { $nic.Holder = $To }
    $Here.Addresses = @($Here.Addresses | Where-Object { $Name -notcontains $_.InterfaceAlias })
    $nics
}
function Remove-NetLbfoTeam([string] $Name) { $Here.Teams = @($Here.Teams | Where-Object { $_.Name -ne $Name }); Remove-Adapter $Name $Name }
function Remove-Adapter([string[]] $Name, [string] $Holder) {
    $Here.Nics = @($Here.Nics | Where-Object { $_.Physical -or $Name -notcontains $_.Name })
    $Here.Addresses = @($Here.Addresses | Where-Object { $Name -notcontains $_.InterfaceAlias })
    $Here.Routes = @($Here.Routes | Where-Object { $Name -notcontains $_.InterfaceAlias })
    $Here.Nics | Where-Object { $_.Holder -eq $Holder } | ForEach-Object { $_.Holder = '' }
}
function Get-NetQosPolicy { $Here.Qos }
function New-NetQosPolicy([string] $Name, [int] $NetDirectPortMatchCondition, [switch] $Cluster, [int] $PriorityValue8021Action) { $Here.Qos += [pscustomobject] @{ Name = $Name; NetDirectPortMatchCondition = $NetDirectPortMatchCondition; PriorityValue8021Action = $PriorityValue8021Action } }
function Remove-NetQosPolicy([Parameter(ValueFromPipeline)] $InputObject) { $Here.Qos = @($Here.Qos | Where-Object { $_ -ne $InputObject }) }
function Get-NetQosTrafficClass { $Here.Classes }
function New-NetQosTrafficClass([string] $Name, [int] $Priority, [int] $BandwidthPercentage, [string] $Algorithm) {
    if ($Here.Classes.Priority -contains $Priority) { throw "A traffic class has the priority $Priority." }
    $Here.Classes += [pscustomobject] @{ Name = $Name; Priority = $Priority; BandwidthPercentage = $BandwidthPercentage; Algorithm = $Algorithm }
}
function Remove-NetQosTrafficClass([Parameter(ValueFromPipeline)] $InputObject) { $Here.Classes = @($Here.Classes | Where-Object { $_ -ne $InputObject }) }
function Enable-NetQosFlowControl([int[]] $Priority) { $Here.Lossless = @($Here.Lossless + $Priority | Sort-Object -Unique) }
function Disable-NetQosFlowControl([int[]] $Priority) { $Here.Lossless = @($Here.Lossless | Where-Object { $Priority -notcontains $_ }) }
function Set-NetQosDcbxSetting([bool] $Willing) { $Here.Willing = $Willing }
function New-SmbMultichannelConstraint([string] $ServerName, [string[]] $InterfaceAlias, [switch] $Force) { Select-Named $Here.Nics $InterfaceAlias 'adapter' | Out-Null }
function Grant-SmbShareAccess([string] $Name, [string[]] $AccountName, [string] $AccessRight, [switch] $Force) { }
function New-SmbShare([string] $Name, [string] $Path, [string[]] $FullAccess, [bool] $ContinuouslyAvailable) { Assert-Path $Path }
function Set-SmbPathAcl([string] $ShareName) { }
function Get-SmbClientNetworkInterface { }
function Get-SmbMultichannelConnection {
    # Group policies come from the domain controller, over the same protocol.
    [pscustomobject] @{ ServerName = 'DC.example.com'; ClientRdmaCapable = $false; ServerRdmaCapable = $false }
    $World.Nodes.Keys | Where-Object { $_ -notin 'DC', $Here.Name } | ForEach-Object { [pscustomobject] @{ ServerName = @("$_.example.com", $World.ReachedAt)[[bool] $World.ReachedAt]; ClientRdmaCapable = $World.UsesRdma; ServerRdmaCapable = $true } }
}
function Set-SmbBandwidthLimit([string] $Category, [int64] $BytesPerSecond) { $Here.SmbLimit = $BytesPerSecond }
function Get-SmbBandwidthLimit([string] $Category) { $Here.SmbLimit }
function Remove-SmbBandwidthLimit([Parameter(ValueFromPipeline)] $InputObject) { $Here.SmbLimit = $null }
#endregion

#region Network ATC
function Get-NetIntent { (Get-OwnCluster).Intents }
function Add-NetIntent([string] $Name, [string[]] $AdapterName, [switch] $Management, [switch] $Compute, [switch] $Storage, [int] $ManagementVlan, [int[]] $StorageVlans, $AdapterPropertyOverrides, $StorageOverrides, $SwitchPropertyOverrides, $QoSPolicyOverrides) {
    $intents = @((Get-OwnCluster).Intents | Where-Object { $_ })
    if ($intents.IntentName -contains $Name -or ($intents.With.AdapterName | Where-Object { $AdapterName -contains $_ })) { throw "An intent has the name $Name, or one of its adapters." }
    $World.Cluster | Add-Member -Force -NotePropertyName Intents -NotePropertyValue @($intents + [pscustomobject] @{ IntentName = $Name; With = $PSBoundParameters; States = @() })
    Set-IntendedNetwork $World.Cluster.Intents[-1] $World.Cluster.Nodes.Name
}
function Set-IntendedNetwork($Intent, [string[]] $On) {
    # Network ATC works on every node, and tells of its failures in the status alone.
    $asked = $Here
    $Intent.States = @($Intent.States | Where-Object { $On -notcontains $_.Host }) + @(foreach ($name in $On) {
            $script:Here = $World.Nodes[$name]
            $problem = ''
            try { Set-IntendedAdapter $Intent.IntentName $Intent.With } catch { $problem = "$_" }
            [pscustomobject] @{ IntentName = $Intent.IntentName; Host = $name; ConfigurationStatus = @('Success', 'Failed')[[bool] $problem]; ProvisioningStatus = 'Completed'; Error = $problem }
        })
    $script:Here = $asked
}
function Set-IntendedAdapter([string] $Name, $With) {
    $nics = @(Select-Named $Here.Nics $With.AdapterName 'adapter')
    if ($Here.Classes) { throw 'ConflictingTrafficClass' }
    if ($nics.Holder -ne '') { throw 'AdapterBindingConflict' }
    $overrides = $With.AdapterPropertyOverrides
    $frame = $overrides.JumboPacket ?? 1514
    foreach ($nic in $nics) {
        $nic.Frame = $frame
        # An intent enables RDMA unless an override says otherwise, which is why the labs of https://github.com/microsoft/MSLab set NetworkDirect to 0.
        $nic.Rdma = $nic.Technologies -and $overrides.NetworkDirect -ne 0
        if ($overrides.NetworkDirectTechnology) { Set-NetAdapterAdvancedProperty $nic.Name '*NetworkDirectTechnology' $overrides.NetworkDirectTechnology }
    }
    $lossless = if ($With.QoSPolicyOverrides) { $With.QoSPolicyOverrides.PriorityValue8021Action_SMB } else { 3 }
    if ($With.Storage) { $Here.Willing = $false; $Here.Lossless = @($lossless) }
    if (-not ($With.Management -or $With.Compute)) {
        for ($at = 0; $at -lt $nics.Count; $at++) { $nics[$at].VlanID = $With.StorageVlans[$at] }
        return
    }
    $addresses = @($Here.Addresses | Where-Object { $With.AdapterName -contains $_.InterfaceAlias })
    $switch_ = "$(@('Compute', 'Converged')[$With.Management -or $With.Storage])Switch($Name)"
    New-VMSwitch -Name $switch_ -NetAdapterName $With.AdapterName -MinimumBandwidthMode 'None' -EnableIov ([bool] $With.SwitchPropertyOverrides.EnableIov) -EnableEmbeddedTeaming $true
    if ($With.Management) {
        Add-IntendedAdapter $switch_ "vManagement($Name)" $With.ManagementVlan 1514
        # The address moves with its route.
        if ($addresses) { $Here.Nics[-1].Dhcp = 'Disabled' }
        $addresses | ForEach-Object { $_.InterfaceAlias = "vManagement($Name)"; $Here.Addresses += $_ }
        $Here.Routes | Where-Object { $With.AdapterName -contains $_.InterfaceAlias } | ForEach-Object { $_.InterfaceAlias = "vManagement($Name)" }
    }
    if ($With.Storage) { for ($at = 0; $at -lt $nics.Count; $at++) { Add-IntendedAdapter $switch_ "vSMB($Name#$($nics[$at].Name))" $With.StorageVlans[$at] $frame } }
}
function Add-IntendedAdapter([string] $To, [string] $Name, [int] $Vlan, [int] $Frame) {
    $nic = New-VMNic $Name $To
    # Not as VLAN setting, as everybody else.
    $nic.IsolationSetting.IsolationMode = @('None', 'Vlan')[$Vlan -gt 0]
    $nic.IsolationSetting.DefaultIsolationID = $Vlan
    $nic.DeviceId = New-Id "$($Here.Name) adapter $Name"
    ($Here.Switches | Where-Object { $_.Name -eq $To }).HostNics += $nic
    $Here.Nics += New-Adapter $Name
    $Here.Nics[-1].Frame = $Frame
}
function Get-NetIntentStatus { (Get-OwnCluster).Intents.States }
function Set-NetIntentRetryState([string] $Name, [string] $NodeName) { (Get-OwnCluster).Intents | Where-Object { $_.IntentName -eq $Name } | ForEach-Object { Set-IntendedNetwork $_ $NodeName } }
function Set-NetIntent($GlobalClusterOverrides) { (Get-OwnCluster) | Add-Member -Force -NotePropertyName Overrides -NotePropertyValue $GlobalClusterOverrides }
function New-NetIntentAdapterPropertyOverrides([int] $JumboPacket, [int] $NetworkDirect, [int] $NetworkDirectTechnology) { [pscustomobject] $PSBoundParameters }
function New-NetIntentQoSPolicyOverrides([byte] $PriorityValue8021Action_SMB, [byte] $BandwidthPercentage_SMB, [byte] $PriorityValue8021Action_Cluster, [byte] $BandwidthPercentage_Cluster) { [pscustomobject] $PSBoundParameters }
function New-NetIntentStorageOverrides([bool] $EnableAutomaticIPGeneration) { [pscustomobject] $PSBoundParameters }
function New-NetIntentSwitchConfigurationOverrides([bool] $EnableIov, [string] $LoadBalancingAlgorithm) { [pscustomobject] $PSBoundParameters }
function New-NetIntentGlobalClusterOverrides([bool] $EnableNetworkNaming, [bool] $EnableLiveMigrationNetworkSelection, [bool] $EnableVirtualMachineMigrationPerformanceSelection, [string] $VirtualMachineMigrationPerformanceOption, [byte] $MaximumVirtualMachineMigrations) { [pscustomobject] $PSBoundParameters }
function Add-NewNetwork {
    # A cluster finds the networks that its nodes get later.
    $nodes = @((Get-OwnCluster).Nodes | ForEach-Object { $World.Nodes[$_.Name] })
    foreach ($subnet in @($nodes.Addresses | ForEach-Object { Get-Subnet $_.IPAddress $_.PrefixLength } | Sort-Object -Unique | Where-Object { $World.Cluster.Networks.Subnet -notcontains $_ })) {
        $at = $World.Cluster.Networks.Count + 1
        $World.Cluster.Networks += New-SimulatedNetwork "$(Get-LocalName 'Cluster Network') $at" $subnet
    }
}
#endregion
