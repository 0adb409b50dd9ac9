"""Tests that the simulator's stub cmdlets match Microsoft's cmdlet reference."""

import pytest

from planner.core.plan import VERSIONS
from tests.build.kits import KITS
from tests.documents.build_steps.commands import commands_of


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


@pytest.mark.sampled(1)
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
