"""Tests for entering, importing and exporting a team's price list and using it in new offers."""

from dataclasses import replace

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.http import QueryDict
from django.test import Client
from django.urls import reverse

from planner.engine.schema import Processor, Storage, StorageArray
from planner.models import CompanyDetails
from planner.services.offers.offer_defaults import new_offer
from planner.services.teams.prices import price_list
from planner.web.parts.grid.row_paste import paste_into_row_grid
from planner.web.teams.price_list import PriceForm
from tests.support.builders import a_node, a_plan
from tests.support.pages import form_data

pytestmark = [pytest.mark.django_db, pytest.mark.everyday]

SERVER = a_node(
    "HV01",
    vendor="Dell",
    model="PowerEdge R760",
    processor=Processor(sockets=2, cores_per_socket=16),
    memory_gib=512,
)
PASTED = """Name\tType\tCores\tMemory (GiB)\tUnit\tPrice\tCurrency\tValid until
Dell PowerEdge R760\tserver\t32\t512\tpiece\t15.480,50\tEUR\t31.12.2035
Dell PowerEdge R760\tserver\t48\t1.024\tpiece\t22.600\tEUR\t2020-01-31
Windows Server 2025 Datacenter\tLicence\t\t\tpack\t5 200 €\t\t
Consultant\tDay rate\t\t\tday\t1.280\t\t
"""


@pytest.fixture
def post(team, alice):
    """Return a function that submits the price list form as a browser would.

    The function returns the response.
    """
    CompanyDetails.objects.create(team=team, currency="EUR", vat_percent=19)
    web = Client()
    web.force_login(alice)
    address = reverse("team-prices", args=[team.pk])

    def send(page=None, **sent):
        return web.post(address, form_data(page or web.get(address)) | sent, follow=True)

    return send


def test_new_offer_uses_prices_pasted_into_price_list(team, alice, post):
    pasted = post(**{"paste-prices": "1", "prices-text": PASTED})
    assert "4 rows were added. Review the changes, then save." in pasted.text
    assert not price_list(team)

    saved = post(pasted)

    assert "4 prices saved." in saved.text
    assert "1 price is no longer valid." in saved.text
    larger = replace(SERVER, memory_gib=1024, processor=Processor(sockets=2, cores_per_socket=24))
    other = replace(SERVER, memory_gib=768)
    values = {"edition": "datacenter", "storage": Storage(arrays=(StorageArray(name="SAN"),))}
    plans = {"A": a_plan(SERVER, SERVER, **values), "B": a_plan(larger, **values)}
    plans["C"] = a_plan(other, **values)
    offer = new_offer(team=team, plans=plans, by=alice)
    assert {(each.unit_price_cents, *each.quantity) for each in offer.prices} == {
        (1548050, "A"),
        (2260000, "B"),
        (None, "C"),  # no price for this configuration
        (None, "A", "B", "C"),  # no price for storage
        (520000, "A", "B", "C"),
    }
    assert (offer.day_rate_cents, offer.currency, offer.vat_percent) == (128000, "EUR", 19)


def test_exported_price_list_can_be_edited_and_reimported(team, post, alice):
    pasted = post(**{"paste-prices": "1", "prices-text": PASTED})
    post(pasted)
    web = Client()
    web.force_login(alice)
    listed = web.get(reverse("team-prices-list", args=[team.pk])).content.decode("utf-8-sig")
    before = price_list(team)

    raised = listed.replace(",", ";").replace("15480.5", "16,000.00").encode()
    shown = post(**{"paste-prices": "1", "prices-file": SimpleUploadedFile("p.csv", raised)})
    post(shown)

    assert price_list(team) == (replace(before[0], cents=1600000), *before[1:])


@pytest.mark.parametrize(
    ("text", "cents", "currency"),
    [
        ('Name,Type,Unit,Price\nConsultant,Day rate,day,"$1,280"', 128000, "USD"),
        ("Artikel;Art;Einheit;Preis (USD)\nBerater;Tagessatz;Tag;1.280,-", 128000, "USD"),
        ("Article;Prix;Devise\nConsultant;1 280;\u20ac", 128000, "EUR"),
        ("Name,Price\nConsultant,1280", 128000, "EUR"),
    ],
)
def test_price_import_detects_currency_or_uses_team_default(team, post, text, cents, currency):
    file = SimpleUploadedFile("p.csv", text.encode())
    post(post(**{"paste-prices": "1", "prices-file": file}))

    (price,) = price_list(team)
    assert (price.cents, price.currency) == (cents, currency)
    assert price.kind == ("day" if "day" in text.casefold() or "Tag" in text else "server")


def test_price_row_with_two_currencies_is_rejected(team, post):
    wrong = post(post(**{"paste-prices": "1", "prices-text": "Name;Price;Currency\nA;$5;EUR"}))

    assert (
        "A: This amount is in USD, but the row&#x27;s currency is EUR. Use the same currency "
        "for the whole row."
    ) in wrong.text
    assert not price_list(team)


