from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("planner", "0097_mark_separate_moves"),
    ]

    operations = [
        migrations.AddField(
            model_name="export",
            name="typed_fault",
            field=models.TextField(blank=True, default=""),
        ),
    ]
