"""Programs for version 1.2.0 read and print the recommended plan of a running cluster."""

from functools import cache

import pytest

import clusterwright
from planner.engine.core.running.ownership import added_cards
from planner.engine.documents.build_plan import DocumentInfo, build_plan
from planner.services.plans.today import plan_change
from tests.support.projects import a_running_project
from tests.support.purchases import ordered
from tests.support.running import running_cluster

DAY = "2026-03-02"


@cache
def advice():
    return clusterwright.recommend(running_cluster(), date=DAY)


def test_purchases_are_marked_beside_the_baseline():
    plan = advice().plan

    assert [node.owned_memory_gib for node in plan.nodes] == [None, 128]
    assert [len(added_cards(node)) for node in plan.nodes] == [1, 1]
    assert plan.baseline == running_cluster()


def test_selecting_no_change_returns_the_original():
    assert advice().select([]).plan == running_cluster()


def test_stored_option_orders_the_same_without_the_marks(team, alice):
    (today,) = a_running_project(team, alice)
    option = plan_change(row=today, plan=advice().plan, by=alice).document

    assert [node.owned_memory_gib for node in option.nodes] == [None, None]
    assert ordered(option) == ordered(advice().plan)


@pytest.mark.parametrize(("part", "chapter"), [("design", "Sizing"), ("handover", "Operations")])
def test_design_and_handover_describe_the_planned_cluster(part, chapter):
    plan = advice().plan
    report = clusterwright.check(plan, date=DAY)

    document = build_plan(plan, report, DocumentInfo(made_on=DAY), part)

    assert chapter in [section.title for section in document.sections]
    assert plan.switches[-1].name in repr(document)
    assert "as planned" in dict(document.facts)["Describes"]
