"""Tests for ``all_options``, which decides whether a change reaches the other options."""

import pytest

from planner.engine import plan_json
from tests.support.projects import a_bare_project, plans_of


@pytest.fixture
def write(ask, alice, team):
    """Change option A over REST, and return the content of options A and B."""
    row = a_bare_project(team, alice)["A"]

    def written(method, change, query):
        body = plan_json.document(row.document) | change if method == "PUT" else change
        path = f"plans/{row.code}/{query}"
        assert ask(alice, method, path, body, **{"If-Match": f'"{row.version}"'}).status_code == 200
        return [plans_of(row)[letter].document for letter in "AB"]

    return written


@pytest.mark.parametrize(
    ("method", "query", "is_shared"),
    [
        ("PATCH", "", True),
        ("PUT", "", True),
        ("PUT", "?all_options=true", True),
        ("PATCH", "?all_options=false", False),
        ("PUT", "?all_options=false", False),
    ],
)
def test_parameter_decides_whether_other_options_change(write, method, query, is_shared):
    change = {"title": "Lean", "vms": [{"name": "SQL01", "vcpus": 2, "memory_gib": 8}]}

    own, other = write(method, change, query)

    assert (own.title, len(own.vms)) == ("Lean", 1)
    assert (other.title, len(other.vms)) == (("Lean", 1) if is_shared else ("Harbour", 0))


@pytest.mark.everyday
def test_client_always_changes_in_all_options(write):
    change = {"title": "Lean", "client": {"name": "Fabrikam"}}

    _, other = write("PATCH", change, "?all_options=false")

    assert (other.title, other.client.name) == ("Harbour", "Fabrikam")
