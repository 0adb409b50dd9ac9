# Servers, storage and a failover cluster in memory, with stand-ins for the commands that build and read them.
#
# A function whose name is that of a command answers for it. New-World publishes those that a Windows version has, with the parameters
# that Microsoft's reference lists for it, so that scripts can call nothing else. $env:COMPUTERNAME says which server a script runs on;
# $Here is that server. A function throws where Windows reports an error.

using namespace System.Management.Automation

# The feature that brings a command, by its noun. A role does not include its module unless it is installed with -IncludeManagementTools:
# https://learn.microsoft.com/powershell/module/servermanager/install-windowsfeature
$Tools = @{ 'Failover-Clustering' = 'RSAT-Clustering-PowerShell'; 'Hyper-V' = 'Hyper-V-PowerShell' }
$Feature = [ordered] @{
    '^Cau|Cluster' = $Tools['Failover-Clustering']; '^VM|^VHD$' = $Tools['Hyper-V']; '^AD(Computer|Object|Account)' = 'RSAT-AD-PowerShell'; '^MSDSM|^MPIO' = 'Multipath-IO'; 'QosTrafficClass|QosFlowControl|QosDcbx' = 'Data-Center-Bridging'
    'SmbBandwidth' = 'FS-SMBBW'; '^NetIntent' = 'NetworkATC'
}
# PowerShell generates these from CDXML. Their errors do not obey the $ErrorActionPreference of a script (PowerShell issue 24389).
$Generated = '^(Net|DnsClient|Disk$|Partition|Volume|Storage|PhysicalDisk|VirtualDisk|HostStorage|Iscsi|InitiatorPort|Smb)'
# These change nothing.
$Reading = '^(Get|Test|Read|Out|Join|Invoke|Confirm)-|^(Add-Type|Import-Module|Start-Sleep|New-PSSessionOption|Update-(HostStorage|StorageProvider)Cache)$'
# These act on other nodes or in Active Directory, so a member of a domain runs them with a domain account:
# https://learn.microsoft.com/windows-server/failover-clustering/create-failover-cluster
$AcrossNodes = 'Invoke-Command', 'Test-Cluster', 'New-Cluster', 'Add-ClusterNode', 'Add-CauClusterRole'
$German = Import-PowerShellDataFile -Path "$PSScriptRoot/German.psd1"
# Runs a block where scripts run: outside this module, whose own functions have the names of the commands.
$Outside = [psmoduleinfo]::new($true)
$HKCurrent = 'HKLM:\SYSTEM\CurrentControlSet'
# What each version says of itself.
$Builds = @{
    '2008r2' = @{ Build = 7601 }; '2012' = @{ Build = 9200 }; '2012r2' = @{ Build = 9600; VmVersion = '5.0' }; '2016' = @{ Build = 14393; Level = 9; VmVersion = '8.0' }
    '2019' = @{ Build = 17763; Level = 10; VmVersion = '9.0' }; '2022' = @{ Build = 20348; Level = 11; VmVersion = '10.0' }; '2025' = @{ Build = 26100; Level = 12; VmVersion = '12.0' }
}

#region The model
function New-World([string] $Version, [hashtable] $Commands, [string] $Language, [string] $Root) {
    $script:World = [pscustomobject] @{
        Version = $Version; Language = $Language; Commands = $Commands; Nodes = [ordered] @{}; Luns = @(); Cluster = $null; Directory = [ordered] @{}; Alive = @{}; Secret = 'right'; OtherTarget = ''; Records = @{}; ByHand = @{}; Answers = @{}
        Site = $null; Beside = $null; Outages = @(); LunCount = 0; FailingCalls = @{}; Arrivals = @()
        Root = $Root; Changes = 0; Log = [Collections.Generic.List[string]]::new(); Script = ''; Session = 'Console'; IsElevated = $true; Lease = ''; ReachedAt = ''; UsesRdma = $true; Unplugged = ''; Slow = 0; Slept = 0; IsRebalancing = $false; Stuck = ''; Interrupt = 0; Interrupted = [Collections.Generic.HashSet[string]]::new()
    }
    Initialize-FileSystem
    Publish-StandIn $Commands
    $World
}

function Publish-StandIn([hashtable] $Commands) {
    $World.Commands = $Commands
    $gone = foreach ($name in $Published) { if (-not $Commands.Contains($name)) { "function:$name" } }
    if ($gone) { & $Outside { param($names) Microsoft.PowerShell.Management\Remove-Item -Path $names -ErrorAction Ignore } $gone }
    $key = "$($Commands.Keys) $($Commands.Values -join ';')"
    $Definitions[$key] ??= New-Definition $Commands
    . $Definitions[$key]
    $script:Published = foreach ($name in $StandIns.Keys) { if ($Commands.Contains($name)) { $name } }
}
$Published = @()
# Each set of commands is compiled only once.
$Definitions = @{}

