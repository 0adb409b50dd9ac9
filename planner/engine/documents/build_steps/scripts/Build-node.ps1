<#
.SYNOPSIS
Runs the build plan steps on this node in order and records the results in a build log.
.DESCRIPTION
Run this script on each node in turn, starting with the first node in the plan. Whenever the script stops, it explains why and what to do next. Run it again to continue, including after a restart. It prompts you to confirm manual steps, and any manual work that must be done before a script starts.
Before it changes anything, the script checks the account, PowerShell, cmdlets and NICs that the remaining steps need, and lists everything that is missing. -SkipCheck continues without this check.
-WhatIf shows what the next step would change and lists the remaining steps. -Skip 5.2 skips step 5.2. -Again 5.2 reruns the script for step 5.2, and -Again * reruns all completed scripts, for example after you correct cluster.psd1.
The build log is saved as record-NODE.csv in the script folder. Upload it on the Build progress page.
#>
[CmdletBinding(SupportsShouldProcess = $true)]
param([string] $Skip, [string] $Again, [switch] $SkipCheck)
$folder = Split-Path -Path $MyInvocation.MyCommand.Path
. (Join-Path -Path $folder -ChildPath 'Common.ps1')
Import-LocalizedData -BindingVariable 'build' -BaseDirectory $folder -FileName 'steps.psd1'

function Test-Due($Step, [string] $On) {
    # What is done once is due on the first node of the plan.
    $isThere = $Step.Nodes -contains $On -or (-not $Step.Nodes -and $On -eq $names[0])
    $isThere -and -not $finished[$On][$Step.Number]
}

function Read-Record([string] $Of, [string] $Path) {
    # Adds the steps that a node has finished: its last line on each says so.
    if (-not (Test-Path -Path $Path -ErrorAction SilentlyContinue)) { return }
    $lines = @(Get-Content -Path $Path)
    # Spreadsheets of some countries save it with semicolons.
    $mark = ','
    if ($lines[0] -like '*;*') { $mark = ';' }
    $results = @{}
    foreach ($line in @($lines | ConvertFrom-Csv -Delimiter $mark)) {
        $same = @($titles["$($line.Title)"])
        # Spreadsheets turn 5.10 into 5.1, but leave the name of its script.
        if ($same.Count -gt 1) { $same = @($same | Where-Object { $_.Number -eq $line.Step -or ($_.Script -and $_.Script -eq $line.Script) }) }
        foreach ($step in $same) {
            $isTooEarly = $step.Checks -and -not $results[$step.Checks]
            if ($step -and -not $isTooEarly) { $results[$step.Number] = $line.Result }
        }
    }
    foreach ($number in $results.Keys) { if ('done', 'skipped' -contains $results[$number]) { $finished[$Of][$number] = $true } }
    if ($Of -eq $own) { foreach ($number in $results.Keys) { $restarted[$number] = $results[$number] -eq 'restart' } }
}

function Add-Text([string] $Text) {
    # Past all caches, as a restart or a power cut may follow.
    $bytes = [Text.Encoding]::UTF8.GetBytes($Text)
    $how = $record, [IO.FileMode]::Append, [IO.FileAccess]::Write, [IO.FileShare]::Read, 4096, [IO.FileOptions]::WriteThrough
    $file = $null
    while (-not $file) {
        try { $file = New-Object -TypeName IO.FileStream -ArgumentList $how }
        catch { Read-Host -Prompt "Cannot write to the build log. $_ Close the file in any other program, then press Enter" | Out-Null }
    }
    $file.Write($bytes, 0, $bytes.Length)
    $file.Close()
}

function Open-Record {
    # Begins the record, or ends a line that was cut off. Returns what parts its values.
    $text = ''
    if (Test-Path -Path $record) { $text = [IO.File]::ReadAllText($record) }
    if (-not $text.Contains("`n")) {
        $heads = '"Plan","Node","Step","Title","Script","Started","Ended","Result","Message","Account"'
        [IO.File]::WriteAllText($record, "$heads`r`n", [Text.Encoding]::UTF8)
    }
    elseif (-not $text.EndsWith("`n")) {
        if ($text.Split('"').Count % 2 -eq 0) { Add-Text '"' }
        Add-Text "`r`n"
    }
    if ($text -match '^[^\r\n]*;') { ';' } else { ',' }
}

