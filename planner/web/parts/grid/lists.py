"""The ``ListSpec`` definitions for all plan lists except storage. Add new grid columns here."""

from operator import attrgetter

from planner.engine.core.sections import NODE_KEYS, node_keys
from planner.engine.schema.nodes import UPGRADE_ROOM
from planner.web.parts.forms.field_groups import FieldGroup
from planner.web.parts.grid.list_spec import Column, ListSpec, has, never, storage_is
from planner.web.parts.grid.ownership_columns import DEVICE_OWNED, ownership_column

CERTIFIED = (
    Column("certification_status", "m", alike=True, optional=True),
    Column("certification_windows_server", "m", alike=True, optional=True),
)
IDENTITY = (  # ties a device of a planned change to the running cluster
    Column("replacement", when=attrgetter("is_change")),
    Column("former_name", "m", when=attrgetter("is_change"), optional=True, rare=True),
)
IN_RACK = (  # rack columns for switches and arrays
    Column("rack_unit", "xs", when=has("nodes/rack"), optional=True, rare=True),
    Column("height_units", "xs", when=has("nodes/rack"), optional=True, rare=True),
    Column("power_watts", "xs", when=has("nodes/rack"), optional=True, rare=True),
)
CABLE = (
    Column("cable_colour", optional=True, rare=True),
    Column("cable_length_metres", "xs", optional=True, rare=True),
    Column("cable_label", "xl", optional=True, rare=True),
    Column("cable_far_label", "xl", optional=True, rare=True),
)
PART_OWNED = ownership_column("owned", "nodes")
CABLE_OWNED = ownership_column("owned_cable", "nodes")
BEFORE_UPGRADES = (
    "owned_memory_gib",
    "owned_sockets",
    "owned_cores_per_socket",
    "owned_processor_model",
    "owned_gpu_count",
)
BMC_CABLE = (  # BMC cabling columns for nodes
    Column("management_switch", "m", optional=True, rare=True),
    Column("management_switch_port", optional=True, rare=True),
    Column("management_cable_colour", header="BMC cable color", optional=True, rare=True),
    Column("management_cable_length_metres", "xs", "BMC cable length", optional=True, rare=True),
    Column("management_cable_label", "xl", "BMC cable label", optional=True, rare=True),
    Column("management_cable_far_label", "xl", "Switch-end label", optional=True, rare=True),
)
NODE_GROUPS = (
    FieldGroup(
        "Server",
        ("name", "vendor", "model", "memory_gib", "serial", "management_address", "owned"),
        BEFORE_UPGRADES,
    ),
    FieldGroup("Planned change", tuple(column.key for column in IDENTITY)),
    FieldGroup(
        "Processors",
        (
            "processor_vendor",
            "processor_model",
            "processor_sockets",
            "processor_cores_per_socket",
            "processor_threads_per_core",
        ),
        (
            "processor_x64",
            "processor_hardware_virtualization",
            "processor_slat",
            "processor_dep",
            "numa_nodes",
        ),
    ),
    FieldGroup(
        "Certification",
        ("certification_status", "certification_windows_server"),
        ("certification_catalog_url", "certification_checked_on", "certification_note"),
    ),
    FieldGroup(
        "Location",
        (),
        ("site", "rack", "rack_unit", "height_units", "chassis", "power_feeds", "power_watts"),
    ),
    FieldGroup("Upgrade capacity", (), UPGRADE_ROOM),
    FieldGroup("BMC cabling", (), tuple(column.key for column in BMC_CABLE)),
    FieldGroup(
        "Windows Server",
        (),
        ("update_level", "windows_server", "edition", "installation", "domain"),
    ),
)

