"""Tests that an upgrade lists the tokens from version 1.0.0, which changed only one option."""

from datetime import UTC, datetime, timedelta
from importlib import import_module

import pytest
from django.contrib.contenttypes.models import ContentType
from django.db import connection, transaction
from django.db.migrations.recorder import MigrationRecorder
from django.utils import timezone

from planner.models import ApiToken
from planner.services.accounts.api_tokens import create_token
from planner.services.plans.saving import create_plan
from tests.support import world
from tests.support.builders import a_plan
from tests.support.migrating import migrate

pytestmark = pytest.mark.django_db(transaction=True)
# The days of installation and upgrade, whether 1.0.0 and 1.1.0 ran, and the tokens from 1.0.0.
HISTORIES = {
    "directly from 1.0.0": (1, 9, True, False, {"2", "4", "6"}),
    "through 1.1.0": (1, 5, True, True, {"2", "4"}),
    "installed as 1.1.0": (1, 1, False, True, set()),
    "backup of 1.0.0": (9, 9, True, False, {"2", "4", "6"}),
    "backup of 1.1.0": (9, 9, False, True, set()),
    "backup after both versions": (9, 9, True, True, {"2"}),
}


@pytest.fixture
def old_apps(latest):
    """Return the models from just before the mark on tokens was removed."""
    yield migrate(("planner", "0112_remove_plan_added_to"))
    migrate(*latest)


@pytest.fixture
def row(team, alice):
    return create_plan(team=team, plan=a_plan(), by=alice)


def day(number):
    return datetime(2027, 1, number, tzinfo=UTC)


def assert_tokens_from_version_1_0_0_are_recognized(row, old_apps, alice):
    """Each token is named after the day on which it was created."""
    migration = import_module("planner.migrations.0075_token_changes_all_options")
    tokens = old_apps.get_model("planner", "ApiToken").objects
    records = MigrationRecorder(connection).migration_qs
    for created in (2, 4, 6):
        token, _ = create_token(user=alice, name=str(created), scope="write", days=1)
        tokens.filter(pk=token.pk).update(created_at=day(created))

    for history, (installed, upgraded, ran_1_0, ran_1_1, expected) in HISTORIES.items():
        with transaction.atomic():
            records.filter(name__lt="0060").update(applied=day(installed))
            records.filter(name__gte="0060").update(applied=day(upgraded))
            if ran_1_0:
                row.revisions.update(made_at=day(3), rule_pack="2026-11-25-8a0df4c2a4")
            if not ran_1_1:
                ContentType.objects.filter(model="nicrole").delete()

            migration.mark_former_tokens(old_apps, connection.schema_editor())

            marked = {token.name for token in tokens.filter(changes_all_options=False)}
            assert marked == expected, history
            transaction.set_rollback(True)


def test_upgrade_lists_the_marked_tokens_that_can_still_write(row, old_apps, latest, alice, caplog):
    """Marking and listing share one trip through the migrations, which takes most of the time."""
    with world.undone():
        assert_tokens_from_version_1_0_0_are_recognized(row, old_apps, alice)
    tokens = old_apps.get_model("planner", "ApiToken").objects
    for name in ("Nightly", "Reader", "Expired", "Recent"):
        create_token(user=alice, name=name, scope="read" if name == "Reader" else "write", days=1)
    tokens.exclude(name="Recent").update(changes_all_options=False)
    tokens.filter(name="Expired").update(expires_at=timezone.now() - timedelta(days=1))

    migrate(*latest)

    (warning,) = caplog.messages
    assert "“Nightly” of alice@example.org" in warning
    assert "all_options=false" in warning
    assert ApiToken.objects.count() == 4
