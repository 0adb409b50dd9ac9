"""Does nothing, because it converted data from before the first release.

It must not depend on the ``account`` app. That app depends on the squashed migration, which
inherits this migration's dependencies.
"""

from django.db import migrations


class Migration(migrations.Migration):
    dependencies = [("planner", "0017_letters")]
    operations = []
