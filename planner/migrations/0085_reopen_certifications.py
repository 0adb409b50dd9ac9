"""Mark hardware that was looked up only for another Windows Server version as not checked."""

from django.db import migrations


def reopen(apps, schema_editor):
    for name in ("Node", "Nic", "Hba", "Storage"):
        rows = apps.get_model("planner", name).objects
        rows.filter(certification_status="certified", is_certified=False).update(is_certified=None)


class Migration(migrations.Migration):
    dependencies = [("planner", "0084_drop_project_fields_of_plans")]

    operations = [migrations.RunPython(reopen, migrations.RunPython.noop)]
