"""Tests for starting a plan in the wizard, step by step or on one page."""

from dataclasses import replace

import pytest
from django.urls import reverse

from planner.engine.core.editing.assumptions import assumed_places
from planner.engine.core.hardware.components import model_of
from planner.engine.designer.quick_start import quick_start
from planner.engine.schema import Certification, Node, StorageArray
from planner.models import Membership, Plan as PlanRow, Team
from planner.services.teams.library import save_hardware_models
from planner.web.parts.wizard_steps.steps import WITH_QUESTIONS
from tests.support.builders import a_plan
from tests.support.stored import now
from tests.web.design.pages import STEPS, open_step, visit


def test_next_alone_gives_sound_plan_whose_defaults_are_assumptions(first_step):
    page = first_step
    for step in (*STEPS[1:], "build-plan"):
        page = page.submit("Next")
        assert page.step == step

    row = PlanRow.objects.get()
    assert page.texts("//h1") == ["Your build plan is ready"]
    assert page.tree.xpath("//a[@href=$url]", url=reverse("plan-order", args=[row.code]))
    assert (row.version, now(row)) == (1, quick_start({}))
    assert now(row).client.name is None
    assumed = assumed_places(now(row))
    assert {"directory/domain", "storage/type", "vms/Small/memory_gib"} <= assumed.keys()


def test_entered_answer_is_no_longer_an_assumption(web, row):
    open_step(web, row, "addresses").leave(domain="corp.contoso.com")

    assumed = assumed_places(now(row))
    assert "directory/domain" not in assumed
    assert any(place.endswith("/subnet") for place in assumed)


def test_one_page_gives_same_plan_as_quick_start(one_page):
    page = one_page.submit("Remove card 2").submit(
        client="Contoso",
        title="New cluster",
        windows_server="2022",
        growth_other="12,5%",
        failures_other="0",
        servers="known",
        server_1_count="2",
        server_1_product="HPE ProLiant DL380",
        server_1_processor="Xeon Gold 6526Y",
        server_1_sockets="2",
        server_1_cores="16",
        server_1_memory="512 GB",
        array="Dell PowerStore 500T",
        capacity="1.5 TB",
        card_1_speed="25",
        card_1_rdma="roce_v2",
        subnet="10.20.10.0/24",
        gateway="10.20.10.254",
        vlan="10",
        domain="Corp.Contoso.com",
        dns_servers="10.20.4.11, 10.20.4.12",
    )

    assert page.step == "build-plan"
    assert now(page.row) == quick_start(
        {
            "client": "Contoso: New cluster",
            "windows_server": "2022",
            "growth": "12.5%",
            "failures": "0",
            "nodes": 2,
            "server": "HPE ProLiant DL380, Xeon Gold 6526Y, 2 x 16 cores, 512 GB",
            "storage": "iSCSI, Dell PowerStore 500T, 1.5 TB",
            "cards": {"Card 1": "2 x 25 RoCE"},
            "lan": "10.20.10.0/24, gateway 10.20.10.254, VLAN 10",
            "domain": "corp.contoso.com, DNS 10.20.4.11, 10.20.4.12",
        }
    )


def test_one_page_names_defaults_that_followed_other_answers(one_page):
    page = one_page.submit(**{one_page.name_of("Large: quantity"): "30"})

    count = len(now(page.row).nodes)
    assert count > int(one_page.values["nodes"])
    assert f"Number of nodes is now {count} nodes" in page.text


def test_returning_to_first_step_reopens_the_plan_it_created(web, first_step):
    row = first_step.submit(client="Contoso").row
    visit(web, reverse("wizard")).submit(client="In another tab")

    again = visit(web, first_step.url)
    first_step.submit(client="Contoso", environment="lab")  # from the browser's cache

    assert (again.row, again.values["client"]) == (row, "Contoso")
    assert PlanRow.objects.count() == 2
    assert now(row).environment == "lab"


def test_live_update_creates_no_plan(first_step):
    update = first_step.type(windows_server="2012")

    assert "Windows Server 2012" in update.checks[0][1]
    assert update.tree.xpath("//input") == []
    assert not PlanRow.objects.exists()


@pytest.fixture
def other_team(alice):
    other = Team.objects.create(name="Second")
    Membership.objects.create(team=other, user=alice, role="editor")
    return other


def test_plan_is_created_in_selected_team(other_team, first_step):
    assert first_step.submit(team=other_team.pk).row.team == other_team


def test_plan_cannot_be_created_in_foreign_team(web, mallory):
    page = web.post(reverse("wizard"), {"team": Team.objects.of(mallory).get().pk})

    assert "Team: Select" in page.text
    assert not PlanRow.objects.exists()


