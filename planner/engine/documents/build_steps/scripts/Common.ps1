# Every script of this folder reads this file first: it loads cluster.psd1 and finds the node that this computer is.
$ErrorActionPreference = 'Stop'
#since 2012
# The modules for network, storage and iSCSI do not read that preference.
$PSDefaultParameterValues = @{ '*:ErrorAction' = 'Stop' }
#end
if ($IsWindows) { throw 'Some required cmdlets are not available in PowerShell 7 (pwsh.exe). Use Windows PowerShell (powershell.exe) instead.' }
if ($ExecutionContext.SessionState.LanguageMode -eq 'ConstrainedLanguage') {
    throw 'PowerShell is in ConstrainedLanguage mode, but these scripts need FullLanguage mode. Allow the scripts in your App Control or AppLocker policy, or use the commands in the build plan instead.'
}
$account = New-Object -TypeName Security.Principal.WindowsPrincipal -ArgumentList ([Security.Principal.WindowsIdentity]::GetCurrent())
# Build-node.ps1 reports this together with everything else that is missing.
if ($MyInvocation.ScriptName -notlike '*Build-node.ps1' -and -not $account.IsInRole([Security.Principal.WindowsBuiltInRole]::Administrator)) {
    throw 'Run Windows PowerShell as an administrator.'
}
# Not Import-PowerShellDataFile: it is missing before PowerShell 5.0, and refuses the data of a large plan.
Import-LocalizedData -BindingVariable 'plan' -BaseDirectory $folder -FileName 'cluster.psd1'
#before 2012
# Later versions load modules by themselves.
Import-Module -Name 'ServerManager', 'FailoverClusters' -ErrorAction SilentlyContinue
#end

function Get-OwnNode {
    $found = $plan.Nodes | Where-Object { $_.Name -eq $env:COMPUTERNAME }
    if (-not $found) {
        throw "$env:COMPUTERNAME is not a node in the plan. The planned nodes are: $(($plan.Nodes | ForEach-Object { $_.Name }) -join ', ')"
    }
    $found
}

function Find-OwnName([string] $Name) {
    # The name that the plan has for this computer, which may still have another.
    $names = @($plan.Nodes | ForEach-Object { $_.Name })
    if (-not $Name) {
        $serial = (Get-WmiObject -Class Win32_BIOS).SerialNumber
        $Name = $plan.Nodes | Where-Object { $_.Serial -and $_.Serial -eq $serial } | ForEach-Object { $_.Name }
    }
    if (-not $Name -and $names -contains $env:COMPUTERNAME) { $Name = $env:COMPUTERNAME }
    if (-not $Name) { $Name = Read-Host -Prompt "Name of this node ($($names -join ', '))" }
    if ($names -notcontains $Name) { throw "$Name is not a node in the plan." }
    $names | Where-Object { $_ -eq $Name }
}

function Assert-Value($Value, [string] $Name) {
    # Stops at a value that the plan does not have: cluster.psd1 holds $null there.
    if ($null -eq $Value) { throw "The plan has no value for $Name. In cluster.psd1, replace `$null with the value." }
    if ($Value -is [Collections.IDictionary]) {
        foreach ($key in @($Value.Keys)) { Assert-Value $Value[$key] "$Name, $key" }
    }
    elseif ($Value -is [array]) {
        foreach ($each in $Value) {
            if ($each -is [Collections.IDictionary] -and $each['Name']) { Assert-Value $each "$Name $($each['Name'])" }
            else { Assert-Value $each $Name }
        }
    }
}

function Assert-DomainAccount {
    # Stops a script that works on other nodes or in Active Directory, where a local account has no rights.
    if (-not $plan.Cluster.Workgroup -and $env:USERDOMAIN -eq $env:COMPUTERNAME) {
        throw "$env:USERDOMAIN\$env:USERNAME is a local account. Sign in with a domain account that is an administrator on every node, and then run the script again."
    }
}

if ($plan.KeptHosts) { & (Join-Path -Path $folder -ChildPath 'Protect-hosts.ps1') -Caller $MyInvocation.ScriptName }

function Get-Network($Entry) {
    $plan.Networks | Where-Object { $_.Name -eq $Entry.Network }
}

function Invoke-Program([scriptblock] $Command) {
    # Runs a program of Windows. A failure shows in its exit code alone; 3010 means that a restart is needed.
    $answer = & $Command
    if ($LASTEXITCODE -and $LASTEXITCODE -ne 3010) { throw "$("$Command".Trim()) failed with exit code ${LASTEXITCODE}: $answer" }
    $answer
}

