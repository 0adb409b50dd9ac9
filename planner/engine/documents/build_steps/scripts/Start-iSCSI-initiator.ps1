<#
.SYNOPSIS
Starts the iSCSI initiator service and checks this node's IQN.
.DESCRIPTION
Run this script on every node. The storage array identifies each node by its IQN. -Undo stops the service.
#>
[CmdletBinding(SupportsShouldProcess = $true)]
param([switch] $Undo)
$folder = Split-Path -Path $MyInvocation.MyCommand.Path
. (Join-Path -Path $folder -ChildPath 'Common.ps1')

if ($Undo) {
    if ($PSCmdlet.ShouldProcess('MSiSCSI', 'stop the service and set its startup type to Manual')) {
        Stop-Service -Name 'MSiSCSI'
        Set-Service -Name 'MSiSCSI' -StartupType Manual
    }
    return
}
if ($PSCmdlet.ShouldProcess('MSiSCSI', 'start the service and set its startup type to Automatic')) {
    Set-Service -Name 'MSiSCSI' -StartupType Automatic
    Start-Service -Name 'MSiSCSI'
}
$node = Get-OwnNode
#since 2012
$present = Get-InitiatorPort | Where-Object { $_.ConnectionType -eq 'iSCSI' } | ForEach-Object { $_.NodeAddress }
#end
#before 2012
$present = Get-WmiObject -Namespace 'root\WMI' -Class MSIscsiInitiator_MethodClass | ForEach-Object { $_.iSCSINodeName }
#end
if ($node.Iqn -and $present -ne $node.Iqn -and $PSCmdlet.ShouldProcess($present, "rename to $($node.Iqn)")) {
#since 2012
    Set-InitiatorPort -NodeAddress $present -NewNodeAddress $node.Iqn
#end
#before 2012
    Invoke-Program { iscsicli NodeName $node.Iqn }
#end
    $present = $node.Iqn
}
"The IQN of $($node.Name) is $present"
