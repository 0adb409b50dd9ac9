"""The former anchors of the user guide's headings."""

# The anchors that each renamed heading used to have, which bookmarks still use. A plan page's
# Help link leads to the heading that has the page's slug as its current or former anchor.
FORMER_ANCHORS = {
    "new-plans": ("get-started", "first-plan", "other-ways-to-start"),
    "designing-a-new-cluster": ("wizard", "quick-start"),
    "importing-vms": ("import-vms",),
    "sizing-servers": ("servers",),
    "planning-networks-and-switches": ("networks",),
    "planning-storage": ("storage",),
    "setting-up-the-cluster-and-hosts": ("cluster",),
    "choosing-a-replacement-for-vcenter": ("what-replaces-vcenter",),
    "resolving-findings": ("findings",),
    "simulating-failures": ("failures", "failure-analysis"),
    "checking-capacity-and-licenses": ("capacity",),
    "reading-the-cluster-drawing": ("the-cluster-drawing",),
    "finding-your-way-around-a-plan": ("plan", "overview", "the-plan", "working-with-a-plan"),
    "answering-open-questions": ("questions",),
    "downloading-and-publishing-the-build-plan": ("documents",),
    "planning-migration-waves": ("move", "migration"),
    "validating-the-cluster": ("validation",),
    "finding-your-next-task": ("the-list-of-plans",),
    "searching-plans-and-hardware": ("search",),
    "sharing-a-plan": ("access",),
    "commenting-on-a-plan": ("comments",),
    "undoing-changes": ("history",),
    "responding-as-a-client": ("for-clients",),
    "teams-and-accounts": ("teams-accounts-and-integrations", "outside-a-plan"),
    "setting-up-a-team": ("teams",),
    "exporting-or-erasing-client-data": ("client-data",),
    "securing-your-account": ("account",),
    "connecting-other-applications": ("api", "netbox"),
}
