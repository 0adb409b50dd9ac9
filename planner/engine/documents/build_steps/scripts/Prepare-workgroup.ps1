<#
.SYNOPSIS
Prepares this node for a workgroup cluster and restarts it.
.DESCRIPTION
First, create a local administrator account with the same name and password on all nodes. Then run this script on every node. -Undo removes the workgroup cluster settings but does not change the time source.
#>
[CmdletBinding(SupportsShouldProcess = $true)]
param([switch] $Undo)
$folder = Split-Path -Path $MyInvocation.MyCommand.Path
. (Join-Path -Path $folder -ChildPath 'Common.ps1')

$tcpip = 'HKLM:\SYSTEM\CurrentControlSet\Services\Tcpip\Parameters'
$policies = 'HKLM:\SOFTWARE\Microsoft\Windows\CurrentVersion\Policies\System'
$trusted = 'WSMan:\localhost\Client\TrustedHosts'
$nodes = @($plan.Nodes | ForEach-Object { $_.Name })
$present = @((Get-Item -Path $trusted).Value -split ',' | Where-Object { $_ })
if ($Undo) {
    if ($PSCmdlet.ShouldProcess($env:COMPUTERNAME, 'remove the workgroup cluster settings')) {
        Set-ItemProperty -Path $tcpip -Name 'NV Domain' -Value ''
        Remove-ItemProperty -Path $policies -Name 'LocalAccountTokenFilterPolicy' -ErrorAction SilentlyContinue
        Set-Item -Path $trusted -Value (@($present | Where-Object { $nodes -notcontains $_ }) -join ',') -Force
    }
    return
}
$suffix = $plan.Cluster.DnsSuffix
Assert-Value $suffix 'the primary DNS suffix'
# Other computers that this node trusts stay.
$missing = @($nodes | Where-Object { $present -notcontains $_ -and $present -notcontains '*' })
$settings = Get-ItemProperty -Path $tcpip
if (-not $missing -and $settings.Domain -eq $suffix -and (Get-ItemProperty -Path $policies).LocalAccountTokenFilterPolicy -eq 1) { 'This node is ready for a workgroup cluster.'; return }
if (-not $PSCmdlet.ShouldProcess($env:COMPUTERNAME, "set the DNS suffix $suffix, trust $($missing -join ', ') and restart")) { return }
New-ItemProperty -Path $policies -Name 'LocalAccountTokenFilterPolicy' -PropertyType DWord -Value 1 -Force | Out-Null
if ($missing) { Set-Item -Path $trusted -Value (($present + $missing) -join ',') -Force }
# The time service reads this setting when the node restarts.
if ($plan.Cluster.TimeServer) { Invoke-Program { w32tm /config "/manualpeerlist:$($plan.Cluster.TimeServer)" /syncfromflags:manual } | Out-Null }
# Windows uses this suffix from the next start on.
Set-ItemProperty -Path $tcpip -Name 'NV Domain' -Value $suffix
Restart-Node
