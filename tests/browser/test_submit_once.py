"""Browser tests that a form acts once, and that it works again if its page stays or returns."""

import pytest
from django.urls import reverse
from playwright.sync_api import expect

from planner.models import Comment, Plan as PlanRow, ShareLink, User
from planner.services.plans.saving import create_plan
from tests.browser.conftest import sign_in
from tests.browser.walk import next_button, open_link_form, press
from tests.conftest import PASSWORD
from tests.recommendation.designs import drawn_design

pytestmark = [pytest.mark.browser, pytest.mark.very_slow, pytest.mark.django_db(transaction=True)]

# Playwright's own input waits for the next page, so the repeated presses come from the page.
PRESS_REPEATEDLY = """(button, delays) => {
  delays.forEach((delay) => setTimeout(() => button.click(), delay));
}"""


@pytest.fixture
def row(alice, team):
    return create_plan(team=team, plan=drawn_design(), by=alice)


def open_page(page, route, *arguments):
    sign_in(page, "alice@example.org", reverse(route, args=arguments))


def fill_link_form(page):
    open_link_form(page)
    page.fill("#new-link [name=label]", "The client")


def count_posts(page, label, delays_ms=(0, 70)):
    """Press a button after each delay while the server is slow, and count the forms sent."""
    held_routes = []

    def hold(route):
        if route.request.method == "POST":
            held_routes.append(route)
        else:
            route.continue_()

    page.wait_for_load_state("networkidle")
    page.route("**/*", hold)
    with page.expect_request(lambda request: request.method == "POST"):
        page.get_by_role("button", name=label).evaluate(PRESS_REPEATEDLY, list(delays_ms))
    page.wait_for_timeout(max(delays_ms) + 300)
    count = len(held_routes)
    with page.expect_navigation():
        held_routes[-1].continue_()
    page.unroute("**/*")
    return count


def test_repeated_press_creates_one_comment_link_and_option(scripted, row):
    open_page(scripted, "plan-comments", row.code)
    scripted.fill("#say", "Is the rack deep enough?")
    assert count_posts(scripted, "Add comment", delays_ms=(0, 70, 1300)) == 1
    assert Comment.objects.count() == 1

    open_page(scripted, "plan-access", row.code)
    fill_link_form(scripted)
    assert count_posts(scripted, "Create share link") == 1
    assert ShareLink.objects.count() == 1

    open_page(scripted, "plan-changes", row.code)
    assert count_posts(scripted, "Save them as option B") == 1
    assert PlanRow.objects.count() == 2


def test_repeated_press_creates_one_account_and_signs_in(scripted, team):
    open_page(scripted, "team", team.pk)
    scripted.fill("[name=email]", "carol@example.org")
    scripted.check("[name=role][value=editor]")
    press(scripted, scripted.get_by_role("button", name="Create invitation"))
    link = scripted.input_value("#invitation-link")
    scripted.context.clear_cookies()
    scripted.goto(link)
    scripted.fill("[name=name]", "Carol")
    scripted.fill("[name=password]", PASSWORD)

    assert count_posts(scripted, "Create account and join") == 1

    expect(scripted.get_by_role("link", name="Carol", exact=True)).to_be_visible()
    assert User.objects.filter(email="carol@example.org").count() == 1


def test_second_click_of_a_double_click_does_not_submit_the_next_page(scripted, row):
    open_page(scripted, "plan-wizard", row.code, "nodes")
    press(scripted, next_button(scripted))
    requests = []
    scripted.on("request", lambda request: requests.append(request))

    next_button(scripted).hover()
    scripted.mouse.down(click_count=2)
    scripted.mouse.up(click_count=2)
    scripted.wait_for_timeout(300)

    assert not any(request.is_navigation_request() for request in requests)


def test_form_works_again_after_an_error_stop_and_back(scripted, row):
    open_page(scripted, "plan-comments", row.code)
    button = scripted.get_by_role("button", name="Add comment")
    press(scripted, button)
    expect(scripted.locator("#say-error")).to_be_visible()

    scripted.route("**/comments/", lambda route: None)  # The server does not respond.
    button.evaluate("button => { button.click(); setTimeout(() => window.stop(), 200); }")
    expect(button).to_be_enabled()
    scripted.unroute("**/comments/")

    open_page(scripted, "plan-access", row.code)
    fill_link_form(scripted)
    button = scripted.get_by_role("button", name="Create share link")
    press(scripted, button)
    scripted.go_back()
    fill_link_form(scripted)
    press(scripted, button)
    assert ShareLink.objects.count() == 2


def test_form_works_again_after_a_download(scripted, row):
    open_page(scripted, "plan-documents-print", row.code)
    headers = {"Content-Disposition": "attachment; filename=plan.pdf"}
    scripted.route(
        f"**{reverse('plan-documents-make', args=[row.code])}",
        lambda route: route.fulfill(body="%PDF", headers=headers),
    )

    for _ in range(2):
        with scripted.expect_download():
            scripted.get_by_role("button", name="Download build plan").click()


def test_form_works_again_after_the_user_decides_to_stay(scripted, row):
    sign_in(scripted, "alice@example.org", f"/plans/{row.code}/networks/networks/")
    scripted.fill("[name=networks-0-vlan]", "77")
    scripted.get_by_role("button", name="Alice").click()
    sign_out = scripted.get_by_role("button", name="Sign out")
    scripted.once("dialog", lambda dialog: dialog.dismiss())

    with scripted.expect_event("dialog"):
        sign_out.click(no_wait_after=True)

    expect(sign_out).to_be_enabled()


def test_htmx_form_is_sent_once_and_works_again_after_an_error(scripted, row):
    sign_in(scripted, "alice@example.org", f"/plans/{row.code}/networks/networks/")
    scripted.get_by_role("link", name="Comment", exact=True).click()
    scripted.fill("#say", "Is this VLAN free?")
    button = scripted.get_by_role("button", name="Add comment")
    held_routes = []
    scripted.route("**/comments/", lambda route: held_routes.append(route), times=1)

    button.press("Enter")
    button.press("Enter")
    held_routes[0].fulfill(status=503)
    scripted.wait_for_timeout(300)
    assert not Comment.objects.exists()

    button.dblclick(delay=35)
    expect(scripted.get_by_text("Comment added.")).to_be_visible()
    assert Comment.objects.count() == 1
