"""A version stores the client's page, so that corrected results never reach what was sent."""

import pytest

from clusterwright import quick_start
from planner.engine.documents.proposal.english import failures
from planner.services.offers import page_content
from tests.support.jobs import client_link, job_at, main_text, open_link
from tests.support.released_proposals import release_offer

pytestmark = [pytest.mark.django_db, pytest.mark.usefixtures("stub_proposal_pdf")]

CORRECTED = "a corrected part"


def correct_the_analysis(monkeypatch):
    monkeypatch.setitem(failures.COMPONENT_NAMES, "controller", CORRECTED)
    monkeypatch.setattr(page_content, "assumes_power_feeds", lambda plan: False)


@pytest.mark.parametrize("stage", ["sent", "accepted"])
def test_page_and_its_questions_stay_as_published(team, alice, monkeypatch, stage):
    row = job_at(stage, team, alice, quick_start({"client": "Fabrikam", "storage": "iscsi"}))
    link = client_link(row, alice)
    published = main_text(open_link(link))

    correct_the_analysis(monkeypatch)

    assert "storage controller fails" in published
    assert main_text(open_link(link)) == published


def test_version_without_a_stored_page_shows_the_current_results(team, alice, monkeypatch):
    row = job_at("design", team, alice, quick_start({"client": "Fabrikam", "storage": "iscsi"}))
    release_offer({"A": row}, {"A": row.document}, alice)

    correct_the_analysis(monkeypatch)

    assert CORRECTED in main_text(open_link(client_link(row, alice))).lower()
