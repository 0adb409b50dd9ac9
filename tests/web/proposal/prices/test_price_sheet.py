"""The price sheet reads what was meant, and the scope and the texts follow it."""

from dataclasses import replace

import pytest
from django.urls import reverse

from planner.engine.core.text.quantities import ROLLBACK_DAYS
from planner.engine.designer.answering import answers_of, change_answers
from planner.engine.designer.quick_start import quick_start
from planner.engine.offers.bill_of_materials import bill_of_materials
from planner.engine.offers.prices import sums, total, vat
from planner.engine.schema import MaintenanceWindow
from planner.services.offers.storing import current_offer, read_offer
from planner.services.plans.saving import create_plan
from tests.documents.proposal.reading import Html
from tests.support.pages import form_data
from tests.support.projects import reloaded, save
from tests.web.proposal.changes import draft_of
from tests.web.proposal.pricing import blockers

pytestmark = pytest.mark.django_db


@pytest.fixture
def propose(web, team, alice):
    def create(plan=None):
        row = create_plan(team=team, plan=plan or quick_start({}), by=alice)
        web.post(reverse("plan-proposal-create", args=[row.code]))
        return row

    return create


def edit(web, row, values, *, follow=False):
    url = reverse("plan-proposal", args=[row.code])
    return web.post(url, form_data(web.get(url)) | values, follow=follow)


def price_everything(web, row):
    url = reverse("plan-proposal", args=[row.code])
    fields = form_data(web.get(url))
    prices = {name: "1000" for name in fields if name.startswith("price-")}
    terms = {"currency": "USD", "day_rate": "1000", "use-estimates": ""}
    assert web.post(url, fields | prices | terms).status_code == 302


@pytest.fixture
def row(web, propose):
    row = propose()
    price_everything(web, row)
    return row


def stored(row):
    return read_offer(current_offer(row))


def text_step(web, row):
    return web.get(reverse("plan-proposal-edit-text", args=[row.code]))


def printed(page):
    return Html(page.context["pages"]).text


def test_sales_tax_is_suggested_spares_services_and_is_remembered(web, row, propose):
    page = edit(web, row, {"vat_percent": "7", "tax_on": "goods"}, follow=True)

    preview = text_step(web, row)
    offer = stored(row)
    goods = total(offer, "A") - sums(offer, "A")["services"]
    assert vat(offer, "A") == goods * 7 // 100
    assert "Sales tax (7% on hardware and licenses)" in printed(preview)
    assert "VAT" not in page.text + preview.text
    later = propose()
    assert (stored(later).tax_name, stored(later).tax_on) == ("sales tax", "goods")
    edit(web, later, {"currency": "GBP"})
    assert stored(later).tax == "VAT"


def test_company_details_give_the_tax_of_new_offers(web, team, propose):
    url = reverse("team-company", args=[team.pk])
    details = {"currency": "USD", "tax_name": "GST", "tax_on": "goods"}
    web.post(url, form_data(web.get(url)) | details)

    offer = stored(propose())

    assert (offer.tax_name, offer.tax_on) == ("GST", "goods")


def test_long_tax_name_is_refused_and_kept(web, row):
    page = edit(web, row, {"tax_name": "x" * 31})

    assert [anchor for anchor, _ in page.context["errors"]] == ["id_tax_name"]
    assert form_data(page)["tax_name"] == ["x" * 31]


def test_server_row_and_order_list_say_where_the_adapters_are_priced(web, row):
    page = web.get(reverse("plan-proposal", args=[row.code]))
    server = page.context["table"].groups[0].rows[0]
    (adapters,) = (line for line in bill_of_materials(row.document) if "adapter" in line.item)

    assert "network ports" in server.includes
    assert "server's price" in adapters.remark


def test_cable_price_stays_editable_and_is_remembered(web, row, propose):
    def cable_prices(row):
        return [line.unit_price_cents for line in stored(row).prices if line.supplies == "cables"]

    page = edit(web, row, {"purchase-cables": "40"}, follow=True)
    assert form_data(page)["purchase-cables"] == ["40"]
    edit(web, row, {"purchase-cables": "45"})
    later = propose()
    assert cable_prices(row) == cable_prices(later) == [4500]

    edit(web, row, {"purchase-cables": ""})
    edit(web, later, {"currency": "EUR"})
    assert cable_prices(row) == cable_prices(later) == []


def test_night_rate_below_the_day_rate_is_questioned_and_not_inherited(web, row, propose):
    prices = edit(web, row, {"after_hours_rate": "1.5"}, follow=True)
    send = edit(web, row, {"then": "send"}, follow=True)

    for points in (prices.context["notices"], send.context["mismatches"]):
        assert any(point.url.endswith("#id_after_hours_rate") for point in points)
    assert stored(propose()).after_hours_rate_cents is None


def test_inherited_rates_are_cleared_together(web, row, propose):
    edit(web, row, {"after_hours_rate": "1500"})
    later = propose()

    page = edit(web, later, {"currency": "EUR"}, follow=True)

    assert (stored(later).day_rate_cents, stored(later).after_hours_rate_cents) == (None, None)
    assert "not converted" not in page.text


def test_amounts_and_periods_are_read_as_people_write_them(web, row):
    edit(web, row, {"currency": "AUD", "cost_per_hour": "$10,000", "day_rate": "$1,400"})

    assert (stored(row).situation.cost_per_hour, stored(row).day_rate_cents) == (10_000, 140_000)
    assert ROLLBACK_DAYS.read("2 weeks") == 14


@pytest.mark.parametrize("keeps_opening", [True, False])
def test_outdated_opening_gives_way_until_it_is_reviewed(web, row, alice, keeps_opening):
    opening = "We offer you three fine servers."
    assert opening in printed(edit(web, row, {"opening": opening, "then": "text"}, follow=True))
    save(row, alice, lambda plan: change_answers(plan, answers_of(plan).given(nodes=4)))

    price_everything(web, row)
    page = text_step(web, row)
    assert opening not in printed(page)
    assert not draft_of(reloaded(row), alice).is_final

    (hurdle,) = blockers(page)
    (entry,) = web.get(hurdle.url).context["edits"]
    decision = {} if keeps_opening else {"use-suggestion": ""}
    web.post(hurdle.url, form_data(web.get(hurdle.url, {"passage": entry.key})) | decision)

    assert (opening in printed(edit(web, row, {"then": "text"}, follow=True))) == keeps_opening
    assert draft_of(reloaded(row), alice).is_final
    assert stored(row).edits is None


def test_cost_comparison_prices_night_work_as_the_proposal_does(web, propose, alice):
    plan = quick_start({"scenario": "vmware_migration", "vms": "8 x 2/8/100"})
    window = MaintenanceWindow(days=("saturday",), starts="21:00", hours=8)
    row = propose(replace(plan, work=replace(plan.work, window=window)))
    price_everything(web, row)
    edit(web, row, {"after_hours_rate": "2000"})

    page = web.get(reverse("plan-proposal-costs", args=[row.code]))

    offer = draft_of(reloaded(row), alice).prepared.proposal.offer
    assert sums(page.context["costs"].offer, "A") == sums(offer, "A")


def test_few_cables_in_a_custom_line_are_compared_with_the_order(web, row):
    line = {"name": "Patch cable", "cents": "5", "quantity_A": "2", "group": "hardware"}
    cells = {f"prices-0-{name}": text for name, text in line.items()}

    page = edit(web, row, cells | {"prices-total": "1"}, follow=True)

    assert any("Patch cable" in notice.text for notice in page.context["notices"])
