"""Maps each page to the relevant section of the user guide."""

from django.urls import reverse

# Anchors in the user guide, each with the routes that link to it. Other plan pages link to the
# anchor of their place in ``navigation.py``, and the remaining routes go by their prefix.
SECTIONS = {
    "new-plans": ("plan-new", "wizard"),
    "designing-a-new-cluster": ("wizard-all",),
    "starting-from-a-vmware-export": ("plan-from-export",),
    "documenting-an-existing-cluster": ("plan-from-cluster",),
    "reusing-a-plan": ("plan-duplicate",),
    "importing-vms": ("plan-workload-import", "plan-workload-import-review"),
    "changing-nodes-ports-or-storage-type": ("plan-wizard-all",),
    "splitting-vms-across-clusters": ("plan-servers-clusters",),
    "resolving-findings": ("rules", "rule"),
    "pricing-a-proposal": ("team-prices", "team-company"),
    "importing-a-quote": ("plan-proposal-quote",),
    "editing-the-proposal-text": (
        "plan-proposal-passages",
        "plan-proposal-edit-text",
        "team-texts",
    ),
    "comparing-costs-with-vmware": ("plan-proposal-costs",),
    "sending-a-proposal": ("plan-proposal-send", "plan-proposal-send-withdraw", "verify-release"),
    "following-up-on-a-proposal": ("plan-assumption-review", "plan-proposal-paper-order"),
    "changing-a-cluster-that-you-built": ("plan-change",),
    "keeping-today-and-its-options-up-to-date": ("plan-today", "plan-today-update"),
    "values-that-follow-your-edits": ("plan-suggested-changes",),
    "editing-the-tasks": (
        "plan-tasks-edit",
        "plan-tasks-own",
        "plan-tasks-omit",
    ),
    "scheduling-the-work": ("plan-proposal-edit-dates",),
    "your-own-steps-and-notes": ("plan-steps-note", "plan-steps-own"),
    "recording-the-build": ("plan-build-workbook-import",),
    "finding-configuration-drift": ("plan-validation-as-built", "plan-validation-as-built-report"),
    "finding-your-next-task": ("plans",),
    "searching-plans-and-hardware": ("search", "hardware"),
    "exporting-or-erasing-client-data": ("team-clients", "team-client", "team-client-erase"),
    "connecting-other-applications": ("account-api-tokens", "team-webhooks"),
}
SECTIONS_BY_PREFIX = {
    ("team",): "setting-up-a-team",
    ("account", "mfa", "usersessions"): "securing-your-account",
}
_ANCHORS = {route: anchor for anchor, routes in SECTIONS.items() for route in routes}


def help_url(route: str | None, default_anchor: str | None = None) -> str:
    """Return the URL of the user guide section that covers a route."""
    for prefixes, anchor in SECTIONS_BY_PREFIX.items():
        if route and route.startswith(prefixes):
            default_anchor = anchor
    return reverse("guide", fragment=_ANCHORS.get(route or "", default_anchor))
