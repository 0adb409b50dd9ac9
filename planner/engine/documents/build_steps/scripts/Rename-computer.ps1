<#
.SYNOPSIS
Renames this computer to match the plan and restarts it.
.DESCRIPTION
Run this script on every node. It identifies the node by its serial number and prompts for the name if there is no match. You can also specify the name with -Node.
#>
[CmdletBinding(SupportsShouldProcess = $true)]
param([string] $Node)
$folder = Split-Path -Path $MyInvocation.MyCommand.Path
. (Join-Path -Path $folder -ChildPath 'Common.ps1')

$Node = Find-OwnName $Node
if ($env:COMPUTERNAME -eq $Node) { "This computer is already named $Node."; return }
if (-not $PSCmdlet.ShouldProcess($env:COMPUTERNAME, "rename to $Node and restart")) { return }
# In Windows Server 2019, live migration over SMB fails to a node whose name has small letters.
$Node = $Node.ToUpper()
#since 2012
Rename-Computer -NewName $Node -Force
#end
#before 2012
$answer = (Get-WmiObject -Class Win32_ComputerSystem).Rename($Node)
if ($answer.ReturnValue -ne 0) { throw "The computer could not be renamed to $Node (error $($answer.ReturnValue))." }
#end
Restart-Node
