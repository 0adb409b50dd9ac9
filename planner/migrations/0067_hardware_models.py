"""Add processors, memory, port speeds, traffic roles and choices to the hardware models."""

import django.db.models.deletion
from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("planner", "0066_step_record_key"),
    ]

    operations = [
        migrations.RenameModel("StorageArray", "Storage"),
        migrations.AlterModelOptions(
            name="hba",
            options={"ordering": ["pk"], "verbose_name": "HBA"},
        ),
        migrations.AlterModelOptions(
            name="nic",
            options={"ordering": ["pk"], "verbose_name": "NIC"},
        ),
        migrations.AlterModelOptions(
            name="storage",
            options={"ordering": ["pk"], "verbose_name_plural": "storage"},
        ),
        migrations.AddField(
            model_name="hba",
            name="is_certified",
            field=models.BooleanField(
                blank=True, null=True, verbose_name="certified for the version in use"
            ),
        ),
        migrations.AddField(
            model_name="hba",
            name="speed_gbps",
            field=models.FloatField(blank=True, null=True, verbose_name="speed (Gbit/s)"),
        ),
        migrations.AddField(
            model_name="nic",
            name="is_certified",
            field=models.BooleanField(
                blank=True, null=True, verbose_name="certified for the version in use"
            ),
        ),
        migrations.AddField(
            model_name="nic",
            name="speed_gbps",
            field=models.FloatField(blank=True, null=True, verbose_name="speed (Gbit/s)"),
        ),
        migrations.AddField(
            model_name="node",
            name="is_certified",
            field=models.BooleanField(
                blank=True, null=True, verbose_name="certified for the version in use"
            ),
        ),
        migrations.AddField(
            model_name="node",
            name="memory_gib",
            field=models.FloatField(blank=True, null=True, verbose_name="memory (GiB)"),
        ),
        migrations.AddField(
            model_name="node",
            name="processor_cores_per_socket",
            field=models.PositiveIntegerField(
                blank=True, null=True, verbose_name="cores per socket"
            ),
        ),
        migrations.AddField(
            model_name="node",
            name="processor_model",
            field=models.TextField(blank=True, null=True, verbose_name="processor model"),
        ),
        migrations.AddField(
            model_name="node",
            name="processor_sockets",
            field=models.PositiveIntegerField(blank=True, null=True, verbose_name="sockets"),
        ),
        migrations.AddField(
            model_name="node",
            name="processor_vendor",
            field=models.CharField(
                blank=True,
                choices=[("intel", "Intel"), ("amd", "AMD")],
                max_length=30,
                null=True,
                verbose_name="processor vendor",
            ),
        ),
        migrations.AddField(
            model_name="storage",
            name="is_array",
            field=models.BooleanField(default=True, verbose_name="array or file server"),
        ),
        migrations.AddField(
            model_name="storage",
            name="is_certified",
            field=models.BooleanField(
                blank=True, null=True, verbose_name="certified for the version in use"
            ),
        ),
        migrations.AlterField(
            model_name="hba",
            name="address",
            field=models.CharField(
                blank=True, max_length=64, null=True, verbose_name="iSCSI address"
            ),
        ),
        migrations.AlterField(
            model_name="hba",
            name="certification_checked_on",
            field=models.CharField(blank=True, max_length=64, null=True, verbose_name="checked on"),
        ),
        migrations.AlterField(
            model_name="hba",
            name="certification_status",
            field=models.CharField(
                blank=True,
                choices=[
                    ("certified", "Certified"),
                    ("not_certified", "Not certified"),
                    ("unknown", "Unknown"),
                ],
                max_length=30,
                null=True,
                verbose_name="certification",
            ),
        ),
        migrations.AlterField(
            model_name="hba",
            name="certification_windows_server",
            field=models.CharField(
                blank=True,
                choices=[
                    ("2008", "Windows Server 2008"),
                    ("2008r2", "Windows Server 2008 R2"),
                    ("2012", "Windows Server 2012"),
                    ("2012r2", "Windows Server 2012 R2"),
                    ("2016", "Windows Server 2016"),
                    ("2019", "Windows Server 2019"),
                    ("2022", "Windows Server 2022"),
                    ("2025", "Windows Server 2025"),
                ],
                max_length=30,
                null=True,
                verbose_name="certified for",
            ),
        ),
        migrations.AlterField(
            model_name="hba",
            name="driver",
            field=models.TextField(blank=True, null=True, verbose_name="driver"),
        ),
        migrations.AlterField(
            model_name="hba",
            name="kind",
            field=models.CharField(
                blank=True,
                choices=[
                    ("fibre_channel", "Fibre Channel"),
                    ("fcoe", "FCoE"),
                    ("sas", "SAS"),
                    ("iscsi", "iSCSI"),
                ],
                max_length=30,
                null=True,
                verbose_name="type",
            ),
        ),
        migrations.AlterField(
            model_name="hba",
            name="wwpn",
            field=models.TextField(blank=True, null=True, verbose_name="WWPN"),
        ),
        migrations.AlterField(
            model_name="nic",
            name="certification_checked_on",
            field=models.CharField(blank=True, max_length=64, null=True, verbose_name="checked on"),
        ),
        migrations.AlterField(
            model_name="nic",
            name="certification_status",
            field=models.CharField(
                blank=True,
                choices=[
                    ("certified", "Certified"),
                    ("not_certified", "Not certified"),
                    ("unknown", "Unknown"),
                ],
                max_length=30,
                null=True,
                verbose_name="certification",
            ),
        ),
        migrations.AlterField(
            model_name="nic",
            name="certification_windows_server",
            field=models.CharField(
                blank=True,
                choices=[
                    ("2008", "Windows Server 2008"),
                    ("2008r2", "Windows Server 2008 R2"),
                    ("2012", "Windows Server 2012"),
                    ("2012r2", "Windows Server 2012 R2"),
                    ("2016", "Windows Server 2016"),
                    ("2019", "Windows Server 2019"),
                    ("2022", "Windows Server 2022"),
                    ("2025", "Windows Server 2025"),
                ],
                max_length=30,
                null=True,
                verbose_name="certified for",
            ),
        ),
        migrations.AlterField(
            model_name="nic",
            name="driver",
            field=models.TextField(blank=True, null=True, verbose_name="driver"),
        ),
        migrations.AlterField(
            model_name="node",
            name="certification_checked_on",
            field=models.CharField(blank=True, max_length=64, null=True, verbose_name="checked on"),
        ),
        migrations.AlterField(
            model_name="node",
            name="certification_status",
            field=models.CharField(
                blank=True,
                choices=[
                    ("certified", "Certified"),
                    ("not_certified", "Not certified"),
                    ("unknown", "Unknown"),
                ],
                max_length=30,
                null=True,
                verbose_name="certification",
            ),
        ),
        migrations.AlterField(
            model_name="node",
            name="certification_windows_server",
            field=models.CharField(
                blank=True,
                choices=[
                    ("2008", "Windows Server 2008"),
                    ("2008r2", "Windows Server 2008 R2"),
                    ("2012", "Windows Server 2012"),
                    ("2012r2", "Windows Server 2012 R2"),
                    ("2016", "Windows Server 2016"),
                    ("2019", "Windows Server 2019"),
                    ("2022", "Windows Server 2022"),
                    ("2025", "Windows Server 2025"),
                ],
                max_length=30,
                null=True,
                verbose_name="certified for",
            ),
        ),
        migrations.AlterField(
            model_name="node",
            name="management_address",
            field=models.CharField(
                blank=True, max_length=64, null=True, verbose_name="BMC address (iDRAC, iLO)"
            ),
        ),
        migrations.AlterField(
            model_name="node",
            name="serial",
            field=models.TextField(blank=True, null=True, verbose_name="serial or asset number"),
        ),
        migrations.AlterField(
            model_name="node",
            name="vendor",
            field=models.TextField(blank=True, null=True, verbose_name="vendor"),
        ),
        migrations.AlterField(
            model_name="plan",
            name="environment",
            field=models.CharField(
                choices=[("production", "Production"), ("lab", "Lab")],
                max_length=30,
                verbose_name="environment",
            ),
        ),
        migrations.AlterField(
            model_name="plan",
            name="storage_type",
            field=models.CharField(
                blank=True,
                choices=[
                    ("iscsi", "iSCSI"),
                    ("fibre_channel", "Fibre Channel"),
                    ("sas", "Shared SAS"),
                    ("smb", "SMB 3"),
                    ("storage_spaces_direct", "Storage Spaces Direct"),
                ],
                max_length=30,
                null=True,
                verbose_name="storage type",
            ),
        ),
        migrations.AlterField(
            model_name="plan",
            name="windows_server",
            field=models.CharField(
                choices=[
                    ("2008r2", "Windows Server 2008 R2"),
                    ("2012", "Windows Server 2012"),
                    ("2012r2", "Windows Server 2012 R2"),
                    ("2016", "Windows Server 2016"),
                    ("2019", "Windows Server 2019"),
                    ("2022", "Windows Server 2022"),
                    ("2025", "Windows Server 2025"),
                ],
                max_length=30,
                verbose_name="Windows Server version",
            ),
        ),
        migrations.AlterField(
            model_name="storage",
            name="certification_checked_on",
            field=models.CharField(blank=True, max_length=64, null=True, verbose_name="checked on"),
        ),
        migrations.AlterField(
            model_name="storage",
            name="certification_status",
            field=models.CharField(
                blank=True,
                choices=[
                    ("certified", "Certified"),
                    ("not_certified", "Not certified"),
                    ("unknown", "Unknown"),
                ],
                max_length=30,
                null=True,
                verbose_name="certification",
            ),
        ),
        migrations.AlterField(
            model_name="storage",
            name="certification_windows_server",
            field=models.CharField(
                blank=True,
                choices=[
                    ("2008", "Windows Server 2008"),
                    ("2008r2", "Windows Server 2008 R2"),
                    ("2012", "Windows Server 2012"),
                    ("2012r2", "Windows Server 2012 R2"),
                    ("2016", "Windows Server 2016"),
                    ("2019", "Windows Server 2019"),
                    ("2022", "Windows Server 2022"),
                    ("2025", "Windows Server 2025"),
                ],
                max_length=30,
                null=True,
                verbose_name="certified for",
            ),
        ),
        migrations.AlterField(
            model_name="storage",
            name="plan",
            field=models.ForeignKey(
                on_delete=django.db.models.deletion.CASCADE,
                related_name="storage",
                to="planner.plan",
            ),
        ),
        migrations.AlterField(
            model_name="storage",
            name="type",
            field=models.CharField(
                blank=True,
                choices=[
                    ("iscsi", "iSCSI"),
                    ("fibre_channel", "Fibre Channel"),
                    ("sas", "Shared SAS"),
                    ("smb", "SMB 3"),
                    ("storage_spaces_direct", "Storage Spaces Direct"),
                ],
                max_length=30,
                null=True,
                verbose_name="storage type",
            ),
        ),
        migrations.AlterField(
            model_name="storage",
            name="vendor",
            field=models.TextField(blank=True, null=True, verbose_name="vendor"),
        ),
        migrations.CreateModel(
            name="NicRole",
            fields=[
                (
                    "id",
                    models.BigAutoField(
                        auto_created=True, primary_key=True, serialize=False, verbose_name="ID"
                    ),
                ),
                (
                    "traffic",
                    models.CharField(
                        choices=[
                            ("management", "Management"),
                            ("vm", "Virtual machines"),
                            ("cluster", "Cluster (heartbeat, CSV)"),
                            ("live_migration", "Live migration"),
                            ("iscsi", "iSCSI"),
                            ("smb", "SMB storage"),
                            ("backup", "Backup"),
                            ("replica", "Replica"),
                        ],
                        max_length=30,
                    ),
                ),
                (
                    "nic",
                    models.ForeignKey(
                        on_delete=django.db.models.deletion.CASCADE,
                        related_name="roles",
                        to="planner.nic",
                    ),
                ),
            ],
            options={
                "verbose_name": "NIC role",
                "ordering": ["pk"],
            },
        ),
    ]
