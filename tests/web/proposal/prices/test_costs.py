"""Tests for comparing the cost of staying on VMware with the proposal's cost of migrating."""

import re
from dataclasses import replace

import pytest
from django.urls import reverse
from lxml import html

from planner.engine import plan_json
from planner.engine.core.price_list import ListedPrice
from planner.engine.importers.vms.files import read_inventory
from planner.engine.importers.vms.inventory import SourceHost
from planner.engine.offers.move_costs import OFFERED
from planner.engine.offers.prices import total
from planner.engine.vmware.existing_vms import CountRules
from planner.services.offers.storing import current_offer, read_offer, save_offer
from planner.services.plans.saving import create_plan
from planner.services.teams.prices import list_digest, save_price_list
from planner.services.workload.moves import change_settings
from tests.support.builders import EXAMPLES, a_plan
from tests.support.exports import HOSTS, INFO, vm_row
from tests.support.pages import form_data, markup
from tests.support.projects import accept, release
from tests.support.vm_imports import add_export
from tests.support.workbooks import workbook
from tests.web.proposal.inventories import web_servers
from tests.web.proposal.pricing import price_names, rows_of

pytestmark = pytest.mark.django_db
ROWS = [vm_row(f"web{number:02}") for number in range(14)]
SERVER = {"name_1": "Small", "cores_1": "32", "memory_1": "256", "price_1": "10000"}
SITE = {"domain": "corp.example.com", "subnet": "10.20.10.0/24"}


@pytest.fixture
def add_plan(team, alice):
    def add(inventory):
        plan = create_plan(team=team, plan=a_plan(), by=alice)
        return add_export(row=plan, by=alice, inventory=inventory, file_name="a.xlsx")

    return add


@pytest.fixture
def row(add_plan):
    return add_plan(web_servers(len(ROWS)))


@pytest.fixture
def web(sign_in, alice):
    return sign_in(alice)


def address(row, name):
    return reverse(f"plan-{name}", args=[row.code])


@pytest.fixture
def priced(web, row):
    """Return a plan with nodes created from a price comparison and a fully priced proposal."""
    web.post(address(row, "servers-choice"), SERVER)
    web.post(address(row, "servers-create"), {"version": row.version, "server": "Small", **SITE})
    url = address(row, "proposal")
    sent = form_data(web.post(f"{url}new/", follow=True))
    empty = [name for name in price_names(sent) if sent[name] == [""]]
    web.post(url, sent | dict.fromkeys(empty, "1,000") | {"day_rate": "1000", "days-2-A": "5"})
    return row


def end_subscription(web, row, day):
    url = address(row, "tasks-migration")
    sent = dict(html.fromstring(web.get(url).text).xpath("//main//form")[-1].form_values())
    assert web.post(url, sent | {"vmware_ends_on": day}).status_code == 302


def total_of(row, web):
    (option,) = web.get(address(row, "proposal")).context["table"].totals
    return int(option.total.replace(",", ""))


def test_server_search_prices_carry_over_to_proposal(web, row):
    """Server prices need to be entered only once.

    The proposal page also points out that the new storage system has no price yet.
    """
    assert web.get(address(row, "proposal-costs")).context["costs"] is None
    web.post(address(row, "servers-choice"), SERVER)

    found = web.get(address(row, "proposal-costs"))
    web.post(address(row, "servers-create"), {"version": row.version, "server": "Small", **SITE})
    page = web.post(address(row, "proposal-create"), follow=True)

    assert "Storage array: " in found.text
    assert read_offer(current_offer(row)).currency == "USD"
    (server,) = [each for name, each in rows_of(page).items() if name.startswith("Server Small")]
    assert (server.price, server.is_open) == ("10,000", False)


