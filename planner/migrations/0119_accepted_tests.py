from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("planner", "0118_end_leftover_access"),
    ]

    operations = [
        migrations.AlterField(
            model_name="steprecord",
            name="result",
            field=models.CharField(
                choices=[
                    ("done", "Done"),
                    ("failed", "Failed"),
                    ("restart", "Restarted"),
                    ("skipped", "Skipped"),
                    ("accepted", "Accepted by the client"),
                ],
                max_length=10,
            ),
        ),
    ]
