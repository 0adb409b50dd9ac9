from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("planner", "0120_vms_of_recorded_waves"),
    ]

    operations = [
        migrations.AddField(
            model_name="offer",
            name="reviewed_steps",
            field=models.JSONField(blank=True, db_default=[], default=list),
        ),
    ]
