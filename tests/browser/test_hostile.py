"""Browser test that every page escapes user input, so that injected HTML and scripts never run."""

import pytest
from django.test import Client
from django.utils import timezone

from planner.engine import plan_json
from planner.models import QuestionLink, ShareLink, User
from planner.services.plans.saving import create_plan, save_plan
from tests.browser.conftest import add_session
from tests.documents.pdf.hostile import filled
from tests.support import world
from tests.support.builders import EXAMPLES
from tests.support.pages import tab_url
from tests.support.policy import ROUTES

pytestmark = [pytest.mark.browser, pytest.mark.very_slow, pytest.mark.django_db(transaction=True)]

LINKS = [("shared", ShareLink), ("asked", QuestionLink)]
LEFT = {"account_logout"}  # it would end the session that the other pages need
NOW = timezone.now()
RAN = "document.querySelector('[data-hostile]') || typeof hostile !== 'undefined'"


@pytest.fixture
def plan(alice, team):
    """Return a plan with an XSS payload in every text field and in all related data."""
    User.objects.filter(pk=alice.pk).update(name=world.WORDS)
    type(team).objects.filter(pk=team.pk).update(name=world.WORDS, unapproved_since=NOW)
    team.refresh_from_db()
    alice.refresh_from_db()
    example = plan_json.loads((EXAMPLES / "broken-everything.json").read_bytes())
    row = create_plan(team=team, plan=example, by=alice)
    row = save_plan(row=row, plan=filled(example, (world.WORDS,)), version=1, by=alice)
    world.one_of_everything(row, alice)
    return row


def test_injected_scripts_do_not_run_on_any_page(scripted, plan, alice):
    client = Client()
    client.force_login(alice)
    complaints, found, shown = [], [], 0
    scripted.on("console", lambda each: complaints.append((scripted.url, each.text)))
    scripted.on("pageerror", lambda each: complaints.append((scripted.url, str(each))))
    add_session(scripted, alice.email)
    pages = [
        world.address(name, plan) for name, row in ROUTES.items() if row.get and name not in LEFT
    ]
    pages += [tab_url(plan.code, step) for step in ("engagement", "networks", "storage", "vms")]
    pages += [world.address(name, plan, token=world.token_of(model, plan)) for name, model in LINKS]

    for address in pages:
        answer = client.get(address)
        if answer.status_code != 200 or not answer["Content-Type"].startswith("text/html"):
            continue
        scripted.goto(address)
        shown += "&lt;script&gt;hostile=1" in answer.text
        if any(frame.evaluate(f"!!({RAN})") for frame in scripted.frames):
            found.append(address)

    assert found == []
    assert complaints == []
    assert shown > 60  # pages that show the escaped payload
