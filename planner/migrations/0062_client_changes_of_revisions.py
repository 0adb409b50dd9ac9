import json
import zlib

from django.db import migrations, models

from planner.migrations._client_names import same_client


def mark_client_changes(apps, schema_editor):
    """Mark the revisions that gave a plan to another client; until now, the names decided that."""
    Plan = apps.get_model("planner", "Plan")
    Revision = apps.get_model("planner", "Revision")
    SectionDocument = apps.get_model("planner", "SectionDocument")
    for plan in Plan.objects.exclude(client_since_at=None).only("client_since_at").iterator():
        before = None
        revisions = Revision.objects.filter(plan=plan, made_at__lte=plan.client_since_at)
        for revision in revisions.order_by("number"):
            data = SectionDocument.objects.get(digest=revision.digests["engagement"]).data
            name = (json.loads(zlib.decompress(data)).get("client") or {}).get("name")
            is_other = name and before and not same_client(before, name)
            if is_other or revision.made_at == plan.client_since_at:
                Revision.objects.filter(pk=revision.pk).update(starts_client=True)
            before = name or before


class Migration(migrations.Migration):

    dependencies = [("planner", "0061_documents_printed_ahead")]

    operations = [
        migrations.AddField(
            model_name="revision",
            name="starts_client",
            field=models.BooleanField(db_default=False, default=False),
        ),
        migrations.AddField(
            model_name="revision",
            name="is_withheld",
            field=models.BooleanField(db_default=False, default=False),
        ),
        migrations.RunPython(mark_client_changes, migrations.RunPython.noop, elidable=True),
    ]
