from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("planner", "0121_reviewed_proposal_steps"),
    ]

    operations = [
        migrations.AddField(
            model_name="release",
            name="page",
            field=models.JSONField(blank=True, null=True),
        ),
    ]
