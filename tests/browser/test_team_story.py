"""End-to-end test of a team editing, approving and sharing a plan, with one browser per person."""

from dataclasses import replace

import pytest
from django.core.management import call_command
from django.urls import reverse

from planner.engine.documents.optional_chapters import CHAPTERS
from planner.models import User
from planner.services.plans.saving import create_plan
from planner.services.plans.stored_plan import snapshot
from tests.browser.conftest import TIMEOUT_MS, add_session
from tests.browser.walk import fill, open_link_form, press
from tests.conftest import PASSWORD
from tests.support.builders import example

pytestmark = [pytest.mark.browser, pytest.mark.django_db(transaction=True)]


@pytest.fixture
def others(browser, live_server):
    """Yield two more browser pages: one for a new member and one for a visitor with no account."""
    contexts = [browser.new_context(base_url=live_server.url) for _ in range(2)]
    for each in contexts:
        each.set_default_timeout(TIMEOUT_MS)
    yield [each.new_page() for each in contexts]
    for each in contexts:
        each.close()


def invite(page, team, newcomer):
    """Create an invitation link for Carol, and use it to join the team in her browser."""
    page.goto(reverse("team", args=[team.pk]))
    page.fill("[name=email]", "carol@example.org")
    page.check("[name=role][value=editor]")
    page.uncheck("[name=mailed]")
    press(page, page.get_by_role("button", name="Create invitation"))
    newcomer.goto(page.input_value("#invitation-link"))
    newcomer.fill("[name=name]", "Carol")
    newcomer.fill("[name=password]", PASSWORD)
    press(newcomer, newcomer.get_by_role("button", name="Create account and join"))


def network(row):
    """Return the URL of the edit page for the plan's first network."""
    return reverse("plan-item", args=[row.code, "networks", "networks", 1])


def save_vlan(page, vlan):
    """Enter and save a VLAN on the network edit page that is already open."""
    fill(page, "item", {"vlan": vlan})
    press(page, page.locator(".save-bar button[name='stay']"))


def clash(page, newcomer, row):
    """Save conflicting VLANs as two users, then resolve the conflict with Carol's value."""
    for each in (page, newcomer):
        each.goto(network(row))
    for each, vlan in ((newcomer, 11), (page, 12)):
        save_vlan(each, vlan)
    choice = page.locator("#conflict fieldset")
    assert "Your value: 12" in choice.inner_text()
    choice.get_by_label("Carol").check()
    press(page, page.get_by_role("button", name="Save selected values"))
    assert snapshot(row).networks[0].vlan == 11


def ask(page, stranger, row):
    """Ask the client for a VLAN through a question link, then apply the answer to the plan.

    Alice creates the link in ``page``, and a visitor without an account answers in the browser page
    ``stranger``.
    """
    page.goto(f"{reverse('plan-questions-send', args=[row.code])}?for=network")
    press(page, page.get_by_role("button", name="Create question link"))
    stranger.goto(page.input_value("#share-link"))
    stranger.get_by_text(snapshot(row).networks[1].name).wait_for()
    stranger.get_by_role("textbox", name="VLAN").fill("30")
    press(stranger, stranger.get_by_role("button", name="Save and continue"))
    assert snapshot(row).networks[1].vlan is None
    page.goto(reverse("plan-questions", args=[row.code]))
    press(page, page.get_by_role("link", name="Review", exact=True))
    press(page, page.get_by_role("button", name="Save and continue"))
    assert snapshot(row).networks[1].vlan == 30


def approve(page, newcomer, row):
    """Request approval as Carol, then approve the revision as Alice."""
    approval = reverse("plan-proposal-send", args=[row.code])
    newcomer.goto(approval)
    newcomer.get_by_label("Alice").check()
    press(newcomer, newcomer.get_by_role("button", name="Request approval"))
    page.goto(approval)
    press(page, page.get_by_role("button", name="Approve revision"))
    assert "has been approved" in page.get_by_role("main").inner_text()


def release(newcomer, row):
    """Release the approved revision as Carol, download its PDF, and return the file's path."""
    newcomer.goto(reverse("plan-proposal-send", args=[row.code]))
    press(newcomer, newcomer.get_by_role("link", name="Publish revision"))
    if newcomer.locator("[name=confirmed]").count():
        newcomer.check("[name=confirmed]")
    press(newcomer, newcomer.get_by_role("button", name="Publish version"))
    call_command("worker", "--batch")
    newcomer.reload()
    assert row.releases.get().standing == "valid"
    with newcomer.expect_download() as found:
        newcomer.get_by_role("button", name="Download PDF for Version 1").click()
    return found.value.path()


def share(page, stranger, row):
    """Create a share link, open it without an account, then revoke it and check that it fails."""
    links = reverse("plan-access", args=[row.code])
    page.goto(links)
    open_link_form(page)
    page.fill("[name=label]", "Client")
    press(page, page.get_by_role("button", name="Create share link"))
    address = page.input_value("#share-link")
    stranger.goto(address)
    assert stranger.locator("h1").inner_text() == row.title
    page.goto(links)
    page.get_by_text("Change the link Client").click()
    press(page, page.get_by_role("button", name="Revoke link Client"))
    stranger.goto(address)
    assert row.title not in stranger.content()


def verify(stranger, row, pdf):
    """Upload ``pdf`` on the release's verification page, and assert that it is found genuine.

    ``stranger`` is the browser page of a visitor without an account.
    """
    stranger.goto(reverse("verify-release", args=[row.releases.get().code]))
    stranger.set_input_files("[name=file]", pdf)
    press(stranger, stranger.get_by_role("button", name="Verify document"))
    assert stranger.locator("h1").inner_text() == "Genuine and unchanged"


def restore(page, row, pdf):
    """Save a wrong VLAN as Alice, then restore the plan from the released PDF."""
    before = snapshot(row)
    page.goto(network(row))
    save_vlan(page, 99)
    assert snapshot(row) != before
    page.goto(reverse("plan-history-document", args=[row.code]))
    page.set_input_files("[name=file]", pdf)
    press(page, page.get_by_role("button", name="Preview changes"))
    press(page, page.get_by_role("button", name="Restore revision"))
    assert snapshot(row) == before


@pytest.mark.very_slow
@pytest.mark.usefixtures("mail_server")
def test_team_can_edit_approve_release_share_and_restore_plan(page, others, team, alice):
    newcomer, stranger = others
    plan = example("article-3nic-iscsi")
    lan, san, *others = plan.networks
    plan = replace(plan, networks=(lan, replace(san, vlan=None), *others))
    row = create_plan(team=team, plan=plan, by=alice)
    team.plans.update(left_out=list(CHAPTERS))  # A short PDF is enough to verify and restore.
    add_session(page, alice.email)

    invite(page, team, newcomer)
    assert User.objects.get(email="carol@example.org").teams.get() == team
    clash(page, newcomer, row)
    ask(page, stranger, row)
    approve(page, newcomer, row)
    pdf = release(newcomer, row)
    share(page, stranger, row)
    verify(stranger, row, pdf)
    restore(page, row, pdf)