def test_new_plan_follows_policy_of_selected_team(other_team, one_page):
    other_team.policy = {"node_failures_to_tolerate": 2}
    other_team.save()

    page = one_page.submit(team=other_team.pk)

    plan = now(page.row)
    assert (plan.capacity.node_failures_to_tolerate, len(plan.nodes)) == (2, 4)
    assert page.texts("//h1") == ["Your build plan is ready"]


def test_checks_of_new_plan_use_policy_of_selected_team(other_team, one_page):
    other_team.policy = {"refused": ["certification.not-certified"]}
    other_team.save()
    typed = {"environment": "lab", "nic_1_status": "not_certified"}

    usual, strict = (one_page.type(**typed, **each) for each in ({}, {"team": other_team.pk}))

    assert "acceptable for a lab" in usual.text
    assert "acceptable for a lab" not in strict.text


@pytest.mark.parametrize("is_saved", [False, True])
def test_matching_certification_is_copied_from_hardware_library(web, team, alice, store, is_saved):
    known = Certification(status="certified", windows_server="2025", checked_on="2026-03-01")
    server = Node(name="R660", vendor="Dell", model="PowerEdge R660", certification=known)
    old = replace(known, windows_server="2019")
    array = StorageArray(name="A", vendor="Dell", model="PowerStore 500T", certification=old)
    save_hardware_models(team=team, models=map(model_of, (server, array)), by=alice)
    page = open_step(web, store(quick_start({}))) if is_saved else visit(web, reverse("wizard-all"))

    page = page.submit(
        servers="known", server_1_product="Dell PowerEdge R660", array="Dell PowerStore 500T"
    )

    plan = now(page.row)
    assert {node.certification for node in plan.nodes} == {known}
    assert plan.storage.arrays[0].certification is None


@pytest.mark.parametrize("route", ["wizard", "wizard-all"])
def test_viewer_is_told_why_no_plan_can_be_created(web, alice, route):
    Membership.objects.filter(user=alice).update(role="viewer")

    assert "You have read-only access in all of your teams." in visit(web, reverse(route)).text
    web.post(reverse(route), {"client": "Contoso"})
    assert not PlanRow.objects.exists()


def test_plan_list_leads_to_wizard_only_without_plans(web, store):
    first = web.get(reverse("plans"))
    store(a_plan())

    assert first.url == reverse("wizard")
    assert web.get(reverse("plans")).status_code == 200


def test_new_plan_page_lists_wizard_before_blank_plan(web):
    page = web.get(reverse("plan-new")).text

    assert page.index(reverse("wizard")) < page.index("Blank plan")


def test_only_visited_steps_are_marked_as_done(web, first_step):
    def done(page):
        return page.texts("//nav[@class='steps']//a[@class='done']/b")

    workload = first_step.submit()
    assert done(workload) == ["Project"]

    open_step(web, workload.row, "storage")
    assert done(open_step(web, workload.row, "workload")) == ["Project", "Storage"]
    assert done(open_step(web, workload.row, "build-plan")) == ["Project", "Workload", "Storage"]

    open_step(web, workload.row)

    reopened = open_step(web, workload.row, "workload")
    answered = [
        step.title
        for step in WITH_QUESTIONS
        if step.slug != "workload" and not step.summary(now(workload.row)).is_open
    ]
    assert done(reopened) == answered
    assert {"Project", "Nodes", "Storage", "Networking", "Addresses"} <= set(answered)
    assert "Certification" not in answered
    (home,) = reopened.tree.xpath("//a[@class='plan-name']/@href")
    left = web.post(reopened.path, reopened.values | {"growth": "5", "goto": home})
    assert left.url == workload.row.get_absolute_url()
    assert now(workload.row).capacity.growth_percent_per_year == 5


def test_answer_that_equals_another_teams_default_is_kept(team, other_team, one_page):
    team.policy = {"node_failures_to_tolerate": 2}
    team.save()
    page = one_page.submit("Check", team=other_team.pk).submit("Check", failures="1")

    created = page.submit(failures="2")

    assert now(created.row).capacity.node_failures_to_tolerate == 2


def test_first_workload_is_recorded_in_full_and_later_ones_as_a_difference(web, row):
    for quantity in ("52", "50"):
        page = open_step(web, row, "workload")
        page.save(**{page.name_of("Small: quantity"): quantity})

    later, first, *_ = row.revisions.values_list("summary", flat=True)
    assert (first, later) == ("Wizard: 60 VMs", "Wizard: 2 fewer VMs")
