"""Tests for sending a proposal in one step, and for the next step before, during and after it."""

import datetime
from dataclasses import replace

import pytest
from django.core import serializers
from django.test import Client
from django.urls import reverse
from django.utils import timezone

from planner.engine.documents.pdf.process import DocumentError
from planner.models import (
    ClientReply,
    Event,
    Guest,
    Membership,
    OfferDocument,
    Release,
    ShareLink,
    User,
)
from planner.services import approval, releases
from planner.services.background import worker
from planner.services.links import sharing
from planner.services.offers.drafts import Draft, with_current_items
from planner.services.offers.storing import current_offer, read_offer, save_offer
from planner.services.plans.saving import save_plan
from planner.services.plans.stored_plan import snapshot
from planner.services.teams.members import remove_member
from tests.support.pages import form_data, markup
from tests.support.projects import a_project, accept, current_status, plans_of

pytestmark = [pytest.mark.django_db, pytest.mark.usefixtures("stub_proposal_pdf")]
SEND = "Send the proposal to Nordsee Logistics"


@pytest.fixture
def web(alice):
    """Alice's browser, which stays signed in while others use ``client`` or ``sign_in``."""
    browser = Client()
    browser.force_login(alice)
    return browser


@pytest.fixture
def row(team, alice):
    """Option A of a project whose two options are priced."""
    row = a_project(team, alice)["A"]
    stored = current_offer(row)
    offer = with_current_items(row, alice, read_offer(stored))
    phases = list(offer.phases)
    phases[2] = replace(phases[2], days={"A": 9, "B": 9})
    prices = tuple(replace(line, unit_price_cents=100_000) for line in offer.prices)
    offer = replace(
        offer, currency="EUR", day_rate_cents=100_000, prices=prices, phases=tuple(phases)
    )
    save_offer(stored=stored, offer=offer, version=stored.version, by=alice)
    return row


@pytest.fixture
def carol(team):
    carol = User.objects.create_user("carol@example.org", name="Carol")
    Membership.objects.create(team=team, user=carol, role="reviewer")
    return carol


def url(row, name="proposal-send", *arguments):
    return reverse(f"plan-{name}", args=[row.code, *arguments])


def edit(web, row, **values):
    sent = form_data(web.get(url(row, "proposal")), "answers")
    assert web.post(url(row, "proposal"), sent | values).status_code == 302


def publish_form(web, row):
    return form_data(web.get(url(row)), "publish") | {"link": "yes"}


def submit_and_print(web, row, sent=None):
    web.post(url(row, "proposal-send-release"), sent or publish_form(web, row))
    worker.run_batch()


def publish(web, row, sent=None):
    """Publish the draft, and return the Send page."""
    submit_and_print(web, row, sent)
    return web.get(url(row))


def step(web, row):
    return web.get(reverse("plan", args=[row.code])).context["next"]


def stage(row):
    return current_status(plans_of(row)["A"]).stage


def respond(web, row, answer, comment=""):
    sent = form_data(web.get(url(row)), "answer") | {"answer": answer, "comment": comment}
    assert web.post(url(row, "proposal-send-answer"), sent).status_code == 302


@pytest.mark.everyday
def test_publishing_ends_with_client_link_and_only_then_is_project_sent(web, row, client):
    assert step(web, row).title == SEND
    waiting = web.post(url(row, "proposal-send-release"), publish_form(web, row), follow=True)
    assert "Publishing proposal version 1" in waiting.text
    assert stage(row) == "draft"

    worker.run_batch()

    address = web.get(url(row)).context["address"]
    assert f'value="{address}"' in web.get(url(row)).text  # also after a reload
    assert "Accept proposal" in client.get(address).text
    assert stage(row) == "sent"
    link = ShareLink.objects.get()
    assert timezone.localdate(link.expires_at) > Release.objects.get().valid_until
    stored = serializers.serialize(
        "json", [link, *OfferDocument.objects.all(), *Event.objects.all()]
    )
    assert address.split("/")[-2] not in stored


