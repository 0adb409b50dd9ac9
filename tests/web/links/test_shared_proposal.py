"""Tests for the client's page of a released proposal, including changes between releases."""

import re
from dataclasses import replace
from datetime import timedelta

import pytest
from django.urls import reverse
from django.utils import timezone
from django.utils.text import slugify

from planner.engine.designer.quick_start import quick_start
from planner.engine.offers import offer_json
from planner.engine.offers.prices import total, vat
from planner.engine.offers.schema import Migration, MoveWave
from planner.engine.schema import Client
from planner.models import ClientReply, ShareLink
from planner.services.links import sharing
from planner.services.links.client_replies import settle_reply
from planner.services.links.proposal_links import ensure_client_link, proposal_for_link
from planner.services.offers.page_content import ProposalContent, load_released_proposal
from planner.services.plans.saving import create_plan, save_plan
from planner.services.releases import withdraw_release
from tests.compatibility.former_wording import former
from tests.support.builders import example
from tests.support.released_proposals import release_offer, store_release
from tests.web.design.pages import visit
from tests.web.links.client_pages import JANE, ORDER, text_of

pytestmark = pytest.mark.django_db


@pytest.fixture
def plans():
    return {"A": example("iscsi-2node-2025"), "B": example("iscsi-6node-2022")}


@pytest.fixture
def rows(team, alice, plans):
    return {key: create_plan(team=team, plan=plan, by=alice) for key, plan in plans.items()}


@pytest.fixture
def release(rows, plans, alice):
    def released(**changes):
        return release_offer(rows, plans, alice, **changes)

    return released


@pytest.fixture
def address(rows, alice):
    options = {"label": "Client", "days": 30, "shows": "proposal", "follows_releases": True}
    return f"/s/{sharing.create_link(row=rows['A'], by=alice, **options)[1]}/"


def test_shared_proposal_shows_design_prices_payment_terms_and_dates(
    client, team, address, release
):
    released = release()
    page = text_of(client.get(address))

    proposal = load_released_proposal(released, team.pk)
    offer = proposal.offer
    assert "We propose a two-server Microsoft Hyper-V cluster running Windows Server" in page
    assert "to host 11 virtual machines." in page
    assert "The affected VMs restart on the other server, usually within minutes." in page
    assert "fails, all VMs stop. Service resumes after repair" in page
    for key in "AB":
        cents = total(offer, key), total(offer, key) + vat(offer, key)
        assert [f"{each / 100:,.2f}" in page for each in cents] == [True] * 2
    assert all(each.when in page for each in offer.payments)
    assert proposal.phases[-1].end.strftime("%-d %B %Y") in page
    pdf = client.get(f"{address}plan.pdf")
    assert pdf.content == b"%PDF-1.7"
    assert slugify(released.offer.plan.client_name) in pdf["Content-Disposition"]


def test_shared_proposal_draws_the_cluster_without_names_or_addresses(
    client, address, release, plans
):
    release()
    plan = plans["A"]
    parts = (*plan.nodes, *plan.switches, *plan.storage.arrays, *plan.storage.volumes, *plan.vms)
    hidden = [*(each.name for each in parts), *(each.subnet for each in plan.networks)]

    page = client.get(address).text

    drawings = "".join(re.findall(r'<svg class="drawing".*?</svg>', page))
    assert "Proposed solutions" in page
    assert ">Server 2<" in drawings
    assert ">Failed<" in page.partition("<h2>If a server fails (option A)</h2>")[2]
    assert [each for each in hidden if each in drawings] == []


def test_client_page_omits_the_chapters_that_the_pdf_omits(client, address, release, rows, alice):
    wave = MoveWave(name="Finance", day="2027-04-01", systems=11)
    released = release(migration=Migration(waves=(wave,)))
    whole = client.get(address).text

    store_release(
        rows, offer_json.loads(released.document), alice, left_out=("migration", "resilience")
    )
    short = client.get(address).text

    for text in (wave.name, "A switch fails"):
        assert (text in whole, text in short) == (True, False)


def test_client_duties_have_a_heading_without_a_client_name(team, alice):
    plans = {"A": replace(example("iscsi-2node-2025"), client=Client())}
    rows = {"A": create_plan(team=team, plan=plans["A"], by=alice)}

    content = ProposalContent(load_released_proposal(release_offer(rows, plans, alice), team.pk))

    assert [title for title, _ in content.lists][:2] == ["Fabrikam IT", "Your responsibilities"]


def test_option_comparison_states_effect_of_storage_failure_for_each_option(client, team, alice):
    """One option uses the servers' local drives for storage, and the other uses an array."""
    plans = {"A": example("iscsi-2node-2025"), "B": example("s2d-4node-2022")}
    rows = {key: create_plan(team=team, plan=plan, by=alice) for key, plan in plans.items()}

    content = ProposalContent(load_released_proposal(release_offer(rows, plans, alice), team.pk))

    effects = {row[0].text: [e.text for e in row[1:]] for row in content.comparison[0].rows}
    assert effects["The central storage fails"] == [
        "All VMs stop.",
        "Not applicable, because the data is stored in the servers.",
    ]


