import django.db.models.deletion
from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("planner", "0063_plain_model_names"),
    ]

    operations = [
        migrations.RenameField("export", "issue", "release"),
        migrations.RenameField("export", "look", "branding"),
        migrations.RenameField("sharelink", "issue", "release"),
        migrations.RenameField("clientreply", "issue", "release"),
        migrations.RenameField("vmimportjob", "intake", "vm_import"),
        migrations.RenameField("team", "house", "policy"),
        migrations.RenameField("user", "comment_letters", "comment_emails"),
        migrations.RemoveConstraint(
            model_name="vmimportjob",
            name="vmreading_running_has_claim",
        ),
        migrations.RenameIndex(
            model_name="vmimportjob",
            new_name="vmimportjob_open",
            old_name="vmreading_open",
        ),
        migrations.AddConstraint(
            model_name="vmimportjob",
            constraint=models.CheckConstraint(
                condition=models.Q(
                    models.Q(("state", "running"), _negated=True),
                    models.Q(
                        models.Q(("claim", ""), _negated=True), ("lease_until__isnull", False)
                    ),
                    _connector="OR",
                ),
                name="vmimportjob_running_has_claim",
            ),
        ),
        migrations.AlterField(
            model_name="clientretention",
            name="team",
            field=models.ForeignKey(
                on_delete=django.db.models.deletion.CASCADE,
                related_name="client_retentions",
                to="planner.team",
            ),
        ),
        migrations.AlterField(
            model_name="release",
            name="plan",
            field=models.ForeignKey(
                on_delete=django.db.models.deletion.CASCADE,
                related_name="releases",
                to="planner.plan",
            ),
        ),
        migrations.AlterField(
            model_name="release",
            name="revision",
            field=models.ForeignKey(
                null=True,
                on_delete=django.db.models.deletion.RESTRICT,
                related_name="releases",
                to="planner.revision",
            ),
        ),
        migrations.AlterField(
            model_name="teambranding",
            name="team",
            field=models.OneToOneField(
                on_delete=django.db.models.deletion.CASCADE,
                primary_key=True,
                related_name="branding",
                serialize=False,
                to="planner.team",
            ),
        ),
        migrations.AlterField(
            model_name="vmimport",
            name="plan",
            field=models.ForeignKey(
                on_delete=django.db.models.deletion.CASCADE,
                related_name="vm_imports",
                to="planner.plan",
            ),
        ),
    ]
