"""Tests that the simulator's stub cmdlets match Microsoft's cmdlet reference."""

import json

import pytest

from planner.engine.core.plan import VERSIONS
from planner.engine.documents.build_steps.script_files import FOLDER
from planner.engine.documents.wave_folder import wave_folder
from tests.build.collect_signatures import FILE
from tests.build.kits import KITS
from tests.change_plan.new_cluster.moves import new_servers
from tests.documents.build_steps.commands import commands_of
from tests.documents.replacements import replacement
from tests.support.kept_hosts import one_kept_host

SIGNATURES = json.loads(FILE.read_bytes())["cmdlets"]
# The sources lack these. The first two exist as cmdlets only in Windows Server 2008 R2.
WITHOUT_SIGNATURE = {
    ("Add-WindowsFeature", "Name"),
    ("Remove-WindowsFeature", "Name"),
    ("Remove-WindowsFeature", "Restart"),
    ("Set-VMProcessor", "CompatibilityForMigrationMode"),
}
# Why each of PowerShell's own cmdlets has a stand-in. These call the real cmdlet for every file.
FORWARDED = {
    "Copy-Item": "It reaches other computers, and Windows locks the disks of running VMs.",
    "Get-ChildItem": "It also lists certificates, and the volumes of each cluster.",
    "Get-Content": "It reads the progress of other computers.",
    "Get-Item": "It also reads WinRM settings, and the volumes of each cluster.",
    "Join-Path": "On Linux, it rejects UNC paths and drive letters, and writes forward slashes.",
    "New-Item": "It also creates a certificate store, and folders on other computers.",
    "Remove-Item": "Each computer has its own drive C:.",
    "Rename-Item": "Renaming the folder of a CSV changes the cluster.",
    "Set-Content": "Each computer has its own drive C:.",
    "Test-Path": "It also looks in the registry, the certificate store and other computers.",
}
REPLACED = {
    "Add-Type": "The scripts use it to call the Windows API.",
    "Get-Command": "The available commands depend on the installed Windows features.",
    "Get-Credential": "It prompts.",
    "Get-ItemProperty": "It reads the registry.",
    "Get-UICulture": "It returns the language of Windows.",
    "Import-Module": "The modules exist only on Windows.",
    "Invoke-Command": "It runs on other computers.",
    "New-ItemProperty": "It writes to the registry.",
    "New-PSSessionOption": "Its timeout for other computers exists only on Windows.",
    "Out-Host": "It shows the lists for prompts on the console, which carries our responses.",
    "Read-Host": "It prompts.",
    "Remove-ItemProperty": "It writes to the registry.",
    "Restart-Computer": "It would restart the computer that runs the tests.",
    "Set-Item": "It changes WinRM settings.",
    "Set-ItemProperty": "It writes to the registry.",
    "Start-Sleep": "It waits.",
    "Test-Connection": "It pings other computers.",
}


def real_type(cmdlet, parameter):
    signature = SIGNATURES.get(cmdlet, {"types": {}})
    return signature["types"].get(signature.get("aliases", {}).get(parameter, parameter))


def kind(name):
    """Return the kind of value that a type takes, whatever its range or number of values."""
    name = name.lower().removesuffix("[]").removesuffix("parameter").replace("boolean", "bool")
    if "|" in name:
        return "number" if name[0].isdigit() else "string"
    return "number" if name == "byte" or name.startswith(("int", "uint")) else name


def test_every_built_in_cmdlet_with_a_stand_in_has_a_reason(simulation):
    stand_ins = {stand_in["name"] for stand_in in simulation.ask("stand-ins")}

    assert stand_ins & set(simulation.ask("built-ins")) == {*FORWARDED, *REPLACED}


def test_file_commands_are_as_strict_as_powershell(delivered):
    cluster = delivered(KITS["iscsi"]())
    errors_by_command = {
        r"1, 2 | ForEach-Object { $_ | Export-Clixml M:\$_.xml }; Import-Clixml M:\*.xml": (
            "more than one file"
        ),
        r"Set-Content -Path C:\Missing\a.txt -Value 1": "Could not find a part of the path",
        r"Copy-Item -Path C:\a.txt -Destination \\backup01\Share": "does not exist",
    }

    for command, error in errors_by_command.items():
        (cluster.folder / "Try.ps1").write_text(command, "utf-8")
        assert error in " ".join(cluster.start("Try.ps1", "HV01")["errors"])


def test_every_used_parameter_has_a_signature():
    """If this fails, run tests/build/collect_signatures.py."""
    unknown = {
        (cmdlet, parameter)
        for version in VERSIONS
        for cmdlet, parameters in commands_of(version).items()
        for parameter in parameters.split()
        if not real_type(cmdlet, parameter)
    }

    assert unknown == WITHOUT_SIGNATURE


