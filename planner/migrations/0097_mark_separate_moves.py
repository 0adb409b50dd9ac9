"""Marks the plans whose waves may depend on an export, on settings or on a published proposal."""

from django.db import migrations
from django.db.models import F, Q


def mark_plans(apps, schema_editor):
    plans = apps.get_model("planner", "Plan")._base_manager
    moves = apps.get_model("planner", "Move")._base_manager
    releases = apps.get_model("planner", "Release")._base_manager
    has_move = Q(project__in=moves.values("plan__project"))
    is_published = Q(project__in=releases.values("plan__project"))
    plans.filter(has_move | is_published).update(separate_move_until=F("version"))


class Migration(migrations.Migration):
    dependencies = [
        ("planner", "0096_converted_moves"),
    ]

    operations = [
        migrations.RunPython(mark_plans, migrations.RunPython.noop),
    ]
