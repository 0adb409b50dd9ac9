# What the commands that move VMs between two clusters do. SimulatedCluster.psm1 reads this file.

function Test-VMVersion($VM, [string] $Windows) { $VM.Version -ne '5.0' -or $Windows -lt '2022' }

function Find-Incompatibility($VM, $Source, $Target) {
    if (-not (Test-VMVersion $VM ($World.Beside.Version ?? $World.Version))) { 'The version is not supported.' }
    if ($VM.HardDrives.SupportPersistentReservations -eq $true) { 'A disk is shared.' }
    foreach ($name in $VM.NetworkAdapters.SwitchName) {
        if ($name -notin $Target.Switches.Name) { "Could not find Ethernet switch '$name'." }
    }
    if ($VM.State -ne 'Running') { return }
    if ($VM.MemoryStartup -gt (Get-FreeMemory $Target)) { 'There is not enough memory.' }
    $vendors = ($Source, $Target).Hardware.Win32_Processor.Manufacturer | Select-Object -Unique
    if ($vendors.Count -gt 1) { 'The processors are not compatible.' }
    if ($VM.Name -in $Source.Hardware['VMsWithDroppedFeature']) {
        'The VM uses processor-specific features.'
    }
}

function Compare-VM(
    $VM, [string] $DestinationHost, [switch] $IncludeStorage, [string] $DestinationStoragePath
) {
    $source, $target = $World.Nodes[$VM.ComputerName], $World.Nodes[$DestinationHost]
    $delegation = "$($source.Name) delegates to: *Migration Service/$DestinationHost,*"
    $protocols = ($source, $target).Host.VirtualMachineMigrationAuthenticationType
    if ('CredSSP' -in $protocols -or -not ($World.Log -like $delegation)) {
        throw "$($source.Name) has no credentials for $DestinationHost."
    }
    [pscustomobject] @{
        VM = $VM
        Target = $target
        Folder = $DestinationStoragePath
        Incompatibilities = @(Find-Incompatibility $VM $source $target).ForEach({ @{ Message = $_ } })
    }
}

function Move-VM($CompatibilityReport) {
    $vm, $target = $CompatibilityReport.VM, $CompatibilityReport.Target
    if ($CompatibilityReport.Incompatibilities) { throw "$($vm.Name) is not compatible." }
    if ($vm.IsClustered) { throw "$($vm.Name) is still a clustered role." }
    if ($CompatibilityReport.Folder) { Move-VMFile $vm $CompatibilityReport.Folder $target.Name }
    $source = $World.Nodes[$vm.ComputerName]
    $source.VMs = @($source.VMs.Where({ $_ -ne $vm }))
    $target.VMs += $vm
    $vm.ComputerName = $target.Name
    $World.Arrivals += $vm.Name
    Save-Configuration $vm
}

function Export-VM([Parameter(ValueFromPipeline)] $InputObject, [string] $Path) {
    # Microsoft does not document how Hyper-V names this folder if the VM's name is not valid there.
    $folder = "$Path\$($InputObject.Name -replace '[\\/:*?"<>|]', '#')"
    if (Test-Path -LiteralPath $folder) { throw "The directory $folder already exists." }
    foreach ($drive in $InputObject.HardDrives) {
        $copy = New-ParentFolder "$folder\Virtual Hard Disks\$(Split-Path $drive.Path -Leaf)"
        [IO.File]::Copy((Get-RealPath $drive.Path $InputObject.ComputerName), $copy)
    }
    $exported = $InputObject.PSObject.Copy()
    $exported.Path = $folder
    Save-Configuration $exported
}

function Import-VM([string] $Path, [switch] $Register) {
    $vm = [IO.File]::ReadAllText((Get-RealPath $Path)) | ConvertFrom-Json
    if (-not (Test-VMVersion $vm $World.Version)) { throw 'The version is not supported.' }
    $vm.State, $vm.IsClustered = 'Off', $false
    $folder = $Path -replace '\\Virtual Machines\\[^\\]+$'
    foreach ($drive in $vm.HardDrives) {
        if ($folder -ne $vm.Path) {
            $drive.Path = "$folder\Virtual Hard Disks\$(Split-Path $drive.Path -Leaf)"
        }
        Assert-Path $drive.Path
    }
    $vm.Path = $folder
    $vm.ComputerName = $Here.Name
    $Here.VMs += $vm
}

function Get-VMFirmware($VM) { [pscustomobject] @{ SecureBoot = 'On' } }

function Remove-VMDvdDrive([Parameter(ValueFromPipeline)] $InputObject) {
    (Get-VM $InputObject.VMName).Dvds = @()
}

function Remove-VMHardDiskDrive([Parameter(ValueFromPipeline)] $InputObject) {
    foreach ($vm in $World.Nodes.Values.VMs) {
        $vm.HardDrives = @($vm.HardDrives.Where({ $_ -ne $InputObject }))
    }
}

function Remove-ClusterGroup(
    [string] $Name,
    [Parameter(ValueFromPipeline)] $InputObject,
    $VMId,
    [switch] $RemoveResources,
    [switch] $Force
) {
    $Name = $VMId ? (Get-ClusterGroup -VMId $VMId).Name : "$Name$($InputObject.Name)"
    $cluster = Get-OwnCluster
    $cluster.Groups = @($cluster.Groups.Where({ $_.Name -ne $Name }))
    $cluster.Resources = @($cluster.Resources.Where({ "$($_.OwnerGroup)" -ne $Name }))
    foreach ($vm in Get-VM -ComputerName $cluster.Nodes.Name) {
        if ($vm.Name -eq $Name) { $vm.IsClustered = $false }
    }
}

function Find-VM($Id) {
    $vm = Get-VM -ComputerName (Get-OwnCluster).Nodes.Name | Where-Object { $_.Id -eq $Id }
    if ($vm) { $vm } else { throw "The cluster's nodes have no VM $Id." }
}
