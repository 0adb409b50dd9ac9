"""Once people rely on a design, an answer changes no other hardware unless they choose that."""

import pytest
from django.urls import reverse

from planner.engine.change_plan import change_plan
from planner.engine.core.paths import change_part
from planner.engine.designer.quick_start import quick_start
from planner.engine.rules import Level, check
from planner.services.plans.designing import held_back
from planner.services.plans.today import create_project
from tests.second_week.projects import replacement
from tests.services.started_work import tick
from tests.support.projects import a_running_project, plans_of, reloaded, save
from tests.support.stored import now
from tests.web.design.pages import open_step

ANSWERS = {"scenario": "vmware_migration", "vms": "App: 8 x 2/8/100; SQL: 2 x 4/32/400"}


@pytest.fixture
def build(store):
    def build(**answers):
        row = store(quick_start(ANSWERS | answers))
        tick(row, "prepare-migration")
        return row

    return build


def hardware(plan):
    node = plan.nodes[0]
    return {
        "nodes": len(plan.nodes),
        "memory": {node.memory_gib for node in plan.nodes},
        "cores": {node.processor.cores for node in plan.nodes},
        "drives": {node.drives for node in plan.nodes},
        "nics": [(nic.card, nic.speed_gbps, nic.rdma) for nic in node.nics],
        "arrays": [array.usable_gib for array in plan.storage.arrays],
        "volumes": [(volume.size_gib, volume.resiliency) for volume in plan.storage.volumes],
        "edition": plan.edition,
    }


def more_vms(web, row, count=22):
    step = open_step(web, row, "workload")
    (field,) = (name for name, value in step.answers.items() if "count" in name and value == "8")
    return step.submit(**{field: count})


@pytest.mark.parametrize(("storage", "count"), [("iSCSI", 22), ("S2D", 400), ("FC", 1)])
def test_other_workload_is_saved_as_in_the_table(web, build, alice, storage, count):
    row, twin = build(storage=storage), build(storage=storage)
    before = now(row)

    more_vms(web, row, count).leave()
    save(twin, alice, lambda plan: change_part(plan, "vms/App", count=count), designs=True)

    assert now(row).vms == now(twin).vms != before.vms
    assert hardware(now(row)) == hardware(now(twin)) == hardware(before)
    assert hardware(held_back(reloaded(row), alice)) == hardware(held_back(reloaded(twin), alice))


def test_review_reports_the_shortfall_and_offers_larger_servers(web, build, alice):
    row = build()

    review = more_vms(web, row)
    assert review.response.context["review"]["summary"].findings.new_levels
    review.leave("Apply and resize")

    assert hardware(now(row))["memory"] == {384}
    assert held_back(reloaded(row), alice) is None


def test_new_option_is_sized_for_its_workload(web, build):
    row = build()

    more_vms(web, row).leave("Save as option")

    memory = {key: hardware(now(option))["memory"] for key, option in plans_of(row).items()}
    assert memory == {"A": {192}, "B": {384}}


@pytest.mark.parametrize(
    ("step", "answer", "changed"),
    [
        ("nodes", {"nodes": 4}, {"nodes"}),
        ("nodes", {"nodes": 2}, {"nodes"}),
        ("project", {"windows_server": "2012r2"}, set()),
        ("storage", {"storage": "fibre_channel"}, set()),
        ("certification", {"nic_1_model": "Intel X710"}, {"nics"}),
    ],
)
def test_answer_changes_only_its_own_hardware(web, build, step, answer, changed):
    row = build(vms="App: 24 x 4/8/100; SQL: 2 x 4/32/400")  # too many for two nodes
    before = hardware(now(row))

    open_step(web, row, step).apply(**answer)

    assert {name for name, value in hardware(now(row)).items() if value != before[name]} == changed
    assert all(link.address for node in now(row).nodes for link in node.interfaces)


def test_pool_gets_a_resiliency_that_its_new_number_of_nodes_allows(web, build):
    row = build(storage="S2D", nodes=2)
    before = hardware(now(row))

    open_step(web, row, "nodes").save(nodes=3)

    assert not check(now(row)).at(Level.BLOCKER)
    assert hardware(now(row))["drives"] == before["drives"]


def test_answer_that_is_taken_back_leaves_no_work_on_the_running_cluster(web, team, alice):
    today = quick_start({"scenario": "existing_cluster", "nodes": 2, "vms": "4 x 2/8/100"})
    _, option = a_running_project(team, alice, lambda plan: plan, today=today)
    tick(option, "prepare")

    for storage in ("fibre_channel", "iscsi"):
        open_step(web, option, "storage").save(storage=storage)

    assert not change_plan(now(option)).tasks


@pytest.fixture
def begun_replacement(team, alice):
    option = create_project(team=team, plan=replacement(), by=alice)
    tick(option, "prepare")
    return option


def test_more_vms_leave_a_replacement_its_edition(web, begun_replacement):
    before = hardware(now(begun_replacement))
    step = open_step(web, begun_replacement, "workload")
    field = next(name for name in step.answers if name.endswith("_count"))

    step.save(**{field: 30})

    assert before["edition"] == now(begun_replacement).edition == "standard"


@pytest.mark.parametrize(("button", "memory_gib"), [({}, 128), ({"resize": ""}, 64)])
def test_update_from_today_resizes_only_on_request(
    web, begun_replacement, alice, button, memory_gib
):
    option = begun_replacement
    today = option.project.first_plan
    save(today, alice, lambda plan: change_part(plan, "vms/VM-A", count=2))
    url = reverse("plan-today-update", args=[option.code])
    assert 'name="resize"' in web.get(url).text

    web.post(url, {"version": reloaded(option).version, "seen": reloaded(today).version, **button})

    assert now(option).vms[0].count == 2
    assert hardware(now(option))["memory"] == {memory_gib}
