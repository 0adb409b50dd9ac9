"""Tests copying a plan for another client, and saving and using a template."""

from dataclasses import replace

import pytest
from django.urls import reverse

from planner.engine import plan_json
from planner.engine.core.editing.assumptions import is_assumed
from planner.engine.core.editing.plan_templates import for_other_clients
from planner.engine.core.paths import with_value
from planner.engine.designer.answering import answers_of
from planner.engine.designer.quick_start import quick_start
from planner.engine.schema import OwnStep, OwnWork
from planner.models import LibraryEntry, Plan as PlanRow
from planner.services.plans.copying import duplicate_plan
from planner.services.plans.saving import create_plan
from planner.services.plans.today import create_project
from planner.services.teams import library
from tests.support.marked_plans import MARK, lines_with_mark, marked
from tests.support.marks import text_of
from tests.web.design.pages import example, open_step, visit
from tests.web.plans.copying import copy_of, from_template, use

pytestmark = pytest.mark.django_db

STANDARD = {
    "client": "Birch Legal",
    "nodes": 2,
    "server": "Dell PowerEdge R660, 2 x 16 cores, 256 GB",
    "vms": "BIRCH-Practice: 16 x 2/8/100; BIRCH-DMS: 3 x 4/16/300",
    "node_names": ["BL-HV1", "BL-HV2"],
    "lan": "192.168.70.0/24, VLAN 77",
    "domain": "birch.example",
    "domain_controllers": "inside",
}
FILES = ("plan-json", "plan-documents-print", "plan-diagrams-drawio")
PAGES = ("plan", "plan-history", "plan-wizard-all", "plan-findings", "plan-proposal")


@pytest.fixture
def standard(team, alice):
    return create_plan(team=team, plan=quick_start(STANDARD), by=alice)


both_ways = pytest.mark.parametrize("start", [copy_of, from_template])


@both_ways
def test_next_client_gets_the_hardware_and_nothing_about_the_last_job(web, standard, start):
    page = start(web, standard)

    plan = page.row.document
    assert page.step == "project"
    assert [(node.name, node.model, node.memory_gib) for node in plan.nodes] == [
        ("HV01", "PowerEdge R660", 256),
        ("HV02", "PowerEdge R660", 256),
    ]
    assert plan.vms == ()
    answers = answers_of(plan)
    assert (answers.vlan, answers.domain_controllers) == (0, "outside")
    assert {"subnet", "domain", "domain_controllers"} <= answers.defaults
    assert "workload" in page.row.unvisited_steps
    for text in ("birch", "bl-hv", "192.168.70.", "new-"):
        assert text not in plan_json.dumps(plan).casefold()


@both_ways
def test_title_and_addresses_follow_the_next_clients_answers(web, standard, start):
    row = start(web, standard).row

    open_step(web, row, "project").apply(client="Globex")
    open_step(web, row, "addresses").apply(subnet="10.44.0.0/24")

    plan = PlanRow.objects.get(pk=row.pk).document
    assert plan.title == "Hyper-V cluster for Globex"
    assert plan.networks[0].gateway == "10.44.0.1"
    assert [node.interfaces[0].address for node in plan.nodes] == ["10.44.0.11", "10.44.0.12"]


@both_ways
def test_requested_vms_come_along_without_the_clients_name(web, standard, start):
    plan = start(web, standard, with_vms="on").row.document

    assert [(vm.name, vm.count) for vm in plan.vms] == [("NEW-Practice", 16), ("NEW-DMS", 3)]
    assert {nic.vlan for vm in plan.vms for nic in vm.nics} == {0}


@both_ways
@pytest.mark.parametrize("term", ["Port Authority", "Memory Lane Care"])
def test_client_whose_name_is_a_technical_term_changes_no_design(web, team, alice, start, term):
    rows = [
        create_plan(team=team, plan=quick_start({"client": name}), by=alice)
        for name in (term, "Elm")
    ]

    copy = start(web, rows[0], with_vms="on").row.document

    usual = copy_of(web, rows[1], with_vms="on").row.document
    assert (copy.nodes, copy.storage, copy.vms) == (usual.nodes, usual.storage, usual.vms)


