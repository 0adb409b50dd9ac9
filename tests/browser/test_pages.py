import re
from dataclasses import replace

import pytest
from playwright.sync_api import expect

from planner.engine import plan_json
from planner.engine.core.plan import Plan
from planner.engine.rules import check
from planner.services.plans.saving import create_plan
from planner.services.projects.stages import enter_stage
from planner.services.teams import teams
from planner.web.parts.grid.sections import PLAN_SECTIONS
from tests.browser.conftest import add_session, barriers, sign_in, violations
from tests.browser.walk import press, save
from tests.support.builders import EXAMPLES, example
from tests.support.jobs import complete_steps, job_at
from tests.support.orders import Order
from tests.support.projects import reloaded
from tests.web.proposal.prices.costs import QUOTE

pytestmark = [pytest.mark.browser, pytest.mark.django_db(transaction=True)]

PUBLIC = ["/account/login/", "/guide/", "/rules/", "/rules/certification.not-certified/"]
ITEMS = [
    "networks/networks/1/",
    "networks/switches/new/",
    "servers/nodes/1/",
    "networks/nodes/1/",
    "storage/arrays/1/",
    "storage/volumes/1/",
    "requirements/vms/1/",
]
ANALYSES = [
    "capacity/?down=HV01",
    "failures/?lose=node:HV02",
    "failures/?how=drain",
]


@pytest.fixture
def plan(alice, team):
    """Return a plan with findings of every level, kept small because long pages check slowly."""
    plan = plan_json.loads((EXAMPLES / "iscsi-2node-2025.json").read_bytes())
    one, other = plan.nodes
    interfaces = (one.interfaces[0], *other.interfaces[1:])
    other = replace(other, interfaces=interfaces, memory_gib=None, certification=None)
    storage = replace(plan.storage, mpio=replace(plan.storage.mpio, enabled=False))
    capacity = replace(plan.capacity, node_failures_to_tolerate=0)
    nodes = (replace(one, edition="standard"), other)
    plan = replace(plan, nodes=nodes, storage=storage, capacity=capacity)
    assert all(check(plan).counts.values())
    return create_plan(team=team, plan=plan, by=alice)


@pytest.mark.very_slow
@pytest.mark.parametrize("address", PUBLIC)
def test_public_pages_pass_accessibility_checks(scripted, alice, address):
    scripted.goto(address)

    assert barriers(scripted) == {}


@pytest.mark.parametrize("width", [pytest.param(1440, marks=pytest.mark.very_slow), 390])
def test_rules_page_starts_collapsed_and_link_to_rule_expands_its_group(page, alice, width):
    page.set_viewport_size({"width": width, "height": 900})
    page.goto("/rules/")
    height = page.evaluate("document.documentElement.scrollHeight")

    page.goto("/rules/#witness.usb-too-early")

    expect(page.get_by_text("witness.usb-too-early", exact=True)).to_be_in_viewport()
    assert height < 5000


def test_setup_page_passes_accessibility_checks(scripted, db):
    scripted.goto("/setup/")

    assert scripted.locator("[name=code]").count() == 1
    assert violations(scripted) == []


def test_invitation_page_passes_accessibility_checks(scripted, alice, team):
    token = teams.invite(team=team, email="carol@example.org", role="editor", by=alice)

    scripted.goto(f"/join/{token}/")

    assert scripted.locator("[name=password]").count() == 1
    assert violations(scripted) == []


@pytest.mark.very_slow
@pytest.mark.parametrize("part", range(3))
def test_signed_in_pages_are_accessible_without_horizontal_scrolling(scripted, plan, part):
    add_session(scripted, "alice@example.org")
    start = f"/plans/{plan.code}/"
    steps = [
        *(section.path(section.tabs[0]) for section in PLAN_SECTIONS),
        "proposal/",
        "questions/hardware/",
        "findings/",
        "questions/",
        "validation/",
        "documents/",
        "access/",
        "duplicate/?whom=other",
    ]
    pages = ["/plans/", "/plans/new/", "/teams/", f"/teams/{plan.team_id}/", start]
    pages += [start + each for each in (*steps, *ANALYSES, *ITEMS, "delete/", "duplicate/")]
    pages += [f"{start}networks/networks/1/remove/", "/account/password/", "/nowhere/"]
    pages += [f"/teams/{plan.team_id}/{each}/" for each in ("activity", "clients", "branding")]
    pages += ["/account/", "/account/sessions/", "/account/passkeys/"]

    scripted.set_viewport_size({"width": 1440, "height": 900})
    found = {}
    for address in pages[part::3]:
        answer = scripted.goto(address)
        assert answer.status == (404 if address == "/nowhere/" else 200), address
        found[address] = barriers(scripted)

    assert {key: each for key, each in found.items() if each} == {}


