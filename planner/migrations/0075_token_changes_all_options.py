"""Let tokens that were created before version 1.1.0 keep changing one option at a time."""

from datetime import UTC, datetime

from django.db import migrations, models
from django.db.migrations.recorder import MigrationRecorder

RULE_PACK_1_0 = "-8a0df4c2a4"
RELEASE_DATE_1_1 = datetime(2026, 12, 27, tzinfo=UTC)


def mark_former_tokens(apps, schema_editor):
    """Mark the tokens that are older than the first migration of version 1.1.0.

    Restoring a backup resets the migration dates, which leaves tokens older than their table. If
    version 1.1.0 has run on such data, the last save under 1.0.0 stands in for the upgrade date.
    """

    def rows(model):
        return apps.get_model(model).objects.using(schema_editor.connection.alias)

    records = MigrationRecorder(schema_editor.connection).applied_migrations()
    table_created = records["planner", "0044_api_tokens"].applied
    upgraded = records["planner", "0060_missing_characters"].applied
    tokens = rows("planner.ApiToken").filter(created_at__lt=upgraded)
    # NicRole was new in 1.1.0, and content types are only added at the end of an upgrade.
    if rows("contenttypes.ContentType").filter(app_label="planner", model="nicrole").exists():
        saves = rows("planner.Revision").filter(
            rule_pack__endswith=RULE_PACK_1_0, made_at__gt=RELEASE_DATE_1_1
        )
        last_save = saves.aggregate(last=models.Max("made_at"))["last"] or RELEASE_DATE_1_1
        tokens = tokens.exclude(created_at__gt=last_save, created_at__lt=table_created)
    tokens.update(changes_all_options=False)
    schema_editor.connection.check_constraints()  # PostgreSQL alters no table with pending checks


class Migration(migrations.Migration):
    dependencies = [
        ("contenttypes", "0002_remove_content_type_name"),
        ("planner", "0074_sent_releases_and_advisory_reviews"),
    ]

    operations = [
        migrations.AddField(
            model_name="apitoken",
            name="changes_all_options",
            field=models.BooleanField(db_default=True, default=True),
        ),
        migrations.RunPython(mark_former_tokens, migrations.RunPython.noop),
    ]
