"""Prices follow from costs and markups, which only editors and reviewers of the team may learn."""

import io
import zipfile
from dataclasses import replace

import pypdfium2
import pytest
from django.core import mail
from django.test import Client
from django.urls import reverse

from planner.engine.core.price_list import ListedPrice
from planner.engine.offers.prices import total
from planner.models import Guest, Membership, OutgoingEmail, Role, Webhook, WebhookDelivery
from planner.models.costs import CostSheet
from planner.services.background.worker import run_batch
from planner.services.clients import clients
from planner.services.clients.retention import erase_client
from planner.services.links import sharing
from planner.services.offers import documents
from planner.services.offers.drafts import draft
from planner.services.offers.storing import current_offer
from planner.services.plans.saving import create_plan, save_plan
from planner.services.teams import prices
from planner.web.proposal.markup import listed_costs
from tests.documents.proposal.reading import Html
from tests.second_week.person import Person
from tests.support.pages import form_data
from tests.support.projects import release
from tests.web.proposal.prices.costs import custom_line, mark_up_server, names, server_cents
from tests.web.proposal.pricing import offer_of, priced

pytestmark = pytest.mark.django_db
SECRETS = ("11,487.31", "11487.31", "1148731", "13.579", "Your cost", "Your margin")
PAGES = ("", "-send", "-edit-dates", "-edit-text", "-costs")


def test_empty_price_follows_its_cost_and_a_typed_one_stays(editor, row, proposal_url):
    sent = form_data(mark_up_server(editor, proposal_url, follow=True))
    cost_name, price_name = names(sent)[0]
    assert (server_cents(row), sent[price_name]) == (1_320_200, [""])

    sent = form_data(editor.post(proposal_url, sent | {"markup-hardware": "0"}, follow=True))
    assert server_cents(row) == 1_148_000

    sent = form_data(editor.post(proposal_url, sent | {price_name: "12,000"}, follow=True))
    editor.post(proposal_url, sent | {cost_name: "9,000"})
    assert server_cents(row) == 1_200_000


@pytest.mark.parametrize(
    ("markup", "cents"), [("15 %", 1_150_000), ("0.5%", 1_005_000), ("150", 2_500_000)]
)
def test_markup_is_read_like_any_percentage(editor, row, proposal_url, markup, cents):
    sent = form_data(mark_up_server(editor, proposal_url, "10,000", markup, follow=True))

    assert editor.post(proposal_url, sent).status_code == 302
    assert server_cents(row) == cents


def test_line_without_a_markup_is_not_sold_at_cost(editor, row, proposal_url):
    mark_up_server(editor, proposal_url, markup="")

    assert server_cents(row) is None


def test_margin_is_that_of_the_items_with_a_cost_after_the_discount(editor, row, proposal_url):
    page = mark_up_server(editor, proposal_url, follow=True, discount_percent="10")

    # Six servers sell for 79,212 less 7,921.20, and cost 68,880.
    assert "2,410.80 (3.4%)" in Html(page.text).text
    assert "2,410.80 (3.4%)" in editor.get(reverse("plan-proposal-send", args=[row.code])).text


def test_custom_line_follows_its_cost_until_the_costs_are_removed(editor, row, proposal_url):
    line = {"name": "CALs", "cost": "40", "quantity_A": "10", "group": "licences"}
    typed = {f"prices-0-{name}": value for name, value in line.items()}
    sent = form_data(
        mark_up_server(editor, proposal_url, follow=True, **typed, **{"markup-licences": "10"})
    )
    assert offer_of(row).prices[-1].unit_price_cents == 4_400

    renamed = {"prices-0-name": "User CALs", "prices-0-cost": "50"}
    sent = form_data(editor.post(proposal_url, sent | renamed, follow=True))
    before = total(offer_of(row), "A")
    page = editor.post(proposal_url, sent | {"remove-costs": ""}, follow=True)

    assert offer_of(row).prices[-1].unit_price_cents == 5_500
    assert total(offer_of(row), "A") == before
    assert "Your cost" not in page.text
    assert not CostSheet.objects.exists()


def test_bad_cost_or_markup_is_marked_and_nothing_is_lost(editor, row, proposal_url):
    before, form = offer_of(row), form_data(editor.get(proposal_url))
    cost_name, price_name = names(form)[0]
    cases = [("-1", "15"), ("USD 11,480", "15"), ("1", "-1"), ("1", "1000.1"), ("1", "0.15")]

    for cost, markup in cases:
        typed = {cost_name: cost, price_name: "", "markup-hardware": markup, "day_rate": "999"}
        page = editor.post(proposal_url, form | typed)

        assert page.status_code == 200, typed
        sent = form_data(page)
        ((anchor, _),) = page.context["errors"]
        assert f'id="{anchor}_error"' in page.text
        assert [sent[cost_name], sent["markup-hardware"]] == [[cost], [markup]]
        assert (sent["day_rate"], offer_of(row)) == (["999"], before)


