"""Browser tests for the findings panel and for keeping unsaved form input on plan pages."""

import re

import pytest
from playwright.sync_api import expect

from planner.models import Plan as PlanRow
from planner.services.plans.saving import create_plan
from planner.services.plans.stored_plan import snapshot
from tests.browser.conftest import add_session, in_both_modes, sign_in
from tests.browser.walk import press
from tests.conftest import PASSWORD
from tests.support.builders import a_plan, example

pytestmark = [pytest.mark.browser, pytest.mark.very_slow, pytest.mark.django_db(transaction=True)]

TOO_LONG = "CLUSTER_PRODUCTION_1 is 20 characters long"


@pytest.fixture
def plan(alice, team):
    plan = example("broken-everything")
    return create_plan(team=team, plan=plan, by=alice)


def test_accepting_finding_keeps_and_rechecks_unsaved_input(scripted, plan):
    sign_in(scripted, "alice@example.org", f"/plans/{plan.code}/cluster/platform/")
    panel = scripted.locator("#findings")
    expect(panel.get_by_text(TOO_LONG)).to_be_visible()
    scripted.fill("[name=cluster-name]", "CLUSTER01")
    panel.get_by_text(TOO_LONG).wait_for(state="hidden")
    finding = panel.locator(".finding", has=scripted.locator(".accept")).first
    message = finding.locator(".finding-message").inner_text()
    finding.locator(".accept > summary").click()
    finding.locator("[name=reason]").fill("Agreed with the client.")

    finding.get_by_role("button", name=re.compile("^Accept ")).click()

    panel.get_by_text("Accepted by Alice").wait_for()
    accepted = panel.locator(".finding[data-accepted]")
    assert accepted.locator(".finding-message").inner_text() == message
    expect(accepted.locator("p[tabindex]")).to_be_focused()
    assert scripted.input_value("[name=cluster-name]") == "CLUSTER01"
    assert panel.get_by_text(TOO_LONG).count() == 0
    stored = snapshot(PlanRow.objects.get())
    assert [each.by for each in stored.accepted] == ["Alice"]
    assert stored.cluster.name == "CLUSTER_PRODUCTION_1"

    press(scripted, scripted.locator("button[name=stay]:not([aria-hidden])"))

    assert not scripted.title().startswith("Error")
    assert snapshot(PlanRow.objects.get()).cluster.name == "CLUSTER01"


def test_half_typed_reason_for_accepting_finding_is_kept_when_findings_refresh(scripted, plan):
    sign_in(scripted, "alice@example.org", f"/plans/{plan.code}/cluster/platform/")
    findings = scripted.locator("#findings .finding", has=scripted.locator(".accept"))
    finding = findings.filter(has_not_text="CLUSTER_PRODUCTION_1").first  # It outlasts the rename.
    finding.get_by_text("Reason and source").click()
    finding.locator(".accept > summary").click()
    finding.locator("[name=reason]").fill("Agreed with")

    scripted.fill("[name=cluster-name]", "CLUSTER01")
    scripted.get_by_text(TOO_LONG).wait_for(state="hidden")

    assert finding.locator("[name=reason]").is_visible()
    assert finding.locator("[name=reason]").input_value() == "Agreed with"
    assert finding.get_by_role("strong").is_visible()


def test_findings_panel_update_does_not_shift_form(scripted, plan):
    add_session(scripted, "alice@example.org")
    scripted.set_viewport_size({"width": 1440, "height": 900})
    scripted.goto(f"/plans/{plan.code}/cluster/platform/")
    field = scripted.locator("[name=cluster-name]")
    field.scroll_into_view_if_needed()
    before = field.bounding_box()
    height_px = scripted.evaluate("document.documentElement.scrollHeight")

    field.fill("CLUSTER01")
    scripted.get_by_text(TOO_LONG).wait_for(state="hidden")

    assert field.bounding_box() == before
    assert scripted.evaluate("document.documentElement.scrollHeight") == height_px


