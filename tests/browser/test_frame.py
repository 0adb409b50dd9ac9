"""Browser tests that no input is lost on leaving a step through the frame, or on the Dates page."""

import pypdf
import pytest
from django.urls import reverse
from playwright.sync_api import expect

from planner.engine.core.running.baseline import start_change
from planner.engine.designer.quick_start import quick_start
from planner.engine.documents.optional_chapters import CHAPTERS
from planner.engine.schema import ClosedDates
from planner.services.background import jobs, worker
from planner.services.documents import exports
from planner.services.plans.saving import create_plan
from tests.browser.conftest import add_session, sign_in
from tests.browser.walk import press
from tests.support.kept_hosts import one_kept_host
from tests.support.projects import a_running_project
from tests.support.stored import now

pytestmark = [
    pytest.mark.browser,
    pytest.mark.very_slow,
    pytest.mark.django_db(transaction=True),
    pytest.mark.parametrize("page", ["script"], indirect=True),
]
STEP = "wizard/addresses/"


@pytest.fixture
def row(team, alice):
    return create_plan(team=team, plan=quick_start({"nodes": 2}), by=alice)


def test_every_kind_of_link_saves_the_step(page, team, alice):
    today, row, other = a_running_project(team, alice, start_change, start_change)
    root = row.get_absolute_url()
    exits = [  # the menu to open, the link and where it leads
        (None, "Checks", f"{root}findings/"),
        (None, "Certification", f"{root}wizard/certification/"),
        ("More options", "Each IP address", f"{root}networks/interfaces/"),
        (None, "Share", f"{root}access/"),
        (None, "Plans", "/plans/"),
        ("Alice", "Help", "/guide/#planning-networks-and-switches"),
        ("Alice", "Account", "/account/"),
        ("Option A", "Option B", other.get_absolute_url() + STEP),
        (None, "Today", today.get_absolute_url() + STEP),
    ]
    frame = page.get_by_role("banner").or_(page.get_by_role("navigation"))
    add_session(page, alice.email)

    for number, (menu, link, target) in enumerate(exits, start=1):
        servers = (f"192.0.2.{number}", "192.0.2.53")
        page.goto(root + STEP)
        page.get_by_label("DNS servers").fill(", ".join(servers))
        if menu == "More options":
            page.get_by_text(menu).click()
        elif menu:
            frame.get_by_role("button", name=menu).click()
        press(page, frame.get_by_role("link", name=link))

        expect(page).to_have_url(target)
        assert now(row).directory.dns_servers == servers, link


def test_download_contains_the_answer_that_was_just_typed(page, row, team, alice):
    team.plans.update(left_out=list(CHAPTERS))  # A short PDF is enough.
    sign_in(page, alice.email, row.get_absolute_url() + STEP)
    page.get_by_label("Cluster name").fill("JUSTTYPED")

    with page.expect_download(timeout=120_000) as download:
        press(page, page.get_by_role("button", name="Download build plan"))
        page.get_by_text("The background service is not responding.").wait_for()
        worker.run_batch()

    sheets = pypdf.PdfReader(download.value.path()).pages
    assert any("JUSTTYPED" in sheet.extract_text() for sheet in sheets)
    expect(page).to_have_url(row.get_absolute_url() + STEP)


def test_download_in_the_phone_menu_is_for_the_answer_that_was_just_typed(page, row, alice):
    page.set_viewport_size({"width": 390, "height": 900})
    sign_in(page, alice.email, row.get_absolute_url() + STEP)
    page.get_by_label("Cluster name").fill("JUSTTYPED")
    page.get_by_role("button", name="Menu").click()

    with page.expect_download():
        press(page, page.get_by_role("button", name="Download build plan"))
        page.get_by_text("The background service is not responding.").wait_for()
        row.refresh_from_db()
        exports.store_document(jobs.claim_job(exports.current_export(row)), b"%PDF-")

    assert now(row).cluster.name == "JUSTTYPED"
    expect(page).to_have_url(row.get_absolute_url() + STEP)


def test_invalid_answer_keeps_the_step_open(page, row, alice):
    before = now(row)
    sign_in(page, alice.email, row.get_absolute_url() + STEP)
    page.get_by_label("LAN subnet").fill("10.20.10.0/33")

    for role, name in (("link", "Plans"), ("button", "Download build plan")):
        press(page, page.get_by_role("banner").get_by_role(role, name=name))

        expect(page.locator(".error-summary")).to_contain_text("LAN subnet: Enter a subnet")
        expect(page.get_by_label("LAN subnet")).to_have_value("10.20.10.0/33")
    assert now(row) == before


def test_dates_survive_a_reversed_period(page, team, alice):
    row = create_plan(team=team, plan=one_kept_host(), by=alice)
    before = now(row)
    save = page.get_by_role("button", name="Save")
    errors = page.locator(".error-summary")
    sign_in(page, alice.email, reverse("plan-tasks-window", args=[row.code]))
    page.get_by_label("Monday").check()
    page.get_by_label("Starts at").fill("18:00")
    page.get_by_label("Hours").fill("8")
    page.select_option("[name=holidays]", "DE")
    page.select_option("[name=holiday_region]", "DE-BY")
    period = page.get_by_role("group", name="Closed period 1")
    last_day = period.get_by_label("To (optional)")
    period.get_by_label("From").fill("2033-04-25")
    last_day.fill("2033-03-27")
    period.get_by_label("Reason").fill("Audit")
    press(page, save)

    errors.get_by_role("link", name="Closed period 1, To").click()
    expect(last_day).to_be_focused()
    expect(last_day).to_have_value("2033-03-27")
    assert now(row) == before
    last_day.fill("2033-04-27")
    press(page, save)

    work = now(row).work
    assert work.closed == (
        ClosedDates(name="Audit", first_day="2033-04-25", last_day="2033-04-27"),
    )
    assert (work.window.days, work.window.starts, work.window.hours) == (("monday",), "18:00", 8)
    assert work.holidays == "DE-BY"
