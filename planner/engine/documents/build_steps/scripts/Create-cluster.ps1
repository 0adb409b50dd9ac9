<#
.SYNOPSIS
Creates the cluster.
.DESCRIPTION
Run this script once, on any node, with an account that is an administrator on all nodes and has permission to create the cluster. -Undo removes the cluster and its computer object.
#>
[CmdletBinding(SupportsShouldProcess = $true)]
param([switch] $Undo)
$folder = Split-Path -Path $MyInvocation.MyCommand.Path
. (Join-Path -Path $folder -ChildPath 'Common.ps1')
Assert-DomainAccount

$wanted = $plan.Cluster
Assert-Value $wanted.Name 'the cluster name'
$names = @($plan.Nodes | ForEach-Object { $_.Name })
$there = Get-Cluster -ErrorAction SilentlyContinue
#since 2025
# Only later releases of the workgroup cmdlets have this parameter, and they require it. NoCertificates selects local accounts.
$method = @{}
if ($wanted.Workgroup -and (Get-Command -Name 'New-WorkgroupCluster').Parameters.ContainsKey('AuthenticationMethod')) { $method.AuthenticationMethod = 'NoCertificates' }
#end
if ($Undo) {
    if ($there -and $PSCmdlet.ShouldContinue("Remove the cluster $($there.Name)? The clustered roles for its VMs will also be removed.", 'Remove cluster')) {
#since 2025
        if ($wanted.Workgroup) {
            $account = Get-Credential -Message 'Enter the credentials of the local administrator account shared by all nodes.'
            Remove-WorkgroupCluster @method -Node $names -Credentials @($names | ForEach-Object { $account }) -Force
            return
        }
#end
        Remove-Cluster -CleanupAD -Force
    }
    return
}
if ($there) { "The cluster $($there.Name) already exists."; Get-ClusterNode; return }
Assert-Value $wanted.Addresses 'the cluster IP address'
if (-not $PSCmdlet.ShouldProcess($wanted.Name, "create a cluster with nodes $($names -join ', ')")) { return }
$new = @{ Name = $wanted.Name; Node = $names }
if ($wanted.Addresses) { $new.StaticAddress = $wanted.Addresses }
if ($wanted.IgnoreNetworks) { $new.IgnoreNetwork = $wanted.IgnoreNetworks }
if ($wanted.NoStorage) { $new.NoStorage = $true }
#since 2012r2
if ($wanted.WithoutComputerObject) { $new.AdministrativeAccessPoint = 'Dns' }
#end
#since 2019
if ($wanted.Distributed) { $new.ManagementPointNetworkType = 'Distributed' }
#end
#since 2025
if ($wanted.Workgroup) {
    $account = Get-Credential -Message 'Enter the credentials of the local administrator account shared by all nodes.'
    New-WorkgroupCluster @new @method -Credentials @($names | ForEach-Object { $account })
    Get-ClusterNode
    return
}
#end
New-Cluster @new
Get-ClusterNode
