<#
.SYNOPSIS
Configures the quorum witness and node votes.
.DESCRIPTION
Run this script once, on any node. It prompts for any required keys and accounts. -Undo removes the witness and restores every node's vote.
#>
[CmdletBinding(SupportsShouldProcess = $true)]
param([switch] $Undo)
$folder = Split-Path -Path $MyInvocation.MyCommand.Path
. (Join-Path -Path $folder -ChildPath 'Common.ps1')

$quorum = $plan.Quorum
if ($Undo) { $quorum = @{ Witness = 'none'; NoVote = @(); Dynamic = $true } }
Assert-Value $quorum 'the quorum witness'
if ($PSCmdlet.ShouldProcess((Get-Cluster).Name, "set the quorum witness to $($quorum.Witness) $($quorum.Place)")) {
#since 2012r2
    switch ($quorum.Witness) {
        'none' { Set-ClusterQuorum -NoWitness }
        'disk' { Set-ClusterQuorum -DiskWitness $quorum.Place }
        'disk_only' { Set-ClusterQuorum -DiskOnly $quorum.Place }
        'file_share' { Set-ClusterQuorum -FileShareWitness $quorum.Place }
#since 2019
        # Microsoft describes -Credential, but its reference does not list it: see Get-Help Set-ClusterQuorum.
        'file_share_with_account' { Set-ClusterQuorum -FileShareWitness $quorum.Place -Credential (Get-Credential -Message 'Enter an account on the file server or router that hosts the witness share.') }
#end
#since 2016
        'cloud' { Set-ClusterQuorum -CloudWitness -AccountName (Read-Host -Prompt 'Storage account name') -AccessKey (Read-Secret 'Access key') }
#end
    }
#end
#before 2012r2
    switch ($quorum.Witness) {
        'none' { Set-ClusterQuorum -NodeMajority }
        'disk' { Set-ClusterQuorum -NodeAndDiskMajority $quorum.Place }
        'disk_only' { Set-ClusterQuorum -DiskOnly $quorum.Place }
        'file_share' { Set-ClusterQuorum -NodeAndFileShareMajority $quorum.Place }
    }
#end
}
foreach ($node in Get-ClusterNode) {
    $weight = 1
    if ($quorum.NoVote -contains $node.Name) { $weight = 0 }
#before 2012
    # Without KB2494036 nodes have no weight.
    if ($weight -and $null -eq $node.NodeWeight) { continue }
#end
    if ($node.NodeWeight -ne $weight -and $PSCmdlet.ShouldProcess($node.Name, "set the node weight to $weight")) { $node.NodeWeight = $weight }
}
#since 2012
if ($quorum.Contains('Dynamic') -and $PSCmdlet.ShouldProcess('dynamic quorum', "set to $($quorum.Dynamic)")) { (Get-Cluster).DynamicQuorum = [int] $quorum.Dynamic }
Get-ClusterNode | Format-Table -Property 'Name', 'State', 'NodeWeight', 'DynamicWeight' | Out-Host
#end
Get-ClusterQuorum | Format-List -Property 'QuorumResource', 'QuorumType'
