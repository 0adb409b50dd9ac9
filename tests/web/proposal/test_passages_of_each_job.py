"""Walks the proposal for each kind of job, and edits everything that can be edited."""

import re
from dataclasses import replace

import pytest

from planner.engine.designer.changes.planned_changes import add_node
from planner.engine.documents.html import document_html
from planner.engine.documents.proposal.english.publishing import offer_to_publish
from planner.engine.offers.schema import Edit
from planner.models import Release
from planner.services.offers.client_page import render_page
from planner.services.offers.drafts import draft
from planner.services.plans.saving import create_plan
from planner.web.proposal.edit_list import passage_key
from tests.documents.proposal.owned_clusters import improved
from tests.documents.proposal.reading import Html
from tests.documents.proposal.scheduled_work import moving
from tests.support.projects import a_project, a_running_project, reloaded
from tests.web.proposal.changes import create, draft_of, edit
from tests.web.proposal.passages import LINK, page_url, stored

pytestmark = pytest.mark.django_db

CHANGES = {"assessment": (), "repair": (lambda _: improved(),), "expansion": (add_node,)}
JOBS = ("new_cluster", "vmware_migration", "hyper_v_migration", "options", *CHANGES)
PROSE = re.compile(
    r'<(p|li|figcaption|table)(?: class="(?:lead|small|about|note|whole|dense|definitions| )+")?>'
    r"(.*?)</\1>",
    re.DOTALL,
)
LABELED_VALUE = re.compile(r'<div><p class="(?:label|value)">.*?</div>', re.DOTALL)


def create_project(job, team, user):
    if job in CHANGES:
        return a_running_project(team, user, *CHANGES[job])[0]
    if job == "options":
        return a_project(team, user)["A"]
    return create_plan(team=team, plan=moving(job), by=user)


def client_page(proposal):
    published = replace(proposal, offer=offer_to_publish(proposal), is_published=True)
    page = render_page(Release(), published)
    return Html(f"<h1>{page.title}</h1>{page.summary}{page.details}").text


def check_links(web, row, editor, passages):
    preview = editor.context["pages"]
    prose = PROSE.findall(LABELED_VALUE.sub("", preview))
    assert len(prose) > 20
    assert [text for _, text in prose if text.strip() and not LINK.search(text)] == []
    for _, url, _ in LINK.findall(preview):
        if anchor := url.partition("#")[2]:
            assert f'id="{anchor}"' in editor.text
    examples = {passage.calculated: passage for passage in passages if not passage.field}
    for kind, passage in examples.items():
        page = web.get(page_url(row), {"passage": passage_key(passage.chapter, passage.text)})
        assert page.context["calculated" if kind else "form"]


@pytest.mark.parametrize("job", JOBS)
def test_every_passage_is_editable_has_a_field_or_is_calculated(web, team, alice, job):
    row = create_project(job, team, alice)
    create(web, row)
    values = {"liability": "It is limited.", "paragraph_order": "Please sign."}
    editor = edit(web, row, values | {"then": "text"}, follow=True)
    passages = draft_of(row, alice).passages
    check_links(web, row, editor, passages)

    edits = {
        passage.text: Edit(replaces=passage.text, text=f"<i>Mine {number}</i>")
        for number, passage in enumerate(passages)
    }
    edited = draft(reloaded(row), replace(stored(row), edits=tuple(edits.values())), alice)

    printed = Html(document_html(edited.document())).text
    shared = client_page(edited.prepared.proposal)
    assert "<i>Mine" in shared
    for passage in passages:
        if passage.is_editable:
            assert edits[passage.text].text in printed
            assert passage.text not in shared or passage.text in printed
            assert (
                job == "options" or "EUR" not in passage.text
            )  # A recommendation compares prices.
        else:
            assert passage.text in printed
