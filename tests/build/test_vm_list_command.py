"""Runs the import page's command for Hyper-V hosts in PowerShell, and imports its files."""

import os
import subprocess

import pytest
from django.template.loader import render_to_string
from lxml import html

from planner.engine.importers.vms.files import read_inventory
from planner.engine.sizing.vms import imported_plan
from tests.build.simulated_cluster import PWSH, SETTINGS, powershell

pytestmark = [
    pytest.mark.skipif(not PWSH, reason="there is no PowerShell (pwsh)"),
]

HOSTS = """
[cultureinfo]::CurrentCulture = 'de-DE'
function New-Guest($Name, $Disks, $State = 'Running', $Mode = 'None', $Assigned = 4GB) {
  [pscustomobject]@{
    Name = $Name; State = $State; Generation = 2; ProcessorCount = 2; ReplicationMode = $Mode
    MemoryStartup = 4GB; MemoryAssigned = $Assigned; HardDrives = $Disks
  }
}
function Get-VM {
  if ($env:COMPUTERNAME -eq 'HV1') {
    New-Guest 'Büro' @(@{ Path = 'os' }) -Assigned 6GB
    New-Guest 'SQL' @(@{ Path = 'os' }) -State Off -Mode Replica -Assigned 0
    New-Guest 'Old' @(@{ Path = 'os' }) -State Off -Assigned 0
  } else {
    New-Guest 'SQL' @(@{ Path = 'os' }, @{ Path = 'data' }, @{ DiskNumber = 0 }) -Mode Primary
    New-Guest 'Locked' @(@{ Path = 'os' }, @{ Path = 'locked' })
  }
}
function Get-VHD {
  [CmdletBinding()] param($Path)
  if ($Path -eq 'locked') { Write-Error 'The file is in use.'; return }
  @{ Size = @{ os = 126.5GB; data = 2TB }[$Path] }
}
function Get-Disk { [CmdletBinding()] param($Number) @{ Size = 500GB } }
"""


def test_files_of_two_hosts_import_with_every_readable_disk(tmp_path):
    page = html.fromstring(render_to_string("design/workload/_import_hyper_v.html"))
    command = page.get_element_by_id("list-vms").value
    script = tmp_path / "hosts.ps1"
    script.write_text(f"{HOSTS}\nforeach ($env:COMPUTERNAME in 'HV1', 'HV2') {{\n{command}\n}}")

    environment = os.environ | SETTINGS | {"HOME": str(tmp_path)}
    subprocess.run([*powershell(), "-File", script], env=environment, check=True)

    inventory = read_inventory(*(file.read_bytes() for file in sorted(tmp_path.glob("*.csv"))))
    sizes = {
        vm.name: (vm.vcpus, vm.memory_gib, [disk.size_gib for disk in vm.disks if disk.size_gib])
        for vm in imported_plan(inventory, "2025").vms
    }
    assert sizes == {"Büro": (2, 6, [127]), "SQL": (2, 4, [127, 2048, 500]), "Locked": (2, 4, [])}
