"""Tests for the query guard, a test helper that catches queries without an access filter.

A request fails unless each query is filtered by the current user or by rows that the user is
already known to have access to.
"""

import pytest
from django.test import RequestFactory

from planner.models import Export, Plan as PlanRow, Revision, Team
from planner.services.plans.saving import create_plan
from tests.support import guard
from tests.support.builders import a_node, a_plan

pytestmark = pytest.mark.everyday


@pytest.fixture
def row(alice, team):
    return create_plan(team=team, plan=a_plan(a_node()), by=alice)


@pytest.fixture
def asked(row, bob):
    """Return a ``guard.Asked`` for a request by Bob, who is a member of the team.

    The query guard uses this object to track which rows the request may read.
    """
    request = RequestFactory().get("/")
    request.user = bob
    return guard.Asked(request)


def test_query_guard_accepts_only_queries_filtered_by_user_or_by_rows_already_authorized(
    asked, row, bob, alice
):
    def passes(rows):
        return guard.scoped(rows.query, asked)

    assert passes(PlanRow.objects.visible_to(bob))
    assert passes(Team.objects.of(bob))
    assert not passes(PlanRow.objects.visible_to(alice))  # another user
    assert not passes(PlanRow.objects.filter(code=row.code))
    assert not passes(PlanRow.objects.exclude(pk=row.pk))
    assert not passes(Revision.objects.filter(plan=row))  # no scoped query has found the plan yet

    asked.learn(PlanRow._meta.pk, row.pk)

    assert passes(Revision.objects.filter(plan=row))
    assert passes(Export.objects.filter(plan=row, state="done"))
    assert not passes(Revision.objects.exclude(plan=row))
    assert not passes(Revision.objects.filter(plan=row) | Revision.objects.filter(number=1))


def test_page_with_unscoped_query_raises_unscoped_error(monkeypatch, sign_in, alice, row):
    monkeypatch.setattr(type(PlanRow.objects.all()), "visible_to", lambda self, user: self.all())

    with pytest.raises(guard.UnscopedError):
        sign_in(alice).get("/plans/")
