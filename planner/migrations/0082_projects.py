from django.conf import settings
from django.db import migrations, models

OPTIONAL = {"null": True, "blank": True}
REFERENCE = {"on_delete": models.SET_NULL, "related_name": "+", **OPTIONAL}
WAITING_ON = [(1, "Action required"), (2, "Waiting on others"), (3, "No action required")]


class Migration(migrations.Migration):
    dependencies = [("planner", "0081_vm_list_columns")]

    operations = [
        migrations.CreateModel(
            "Project",
            [
                (
                    "id",
                    models.BigAutoField(
                        auto_created=True, primary_key=True, serialize=False, verbose_name="ID"
                    ),
                ),
                (
                    "first_plan",
                    models.OneToOneField(
                        "planner.plan", models.CASCADE, null=True, related_name="+"
                    ),
                ),
                ("owner", models.ForeignKey(settings.AUTH_USER_MODEL, **REFERENCE)),
                ("accepted", models.ForeignKey("planner.plan", **REFERENCE)),
                ("accepted_at", models.DateTimeField(**OPTIONAL)),
                ("ordered_at", models.DateTimeField(**OPTIONAL)),
                ("in_operation_at", models.DateTimeField(**OPTIONAL)),
                ("status", models.JSONField(**OPTIONAL)),
                ("status_valid_until", models.DateField(**OPTIONAL)),
                ("waiting_on", models.PositiveSmallIntegerField(choices=WAITING_ON, **OPTIONAL)),
                ("offer_value", models.JSONField(**OPTIONAL)),
            ],
        ),
        migrations.AddField(
            "plan",
            "project",
            models.ForeignKey("planner.project", models.RESTRICT, null=True, related_name="plans"),
        ),
        migrations.AddField(
            "offer",
            "project",
            models.ForeignKey("planner.project", models.CASCADE, null=True, related_name="offers"),
        ),
        migrations.AlterField(  # so that migrating backward can add the column before filling it
            "offer",
            "plan",
            models.ForeignKey("planner.plan", models.CASCADE, null=True, related_name="offers"),
        ),
    ]