function Restart-Node {
    # Without -Force, which would discard the unsaved work of other users.
    try { Restart-Computer }
    catch { throw "$env:COMPUTERNAME could not restart. Windows refuses to restart while another user is signed in. Run quser to list the users, have them sign out, and restart the node yourself before you continue. Windows reported: $_" }
}

function Read-Secret([string] $Prompt) {
    # Asks for a secret without showing it, for commands that take plain text alone.
    $secret = Read-Host -AsSecureString -Prompt $Prompt
    (New-Object -TypeName Management.Automation.PSCredential -ArgumentList 'secret', $secret).GetNetworkCredential().Password
}

function Test-RemoteSession {
    if ($PSSenderInfo -or $env:SSH_CONNECTION) { return $true }
    # An elevated window has no $env:SESSIONNAME, so ask Windows for SM_REMOTESESSION. Where a policy forbids that, assume a remote session.
    $import = '[DllImport("user32.dll")] public static extern int GetSystemMetrics(int index);'
    try { $windows = Add-Type -Name 'RemoteSession' -MemberDefinition $import -PassThru }
    catch { return $true }
    $windows::GetSystemMetrics(0x1000) -ne 0
}

function Confirm-Outage([string[]] $What) {
    # Names what is cut off before it is. A session over the network may end half way through the script, so it asks there.
    if (-not $What) { return }
    $words = "This change will disconnect $($What -join ', ')."
    Write-Warning $words
    if ((Test-RemoteSession) -and -not $PSCmdlet.ShouldContinue("$words You are connected remotely. If this session is disconnected, finish the step at the console. Continue?", 'Confirm network change')) {
        throw 'The change was canceled. Run the script at the console or through the BMC.'
    }
}

# Windows builds this key anew at every start, so what is noted there is gone after a restart.
$untilRestart = 'HKLM:\HARDWARE\DESCRIPTION\System'

function Test-Restart {
    # Tells whether a restart is due: for roles and updates, or because an earlier run could not restart.
    (Test-Path -Path 'HKLM:\SOFTWARE\Microsoft\Windows\CurrentVersion\Component Based Servicing\RebootPending') -or (Get-ItemProperty -Path $untilRestart).ClusterBuildRestart
}

function Set-RestartNote {
    # Before a change that needs a restart: if the script is interrupted, its next run restarts.
    Set-ItemProperty -Path $untilRestart -Name 'ClusterBuildRestart' -Value 1
}
#since 2012

function Get-AddressInUse([string[]] $Adapters) {
    foreach ($nic in @($Adapters | Where-Object { $_ })) {
        Get-NetIPAddress -InterfaceAlias $nic -ErrorAction SilentlyContinue | Where-Object { 'Manual', 'Dhcp' -contains "$($_.PrefixOrigin)" } | ForEach-Object { "$($_.IPAddress) on $nic" }
    }
}

function Disable-UnplannedRdma {
    # Drivers enable RDMA by default, and SMB would then use it on a network that is not prepared for it.
    $without = @((Get-OwnNode).Nics | Where-Object { $_.WithoutRdma } | ForEach-Object { $_.Name })
    $enabled = @(Get-NetAdapterRdma | Where-Object { $_.Enabled -and $without -contains $_.Name } | ForEach-Object { $_.Name })
    if (-not $enabled -or -not $PSCmdlet.ShouldProcess($enabled -join ', ', 'disable RDMA')) { return }
    Confirm-Outage @(Get-AddressInUse $enabled | ForEach-Object { "$_ for a few seconds" })
    Disable-NetAdapterRdma -Name $enabled
}

function Set-FrameSize([string] $Adapter, [int] $Mtu) {
    # Drivers count the 14 bytes of the Ethernet header.
    $frame = $Mtu + 14
    $present = Get-NetAdapterAdvancedProperty -Name $Adapter -RegistryKeyword '*JumboPacket'
    if ("$($present.RegistryValue)" -ne "$frame") {
        Set-NetAdapterAdvancedProperty -Name $Adapter -RegistryKeyword '*JumboPacket' -RegistryValue $frame
    }
}

