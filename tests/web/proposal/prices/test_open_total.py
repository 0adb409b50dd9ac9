"""Tests that the proposal total becomes incomplete when hardware changes after being priced.

The code calls an incomplete total "open".
"""

from dataclasses import replace
from datetime import timedelta

import pypdf
import pytest
from django.urls import reverse
from django.utils import timezone

from planner import cli
from planner.engine import plan_json
from planner.engine.offers import offer_json
from planner.engine.schema import Processor
from planner.models import Membership, Plan as PlanRow
from planner.services.offers.storing import current_offer, save_offer
from planner.services.plans.saving import save_plan
from planner.web.proposal.price_table import short_day
from tests.documents.proposal.reading import plain, sheet, word_text
from tests.support.pages import form_data
from tests.web.proposal.pricing import (
    blockers,
    offer_of,
    price_names,
    price_proposal,
    priced,
    rows_of,
    totals,
)

pytestmark = pytest.mark.django_db

NOW = "Server Dell PowerEdge R660, 32 cores, 2,048 GiB of memory"
REASON = f"{NOW}: the price is for 512 GiB of memory"


def save_nodes(row, by, number=6, **values):
    """Save the plan with only its first ``number`` nodes, applying ``values`` to each node."""
    plan = row.document
    nodes = tuple(replace(node, **values) for node in plan.nodes[:number])
    save_plan(row=row, plan=replace(plan, nodes=nodes), version=row.version, by=by)
    row.refresh_from_db()


@pytest.mark.usefixtures("print_here")
def test_incomplete_total_is_flagged_on_page_in_cli_and_in_all_files(
    row, proposal_url, alice, sign_in, tmp_path, capsys, monkeypatch
):
    web = sign_in(alice)
    price_proposal(web, proposal_url)
    save_nodes(row, alice, memory_gib=2048)
    monkeypatch.setattr("django.utils.log.configure_logging", lambda *_given: None)
    (tmp_path / "plan.json").write_text(plan_json.dumps(row.document))
    (tmp_path / "offer.json").write_text(offer_json.dumps(offer_of(row)))

    page = web.get(proposal_url)
    for name in ("x.pdf", "x.docx", "x.xlsx"):
        files = [str(tmp_path / each) for each in ("plan.json", "offer.json", name)]
        assert cli.main(["proposal", files[0], "--offer", files[1], "-o", files[2]]) == 0

    assert totals(page) == ["Not priced"]
    assert rows_of(page)[NOW].note == "Previously 15,480 (the price is for 512 GiB of memory)"
    assert "Previously 296,680<" in page.text
    assert f"Pricing is incomplete. {REASON}" in capsys.readouterr().err
    pdf = pypdf.PdfReader(tmp_path / "x.pdf").pages
    printed = plain(" ".join(each.extract_text() for each in pdf))
    written = " ".join(word_text((tmp_path / "x.docx").read_bytes()))
    _, cells = sheet((tmp_path / "x.xlsx").read_bytes())
    rows = [[str(cell) for cell in line if cell is not None] for line in cells.values]
    for text in (printed, written, " ".join(" ".join(each) for each in rows)):
        assert "Pricing is incomplete" in text
        assert REASON in text
        assert "Total excluding VAT not priced" in plain(text)
        assert "296,680" not in text
        assert "296680" not in text


def test_price_of_old_server_configuration_is_used_again_when_plan_reverts_to_it(
    row, proposal_url, alice, sign_in
):
    web = sign_in(alice)
    price_proposal(web, proposal_url)
    save_nodes(row, alice, number=5, memory_gib=2048)
    page = web.get(proposal_url)

    kept = web.post(proposal_url, form_data(page) | {"title": "Changed"}, follow=True)
    partly = web.post(
        proposal_url, form_data(kept) | {price_names(form_data(kept))[1]: "90000"}, follow=True
    )
    sent = form_data(partly)
    done = web.post(proposal_url, sent | {price_names(sent)[0]: "21000"}, follow=True)

    for each in (page, kept, partly):
        assert totals(each) == ["Not priced"]
        assert rows_of(each)[NOW].note == "Previously 15,480 (the price is for 512 GiB of memory)"
    assert totals(done) == ["298,360"]
    assert rows_of(done)[NOW].note == ""
    (entered,) = (line for line in offer_of(row).prices if line.unit_price_cents == 2_100_000)
    assert entered.priced_on == timezone.localdate().isoformat()

    save_nodes(row, alice, number=5, memory_gib=512)
    assert totals(web.get(proposal_url)) == ["270,760"]


