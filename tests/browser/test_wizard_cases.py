"""Four typical clusters, entered through the wizard on the oldest and the newest version."""

from itertools import chain

import pytest
from playwright.sync_api import expect

from planner.engine.rules import Level, check
from planner.models import Plan as PlanRow
from planner.services.plans.stored_plan import snapshot
from tests.browser.conftest import sign_in
from tests.browser.walk import change_rows, choose, skip_to_step
from tests.support.generated import select_cases

pytestmark = [pytest.mark.browser, pytest.mark.very_slow, pytest.mark.django_db(transaction=True)]
DEDICATED = {
    "NIC1": ("Management", "VMs"),
    "NIC2": ("Heartbeat", "Live migration"),
    "NIC3": ("iSCSI",),
}
VERSIONS = ["2008r2", "2025"]
same_on_each_version = pytest.mark.parametrize(
    "wizard", select_cases(VERSIONS, exhaustive_only=["2008r2"]), indirect=True
)


@pytest.fixture(params=VERSIONS)
def wizard(request, scripted, alice, team):
    """Yield the wizard's first step with a version selected, and check that the plan keeps it."""
    sign_in(scripted, alice.email)
    scripted.get_by_label("Windows Server version").select_option(request.param)
    yield scripted
    assert saved_plan().windows_server == request.param


def saved_plan():
    return snapshot(PlanRow.objects.get())


def shown_checks(page):
    return page.get_by_role("list", name="Checks").get_by_role("listitem")


def finish(page, heading):
    """Go on to the last step, and return the rules that find the plan blocked or unsupported."""
    skip_to_step(page, "Build plan")
    expect(page.get_by_role("heading", name=heading)).to_be_visible()
    grave = (Level.BLOCKER, Level.UNSUPPORTED)
    return {each.rule.id for each in check(saved_plan()).findings if each.level in grave}


def test_three_dedicated_nics_with_iscsi_are_sound(wizard):
    skip_to_step(wizard, "Storage")
    choose(wizard, "Storage type", "iSCSI")
    skip_to_step(wizard, "Networking")
    wizard.get_by_label("Card 2 ports").fill("1")
    ports = wizard.get_by_role("table", name="What each port carries")

    expect(ports.get_by_role("rowheader")).to_have_count(3)
    for port, carried in DEDICATED.items():
        for traffic in chain(*DEDICATED.values()):
            ports.get_by_label(f"{port}: {traffic}").set_checked(traffic in carried)
    expect(ports.locator("tbody")).not_to_contain_text("Team")
    assert finish(wizard, "We recommend 1 change") == set()
    plan = saved_plan()
    assert (plan.storage.type, {len(node.nics) for node in plan.nodes}) == ("iscsi", {3})


def test_two_nics_with_fibre_channel_are_sound(wizard):
    skip_to_step(wizard, "Storage")
    choose(wizard, "Storage type", "Fibre Channel")
    skip_to_step(wizard, "Networking")
    change_rows(wizard, "Remove card 2")

    is_teamed = saved_plan().windows_server != "2008r2"
    assert finish(wizard, "Your build plan is ready" if is_teamed else "We recommend") == set()
    plan = saved_plan()
    assert plan.storage.type == "fibre_channel"
    assert {(len(node.nics), len(node.hbas)) for node in plan.nodes} == {(2, 2)}


@same_on_each_version
def test_lab_with_two_nics_and_uncertified_hardware_is_flagged_but_acceptable(wizard):
    choose(wizard, "Environment", "Lab")
    skip_to_step(wizard, "Networking")
    change_rows(wizard, "Remove card 2")
    shared = shown_checks(wizard).filter(has_text="iSCSI and heartbeats share a network or NIC")
    expect(shared).to_be_visible()

    skip_to_step(wizard, "Certification")
    for status in wizard.get_by_role("radio", name="Not certified").all():
        status.check()

    assert "certification.not-certified" in finish(wizard, "Your build plan is ready")
    expect(wizard.locator(".lede")).to_contain_text("acceptable for a lab")
    assert check(saved_plan()).acceptable


@same_on_each_version
def test_uncertified_nic_in_certified_server_is_unsupported_in_production(wizard):
    skip_to_step(wizard, "Certification")
    choose(wizard, "Server: certification", "Certified")
    choose(wizard, "Network adapter: certification", "Not certified")

    expect(shown_checks(wizard).filter(has_text="Unsupported")).to_contain_text("NIC")
    assert finish(wizard, "We recommend") == {"certification.not-certified"}
    assert {node.certification.status for node in saved_plan().nodes} == {"certified"}
