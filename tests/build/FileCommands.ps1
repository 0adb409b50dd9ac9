# These pass each call on to PowerShell's own cmdlet. They add only what Linux lacks: Windows paths,
# the registry, the certificate store and file locks. SimulatedCluster.psm1 reads this file.

function Join-Path([string] $Path, [string] $ChildPath) {
    $root = [regex]::Match($Path, '^(\\\\|\w:)').Value
    $rest = $Path.Substring($root.Length) -replace '^$', '\'
    $joined = Microsoft.PowerShell.Management\Join-Path -Path $rest -ChildPath $ChildPath
    $root ? $root + $joined.Replace('/', '\') : $joined
}

function Test-Path([string] $Path, [string] $LiteralPath) {
    if ($Path -like 'HKLM:*\RebootPending') { return $Here.Pending }
    if ($Path -like 'HKLM:*') { return [bool] (@($Here.Registry.Keys) -like "$Path\*") }
    if ($Path -like 'Cert:*') { return $Here.HasCertificateStore }
    Invoke-FileCmdlet Test-Path $PSBoundParameters
}

function Get-Item([string] $Path, [string] $LiteralPath) {
    if ($Path -like 'WSMan:*') { return [pscustomobject] @{ Value = $Here.Registry[$Path] } }
    Invoke-FileCmdlet Get-Item $PSBoundParameters
}

function Get-ChildItem(
    [string] $Path,
    [string[]] $LiteralPath,
    [string] $Filter,
    [switch] $Recurse
) {
    if ($Path -notlike 'Cert:*') { return Invoke-FileCmdlet Get-ChildItem $PSBoundParameters }
    Assert-CertificateStore
    $Here.Certificates
}

function New-Item([string] $ItemType, [switch] $Force, [string] $Path) {
    if ($Path -like 'Cert:*') { $Here.HasCertificateStore = $true }
    else { Invoke-FileCmdlet New-Item $PSBoundParameters }
}

function Get-Content([string] $Path) { Invoke-FileCmdlet Get-Content $PSBoundParameters }

function Set-Content([string] $Path, [string] $LiteralPath, $Value) {
    Invoke-FileCmdlet Set-Content $PSBoundParameters
}

function Remove-Item([string] $Path, [string] $LiteralPath, [switch] $Recurse) {
    Invoke-FileCmdlet Remove-Item $PSBoundParameters
}

function Copy-Item(
    [string] $Path,
    [string[]] $LiteralPath,
    [string] $Destination,
    [switch] $Recurse,
    [switch] $Force
) {
    foreach ($source in $LiteralPath ?? $Path) {
        if ((Get-RealPath $source) -in (Get-OpenFile)) { throw "$source is in use." }
    }
    Invoke-FileCmdlet Copy-Item $PSBoundParameters
}

function Rename-Item([string] $Path, [string] $NewName) {
    $volume = $World.Cluster.Resources.Where({ $_.SharedVolumeInfo.FriendlyVolumeName -eq $Path })
    if (-not $volume) { return Invoke-FileCmdlet Rename-Item $PSBoundParameters }
    # Windows may or may not let other nodes rename the folder of a volume. microsoft/MSLab always
    # uses the owner.
    if ($volume.OwnerNode -ne $Here.Name) { throw 'Access is denied.' }
    $volume[0].SharedVolumeInfo[0].FriendlyVolumeName = "C:\ClusterStorage\$NewName"
}
