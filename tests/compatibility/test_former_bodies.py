"""Tests that endpoints without a request body still accept one, as in version 1.0.0."""

import pytest

from planner.services.plans.saving import create_plan
from tests.support.builders import a_node, a_plan


@pytest.mark.parametrize("path", ["options/", "offer/"])
@pytest.mark.parametrize("body", [{"title": "Lean"}, {}])
def test_post_ignores_body_and_warns_if_it_has_values(ask, alice, team, path, body):
    row = create_plan(team=team, plan=a_plan(a_node()), by=alice)

    response = ask(alice, "POST", f"plans/{row.code}/{path}", body)

    assert response.status_code == 201
    assert response.json().get("title") != "Lean"
    assert response.has_header("Warning") == bool(body)
