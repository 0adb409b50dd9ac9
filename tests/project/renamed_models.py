"""Reads the rows of the models and fields that migrations 0063 and 0064 rename."""

from django.apps import apps

BEFORE_RENAMES = ("planner", "0062_client_changes_of_revisions")
OLD_MODELS = {
    "Release": "Issue",
    "OutgoingEmail": "Letter",
    "TeamBranding": "TeamLook",
    "ClientRetention": "Folder",
    "VmImport": "Intake",
    "VmImportJob": "VmReading",
    "ImportedVmValues": "GivenVms",
}
OLD_FIELDS = {
    "Export": {"release_id": "issue_id", "branding": "look"},
    "Release": {"released_at": "issued_at", "released_by_id": "issued_by_id"},
    "ShareLink": {"release_id": "issue_id"},
    "ClientReply": {"release_id": "issue_id"},
    "VmImportJob": {"vm_import_id": "intake_id"},
    "Team": {"policy": "house"},
    "User": {"comment_emails": "comment_letters"},
}
ADDED_LATER = {
    ("ClientReply", "confirmed_values"),
    ("ClientReply", "optional_items"),
    ("ClientReply", "purchase_order"),
    ("Export", "sold"),
    ("Export", "typed_fault"),
    ("Release", "page"),
    ("Release", "sent_at"),
    ("ShareLink", "suspended_at"),
    ("TeamBranding", "paper"),
    *(("VmImport", each) for each in ("files", "sizes", "origin", "file_names")),
    *(("VmImportJob", each) for each in ("columns", "origin", "roles", "file_names")),
}


def read_renamed_rows(registry, *, old=False):
    """Return the rows of every model that the migrations rename or whose fields they rename.

    The result is keyed by each model's current name. Models are looked up in the app registry
    ``registry``, under their former model and field names if ``old`` is true.
    """
    rows = {}
    for name in OLD_MODELS | OLD_FIELDS:
        columns = [each.attname for each in apps.get_model("planner", name)._meta.concrete_fields]
        columns = [each for each in columns if (name, each) not in ADDED_LATER]
        if old:
            columns = [OLD_FIELDS.get(name, {}).get(each, each) for each in columns]
        model = registry.get_model("planner", OLD_MODELS.get(name, name) if old else name)
        rows[name] = list(model._base_manager.order_by("pk").values_list(*columns))
    return rows
