from django.db import migrations, models


def expire_statuses(apps, schema_editor):
    """Have the cached statuses recomputed. They now hold the progress of each plan."""
    projects = apps.get_model("planner", "Project").objects.using(schema_editor.connection.alias)
    projects.update(waiting_on=None)


class Migration(migrations.Migration):
    dependencies = [
        ("planner", "0110_reply_confirmed_values"),
    ]

    operations = [
        migrations.AddField(
            model_name="project",
            name="in_operation_on",
            field=models.DateField(blank=True, null=True),
        ),
        migrations.AddField(
            model_name="project",
            name="marked_plan",
            field=models.ForeignKey(
                blank=True,
                null=True,
                on_delete=models.SET_NULL,
                related_name="+",
                to="planner.plan",
            ),
        ),
        migrations.RunPython(expire_statuses, migrations.RunPython.noop),
    ]
