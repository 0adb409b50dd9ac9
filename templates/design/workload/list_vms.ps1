$disks = {
  $sizes = foreach ($drive in $_.HardDrives) {
    $disk = if ($null -eq $drive.DiskNumber) {
      Get-VHD -Path $drive.Path -ErrorAction Stop
    } else {
      Get-Disk -Number $drive.DiskNumber -ErrorAction Stop
    }
    [math]::Ceiling($disk.Size / 1GB)
  }
  $sizes -join '; '
}
Get-VM | Where-Object ReplicationMode -NotLike '*Replica' |
  Select-Object Name, ComputerName, State, Generation, Version, ProcessorCount,
    MemoryStartup, MemoryAssigned, @{ Name = 'Disks (GiB)'; Expression = $disks } |
  Export-Csv "$HOME\vms-$env:COMPUTERNAME.csv" -NoTypeInformation -Encoding UTF8
