"""Browser tests that the errors of a rejected wizard step follow the user's corrections."""

import pytest
from django.urls import reverse
from playwright.sync_api import expect

from planner.engine.designer.answering import derive
from planner.engine.designer.questions.answers import default_answers
from planner.services.plans.saving import create_plan
from tests.browser.conftest import sign_in
from tests.browser.walk import next_button, press

pytestmark = [pytest.mark.browser, pytest.mark.very_slow, pytest.mark.django_db(transaction=True)]

ERROR_MARKS = (
    ".error-summary, .invalid-feedback, .is-invalid, [aria-invalid], [aria-describedby*=_error]"
)


@pytest.fixture
def row(alice, team):
    return create_plan(team=team, plan=derive(default_answers()), by=alice)


def open_step(page, row, slug):
    sign_in(page, "alice@example.org", reverse("plan-wizard", args=[row.code, slug]))


def test_each_error_disappears_when_it_is_corrected(scripted, row):
    open_step(scripted, row, "addresses")
    dns = scripted.get_by_label("DNS servers")
    domain = scripted.locator("[name=domain]")
    dns.fill("dc01")
    domain.fill("two words")
    press(scripted, next_button(scripted))
    errors = scripted.locator(".error-summary li, .invalid-feedback")
    expect(errors).to_have_count(4)

    domain.fill("corp.example")
    expect(errors).to_contain_text(["dc01", "dc01"])
    expect(errors).to_have_count(2)
    dns.fill("dc02")
    expect(errors).to_contain_text(["dc02", "dc02"])
    dns.fill("10.0.0.53")

    expect(scripted.locator(ERROR_MARKS)).to_have_count(0)
    expect(dns).to_be_focused()
    assert scripted.title().startswith("Step")


def test_errors_in_a_table_stay_marked_until_they_are_corrected(scripted, row):
    open_step(scripted, row, "workload")
    cells = scripted.locator("#answers td input[inputmode]:visible").all()[:5]
    values = [cell.input_value() for cell in cells]
    for cell in cells:
        cell.fill("many")
    press(scripted, next_button(scripted))

    cells[0].fill(values[0])
    expect(scripted.locator(".invalid-feedback")).to_have_count(4)
    expect(scripted.locator("[aria-invalid]")).to_have_count(4)
    for cell, value in zip(cells, values, strict=True):
        cell.fill(value)

    expect(scripted.locator(ERROR_MARKS)).to_have_count(0)


def test_conflict_with_a_colleague_outlasts_a_live_check(scripted, row):
    other_tab = scripted.context.new_page()
    open_step(scripted, row, "addresses")
    other_tab.goto(scripted.url)
    for page, domain in ((other_tab, "one.example"), (scripted, "two.example")):
        page.fill("[name=domain]", domain)
        press(page, next_button(page))

    scripted.get_by_label("DNS servers").fill("dc01")

    expect(scripted.locator("#checks")).to_contain_text("dc01")
    expect(scripted.locator(".error-summary")).to_contain_text("one.example")
