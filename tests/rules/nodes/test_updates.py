from dataclasses import replace

import pytest

from planner.engine.rules.checks.nodes.updates import known_fault, old_media
from planner.engine.schema import NicTeam, Operations, Processor
from tests.support.builders import a_node, a_plan, a_volume, storage


def faults(version, level, *volumes, backup="Veeam Backup & Replication", **values):
    plan = a_plan(a_node(update_level=level, **values), windows_server=version)
    plan = replace(plan, operations=Operations(backup_product=backup))
    return [each.message for each in known_fault(storage(plan, volumes=volumes, type="iscsi"))]


@pytest.mark.parametrize(
    ("version", "level", "fixing_kb"),
    [
        ("2016", "2018-10", "KB4462928"),
        ("2019", "KB5058392", "KB5060531"),
        ("2022", "2025-10 cumulative update", "KB5070884"),
        ("2025", "26100.7171", "KB5072033"),
    ],
)
def test_faulty_update_finding_names_update_level_and_fixing_kb(version, level, fixing_kb):
    (message,) = faults(version, level, a_volume(file_system="refs"))

    assert level in message
    assert fixing_kb in message


@pytest.mark.parametrize(
    ("version", "level", "volume", "backup"),
    [
        ("2016", "2018-10", a_volume(purpose="disk"), "Veeam"),
        ("2019", "2025-07", a_volume(), "Veeam"),
        ("2022", "2025-10", a_volume(), "Agents inside the VMs"),
        ("2022", "2025-10", a_volume(), None),
        ("2025", "2025-11", a_volume(file_system="ntfs"), "Veeam"),
        ("2025", None, a_volume(file_system="refs"), "Veeam"),
    ],
    ids=["no CSV", "no pool", "backup in the guests", "backup open", "NTFS", "level open"],
)
def test_faulty_windows_update_is_reported_only_if_plan_uses_affected_feature(
    version, level, volume, backup
):
    assert faults(version, level, volume, backup=backup) == []


@pytest.mark.parametrize(
    ("version", "model", "cores", "level", "build"),
    [
        ("2019", "EPYC 9754", 128, "17763.737 (media of September 2019)", "17763.3532"),
        ("2022", "AMD EPYC 9965", 192, "RTM", "20348.859"),
        ("2019", "EPYC 7763", 64, "2018-11", "17763.737"),
        ("2022", "EPYC 9554", 64, "RTM", None),
        ("2022", "Xeon 6980P", 128, "RTM", None),
        ("2025", "EPYC 9754", 128, "RTM", None),
        ("2019", "EPYC 9754", 128, "2026-05", None),
        ("2019", "EPYC 9754", 128, None, None),
    ],
)
def test_new_epyc_processors_require_newer_installation_media(version, model, cores, level, build):
    node = a_node(update_level=level, processor=Processor(model=model, cores_per_socket=cores))
    found = [each.message for each in old_media(a_plan(node, windows_server=version))]

    assert [build in message for message in found] == ([True] if build else [])


@pytest.mark.parametrize(
    ("version", "level", "kind", "is_affected"),
    [
        ("2025", "2026-03 cumulative update", "set", True),
        ("2025", "26100.32690", "set", True),
        ("2025", "KB5091157", "set", True),
        ("2025", "KB5087539", "set", False),
        ("2025", "2026-05", "set", False),
        ("2025", "2026-03", "lbfo", False),
        ("2022", "2026-03", "set", False),
    ],
)
def test_set_switch_fault_affects_windows_server_2025_before_may_2026(
    version, level, kind, is_affected
):
    teams = (NicTeam(name="Team", kind=kind),)
    plan = a_plan(a_node(update_level=level), windows_server=version, teams=teams)

    found = ["SET virtual switch" in each.message for each in known_fault(plan)]
    assert found == ([True] if is_affected else [])


@pytest.mark.parametrize(("count", "expected"), [(2, [True]), (3, [])])
def test_quorum_loss_on_shutdown_affects_only_two_node_clusters(count, expected):
    nodes = (a_node(f"HV0{number}", update_level="2026-04") for number in range(count))

    found = known_fault(a_plan(*nodes, windows_server="2025"))
    assert ["two-node cluster" in each.message for each in found] == expected


@pytest.mark.parametrize(("model", "expected"), [("EPYC 7313", [True]), ("Xeon 6526Y", [])])
def test_memory_dump_fault_affects_epyc_processors_of_any_size(model, expected):
    found = faults("2025", "2024-09", processor=Processor(model=model, cores_per_socket=16))

    assert ["memory dump" in message for message in found] == expected
