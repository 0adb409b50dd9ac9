from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("planner", "0078_plan_held_since"),
    ]

    operations = [
        migrations.AddField(
            model_name="node",
            name="owned",
            field=models.BooleanField(blank=True, null=True, verbose_name="owned by the client"),
        ),
        migrations.AddField(
            model_name="storage",
            name="owned",
            field=models.BooleanField(blank=True, null=True, verbose_name="owned by the client"),
        ),
        migrations.AddField(
            model_name="storage",
            name="single_subnet",
            field=models.BooleanField(blank=True, null=True, verbose_name="one iSCSI subnet"),
        ),
        migrations.AddField(
            model_name="storage",
            name="standby_controller",
            field=models.TextField(blank=True, null=True, verbose_name="standby controller"),
        ),
    ]
