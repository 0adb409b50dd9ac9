"""Browser tests for comments, and accessibility of the comment and library pages."""

import pytest
from playwright.sync_api import expect

from planner.engine.core.editing.plan_templates import remove_client
from planner.engine.core.hardware.components import model_of
from planner.models import Comment, LibraryEntry
from planner.services import comments
from planner.services.plans.saving import create_plan
from planner.services.teams import library
from tests.browser.conftest import add_session, barriers, sign_in
from tests.support.builders import example

pytestmark = [pytest.mark.browser, pytest.mark.very_slow, pytest.mark.django_db(transaction=True)]

PLAN = example("article-3nic-iscsi")


@pytest.fixture
def row(team, alice):
    return create_plan(team=team, plan=PLAN, by=alice)


def test_comment_attaches_to_focused_field_and_notifies_mentioned_user(scripted, browser, row, bob):
    sign_in(scripted, "alice@example.org", f"/plans/{row.code}/networks/networks/")
    vlan = scripted.locator("[name=networks-0-vlan]")
    vlan.fill("77")

    scripted.get_by_role("link", name="Comment", exact=True).click()
    expect(scripted.locator("#say")).to_be_focused()
    about = scripted.locator("#about")
    assert about.locator("option:checked").inner_text() == f"{PLAN.networks[0].name}: VLAN"
    scripted.locator("#say").press_sequentially("Is it free, @b")
    scripted.get_by_role("button", name="Bob", exact=True).click()
    scripted.get_by_role("button", name="Add comment").click()
    expect(scripted.get_by_text("Comment added.")).to_be_focused()

    made = Comment.objects.get()
    assert (made.text.strip(), made.field) == ("Is it free, @Bob", "vlan")
    assert [each.user for each in made.notices.all()] == [bob]
    assert vlan.input_value() == "77"

    his = browser.new_context(base_url=scripted.url.partition("/plans/")[0]).new_page()
    sign_in(his, "bob@example.org", f"/plans/{row.code}/comments/")
    his.get_by_role("button", name="Resolve").click()
    his.get_by_text("Resolved by Bob").wait_for()
    his.context.close()


def test_comment_is_written_in_the_wizard_without_losing_answers(scripted, row, bob):
    comments.start_thread(row=row, text="Is the budget agreed?", by=bob)
    sign_in(scripted, "alice@example.org", f"/plans/{row.code}/wizard/addresses/")
    scripted.get_by_role("link", name="1 comment").click()
    scripted.fill("#say", "Which DNS servers?")
    scripted.get_by_label("DNS servers").fill("dc01")
    expect(scripted.locator("#checks")).to_contain_text("dc01")
    assert barriers(scripted) == {}

    scripted.get_by_role("button", name="Add comment").click()

    texts = scripted.locator("#talk .comment-text")
    expect(texts).to_have_text(["Which DNS servers?", "Is the budget agreed?"])
    expect(scripted.get_by_label("DNS servers")).to_have_value("dc01")
    assert Comment.objects.latest("pk").section == "networks"


@pytest.mark.very_slow
def test_comment_and_library_pages_have_no_accessibility_violations(scripted, row, alice, bob):
    thread = comments.start_thread(row=row, text="Look, @Bob", by=alice, section="nodes")
    comments.reply(thread=thread, text="I do.", by=bob)
    library.save_hardware_models(team=row.team, models=[model_of(PLAN.nodes[0])], by=alice)
    template = remove_client(PLAN)
    library.store_template(team=row.team, kind="plan", name="Three NICs", part=template, by=alice)
    add_session(scripted, "alice@example.org")
    team = f"/teams/{row.team_id}/library/"
    entry = LibraryEntry.objects.get(kind="server")

    scripted.set_viewport_size({"width": 1440, "height": 900})
    found = {}
    for address in (
        f"/plans/{row.code}/comments/",
        f"/plans/{row.code}/servers/library/",
        team,
        f"{team}{entry.pk}/",
        "/account/notifications/",
        "/plans/new/",
    ):
        assert scripted.goto(address).status == 200
        for fold in scripted.locator("details > summary:visible").all():
            fold.click()
        found[address] = barriers(scripted)

    assert {key: each for key, each in found.items() if each} == {}
