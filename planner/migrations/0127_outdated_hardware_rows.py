from django.db import migrations, models


def mark_all_plans(apps, schema_editor):
    apps.get_model("planner", "Plan").objects.update(has_outdated_hardware=True)


class Migration(migrations.Migration):
    dependencies = [("planner", "0126_current_names")]

    operations = [
        migrations.AddField(
            model_name="plan",
            name="has_outdated_hardware",
            field=models.BooleanField(db_default=False, default=False),
        ),
        migrations.RunPython(mark_all_plans, migrations.RunPython.noop),
    ]
