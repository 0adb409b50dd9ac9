from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("planner", "0093_vm_import_roles"),
    ]

    operations = [
        migrations.AddField(
            model_name="review",
            name="totals",
            field=models.JSONField(blank=True, null=True),
        ),
    ]
