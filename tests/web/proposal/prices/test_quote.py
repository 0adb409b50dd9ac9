"""A distributor's quote becomes the costs of the proposal's lines, and is never guessed at."""

import logging
from dataclasses import replace

import pytest
from django.core import serializers
from django.core.files.uploadedfile import SimpleUploadedFile
from django.urls import reverse

from planner.engine.importers.table_export import ExportTable, write_table
from planner.engine.offers.margin import cost_key, cost_of
from planner.models import Event, OfferRevision
from planner.models.costs import CostSheet
from planner.services.offers.storing import current_offer, save_offer
from tests.documents.proposal.reading import Html
from tests.support.pages import form_data, texts
from tests.support.projects import accept, release
from tests.web.proposal.prices.costs import QUOTE, import_quote, review
from tests.web.proposal.pricing import offer_of, price_proposal

pytestmark = pytest.mark.django_db


@pytest.fixture
def web(sign_in, alice, row, proposal_url):
    """A signed-in client whose proposal has typed prices, except for its six servers."""
    client = sign_in(alice)
    price_proposal(client, proposal_url)
    stored, offer = current_offer(row), offer_of(row)
    lines = (replace(offer.prices[0], unit_price_cents=None), *offer.prices[1:])
    save_offer(stored=stored, offer=replace(offer, prices=lines), version=stored.version, by=alice)
    return client


@pytest.fixture
def choices(web, row):
    return {
        "row-1": cost_key(offer_of(row).prices[0]),
        "row-4": "hardware",
        "markup-hardware": "10",
    }


def costs_and_prices(row):
    costs = CostSheet.objects.get().values
    lines = [line for line in offer_of(row).prices if cost_of(line, costs) is not None]
    return [(cost_of(line, costs), line.unit_price_cents) for line in lines]


def test_rows_become_costs_and_a_revised_quote_updates_them(
    web, row, proposal_url, choices, caplog
):
    caplog.set_level(logging.DEBUG, "planner")
    page = review(web, proposal_url, QUOTE)
    assert "EUR 36,900.00. That matches its “Subtotal”" in Html(page.text).text.replace(" .", ".")
    assert list(page.context["form"].errors) == ["row-1"]

    import_quote(web, proposal_url, QUOTE, choices)
    assert costs_and_prices(row) == [(600_000, 660_000), (90_000, 99_000)]

    import_quote(web, proposal_url, QUOTE.replace("900.00|900.00", "800.00|800.00"), choices)
    assert costs_and_prices(row) == [(600_000, 660_000), (80_000, 88_000)]
    stored = serializers.serialize("json", [*OfferRevision.objects.all(), *Event.objects.all()])
    assert [
        text for text in ("Secret", ": 600000", "5,000.00") if text in stored + caplog.text
    ] == []


def test_only_the_result_that_was_shown_is_saved(web, row, proposal_url, choices):
    digest = review(web, proposal_url, QUOTE, choices).context["form"].digest

    page = review(web, proposal_url, QUOTE, choices | {"markup-hardware": "20", "save": digest})

    assert "the result has changed" in page.text
    assert not CostSheet.objects.exists()


def test_missing_markup_is_asked_for_and_may_be_zero(web, row, proposal_url, choices):
    page = review(web, proposal_url, QUOTE, choices | {"markup-hardware": ""})
    assert list(page.context["form"].errors) == ["markup-hardware"]

    import_quote(web, proposal_url, QUOTE, choices | {"markup-hardware": "0%"})
    assert costs_and_prices(row) == [(600_000, 600_000), (90_000, 90_000)]


def test_other_quantity_is_asked_about_and_a_typed_price_stays(web, row, proposal_url):
    line = offer_of(row).prices[1]
    text = "Item|Qty|Price\nLicense, 2-core pack|48|100"
    choices = {"row-1": cost_key(line), f"markup-{line.group}": "10"}
    units = f"units-{cost_key(line)}"
    assert list(review(web, proposal_url, text, choices).context["form"].errors) == [units]

    import_quote(web, proposal_url, text, choices | {units: "6"})

    assert costs_and_prices(row) == [(80_000, line.unit_price_cents)]


def test_after_acceptance_only_the_costs_change(web, row, alice, proposal_url, choices):
    import_quote(web, proposal_url, QUOTE, choices | {"row-4": "ignore"})
    accept(release(row, alice), alice, "A")
    accepted = offer_of(row)
    dearer = QUOTE.replace("250.00|6,000.00", "500.00|12,000.00")

    errors = review(web, proposal_url, dearer, choices).context["form"].errors
    import_quote(web, proposal_url, dearer, choices | {"row-4": "ignore"})

    assert "needs a new order" in errors["row-4"][0]
    assert offer_of(row) == accepted
    assert costs_and_prices(row) == [(700_000, 660_000)]


