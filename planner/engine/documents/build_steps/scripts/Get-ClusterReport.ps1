<#
.SYNOPSIS
Writes the configuration and current health of a Hyper-V failover cluster to a single text file. The script makes no changes to the cluster.
.DESCRIPTION
Run this script as an administrator on a node, or use -Cluster to run it from any Windows computer. You need administrator rights on all nodes, and Windows Remote Management must be enabled between them (the default). The nodes must run Windows Server 2012 R2 or later. No other software is required.

Review the file before you send it. Each section is named after the command or class that returned the data, so you can verify every value. The "problems" section lists anything that could not be read and explains why.

The file contains the names of servers, networks, VMs and folders, as well as IP addresses and serial numbers. It does not contain passwords, keys or CHAP secrets. The only data collected from inside the VMs is the name and version of the operating system and the IP addresses.
.PARAMETER Cluster
The name of the cluster or one of its nodes. Use the fully qualified name if the cluster is in another domain. You can omit this parameter when you run the script on a node.
.PARAMETER Path
The output file or folder. By default, the file is saved in the same folder as this script, and its name consists of the cluster name and the date.
.PARAMETER Credential
An account with administrator rights on all nodes. Use this parameter if your own account does not have these rights.
.PARAMETER NoVMNames
Omits VM names, files and IP addresses, and the names of groups that contain VMs. Each VM gets an alias such as VM-1a2b3c4d, which is the same in every report. Volumes, disks and networks keep their names.
.EXAMPLE
powershell -ExecutionPolicy Bypass -File .\Get-ClusterReport.ps1
.EXAMPLE
.\Get-ClusterReport.ps1 -Cluster CLU-HV01 -NoVMNames
#>
#Requires -Version 4.0
[CmdletBinding()]
param(
    [string] $Cluster,
    [string] $Path,
    [pscredential] $Credential,
    [switch] $NoVMNames
)
$version = '1.2'
# Every version of Windows lacks some of the values below. That is no error, whatever your profile says.
Set-StrictMode -Off

