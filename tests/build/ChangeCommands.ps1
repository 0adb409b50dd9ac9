# What the commands that change a running cluster do to it. SimulatedCluster.psm1 reads this file.

#region Nodes
function Add-ClusterNode([string] $Name, [string] $Cluster, [switch] $NoStorage) {
    if ($Name -in $World.Cluster.Nodes.Name) { throw "$Name is in the cluster already." }
    $World.Cluster.Nodes += New-ClusterMember $Name
    if (-not $World.Cluster.Pool) { return }
    # A cluster with a single pool adds the new node's empty drives to it:
    # https://learn.microsoft.com/windows-server/storage/storage-spaces/add-nodes
    foreach ($drive in $World.Nodes[$Name].Drives.Where({ $_.Style -eq 'RAW' -and -not $_.Pool })) {
        $drive.Pool = $World.Cluster.Pool.FriendlyName
    }
}

function Remove-ClusterNode(
    [string] $Name, [string] $Cluster, [switch] $Force, [switch] $CleanupDisks
) {
    $others = @($World.Cluster.Nodes.Where({ $_.Name -ne $Name }))
    $World.Cluster.Nodes = $others
    foreach ($owned in @($World.Cluster) + $World.Cluster.Resources) {
        if ($owned.OwnerNode -eq $Name) { $owned.OwnerNode = $others[0].Name }
    }
    if ($CleanupDisks) { $World.Nodes[$Name].Drives.ForEach({ $_.Pool = '' }) }
}

function Suspend-ClusterNode([string] $Name, [switch] $Drain, [switch] $Wait) {
    (Select-Named (Get-OwnCluster).Nodes $Name 'node').State = 'Paused'
    if (-not $Drain) { return }
    if ($World.Stuck) { throw "$($World.Stuck) cannot leave $Name." }
    # Each VM goes to the node with the most free memory. If it does not fit, the drain fails.
    foreach ($group in $World.Cluster.Groups.Where({ $_.OwnerNode -eq $Name })) {
        $servers = @(Get-ActiveServer | Sort-Object -Stable -Descending { Get-FreeMemory $_ })
        if (-not $servers) { throw "No node can take over $($group.Name)." }
        Move-ClusterGroup $group.Name $servers[0].Name
        $group.Home = $Name
    }
}

function Resume-ClusterNode([string] $Name, [string] $Failback) {
    $node = Select-Named (Get-OwnCluster).Nodes $Name 'node'
    if ($node.State -eq 'Down') { throw "The Cluster service does not run on $Name." }
    $node.State = 'Up'
    foreach ($group in $World.Cluster.Groups.Where({ $_.Home -eq $Name })) {
        $group.Home = ''
        if ($Failback -eq 'Immediate') { Move-ClusterGroup $group.Name $Name }
    }
}

function Stop-ClusterNode([string] $Name) {
    $node = Select-Named (Get-OwnCluster).Nodes $Name 'node'
    $node | Add-Member -Force -NotePropertyName FormerState -NotePropertyValue $node.State
    $node.State = 'Down'
}

function Start-ClusterNode([string] $Name) {
    $node = Select-Named (Get-OwnCluster).Nodes $Name 'node'
    if (-not (Test-ClusterLink $Here $World.Nodes[$Name])) { throw "$Name does not answer." }
    if ($node.State -eq 'Down') { $node.State = $node.FormerState }
}
#endregion

#region Storage
function Add-ClusterDisk([Parameter(ValueFromPipeline)] $InputObject) {
    process {
        # The input comes from Get-ClusterAvailableDisk or from Get-Disk.
        $disk = $InputObject.Disk ?? $InputObject.Source
        $available = Get-ClusterAvailableDisk | Where-Object { $_.Disk -eq $disk }
        $unconnected = Get-ActiveServer | Where-Object { -not (Get-PathCount $_ $disk) }
        if (-not $available -or $unconnected) { throw 'The disk is not suitable for the cluster.' }
        $resource = Add-Resource $available.Name 'Physical Disk' $disk
        Set-DiskGroup $resource 'AvailableStorage'
        $resource
    }
}

