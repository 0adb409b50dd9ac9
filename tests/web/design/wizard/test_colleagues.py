"""Tests of the comments and the other viewers in the wizard of a saved plan."""

import pytest
from django.db import connection
from django.test.utils import CaptureQueriesContext
from django.urls import reverse

from planner.services import comments
from planner.services.plans.presence import other_viewers
from planner.web.parts.grid.sections import BY_SLUG
from planner.web.parts.wizard_steps.steps import WITH_QUESTIONS

pytestmark = pytest.mark.django_db

HTMX = {"HX-Request": "true"}


@pytest.fixture
def discussed(row, bob):
    for section in ("nodes", "storage", ""):
        comments.start_thread(row=row, text=f"About {section or 'all'}", by=bob, section=section)
    other_viewers(row, bob)
    return row


@pytest.mark.parametrize("path", ["wizard/nodes/", "wizard/", "wizard/build-plan/"])
def test_wizard_shows_other_viewers_and_open_comments(web, discussed, path):
    page = web.get(discussed.get_absolute_url() + path).text

    assert "Also viewing: Bob" in page
    assert "3 comments" in page


def test_panel_lists_the_whole_plan_with_the_steps_comments_first(web, discussed):
    url = reverse("plan-comments", args=[discussed.code])

    response = web.get(url, {"on": "nodes", "scope": "plan"}, headers=HTMX)

    texts = [thread.comment.text for thread in response.context["threads"]]
    assert texts == ["About nodes", "About all", "About storage"]


def test_every_step_files_comments_under_a_section_of_the_plan():
    assert {step.comment_section for step in WITH_QUESTIONS} <= {"", *BY_SLUG}


def test_live_check_reads_no_comments(web, discussed):
    url = reverse("plan-wizard", args=[discussed.code, "nodes"])

    with CaptureQueriesContext(connection) as queries:
        response = web.post(url, {"version": discussed.version}, headers=HTMX)

    assert response.status_code == 200
    assert not [query for query in queries if "planner_comment" in query["sql"]]
