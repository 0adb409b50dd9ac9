"""Tests that the plan cache loads each plan once, is never stale and has a size limit."""

from dataclasses import replace

import pytest
from django.db import transaction

from planner.models import Plan as PlanRow
from planner.models.sections import MAX_CACHED_PLANS
from planner.services.plans import stored_plan
from planner.services.plans.saving import create_plan, delete_plans, save_plan
from planner.services.plans.stored_plan import snapshot
from tests.support.builders import a_node, a_plan

pytestmark = [pytest.mark.django_db, pytest.mark.everyday]


@pytest.fixture(autouse=True)
def _nothing_kept():
    stored_plan.plan_of.cache_clear()


@pytest.fixture
def row(team, alice):
    return create_plan(team=team, plan=a_plan(a_node()), by=alice)


def test_second_read_of_plan_comes_from_cache_without_query(row, django_assert_num_queries):
    first = row.document

    with django_assert_num_queries(0):
        again = row.document

    assert again is first
    assert first == snapshot(row)


def test_plan_cache_returns_updated_plan_after_save(row, alice):
    old = row.document
    save_plan(row=row, plan=replace(old, title="Another title"), version=1, by=alice)

    now = PlanRow.objects.get().document

    assert (old.title, now.title) == ("A plan", "Another title")


def test_plan_cache_does_not_confuse_different_plans_with_same_revision_number(row, team, alice):
    other = create_plan(team=team, plan=a_plan(title="Other"), by=alice)

    assert [each.document.title for each in (row, other)] == ["A plan", "Other"]


def test_plans_with_identical_content_share_one_cache_entry(
    row, team, alice, django_assert_num_queries
):
    copy = create_plan(team=team, plan=row.document, by=alice)

    with django_assert_num_queries(0):
        assert copy.document is row.document


def test_plan_cache_evicts_oldest_entry_when_full(row, team, alice, django_assert_num_queries):
    others = [
        create_plan(team=team, plan=a_plan(title=f"Plan {index}"), by=alice)
        for index in range(MAX_CACHED_PLANS)
    ]

    with django_assert_num_queries(1):
        _ = row.document
    with django_assert_num_queries(0):
        _ = others[-1].document
    with django_assert_num_queries(1):
        _ = others[0].document


def test_rolled_back_save_does_not_change_cached_plan(row, alice):
    old = row.document
    with transaction.atomic():
        save_plan(row=row, plan=replace(old, title="Never"), version=1, by=alice)
        transaction.set_rollback(True)

    assert PlanRow.objects.get().document.title == "A plan"


def test_unchanged_sections_are_not_parsed_again_after_save(row, alice):
    old = row.document
    saved = save_plan(row=row, plan=replace(old, notes="Now"), version=1, by=alice)

    now = saved.document

    assert now == replace(old, notes="Now")
    assert now.storage is old.storage


def test_loading_concurrently_deleted_plan_raises_does_not_exist(row):
    stale = PlanRow.objects.get()
    delete_plans(rows=[row])
    stored_plan.plan_of.cache_clear()

    with pytest.raises(PlanRow.DoesNotExist):
        _ = stale.document
