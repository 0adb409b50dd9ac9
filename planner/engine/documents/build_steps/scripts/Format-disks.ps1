<#
.SYNOPSIS
Initializes and formats the shared disks.
.DESCRIPTION
Run this script only on the node specified in the build step. It prompts for each disk number and lists only disks that have no file system. Formatting cannot be undone.
#>
[CmdletBinding(SupportsShouldProcess = $true, ConfirmImpact = 'High')]
param()
$folder = Split-Path -Path $MyInvocation.MyCommand.Path
. (Join-Path -Path $folder -ChildPath 'Common.ps1')

$own = @($plan.Disks | Where-Object { $_.Node -eq $env:COMPUTERNAME })
if (-not $own) { throw "The plan has no disks for $env:COMPUTERNAME to format." }
#since 2012
function Test-Unused($Disk) {
    # An interrupted run leaves a disk initialized, or with a partition that is not formatted yet.
    if ($Disk.PartitionStyle -eq 'RAW') { return $true }
    if ($Disk.IsOffline) { return $false }
    foreach ($partition in @(Get-Partition -DiskNumber $Disk.Number -ErrorAction SilentlyContinue | Where-Object { "$($_.Type)" -ne 'Reserved' })) {
        $present = Get-Volume -Partition $partition -ErrorAction SilentlyContinue
        # Partitions of other systems have no volume in Windows.
        if (-not $present -or $present.FileSystem) { return $false }
    }
    $true
}

foreach ($volume in $own) {
    Assert-Value $volume 'the disk'
    if (Get-Volume | Where-Object { $_.FileSystemLabel -eq $volume.Name }) { "$($volume.Name) already exists."; continue }
    $free = @(Get-Disk | Where-Object { -not $_.IsBoot -and (Test-Unused $_) } | Sort-Object -Property 'Number')
    # Several LUNs may have the same size: only the number tells them apart.
    $luns = @{}
    Get-WmiObject -Class Win32_DiskDrive | ForEach-Object { $luns["$($_.Index)"] = $_.SCSILogicalUnit }
    $free | Format-Table -Property 'Number', @{ Label = 'LUN'; Expression = { $luns["$($_.Number)"] } }, @{ Label = 'GB'; Expression = { [int64] ($_.Size / 1GB) } }, 'BusType', 'FriendlyName', 'SerialNumber' | Out-Host
    $number = Read-Host -Prompt "Disk number for $($volume.About) (leave blank to skip)"
    if (-not $number) { Write-Warning "$($volume.Name) was skipped and is not formatted yet."; continue }
    $disk = $free | Where-Object { "$($_.Number)" -eq $number }
    if (-not $disk) { throw "Disk $number is not in the list of empty disks." }
    $size = [int64] ($disk.Size / 1GB)
    if ([math]::Abs($size - $volume.SizeGB) -gt 0.1 * $volume.SizeGB) { throw "Disk $number is $size GB, but the plan specifies $($volume.SizeGB) GB for $($volume.Name)." }
    $words = "LUN $($luns[$number]), $(Get-DiskName $disk)"
    if (-not $PSCmdlet.ShouldProcess($words, "format for $($volume.About)")) { continue }
    "Formatting $words"
    Set-Disk -Number $disk.Number -IsOffline $false
    Set-Disk -Number $disk.Number -IsReadOnly $false
    if ($disk.PartitionStyle -eq 'RAW') { Initialize-Disk -Number $disk.Number -PartitionStyle $volume.PartitionStyle }
    if ($volume.PassThrough) {
        # The guest OS creates the partitions.
        Set-Disk -Number $disk.Number -IsOffline $true
        continue
    }
    $partition = Get-Partition -DiskNumber $disk.Number -ErrorAction SilentlyContinue | Where-Object { "$($_.Type)" -ne 'Reserved' }
    if (-not $partition) { $partition = New-Partition -DiskNumber $disk.Number -UseMaximumSize }
    if ($volume.MountPoint -and $partition.AccessPaths -notcontains "$($volume.MountPoint)\") {
        if ($volume.MountPoint.Length -gt 2) { New-Item -ItemType Directory -Force -Path $volume.MountPoint | Out-Null }
        $partition | Add-PartitionAccessPath -AccessPath $volume.MountPoint
    }
    # The label comes last: it tells the next run that the disk is ready.
    $format = @{ FileSystem = $volume.FileSystem; NewFileSystemLabel = $volume.Name; Confirm = $false }
    if ($volume.UnitBytes) { $format.AllocationUnitSize = $volume.UnitBytes }
    $partition | Format-Volume @format | Out-Null
}
#end
#before 2012
foreach ($volume in $own) {
    Assert-Value $volume 'the disk'
    if (Get-WmiObject -Class Win32_Volume | Where-Object { $_.Label -eq $volume.Name }) { "$($volume.Name) already exists."; continue }
    $free = @(Get-WmiObject -Class Win32_DiskDrive | Where-Object { $_.Partitions -eq 0 } | Sort-Object -Property 'Index')
    $free | Format-Table -Property 'Index', 'Model', 'SerialNumber', 'SCSILogicalUnit', @{ Label = 'GB'; Expression = { [int64] ($_.Size / 1GB) } } | Out-Host
    $number = Read-Host -Prompt "Disk number for $($volume.About) (leave blank to skip)"
    if (-not $number) { Write-Warning "$($volume.Name) was skipped and is not formatted yet."; continue }
    $disk = $free | Where-Object { "$($_.Index)" -eq $number }
    if (-not $disk) { throw "Disk $number is not in the list of empty disks." }
    $size = [int64] ($disk.Size / 1GB)
    if ([math]::Abs($size - $volume.SizeGB) -gt 0.1 * $volume.SizeGB) { throw "Disk $number is $size GB, but the plan specifies $($volume.SizeGB) GB for $($volume.Name)." }
    $words = "LUN $($disk.SCSILogicalUnit), disk ${number}: $($disk.Model), $size GB"
    if (-not $PSCmdlet.ShouldProcess($words, "delete all data and format for $($volume.About)")) { continue }
    "Formatting $words"
    $lines = @("select disk $number", 'online disk noerr', 'attributes disk clear readonly', 'clean', "convert $($volume.PartitionStyle)")
    if ($volume.PassThrough) { $lines += 'offline disk' }
    else {
        $format = "format fs=ntfs label=`"$($volume.Name)`" quick"
        if ($volume.UnitBytes) { $format += " unit=$($volume.UnitBytes)" }
        $lines += 'create partition primary', $format
        if ($volume.MountPoint.Length -gt 2) {
            New-Item -ItemType Directory -Force -Path $volume.MountPoint | Out-Null
            $lines += "assign mount=`"$($volume.MountPoint)`""
        }
        elseif ($volume.MountPoint) { $lines += "assign letter=$($volume.MountPoint[0])" }
    }
    $file = Join-Path -Path $env:TEMP -ChildPath 'diskpart.txt'
    Set-Content -Path $file -Value $lines
    try { Invoke-Program { diskpart /s $file } }
    catch {
        # Half a partition would hide the disk from the next run.
        Set-Content -Path $file -Value "select disk $number", 'clean'
        diskpart /s $file
        throw
    }
}
#end