def test_two_people_who_edit_different_costs_keep_both(editor, row, proposal_url):
    sent = form_data(mark_up_server(editor, proposal_url, follow=True))
    (server_cost, _), (other_cost, other_price) = names(sent)[:2]

    editor.post(proposal_url, sent | {server_cost: "10,000"})
    page = editor.post(proposal_url, sent | {other_cost: "2,000", other_price: ""}, follow=True)

    shown = form_data(page)
    assert [shown[server_cost], shown[other_cost]] == [["10,000"], ["2,000"]]
    assert [line.unit_price_cents for line in offer_of(row).prices[:2]] == [1_150_000, 230_000]


def test_next_proposal_takes_the_markups_and_listed_costs(editor, row, team, alice, proposal_url):
    mark_up_server(editor, proposal_url)
    model = offer_of(row).prices[0].piece.model
    listed = ListedPrice(kind="server", name=model, cents=1_500_000, cost_cents=1_000_000)
    prices.save_price_list(team=team, prices=[listed], seen=prices.list_digest(()), by=alice)
    second = create_plan(team=team, plan=row.document, by=alice)
    url = reverse("plan-proposal", args=[second.code])

    sent = form_data(editor.post(f"{url}new/", follow=True))
    cost_name, _ = names(sent)[0]
    editor.post(url, sent)
    assert (sent["markup-hardware"], sent[cost_name]) == (["15"], ["10,000"])
    assert server_cents(second) == 1_500_000

    editor.post(url, form_data(editor.get(url)) | {cost_name: "9,000"})
    assert server_cents(second) == 1_035_000


@pytest.mark.parametrize(("currency", "costs"), [("EUR", [1_000_000]), ("USD", [])])
def test_listed_cost_applies_only_in_its_currency(editor, row, currency, costs):
    offer = offer_of(row)
    model = offer.prices[0].piece.model
    listed = ListedPrice(kind="server", name=model, cost_cents=1_000_000, currency=currency)

    assert list(listed_costs(offer, [listed]).values()) == costs


def test_custom_lines_need_their_own_names_and_follow_after_the_error(editor, row, proposal_url):
    lines = custom_line(0, "Support", "100") | custom_line(1, "Support", "5,000")

    page = mark_up_server(editor, proposal_url, **lines, **{"prices-total": "2"})
    assert len(page.context["errors"]) == 1

    editor.post(proposal_url, form_data(page) | custom_line(1, "Rack", "2,000"))
    assert [line.unit_price_cents for line in offer_of(row).prices[-2:]] == [11_500, 230_000]


def test_removed_purchase_stays_removed(editor, row, proposal_url):
    cables_cost = [name for name in form_data(editor.get(proposal_url)) if name.startswith("cost-")]
    sent = form_data(mark_up_server(editor, proposal_url, follow=True, **{cables_cost[-1]: "100"}))
    assert offer_of(row).prices[-1].supplies

    page = editor.post(proposal_url, sent | {"prices-0-gone": "on"}, follow=True)
    editor.post(proposal_url, form_data(page))

    assert not any(line.supplies for line in offer_of(row).prices)


def test_page_from_before_the_costs_does_not_clear_them(editor, proposal_url):
    sent = form_data(mark_up_server(editor, proposal_url, follow=True))
    prefixes = ("cost-", "markup-", "shown_costs")
    older = {name: value for name, value in sent.items() if not name.startswith(prefixes)}
    before = CostSheet.objects.get().values

    page = editor.post(proposal_url, older | {"day_rate": "much"})
    editor.post(proposal_url, form_data(page) | {"day_rate": "999"})

    assert CostSheet.objects.get().values == before


def texts_in(response):
    data = b"".join(response.streaming_content) if response.streaming else response.content
    return texts_in_file(data)


def texts_in_file(data):
    """Return the text of a file, and of the files that it contains."""
    texts = []
    if data.startswith(b"%PDF") and data != b"%PDF-1.7":
        with pypdfium2.PdfDocument(data) as pdf:
            texts += [page.get_textpage().get_text_bounded() for page in pdf]
            for index in range(pdf.count_attachments()):
                texts += texts_in_file(bytes(pdf.get_attachment(index).get_data()))
    elif zipfile.is_zipfile(io.BytesIO(data)):
        with zipfile.ZipFile(io.BytesIO(data)) as archive:
            for name in archive.namelist():
                texts += texts_in_file(archive.read(name))
    return texts or [data.decode(errors="replace")]


