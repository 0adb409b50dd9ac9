from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("planner", "0119_accepted_tests"),
    ]

    operations = [
        migrations.AddField(
            model_name="steprecord",
            name="vms",
            field=models.JSONField(blank=True, null=True),
        ),
    ]
