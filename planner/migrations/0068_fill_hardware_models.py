"""The new columns are filled in after ``migrate``, because 0127 marks all rows as outdated."""

from django.db import migrations


def keep_only_arrays(apps, schema_editor):
    apps.get_model("planner", "Storage").objects.filter(is_array=False).delete()


class Migration(migrations.Migration):
    dependencies = [("planner", "0067_hardware_models")]

    operations = [migrations.RunPython(migrations.RunPython.noop, keep_only_arrays)]
