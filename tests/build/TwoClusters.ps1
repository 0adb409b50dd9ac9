# A new cluster beside the old one. $World.Cluster is the one that the engineer is working on, and
# $World.Beside holds the other. SimulatedCluster.psm1 reads this file.

function Switch-Cluster {
    $World.Cluster, $World.Beside.Cluster = $World.Beside.Cluster, $World.Cluster
    $World.Version, $World.Beside.Version = $World.Beside.Version, $World.Version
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

function Find-VMState {
    $states = @{}
    foreach ($node in $World.Cluster.Nodes) {
        foreach ($vm in $World.Nodes[$node.Name].VMs) {
            $role = $World.Cluster.Groups.Where({ $_.Name -eq $vm.Name })[0]
            $states[$vm.Name] = @{
                state = $vm.State
                priority = $role.Priority
                classes = @($role.AntiAffinityClassNames)
                disks = @($vm.HardDrives.ForEach({ Split-Path $_.Path -Leaf }))
                vlans = @($vm.NetworkAdapters.ForEach({ Get-Vlan $_ }))
                memory = $vm.MemoryStartup
            }
        }
    }
    $states
}