@pytest.mark.everyday
@pytest.mark.usefixtures("print_here")
def test_costs_are_in_no_document_email_webhook_or_rest_reply(
    editor, row, team, alice, mallory, proposal_url, settings
):
    settings.MAIL_LEAVES = True
    settings.WEBHOOK_HOSTS = ["hooks.invalid"]
    mark_up_server(editor, proposal_url, "11,487.31", "13.579")
    stored = current_offer(row)
    current = draft(row, offer_of(row), alice)
    documents.request_file(stored, current, documents.WORD, alice)
    documents.request_release(stored, current, alice, note="", site="")
    while run_batch():
        pass
    word = editor.get(reverse("plan-proposal-word", args=[row.code]))
    _, token = sharing.create_link(row=row, by=alice, label="Client", days=30, shows="proposal")
    Webhook.objects.create(team=team, url="https://hooks.invalid/", created_by=alice)
    order = {"reply": "accepted", "is_order": "on", "name": "Jo", "role": "CFO"}
    Client().post(f"/s/{token}/", order | {"email": "jo@example.com"})
    Guest.objects.create(plan=row, user=mallory, role=Role.EDITOR)
    guest = Person(mallory).browser

    outputs = {
        "PDF": texts_in(Client().get(f"/s/{token}/plan.pdf")),
        "Word": texts_in(word),
        "REST": texts_in(Person(alice).call("GET", f"plans/{row.code}/offer/")),
        "emails": [str(email) for email in OutgoingEmail.objects.values()]
        + [email.body for email in mail.outbox],
        "webhooks": [str(delivery) for delivery in WebhookDelivery.objects.values()],
        "guest": [
            guest.get(reverse(route, args=[row.code])).text
            for route in ("plan", "plan-history", *(f"plan-proposal{page}" for page in PAGES))
        ],
    }

    for name, texts in outputs.items():
        assert texts, name
        assert [secret for secret in SECRETS if secret in " ".join(texts)] == [], name
    for name, price in (("PDF", "13,047.17"), ("Word", "13,047.17"), ("REST", "1304717")):
        assert price in " ".join(outputs[name])
    assert "EUR" not in " ".join(outputs["guest"])  # The step bar has the total.


@pytest.mark.everyday
def test_costs_reach_a_reviewer_but_no_viewer_or_client(editor, row, alice, bob, proposal_url):
    mark_up_server(editor, proposal_url, "11,487.31", "13.579")
    listed = ListedPrice(kind="server", name="R660", cents=1_500_000, cost_cents=1_148_731)
    prices.save_price_list(team=row.team, prices=[listed], seen=prices.list_digest(()), by=alice)
    release(row, alice)
    shown = {"shows": "proposal", "follows_releases": True}
    _, token = sharing.create_link(row=row, by=alice, label="Client", days=30, **shown)
    colleague = Client()
    colleague.force_login(bob)
    team_pages = ("team-prices", "team-prices-workbook", "team-prices-list")
    addresses = [
        *(reverse(name, args=[row.team.pk]) for name in team_pages),
        *(reverse(f"plan-proposal{page}", args=[row.code]) for page in (*PAGES, "-prices")),
        f"/s/{token}/",
    ]

    def revealing(role):
        Membership.objects.filter(team=row.team, user=bob).update(role=role)
        found = []
        for address in addresses:
            response = colleague.get(address)
            assert response.status_code == 200
            if any(secret in text for text in texts_in(response) for secret in SECRETS):
                found.append(address)
        return found

    assert revealing(Role.VIEWER) == []
    assert revealing(Role.REVIEWER) == addresses[:5]


def test_costs_are_not_in_the_client_archive_and_are_erased(
    sign_in, row, team, alice, proposal_url
):
    plan = replace(row.document, client=replace(row.document.client, name="Cedar Freight"))
    save_plan(row=row, plan=plan, version=row.version, by=alice)
    editor = sign_in(alice)
    page = priced(editor, proposal_url)
    assert "Your cost" not in page.text
    editor.post(proposal_url, form_data(page) | {"use-costs": ""})
    mark_up_server(editor, proposal_url, "11,487.31", "13.579")
    client = clients.client_named("Cedar Freight")

    archive = editor.get(
        reverse("team-client-archive", args=[team.pk, clients.client_key("Cedar Freight")])
    )
    text = " ".join(texts_in(archive))
    assert str(server_cents(row)) in text
    assert [secret for secret in SECRETS if secret in text] == []

    erase_client(team=team, client=client, by=alice)
    assert not CostSheet.objects.exists()
