<#
.SYNOPSIS
Configures the time zone, power plan, memory dump and other host settings, and allows pings through the firewall.
.DESCRIPTION
Run this script on every node. -Undo restores the Windows defaults but does not change the time zone or the firewall.
#>
[CmdletBinding(SupportsShouldProcess = $true)]
param([switch] $Undo)
$folder = Split-Path -Path $MyInvocation.MyCommand.Path
. (Join-Path -Path $folder -ChildPath 'Common.ps1')

$crash = 'HKLM:\SYSTEM\CurrentControlSet\Control\CrashControl'
$wanted = $plan.HostSettings
#since 2012
if ($Undo) { $wanted = @{ PowerPlan = 'SCHEME_BALANCED'; MemoryDump = 7; RemoteRegistry = 'Automatic'; AutoMount = $true } }
#end
#before 2012
if ($Undo) { $wanted = @{ PowerPlan = 'SCHEME_BALANCED'; MemoryDump = 2; RemoteRegistry = 'Automatic'; AutoMount = $true } }
#end
if ($wanted.TimeZone -and $PSCmdlet.ShouldProcess('time zone', $wanted.TimeZone)) { Invoke-Program { tzutil /s $wanted.TimeZone } }
if ($wanted.PowerPlan -and $PSCmdlet.ShouldProcess('power plan', $wanted.PowerPlan)) { Invoke-Program { powercfg /setactive $wanted.PowerPlan } }
if ($wanted.MemoryDump -and $PSCmdlet.ShouldProcess('memory dump', "set the dump type to $($wanted.MemoryDump)")) {
    Set-ItemProperty -Path $crash -Name 'CrashDumpEnabled' -Value $wanted.MemoryDump
    # With this value a complete dump leaves out the memory of VMs.
    if ($wanted.ActiveDump) { Set-ItemProperty -Path $crash -Name 'FilterPages' -Value 1 }
    else { Remove-ItemProperty -Path $crash -Name 'FilterPages' -ErrorAction SilentlyContinue }
}
if ($wanted.RemoteRegistry -and $PSCmdlet.ShouldProcess('Remote Registry', $wanted.RemoteRegistry)) {
    Set-Service -Name 'RemoteRegistry' -StartupType $wanted.RemoteRegistry
}
if ($wanted.Contains('AutoMount') -and $PSCmdlet.ShouldProcess('new volumes', "set automount to $($wanted.AutoMount)")) {
    if ($wanted.AutoMount) { Invoke-Program { mountvol /E } } else { Invoke-Program { mountvol /N } }
}
if ($wanted.PingRules -and $PSCmdlet.ShouldProcess('firewall', 'allow ICMP echo requests')) {
#since 2012
    Enable-NetFirewallRule -Name $wanted.PingRules
#end
#before 2012
    foreach ($protocol in $wanted.PingRules) { Invoke-Program { netsh advfirewall firewall add rule name=Ping dir=in action=allow "protocol=$protocol" } }
#end
}
Invoke-Program { tzutil /g }
Invoke-Program { powercfg /getactivescheme }
