"""Tests that an assumption which the accepting client confirms is no longer an open question."""

from dataclasses import replace

import pytest
from django.test import Client

from planner.engine.core.paths import map_parts
from planner.engine.designer.quick_start import quick_start
from planner.models import ClientReply
from planner.services.plans.saving import create_plan
from tests.support.jobs import client_link, editing_guest, open_link, open_page
from tests.support.orders import Order
from tests.support.projects import a_project, reloaded, save
from tests.web.design.pages import text_of

pytestmark = [pytest.mark.django_db, pytest.mark.usefixtures("stub_proposal_pdf")]

WORKLOAD, GROWTH = "guess-planned-workload", "guess-growth"
ORDER = {"reply": "accepted", "is_order": "on", "name": "Jane Doe", "role": "CFO"}


@pytest.fixture
def row(team, alice):
    return create_plan(team=team, plan=quick_start({"client": "Fabrikam Dental"}), by=alice)


def accept(row, by, topic, answer="Yes", **choices):
    """Publish the proposal, and accept it with an answer to the assumption about ``topic``."""
    url = client_link(Order(row, by).publish().first, by)
    groups = open_link(url).tree.xpath("//fieldset[.//input[starts-with(@name, 'assumption')]]")
    (group,) = (group for group in groups if topic in text_of(group))
    name = group.xpath(".//input/@name")[0]
    assert Client().post(url, ORDER | choices | {name: answer}).status_code == 302


def asked(web, row, route="plan-questions"):
    return {question.key for question in open_page(web, route, row).response.context["questions"]}


def test_confirmed_size_closes_the_workload_and_growth_without_a_revision(web, alice, row):
    before = asked(web, row)

    accept(row, alice, "is sized for")

    assert before - asked(web, row) == {WORKLOAD, GROWTH}
    assert asked(web, row, "plan-wizard-result") == asked(web, row)
    counted = open_page(web, "plan", row).response.context["frame"].job.questions
    assert sum(counted.values()) == len(before) - 2
    due = open_page(web, "plan-proposal-send", row).response.context["due_questions"]
    assert {WORKLOAD, GROWTH}.isdisjoint(question.key for question in due)
    assert "How much will the VMs grow?" not in open_page(web, "plan-questions-send", row).text
    assert reloaded(row).version == 1
    assert asked(editing_guest(row), row) == before


@pytest.mark.parametrize(
    ("topic", "answer"),
    [("is sized for", "No"), ("is sized for", "I do not know"), ("application vendors", "Yes")],
)
def test_other_answers_close_nothing(web, alice, row, topic, answer):
    before = asked(web, row)

    accept(row, alice, topic, answer)

    assert asked(web, row) == before


def test_earlier_acceptance_closes_nothing(web, alice, row):
    accept(row, alice, "is sized for")

    ClientReply.objects.update(confirmed_values={})

    assert {WORKLOAD, GROWTH} <= asked(web, row)


def test_question_is_open_again_while_its_value_differs(web, alice, row):
    accept(row, alice, "is sized for")
    confirmed = row.document

    fewer = replace(confirmed.vms[0], count=confirmed.vms[0].count - 1)
    save(row, alice, lambda plan: replace(plan, vms=(fewer, *plan.vms[1:])))

    assert {WORKLOAD, GROWTH} & asked(web, row) == {WORKLOAD}
    save(row, alice, lambda plan: replace(plan, vms=confirmed.vms))
    assert WORKLOAD not in asked(web, row)


def test_growth_is_asked_again_once_the_hardware_has_no_room_for_it(web, alice, row):
    accept(row, alice, "is sized for")

    save(row, alice, lambda plan: map_parts(plan, "vms/*/memory_gib", lambda _, gib: gib + 1))

    assert GROWTH in asked(web, row)


def test_value_that_changed_while_the_client_decided_is_not_confirmed(web, alice, row):
    url = client_link(Order(row, alice).publish().first, alice)
    save(row, alice, lambda plan: map_parts(plan, "vms/*/memory_gib", lambda _, gib: gib - 1))

    Client().post(url, ORDER | {f"assumption{index}": "Yes" for index in range(3)})

    assert {WORKLOAD, GROWTH} & asked(web, row) == {WORKLOAD}


def test_confirmation_applies_to_the_option_that_was_accepted(web, team, alice):
    rows = a_project(team, alice)
    first = rows["A"]
    first.project.offers.all().delete()

    accept(first, alice, "is sized for", option="B")

    assert {WORKLOAD, GROWTH}.isdisjoint(asked(web, rows["B"]))
