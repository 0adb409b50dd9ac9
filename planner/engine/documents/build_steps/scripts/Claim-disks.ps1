<#
.SYNOPSIS
Configures MPIO to claim the array's disks, sets the MPIO policy and restarts this node.
.DESCRIPTION
Run this script on every node. -Undo removes the MPIO claim.
#>
[CmdletBinding(SupportsShouldProcess = $true)]
param([switch] $Undo)
$folder = Split-Path -Path $MyInvocation.MyCommand.Path
. (Join-Path -Path $folder -ChildPath 'Common.ps1')

$mpio = $plan.Mpio
#since 2012
if ($Undo) {
    if (-not $PSCmdlet.ShouldProcess($env:COMPUTERNAME, 'remove the MPIO claim and restart')) { return }
    foreach ($bus in $mpio.BusTypes) { Disable-MSDSMAutomaticClaim -BusType $bus -Confirm:$false }
    if ($mpio.FibreChannel) {
        foreach ($array in @(Get-MSDSMSupportedHW | Where-Object { $_.VendorId -ne 'Vendor 8' })) {
            Remove-MSDSMSupportedHW -VendorId $array.VendorId -ProductId $array.ProductId
        }
    }
    Restart-Node
    return
}
$claimed = Get-MSDSMAutomaticClaimSettings
$buses = @($mpio.BusTypes | Where-Object { -not $claimed[$_] })
$arrays = @()
if ($mpio.FibreChannel) {
    $known = @(Get-MSDSMSupportedHW | ForEach-Object { "$($_.VendorId) $($_.ProductId)" })
    $arrays = @(Get-MPIOAvailableHW -BusType FibreChannel | Sort-Object -Property 'VendorId', 'ProductId' -Unique | Where-Object { $known -notcontains "$($_.VendorId) $($_.ProductId)" })
}
if (-not ($buses + $arrays) -and -not (Test-Restart)) { 'MPIO has already claimed all visible disks. If any LUNs are missing, rescan the disks and run this script again.'; return }
$words = ($buses + @($arrays | ForEach-Object { "$($_.VendorId) $($_.ProductId)" })) -join ', '
if (-not $PSCmdlet.ShouldProcess($env:COMPUTERNAME, "enable MPIO for $words and restart")) { return }
# The policy is for disks that are claimed from now on.
if ($mpio.Policy) { Set-MSDSMGlobalDefaultLoadBalancePolicy -Policy $mpio.Policy }
Set-MPIOSetting -NewPathVerificationState Enabled
Set-RestartNote
foreach ($bus in $buses) { Enable-MSDSMAutomaticClaim -BusType $bus -Confirm:$false | Out-Null }
foreach ($array in $arrays) { New-MSDSMSupportedHW -VendorId $array.VendorId -ProductId $array.ProductId | Out-Null }
if ($arrays) { Update-MPIOClaimedHW -Confirm:$false | Out-Null }
#end
#before 2012
if ($Undo) {
    if (-not $PSCmdlet.ShouldProcess($env:COMPUTERNAME, 'remove the MPIO claim and restart')) { return }
    if ($mpio.BusTypes -contains 'iSCSI') { Invoke-Program { mpclaim -n -u -d 'MSFT2005iSCSIBusType_0x9' } }
    if ($mpio.FibreChannel -or $mpio.BusTypes -contains 'SAS') { Invoke-Program { mpclaim -n -u -a '""' } }
    Restart-Node
    return
}
$iscsi = 'MSFT2005iSCSIBusType_0x9'
$claimed = @((Get-ItemProperty -Path 'HKLM:\SYSTEM\CurrentControlSet\Control\MPDEV').MPIOSupportedDeviceList)
$ownBus = $mpio.BusTypes -contains 'iSCSI' -and $claimed -notcontains $iscsi
# Windows lists "Vendor 8" as an example from the start.
$others = ($mpio.FibreChannel -or $mpio.BusTypes -contains 'SAS') -and -not ($claimed | Where-Object { $_ -and $_ -ne $iscsi -and $_ -notlike 'Vendor 8*' })
if (-not $ownBus -and -not $others -and -not (Test-Restart)) { 'MPIO has already claimed all visible disks. If any LUNs are missing, rescan the disks and run this script again.'; return }
if (-not $PSCmdlet.ShouldProcess($env:COMPUTERNAME, 'enable MPIO for the disks and restart')) { return }
if ($mpio.PolicyNumber) { Invoke-Program { mpclaim -L -M $mpio.PolicyNumber } }
Set-RestartNote
if ($ownBus) { Invoke-Program { mpclaim -n -i -d $iscsi } }
if ($others) { Invoke-Program { mpclaim -n -i -a '""' } }
#end
Restart-Node
