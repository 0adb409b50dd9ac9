"""Work is billed by the day or the hour, a discount may be an amount, and items may be monthly."""

import json
from dataclasses import replace

import pytest

from planner.engine.offers import offer_json
from planner.engine.offers.prices import all_totals, total
from planner.engine.offers.schema import Price
from planner.services.offers.drafts import draft
from planner.services.offers.offer_defaults import new_offer
from planner.services.offers.storing import OfferConflictError, current_offer, save_offer
from tests.documents.proposal.reading import Html
from tests.support.pages import form_data
from tests.web.proposal.prices.costs import custom_line
from tests.web.proposal.pricing import offer_of, price_proposal

pytestmark = pytest.mark.django_db


@pytest.fixture
def post(sign_in, alice, proposal_url):
    """Posts changes to a proposal for EUR 296,680."""
    client = sign_in(alice)
    price_proposal(client, proposal_url)

    def post(*, follow=False, **changes):
        sent = form_data(client.get(proposal_url)) | changes
        return client.post(proposal_url, sent, follow=follow)

    return post


def test_hours_convert_the_page_the_table_and_the_terms_and_back(post, row, alice):
    post(day_rate="1320", **{"days-0-A": "5.5"})
    in_days = offer_of(row)

    shown = form_data(post(follow=True, **{"labor-unit": "hour"}))
    in_hours = offer_of(row)
    printed = str(draft(row, in_hours, alice).suggested_document)
    post(**{"labor-unit": "day"})

    assert (shown["day_rate"], shown["days-0-A"]) == (["165"], ["44"])
    assert in_hours == replace(in_days, labor_unit="hour")
    assert all_totals(in_hours) == all_totals(in_days)
    assert "165 per hour" in printed
    assert "per day" not in printed
    assert offer_of(row) == in_days


def test_hours_are_stored_as_days_and_the_next_proposal_has_them(post, row, team):
    post(day_rate="1,000.05", **{"labor-unit": "hour"})
    assert offer_of(row).day_rate_cents == 8 * 12_501

    post(day_rate="165", **{"days-0-A": "3"})

    offer = offer_of(row)
    assert (offer.day_rate_cents, offer.phases[0].days) == (132_000, {"A": 0.375})
    assert new_offer(team=team, plans={"A": row.document}).labor_unit == "hour"


@pytest.mark.parametrize(
    ("typed", "unit", "expected_cents"),
    [
        ("1,500", "amount", 29_518_000),
        ("EUR 1500", "percent", 29_518_000),
        ("296,680.01", "amount", 0),
        ("10", "percent", 26_701_200),
    ],
)
def test_discount_is_an_amount_or_a_percentage(post, row, typed, unit, expected_cents):
    post(discount_percent="7", discount_unit="amount")

    post(discount_percent=typed, discount_unit=unit)
    post()

    assert total(offer_of(row), "A") == expected_cents


@pytest.mark.parametrize("typed", ["-1500", "USD 1500"])
def test_bad_discount_is_marked_and_the_other_input_stays(post, row, typed):
    before = offer_of(row)

    page = post(discount_percent=typed, discount_unit="amount", day_rate="999")

    assert [anchor for anchor, _ in page.context["errors"]] == ["id_discount_percent"]
    assert form_data(page)["day_rate"] == ["999"]
    assert offer_of(row) == before


def test_monthly_item_counts_twelve_times_a_year_and_not_in_the_total(post, row):
    before = all_totals(offer_of(row))["A"]
    line = {"name": "Patching", "cents": "240", "quantity_A": "1", "group": "month"}
    cells = {f"prices-0-{name}": value for name, value in line.items()}

    post(**cells, **{"prices-TOTAL_FORMS": "1"})
    page = post(follow=True)

    assert all_totals(offer_of(row))["A"] == before | {"annual": 288_000}
    assert "240 per month" in Html(page.text).text


@pytest.mark.parametrize(
    ("changes", "place"),
    [
        ({"discount_percent": 5, "discount_cents": 100}, "discount_cents"),
        ({"labor_unit": "hour", "day_rate_cents": 132_001}, "day_rate_cents"),
        ({"prices": (Price(group="services", name="Care", period="month"),)}, "prices[0].period"),
    ],
)
def test_offer_file_with_contradicting_values_is_refused(post, row, changes, place):
    text = offer_json.dumps(replace(offer_of(row), **changes))

    with pytest.raises(offer_json.InvalidOfferError) as refusal:
        offer_json.loads(text)

    assert [error.place for error in refusal.value.errors] == [place]


def test_offer_without_the_new_fields_is_stored_without_them(post, row):
    post()

    stored = json.loads(offer_json.dumps(offer_of(row)))

    assert {"discount_cents", "labor_unit"}.isdisjoint(stored)
    assert not any("period" in line for line in stored["prices"])


@pytest.mark.parametrize(
    ("mine", "theirs"),
    [
        ({"discount_percent": 5}, {"discount_cents": 500}),
        (
            {"prices": (Price(group="hardware", name="Rack 42U"),)},
            {"prices": (Price(group="hardware", name="Server rack"),)},
        ),
    ],
)
def test_two_discounts_or_two_new_names_are_a_conflict(post, row, alice, mine, theirs):
    def save(version, replaces=False, **changes):
        offer = replace(base, **changes)
        stored = current_offer(row)
        return save_offer(stored=stored, offer=offer, version=version, by=alice, replaces=replaces)

    base = replace(offer_of(row), prices=(Price(group="hardware", name="Rack"),))
    version = save(current_offer(row).version).stored.version
    save(version, **theirs)

    with pytest.raises(OfferConflictError):
        save(version, **mine)
    assert save(version, replaces=True, **mine).offer == replace(base, **mine)


def test_new_line_without_a_quantity_counts_once(post, row):
    post(**custom_line(0, "Monitoring", "") | {"prices-0-cents": "240", "prices-0-quantity_A": ""})

    assert offer_of(row).prices[-1].quantity == {"A": 1}
