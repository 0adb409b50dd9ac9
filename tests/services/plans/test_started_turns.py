"""The turns of kept hosts keep their order once the work has reached them."""

from dataclasses import replace

import pytest

from planner.engine.change_plan import change_plan
from planner.engine.change_plan.edits.editing import ForbiddenMoveError, move_task
from planner.engine.schema import Node, Vm, VmSource
from planner.services.plans.saving import create_plan
from planner.services.plans.started_waves import started_turns
from tests.services.started_work import tick
from tests.support.kept_hosts import three_esxi_hosts
from tests.support.projects import save
from tests.support.stored import now

pytestmark = pytest.mark.everyday


@pytest.fixture
def row(team, alice):
    return create_plan(team=team, plan=three_esxi_hosts(vms="6 x 2/8/50"), by=alice)


def keys(row):
    return [task.key for task in change_plan(now(row)).tasks]


def adding(vm):
    return lambda plan: replace(plan, vms=(*plan.vms, vm))


def test_edit_chooses_no_other_host_once_one_is_erased(row, alice):
    tick(row, "approve-erasure:HV02")
    before = keys(row)

    save(row, alice, adding(Vm(name="vCenter", memory_gib=21, source=VmSource(host="ESX1"))))

    assert keys(row) == before


def test_vm_that_is_added_at_the_end_leaves_the_waves_alone(row, alice):
    tick(row, "approve-erasure:HV03")
    before = {wave.name: wave.vms for wave in change_plan(now(row)).vm_moves}

    save(row, alice, adding(Vm(name="Late", memory_gib=4)))

    after = {wave.name: wave.vms for wave in change_plan(now(row)).vm_moves}
    assert after == before | {"wave-3": ("Late",)}


def test_wave_cannot_overtake_a_started_turn(row):
    tick(row, "approve-erasure:HV02")
    plan = now(row)
    with pytest.raises(ForbiddenMoveError, match="has started"):
        move_task(
            plan, change_plan(plan).waves[0], is_earlier=True, started=started_turns(row, plan)
        )


def test_started_turn_keeps_its_host_when_the_hosts_are_sorted(row, alice):
    tick(row, "approve-erasure:HV01")
    choices = now(row).migration

    save(
        row,
        alice,
        lambda plan: replace(plan, migration=replace(choices, hosts=choices.hosts[::-1])),
    )

    assert change_plan(now(row)).find("empty_host.host-1").work.host.name == "ESX1"
    assert "add_node.host-1" not in keys(row)


def with_new_server(plan):
    return replace(plan, nodes=(*plan.nodes, Node(name="HV04", memory_gib=384)))


def test_server_can_be_added_until_the_build_is_finished(row, alice):
    tick(row, "approve-erasure:HV01", "check-vlans")

    save(row, alice, with_new_server)

    assert change_plan(now(row)).find("build_cluster").sides.cluster.names == ("HV01", "HV04")


def test_server_that_is_added_after_the_build_is_refused_until_it_is_removed(row, alice):
    tick(row, "approve-erasure:HV02")
    before = keys(row)

    save(row, alice, with_new_server)
    (obstacle,) = change_plan(now(row)).obstacles
    assert "already been built" in obstacle

    save(row, alice, lambda plan: replace(plan, nodes=plan.nodes[:-1]))
    assert keys(row) == before
