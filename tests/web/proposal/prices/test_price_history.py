"""The team sees the old and new values of prices, and nobody else does."""

from dataclasses import replace

from django.urls import reverse

from planner.engine.offers.schema import Offer, Phase, Price
from planner.models import Guest
from planner.services.offers.history import price_changes
from planner.services.offers.storing import current_offer, read_offer, save_offer
from tests.support.projects import save
from tests.web.design.pages import browser_of, visit


def test_changed_added_and_removed_values_are_listed():
    rack = Price(group="hardware", name="Rack", unit_price_cents=90_000, quantity={"A": 1})
    before = Offer(currency="EUR", prices=(rack,), phases=(Phase(name="Build", days={"A": 2}),))
    racks = replace(rack, unit_price_cents=85_050, quantity={"A": 2})

    assert price_changes(before, Offer(currency="EUR", prices=(racks,), discount_percent=5)) == [
        ("Rack", "EUR 900", "EUR 850.50"),
        ("Rack, quantity", "1", "2"),
        ("Build, days", "2", "Not set"),
        ("Discount", "Not set", "5%"),
    ]


def test_only_the_team_sees_the_price_changes_for_the_current_client(web, project, alice, mallory):
    row = project["B"]
    for cents in (123_400, 156_700):
        stored = current_offer(row)
        offer = replace(read_offer(stored), day_rate_cents=cents)
        save_offer(stored=stored, offer=offer, version=stored.version, by=alice)
    Guest.objects.create(plan=row, user=mallory, role="editor")
    history = reverse("plan-history", args=[row.code])

    for url in (history, reverse("plan-proposal", args=[row.code])):
        assert "Day rate: EUR 1,234 → EUR 1,567" in visit(web, url).text
    assert "EUR" not in visit(browser_of(mallory), history).text
    save(row, alice, lambda plan: replace(plan, client=replace(plan.client, name="Contoso")))
    assert "EUR" not in visit(web, history).text
