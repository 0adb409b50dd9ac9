"""Tests for the order list and its spreadsheet."""

import io
from dataclasses import replace

import openpyxl
import pytest
from django.urls import reverse

from planner.engine.core.paths import replace_at
from planner.engine.designer.quick_start import quick_start
from planner.engine.offers.bill_of_materials import bill_of_materials
from planner.engine.offers.schema import Price
from planner.engine.recommendation import recommend
from planner.models import Guest
from planner.services.offers.storing import current_offer, read_offer, save_offer
from planner.services.plans.saving import create_plan, save_plan
from tests.support.builders import a_plan, example
from tests.support.jobs import open_page
from tests.support.projects import a_project, accept, plans_of, release
from tests.support.running import running_cluster
from tests.support.stored import now

pytestmark = pytest.mark.django_db


def test_order_list_and_its_spreadsheet_hold_the_bill_of_materials(team, alice, sign_in):
    plan = example("half-done-2019")
    row, web = create_plan(team=team, plan=plan, by=alice), sign_in(alice)
    lines = bill_of_materials(plan)

    page = web.get(reverse("plan-order", args=[row.code])).text
    file = web.get(reverse("plan-order-workbook", args=[row.code]))

    headers, *rows = openpyxl.load_workbook(io.BytesIO(file.content))["Order list"].values
    assert headers[:4] == ("Group", "Item", "Quantity", "Specification")
    assert [each[1:3] for each in rows[: len(lines)]] == [(e.item, e.quantity) for e in lines]
    assert "order-list-revision-1.xlsx" in file["Content-Disposition"]
    assert page.count('<th scope="row">') == len(lines)
    assert page.count('<td class="num">Not set</td>') == sum(e.quantity is None for e in lines) > 0
    assert "Resolving them may change this list" in page


def test_order_list_of_plan_without_nodes_offers_no_download(team, alice, sign_in):
    row = create_plan(team=team, plan=a_plan(), by=alice)

    page = sign_in(alice).get(reverse("plan-order", args=[row.code])).text

    assert "The plan has no nodes yet." in page
    assert "order.xlsx" not in page


def sold(team, by, *added, owned_switches=None):
    """Return option B of a project, which the client accepted with the ``added`` price lines."""
    first = a_project(team, by)["A"]
    stored = current_offer(first)
    offer = read_offer(stored)
    lines = (
        replace(each, owned=owned_switches) if each.piece and each.piece.kind == "switch" else each
        for each in offer.prices
    )
    offer = replace(offer, prices=(*lines, *added))
    save_offer(stored=stored, offer=offer, version=stored.version, by=by)
    accept(release(first, by), by, "B")
    return plans_of(first)["B"]


def order_list(web, row):
    return web.get(reverse("plan-order", args=[row.code]))


def test_order_list_orders_what_the_client_accepted(web, sign_in, team, alice, mallory):
    row = sold(
        team,
        alice,
        Price(group="hardware", name="Rack UPS", quantity={"B": 2}),
        Price(group="hardware", name="Spare array drive", quantity={"A": 1}),
        Price(group="hardware", name="Tape library", quantity={"B": 1}, optional=True),
        owned_switches=1,
    )
    Guest.objects.create(plan=row, user=mallory, role="editor")

    page = order_list(web, row)
    file = web.get(reverse("plan-order-workbook", args=[row.code]))

    groups = dict(page.context["groups"])
    (switch,) = groups["Switches"]
    assert switch.specification.startswith("24 ports at 25\u202fGbit/s (the design uses 6 for")
    assert switch.remark == "Deduct the 1 that the client already owns."
    assert [(e.item, e.quantity) for e in groups["Also in the proposal"]] == [("Rack UPS", 2)]
    assert not page.context["differences"]
    rows = openpyxl.load_workbook(io.BytesIO(file.content))["Order list"].values
    assert ("Rack UPS", 2) in [each[1:3] for each in rows]
    assert "Rack UPS" not in order_list(sign_in(mallory), row).text


def test_order_list_warns_of_design_changes_since_acceptance_but_not_of_models(web, team, alice):
    row = sold(team, alice)
    plan = now(row)
    plan = replace(
        plan,
        nodes=tuple(replace(each, vendor="Dell", model="R760") for each in plan.nodes),
        switches=tuple(replace(each, model="S5224F-ON") for each in plan.switches),
    )
    row = save_plan(row=row, plan=plan, version=row.version, by=alice)
    assert not order_list(web, row).context["differences"]

    plan = replace_at(now(row), ("nodes", 0, "memory_gib"), 128)
    row = save_plan(row=row, plan=plan, version=row.version, by=alice)

    (difference,) = order_list(web, row).context["differences"]
    assert difference.startswith("The client accepted 3 \u00d7 Server")
    assert difference.endswith("but the design has 2 of these.")


@pytest.mark.parametrize(("switches", "warns"), [(1, True), (2, False)])
def test_order_list_warns_that_resolving_a_risk_may_change_it(web, team, alice, switches, warns):
    row = create_plan(team=team, plan=quick_start({"switches": switches}), by=alice)

    page = open_page(web, "plan-order", row)

    links = page.tree.xpath("//main//a[contains(., 'may change this list')]/@href")
    assert links == ([reverse("plan-findings", args=[row.code])] if warns else [])


def test_order_list_of_a_change_deducts_what_the_client_has(team, alice, web):
    change = recommend(running_cluster()).plan
    rows = [create_plan(team=team, plan=plan, by=alice) for plan in (change.baseline, change)]

    today, planned = (web.get(reverse("plan-order", args=[row.code])).text for row in rows)

    assert "There is nothing to order" in today
    assert "Memory upgrade" in planned
    assert "Deduct" not in today + planned