function New-Definition([hashtable] $Commands) {
    $text = foreach ($command in $StandIns.Values) {
        if (-not $Commands.Contains($command.Name)) { continue }
        $known = @($Commands[$command.Name].Split(' ')) + 'InputObject'
        $parameters = foreach ($parameter in $command.Parameters) { if ($known -contains $parameter.Name) { $parameter.Text } }
        "function global:$($command.Name) { [CmdletBinding(SupportsShouldProcess)] param($($parameters -join ', ')) process { Invoke-StandIn '$($command.Name)' `$PSBoundParameters `$PSCmdlet `$ErrorActionPreference } }"
    }
    $text += foreach ($program in $Programs) { "function global:$program { Invoke-Program '$program' `$args }" }
    # Made so, they belong to this module: the preferences of a script do not reach them.
    $ExecutionContext.SessionState.InvokeCommand.NewScriptBlock($text -join "`n")
}

function Get-LocalName([string] $English) {
    # What Windows calls something that it names itself, in the language that it was installed in.
    if ($World.Language -eq 'de-DE' -and $German.Contains($English)) { $German[$English] } else { $English }
}

function Add-Server($Planned) {
    $script:Here = @{ Name = $Planned.Name }
    # Windows numbers the ports as it finds them, which need not be the order of the slots (from general knowledge).
    $word = Get-LocalName @('Ethernet', 'Local Area Connection')[$World.Version -eq '2008r2']
    $at = $Planned.Nics.Count
    $nics = @(foreach ($port in $Planned.Nics) {
        $nic = New-Adapter ("$word $at" -replace ' 1$') -Physical
        $at--
        foreach ($name in $port.Keys) { $nic.$name = $port[$name] }
        if ($World.Version -eq '2008r2') { $nic.Rdma = $false }
        $nic.Status = @('Disconnected', 'Up')[$nic.HasCable]
        $nic
    })
    $at = 0
    $drives = @(foreach ($drive in $Planned.Drives) {
        $at++
        $disk = New-SimulatedDisk "$($Planned.Name)-$at" $drive.SizeGB $drive.Bus
        $disk.Media = $drive.Media
        $disk
    })
    # One drive comes with a partition, one belongs to the pool of an earlier cluster.
    if ($drives.Count -gt 1) { $drives[0].Style = 'GPT'; $drives[0].Partitions = @(New-SimulatedPartition 'Basic'); $drives[1].Pool = 'Old pool' }
    $World.Nodes[$Planned.Present] = [pscustomobject] @{
        Name = $Planned.Present; NewName = ''; Planned = $Planned.Name; Serial = $Planned.Serial; Up = $true; Restarting = $false; Pending = $false
        Features = @('FileAndStorage-Services'; if ($Planned.Name -eq 'DC') { 'RSAT-AD-PowerShell' }); Domain = ''; IsJoined = $false; HasDomainAccount = $Planned.Name -eq 'DC'; WasTold = $false; HasOtherUser = $false; AllowsPing = $false; Nics = $nics; Addresses = @(); Routes = @(); Teams = @(); Switches = @(); Registry = $Planned.Registry; Hardware = $Planned.Hardware; Services = [ordered] @{}
        Iqn = "iqn.1991-05.com.microsoft:$($Planned.Present.ToLower())"; Portals = @(); Sessions = @(); ClosedSessions = @(); ConnectedHbas = $false; Wwpns = @($Planned.Wwpns); Wwnns = @($Planned.Wwnns); Drives = $drives; Certificates = @(); HasCertificateStore = $false
        Claims = [ordered] @{ iSCSI = $false; SAS = $false }; Arrays = @(); Claimed = $false; Dsm = 'Microsoft DSM'; Policy = 0; Qos = @(); Classes = @(); Lossless = @(); Willing = $true; Sans = @(); VMs = @(); SmbLimit = $null
        Host = [pscustomobject] @{ VirtualMachinePath = ''; VirtualHardDiskPath = ''; MaximumVirtualMachineMigrations = 2; VirtualMachineMigrationAuthenticationType = 'CredSSP'; VirtualMachineMigrationPerformanceOption = 'Compression'; NumaSpanningEnabled = $true; IovSupport = $true; FibreChannelWwnn = 'C003FF0000FFFF00' }
    }
    $World.Nodes[$Planned.Present].Registry['HKLM:\SOFTWARE\Microsoft\Windows NT\CurrentVersion\CurrentBuild'] = "$($Builds[$World.Version].Build)"
    $World.Nodes[$Planned.Present].Registry['WSMan:\localhost\Client\TrustedHosts'] = 'backup01'
}

function Add-Lun($Planned) {
    $lun = New-SimulatedDisk "LUN-$($World.LunCount)" $Planned.SizeGB $Planned.Bus $Planned.Paths
    $lun.Array, $lun.Volume = $Planned.Array, $Planned.Volume
    $World.Luns += $lun
    $World.LunCount++
}

