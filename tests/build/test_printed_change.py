"""Tests that follow printed change plans on a simulated cluster, in the right and wrong order."""

from functools import cache

import pytest

import clusterwright
from planner.engine.core.paths import map_parts, with_value
from planner.engine.core.running.baseline import start_change, with_baseline
from tests.build.engineer_on_site import CommandError, EngineerOnSite, OutageError, as_new
from tests.build.planned import planned
from tests.build.printed_build import FEW_VMS, left_the_plan
from tests.build.server_room import Site
from tests.documents.change_steps.changes import change, sound
from tests.support.running import running_cluster


@cache
def lbfo_to_set():
    """Windows Server 2019 is the last version that supports a virtual switch on an LBFO team."""
    plan = start_change(sound(windows_server="2019", teaming="LACP", vms=FEW_VMS))
    plan = with_value(plan, "virtual_switches/*/load_balancing", "hyper_v_port")
    return with_value(with_value(plan, "teams/*/kind", "set"), "teams/*/mode", "switch_independent")


@cache
def second_path():
    """With one array port in each fabric, a node has exactly one path today."""
    plan = sound(storage="Fibre Channel, 12 TB", vms=FEW_VMS)
    plan = map_parts(plan, "storage/arrays/*/ports", lambda _, ports: (ports[0], ports[-1]))
    today = map_parts(plan, "nodes/*/hbas", lambda _, hbas: hbas[:1])
    return with_baseline(plan, with_value(today, "storage/mpio/enabled", False))


def two_small_nodes():
    """Neither node can run all VMs, so some of them must stop."""
    today = running_cluster(servers=["Fabrikam R2, Intel, 2 x 16 cores, 128 GB"] * 2)
    return with_baseline(clusterwright.recommend(today).plan, today)


@pytest.fixture
def on_site(delivered):
    own = {"lbfo_to_set": lbfo_to_set, "second_path": second_path}
    return lambda name: EngineerOnSite(delivered, own[name]() if name in own else change(name))


def assert_is_built(engineer, plan):
    assert engineer.cluster.built() == planned(as_new(plan))
    assert engineer.site.plugged_cables() == Site(plan).plugged_cables()
    assert engineer.degradations() == []


@pytest.mark.parametrize(
    "name", ["drawn", "lbfo_to_set", "second_path", "pool_node", "new_servers", "new_array"]
)
def test_printed_commands_lead_to_the_planned_cluster(on_site, name):
    engineer = on_site(name)
    assert engineer.cluster.built() != planned(as_new(engineer.plan))

    engineer.carry_out()

    assert_is_built(engineer, engineer.plan)
    engineer.cluster.switch_to(as_new(engineer.plan))
    assert left_the_plan(engineer.cluster) == []


def test_vms_that_stop_for_lack_of_memory_run_again_after_the_task(delivered):
    engineer = EngineerOnSite(delivered, two_small_nodes())
    assert engineer.task("visit_node").downtime == "some"

    engineer.carry_out()

    assert_is_built(engineer, engineer.plan)


@pytest.mark.parametrize(
    ("name", "kind"),
    [
        ("drawn", "visit_node"),
        ("lbfo_to_set", "visit_node"),
        ("pool_node", "add_node"),
        ("second_subnet", "cable_array"),
    ],
)
def test_rollback_of_one_task_restores_the_cluster(on_site, name, kind):
    engineer = on_site(name)
    task = engineer.task(kind)
    engineer.carry_out(until=task)
    before = engineer.cluster.built(), engineer.site.plugged_cables()
    engineer.do(task)
    assert engineer.cluster.built() != before[0]

    engineer.roll_back(task)

    assert (engineer.cluster.built(), engineer.site.plugged_cables()) == before
    assert engineer.degradations() == []


def test_vms_lose_their_host_if_the_large_node_goes_before_the_small_one_has_memory(on_site):
    engineer = on_site("drawn")
    engineer.carry_out(until=engineer.task("visit_node", "HD-HV2"))
    too_early = engineer.task("visit_node", "HD-HV1")

    with pytest.raises(CommandError, match="HD-HV2 does not have enough memory"):
        engineer.do(too_early, "drain-node")
    with pytest.raises(OutageError, match="lost its host HD-HV1"):
        engineer.do(too_early, "fit-parts")


def test_vms_lose_their_network_if_the_port_channel_goes_before_the_drain(on_site):
    engineer = on_site("lbfo_to_set")
    visit = engineer.task("visit_node", "HD-HV1")

    with pytest.raises(CommandError, match="This node runs VMs"):
        engineer.do(visit, "remove-network-settings")
    with pytest.raises(OutageError, match="lost its network on HD-HV1"):
        engineer.do(visit, "recable")


def test_vms_lose_their_storage_if_the_old_array_goes_before_their_files_move(on_site):
    engineer = on_site("new_array")
    migration = engineer.task("move_storage")
    engineer.carry_out(until=migration)

    with pytest.raises(CommandError, match="A VM uses"):
        engineer.do(migration, "remove-volumes")
    with pytest.raises(OutageError, match="lost its last storage path on HD-HV1"):
        engineer.do(engineer.task("remove_array"), "disconnect-iscsi")


def test_array_cables_that_move_without_the_temporary_vlan_lose_their_sessions(on_site):
    engineer = on_site("drawn")
    engineer.do(engineer.task("add_switch"), "install-switch")

    engineer.do(engineer.task("cable_array"), "recable")

    assert "HD-HV1 has a failed session to 192.168.14.101." in engineer.degradations()


def test_second_path_must_not_come_before_mpio(on_site):
    engineer = on_site("second_path")

    with pytest.raises(OutageError, match="second path to a LUN, but no MPIO"):
        engineer.do(engineer.task("visit_node"), "drain-node", "fit-parts", "recable", "zone")


def test_array_ports_on_a_new_subnet_get_their_sessions_once_the_nodes_join_it(on_site):
    engineer = on_site("second_subnet")

    engineer.carry_out()

    assert_is_built(engineer, engineer.plan)