function Write-Record($Step, [datetime] $Started, [string] $Result, [string] $Message) {
    $times = @($Started, (Get-Date) | ForEach-Object { $_.ToString('s') + $_.ToString('zzz') })
    $values = @($build.Plan, $own, $Step.Number, $Step.Title, $Step.Script) + $times + @($Result, ($Message -replace '\s+', ' ').Trim(), "$env:USERDOMAIN\$env:USERNAME")
    $line = @($values | ForEach-Object { '"' + "$_".Replace('"', '""') + '"' }) -join $mark
    Add-Text "$line`r`n"
    if ('done', 'skipped' -contains $Result) { $finished[$own][$Step.Number] = $true }
}

function Find-Missing($Step, [string] $On) {
    # The first step that another node still has to do before this one.
    foreach ($each in $build.Steps) {
        if ($each.Number -eq $Step.Number) { return }
        if (($Step.Together -or -not $each.Nodes) -and (Test-Due $each $On)) { return $each }
    }
}

function Find-NodeToWaitFor($Step) {
    # Another node that has to do something first, and what. Its record tells, or the person who sees its console.
    $others = @()
    if ($Step.Together) { $others = @($names | Where-Object { $_ -ne $own }) }
    elseif ($own -ne $names[0]) { $others = @($names[0]) }
    foreach ($other in $others) {
        $places = @($folder)
        if ($folder -notlike '\\*') { $places += "\\$other\$($folder.Replace(':', '$'))" }
        foreach ($place in $places) {
            if (Find-Missing $Step $other) { Read-Record $other (Join-Path -Path $place -ChildPath "record-$other.csv") }
        }
        $missing = Find-Missing $Step $other
        if ($missing -and -not $WhatIfPreference) {
            $answer = Read-Host -Prompt "$other must finish step $($missing.Number) $($missing.Title) before step $($Step.Number) can start. Enter the number of the step that Build-node.ps1 has reached on $other, or 'all' if it has finished (leave blank to stop)"
            if ($answer -eq 'all' -or @($build.Steps | Where-Object { $_.Number -eq $answer })) {
                foreach ($each in $build.Steps) {
                    if ($each.Number -eq $answer) { break }
                    $finished[$other][$each.Number] = $true
                }
            }
            $missing = Find-Missing $Step $other
        }
        if ($missing) { return "$other must finish step $($missing.Number) $($missing.Title) first" }
    }
}

function Start-Script($Step) {
    # Scripts end with the restart that they need. Here it waits until the record has it.
    function Restart-Computer { $run.Restart = $true }
    function Write-Warning([string] $Message) {
        $run.Warned = $true
        $run.Said = $Message
        Microsoft.PowerShell.Utility\Write-Warning -Message $Message
    }
    $with = @{}
    if ($Step.Script -like '*-Rename-computer.ps1') { $with.Node = $own }
    & (Join-Path -Path $folder -ChildPath $Step.Script) @with | ForEach-Object { if ($_ -is [string]) { $run.Said = $_ }; $_ } | Out-Host
}

function Test-Repeat($Step) { $Again -and -not $Step.ByHand -and $finished[$own][$Step.Number] -and $Step.Number -like $Again }

function Assert-Prerequisite([int] $From) {
    # Checks the steps that this run can reach, starting at a position in the list.
    $remaining = @($build.Steps | Select-Object -Skip $From | Where-Object { ((Test-Due $_ $own) -and $_.Number -ne $Skip) -or (Test-Repeat $_) })
    if ($SkipCheck -or -not ($remaining | Where-Object { -not $_.ByHand })) { return }
    "Checking the prerequisites for the remaining steps on $own."
    $missing = @(& (Join-Path -Path $folder -ChildPath 'Check-prerequisites.ps1') -Steps $remaining -Node $own)
    if ($missing) {
        $list = $missing -join "`n- "
        throw "$own is not ready for its remaining steps:`n- $list`nThe check made no changes. Fix these problems and run Build-node.ps1 again, or use -SkipCheck to continue anyway."
    }
}

