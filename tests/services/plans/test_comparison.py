"""Tests for comparing any two revisions of a plan."""

from dataclasses import replace

import pytest

from planner.engine.comparison import lines_by_section
from planner.models import Revision
from planner.services.plans import stored_plan
from planner.services.plans.comparison import compare_revisions
from planner.services.plans.saving import create_plan, save_plan
from tests.support.builders import example
from tests.support.large_plans import plan_of

pytestmark = pytest.mark.django_db


def test_revision_comparison_lists_changed_sections_and_findings(
    team, alice, django_assert_num_queries
):
    first = example("article-fc")
    row = create_plan(team=team, plan=first, by=alice)
    second = replace(first, nodes=first.nodes[:1], vms=())
    row = save_plan(row=row, plan=second, version=1, by=alice)
    row = save_plan(row=row, plan=replace(second, title="Third"), version=2, by=alice)

    with django_assert_num_queries(1):  # the plans are cached
        found = compare_revisions(row, 1, 2)
    back = compare_revisions(row, 3, 1)

    assert list(lines_by_section(found.lines)) == ["Nodes", "Virtual machines"]
    assert list(lines_by_section(back.lines)) == ["Project", "Nodes", "Virtual machines"]
    assert "nodes.too-few-nodes" in {each.rule.id for each in found.finding_changes.new}
    assert found.finding_changes.new == back.finding_changes.resolved
    assert compare_revisions(row, 2, 2).lines == ()
    with pytest.raises(Revision.DoesNotExist):
        compare_revisions(row, 2, 4)


@pytest.mark.parametrize("size", [(2, 4), (16, 200)])
def test_revision_comparison_query_count_is_independent_of_plan_size(
    team, alice, django_assert_num_queries, size
):
    plan = plan_of(*size)
    row = create_plan(team=team, plan=plan, by=alice)
    vms = tuple(
        replace(vm, memory_gib=1 + index / 8, name=f"{vm.name}-NEW" if index % 3 == 0 else vm.name)
        for index, vm in enumerate(plan.vms)
    )
    row = save_plan(row=row, plan=replace(plan, vms=vms), version=1, by=alice)
    stored_plan.plan_of.cache_clear()

    with django_assert_num_queries(3):  # the revisions, then the sections of each
        assert compare_revisions(row, 1, 2).lines
