<#
.SYNOPSIS
Stops the other scripts before they change a host that still has VMs.
.DESCRIPTION
Common.ps1 runs this script if existing hosts become nodes. It also hides the nodes that have not joined yet from the other scripts. It makes no changes.
#>
[CmdletBinding()]
param([string] $Caller)
# Otherwise the modules that are loaded here would only pretend to define their aliases.
$WhatIfPreference = $false
# These two scripts are meant for other computers, which they do not change.
if ($Caller -match '(Check-free-names|Prestage-cluster-name)\.ps1$') { return }

# A host may already have its node's name and address, so only its VMs show that it is still in use.
$findVMs = {
    # WMI needs no management tools. Its namespace depends on the host's version, and it lists the host itself too.
    foreach ($namespace in 'root\virtualization\v2', 'root\virtualization') {
        Get-WmiObject -Namespace $namespace -Class Msvm_ComputerSystem -ErrorAction SilentlyContinue | Where-Object { $_.Name -match '^[0-9a-f-]{36}$' } | ForEach-Object { $_.Name }
    }
    # VMs keep running while the management service is stopped.
    Get-WmiObject -Class Win32_Process -Filter "Name='vmwp.exe'" -ErrorAction Stop | ForEach-Object { $_.Name }
}

function Assert-Empty([string] $Name, $Found) {
    if ($Found) { throw "$Name still has VMs and is not a running node of the new cluster, so nothing was changed. Follow the build plan, which empties and reinstalls each existing host in its turn." }
}

$members = @()
if (Get-Command -Name 'Get-Cluster' -ErrorAction SilentlyContinue) {
    $cluster = Get-Cluster -ErrorAction SilentlyContinue
    if ($cluster -and $cluster.Name -eq $plan.Cluster.Name) { $members = @(Get-ClusterNode | ForEach-Object { $_.Name }) }
}

$waiting = @($plan.KeptHosts | Where-Object { $_.JoinsLater -and $members -notcontains $_.Node })
$absent = @($waiting | ForEach-Object { $_.Node })
$plan.Nodes = @($plan.Nodes | Where-Object { $absent -notcontains $_.Name })
foreach ($domain in @($plan.FaultDomains | Where-Object { $_ })) { $domain.Nodes = @($domain.Nodes | Where-Object { $absent -notcontains $_ }) }
# A network on a direct cable may belong to a later node only.
$connected = @($plan.Nodes | ForEach-Object { $_.Addresses } | ForEach-Object { $_.Network })
foreach ($network in $plan.Networks) {
    if ($absent -and -not $plan.NetworkIntents -and $connected -notcontains $network.Name) { $network.Remove('Role') }
}
# The witness is set when the second node joins.
if ($absent -and $plan.Nodes.Count -eq 1) {
    $plan.Quorum.Witness = 'none'
    $plan.Quorum.NoVote = @()
    $plan.Quorum.Remove('Place')
}

if ($members) { return }

Assert-Empty $env:COMPUTERNAME @(& $findVMs)
foreach ($kept in $waiting) {
    if ($kept.Node -eq $env:COMPUTERNAME -or "$($kept.Name)".Split('.')[0] -eq $env:COMPUTERNAME) {
        throw "$env:COMPUTERNAME joins the cluster in task $($kept.Task), so nothing was changed. These scripts build only the first nodes. Use the commands that the build plan lists for that task."
    }
}
# Only these two scripts act on other servers before they are in the cluster.
if ($Caller -match '(Validate|Create)-cluster\.ps1$') {
    Assert-DomainAccount
    foreach ($other in @($plan.Nodes | Where-Object { $_.Name -ne $env:COMPUTERNAME })) {
        Assert-Empty $other.Name @(Invoke-Command -ComputerName $other.Name -ScriptBlock $findVMs)
    }
}
