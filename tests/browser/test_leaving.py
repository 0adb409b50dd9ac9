"""Leaving a page under Design saves it."""

import re
from dataclasses import replace

import pytest
from playwright.sync_api import expect

from planner.engine.core.paths import with_value
from planner.engine.schema import MaintenanceWindow
from planner.models import Plan as PlanRow, StepRecord
from planner.services.plans.saving import create_plan, save_plan
from tests.browser.conftest import add_session
from tests.browser.entering import ask
from tests.browser.walk import press
from tests.support.kept_hosts import one_kept_host
from tests.support.released_proposals import release_offer
from tests.support.stored import now

pytestmark = [
    pytest.mark.browser,
    pytest.mark.django_db(transaction=True),
    pytest.mark.usefixtures("stub_proposal_pdf"),
]

VLAN = "[name='networks-0-vlan']"


@pytest.fixture
def row(team, alice):
    window = MaintenanceWindow(days=("saturday",), starts="08:00", hours=10)
    plan = with_value(one_kept_host(), "work/window", window)
    vms = tuple(replace(plan.vms[0], name=name, count=1) for name in ("DC", "SQL"))
    return create_plan(team=team, plan=replace(plan, vms=vms), by=alice)


@pytest.fixture
def page(scripted, row):
    scripted.on("dialog", lambda dialog: pytest.fail("The browser asked before leaving."))
    add_session(scripted, "alice@example.org")
    return scripted


def visit(page, row, path):
    page.goto(row.get_absolute_url() + path)


def leave(page, name=None):
    """Follow the named link, or else the client's name in the header."""
    link = page.get_by_role("link", name=name, exact=True) if name else page.locator(".plan-name")
    press(page, link.first)


def version(row):
    return PlanRow.objects.get(pk=row.pk).version


@pytest.mark.very_slow
def test_each_kind_of_page_is_saved_through_each_kind_of_link(page, row):
    journeys = [  # a grid, a form, the address matrix, an item, the dates and the method
        ("networks/networks/", VLAN, "77", ".plan-areas a >> text=Checks", "findings/"),
        ("cluster/operation/", "[name$='growth_percent']", "41", "#stop-nodes", "wizard/nodes/"),
        ("networks/interfaces/", ".cell[name$='-address']", "", ".back-link", "wizard/addresses/"),
        ("servers/nodes/1/", "[name='item-serial']", "S-1", ".save-assumed a", "questions/"),
        ("tasks/window/", "[name=hours]", "9", ".detail-tabs a >> text=Waves", "move/"),
        ("tasks/migration/", "[name=setup_hours]", "6", ".plan-home", "/plans/"),
    ]
    for path, field, value, link, destination in journeys:
        visit(page, row, path)
        edited = page.locator(field).first
        value = value or edited.input_value().rpartition(".")[0] + ".199"
        edited.fill(value)
        press(page, page.locator(link))

        assert page.url.partition("#")[0].endswith(destination), path
        expect(page.get_by_role("button", name="Undo")).to_be_visible()
        visit(page, row, path)
        expect(page.locator(field).first).to_have_value(value)


def test_table_that_was_only_opened_or_was_discarded_saves_nothing(page, row):
    visit(page, row, "networks/networks/")
    expect(page.get_by_role("link", name="Discard changes")).to_be_hidden()
    leave(page)
    visit(page, row, "networks/networks/")
    saved_vlan = page.input_value(VLAN)
    page.fill(VLAN, "77")
    leave(page, "Discard changes")

    expect(page.locator(VLAN)).to_have_value(saved_vlan)
    assert version(row) == row.version


@pytest.mark.very_slow
def test_invalid_cell_and_conflict_keep_the_page_open(page, row, bob):
    visit(page, row, "networks/networks/")
    page.fill(VLAN, "many")
    leave(page)
    expect(page.locator(VLAN)).to_have_attribute("aria-invalid", "true")

    lan, *others = row.document.networks
    theirs = replace(row.document, networks=(replace(lan, vlan=88), *others))
    save_plan(row=row, plan=theirs, version=row.version, by=bob)
    page.fill(VLAN, "77")
    for _ in range(2):  # The conflict stays until a value is selected.
        leave(page)
        expect(page.locator("#conflict")).to_be_visible()
    page.get_by_role("radio", name="Your value").check()
    leave(page)

    assert page.url.endswith(row.get_absolute_url())
    assert now(row).networks[0].vlan == 77


@pytest.mark.very_slow
def test_removed_row_can_be_restored_and_does_not_mislead_the_link_of_the_next(page, row):
    visit(page, row, "requirements/")
    page.get_by_role("checkbox", name="Remove DC").check()
    leave(page, "More settings for SQL")

    expect(page.locator("h1")).to_have_text("SQL")
    assert [vm.name for vm in now(row).vms] == ["SQL"]
    press(page, page.get_by_role("button", name="Undo"))
    assert [vm.name for vm in now(row).vms] == ["DC", "SQL"]


@pytest.mark.very_slow
def test_search_saves_the_table_and_a_published_plan_is_not_resized(page, row, alice):
    vms = tuple(replace(row.document.vms[0], name=f"VM{number}") for number in range(120))
    row = save_plan(row=row, plan=replace(row.document, vms=vms), version=row.version, by=alice)
    release_offer({"A": row}, {"A": row.document}, alice)
    visit(page, row, "requirements/")
    page.fill("[name='vms-0-memory_gib']", "900")
    page.fill("#find-vms", "VM59")
    press(page, page.get_by_role("button", name="Search", exact=True))

    expect(page.locator("[name='vms-0-name']")).to_have_value("VM59")
    assert now(row).vms[0].memory_gib == 900
    assert now(row).nodes == row.document.nodes


@pytest.mark.very_slow
def test_answers_are_discarded_at_the_question_about_the_client(scripted, team, alice):
    row = ask(scripted, team, alice)
    scripted.get_by_role("radio", name="A different client").check()
    leave(scripted, "Discard changes")

    assert now(row).client.name == "Nordsee Logistics"


@pytest.mark.very_slow
def test_browser_warns_about_rows_that_have_not_been_pasted(scripted, row):
    add_session(scripted, "alice@example.org")
    visit(scripted, row, "requirements/")
    scripted.get_by_text("Paste from Excel").click()
    scripted.get_by_label("Rows to paste").fill("WEB\t1\t2\t8")
    scripted.once("dialog", lambda dialog: dialog.dismiss())

    with scripted.expect_event("dialog"):
        scripted.locator(".plan-name").click(no_wait_after=True)

    assert version(row) == row.version


@pytest.mark.very_slow
def test_ticked_step_is_saved_before_the_steps_are_left(page, row):
    visit(page, row, "documents/progress/")
    page.locator("#ticks [name=done]").first.click()
    expect(page.locator("h1")).to_have_text(re.compile(r"\b1 of \d+ steps done"))
    page.locator("#dates > summary").click()
    leave(page, "Dates")

    assert page.url.endswith("tasks/window/")
    assert StepRecord.objects.filter(plan=row).count() == 1
