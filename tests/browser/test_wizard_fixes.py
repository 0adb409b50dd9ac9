"""Three classic mistakes in three small clusters, each corrected on the step where it is made."""

import os
from functools import partial
from itertools import product

import pytest
from playwright.sync_api import expect

from planner.engine.designer.quick_start import quick_start
from planner.engine.rules import RULES, check
from planner.models import Plan as PlanRow
from planner.services.plans.saving import create_plan
from planner.services.plans.stored_plan import snapshot
from tests.browser.conftest import barriers, sign_in
from tests.browser.walk import change_rows, choose, download_button, press, skip_to_step

pytestmark = [pytest.mark.browser, pytest.mark.very_slow, pytest.mark.django_db(transaction=True)]
MISTAKES = (
    "nodes.mixed-processor-makes",
    "traffic.iscsi-with-other-traffic",
    "certification.not-certified",
)
CASES = [("iSCSI", "2008r2", "script"), ("lab", "2025", "no script")]
if os.environ.get("TEST_EXHAUSTIVE"):
    CASES = list(
        product(("iSCSI", "Fibre Channel", "lab"), ("2008r2", "2025"), ("script", "no script"))
    )


def finding(page, rule_id):
    """Return the line of a rule's finding, after selecting Check if there is no JavaScript."""
    button = page.get_by_role("button", name="Check", exact=True)
    if button.is_visible():
        press(page, button)
    return page.locator(".checks > li").filter(has_text=RULES[rule_id].title)


def correct(page, rule_id, by_hand=None):
    """Apply a finding's fix, or else undo the mistake ``by_hand``."""
    step = page.url
    line = finding(page, rule_id)
    expect(line).to_be_visible()
    if by_hand:
        by_hand()
    else:
        line.get_by_role("button", name="Find a fix").click()
        expect(line.get_by_role("region", name="Fix")).to_be_focused()
        press(page, line.get_by_role("button", name="Apply the fix"))
        expect(page.get_by_role("button", name="Undo")).to_be_visible()
    expect(finding(page, rule_id)).to_have_count(0)
    assert page.url == step


@pytest.mark.parametrize(("design", "version", "page"), CASES, indirect=["page"])
def test_each_mistake_is_corrected_on_its_own_step(page, alice, team, design, version):
    mixed_vendors, shared_iscsi, uncertified = MISTAKES
    is_lab = design == "lab"  # A lab is not advised to buy other hardware.
    sign_in(page, alice.email)
    page.get_by_label("Windows Server version").select_option(version)
    choose(page, "Environment", "Lab" if is_lab else "Production")

    skip_to_step(page, "Nodes")
    choose(page, "Servers", "I know the servers")
    page.get_by_role("button", name="Add a different server").click()
    for number, vendor in ((2, "AMD"), (1, "Intel")):
        page.get_by_label(f"Server {number} quantity").fill("1")
        page.get_by_label(f"Server {number} memory").fill("1024")
        page.get_by_label(f"Server {number} processor").fill(vendor)
    use_intel = partial(page.get_by_label("Server 2 processor").fill, "Intel")
    correct(page, mixed_vendors, use_intel if is_lab else None)

    skip_to_step(page, "Storage")
    choose(page, "Storage type", "iSCSI" if is_lab else design)
    skip_to_step(page, "Networking")
    if design == "iSCSI":
        page.get_by_label("Card 2 ports", exact=True).fill("1")
    else:
        change_rows(page, "Remove card 2")
    expect(finding(page, shared_iscsi)).to_have_count(0)
    expect(page.locator(".traffic tbody th")).to_have_count(3 if design == "iSCSI" else 2)
    if design != "Fibre Channel":
        page.get_by_label("NIC1: iSCSI").check()
        is_converged = (design, version) == ("iSCSI", "2025")  # NIC1 also carries heartbeats.
        correct(page, "traffic.iscsi-with-heartbeat" if is_converged else shared_iscsi)

    skip_to_step(page, "Certification")
    adapter = page.locator("[name=nic_1_status]")
    adapter.and_(page.get_by_label("Not certified")).check()
    certify = adapter.and_(page.get_by_label("Certified", exact=True)).check
    correct(page, uncertified, certify if is_lab else None)

    skip_to_step(page, "Build plan")
    plan = snapshot(PlanRow.objects.get())
    found = {finding.rule.id for finding in check(plan).findings if not finding.missing}
    assert {len(node.nics) for node in plan.nodes} == {3 if design == "iSCSI" else 2}
    assert found.isdisjoint(MISTAKES)
    assert (plan.windows_server, [node.memory_gib for node in plan.nodes]) == (version, [1024] * 2)


@pytest.mark.parametrize("page", ["script"], indirect=True)
def test_fix_is_accessible_and_the_download_follows_the_recommendations(page, alice, team):
    row = create_plan(team=team, plan=quick_start({"switches": 1}), by=alice)
    last_step = f"{row.get_absolute_url()}wizard/build-plan/"
    download = download_button(page)
    sign_in(page, alice.email, last_step)
    advice = page.get_by_role("list", name="Recommended changes")
    assert download.bounding_box()["y"] > advice.bounding_box()["y"]

    press(page, page.locator("#stop-networking"))
    page.get_by_role("button", name="Find a fix").first.press("Enter")
    expect(page.get_by_role("region", name="Fix")).to_be_focused()
    assert barriers(page) == {}
    press(page, page.get_by_role("button", name="Apply the fix"))

    page.goto(last_step)
    expect(advice).to_have_count(0)
    expect(download).to_be_in_viewport(ratio=1)
