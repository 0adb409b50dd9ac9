"""Browser tests of the wizard's live updates, navigation and accessibility."""

import pytest
from django.urls import reverse
from playwright.sync_api import expect

from planner.engine.designer.answering import answers_of, derive
from planner.engine.designer.questions.answers import default_answers
from planner.engine.designer.quick_start import quick_start
from planner.models import Plan as PlanRow
from planner.services.plans.saving import create_plan
from planner.services.plans.stored_plan import snapshot
from planner.web.parts.wizard_steps.steps import LAST, STEPS, WITH_QUESTIONS
from tests.browser.conftest import barriers, find_message, sign_in
from tests.browser.entering import open_step, with_script, without_script
from tests.browser.walk import (
    choose,
    download_button,
    go_to_next_step,
    go_to_step,
    next_button,
    press,
)
from tests.support.builders import example
from tests.web.design.pages import step_after

pytestmark = [pytest.mark.browser, pytest.mark.very_slow, pytest.mark.django_db(transaction=True)]

MAX_TABS = 60
# axe does not report these, although a label then names the wrong field.
REPEATED_IDS = """() => Array.from(document.querySelectorAll("[id]"), (each) => each.id)
  .filter((id, index, all) => all.indexOf(id) < index)"""


@pytest.fixture
def row(alice, team):
    return create_plan(team=team, plan=derive(default_answers()), by=alice)


def drawing(page):
    return page.locator("#drawing svg:visible").first


def tab_to(page, control):
    """Press Tab until the control has the focus."""
    for _ in range(MAX_TABS):
        page.keyboard.press("Tab")
        if control.and_(page.locator(":focus")).count():
            return
    pytest.fail(f"The Tab key does not reach {control}")


def press_enter(page):
    with page.expect_navigation():
        page.keyboard.press("Enter")


@with_script
def test_drawing_and_checks_follow_typing_without_moving_focus_or_saving(page, row):
    open_step(page, row, "workload")
    page.get_by_label("Small: quantity").fill("40")
    expect(page.locator("#drawing .figures dd").first).to_have_text("48")
    expect(page.get_by_label("Small: quantity")).to_be_focused()

    open_step(page, row, "addresses")
    subnet, checks = page.get_by_label("LAN subnet"), page.get_by_role("list", name="Checks")

    subnet.fill("10.20.30.0/")
    expect(checks).to_contain_text("Enter a subnet")
    page.keyboard.type("24")
    expect(drawing(page)).to_contain_text("10.20.30.0/24")
    expect(page.get_by_role("region", name="Resulting addresses")).to_contain_text("10.20.30.11")
    expect(subnet).to_be_focused()
    expect(subnet).not_to_have_attribute("aria-invalid", "true")

    open_step(page, row, "networking")
    page.get_by_label("NIC3: Heartbeat").check()
    for each in (checks, page.locator("#findings-said")):
        expect(each).to_contain_text("carries both iSCSI and heartbeat traffic")
    expect(page.get_by_label("NIC3: Heartbeat")).to_be_focused()
    assert PlanRow.objects.get().version == row.version


@with_script
def test_wizard_can_be_completed_by_keyboard(page, alice, team):
    sign_in(page, alice.email)
    tab_to(page, page.get_by_label("Client (optional)"))
    page.keyboard.type("Contoso")
    press_enter(page)
    radio_by_step = {
        "workload": "growth",
        "nodes": "nodes",
        "storage": "storage",
        "networking": "switches",
        "addresses": "domain_controllers",
        "certification": "server_1_status",
    }
    for step in WITH_QUESTIONS[1:]:
        if name := radio_by_step.get(step.slug):
            tab_to(page, page.locator(f"[name={name}]"))
            page.keyboard.press("ArrowRight")
        tab_to(page, next_button(page))
        press_enter(page)
    tab_to(page, download_button(page))

    plan = snapshot(PlanRow.objects.get())
    assert (plan.client.name, plan.capacity.growth_percent_per_year) == ("Contoso", 5)
    assert (len(plan.nodes), plan.storage.type) == (4, "fibre_channel")
    assert (answers_of(plan).switches, answers_of(plan).domain_controllers) == (1, "inside")
    assert plan.nodes[0].certification.status == "certified"


