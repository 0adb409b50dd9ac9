<#
.SYNOPSIS
Runs the cluster validation tests that Microsoft Support requires.
.DESCRIPTION
Run this script once, on any node. It makes no changes. Document the reason for every warning, and keep the report. If Windows is not in English, the script prompts you for the translated names of the tests.
#>
[CmdletBinding()]
param()
$folder = Split-Path -Path $MyInvocation.MyCommand.Path
. (Join-Path -Path $folder -ChildPath 'Common.ps1')
Assert-DomainAccount

$test = @{ Node = @($plan.Nodes | ForEach-Object { $_.Name }) }
#since 2016
function Select-TestName([string[]] $Planned, [string] $Column, [string] $Kind) {
    # Windows translates the names of tests and categories, and accepts only the translated ones.
    $tests = @(Test-Cluster -List)
    $listed = @($tests | ForEach-Object { $_.Category; $_.DisplayName })
    $choices = @($tests | ForEach-Object { $_.$Column } | Sort-Object -Unique)
    $numbers = @{}
    $menu = foreach ($choice in $choices) { $numbers["$($numbers.Count + 1)"] = $choice; "$($numbers.Count). $choice" }
    if ($Planned | Where-Object { $listed -notcontains $_ }) { $menu | Out-Host }
    foreach ($name in $Planned) {
        if ($listed -contains $name) { $name; continue }
        $answer = (Read-Host -Prompt "Number of the $Kind that English versions of Windows call `"$name`"").Trim()
        if ($numbers[$answer]) { $numbers[$answer] }
        elseif ($choices -contains $answer) { $answer }
        else { throw "Windows has no validation $Kind named `"$name`". Run the script again and enter a number from the list, or replace `"$name`" under Validation in cluster.psd1 with the name that Test-Cluster -List shows." }
    }
}

if ($plan.Validation.Include) {
    $categories = @($plan.Validation.Include)
    # These tests apply only to an existing cluster.
    if (Get-Cluster -ErrorAction SilentlyContinue) { $categories += 'Cluster Configuration' }
    $test.Include = @(Select-TestName $categories 'Category' 'category')
}
if ($plan.Validation.Ignore) { $test.Ignore = @(Select-TestName $plan.Validation.Ignore 'DisplayName' 'test') }
#end
#since 2025
if ($plan.Cluster.Workgroup) {
    $account = Get-Credential -Message 'Enter the credentials of the local administrator account shared by all nodes.'
    # Only later releases of the module have this parameter, and they require it. NoCertificates selects local accounts.
    $method = @{}
    if ((Get-Command -Name 'Test-WorkgroupCluster').Parameters.ContainsKey('AuthenticationMethod')) { $method.AuthenticationMethod = 'NoCertificates' }
    Test-WorkgroupCluster @test @method -Credentials @($test.Node | ForEach-Object { $account }) -Destination "$env:SystemRoot\Cluster\Reports"
    return
}
#end
Test-Cluster @test
