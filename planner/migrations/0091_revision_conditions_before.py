"""Records what qualified each revision's verdict, such as its risks."""

from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [("planner", "0090_today")]

    operations = [
        migrations.AddField(
            model_name="revision",
            name="conditions_before",
            field=models.JSONField(blank=True, null=True),
        ),
    ]
