<#
.SYNOPSIS
Pauses Cluster-Aware Updating during the upgrade.
.DESCRIPTION
Run this script once, on any node. -Undo re-enables Cluster-Aware Updating.
#>
[CmdletBinding(SupportsShouldProcess = $true)]
param([switch] $Undo)
$folder = Split-Path -Path $MyInvocation.MyCommand.Path
. (Join-Path -Path $folder -ChildPath 'Common.ps1')

$name = (Get-Cluster).Name
if ($Undo) { if ($PSCmdlet.ShouldProcess($name, 'enable Cluster-Aware Updating')) { Enable-CauClusterRole -ClusterName $name -Force | Out-Null } }
elseif ($PSCmdlet.ShouldProcess($name, 'pause Cluster-Aware Updating')) { Disable-CauClusterRole -ClusterName $name -Force | Out-Null }
