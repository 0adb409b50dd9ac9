"""Create the tables of an empty database in one step.

The data migrations that this replaces only convert existing rows, so there are no initial rows.
"""

import uuid

import django.db.models.deletion
import django.db.models.functions.text
import django.utils.timezone
from django.conf import settings
from django.db import migrations, models
from django.db.migrations.operations.base import Operation

import planner.models.documents


class CreateModels(Operation):
    """Runs many ``CreateModel`` operations as one, in which models can refer to each other.

    After each separate operation, Django would rebuild all related model classes, which takes
    much longer than creating the tables.
    """

    def __init__(self, operations):
        self.operations = operations

    def describe(self):
        return f"Create {len(self.operations)} models"

    def state_forwards(self, app_label, state):
        if "apps" in vars(state):
            del state.apps  # a cached property, which is rebuilt when it is next read
        for operation in self.operations:
            operation.state_forwards(app_label, state)

    def database_forwards(self, app_label, schema_editor, from_state, to_state):
        for operation in self.operations:
            operation.database_forwards(app_label, schema_editor, from_state, to_state)
        # Django records a migration in the same transaction only if no SQL is still deferred.
        # Otherwise, an interruption could leave all tables with only some of the records.
        while schema_editor.deferred_sql:
            schema_editor.execute(schema_editor.deferred_sql.pop(0), params=None)

    def database_backwards(self, app_label, schema_editor, from_state, to_state):
        for operation in self.operations:
            operation.database_backwards(app_label, schema_editor, from_state, to_state)


