"""One answer supplies the paper, currency, tax name, holidays and the style of dates."""

import datetime

import pytest
from django.urls import reverse

from planner.engine.core.text.formatting import clock_time
from planner.engine.documents.proposal.english.date_style import month_first
from planner.engine.documents.proposal.english.offered_work import offered_work
from planner.engine.offers.schema import Edit
from planner.models import CompanyDetails
from planner.services.links.sharing import create_link
from planner.services.offers.offer_defaults import new_offer
from planner.services.teams.company import company_of
from planner.services.teams.teams import document_branding
from tests.change_plan.own_work import with_work
from tests.change_plan.running_clusters import more_memory, sound
from tests.change_plan.schedule.dated_work import SUNDAYS
from tests.documents.proposal.owned_clusters import prepared
from tests.services.started_work import on
from tests.support.pages import form_data
from tests.support.projects import reloaded
from tests.web.proposal.dates import Project
from tests.web.proposal.pricing import offer_of

pytestmark = pytest.mark.django_db


@pytest.mark.parametrize(
    ("country", "paper", "expected"),
    [
        ("CA-ON", "letter", ("CAD", "HST", "month_first")),
        ("US", "letter", ("USD", "sales tax", "month_first")),
        ("AU-VIC", "a4", ("AUD", "GST", None)),
    ],
)
def test_country_on_prices_sets_up_the_proposal_and_the_team(
    web, row, team, proposal_url, country, paper, expected
):
    page = web.post(f"{proposal_url}new/", follow=True)
    assert "country" in page.context["form"].fields

    page = web.post(proposal_url, form_data(page) | {"country": country}, follow=True)

    assert "country" not in page.context["form"].fields
    for offer in (offer_of(row), new_offer(team=team, plans={"A": row.document})):
        assert (offer.currency, offer.tax, offer.date_style) == expected
        assert offer.vat_percent is None
    assert document_branding(team)["paper"] == paper
    assert company_of(team).holidays == country


def test_country_gives_its_holidays_to_the_plan_that_is_being_priced(web, moving):
    url = reverse("plan-proposal", args=[moving.code])

    web.post(
        url, form_data(web.post(f"{url}new/", follow=True)) | {"country": "IE", "currency": "GBP"}
    )

    assert reloaded(moving).document.work.holidays == "IE"
    assert offer_of(moving).currency == "GBP"
    schedule = web.get(reverse("plan-proposal-edit-dates", args=[moving.code]))
    assert "skips public holidays (Ireland)" in schedule.text


def test_team_with_a_currency_is_not_asked_and_keeps_its_details(web, row, team, proposal_url):
    CompanyDetails.objects.create(team=team, currency="EUR", holidays="NL")
    assert "country" not in web.post(f"{proposal_url}new/", follow=True).context["form"].fields
    before = offer_of(row)
    url = reverse("team-company", args=[team.pk])

    web.post(url, form_data(web.get(url)) | {"country": "US"})

    company = company_of(team)
    assert (company.currency, company.holidays, company.tax_name) == ("EUR", "NL", "sales tax")
    assert document_branding(team)["paper"] == "letter"
    assert offer_of(row) == before


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("by 8 February 2027.", "by February 8, 2027."),
        ("22 to 24 March 2027", "March 22 to 24, 2027"),
        ("29 March to 2 April 2027", "March 29 to April 2, 2027"),
        ("22\u201324 March or 2 and 4 June", "March 22\u201324 or June 2 and 4"),
        ("12 May Street", "12 May Street"),
        ("Sat 6 Feb", "Sat Feb 6"),
        ("a ratio of 1:10 for 1.5 March licenses", "a ratio of 1:10 for 1.5 March licenses"),
        ("February 2027 and March 2027", "February 2027 and March 2027"),
    ],
)
def test_only_dates_with_the_name_of_a_month_are_reordered(text, expected):
    assert month_first(text).replace("\xa0", " ") == expected


@pytest.mark.parametrize(
    ("hour", "expected"), [(0, "12:05 AM"), (11, "11:05 AM"), (12, "12:05 PM"), (18, "6:05 PM")]
)
def test_clock_has_twelve_hours_on_request(hour, expected):
    moment = datetime.time(hour, 5)

    assert clock_time(moment, has_am_pm=True).replace("\xa0", " ") == expected
    assert clock_time(moment) == f"{hour:02}:05"


def test_north_american_proposal_has_its_dates_and_times_and_keeps_edits(
    team, alice, client, stub_proposal_pdf
):
    with on("2027-01-01"):
        project = Project(team, alice)
        project.revise(date_style="month_first", assumptions=None)
        editable = [each for each in project.draft.passages if not (each.calculated or each.field)]
        dated = next(each for each in editable if month_first(each.text) != each.text)
        edit = Edit(chapter=dated.chapter, replaces=dated.text, text="Reply by 30 January 2027.")
        project.revise(edits=(edit,))
        draft = project.draft
        project.publish()
        _, token = create_link(row=project.row, by=alice, label="C", days=9, shows="proposal")
        client_page = client.get(f"/s/{token}/").text

    printed = str(draft.document()).replace("\\xa0", " ")
    assert not draft.outdated_edits
    assert "Reply by 30 January 2027" in printed
    assert "January 31, 2027" in printed
    assert "8:00 AM to 6:00 PM" in printed
    assert "18:00" not in printed
    assert "31 January" not in printed
    assert "January\xa031, 2027" in client_page


def test_north_american_change_has_its_window_in_twelve_hours():
    plan = with_work(more_memory(sound()), window=SUNDAYS)

    work = offered_work(prepared(plan, date_style="month_first").proposal, "A")

    assert "6:00\xa0AM to 10:00\xa0AM" in work.introduction


@pytest.mark.parametrize(("currency", "expected"), [("GBP", (10, "goods")), ("AUD", (None, None))])
def test_tax_rate_is_remembered_only_in_the_same_currency(
    web, row, team, proposal_url, currency, expected
):
    CompanyDetails.objects.create(team=team, currency="GBP")
    typed = {"currency": currency, "vat_percent": "10", "tax_on": "goods"}
    web.post(proposal_url, form_data(web.post(f"{proposal_url}new/", follow=True)) | typed)
    assert offer_of(row).vat_percent == 10

    offer = new_offer(team=team, plans={"A": row.document})

    assert (offer.vat_percent, offer.tax_on) == expected
