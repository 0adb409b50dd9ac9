"""The former headers and choice labels of the grids."""

# Choice labels from earlier releases by value, which saved spreadsheets still contain.
FORMER_LABELS = {
    "": ("Not set",),
    "array": ("The array itself", "Array replication"),
    "ad_detached": ("Domain, without a cluster name object",),
    "cluster_aware": ("Cluster-Aware Updating",),
    "distributed": ("Distributed network name",),
    "manual": ("By hand",),
    "no_auto_start": ("No automatic start",),
    "static": ("Static address",),
    "vendor": ("Maker's own tool", "Maker's own"),
    "design": ("Nobody",),
    "application": ("The application itself",),
    "backup": ("Copy of the backup",),
    "maintenance_failure": ("All VMs run if a node fails during maintenance of another",),
    "recovery": ("Recovery groups meet their times",),
    "growth": ("There is room for the growth reserve",),
    "yearly": ("Yearly costs",),
}

# Grid headers from earlier releases by field key, which saved spreadsheets still contain.
FORMER_HEADERS = {
    "by": ("By",),
    "cable_colour": ("Cable colour",),
    "cable_far_label": ("Label at the other end",),
    "cents": ("Price each",),
    "changed_gib_per_day": ("Changes per day",),
    "chosen": ("In new proposals",),
    "down_hours": ("Running again within, hours", "Running again within"),
    "effect": ("Effect on price or dates",),
    "line_mbps": ("Line to the copy",),
    "lost_minutes": ("Data loss allowed",),
    "management_cable_colour": ("BMC cable colour",),
    "management_cable_far_label": ("Label at the switch",),
    "measure": ("Proven by",),
    "mtu": ("MTU of the NIC",),
    "proof": ("How you prove it",),
    "said_by": ("Required by",),
    "said_on": ("Required on",),
    "size_gib": ("Size each",),
    "target": ("Copy at",),
    "text": ("How we prove it",),
    "title": ("Goal",),
    "who": ("Who answers",),
}
