from django.db import migrations


class Migration(migrations.Migration):
    dependencies = [("planner", "0062_client_changes_of_revisions")]

    operations = [
        migrations.RenameModel("Issue", "Release"),
        migrations.RenameModel("Letter", "OutgoingEmail"),
        migrations.RenameModel("TeamLook", "TeamBranding"),
        migrations.RenameModel("Intake", "VmImport"),
        migrations.RenameModel("VmReading", "VmImportJob"),
        migrations.RenameModel("GivenVms", "ImportedVmValues"),
        migrations.RenameModel("Folder", "ClientRetention"),
    ]