function Restart-Server($Server) {
    # What waits for a restart happens.
    $Server.Restarting = $Server.Pending = $false
    Restore-IscsiSession $Server
    $Server.IsJoined = [bool] $Server.Domain
    $Server.Claimed = $Server.Claims.iSCSI -or $Server.Claims.SAS -or $Server.Arrays.Count
    foreach ($key in @($Server.Registry.Keys -like 'HKLM:\HARDWARE\*')) { $Server.Registry.Remove($key) }
    $tcpip = "$HKCurrent\Services\Tcpip\Parameters"
    $Server.Registry["$tcpip\Domain"] = $Server.Registry["$tcpip\NV Domain"]
    if ($Server.NewName) {
        $World.Nodes.Remove($Server.Name)
        $Server.Name = $Server.NewName
        $World.Nodes[$Server.Name] = $Server
    }
}

function New-Id([string] $Text) { "{$([guid]::new([Security.Cryptography.MD5]::HashData([Text.Encoding]::UTF8.GetBytes($Text))))}" }

function New-Adapter([string] $Name, [switch] $Physical) {
    [pscustomobject] @{
        # What a NIC says of itself. The hardware of a plan replaces it.
        InterfaceDescription = 'Hyper-V Virtual Ethernet Adapter'; Speed = 1e10; DriverProvider = 'Microsoft'; DriverVersionString = '10.0'; PnPDeviceID = ''; Slot = 0; Segment = 0; Bus = 0; Device = 0; Function = 0; NumaNode = 0; Technologies = @(); Technology = ''; Sriov = $false; HasCable = $true; Port = ''
        Name = $Name; FirstName = $Name; InterfaceGuid = New-Id "$($Here.Name) adapter $Name"; HardwareInterface = [bool] $Physical; Physical = [bool] $Physical; DriverVersion = '1.0'; MacAddress = ''; Status = 'Up'; Frame = 1514; VlanID = 0; Holder = ''; Rdma = $false; Dhcp = 'Enabled'; Metric = 0; Dns = @(); InDns = $true; Qos = $false; Appears = $World.Slept + $World.Slow; Bindings = @('ms_msclient', 'ms_server')
    }
}

function Update-Link($Server) {
    # Given time, every NIC with a cable has a link.
    foreach ($nic in $Server.Nics) { $nic.Status = @('Disconnected', 'Up')[$nic.HasCable -and $nic.Name -ne $World.Unplugged] }
}

function New-SimulatedDisk([string] $Id, [double] $SizeGB, [string] $Bus, [int] $Paths = 1) {
    [pscustomobject] @{ Id = $Id; Folder = New-Id "$($World.Changes) $Id"; Size = [int64] ($SizeGB * 1GB); Bus = $Bus; Paths = $Paths; Array = ''; Volume = ''; Hosts = $null; Media = 'SSD'; Usage = 'Auto-Select'; Style = 'RAW'; Partitions = @(); Online = [ordered] @{}; Writable = [ordered] @{}; Pool = '' }
}

function New-SimulatedPartition([string] $Type) { [pscustomobject] @{ Type = $Type; FileSystem = ''; Label = ''; UnitBytes = 4096; AccessPaths = @(); DiskNumber = 0 } }

class SimulatedCimException : Exception { [string] $NativeErrorCode }
enum ClusterNetworkRole { None = 0; Cluster = 1; ClusterAndClient = 3 }
class SimulatedNetwork {
    # Scripts set the role as a number and read it as a word.
    [string] $Name; [string] $Id; [string] $Subnet; [string] $Address; [string] $AddressMask; [string[]] $Ipv6Addresses; [int[]] $Ipv6PrefixLengths; [ClusterNetworkRole] $Role = 'ClusterAndClient'; [string] $State = 'Up'; [int] $Metric = 30384; [bool] $AutoMetric = $true
}
function New-SimulatedNetwork([string] $Name, [string] $Subnet) {
    $start, $length = $Subnet.Split('/')
    $network = [SimulatedNetwork] @{ Name = $Name; Id = (New-Id "network $Subnet").Trim('{}'); Subnet = $Subnet }
    if ($start.Contains(':')) { $network.Ipv6Addresses = $start; $network.Ipv6PrefixLengths = $length }
    else { $network.Address = $start; $network.AddressMask = (Get-Subnet '255.255.255.255' $length).Split('/')[0] }
    $network
}

class SimulatedGroup {
    [string] $Name
    [string] $GroupType
    [string] ToString() { return $this.Name }
}

function Set-DiskGroup($Resource, [string] $Type) {
    $name = @{ AvailableStorage = 'Available Storage'; Cluster = 'Cluster Group' }[$Type]
    $Resource.OwnerGroup = [SimulatedGroup] @{ Name = Get-LocalName $name; GroupType = $Type }
}

function Get-Subnet([string] $Address, [int] $Length) {
    $bytes = ([Net.IPAddress] $Address).GetAddressBytes()
    for ($bit = $Length; $bit -lt 8 * $bytes.Count; $bit++) { $bytes[$bit -shr 3] = $bytes[$bit -shr 3] -band -bnot (0x80 -shr ($bit -band 7)) }
    "$([Net.IPAddress] $bytes)/$Length"
}