def test_template_in_which_an_earlier_release_garbled_a_path_can_be_used(web, team, alice):
    plan = quick_start({"client": "Port Authority"})
    assumed = tuple(replace(each, field=each.field.replace("port", "NEW")) for each in plan.assumed)
    former = replace(for_other_clients(plan), assumed=assumed)
    entry = library.store_template(team=team, kind="plan", name="Ours", part=former, by=alice)

    row = use(web, entry).row

    assert plan_json.loads(plan_json.dumps(row.document)).nodes[0].interfaces[0].address
    assert copy_of(web, create_plan(team=team, plan=former, by=alice)).step == "project"


def test_copy_keeps_a_title_that_was_typed_for_it(web, standard):
    form = visit(web, reverse("plan-duplicate", args=[standard.code]), whom="other")
    assert not form.tree.xpath("//input[@name='title']/@value")

    plan = copy_of(web, standard, title="Branch office").row.document

    assert (plan.title, plan.client.name) == ("Branch office", "Globex")
    assert not is_assumed(plan, "title")


@both_ways
@pytest.mark.parametrize("name", ["running-2node-2022", "kept-host-2025"])
@pytest.mark.everyday
@pytest.mark.sampled(2)
def test_no_mark_reaches_the_pages_history_or_files_of_a_copy(web, team, alice, name, start):
    source = create_project(team=team, plan=marked(example(name)), by=alice)

    row = start(web, source).row

    assert not row.is_today
    for route in (*PAGES, *FILES):
        response = web.get(reverse(route, args=[row.code]), follow=True)
        assert response.status_code == 200
        assert lines_with_mark(text_of(response)) == [], route
    assert MARK not in str(LibraryEntry.objects.values("content"))


def test_new_plan_gets_the_own_steps_of_its_template(web, team, alice):
    plan = quick_start(STANDARD)
    steps = (OwnStep(name="own-1", title="Install the agent"),)
    row = create_plan(team=team, plan=replace(plan, work=OwnWork(steps=steps)), by=alice)

    assert from_template(web, row, keeps_steps="on").row.document.work.steps == steps


def test_template_of_an_earlier_release_keeps_its_values_and_gains_suggestions(web, team, alice):
    former = replace(for_other_clients(quick_start(STANDARD), "Birch Legal"), title="Small office")
    entry = library.store_template(team=team, kind="plan", name="Ours", part=former, by=alice)

    plan = use(web, entry).row.document

    assert plan.title == "Hyper-V cluster"
    assert [node.name for node in plan.nodes] == ["BL-HV1", "BL-HV2"]
    assert [(vm.name, vm.count) for vm in plan.vms] == [("NEW-Practice", 16), ("NEW-DMS", 3)]
    assert [network.vlan for network in plan.networks] == [each.vlan for each in former.networks]
    assert not is_assumed(plan, "networks", "LAN", "vlan")
    assert answers_of(plan).domain_controllers == "inside"
    assert all(interface.address for node in plan.nodes for interface in node.interfaces)


def test_copy_and_template_are_beside_each_other_under_copy(web, standard):
    overview = visit(web, standard.get_absolute_url())

    purposes = overview.follow("Copy")

    links = purposes.texts("//nav[@aria-label='Purpose of the copy']//a")
    assert links[1:] == ["Another client", "A template"]
    page = purposes.follow("A template")
    assert page.tree.xpath("//select[@name='what']")[0].value == "plan"


@pytest.mark.parametrize("what", ["copy", "plan", "node/HV01"])
def test_no_kept_text_names_the_former_client(web, team, alice, what):
    plan = quick_start({"client": "Zebrafish Logistics", "storage": "iscsi"})
    for field in ("nodes/*/model", "nodes/*/nics/*/driver", "storage/arrays/*/model"):
        plan = with_value(plan, field, "Model 7 (Zebrafish spare)")
    row = create_plan(team=team, plan=plan, by=alice)

    if what == "copy":
        kept = duplicate_plan(row=row, by=alice, same_client=False).document
    else:
        web.post(reverse("plan-template", args=[row.code]), {"name": "Usual", "what": what})
        kept = team.library.get().content

    assert "Model 7" in repr(kept)
    assert "Zebrafish" not in repr(kept)