def test_total_is_recalculated_when_server_count_changes(row, proposal_url, alice, sign_in):
    web = sign_in(alice)
    price_proposal(web, proposal_url)
    save_nodes(row, alice, number=5)

    page = web.get(proposal_url)

    assert totals(page) == ["269,360"]
    assert "Previously 296,680<" in page.text


def test_price_from_stale_form_does_not_apply_to_changed_design(row, proposal_url, alice, sign_in):
    """A price entered for servers with 512 GiB applies only to servers with 512 GiB."""
    web = sign_in(alice)
    sent = form_data(priced(web, proposal_url))
    save_nodes(row, alice, memory_gib=2048)

    page = web.post(proposal_url, sent | {price_names(sent)[0]: "15000"}, follow=True)

    assert totals(page) == ["Not priced"]


def test_project_option_with_different_servers_gets_separate_price_line_without_a_price(
    row, proposal_url, alice, sign_in
):
    web = sign_in(alice)
    price_proposal(web, proposal_url)
    web.post(reverse("plan-option-add", args=[row.code]))
    copy = PlanRow.objects.exclude(pk=row.pk).get()
    save_nodes(copy, alice, number=5, memory_gib=1024)

    page = web.get(proposal_url)

    assert totals(page) == ["296,680", "Not priced"]
    servers = [row for name, row in rows_of(page).items() if name.startswith("Server ")]
    assert [[cell.quantity for cell in each.cells] for each in servers] == [
        ["6 servers", ""],
        ["", "5 servers"],
    ]
    assert [each.is_open for each in servers] == [False, True]


def test_price_from_price_list_is_suggested_and_included_in_total_only_after_save(
    row, proposal_url, alice, bob, sign_in
):
    web = sign_in(alice)
    price_proposal(web, proposal_url)
    save_nodes(row, alice, memory_gib=2048)
    details = {"kind": "server", "name": "Dell PowerEdge R660", "cores": 32, "memory_gib": 2048}
    long_ago = timezone.localdate() - timedelta(days=200)
    details["priced_on"] = long_ago
    row.team.prices.create(position=0, cents=2_100_000, currency="EUR", **details)

    page = web.get(proposal_url)
    Membership.objects.filter(user=bob).update(role="viewer")
    reader = sign_in(bob).get(proposal_url)
    saved = sign_in(alice).post(proposal_url, form_data(page), follow=True)

    assert rows_of(page)[NOW].note.endswith(". Save the proposal to use this price.")
    assert rows_of(reader)[NOW].note == "Previously 15,480 (the price is for 512 GiB of memory)"
    assert [totals(each) for each in (page, saved)] == [["Not priced"], ["329,800"]]
    old = (
        f"Price list, {short_day(long_ago)}. Check this price because it is more than 180 days old."
    )
    assert rows_of(saved)[NOW].note == old


def test_proposal_with_incomplete_total_cannot_be_released(row, proposal_url, alice, sign_in):
    web = sign_in(alice)
    price_proposal(web, proposal_url)
    save_nodes(row, alice, memory_gib=2048)
    releases = web.get(f"{proposal_url}send/")

    page = web.post(
        f"{proposal_url}send/new/", {"seen": releases.context["proposal"].seen}, follow=True
    )

    assert f"Pricing is incomplete. {REASON}" in releases.text
    assert "Not published: The proposal is not complete yet." in page.text