def test_ambiguous_date_uses_day_month_order_of_other_rows(team, post):
    text = "Name\tPrice\tGültig bis\nA\t5\t05/01/2035\nB\t5\t31/12/2035"
    post(post(**{"paste-prices": "1", "prices-text": text}))

    assert [str(each.valid_until) for each in price_list(team)] == ["2035-01-05", "2035-12-31"]


def test_price_import_converts_memory_using_unit_in_header(team, post):
    text = "Model\tCores\tMemory (TB)\tPrice\nR760\t32\t1\t5\nTotal\t\t\t5"
    shown = post(**{"paste-prices": "1", "prices-text": text})
    post(shown)

    assert "Row 3: “Total” is a row of totals. This row was skipped." in shown.text
    assert [each.memory_gib for each in price_list(team)] == [1024]


def test_damaged_xls_upload_is_reported(post):
    file = SimpleUploadedFile("p.xls", b"\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1" + bytes(100))

    assert "The file is damaged" in post(**{"paste-prices": "1", "prices-file": file}).text


def test_invalid_price_row_shows_errors_and_saves_nothing(team, post):
    row = {"prices-total": 1, "prices-0-name": "SN3600B", "prices-0-kind": "switch"}

    wrong = post(**row, **{"prices-0-cents": "a lot", "prices-0-cores": "8"})

    assert "SN3600B: Price must be an amount, such as 15,480.50." in wrong.text
    assert "SN3600B: This value applies only to servers." in wrong.text
    assert 'value="a lot"' in wrong.text
    assert not price_list(team)


def test_only_the_add_button_adds_a_row(post):
    def count_rows(page):
        return sum(name.endswith("-name") for name in form_data(page))

    pasted = post(**{"paste-prices": "1", "prices-text": PASTED})
    extended = post(pasted, **{"add-prices": "1"})
    refused = post(pasted, **{"prices-0-price": "no idea"})

    assert count_rows(extended) == count_rows(pasted) + 1
    assert count_rows(refused) == count_rows(pasted)


def test_stale_price_list_form_does_not_overwrite_concurrent_change(team, post):
    row = {"prices-total": 1, "prices-0-name": "SN3600B", "prices-0-kind": "switch"}
    post(**row)

    late = post(**{**row, "prices-0-name": "SN3700", "seen": "an earlier state"})

    assert "not saved because a colleague has changed the price list." in late.text
    assert 'value="SN3700"' in late.text
    assert [each.name for each in price_list(team)] == ["SN3600B"]


def test_pasted_prices_join_lines_and_report_unknown_types():
    sent = QueryDict(mutable=True)
    sent["prices-text"] = 'Name\tType\tPrice\n"Tower\nlarge"\tFurniture\t900'

    values, _, report = paste_into_row_grid(sent, "prices", PriceForm)

    assert values["prices-0-name"] == "Tower large"
    assert [each.text for each in report.remarks] == [
        "“Furniture” is not a valid choice for “Type”. Select one before you save."
    ]


def pasted_rows(text):
    data = QueryDict(mutable=True)
    data["prices-text"] = text
    data, _, _ = paste_into_row_grid(data, "prices", PriceForm)
    count = int(data["prices-total"])
    return [PriceForm(data, prefix=f"prices-{index}") for index in range(count)]


@pytest.mark.parametrize(
    ("first", "second", "cents"),
    [("410.50", "4.375", None), ("700,00", "2.400", 240_000), ("$410.50", "$2.400", 240)],
)
@pytest.mark.parametrize("header", ["Name\tType\tCores\tMemory\tUnit\tPrice\n", ""])
def test_column_of_prices_has_one_decimal_sign(header, first, second, cents):
    _, row = pasted_rows(f"{header}PDU\tserver\t\t\t\t{first}\nCable\tserver\t\t\t\t{second}")

    assert ("cents" in row.errors) == (cents is None)
    assert row.cleaned_data.get("cents") == cents


def test_price_that_could_mean_thousands_gets_a_remark(post):
    pasted = post(**{"paste-prices": "1", "prices-text": PASTED.replace("1.280", "1,280")})

    assert "“1,280” was read as 1.28" in pasted.text


@pytest.mark.parametrize("header", ["Total cost", "Gesamtkosten", "List price", "Ext. cost"])
def test_column_of_totals_or_list_prices_is_never_the_cost(header):
    (row,) = pasted_rows(f"Name\tType\t{header}\nR660\tserver\t1,640")

    assert row.is_valid()
    assert row.cleaned_data["cost_cents"] is None


def test_price_in_kroner_needs_its_currency():
    unclear, clear = pasted_rows(
        "Name\tType\tPrice\tCurrency\nA\tserver\t9 kr\t\nB\tserver\t9 kr\tNOK"
    )

    assert list(unclear.errors) == ["currency"]
    assert clear.is_valid()
