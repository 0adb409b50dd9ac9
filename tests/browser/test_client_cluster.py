"""Enters a client's own cluster in the browser, with and without JavaScript."""

import pytest
from playwright.sync_api import expect

from planner.models import Plan as PlanRow
from planner.services.plans.stored_plan import snapshot
from tests.browser.conftest import in_both_modes, sign_in
from tests.browser.walk import change_rows, choose, go_to_step, press
from tests.web.design.designs import differences, vm_cells

pytestmark = [pytest.mark.browser, pytest.mark.very_slow, pytest.mark.django_db(transaction=True)]

DESIGN = "1-unlike-servers"
TRAFFIC = ("Management", "VMs", "Heartbeat", "Live migration", "iSCSI")
PORTS = (*[("Management", "VMs")] * 2, ("Heartbeat",), ("Live migration",), *[("iSCSI",)] * 2)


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


@in_both_modes
def test_client_cluster_is_entered_without_leaving_the_wizard(page, alice, team):
    sign_in(page, alice.email)
    fill(page, {"Client": "Harbor Dental"})
    go_to_step(page, "Workload")
    fill(page, vm_cells(DESIGN))
    go_to_step(page, "Nodes")
    choose(page, "Servers", "I know the servers")
    enter_servers(page, "256", "384")
    page.get_by_label("already owns").check()
    go_to_step(page, "Storage")
    fill(page, {"Usable capacity": "12", "Array model": "Northwind 200"})
    page.get_by_label("already owns").check()
    go_to_step(page, "Networking")
    enter_ports(page)
    page.get_by_label("LAN switches are already owned").check()
    update(page)
    first = page.get_by_role("list", name="Checks").get_by_role("listitem").first
    expect(first).to_contain_text("If LAN-A fails, the cluster stops")
    go_to_step(page, "Addresses")
    enter_addresses(page)
    go_to_step(page, "Certification")
    for radio in page.get_by_role("radio", name="Certified", exact=True).all():
        radio.check()
    go_to_step(page, "Build plan")

    assert differences(snapshot(PlanRow.objects.get()), DESIGN) == []
