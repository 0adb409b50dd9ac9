from django.db import migrations


def check_constraints(apps, schema_editor):
    """``restore`` has changed plans in this transaction, and PostgreSQL must check them first."""
    schema_editor.connection.check_constraints()


class Migration(migrations.Migration):
    dependencies = [("planner", "0111_project_in_operation_on")]

    operations = [
        migrations.RunPython(check_constraints, migrations.RunPython.noop),
        migrations.RemoveField("plan", "added_to"),
    ]
