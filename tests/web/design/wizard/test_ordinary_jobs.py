"""What ordinary jobs need from the steps: quick corrections, upgrades, switches and volumes."""

from dataclasses import replace

import pytest

from planner.engine.change_plan import change_plan
from planner.engine.core.running.kept_hosts import kept_hosts
from planner.engine.core.running.ownership import added_memory_gib
from planner.engine.designer.quick_start import quick_start
from planner.services.plans.today import create_project, plan_change
from tests.support.kept_hosts import one_kept_host
from tests.support.running import running_cluster
from tests.support.stored import now
from tests.web.design.pages import open_step, visit

pytestmark = pytest.mark.django_db


@pytest.fixture
def planned(team, alice):
    plan = running_cluster(volumes={"Volume1": "4 TiB, 1 TiB free"})
    today = create_project(team=team, plan=plan, by=alice)
    return plan_change(row=today, plan=plan, by=alice)


def test_retyped_answer_is_saved_at_once_with_undo(first_step):
    workload = first_step.submit()
    count = next(name for name in workload.answers if name.endswith("count"))

    page = workload.submit(**{count: 12}).submit("Back").submit(**{count: 120})

    assert page.step == "nodes"
    assert now(page.row).vms[0].count == 120
    assert page.tree.xpath("//form[contains(@action, '/undo/')]")


@pytest.mark.parametrize("serial", [None, "ABC123"])
def test_fewer_nodes_are_reviewed_only_if_another_entered_value_is_lost(web, store, serial):
    plan = quick_start({"nodes": 4})
    nodes = (*plan.nodes[:3], replace(plan.nodes[3], serial=serial))

    page = open_step(web, store(replace(plan, nodes=nodes)), "nodes").submit(nodes_other=3)

    assert page.is_review == bool(serial)


def test_kept_host_has_its_memory_today_and_afterward(web, store):
    row = store(one_kept_host())

    for typed, expected in (
        ({"host_1_planned_memory": 384}, (256, 128, "384")),
        ({"host_1_memory": 192}, (192, 192, "384")),
        ({"host_1_planned_memory": ""}, (192, 0, "")),
    ):
        open_step(web, row, "nodes").save(**typed)

        ((host, node),) = kept_hosts(now(row))
        shown = open_step(web, row, "nodes").values["host_1_planned_memory"]
        assert (host.memory_gib, added_memory_gib(node), shown) == expected


@pytest.mark.parametrize("today", [256, ""])
def test_memory_afterward_must_add_to_a_known_amount(web, store, today):
    page = open_step(web, store(one_kept_host()), "nodes")

    page = page.submit(host_1_memory=today, host_1_planned_memory=128)

    assert list(page.errors) == ["host_1_planned_memory"]


def test_new_cluster_asks_for_the_model_of_its_switches(web, row):
    open_step(web, row, "networking").save(switches=1, new_switch_model="Dell S5224F-ON")
    open_step(web, row, "networking").save(switches=2)

    assert [switch.model for switch in now(row).switches] == ["Dell S5224F-ON"] * 2


def test_planned_change_adds_a_volume_as_large_as_the_stated_space(web, planned):
    page = open_step(web, planned, "storage")
    assert "6.91 TiB" in page.text

    page.submit("Add a volume").save(volume_2_name="Archive", volume_2_size="6.91")

    plan = now(planned)
    assert plan.volume_by_name["archive"].size_gib == 7076
    assert plan.volume_by_name["volume1"] == plan.baseline.volume_by_name["volume1"]
    assert change_plan(plan).tasks
    assert not change_plan(plan).is_blocked


def test_larger_volume_in_a_planned_change_keeps_its_used_space(web, planned):
    open_step(web, planned, "storage").save(volume_1_size="5")

    volume = now(planned).volume_by_name["volume1"]
    assert (volume.size_gib, volume.used_gib) == (5120, 3072)


def test_planned_volume_cannot_be_smaller_than_its_data(web, planned):
    page = open_step(web, planned, "storage").submit(volume_1_size="2")

    assert list(page.errors) == ["volume_1_size"]


def test_lone_option_has_no_letter(web, planned):
    for path in ("", "documents/", "documents/build-plan/", "access/", "today/", "wizard/nodes/"):
        page = visit(web, planned.get_absolute_url() + path)
        assert "option a " not in page.text.lower(), path


def test_plan_with_a_proposal_but_no_alternative_has_no_letter(web, row):
    web.post(f"{row.get_absolute_url()}proposal/new/")

    page = visit(web, f"{row.get_absolute_url()}documents/")

    assert page.row.letter == "A"
    assert page.texts("//*[@id='build-plan-title']") == ["Build plan"]
