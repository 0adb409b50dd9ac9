<#
.SYNOPSIS
Lists everything that this node is missing for its remaining build steps.
.DESCRIPTION
Build-node.ps1 calls this script before it changes anything, so you do not need to run it yourself. It makes no changes. It reads the scripts of the remaining steps without running them, and looks up the cmdlets and parameters that they name. It leaves out the cmdlets of features that are not in the plan or that an earlier step will install.
#>
[CmdletBinding()]
param([object[]] $Steps, [string] $Node)
if (-not $Steps) { throw 'To check the prerequisites without making changes, run Build-node.ps1 -WhatIf.' }
# Otherwise the modules that are loaded here would only pretend to define their aliases.
$WhatIfPreference = $false
$ownNode = $plan.Nodes | Where-Object { $_.Name -eq $Node }
# The commands that do not exist until their feature is installed.
$featureCommands = @{
    'Failover-Clustering' = '-(Workgroup)?Cluster|-Cau'
    'Hyper-V' = '-VM|-VHD$'
    'Multipath-IO' = '-MSDSM|-MPIO|^mpclaim$'
    'Data-Center-Bridging' = '-NetQos(TrafficClass|FlowControl|Dcbx)'
    'FS-SMBBW' = '-SmbBandwidthLimit$'
    'NetworkATC' = '-NetIntent'
}
#before 2012
# The feature may have been installed since this session began.
Import-Module -Name 'FailoverClusters' -ErrorAction SilentlyContinue
#end

function Get-TableKey([string] $Text, [string] $Name) {
    # Returns the keys in the last line of the form $Name = @{ Key = value; ... }.
    $literal = [regex]::Match($Text, '\$' + $Name + ' = @\{(.*)\}', 'RightToLeft').Groups[1].Value
    foreach ($pair in [regex]::Matches($literal, '(\w+) = ')) { $pair.Groups[1].Value }
}

function Read-Script([string] $Name) {
    # Returns the functions that a script defines, and the commands that it calls with their parameters.
    $errors = $null
    $text = [IO.File]::ReadAllText((Join-Path -Path $folder -ChildPath $Name))
    $functions = @([regex]::Matches($text, '(?m)^ *function ([\w-]+)') | ForEach-Object { $_.Groups[1].Value })
    $commands = @{}
    $outer = New-Object -TypeName Collections.Stack
    $command = $null
    foreach ($token in [Management.Automation.PSParser]::Tokenize($text, [ref] $errors)) {
        switch ([string] $token.Type) {
            'Command' { $command = $token.Content; if (-not $commands.ContainsKey($command)) { $commands[$command] = @() } }
            'CommandParameter' { if ($command) { $commands[$command] += $token.Content -replace '[-:]' } }
            'Variable' { if ($command -and $text[$token.Start] -eq '@') { $commands[$command] += @(Get-TableKey $text.Substring(0, $token.Start) $token.Content) } }
            'GroupStart' { $outer.Push($command); $command = $null }
            'GroupEnd' { if ($outer.Count) { $command = $outer.Pop() } }
            'NewLine' { $command = $null }
            'StatementSeparator' { $command = $null }
        }
    }
    @{ Functions = $functions; Commands = $commands }
}

$installed = @{}
function Find-Command([string] $Name) {
    if (-not $installed.ContainsKey($Name)) { $installed[$Name] = @(Get-Command -Name $Name -ErrorAction SilentlyContinue)[0] }
    $installed[$Name]
}

function Test-Parameter($Command, [string] $Name) {
    # Programs such as netsh do not declare their options.
    if ($Command.Name -notlike '*-*' -or -not $Command.Parameters -or $Command.Parameters.ContainsKey($Name)) { return $true }
    # PowerShell also accepts an alias or the beginning of a name.
    [bool] ($Command.Parameters.Values | Where-Object { $_.Aliases -contains $Name -or $_.Name -like "$Name*" })
}

function Test-Command($Content, $Step) {
    # Adds a problem for each command or parameter that a script names and this node lacks.
    foreach ($name in @($Content.Commands.Keys | Sort-Object)) {
        if ($Content.Functions -contains $name -or $common.Functions -contains $name) { continue }
        if ($name -like '*-WorkgroupCluster' -and -not $plan.Cluster.Workgroup) { continue }
        $feature = $null
        foreach ($each in $featureCommands.Keys) { if ($name -match $featureCommands[$each]) { $feature = $each } }
        if ($feature -and $plan.Features -notcontains $feature) { continue }
        $command = Find-Command $name
        if ($command) {
            foreach ($parameter in $Content.Commands[$name]) {
                if (-not (Test-Parameter $command $parameter)) { Add-Problem "$name has no -$parameter parameter. Install the latest Windows updates." $Step }
            }
        }
        elseif (-not $feature) { Add-Problem 'Some commands were not found. Check that this node runs the planned version of Windows Server.' $Step $name }
        elseif (-not $installsFeatures) { Add-Problem "Some commands of the feature $feature were not found. Install the feature with its management tools, and restart the node." $Step $name }
    }
}

