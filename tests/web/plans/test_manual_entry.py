"""Tests that a plan from the quick start can be reproduced by filling in the forms manually."""

import re
from dataclasses import replace
from functools import partial

import pytest
from django.urls import reverse

from planner.engine import plan_json
from planner.engine.designer.answering import derive
from planner.models import Plan as PlanRow
from planner.services.plans.saving import create_plan
from planner.services.plans.stored_plan import snapshot
from planner.web.parts.grid.sections import PLAN_SECTIONS
from tests.sizing.answer_sets import THREE_NODES
from tests.support.pages import form_data
from tests.web.design.pages import open_step

pytestmark = pytest.mark.django_db

TWO_NODES = replace(THREE_NODES, nodes=2)
# fields that identify a row's or page's object
ORIGIN = re.compile(r"(?:(?P<row>.+-\d+)-)?(?P<key>was|of)")


def typed(shown, empty):
    """Return POST data that enters one plan's form values into the same form of another plan.

    ``shown`` is the form data of the source plan, and ``empty`` is the current form data of the
    target plan.
    """
    sent = dict(shown)
    for name, value in shown.items():
        found = ORIGIN.fullmatch(name)
        if found and name not in empty:
            del sent[name]
            if found["key"] == "of":
                sent[f"{found['row']}-owner"] = value
    return {
        **sent,
        **{name: value for name, value in empty.items() if ORIGIN.fullmatch(name)},
        "version": empty["version"],
    }


def item_url(section, table, number, code):
    return reverse("plan-item", args=[code, section.page, table.slug, number])


def fill(web, address, wanted, row):
    """Copy the form values of one page from the plan ``wanted`` to the plan ``row``, and save.

    ``address`` is a function that returns the page's URL for a plan code.
    """
    shown, empty = (form_data(web.get(address(each.code))) for each in (wanted, row))
    page = web.post(address(row.code), {**typed(shown, empty), "stay": "1"})
    said = page.context["errors"] if page.context else []
    assert page.status_code == 302, (address(row.code), said)


@pytest.mark.parametrize(
    "storage", ["iscsi", pytest.param("storage_spaces_direct", marks=pytest.mark.very_slow)]
)
def test_manually_entered_plan_equals_quick_start_plan(web, alice, team, storage):
    derived = replace(derive(replace(TWO_NODES, storage=storage)), assumed=())
    wanted = create_plan(team=team, plan=derived, by=alice)
    new = {"title": "New", "environment": "lab", "windows_server": "2025", "team": team.pk}
    web.post(reverse("plan-new"), new)
    row = PlanRow.objects.exclude(pk=wanted.pk).get()

    open_step(web, row, "project").apply(
        title=derived.title, client=derived.client.name, environment=derived.environment
    )
    # Enter networks first because other sections refer to them, and VMs last because they refer to
    # volumes and virtual switches.
    for section in sorted(PLAN_SECTIONS, key=lambda e: (e.slug == "vms", e.slug != "networks")):
        for tab in sorted(section.tabs, key=lambda each: each.slug in ("nics", "interfaces")):
            fill(web, partial(section.url, tab=tab), wanted, row)
        for table in section.lists:
            for number in range(1, len(table.items(derived)) + 1):
                fill(web, partial(item_url, section, table, number), wanted, row)

    entered = snapshot(row)
    assert plan_json.dumps(replace(entered, assumed=())) == plan_json.dumps(derived)
    # The designer completes each new VM, so its details are there before they are typed.
    assert {each.field.partition("/")[0] for each in entered.assumed} == {"vms"}
