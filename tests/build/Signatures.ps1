# Gives the stand-ins the parameter types and parameter sets of the real cmdlets. SimulatedCluster.psm1 reads this file.
#
# A stand-in declares only what it simulates, such as one name where Windows accepts several. Scripts call it through a function with the real types.

$Signatures = (ConvertFrom-Json -InputObject ([IO.File]::ReadAllText("$PSScriptRoot/../data/cmdlet-signatures.json")) -AsHashtable).cmdlets
$AcceptedCalls = [Collections.Generic.HashSet[string]]::new()

function Get-RealName([string] $Cmdlet, [string] $Parameter) {
    $aliases = $Signatures[$Cmdlet].aliases
    $found = if ($aliases) { $aliases.Keys -eq $Parameter | ForEach-Object { $aliases[$_] } }
    $found ?? $Parameter
}

function Get-RealType([string] $Cmdlet, [string] $Parameter) {
    $types = $Signatures[$Cmdlet].types
    if ($types) { $types.Keys -eq (Get-RealName $Cmdlet $Parameter) | ForEach-Object { $types[$_] } }
}

function Read-Parameter([string] $Cmdlet, [Management.Automation.Language.ParameterAst] $Parameter) {
    # Describes a parameter of a stand-in. Text declares it as scripts see it.
    $name = $Parameter.Name.VariablePath.UserPath
    $real = Get-RealType $Cmdlet $name
    $attributes = @($Parameter.Attributes | ForEach-Object { $_.Extent.Text })
    if ($real -and $real -notlike 'Object*') {
        $attributes = @($attributes -like '*ValueFromPipeline*')
        # Enumerations of flags, such as the days of a week, take several values in one text.
        $attributes += if ($real -match '^([^[]+\|[^[]+)(\[\])?$') { "[ValidatePattern('^(($($Matches[1]))(, ?|$))+$')] [string$($Matches[2])]" } else { "[$real]" }
    }
    $own = [Nullable]::GetUnderlyingType($Parameter.StaticType) ?? $Parameter.StaticType
    @{ Name = $name; Text = "$attributes `$$name"; Type = $own.Name; TakesOne = $real -like '*]' -and $real -notlike 'Object*' -and -not $own.IsArray }
}

function Find-CallFault([string] $Cmdlet, [string[]] $Given, [string[]] $Possible, [bool] $IsPiped) {
    # Says why no parameter set of the real cmdlet takes the given parameters. Those that are only possible count as given where they are mandatory.
    # Get-Credential prompts for its mandatory value, which is why scripts call it.
    if ($Cmdlet -eq 'Get-Credential') { return }
    $signature = $Signatures[$Cmdlet]
    $names = @($Given | ForEach-Object { Get-RealName $Cmdlet $_ } | Where-Object { $signature.types.Keys -contains $_ -and -not ($IsPiped -and $_ -eq 'InputObject') })
    $missing = @()
    foreach ($set in $signature.sets) {
        if ($names | Where-Object { $set.Replace('!', '').Split(' ') -notcontains $_ }) { continue }
        $open = @($set.Split(' ') -like '*!' -replace '!' | Where-Object { $names + $Possible -notcontains $_ })
        # The pipeline supplies one of them.
        if ($open.Count -le [int] $IsPiped) { return }
        $missing += "-$($open -join ' and -')"
    }
    if ($missing) { "$Cmdlet requires $(@($missing | Sort-Object -Unique) -join ', or ')." } else { "No parameter set of $Cmdlet takes -$($names -join ' with -')." }
}

function Assert-Call($StandIn, [hashtable] $Values, [bool] $IsPiped) {
    # Rejects a call as PowerShell would, and reduces a list of one value to that value where the stand-in takes only one.
    $name = $StandIn.Name
    $call = "$name $($Values.Keys) $IsPiped $($World.Commands[$name])"
    if ($Signatures[$name] -and -not $AcceptedCalls.Contains($call)) {
        # An earlier version of a module cannot require a parameter that it lacks.
        $lacking = $StandIn.Parameters.Name | Where-Object { $World.Commands[$name].Split(' ') -notcontains $_ }
        if ($fault = Find-CallFault $name $Values.Keys $lacking $IsPiped) { throw $fault }
        $AcceptedCalls.Add($call) | Out-Null
    }
    foreach ($parameter in $StandIn.TakingOne) {
        if ($Values[$parameter.Name] -isnot [array]) { continue }
        if ($Values[$parameter.Name].Count -ne 1) { throw "The stand-in for $name simulates only one value for -$($parameter.Name)." }
        $Values[$parameter.Name] = $Values[$parameter.Name][0]
    }
}

function Get-CallFault([string] $Script) {
    # Checks every call in a script, including those in branches that no test takes. Values that are splatted or passed by position are checked when they run.
    foreach ($call in [Management.Automation.Language.Parser]::ParseInput($Script, [ref] $null, [ref] $null).FindAll({ $args[0] -is [Management.Automation.Language.CommandAst] }, $true)) {
        $name = "$($call.GetCommandName())"
        if (-not $StandIns[$name] -or -not $Signatures[$name]) { continue }
        $given = @()
        $isComplete = $true
        $previous = $null
        foreach ($element in $call.CommandElements | Select-Object -Skip 1) {
            if ($element.ParameterName) { $given += $element.ParameterName }
            elseif ($element.Splatted -or -not $previous) { $isComplete = $false }
            elseif (($type = Get-RealType $name $previous) -and $type -notlike 'Object*') {
                if ($type -notlike '*]' -and $element.StaticType.IsArray) { "$name takes one value for -$previous." }
                if ($type.Contains('|') -and $element.StringConstantType -in 'BareWord', 'SingleQuoted' -and $element.Value -notin $type.TrimEnd('[]').Split('|')) { "$name does not accept -$previous $($element.Value)." }
            }
            $previous = $element.ParameterName
        }
        Find-CallFault $name $given $(if (-not $isComplete) { $Signatures[$name].types.Keys }) ($call.Parent.PipelineElements[0] -ne $call)
    }
}