function Find-AdapterProblem {
#since 2012
    if (-not (Find-Command 'Get-NetAdapter')) { return }
    $present = @(Get-NetAdapter -Physical | ForEach-Object { $_.Name })
#end
#before 2012
    $present = @(Get-WmiObject -Class Win32_NetworkAdapter | Where-Object { $_.NetConnectionID } | ForEach-Object { $_.NetConnectionID })
#end
    $planned = @($ownNode.Nics | ForEach-Object { $_.Name })
    $users = @($ownNode.Addresses) + @($ownNode.Temporary) + @($ownNode.Teams) + @($ownNode.VirtualSwitches) + @($plan.NetworkIntents)
    $used = @($users | ForEach-Object { $_.Adapter; $_.Members; $_.Uplinks; $_.Adapters })
    $missing = @($planned | Where-Object { $_ -and $used -contains $_ -and $present -notcontains $_ })
    if (-not $missing) { return }
    if (-not ($Steps | Where-Object { $_.Script -like '*-Rename-NICs.ps1' })) { return "These NICs were not found: $($missing -join ', '). Run Rename-NICs.ps1 to give the ports their planned names." }
    $others = @($present | Where-Object { $planned -notcontains $_ })
    if ($others.Count -lt $missing.Count) { "Windows shows too few NICs: $($missing.Count) still need their planned names ($($missing -join ', ')), but only $($others.Count) can be renamed. Check the hardware and its drivers." }
}

$problems = @{}
$order = New-Object -TypeName Collections.ArrayList
function Add-Problem([string] $Text, $Step, [string] $Command) {
    if (-not $problems.ContainsKey($Text)) { $problems[$Text] = @{ Steps = @(); Commands = @() }; $order.Add($Text) | Out-Null }
    $problem = $problems[$Text]
    if ($Step -and $problem.Steps -notcontains $Step.Number) { $problem.Steps += $Step.Number }
    if ($Command -and $problem.Commands -notcontains $Command) { $problem.Commands += $Command }
}

if (-not $account.IsInRole([Security.Principal.WindowsBuiltInRole]::Administrator)) { 'This session is not elevated. Run Windows PowerShell as an administrator.' }
# Until the node has joined the domain and restarted, only a local account can sign in.
$isJoined = (Get-WmiObject -Class Win32_ComputerSystem).PartOfDomain -and -not (Test-Restart)
$installsFeatures = $false
$driverStep = $null
$hasAdapterStep = $false
$common = Read-Script 'Common.ps1'
Test-Command $common
foreach ($step in $Steps) {
    if ($step.InstallsDrivers) { $driverStep = $step }
    if ($step.ByHand) { continue }
    if (-not (Test-Path -Path (Join-Path -Path $folder -ChildPath $step.Script))) { Add-Problem "$($step.Script) is missing. Copy the entire scripts folder to this node." $step; continue }
    $content = Read-Script $step.Script
    Test-Command $content $step
    if ($step.Script -like '*-Install-features.ps1') { $installsFeatures = $true }
    if ($isJoined -and $content.Commands.ContainsKey('Assert-DomainAccount')) {
        try { Assert-DomainAccount } catch { Add-Problem "$_" $step }
    }
    if (-not $hasAdapterStep -and $step.Script -match 'NICs|address|virtual-switches|Configure-RDMA|network-intents') {
        $hasAdapterStep = $true
        foreach ($text in @(Find-AdapterProblem)) {
            if ($driverStep) { Write-Warning "$text The NICs will be checked again after step $($driverStep.Number) $($driverStep.Title)." } else { Add-Problem $text $step }
        }
    }
}
$validation = @($Steps | Where-Object { $_.Script -like '*-Validate-cluster.ps1' })[0]
if ($validation -and $plan.Validation.Count -and (Get-UICulture).Name -notlike 'en*') {
    Write-Warning "The display language is $((Get-UICulture).Name), so Windows may translate the names of validation tests. Step $($validation.Number) will prompt you for any name that it cannot find."
}
foreach ($text in $order) {
    $problem = $problems[$text]
    $line = $text
    if ($problem.Steps.Count -eq 1) { $line = "Step $($problem.Steps): $text" }
    if ($problem.Steps.Count -gt 1) { $line = "Steps $($problem.Steps -join ', '): $text" }
    if ($problem.Commands) { $line += " Missing: $($problem.Commands -join ', ')" }
    $line
}