function Select-Named($From, [string[]] $Name, [string] $Kind) {
    # As Windows finds objects: a pattern may match none, a name may not.
    foreach ($each in $Name) {
        $found = @(foreach ($item in $From) { if ($item -and $item.Name -like $each) { $item } })
        if (-not $found -and $each -notmatch '[*?]') { throw "There is no $Kind $each." }
        $found
    }
}

function Invoke-StandIn([string] $Name, $Given, $Call, [string] $ErrorAction) {
    $script:Here = $World.Nodes[$env:COMPUTERNAME]
    $command = $StandIns[$Name]
    if (-not $Given.ContainsKey('ErrorAction') -and -not $command.IsGenerated) { $ErrorAction = $Call.SessionState.PSVariable.GetValue('ErrorActionPreference') }
    $values = @{}
    foreach ($key in $Given.Keys) { if ($key -notin 'ErrorAction', 'Confirm', 'WhatIf') { $values[$key] = $Given[$key] } }
    try {
        if ($command.Needs -and $Here.Features -notcontains $command.Needs) { throw [CommandNotFoundException]::new("$Name needs $($command.Needs), which $($Here.Name) lacks.") }
        if ($Name -in $AcrossNodes -and $Here.IsJoined -and -not $Here.HasDomainAccount -and -not $values.List) { throw "Access is denied: $Name was run with a local account." }
        Assert-Call $command $values $Call.MyInvocation.ExpectingInput
        if (-not $command.IsReading) {
            # Windows may or may not get to it, so no script can count on that.
            if ($Here.Restarting) { throw "$Name comes after the restart of $($Here.Name) has begun." }
            $arguments = foreach ($key in [Collections.SortedList]::new($values).Keys) { "$key=$($values[$key])" }
            Add-Change "$Name $arguments"
        }
        # With FailingCalls = @{ 'Move-VM' = 2 }, the second call of Move-VM fails.
        if ($World.FailingCalls.Contains($Name) -and --$World.FailingCalls[$Name] -eq 0) { throw "Interrupted: $Name" }
        & $command.Run @values
    }
    catch {
        $World.Log.Add("$($Here.Name): ERROR in ${Name}: $_")
        $record = [ErrorRecord]::new($_.Exception, 'Simulated', 'InvalidOperation', $null)
        if ($ErrorAction -eq 'Stop' -or $_.Exception -is [CommandNotFoundException]) { $Call.ThrowTerminatingError($record) }
        if ($ErrorAction -eq 'Continue') { $Call.WriteError($record) }
    }
    finally { if ($World.Site -and -not $command.IsReading) { Watch-VM } }
}

function Add-Change([string] $What) {
    # Counts what changes the cluster. With Interrupt = 3, every third change fails at its first attempt.
    $World.Changes++
    $World.Log.Add("$($Here.Name): $What")
    if ($World.Interrupt -and $World.Changes % $World.Interrupt -eq 0 -and $World.Interrupted.Add("$($World.Script) $($Here.Name) $What")) { throw "Interrupted: $What" }
}
#endregion

#region Windows beyond its commands
function Invoke-Program([string] $Name, [object[]] $Words) {
    # Programs tell of a failure by their exit code alone.
    $script:Here = $World.Nodes[$env:COMPUTERNAME]
    $global:LASTEXITCODE = 0
    try {
        if ("$Words" -notmatch '^(-s -d|SessionList|/g|/query|/all|print)') { Add-Change "$Name $Words" }
        & "Invoke-$Name" $Words
    }
    catch {
        $World.Log.Add("$($Here.Name): ERROR in ${Name}: $_")
        $global:LASTEXITCODE = 1
        "$_"
    }
}

function Find-Address([string] $Target) {
    # The addresses behind a name, or the address itself where something answers.
    foreach ($server in $World.Nodes.Values) {
        foreach ($own in $server.Addresses) {
            $nic = $server.Nics | Where-Object { $_.Name -eq $own.InterfaceAlias }
            if ($own.IPAddress -eq $Target -or ($server.Name -eq $Target -and $nic.InDns)) { $own.IPAddress }
        }
    }
    if ($World.Alive.Contains($Target) -or $World.Cluster.Addresses -contains $Target) { $Target }
    if ($World.Cluster.Name -eq $Target) { $World.Cluster.Addresses }
    if ($World.Records[$Target]) { $World.Records[$Target] }
}

function Test-Echo([string] $Target) {
    # Windows Firewall drops echo requests until a rule allows them.
    $blocking = $World.Nodes.Values | Where-Object { $_.Addresses.IPAddress -contains $Target -and $_.Hardware.Firewall -and -not $_.AllowsPing }
    (Find-Address $Target) -and -not $blocking
}