def test_submitting_twice_publishes_one_version_with_one_link(web, row):
    sent = publish_form(web, row)
    web.post(url(row, "proposal-send-release"), sent)
    submit_and_print(web, row, sent)  # a second click while the PDF is being created
    submit_and_print(web, row, sent)  # and a third one after that

    assert (Release.objects.count(), ShareLink.objects.count()) == (1, 1)


def test_failed_pdf_sends_nothing_and_can_be_retried(web, row, monkeypatch):
    def fail(*_):
        raise DocumentError("The printer ran out of memory.")

    with monkeypatch.context() as broken:
        broken.setattr(Draft, "file", fail)
        page = publish(web, row, publish_form(web, row) | {"note": "First offer"})

    assert "Not published: The printer ran out of memory." in page.text
    assert (stage(row), ShareLink.objects.count()) == ("draft", 0)
    page = publish(web, row)
    assert "Not published" not in page.text
    assert (stage(row), Release.objects.get().note) == ("sent", "First offer")


def test_second_version_reuses_and_extends_client_link(web, row, client):
    address = publish(web, row).context["address"]
    ShareLink.objects.update(expires_at=timezone.now() + datetime.timedelta(days=1))
    edit(web, row, day_rate="900")

    page = publish(web, row)

    assert page.context["address"] == address
    assert "already shared now shows proposal version 2" in page.text
    assert "Version 2" in client.get(address).text
    until = Release.objects.get(number=2).valid_until
    assert timezone.localdate(ShareLink.objects.get().expires_at) > until


def test_version_without_link_is_sent_once_user_says_so_or_creates_link(web, row, alice):
    page = publish(web, row, form_data(web.get(url(row)), "publish"))
    assert (stage(row), step(web, row).title) == (
        "draft",
        "Send proposal version 1 to Nordsee Logistics",
    )

    web.post(url(row, "stage"), {"stage": "sent"})
    assert stage(row) == "sent"
    web.post(url(row, "stage"), {"undo": "sent"})
    assert stage(row) == "draft"

    submit_and_print(web, row, form_data(page, "create-link") | {"link": "yes"})
    assert (stage(row), Release.objects.count()) == ("sent", 1)
    sharing.revoke_link(link=ShareLink.objects.get(), by=alice)  # before anyone opened it
    assert stage(row) == "draft"


def test_link_limit_leaves_version_unsent_and_is_explained(web, row, monkeypatch):
    monkeypatch.setattr(sharing, "MAX_OPEN", 0)

    page = publish(web, row)

    assert "Proposal version 1 has not been sent yet" in markup(page)
    sent = form_data(page, "create-link") | {"link": "yes"}
    told = web.post(url(row, "proposal-send-release"), sent, follow=True)
    assert "too many active links" in told.text


def test_client_link_is_hidden_from_those_who_may_not_share_it(web, row, carol, mallory, sign_in):
    approval.set_approval_required(team=row.team, needed=False, by=carol)
    address = publish(web, row).context["address"]
    Guest.objects.create(plan=row, user=mallory, role="editor")

    assert address
    assert address not in sign_in(carol).get(url(row)).text
    assert address not in sign_in(mallory).get(url(row)).text


@pytest.mark.parametrize("letter", "AB")
def test_next_step_asks_for_prices_while_any_option_is_unpriced(web, row, alice, letter):
    other = plans_of(row)[letter]
    assert step(web, row).title == SEND
    plan = snapshot(other)
    nodes = tuple(replace(each, memory_gib=each.memory_gib * 2) for each in plan.nodes)

    save_plan(row=other, plan=replace(plan, nodes=nodes), version=other.version, by=alice)

    assert step(web, row).title == "Enter 1 missing price"


def test_next_step_follows_approval_by_only_other_member_who_is_editor(web, row, bob, sign_in):
    assert "Request approval" in web.get(url(row)).text
    web.post(url(row), {"reviewers": [bob.pk]})
    assert step(web, row).title == step(web, plans_of(row)["B"]).title == "Waiting on Bob"

    respond(sign_in(bob), row, "returned", "Too cheap")
    returned = step(web, row)
    assert returned.title == "Changes requested by Bob"
    assert "Too cheap" in web.get(returned.url).text
    edit(web, row, day_rate="1100")
    assert step(web, row).title == SEND

    web.post(url(row), {"reviewers": [bob.pk]})
    respond(sign_in(bob), row, "approved")
    assert step(web, row).title == "Approved: send the proposal"
    submit_and_print(web, row)
    assert step(web, row).title.startswith("Decision from Nordsee Logistics due by ")


