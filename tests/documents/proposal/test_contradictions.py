"""Tests that a proposal contradicts neither its design nor its own prices."""

from dataclasses import replace

import pytest

from planner.engine.core.hardware.host_ports import is_direct
from planner.engine.core.running.baseline import start_change
from planner.engine.designer.changes.planned_changes import add_node
from planner.engine.designer.quick_start import quick_start
from planner.engine.documents.deal.needs import needed_purchases
from planner.engine.documents.proposal.change_effects import Impact, failure_changes
from planner.engine.documents.proposal.english.solution import solution
from planner.engine.offers.clauses import Clause
from planner.engine.offers.schema import Offer, Option, Price
from planner.engine.recommendation import recommend
from planner.engine.schema import MaintenanceWindow, OwnWork
from planner.services.offers.quantities import with_change
from tests.documents.proposal.owned_clusters import improved, prepared, today
from tests.documents.proposal.texts import text_of
from tests.support.projects import a_running_project, with_node
from tests.support.running import running_cluster

pytestmark = pytest.mark.slow

MORE_MEMORY = with_node("HD-HV2", memory_gib=384)


@pytest.mark.parametrize(
    ("service", "is_conflict"),
    [
        ("Upgrade the guests' Windows version", True),
        ("Guest OS upgrades", True),
        ("In-place upgrade of 12 VMs to Windows Server 2025", True),
        ("SQL Server upgrade", True),
        ("Upgrade the hosts to Windows Server 2025", False),
        ("Upgrade the VM configuration versions", False),
        ("Firmware upgrade while the VMs run", False),
    ],
)
def test_exclusion_of_upgrades_makes_an_exception_for_a_priced_one(service, is_conflict):
    line = Price(group="services", name=service, unit_price_cents=900, quantity={"A": 1})

    result = prepared(improved(), prices=(line,))

    exclusions = [text for text in result.proposal.offer.exclusions if "guest operating" in text]
    (exclusion,) = exclusions
    assert exclusion.startswith(Clause.NO_UPGRADES.value)
    assert (f"“{service}”" in exclusion) == is_conflict


def test_guess_about_sas_cards_leaves_the_result_for_an_ethernet_switch_certain():
    ports = {"NIC1, NIC5": "management, VMs, heartbeat, live migration"}
    plan = running_cluster(storage="SAS, 12 TB", storage_cabling=None, networks=None, ports=ports)
    facts = prepared(recommend(plan).plan).proposal.best

    impacts = {change.subject: change.afterward for change in failure_changes(facts)}

    assert facts.guessed == {"hbas"}
    assert impacts["switch"] == Impact.KEEPS_RUNNING


@pytest.mark.parametrize("unit", ["cable", "set"])
@pytest.mark.parametrize("edit", [MORE_MEMORY, add_node])
def test_new_option_is_charged_only_for_its_own_cables(edit, unit):
    cables = Price(group="hardware", name="Leads", unit=unit, supplies="cables", quantity={"A": 17})
    plan = edit(start_change(today()))

    offer = with_change(Offer(options=(Option(key="A"),), prices=(cables,)), Option(key="B"), plan)

    expected = {"A": 17}
    if edit is add_node:
        expected["B"] = needed_purchases(plan)["cables"] if unit == "cable" else 17
    assert offer.prices[0].quantity == expected


@pytest.mark.django_db
def test_new_option_gets_the_maintenance_window_of_the_client(team, alice):
    window = MaintenanceWindow(days=("friday",), starts="19:00", hours=6)

    def with_window(plan):
        return replace(MORE_MEMORY(plan), work=OwnWork(window=window))

    *_, option = a_running_project(team, alice, MORE_MEMORY, with_window, MORE_MEMORY)

    assert option.document.work.window == window


@pytest.mark.parametrize("cabling", ["direct", "switches"])
def test_lossless_switches_are_required_only_if_roce_crosses_them(cabling):
    plan = quick_start({"nodes": 2, "storage": "S2D", "storage_cabling": cabling})
    nodes = []
    for node in plan.nodes:
        nics = tuple(
            replace(nic, rdma="roce_v2" if is_direct(nic) == (cabling == "direct") else None)
            for nic in node.nics
        )
        nodes.append(replace(node, nics=nics))

    text = text_of(*solution(prepared(replace(plan, nodes=tuple(nodes))).proposal))

    assert ("lossless" in text) == (cabling == "switches")