def test_shared_page_of_legacy_offer_shows_released_total_without_recalculating_it(
    client, address, release, rows, alice
):
    """Legacy prices do not record which hardware configuration they apply to.

    Recalculating would therefore leave the total incomplete.
    """
    offer = offer_json.loads(release().document)
    lines = tuple(
        replace(e, piece=None, name=f"Line {index}") for index, e in enumerate(offer.prices)
    )
    store_release(rows, replace(offer, prices=lines), alice)

    assert f"{total(offer, 'A') / 100:,.2f}" in text_of(client.get(address))


def test_shared_proposal_warns_about_unsupported_design(client, rows, plans, alice, address):
    lab = example("article-2nic-lab")
    row = save_plan(row=rows["A"], plan=lab, version=1, by=alice)
    release_offer({"A": row}, {"A": lab}, alice)

    page = text_of(client.get(address))
    assert (
        "Not supported by Microsoft. The design is not covered by vendor support because of "
        "the following issue:"
    ) in page
    assert "security updates for Windows Server 2008 R2 ended on 14 January 2020." in page


def test_share_link_label_defaults_to_client_name_after_release(sign_in, rows, release, alice):
    web, page = sign_in(alice), reverse("plan-access", args=[rows["A"].code])

    def recipient():
        return web.get(page, {"shown": "proposal"}).context["link_form"]["label"].value()

    assert recipient() is None
    release()
    assert recipient() == rows["A"].client_name


def test_new_release_shows_changes_and_keeps_earlier_client_replies(
    client, address, rows, plans, release, alice
):
    offer = offer_json.loads(release().document)
    assert "Changes since" not in client.get(address).text
    client.post(address, {"reply": "question", "text": "Is backup included?", **JANE})
    settle_reply(reply=ClientReply.objects.get(), answer="No, see page 8.", by=alice)
    client.post(address, {**ORDER, "option": "B"})

    nodes = tuple(replace(node, memory_gib=1024) for node in plans["A"].nodes)
    plans["A"] = replace(plans["A"], nodes=nodes)
    rows["A"] = save_plan(row=rows["A"], plan=plans["A"], version=1, by=alice)
    phases = (replace(offer.phases[0], weeks=4, days={"A": 5, "B": 2.5}), *offer.phases[1:])
    newer = offer_json.loads(release(phases=phases).document)
    page = text_of(client.get(address))

    news = page[page.index("Changes since you viewed version 1 on ") : page.index("We propose")]
    assert (
        "Option A: Server Dell PowerEdge R660 now has 1,024 GiB of memory instead of 512 GiB"
        in news
    )
    before, after = (f"EUR {total(each, 'A') / 100:,.2f}" for each in (offer, newer))
    assert f"The price has changed from {before} to {after}, excluding VAT." in news
    assert "The completion date has changed from " in news
    assert "Option B" not in news
    assert "Proposal version 1 accepted : option B Jane Doe (CFO)" in page
    assert "Is backup included?" in page
    assert "No, see page 8." in page
    assert "Accept proposal" in page


def test_change_summary_names_added_and_removed_options(
    client, address, rows, plans, release, alice
):
    release_offer({"A": rows["A"]}, {"A": plans["A"]}, alice)
    client.get(address)
    release()
    assert "Option B (Six servers) has been added." in text_of(client.get(address))
    release_offer({"A": rows["A"]}, {"A": plans["A"]}, alice)
    assert "Option B is no longer offered." in text_of(client.get(address))


def test_accepting_superseded_proposal_release_is_refused(client, address, release):
    release()
    release()

    refused = client.post(address, {**ORDER, "option": "B", "release": "1"})

    assert "Version 2 has replaced the version that you were viewing." in refused.text
    assert ClientReply.objects.count() == 0


def test_accepted_proposal_page_shows_order_and_next_steps(
    client, team, address, release, rows, alice, sign_in
):
    proposal = load_released_proposal(release(), team.pk)
    client.post(address, {**ORDER, "option": "B", "assumption0": "Yes", "assumption1": "No"})
    page = text_of(client.get(address))

    assert "You have accepted option B Six servers for EUR " in page
    assert "Jane Doe (CFO)" in page
    assert f"By {proposal.phases[0].end.strftime('%-d %B %Y')} You have approved" in page
    right, doubt = (each.removesuffix(".") for each in proposal.offer.assumptions[:2])
    assert f"{doubt}: No" in page
    assert f"{right}: Yes" not in page
    assert "Accept proposal" not in page
    hub = sign_in(alice).get(reverse("plan", args=[rows["A"].code]))
    assert f"{right}: Yes {doubt}: No" in text_of(hub)

    ClientReply.objects.update(page=b"%PDF-1.7")
    assert "order as a PDF" in text_of(client.get(address))


