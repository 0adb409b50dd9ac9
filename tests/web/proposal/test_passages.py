"""Tests for selecting a passage in the proposal's preview, and for saving its edit."""

import re
from dataclasses import replace

import pytest
from django.urls import reverse

from planner.engine.offers.schema import MAX_EDITS, Edit
from planner.services import approval
from planner.services.offers.approved_totals import draft_approvals
from planner.services.offers.storing import current_offer, save_offer
from planner.services.plans.saving import create_plan
from planner.services.releases import NotReleasedError
from tests.documents.proposal.reading import Html
from tests.support.pages import form_data
from tests.support.projects import reloaded, save
from tests.web.proposal.changes import create, draft_of, edit, publish
from tests.web.proposal.passages import (
    HOLIDAYS,
    LINK,
    PLAN,
    SERVERS,
    WORK,
    page_url,
    select,
    stored,
    submit,
    with_more_memory,
)

pytestmark = pytest.mark.django_db


@pytest.fixture
def row(web, team, alice):
    row = create_plan(team=team, plan=PLAN, by=alice)
    create(web, row)
    return row


def texts(row):
    return [entry.text for entry in stored(row).edits or ()]


def test_edits_of_different_passages_and_a_stale_editor_are_merged(web, row, proposal_url):
    editor = form_data(web.get(proposal_url))
    first, second = select(web, row, SERVERS), select(web, row, HOLIDAYS)

    submit(web, row, first, text="First")
    submit(web, row, second, text="Second")
    web.post(proposal_url, editor | {"reference": "Q-7"})

    assert (texts(row), stored(row).reference) == (["First", "Second"], "Q-7")

    first, second = select(web, row, "First"), select(web, row, "Second")
    submit(web, row, first | {"use-suggestion": ""})
    submit(web, row, second | {"leave-out": ""})

    assert texts(row) == [""]


def test_second_edit_of_the_same_passage_needs_confirmation(web, row):
    data = select(web, row, SERVERS)
    submit(web, row, data, text="Theirs")

    page = submit(web, row, data, follow=True, text="Mine")

    assert texts(row) == ["Theirs"]
    submit(web, row, page.context["form"].data.dict())
    assert texts(row) == ["Mine"]


def test_edit_of_a_passage_that_changed_meanwhile_blocks_publishing_until_kept(web, row, alice):
    edit(web, row, WORK)
    data = select(web, row, SERVERS)
    save(row, alice, with_more_memory)

    page = submit(web, row, data, follow=True, text="Like those in Leeds")

    assert "Leeds" not in page.context["pages"]
    assert "<ins>" in page.text
    review = edit(web, row, {"then": "send"}, follow=True)
    assert [hurdle.url for hurdle in review.context["open"]] == [page_url(row)]
    with pytest.raises(NotReleasedError, match="outdated"):
        publish(row, alice)

    submit(web, row, select(web, row, SERVERS))

    assert texts(row) == ["Like those in Leeds"]
    assert draft_of(row, alice).is_final


@pytest.mark.parametrize(("count", "length", "limit"), [(0, 2_001, "2,000"), (MAX_EDITS, 9, "200")])
def test_text_beyond_a_limit_is_refused_at_its_field_and_kept(
    web, row, alice, count, length, limit
):
    edits = tuple(Edit(replaces=f"Old {number}", text="New") for number in range(count))
    offer = replace(stored(row), edits=edits)
    save_offer(stored=current_offer(row), offer=offer, version=1, by=alice)

    page = submit(web, row, select(web, row, SERVERS), follow=True, text="x" * length)

    ((anchor, message),) = page.context["errors"]
    assert anchor == "id_text"
    assert re.match(f"Your text .*{limit}", message)
    assert "x" * length + "</textarea>" in page.text
    assert stored(row).edits == edits


def test_edit_needs_a_new_approval_and_stays_with_its_client(web, row, alice, bob):
    def approvals():
        revision = current_offer(row).revisions.latest("number")
        return draft_approvals(revision, draft_of(row, alice)).valid

    edit(web, row, WORK)
    row.team.memberships.update_or_create(user=bob, defaults={"role": "owner"})
    draft = draft_of(row, alice)
    (review,) = approval.request_review(row=row, by=alice, reviewers=[bob])
    approval.answer_review(
        review=review,
        answer="approved",
        comment="",
        version=row.version,
        offer=current_offer(row).revisions.latest("number"),
        plans=draft.versions,
        totals=draft.totals,
    )
    assert approvals()

    submit(web, row, select(web, row, SERVERS), text="<blink>Leeds")

    assert not approvals()
    assert draft_of(row, alice).totals == draft.totals
    assert "<blink>Leeds" in Html(web.get(reverse("plan-proposal-send", args=[row.code])).text).text

    other = create_plan(team=row.team, plan=PLAN, by=alice)
    save(row, alice, lambda plan: replace(plan, client=replace(plan.client, name="Wingtip Toys")))
    for plan in (other, row):
        create(web, plan)
        assert stored(reloaded(plan)).edits is None


def test_unknown_passage_and_unchanged_text_store_nothing(web, row):
    data = select(web, row, SERVERS)

    assert web.get(page_url(row), {"passage": "gone"}).context["is_gone"]
    submit(web, row, data)
    submit(web, row, data, chapter="unknown", text="Mine")

    assert current_offer(row).version == 1


def test_passage_links_never_replace_a_page_with_a_form(web, row, proposal_url):
    def targets(url):
        return set(re.findall(r'class="passage[^>]* target="(\w+)"', web.get(url).context["pages"]))

    links = LINK.findall(web.get(page_url(row)).context["pages"])
    form_url = next(url for _, url, text in links if SERVERS in text)

    assert targets(f"{proposal_url}text/") == targets(form_url) == {"_blank"}
    assert targets(page_url(row)) == {"_top"}
