from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [("planner", "0087_fill_former_plan_relations")]

    operations = [
        migrations.AddField(
            model_name="clientreply",
            name="optional_items",
            field=models.JSONField(blank=True, default=list),
        ),
    ]
