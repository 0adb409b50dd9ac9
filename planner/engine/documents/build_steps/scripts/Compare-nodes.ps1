<#
.SYNOPSIS
Compares updates, drivers, features, virtual switches and shared disks across all nodes.
.DESCRIPTION
Run this script once, on any node. It makes no changes.
#>
[CmdletBinding()]
param()
$folder = Split-Path -Path $MyInvocation.MyCommand.Path
. (Join-Path -Path $folder -ChildPath 'Common.ps1')
Assert-DomainAccount

$names = @($plan.Nodes | ForEach-Object { $_.Name })
$seen = Invoke-Command -ComputerName $names -ScriptBlock {
    Get-HotFix | ForEach-Object { "update $($_.HotFixID)" }
    # Windows numbers adapters of one model as it finds them.
    Get-NetAdapter -Physical | ForEach-Object { "driver $($_.DriverVersion) for $($_.InterfaceDescription -replace ' #\d+$')" }
    Get-WindowsFeature | Where-Object { $_.Installed } | ForEach-Object { "feature $($_.Name)" }
    if (Get-Command -Name 'Get-VMSwitch' -ErrorAction SilentlyContinue) { Get-VMSwitch | ForEach-Object { "$($_.SwitchType) virtual switch $($_.Name)" } }
    Get-Disk | Where-Object { 'iSCSI', 'Fibre Channel' -contains $_.BusType } | ForEach-Object { "disk $($_.SerialNumber) ($($_.Size) bytes)" }
}
$different = 0
foreach ($group in ($seen | Group-Object -Property { "$_" })) {
    $missing = @($names | Where-Object { @($group.Group | ForEach-Object { $_.PSComputerName }) -notcontains $_ })
    if ($missing) {
        Write-Warning "Missing on $($missing -join ', '): $($group.Name)"
        $different++
    }
}
if ($different) { throw "The nodes are not identical. Differences found: $different." }
"All $($names.Count) nodes are identical."