@without_script
def test_dependent_questions_and_check_button_work_without_javascript(page, row):
    open_step(page, row, "storage")
    hba_ports = page.get_by_role("group", name="HBA ports per node")
    drives, capacity = (
        page.get_by_label("Capacity drives per node"),
        page.get_by_label("Usable capacity"),
    )
    page.get_by_text("More options").click()
    shown = {}
    for storage in ("iSCSI", "Storage Spaces Direct", "Fibre Channel"):
        choose(page, "Storage type", storage)
        shown[storage] = [each.is_visible() for each in (capacity, drives, hba_ports)]
    assert shown == {
        "iSCSI": [True, False, False],
        "Storage Spaces Direct": [False, True, False],
        "Fibre Channel": [True, False, True],
    }

    choose(page, "HBA ports per node", "4")
    press(page, page.get_by_role("button", name="Check", exact=True))
    expect(drawing(page)).to_contain_text("Fibre Channel")
    assert PlanRow.objects.get().version == row.version

    go_to_next_step(page)
    assert len(snapshot(PlanRow.objects.get()).nodes[0].hbas) == 4


@with_script
def test_error_summary_leads_to_invalid_field_and_other_input_is_kept(page, row):
    open_step(page, row, "addresses")
    page.get_by_label("LAN subnet").fill("10.20.10.0/33")
    page.get_by_label("Active Directory domain").fill("corp.contoso.com")
    press(page, next_button(page))
    assert barriers(page) == {}

    page.get_by_role("link", name="LAN subnet: Enter a subnet").click()
    page.keyboard.press("ControlOrMeta+A")
    page.keyboard.type("10.20.10.0/24")
    press_enter(page)

    assert page.url.endswith(f"/{step_after('addresses')}/")
    plan = snapshot(PlanRow.objects.get())
    assert plan.directory.domain == "corp.contoso.com"
    assert plan.networks_for("management")[0].subnet == "10.20.10.0/24"

    page.go_back()  # to the page that showed the error, which was the response to a POST
    expect(page.get_by_label("LAN subnet")).to_have_value("10.20.10.0/24")


@with_script
def test_back_button_after_first_step_edits_the_same_plan(page, alice, team):
    sign_in(page, alice.email)
    page.get_by_label("Client (optional)").fill("Contoso")
    go_to_step(page, STEPS[1].title)

    page.go_back()
    expect(page.get_by_label("Client (optional)")).to_have_value("Contoso")
    choose(page, "Environment", "Lab")
    go_to_step(page, STEPS[1].title)

    plans = map(snapshot, PlanRow.objects.all())
    assert [(each.client.name, each.environment) for each in plans] == [("Contoso", "lab")]


@with_script
def test_step_is_submitted_only_once(page, row):
    open_step(page, row, "workload")
    page.evaluate(
        """window.sent = 0;
        window.addEventListener("submit", (event) => {
          window.sent += !event.defaultPrevented;
          event.preventDefault();
        })"""
    )
    page.get_by_label("Imported list").check()
    page.get_by_text("Import from RVTools or a list").click()
    next_button(page).click()

    assert page.evaluate("window.sent") == 1


@with_script
def test_every_step_is_accessible_and_shows_its_main_button_on_a_laptop(page, alice, team):
    page.set_viewport_size({"width": 1366, "height": 768})
    sign_in(page, alice.email)
    download = download_button(page)
    found = {}

    for step in STEPS:
        go_to_step(page, step.title)
        assert page.evaluate("scrollY") == 0
        expect(download if step is LAST else next_button(page)).to_be_in_viewport(ratio=1)
        found[step.slug] = barriers(page)
    page.goto(reverse("wizard-all"))
    found["one page"] = barriers(page)
    found["repeated IDs"] = page.evaluate(REPEATED_IDS)

    assert {key: each for key, each in found.items() if each} == {}


@with_script
def test_review_of_redesign_is_accessible_and_saves_it_as_an_option(page, alice, team):
    plan = example("iscsi-2node-2025")
    row = create_plan(team=team, plan=plan, by=alice)
    open_step(page, row, "storage")
    choose(page, "Storage type", "Fibre Channel")
    press(page, next_button(page))
    expect(page.get_by_role("heading", level=1)).to_have_text("Review this change")
    page.get_by_text("All changes to the design and findings").click()
    assert page.evaluate("!dispatchEvent(new Event('beforeunload', {cancelable: true}))")
    assert barriers(page) == {}

    press(page, page.get_by_role("button", name="Save as option B"))

    expect(find_message(page, "Saved as option B.", exact=True)).to_be_visible()
    types = [snapshot(each).storage.type for each in PlanRow.objects.order_by("pk")]
    assert types == ["iscsi", "fibre_channel"]


