<#
.SYNOPSIS
Creates one persistent iSCSI session for each storage path on this node.
.DESCRIPTION
Run this script on every node. It prompts for the CHAP secret if the array requires one, and for the target name if a port does not present the planned target, or if the plan specifies none and the port has several. If the array presents each LUN as a separate target, enter "all". -Undo disconnects the sessions.
#>
[CmdletBinding(SupportsShouldProcess = $true)]
param([switch] $Undo)
$folder = Split-Path -Path $MyInvocation.MyCommand.Path
. (Join-Path -Path $folder -ChildPath 'Common.ps1')

$node = Get-OwnNode
#since 2012
if ($Undo) {
    foreach ($session in $node.Sessions) {
        if (-not $PSCmdlet.ShouldProcess("$($session.Initiator) to $($session.Portal)", 'disconnect')) { continue }
        Get-IscsiConnection | Where-Object { $_.InitiatorAddress -eq $session.Initiator -and $_.TargetAddress -eq $session.Portal } |
            Get-IscsiSession | ForEach-Object { Disconnect-IscsiTarget -SessionIdentifier $_.SessionIdentifier -Confirm:$false }
        Get-IscsiTargetPortal | Where-Object { $_.TargetPortalAddress -eq $session.Portal -and $_.InitiatorPortalAddress -eq $session.Initiator } |
            Remove-IscsiTargetPortal -Confirm:$false
    }
    return
}
if (-not $node.Sessions) { throw "The plan has no iSCSI sessions for $($node.Name) because the node or array ports have no IP addresses." }
Assert-Value $node.Sessions 'the iSCSI session'
$secrets = @{}
$targets = @{}
foreach ($session in $node.Sessions) {
    $isOwn = { $_.TargetPortalAddress -eq $session.Portal -and $_.InitiatorPortalAddress -eq $session.Initiator }
    $portal = Get-IscsiTargetPortal | Where-Object $isOwn
    $connections = @(Get-IscsiConnection | Where-Object { $_.InitiatorAddress -eq $session.Initiator -and $_.TargetAddress -eq $session.Portal })
    $connected = @($connections | ForEach-Object { ($_ | Get-IscsiSession).TargetNodeAddress })
    $hasMoreTargets = $portal -and -not $session.Target -and @(Get-IscsiTarget -IscsiTargetPortal $portal).Count -gt $connected.Count
    if ($connections -and -not $hasMoreTargets) { continue }
    if (-not $PSCmdlet.ShouldProcess("$($session.Initiator) to $($session.Portal)", 'connect')) { continue }
    $ends = @{ TargetPortalAddress = $session.Portal; InitiatorPortalAddress = $session.Initiator }
    $chap = @{}
    if ($session.Chap) {
        if (-not $secrets[$session.Array]) {
            if ($session.Chap -eq 'MUTUALCHAP') { Set-IscsiChapSecret -ChapSecret (Read-Secret 'Mutual CHAP secret that this node uses to authenticate the array') }
            $secrets[$session.Array] = (Get-Credential -Message "Enter the CHAP name and secret (12 to 16 characters) for $($session.Array).").GetNetworkCredential()
        }
        $chap.AuthenticationType = $session.Chap
        $chap.ChapUsername = $secrets[$session.Array].UserName
        $chap.ChapSecret = $secrets[$session.Array].Password
    }
    if (-not $portal) {
        try { $portal = New-IscsiTargetPortal @ends -ErrorAction Stop }
        catch {
            if (-not $session.Chap) { throw }
            # Some arrays also require CHAP for discovery. The failed attempt can leave a portal behind.
            Get-IscsiTargetPortal | Where-Object $isOwn | Remove-IscsiTargetPortal -Confirm:$false
            $portal = New-IscsiTargetPortal @ends @chap
        }
    }
    if ($session.Target -and -not $targets[$session.Array]) { $targets[$session.Array] = $session.Target }
    # Some arrays present a different target on each port.
    $offered = @(Get-IscsiTarget -IscsiTargetPortal $portal | ForEach-Object { $_.NodeAddress })
    $choices = @(if ($offered) { $offered; 'all' })
    if (-not $targets[$session.Array] -or ($offered -and $choices -notcontains $targets[$session.Array])) {
        $answer = $offered | Select-Object -First 1
        if ($offered.Count -gt 1 -or $session.Target) { $answer = Read-Host -Prompt "iSCSI target on $($session.Array) for this cluster ($($offered -join ', ')), or 'all'" }
        if ($choices -notcontains $answer) { throw "The target '$answer' was not found on $($session.Array) at $($session.Portal)." }
        $targets[$session.Array] = $answer
    }
    $wanted = $targets[$session.Array]
    if ($wanted -eq 'all') { $wanted = $offered }
    if (-not $wanted) { throw "$($session.Array) presents no target at $($session.Portal). Give this node access to the LUNs on the array." }
    foreach ($target in @($wanted | Where-Object { $connected -notcontains $_ })) {
        Connect-IscsiTarget -NodeAddress $target -IsMultipathEnabled $session.Multipath -IsPersistent $true @ends @chap | Out-Null
    }
}
$persistent = @(Get-IscsiSession | Where-Object { $_.IsPersistent })
$words = "Persistent sessions: $($persistent.Count). The plan specifies $(@($node.Sessions).Count)."
if (-not $WhatIfPreference -and $persistent.Count -lt @($node.Sessions).Count) { throw "$words Disconnect any nonpersistent sessions and run the script again." }
$words
#end
#before 2012
if (-not $node.Sessions) { throw "The plan has no iSCSI sessions for $($node.Name) because the node or array ports have no IP addresses." }
foreach ($portal in @($node.Sessions | ForEach-Object { $_.Portal } | Where-Object { $_ } | Sort-Object -Unique)) {
    if ($Undo) { if ($PSCmdlet.ShouldProcess($portal, 'remove the portal')) { Invoke-Program { iscsicli RemoveTargetPortal $portal 3260 } } }
    elseif ($PSCmdlet.ShouldProcess($portal, 'add the portal')) { Invoke-Program { iscsicli QAddTargetPortal $portal } }
}
'Create the following sessions in iSCSI Initiator > Targets > Connect. Add each as a favorite target, enable multi-path and select both IP addresses under Advanced.'
foreach ($session in $node.Sessions) {
    $target = $session.Target
    if (-not $target) { $target = "on $($session.Array)" }
    "$($session.Initiator) to $($session.Portal), target $target"
}
Invoke-Program { iscsicli SessionList }
#end
