from django.db import migrations, models


def expire_statuses(apps, schema_editor):
    """Have the cached statuses recomputed. They now count the open steps of a build."""
    projects = apps.get_model("planner", "Project").objects.using(schema_editor.connection.alias)
    projects.update(waiting_on=None)


class Migration(migrations.Migration):
    dependencies = [
        ("planner", "0109_reply_purchase_order"),
    ]

    operations = [
        migrations.AddField(
            model_name="clientreply",
            name="confirmed_values",
            field=models.JSONField(blank=True, default=dict),
        ),
        migrations.RunPython(expire_statuses, migrations.RunPython.noop),
    ]
