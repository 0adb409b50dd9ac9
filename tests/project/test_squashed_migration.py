"""Tests that the squashed migration is interchangeable with the migrations that it replaces."""

import re
from io import StringIO

import pytest
from django.apps import apps
from django.contrib.auth.models import Permission
from django.contrib.contenttypes.models import ContentType
from django.core.management import call_command
from django.db import connection
from django.db.migrations.recorder import MigrationRecorder

from planner.management.commands.migrate import SQUASHED
from planner.models import Team
from planner.services.backup.backup import BackupError, write_backup
from planner.services.backup.installation import needs_upgrade
from planner.services.backup.restore import restore_backup
from tests.support.commands import copy_sqlite
from tests.support.migrating import migrate, read_schema

pytestmark = [pytest.mark.django_db(transaction=True), pytest.mark.usefixtures("latest")]


@pytest.fixture
def no_tables(latest, tmp_path):
    """Empty the database for the test, and bring its tables back afterward."""
    is_sqlite, saved = connection.vendor == "sqlite", tmp_path / "saved.sqlite3"
    if is_sqlite:
        copy_sqlite(connection.settings_dict["NAME"], saved)
    drop_tables()
    yield
    if is_sqlite:
        connection.close()
        copy_sqlite(saved, connection.settings_dict["NAME"])
        ContentType.objects.clear_cache()
    else:
        drop_tables()
        run_migrate()


def drop_tables():
    with connection.schema_editor() as editor:
        for table in connection.introspection.table_names():
            editor.execute(editor.sql_delete_table % {"table": editor.quote_name(table)})


def run_migrate(*arguments):
    """Run the ``migrate`` command, and return the ``planner`` migrations that it applied."""
    output = StringIO()
    call_command("migrate", *arguments, stdout=output)
    return re.findall(r"Applying planner\.(\w+)", output.getvalue())


def recorded_migrations():
    records = MigrationRecorder(connection).migration_qs.filter(app="planner")
    return sorted(records.values_list("name", flat=True))


def read_rows():
    """Return the rows of every model, without the IDs that depend on the order of creation."""
    rows = {model: list(model._base_manager.values()) for model in apps.get_models(True)}
    rows[ContentType] = set(ContentType.objects.values_list("app_label", "model"))
    rows[Permission] = set(
        Permission.objects.values_list("content_type__model", "codename", "name")
    )
    return rows


@pytest.mark.very_slow
def test_new_database_equals_one_that_ran_every_migration(no_tables, tmp_path):
    """It also equals a restored one, whose tables are created without running a migration."""
    assert run_migrate()[0] == SQUASHED
    schema, rows, records = read_schema(), read_rows(), recorded_migrations()
    drop_tables()

    migrate(("planner", "0001_first_tables"))
    applied = run_migrate()

    assert applied == [name for name in records if name >= "0002"]
    assert read_schema() == schema
    assert read_rows() == rows
    assert recorded_migrations() == records

    Team.objects.create(name="Platform")
    write_backup(tmp_path / "backup.zip")
    restore_backup(tmp_path / "backup.zip", replace=True)

    assert "planner_plan" in schema
    assert read_schema() == schema


@pytest.mark.very_slow
def test_interrupted_first_start_can_be_repeated(no_tables):
    def interrupt_halfway(execute, sql, params, many, context):
        if "0040_offers" in (params or ()):
            raise KeyboardInterrupt
        return execute(sql, params, many, context)

    with connection.execute_wrapper(interrupt_halfway), pytest.raises(KeyboardInterrupt):
        run_migrate()

    assert recorded_migrations() == []
    assert run_migrate()[0] == SQUASHED
    assert not needs_upgrade()


@pytest.mark.very_slow
def test_empty_database_migrates_to_replaced_migration(no_tables):
    assert run_migrate("planner", "0002") == ["0001_first_tables", "0002_team_look"]
    assert needs_upgrade()


@pytest.mark.very_slow
@pytest.mark.filterwarnings("ignore:Could not rename content type")
def test_new_database_migrates_back_and_forth(no_tables):
    """Going back into the squashed migration leaves a renamed model's unused content type."""
    run_migrate()
    schema, records = read_schema(), recorded_migrations()

    run_migrate("planner", "0084", "--plan")
    assert recorded_migrations() == records

    run_migrate("planner", "0084")
    assert recorded_migrations() == [name for name in records if name < "0085" and name != SQUASHED]
    assert read_schema() != schema

    run_migrate()
    assert (read_schema(), recorded_migrations()) == (schema, records)


@pytest.mark.very_slow
def test_migrating_to_zero_removes_the_tables_of_the_squashed_migration(no_tables):
    assert run_migrate("planner", "0089") == [SQUASHED, "0089_fill_optional_items"]

    run_migrate("planner", "zero")

    tables = connection.introspection.table_names(include_views=True)
    assert [table for table in tables if table.startswith("planner_")] == []


def test_backup_refuses_only_records_of_later_versions(team, tmp_path):
    assert SQUASHED in recorded_migrations()
    write_backup(tmp_path / "current.zip")

    recorder = MigrationRecorder(connection)
    recorder.record_applied("planner", "9999_later")
    try:
        with pytest.raises(BackupError, match="unknown migration 9999_later"):
            write_backup(tmp_path / "later.zip")
    finally:
        recorder.record_unapplied("planner", "9999_later")
