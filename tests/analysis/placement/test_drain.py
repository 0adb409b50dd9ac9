"""Tests of draining a node: where its VMs migrate and how long that takes."""

from dataclasses import replace

import pytest

from planner.engine.analysis.placement.drain import PatchRound, drain_node
from planner.engine.schema import LiveMigration
from tests.support.builders import a_network, a_nic, a_node, a_plan, a_vm, an_interface


def cluster(*vms, memory_gib=36, speed_gbps=1, version="2016", **live_migration):
    """Return a plan with two nodes that each reserve 4 GiB of memory for the host."""
    nodes = tuple(
        a_node(
            name,
            memory_gib=memory_gib,
            nics=(a_nic("LM", speed_gbps=speed_gbps),),
            interfaces=(an_interface("LM", "LM"),),
        )
        for name in ("HV01", "HV02")
    )
    return a_plan(
        *nodes,
        vms=vms,
        windows_server=version,
        networks=(a_network("LM", "live_migration"),),
        live_migration=LiveMigration(**{"networks": ("LM",), "simultaneous": 2, **live_migration}),
    )


APPS = a_vm("APP", count=6, memory_gib=4)


def test_drain_migrates_vms_in_rounds_timed_by_link_speed():
    """Each round migrates 8 GiB, which takes 8 x 8.59 Gbit / 0.95 Gbit/s = 72 s."""
    plan = cluster(APPS, a_vm("DC", memory_gib=4, priority="high"), a_vm("X", memory_gib=4))

    found = drain_node(plan, plan.nodes[0])

    assert found.possible is True
    assert set(found.hosts.values()) == {"HV02"}
    assert [len(each.machines) for each in found.rounds] == [2, 2]
    assert [round(each.minutes * 60) for each in found.rounds] == [72, 72]
    assert found.workings == "16 GiB \u00d7 8.59 Gbit / (1 Gbit/s \u00d7 95%) / 60 = 2.4 min"


def test_drain_migrates_high_priority_vms_first():
    plan = cluster(
        a_vm("LOW", count=2, memory_gib=4), a_vm("HIGH", count=2, memory_gib=4, priority="high")
    )

    first = drain_node(plan, plan.nodes[0]).rounds[0]

    assert [name.partition("-")[0] for name in first.machines] == ["HIGH", "LOW"]


def test_drain_is_impossible_when_cluster_is_full():
    plan = cluster(a_vm("APP", count=12, memory_gib=4))

    found = drain_node(plan, plan.nodes[0])

    assert found.possible is False
    assert len(found.staying) == 4


@pytest.mark.parametrize(
    "values", [{"local_device": "a dongle"}, {"highly_available": False}], ids=["device", "alone"]
)
def test_node_cannot_be_drained_if_its_vm_has_local_device_or_is_not_highly_available(values):
    plan = cluster(a_vm("TIED", memory_gib=4, owners=("HV01",), **values))

    found = drain_node(plan, plan.nodes[0])

    assert (found.possible, found.staying) == (False, ("TIED",))


@pytest.mark.parametrize(
    ("plan", "missing"),
    [
        (cluster(APPS, speed_gbps=None), ("nodes/HV01/nics/LM", "speed_gbps")),
        (cluster(APPS, simultaneous=None), ("live_migration", "simultaneous")),
    ],
    ids=["speed", "number"],
)
def test_drain_time_is_unknown_without_speed_or_migration_limit(plan, missing):
    found = drain_node(plan, plan.nodes[0])

    assert (found.possible, found.minutes, found.workings) == (True, None, None)
    assert found.undecided == (missing,)


def test_2008_r2_migrates_one_vm_at_a_time():
    plan = cluster(APPS, version="2008r2", simultaneous=None)

    assert [len(each.machines) for each in drain_node(plan, plan.nodes[0]).rounds] == [1, 1, 1]


def test_workgroup_cluster_before_2025_cannot_be_drained():
    plan = cluster(APPS)
    workgroup = replace(plan, directory=replace(plan.directory, mode="workgroup"))

    assert drain_node(workgroup, plan.nodes[0]).possible is False


def test_time_to_patch_all_nodes_includes_drain_and_failback_of_each_node():
    plan = cluster(APPS)

    found = PatchRound(tuple(drain_node(plan, node) for node in plan.nodes))

    assert [each.node for each in found.drains] == ["HV01", "HV02"]
    assert found.possible is True
    assert found.minutes == pytest.approx(4 * found.drains[0].minutes)