def test_project_option_missing_work_days_for_a_phase_shows_warning_next_to_its_total(
    row, proposal_url, alice, sign_in
):
    """It is easy to enter work days for one option and forget them for the other."""
    web = sign_in(alice)
    price_proposal(web, proposal_url)
    web.post(reverse("plan-option-add", args=[row.code]))
    sent = form_data(web.get(proposal_url))

    pages = [web.post(proposal_url, sent | {"days-2-B": days}, follow=True) for days in ("9", "")]

    for page, lacks in zip(pages, ([], ["B"]), strict=True):
        assert [each.key for each in page.context["table"].totals if each.lacks_work] == lacks
        assert page.text.count("Enter the days of work") == len(lacks)
        assert page.text.count(" without services<") == len(lacks)
        assert (page.context["table"].totals[1].total == "Not priced") == bool(lacks)


def test_day_rate_is_required_even_without_work_days(row, proposal_url, alice, sign_in):
    web = sign_in(alice)
    sent = form_data(priced(web, proposal_url))

    page = web.post(proposal_url, sent | {"day_rate": "", "days-2-A": ""}, follow=True)

    assert blockers(page) == []  # the price table already shows the missing rate
    assert ">2 items not priced</a>" in page.text  # the day rate and the work
    assert "The day rate has not been set." in web.get(f"{proposal_url}send/").text


def test_missing_core_count_leaves_total_incomplete_and_hides_license_price_field(
    row, proposal_url, alice, sign_in
):
    save_nodes(row, alice, processor=Processor(sockets=2))

    page = priced(sign_in(alice), proposal_url)

    assert totals(page) == ["Not priced"]
    (licenses,) = [row for name, row in rows_of(page).items() if name.startswith("Windows ")]
    assert licenses.field is None
    (hurdle,) = blockers(page)
    assert hurdle.text == (
        "Pricing is incomplete. Windows Server 2022 Datacenter: the plan does not specify the "
        "processor and core counts for each node."
    )


def earlier_version(row, by, **quantity):
    """Rewrite the plan's offer in the legacy format, in which quantities were typed manually.

    Legacy prices do not record which hardware configuration they apply to. ``quantity`` gives the
    number of servers by option letter, such as ``A=8``.
    """
    offer = offer_of(row)
    former = tuple(
        replace(each, piece=None, counts="x", source=None, priced_on=None) for each in offer.prices
    )
    first = replace(former[0], counts="Dell PowerEdge R660", quantity=quantity or {"A": 6})
    rest = (replace(each, counts=None) for each in former[1:])
    stored = current_offer(row)
    offer = replace(offer, prices=(first, *rest))
    save_offer(stored=stored, offer=offer, version=stored.version, by=by)


def test_offer_saved_by_earlier_version_follows_node_count_again_after_it_is_edited(
    row, proposal_url, alice, sign_in
):
    web = sign_in(alice)
    price_proposal(web, proposal_url)
    earlier_version(row, alice)

    unchanged = web.post(proposal_url, form_data(web.get(proposal_url)), follow=True)
    assert unchanged.context["stored"].version == 3
    assert totals(unchanged) == ["296,680"]

    sent = form_data(unchanged)
    web.post(proposal_url, sent | {price_names(sent)[0]: "15000"})
    save_nodes(row, alice, number=5)
    assert totals(web.get(proposal_url)) == ["266,960"]


def test_manually_entered_quantity_that_differs_from_plan_is_kept_and_makes_total_incomplete(
    row, proposal_url, alice, sign_in
):
    web = sign_in(alice)
    price_proposal(web, proposal_url)
    earlier_version(row, alice, A=8)

    page = web.post(
        proposal_url, form_data(web.get(proposal_url)) | {"title": "Changed"}, follow=True
    )

    (cell,) = next(iter(rows_of(page).values())).cells
    assert (cell.quantity, cell.design, cell.amount) == (
        "8 servers",
        "6 in the design",
        "Not priced",
    )
    assert offer_of(row).prices[0].quantity == {"A": 8}
    assert totals(page) == ["Not priced"]

    followed = web.post(proposal_url, form_data(page) | {"follow": cell.follow}, follow=True)
    assert totals(followed) == ["296,680"]
