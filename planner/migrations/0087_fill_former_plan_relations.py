"""Link each option and further cluster to its project's first plan."""

from django.db import migrations
from django.db.models import OuterRef, Subquery


def fill(apps, schema_editor):
    project = apps.get_model("planner", "Project").objects.filter(pk=OuterRef("project"))
    added_plans = apps.get_model("planner", "Plan").objects.filter(started_project=None)
    added_plans.update(added_to=Subquery(project.values("first_plan")))
    schema_editor.connection.check_constraints()  # ``restore`` alters tables in this transaction


class Migration(migrations.Migration):
    dependencies = [("planner", "0086_former_plan_relations")]

    operations = [migrations.RunPython(fill, migrations.RunPython.noop, elidable=True)]
