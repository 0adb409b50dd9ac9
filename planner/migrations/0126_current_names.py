from django.db import migrations


class Migration(migrations.Migration):
    dependencies = [("planner", "0125_project_awaits_value")]

    operations = [
        migrations.RenameField("release", "issued_at", "released_at"),
        migrations.RenameField("release", "issued_by", "released_by"),
        migrations.RenameModel("Question", "ClientQuestion"),
    ]
