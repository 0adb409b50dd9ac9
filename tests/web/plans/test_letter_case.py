"""Tests that searches and name comparisons ignore the case of all letters, on every database."""

import pytest
from django.db.models import QuerySet

from planner.engine.schema import Client
from planner.models import Plan as PlanRow, User
from planner.services.accounts.api_tokens import create_token
from planner.services.plans.saving import create_plan
from planner.services.search import HardwareFilter, find_hardware, find_plans, find_terms
from planner.services.teams.audit import activities
from planner.services.teams.teams import user_by_address
from tests.support.builders import a_node, a_plan

pytestmark = pytest.mark.everyday


@pytest.fixture
def row(team, alice):
    node = a_node("Öl1", model="Würfel Ü2")
    plan = a_plan(node, title="Überseehafen", client=Client(name="Ölmühle Süd"))
    return create_plan(team=team, plan=plan, by=alice)


@pytest.mark.parametrize(
    ("title", "query", "is_found"),
    [
        ("École Côtière", "éCOLE CÔT", True),
        ("Hauptstraße", "STRASSE", True),
        ("GROSSSTADT", "großstadt", True),
        ("Больница", "бОЛЬ", True),
        ("Φάρος", "ΦΆΡΟΣ", True),
        ("İzmir Iş\u0131k", "izmir IŞIK", True),
        ("東京 (a+b) [1] 5% & \\d_^$", "京 (A+B) [1] 5% & \\D_^$", True),
        ("Mu\u0308hle", "MÜHLE", True),
        ("Mühle", "muhle", False),
        ("Mühle", "m.hle", False),
        ("Mühle", "m%e", False),
        pytest.param("Mühle", "üß" * 100, False, id="long"),
    ],
)
def test_search_ignores_only_letter_case(row, alice, title, query, is_found):
    QuerySet(PlanRow).update(title=title, client_name=None)

    assert find_plans(alice, query).exists() is is_found


@pytest.mark.parametrize("path", ["/search/", "/plans/"])
def test_pages_find_client_in_other_case(row, sign_in, alice, path):
    assert str(row.code) in sign_in(alice).get(path, {"q": "ölMÜHLE"}).text


@pytest.mark.parametrize(
    ("wanted", "count"),
    [({"query": "übersee"}, 1), ({"client": "ölmühle SÜD"}, 1), ({"client": "ölmühle"}, 0)],
)
def test_api_filters_ignore_case(row, client, alice, wanted, count):
    _, token = create_token(user=alice, name="Test", scope="read", days=1)

    response = client.get("/api/plans/", wanted, headers={"Authorization": f"Bearer {token}"})

    assert len(response.json()["items"]) == count


def test_hardware_and_names_are_found_in_other_case(row, alice):
    (server,) = find_hardware(alice, HardwareFilter(query="WÜRFEL ü"))

    assert (server.name, find_terms(alice, "öL").get().plan) == ("Öl1", row)


def test_activity_is_found_in_other_case(row, team):
    expected = list(activities(team, query="Übersee", owner=True))

    assert expected
    assert list(activities(team, query="übersee", owner=True)) == expected


def test_account_is_found_in_other_case_but_not_other_spelling(db):
    user = User.objects.create_user("eva@größe.example")

    assert User.objects.get_by_natural_key("Eva@GRÖßE.example") == user
    assert user_by_address("Eva@GRÖßE.example") == user
    assert user_by_address("eva@grösse.example") is None