def test_shared_proposal_stays_readable_after_option_plan_is_deleted(
    client, address, release, rows
):
    offer = offer_json.loads(release(recommended="B").document)
    assert "We propose a six-server" in text_of(client.get(address))
    rows["B"].delete()

    page = text_of(client.get(address))

    assert "We propose" not in page
    assert f"{total(offer, 'B') / 100:,.2f}" in page
    assert "Accept proposal" in page


@pytest.mark.parametrize("asked_before", [False, True])
def test_client_gets_confirmation_email_after_accepting(
    client, address, release, mail_server, django_capture_on_commit_callbacks, asked_before
):
    released, email = release(), {"email": "jane@client.example"}
    if asked_before:
        client.post(address, {"reply": "question", "text": "When?", **JANE, **email})
    option = {"option": "B"}

    with django_capture_on_commit_callbacks(execute=True):
        client.post(address, {**ORDER, **option, **({} if asked_before else email)})

    (text,) = (each.body for each in mail_server if each.to == ["jane@client.example"])
    page = client.get(address)
    accepted, dates = page.context["accepted"], page.context["content"].proposal.calendar
    assert f"Option {accepted.title}" in text
    assert (
        f"/plans/{released.plans['B']['code']}/"
        in [each.body for each in mail_server if each.to != ["jane@client.example"]].pop()
    )
    assert f"Price: {accepted.price}" in text
    assert f"you accepted proposal version {released.number} of" in text
    assert all(f"By {each.end:%-d %B %Y}: {each.phase.result}" in text for each in dates.phases)


def test_client_email_is_not_collected_without_mail_server(client, address, release, mailoutbox):
    release()

    assert "Email" not in client.get(address).text
    client.post(address, {**ORDER, "option": "B", "email": "jane@client.example"})

    assert ClientReply.objects.get().email == ""
    assert not [each for each in mailoutbox if each.to == ["jane@client.example"]]


def test_shared_proposal_states_that_work_is_on_weekdays_but_does_not_ask_client_to_confirm(
    client, address, rows, alice
):
    lab = example("article-2nic-lab")
    row = save_plan(row=rows["A"], plan=lab, version=1, by=alice)
    release_offer({"A": row}, {"A": lab}, alice)

    page = text_of(client.get(address))

    assert "Our working hours are" in page
    assert "Our working hours are" not in page[page.index("Confirm our assumptions") :]


def test_client_is_not_asked_to_confirm_working_hours_in_former_wording(
    client, address, rows, release, alice
):
    """A proposal that was published with version 1.0.0 keeps the wording of that version."""
    texts = former("standard-texts")
    hours, vendors = texts["assumptions[3]"], texts["assumptions[1]"]
    offer = offer_json.loads(release().document)
    # The hours come first because the page asks about only the first few assumptions.
    store_release(rows, replace(offer, assumptions=(hours, vendors)), alice)

    stated, asked = text_of(client.get(address)).split("Confirm our assumptions")

    assert hours in stated
    assert vendors in asked
    assert "weekdays" not in asked


def test_every_option_is_drawn(client, address, release):
    release()

    drawn = visit(client, address).texts("//h3[following-sibling::*[1]//svg]")

    assert drawn == ["Option A: Five servers", "Option B: Six servers"]


def test_two_rooms_are_pictured_after_the_loss_of_a_room(client, address, rows, alice):
    plan = replace(quick_start({"rooms": 2}), client=rows["A"].document.client)
    row = save_plan(row=rows["A"], plan=plan, version=1, by=alice)
    release_offer({"A": row}, {"A": plan}, alice)

    page = client.get(address)

    ((_, _, failure),) = page.context["content"].failed_clusters
    assert [part.kind for part in failure.parts] == ["site"]
    assert "<h2>If a room is lost</h2>" in page.text


def test_link_showed_the_newest_version_that_was_not_yet_withdrawn(release, alice):
    first, second = release(), release(discount_percent=5)
    second.refresh_from_db()
    link = ensure_client_link(release=second, by=alice)
    before = timezone.now()

    withdraw_release(release=second, by=alice, because="Wrong price")

    assert link.label == first.plan.client_name
    assert proposal_for_link(link, as_of=before) == second
    assert proposal_for_link(link, as_of=timezone.now()) == first


@pytest.mark.parametrize(("spare_days", "is_extended"), [(0, True), (1, False)])
def test_client_link_is_extended_unless_it_outlasts_the_proposal(
    release, alice, spare_days, is_extended
):
    released = release()
    released.refresh_from_db()
    link = ensure_client_link(release=released, by=alice)
    expiry = timezone.now() + (released.valid_until - timezone.localdate()) + timedelta(spare_days)
    ShareLink.objects.filter(pk=link.pk).update(expires_at=expiry)

    assert (ensure_client_link(release=released, by=alice).expires_at > expiry) is is_extended
