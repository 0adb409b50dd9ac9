"""Tests that the plan cache loads each plan once, is never stale and has a size limit."""

from dataclasses import replace

import pytest
from django.db import transaction

from planner.models import Plan as PlanRow
from planner.models.sections import MAX_CACHED_PLANS
from planner.services.plans import stored_plan
from planner.services.plans.saving import create_plan, delete_plans, save_plan
from planner.services.plans.stored_plan import load_stored_plan, snapshot
from tests.support.builders import a_node, a_plan

pytestmark = pytest.mark.django_db


@pytest.fixture(autouse=True)
def _nothing_kept():
    stored_plan.plan_of.cache_clear()


@pytest.fixture
def row(team, alice):
    return create_plan(team=team, plan=a_plan(a_node()), by=alice)


def test_second_read_of_plan_comes_from_cache_without_query(row, django_assert_num_queries):
    first = load_stored_plan(row)

    with django_assert_num_queries(0):
        again = load_stored_plan(row)

    assert again is first
    assert first == snapshot(row)


def test_plan_cache_returns_updated_plan_after_save(row, alice):
    old = load_stored_plan(row)
    save_plan(row=row, plan=replace(old, title="Another title"), version=1, by=alice)

    now = load_stored_plan(PlanRow.objects.get())

    assert (old.title, now.title) == ("A plan", "Another title")


def test_plan_cache_does_not_confuse_different_plans_with_same_revision_number(row, team, alice):
    other = create_plan(team=team, plan=a_plan(title="Other"), by=alice)

    assert [load_stored_plan(each).title for each in (row, other)] == ["A plan", "Other"]


def test_plans_with_identical_content_share_one_cache_entry(
    row, team, alice, django_assert_num_queries
):
    copy = create_plan(team=team, plan=load_stored_plan(row), by=alice)

    with django_assert_num_queries(0):
        assert load_stored_plan(copy) is load_stored_plan(row)


def test_plan_cache_evicts_oldest_entry_when_full(row, team, alice, django_assert_num_queries):
    others = [
        create_plan(team=team, plan=a_plan(title=f"Plan {index}"), by=alice)
        for index in range(MAX_CACHED_PLANS)
    ]

    with django_assert_num_queries(1):
        load_stored_plan(row)
    with django_assert_num_queries(0):
        load_stored_plan(others[-1])
    with django_assert_num_queries(1):
        load_stored_plan(others[0])


def test_rolled_back_save_does_not_change_cached_plan(row, alice):
    old = load_stored_plan(row)
    with transaction.atomic():
        save_plan(row=row, plan=replace(old, title="Never"), version=1, by=alice)
        transaction.set_rollback(True)

    assert load_stored_plan(PlanRow.objects.get()).title == "A plan"


def test_unchanged_sections_are_not_parsed_again_after_save(row, alice):
    old = load_stored_plan(row)
    saved = save_plan(row=row, plan=replace(old, notes="Now"), version=1, by=alice)

    now = load_stored_plan(saved)

    assert now == replace(old, notes="Now")
    assert now.storage is old.storage


def test_loading_concurrently_deleted_plan_raises_does_not_exist(row):
    stale = PlanRow.objects.get()
    delete_plans(rows=[row])
    stored_plan.plan_of.cache_clear()

    with pytest.raises(PlanRow.DoesNotExist):
        load_stored_plan(stale)