function Read-Answer([string] $Prompt) {
    # What an engineer types who has the plan beside the keyboard.
    $World.Log.Add("$($Here.Name): asked: $Prompt")
    foreach ($asked in $World.Answers.Keys) { if ($Prompt -match $asked) { return $World.Answers[$asked] } }
    switch -Regex ($Prompt) {
        '^Did step ([\d.]+) finish' {
            $World.ByHand[$Matches[1]] | Where-Object { $_.on -eq $Here.Name } | ForEach-Object { Invoke-ByHand $_ }
            return 'y'
        }
        ' must finish step .* Enter the number of the step' { return '' }
        '^Is step [\d.]+ ready' { return 'y' }
        '^Days of the week' { return 'Saturday, Sunday' }
        '^Weeks of the month' { return '2, 4' }
        '^Earliest date and time' { return '2027-01-09 03:00' }
        '^iSCSI target on .*\((.+?)[,)]' { return $Matches[1] }
        '^Number of the .* "(.+)"' { return Get-LocalName $Matches[1] }
        '^Name of this node' { return $Here.Planned }
        '^Current name of the port' { return ($Here.Nics | Where-Object { $_.Physical -and $_.Name -eq $_.FirstName } | Select-Object -First 1).Name }
        '^Disk number for .*?([\d,.]+) GB' {
            $size = [int64] ([double] ($Matches[1] -replace ',') * 1GB)
            return (Get-Disk | Where-Object { $_.Size -eq $size -and -not ($_.Source.Partitions.Label -join '') -and ($_.PartitionStyle -eq 'RAW' -or -not $_.IsOffline) } | Select-Object -First 1).Number
        }
        'secret|key|password' { return $World.Secret }
        'ISO file' { return '' }
        'storage account' { return 'account' }
    }
    'answer'
}

class SimulatedWindows {
    # Stands in for classes of .NET that work on Windows alone, or that would reach a network.
    static [scriptblock] $Find
    static [scriptblock] $Ping
    static [bool] $IsRemote
    static [int] GetSystemMetrics([int] $index) { return [int] ($index -eq 0x1000 -and [SimulatedWindows]::IsRemote) }
    SimulatedWindows() { }
    SimulatedWindows($identity) { }
    static [object] GetCurrent() { return 'administrator' }
    static [bool] $IsElevated = $true
    [bool] IsInRole($role) { return [SimulatedWindows]::IsElevated }
    static [object[]] GetHostAddresses([string] $name) {
        $found = @(& ([SimulatedWindows]::Find) $name)
        if (-not $found) { throw [Net.Sockets.SocketException]::new(11001) }
        return $found
    }
    static [object[]] GetAllNetworkInterfaces() { return @([SimulatedWindows]::new()) }
    [object] GetIPProperties() { return @{ UnicastAddresses = @(& ([SimulatedWindows]::Find) $env:COMPUTERNAME $true | ForEach-Object { @{ Address = $_ } }) } }
    [object] Send($target, $timeout, $bytes, $options) { return @{ Status = @('TimedOut', 'Success')[[bool] (& ([SimulatedWindows]::Ping) $target)] } }
}
[SimulatedWindows]::Ping = { param($target) Test-Echo $target }
[SimulatedWindows]::Find = { param($target, $own) if ($own) { $World.Nodes[$target].Addresses.IPAddress } else { Find-Address $target } }
foreach ($name in 'Security.Principal.WindowsIdentity', 'Security.Principal.WindowsPrincipal', 'Net.Dns', 'Net.NetworkInformation.NetworkInterface', 'Net.NetworkInformation.Ping') {
    $accelerators = [psobject].Assembly.GetType('System.Management.Automation.TypeAccelerators')
    $accelerators::Remove($name) | Out-Null
    $accelerators::Add($name, [SimulatedWindows])
}
#endregion

#region What PowerShell's own parser finds
function Get-ScriptFault([string] $Script, [string] $Common) {
    # Errors of syntax, and variables that are read but never set, such as $name? for ${name}.
    $errors = $null
    $set = [Collections.Generic.HashSet[string]]::new([string[]] ('_', 'null', 'true', 'false', 'MyInvocation', 'ExecutionContext', 'args', 'PSCmdlet', 'LASTEXITCODE', 'WhatIfPreference', 'IsWindows', 'PSSenderInfo', 'Matches', 'folder', 'plan', 'build'), [StringComparer]::OrdinalIgnoreCase)
    $read = foreach ($text in $Common, $Script) {
        $tree = [Language.Parser]::ParseInput($text, [ref] $null, [ref] $errors)
        foreach ($each in $errors) { "line $($each.Extent.StartLineNumber): $($each.Message)" }
        foreach ($variable in $tree.FindAll({ $args[0] -is [Language.VariableExpressionAst] }, $true)) {
            $place = $variable.Parent
            while ($place -is [Language.ConvertExpressionAst] -or $place -is [Language.AttributedExpressionAst]) { $place = $place.Parent }
            $isSet = $place -is [Language.ParameterAst] -or ($place -is [Language.AssignmentStatementAst] -and $variable.Extent.EndOffset -le $place.Left.Extent.EndOffset) -or ($place -is [Language.ForEachStatementAst] -and $place.Variable -eq $variable)
            if ($isSet) { $set.Add($variable.VariablePath.UserPath) | Out-Null } else { $variable }
        }
    }
    $read | Where-Object { $_ -is [string] }
    $read | Where-Object { $_ -isnot [string] -and -not $_.VariablePath.IsDriveQualified -and -not $set.Contains($_.VariablePath.UserPath) } | ForEach-Object { "line $($_.Extent.StartLineNumber): `$$($_.VariablePath.UserPath) is never set" }
}

