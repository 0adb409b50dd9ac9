"""Enters values in the wizard and in a document's passages, as a consultant does."""

import pytest
from django.urls import reverse
from playwright.sync_api import expect

from planner.engine.schema import Client
from tests.browser.conftest import sign_in
from tests.browser.walk import change_rows, choose, press, tab_to
from tests.support.projects import a_bare_project

TRAFFIC = ("Management", "VMs", "Heartbeat", "Live migration", "iSCSI")
PORTS = (*[("Management", "VMs")] * 2, ("Heartbeat",), ("Live migration",), *[("iSCSI",)] * 2)
with_script = pytest.mark.parametrize("page", ["script"], indirect=True)
without_script = pytest.mark.parametrize("page", ["no script"], indirect=True)


def ask(page, team, alice):
    row = a_bare_project(team, alice, client=Client(name="Nordsee Logistics"))["A"]
    sign_in(page, alice.email, f"/plans/{row.code}/wizard/project/")
    name = page.locator('input[value="Nordsee Logistics"]')
    name.fill("Nordsee Logistik AG")
    name.press("Enter")
    expect(page.locator("#client-question")).to_be_focused()
    return row


def fill(page, values):
    for label, value in values.items():
        page.get_by_label(label).and_(page.locator("input:visible")).fill(value)


def enter_servers(page, first_memory, second_memory):
    change_rows(page, "Add a different server")
    columns = ("quantity", "model", "processor", "sockets", "cores", "memory")
    for row, memory in ((1, first_memory), (2, second_memory)):
        values = zip(columns, ("1", "Fabrikam R2", "Intel", "2", "16", memory), strict=True)
        fill(page, {f"Server {row} {column}": value for column, value in values})


def update(page):
    """Select Check, which is shown only without JavaScript."""
    if (button := page.get_by_role("button", name="Check", exact=True)).is_visible():
        press(page, button)


def enter_ports(page):
    fill(
        page,
        {
            "Card 1 name": "Onboard",
            "Card 1 ports": "4",
            "Card 1 Gbit/s": "1",
            "Card 2 Gbit/s": "10",
        },
    )
    update(page)
    expect(page.get_by_role("rowheader", name="NIC6")).to_contain_text("10G")
    for number, carried in enumerate(PORTS, 1):
        for traffic in TRAFFIC:
            box = page.get_by_role("checkbox", name=f"NIC{number}: {traffic}")
            if box.is_checked() != (traffic in carried):
                box.press("Space")
    choose(page, "Switches", "One")


def enter_addresses(page):
    fill(
        page,
        {
            "Cluster name": "HD-CLUSTER",
            "Node names": "HD-HV1",
            "LAN subnet": "192.168.10.0/24",
            "Active Directory domain": "harbor.example",
            "DNS servers": "192.168.10.5, 192.168.10.6",
        },
    )


def use(page, role, name):
    tab_to(page, page.get_by_role(role, name=name))
    with page.expect_navigation():
        page.keyboard.press("Enter")
    assert not page.title().startswith("Error"), page.get_by_role("main").inner_text()


def enter(page, field, text):
    tab_to(page, page.get_by_label(field) if isinstance(field, str) else field)
    page.keyboard.press("Control+A")
    page.keyboard.type(text)


def open_step(page, row, slug):
    sign_in(page, "alice@example.org", reverse("plan-wizard", args=[row.code, slug]))
