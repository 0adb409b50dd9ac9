import django.db.models.deletion
from django.conf import settings
from django.db import migrations, models


def expire_statuses(apps, schema_editor):
    """Have the cached values recomputed. They now cover declines, builds and changed chapters."""
    projects = apps.get_model("planner", "Project").objects.using(schema_editor.connection.alias)
    projects.update(waiting_on=None, offer_value=None)


class Migration(migrations.Migration):
    dependencies = [
        ("planner", "0105_plan_unvisited_steps"),
    ]

    operations = [
        migrations.AddField(
            model_name="project",
            name="closed_at",
            field=models.DateTimeField(blank=True, null=True),
        ),
        migrations.AddField(
            model_name="project",
            name="handed_over_at",
            field=models.DateTimeField(blank=True, null=True),
        ),
        migrations.AddField(
            model_name="project",
            name="handed_over_by",
            field=models.ForeignKey(
                blank=True,
                null=True,
                on_delete=django.db.models.deletion.SET_NULL,
                related_name="+",
                to=settings.AUTH_USER_MODEL,
            ),
        ),
        migrations.RunPython(expire_statuses, migrations.RunPython.noop),
    ]