function Set-Address($Entry) {
    # Gives an adapter the address and the settings of its network. What is right already stays.
    $nic = $Entry.Adapter
    $network = Get-Network $Entry
    if (-not (Get-NetAdapter -Name $nic -ErrorAction SilentlyContinue)) {
        if (-not $Entry.Over) { throw "The network adapter $nic was not found." }
        Write-Warning "$nic does not exist yet. It will be created together with $($Entry.Over)."
        return
    }
    Assert-Value $Entry "the IP address on $($Entry.Network)"
    if (-not $network.Dhcp) { Assert-Value $network.PrefixLength "the subnet of $($Entry.Network)" }
    $planned = @((Get-OwnNode).Addresses | Where-Object { $_.Adapter -eq $nic }) + $Entry
    $addresses = @($planned | ForEach-Object { $_.IPAddress })
    $gateways = @($planned | ForEach-Object { (Get-Network $_).Gateway })
    # What was corrected in the plan goes. The persistent store leaves out the addresses that a cluster adds.
    $old = @(Get-NetIPAddress -InterfaceAlias $nic -PolicyStore PersistentStore -ErrorAction SilentlyContinue | Where-Object { $addresses -notcontains $_.IPAddress } | ForEach-Object { $_.IPAddress })
    $oldRoutes = @(Get-NetRoute -InterfaceAlias $nic -PolicyStore PersistentStore -ErrorAction SilentlyContinue | Where-Object { '0.0.0.0/0', '::/0' -contains $_.DestinationPrefix -and $gateways -notcontains $_.NextHop })
    $wanted = if ($network.Dhcp) { 'use an address from DHCP' } else { "use address $($Entry.IPAddress)/$($network.PrefixLength)" }
    $lost = $old
    # Nobody works over the address that a new adapter has just leased.
    if (-not $network.Dhcp -and ($Entry.Temporary -or -not $Entry.Over)) {
        $lost += @(Get-NetIPAddress -InterfaceAlias $nic -ErrorAction SilentlyContinue | Where-Object { "$($_.PrefixOrigin)" -eq 'Dhcp' -and $addresses -notcontains $_.IPAddress } | ForEach-Object { $_.IPAddress })
    }
    if ($lost) { $wanted += " instead of $($lost -join ', ')" }
    if (-not $PSCmdlet.ShouldProcess($nic, $wanted)) { return }
    Confirm-Outage @($lost | ForEach-Object { "$_ on $nic" })
    # The adapter restarts for a new VLAN.
    $isRetagged = $Entry.VlanId -and (Get-NetAdapter -Name $nic).VlanID -ne $Entry.VlanId
    if ($isRetagged) { Set-NetAdapter -Name $nic -VlanID $Entry.VlanId -Confirm:$false }
    if (-not $network.Dhcp) {
        # Without a link, only netsh turns DHCP off in the persistent store, and until then New-NetIPAddress fails.
        $adapter = Get-NetAdapter -Name $nic
        $stored = Get-ItemProperty -Path "HKLM:\SYSTEM\CurrentControlSet\Services\Tcpip\Parameters\Interfaces\$($adapter.InterfaceGuid)" -ErrorAction SilentlyContinue
        $isDown = $isRetagged -or "$($adapter.Status)" -ne 'Up'
        $isIPv6 = $Entry.IPAddress -like '*:*'
        $needsNetsh = $isDown -and $stored.EnableDHCP -ne 0 -and -not $isIPv6
        if ($needsNetsh) { Invoke-Program { netsh interface ipv4 set address "name=$nic" source=static "address=$($Entry.IPAddress)/$($network.PrefixLength)" } | Out-Null }
        # A leased address goes with it.
        Set-NetIPInterface -InterfaceAlias $nic -Dhcp Disabled
        $there = Get-NetIPAddress -InterfaceAlias $nic -ErrorAction SilentlyContinue | Where-Object { $_.IPAddress -eq $Entry.IPAddress -and "$($_.PrefixOrigin)" -ne 'Dhcp' }
        if ($there -and $there.PrefixLength -ne $network.PrefixLength) {
            $there | Remove-NetIPAddress -Confirm:$false
            $there = $null
        }
        if (-not $there -and $isDown -and $isIPv6) { Invoke-Program { netsh interface ipv6 add address "interface=$nic" "address=$($Entry.IPAddress)/$($network.PrefixLength)" } | Out-Null }
        elseif (-not $there -and -not $needsNetsh) { New-NetIPAddress -InterfaceAlias $nic -IPAddress $Entry.IPAddress -PrefixLength $network.PrefixLength | Out-Null }
        if ($network.Gateway) {
            $all = if ($network.Gateway -like '*:*') { '::/0' } else { '0.0.0.0/0' }
            $route = Get-NetRoute -InterfaceAlias $nic -DestinationPrefix $all -ErrorAction SilentlyContinue | Where-Object { $_.NextHop -eq $network.Gateway }
            if (-not $route) { New-NetRoute -InterfaceAlias $nic -DestinationPrefix $all -NextHop $network.Gateway | Out-Null }
        }
    }
    foreach ($address in $old) { Remove-NetIPAddress -InterfaceAlias $nic -IPAddress $address -Confirm:$false }
    foreach ($route in $oldRoutes) { Remove-NetRoute -InterfaceAlias $nic -DestinationPrefix $route.DestinationPrefix -NextHop $route.NextHop -Confirm:$false }
    if ($network.Dhcp) { Set-NetIPInterface -InterfaceAlias $nic -Dhcp Enabled }
    if ($network.DnsServers) { Set-DnsClientServerAddress -InterfaceAlias $nic -ServerAddresses $network.DnsServers }
    if ($Entry.Temporary) { return }
    if ($network.Contains('RegisterInDns')) { Set-DnsClient -InterfaceAlias $nic -RegisterThisConnectionsAddress $network.RegisterInDns }
    if ($network.Metric) { Set-NetIPInterface -InterfaceAlias $nic -InterfaceMetric $network.Metric }
    if ($Entry.Mtu) { Set-FrameSize $nic $Entry.Mtu }
    if ($Entry.WithoutSmb) { Disable-NetAdapterBinding -Name $nic -ComponentID 'ms_msclient', 'ms_server' }
}