def test_required_approval_is_suggested_and_lapses_when_an_option_changes(
    web, row, alice, carol, sign_in
):
    other = plans_of(row)["B"]
    assert step(web, row).button == "Request approval"
    web.post(url(other), {"reviewers": [carol.pk]})
    assert "has requested your approval" in sign_in(carol).get(url(row)).text

    respond(sign_in(carol), other, "approved")
    assert step(web, row).button == "Review and send"

    plan = snapshot(other)
    renamed = replace(plan, cluster=replace(plan.cluster, name="OTHER"))
    save_plan(row=other, plan=renamed, version=other.version, by=alice)
    next_step = step(web, row)
    assert (next_step.title, next_step.button) == (SEND, "Request approval")


def test_editor_cannot_give_approval_that_team_requires(web, row, alice, bob, sign_in):
    web.post(url(row), {"reviewers": [bob.pk]})
    editor = sign_in(bob)
    respond(editor, row, "approved")
    sent = {"seen": editor.get(url(row)).context["proposal"].seen}

    page = editor.post(url(row, "proposal-send-release"), sent, follow=True)

    assert releases.NOT_APPROVED in page.text
    assert list(page.context["form"].fields["reviewers"].queryset) == [alice]
    assert step(editor, row).button == "Request approval"
    with pytest.raises(releases.NotReleasedError):
        releases.release_plan(row=row, by=bob, status="construction")


def test_project_stops_waiting_on_reviewer_who_left_team(web, row, alice, carol):
    web.post(url(row), {"reviewers": [carol.pk]})
    assert step(web, row).title == "Waiting on Carol"

    remove_member(membership=carol.memberships.get(team=row.team), by=alice)

    assert step(web, row).title == SEND


def test_next_steps_after_acceptance_lead_into_accepted_option(web, row, alice):
    submit_and_print(web, row)
    accept(Release.objects.get(), alice, "B")
    won = plans_of(row)["B"]

    to_order = step(web, won)

    assert url(won, "order") in (to_order.url, to_order.alternative.url)
    assert step(web, row).url == reverse("plan", args=[won.code])
    web.post(url(won, "stage"), {"stage": "ordered"})
    assert str(won.code) in step(web, won).url


def test_versions_of_proposal_and_build_plan_have_different_names(web, row, alice):
    submit_and_print(web, row)
    form = web.get(url(row, "documents-release", 1), {"purpose": "as_built"})
    releases.release_plan(row=row, by=alice, status="discussion")

    page = web.get(url(row)).text

    assert ">Proposal version 1</a>" in page
    assert ">Build plan version 1</a>" in page
    assert "Publish build plan version 1" in form.text
    assert '<option value="as_built" selected>' in form.text


def test_reviewer_and_owner_are_told_the_same_about_an_approval(web, row, bob, sign_in):
    other, editor = plans_of(row)["B"], sign_in(bob)
    web.post(url(row), {"reviewers": [bob.pk]})
    assert step(editor, other).title == "Review the proposal"
    assert "Waiting on Bob" not in editor.get(reverse("plans")).text
    assert "and the build plan of option A" in editor.get(url(other)).text

    respond(editor, row, "approved")

    page = editor.get(url(row)).text
    assert "Alice can now send the proposal" in page
    assert "must approve it too" not in page
    for each in (row, other):
        assert "given by Bob" in web.get(reverse("plan", args=[each.code])).text


def test_replying_to_the_client_stays_on_the_same_option(web, row, client):
    address = publish(web, row).context["address"]
    client.post(address, {"reply": "question", "text": "When?", "name": "Jane Doe"})
    other = plans_of(row)["B"]
    overview = reverse("plan", args=[other.code])
    action = url(other, "client-reply", ClientReply.objects.get().pk)
    assert f'action="{action}"' in web.get(overview).text

    assert web.post(action, {"answer": "In May"}).url == overview
    assert ClientReply.objects.get().answer == "In May"