MODELS = [
    migrations.CreateModel(
        name="ApiToken",
        fields=[
            ("id", models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name="ID")),
            ("name", models.CharField(max_length=100)),
            (
                "scope",
                models.CharField(
                    choices=[("read", "Read only"), ("write", "Read and write"), ("reports", "Send cluster reports only")], default="read", max_length=10
                ),
            ),
            ("token_sha256", models.CharField(max_length=64, unique=True)),
            ("created_at", models.DateTimeField(default=django.utils.timezone.now)),
            ("expires_at", models.DateTimeField()),
            ("used_at", models.DateTimeField(blank=True, null=True)),
            ("user", models.ForeignKey(on_delete=django.db.models.deletion.CASCADE, related_name="api_tokens", to=settings.AUTH_USER_MODEL)),
            ("changes_all_options", models.BooleanField(db_default=True, default=True)),
        ],
        options={
            "ordering": ["-created_at", "-pk"],
        },
    ),
    migrations.CreateModel(
        name="ClientReply",
        fields=[
            ("id", models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name="ID")),
            ("kind", models.CharField(choices=[("accepted", "Accepted"), ("declined", "Declined"), ("question", "Question")], max_length=10)),
            ("option", models.CharField(blank=True, max_length=200)),
            ("name", models.CharField(max_length=100)),
            ("role", models.CharField(blank=True, max_length=100)),
            ("email", models.EmailField(blank=True, max_length=254)),
            ("text", models.TextField(blank=True)),
            ("at", models.DateTimeField()),
            ("page", models.BinaryField(null=True)),
            ("answer", models.TextField(blank=True)),
            ("read_at", models.DateTimeField(blank=True, null=True)),
            ("link", models.ForeignKey(on_delete=django.db.models.deletion.CASCADE, related_name="replies", to="planner.sharelink")),
            ("read_by", models.ForeignKey(null=True, on_delete=django.db.models.deletion.SET_NULL, related_name="+", to=settings.AUTH_USER_MODEL)),
            ("release", models.ForeignKey(on_delete=django.db.models.deletion.CASCADE, related_name="replies", to="planner.release")),
            ("optional_items", models.JSONField(blank=True, default=list)),
        ],
        options={
            "ordering": ["-at", "-pk"],
        },
    ),
    migrations.CreateModel(
        name="ClientRetention",
        fields=[
            ("id", models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name="ID")),
            ("client", models.CharField(max_length=500)),
            ("keep_until", models.DateField(blank=True, null=True)),
            ("erase_then", models.BooleanField(default=False)),
            ("due_told_at", models.DateTimeField(blank=True, null=True)),
            ("note", models.TextField(blank=True)),
            ("team", models.ForeignKey(on_delete=django.db.models.deletion.CASCADE, related_name="client_retentions", to="planner.team")),
        ],
        options={
            "ordering": ["team", "client"],
            "constraints": [models.UniqueConstraint(fields=("team", "client"), name="folder_once")],
        },
    ),
    migrations.CreateModel(
        name="ClusterReport",
        fields=[
            ("id", models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name="ID")),
            ("code", models.UUIDField(default=uuid.uuid4, editable=False, unique=True)),
            ("asked_at", models.DateTimeField()),
            (
                "state",
                models.CharField(
                    choices=[("waiting", "Queued"), ("running", "Creating"), ("done", "Ready"), ("failed", "Failed")], default="waiting", max_length=10
                ),
            ),
            ("attempts", models.PositiveSmallIntegerField(default=0)),
            ("claim", models.CharField(blank=True, max_length=32)),
            ("lease_until", models.DateTimeField(null=True)),
            ("started_at", models.DateTimeField(null=True)),
            ("progress_done", models.PositiveIntegerField(default=0)),
            ("progress_total", models.PositiveIntegerField(default=0)),
            ("progress_words", models.CharField(blank=True, max_length=200)),
            ("ended_at", models.DateTimeField(null=True)),
            ("reason", models.TextField(blank=True)),
            ("plan_version", models.PositiveIntegerField()),
            ("file_name", models.CharField(max_length=200)),
            ("sha256", models.CharField(max_length=64)),
            ("original", models.BinaryField()),
            ("stored_bytes", models.PositiveBigIntegerField()),
            ("read_at", models.DateTimeField()),
            ("compared_with", models.PositiveIntegerField(null=True)),
            ("rule_pack", models.CharField(blank=True, max_length=40)),
            ("counts", models.JSONField(default=dict)),
            ("result", models.JSONField(default=dict)),
            ("plan", models.ForeignKey(on_delete=django.db.models.deletion.CASCADE, related_name="cluster_reports", to="planner.plan")),
            ("requested_by", models.ForeignKey(null=True, on_delete=django.db.models.deletion.SET_NULL, related_name="+", to=settings.AUTH_USER_MODEL)),
        ],
        options={
            "ordering": ["-read_at", "-pk"],
            "indexes": [models.Index(fields=["state", "lease_until"], name="clusterreport_open")],
            "constraints": [
                models.CheckConstraint(
                    condition=models.Q(
                        models.Q(("state", "running"), _negated=True),
                        models.Q(models.Q(("claim", ""), _negated=True), ("lease_until__isnull", False)),
                        _connector="OR",
                    ),
                    name="clusterreport_running_has_claim",
                ),
                models.UniqueConstraint(fields=("plan", "sha256"), name="clusterreport_once"),
            ],
        },
    ),
    migrations.CreateModel(
        name="Comment",
        fields=[
            ("id", models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name="ID")),
            ("section", models.CharField(blank=True, default="", max_length=20)),
            ("subject", models.TextField(blank=True, default="")),
            ("field", models.CharField(blank=True, default="", max_length=200)),
            ("rule", models.CharField(blank=True, default="", max_length=200)),
            ("text", models.TextField()),
            ("made_at", models.DateTimeField()),
            ("edited_at", models.DateTimeField(blank=True, null=True)),
            ("deleted_at", models.DateTimeField(blank=True, null=True)),
            ("resolved_at", models.DateTimeField(blank=True, null=True)),
            ("by", models.ForeignKey(null=True, on_delete=django.db.models.deletion.SET_NULL, related_name="+", to=settings.AUTH_USER_MODEL)),
            ("plan", models.ForeignKey(on_delete=django.db.models.deletion.CASCADE, related_name="comments", to="planner.plan")),
            ("resolved_by", models.ForeignKey(null=True, on_delete=django.db.models.deletion.SET_NULL, related_name="+", to=settings.AUTH_USER_MODEL)),
            ("thread", models.ForeignKey(blank=True, null=True, on_delete=django.db.models.deletion.CASCADE, related_name="answers", to="planner.comment")),
            ("for_guests", models.BooleanField(default=False)),
        ],
        options={
            "ordering": ["plan", "made_at", "pk"],
        },
    ),
    migrations.CreateModel(
        name="CommentNotice",
        fields=[
            ("id", models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name="ID")),
            ("due_at", models.DateTimeField(db_index=True)),
            ("comment", models.ForeignKey(on_delete=django.db.models.deletion.CASCADE, related_name="notices", to="planner.comment")),
            ("user", models.ForeignKey(on_delete=django.db.models.deletion.CASCADE, related_name="+", to=settings.AUTH_USER_MODEL)),
        ],
        options={
            "ordering": ["due_at"],
            "constraints": [models.UniqueConstraint(fields=("comment", "user"), name="notice_once")],
        },
    ),
    migrations.CreateModel(
        name="CompanyDetails",
        fields=[
            (
                "team",
                models.OneToOneField(on_delete=django.db.models.deletion.CASCADE, primary_key=True, related_name="company", serialize=False, to="planner.team"),
            ),
            ("address", models.CharField(blank=True, max_length=500)),
            ("registration", models.CharField(blank=True, max_length=500)),
            ("currency", models.CharField(blank=True, max_length=3)),
            ("vat_percent", models.FloatField(null=True)),
            ("contacts", models.JSONField(default=list)),
            ("payments", models.JSONField(default=list)),
            ("payment_days", models.PositiveSmallIntegerField(null=True)),
            ("name", models.CharField(blank=True, max_length=200)),
        ],
    ),
    migrations.CreateModel(
        name="DocumentWorker",
        fields=[
            ("id", models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name="ID")),
            ("name", models.CharField(max_length=64, unique=True)),
            ("started_at", models.DateTimeField()),
            ("seen_at", models.DateTimeField()),
        ],
    ),
    migrations.CreateModel(
        name="Event",
        fields=[
            ("id", models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name="ID")),
            ("number", models.PositiveIntegerField()),
            ("at", models.DateTimeField()),
            ("kind", models.CharField(max_length=40)),
            ("plan_code", models.UUIDField(blank=True, db_index=True, null=True)),
            ("who", models.CharField(blank=True, max_length=200)),
            ("words", models.TextField(blank=True)),
            ("plan_title", models.CharField(blank=True, max_length=200)),
            ("detail", models.JSONField(default=dict)),
            ("salt", models.CharField(blank=True, max_length=32)),
            ("words_sha256", models.CharField(max_length=64)),
            ("sha256", models.CharField(max_length=64)),
            (
                "by",
                models.ForeignKey(
                    db_constraint=False, null=True, on_delete=django.db.models.deletion.DO_NOTHING, related_name="+", to=settings.AUTH_USER_MODEL
                ),
            ),
            ("team", models.ForeignKey(on_delete=django.db.models.deletion.CASCADE, related_name="events", to="planner.team")),
            ("plan_history", models.CharField(blank=True, max_length=64, null=True)),
        ],
        options={
            "ordering": ["team", "-number"],
            "constraints": [models.UniqueConstraint(fields=("team", "number"), name="event_once")],
        },
    ),
    migrations.CreateModel(
        name="EventChain",
        fields=[
            (
                "team",
                models.OneToOneField(
                    on_delete=django.db.models.deletion.CASCADE, primary_key=True, related_name="event_chain", serialize=False, to="planner.team"
                ),
            ),
            ("number", models.PositiveIntegerField(default=0)),
            ("sha256", models.CharField(max_length=64)),
        ],
    ),
    migrations.CreateModel(
        name="Export",
        fields=[
            ("id", models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name="ID")),
            ("code", models.UUIDField(default=uuid.uuid4, editable=False, unique=True)),
            ("kind", models.CharField(default="build_plan", max_length=20)),
            ("revision", models.PositiveIntegerField()),
            ("issued", models.BooleanField(default=False)),
            ("key", models.CharField(max_length=64, unique=True)),
            ("asked_at", models.DateTimeField()),
            (
                "state",
                models.CharField(
                    choices=[("waiting", "Queued"), ("running", "Creating"), ("done", "Ready"), ("failed", "Failed")], default="waiting", max_length=10
                ),
            ),
            ("attempts", models.PositiveSmallIntegerField(default=0)),
            ("claim", models.CharField(blank=True, max_length=32)),
            ("lease_until", models.DateTimeField(null=True)),
            ("started_at", models.DateTimeField(null=True)),
            ("progress_done", models.PositiveIntegerField(default=0)),
            ("progress_total", models.PositiveIntegerField(default=0)),
            ("progress_words", models.CharField(blank=True, max_length=200)),
            ("ended_at", models.DateTimeField(null=True)),
            ("reason", models.TextField(blank=True)),
            ("file", models.FileField(blank=True, max_length=200, storage=planner.models.documents.document_storage, upload_to="")),
            ("bytes", models.PositiveBigIntegerField(null=True)),
            ("sha256", models.CharField(blank=True, max_length=64)),
            ("plan", models.ForeignKey(on_delete=django.db.models.deletion.CASCADE, related_name="exports", to="planner.plan")),
            ("requested_by", models.ForeignKey(null=True, on_delete=django.db.models.deletion.SET_NULL, related_name="+", to=settings.AUTH_USER_MODEL)),
            ("since", models.PositiveIntegerField(null=True)),
            ("missing_characters", models.TextField(blank=True, db_default="", default="")),
            ("is_requested", models.BooleanField(db_default=True, default=True)),
            ("release", models.ForeignKey(null=True, on_delete=django.db.models.deletion.CASCADE, related_name="exports", to="planner.release")),
            ("branding", models.CharField(max_length=64)),
        ],
        options={
            "ordering": ["-revision", "-asked_at"],
            "indexes": [models.Index(fields=["state", "lease_until"], name="export_open")],
            "constraints": [
                models.CheckConstraint(
                    condition=models.Q(
                        models.Q(("state", "done"), _negated=True),
                        models.Q(models.Q(("file", ""), _negated=True), models.Q(("sha256", ""), _negated=True)),
                        _connector="OR",
                    ),
                    name="export_done_has_file",
                ),
                models.CheckConstraint(
                    condition=models.Q(
                        models.Q(("state", "running"), _negated=True),
                        models.Q(models.Q(("claim", ""), _negated=True), ("lease_until__isnull", False)),
                        _connector="OR",
                    ),
                    name="export_running_has_claim",
                ),
            ],
        },
    ),
    migrations.CreateModel(
        name="Guest",
        fields=[
            ("id", models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name="ID")),
            (
                "role",
                models.CharField(
                    choices=[("owner", "Owner"), ("editor", "Editor"), ("reviewer", "Reviewer"), ("viewer", "Viewer")], default="viewer", max_length=10
                ),
            ),
            ("since", models.DateTimeField(auto_now_add=True)),
            ("plan", models.ForeignKey(on_delete=django.db.models.deletion.CASCADE, related_name="guests", to="planner.plan")),
            ("user", models.ForeignKey(on_delete=django.db.models.deletion.CASCADE, related_name="guest_of", to=settings.AUTH_USER_MODEL)),
            ("former_client", models.CharField(blank=True, default="", max_length=20)),
        ],
        options={
            "ordering": ["plan", "user__email"],
            "constraints": [models.UniqueConstraint(fields=("plan", "user"), name="guest_once")],
        },
    ),
    migrations.CreateModel(
        name="Hba",
        fields=[
            ("id", models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name="ID")),
            ("name", models.TextField()),
            (
                "kind",
                models.CharField(
                    blank=True,
                    choices=[("fibre_channel", "Fibre Channel"), ("fcoe", "FCoE"), ("sas", "SAS"), ("iscsi", "iSCSI")],
                    max_length=30,
                    null=True,
                    verbose_name="type",
                ),
            ),
            ("model", models.TextField(blank=True, null=True)),
            (
                "certification_status",
                models.CharField(
                    blank=True,
                    choices=[("certified", "Certified"), ("not_certified", "Not certified"), ("unknown", "Unknown")],
                    max_length=30,
                    null=True,
                    verbose_name="certification",
                ),
            ),
            (
                "certification_windows_server",
                models.CharField(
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
            ("certification_checked_on", models.CharField(blank=True, max_length=64, null=True, verbose_name="checked on")),
            ("wwpn", models.TextField(blank=True, null=True, verbose_name="WWPN")),
            ("driver", models.TextField(blank=True, null=True, verbose_name="driver")),
            ("firmware", models.TextField(blank=True, null=True)),
            ("node", models.ForeignKey(on_delete=django.db.models.deletion.CASCADE, related_name="hbas", to="planner.node")),
            ("address", models.CharField(blank=True, max_length=64, null=True, verbose_name="iSCSI address")),
            ("is_certified", models.BooleanField(blank=True, null=True, verbose_name="certified for the version in use")),
            ("speed_gbps", models.FloatField(blank=True, null=True, verbose_name="speed (Gbit/s)")),
        ],
        options={
            "ordering": ["pk"],
            "verbose_name": "HBA",
        },
    ),
    migrations.CreateModel(
        name="ImportedVmValues",
        fields=[
            ("id", models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name="ID")),
            ("version", models.PositiveIntegerField()),
            ("content", models.BinaryField()),
            ("plan", models.ForeignKey(on_delete=django.db.models.deletion.CASCADE, related_name="given_vms", to="planner.plan")),
        ],
        options={
            "constraints": [models.UniqueConstraint(fields=("plan", "version"), name="givenvms_once")],
        },
    ),
    migrations.CreateModel(
        name="Invitation",
        fields=[
            ("id", models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name="ID")),
            ("email", models.EmailField(max_length=254, verbose_name="email address")),
            (
                "role",
                models.CharField(
                    choices=[("owner", "Owner"), ("editor", "Editor"), ("reviewer", "Reviewer"), ("viewer", "Viewer")], default="editor", max_length=10
                ),
            ),
            ("token_sha256", models.CharField(max_length=64, unique=True)),
            ("created_at", models.DateTimeField(auto_now_add=True)),
            ("expires_at", models.DateTimeField()),
            ("used_at", models.DateTimeField(blank=True, null=True)),
            ("invited_by", models.ForeignKey(on_delete=django.db.models.deletion.CASCADE, related_name="+", to=settings.AUTH_USER_MODEL)),
            ("team", models.ForeignKey(on_delete=django.db.models.deletion.CASCADE, related_name="invitations", to="planner.team")),
            ("plan", models.ForeignKey(blank=True, null=True, on_delete=django.db.models.deletion.CASCADE, related_name="invitations", to="planner.plan")),
        ],
        options={
            "ordering": ["-created_at"],
        },
    ),
    migrations.CreateModel(
        name="LibraryEntry",
        fields=[
            ("id", models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name="ID")),
            (
                "kind",
                models.CharField(
                    choices=[
                        ("server", "Server"),
                        ("nic", "NIC"),
                        ("hba", "HBA"),
                        ("array", "Storage array"),
                        ("plan", "Plan template"),
                        ("networks", "Network template"),
                        ("node", "Node template"),
                        ("vm", "VM template"),
                    ],
                    max_length=10,
                ),
            ),
            ("name", models.CharField(max_length=200)),
            ("content", models.JSONField()),
            ("certifications", models.JSONField(default=list)),
            ("kept_at", models.DateTimeField()),
            ("kept_by", models.ForeignKey(null=True, on_delete=django.db.models.deletion.SET_NULL, related_name="+", to=settings.AUTH_USER_MODEL)),
            ("team", models.ForeignKey(on_delete=django.db.models.deletion.CASCADE, related_name="library", to="planner.team")),
        ],
        options={
            "ordering": ["kind", "name"],
            "constraints": [models.UniqueConstraint(fields=("team", "kind", "name"), name="library_name_once")],
        },
    ),
    migrations.CreateModel(
        name="ListPrice",
        fields=[
            ("id", models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name="ID")),
            ("position", models.PositiveIntegerField()),
            (
                "kind",
                models.CharField(
                    choices=[
                        ("server", "Server"),
                        ("array", "Storage array"),
                        ("switch", "Switch"),
                        ("nic", "NIC"),
                        ("hba", "HBA"),
                        ("hardware", "Other hardware"),
                        ("licences", "License"),
                        ("services", "Service"),
                        ("yearly", "Annual"),
                        ("day", "Day rate"),
                    ],
                    max_length=10,
                ),
            ),
            ("name", models.CharField(max_length=200)),
            ("cents", models.PositiveBigIntegerField(null=True)),
            ("currency", models.CharField(blank=True, max_length=3)),
            ("unit", models.CharField(blank=True, max_length=50)),
            ("cores", models.PositiveIntegerField(null=True)),
            ("memory_gib", models.FloatField(null=True)),
            ("cost_cents", models.PositiveBigIntegerField(null=True)),
            ("valid_until", models.DateField(null=True)),
            ("team", models.ForeignKey(on_delete=django.db.models.deletion.CASCADE, related_name="prices", to="planner.team")),
            ("priced_on", models.DateField(null=True)),
        ],
        options={
            "ordering": ["position"],
        },
    ),
    migrations.CreateModel(
        name="Membership",
        fields=[
            ("id", models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name="ID")),
            (
                "role",
                models.CharField(
                    choices=[("owner", "Owner"), ("editor", "Editor"), ("reviewer", "Reviewer"), ("viewer", "Viewer")], default="editor", max_length=10
                ),
            ),
            ("since", models.DateTimeField(auto_now_add=True)),
            ("user", models.ForeignKey(on_delete=django.db.models.deletion.CASCADE, related_name="memberships", to=settings.AUTH_USER_MODEL)),
            ("team", models.ForeignKey(on_delete=django.db.models.deletion.CASCADE, related_name="memberships", to="planner.team")),
        ],
        options={
            "ordering": ["role", "user__email"],
            "constraints": [models.UniqueConstraint(fields=("team", "user"), name="membership_once")],
        },
    ),
    migrations.CreateModel(
        name="Move",
        fields=[
            ("id", models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name="ID")),
            ("changed_at", models.DateTimeField(auto_now=True)),
            ("file_name", models.CharField(blank=True, max_length=200)),
            ("read_at", models.DateTimeField(null=True)),
            ("export", models.BinaryField(default=bytes)),
            ("settings", models.JSONField(default=dict)),
            ("plan", models.ForeignKey(on_delete=django.db.models.deletion.CASCADE, related_name="moves", to="planner.plan")),
        ],
    ),
    migrations.CreateModel(
        name="Nic",
        fields=[
            ("id", models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name="ID")),
            ("name", models.TextField()),
            ("model", models.TextField(blank=True, null=True)),
            (
                "certification_status",
                models.CharField(
                    blank=True,
                    choices=[("certified", "Certified"), ("not_certified", "Not certified"), ("unknown", "Unknown")],
                    max_length=30,
                    null=True,
                    verbose_name="certification",
                ),
            ),
            (
                "certification_windows_server",
                models.CharField(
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
            ("certification_checked_on", models.CharField(blank=True, max_length=64, null=True, verbose_name="checked on")),
            ("driver", models.TextField(blank=True, null=True, verbose_name="driver")),
            ("firmware", models.TextField(blank=True, null=True)),
            ("node", models.ForeignKey(on_delete=django.db.models.deletion.CASCADE, related_name="nics", to="planner.node")),
            ("is_certified", models.BooleanField(blank=True, null=True, verbose_name="certified for the version in use")),
            ("speed_gbps", models.FloatField(blank=True, null=True, verbose_name="speed (Gbit/s)")),
        ],
        options={
            "ordering": ["pk"],
            "verbose_name": "NIC",
        },
    ),
    migrations.CreateModel(
        name="NicRole",
        fields=[
            ("id", models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name="ID")),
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
            ("nic", models.ForeignKey(on_delete=django.db.models.deletion.CASCADE, related_name="roles", to="planner.nic")),
        ],
        options={
            "verbose_name": "NIC role",
            "ordering": ["pk"],
        },
    ),
    migrations.CreateModel(
        name="Node",
        fields=[
            ("id", models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name="ID")),
            ("name", models.TextField()),
            ("vendor", models.TextField(blank=True, null=True, verbose_name="vendor")),
            ("model", models.TextField(blank=True, null=True)),
            (
                "certification_status",
                models.CharField(
                    blank=True,
                    choices=[("certified", "Certified"), ("not_certified", "Not certified"), ("unknown", "Unknown")],
                    max_length=30,
                    null=True,
                    verbose_name="certification",
                ),
            ),
            (
                "certification_windows_server",
                models.CharField(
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
            ("certification_checked_on", models.CharField(blank=True, max_length=64, null=True, verbose_name="checked on")),
            ("firmware", models.TextField(blank=True, null=True)),
            ("serial", models.TextField(blank=True, null=True, verbose_name="serial or asset number")),
            ("management_address", models.CharField(blank=True, max_length=64, null=True, verbose_name="BMC address (iDRAC, iLO)")),
            ("plan", models.ForeignKey(on_delete=django.db.models.deletion.CASCADE, related_name="nodes", to="planner.plan")),
            ("is_certified", models.BooleanField(blank=True, null=True, verbose_name="certified for the version in use")),
            ("memory_gib", models.FloatField(blank=True, null=True, verbose_name="memory (GiB)")),
            ("processor_cores_per_socket", models.PositiveIntegerField(blank=True, null=True, verbose_name="cores per socket")),
            ("processor_model", models.TextField(blank=True, null=True, verbose_name="processor model")),
            ("processor_sockets", models.PositiveIntegerField(blank=True, null=True, verbose_name="sockets")),
            (
                "processor_vendor",
                models.CharField(blank=True, choices=[("intel", "Intel"), ("amd", "AMD")], max_length=30, null=True, verbose_name="processor vendor"),
            ),
            ("owned", models.BooleanField(blank=True, null=True, verbose_name="owned by the client")),
        ],
        options={
            "ordering": ["pk"],
        },
    ),
    migrations.CreateModel(
        name="Offer",
        fields=[
            ("id", models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name="ID")),
            ("document", models.TextField()),
            ("version", models.PositiveIntegerField(default=1)),
            ("made_at", models.DateTimeField()),
            ("changed_at", models.DateTimeField()),
            ("changed_by", models.ForeignKey(null=True, on_delete=django.db.models.deletion.SET_NULL, related_name="+", to=settings.AUTH_USER_MODEL)),
            ("project", models.ForeignKey(on_delete=django.db.models.deletion.CASCADE, related_name="offers", to="planner.project")),
        ],
        options={
            "ordering": ["project", "-pk"],
        },
    ),
    migrations.CreateModel(
        name="OfferDocument",
        fields=[
            ("id", models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name="ID")),
            ("code", models.UUIDField(default=uuid.uuid4, editable=False, unique=True)),
            ("asked_at", models.DateTimeField()),
            (
                "state",
                models.CharField(
                    choices=[("waiting", "Queued"), ("running", "Creating"), ("done", "Ready"), ("failed", "Failed")], default="waiting", max_length=10
                ),
            ),
            ("attempts", models.PositiveSmallIntegerField(default=0)),
            ("claim", models.CharField(blank=True, max_length=32)),
            ("lease_until", models.DateTimeField(null=True)),
            ("started_at", models.DateTimeField(null=True)),
            ("progress_done", models.PositiveIntegerField(default=0)),
            ("progress_total", models.PositiveIntegerField(default=0)),
            ("progress_words", models.CharField(blank=True, max_length=200)),
            ("ended_at", models.DateTimeField(null=True)),
            ("reason", models.TextField(blank=True)),
            ("kind", models.CharField(default="build_plan", max_length=20)),
            ("key", models.CharField(max_length=64, unique=True)),
            ("file", models.FileField(blank=True, max_length=200, storage=planner.models.documents.document_storage, upload_to="")),
            ("bytes", models.PositiveBigIntegerField(null=True)),
            ("sha256", models.CharField(blank=True, max_length=64)),
            ("revision", models.PositiveIntegerField()),
            ("options", models.JSONField(default=dict)),
            ("offer", models.ForeignKey(on_delete=django.db.models.deletion.CASCADE, related_name="documents", to="planner.offer")),
            ("requested_by", models.ForeignKey(null=True, on_delete=django.db.models.deletion.SET_NULL, related_name="+", to=settings.AUTH_USER_MODEL)),
            ("missing_characters", models.TextField(blank=True, db_default="", default="")),
            ("is_requested", models.BooleanField(db_default=True, default=True)),
        ],
        options={
            "ordering": ["-revision", "-asked_at"],
            "indexes": [models.Index(fields=["state", "lease_until"], name="offerdocument_open")],
            "constraints": [
                models.CheckConstraint(
                    condition=models.Q(
                        models.Q(("state", "running"), _negated=True),
                        models.Q(models.Q(("claim", ""), _negated=True), ("lease_until__isnull", False)),
                        _connector="OR",
                    ),
                    name="offerdocument_running_has_claim",
                ),
                models.CheckConstraint(
                    condition=models.Q(
                        models.Q(("state", "done"), _negated=True),
                        models.Q(models.Q(("file", ""), _negated=True), models.Q(("sha256", ""), _negated=True)),
                        _connector="OR",
                    ),
                    name="offerdocument_done_has_file",
                ),
            ],
        },
    ),
    migrations.CreateModel(
        name="OfferRevision",
        fields=[
            ("id", models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name="ID")),
            ("number", models.PositiveIntegerField()),
            ("made_at", models.DateTimeField()),
            ("summary", models.TextField()),
            ("document", models.TextField()),
            ("author", models.ForeignKey(null=True, on_delete=django.db.models.deletion.SET_NULL, related_name="+", to=settings.AUTH_USER_MODEL)),
            ("offer", models.ForeignKey(on_delete=django.db.models.deletion.CASCADE, related_name="revisions", to="planner.offer")),
        ],
        options={
            "ordering": ["offer", "-number"],
            "constraints": [models.UniqueConstraint(fields=("offer", "number"), name="offer_revision_once")],
        },
    ),
    migrations.CreateModel(
        name="OutgoingEmail",
        fields=[
            ("id", models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name="ID")),
            ("to", models.EmailField(max_length=254)),
            ("sealed", models.TextField()),
            ("written_at", models.DateTimeField(default=django.utils.timezone.now)),
            ("due_at", models.DateTimeField(db_index=True, default=django.utils.timezone.now, null=True)),
            ("tries", models.PositiveSmallIntegerField(default=0)),
            ("trouble", models.TextField(blank=True, default="")),
        ],
        options={
            "ordering": ["written_at"],
        },
    ),
    migrations.CreateModel(
        name="Plan",
        fields=[
            ("id", models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name="ID")),
            ("code", models.UUIDField(default=uuid.uuid4, editable=False, unique=True)),
            ("version", models.PositiveIntegerField(default=0)),
            ("digests", models.JSONField(default=dict)),
            ("verdict", models.CharField(default="incomplete", max_length=20)),
            ("acceptable", models.BooleanField(default=False)),
            ("counts", models.JSONField(default=dict)),
            ("rule_pack", models.CharField(blank=True, max_length=40)),
            ("created_at", models.DateTimeField(auto_now_add=True)),
            ("changed_at", models.DateTimeField(auto_now=True)),
            ("title", models.CharField(max_length=200)),
            ("client_name", models.TextField(blank=True, null=True)),
            ("environment", models.CharField(choices=[("production", "Production"), ("lab", "Lab")], max_length=30, verbose_name="environment")),
            (
                "windows_server",
                models.CharField(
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
            (
                "storage_type",
                models.CharField(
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
            ("changed_by", models.ForeignKey(null=True, on_delete=django.db.models.deletion.SET_NULL, related_name="+", to=settings.AUTH_USER_MODEL)),
            ("team", models.ForeignKey(on_delete=django.db.models.deletion.CASCADE, related_name="plans", to="planner.team")),
            ("deleted_at", models.DateTimeField(blank=True, null=True)),
            ("deleted_by", models.ForeignKey(null=True, on_delete=django.db.models.deletion.SET_NULL, related_name="+", to=settings.AUTH_USER_MODEL)),
            ("history_sha256", models.CharField(blank=True, max_length=64, null=True)),
            ("comment_counts", models.JSONField(blank=True, null=True)),
            ("client_since", models.PositiveIntegerField(default=1)),
            ("client_since_at", models.DateTimeField(blank=True, null=True)),
            ("history_from", models.PositiveIntegerField(default=1)),
            ("stage", models.CharField(default="proposal", max_length=10)),
            ("has_search_terms", models.BooleanField(default=False)),
            ("letter", models.CharField(blank=True, db_default="", default="", max_length=3)),
            ("left_out", models.JSONField(blank=True, null=True)),
            ("cluster", models.CharField(blank=True, max_length=100, null=True)),
            ("held_since", models.PositiveIntegerField(blank=True, null=True)),
            ("project", models.ForeignKey(on_delete=django.db.models.deletion.RESTRICT, related_name="plans", to="planner.project")),
            ("verdict_rules", models.JSONField(blank=True, null=True)),
            ("verdict_change", models.JSONField(blank=True, null=True)),
            (
                "added_to",
                models.ForeignKey(editable=False, null=True, on_delete=django.db.models.deletion.SET_NULL, related_name="added_plans", to="planner.plan"),
            ),
        ],
        options={
            "ordering": ["-changed_at"],
            "indexes": [models.Index(condition=models.Q(("deleted_at__isnull", False)), fields=["deleted_at"], name="plans_in_bin")],
            "constraints": [models.UniqueConstraint(condition=models.Q(("letter", ""), _negated=True), fields=("project", "letter"), name="option_once")],
        },
    ),
    migrations.CreateModel(
        name="Project",
        fields=[
            ("id", models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name="ID")),
            ("first_plan", models.OneToOneField(null=True, on_delete=django.db.models.deletion.CASCADE, related_name="started_project", to="planner.plan")),
            ("owner", models.ForeignKey(blank=True, null=True, on_delete=django.db.models.deletion.SET_NULL, related_name="+", to=settings.AUTH_USER_MODEL)),
            ("accepted", models.ForeignKey(blank=True, null=True, on_delete=django.db.models.deletion.SET_NULL, related_name="+", to="planner.plan")),
            ("accepted_at", models.DateTimeField(blank=True, null=True)),
            ("ordered_at", models.DateTimeField(blank=True, null=True)),
            ("in_operation_at", models.DateTimeField(blank=True, null=True)),
            ("status", models.JSONField(blank=True, null=True)),
            ("status_valid_until", models.DateField(blank=True, null=True)),
            (
                "waiting_on",
                models.PositiveSmallIntegerField(blank=True, choices=[(1, "Action required"), (2, "Waiting on others"), (3, "No action required")], null=True),
            ),
            ("offer_value", models.JSONField(blank=True, null=True)),
        ],
    ),
    migrations.CreateModel(
        name="Question",
        fields=[
            ("id", models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name="ID")),
            ("position", models.PositiveIntegerField()),
            ("places", models.JSONField(default=list)),
            ("field", models.CharField(blank=True, max_length=100)),
            ("words", models.TextField(blank=True)),
            ("value", models.JSONField(blank=True, null=True)),
            ("unsure", models.BooleanField(default=False)),
            ("note", models.TextField(blank=True)),
            ("edition", models.PositiveIntegerField(default=0)),
            ("answered_at", models.DateTimeField(blank=True, null=True)),
            ("answered_by", models.CharField(blank=True, max_length=100)),
            ("decided_at", models.DateTimeField(blank=True, null=True)),
            ("revision", models.PositiveIntegerField(blank=True, null=True)),
            ("decided_by", models.ForeignKey(null=True, on_delete=django.db.models.deletion.SET_NULL, related_name="+", to=settings.AUTH_USER_MODEL)),
            ("link", models.ForeignKey(on_delete=django.db.models.deletion.CASCADE, related_name="questions", to="planner.questionlink")),
        ],
        options={
            "ordering": ["link", "position", "pk"],
        },
    ),
    migrations.CreateModel(
        name="QuestionLink",
        fields=[
            ("id", models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name="ID")),
            ("label", models.CharField(max_length=100)),
            ("token_sha256", models.CharField(max_length=64, unique=True)),
            ("made_at", models.DateTimeField()),
            ("expires_at", models.DateTimeField()),
            ("ended_at", models.DateTimeField(blank=True, null=True)),
            ("views", models.PositiveIntegerField(default=0)),
            ("viewed_at", models.DateTimeField(blank=True, null=True)),
            ("password", models.CharField(blank=True, max_length=200)),
            ("wrong_tries", models.PositiveSmallIntegerField(default=0)),
            ("tried_at", models.DateTimeField(blank=True, null=True)),
            ("owner", models.CharField(max_length=20)),
            ("told_at", models.DateTimeField(blank=True, null=True)),
            ("saves", models.PositiveSmallIntegerField(default=0)),
            ("saves_since", models.DateTimeField(blank=True, null=True)),
            ("made_by", models.ForeignKey(null=True, on_delete=django.db.models.deletion.SET_NULL, related_name="+", to=settings.AUTH_USER_MODEL)),
            ("plan", models.ForeignKey(on_delete=django.db.models.deletion.CASCADE, related_name="question_links", to="planner.plan")),
            ("former_client", models.CharField(blank=True, default="", max_length=20)),
            ("sealed", models.TextField(blank=True, db_default="", default="")),
        ],
        options={
            "ordering": ["-made_at", "-pk"],
        },
    ),
    migrations.CreateModel(
        name="Release",
        fields=[
            ("id", models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name="ID")),
            ("code", models.UUIDField(default=uuid.uuid4, editable=False, unique=True)),
            ("number", models.PositiveIntegerField()),
            (
                "status",
                models.CharField(
                    choices=[("discussion", "For discussion"), ("approval", "For approval"), ("construction", "For implementation"), ("as_built", "As built")],
                    max_length=20,
                ),
            ),
            ("valid_until", models.DateField(blank=True, null=True)),
            ("fingerprint", models.CharField(max_length=64)),
            ("note", models.TextField(blank=True)),
            ("issued_at", models.DateTimeField()),
            ("rule_pack", models.CharField(max_length=40)),
            ("document_format", models.CharField(max_length=16)),
            ("frozen", models.JSONField(default=dict)),
            ("superseded_at", models.DateTimeField(blank=True, null=True)),
            ("withdrawn_at", models.DateTimeField(blank=True, null=True)),
            ("withdrawn_because", models.TextField(blank=True)),
            ("issued_by", models.ForeignKey(null=True, on_delete=django.db.models.deletion.SET_NULL, related_name="+", to=settings.AUTH_USER_MODEL)),
            ("plan", models.ForeignKey(on_delete=django.db.models.deletion.CASCADE, related_name="releases", to="planner.plan")),
            ("revision", models.ForeignKey(null=True, on_delete=django.db.models.deletion.RESTRICT, related_name="releases", to="planner.revision")),
            ("withdrawn_by", models.ForeignKey(null=True, on_delete=django.db.models.deletion.SET_NULL, related_name="+", to=settings.AUTH_USER_MODEL)),
            ("offer", models.ForeignKey(null=True, on_delete=django.db.models.deletion.CASCADE, related_name="releases", to="planner.offer")),
            ("offer_revision", models.ForeignKey(null=True, on_delete=django.db.models.deletion.RESTRICT, related_name="releases", to="planner.offerrevision")),
            ("document", models.TextField(blank=True, default="")),
            ("plans", models.JSONField(default=dict)),
            ("pdf", models.BinaryField(default=b"")),
            ("sha256", models.CharField(blank=True, default="", max_length=64)),
            ("sent_at", models.DateTimeField(blank=True, null=True)),
        ],
        options={
            "ordering": ["plan", "-number"],
            "constraints": [
                models.UniqueConstraint(condition=models.Q(("offer", None)), fields=("plan", "number"), name="issue_once"),
                models.UniqueConstraint(fields=("offer", "number"), name="issue_of_offer_once"),
            ],
        },
    ),
    migrations.CreateModel(
        name="Review",
        fields=[
            ("id", models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name="ID")),
            ("asked_at", models.DateTimeField()),
            ("wanted_by", models.DateField(blank=True, null=True)),
            ("note", models.TextField(blank=True)),
            (
                "answer",
                models.CharField(blank=True, choices=[("", "Pending"), ("approved", "Approved"), ("returned", "Changes requested")], default="", max_length=10),
            ),
            ("answered_at", models.DateTimeField(blank=True, null=True)),
            ("comment", models.TextField(blank=True)),
            ("asked_by", models.ForeignKey(null=True, on_delete=django.db.models.deletion.SET_NULL, related_name="+", to=settings.AUTH_USER_MODEL)),
            ("plan", models.ForeignKey(on_delete=django.db.models.deletion.CASCADE, related_name="reviews", to="planner.plan")),
            ("reviewer", models.ForeignKey(null=True, on_delete=django.db.models.deletion.SET_NULL, related_name="+", to=settings.AUTH_USER_MODEL)),
            ("revision", models.ForeignKey(null=True, on_delete=django.db.models.deletion.CASCADE, related_name="reviews", to="planner.revision")),
            ("offer_revision", models.ForeignKey(null=True, on_delete=django.db.models.deletion.CASCADE, related_name="reviews", to="planner.offerrevision")),
            ("plans", models.JSONField(default=dict)),
            ("is_advisory", models.BooleanField(db_default=False, default=False)),
        ],
        options={
            "ordering": ["plan", "-asked_at", "-pk"],
            "constraints": [
                models.UniqueConstraint(condition=models.Q(("answer", ""), ("revision__isnull", False)), fields=("plan", "reviewer"), name="review_open_once")
            ],
        },
    ),
    migrations.CreateModel(
        name="Revision",
        fields=[
            ("id", models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name="ID")),
            ("number", models.PositiveIntegerField()),
            ("made_at", models.DateTimeField()),
            ("summary", models.TextField()),
            ("digests", models.JSONField()),
            ("author", models.ForeignKey(null=True, on_delete=django.db.models.deletion.SET_NULL, related_name="+", to=settings.AUTH_USER_MODEL)),
            ("plan", models.ForeignKey(on_delete=django.db.models.deletion.CASCADE, related_name="revisions", to="planner.plan")),
            ("rule_pack", models.CharField(blank=True, max_length=40, null=True)),
            ("author_number", models.PositiveBigIntegerField(blank=True, null=True)),
            ("sha256", models.CharField(blank=True, max_length=64, null=True)),
            ("verdict_before", models.CharField(blank=True, max_length=20, null=True)),
            ("restores", models.PositiveIntegerField(blank=True, null=True)),
            ("undoes", models.PositiveIntegerField(blank=True, null=True)),
            ("stage_before", models.CharField(blank=True, max_length=10, null=True)),
            ("starts_client", models.BooleanField(db_default=False, default=False)),
            ("is_withheld", models.BooleanField(db_default=False, default=False)),
            ("batch", models.UUIDField(blank=True, null=True)),
        ],
        options={
            "ordering": ["plan", "-number"],
            "constraints": [models.UniqueConstraint(fields=("plan", "number"), name="revision_once")],
        },
    ),
    migrations.CreateModel(
        name="SearchTerm",
        fields=[
            ("id", models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name="ID")),
            ("kind", models.CharField(choices=[("name", "Name"), ("address", "IP address"), ("wwpn", "WWPN"), ("serial", "Serial number")], max_length=10)),
            ("term", models.CharField(db_index=True, max_length=200)),
            ("label", models.CharField(max_length=200)),
            ("plan", models.ForeignKey(on_delete=django.db.models.deletion.CASCADE, related_name="search_terms", to="planner.plan")),
        ],
        options={
            "ordering": ["term", "label", "pk"],
            "indexes": [models.Index(fields=["plan", "term"], name="search_in_plan")],
        },
    ),
    migrations.CreateModel(
        name="SectionDocument",
        fields=[
            ("digest", models.CharField(max_length=64, primary_key=True, serialize=False)),
            ("data", models.BinaryField()),
        ],
    ),
    migrations.CreateModel(
        name="ShareLink",
        fields=[
            ("id", models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name="ID")),
            ("token_sha256", models.CharField(max_length=64, unique=True)),
            ("made_at", models.DateTimeField()),
            ("expires_at", models.DateTimeField()),
            ("ended_at", models.DateTimeField(blank=True, null=True)),
            ("views", models.PositiveIntegerField(default=0)),
            ("viewed_at", models.DateTimeField(blank=True, null=True)),
            ("label", models.CharField(max_length=100)),
            ("revision", models.PositiveIntegerField(blank=True, null=True)),
            (
                "shows",
                models.CharField(
                    choices=[
                        ("design", "Design"),
                        ("findings", "Design and findings"),
                        ("all", "Design, findings and build plan (PDF)"),
                        ("proposal", "Client proposal with prices"),
                    ],
                    default="all",
                    max_length=10,
                ),
            ),
            ("password", models.CharField(blank=True, max_length=200)),
            ("wrong_tries", models.PositiveSmallIntegerField(default=0)),
            ("tried_at", models.DateTimeField(blank=True, null=True)),
            ("made_by", models.ForeignKey(null=True, on_delete=django.db.models.deletion.SET_NULL, related_name="+", to=settings.AUTH_USER_MODEL)),
            ("plan", models.ForeignKey(on_delete=django.db.models.deletion.CASCADE, related_name="links", to="planner.plan")),
            ("former_client", models.CharField(blank=True, default="", max_length=20)),
            ("follows_releases", models.BooleanField(db_default=False, default=False)),
            ("sealed", models.TextField(blank=True, db_default="", default="")),
            ("release", models.ForeignKey(blank=True, null=True, on_delete=django.db.models.deletion.CASCADE, related_name="links", to="planner.release")),
        ],
        options={
            "ordering": ["-made_at", "-pk"],
        },
    ),
    migrations.CreateModel(
        name="StandardText",
        fields=[
            ("id", models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name="ID")),
            ("position", models.PositiveIntegerField()),
            (
                "kind",
                models.CharField(
                    choices=[
                        ("goal", "Objective"),
                        ("our_duty", "Provider responsibility"),
                        ("client_duty", "Client responsibility"),
                        ("assumption", "Assumption"),
                        ("exclusion", "Exclusion"),
                        ("term", "Term"),
                        ("support", "Support"),
                        ("liability", "Liability"),
                        ("law", "Governing law"),
                    ],
                    max_length=12,
                ),
            ),
            ("title", models.CharField(blank=True, max_length=200)),
            ("text", models.TextField(blank=True)),
            ("language", models.CharField(default="en", max_length=10)),
            ("chosen", models.BooleanField(default=True)),
            ("team", models.ForeignKey(on_delete=django.db.models.deletion.CASCADE, related_name="standard_texts", to="planner.team")),
        ],
        options={
            "ordering": ["position"],
        },
    ),
    migrations.CreateModel(
        name="StepRecord",
        fields=[
            ("id", models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name="ID")),
            ("plan_version", models.PositiveIntegerField()),
            ("added_at", models.DateTimeField()),
            ("file_name", models.CharField(blank=True, max_length=200)),
            ("node", models.CharField(blank=True, max_length=200)),
            ("step", models.CharField(max_length=200)),
            ("title", models.CharField(max_length=1000)),
            ("script", models.CharField(blank=True, max_length=200)),
            ("started_at", models.DateTimeField()),
            ("ended_at", models.DateTimeField()),
            ("result", models.CharField(choices=[("done", "Done"), ("failed", "Failed"), ("restart", "Restarted"), ("skipped", "Skipped")], max_length=10)),
            ("message", models.CharField(blank=True, max_length=1000)),
            ("account", models.CharField(blank=True, max_length=200)),
            ("added_by", models.ForeignKey(null=True, on_delete=django.db.models.deletion.SET_NULL, related_name="+", to=settings.AUTH_USER_MODEL)),
            ("plan", models.ForeignKey(on_delete=django.db.models.deletion.CASCADE, related_name="step_records", to="planner.plan")),
            ("key", models.CharField(blank=True, max_length=200)),
        ],
        options={
            "ordering": ["started_at", "pk"],
        },
    ),
    migrations.CreateModel(
        name="Storage",
        fields=[
            ("id", models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name="ID")),
            ("name", models.TextField()),
            ("vendor", models.TextField(blank=True, null=True, verbose_name="vendor")),
            ("model", models.TextField(blank=True, null=True)),
            (
                "certification_status",
                models.CharField(
                    blank=True,
                    choices=[("certified", "Certified"), ("not_certified", "Not certified"), ("unknown", "Unknown")],
                    max_length=30,
                    null=True,
                    verbose_name="certification",
                ),
            ),
            (
                "certification_windows_server",
                models.CharField(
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
            ("certification_checked_on", models.CharField(blank=True, max_length=64, null=True, verbose_name="checked on")),
            ("firmware", models.TextField(blank=True, null=True)),
            ("plan", models.ForeignKey(on_delete=django.db.models.deletion.CASCADE, related_name="storage", to="planner.plan")),
            (
                "type",
                models.CharField(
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
            ("is_array", models.BooleanField(default=True, verbose_name="array or file server")),
            ("is_certified", models.BooleanField(blank=True, null=True, verbose_name="certified for the version in use")),
            ("owned", models.BooleanField(blank=True, null=True, verbose_name="owned by the client")),
            ("single_subnet", models.BooleanField(blank=True, null=True, verbose_name="one iSCSI subnet")),
            ("standby_controller", models.TextField(blank=True, null=True, verbose_name="standby controller")),
        ],
        options={
            "ordering": ["pk"],
            "verbose_name_plural": "storage",
        },
    ),
    migrations.CreateModel(
        name="StorageArray",
        fields=[],
        options={
            "proxy": True,
        },
        bases=("planner.storage",),
    ),
    migrations.CreateModel(
        name="Team",
        fields=[
            ("id", models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name="ID")),
            ("name", models.CharField(max_length=100, verbose_name="name")),
            ("personal", models.BooleanField(default=False)),
            ("created_at", models.DateTimeField(auto_now_add=True)),
            ("members", models.ManyToManyField(related_name="teams", through="planner.Membership", to=settings.AUTH_USER_MODEL)),
            ("unapproved_since", models.DateTimeField(blank=True, null=True)),
            ("catalog_days", models.PositiveSmallIntegerField(blank=True, null=True)),
            ("policy", models.JSONField(blank=True, null=True)),
        ],
    ),
    migrations.CreateModel(
        name="TeamBranding",
        fields=[
            (
                "team",
                models.OneToOneField(
                    on_delete=django.db.models.deletion.CASCADE, primary_key=True, related_name="branding", serialize=False, to="planner.team"
                ),
            ),
            ("accent", models.CharField(blank=True, default="", max_length=7, verbose_name="accent color")),
            ("logo", models.BinaryField(default=b"")),
            ("logo_sha256", models.CharField(blank=True, default="", max_length=64)),
            ("logo_width", models.PositiveSmallIntegerField(default=0)),
            ("logo_height", models.PositiveSmallIntegerField(default=0)),
            ("legal", models.CharField(max_length=400, null=True, verbose_name="legal text")),
            ("footer", models.CharField(blank=True, db_default="", default="", max_length=100)),
            ("header", models.CharField(blank=True, db_default="", default="", max_length=100)),
            ("cable_label", models.CharField(blank=True, db_default="", default="", max_length=100)),
            ("paper", models.CharField(choices=[("a4", "A4"), ("letter", "US Letter")], db_default="a4", default="a4", max_length=10)),
        ],
    ),
    migrations.CreateModel(
        name="UnseenMention",
        fields=[
            ("id", models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name="ID")),
            ("comment", models.ForeignKey(on_delete=django.db.models.deletion.CASCADE, related_name="unseen_mentions", to="planner.comment")),
            ("user", models.ForeignKey(on_delete=django.db.models.deletion.CASCADE, related_name="+", to=settings.AUTH_USER_MODEL)),
        ],
        options={
            "constraints": [models.UniqueConstraint(fields=("comment", "user"), name="mention_once")],
        },
    ),
    migrations.CreateModel(
        name="User",
        fields=[
            ("id", models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name="ID")),
            ("password", models.CharField(max_length=128, verbose_name="password")),
            ("last_login", models.DateTimeField(blank=True, null=True, verbose_name="last login")),
            (
                "is_superuser",
                models.BooleanField(
                    default=False, help_text="Designates that this user has all permissions without explicitly assigning them.", verbose_name="superuser status"
                ),
            ),
            ("email", models.EmailField(max_length=254, unique=True, verbose_name="email address")),
            ("name", models.CharField(blank=True, max_length=100, verbose_name="name")),
            ("is_active", models.BooleanField(default=True)),
            ("date_joined", models.DateTimeField(auto_now_add=True)),
            (
                "groups",
                models.ManyToManyField(
                    blank=True,
                    help_text="The groups this user belongs to. A user will get all permissions granted to each of their groups.",
                    related_name="user_set",
                    related_query_name="user",
                    to="auth.group",
                    verbose_name="groups",
                ),
            ),
            (
                "user_permissions",
                models.ManyToManyField(
                    blank=True,
                    help_text="Specific permissions for this user.",
                    related_name="user_set",
                    related_query_name="user",
                    to="auth.permission",
                    verbose_name="user permissions",
                ),
            ),
            (
                "comment_emails",
                models.CharField(blank=True, choices=[(None, "Immediately"), ("daily", "Daily, in the morning"), ("never", "Never")], max_length=10, null=True),
            ),
        ],
        options={
            "constraints": [models.UniqueConstraint(django.db.models.functions.text.Lower("email"), name="user_email_once")],
        },
    ),
    migrations.CreateModel(
        name="ValidationFile",
        fields=[
            ("id", models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name="ID")),
            ("code", models.UUIDField(default=uuid.uuid4, editable=False, unique=True)),
            ("plan_version", models.PositiveIntegerField()),
            ("uploaded_at", models.DateTimeField()),
            ("file_name", models.CharField(max_length=200)),
            ("sha256", models.CharField(max_length=64)),
            ("original", models.BinaryField()),
            ("stored_bytes", models.PositiveBigIntegerField()),
            ("completed", models.CharField(blank=True, max_length=200)),
            ("counts", models.JSONField()),
            ("content", models.JSONField()),
            ("plan", models.ForeignKey(on_delete=django.db.models.deletion.CASCADE, related_name="validation_files", to="planner.plan")),
            ("uploaded_by", models.ForeignKey(null=True, on_delete=django.db.models.deletion.SET_NULL, related_name="+", to=settings.AUTH_USER_MODEL)),
        ],
        options={
            "ordering": ["-uploaded_at", "-pk"],
            "constraints": [models.UniqueConstraint(fields=("plan", "sha256"), name="validationfile_once")],
        },
    ),
    migrations.CreateModel(
        name="VmImport",
        fields=[
            ("id", models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name="ID")),
            ("code", models.UUIDField(default=uuid.uuid4, editable=False, unique=True)),
            ("read_at", models.DateTimeField(db_index=True)),
            ("file_name", models.CharField(blank=True, max_length=200)),
            ("content", models.BinaryField()),
            ("plan", models.ForeignKey(on_delete=django.db.models.deletion.CASCADE, related_name="vm_imports", to="planner.plan")),
            ("read_by", models.ForeignKey(on_delete=django.db.models.deletion.CASCADE, related_name="+", to=settings.AUTH_USER_MODEL)),
            ("files", models.BinaryField(default=b"")),
            (
                "origin",
                models.CharField(
                    choices=[("vms", "Virtual machines"), ("existing", "Current environment"), ("workload", "Workload"), ("wizard", "All steps")],
                    default="vms",
                    max_length=20,
                ),
            ),
            ("sizes", models.JSONField(default=list)),
        ],
        options={
            "ordering": ["-read_at", "-pk"],
        },
    ),
    migrations.CreateModel(
        name="VmImportJob",
        fields=[
            ("id", models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name="ID")),
            ("code", models.UUIDField(default=uuid.uuid4, editable=False, unique=True)),
            ("asked_at", models.DateTimeField()),
            (
                "state",
                models.CharField(
                    choices=[("waiting", "Queued"), ("running", "Creating"), ("done", "Ready"), ("failed", "Failed")], default="waiting", max_length=10
                ),
            ),
            ("attempts", models.PositiveSmallIntegerField(default=0)),
            ("claim", models.CharField(blank=True, max_length=32)),
            ("lease_until", models.DateTimeField(null=True)),
            ("started_at", models.DateTimeField(null=True)),
            ("progress_done", models.PositiveIntegerField(default=0)),
            ("progress_total", models.PositiveIntegerField(default=0)),
            ("progress_words", models.CharField(blank=True, max_length=200)),
            ("ended_at", models.DateTimeField(null=True)),
            ("reason", models.TextField(blank=True)),
            ("file_name", models.CharField(blank=True, max_length=200)),
            ("sizes", models.JSONField(default=list)),
            ("content", models.BinaryField()),
            ("plan", models.ForeignKey(on_delete=django.db.models.deletion.CASCADE, related_name="vm_readings", to="planner.plan")),
            ("requested_by", models.ForeignKey(null=True, on_delete=django.db.models.deletion.SET_NULL, related_name="+", to=settings.AUTH_USER_MODEL)),
            ("vm_import", models.ForeignKey(null=True, on_delete=django.db.models.deletion.SET_NULL, related_name="+", to="planner.vmimport")),
            ("columns", models.JSONField(default=list)),
            (
                "origin",
                models.CharField(
                    choices=[("vms", "Virtual machines"), ("existing", "Current environment"), ("workload", "Workload"), ("wizard", "All steps")],
                    default="vms",
                    max_length=20,
                ),
            ),
        ],
        options={
            "ordering": ["-asked_at", "-pk"],
            "indexes": [models.Index(fields=["state", "lease_until"], name="vmimportjob_open")],
            "constraints": [
                models.CheckConstraint(
                    condition=models.Q(
                        models.Q(("state", "running"), _negated=True),
                        models.Q(models.Q(("claim", ""), _negated=True), ("lease_until__isnull", False)),
                        _connector="OR",
                    ),
                    name="vmimportjob_running_has_claim",
                )
            ],
        },
    ),
    migrations.CreateModel(
        name="VmListColumns",
        fields=[
            ("id", models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name="ID")),
            ("fingerprint", models.CharField(max_length=64)),
            ("columns", models.JSONField(default=list)),
            ("team", models.ForeignKey(on_delete=django.db.models.deletion.CASCADE, related_name="vm_list_columns", to="planner.team")),
        ],
        options={
            "constraints": [models.UniqueConstraint(fields=("team", "fingerprint"), name="vmlistcolumns_once")],
        },
    ),
    migrations.CreateModel(
        name="Webhook",
        fields=[
            ("id", models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name="ID")),
            ("url", models.URLField(max_length=500, verbose_name="address")),
            ("secret", models.TextField()),
            ("created_at", models.DateTimeField(default=django.utils.timezone.now)),
            ("created_by", models.ForeignKey(null=True, on_delete=django.db.models.deletion.SET_NULL, related_name="+", to=settings.AUTH_USER_MODEL)),
            ("team", models.ForeignKey(on_delete=django.db.models.deletion.CASCADE, related_name="webhooks", to="planner.team")),
        ],
        options={
            "ordering": ["url", "pk"],
        },
    ),
    migrations.CreateModel(
        name="WebhookDelivery",
        fields=[
            ("id", models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name="ID")),
            ("code", models.UUIDField(default=uuid.uuid4, editable=False, unique=True)),
            ("asked_at", models.DateTimeField()),
            (
                "state",
                models.CharField(
                    choices=[("waiting", "Queued"), ("running", "Creating"), ("done", "Ready"), ("failed", "Failed")], default="waiting", max_length=10
                ),
            ),
            ("attempts", models.PositiveSmallIntegerField(default=0)),
            ("claim", models.CharField(blank=True, max_length=32)),
            ("lease_until", models.DateTimeField(null=True)),
            ("started_at", models.DateTimeField(null=True)),
            ("progress_done", models.PositiveIntegerField(default=0)),
            ("progress_total", models.PositiveIntegerField(default=0)),
            ("progress_words", models.CharField(blank=True, max_length=200)),
            ("ended_at", models.DateTimeField(null=True)),
            ("reason", models.TextField(blank=True)),
            ("body", models.TextField()),
            ("requested_by", models.ForeignKey(null=True, on_delete=django.db.models.deletion.SET_NULL, related_name="+", to=settings.AUTH_USER_MODEL)),
            ("webhook", models.ForeignKey(on_delete=django.db.models.deletion.CASCADE, related_name="deliveries", to="planner.webhook")),
        ],
        options={
            "ordering": ["-asked_at", "-pk"],
            "indexes": [models.Index(fields=["state", "lease_until"], name="webhookdelivery_open")],
            "constraints": [
                models.CheckConstraint(
                    condition=models.Q(
                        models.Q(("state", "running"), _negated=True),
                        models.Q(models.Q(("claim", ""), _negated=True), ("lease_until__isnull", False)),
                        _connector="OR",
                    ),
                    name="webhookdelivery_running_has_claim",
                )
            ],
        },
    ),
]