def test_costs_compare_vmware_renewal_with_proposal_total(web, priced):
    """Staying on VMware costs 315 per core per year, for 64 cores over five years.

    Migrating costs the proposal total plus a one-year VMware renewal at 395 per core, which covers
    the time until the last VM is migrated.
    """
    url = address(priced, "proposal-costs")
    page = web.get(url)
    assert "Not priced yet: Backup, Server support, Electricity" in page.text
    assert page.text.count('data-label="Migrate, 5 years"') == len(page.context["costs"].lines) + 1

    left_out = {"leave-out": "backup support power"}  # one button excludes all unpriced items
    page = web.post(url, form_data(page) | left_out, follow=True)

    last = page.context["costs"].last
    assert (last.stay, last.move) == (64 * 315 * 5, total_of(priced, web) + 64 * 395)
    assert (
        "Based on an advisor's estimate of VMware pricing, the migration breaks even in month"
        in markup(page)
    )
    page = web.post(url, form_data(page) | {"compare": "power"}, follow=True)
    assert [each.item for each in page.context["costs"].open_lines] == ["Electricity"]

    end_subscription(web, priced, "2099-12-31")
    assert "64 cores if you stay; no renewal if you migrate" in web.get(url).text


def test_proposal_document_shows_cost_comparison_with_sources(web, priced, alice):
    """The backup price comes from the team's price list."""
    url = address(priced, "proposal")
    items = ("Backup for Hyper-V", "Backup for VMware")
    listed = [ListedPrice(kind="yearly", name=each, cents=90_000, currency="USD") for each in items]
    save_price_list(team=priced.team, prices=listed, seen=list_digest(()), by=alice)
    sent = form_data(web.get(f"{url}costs/")) | {"leave-out": "support power"}
    quotes = dict.fromkeys(("vcf", "vcf_1"), "400") | {"vcf_source": "Quote 7"}
    costs = web.post(f"{url}costs/", sent | quotes, follow=True).context["costs"]

    page = web.post(url, form_data(web.get(url)) | {"then": "text"}, follow=True)

    told = page.context["pages"].replace("\u00a0", " ")
    assert f"saves USD {costs.periods[1].saved:,} over three years" in told
    assert "USD 400 per core per year (Quote 7, " in told
    assert "Backup for VMware: USD 900 per year, in total (price list, " in told
    assert "Renew, 3 years" in told
    assert "Renew, 5 years" not in told  # there is no five-year quote from VMware


def test_non_vmware_plan_shows_cost_comparison_only_on_request(web, team, alice):
    plan = plan_json.loads((EXAMPLES / "iscsi-6node-2022.json").read_bytes())
    url = address(create_plan(team=team, plan=plan, by=alice), "proposal")
    before = web.post(f"{url}new/", follow=True)
    text_step = web.get(f"{url}text/")
    sent = form_data(web.get(f"{url}costs/")) | {"vmware_cores": "64"}

    page = web.post(f"{url}costs/", sent, follow=True)

    assert "costs" not in [stop.slug for stop in before.context["steps"].stops]
    assert "VMware" not in before.text + text_step.text
    assert page.context["costs"].vmware_cores == 64


def test_proposal_page_asks_for_vmware_core_count_when_rvtools_export_lacks_it(web, add_plan):
    info = (*HOSTS[:2], "# CPU", "# Cores")
    export = workbook({"vInfo": [INFO, *ROWS], "vHost": [info, ("esx1", "Old", 2, 0)]})
    row = add_plan(read_inventory(export))
    web.post(address(row, "servers-choice"), SERVER)

    assert (
        "The inventory file does not include the core count for every host"
        in web.get(address(row, "workload-existing")).text
    )
    page = web.get(address(row, "proposal-costs"))
    assert "enter the number of cores licensed for VMware" in page.text
    sent = form_data(page) | {"vmware_cores": "64"}
    page = web.post(address(row, "proposal-costs"), sent, follow=True)

    assert page.context["costs"].vmware_cores == 64


def test_cost_of_staying_on_vmware_uses_cores_of_new_servers_when_hosts_are_replaced_anyway(
    web, priced
):
    """Two new servers have 32 cores each, which is raised to VMware's 72-core minimum order."""
    sent = form_data(web.get(address(priced, "proposal-costs"))) | {"replaces_hosts": "on"}

    page = web.post(address(priced, "proposal-costs"), {**sent, "least_order": "on"}, follow=True)

    assert (
        "72 cores on the new servers if you stay; 72 cores for 1 year if you migrate" in page.text
    )


