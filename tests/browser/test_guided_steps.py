"""Browser test of an engineer who copies commands and ticks build steps on a phone."""

import pytest
from django.urls import reverse
from playwright.sync_api import expect

from planner.engine.designer.quick_start import quick_start
from planner.engine.documents.build_progress import all_tasks
from tests.browser.conftest import sideways_px, sign_in
from tests.support.jobs import job_at

pytestmark = [
    pytest.mark.browser,
    pytest.mark.very_slow,
    pytest.mark.django_db(transaction=True),
    pytest.mark.usefixtures("stub_proposal_pdf"),
]

DISPLAYED_LINES = "code => code.clientHeight / parseFloat(getComputedStyle(code).lineHeight)"


def selected_number(page):
    return page.locator("#ticks [aria-current=step] > span").first


def expect_ticks_to_fail(page, step, reason):
    """Try to tick the selected step with the button, and then with its checkbox in the list."""
    message = page.locator("#connection")
    checkbox = page.get_by_label(f"Mark as done: {step.number} {step.title}")
    address = page.url
    for controls in (
        [page.get_by_role("button", name="next step")],
        [page.get_by_role("button", name="All steps"), checkbox],
    ):
        message.evaluate("message => message.replaceChildren()")
        for control in controls:
            control.click()

        expect(message).to_contain_text(f"This was not saved. {reason}")
        expect(message).to_be_in_viewport()
        expect(checkbox).not_to_be_checked()
        expect(selected_number(page)).to_have_text(step.number)
        assert page.url == address


def test_commands_are_copied_and_ticks_are_saved_or_reported_on_a_phone(scripted, team, alice):
    page = scripted
    row = job_at("design", team, alice, quick_start({"nodes": 2}))
    steps = [task for task in all_tasks(row.document) if task.step]
    at = next(index for index, task in enumerate(steps) if task.key == "compare-nodes")
    step, following = steps[at : at + 2]
    page.set_viewport_size({"width": 390, "height": 844})
    page.context.grant_permissions(["clipboard-read", "clipboard-write"])
    url = reverse("plan-steps", args=[row.code], query={"at": step.number})
    sign_in(page, alice.email, url)
    code = page.locator("#selected-step .step-code")

    page.locator("#selected-step .step-code + button", has_text="Copy").click()

    expect(page.get_by_role("button", name="Copied")).to_be_visible()
    lines = step.step.commands
    assert page.evaluate("navigator.clipboard.readText()") == "\n".join(lines)
    assert code.evaluate(DISPLAYED_LINES) > len(lines) + 1  # The padding is less than one line.
    assert code.evaluate("code => code.scrollWidth - code.clientWidth") == sideways_px(page) == 0

    mark = page.get_by_role("banner").locator("[data-stage=build]")
    expect(mark).to_have_attribute("data-state", "ahead")
    loads = []
    page.on("load", lambda page: loads.append(page.url))
    page.get_by_role("button", name="Done, next step").click()

    expect(selected_number(page)).to_have_text(following.number)
    expect(mark).to_have_attribute("data-state", "current")
    expect(page.locator("#stops")).to_contain_text(f"1 of {len(steps)} steps done")

    page.context.set_offline(True)
    expect_ticks_to_fail(page, following, "The server did not respond.")
    page.context.set_offline(False)
    tick_url = f"**{reverse('plan-steps-tick', args=[row.code])}"
    page.route(tick_url, lambda route: route.fulfill(status=500))
    expect_ticks_to_fail(page, following, "The server did not respond.")
    page.unroute(tick_url)
    page.context.clear_cookies(name="sessionid")
    expect_ticks_to_fail(page, following, "You have been signed out.")

    assert set(row.step_records.values_list("step", flat=True)) == {step.number}
    assert loads == []


def open_step_for_each_node(page, team, alice):
    row = job_at("design", team, alice, quick_start({"nodes": 3}))
    step = next(
        task for task in all_tasks(row.document) if len(task.nodes) == 3 and not task.is_done_once
    )
    url = reverse("plan-steps", args=[row.code], query={"at": step.number})
    sign_in(page, alice.email, url)
    return row, step


def test_taps_during_a_slow_request_are_all_saved(scripted, team, alice):
    page = scripted
    row, step = open_step_for_each_node(page, team, alice)
    following = all_tasks(row.document)[0]
    held = []
    page.route(
        "**" + reverse("plan-steps-tick", args=[row.code]),
        lambda route: held.append(route),
        times=1,
    )

    page.get_by_role("button", name="HV01", exact=True).click()
    page.get_by_role("button", name="HV02", exact=True).click()
    page.get_by_label(f"Mark as done: {following.number} ").dispatch_event("click")
    held[0].continue_()

    expect(page.locator(f"#{following.anchor} .is-done")).to_be_attached()
    recorded = set(row.step_records.values_list("step", "node"))
    assert {node for number, node in recorded if number == step.number} == {"HV01", "HV02"}


def test_tick_that_gets_no_answer_is_undone(scripted, team, alice):
    page = scripted
    row, step = open_step_for_each_node(page, team, alice)
    assert 0 < page.evaluate("htmx.config.timeout") < 60_000
    page.evaluate("htmx.config.timeout = 300")
    page.route("**" + reverse("plan-steps-tick", args=[row.code]), lambda route: None)
    checkbox = page.get_by_label(f"Mark as done: {step.number} ")

    checkbox.click()

    expect(page.locator("#connection")).to_contain_text("This was not saved.")
    expect(checkbox).not_to_be_checked()
