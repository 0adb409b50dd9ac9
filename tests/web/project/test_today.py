"""The pages of a project with a running cluster."""

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.urls import reverse
from django.utils import timezone

from planner.engine import plan_json
from planner.engine.core.editing.rename_detection import apply_renames
from planner.engine.core.paths import with_value
from planner.engine.core.running.baseline import existing_device, start_change
from planner.models import Plan as PlanRow
from planner.services.offers.first_offer import create_first_offer
from planner.services.plans.stored_plan import snapshot
from planner.services.plans.today import plan_change
from tests.support.faults import WITNESS, cluster_with
from tests.support.pages import form_data, markup
from tests.support.projects import (
    a_running_project,
    accept,
    current_status,
    release,
    reloaded,
    save,
    with_node,
)
from tests.support.stages import go_live

MORE_MEMORY = with_node("HD-HV2", memory_gib=384)
MEMORY_CHOICE = "choice:nodes/hd-hv2/memory_gib"


def url(route, row):
    return reverse(route, args=[row.code])


@pytest.fixture
def project(team, alice):
    return a_running_project(team, alice, MORE_MEMORY)


@pytest.fixture
def outdated(project, alice):
    save(project[0], alice, with_node("HD-HV2", memory_gib=192))
    return project[1]


def test_lists_do_not_count_today_as_option(web, project):
    today, option = project
    assert "Change: 2 nodes, iSCSI<" in markup(web.get(reverse("plans")))
    overview = web.get(url("plan", today))
    assert [each.row for each in overview.context["options"]] == [option]
    assert str(option.code) in overview.context["next"].url


def test_accepted_assessment_is_followed_by_new_sale(web, team, alice):
    (today,) = a_running_project(team, alice)
    assert web.get(url("plan", today)).context["next"].title == "Review the assessment"
    create_first_offer(row=today, by=alice)
    accept(release(today, alice), alice, "")
    assert web.get(url("plan", today)).context["next"].title == "Deliver the assessment"

    option = plan_change(row=today, plan=MORE_MEMORY(today.document), by=alice)
    assert current_status(today).stage == "draft"
    accept(release(reloaded(today), alice), alice, "")
    assert reloaded(today).project.accepted == option


@pytest.mark.parametrize(("side", "memory_gib"), [("theirs", 384), ("mine", 192)])
def test_outdated_option_offers_update(web, outdated, side, memory_gib):
    update = url("plan-today-update", outdated)
    assert update in web.get(url("plan-history", outdated)).text
    data = form_data(web.get(update), "update")
    assert "The option was not updated" in web.post(update, data).text

    response = web.post(update, {**data, MEMORY_CHOICE: side}, follow=True)

    plan = snapshot(outdated)
    assert (plan.baseline.nodes[1].memory_gib, plan.nodes[1].memory_gib) == (192, memory_gib)
    assert "is outdated" not in response.text


def test_update_warns_that_vms_would_now_stop(web, team, alice):
    today, option = a_running_project(team, alice, MORE_MEMORY)
    create_first_offer(row=today, by=alice)
    accept(release(today, alice), alice, "")
    save(today, alice, with_node("HD-HV1", memory_gib=32))

    warnings = web.get(url("plan-today-update", option)).context["warnings"]

    assert ["must stop" in warning for warning in warnings] == [True]


def test_accepted_repair_has_nothing_to_order(web, team, alice):
    today, option = a_running_project(team, alice, lambda plan: plan, today=cluster_with(WITNESS))
    create_first_offer(row=today, by=alice)
    accept(release(today, alice), alice, "")

    overview = web.get(url("plan", option)).context

    assert overview["next"].title == "Carry out the change"
    assert overview["marks"]["Order"].summary == "Nothing to order"
    assert overview["next"].title in web.get("/plans/").text
    assert "order list" not in web.get(url("plan-proposal", option)).text


