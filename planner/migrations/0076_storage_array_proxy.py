from django.db import migrations


class Migration(migrations.Migration):
    dependencies = [("planner", "0075_token_changes_all_options")]

    operations = [
        migrations.CreateModel(
            name="StorageArray",
            fields=[],
            options={"proxy": True, "indexes": [], "constraints": []},
            bases=("planner.storage",),
        ),
    ]
