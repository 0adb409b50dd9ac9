<#
.SYNOPSIS
Imports the certificates that the other nodes use to encrypt virtual TPMs, and exports the certificates from this node.
.DESCRIPTION
Run this script on every node, then run it a second time on every node, always with the same password. A VM with a virtual TPM can start only on nodes that have these certificates. When you have finished, delete the "vTPM certificates" folder.
#>
[CmdletBinding(SupportsShouldProcess = $true)]
param()
$folder = Split-Path -Path $MyInvocation.MyCommand.Path
. (Join-Path -Path $folder -ChildPath 'Common.ps1')

$store = 'Cert:\LocalMachine\Shielded VM Local Certificates'
Assert-Value $plan.HyperV.MachineFolder 'the VM folder'
$shared = Join-Path -Path $plan.HyperV.MachineFolder -ChildPath 'vTPM certificates'
if (-not $PSCmdlet.ShouldProcess($env:COMPUTERNAME, "export and import certificates in $shared")) { return }
$password = Read-Host -AsSecureString -Prompt 'Password for the certificate files (use the same password on every node)'
if (-not (Get-ChildItem -Path $store -ErrorAction SilentlyContinue)) {
    # Hyper-V creates its certificates with the first VM that has a virtual TPM.
    if (-not (Get-VM -Name 'vTPM' -ErrorAction SilentlyContinue)) { New-VM -Name 'vTPM' -Generation 2 -MemoryStartupBytes 1GB -NoVHD | Out-Null }
    Set-VMKeyProtector -VMName 'vTPM' -NewLocalKeyProtector
}
if (Get-VM -Name 'vTPM' -ErrorAction SilentlyContinue) { Remove-VM -Name 'vTPM' -Force }
New-Item -ItemType Directory -Force -Path $shared | Out-Null
foreach ($certificate in Get-ChildItem -Path $store) {
    $file = Join-Path -Path $shared -ChildPath "$($certificate.Thumbprint).pfx"
    if (-not (Test-Path -Path $file)) { Export-PfxCertificate -Cert $certificate -FilePath $file -Password $password | Out-Null }
}
$own = @(Get-ChildItem -Path $store | ForEach-Object { $_.Thumbprint })
foreach ($file in @(Get-ChildItem -Path $shared -Filter '*.pfx' | Where-Object { $own -notcontains $_.BaseName })) {
    Import-PfxCertificate -FilePath $file.FullName -CertStoreLocation $store -Password $password -Exportable | Out-Null
}
"This node has $(@(Get-ChildItem -Path $store).Count) of the $(2 * @($plan.Nodes).Count) required certificates."
