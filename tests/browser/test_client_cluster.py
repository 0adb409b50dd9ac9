"""Enters a client's own cluster in the browser, with and without JavaScript."""

import pytest
from playwright.sync_api import expect

from planner.models import Plan as PlanRow
from planner.services.plans.stored_plan import snapshot
from tests.browser.conftest import sign_in
from tests.browser.entering import (
    enter_addresses,
    enter_ports,
    enter_servers,
    fill,
    update,
)
from tests.browser.walk import choose, go_to_step
from tests.web.design.designs import differences, vm_cells

pytestmark = [pytest.mark.browser, pytest.mark.very_slow, pytest.mark.django_db(transaction=True)]

DESIGN = "1-unlike-servers"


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
