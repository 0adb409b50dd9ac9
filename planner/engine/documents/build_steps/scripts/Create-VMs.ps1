<#
.SYNOPSIS
Creates the planned VMs and makes them highly available.
.DESCRIPTION
Run this script once, on any node. Then start the VMs to install the guest OS. -Name creates only the specified VMs. For a VM that is not highly available, use -Name on the node that will host it. -Undo removes VMs that are powered off but keeps their disks.
#>
[CmdletBinding(SupportsShouldProcess = $true)]
param([string[]] $Name, [switch] $Undo)
$folder = Split-Path -Path $MyInvocation.MyCommand.Path
. (Join-Path -Path $folder -ChildPath 'Common.ps1')
Assert-DomainAccount

function Get-MemorySize($Gigabytes) {
    # Hyper-V accepts only multiples of 2 MB.
    [long] ([Math]::Round($Gigabytes * 512) * 2097152)
}

function New-PlannedVM($Vm, [string] $Own, [string[]] $Files, $Present) {
    # Creates a VM, or finishes one whose creation was interrupted.
    for ($at = 0; $at -lt $Files.Count; $at++) {
        $disk = @($Vm.Disks)[$at]
        $file = $Files[$at]
        New-Item -ItemType Directory -Force -Path (Split-Path -Path $file) | Out-Null
        if (Test-Path -Path $file) { continue }
        if ($disk.Kind -eq 'Differencing') { New-VHD -Path $file -ParentPath (Read-Host -Prompt "Parent disk for $file") -Differencing | Out-Null }
        elseif ($disk.Kind -eq 'Fixed') { New-VHD -Path $file -SizeBytes ($disk.SizeGB * 1GB) -Fixed | Out-Null }
        else { New-VHD -Path $file -SizeBytes ($disk.SizeGB * 1GB) -Dynamic | Out-Null }
    }
    if (-not $Present) {
        $new = @{ Name = $Own; Path = $Vm.Folder; MemoryStartupBytes = (Get-MemorySize $Vm.MemoryGB) }
#since 2012r2
        $new.Generation = $Vm.Generation
#end
        if ($Files) { $new.VHDPath = $Files[0] }
        New-VM @new | Out-Null
    }
    $attached = @(Get-VMHardDiskDrive -VMName $Own | ForEach-Object { $_.Path })
    foreach ($file in @($Files | Where-Object { $attached -notcontains $_ })) { Add-VMHardDiskDrive -VMName $Own -Path $file -ControllerType SCSI }
    # The newest guests might not start with the minimum processor feature set.
    $isCompatible = $plan.HyperV.Compatible -and -not $Vm.NoCompatibility
    $processor = @{ VMName = $Own; Count = $Vm.Processors; CompatibilityForMigrationEnabled = $isCompatible }
#since 2025
    # Microsoft describes this parameter, but its reference does not list it: see Get-Help Set-VMProcessor.
    if ($isCompatible) { $processor.CompatibilityForMigrationMode = 'CommonClusterFeatureSet' }
#end
    Set-VMProcessor @processor
    if ($Vm.MaximumGB) { Set-VMMemory -VMName $Own -DynamicMemoryEnabled $true -MinimumBytes (Get-MemorySize $Vm.MinimumGB) -MaximumBytes (Get-MemorySize $Vm.MaximumGB) }
    else { Set-VMMemory -VMName $Own -DynamicMemoryEnabled $false }
    # What Microsoft supports for the application in the VM.
#since 2016
    if ($Vm.NoCheckpoints) { Set-VM -Name $Own -CheckpointType Disabled }
#end
    if ($Vm.StopAction) { Set-VM -Name $Own -AutomaticStopAction $Vm.StopAction }
    if ($Vm.OwnTime) {
        # The name of the service depends on the language of Windows, its id does not.
        Get-VMIntegrationService -VMName $Own | Where-Object { "$($_.Id)" -like '*2497F4DE-E9FA-4204-80E4-4B75C46419C0' } | Disable-VMIntegrationService
    }
    $planned = @($Vm.Nics | ForEach-Object { $_.Name })
    if ($planned) { Get-VMNetworkAdapter -VMName $Own | Where-Object { $planned -notcontains $_.Name } | Remove-VMNetworkAdapter }
    $adapters = @(Get-VMNetworkAdapter -VMName $Own | ForEach-Object { $_.Name })
    foreach ($nic in $Vm.Nics) {
        if ($adapters -notcontains $nic.Name) { Add-VMNetworkAdapter -VMName $Own -Name $nic.Name -SwitchName $nic.Switch }
        if ($nic.VlanId) { Set-VMNetworkAdapterVlan -VMName $Own -VMNetworkAdapterName $nic.Name -Access -VlanId $nic.VlanId }
        if ($nic.SrIov) { Set-VMNetworkAdapter -VMName $Own -Name $nic.Name -IovWeight 100 }
    }
    if ($Vm.StaticMac) {
        # Linux can lose its network settings when a failover changes the MAC address. The prefix 02 marks a locally administered address, which is outside the hosts' dynamic ranges.
        foreach ($adapter in @(Get-VMNetworkAdapter -VMName $Own | Where-Object { $_.DynamicMacAddressEnabled })) {
            Set-VMNetworkAdapter -VMName $Own -Name $adapter.Name -StaticMacAddress ('02' + [Guid]::NewGuid().ToString('N').Substring(22).ToUpper())
        }
    }
    if ($Vm.Hbas) {
        foreach ($hba in @($Vm.Hbas | Select-Object -Skip @(Get-VMFibreChannelHba -VMName $Own).Count)) {
            $port = @{ VMName = $Own; SanName = $hba.San }
            if ($hba.PortA) {
                $port.WorldWideNodeNameSetA = (Get-VMHost).FibreChannelWwnn
                $port.WorldWidePortNameSetA = $hba.PortA
                $port.WorldWideNodeNameSetB = (Get-VMHost).FibreChannelWwnn
                $port.WorldWidePortNameSetB = $hba.PortB
            }
            Add-VMFibreChannelHba @port
        }
    }
    $image = $images[$Vm.GuestOS]
#since 2012r2
    if ($Vm.Generation -eq 2) {
        if ($image) {
            if (-not (Get-VMDvdDrive -VMName $Own)) { Add-VMDvdDrive -VMName $Own -Path $image }
            Set-VMFirmware -VMName $Own -FirstBootDevice (Get-VMDvdDrive -VMName $Own)
        }
        if ($Vm.SecureBoot -eq 'Off') { Set-VMFirmware -VMName $Own -EnableSecureBoot Off }
#since 2016
        elseif ($Vm.SecureBoot) { Set-VMFirmware -VMName $Own -SecureBootTemplate $Vm.SecureBoot }
        if ($Vm.Tpm -and -not (Get-VMSecurity -VMName $Own).TpmEnabled) {
            Set-VMKeyProtector -VMName $Own -NewLocalKeyProtector
            Enable-VMTPM -VMName $Own
        }
#end
    }
    elseif ($image) { Set-VMDvdDrive -VMName $Own -Path $image }
#end
#before 2012r2
    if ($image) { Set-VMDvdDrive -VMName $Own -Path $image }
#end
}