function Remove-Address($Entry) {
    $nic = $Entry.Adapter
    $network = Get-Network $Entry
    if (-not (Get-NetAdapter -Name $nic -ErrorAction SilentlyContinue)) { return }
    if (-not $PSCmdlet.ShouldProcess($nic, "remove address $($Entry.IPAddress)")) { return }
    $there = Get-NetIPAddress -InterfaceAlias $nic -ErrorAction SilentlyContinue | Where-Object { $_.IPAddress -eq $Entry.IPAddress }
    if ($there) {
        Confirm-Outage "$($Entry.IPAddress) on $nic"
        $there | Remove-NetIPAddress -Confirm:$false
    }
    if ($network.Gateway) {
        Get-NetRoute -InterfaceAlias $nic -ErrorAction SilentlyContinue | Where-Object { $_.NextHop -eq $network.Gateway } | Remove-NetRoute -Confirm:$false
    }
    if ($network.DnsServers) { Set-DnsClientServerAddress -InterfaceAlias $nic -ResetServerAddresses }
    if ($Entry.VlanId) { Set-NetAdapter -Name $nic -VlanID 0 -Confirm:$false }
}

function Get-DiskName($Disk) {
    # Names a disk with what is on it, before that is lost.
    $partitions = @(Get-Partition -DiskNumber $Disk.Number -ErrorAction SilentlyContinue | Where-Object { "$($_.Type)" -ne 'Reserved' })
    $names = @($partitions | ForEach-Object { Get-Volume -Partition $_ -ErrorAction SilentlyContinue } | ForEach-Object { $_.FileSystemLabel } | Where-Object { $_ })
    "disk $($Disk.Number): $($Disk.FriendlyName), $($Disk.SerialNumber), $([int64] ($Disk.Size / 1GB)) GB, $($partitions.Count) partitions$(if ($names) { ": $($names -join ', ')" })"
}
#end
#before 2012

function Get-StaticAddress([string] $Adapter) {
    # The registry has the addresses that were set, and not those that a cluster adds.
    $device = Get-WmiObject -Class Win32_NetworkAdapter | Where-Object { $_.NetConnectionID -eq $Adapter }
    if ($device) { Get-ItemProperty -Path "HKLM:\SYSTEM\CurrentControlSet\Services\Tcpip\Parameters\Interfaces\$($device.GUID)" }
}