# This block runs on the nodes. It returns finished text, because objects lose types and inner values on their way to another computer.
$read = {
    param([string] $Part, [bool] $NoVMNames)
    if ($PSVersionTable.PSVersion.Major -lt 4) { throw 'Windows Server 2012 R2 or later is needed.' }
    # One value that cannot be read must not end the others, whatever this computer prefers.
    $ErrorActionPreference = 'Continue'
    $WarningPreference = $ProgressPreference = 'SilentlyContinue'
    $report = [ordered] @{}
    $problems = New-Object -TypeName Collections.ArrayList
    $absent = New-Object -TypeName Collections.ArrayList
    $aliases = @{}

    function ConvertTo-Text($Value, [string] $Indent) {
        # JSON, with short objects on one line. ConvertTo-Json needs a line for each value.
        if ($null -eq $Value) { return 'null' }
        if ($Value -is [bool]) { return "$Value".ToLowerInvariant() }
        if ($Value -is [datetime]) { $Value = $Value.ToUniversalTime().ToString('yyyy-MM-ddTHH:mm:ssZ', [Globalization.CultureInfo]::InvariantCulture) }
        $isText = $Value -is [string]
        if (-not $isText -and ($Value -is [Collections.IDictionary] -or $Value -is [Collections.IEnumerable])) {
            $deeper = "$Indent  "
            if ($Value -is [Collections.IDictionary]) { $open, $close = '{', '}'; $items = @(foreach ($key in $Value.Keys) { "`"$key`": $(ConvertTo-Text $Value[$key] $deeper)" }) }
            else { $open, $close = '[', ']'; $items = @(foreach ($each in $Value) { ConvertTo-Text $each $deeper }) }
            $line = $items -join ', '
            if ($line.Length -le 200 -and -not $line.Contains("`n")) { return "$open$line$close" }
            return "$open`n$deeper$($items -join ",`n$deeper")`n$Indent$close"
        }
        # Numbers have the type codes 5 to 15. Enumerations have them too, but are written as words.
        if (-not $isText -and $Value -isnot [enum] -and 5..15 -contains [int] [Type]::GetTypeCode($Value.GetType())) { return $Value.ToString([Globalization.CultureInfo]::InvariantCulture) }
        # Some texts of the registry go on after their end, which is a zero.
        '"' + ("$Value".Split([char] 0)[0].Replace('\', '\\').Replace('"', '\"') -replace '[\x01-\x1f]+', ' ').Trim() + '"'
    }

    function Add-Problem([string] $Name, $Record) {
        # Older versions lack some commands, and a server without a feature lacks its classes. That is no fault.
        $cause = $Record.Exception
        if ($cause -is [Management.Automation.CommandNotFoundException] -or 'InvalidNamespace', 'InvalidClass', 'NotSupported' -contains "$($cause.NativeErrorCode)") {
            if ($absent -notcontains $Name) { [void] $absent.Add($Name) }
            return
        }
        # A message may name a VM or its folder.
        $message = if ($NoVMNames) { '{0}: {1} 0x{2:X8}' -f $Record.CategoryInfo.Category, $cause.GetType().Name, $cause.HResult } else { "$Record" }
        [void] $problems.Add([ordered] @{ reading = $Name; message = $message })
    }

    function Select-Value($From, [string[]] $Names) {
        # The named properties and no others. This version of Windows may lack some.
        if ($null -eq $From) { return }
        $values = [ordered] @{}
        foreach ($name in $Names) { if ($From.PSObject.Properties[$name]) { $values[$name] = $From.$name } }
        $values
    }

    function Add-Section([string] $Name, [scriptblock] $Code, [string[]] $Keep, [switch] $Single) {
        # An empty list says that there is nothing. null says that it could not be read.
        $found = New-Object -TypeName Collections.ArrayList
        $failed = $false
        try {
            & $Code 2>&1 | ForEach-Object {
                if ($null -eq $_) { return }
                if ($_ -is [Management.Automation.ErrorRecord]) { $failed = $true; Add-Problem $Name $_ }
                elseif ($Keep) { [void] $found.Add((Select-Value $_ $Keep)) }
                else { [void] $found.Add($_) }
            }
        }
        catch { $failed = $true; Add-Problem $Name $_ }
        $report[$Name] = if ($Single) { $found | Select-Object -First 1 } elseif ($found.Count -or -not $failed) { , $found }
    }

    function ConvertTo-Alias([string] $Id) { "VM-$($Id.Trim('{}').Split('-')[0].ToLowerInvariant())" }

    function Hide-Name([string] $Name) {
        # People name groups and rules after VMs, so a name that is not known to be harmless gets a number.
        if (-not $NoVMNames -or -not $Name) { return $Name }
        if (-not $aliases[$Name]) { $aliases[$Name] = "Group $($aliases.Count + 1)" }
        $aliases[$Name]
    }

    function Get-TypeName($Resource) {
        # Windows translates the display name of a resource type, but not its name.
        if ($Resource.ResourceType.Name) { "$($Resource.ResourceType.Name)" } else { "$($Resource.ResourceType)" }
    }

    function Read-Cluster {
        Add-Section 'Get-Cluster' -Single { Get-Cluster } -Keep Name, Domain, AdministrativeAccessPoint, ClusterFunctionalLevel, SharedVolumesRoot, BlockCacheSize, DynamicQuorum, SameSubnetDelay, SameSubnetThreshold, CrossSubnetDelay, CrossSubnetThreshold, ClusterEnforcedAntiAffinity, MaximumParallelMigrations, AutoBalancerMode, PreferredSite, S2DEnabled
        Add-Section 'Get-ClusterNode' { Get-ClusterNode } -Keep Name, State, NodeWeight, DynamicWeight, MajorVersion, MinorVersion, BuildNumber
        Add-Section 'Get-ClusterFaultDomain' { Get-ClusterFaultDomain } -Keep Name, Type, ParentName, Location
        Add-Section 'Get-ClusterNetwork' { Get-ClusterNetwork } -Keep Name, Id, Address, AddressMask, Ipv6Addresses, Ipv6PrefixLengths, Role, Metric, AutoMetric, State
        Add-Section 'Get-ClusterNetworkInterface' { Get-ClusterNetworkInterface } -Keep Node, Network, Adapter, AdapterId, Ipv4Addresses, Ipv6Addresses, DhcpEnabled, State
        Add-Section 'Get-ClusterQuorum' -Single { Get-ClusterQuorum } -Keep QuorumType, QuorumResource
        # Groups come before what refers to them: only then are the names to hide known.
        Add-Section 'Get-ClusterGroup' {
            $ids = @{}
            $owners = @{}
            foreach ($resource in Get-ClusterResource | Where-Object { (Get-TypeName $_) -eq 'Virtual Machine' }) {
                $group = "$($resource.OwnerGroup)"
                $resource | Get-ClusterParameter -Name VmID | ForEach-Object { $ids[$group] = "$($_.Value)" }
                $owners[$group] = @(($resource | Get-ClusterOwnerNode).OwnerNodes | ForEach-Object { "$_" })
                $aliases[$group] = ConvertTo-Alias "$($ids[$group])"
            }
            foreach ($group in Get-ClusterGroup) {
                $values = Select-Value $group Name, GroupType, State, OwnerNode, Priority
                if ($ids[$group.Name]) {
                    $values.VmID = $ids[$group.Name]
                    $values.PossibleOwners = $owners[$group.Name]
                }
                elseif ("$($group.GroupType)" -notmatch '^(VirtualMachine|111)$') { $aliases[$group.Name] = $group.Name }
                $values.Name = Hide-Name $group.Name
                $values.AntiAffinityClassNames = @($group.AntiAffinityClassNames | Where-Object { $_ } | ForEach-Object { Hide-Name $_ })
                $values
            }
        }
        Add-Section 'Get-ClusterAffinityRule' {
            Get-ClusterAffinityRule | ForEach-Object { [ordered] @{ Name = Hide-Name $_.Name; RuleType = "$($_.RuleType)"; Enabled = $_.Enabled; SoftAntiAffinity = $_.SoftAntiAffinity; Groups = @($_.Groups | ForEach-Object { Hide-Name $_ }) } }
        }
        Add-Section 'Get-ClusterGroupSet' {
            Get-ClusterGroupSet | ForEach-Object { [ordered] @{ Name = Hide-Name $_.Name; GroupNames = @($_.GroupNames | ForEach-Object { Hide-Name $_ }); ProviderNames = @($_.ProviderNames | ForEach-Object { Hide-Name $_ }) } }
        }
        # No other parameter of a resource is read: a cloud witness, for one, has its key among them.
        $wanted = @{
            'IP Address' = 'Address', 'SubnetMask', 'Network', 'EnableDhcp'
            'IPv6 Address' = 'Address', 'PrefixLength', 'Network'
            'Network Name' = @('DnsName')
            'Distributed Network Name' = @('DnsName')
            'File Share Witness' = @('SharePath')
            'Physical Disk' = 'DiskIdGuid', 'DiskSignature', 'VirtualDiskName'
        }
        Add-Section 'Get-ClusterResource' {
            foreach ($resource in Get-ClusterResource | Where-Object { (Get-TypeName $_) -notlike 'Virtual Machine*' }) {
                $values = Select-Value $resource Name, ResourceType, OwnerGroup, State, IsCoreResource
                $values.OwnerGroup = Hide-Name "$($resource.OwnerGroup)"
                $values.ResourceType = Get-TypeName $resource
                $names = $wanted[$values.ResourceType]
                if ($names) {
                    $parameters = [ordered] @{}
                    $resource | Get-ClusterParameter | Where-Object { $names -contains $_.Name } | ForEach-Object { $parameters[$_.Name] = $_.Value }
                    $values['Get-ClusterParameter'] = $parameters
                }
                $values
            }
        }
        Add-Section 'Get-ClusterResourceType' -Single {
            $values = [ordered] @{ Name = 'Virtual Machine' }
            Get-ClusterResourceType -Name 'Virtual Machine' | Get-ClusterParameter | Where-Object { $_.Name -like 'Migration*' } | ForEach-Object { $values[$_.Name] = $_.Value }
            $values
        }
        Add-Section 'Get-ClusterSharedVolume' {
            foreach ($volume in Get-ClusterSharedVolume) {
                if (-not $volume.SharedVolumeInfo) { Select-Value $volume Name, State, OwnerNode }
                foreach ($info in $volume.SharedVolumeInfo) {
                    $values = Select-Value $volume Name, State, OwnerNode
                    $values.FriendlyVolumeName = $info.FriendlyVolumeName
                    foreach ($name in 'Name', 'FileSystem', 'Size', 'FreeSpace') { $values["Partition.$name"] = $info.Partition.$name }
                    $values
                }
            }
        }
        Add-Section 'Get-ClusterSharedVolumeState' { Get-ClusterSharedVolumeState } -Keep Name, Node, StateInfo, FileSystemRedirectedIOReason, BlockRedirectedIOReason
        Add-Section 'Get-StoragePool' { Get-StoragePool | Where-Object { -not $_.IsPrimordial } } -Keep FriendlyName, Size, AllocatedSize, HealthStatus, FaultDomainAwarenessDefault
        Add-Section 'Get-VirtualDisk' {
            $layout = 'FriendlyName', 'Size', 'ResiliencySettingName', 'NumberOfDataCopies', 'PhysicalDiskRedundancy', 'ProvisioningType'
            foreach ($disk in Get-VirtualDisk) {
                $values = Select-Value $disk ($layout + 'FootprintOnPool', 'HealthStatus', 'DetachedReason')
                # A volume with tiers has no resiliency of its own: the tiers have it.
                $values['Get-StorageTier'] = @(Get-StorageTier -VirtualDisk $disk -ErrorAction SilentlyContinue | ForEach-Object { Select-Value $_ ($layout + 'MediaType') })
                $values
            }
        }
    }

    function Read-Server {
        $registry = 'HKLM:\SYSTEM\CurrentControlSet'
        Add-Section 'Win32_ComputerSystem' -Single { Get-CimInstance -ClassName Win32_ComputerSystem } -Keep Manufacturer, Model, PartOfDomain, Domain, DomainRole, NumberOfProcessors, NumberOfLogicalProcessors, TotalPhysicalMemory, HypervisorPresent
        Add-Section 'Win32_BIOS' -Single { Get-CimInstance -ClassName Win32_BIOS } -Keep SMBIOSBIOSVersion, SerialNumber, ReleaseDate
        Add-Section 'Win32_Processor' { Get-CimInstance -ClassName Win32_Processor } -Keep SocketDesignation, Manufacturer, Name, NumberOfCores, NumberOfLogicalProcessors
        Add-Section 'Win32_PhysicalMemory' { Get-CimInstance -ClassName Win32_PhysicalMemory } -Keep DeviceLocator, Capacity, Speed, DataWidth, TotalWidth
        # Use 3 is system memory, as opposed to flash or cache.
        Add-Section 'Win32_PhysicalMemoryArray' { Get-CimInstance -ClassName Win32_PhysicalMemoryArray | Where-Object { $_.Use -eq 3 } } -Keep MemoryErrorCorrection, MemoryDevices, MaxCapacityEx
        Add-Section 'Win32_SystemSlot' { Get-CimInstance -ClassName Win32_SystemSlot } -Keep CurrentUsage
        Add-Section 'Win32_Tpm' -Single { Get-CimInstance -Namespace root/cimv2/Security/MicrosoftTpm -ClassName Win32_Tpm } -Keep SpecVersion, IsEnabled_InitialValue
        # A server that starts by BIOS has no secure boot to ask for.
        Add-Section 'Confirm-SecureBootUEFI' -Single { try { Confirm-SecureBootUEFI -ErrorAction Stop } catch [PlatformNotSupportedException] { $false } }
        Add-Section 'Win32_OperatingSystem' -Single { Get-CimInstance -ClassName Win32_OperatingSystem } -Keep Caption, Version, OperatingSystemSKU, SystemDrive, LastBootUpTime
        Add-Section 'CurrentVersion' -Single { Get-ItemProperty -Path 'HKLM:\SOFTWARE\Microsoft\Windows NT\CurrentVersion' } -Keep EditionID, InstallationType, CurrentBuild, UBR
        Add-Section 'Get-HotFix' {
            foreach ($update in Get-HotFix) {
                $values = Select-Value $update HotFixID, Description
                # The date has no time of day, so converting it to UTC could move it to the day before.
                if ($update.InstalledOn -is [datetime]) { $values.InstalledOn = $update.InstalledOn.ToString('yyyy-MM-dd', [Globalization.CultureInfo]::InvariantCulture) }
                $values
            }
        }
        Add-Section 'Get-WindowsFeature' { Get-WindowsFeature | Where-Object { $_.Installed -and "$($_.FeatureType)" -ne 'Role Service' } | ForEach-Object { "$($_.Name)" } }
        Add-Section 'TimeZoneInformation' -Single { Get-ItemProperty -Path "$registry\Control\TimeZoneInformation" } -Keep TimeZoneKeyName
        Add-Section 'Get-WinSystemLocale' -Single { Get-WinSystemLocale | ForEach-Object { "$($_.Name)" } }
        Add-Section 'W32Time' -Single { Get-ItemProperty -Path "$registry\Services\W32Time\Parameters" } -Keep Type, NtpServer
        Add-Section 'CrashControl' -Single { Get-ItemProperty -Path "$registry\Control\CrashControl" } -Keep CrashDumpEnabled, FilterPages
        Add-Section 'MountMgr' -Single { Get-ItemProperty -Path "$registry\Services\mountmgr" } -Keep NoAutoMount
        Add-Section 'NTLM' -Single { Get-ItemProperty -Path "$registry\Control\Lsa\MSV1_0" } -Keep RestrictSendingNTLMTraffic, RestrictReceivingNTLMTraffic
        # Windows translates the names of power plans, but not their identifiers.
        Add-Section 'Win32_PowerPlan' -Single { Get-CimInstance -Namespace root/cimv2/power -ClassName Win32_PowerPlan | Where-Object { $_.IsActive } | ForEach-Object { $_.InstanceID } }
        Add-Section 'Win32_DeviceGuard' -Single { Get-CimInstance -Namespace root/Microsoft/Windows/DeviceGuard -ClassName Win32_DeviceGuard } -Keep SecurityServicesRunning
        Add-Section 'Win32_Service' { Get-CimInstance -ClassName Win32_Service | Where-Object { 'RemoteRegistry', 'MpsSvc', 'WinDefend', 'MSiSCSI' -contains $_.Name } } -Keep Name, StartMode, State
        # Only the active store includes the settings from Group Policy.
        Add-Section 'Get-NetFirewallProfile' { Get-NetFirewallProfile -PolicyStore ActiveStore } -Keep Name, Enabled
    }

    function Read-Network {
        Add-Section 'Get-NetAdapter' { Get-NetAdapter } -Keep Name, InterfaceDescription, InterfaceGuid, MacAddress, Status, Speed, HardwareInterface, VlanID, DriverProvider, DriverVersionString, PnPDeviceID
        Add-Section 'Get-NetAdapterHardwareInfo' { Get-NetAdapterHardwareInfo } -Keep Name, Slot, Segment, Bus, Device, Function, NumaNode
        Add-Section 'Get-NetAdapterAdvancedProperty' { Get-NetAdapterAdvancedProperty -AllProperties | Where-Object { '*JumboPacket', '*NetworkDirectTechnology', 'VlanID' -contains $_.RegistryKeyword } } -Keep Name, RegistryKeyword, RegistryValue
        Add-Section 'Get-NetAdapterRdma' { Get-NetAdapterRdma } -Keep Name, Enabled
        Add-Section 'Get-NetAdapterSriov' { Get-NetAdapterSriov } -Keep Name, Enabled, SriovSupport
        # An adapter with vms_pp belongs to a virtual switch.
        Add-Section 'Get-NetAdapterBinding' { Get-NetAdapterBinding | Where-Object { 'ms_msclient', 'ms_server', 'vms_pp' -contains $_.ComponentID } } -Keep Name, ComponentID, Enabled
        Add-Section 'Get-NetIPAddress' { Get-NetIPAddress | Where-Object { $_.IPAddress -notmatch '^(127\.|169\.254\.|::1$|fe80:)' } } -Keep InterfaceAlias, IPAddress, PrefixLength, PrefixOrigin, SkipAsSource
        Add-Section 'Get-NetIPInterface' { Get-NetIPInterface | Where-Object { $_.InterfaceAlias -notlike 'Loopback*' } } -Keep InterfaceAlias, AddressFamily, NlMtu, InterfaceMetric, AutomaticMetric, Dhcp
        Add-Section 'Get-NetRoute' { Get-NetRoute | Where-Object { '0.0.0.0/0', '::/0' -contains $_.DestinationPrefix } } -Keep InterfaceAlias, DestinationPrefix, NextHop
        Add-Section 'Get-DnsClientServerAddress' { Get-DnsClientServerAddress | Where-Object { $_.ServerAddresses } } -Keep InterfaceAlias, ServerAddresses
        Add-Section 'Get-DnsClient' { Get-DnsClient } -Keep InterfaceAlias, RegisterThisConnectionsAddress
        Add-Section 'Get-NetLbfoTeam' { Get-NetLbfoTeam } -Keep Name, Members, TeamNics, TeamingMode, LoadBalancingAlgorithm, Status
        Add-Section 'Get-NetLbfoTeamNic' { Get-NetLbfoTeamNic } -Keep Name, Team, VlanID
        Add-Section 'Get-NetQosPolicy' { Get-NetQosPolicy } -Keep Name, NetDirectPortMatchCondition, PriorityValue8021Action
        Add-Section 'Get-NetQosFlowControl' { Get-NetQosFlowControl | Where-Object { "$($_.Enabled)" -eq 'True' } | ForEach-Object { $_.Priority } }
        Add-Section 'Get-NetQosTrafficClass' { Get-NetQosTrafficClass } -Keep Name, Priority, BandwidthPercentage, Algorithm
        Add-Section 'Get-SmbClientConfiguration' -Single { Get-SmbClientConfiguration } -Keep EnableMultiChannel, RequireSecuritySignature
    }

    function Read-Storage {
        # In a cluster, Windows may list drives of other nodes too. They have no number here.
        Add-Section 'Get-Disk' { Get-Disk | Where-Object { $null -ne $_.Number } } -Keep Number, FriendlyName, SerialNumber, UniqueId, Guid, Signature, Size, BusType, PartitionStyle, IsOffline, IsClustered, IsBoot, FirmwareVersion
        Add-Section 'Get-Volume' { Get-Volume } -Keep DriveLetter, FileSystemLabel, FileSystem, FileSystemType, Size, SizeRemaining, AllocationUnitSize, Path
        Add-Section 'Win32_EncryptableVolume' { Get-CimInstance -Namespace root/cimv2/Security/MicrosoftVolumeEncryption -ClassName Win32_EncryptableVolume } -Keep DeviceID, ProtectionStatus
        Add-Section 'Get-PhysicalDisk' {
            # A node can be listed once for each storage subsystem, and only one of them may have the pool's drives.
            $listed = @{}
            foreach ($own in Get-StorageNode | Where-Object { $_.Name.Split('.')[0] -eq $env:COMPUTERNAME }) {
                # Windows Server 2012 R2 lacks the switch.
                $disks = try { Get-PhysicalDisk -StorageNode $own -PhysicallyConnected } catch [Management.Automation.ParameterBindingException] { Get-PhysicalDisk -StorageNode $own }
                $new = @($disks | Where-Object { -not $listed["$($_.UniqueId) $($_.SerialNumber)"] })
                foreach ($disk in $new) { $listed["$($disk.UniqueId) $($disk.SerialNumber)"] = $true; $disk }
            }
        } -Keep FriendlyName, Manufacturer, Model, SerialNumber, MediaType, BusType, Size, Usage, FirmwareVersion, HealthStatus, OperationalStatus
        Add-Section 'Get-InitiatorPort' { Get-InitiatorPort } -Keep InstanceName, ConnectionType, NodeAddress, PortAddress, OperationalStatus
        Add-Section 'MSFC_FCAdapterHBAAttributes' { Get-CimInstance -Namespace root/wmi -ClassName MSFC_FCAdapterHBAAttributes } -Keep InstanceName, Manufacturer, Model, DriverVersion, FirmwareVersion
        Add-Section 'Get-IscsiSession' {
            foreach ($session in Get-IscsiSession) {
                $values = Select-Value $session TargetNodeAddress, InitiatorPortalAddress, IsConnected, IsPersistent, IsMultipathEnabled, AuthenticationType
                $values['Get-IscsiConnection'] = @(Get-IscsiConnection -IscsiSession $session | ForEach-Object { Select-Value $_ InitiatorAddress, TargetAddress, TargetPortNumber })
                $values
            }
        }
        Add-Section 'Get-MSDSMGlobalDefaultLoadBalancePolicy' -Single { Get-MSDSMGlobalDefaultLoadBalancePolicy | ForEach-Object { "$_" } }
        Add-Section 'Get-MSDSMSupportedHW' { Get-MSDSMSupportedHW } -Keep VendorId, ProductId
        Add-Section 'MPIO_DISK_INFO' { Get-CimInstance -Namespace root/wmi -ClassName MPIO_DISK_INFO | ForEach-Object { $_.DriveInfo } } -Keep Name, SerialNumber, NumberPaths, DsmName
        Add-Section 'DSM_QueryLBPolicy_V2' {
            Get-CimInstance -Namespace root/wmi -ClassName DSM_QueryLBPolicy_V2 | ForEach-Object { [ordered] @{ InstanceName = $_.InstanceName; LoadBalancePolicy = $_.LoadBalancePolicy.LoadBalancePolicy; DSMPathCount = $_.LoadBalancePolicy.DSMPathCount } }
        }
    }

    function Add-Vlan($Values, $Nic) {
        # Network ATC sets VLANs as isolation, everybody else as VLAN setting.
        $Values['VlanSetting.OperationMode'] = $Nic.VlanSetting.OperationMode
        $Values['VlanSetting.AccessVlanId'] = $Nic.VlanSetting.AccessVlanId
        if ("$($Nic.IsolationSetting.IsolationMode)" -eq 'Vlan') { $Values['IsolationSetting.DefaultIsolationID'] = $Nic.IsolationSetting.DefaultIsolationID }
    }

    function Get-GuestSystem {
        # VMs tell their host a lot about themselves. Only the name and version of the operating system are read, by the ID of the VM.
        $systems = @{}
        foreach ($component in Get-CimInstance -Namespace root/virtualization/v2 -ClassName Msvm_KvpExchangeComponent) {
            $system = [ordered] @{}
            foreach ($name in 'OSName', 'OSMajorVersion', 'OSBuildNumber') {
                foreach ($item in @($component.GuestIntrinsicExchangeItems) -like "*<VALUE>$name</VALUE>*") {
                    $system[$name] = ([xml] $item).SelectSingleNode('//PROPERTY[@NAME="Data"]/VALUE').InnerText
                }
            }
            $systems["$($component.SystemName)"] = $system
        }
        $systems
    }

    function Read-Drive($Drive) {
        $values = Select-Value $Drive Path, ControllerType, DiskNumber
        if ($Drive.Path -and $null -eq $Drive.DiskNumber) {
            # Each checkpoint puts a file in front of the one before. The first of them is the disk that somebody made.
            $checkpoints = 0
            $file = Get-VHD -Path $Drive.Path
            while ($file.ParentPath -and $file.Path -match '\.avhdx?$') { $file = Get-VHD -Path $file.ParentPath; $checkpoints++ }
            $values.Checkpoints = $checkpoints
            if ($file) { foreach ($name in 'Path', 'VhdFormat', 'VhdType', 'Size', 'FileSize') { $values[$name] = $file.$name } }
            if ($NoVMNames) {
                # The volume or share, and the kind of file.
                $place = if ($values.Path -match '^(\\\\[^\\]+\\[^\\]+|[a-z]:\\ClusterStorage\\[^\\]+|[a-z]:)\\') { $Matches[0] }
                $kind = if ($values.Path -match '\.(a?vhdx?|vhds)$') { $Matches[0] }
                $values.Path = "$place*$kind"
            }
        }
        $values
    }

    function Read-VM($Vm, $Systems, [bool] $KnowsSecurity) {
        $values = Select-Value $Vm Name, Id, State, Version, Generation, IsClustered, ProcessorCount, DynamicMemoryEnabled, MemoryStartup, MemoryMinimum, MemoryMaximum, ReplicationMode, ReplicationHealth
        if ($NoVMNames) { $values.Name = ConvertTo-Alias $Vm.Id }
        $values.OSName = $null
        $system = $Systems["$($Vm.Id)"]
        foreach ($name in $system.Keys) { $values[$name] = $system[$name] }
        $values['Get-VMProcessor'] = Select-Value ($Vm | Get-VMProcessor) CompatibilityForMigrationEnabled
        if ($KnowsSecurity) { $values['Get-VMSecurity'] = Select-Value ($Vm | Get-VMSecurity) TpmEnabled }
        if ($Vm.ParentSnapshotId) { $values['Get-VMSnapshot'] = @($Vm | Get-VMSnapshot | ForEach-Object { Select-Value $_ CreationTime }) }
        $values['Get-VMHardDiskDrive'] = @($Vm.HardDrives | ForEach-Object { Read-Drive $_ })
        $values['Get-VMNetworkAdapter'] = @(foreach ($nic in $Vm.NetworkAdapters) {
            $port = Select-Value $nic Name, SwitchName, IovWeight
            Add-Vlan $port $nic
            if ($NoVMNames) { $port.Remove('Name') } else { $port.IPAddresses = @($nic.IPAddresses | Where-Object { $_ -notlike 'fe80:*' }) }
            $port
        })
        $values['Get-VMFibreChannelHba'] = @($Vm.FibreChannelHostBusAdapters | ForEach-Object { Select-Value $_ SanName, WorldWidePortNameSetA, WorldWidePortNameSetB })
        $values
    }

    function Read-HyperV {
        Add-Section 'Get-VMHost' -Single { Get-VMHost } -Keep VirtualMachinePath, VirtualHardDiskPath, MaximumVirtualMachineMigrations, VirtualMachineMigrationAuthenticationType, VirtualMachineMigrationPerformanceOption, NumaSpanningEnabled, IovSupport, MacAddressMinimum, MacAddressMaximum
        Add-Section 'Get-VMHostNumaNode' { Get-VMHostNumaNode } -Keep NodeId, MemoryTotal
        Add-Section 'Get-VMHostSupportedVersion' { Get-VMHostSupportedVersion | Where-Object { $_.IsDefault } | ForEach-Object { "$($_.Version)" } }
        Add-Section 'Get-VMSwitch' { Get-VMSwitch } -Keep Name, Id, SwitchType, AllowManagementOS, EmbeddedTeamingEnabled, NetAdapterInterfaceDescription, NetAdapterInterfaceDescriptions, NetAdapterInterfaceGuid, BandwidthReservationMode, DefaultFlowMinimumBandwidthWeight, IovEnabled
        Add-Section 'Get-VMSwitchTeam' { Get-VMSwitch | Where-Object { $_.EmbeddedTeamingEnabled } | Get-VMSwitchTeam } -Keep Name, TeamingMode, LoadBalancingAlgorithm
        Add-Section 'Get-VMNetworkAdapter -ManagementOS' {
            foreach ($nic in Get-VMNetworkAdapter -ManagementOS) {
                $values = Select-Value $nic Name, SwitchName, DeviceId, MacAddress
                $values['BandwidthSetting.MinimumBandwidthWeight'] = $nic.BandwidthSetting.MinimumBandwidthWeight
                Add-Vlan $values $nic
                $values
            }
        }
        Add-Section 'Get-VMSan' { Get-VMSan | ForEach-Object { [ordered] @{ Name = $_.Name; PortAddress = @($_.HBAs | ForEach-Object { $_.PortAddress }) } } }
        Add-Section 'Get-VM' {
            $systems = @{}
            try { $systems = Get-GuestSystem } catch { Add-Problem 'Msvm_KvpExchangeComponent' $_ }
            $knowsSecurity = [bool] (Get-Command -Name 'Get-VMSecurity' -ErrorAction SilentlyContinue)
            # What fails with one VM is a problem of this VM alone.
            foreach ($vm in Get-VM) { try { Read-VM $vm $systems $knowsSecurity } catch { $_ } }
        }
    }

    if ($Part -eq 'cluster') { Read-Cluster } else { Read-Server; Read-Network; Read-Storage; Read-HyperV }
    $all = [ordered] @{}
    if ($Part -eq 'node') { $all.name = $env:COMPUTERNAME }
    $all.problems = $problems
    $all.absent = $absent
    foreach ($name in $report.Keys) { $all[$name] = $report[$name] }
    [pscustomobject] @{
        Node = $env:COMPUTERNAME
        Cluster = "$($report['Get-Cluster'].Name)"
        Members = @($report['Get-ClusterNode'] | Where-Object { $_ } | ForEach-Object { "$($_.Name)" }) -join ','
        Build = $report['Get-ClusterNode'] | Where-Object { $_ } | ForEach-Object { $_.BuildNumber } | Sort-Object | Select-Object -First 1
        Problems = $problems.Count
        Reason = "$($problems | Select-Object -First 1 | ForEach-Object { $_.message })"
        Text = ConvertTo-Text $all $(if ($Part -eq 'cluster') { '  ' } else { '    ' })
    }
}

$begun = Get-Date
$remote = @{ ScriptBlock = $read; SessionOption = New-PSSessionOption -OpenTimeout 30000 }
if ($Credential) { $remote.Credential = $Credential }
Write-Progress -Activity 'Reading the cluster' -Status 'Cluster settings' -PercentComplete 1
if ($Cluster) { $whole = Invoke-Command @remote -ComputerName $Cluster -ArgumentList 'cluster', $NoVMNames.IsPresent -ErrorAction Stop }
else {
    $me = New-Object -TypeName Security.Principal.WindowsPrincipal -ArgumentList ([Security.Principal.WindowsIdentity]::GetCurrent())
    if (-not $me.IsInRole([Security.Principal.WindowsBuiltInRole]::Administrator)) { throw 'Run PowerShell as an administrator, or specify the cluster with -Cluster.' }
    $whole = & $read 'cluster' $NoVMNames.IsPresent
}
if (-not $whole.Members) { throw "$($whole.Node) is not a member of a cluster that you can access. Specify the cluster with -Cluster. $($whole.Reason)".Trim() }
if ($whole.Build -and $whole.Build -lt 9600) { throw "$($whole.Cluster) cannot be read because the script requires nodes that run Windows Server 2012 R2 or later." }

$day = $begun.ToString('yyyy-MM-dd', [Globalization.CultureInfo]::InvariantCulture)
if (-not $Path) { $Path = if ($PSScriptRoot) { $PSScriptRoot } else { '.' } }
$file = $ExecutionContext.SessionState.Path.GetUnresolvedProviderPathFromPSPath($Path)
if ([IO.Directory]::Exists($file)) { $file = [IO.Path]::Combine($file, "$($whole.Cluster)-$day.json") }

$members = $whole.Members.Split(',')
$answers = @{}
$reasons = @{}

function Write-Report {
    # The whole file, with what is there. It is written after each answer, so that a node that hangs costs only itself.
    $nodes = foreach ($name in $members) {
        $reason = if ($reasons[$name]) { $reasons[$name] } else { 'It had not answered when the script was ended.' }
        if ($answers[$name]) { $answers[$name].Text } else { "{`"name`": $(ConvertTo-Json -InputObject $name), `"unreachable`": $(ConvertTo-Json -InputObject $reason)}" }
    }
    $lines = @(
        '{'
        '  "format": "cluster-report/1",'
        "  `"collected`": {`"at`": `"$($begun.ToUniversalTime().ToString('yyyy-MM-ddTHH:mm:ssZ', [Globalization.CultureInfo]::InvariantCulture))`", `"version`": `"$version`", `"vm_names`": $("$(-not $NoVMNames)".ToLowerInvariant())},"
        "  `"cluster`": $($whole.Text),"
        '  "nodes": ['
        "    $($nodes -join ",`n    ")"
        '  ]'
        '}'
        ''
    )
    # Notepad of Windows Server 2016 and earlier needs both characters at the end of a line.
    [IO.File]::WriteAllText($file, ($lines -join "`n").Replace("`n", "`r`n"), (New-Object -TypeName Text.UTF8Encoding -ArgumentList $false))
}

function Add-Answer($Answer) {
    $answers[$Answer.Node] = $Answer
    Write-Report
    $missing = @($members | Where-Object { -not $answers[$_] })
    if ($missing) { Write-Progress -Activity 'Reading the cluster' -Status "Waiting for $($missing -join ', '). Press Ctrl+C to stop and keep the data from the other nodes." -PercentComplete (100 - 90 * $missing.Count / $members.Count) }
}

# If the file cannot be written, that shows now and not after the last node.
Write-Report
$own = if (-not $Cluster) { $env:COMPUTERNAME }
# From another domain, the nodes need their full names like the cluster.
$domain = if ($Cluster -match '^(?!\d+\.\d+\.)[^.:]+(\..+)$') { $Matches[1] }
$others = @($members | Where-Object { $_ -ne $own } | ForEach-Object { "$_$domain" })
if ($others) {
    Write-Progress -Activity 'Reading the cluster' -Status "Querying $($others.Count) nodes in parallel" -PercentComplete 10
    Invoke-Command @remote -ComputerName $others -ArgumentList 'node', $NoVMNames.IsPresent -ErrorAction SilentlyContinue -ErrorVariable failures | ForEach-Object { Add-Answer $_ }
    foreach ($failure in $failures) {
        $from = @($failure.OriginInfo.PSComputerName, $failure.TargetObject) | Where-Object { $_ -is [string] -and $_ } | Select-Object -First 1
        if ($from) { $reasons[$from.Split('.')[0]] = "$failure" }
    }
}
# This node needs no connection to itself.
if ($own) { Add-Answer (& $read 'node' $NoVMNames.IsPresent) }
Write-Report
Write-Progress -Activity 'Reading the cluster' -Completed

"Collected data from $($answers.Count) of $($members.Count) nodes in $($whole.Cluster) in $([int] ((Get-Date) - $begun).TotalSeconds) seconds."
$unread = $whole.Problems + ($answers.Values | Measure-Object -Property Problems -Sum).Sum
if ($unread) { "$unread of the values could not be read. For details, see `"problems`" in the file." }
foreach ($name in $members | Where-Object { -not $answers[$_] }) { Write-Warning "$name could not be read: $($reasons[$name])" }
"Review the file before you send it: $file"