@in_both_modes
def test_quorum_form_shows_fields_for_selected_witness_type(page, alice, team):
    row = create_plan(team=team, plan=a_plan(), by=alice)
    sign_in(page, "alice@example.org", f"/plans/{row.code}/cluster/quorum/")
    asked = page.locator("[name^=quorum-witness_]:visible")

    def names():
        return asked.evaluate_all("all => all.map(each => each.name.split('_').slice(1).join('_'))")

    assert names() == ["type"]
    page.select_option("[name=quorum-witness_type]", "disk")
    assert names() == ["type", "volume"]
    page.select_option("[name=quorum-witness_type]", "file_share")
    assert names() == ["type", "path", "site", "on_cluster", "uses_dfs"]
    page.select_option("[name=quorum-witness_on_cluster]", "yes")
    page.select_option("[name=quorum-witness_type]", "cloud")
    assert names() == ["type", "on_cluster", "internet_at_each_site"]
    page.select_option("[name=quorum-witness_internet_at_each_site]", "no")
    assert "site" in names()


def test_unsaved_node_row_is_checked_while_typing(scripted, alice, team):
    row = create_plan(team=team, plan=a_plan(), by=alice)
    sign_in(scripted, "alice@example.org", f"/plans/{row.code}/servers/nodes/")

    scripted.get_by_role("button", name="Add node").click()
    scripted.get_by_role("button", name="Add node").click()
    scripted.fill("[name=nodes-0-name]", "HV01")

    scripted.locator("#findings").get_by_text("HV01").first.wait_for()
    assert scripted.get_by_text("Some fields contain errors").count() == 0


def test_leaving_page_shows_warning_only_if_input_would_be_lost(scripted, plan):
    asked = []
    scripted.on("dialog", lambda dialog: (asked.append(dialog.type), dialog.accept()))
    add_session(scripted, "alice@example.org")
    item = f"/plans/{plan.code}/servers/nodes/1/"

    scripted.goto(item)
    scripted.fill("[name=item-model]", "Typed")
    press(scripted, scripted.locator("button[name=stay]:not([aria-hidden])"))
    assert asked == []
    scripted.fill("[name=item-model]", "Typed again")
    press(scripted, scripted.get_by_role("link", name="Back to Nodes"))
    assert asked == []
    assert snapshot(PlanRow.objects.get()).nodes[0].model == "Typed again"

    scripted.goto(item)
    scripted.locator("[name=item-model]").press_sequentially("Lost")
    scripted.reload()
    assert asked == ["beforeunload"]

    scripted.locator("#talk").click()
    scripted.fill("#talk textarea", "Ask Bob")
    press(scripted, scripted.locator("button[name=stay]:not([aria-hidden])"))
    assert asked == ["beforeunload"] * 2


def is_check(request):
    return request.method == "POST"


def test_offline_save_shows_error_and_keeps_input(scripted, plan):
    sign_in(scripted, "alice@example.org", f"/plans/{plan.code}/cluster/platform/")
    scripted.context.set_offline(True)
    # Typing and leaving the field each start a check, which writes its own failure message.
    with scripted.expect_event("requestfailed", is_check):
        scripted.fill("[name=cluster-name]", "CLUSTER01")
    with scripted.expect_event("requestfailed", is_check):
        scripted.locator("[name=cluster-name]").blur()
    save = scripted.locator("button[name=stay]:not([aria-hidden])")

    save.click()

    scripted.get_by_text("not saved because the server cannot be reached.").wait_for()
    assert scripted.input_value("[name=cluster-name]") == "CLUSTER01"
    scripted.context.set_offline(False)
    press(scripted, save)
    assert snapshot(PlanRow.objects.get()).cluster.name == "CLUSTER01"


