"""Gives all tokens the same default for ``all_options``, and lists those that had another one."""

import logging

from django.db import migrations
from django.utils import timezone

logger = logging.getLogger(__name__)


def list_affected_tokens(apps, schema_editor):
    tokens = apps.get_model("planner", "ApiToken").objects.filter(
        changes_all_options=False, scope="write", expires_at__gt=timezone.now()
    )
    for name, email in tokens.values_list("name", "user__email"):
        logger.warning(
            "The API token “%s” of %s now changes all options by default. To change only one "
            "option, send all_options=false.",
            name,
            email,
        )


class Migration(migrations.Migration):
    dependencies = [("planner", "0112_remove_plan_added_to")]

    operations = [
        migrations.RunPython(list_affected_tokens, migrations.RunPython.noop),
        migrations.RemoveField("apitoken", "changes_all_options"),
    ]
