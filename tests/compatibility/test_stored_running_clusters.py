"""A running cluster from version 1.2.0 keeps its quantities until a change is planned from it."""

from dataclasses import replace
from functools import cache

import pytest

from planner.engine.core.paths import with_value
from planner.engine.core.running.baseline import start_change
from planner.engine.core.running.ownership import as_today
from planner.engine.core.running.pending_purchases import as_change, improved_in_place
from planner.engine.designer.changes.planned_changes import add_node
from planner.engine.documents.proposal.hardware_prices import plan_prices
from planner.engine.documents.proposal.languages import LANGUAGES
from planner.engine.importers.cluster_report.as_read import new_plan
from planner.engine.importers.cluster_report.report import read_cluster_report
from planner.engine.offers.pieces import pieces
from planner.engine.offers.purchases import purchases
from planner.engine.recommendation import recommend
from planner.engine.schema import Switch
from planner.services.offers.first_offer import create_first_offer
from planner.services.offers.storing import read_offer
from planner.services.plans.saving import create_plan
from planner.services.plans.today import create_project, is_outdated, plan_change
from planner.services.plans.undo import restore_revision
from planner.web.parts.grid.list_actions import with_copies
from planner.web.parts.grid.lists import NODES
from tests.support.cluster_reports import report_bytes
from tests.support.projects import accept, release, reloaded, save
from tests.support.purchases import ordered, sale_of
from tests.support.running import running_cluster
from tests.web.design.pages import open_step

IMPROVEMENTS = {"Ethernet switch": 1, "Memory upgrade": 1, "Network adapter": 2}


@cache
def designed(owned=None):
    return running_cluster(scenario=None, owned=owned)


def as_running(plan):
    return replace(plan, scenario="existing_cluster")


@cache
def improved():
    return improved_in_place(recommend(running_cluster()).plan)


@pytest.mark.parametrize("owned", [None, "servers", "storage, switches"])
def test_unmarked_hardware_and_its_licenses_are_sold(owned):
    assert ordered(as_running(designed(owned))) == ordered(designed(owned))


def test_reported_cluster_buys_nothing():
    assert purchases(new_plan(read_cluster_report(report_bytes(designed())))) == ()


def test_accepted_licenses_stay_on_the_order_list():
    plan = as_today(designed())
    sale = sale_of(as_running(plan), plan_prices({"A": plan}, LANGUAGES["en"].texts))

    assert [line.quantity for line in sale.materials if "Windows Server" in line.item] == [4]
    assert list(sale.differences()) == []


def test_importing_editing_or_setting_the_scenario_keeps_the_quantities(web, team, alice):
    imported = create_project(team=team, plan=as_running(designed()), by=alice)
    edited = open_step(web, imported).apply(title="Depot").row
    built = save(create_plan(team=team, plan=designed(), by=alice), alice, as_running, designs=True)

    for row in (edited, built):
        assert (row.is_today, pieces(row.document)) == (False, pieces(designed()))


def test_recommendation_can_be_saved_in_place_twice(team, alice):
    row = create_plan(team=team, plan=as_running(designed()), by=alice)
    advice = recommend(row.document).plan

    for _ in range(2):
        order = ordered(save(row, alice, lambda _: advice).document)
        assert (order["Server"], order["Ethernet switch"], order["Memory upgrade"]) == (2, 2, 0)


def test_converted_plan_buys_nothing_whatever_is_saved_to_it(team, alice):
    row = create_plan(team=team, plan=as_running(designed()), by=alice)
    option = plan_change(row=row, plan=add_node(row.document), by=alice)
    assert ordered(option.document)["Server"] == 1

    def with_switch(plan):
        return replace(plan, switches=(*plan.switches, Switch(name="Spare")))

    for edit in (
        lambda: None,
        lambda: save(row, alice, with_switch),
        lambda: restore_revision(row=row, number=1, version=reloaded(row).version, by=alice),
    ):
        edit()
        assert purchases(reloaded(row).document) == ()
        assert not is_outdated(reloaded(option), reloaded(row))


def test_pending_purchases_become_part_of_the_change(team, alice):
    row = create_plan(team=team, plan=improved(), by=alice)

    option = plan_change(row=row, plan=add_node(row.document), by=alice)

    today = option.project.first_plan.document
    assert ordered(option.document).items() >= (IMPROVEMENTS | {"Server": 1}).items()
    assert ordered(recommend(improved()).plan).items() >= IMPROVEMENTS.items()
    assert (today.nodes[1].memory_gib, len(today.switches), purchases(today)) == (128, 1, ())
    assert reloaded(row).document == improved()


@pytest.mark.parametrize(("is_sold", "servers"), [(False, 2), (True, 0)])
def test_pending_servers_are_sold_once(team, alice, is_sold, servers):
    row = create_plan(team=team, plan=with_value(improved(), "nodes/*/owned", False), by=alice)
    if is_sold:
        create_first_offer(row=row, by=alice)
        accept(release(reloaded(row), alice), alice, "A")

    option = plan_change(row=row, plan=as_change(row.document), by=alice)

    assert ordered(option.document)["Server"] == servers
    assert (purchases(option.document) == ()) == is_sold


@pytest.mark.parametrize("device", ["nodes/*", "storage/arrays/*", "switches/*"])
def test_marked_replacement_is_ordered_by_the_change(device):
    plan = with_value(running_cluster(), f"{device}/owned", False)
    plan = with_value(plan, f"{device}/replacement", True)

    assert hardware_of(as_change(plan)) == hardware_of(plan) != {}


def hardware_of(plan):
    return {piece: count for piece, count in pieces(plan).items() if piece.kind != "licences"}


@cache
def upgraded():
    return with_value(running_cluster(windows_server="2025"), "cluster/upgrade_from", "2022")


def test_declared_upgrade_is_offered_with_licenses_and_work(team, alice):
    row = create_project(team=team, plan=upgraded(), by=alice)

    offer = read_offer(create_first_offer(row=row, by=alice))

    assert [(line.piece.type, line.quantity) for line in offer.prices] == [("2025", {"A": 4})]
    assert [phase.name for phase in offer.phases] == ["Implementation", "Handover"]


def test_declared_upgrade_becomes_part_of_the_change(team, alice):
    row = create_plan(team=team, plan=upgraded(), by=alice)

    option = plan_change(row=row, plan=as_change(row.document), by=alice)

    today = option.project.first_plan
    assert (today.is_today, today.document.node_versions) == (True, ("2022",))
    assert ordered(option.document) == {"Licenses": 4}
    assert option.document.vms == today.document.vms


def test_option_of_a_today_that_declares_an_upgrade_is_up_to_date(team, alice):
    option = create_project(team=team, plan=start_change(upgraded()), by=alice)
    today = option.project.first_plan

    second = plan_change(row=today, plan=as_change(today.document), by=alice)

    assert (today.is_today, second.letter, is_outdated(second, today)) == (True, "B", False)


def test_reported_cluster_with_an_old_functional_level_buys_nothing(team, alice):
    plan = new_plan(read_cluster_report(report_bytes(upgraded())))

    assert (plan.cluster.upgrade_from, purchases(plan)) == ("2022", ())
    assert create_project(team=team, plan=plan, by=alice).is_today


def test_node_copied_in_the_grid_describes_the_running_cluster(team, alice):
    row = create_plan(team=team, plan=running_cluster(), by=alice)

    plan = save(row, alice, lambda plan: with_copies(plan, NODES, 0), designs=True).document

    assert (len(plan.nodes), purchases(plan)) == (3, ())
