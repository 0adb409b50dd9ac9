"""Tests that a token from version 1.0.0 still changes one option at a time."""

from datetime import UTC, datetime
from importlib import import_module

import pytest
from django.apps import apps
from django.contrib.contenttypes.models import ContentType
from django.db import connection
from django.db.migrations.recorder import MigrationRecorder

from planner import plan_json
from planner.models import ApiToken
from planner.services.api_tokens import create_token
from planner.services.plans.saving import create_plan
from tests.support.builders import a_plan
from tests.support.projects import a_bare_project, plans_of


def write(client, user, row, method, change, *, is_former, query=""):
    """Change a plan over REST, and return the content of options A and B."""
    token, secret = create_token(user=user, name="Test", scope="write", days=1)
    if is_former:
        ApiToken.objects.filter(pk=token.pk).update(changes_all_options=False)
    response = getattr(client, method)(
        f"/api/plans/{row.code}/{query}",
        plan_json.document(row.document) | change if method == "put" else change,
        content_type="application/json",
        headers={"Authorization": f"Bearer {secret}", "If-Match": f'"{row.version}"'},
    )
    assert response.status_code == 200
    return [plans_of(row)[letter].document for letter in "AB"]


@pytest.mark.parametrize(
    ("method", "is_former", "query", "is_shared"),
    [
        ("patch", True, "", False),
        ("put", True, "", False),
        ("patch", False, "", True),
        ("put", True, "?all_options=true", True),
        ("patch", False, "?all_options=false", False),
    ],
)
def test_parameter_or_token_decides_whether_other_options_change(
    client, alice, team, method, is_former, query, is_shared
):
    row = a_bare_project(team, alice)["A"]
    change = {"title": "Lean", "vms": [{"name": "SQL01", "vcpus": 2, "memory_gib": 8}]}

    own, other = write(client, alice, row, method, change, is_former=is_former, query=query)

    assert (own.title, len(own.vms)) == ("Lean", 1)
    assert (other.title, len(other.vms)) == (("Lean", 1) if is_shared else ("Harbour", 0))


def test_former_token_still_changes_client_of_all_options(client, alice, team):
    change = {"title": "Lean", "client": {"name": "Fabrikam"}}

    _, other = write(
        client, alice, a_bare_project(team, alice)["A"], "patch", change, is_former=True
    )

    assert (other.title, other.client.name) == ("Harbour", "Fabrikam")


def day(number):
    return datetime(2027, 1, number, tzinfo=UTC)


@pytest.mark.parametrize(
    ("installed", "upgraded", "ran_1_0", "ran_1_1", "expected"),
    [
        pytest.param(1, 9, True, False, [False, False, False], id="directly from 1.0.0"),
        pytest.param(1, 5, True, True, [False, False, True], id="through 1.1.0"),
        pytest.param(1, 1, False, True, [True, True, True], id="installed as 1.1.0"),
        pytest.param(9, 9, True, False, [False, False, False], id="backup of 1.0.0"),
        pytest.param(9, 9, False, True, [True, True, True], id="backup of 1.1.0"),
        pytest.param(9, 9, True, True, [False, True, True], id="backup after both versions"),
    ],
)
def test_migration_recognizes_former_tokens(
    alice, team, installed, upgraded, ran_1_0, ran_1_1, expected
):
    for created in (2, 4, 6):
        token, _ = create_token(user=alice, name="Test", scope="write", days=1)
        ApiToken.objects.filter(pk=token.pk).update(created_at=day(created))
    records = MigrationRecorder(connection).migration_qs
    records.filter(name__lt="0060").update(applied=day(installed))
    records.filter(name__gte="0060").update(applied=day(upgraded))
    if ran_1_0:
        row = create_plan(team=team, plan=a_plan(), by=alice)
        row.revisions.update(made_at=day(3), rule_pack="2026-11-25-8a0df4c2a4")
    if not ran_1_1:
        ContentType.objects.filter(model="nicrole").delete()

    migration = import_module("planner.migrations.0075_token_changes_all_options")
    migration.mark_former_tokens(apps, connection.schema_editor())

    tokens = ApiToken.objects.order_by("created_at")
    assert [each.changes_all_options for each in tokens] == expected