function Set-Address($Entry) {
    # Gives an adapter the address and the settings of its network. This version has netsh for it.
    $nic = $Entry.Adapter
    $network = Get-Network $Entry
    $present = Get-StaticAddress $nic
    if (-not $present) {
        if (-not $Entry.Over) { throw "The network adapter $nic was not found." }
        Write-Warning "$nic does not exist yet. It will be created together with $($Entry.Over)."
        return
    }
    Assert-Value $Entry "the IP address on $($Entry.Network)"
    if (-not $network.Dhcp) { Assert-Value $network.PrefixLength "the subnet of $($Entry.Network)" }
    # An adapter may have several addresses. What was corrected in the plan goes.
    $planned = @((Get-OwnNode).Addresses | Where-Object { $_.Adapter -eq $nic }) + $Entry
    $addresses = @($planned | ForEach-Object { $_.IPAddress })
    $gateways = @($planned | ForEach-Object { (Get-Network $_).Gateway })
    $old = @($present.IPAddress | Where-Object { $_ -and $addresses -notcontains $_ })
    $lost = $old
    if ($present.EnableDHCP -and -not $network.Dhcp) { $lost = @($present.DhcpIPAddress | Where-Object { $_ -and $_ -ne '0.0.0.0' -and $addresses -notcontains $_ }) }
    $oldGateways = @($present.DefaultGateway | Where-Object { $_ -and $gateways -notcontains $_ })
    $wanted = "use address $($Entry.IPAddress)"
    if ($lost) { $wanted += " instead of $($lost -join ', ')" }
    if (-not $PSCmdlet.ShouldProcess($nic, $wanted)) { return }
    Confirm-Outage @($lost | ForEach-Object { "$_ on $nic" })
    if ($network.Dhcp) {
        if (-not $present.EnableDHCP) { Invoke-Program { netsh interface ipv4 set address "name=$nic" source=dhcp } }
    }
    elseif ($Entry.IPAddress -like '*:*') {
        $active = Get-WmiObject -Class Win32_NetworkAdapterConfiguration | Where-Object { $_.IPAddress -contains $Entry.IPAddress }
        if (-not $active) { Invoke-Program { netsh interface ipv6 add address "interface=$nic" "address=$($Entry.IPAddress)/$($network.PrefixLength)" } }
        if ($network.Gateway -and $active.DefaultIPGateway -notcontains $network.Gateway) {
            Invoke-Program { netsh interface ipv6 add route 'prefix=::/0' "interface=$nic" "nexthop=$($network.Gateway)" }
        }
    }
    else {
        if ($present.EnableDHCP) { Invoke-Program { netsh interface ipv4 set address "name=$nic" source=static "address=$($Entry.IPAddress)" "mask=$($network.Mask)" } }
        elseif ($present.IPAddress -notcontains $Entry.IPAddress) {
            Invoke-Program { netsh interface ipv4 add address "name=$nic" "address=$($Entry.IPAddress)" "mask=$($network.Mask)" }
        }
        if ($network.Gateway -and $present.DefaultGateway -notcontains $network.Gateway) {
            Invoke-Program { netsh interface ipv4 add address "name=$nic" "gateway=$($network.Gateway)" gwmetric=1 }
        }
        foreach ($address in $old) { Invoke-Program { netsh interface ipv4 delete address "name=$nic" "address=$address" } }
        foreach ($gateway in $oldGateways) { Invoke-Program { netsh interface ipv4 delete address "name=$nic" "gateway=$gateway" } }
    }
    $register = 'register=primary'
    if ($network.RegisterInDns -eq $false) { $register = 'register=none' }
    if ($network.DnsServers) {
        Invoke-Program { netsh interface ipv4 set dnsservers "name=$nic" source=static "address=$($network.DnsServers[0])" $register validate=no }
        foreach ($server in @($network.DnsServers | Select-Object -Skip 1)) {
            Invoke-Program { netsh interface ipv4 add dnsservers "name=$nic" "address=$server" validate=no }
        }
    }
    elseif ($network.RegisterInDns -eq $false) { Invoke-Program { netsh interface ipv4 set dnsservers "name=$nic" source=static address=none $register validate=no } }
    if ($Entry.Temporary) { return }
    if ($network.Metric) { Invoke-Program { netsh interface ipv4 set interface "interface=$nic" "metric=$($network.Metric)" } }
    if ($Entry.Mtu) { Invoke-Program { netsh interface ipv4 set subinterface "$nic" "mtu=$($Entry.Mtu)" store=persistent } }
}

function Remove-Address($Entry) {
    $nic = $Entry.Adapter
    $present = Get-StaticAddress $nic
    if ($present -and -not $present.EnableDHCP -and $PSCmdlet.ShouldProcess($nic, "remove address $($Entry.IPAddress)")) {
        Confirm-Outage "$($Entry.IPAddress) on $nic"
        Invoke-Program { netsh interface ipv4 set address "name=$nic" source=dhcp }
        Invoke-Program { netsh interface ipv4 set dnsservers "name=$nic" source=dhcp }
    }
}
#end
#since 2016
#before 2022

function Get-ScaleUnit([string] $Node) {
    # Returns the object that stands for all pool drives of a node.
    $unit = Get-StorageFaultDomain -Type StorageScaleUnit | Where-Object { $_.FriendlyName -eq $Node }
    if (-not $unit) { throw "The storage pool does not list the drives of $Node. Wait a few minutes, and then run the script again." }
    $unit
}
#end
#end
