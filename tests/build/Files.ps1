# The files of the simulated computers, which are real files in the temporary folder $World.Root.
# SimulatedCluster.psm1 reads this file.

function Initialize-FileSystem {
    if ([IO.Directory]::Exists($World.Root)) { [IO.Directory]::Delete($World.Root, $true) }
    # Every computer maps M: to the same share, which PowerShell's cmdlets reach without our help.
    $share = [IO.Directory]::CreateDirectory("$($World.Root)/mapped").FullName
    Remove-PSDrive -Name M -Scope Global -ErrorAction Ignore
    New-PSDrive -Name M -PSProvider FileSystem -Root $share -Scope Global | Out-Null
    $env:TEMP = 'C:\'
}

function Find-Cluster([string] $Node) {
    ($World.Cluster, $World.Beside.Cluster).Where({ $Node -in $_.Nodes.Name })[0]
}

function Get-DiskFolder($Disk) { "$($World.Root)/disks/$($Disk.Folder)" }

function Get-RealPath([string] $Path, [string] $Computer = $Here.Name) {
    # Returns the place in the temporary folder that a Windows path leads to on a computer.
    if ($Path -match '^/[^/]') { return $Path.Replace('\', '/') }
    $Path = $Path -replace '(?<!^)[\\/]+|^/', '\'
    if ($Path -match '^\\\\([^\\]+)\\(\w)\$(.*)') {
        $Computer, $Path = $Matches[1], "$($Matches[2]):$($Matches[3])"
    }
    if ($Path -match '[<>"|]|..:') { throw "The path $Path has illegal characters." }
    $drives = "$($World.Root)/computers/$($World.Nodes[$Computer].Planned)"
    if ($Path -match '^(C:\\ClusterStorage\\[^\\]+)(.*)') {
        $mountPoint, $rest = $Matches[1], $Matches[2]
        $resources = @((Find-Cluster $Computer).Resources)
        $volume = $resources.Where({ $_.SharedVolumeInfo.FriendlyVolumeName -eq $mountPoint })[0]
        if (-not $volume) { throw "$Computer has no volume at $mountPoint." }
        $root = Get-DiskFolder $volume.Disk
    }
    elseif ($Path -match '^\\\\([^\\]+)\\([^\\]+)(.*)') {
        $root, $rest = "$($World.Root)/shares/$($Matches[1])/$($Matches[2])", $Matches[3]
    }
    elseif ($Path -match '^M:(.*)') { $root, $rest = "$($World.Root)/mapped", $Matches[1] }
    elseif ($Path -match '^(\w):(.*)') { $root, $rest = "$drives/$($Matches[1])", $Matches[2] }
    else { $root, $rest = "$drives/C", "\$Path" }
    [IO.Directory]::CreateDirectory($root).FullName + $rest.Replace('\', '/')
}

function Invoke-FileCmdlet([string] $Name, [hashtable] $Arguments) {
    # Runs PowerShell's own cmdlet, with the same arguments apart from the start of each path.
    foreach ($key in 'Path', 'LiteralPath', 'Destination') {
        if (-not $Arguments[$key]) { continue }
        $Arguments[$key] = foreach ($path in $Arguments[$key]) { Get-RealPath $path }
    }
    & "Microsoft.PowerShell.Management\$Name" @Arguments -ErrorAction Stop
}

function Assert-Path([string] $Path, [string] $Computer = $Here.Name) {
    if (-not [IO.Path]::Exists((Get-RealPath $Path $Computer))) { throw "'$Path' was not found." }
}

function New-ParentFolder([string] $Path, [string] $Computer = $Here.Name) {
    # Hyper-V creates the folders for its files. Returns the file's real path.
    if ($Path -match '[*?]') { throw "The path $Path has illegal characters." }
    $file = [IO.FileInfo] (Get-RealPath $Path $Computer)
    $file.Directory.Create()
    $file.FullName
}

function Get-FileState {
    # The roots of drives and shares are left out, because reading one creates it.
    $entries = [IO.Directory]::GetFileSystemEntries($World.Root, '*', 'AllDirectories')
    foreach ($entry in $entries | Sort-Object) {
        if ([IO.File]::Exists($entry)) { "$entry $([IO.File]::ReadAllText($entry))" }
        elseif ($entry -notmatch '/(disks(/[^/]+)?|(computers|shares)(/[^/]+){0,2})$') { $entry }
    }
}

#region The files of VMs
function Get-ConfigurationPath($VM) { "$($VM.Path)\Virtual Machines\$($VM.Id).vmcx" }

function Save-Configuration($VM) {
    $file = New-ParentFolder (Get-ConfigurationPath $VM) $VM.ComputerName
    [IO.File]::WriteAllText($file, (ConvertTo-Json -InputObject $VM -Depth 5))
}

function Move-VMFile($VM, [string] $Folder, [string] $Computer) {
    $configuration = Get-RealPath (Get-ConfigurationPath $VM) $VM.ComputerName
    if ([IO.File]::Exists($configuration)) { [IO.File]::Delete($configuration) }
    foreach ($drive in $VM.HardDrives) {
        $path = "$Folder\Virtual Hard Disks\$(Split-Path $drive.Path -Leaf)"
        $source = Get-RealPath $drive.Path $VM.ComputerName
        [IO.File]::Move($source, (New-ParentFolder $path $Computer))
        $drive.Path = $path
    }
    $VM.Path = $Folder
}

function Get-OpenFile {
    foreach ($vm in $World.Nodes.Values.VMs.Where({ $_.State -eq 'Running' })) {
        foreach ($drive in $vm.HardDrives) { Get-RealPath $drive.Path $vm.ComputerName }
    }
}
#endregion
