# Answers the requests of simulated_cluster.py: one line of JSON in, one out. What a script writes to the console stands between them.
Import-Module -Name "$PSScriptRoot/SimulatedCluster.psm1" -DisableNameChecking
while ($null -ne ($line = [Console]::In.ReadLine())) {
    $request = ConvertFrom-Json -InputObject $line -AsHashtable
    $answer = switch ($request.do) {
        'new' {
            $world = New-World $request.version $request.commands $request.language $request.root
            foreach ($server in $request.servers) { Add-Server $server }
            foreach ($lun in $request.luns) { Add-Lun $lun }
            $world.Alive = $request.alive
        }
        'commands' { Publish-StandIn $request.commands }
        'start' { Start-Script $request.path $request.on $request.parameters }
        'type' {
            Push-Location -LiteralPath $request.folder
            try { Start-Script $request.path $request.on } finally { Pop-Location }
        }
        'by hand' { Invoke-ByHand $request.act }
        'work' { , @(Invoke-ManualWork $request.name $request.arguments) }
        'set' { $world.($request.name) = $request.value }
        'report' { Get-Report $request.script $request.on }
        'state' { Get-State }
        'built' { Get-Built }
        'faults' { , @(Get-ScriptFault $request.script $request.common) }
        'syntax' { try { [scriptblock]::Create($request.script) | Out-Null } catch { "$_" } }
        'calls' { , @(Get-CallFault $request.script) }
        'parts' { Get-ScriptPart $request.script }
        'log' { , @($world.Log) }
        'built-ins' { (Microsoft.PowerShell.Core\Get-Command -CommandType Cmdlet).Name }
        'stand-ins' { , @(Get-StandIn) }
    }
    [Console]::Out.WriteLine("answer: $(ConvertTo-Json -InputObject $answer -Depth 8 -Compress -WarningAction SilentlyContinue)")
}