$roles = @(Get-ClusterGroup)
$machines = @(Get-ClusterNode | Where-Object { "$($_.State)" -ne 'Down' } | ForEach-Object { Get-VM -ComputerName $_.Name })
$nodes = @($plan.Nodes | ForEach-Object { $_.Name })
$unknown = @($Name | Where-Object { $_ -and @($plan.VirtualMachines | ForEach-Object { $_.Names }) -notcontains $_ })
if ($unknown) { throw "These VMs are not in the plan: $($unknown -join ', ')" }
$wanted = @($plan.VirtualMachines | Where-Object { $vm = $_; $vm.Names | Where-Object { if ($Name) { $Name -contains $_ } else { $vm.HighlyAvailable } } })
$finished = @($roles | ForEach-Object { $_.Name })
$images = @{}
if (-not $Undo -and -not $WhatIfPreference) {
    # All questions come before the first VM.
    foreach ($guest in @($wanted | Where-Object { $_.Names | Where-Object { $finished -notcontains $_ } } | ForEach-Object { $_.GuestOS } | Sort-Object -Unique)) {
        $images[$guest] = Read-Host -Prompt "Path to the $guest ISO file on cluster storage (leave blank for none)"
    }
}
$turn = 0
foreach ($vm in $plan.VirtualMachines) {
    foreach ($own in $vm.Names) {
        $owners = $nodes
        if ($vm.Owners) { $owners = $vm.Owners }
        $target = $owners[$turn % $owners.Count]
        if ($vm.HighlyAvailable) { $turn++ }
        if ($Name) { if ($Name -notcontains $own) { continue } }
        elseif (-not $vm.HighlyAvailable) { Write-Warning "$own was skipped because it is not highly available. Run the script with -Name on the VM's node."; continue }
        if ($Undo) {
            $present = Get-VM -Name $own -ErrorAction SilentlyContinue
            if (-not $present) { continue }
            if ($present.State -ne 'Off') { Write-Warning "$own was not removed because it is not powered off."; continue }
            if (-not $PSCmdlet.ShouldContinue("Remove ${own}? Its virtual disks will be kept.", 'Remove VM')) { continue }
            if ($vm.HighlyAvailable) { Get-ClusterGroup | Where-Object { $_.Name -eq $own } | Remove-ClusterGroup -RemoveResources -Force }
            Remove-VM -Name $own -Force
            continue
        }
        $role = $roles | Where-Object { $_.Name -eq $own }
        # A VM that ran is finished.
        if ($role -and "$($role.State)" -ne 'Offline') { continue }
        $present = $machines | Where-Object { $_.Name -eq $own }
        $files = @($vm.Disks | ForEach-Object { Join-Path -Path (Join-Path -Path $_.Folder -ChildPath $own) -ChildPath $_.File })
        if ($present -and -not $role) {
            if ("$($present.State)" -ne 'Off') { Write-Warning "$own was not changed because it is not powered off."; continue }
            if ("$($present.ComputerName)" -ne $env:COMPUTERNAME) { throw "$own is only partly configured. Run the script on $($present.ComputerName), which hosts this VM." }
            if (Get-VMHardDiskDrive -VMName $own | Where-Object { $files -notcontains $_.Path }) { Write-Warning "$own was not changed because it has disks that are not in the plan."; continue }
        }
        Assert-Value $vm 'the VM'
        if (-not $PSCmdlet.ShouldProcess($own, "create a VM with $($vm.Processors) vCPUs and $($vm.MemoryGB) GB of memory on $target")) { continue }
        if (-not $role) {
            New-PlannedVM $vm $own $files $present
            if (-not $vm.HighlyAvailable) { continue }
            Add-ClusterVirtualMachineRole -VirtualMachine $own -Name $own | Out-Null
        }
        if ($vm.StopAction) {
            # What the cluster does when it takes the VM offline: 2 shuts it down, 3 turns it off; the default saves its state.
            $action = 2
            if ($vm.StopAction -eq 'TurnOff') { $action = 3 }
            Get-ClusterGroup -Name $own | Get-ClusterResource | Where-Object { "$($_.ResourceType)" -eq 'Virtual Machine' } | Set-ClusterParameter -Name 'OfflineAction' -Value $action
        }
        if ($vm.Owners) { Get-ClusterGroup -Name $own | Get-ClusterResource | Set-ClusterOwnerNode -Owners $vm.Owners }
        if ($vm.Contains('Priority')) { (Get-ClusterGroup -Name $own).Priority = $vm.Priority }
        if ("$((Get-ClusterGroup -Name $own).OwnerNode)" -ne $target) { Move-ClusterGroup -Name $own -Node $target | Out-Null }
    }
}
if ($plan.ByHand) { Write-Warning "Create these VMs manually because PowerShell treats their names as wildcard patterns: $($plan.ByHand -join ', ')" }
Get-ClusterGroup | Where-Object { "$($_.GroupType)" -eq 'VirtualMachine' } | Format-Table -Property 'Name', 'OwnerNode', 'State'