function Get-ScriptPart([string] $Script) {
    # What a script calls, and what Windows PowerShell 4.0 does not understand. Scripts that it runs must do without all of that.
    $errors = $null
    $tree = [Language.Parser]::ParseInput($Script, [ref] $null, [ref] $errors)
    $later = foreach ($part in $tree.FindAll({ $true }, $true)) {
        $isLater = switch ($part.GetType().Name) {
            { $_ -in 'TernaryExpressionAst', 'PipelineChainAst', 'TypeDefinitionAst', 'UsingStatementAst', 'ConfigurationDefinitionAst' } { $true }
            { $_ -in 'BinaryExpressionAst', 'AssignmentStatementAst' } { "$($part.Operator)" -like 'QuestionQuestion*' }
            'MemberExpressionAst' { $part.NullConditional }
            'IndexExpressionAst' { $part.NullConditional }
            'InvokeMemberExpressionAst' { $part.NullConditional -or ($part.Static -and "$($part.Member)" -eq 'new') }
            'PipelineAst' { $part.Background }
            'ScriptBlockAst' { $part.CleanBlock }
            'StringConstantExpressionAst' { $part.StringConstantType -eq 'DoubleQuoted' -and $part.Extent.Text -match '`[eu]' }
            'ExpandableStringExpressionAst' { $part.Extent.Text -match '`[eu]' }
        }
        if ($isLater -contains $true) { "line $($part.Extent.StartLineNumber): $($part.Extent.Text.Split("`n")[0])" }
    }
    @{
        later = @(@($errors | ForEach-Object { "$_" }) + @($later) | Where-Object { $_ })
        commands = @($tree.FindAll({ $args[0] -is [Language.CommandAst] }, $true) | ForEach-Object { "$($_.GetCommandName())" } | Sort-Object -Unique)
        functions = @($tree.FindAll({ $args[0] -is [Language.FunctionDefinitionAst] }, $true) | ForEach-Object { $_.Name } | Sort-Object -Unique)
        methods = @($tree.FindAll({ $args[0] -is [Language.InvokeMemberExpressionAst] }, $true) | ForEach-Object { "$($_.Member)" } | Sort-Object -Unique)
    }
}
#endregion

#region What people do by hand, mostly in Windows Server 2008 R2
function Invoke-ByHand([hashtable] $Act) {
    switch ($Act.do) {
        'claim' { $World.Nodes[$Act.on].Claimed = $true; $World.Nodes[$Act.on].Dsm = 'DSM of the vendor' }
        'connect' { $World.Nodes[$Act.on].ConnectedHbas = $true }
        'fail' { $script:Here = $World.Nodes[$Act.on]; . $ExecutionContext.InvokeCommand.NewScriptBlock($Act.what) }
        'adapter' { Add-TeamAdapter $Act.on $Act.name $Act.members }
        'vms' { Add-ExistingVM $Act.on $Act.names }
        'sign in' { $World.Nodes[$Act.on].HasDomainAccount = $true }
        'start vm' {
            Add-ExistingVM $Act.on $Act.name
            if ($World.Cluster.Groups.Name -notcontains $Act.name) { Add-ClusterVirtualMachineRole $Act.name }
            Start-ClusterGroup $Act.name
        }
        'delete vm' {
            $vm = $World.Nodes.Values.VMs | Where-Object { $_.Name -eq $Act.name }
            foreach ($drive in $vm.HardDrives) { [IO.File]::Delete((Get-RealPath $drive.Path $vm.ComputerName)) }
            $World.Cluster.Groups = @($World.Cluster.Groups | Where-Object { $_.Name -ne $Act.name })
            $World.Cluster.Resources = @($World.Cluster.Resources | Where-Object { $_.OwnerGroup -ne $Act.name })
            foreach ($server in $World.Nodes.Values) { $server.VMs = @($server.VMs | Where-Object { $_.Name -ne $Act.name }) }
        }
    }
}
function Add-TeamAdapter([string] $On, [string] $Name, [string[]] $Members) {
    # The software of the vendor, or Hyper-V Manager, makes one adapter of others. It does not take their addresses over.
    $script:Here = $World.Nodes[$On]
    if ($Here.Nics.Name -contains $Name) { return }
    $Here.Nics | Where-Object { $Members -contains $_.Name } | ForEach-Object { $_.Holder = $Name }
    $Here.Addresses = @($Here.Addresses | Where-Object { $Members -notcontains $_.InterfaceAlias })
    $Here.Routes = @($Here.Routes | Where-Object { $Members -notcontains $_.InterfaceAlias })
    $Here.Nics += New-Adapter $Name
}
function Add-ExistingVM([string] $On, [string[]] $Names) {
    $script:Here = $World.Nodes[$On]
    foreach ($name in $Names) { if ($Here.VMs.Name -notcontains $name) { New-VM -Name $name -MemoryStartupBytes 1GB } }
}
#endregion

#region What a test asks for
function Start-Script([string] $Path, [string] $On, [hashtable] $Parameters = @{}) {
    # Starts a script on a server, and restarts the server if the script asked for it.
    $server = @($World.Nodes.Values | Where-Object { $_.Planned -eq $On })[0]
    $env:COMPUTERNAME = $server.Name
    # An elevated window has no SESSIONNAME, even over Remote Desktop: https://github.com/microsoft/terminal/issues/14711
    $env:SESSIONNAME = $env:SSH_CONNECTION = $null
    $env:USERDOMAIN, $env:USERNAME = if ($server.HasDomainAccount) { 'CONTOSO', 'ann' } else { $server.Name, 'Administrator' }
    Update-Link $server
    [SimulatedWindows]::IsElevated = $World.IsElevated
    $World.Script = $Path
    $before = $World.Changes
    $said = [Collections.Generic.List[object]]::new()
    $errors = @(
        try { & $Outside { param($path, $parameters) & $path @parameters } $Path $Parameters *>&1 | ForEach-Object { $said.Add($_) } }
        catch { "$_" }
        $said | Where-Object { $_ -is [ErrorRecord] } | ForEach-Object { "went on after: $_" }
    )
    Update-Link $server
    $restarted = $server.Restarting
    if ($restarted) { Restart-Server $server }
    # The engineer keeps the local account from Windows Setup until a script or a step asks for another.
    if (@($said) + $errors -match 'sign in with a domain account') { $server.WasTold = $true }
    if ($server.IsJoined -and $server.WasTold) { $server.HasDomainAccount = $true; $server.WasTold = $false }
    @{ errors = $errors; said = @($said | Where-Object { $_ -is [string] -or $_ -is [WarningRecord] } | ForEach-Object { "$_" }); changes = $World.Changes - $before; restarted = $restarted }
}

function Get-Report([string] $Script, [string] $On) {
    # Reads the cluster as Get-ClusterReport.ps1 does on a node. Kept as a block, it is compiled once for many readings.
    if (-not $Reports[$Script]) { $Reports[$Script] = [scriptblock]::Create($Script) }
    $env:COMPUTERNAME = $On
    $file = [IO.Path]::GetTempFileName()
    try {
        & $Outside { param($block, $file) & $block -Path $file } $Reports[$Script] $file | Out-Null
        [IO.File]::ReadAllText($file)
    }
    finally { [IO.File]::Delete($file) }
}
$Reports = @{}

function Get-State {
    # A short sum of everything that a script could have changed. Tables in it are ordered: others change their order by themselves.
    $text = [PSSerializer]::Serialize(@($World.Nodes, $World.Luns, $World.Cluster, $World.Directory, @(Get-FileState)), 6) -replace '(?s)<TN RefId.*?</TN>|<TNRef[^>]*>| RefId="\d+"'
    [Convert]::ToHexString([Security.Cryptography.SHA256]::HashData([Text.Encoding]::UTF8.GetBytes($text)))
}

function Get-Vlan($Nic) { if ($Nic.IsolationSetting.IsolationMode -eq 'Vlan') { $Nic.IsolationSetting.DefaultIsolationID } else { $Nic.VlanSetting.AccessVlanId } }

function Get-Built {
    # The cluster as it is, in the words of planned.py.
    $nodes = @{}
    foreach ($server in @($World.Nodes.Values | Where-Object { $_.Planned -ne 'DC' })) {
        $nodes[$server.Name] = [ordered] @{
            domain = $server.Domain
            addresses = @($server.Addresses | ForEach-Object { "$($_.InterfaceAlias): $($_.IPAddress)/$($_.PrefixLength)" })
            gateways = @($server.Routes | ForEach-Object { "$($_.InterfaceAlias): $($_.NextHop)" })
            host_nics = @($server.Switches.HostNics | Where-Object { $_ } | ForEach-Object { "$($_.Name): VLAN $(Get-Vlan $_), weight $($_.BandwidthSetting.MinimumBandwidthWeight)" })
            teams = @($server.Teams | ForEach-Object { "$($_.Name): $($_.Members)" })
            switches = @($server.Switches | ForEach-Object { "$($_.Name): $($_.Uplinks), $(if ($_.EmbeddedTeamingEnabled) { "$($_.LoadBalancingAlgorithm), " })weight $($_.DefaultFlowMinimumBandwidthWeight)" })
            sessions = @($server.Sessions | ForEach-Object { "$($_.InitiatorAddress) to $($_.TargetAddress), $($_.TargetNodeAddress)" })
            claims_disks = [bool] $server.Claimed
            rdma = @($server.Nics | Where-Object { $_.Physical -and $_.Rdma } | ForEach-Object { "$($_.Name): $($_.Technology)" })
            lossless = @(if (-not $server.Willing) { $server.Lossless })
            trusted = $server.Registry['WSMan:\localhost\Client\TrustedHosts']
            pooled_drives = @($server.Drives | Where-Object { $_.Pool -and $_.Pool -eq $World.Cluster.Pool.FriendlyName }).Count
            vm_folder = $server.Host.VirtualMachinePath
        }
    }
    $cluster = $World.Cluster
    $witness = $cluster.Resources | Where-Object { $_.ResourceType -like '* Witness' }
    $vms = @{}
    foreach ($vm in @($World.Nodes.Values.VMs | Where-Object { $_ })) {
        $role = $cluster.Groups | Where-Object { $_.Name -eq $vm.Name }
        $resource = $cluster.Resources | Where-Object { $role -and $_.OwnerGroup -eq $vm.Name -and $_.ResourceType -eq 'Virtual Machine' }
        $vms[$vm.Name] = if ($World.Version -eq '2008r2') { @{ highly_available = [bool] $role } } else { [ordered] @{ processors = $vm.ProcessorCount; memory_gib = $vm.MemoryStartup / 1GB; disks = @($vm.HardDrives).Count; nics = @($vm.NetworkAdapters | ForEach-Object { "$($_.Name) on $($_.SwitchName), VLAN $(Get-Vlan $_)" }); tpm = $vm.TpmEnabled; highly_available = [bool] $role; priority = $role.Priority; checkpoints = $vm.Checkpoints; stops_by = "$($vm.StopAction) $($resource.Parameters['OfflineAction'])".Trim(); host_time = $vm.Services[0].Enabled } }
    }
    [ordered] @{
        name = $cluster.Name; addresses = @($cluster.Addresses); nodes = $nodes
        networks = @($cluster.Networks | ForEach-Object { "$($_.Name): $($_.Subnet), role $([int] $_.Role)" })
        disks = @($World.Luns.Partitions.Label | Where-Object { $_ })
        volumes = @($cluster.Resources | Where-Object { $_.SharedVolumeInfo } | ForEach-Object { "$($_.Name): $($_.SharedVolumeInfo[0].FriendlyVolumeName)" })
        witness = if ($witness) { "$($witness.Parameters.SharePath)$($witness.Parameters.AccountName)" } else { $cluster.Quorum.QuorumResource }; without_vote = @($cluster.Nodes | Where-Object { -not $_.NodeWeight } | ForEach-Object { $_.Name })
        vms = $vms
    }
}
#endregion

. "$PSScriptRoot/Connectivity.ps1"
. "$PSScriptRoot/Files.ps1"
. "$PSScriptRoot/Outages.ps1"
. "$PSScriptRoot/ManualWork.ps1"
. "$PSScriptRoot/TwoClusters.ps1"

# The stand-ins by name: what they take, and what they do.
. "$PSScriptRoot/Signatures.ps1"
$StandIns = [ordered] @{}
$Programs = 'netsh', 'diskpart', 'iscsicli', 'mpclaim', 'tzutil', 'powercfg', 'mountvol', 'w32tm', 'ping', 'nslookup', 'netstat', 'slmgr', 'ipconfig', 'route'
foreach ($file in 'NodeCommands.ps1', 'FileCommands.ps1', 'NetworkCommands.ps1', 'StorageCommands.ps1', 'ClusterCommands.ps1', 'HyperVCommands.ps1', 'ReportCommands.ps1', 'ChangeCommands.ps1', 'MigrationCommands.ps1') {
    . "$PSScriptRoot/$file"
    foreach ($command in [Language.Parser]::ParseFile("$PSScriptRoot/$file", [ref] $null, [ref] $null).FindAll({ $args[0] -is [Language.FunctionDefinitionAst] }, $false)) {
        $parameters = @($command.Parameters | Where-Object { $_ } | ForEach-Object { Read-Parameter $command.Name $_ })
        $noun = $command.Name.Split('-')[1]
        $StandIns[$command.Name] = @{
            Name = $command.Name; Parameters = $parameters; TakingOne = $parameters.Where({ $_.TakesOne }); Run = (Microsoft.PowerShell.Management\Get-Item -Path "function:$($command.Name)").ScriptBlock
            Needs = $Feature.Keys | Where-Object { $noun -match $_ } | Select-Object -First 1 | ForEach-Object { $Feature[$_] }; IsGenerated = $noun -match $Generated; IsReading = $command.Name -match $Reading
        }
    }
}
function Get-StandIn { $StandIns.Values | ForEach-Object { @{ name = $_.Name; parameters = @($_.Parameters | ForEach-Object { $_.Name }); types = @($_.Parameters | ForEach-Object { $_.Type }) } } }
Export-ModuleMember -Function 'New-World', 'Publish-StandIn', 'Add-Server', 'Add-Lun', 'Invoke-StandIn', 'Invoke-Program', 'Start-Script', 'Invoke-ByHand', 'Invoke-ManualWork', 'Get-Report', 'Get-State', 'Get-Built', 'Get-StandIn', 'Get-ScriptFault', 'Get-ScriptPart', 'Get-CallFault'