@with_script
def test_suggestion_follows_other_answers_and_returns_when_cleared(page, row):
    open_step(page, row, "nodes")
    memory = page.get_by_label("Server 1 memory")

    choose(page, "Number of nodes", "2")
    choose(page, "Servers", "I know the servers")
    expect(memory).to_have_attribute("placeholder", "768")

    memory.fill("512")
    expect(memory).to_have_accessible_description("")
    memory.clear()
    expect(memory).to_have_accessible_description("Suggested value: 768")


@with_script
def test_live_part_is_updated_without_replacing_its_focused_field(page, row):
    open_step(page, row, "nodes")
    radio = page.locator("[name=nodes][value='4']").element_handle()

    radio.check()

    expect(drawing(page)).to_contain_text("HV04")
    assert radio.evaluate("(each) => each.checked && each === document.activeElement")


def test_servers_can_be_added_and_removed_by_keyboard(page, row):
    open_step(page, row, "nodes")
    choose(page, "Servers", "I know the servers")
    add = page.get_by_role("button", name="Add a different server")

    tab_to(page, add)
    page.keyboard.press("Enter")
    expect(page.get_by_label("Server 2 quantity")).to_be_focused()
    page.keyboard.type("2")
    page.keyboard.press("Shift+Tab")  # to the first row's Remove button
    page.keyboard.press("Enter")
    expect(add).to_be_focused()
    tab_to(page, page.get_by_label("The client already owns these servers"))
    page.keyboard.press("Space")
    press_enter(page)

    assert page.url.endswith("/storage/")
    assert [node.owned for node in snapshot(PlanRow.objects.get()).nodes] == [True, True]


@with_script
def test_spreadsheet_rows_can_be_pasted_into_the_vm_table(page, row):
    open_step(page, row, "workload")
    page.context.grant_permissions(["clipboard-write"])
    rows = "SQL\t2\t8\t64\t500\nWeb\t7\t2\t4\t80\n"
    page.evaluate("text => navigator.clipboard.writeText(text)", rows)

    page.get_by_label("Large: name").press("Control+V")

    expect(page.get_by_label("New size: quantity")).to_have_value("7")
    expect(page.get_by_label("Large: name")).to_have_value("SQL")
    expect(page.get_by_label("Large: name")).to_be_focused()


@with_script
def test_steps_with_two_rooms_are_accessible_at_both_widths(page, row):
    open_step(page, row, "project")
    expect(page.get_by_label("First room")).to_be_hidden()
    page.locator("#div_id_rooms label", has_text="Two").click()
    page.get_by_label("First room").fill("North")
    expect(drawing(page)).to_contain_text("North")

    for step in STEPS:
        page.wait_for_url(f"**/{step.slug}/")
        if step.slug == "nodes":
            page.get_by_text("I know the servers").click()
        assert barriers(page, on_phone=True) == {}
        if step is not LAST:
            page.get_by_role("button", name="Next:").click()


@with_script
def test_typing_while_a_row_is_added_stays_in_its_field(page, row):
    open_step(page, row, "networking")
    name = page.get_by_label("Card 1 name")
    held = []
    page.route("**/networking/", lambda route: held.append(route), times=1)

    page.get_by_role("button", name="Add a card").click(no_wait_after=True)
    name.fill("Onboard ")
    held[0].continue_()
    expect(page.get_by_label("Card 3 name")).to_be_visible()
    page.keyboard.type("LOM")

    expect(name).to_have_value("Onboard LOM")
    expect(page.get_by_label("Card 3 name")).to_have_value("")
    page.get_by_role("button", name="Add a card").click()
    expect(page.get_by_label("Card 4 name")).to_be_focused()


@with_script
def test_model_and_processor_can_be_read_in_full(page, team, alice):
    server = "Lenovo ThinkSystem SR650 V3, Intel Xeon Platinum 8462Y+, 2 x 32 cores, 512 GB"
    row = create_plan(team=team, plan=quick_start({"server": server, "rooms": 2}), by=alice)
    page.set_viewport_size({"width": 1440, "height": 900})

    open_step(page, row, "nodes")

    for label in ("Server 1 model", "Server 1 processor"):
        assert page.get_by_label(label).evaluate("e => e.value && e.scrollWidth <= e.clientWidth")