SITES = ListSpec(
    "sites",
    "Sites",
    "site",
    (Column("name", "l"), Column("witness_only")),
    rare=True,
)
SITE_LINKS = ListSpec(
    "site_links",
    "Site links",
    "site link",
    (
        Column("name", "m"),
        Column("a", "m"),
        Column("b", "m"),
        Column("round_trip_ms"),
        Column("bandwidth_mbps"),
        Column("single_route"),
    ),
    when=has("sites"),
    rare=True,
)
NETWORKS = ListSpec(
    "networks",
    "Networks",
    "network",
    (
        Column("name", "m"),
        Column("purposes", "l"),
        Column("vlan", "xs"),
        Column("subnet", "m"),
        Column("gateway", "m"),
        Column("dns_servers", "m", optional=True),
        Column("cluster_use", "m"),
        Column("dns_registration", optional=True),
        Column("mtu", "xs", optional=True),
    ),
    can_add_copies=True,
    spare=3,
)
SWITCHES = ListSpec(
    "switches",
    "Physical switches",
    "switch",
    (
        Column("name", "m"),
        Column("kind", "m"),
        Column("model", "m"),
        Column("site", when=has("sites")),
        Column("fabric", when=storage_is("fibre_channel")),
        Column("port_speed_gbps", "xs", optional=True, rare=True),
        Column("ordered_speed_gbps", "xs", optional=True, rare=True),
        Column("max_mtu", optional=True),
        Column("dcb", optional=True),
        Column("connected_to", "m"),
        Column("link_cables", "xs"),
        Column("uplink_cables", "xs"),
        Column("stacked_with", "m", optional=True),
        *IDENTITY,
        DEVICE_OWNED,
        Column("rack", when=has("nodes/rack"), optional=True),
        Column("power_feeds", when=has("nodes/power_feeds"), optional=True),
        *IN_RACK,
    ),
    can_add_copies=True,
)
NODES = ListSpec(
    "nodes",
    "Nodes",
    "node",
    (
        Column("name", "m"),
        Column("site", when=has("sites")),
        Column("vendor", alike=True, optional=True),
        Column("model", "l", alike=True, pinned=True),
        Column("memory_gib", alike=True, pinned=True),
        Column("processor_vendor", "m", "Processor vendor", alike=True, optional=True),
        Column("processor_model", "l", "Processor model", alike=True, pinned=True),
        Column("processor_sockets", "xs", alike=True, pinned=True),
        Column("processor_cores_per_socket", "xs", alike=True, pinned=True),
        Column("processor_threads_per_core", "xs", alike=True, optional=True),
        Column("processor_x64", alike=True, optional=True),
        Column("processor_hardware_virtualization", "m", alike=True, optional=True),
        Column("processor_slat", alike=True, optional=True),
        Column("processor_dep", "m", alike=True, optional=True),
        Column("certification_status", "m", alike=True, pinned=True),
        Column("certification_windows_server", "m", alike=True, optional=True),
        Column("management_address", "m", optional=True, on_site=True),
        Column("serial", optional=True, on_site=True),
        *IDENTITY,
        DEVICE_OWNED,
        *(ownership_column(key, "nodes") for key in BEFORE_UPGRADES),
        Column("rack", optional=True, on_site=True),
        Column("rack_unit", "xs", optional=True, on_site=True),
        Column("power_feeds", optional=True, on_site=True),
        Column("gpu_model", "m", when=has("vms/local_device"), alike=True, optional=True),
        Column("gpu_count", "xs", when=has("vms/local_device"), alike=True, optional=True),
        Column("gpu_partitions", "xs", when=has("vms/local_device"), alike=True, optional=True),
        Column("chassis", optional=True, rare=True),
        *BMC_CABLE,
    ),
    fields=node_keys("nodes"),
    groups=NODE_GROUPS,
    can_add_copies=True,
    spare=1,
    page_size=16,
)
NICS = ListSpec(
    "nodes/nics",
    "NICs",
    "NIC",
    (
        Column("name"),
        Column("card", alike=True, optional=True),
        Column("port", "xs", when=never, optional=True),
        Column("model", "m", alike=True),
        Column("speed_gbps", "xs", alike=True),
        Column("switch", "m"),
        Column("switch_port"),
        Column("direct_cable", when=never, optional=True),
        Column("team", alike=True),
        Column("rdma", "m", alike=True, optional=True),
        *CERTIFIED,
        Column("mtu", "xs", when=has("networks/mtu"), alike=True, optional=True),
        PART_OWNED,
        CABLE_OWNED,
        *CABLE,
    ),
)
HBAS = ListSpec(
    "nodes/hbas",
    "HBA ports",
    "HBA port",
    (
        Column("name", "m"),
        Column("kind", "m", alike=True),
        Column("card", alike=True, optional=True),
        Column("port", "xs", when=never, optional=True),
        Column("model", "m", alike=True),
        Column("speed_gbps", "xs", alike=True, optional=True),
        Column("switch", "m"),
        Column("switch_port", optional=True),
        Column("direct_cable", when=never, optional=True),
        Column("network", "m", when=has("nodes/hbas/kind", "iscsi")),
        Column("address", "m", when=has("nodes/hbas/kind", "iscsi")),
        Column("wwpn", "l"),
        Column("wwnn", "l", when=storage_is("fibre_channel"), optional=True),
        Column("virtual_san", "m", when=has("virtual_sans"), optional=True),
        *CERTIFIED,
        PART_OWNED,
        CABLE_OWNED,
        *CABLE,
    ),
    when=storage_is("fibre_channel", "sas"),
    lead="Add one row for each HBA port. You do not need HBAs if iSCSI runs over standard NICs.",
)
INTERFACES = ListSpec(
    "nodes/interfaces",
    "IP addresses",
    "IP address",
    (Column("network", "m"), Column("via", "m"), Column("address", "m")),
    lead=(
        "Add one row for each network, and specify the adapter and IP address that this node uses."
    ),
    matrix=True,
)
NODE_ADAPTERS = ListSpec(
    "nodes",
    "Node adapters",
    "node",
    rows=(NICS, HBAS, INTERFACES),
    fields=NODE_KEYS["adapters"],
    grows=False,
)
TEAMS = ListSpec(
    "teams",
    "NIC teams",
    "team",
    (Column("name", "l"), Column("kind", "m"), Column("mode", "m")),
    folded=True,
)
VIRTUAL_SWITCHES = ListSpec(
    "virtual_switches",
    "Virtual switches",
    "virtual switch",
    (
        Column("name", "l"),
        Column("type", "m"),
        Column("via", "m"),
        Column("uplink_vlan", "xs", when=has("teams/kind", "vendor")),
        Column("allow_management_os", "m"),
        Column("bandwidth_mode", "m"),
    ),
    folded=True,
)
VIRTUAL_SANS = ListSpec(
    "virtual_sans",
    "Virtual SANs",
    "virtual SAN",
    (Column("name", "l"),),
    when=storage_is("fibre_channel"),
    rare=True,
)
VMS = ListSpec(
    "vms",
    "Virtual machines",
    "VM",
    (
        Column("name", "m"),
        Column("count", "xs"),
        Column("vcpus", "xs"),
        Column("memory_gib"),
        Column("origin", "m", when=attrgetter("has_tasks"), optional=True),
        Column("former_name", "m", when=attrgetter("is_change"), optional=True),
        Column("generation", "m", optional=True),
        Column("priority", "m", optional=True),
        Column("guest_os", "m", optional=True),
        Column("roles", "m", optional=True),
        Column("disks.size_gib", "s", "Disk"),
        Column("disks.volume", "m", "On volume", shared=True),
        Column("more_volumes", "l", when=never),
        Column("nics.virtual_switch", "m", "Virtual switch", shared=True),
        Column("nics.vlan", "xs", "VLAN", shared=True, optional=True),
        Column("nics.address", "m", "Address", optional=True),
        Column("anti_affinity", optional=True),
        Column(
            "virtual_fibre_channel", when=storage_is("fibre_channel", known=True), optional=True
        ),
    ),
    rows=(
        ListSpec("vms/disks", "Disks", "disk", owner_keys=("more_volumes",)),
        ListSpec("vms/nics", "NICs", "NIC"),
        ListSpec(
            "vms/hbas",
            "Virtual Fibre Channel",
            "virtual HBA",
            owner_keys=("virtual_fibre_channel",),
            when=storage_is("fibre_channel"),
            lead=(
                "To tolerate a path failure, add two virtual HBAs and connect each one to a "
                "different virtual SAN."
            ),
        ),
    ),
    can_add_copies=True,
    spare=3,
    page_size=15,
    starters=(("disks", "System"), ("nics", "NIC1")),
)
RECOVERY = ListSpec(
    "recovery",
    "Disaster recovery",
    "recovery group",
    (
        Column("name", "m"),
        Column("vms", "l"),
        Column("vm_count", "xs", optional=True),
        Column("lost_minutes"),
        Column("down_hours"),
        Column("method", "m", optional=True),
        Column("target", "m"),
        Column("changed_gib_per_day"),
        Column("line_mbps"),
    ),
    plural="recovery groups",
    rare=True,
)
OTHER_SERVERS = ListSpec(
    "other_servers",
    "Other servers",
    "server",
    (
        Column("name", "m"),
        Column("role", "m"),
        Column("model", "l"),
        Column("cores", "xs"),
        Column("height_units", "xs"),
        Column("power_watts", "xs"),
    ),
    lead="Describe the backup servers and the recovery host once you have chosen them.",
    when=lambda plan: bool(plan.operations.backup_days or plan.recovery or plan.other_servers),
    rare=True,
)
REQUIREMENTS = ListSpec(
    "requirements",
    "Client requirements",
    "requirement",
    (
        Column("name", "xl"),
        Column("said_by", "m"),
        Column("said_on"),
        Column("measure", "l"),
        Column("met", optional=True),
        Column("evidence", "l", optional=True),
    ),
    rare=True,
)
DOMAIN_CONTROLLERS = ListSpec(
    "directory/domain_controllers",
    "Domain controllers",
    "domain controller",
    lead="Optionally, list the domain controllers that the nodes and the cluster use.",
)
CLUSTER_ADDRESSES = ListSpec(
    "cluster/addresses",
    "Cluster IP addresses",
    "cluster IP address",
    lead="If the cluster uses static IP addresses, add one address for each client subnet.",
)
