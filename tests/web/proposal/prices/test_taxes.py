"""A second tax is entered on request, and reaches the company details and the next proposal."""

import pytest
from django.urls import reverse

from planner.engine.core.paths import with_value
from planner.models import CompanyDetails
from planner.services.offers.offer_defaults import new_offer
from planner.services.plans.built_clusters import plan_next_change
from planner.services.plans.saving import create_plan
from planner.services.projects.stages import enter_stage
from planner.services.teams.company import company_of
from tests.agreement.phrases import html
from tests.change_plan.schedule.dated_work import SATURDAYS, migration
from tests.documents.chapters.work.sold_work import designed
from tests.support.orders import Order
from tests.support.pages import form_data
from tests.support.projects import reloaded, save
from tests.web.proposal.pricing import offer_of

pytestmark = pytest.mark.django_db

BOTH = {
    "tax_name": "GST",
    "vat_percent": "5",
    "second_tax_name": "PST",
    "second_tax_percent": "7",
    "second_tax_on": "goods",
}


def enter(web, url, values, *, follow=False):
    page = web.post(f"{url}new/", follow=True)
    return web.post(url, form_data(page) | values, follow=follow)


def taxes_of(offer):
    return [(tax.name, tax.percent, tax.is_on_goods) for tax in offer.taxes]


def next_taxes(row):
    return taxes_of(new_offer(team=row.team, plans={"A": row.document}))


def shows_second_tax(response):
    field = html(response).get_element_by_id("id_second_tax_percent")
    return all(details.get("open") is not None for details in field.iterancestors("details"))


@pytest.mark.parametrize(
    ("country", "names"),
    [
        ("CA-QC", ["GST", "QST"]),
        ("CA-BC", ["GST", "PST"]),
        ("CA-SK", ["GST", "PST"]),
        ("CA-MB", ["GST", "RST"]),
        ("CA-ON", ["HST"]),
        ("DE", ["VAT"]),
    ],
)
def test_only_four_provinces_are_shown_a_second_tax(web, row, team, proposal_url, country, names):
    page = enter(web, proposal_url, {"country": country}, follow=True)

    assert [name for name, _, _ in taxes_of(offer_of(row))] == names
    assert next_taxes(row) == taxes_of(offer_of(row))
    company_page = web.get(reverse("team-company", args=[team.pk]))
    assert shows_second_tax(page) == shows_second_tax(company_page) == (len(names) == 2)


def test_second_tax_reaches_the_next_proposal(web, row, proposal_url):
    page = enter(web, proposal_url, BOTH | {"currency": "CAD"}, follow=True)

    assert shows_second_tax(page)
    assert next_taxes(row) == taxes_of(offer_of(row)) == [("GST", 5, False), ("PST", 7, True)]


def test_company_details_keep_a_second_tax(web, row, team):
    url = reverse("team-company", args=[team.pk])

    web.post(url, form_data(web.get(url)) | BOTH)

    assert form_data(web.get(url))["second_tax_percent"] == ["7"]
    assert next_taxes(row) == [("GST", 5, False), ("PST", 7, True)]


def test_stored_combined_rate_stays_one_tax(web, row, team, proposal_url):
    combined = {"tax_name": "GST and PST", "vat_percent": 12}
    CompanyDetails.objects.create(team=team, country="CA-BC", currency="CAD", **combined)

    assert shows_second_tax(enter(web, proposal_url, {}, follow=True))
    assert taxes_of(offer_of(row)) == [("GST and PST", 12, False)]
    enter(web, proposal_url, BOTH)
    assert next_taxes(row) == [("GST and PST", 12, False)]


def test_rate_of_zero_is_not_inherited(web, row, team, alice, proposal_url):
    enter(web, proposal_url, {"currency": "USD", "vat_percent": "8.25"})
    school = create_plan(team=team, plan=designed(), by=alice)

    enter(web, reverse("plan-proposal", args=[school.code]), {"vat_percent": "0"})

    assert [percent for _, percent, _ in next_taxes(row)] == [8.25]


@pytest.mark.parametrize("field", ["vat_percent", "second_tax_percent"])
def test_exemption_from_one_of_two_taxes_is_not_inherited(web, row, alice, proposal_url, field):
    enter(web, proposal_url, BOTH | {"currency": "CAD"})
    farm = create_plan(team=row.team, plan=designed(), by=alice)

    enter(web, reverse("plan-proposal", args=[farm.code]), {field: "0"})

    assert next_taxes(row) == [("GST", 5, False), ("PST", 7, True)]


