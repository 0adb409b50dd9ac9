"""Tests for the way from a VM export to a proposal: sizing, currency, prices and days of work."""

from dataclasses import replace

import pytest
from django.urls import reverse

from planner.engine.importers.vms.files import read_inventory
from planner.services.offers.first_offer import create_first_offer
from planner.services.offers.offer_defaults import new_offer
from planner.services.offers.storing import read_offer, save_offer
from planner.services.offers.work_estimates import comparable_job
from planner.services.plans.saving import create_plan
from planner.services.workload.move_overview import move_overview
from tests.support.builders import a_node, a_plan, a_vm, example
from tests.support.commands import ROOT
from tests.support.pages import form_data
from tests.support.vm_imports import add_export
from tests.web.design.nodes.hardware import EXPORT

pytestmark = pytest.mark.django_db
RVTOOLS = ROOT / "tests/data/rvtools" / "rvtools-small-complete.xlsx"
SMALL = {"name_1": "Small", "cores_1": "32", "memory_1": "256", "price_1": "10000"}


def imported(team, by, inventory):
    row = create_plan(team=team, plan=a_plan(), by=by)
    return add_export(row=row, by=by, inventory=inventory, file_name="a.xlsx")


def with_proposal(team, by, plan):
    """Create a plan whose proposal is in EUR, with 3 days per phase and 5,000 for every item."""
    row = create_plan(team=team, plan=plan, by=by)
    stored = create_first_offer(row=row, by=by)
    offer = read_offer(stored)
    offer = replace(
        offer,
        currency="EUR",
        prices=tuple(replace(each, unit_price_cents=500_000) for each in offer.prices),
        phases=tuple(replace(each, days={"A": 3}) for each in offer.phases),
    )
    save_offer(stored=stored, offer=offer, version=stored.version, by=by)
    return row


def a_project(vms, nodes=3):
    names = (f"HV{number:02}" for number in range(nodes))
    return a_plan(*map(a_node, names), vms=(a_vm("App", count=vms),))


def test_price_comparison_without_prices_leads_to_the_wizard(team, alice, sign_in):
    row = imported(team, alice, read_inventory(RVTOOLS.read_bytes()))
    wizard = reverse("plan-wizard", args=[row.code, "nodes"])

    page = sign_in(alice).get(reverse("plan-servers-choice", args=[row.code]))

    assert page.context["choices"] == []
    assert f'href="{wizard}">Continue in the wizard' in page.text


def test_cluster_layouts_are_compared_without_any_price(team, alice, sign_in):
    row = imported(team, alice, EXPORT)

    page = sign_in(alice).get(reverse("plan-servers-clusters", args=[row.code]))

    assert "2 clusters need 4 servers; a single cluster needs 2" in page.text
    assert "USD" not in page.text


def test_server_sizing_uses_currency_and_license_price_of_earlier_proposal(team, alice):
    with_proposal(team, alice, example("iscsi-6node-2022"))
    row = imported(team, alice, EXPORT)

    overview, _ = move_overview(row, row.document)

    assert overview.settings.costs.currency == "EUR"
    assert overview.license_prices.datacenter == 5_000


def test_price_entered_for_server_sizing_appears_in_existing_proposal(team, alice, sign_in):
    row = create_plan(team=team, plan=example("iscsi-6node-2022"), by=alice)
    web, url = sign_in(alice), reverse("plan-proposal", args=[row.code])
    web.post(url, form_data(web.post(f"{url}new/", follow=True)) | {"currency": "EUR"})
    server = SMALL | {"name_1": "Dell PowerEdge R660", "memory_1": "512"}

    web.post(reverse("plan-servers-choice", args=[row.code]), server)

    assert ["10,000"] in form_data(web.get(url)).values()


@pytest.mark.parametrize(("vms", "nodes", "closest"), [(200, 3, 60), (600, 8, 1_000)])
def test_days_of_work_are_compared_with_project_that_is_closest_in_size(
    team, alice, vms, nodes, closest
):
    with_proposal(team, alice, a_project(60))
    with_proposal(team, alice, a_project(1_000, nodes=16))
    plans = {"A": a_project(vms, nodes)}
    row = create_plan(team=team, plan=plans["A"], by=alice)

    offer = new_offer(team=team, plans=plans)

    assert comparable_job(row, offer, plans).size.vms == closest
    assert not any(phase.days for phase in offer.phases)
    assert offer.phases[1].weeks == 6  # delivery takes as long for any size
