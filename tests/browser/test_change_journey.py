"""A running cluster goes from New plan to a priced proposal, with and without JavaScript."""

import re

import pytest
from django.urls import reverse
from playwright.sync_api import expect

from planner.engine.change_plan import change_plan
from planner.models import Plan as PlanRow
from planner.services.plans.today import create_project
from tests.browser.conftest import barriers, sign_in
from tests.browser.entering import enter_addresses, enter_ports, enter_servers, fill
from tests.browser.walk import choose, go_to_step, next_button, open_stage, press
from tests.support.cluster_reports import report_bytes
from tests.support.generated import select_cases
from tests.support.running import running_cluster
from tests.support.stored import now
from tests.web.design.running_clusters import with_blocker, with_downtime

pytestmark = [pytest.mark.browser, pytest.mark.very_slow, pytest.mark.django_db(transaction=True)]

MAX_PAGES = 12
MAX_PAGES_TO_REPLACE = 16
VMS = {
    "Small: quantity": "10",
    "Small: disk": "120",
    "Medium: quantity": "4",
    "Medium: memory": "24",
    "Medium: disk": "400",
    "Large: quantity": "0",
}


def start(page, user):
    """Answer the first step, and return a list that receives every page load from there on."""
    loads = []
    page.on("load", lambda page: loads.append(page.url))
    sign_in(page, user.email, reverse("wizard"))
    choose(page, "What do you want to do?", "Improve a running cluster")
    fill(page, {"Client": "Harbor Dental"})
    return loads


def press_button(page, name):
    press(page, page.get_by_role("button", name=name))


def enter_prices(page):
    """Price every line that is sold, save the prices, and return the text of those lines."""
    page.locator("[name=currency]").fill("EUR")
    for days in page.locator(".prices tbody .num input[value='']").element_handles():
        days.fill("1")
    for price in page.locator(".prices tbody .unit-price input").all():
        price.fill("1000")
    with page.expect_navigation():
        page.keyboard.press("Enter")
    assert page.locator(".prices tr:has(.open)").all_inner_texts() == []
    expect(page.locator(".prices .total td")).to_contain_text(re.compile(r"\d,\d00"))
    return " ".join(page.locator(".prices tr:has(.unit-price input)").all_inner_texts()).lower()


# test_client_cluster.py enters the same cluster with JavaScript.
@pytest.mark.parametrize(
    "page", select_cases(["script", "no script"], exhaustive_only=["script"]), indirect=True
)
def test_entered_cluster_gets_a_priced_proposal(page, alice, team):
    loads = start(page, alice)
    page.get_by_label("Windows Server version").select_option("2022")
    go_to_step(page, "Workload")
    fill(page, VMS)
    go_to_step(page, "Nodes")
    enter_servers(page, "384", "128")
    go_to_step(page, "Storage")
    fill(page, {"Usable capacity": "12", "Array model": "Northwind 200"})
    page.get_by_role("radio", name="Two", exact=True).check()
    choose(page, "Quorum witness", "Disk")
    go_to_step(page, "Networking")
    enter_ports(page)
    go_to_step(page, "Addresses")
    enter_addresses(page)
    go_to_step(page, "Certification")
    for radio in page.get_by_role("radio", name="Certified", exact=True).all():
        radio.check()
    go_to_step(page, "Assessment")
    expect(page.locator("h1")).to_have_text("One failed switch would stop this cluster")
    press_button(page, "Plan these changes")
    expect(page.locator("h1")).to_have_text("Six tasks, and no VM has to stop")
    open_stage(page, "Proposal")

    assert len(loads) <= MAX_PAGES, loads
    prices = enter_prices(page)
    assert "memory" in prices
    assert "switch" in prices
    assert "northwind" not in prices


@pytest.mark.usefixtures("cluster_reports_here")
def test_reported_cluster_gets_a_priced_proposal(page, alice, team, tmp_path):
    report = tmp_path / "report.json"
    report.write_bytes(report_bytes(running_cluster()))
    loads = start(page, alice)
    page.get_by_label("Cluster report").set_input_files(report)
    press(page, next_button(page))
    press_button(page, re.compile("Plan (this|these) change"))
    open_stage(page, "Proposal")

    assert "memory" in enter_prices(page)
    assert len(loads) <= MAX_PAGES, loads


def test_2016_cluster_gets_a_priced_proposal_for_its_replacement(page, alice, team):
    loads = start(page, alice)
    page.get_by_label("Windows Server version").select_option("2016")
    go_to_step(page, "Workload")
    fill(page, VMS | {"Small: quantity": "41"})
    go_to_step(page, "Nodes")
    fill(page, {"Server 1 quantity": "3", "Server 1 model": "Dell R730", "Server 1 memory": "256"})
    go_to_step(page, "Storage")
    fill(page, {"Usable capacity": "9"})
    for step in ("Networking", "Addresses", "Certification", "Assessment"):
        go_to_step(page, step)
    expect(page.get_by_role("checkbox", name="Replace this cluster")).to_be_checked()
    page.get_by_role("checkbox", name="A new array").check()
    press_button(page, "Plan these changes")
    open_stage(page, "Proposal")

    prices = enter_prices(page)
    for item in ("3 server", "storage", "2025 datacenter"):
        assert item in " ".join(prices.split()), prices
    assert len(loads) <= MAX_PAGES_TO_REPLACE, loads
    plan = now(PlanRow.objects.get(is_today=False))
    change = change_plan(plan)
    assert (len(plan.baseline.nodes), change.new_cluster.conflicts) == (3, ())
    assert {task.downtime for task in change.tasks} == {"none"}


def open_result(page, user, team, plan):
    row = create_project(team=team, plan=plan, by=user)
    sign_in(page, user.email, reverse("plan-wizard-result", args=[row.code]))


def test_downtime_is_promised_only_for_all_changes_together(page, alice, team):
    open_result(page, alice, team, running_cluster())
    promise = page.get_by_text("No VM has to stop")
    expect(promise).to_be_visible()

    page.get_by_role("checkbox", name="memory").uncheck()

    expect(promise).to_be_hidden()


def test_guess_is_answered_on_the_last_step(page, alice, team):
    open_result(page, alice, team, running_cluster(domain_controllers=None))
    question = page.get_by_role("group", name="Does a domain controller run outside")

    question.get_by_role("button", name="No").press("Enter")

    expect(page.get_by_role("checkbox", name="Run a domain controller outside")).to_be_checked()
    expect(question).to_have_count(0)


def test_selecting_a_task_draws_it(page, alice, team):
    open_result(page, alice, team, running_cluster())
    press_button(page, "Plan these changes")
    task = page.get_by_role("link", name="Upgrade HD-HV1")

    task.press("Enter")

    expect(page.locator(".board-title")).to_have_text("During task 5: Upgrade HD-HV1")
    expect(task).to_have_attribute("aria-current", "true")


@pytest.mark.parametrize("page", ["script"], indirect=True)
def test_pages_of_a_running_cluster_are_accessible(page, alice, team):
    start(page, alice)
    assert barriers(page) == {}
    for plan in (running_cluster(), with_blocker(), with_downtime()):
        open_result(page, alice, team, plan)
        assert barriers(page) == {}, page.title()
    press(page, page.locator("#stop-nodes"))
    assert barriers(page) == {}
