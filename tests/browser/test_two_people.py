"""Browser tests for two users editing the same network at the same time."""

from dataclasses import replace

import pytest
from django.urls import reverse

from planner.services.plans.saving import create_plan
from planner.services.plans.stored_plan import snapshot
from tests.browser.conftest import TIMEOUT_MS, barriers, sign_in
from tests.browser.walk import fill, press
from tests.support.builders import a_network, a_node, a_plan

pytestmark = [pytest.mark.browser, pytest.mark.very_slow, pytest.mark.django_db(transaction=True)]

LAN = a_network("LAN", "management", vlan=10, subnet="10.0.0.0/24", mtu=1500)
BASE = a_plan(a_node("HV01"), networks=(LAN, a_network("SAN", "iscsi", vlan=20)))


@pytest.fixture
def row(team, alice, bob):
    return create_plan(team=team, plan=BASE, by=alice)


@pytest.fixture
def network(row):
    return reverse("plan-item", args=[row.code, "networks", "networks", 1])


@pytest.fixture
def colleague(browser, live_server):
    """Yield a page in a separate browser session for the second user."""
    context = browser.new_context(base_url=live_server.url)
    context.set_default_timeout(TIMEOUT_MS)
    yield context.new_page()
    context.close()


@pytest.fixture
def both(page, colleague, network, alice, bob):
    """Return signed-in pages for Alice and Bob, both showing the same network."""
    for each, who in ((page, alice), (colleague, bob)):
        sign_in(each, who.email, network)
    return page, colleague


def with_lan(**values):
    return replace(BASE, networks=(replace(LAN, **values), *BASE.networks[1:]))


def save(page, **values):
    fill(page, "item", values)
    press(page, page.locator(".save-bar button[name='stay']"))


def test_conflicting_save_shows_both_values_and_lets_user_choose(both, row):
    alice, bob = both
    save(bob, vlan=11, subnet="10.1.0.0/24", cluster_use="none")
    save(alice, vlan=12, subnet="10.2.0.0/24", mtu=9000)

    assert alice.title().startswith("Error: LAN")
    assert (
        alice.locator("#conflict h2").inner_text() == "Bob changed this plan while you were editing"
    )
    choices = alice.locator("#conflict fieldset")
    assert [each.strip() for each in choices.locator("legend").all_inner_texts()] == [
        "Network LAN: VLAN",
        "Network LAN: Subnet",
    ]
    assert "Your value: 12" in choices.nth(0).inner_text()
    assert ": 11" in choices.nth(0).inner_text()
    assert "Original value: 10" in choices.nth(0).inner_text()
    assert alice.input_value("[name='item-mtu']") == "9000"
    assert snapshot(row) == with_lan(vlan=11, subnet="10.1.0.0/24", cluster_use="none")

    choices.nth(0).get_by_label("Your value").check()
    choose = alice.get_by_role("button", name="Save selected values")
    press(alice, choose)
    assert choices.nth(0).get_by_label("Your value").is_checked()
    assert "Select which value to keep." in choices.nth(1).inner_text()

    choices.nth(1).get_by_label("Bob").check()
    press(alice, choose)
    assert alice.title().startswith("LAN")
    assert snapshot(row) == with_lan(vlan=12, subnet="10.1.0.0/24", cluster_use="none", mtu=9000)


def test_edits_to_different_fields_merge_and_undo_reverts_own_edit(both, row):
    alice, bob = both
    save(bob, vlan=11)
    save(alice, mtu=9000)

    said = alice.locator(".messages").inner_text()
    assert "merged with Bob's changes to Networks and switches" in said
    assert (alice.input_value("[name='item-vlan']"), snapshot(row)) == (
        "11",
        with_lan(vlan=11, mtu=9000),
    )

    press(alice, alice.get_by_role("button", name="Undo"))
    assert snapshot(row) == with_lan(vlan=11)
    assert alice.input_value("[name='item-mtu']") == "1500"

    press(alice, alice.get_by_role("button", name="Redo"))
    assert snapshot(row) == with_lan(vlan=11, mtu=9000)


def test_conflict_chooser_gets_focus_and_is_accessible_on_phone(
    scripted, colleague, row, network, alice, bob
):
    for each, who in ((scripted, alice), (colleague, bob)):
        sign_in(each, who.email, network)
    scripted.set_viewport_size({"width": 390, "height": 800})
    save(colleague, vlan=11)
    save(scripted, vlan=12)

    assert scripted.evaluate("document.activeElement.id") == "conflict"
    assert barriers(scripted) == {}
    for key in ("Tab", "Space", "Tab", "Enter"):
        scripted.keyboard.press(key)
    scripted.wait_for_selector(".messages")
    assert snapshot(row) == with_lan(vlan=12)
