"""Tests that prices do not leak to guests, share links, build plans, templates or copies."""

from dataclasses import replace

import pytest

from planner.engine import plan_json
from planner.engine.offers.schema import Price
from planner.models import LibraryEntry, Plan as PlanRow
from planner.services.offers.offer_defaults import new_offer
from planner.services.offers.options import first_option
from planner.services.offers.storing import create_offer, current_offer
from planner.services.plans.copying import duplicate_plan
from planner.services.plans.saving import create_plan
from tests.access.former_client import (
    GLOBEX,
    all_that_a_guest_reads,
    as_document,
    by_link,
    plan_url,
)
from tests.support.builders import a_node, a_plan

pytestmark = [pytest.mark.django_db, pytest.mark.everyday]

SECRETS = ("schneeglocke", "7,654,321", "7654321", "765432100")


def test_prices_do_not_leak_to_guests_links_exports_or_copies(team, alice, sign_in):
    row = create_plan(team=team, plan=a_plan(a_node("HV01"), client=GLOBEX), by=alice)
    offer = new_offer(team=team, plans={"A": row.document}, by=alice)
    line = Price(
        group="hardware",
        name="Schneeglocke",
        unit_price_cents=765_432_100,
        quantity={"A": 1},
    )
    offer = replace(offer, options=(first_option(row),), prices=(line,), title="Schneeglocke")
    create_offer(row=row, offer=offer, by=alice)
    web = sign_in(alice)
    assert "Schneeglocke" in web.get(plan_url("plan-proposal", row)).text

    copy = duplicate_plan(row=row, by=alice, same_client=True)
    web.post(plan_url("plan-template", row), {"what": "plan", "name": "Small office"})
    ways_out = {
        **dict(all_that_a_guest_reads(row)),
        "share link": by_link(row, alice),
        "build plan": as_document(row),
        "plan as JSON": plan_json.dumps(row.document),
        "template": str(list(LibraryEntry.objects.values())),
        "copy": str(list(PlanRow.objects.filter(pk=copy.pk).values())),
    }

    assert current_offer(copy) is None
    assert len(ways_out) > 30
    found = {where for where, text in ways_out.items() for s in SECRETS if s in text.casefold()}
    assert found == set()