$names = @($plan.Nodes | ForEach-Object { $_.Name })
$own = Find-OwnName
$record = Join-Path -Path $folder -ChildPath "record-$own.csv"
$finished = @{}
$restarted = @{}
foreach ($name in $names) { $finished[$name] = @{} }
$titles = @{}
foreach ($step in $build.Steps) {
    foreach ($title in @($step.Title) + @($step.FormerTitles | Where-Object { $_ })) {
        $titles[$title] = @($titles[$title] | Where-Object { $_ }) + $step
    }
}
Read-Record $own $record
if ($Skip -and -not ($build.Steps | Where-Object { $_.Number -eq $Skip })) { throw "Step $Skip is not in the build plan." }
Assert-Prerequisite 0
if (-not $WhatIfPreference) { $mark = Open-Record }

$isNext = $true
$position = 0
foreach ($step in $build.Steps) {
    $position++
    $words = "$($step.Number) $($step.Title)"
    $isDue = Test-Due $step $own
    if (-not $isDue -and -not (Test-Repeat $step)) { continue }
    if ($isDue -and $step.Number -eq $Skip) {
        if ($WhatIfPreference) { "Step $words would be skipped."; continue }
        Write-Record $step (Get-Date) 'skipped' (Read-Host -Prompt "Reason for skipping step $words on $own")
        continue
    }
    if ($isDue -and ($waits = Find-NodeToWaitFor $step)) {
        "$own stopped before step $words because $waits. Run Build-node.ps1 on that node, then run it here again."
        return
    }
    $words
    $run = @{ Restart = $false; Warned = $false; Said = '' }
    if ($WhatIfPreference) {
        # What later steps would change depends on this one.
        if ($isNext -and -not $step.ByHand) { Start-Script $step }
        if ($isDue) { $isNext = $false }
        continue
    }
    if ($step.Where) { "    Where: $($step.Where)" }
    if ($step.ByHand -and $step.Script) { "    Run $($step.Script) manually." }
    if ($step.Note) { "    Note: $($step.Note)" }
    if ($step.How) { "    $($step.How)" }
    "    Expected: $($step.Expected)"
    $started = Get-Date
    if (-not $step.ByHand) {
        if ($step.Before -and -not $restarted[$step.Number]) {
            "    Before the script starts: $($step.Before)"
            if ((Read-Host -Prompt "Is step $($step.Number) ready to start? Enter y to run its script (leave blank to stop)") -notmatch '^\s*y(es)?\b') {
                "$own stopped before step $words. Do the manual work and run Build-node.ps1 again, or use -Skip $($step.Number) to skip the step."
                return
            }
        }
        $problem = $null
        try { Start-Script $step } catch { $problem = $_ }
        if ($problem) {
            Write-Record $step $started 'failed' $problem
            throw "Step $words failed: $problem`nFix the problem and run Build-node.ps1 again, or use -Skip $($step.Number) to skip this step."
        }
        if ($run.Restart) {
            Write-Record $step $started 'restart' $run.Said
            "$own will restart in 10 seconds. After the restart, sign in and run Build-node.ps1 again to continue with step $words."
            Start-Sleep -Seconds 10
            Restart-Node
            return
        }
    }
    if ($isDue -and ($step.How -or $step.ByHand -or $run.Warned)) {
        # The script, if there is one, does not do all of this step, or could not.
        if ((Read-Host -Prompt "Did step $($step.Number) finish with the expected result? Enter y, optionally followed by a note (leave blank if not)") -notmatch '^\s*y(es)?\b[\s,.:]*(.*)$') {
            "$own stopped at step $words. Complete the step and run Build-node.ps1 again, or use -Skip $($step.Number) to skip it."
            return
        }
        if ($Matches[2]) { $run.Said = $Matches[2] }
    }
    Write-Record $step $started 'done' $run.Said
    # The NICs and cmdlets that these steps add could not be checked before.
    if ($step.InstallsDrivers -or $step.Script -like '*-Install-features.ps1') { Assert-Prerequisite $position }
}
if ($WhatIfPreference -and -not $isNext) { return }
"All steps on $own are complete. Upload $record on the Build progress page."