@pytest.mark.parametrize(
    ("old", "new", "message"),
    [("5,000.00", "$5,000.00", "The quote is in USD"), ("900.00|900.00", "-9|-9", "is negative")],
)
def test_quote_cannot_be_saved(web, proposal_url, choices, old, new, message):
    text = QUOTE.replace(old, new)
    digest = review(web, proposal_url, text, choices).context["form"].digest

    page = review(web, proposal_url, text, choices | {"save": digest})

    assert message in page.text
    assert not CostSheet.objects.exists()


def test_wrong_sum_and_wrong_row_are_shown_but_can_be_saved(web, row, proposal_url, choices):
    text = QUOTE.replace("250.00|6,000.00", "250.00|12,000.00")

    shown = Html(review(web, proposal_url, text, choices).text).text
    import_quote(web, proposal_url, text, choices)

    assert all(part in shown for part in ("42,900.00", "is 36,900.00", "The total is used"))
    assert costs_and_prices(row)[0] == (700_000, 770_000)


def test_items_below_the_total_need_their_own_choice(web, proposal_url, choices):
    text = f"{QUOTE}\nOptional support|3|890.00|2,670.00"

    form = review(web, proposal_url, text, choices).context["form"]

    assert list(form.errors) == ["row-7"]
    assert (form.item_cents, form.own_total.cents) == (3_957_000, 3_690_000)


def test_discount_joins_the_new_line_above_and_freight_is_pointed_out(web, proposal_url, choices):
    text = QUOTE.replace("Subtotal", "Rebate|1|-100.00|-100.00\nFreight|||50.00\nSubtotal")

    page = review(web, proposal_url, text, choices)

    assert [line.cost for line in page.context["form"].lines] == [600_000, 80_000]
    assert page.text.count("counts only if you assign it") == 1


def test_support_inside_a_price_is_pointed_out_while_the_proposal_excludes_it(
    web, row, alice, proposal_url, choices
):
    text = QUOTE.replace("Secret DIMM", "5 year warranty")

    def support_rows(other_choices=()):
        page = review(web, proposal_url, text, choices | dict(other_choices))
        return page.context["form"].excluded_support

    assert support_rows() == ["5 year warranty"]
    assert "its years under Text and terms" in review(web, proposal_url, text, choices).text
    assert support_rows({"row-3": "ignore"}) == support_rows({"row-3": "hardware"}) == []

    stored, offer = current_offer(row), replace(offer_of(row), hardware_support_years=5)
    save_offer(stored=stored, offer=offer, version=stored.version, by=alice)
    assert support_rows() == []


def test_unreadable_cost_must_be_ignored_on_purpose(web, proposal_url, choices):
    text = QUOTE.replace("250.00|6,000.00", "250.00 each ex VAT|")

    assert list(review(web, proposal_url, text, choices).context["form"].errors) == ["row-3"]
    assert review(web, proposal_url, text, choices | {"row-3": "ignore"}).context["form"].is_valid()


def test_bad_input_gets_a_message_and_is_kept(web, proposal_url):
    def upload(content):
        return {"text": "Kept", "file": SimpleUploadedFile("quote.csv", content)}

    cases = [
        ({"text": ""}, "text", "Paste the quote"),
        ({"text": "Dear Ann, here is our offer."}, "text", "No row has"),
        ({"text": "Server 2 5,000.00 10,000.00"}, "text", "No row has"),
        ({"text": "PDU\t1\t2\n" * 501}, "text", "500 rows"),
        ({"text": "1\t" * 51}, "text", "50 columns"),
        (upload(b"%PDF-1.7\n"), "file", "A PDF cannot"),
        (upload(b"1,2\n" * 600_000), "file", "2 MiB"),
    ]
    for sent, field, message in cases:
        form = web.post(f"{proposal_url}quote/", sent).context["form"]

        assert message in form.errors[field][0]
        assert form["text"].value() == sent["text"]


def test_workbook_is_reviewed_like_pasted_rows(web, proposal_url):
    table = ExportTable("Quote", ["Item", "Qty", "Price"], [["Patch\ncable; 2 m, blue", 40, 4.375]])
    file = SimpleUploadedFile("quote.xlsx", write_table(table, "xlsx"))

    page = web.post(f"{proposal_url}quote/", {"file": file})
    again = web.post(f"{proposal_url}quote/", form_data(page, "review"))

    assert [row.cents for row in page.context["form"].rows] == [17_500]
    assert again.context["form"].rows == page.context["form"].rows


def test_prices_and_order_list_lead_to_the_import(web, row, proposal_url):
    order_list = web.get(reverse("plan-order", args=[row.code]))
    pasted = {"prices-text": "Rails\t2\t100", "paste-prices": ""}
    sent = form_data(web.get(proposal_url))

    prices = web.post(proposal_url, sent | pasted)

    assert f'href="{proposal_url}quote/"' in order_list.text
    assert texts(prices, "//button[@name='then'][@value='quote']") == ["Import a quote"]
    assert web.post(proposal_url, sent | {"then": "quote"}).url == f"{proposal_url}quote/"
    assert "Nothing was pasted" in prices.text
    assert "Rails" not in prices.text
