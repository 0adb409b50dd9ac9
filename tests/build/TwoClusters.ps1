# A new cluster beside the old one. $World.Cluster is the one that the engineer is working on, and
# $World.Beside holds the other. SimulatedCluster.psm1 reads this file.

function Switch-Cluster {
    $World.Cluster, $World.Beside.Cluster = $World.Beside.Cluster, $World.Cluster
    $World.Version, $World.Beside.Version = $World.Beside.Version, $World.Version
}

function Invoke-OnNode([string] $Node, [scriptblock] $Action) {
    $caller, $isBeside = $Here, ($Node -in $World.Beside.Cluster.Nodes.Name)
    $script:Here = $World.Nodes[$Node]
    if ($isBeside) { Switch-Cluster }
    try { & $Action }
    finally {
        if ($isBeside) { Switch-Cluster }
        $script:Here = $caller
    }
}

function Start-SecondCluster([string] $Version) {
    # From now on it matters which hosts a LUN is mapped to, and which LUN holds a VM's files.
    foreach ($lun in $World.Luns) { $lun.Hosts = @($World.Cluster.Nodes.Name) }
    foreach ($vm in $World.Nodes.Values.VMs) { Save-Configuration $vm }
    $World.Beside = @{ Cluster = $null; Version = $Version }
}

function Set-LunHost([string] $Volume, [string[]] $Hosts) {
    $World.Luns.Where({ $_.Volume -eq $Volume })[0].Hosts = $Hosts
    Watch-VM
}

function Find-SharedLun {
    foreach ($lun in $World.Luns) {
        $users = foreach ($cluster in $World.Cluster, $World.Beside.Cluster) {
            $isMapped = $cluster.Nodes.Where({ $_.Name -in $lun.Hosts })
            if ($isMapped -or $lun -in $cluster.Resources.Disk) { $cluster.Name }
        }
        if ($users.Count -gt 1) { "$($lun.Volume) belongs to two clusters." }
    }
}

function Watch-Erasure($Partitions) {
    # Windows does not refuse to erase a disk with VMs, so this is an outage instead of an error.
    foreach ($lun in $World.Luns.Where({ $_.Partitions.Where({ $_ -in $Partitions }) })) {
        $folder = [IO.Directory]::CreateDirectory((Get-DiskFolder $lun))
        foreach ($file in $folder.GetFiles('*.vmcx', 'AllDirectories')) {
            $World.Outages += "The VM $($file.BaseName) was erased with $($lun.Volume)."
        }
    }
}

function Rename-Workload([hashtable] $Names) {
    # Also gives each VM a folder with wildcard characters in its name.
    foreach ($vm in $World.Nodes.Values.VMs) {
        $oldName, $vm.Name = $vm.Name, $Names[$vm.Name]
        foreach ($role in $World.Cluster.Groups.Where({ $_.Name -eq $oldName })) {
            $role.Name = $vm.Name
        }
        foreach ($resource in $World.Cluster.Resources.Where({ $_.OwnerGroup -eq $oldName })) {
            $resource.OwnerGroup = $vm.Name
        }
        Move-VMFile $vm "$($vm.Path)\[$oldName]" $vm.ComputerName
        Save-Configuration $vm
    }
}

function Add-StandaloneHost([hashtable] $Planned, [string[]] $Names, [string] $Domain, [string] $Switch) {
    Add-Server $Planned
    $script:Here = $World.Nodes[$Planned.Present]
    $Here.NewName, $Here.Domain, $Here.HasDomainAccount = $Planned.Name, $Domain, $true
    Restart-Server $Here
    $Here.Features += 'Hyper-V', 'Hyper-V-PowerShell'
    $Here.Switches = @([pscustomobject] @{ Name = $Switch })
    foreach ($name in $Names) {
        $folder = "D:\$($Here.Name)\[$($Here.VMs.Count)]"
        New-VHD -Path "$folder\Disk [0].vhdx" -SizeBytes 1GB
        New-VM -Name $name -Path $folder -MemoryStartupBytes 1GB -VHDPath "$folder\Disk [0].vhdx"
        $Here.VMs[-1].NetworkAdapters[0].SwitchName = $Here.Switches[0].Name
        Start-VM $Here.VMs[-1]
    }
}

function Write-GuestData {
    # Each running VM adds its name to its first disk, so longer names make larger VMs.
    foreach ($vm in $World.Nodes.Values.VMs.Where({ $_.State -eq 'Running' })) {
        [IO.File]::AppendAllText((Get-RealPath $vm.HardDrives[0].Path $vm.ComputerName), $vm.Name)
    }
}

function Read-Arrival { $World.Arrivals; $World.Arrivals = @() }

function Find-RunningVM([string[]] $Hosts) {
    $states = @{}
    foreach ($node in $Hosts) {
        foreach ($vm in Get-RunningVM $World.Nodes[$node]) {
            $role = @((Find-Cluster $node).Groups).Where({ $_.Name -eq $vm.Name })[0]
            $states[$vm.Name] = @{
                data = [IO.File]::ReadAllText((Get-RealPath $vm.HardDrives[0].Path $node))
                priority = $role.Priority
                classes = @($role.AntiAffinityClassNames)
                disks = @($vm.HardDrives.ForEach({ Split-Path $_.Path -Leaf }))
                vlans = @($vm.NetworkAdapters.ForEach({ Get-Vlan $_ }))
                memory = $vm.MemoryStartup
                mode = $vm.CompatibilityForMigrationMode
            }
        }
    }
    $states
}
