"""A replacement retires the VMs that its option drops."""

from dataclasses import replace

import pytest

from planner.engine.change_plan import change_plan
from planner.engine.change_plan.effects.states import edited
from planner.engine.change_plan.new_cluster.states import clusters_after
from planner.engine.core.workload.vms import total_load
from planner.services.plans.saving import save_plan
from planner.services.plans.today import create_project
from tests.change_plan.replacements import (
    handover,
    offline_move,
    older_offline_move,
    waves_of,
    with_window,
)
from tests.web.design.tasks.editing import stored
from tests.web.design.waves.progress import tick

FEWER_DESKTOPS = {("vms", "Desk", "count"): 1}
DROPPED = ("Desk-2", "Desk-3", "Desk-4")


@pytest.fixture
def change_after(team, alice):
    def save(plan, edit):
        row = create_project(team=team, plan=plan, by=alice)
        save_plan(row=row, plan=edit(row.document), version=row.version, by=alice)
        return change_plan(stored(row))

    return save


def test_dropped_vms_are_retired_instead_of_moved(change_after):
    change = change_after(offline_move(), lambda plan: edited(plan, FEWER_DESKTOPS))

    old, new = clusters_after(change, change.waves[-1])
    assert change.tasks[-1].work.vms == DROPPED
    assert (total_load(old).vms, total_load(new).vms) == (3, 14)
    assert change.downtime == "all"


def test_dropped_vms_are_retired_before_their_volume_is_handed_over(change_after):
    change = change_after(handover(), lambda plan: edited(plan, FEWER_DESKTOPS))

    assert [wave.retired_vms for wave in change.vm_moves] == [DROPPED, ()]
    assert change.tasks[-1].work.vms == ()


def test_vm_that_may_be_listed_under_another_name_is_not_retired(change_after):
    def edit(plan):
        shop, desk, ledger = plan.vms
        books = replace(ledger, name="Books", vcpus=6)
        return replace(plan, vms=(books, shop, replace(desk, count=1)))

    assert change_after(offline_move(), edit).tasks[-1].work.vms == DROPPED


def test_started_wave_of_version_1_4_0_keeps_its_dropped_vms(team, alice, monkeypatch):
    plan = edited(older_offline_move(), FEWER_DESKTOPS | {("vms", "Shop", "count"): 9})
    with monkeypatch.context() as earlier_version:
        for module in ("saving", "started_waves"):
            name = f"planner.services.plans.{module}.with_retirement_decided"
            earlier_version.setattr(name, lambda plan: plan)
        row = create_project(team=team, plan=plan, by=alice)
    tick(row, "vendor-3")
    assert waves_of(stored(row)) == waves_of(older_offline_move())

    save_plan(row=row, plan=with_window(row.document, 6), version=row.version, by=alice)

    assert waves_of(stored(row))["vendor-3"] == waves_of(older_offline_move())["vendor-3"]
    assert change_plan(stored(row)).tasks[-1].work.vms == ("Shop-10",)