def test_entered_cost_keeps_exact_amount_and_source(web, priced):
    sent = form_data(web.get(address(priced, "proposal-costs")))

    wrong = web.post(address(priced, "proposal-costs"), sent | {"training": "much"})
    sent |= {"training": "1234567.891", "training_source": "Quote 7"}
    page = web.post(address(priced, "proposal-costs"), sent, follow=True)

    assert wrong.context["costs"].form.errors["training"]
    (shown,) = [each for each in page.context["costs"].form.prices if each.title == "Training"]
    assert (shown.amount.value(), shown.source.value()) == ("1234567.891", "Quote 7")
    assert web.post(address(priced, "proposal-costs"), form_data(page)).status_code == 302


def test_cost_in_other_currency_is_ignored_but_not_deleted(web, priced):
    url = address(priced, "proposal")
    sent = form_data(web.get(f"{url}costs/"))
    web.post(f"{url}costs/", sent | {"vcf": "400", "vcf_source": "Quote 7"})
    web.post(url, form_data(web.get(url)) | {"currency": "EUR"})

    page = web.get(f"{url}costs/")
    web.post(f"{url}costs/", form_data(page))

    assert "VMware Cloud Foundation has not been priced for terms of 1, 3 and 5 years" in page.text
    assert read_offer(current_offer(priced)).comparison.prices["vcf"].currency == "USD"


def offered_in(page):
    lines = page.context["costs"].lines
    return sum(each.amounts[1] for each in lines if each.item in OFFERED.values())


def test_comparison_prices_the_open_option(web, project):
    offer = read_offer(current_offer(project["A"]))
    assert abs(total(offer, "A") - total(offer, "B")) > 100_000

    for key, row in project.items():
        page = web.get(address(row, "proposal-costs"))

        assert f"Migrate to option {key} or renew VMware" in page.text
        assert offered_in(page) == pytest.approx(total(offer, key) / 100, abs=2)


def test_comparison_keeps_the_prices_of_the_accepted_order(web, project, alice):
    stored = current_offer(project["A"])
    offer = read_offer(stored)
    accept(release(project["A"], alice), alice, "B")
    dearer = replace(offer, day_rate_cents=900_000)
    save_offer(stored=stored, offer=dearer, version=stored.version, by=alice)

    page = web.get(address(project["A"], "proposal-costs"))

    assert "Migrate to option B or renew VMware" in page.text
    assert offered_in(page) == pytest.approx(total(offer, "B") / 100, abs=2)


def test_fields_come_before_the_results_until_every_line_is_priced(web, row):
    web.post(address(row, "servers-choice"), SERVER)
    url = address(row, "proposal-costs")

    page = web.get(url)
    assert page.text.index('id="answers"') < page.text.index("Cost by item")

    sent = form_data(page) | {"leave-out": "backup support power"}
    page = web.post(url, sent, follow=True)
    assert page.text.index("Cost by item") < page.text.index('id="answers"')
    # Enter selects a form's first button, which must not exclude a line.
    assert re.search(r'form="answers"[^>]*>([^<]*)', page.text)[1] == "Save and recalculate"


def test_subscription_end_date_has_one_form_and_determines_the_months(web, row):
    web.post(address(row, "servers-choice"), SERVER)
    url = address(row, "proposal-costs")
    page = web.get(url)
    assert "from the end of the subscription" not in page.text
    assert "vmware_ends" not in form_data(page)
    assert address(row, "tasks-migration") in page.text

    end_subscription(web, row, "2099-12-31")
    assert "use 0, the number of months from the end of the subscription" in web.get(url).text


def test_vmware_is_priced_for_the_hosts_of_the_imported_clusters(web, team, alice):
    hosts = (
        SourceHost("esx1", "Production", sockets=2, cores=32, vms=len(ROWS)),
        SourceHost("esx2", "DMZ", sockets=2, cores=64, vms=50),
    )
    inventory = replace(web_servers(len(ROWS)), hosts=hosts)
    row = create_plan(team=team, plan=a_plan(), by=alice)
    row = add_export(row=row, by=alice, inventory=inventory, file_name="a.xlsx")
    web.post(address(row, "servers-choice"), SERVER)
    form = web.get(address(row, "proposal-costs")).context["costs"].form
    assert "96" not in form["vmware_cores"].help_text  # The hosts run other VMs too.

    change_settings(row, lambda now: replace(now, count=CountRules(other_clusters=("DMZ",))))

    costs = web.get(address(row, "proposal-costs")).context["costs"]
    assert costs.vmware_cores == 32
    assert "VMware" not in [each.item for each in costs.open_lines]