class Migration(migrations.Migration):
    initial = True

    replaces = [
        ("planner", "0001_first_tables"),
        ("planner", "0002_team_look"),
        ("planner", "0003_exports"),
        ("planner", "0004_validation_files"),
        ("planner", "0005_ports_virtual_sans_and_domain_controllers"),
        ("planner", "0006_house_rules_and_ends"),
        ("planner", "0007_longer_words_of_resiliency"),
        ("planner", "0008_verdicts_judged_anew"),
        ("planner", "0009_imported_vms"),
        ("planner", "0010_enforced_anti_affinity"),
        ("planner", "0011_growth_per_year"),
        ("planner", "0012_racks_feeds_and_links_of_switches"),
        ("planner", "0013_guests_events_and_bin"),
        ("planner", "0014_issues"),
        ("planner", "0015_words_of_events_can_be_erased"),
        ("planner", "0016_documents_of_issues"),
        ("planner", "0017_letters"),
        ("planner", "0018_addresses_of_users"),
        ("planner", "0019_bin_folders_and_guests_invited"),
        ("planner", "0020_share_links"),
        ("planner", "0021_revisions_are_a_chain"),
        ("planner", "0022_reviews"),
        ("planner", "0023_comments"),
        ("planner", "0024_library"),
        ("planner", "0025_documents_of_changes"),
        ("planner", "0026_questions_to_others"),
        ("planner", "0027_more_kinds_of_library"),
        ("planner", "0028_optional_fields_and_undone_revisions"),
        ("planner", "0029_fill_undone_revisions"),
        ("planner", "0030_clients_of_plans_and_comments_for_guests"),
        ("planner", "0031_fill_clients_of_plans"),
        ("planner", "0032_mirror_percent_of_volumes"),
        ("planner", "0033_drop_tables_of_vms"),
        ("planner", "0034_order_of_questions_with_one_position"),
        ("planner", "0035_queued_documents"),
        ("planner", "0036_shorter_labels"),
        ("planner", "0037_stages_of_plans"),
        ("planner", "0038_fill_stages_of_plans"),
        ("planner", "0039_one_stored_plan"),
        ("planner", "0040_offers"),
        ("planner", "0041_prices_and_standard_texts"),
        ("planner", "0042_one_queue"),
        ("planner", "0043_client_replies"),
        ("planner", "0044_api_tokens"),
        ("planner", "0045_offer_documents"),
        ("planner", "0046_moves"),
        ("planner", "0047_search_terms"),
        ("planner", "0048_webhooks"),
        ("planner", "0049_indexes_for_many_plans"),
        ("planner", "0050_options_of_plans"),
        ("planner", "0051_stage_dates"),
        ("planner", "0052_one_release"),
        ("planner", "0053_drop_reasons_of_questions"),
        ("planner", "0054_build_records"),
        ("planner", "0055_cluster_reports"),
        ("planner", "0056_document_texts_and_chapters"),
        ("planner", "0057_cable_labels"),
        ("planner", "0058_date_of_listed_prices"),
        ("planner", "0059_clusters_of_a_proposal"),
        ("planner", "0060_missing_characters"),
        ("planner", "0061_documents_printed_ahead"),
        ("planner", "0062_client_changes_of_revisions"),
        ("planner", "0063_plain_model_names"),
        ("planner", "0064_plain_field_names"),
        ("planner", "0065_labels_in_us_english"),
        ("planner", "0066_step_record_key"),
        ("planner", "0067_hardware_models"),
        ("planner", "0068_fill_hardware_models"),
        ("planner", "0069_payment_days_and_own_terms"),
        ("planner", "0070_revision_batch"),
        ("planner", "0071_project_owners_and_mentions"),
        ("planner", "0072_fill_project_owners"),
        ("planner", "0073_company_name"),
        ("planner", "0074_sent_releases_and_advisory_reviews"),
        ("planner", "0075_token_changes_all_options"),
        ("planner", "0076_storage_array_proxy"),
        ("planner", "0077_move_per_client"),
        ("planner", "0078_plan_held_since"),
        ("planner", "0079_owned_hardware_and_array_design"),
        ("planner", "0080_paper_size"),
        ("planner", "0081_vm_list_columns"),
        ("planner", "0082_projects"),
        ("planner", "0083_fill_projects"),
        ("planner", "0084_drop_project_fields_of_plans"),
        ("planner", "0085_reopen_certifications"),
        ("planner", "0086_former_plan_relations"),
        ("planner", "0087_fill_former_plan_relations"),
        ("planner", "0088_optional_items"),
    ]

    dependencies = [("auth", "0012_alter_user_first_name_max_length")]

    operations = [CreateModels(MODELS)]