@pytest.mark.very_slow
@pytest.mark.usefixtures("stub_proposal_pdf")
@pytest.mark.parametrize("page", ["script"], indirect=True)
def test_pages_of_a_job_with_a_risk_are_accessible_at_each_stage(page, team, alice):
    row = job_at("design", team, alice)
    order = Order(row, alice)
    sign_in(page, alice.email, order.url("plan-proposal-send"))
    expect(page.get_by_role("list", name="What to check")).to_contain_text("all VMs stop")
    found = {"send": barriers(page)}

    order.accept()
    page.goto(order.url("plan-proposal"))
    expect(page.locator("h1")).to_contain_text("accepted the proposal")
    found["accepted"] = barriers(page)
    page.goto(order.url("plan-findings"))
    press(page, page.locator("a[href*='/findings/fix/']").first)
    expect(page.locator("h1")).to_have_text("Review this fix")
    found["fix"] = barriers(page)
    for route in ("plan", "plan-order", "plan-acceptance-tests", "plan-handover"):
        page.goto(order.url(route))
        found[route] = barriers(page)
    press(page, page.get_by_role("button", name="Mark as in operation"))
    expect(page.locator("h1")).to_have_text("Mark as in operation although work is open?")
    found["open work"] = barriers(page)
    complete_steps(row, alice, slice(12))
    page.goto(order.url("plan-steps"))
    expect(page.get_by_role("button", name="Copy").first).to_be_visible()
    found["steps"] = barriers(page)
    page.set_viewport_size({"width": 390, "height": 844})
    page.get_by_role("button", name="All steps").click()
    found["all steps on a phone"] = barriers(page)
    page.set_viewport_size({"width": 1440, "height": 900})

    running = job_at("design", team, alice)
    complete_steps(running, alice, slice(1))
    enter_stage(row=reloaded(running), stage="operation", by=alice)
    page.goto(f"{running.get_absolute_url()}proposal/")
    expect(page.locator("h1")).to_have_text("This cluster is in operation")
    found["in operation"] = barriers(page)
    press(page, page.get_by_role("link", name="Plan a change"))
    expect(page.locator("h1")).to_have_text("What should change?")
    found["change"] = barriers(page)

    assert {name: each for name, each in found.items() if each} == {}


@pytest.mark.very_slow
@pytest.mark.parametrize("page", ["script"], indirect=True)
def test_cost_comparison_and_import_of_a_quote_are_accessible(page, team, alice):
    plan = replace(example("iscsi-2node-2025"), scenario="vmware_migration")
    order = Order(create_plan(team=team, plan=plan, by=alice), alice)
    sign_in(page, alice.email, order.url("plan-proposal-costs"))
    expect(page.locator("[name=vmware_total]")).to_be_visible()
    found = {"costs": barriers(page)}

    page.goto(order.url("plan-proposal-quote"))
    found["quote"] = barriers(page)
    page.fill("[name=text]", QUOTE)
    press(page, page.get_by_role("button", name="Review quote"))
    expect(page.locator("#review")).to_contain_text("Secret server")
    found["review"] = barriers(page)

    assert {name: each for name, each in found.items() if each} == {}


