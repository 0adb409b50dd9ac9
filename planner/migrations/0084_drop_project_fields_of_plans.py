from django.db import migrations, models

MOVED = ("option_of", "owner", "accepted", "accepted_at", "ordered_at", "in_operation_at")
CACHED = ("deal", "turn", "turn_until", "offer_value")


class Migration(migrations.Migration):
    dependencies = [("planner", "0083_fill_projects")]

    operations = [
        migrations.RemoveConstraint("plan", "option_once"),
        *(migrations.RemoveField("plan", name) for name in (*MOVED, *CACHED)),
        migrations.RenameField("plan", "grounds", "verdict_rules"),
        migrations.RenameField("plan", "judged_anew", "verdict_change"),
        migrations.AlterField(
            "plan",
            "project",
            models.ForeignKey("planner.project", models.RESTRICT, related_name="plans"),
        ),
        migrations.AddConstraint(
            "plan",
            models.UniqueConstraint(
                fields=["project", "letter"], condition=~models.Q(letter=""), name="option_once"
            ),
        ),
        migrations.AlterModelOptions("offer", {"ordering": ["project", "-pk"]}),
        migrations.RemoveField("offer", "plan"),
        migrations.AlterField(
            "offer",
            "project",
            models.ForeignKey("planner.project", models.CASCADE, related_name="offers"),
        ),
    ]
