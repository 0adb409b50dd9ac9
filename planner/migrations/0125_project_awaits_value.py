from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("planner", "0124_offer_revision_unchanged_since"),
    ]

    operations = [
        migrations.AddField(
            model_name="project",
            name="awaits_value",
            field=models.BooleanField(db_index=True, default=False),
        ),
    ]