@pytest.mark.parametrize("status", [502, 503, 504])
def test_proxy_error_page_counts_as_lost_connection(scripted, plan, status):
    sign_in(scripted, "alice@example.org", f"/plans/{plan.code}/cluster/platform/")
    scripted.route("**/*", lambda route: route.fulfill(status=status, body="<h1>Starting</h1>"))

    scripted.fill("[name=cluster-name]", "CLUSTER01")

    expect(scripted.locator("#connection")).to_contain_text("The server cannot be reached.")


def test_save_keeps_input_if_server_stops_after_last_check(scripted, plan):
    sign_in(scripted, "alice@example.org", f"/plans/{plan.code}/cluster/platform/")
    scripted.fill("[name=cluster-name]", "CLUSTER01")
    scripted.locator("#findings").get_by_text(TOO_LONG).wait_for(state="hidden")
    scripted.route("**/*", lambda route: route.fulfill(status=503, body="<h1>Starting</h1>"))
    save = scripted.locator("button[name=stay]:not([aria-hidden])")

    save.click()

    expect(scripted.locator("#connection")).to_contain_text("Your changes were not saved")
    scripted.unroute("**/*")
    press(scripted, save)
    assert snapshot(PlanRow.objects.get()).cluster.name == "CLUSTER01"


def test_not_saved_message_stays_when_findings_refresh_also_fails_offline(scripted, plan):
    sign_in(scripted, "alice@example.org", f"/plans/{plan.code}/cluster/platform/")
    scripted.context.set_offline(True)
    scripted.locator("button[name=stay]:not([aria-hidden])").click()
    message = scripted.locator("#connection")
    expect(message).to_contain_text("Your changes were not saved")

    with scripted.expect_event("requestfailed", is_check):
        scripted.fill("[name=cluster-name]", "CLUSTER01")
    with scripted.expect_event("requestfailed", is_check):
        scripted.locator("[name=cluster-name]").blur()

    expect(message).to_contain_text("Your changes were not saved")


def test_save_succeeds_after_signing_in_again_in_other_tab(scripted, plan):
    sign_in(scripted, "alice@example.org", f"/plans/{plan.code}/cluster/platform/")
    scripted.fill("[name=cluster-name]", "CLUSTER01")
    other = scripted.context.new_page()
    other.goto("/plans/")
    press(other, other.get_by_role("button", name="Sign out"))
    other.goto("/account/login/")
    other.fill("[name=login]", "alice@example.org")
    other.fill("[name=password]", PASSWORD)
    press(other, other.get_by_role("button", name="Sign in", exact=True))

    press(scripted, scripted.locator("button[name=stay]:not([aria-hidden])"))

    assert snapshot(PlanRow.objects.get()).cluster.name == "CLUSTER01"


def test_link_to_field_anchor_focuses_input(scripted, plan):
    add_session(scripted, "alice@example.org")

    scripted.goto(f"/plans/{plan.code}/cluster/platform/#div_id_cluster-name")

    expect(scripted.locator("[name=cluster-name]")).to_be_focused()


@in_both_modes
def test_findings_panel_shows_form_or_link_for_accepting_finding_but_not_both(page, plan):
    sign_in(page, "alice@example.org", f"/plans/{plan.code}/cluster/platform/")
    panel = page.locator("#findings")

    forms = panel.locator(".accept:visible").count()
    links = panel.get_by_role("link", name="Accept on the Findings page").count()

    assert (forms > 0) is not (links > 0)
    if links:
        press(page, panel.get_by_role("link", name="Accept on the Findings page").first)
        assert "/findings/#f-" in page.url
        assert page.locator(f"#{page.url.partition('#')[2]}").is_visible()


@in_both_modes
def test_link_to_folded_field_opens_its_group(page, plan):
    add_session(page, "alice@example.org")

    page.goto(f"/plans/{plan.code}/servers/nodes/1/#div_id_item-processor_slat")

    expect(page.locator("[name=item-processor_slat]")).to_be_in_viewport()
    expect(page.locator("[name=item-chassis]")).to_be_hidden()
