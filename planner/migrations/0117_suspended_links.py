from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("planner", "0116_drop_paper_orders"),
    ]

    operations = [
        migrations.AddField(
            model_name="questionlink",
            name="suspended_at",
            field=models.DateTimeField(blank=True, null=True),
        ),
        migrations.AddField(
            model_name="sharelink",
            name="suspended_at",
            field=models.DateTimeField(blank=True, null=True),
        ),
        migrations.AddField(
            model_name="webhook",
            name="suspended_at",
            field=models.DateTimeField(blank=True, null=True),
        ),
    ]
