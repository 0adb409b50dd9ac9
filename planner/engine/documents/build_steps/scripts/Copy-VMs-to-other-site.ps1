<#
.SYNOPSIS
Replicates VMs to another site with Hyper-V Replica.
.DESCRIPTION
Run this script on any node once the other site accepts replicas, and again after you add VMs. -Server specifies the full name of that site's Hyper-V Replica Broker, or of its single host. -Undo stops replication but keeps the replicas.
#>
[CmdletBinding(SupportsShouldProcess = $true)]
param([string] $Server, [switch] $Undo)
$folder = Split-Path -Path $MyInvocation.MyCommand.Path
. (Join-Path -Path $folder -ChildPath 'Common.ps1')
Assert-DomainAccount

$roles = @(Get-ClusterGroup | Where-Object { "$($_.GroupType)" -eq 'VirtualMachine' })
$there = @($plan.Replicas | ForEach-Object { $_.Names } | Where-Object { @($roles | ForEach-Object { $_.Name }) -contains $_ })
$copied = @(Get-ClusterNode | Where-Object { "$($_.State)" -ne 'Down' } | ForEach-Object { Get-VMReplication -ComputerName $_.Name } | ForEach-Object { $_.VMName })
if (-not $Undo -and -not $WhatIfPreference -and -not $Server -and @($there | Where-Object { $copied -notcontains $_ })) {
    $Server = Read-Host -Prompt 'Full name of the Hyper-V Replica Broker or single host at the other site'
}
$how = @{ ReplicaServerName = $Server; ReplicaServerPort = 80; AuthenticationType = 'Kerberos' }
if ($plan.Cluster.Workgroup -and $Server) {
    $how.ReplicaServerPort = 443
    $how.AuthenticationType = 'Certificate'
    $how.CertificateThumbprint = Read-Host -Prompt 'Thumbprint of the replication certificate'
}
foreach ($group in $plan.Replicas) {
    foreach ($role in @($roles | Where-Object { $group.Names -contains $_.Name })) {
        $own = $role.Name
        if ($Undo) {
            if ($copied -contains $own -and $PSCmdlet.ShouldProcess($own, 'remove replication')) { Remove-VMReplication -VMName $own -ComputerName "$($role.OwnerNode)" }
            continue
        }
        if ($copied -contains $own -or -not $PSCmdlet.ShouldProcess($own, "replicate to $Server every $($group.Seconds) seconds")) { continue }
        $how.EnableWriteOrderPreservationAcrossDisks = @($group.KeepWriteOrder) -contains $own
#since 2012r2
        $how.ReplicationFrequencySec = $group.Seconds
#end
        Enable-VMReplication -VMName $own -ComputerName "$($role.OwnerNode)" @how
        Start-VMInitialReplication -VMName $own -ComputerName "$($role.OwnerNode)"
    }
}
