from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [("planner", "0076_storage_array_proxy")]

    operations = [
        migrations.AlterField(
            model_name="move",
            name="plan",
            field=models.ForeignKey(
                on_delete=models.CASCADE, related_name="moves", to="planner.plan"
            ),
        ),
    ]
