"""Browser tests for the flow from a VM export to sizing, costs, migration waves and proposal."""

from time import process_time

import pytest
from playwright.sync_api import expect

from planner.engine.rules import check
from planner.models import ListPrice, Offer, Plan as PlanRow
from planner.services.plans.stored_plan import snapshot
from tests.browser.conftest import find_message, sign_in, violations
from tests.sizing.worked_examples import LARGE, LARGE_OFF, sizes_of
from tests.support.exports import OLD, rvtools, vm_row

pytestmark = [pytest.mark.browser, pytest.mark.very_slow, pytest.mark.django_db(transaction=True)]
SERVER = {"name": "R760", "cores": "32", "memory": "256", "price": "9000"}
MAX_CLICKS, MAX_SECONDS = 8, 5
HAS_SCRIPT = "typeof htmx !== 'undefined'"


def upload(page, rows, hosts=2):
    """Upload an RVTools export with the VMs in ``rows`` on the page that is already open.

    ``hosts`` is the number of hosts in the export. The file is only queued, so the background
    worker still has to read it.
    """
    data = rvtools(rows, hosts)
    page.set_input_files(
        "[name=file]", {"name": "rvtools.xlsx", "mimeType": "application/xlsx", "buffer": data}
    )
    page.get_by_role("button", name="Import file").click()
    page.get_by_role("heading", name="Preview").wait_for()
    page.wait_for_load_state()


def test_vm_export_yields_server_sizing_costs_and_migration_waves(page, alice, team):
    """The flow works with and without JavaScript, and each page fits a phone screen."""
    sign_in(page, "alice@example.org", "/plans/new/")
    page.get_by_role("link", name="Migrate from VMware").click()
    upload(page, [*(vm_row(f"web{index}") for index in range(20)), vm_row("erp", guest=OLD)])
    page.get_by_role("button", name="Import 21 VMs").click()

    check_page(page, "21 VMs to migrate (1 blocked)")
    page.get_by_role("link", name="Compare server prices").click()
    for name, text in SERVER.items():
        page.fill(f"[name={name}_1]", text)
    page.get_by_role("button", name="Compare servers").click()
    check_page(page, "2 servers can run all 21 VMs")
    page.get_by_role("button", name="Create 2 nodes").click()
    page.wait_for_url("**/servers/")
    page.goto(page.url.replace("/servers/", "/proposal/costs/"))
    find_message(page, "the proposal is missing").wait_for()
    check_page(page, "Migrate or renew VMware")
    page.get_by_role("link", name="Plan migration waves").click()
    check_page(page, "21 VMs will be migrated in")

    plan = snapshot(PlanRow.objects.get())
    assert len(plan.nodes) == 2
    assert check(plan, stage="proposal").verdict != "not_buildable"


def check_page(page, answer):
    """Assert that the page shows the heading ``answer``, is accessible and fits a phone screen."""
    page.get_by_role("heading", name=answer).wait_for()
    page.wait_for_load_state()
    if page.evaluate(HAS_SCRIPT):  # axe needs timers
        assert violations(page) == []
    page.set_viewport_size({"width": 390, "height": 900})
    assert page.evaluate("document.documentElement.scrollWidth") == 390
    page.set_viewport_size({"width": 1440, "height": 900})


@pytest.mark.very_slow
def test_805_row_export_becomes_proposal_within_eight_clicks(scripted, alice, team):
    """The team already has a price list, and typing does not count as a click.

    No step may take more than 5 seconds of CPU time. Wall-clock time is not measured because it
    depends on other tests.
    """
    for index, (cores, memory_gib, price) in enumerate([(96, 1536, 42_000), (64, 1024, 30_000)]):
        ListPrice.objects.create(
            team=team,
            position=index,
            kind="server",
            name=f"Server {index}",
            cores=cores,
            memory_gib=memory_gib,
            cents=100 * price,
            currency="USD",
        )
    page = scripted
    steps = []

    def press(role, name, answer, within=None):
        began = process_time()
        (within or page.get_by_role("main")).get_by_role(role, name=name).click()
        page.get_by_role("heading", name=answer).first.wait_for()
        steps.append((process_time() - began, answer))

    sign_in(page, "alice@example.org", "/plans/new/export/")
    page.fill("[name=client]", "Contoso")
    began = process_time()
    upload(page, large_environment(), hosts=34)
    page.get_by_role("button", name="Import 763 VMs").click()
    page.get_by_role("heading", name="763 VMs to migrate").wait_for()
    steps.append((process_time() - began, "read"))
    press("link", "Compare server prices", "11 servers can run all 763 VMs with one server down")
    press("button", "Create 11 nodes", "Servers")
    page.wait_for_url("**/servers/")
    header, step_bar = page.get_by_label("Stages", exact=True), page.get_by_label("Proposal steps")
    press("link", "Proposal", "What does it cost?", within=header)
    press("link", "Cost comparison", "Migrate or renew VMware", within=step_bar)
    press("link", "Plan migration waves", "763 VMs will be migrated in")
    press("link", "Proposal", "What does it cost?", within=header)
    press("link", "Text and terms", "What does the proposal say?", within=step_bar)

    expect(page.get_by_title("Proposal preview")).to_be_visible()
    assert Offer.objects.count() == 1
    assert len(steps) <= MAX_CLICKS
    assert [step for step in steps if step[0] > MAX_SECONDS] == []


def large_environment():
    """Yield 805 rows for an RVTools export: 763 running VMs, 32 powered-off VMs, 10 templates."""
    for index, (vcpus, mib) in enumerate(LARGE.elements()):
        yield vm_row(f"app{index % 60:02}-{index}", vcpus=vcpus, mib=mib)
    for index, (vcpus, mib) in enumerate(sizes_of(LARGE_OFF).elements()):
        yield vm_row(f"off-{index}", vcpus=vcpus, mib=mib, power="poweredOff")
    for index in range(10):
        yield vm_row(f"template-{index}", template=True)
