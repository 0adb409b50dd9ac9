"""Tests for the Capacity page: its answer, meters and calculation tables."""

import math
import re
from dataclasses import replace

import pytest
from django.urls import reverse

from planner.engine.analysis.capacity.volume_space import volume_spaces
from planner.engine.core.paths import change_part
from planner.engine.designer.answering import derive
from planner.engine.designer.questions.answers import default_answers
from planner.engine.designer.quick_start import quick_start
from planner.engine.designer.stages.vms import vm_row
from planner.engine.documents.chapters.reasoning.capacity import side_by_side
from planner.engine.documents.chapters.reasoning.memory import memory
from planner.engine.rules import check
from planner.engine.rules.team_policy import TeamPolicy
from planner.services.plans.saving import create_plan
from planner.services.teams.team_policy import policy_digest, save_policy
from planner.web.checks.capacity_answer import capacity_answer
from tests.support.builders import a_plan, example
from tests.support.pages import tab_url, texts

pytestmark = pytest.mark.django_db

LARGE = {"vcpus": 2, "memory_gib": 16, "disk_gib": 100}


@pytest.fixture
def page_of(sign_in, alice, team):
    def page_of(plan, **asked):
        if isinstance(plan, str):
            plan = example(plan)
        row = create_plan(team=team, plan=plan, by=alice)
        return sign_in(alice).get(reverse("plan-capacity", args=[row.code]), asked)

    return page_of


def test_capacity_page_starts_with_answer_in_rounded_figures(page_of):
    page = page_of("fc-8node-2025")

    answer, start = page.context["answer"], page.text.partition("<details")[0]
    meter = answer.meters[0]
    assert (answer.scenario, answer.title) == ("With 4 nodes down", "All 150 VMs fit")
    assert meter.available - meter.grown == pytest.approx(323.2)
    assert "the remaining nodes have enough capacity, including growth." in start
    assert not re.search(r"\d\.\d+\sGiB", start)
    assert "ln(" not in page.text
    assert "Site Room A down, with growth" in page.text
    assert "1 node down (N\u22121)" in page.text
    assert page.context["processors"].note == (
        "Cores available with 4 nodes down: 256. Including the 20% growth reserve, the "
        "vCPU-to-core ratio is 3.06:1. The plan allows a vCPU-to-core ratio of up to 4:1."
    )


def test_s2d_pool_row_includes_mirror_copies_and_repair_reserve(page_of):
    page = page_of("s2d-4node-2022")

    volumes, pool = page.context["space"]
    assert '<td data-label="Capacity drives" class="num">' in page.text
    assert volumes.caption == "Volume space"
    assert [cell.text.replace("\u202f", " ") for cell in pool.rows[0]] == [
        "114,432 GiB",
        "111.8 / 122.9",
        "24,576 GiB",
        "73,728 GiB",
        "14,304 GiB",
        "0 GiB",
        "26,400 GiB",
    ]


def test_capacity_page_reports_incomplete_result_and_links_to_missing_values(page_of):
    page = page_of("half-done-2019")

    assert page.context["answer"].outcome == "unknown"
    asked = [(each.label, each.first.label) for each in page.context["open_fields"]]
    assert ("Memory", "HV03") in asked
    assert "not set yet: <a href=" in page.text


@pytest.mark.parametrize(
    ("memory_gib", "outcome", "title"),
    [
        (128, "fail", "There is not enough memory for the VMs"),
        (512, "warn", "Memory is sufficient today, but not after growth"),
    ],
)
def test_headline_tells_shortage_today_from_shortage_after_growth(memory_gib, outcome, title):
    plan = derive(default_answers(nodes=2, vms=(vm_row(count=28, **LARGE),), growth_percent=10))
    nodes = tuple(replace(node, memory_gib=memory_gib) for node in plan.nodes)

    answer = capacity_answer(check(replace(plan, nodes=nodes)))

    assert (answer.outcome, answer.title) == (outcome, title)
    assert int(answer.meters[0].shares[1].removesuffix("%")) > 100


def test_volumes_that_exceed_their_array_are_not_reported_as_fitting():
    plan = derive(default_answers())
    arrays = tuple(replace(array, usable_gib=100) for array in plan.storage.arrays)

    answer = capacity_answer(check(replace(plan, storage=replace(plan.storage, arrays=arrays))))

    assert capacity_answer(check(plan)).outcome == "pass"
    assert answer.title == "The volumes are larger than the storage"


def test_former_what_if_url_leads_on_to_the_wizard(page_of):
    page = page_of("fc-8node-2025", nodes=7, more_vms=2)

    assert reverse("plan-wizard", args=[page.context["row"].code, "nodes"]) in page.text


def test_plan_without_nodes_offers_to_add_them(page_of):
    page = page_of(a_plan())

    assert texts(page, "//h1") == ["Capacity is calculated once the plan has nodes"]
    assert "Add nodes" in texts(page, "//main//a")


def test_storage_is_short_once_it_reaches_the_space_that_is_kept_free():
    plan = derive(default_answers())
    full = replace(plan, capacity=replace(plan.capacity, volume_free_percent=99))

    storage = capacity_answer(check(full)).meters[-1]

    assert storage.available in {space.volume.size_gib for space in volume_spaces(full)}
    assert storage.today < storage.available
    assert storage.is_short_today
    assert storage.limit == "1.0%"


def test_memory_calculation_uses_one_breakdown_and_the_failed_node_of_the_diagram():
    plan = derive(default_answers(nodes=3, vms=(vm_row(count=21, **LARGE),), growth_percent=33))

    tables = memory(plan)

    reserve = tables.nodes.rows[0][2].text.removesuffix("\u202fGiB")
    assert f"minus {reserve} for the host" in tables.sum.rows[0][0].text
    assert "Minus failed node HV03" in [row[0].text for row in tables.sum.rows]
    rows = (*tables.sum.rows, *side_by_side(plan).rows)
    assert not [e.text for row in rows for e in row if re.search(r"\.\d\d\sGiB", e.text)]


def test_forecast_cells_have_labels_so_that_a_phone_can_stack_them(page_of):
    plan = example("fc-8node-2025")

    page = page_of(replace(plan, capacity=replace(plan.capacity, growth_percent_per_year=10)))

    assert texts(page, "//*[@id='growth']//td[@data-label='Time until full']")


def test_memory_chart_and_diagram_respect_the_teams_vcpu_limit(web, team, alice):
    today = {"scenario": "existing_cluster", "nodes": 2, "server": "2 x 8 cores, 256 GB"}
    row = create_plan(team=team, plan=quick_start(today | {"vms": "18 x 4/6/100"}), by=alice)
    diagram_url = reverse("plan-diagram-svg", args=[row.code, "capacity"])
    assert web.get(tab_url(row.code, "nodes")).context["meter"].growth
    diagram = web.get(diagram_url).text

    save_policy(team=team, policy=TeamPolicy(vcpus_per_core_limit=4), seen=policy_digest(team))

    assert not web.get(tab_url(row.code, "nodes")).context["meter"].growth
    assert web.get(diagram_url).text != diagram


def test_fullest_volume_is_found_by_its_share_and_not_by_its_data():
    plan = quick_start({"nodes": 2, "vms": "5 x 2/8/100"})
    least_used = min(volume_spaces(plan), key=lambda space: space.taken_gib or math.inf).volume
    plan = change_part(plan, f"storage/volumes/{least_used.name}", size_gib=250)

    storage = capacity_answer(check(plan)).meters[-1]

    assert storage.today < max(space.taken_gib for space in volume_spaces(plan))
    assert least_used.name in storage.note
