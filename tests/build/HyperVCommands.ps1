# What the Hyper-V commands do to the simulated servers, or tell of them. SimulatedCluster.psm1 reads this file.

function Get-VMHost { $Here.Host }
function Enable-VMMigration { }
function Set-VMHost([string] $VirtualMachinePath, [string] $VirtualHardDiskPath, [int] $MaximumVirtualMachineMigrations, [ValidateSet('CredSSP', 'Kerberos')] [string] $VirtualMachineMigrationAuthenticationType, [ValidateSet('TCPIP', 'Compression', 'SMB')] [string] $VirtualMachineMigrationPerformanceOption, [string[]] $ComputerName = $Here.Name) {
    if ($PSBoundParameters.ContainsKey('VirtualMachinePath')) { Assert-Path $VirtualMachinePath }
    foreach ($server in Select-Named $World.Nodes.Values $ComputerName 'server') {
        foreach ($name in $PSBoundParameters.Keys -ne 'ComputerName') { $server.Host.$name = $PSBoundParameters[$name] }
    }
}
function Get-VMSwitch([string] $Name = '*') { Select-Named $Here.Switches $Name 'virtual switch' }
function New-VMSwitch([string] $Name, [string] $SwitchType = 'External', [string[]] $NetAdapterName, [bool] $AllowManagementOS, [string] $MinimumBandwidthMode, [bool] $EnableIov, [bool] $EnableEmbeddedTeaming) {
    if ($NetAdapterName.Count -gt 1 -and -not $EnableEmbeddedTeaming) { throw 'Several adapters need embedded teaming.' }
    if ($World.Version -ge '2022' -and $World.Version -ne '2008r2' -and ($Here.Teams.Name | Where-Object { $NetAdapterName -contains $_ })) { throw 'From Windows Server 2022 on, no virtual switch works on an LBFO team.' }
    if (-not $MinimumBandwidthMode) { $MinimumBandwidthMode = $EnableIov ? 'None' : 'Weight' }
    if ($NetAdapterName) { Join-Adapter $NetAdapterName $Name | Out-Null }
    $below = @($Here.Nics | Where-Object { $NetAdapterName -contains $_.Name })
    $Here.Switches += [pscustomobject] @{
        Name = $Name; Id = New-Id "$($Here.Name) switch $Name"; SwitchType = $SwitchType; Uplinks = @($NetAdapterName); NetAdapterInterfaceDescriptions = @($below.InterfaceDescription); NetAdapterInterfaceGuid = @($below | ForEach-Object { $_.InterfaceGuid }); BandwidthReservationMode = $MinimumBandwidthMode; EmbeddedTeamingEnabled = $EnableEmbeddedTeaming; IovEnabled = $EnableIov
        LoadBalancingAlgorithm = @('HyperVPort', 'Dynamic')[$World.Version -eq '2016']; DefaultFlowMinimumBandwidthWeight = 0; HostNics = @()
    }
    Add-Member -InputObject $Here.Switches[-1] -MemberType ScriptProperty -Name AllowManagementOS -Value { [bool] $this.HostNics }
    if ($AllowManagementOS -and $NetAdapterName) { Add-VMNetworkAdapter -ManagementOS -Name $Name -SwitchName $Name }
}
function Set-VMSwitch([string] $Name, [int] $DefaultFlowMinimumBandwidthWeight) {
    $found = Select-Named $Here.Switches $Name 'virtual switch'
    if ($found.BandwidthReservationMode -in 'Absolute', 'None') { throw "$Name does not use weights." }
    $found.DefaultFlowMinimumBandwidthWeight = $DefaultFlowMinimumBandwidthWeight
}
function Remove-VMSwitch([string] $Name, [switch] $Force) {
    $gone = Select-Named $Here.Switches $Name 'virtual switch'
    $Here.Switches = @($Here.Switches | Where-Object { $_ -ne $gone })
    Remove-Adapter @($gone.HostNics | ForEach-Object { "vEthernet ($($_.Name))" }) $Name
}
function Select-VMNic([string] $VMName, [bool] $OfHost, [string] $Name) { Select-Named $(if ($OfHost) { $Here.Switches.HostNics } else { (Select-Named $Here.VMs $VMName 'VM').NetworkAdapters }) $Name 'virtual NIC' }
function New-VMNic([string] $Name, [string] $SwitchName, [string] $VMName) {
    [pscustomobject] @{
        Name = $Name; SwitchName = $SwitchName; VMName = $VMName; IovWeight = 0; PhysicalNic = ''; DeviceId = New-Id "$($Here.Name) adapter vEthernet ($Name)"; MacAddress = '00155D000000'; DynamicMacAddressEnabled = $true; IPAddresses = @()
        BandwidthSetting = [pscustomobject] @{ MinimumBandwidthWeight = 0 }; VlanSetting = [pscustomobject] @{ OperationMode = 'Untagged'; AccessVlanId = 0 }; IsolationSetting = [pscustomobject] @{ IsolationMode = 'None'; DefaultIsolationID = 0 }
    }
}
function Get-VMNetworkAdapter([string] $VMName, [switch] $ManagementOS, [switch] $All, [string] $Name = '*') { if ($All) { $Here.VMs.NetworkAdapters; $Here.Switches.HostNics } else { Select-VMNic $VMName $ManagementOS $Name } }
function Add-VMNetworkAdapter([string] $VMName, [switch] $ManagementOS, [string] $Name, [string] $SwitchName) {
    $switch_ = Select-Named $Here.Switches $SwitchName 'virtual switch'
    $nic = New-VMNic $Name $SwitchName $VMName
    if ($ManagementOS) { $switch_.HostNics += $nic; $Here.Nics += New-Adapter "vEthernet ($Name)" } else { (Select-Named $Here.VMs $VMName 'VM').NetworkAdapters += $nic }
}
function Remove-VMNetworkAdapter([Parameter(ValueFromPipeline)] $InputObject, [string] $VMName, [switch] $ManagementOS, [string] $Name) {
    if ($ManagementOS) {
        $gone = Select-VMNic '' $true $Name
        foreach ($virtualSwitch in $Here.Switches) { $virtualSwitch.HostNics = @($virtualSwitch.HostNics | Where-Object { $_ -ne $gone }) }
        Remove-Adapter "vEthernet ($Name)" ''
        return
    }
    $vm = Select-Named $Here.VMs "$VMName$($InputObject.VMName)" 'VM'
    $vm.NetworkAdapters = @($vm.NetworkAdapters | Where-Object { -not $VMName -and $_ -ne $InputObject })
}
function Set-VMNetworkAdapter([string] $VMName, [switch] $ManagementOS, [string] $Name, [int] $MinimumBandwidthWeight, [int] $IovWeight, [string] $StaticMacAddress, [string] $IeeePriorityTag, $VMNetworkAdapter) {
    $nic = $VMNetworkAdapter ?? (Select-VMNic $VMName $ManagementOS $Name)
    if ($MinimumBandwidthWeight) { $nic.BandwidthSetting.MinimumBandwidthWeight = $MinimumBandwidthWeight }
    if ($IovWeight) { $nic.IovWeight = $IovWeight }
    if ($StaticMacAddress) { $nic.MacAddress = $StaticMacAddress; $nic.DynamicMacAddressEnabled = $false }
}
function Set-VMNetworkAdapterVlan([string] $VMName, [switch] $ManagementOS, [string] $VMNetworkAdapterName, [switch] $Access, [switch] $Untagged, [int] $VlanId) {
    $setting = (Select-VMNic $VMName $ManagementOS $VMNetworkAdapterName).VlanSetting
    $setting.OperationMode = @('Untagged', 'Access')[[bool] $Access]
    $setting.AccessVlanId = $VlanId
}
function Set-VMNetworkAdapterTeamMapping([switch] $ManagementOS, [string] $VMNetworkAdapterName, [string] $PhysicalNetAdapterName) { (Select-VMNic '' $ManagementOS $VMNetworkAdapterName).PhysicalNic = (Select-Named $Here.Nics $PhysicalNetAdapterName 'adapter').Name }
function Get-VMSan([string] $Name = '*') { Select-Named $Here.Sans $Name 'virtual SAN' }
function New-VMSan([string] $Name, [string[]] $WorldWideNodeName, [string[]] $WorldWidePortName) { $Here.Sans += [pscustomobject] @{ Name = $Name; HBAs = @($WorldWidePortName | ForEach-Object { [pscustomobject] @{ PortAddress = $_ } }) } }
function Remove-VMSan([string] $Name) { $Here.Sans = @($Here.Sans | Where-Object { $_.Name -ne $Name }) }
function Get-VM([string] $Name = '*', [string[]] $ComputerName) { Select-Named $(if ($ComputerName) { $ComputerName | ForEach-Object { $World.Nodes[$_].VMs } } else { $Here.VMs }) $Name 'VM' }
function New-VM([string] $Name, [string] $Path, [int64] $MemoryStartupBytes, [int] $Generation = 1, [string] $VHDPath, [switch] $NoVHD) {
    $servers = @($World.Nodes.Values).Where({ (Find-Cluster $_.Name) -eq (Find-Cluster $Here.Name) })
    if ($servers.VMs.Name -contains $Name) { throw "A node has a VM $Name already." }
    if ($VHDPath) { Assert-Path $VHDPath }
    $Here.VMs += [pscustomobject] @{
        Name = $Name; Id = (New-Id "VM $Name").Trim('{}'); Path = $Path; State = 'Off'; ComputerName = $Here.Name; Version = $Builds[$World.Version].VmVersion; IsClustered = $false; Generation = $Generation; ProcessorCount = 1; MemoryStartup = $MemoryStartupBytes; DynamicMemoryEnabled = $false; MemoryMinimum = 0; MemoryMaximum = 0; CompatibilityForMigrationEnabled = $false; CompatibilityForMigrationMode = 'MinimumFeatureSet'
        NetworkAdapters = @(New-VMNic (Get-LocalName 'Network Adapter') '' $Name); HardDrives = @(if ($VHDPath) { New-HardDrive $VHDPath }); Dvds = @(if ($Generation -eq 1) { [pscustomobject] @{ VMName = $Name; Path = $null } }); FibreChannelHostBusAdapters = @(); Guardian = @(); TpmEnabled = $false
        Checkpoints = 'Production'; StopAction = 'Save'; Replica = ''
        Services = @(foreach ($id in '2497F4DE-E9FA-4204-80E4-4B75C46419C0', '9F8233AC-BE49-4C79-8EE3-E7E1985B2077') { [pscustomobject] @{ Id = "Microsoft:$Name\$id"; Enabled = $true } })
    }
}
function Remove-VM([string] $Name, [switch] $Force, [Parameter(ValueFromPipeline)] $InputObject) {
    if ($InputObject.State -eq 'Running') { throw "$($InputObject.Name) is running." }
    $server = $InputObject ? $World.Nodes[$InputObject.ComputerName] : $Here
    $server.VMs = @($server.VMs | Where-Object { $_.Name -ne "$Name$($InputObject.Name)" })
}
function New-VHD([string] $Path, [uint64] $SizeBytes, [switch] $Fixed, [switch] $Dynamic, [switch] $Differencing, [string] $ParentPath) { 
    if (Test-Path -LiteralPath $Path) { throw "$Path exists." }
    $header = [ordered] @{ ParentPath = $ParentPath; VhdFormat = $Path.Split('.')[-1].ToUpper(); VhdType = $(if ($Fixed) { 'Fixed' } elseif ($Differencing) { 'Differencing' } else { 'Dynamic' }); Size = $SizeBytes; FileSize = 4MB }
    [IO.File]::WriteAllText((New-ParentFolder $Path), "$(ConvertTo-Json $header -Compress)`n")
}
function New-HardDrive([string] $Path) { [pscustomobject] @{ Path = $Path; ControllerType = 'SCSI'; ControllerNumber = 0; ControllerLocation = 0; SupportPersistentReservations = $false; DiskNumber = $null } }
function Get-VMHardDiskDrive([string] $VMName) { (Select-Named $Here.VMs $VMName 'VM').HardDrives }
function Add-VMHardDiskDrive([string] $VMName, [Parameter(ValueFromPipeline)] $InputObject, [string] $Path, [string] $ControllerType, [int] $ControllerNumber, [int] $ControllerLocation, [switch] $SupportPersistentReservations) {
    Assert-Path $Path
    $drive = New-HardDrive $Path
    $drive.SupportPersistentReservations = [bool] $SupportPersistentReservations
    ($InputObject ?? (Select-Named $Here.VMs $VMName 'VM')).HardDrives += $drive
}
function Set-VMProcessor(
    [string] $VMName,
    [Parameter(ValueFromPipeline)] $InputObject,
    [int] $Count,
    [bool] $CompatibilityForMigrationEnabled,
    [string] $CompatibilityForMigrationMode
) {
    $vm = $InputObject ?? (Select-Named $Here.VMs $VMName 'VM')
    if ($CompatibilityForMigrationEnabled -and $vm.State -eq 'Running') { throw "$($vm.Name) is running." }
    if ($Count) { $vm.ProcessorCount = $Count }
    $vm.CompatibilityForMigrationEnabled = $CompatibilityForMigrationEnabled
    if (-not $CompatibilityForMigrationMode) { return }
    if ([version] $vm.Version -lt '10.0') { throw "$($vm.Name) is too old for this mode." }
    $vm.CompatibilityForMigrationMode = $CompatibilityForMigrationMode
}
function Update-VMVersion([Parameter(ValueFromPipeline)] $InputObject, [switch] $Force) {
    if ($InputObject.State -ne 'Off') { throw "$($InputObject.Name) is not off." }
    $InputObject.Version = $Builds[$World.Version].VmVersion
}
function Set-VMMemory([string] $VMName, [bool] $DynamicMemoryEnabled, [int64] $MinimumBytes, [int64] $MaximumBytes, [int64] $StartupBytes) {
    $vm = Select-Named $Here.VMs $VMName 'VM'
    if ($StartupBytes) { $vm.MemoryStartup = $StartupBytes }
    $vm.DynamicMemoryEnabled = $DynamicMemoryEnabled
    $vm.MemoryMinimum = $MinimumBytes
    $vm.MemoryMaximum = $MaximumBytes
}
function Set-VM([string] $Name, [string] $CheckpointType, [string] $AutomaticStopAction, [string] $AutomaticStartAction, [string] $NewVMName, [Parameter(ValueFromPipeline)] $InputObject) {
    $vm = $InputObject ?? (Select-Named $Here.VMs $Name 'VM')
    if ($NewVMName) { $vm.Name = $NewVMName }
    if ($CheckpointType) { $vm.Checkpoints = $CheckpointType }
    if ($AutomaticStopAction) { $vm.StopAction = $AutomaticStopAction }
}
function Get-VMReplication([string] $ComputerName) { $World.Nodes[$ComputerName].VMs | Where-Object { $_.Replica } | ForEach-Object { [pscustomobject] @{ VMName = $_.Name } } }
function Enable-VMReplication([string] $VMName, [string] $ComputerName, [string] $ReplicaServerName, [int] $ReplicaServerPort, [string] $AuthenticationType, [string] $CertificateThumbprint, [bool] $EnableWriteOrderPreservationAcrossDisks, [int] $ReplicationFrequencySec) {
    if (-not $ReplicaServerName) { throw 'There is no replica server.' }
    $order = if ($EnableWriteOrderPreservationAcrossDisks) { ', in order' }
    (Select-Named $World.Nodes[$ComputerName].VMs $VMName 'VM').Replica = "${ReplicaServerName}:$ReplicaServerPort, $ReplicationFrequencySec s$order"
}
function Start-VMInitialReplication([string] $VMName, [string] $ComputerName) { if (-not (Select-Named $World.Nodes[$ComputerName].VMs $VMName 'VM').Replica) { throw "$VMName has no replica." } }
function Remove-VMReplication([string] $VMName, [string] $ComputerName) { (Select-Named $World.Nodes[$ComputerName].VMs $VMName 'VM').Replica = '' }
function Get-VMIntegrationService([string] $VMName) { (Select-Named $Here.VMs $VMName 'VM').Services }
function Disable-VMIntegrationService([Parameter(ValueFromPipeline)] $InputObject) { process { $InputObject.Enabled = $false } }
function Get-VMDvdDrive([string] $VMName, [Parameter(ValueFromPipeline)] $InputObject) { if ($InputObject) { $InputObject.Dvds } else { (Select-Named $Here.VMs $VMName 'VM').Dvds } }
function Add-VMDvdDrive([string] $VMName, [string] $Path) { (Select-Named $Here.VMs $VMName 'VM').Dvds += [pscustomobject] @{ VMName = $VMName; Path = $Path } }
function Set-VMDvdDrive([string] $VMName, [Parameter(ValueFromPipeline)] $InputObject, [string] $Path) { $(if ($InputObject) { $InputObject } else { (Select-Named $Here.VMs $VMName 'VM').Dvds[0] }).Path = $Path }
function Set-VMFirmware([string] $VMName, $FirstBootDevice, [string] $EnableSecureBoot, [string] $SecureBootTemplate) { if ((Select-Named $Here.VMs $VMName 'VM').Generation -ne 2) { throw "$VMName has no UEFI." } }
function Set-VMKeyProtector([string] $VMName, [switch] $NewLocalKeyProtector) {
    # A node generates its two certificates once. After a reinstallation, it generates different ones.
    $Here.HasCertificateStore = $true
    $ownPattern = "$($Here.Name)-*"
    if (-not (@($Here.Certificates.Thumbprint) -like $ownPattern)) { $Here.Certificates += 1, 2 | ForEach-Object { [pscustomobject] @{ Thumbprint = "$($Here.Name)-$($World.Changes)-$_" } } }
    (Select-Named $Here.VMs $VMName 'VM').Guardian = @($Here.Certificates.Thumbprint) -like $ownPattern
}
function Get-VMSecurity([string] $VMName, [Parameter(ValueFromPipeline)] $InputObject) { if ($InputObject) { $InputObject } else { Select-Named $Here.VMs $VMName 'VM' } }
function Enable-VMTPM([string] $VMName) { $vm = Select-Named $Here.VMs $VMName 'VM'; if (-not $vm.Guardian) { throw "$VMName has no key protector." }; $vm.TpmEnabled = $true }
function Get-VMFibreChannelHba([string] $VMName) { (Select-Named $Here.VMs $VMName 'VM').FibreChannelHostBusAdapters }
function Add-VMFibreChannelHba([string] $VMName, [string] $SanName, [string] $WorldWideNodeNameSetA, [string] $WorldWidePortNameSetA, [string] $WorldWideNodeNameSetB, [string] $WorldWidePortNameSetB) { (Select-Named $Here.VMs $VMName 'VM').FibreChannelHostBusAdapters += [pscustomobject] @{ SanName = (Select-Named $Here.Sans $SanName 'virtual SAN').Name; WorldWidePortNameSetA = $WorldWidePortNameSetA; WorldWidePortNameSetB = $WorldWidePortNameSetB } }