def test_update_applies_only_what_was_shown(web, project, outdated, alice):
    update = url("plan-today-update", outdated)
    data = form_data(web.get(update), "update")
    save(project[0], alice, with_node("HD-HV2", memory_gib=64))

    assert "saved again" in web.post(update, {**data, MEMORY_CHOICE: "mine"}, follow=True).text
    assert reloaded(outdated).version == 1


def test_option_is_compared_with_today_and_becomes_it(web, project):
    today, option = project
    (difference,) = web.get(url("plan-today", option)).context["differences"]
    assert (difference.before[:3], difference.after[:3]) == ("128", "384")

    signed = {"version": 1, "day": timezone.localdate(), "confirmed": "yes"}
    response = web.post(url("plan-handover", option), signed, follow=True)

    assert response.context["row"] == today
    assert snapshot(today).nodes[1].memory_gib == 384
    assert current_status(today).stage == "operation"
    assert "has been carried out" in web.get(url("plan", option)).text


@pytest.mark.parametrize("route", ["plan-today", "plan-wizard-result"])
def test_option_offers_to_become_today_until_it_has(web, project, route):
    _, option = project
    link = f'<a href="{url("plan-handover", option)}">mark the change as in operation</a>'

    assert link in web.get(url(route, option)).text
    go_live(web, option)
    assert link not in web.get(url(route, option)).text


def post_node(web, row, **values):
    data = form_data(web.get(url("plan-servers", row)))
    data |= {f"nodes-1-{key}": value for key, value in values.items()}
    assert web.post(url("plan-servers", row), data).status_code == 302


def test_grid_marks_replacement_only_in_option(web, project):
    today, option = project
    assert "nodes-1-replacement" not in web.get(url("plan-servers", today)).text
    post_node(web, option, replacement="yes")

    plan = snapshot(option)
    assert existing_device(plan, plan.nodes[1]) is None
    differences = web.get(url("plan-today", option)).context["differences"]
    assert "Removed" in [difference.after for difference in differences]


def test_grid_rename_is_planned_in_option_and_corrected_in_today(web, team, alice):
    today, first, second = a_running_project(team, alice, start_change, MORE_MEMORY)
    post_node(web, first, name="BIG", memory_gib="512")
    post_node(web, today, name="SRV2")

    nodes = [snapshot(row).nodes[1] for row in (first, second)]
    assert [(node.name, node.former_name) for node in nodes] == [("BIG", "SRV2"), ("SRV2", None)]


def test_imported_file_with_baseline_creates_both_plans(web, project, team):
    file = SimpleUploadedFile("plan.json", plan_json.dumps(project[1].document).encode())
    web.post(reverse("plan-from-file"), {"team": team.pk, "file": file})

    today, option = PlanRow.objects.exclude(project=project[0].project).in_project_order()
    assert (today.is_today, option.letter, option.project) == (True, "A", today.project)
    assert [today.document, option.document] == [row.document for row in project]


@pytest.mark.everyday
def test_planned_fix_for_a_node_name_keeps_the_server(web, team, alice):
    (today,) = a_running_project(team, alice)
    names = {"HD-HV1": "HD_HV1"}
    today = save(today, alice, lambda plan: apply_renames(plan, ("nodes",), "nodes", names))
    address = f"{url('plan-findings', today)}?fix=name-for-dns:identity.name-unfit-for-dns"

    web.post(address, {"version": today.version, "as_change": ""})

    node = today.other_plans.get().document.nodes[0]
    assert (node.name, node.former_name) == ("HD-HV1", "HD_HV1")


def test_fix_for_today_is_planned_as_option(web, team, alice):
    (today,) = a_running_project(team, alice)
    today = save(today, alice, lambda plan: with_value(plan, "host/power_plan", "balanced"))
    address = f"{url('plan-findings', today)}?fix=high-performance:host.balanced-power-plan"
    assert "Plan as a change" in web.get(address).text

    web.post(address, {"version": today.version, "as_change": ""})

    plan = today.other_plans.get().document
    assert (plan.baseline.host.power_plan, plan.host.power_plan) == ("balanced", "high_performance")
    assert snapshot(today) == today.document
