from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [("planner", "0085_reopen_certifications")]

    operations = [
        migrations.AddField(
            "plan",
            "added_to",
            models.ForeignKey(
                "planner.plan",
                models.SET_NULL,
                null=True,
                editable=False,
                related_name="added_plans",
            ),
        ),
        migrations.AlterField(
            "project",
            "first_plan",
            models.OneToOneField(
                "planner.plan", models.CASCADE, null=True, related_name="started_project"
            ),
        ),
    ]