def test_combined_rate_keeps_its_name_if_the_company_has_only_names(web, row, team, proposal_url):
    enter(web, proposal_url, {"currency": "CAD", "tax_name": "GST and PST", "vat_percent": "12"})
    CompanyDetails.objects.update_or_create(
        team=team, defaults={"tax_name": "GST", "second_tax_name": "PST"}
    )

    assert next_taxes(row) == [("GST and PST", 12, False)]


@pytest.mark.parametrize("field", ["vat_percent", "second_tax_percent"])
def test_unreadable_rate_gets_a_message_and_nothing_is_lost(web, team, proposal_url, field):
    company_url = reverse("team-company", args=[team.pk])
    entered = BOTH | {field: "seven"}

    for page in (
        enter(web, proposal_url, entered),
        web.post(company_url, form_data(web.get(company_url)) | entered),
    ):
        assert list(page.context["form"].errors) == [field]
        assert shows_second_tax(page)
        assert {name: form_data(page)[name][0] for name in entered} == entered


def test_second_rate_needs_a_name_of_its_own(web, proposal_url):
    for name in ("", "gst"):
        page = enter(web, proposal_url, BOTH | {"second_tax_name": name})

        assert list(page.context["form"].errors) == ["second_tax_name"]


@pytest.mark.parametrize("country", ["ES", "MY"])
def test_spain_and_malaysia_ask_for_a_region_but_a_stored_country_stays(web, team, country):
    url = reverse("team-company", args=[team.pk])
    choices = dict(web.get(url).context["form"].fields["country"].choices)
    assert country not in choices
    assert any(code.startswith(f"{country}-") for code in choices)
    CompanyDetails.objects.create(team=team, country=country)

    web.post(url, form_data(web.get(url)) | {"name": "Fabrikam"})

    assert (company_of(team).name, company_of(team).country) == ("Fabrikam", country)


@pytest.mark.usefixtures("stub_proposal_pdf")
def test_previous_total_includes_the_premium_for_nights_and_weekends(team, alice):
    row = create_plan(team=team, plan=migration(window=SATURDAYS), by=alice)
    order = Order(row, alice, after_hours_rate_cents=200_000).accept()

    def shown_total():
        (total,) = order.get("plan-proposal-edit-prices").context["table"].totals
        return total

    accepted = shown_total().total
    save(row, alice, lambda plan: with_value(plan, "nodes/*/memory_gib", 768))

    assert shown_total().previous_total == accepted


@pytest.mark.parametrize(
    ("country", "rate", "name"),
    [("US", "", "sales tax"), ("AU-NSW", "10", "GST"), ("DE", "", "VAT")],
)
def test_cleared_name_returns_to_the_teams_own(web, row, proposal_url, country, rate, name):
    enter(web, proposal_url, {"country": country, "tax_name": "Levy"})

    enter(web, proposal_url, {"tax_name": "", "vat_percent": rate})

    assert offer_of(row).taxes[0].name == next_taxes(row)[0][0] == name


@pytest.mark.usefixtures("stub_proposal_pdf")
@pytest.mark.parametrize(
    ("earlier", "is_remarked"),
    [
        ({"vat_percent": 22}, True),
        ({"vat_percent": 24}, False),
        ({"vat_percent": 0}, False),
        ({"vat_percent": 20, "currency": "GBP"}, False),
        ({"vat_percent": 10, "tax_name": "GST"}, False),
    ],
)
def test_returning_client_keeps_the_rate_and_prices_names_the_current_one(
    web, team, alice, earlier, is_remarked
):
    built = create_plan(team=team, plan=designed(), by=alice)
    Order(built, alice, **{"currency": "EUR"} | earlier).accept()
    enter_stage(row=reloaded(built), stage="operation", by=alice)
    CompanyDetails.objects.create(team=team, currency="EUR", tax_name="VAT", vat_percent=24)
    change = plan_next_change(row=built, by=alice)

    page = web.post(reverse("plan-proposal-create", args=[change.code]), follow=True)

    assert offer_of(change).vat_percent == earlier["vat_percent"]
    remarks = [notice.text for notice in page.context["notices"] if "24%" in notice.text]
    assert ["22%" in text for text in remarks] == [True] * is_remarked
