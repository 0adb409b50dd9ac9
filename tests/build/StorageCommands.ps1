# What the Storage, iSCSI and MPIO commands do to the simulated servers, or tell of them. SimulatedCluster.psm1 reads this file.

function Get-Disk([Nullable[int]] $Number) {
    # The boot disk, the server's own drives, and what the array presents: once for each path that MPIO does not join.
    $boot = New-SimulatedDisk 'boot' 480 ($Here.Hardware.BootBus ?? 'RAID')
    $boot.Style = 'GPT'
    $boot.Partitions = @(New-SimulatedPartition 'Basic')
    $seen = @($boot) + @($Here.Drives | Where-Object { -not $_.Pool })
    foreach ($lun in $World.Luns) {
        $paths = Get-PathCount $Here $lun
        if (-not $paths) { continue }
        if ($lun.Bus -ne 'iSCSI' -or $Here.Sessions -or $Here.ConnectedHbas -or ($World.Version -eq '2008r2' -and $Here.Portals)) { $seen += @($lun) * $(if ($Here.Claimed) { 1 } else { $paths }) }
    }
    for ($at = 0; $at -lt $seen.Count; $at++) {
        if ($null -ne $Number -and $at -ne $Number) { continue }
        $disk = $seen[$at]
        $own = $at -eq 0 -or $Here.Drives -contains $disk
        [pscustomobject] @{
            Number = $at; FriendlyName = 'Simulated disk'; SerialNumber = $disk.Id; UniqueId = $disk.Id; Size = $disk.Size; BusType = $disk.Bus; PartitionStyle = $disk.Style; Location = ''; IsBoot = $at -eq 0; IsSystem = $at -eq 0
            Guid = New-Id "disk $($disk.Id)"; IsClustered = $World.Cluster.Resources.Disk -contains $disk
            IsOffline = -not ($own -or $disk.Online[$Here.Name]); IsReadOnly = -not ($own -or $disk.Writable[$Here.Name]); OperationalStatus = 'Online'; Source = $disk
        }
    }
}
function Get-WritableDisk([int] $Number) {
    $disk = Get-Disk | Where-Object { $_.Number -eq $Number }
    if (-not $disk -or $disk.IsOffline -or $disk.IsReadOnly) { throw "Disk $Number is missing, offline or write-protected." }
    $disk.Source
}
function Set-Disk([int] $Number, $IsOffline, $IsReadOnly) {
    $disk = (Get-Disk | Where-Object { $_.Number -eq $Number }).Source
    if ($null -ne $IsOffline) { $disk.Online[$Here.Name] = -not $IsOffline }
    if ($null -ne $IsReadOnly) { $disk.Writable[$Here.Name] = -not $IsReadOnly }
}
function Initialize-Disk([int] $Number, [string] $PartitionStyle) {
    $disk = Get-WritableDisk $Number
    if ($disk.Style -ne 'RAW') { throw "Disk $Number has already been initialized." }
    $disk.Style = $PartitionStyle
    if ($PartitionStyle -eq 'GPT') { $disk.Partitions = @(New-SimulatedPartition 'Reserved') }
}
function Clear-Disk([int] $Number, [switch] $RemoveData, [switch] $RemoveOEM) { $disk = Get-WritableDisk $Number; Watch-Erasure $disk.Partitions; $disk.Style = 'RAW'; $disk.Partitions = @() }
function Get-Partition([int] $DiskNumber) {
    $found = (Get-Disk | Where-Object { $_.Number -eq $DiskNumber }).Source.Partitions
    if ($found) { $found } else { throw "Disk $DiskNumber has no partition." }
}
function New-Partition([int] $DiskNumber, [switch] $UseMaximumSize) {
    $disk = Get-WritableDisk $DiskNumber
    if ($disk.Style -eq 'RAW' -or $disk.Partitions.Type -contains 'Basic') { throw "Disk $DiskNumber is not initialized, or full." }
    $disk.Partitions += New-SimulatedPartition 'Basic'
    $disk.Partitions[-1]
}
function Format-Volume([Parameter(ValueFromPipeline)] $InputObject, [string] $FileSystem, [string] $NewFileSystemLabel, [int] $AllocationUnitSize) {
    if ($NewFileSystemLabel.Length -gt 32) { throw "The label $NewFileSystemLabel is too long." }
    Watch-Erasure $InputObject
    $InputObject.FileSystem = $FileSystem
    $InputObject.Label = $NewFileSystemLabel
    if ($AllocationUnitSize) { $InputObject.UnitBytes = $AllocationUnitSize }
}
function Add-PartitionAccessPath([Parameter(ValueFromPipeline)] $InputObject, [string] $AccessPath) {
    if ($InputObject.AccessPaths -contains "$AccessPath\") { throw 'The requested access path is already in use.' }
    $InputObject.AccessPaths += "$AccessPath\"
}
function Get-Volume($Partition) {
    $from = if ($Partition) { $Partition } else { Get-Disk | Where-Object { -not $_.IsOffline } | ForEach-Object { $_.Source.Partitions } | Where-Object { $_.Type -eq 'Basic' } }
    $from | ForEach-Object { [pscustomobject] @{ FileSystemLabel = $_.Label; FileSystem = $_.FileSystem; FileSystemType = $_.FileSystem; AllocationUnitSize = $_.UnitBytes; Path = "\\?\Volume$(New-Id "volume $($_.Label)")\" } }
}
function Update-HostStorageCache { }
function Update-StorageProviderCache([string] $DiscoveryLevel) { }
function Get-PhysicalDisk([Parameter(ValueFromPipeline)] $InputObject, $StorageNode, [switch] $PhysicallyConnected) {
    if ($StorageNode -and $StorageNode.IsLocal) { return }
    $Here.Drives | Where-Object { -not $InputObject -or $_.Pool -eq $InputObject.FriendlyName } | ForEach-Object { [pscustomobject] @{ FriendlyName = 'Simulated drive'; SerialNumber = $_.Id; UniqueId = $_.Id; MediaType = $_.Media; BusType = $_.Bus; Size = $_.Size; Usage = $_.Usage; HealthStatus = 'Healthy'; CanPool = $_.Style -eq 'RAW' -and -not $_.Pool } }
}
function Get-StoragePool([Nullable[bool]] $IsPrimordial) {
    $pools = @($Here.Drives.Pool | Where-Object { $_ -and $_ -ne $World.Cluster.Pool.FriendlyName } | Sort-Object -Unique | ForEach-Object { [pscustomobject] @{ FriendlyName = $_; IsPrimordial = $false; IsClustered = $false; IsReadOnly = $true; HealthStatus = 'Unknown' } })
    $pools += @($World.Cluster.Pool | Where-Object { $_ })
    if ($null -eq $IsPrimordial) { $pools + [pscustomobject] @{ FriendlyName = 'Primordial'; IsPrimordial = $true; IsClustered = $false } } elseif ($pools) { $pools } else { throw 'There is no storage pool with this property.' }
}
function Set-StoragePool([Parameter(ValueFromPipeline)] $InputObject, [bool] $IsReadOnly) { }
function Get-VirtualDisk([Parameter(ValueFromPipeline)] $InputObject) { if (-not $InputObject -or $InputObject.IsClustered) { $World.Cluster.VirtualDisks } }
function Remove-VirtualDisk([Parameter(ValueFromPipeline)] $InputObject) {
    $isClustered = $World.Cluster.Resources.Name -like "*($($InputObject.FriendlyName))"
    if ($isClustered) { throw 'A virtual disk of this cluster would be lost.' }
    $World.Cluster.VirtualDisks = @($World.Cluster.VirtualDisks.Where({ $_ -ne $InputObject }))
}
function Remove-StoragePool([Parameter(ValueFromPipeline)] $InputObject) {
    if ($InputObject.IsClustered) { throw "$($InputObject.FriendlyName) is in use." }
    $Here.Drives | Where-Object { $_.Pool -eq $InputObject.FriendlyName } | ForEach-Object { $_.Pool = '' }
}
function Reset-PhysicalDisk([Parameter(ValueFromPipeline)] $InputObject) { }
function Update-StoragePool([Parameter(ValueFromPipeline)] $InputObject) { }
function Get-StorageJob { if ($World.IsRebalancing) { [pscustomobject] @{ JobState = 'Running' } } }
function Get-StorageFaultDomain([string] $Type) { (Get-OwnCluster).Nodes | ForEach-Object { [pscustomobject] @{ FriendlyName = $_.Name } } }
function Enable-StorageMaintenanceMode([Parameter(ValueFromPipeline)] $InputObject) { $World.Cluster.VirtualDisks | ForEach-Object { $_.HealthStatus = 'Warning' } }
function Disable-StorageMaintenanceMode([Parameter(ValueFromPipeline)] $InputObject) { $World.Cluster.VirtualDisks | ForEach-Object { $_.HealthStatus = 'Healthy' } }
function Get-StorageTier([string] $FriendlyName, $VirtualDisk) {
    # Templates have no size. Each volume has tiers of its own, made from them.
    if ($VirtualDisk) { return $VirtualDisk.Tiers }
    $found = $World.Cluster.Tiers | Where-Object { $_.FriendlyName -eq $FriendlyName }
    if ($found) { $found } else { throw "There is no tier $FriendlyName." }
}
function Add-Tier([string] $Name, [string] $Setting, [int] $Copies, [int] $Redundancy) {
    $World.Cluster.Tiers += [pscustomobject] @{ FriendlyName = $Name; MediaType = @('SSD', 'HDD')[$Name -like '*HDD']; Size = 0; ResiliencySettingName = $Setting; NumberOfDataCopies = $Copies; PhysicalDiskRedundancy = $Redundancy; ProvisioningType = 'Fixed' }
}
function New-StorageTier([string] $StoragePoolFriendlyName, [string] $FriendlyName, [string] $MediaType, [string] $ResiliencySettingName, [int] $NumberOfDataCopies, [int] $PhysicalDiskRedundancy, [int] $NumberOfGroups, [string] $FaultDomainAwareness, [string] $ColumnIsolation) {
    Add-Tier $FriendlyName $ResiliencySettingName $NumberOfDataCopies $(if ($PhysicalDiskRedundancy) { $PhysicalDiskRedundancy } else { $NumberOfDataCopies - 1 })
}
function New-Volume([string] $StoragePoolFriendlyName, [string] $FriendlyName, [string] $FileSystem, [uint64] $Size, [string] $ResiliencySettingName, [int] $PhysicalDiskRedundancy, [string[]] $StorageTierFriendlyNames, [uint64[]] $StorageTierSizes) {
    if ($World.Cluster.Pool.FriendlyName -notlike $StoragePoolFriendlyName) { throw "There is no pool $StoragePoolFriendlyName." }
    if ($StorageTierFriendlyNames | Where-Object { $World.Cluster.Tiers.FriendlyName -notcontains $_ }) { throw "There is no tier $StorageTierFriendlyNames." }
    if ($StorageTierSizes) { $Size = ($StorageTierSizes | Measure-Object -Sum).Sum }
    $tiers = @(for ($at = 0; $at -lt $StorageTierSizes.Count; $at++) {
        $tier = (Get-StorageTier $StorageTierFriendlyNames[$at]).PSObject.Copy()
        $tier.FriendlyName = "$FriendlyName-$($tier.FriendlyName)"
        $tier.Size = $StorageTierSizes[$at]
        $tier
    })
    $World.Cluster.VirtualDisks += [pscustomobject] @{
        FriendlyName = $FriendlyName; Size = $Size; HealthStatus = 'Healthy'; ResiliencySettingName = $ResiliencySettingName; PhysicalDiskRedundancy = $PhysicalDiskRedundancy; ProvisioningType = @('Fixed', '')[[bool] $tiers]
        NumberOfDataCopies = $(if ($ResiliencySettingName -eq 'Mirror') { $PhysicalDiskRedundancy + 1 }); Tiers = $tiers
    }
    $disk = New-SimulatedDisk $FriendlyName ($Size / 1GB) 'Spaces'
    $disk.Partitions = @(New-SimulatedPartition 'Basic')
    $disk.Partitions[0].FileSystem = $FileSystem
    $disk.Partitions[0].Label = $FriendlyName
    $resource = Add-Resource "$(Get-LocalName 'Cluster Virtual Disk') ($FriendlyName)" 'Physical Disk' $disk
    # The cluster chooses the owner.
    $resource.OwnerNode = $World.Cluster.Nodes[-1].Name
    Add-Volume $resource $(if ($World.Version -ne '2016') { $FriendlyName })
}
function Get-InitiatorPort([string] $ConnectionType) {
    [pscustomobject] @{ InstanceName = 'ROOT\ISCSIPRT\0000_0'; ConnectionType = 'iSCSI'; NodeAddress = $Here.Iqn; PortAddress = 'ISCSI ANY PORT' }
    if ($ConnectionType -eq 'iSCSI') { return }
    for ($at = 0; $at -lt $Here.Wwpns.Count; $at++) { [pscustomobject] @{ InstanceName = "PCI\HBA\${at}_0"; ConnectionType = 'Fibre Channel'; OperationalStatus = 'Operational'; NodeAddress = $Here.Wwnns[$at]; PortAddress = $Here.Wwpns[$at] } }
}
function Set-InitiatorPort([string] $NodeAddress, [string] $NewNodeAddress) { $Here.Iqn = $NewNodeAddress }
function Set-IscsiChapSecret([string] $ChapSecret) { }
function Get-IscsiTargetPortal { $Here.Portals }
function New-IscsiTargetPortal([Parameter()] [string] $TargetPortalAddress, [string] $InitiatorPortalAddress, [string] $AuthenticationType, [string] $ChapUsername, [string] $ChapSecret) {
    if ($World.DiscoveryNeedsChap -and $ChapSecret -ne 'right') { throw 'Authentication failure.' }
    if (-not $Here.Services['MSiSCSI runs']) { throw 'The service MSiSCSI does not run.' }
    if ($Here.Addresses.IPAddress -notcontains $InitiatorPortalAddress) { throw "$($Here.Name) has no address $InitiatorPortalAddress." }
    $Here.Portals += [pscustomobject] @{ TargetPortalAddress = $TargetPortalAddress; InitiatorPortalAddress = $InitiatorPortalAddress }
    $Here.Portals[-1]
}
function Remove-IscsiTargetPortal([Parameter(ValueFromPipeline)] $InputObject) { $Here.Portals = @($Here.Portals | Where-Object { $_ -ne $InputObject }) }
function Get-IscsiTarget($IscsiTargetPortal) { $World.Alive[$IscsiTargetPortal.TargetPortalAddress], $World.OtherTarget | Where-Object { $_ } | ForEach-Object { [pscustomobject] @{ NodeAddress = $_ } } }
function Get-IscsiConnection($IscsiSession) { if ($IscsiSession) { $IscsiSession } else { $Here.Sessions } }
function Get-IscsiSession([Parameter(ValueFromPipeline)] $InputObject) { if ($InputObject) { $InputObject } else { $Here.Sessions } }
function Connect-IscsiTarget([string] $NodeAddress, [string] $TargetPortalAddress, [string] $InitiatorPortalAddress, [bool] $IsMultipathEnabled, [bool] $IsPersistent, [string] $AuthenticationType, [string] $ChapUsername, [string] $ChapSecret) {
    if ($Here.Portals.TargetPortalAddress -notcontains $TargetPortalAddress -or -not $NodeAddress -or $NodeAddress -notin $World.Alive[$TargetPortalAddress], $World.OtherTarget) { throw "$TargetPortalAddress has no target $NodeAddress." }
    if ($AuthenticationType -and $ChapSecret -ne 'right') { throw 'Authentication failure.' }
    if ($World.Site) { Assert-IscsiPath $InitiatorPortalAddress $TargetPortalAddress }
    # One object is the session and its connection.
    $Here.Sessions += [pscustomobject] @{ SessionIdentifier = "$InitiatorPortalAddress-$TargetPortalAddress-$NodeAddress"; TargetNodeAddress = $NodeAddress; InitiatorAddress = $InitiatorPortalAddress; InitiatorPortalAddress = $InitiatorPortalAddress; TargetAddress = $TargetPortalAddress; TargetPortNumber = 3260; IsConnected = $true; IsPersistent = $IsPersistent; IsMultipathEnabled = $IsMultipathEnabled; AuthenticationType = $(if ($AuthenticationType) { $AuthenticationType } else { 'NONE' }) }
}
function Get-MSDSMAutomaticClaimSettings { $Here.Claims }
function Enable-MSDSMAutomaticClaim([string] $BusType) { $Here.Claims[$BusType] = $true }
function Disable-MSDSMAutomaticClaim([string] $BusType) { $Here.Claims[$BusType] = $false }
function Get-MSDSMSupportedHW { $Here.Arrays }
function Get-MPIOAvailableHW([string] $BusType) { [pscustomobject] @{ VendorId = 'VENDOR'; ProductId = 'ARRAY' } }
function New-MSDSMSupportedHW([string] $VendorId, [string] $ProductId) { $Here.Arrays += [pscustomobject] @{ VendorId = $VendorId; ProductId = $ProductId } }
function Remove-MSDSMSupportedHW([string] $VendorId, [string] $ProductId) { $Here.Arrays = @() }
function Update-MPIOClaimedHW { }
function Get-MPIOSetting { }
function Set-MPIOSetting([string] $NewPathVerificationState) { }
function Set-MSDSMGlobalDefaultLoadBalancePolicy([string] $Policy) { $Here.Policy = @{ FOO = 1; RR = 2; LQD = 4; LB = 6 }[$Policy] }