def test_saving_and_simulating_failure_are_announced_to_screen_readers_and_keep_focus(
    scripted, team, alice
):
    """Also check that the memory legend's swatches stay distinct in forced-colors mode."""
    plan = create_plan(team=team, plan=example("iscsi-2node-2025"), by=alice)
    add_session(scripted, "alice@example.org")
    scripted.emulate_media(forced_colors="active")
    scripted.goto(f"/plans/{plan.code}/requirements/")
    squares = scripted.locator(".memory-key > span").evaluate_all(
        "all => all.map((each) => getComputedStyle(each, '::before').backgroundColor)"
    )
    scripted.fill("[name=vms-0-vcpus]", "3")
    save(scripted)

    announced = scripted.locator("#findings-said")
    expect(announced).to_have_text(re.compile("^Saved at [0-9:]+$"))
    scripted.keyboard.press("Tab")
    expect(scripted.get_by_role("main").locator(":focus")).to_be_visible()
    assert squares[0] != squares[-1]

    scripted.goto(f"/plans/{plan.code}/failures/")
    scripted.get_by_role("link", name="Fail HV01", exact=True).press("Enter")
    expect(scripted.locator("#answer[role=status]")).to_contain_text("VMs restart on HV02")
    expect(scripted.get_by_role("link", name="Restore HV01", exact=True)).to_be_focused()


@pytest.mark.parametrize("width_px", [390, pytest.param(1440, marks=pytest.mark.very_slow)])
def test_long_title_without_spaces_wraps_within_viewport(scripted, team, alice, width_px):
    plan = Plan(title="W" * 120, environment="lab", windows_server="2022")
    row = create_plan(team=team, plan=plan, by=alice)
    scripted.set_viewport_size({"width": width_px, "height": 900})
    add_session(scripted, "alice@example.org")

    widths_px = []
    paths = ("", "documents/", "documents/order/", "handover/", "findings/", "delete/")
    for each in paths:
        scripted.goto(f"/plans/{row.code}/{each}")
        widths_px.append(scripted.evaluate("document.documentElement.scrollWidth"))

    assert widths_px == [width_px] * len(paths)


def test_plan_list_cells_do_not_overlap_on_phone(scripted, team, alice):
    """For a plan without a client, the empty cell's label must not overlap the next cell."""
    plan = Plan(title="Bare", environment="lab", windows_server="2022")
    create_plan(team=team, plan=plan, by=alice)
    scripted.set_viewport_size({"width": 390, "height": 900})
    add_session(scripted, "alice@example.org")

    scripted.goto("/plans/")

    shown = scripted.locator("tbody td[data-label]:visible")
    heights_px = {
        cell.get_attribute("data-label"): cell.bounding_box()["height"] for cell in shown.all()
    }
    assert "Client" not in heights_px
    assert "Since" in heights_px
    assert min(heights_px.values()) >= 20


def test_quorum_form_shows_only_fields_of_selected_witness_type(scripted, team, alice):
    plan = Plan(title="Bare", environment="lab", windows_server="2022")
    row = create_plan(team=team, plan=plan, by=alice)
    sign_in(scripted, "alice@example.org", f"/plans/{row.code}/cluster/quorum/")
    shown = {}

    for witness in ("cloud", "disk", "file_share"):
        scripted.select_option("[name=quorum-witness_type]", witness)
        shown[witness] = [
            scripted.get_by_text(text).is_visible()
            for text in ("New volume for", "New site for", "Share path")
        ]

    assert shown == {
        "cloud": [False, False, False],
        "disk": [True, False, False],
        "file_share": [False, True, True],
    }


def test_cluster_drawing_fits_plan_page_without_scrolling(scripted, team, alice):
    plan = plan_json.loads((EXAMPLES / "iscsi-6node-2022.json").read_bytes())
    row = create_plan(team=team, plan=plan, by=alice)
    scripted.set_viewport_size({"width": 1440, "height": 900})
    add_session(scripted, "alice@example.org")

    scripted.goto(f"/plans/{row.code}/")

    board = scripted.locator(".board-art")
    drawing = board.locator("svg:visible").first
    assert 0 < drawing.bounding_box()["width"] <= board.bounding_box()["width"]


def test_stylesheet_and_web_font_are_loaded(scripted, alice):
    scripted.goto("/account/login/")

    family = scripted.evaluate("getComputedStyle(document.body).fontFamily")
    assert "Inter" in family
    assert scripted.evaluate("document.fonts.ready.then(() => document.fonts.size)") > 0
