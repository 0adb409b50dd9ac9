"""Tests that follow the printed build plan on a simulated cluster, without the scripts."""

import pytest

from planner.engine.designer.quick_start import quick_start
from planner.engine.documents.build_steps.command_line import wrapped
from planner.engine.documents.chapters.operations.operation import duties
from planner.engine.documents.content.steps import Commands
from tests.build.kits import KITS
from tests.build.planned import planned
from tests.build.printed_build import ANSWERS, Engineer, left_the_plan
from tests.build.simulated_cluster import ONLY_TARGET
from tests.documents.build_steps.plans import listed
from tests.documents.corpus import NAMES, plan_named


@pytest.mark.parametrize(
    "kit", ["default", "iscsi", "fibre_channel", "storage_spaces_direct", "network_atc"]
)
def test_printed_commands_build_the_planned_cluster(delivered, kit):
    plan = quick_start({}) if kit == "default" else KITS[kit]()
    cluster = delivered(plan)

    Engineer(cluster).build()

    assert cluster.built() == planned(plan)
    assert left_the_plan(cluster) == []
    delegations = [each for each in cluster.ask("log") if " delegates to: " in each]
    is_kerberos = plan.live_migration.authentication == "kerberos"
    assert [each.count("cifs/") for each in delegations] == [2 * (len(plan.nodes) - 1)] * len(
        plan.nodes
    ) * is_kerberos


@pytest.mark.parametrize("kit", ["iscsi", "vendor_team_2008r2"])
@pytest.mark.parametrize("is_in_use", [True, False])
def test_printed_commands_touch_only_disks_that_are_empty(delivered, kit, is_in_use):
    cluster = delivered(KITS[kit]())
    cluster.build(until="Format-disks.ps1")
    if is_in_use:
        cluster.alter(
            "foreach ($lun in $World.Luns) "
            "{ $lun.Style = 'GPT'; $lun.Partitions = @(New-SimulatedPartition 'Basic') }"
        )

    ((_, answer),) = Engineer(cluster).follow(cluster.step("format-disks"))

    if is_in_use:
        assert answer["changes"] == 0
        assert answer["errors"] == ["Disk in use."]
    else:
        assert cluster.built()["disks"] == planned(cluster.plan)["disks"]


def test_printed_commands_do_not_erase_the_boot_disk(delivered, monkeypatch):
    cluster = delivered(KITS["storage_spaces_direct"]())
    monkeypatch.setitem(ANSWERS, "<disk numbers>", "0")

    _, answer = next(Engineer(cluster).follow(cluster.step("clear-drives")))

    assert answer["changes"] == 0
    assert answer["errors"] == ["Disk in use."]


@pytest.mark.parametrize("uses_script", [False, True])
def test_every_target_of_a_portal_gets_its_sessions(delivered, uses_script):
    cluster = delivered(KITS["quick_start"]())
    cluster.build(until="Connect-iSCSI.ps1")
    second_target = "iqn.2001-05.com.example:volume2"
    cluster.ask("set", name="OtherTarget", value=second_target)

    if uses_script:
        cluster.start("Connect-iSCSI.ps1", "HV01")  # connects to the first target only
        cluster.ask("set", name="Answers", value={"iSCSI target": "all"})
        answer = cluster.start("Connect-iSCSI.ps1", "HV01")
    else:
        _, answer = next(Engineer(cluster).follow(cluster.step("connect-iscsi")))

    to_first = planned(cluster.plan)["nodes"]["HV01"]["sessions"]
    to_second = [session.replace(ONLY_TARGET, second_target) for session in to_first]
    assert answer["errors"] == []
    assert cluster.built()["nodes"]["HV01"]["sessions"] == sorted(to_first + to_second)


@pytest.mark.very_slow
def test_printed_commands_of_every_plan_are_valid_powershell(simulation):
    plans = map(plan_named, NAMES)
    parts = {e for plan in plans for step in (*listed(plan), *duties(plan)) for e in step.body}
    boxes = (each for each in wrapped(parts) if isinstance(each, Commands))
    codes = {"".join("1" if is_blank else text for text, is_blank in e.runs) for e in boxes}

    assert [code for code in sorted(codes) if simulation.ask("syntax", script=code)] == []
