from django.db import migrations


class Migration(migrations.Migration):
    dependencies = [("planner", "0111_project_in_operation_on")]

    operations = [migrations.RemoveField("plan", "added_to")]
