# Finds the running VMs that have lost their host, their network or their storage.
# Once the cluster has a site, this happens after every command and every manual action.

function Get-RunningVM($Server) { $Server.VMs.Where({ $_.State -eq 'Running' }) }

function Get-ActiveServer {
    foreach ($node in $World.Cluster.Nodes) {
        if ($node.State -eq 'Up') { $World.Nodes[$node.Name] }
    }
}

function Test-HostAvailable($Server) {
    $state = $World.Cluster.Nodes.Where({ $_.Name -eq $Server.Name })[0].State
    $Server.Up -and -not $Server.Restarting -and $state -in 'Up', 'Paused'
}

function Test-VolumeAvailable($Server, $Volume) {
    if ($Volume.State -ne 'Online') { return $false }
    if ($Volume.Disk.Bus -ne 'Spaces') {
        # Redirected I/O might save the VM, but a change plan must not rely on it.
        return $Volume.Disk -in $World.Luns -and (Get-PathCount $Server $Volume.Disk) -gt 0
    }
    $members = @($World.Nodes.Values).Where({ $World.Cluster.Pool.FriendlyName -in $_.Drives.Pool })
    $missing = $members.Where({ -not (Test-HostAvailable $_) }).Count
    $disk = $World.Cluster.VirtualDisks.Where({ $_.FriendlyName -eq $Volume.Disk.Id })[0]
    $layout = if ($disk.Tiers) { $disk.Tiers[0] } else { $disk }
    $missing -le $layout.PhysicalDiskRedundancy -and 2 * $missing -le $members.Count
}

function Find-Outage($Server) {
    $vms = Get-RunningVM $Server
    if (-not $vms) { return }
    if (-not (Test-HostAvailable $Server)) {
        return $vms.ForEach({ "$($_.Name) lost its host $($Server.Name)." })
    }
    $folders = foreach ($volume in $World.Cluster.Resources) {
        if ($volume.SharedVolumeInfo -and (Test-VolumeAvailable $Server $volume)) {
            $volume.SharedVolumeInfo[0].FriendlyVolumeName
        }
    }
    $isConnected = @{}
    foreach ($vm in $vms) {
        foreach ($nic in $vm.NetworkAdapters) {
            $vlan = Get-Vlan $nic
            $key = "$($nic.SwitchName) $vlan"
            $isConnected[$key] ??=
                (Get-Segment $World.Site.Clients $vlan) -eq (Get-VirtualNicSegment $Server $nic)
            if (-not $isConnected[$key]) { "$($vm.Name) lost its network on $($Server.Name)." }
        }
        foreach ($path in @($vm.Path) + $vm.HardDrives.ForEach('Path')) {
            if ($path.StartsWith('\\')) { continue } # The cables of file servers are not followed.
            if (($path.Split('\')[0..2] -join '\') -in $folders) { continue }
            "$($vm.Name) lost its last storage path on $($Server.Name)."
            break
        }
    }
}

function Watch-VM {
    Watch-Cluster
    if (-not $World.Beside) { return }
    Switch-Cluster
    Watch-Cluster
    Switch-Cluster
    $World.Outages += @(Find-SharedLun)
}

function Watch-Cluster {
    foreach ($server in $World.Nodes.Values) {
        if ($server.Name -in $World.Beside.Cluster.Nodes.Name) { continue }
        $World.Outages += @(Find-Outage $server)
    }
    $first, $others = Get-ActiveServer
    foreach ($server in $others) {
        # Only one side of a partition keeps quorum.
        if ($first.Up -and $server.Up -and -not (Test-ClusterLink $first $server)) {
            $World.Outages += "$($server.Name) lost its last heartbeat to $($first.Name)."
        }
    }
}

function Find-Degradation {
    # Lists what stops no VM, but must not be left behind at the end of a task.
    foreach ($node in $World.Cluster.Nodes) {
        $server = $World.Nodes[$node.Name]
        if ($node.State -ne 'Up') { "$($node.Name) is $($node.State)." }
        foreach ($network in $World.Cluster.Networks) {
            # The nodes join a new network one task at a time.
            if (-not (Get-NetworkAddress $server $network)) { continue }
            $first = @(Get-ActiveServer).Where({ Get-NetworkAddress $_ $network })[0] ?? $server
            if (Test-Network $server $first $network) { continue }
            "$($node.Name) is cut off from $($network.Name)."
        }
        foreach ($session in $server.Sessions) {
            $from, $to = $session.InitiatorAddress, $session.TargetAddress
            $arrays = @($World.Site.Arrays.Values).Where({ Test-IscsiPath $server $_ $from $to })
            if (-not $arrays) { "$($node.Name) has a failed session to $to." }
        }
        $server.VMs.Where({ $_.State -ne 'Running' }).ForEach({ "$($_.Name) is $($_.State)." })
    }
    if ('Warning' -in $World.Cluster.VirtualDisks.HealthStatus) { 'The pool is degraded.' }
    $World.Cluster.Resources.Where({ $_.State -ne 'Online' }).ForEach({ "$($_.Name) is offline." })
}

function Get-FreeMemory($Server) {
    $hostReserve = 2GB
    $free = $Server.Hardware.Win32_ComputerSystem.TotalPhysicalMemory - $hostReserve
    foreach ($vm in Get-RunningVM $Server) { $free -= $vm.MemoryStartup }
    $free
}

function Assert-CanRun($VM, $Server) {
    if ($VM.MemoryStartup -gt (Get-FreeMemory $Server)) {
        throw "$($Server.Name) does not have enough memory for $($VM.Name)."
    }
    foreach ($name in $VM.NetworkAdapters.SwitchName) {
        Select-Named $Server.Switches $name 'virtual switch' | Out-Null
    }
}

function Assert-CanMigrate($VM, $Source, $Destination) {
    if ($Destination -notin (Get-ActiveServer)) { throw "$($Destination.Name) is not Up." }
    Assert-CanRun $VM $Destination
    $excluded = $World.Cluster.MachineType.Parameters.MigrationExcludeNetworks -split ';'
    if (-not (Test-ClusterLink $Source $Destination $excluded)) {
        throw "No live migration network leads to $($Destination.Name)."
    }
}
