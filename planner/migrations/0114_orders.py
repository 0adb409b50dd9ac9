import django.db.models.deletion
from django.conf import settings
from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("planner", "0113_remove_token_all_options"),
    ]

    operations = [
        migrations.RenameField("project", "marked_plan", "chosen"),
        migrations.CreateModel(
            name="Order",
            fields=[
                (
                    "id",
                    models.BigAutoField(
                        auto_created=True, primary_key=True, serialize=False, verbose_name="ID"
                    ),
                ),
                (
                    "source",
                    models.CharField(
                        choices=[
                            ("online", "Accepted online"),
                            ("signed", "Signed order"),
                            ("by_hand", "Marked as accepted"),
                            ("marked", "Marked as ordered or in operation"),
                        ],
                        max_length=10,
                    ),
                ),
                ("option_key", models.CharField(blank=True, max_length=10)),
                ("optional_items", models.JSONField(blank=True, null=True)),
                ("at", models.DateTimeField()),
                ("day", models.DateField()),
                ("name", models.CharField(blank=True, max_length=100)),
                ("role", models.CharField(blank=True, max_length=100)),
                ("purchase_order", models.CharField(blank=True, max_length=60)),
                ("ended_at", models.DateTimeField(blank=True, null=True)),
                (
                    "option",
                    models.ForeignKey(
                        null=True,
                        on_delete=django.db.models.deletion.SET_NULL,
                        related_name="+",
                        to="planner.plan",
                    ),
                ),
                (
                    "project",
                    models.ForeignKey(
                        on_delete=django.db.models.deletion.CASCADE,
                        related_name="orders",
                        to="planner.project",
                    ),
                ),
                (
                    "recorded_by",
                    models.ForeignKey(
                        null=True,
                        on_delete=django.db.models.deletion.SET_NULL,
                        related_name="+",
                        to=settings.AUTH_USER_MODEL,
                    ),
                ),
                (
                    "release",
                    models.OneToOneField(
                        null=True,
                        on_delete=django.db.models.deletion.CASCADE,
                        related_name="order",
                        to="planner.release",
                    ),
                ),
            ],
            options={
                "ordering": ["-pk"],
            },
        ),
        migrations.AddConstraint(
            model_name="order",
            constraint=models.CheckConstraint(
                condition=models.Q(
                    models.Q(("release", None), ("source", "marked")),
                    models.Q(
                        models.Q(("source", "marked"), _negated=True), ("release__isnull", False)
                    ),
                    _connector="OR",
                ),
                name="order_has_release_unless_marked",
            ),
        ),
    ]