def test_stub_cmdlets_take_no_values_that_the_real_cmdlets_reject(simulation):
    wrong = {
        (each["name"], parameter, own, real)
        for each in simulation.ask("stand-ins")
        for parameter, own in zip(each["parameters"], each["types"], strict=True)
        # Without a type of its own, a parameter is limited by the real type alone.
        if own != "Object"
        and (real := real_type(each["name"], parameter))
        and (
            kind(real) not in ("object", kind(own))
            or (own.endswith("[]") and not real.endswith("[]"))
        )
    }

    assert wrong == set()


def test_calls_in_scripts_fit_a_parameter_set_of_the_real_cmdlet(simulation):
    # The sources contain the blocks for all versions.
    texts = [path.read_text("utf-8") for path in FOLDER.glob("*.ps1")]

    assert [fault for text in texts for fault in simulation.ask("calls", script=text)] == []


def test_wave_scripts_set_their_variables_fit_the_real_cmdlets_and_run_on_powershell_4(simulation):
    replacements = ("new_array", "other_vendor", "shares", "workgroup", "2012r2", "handover")
    plans = (one_kept_host(), new_servers(), *map(replacement, (*replacements, "2012r2_handover")))
    files = (file for plan in plans for file in wave_folder(plan).items())
    names = {data.decode("utf-8-sig"): name for name, data in files if name.endswith(".ps1")}

    faults = [
        (name, fault)
        for text, name in names.items()
        for fault in (
            *simulation.ask("faults", script=text, common=""),
            *simulation.ask("calls", script=text),
            *simulation.ask("parts", script=text)["later"],
        )
    ]

    assert len(names) > 30
    assert faults == []


@pytest.mark.parametrize(
    ("command", "fault"),
    [
        ("Add-ClusterGroupToSet -Name Web -Group A, B", "takes one value for -Group"),
        ("Add-ClusterGroupToSet -Name Web", "requires -Group"),
        ("Set-Disk -Number 1 -IsOffline $false -IsReadOnly $false", "No parameter set"),
        ("Initialize-Disk -Number 1 -PartitionStyle GUID", "does not accept -PartitionStyle"),
    ],
)
def test_call_that_the_real_cmdlet_rejects_is_found_and_fails(delivered, command, fault):
    cluster = delivered(KITS["iscsi"]())
    (cluster.folder / "Try.ps1").write_text(f"$ErrorActionPreference = 'Stop'; {command}", "utf-8")
    features = "$World.Nodes[0].Features += 'RSAT-Clustering-PowerShell'"
    cluster.ask("by hand", act={"do": "fail", "on": "", "what": features})

    (found,) = cluster.ask("calls", script=command)
    answer = cluster.start("Try.ps1", "HV01")

    assert fault in found
    (error,) = answer["errors"]
    assert fault in error or error.startswith("Cannot ")  # PowerShell's own words
    assert answer["changes"] == 0


def test_stub_cmdlet_parameters_exist_in_microsoft_reference(simulation):
    known = {}
    for version in VERSIONS:
        for name, parameters in commands_of(version).items():
            known.setdefault(name, set()).update(parameters.split())

    # Functions with other names are helpers for the stub cmdlets, and no script can call them.
    surplus = {
        each["name"]: found
        for each in simulation.ask("stand-ins")
        if each["name"] in known
        # The stub cmdlets take pipeline input as InputObject.
        and (found := {*each["parameters"]} - known[each["name"]] - {"InputObject"})
    }

    assert surplus == {}


@pytest.mark.parametrize(
    ("kit", "command", "error"),
    [
        ("smb", "New-Cluster -ManagementPointNetworkType Distributed", "parameter"),  # 2016
        ("sas", "Get-StoragePool", "not recognized"),  # 2012 has it, but no script of 2012 uses it
        ("iscsi", "New-Cluster -StaticAddres 10.0.0.1 -Nodes HV01", "parameter"),
    ],
)
def test_simulator_rejects_unavailable_cmdlets_and_parameters(delivered, kit, command, error):
    cluster = delivered(KITS[kit]())
    (cluster.folder / "99-Try.ps1").write_text(command, "utf-8")

    (found,) = cluster.start("Try.ps1", cluster.plan.nodes[0].name)["errors"]

    assert error in found


def test_simulated_script_can_call_other_scripts_and_write_files(delivered):
    cluster = delivered(KITS["smb"]())
    node = cluster.plan.nodes[0].name
    (cluster.folder / "Try.ps1").write_text(
        "$folder = Split-Path -Path $MyInvocation.MyCommand.Path\n"
        "$first = Get-ChildItem -Path $folder -Filter '*Rename-computer.ps1'\n"
        "Set-Content -Path (Join-Path -Path $folder -ChildPath 'record.txt') -Value $first.Name\n"
        "& $first.FullName\n",
        "utf-8",
    )

    answer = cluster.start("Try.ps1", node)

    assert (answer["errors"], answer["restarted"]) == ([], True)
    assert (cluster.folder / "record.txt").read_text().endswith("Rename-computer.ps1\n")
