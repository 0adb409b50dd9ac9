from django.db import migrations, models


class Migration(migrations.Migration):

    dependencies = [
        ("planner", "0099_vm_import_file_names"),
    ]

    operations = [
        migrations.AddField(
            model_name="companydetails",
            name="tax_name",
            field=models.CharField(blank=True, db_default="", default="", max_length=30),
        ),
        migrations.AddField(
            model_name="companydetails",
            name="tax_on",
            field=models.CharField(blank=True, db_default="", default="", max_length=10),
        ),
    ]
