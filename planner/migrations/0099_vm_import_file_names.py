from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("planner", "0098_export_typed_fault"),
    ]

    operations = [
        migrations.AddField(
            model_name="vmimport",
            name="file_names",
            field=models.JSONField(default=list),
        ),
        migrations.AddField(
            model_name="vmimportjob",
            name="file_names",
            field=models.JSONField(default=list),
        ),
    ]
