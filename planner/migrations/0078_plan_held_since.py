from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("planner", "0077_move_per_client"),
    ]

    operations = [
        migrations.AddField(
            model_name="plan",
            name="held_since",
            field=models.PositiveIntegerField(blank=True, null=True),
        ),
    ]
