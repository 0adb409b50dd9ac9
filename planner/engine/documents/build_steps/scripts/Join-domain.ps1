<#
.SYNOPSIS
Joins this node to the domain and restarts it.
.DESCRIPTION
Run this script on every node. After the restart, sign in with a domain account and run it again to check the connection to the domain. -Undo removes the node from the domain.
#>
[CmdletBinding(SupportsShouldProcess = $true)]
param([switch] $Undo)
$folder = Split-Path -Path $MyInvocation.MyCommand.Path
. (Join-Path -Path $folder -ChildPath 'Common.ps1')

$domain = (Get-OwnNode).Domain
$system = Get-WmiObject -Class Win32_ComputerSystem
if ($Undo) {
    if ($system.PartOfDomain -and $PSCmdlet.ShouldProcess($env:COMPUTERNAME, "leave $($system.Domain) and restart")) {
#since 2012
        Remove-Computer -UnjoinDomainCredential (Get-Credential -Message "Enter an account that has permission to remove computers from $($system.Domain).") -Force
#end
#before 2012
        Remove-Computer -Credential (Get-Credential) -Force
#end
        Restart-Node
    }
    return
}
Assert-Value $domain 'the domain'
if ($system.PartOfDomain -and $system.Domain -eq $domain) {
    if (Test-Restart) {
        if ($PSCmdlet.ShouldProcess($env:COMPUTERNAME, "restart to finish joining $domain")) { Restart-Node }
        return
    }
    if (-not (Test-ComputerSecureChannel)) { throw "The secure channel to $domain is not working." }
    Assert-DomainAccount
    "$env:COMPUTERNAME is a member of $domain. Time source: $(w32tm /query /source)"
    return
}
if (-not $PSCmdlet.ShouldProcess($env:COMPUTERNAME, "join $domain and restart")) { return }
Set-RestartNote
#since 2012
$join = @{ DomainName = $domain; Credential = (Get-Credential -Message "Enter an account that has permission to join computers to $domain.") }
if ($plan.Cluster.OrganizationalUnit) { $join.OUPath = $plan.Cluster.OrganizationalUnit }
Add-Computer @join
#end
#before 2012
Add-Computer -DomainName $domain -Credential (Get-Credential)
#end
'After the restart, sign in with a domain account that is an administrator on every node.'
Restart-Node