function Set-VirtualDisk([string] $FriendlyName, [string] $NewFriendlyName) {
    $disk = $World.Cluster.VirtualDisks.Where({ $_.FriendlyName -eq $FriendlyName })[0]
    if (-not $disk) { throw "There is no virtual disk $FriendlyName." }
    $disk.FriendlyName = $NewFriendlyName
    $World.Cluster.Resources.Disk.Where({ $_.Id -eq $FriendlyName })[0].Id = $NewFriendlyName
}

function Stop-ClusterResource([Parameter(ValueFromPipeline)] $InputObject) {
    $InputObject.State = 'Offline'
}

function Start-ClusterResource([Parameter(ValueFromPipeline)] $InputObject) {
    $InputObject.State = 'Online'
}

function Remove-ClusterResource(
    [string] $Name, [Parameter(ValueFromPipeline)] $InputObject, [switch] $Force
) {
    if ($InputObject) { $Name = $InputObject.Name }
    $World.Cluster.Resources = @((Get-OwnCluster).Resources.Where({ $_.Name -ne $Name }))
}

function Unregister-IscsiSession([Parameter(ValueFromPipeline)] $InputObject) {
    $InputObject.IsPersistent = $false
}

function Disconnect-IscsiTarget([string] $SessionIdentifier, [string] $NodeAddress) {
    $closed, $kept = $Here.Sessions.Where({ $_.SessionIdentifier -eq $SessionIdentifier }, 'Split')
    $Here.Sessions = @($kept)
    $Here.ClosedSessions += $closed
}

function Restore-IscsiSession($Server) {
    # After a restart, a server has its persistent sessions, even those that had been closed.
    $Server.Sessions = @(($Server.Sessions + $Server.ClosedSessions).Where({ $_.IsPersistent }))
    $Server.ClosedSessions = @()
}
#endregion

#region Networks
function Set-VMSwitchTeam(
    [string] $Name, [string] $LoadBalancingAlgorithm, [string[]] $NetAdapterName
) {
    $team = Select-Named $Here.Switches.Where({ $_.EmbeddedTeamingEnabled }) $Name 'SET team'
    if ($LoadBalancingAlgorithm) { $team.LoadBalancingAlgorithm = $LoadBalancingAlgorithm }
    if (-not $NetAdapterName) { return }
    # The list replaces the existing members.
    Remove-Adapter -Holder $Name
    $members = Join-Adapter $NetAdapterName $Name
    $team.Uplinks = $NetAdapterName
    $team.NetAdapterInterfaceDescriptions = @($members.InterfaceDescription)
    $team.NetAdapterInterfaceGuid = @($members.InterfaceGuid)
}

function Enable-NetAdapterBinding([string[]] $Name, [string[]] $ComponentID) {
    foreach ($nic in Select-Named $Here.Nics $Name 'adapter') {
        $nic.Bindings = @($nic.Bindings + $ComponentID | Sort-Object -Unique)
    }
}

function Get-VMNetworkAdapterVlan([switch] $ManagementOS) { $Here.Switches.HostNics.VlanSetting }
function Invoke-Ipconfig([string[]] $Words) { $Here.Addresses }
function Invoke-Route([string[]] $Words) { $Here.Routes }
#endregion

#region VMs
function Set-RoleState($VM, [string] $State) {
    if ($VM.IsClustered) { (Get-ClusterGroup -VMId $VM.Id).State = $State }
}

function Start-VM([Parameter(ValueFromPipeline)] $InputObject) {
    if ($InputObject.State -eq 'Running') { return }
    Assert-CanRun $InputObject $World.Nodes[$InputObject.ComputerName]
    $InputObject.State = 'Running'
    Set-RoleState $InputObject 'Online'
}

function Stop-VM([Parameter(ValueFromPipeline)] $InputObject) {
    $InputObject.State = 'Off'
    Set-RoleState $InputObject 'Offline'
}

function Move-VMStorage([string] $Name, [string] $DestinationStoragePath, $VM) {
    $VM ??= Select-Named $Here.VMs $Name 'VM'
    Move-VMFile $VM $DestinationStoragePath $VM.ComputerName
}
#endregion
