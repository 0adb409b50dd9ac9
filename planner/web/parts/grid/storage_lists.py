"""The ``ListSpec`` definitions for the Storage section: arrays, array ports, volumes and drives."""

from planner.engine.analysis.capacity.storage_pool import MIRROR_AND_PARITY
from planner.engine.core.sections import NODE_KEYS
from planner.web.parts.grid.list_spec import Column, ListSpec, has, storage_is
from planner.web.parts.grid.lists import CABLE, IDENTITY, IN_RACK, PART_OWNED
from planner.web.parts.grid.ownership_columns import DEVICE_OWNED, ownership_column

SHARED = storage_is("iscsi", "fibre_channel", "sas", "smb")
SPACES = storage_is("storage_spaces_direct")
FILE_SERVER = storage_is("smb", known=True)
ACCELERATED = has("storage/volumes/resiliency", *MIRROR_AND_PARITY)

PORTS = ListSpec(
    "storage/arrays/ports",
    "Array ports",
    "port",
    (
        Column("name"),
        Column("controller"),
        Column("switch", "m"),
        Column("network", "m", when=storage_is("iscsi", "smb")),
        Column("address", "m", when=storage_is("iscsi", "smb")),
        Column("wwpn", "l", when=storage_is("fibre_channel")),
        Column("switch_port", optional=True, rare=True),
        ownership_column("owned", "storage/arrays"),
        ownership_column("owned_cable", "storage/arrays"),
        *CABLE,
    ),
    when=SHARED,
)
ARRAYS = ListSpec(
    "storage/arrays",
    "Storage arrays and file servers",
    "storage array",
    (
        Column("name", "m"),
        Column("site", when=has("sites"), optional=True),
        Column("type", "m"),
        Column("vendor", optional=True),
        Column("model", "m"),
        Column("persistent_reservations", "m", optional=True),
        Column("chap", "m", when=storage_is("iscsi"), optional=True),
        Column("target", "l", when=storage_is("iscsi", "smb")),
        Column("usable_gib"),
        Column("free_gib", optional=True, rare=True),
        Column("replicated_by", "m", when=has("storage/arrays/replicates_to"), optional=True),
        Column("automatic_failover", when=has("storage/arrays/replicates_to"), optional=True),
        Column("single_subnet", "m", when=storage_is("iscsi"), optional=True, rare=True),
        Column("single_subnet_support", "m", when=storage_is("iscsi"), optional=True, rare=True),
        Column("standby_controller", optional=True, rare=True),
        Column("supports_design", "m", optional=True, rare=True),
        *IDENTITY,
        DEVICE_OWNED,
        ownership_column("owned_usable_gib", "storage/arrays"),
        ownership_column("owned_type", "storage/arrays"),
        Column("runs_on_nodes", when=storage_is("iscsi"), optional=True, rare=True),
        Column("rack", when=has("nodes/rack"), optional=True),
        Column("power_feeds", when=has("nodes/power_feeds"), optional=True),
        *IN_RACK,
        Column("certification_status", "m", optional=True),
        Column("certification_windows_server", "m", optional=True),
    ),
    rows=(PORTS,),
    when=SHARED,
    can_add_copies=True,
)
VOLUMES = ListSpec(
    "storage/volumes",
    "Volumes",
    "volume",
    (
        Column("name", "m"),
        Column("array", "m", when=SHARED),
        Column("size_gib"),
        Column("used_gib", when=has("scenario", "existing_cluster")),
        Column("purpose", "m"),
        Column("file_system"),
        Column("partition_style", optional=True),
        Column("lun_id", "xs", when=SHARED, optional=True),
        Column("resiliency", "m", when=SPACES),
        Column(
            "mirror_percent",
            "xs",
            when=ACCELERATED,
            optional=True,
        ),
        Column("mount_point", when=has("storage/volumes/purpose", "disk"), optional=True),
        Column("continuously_available", when=FILE_SERVER, optional=True),
        Column("full_control", when=FILE_SERVER, optional=True),
    ),
    can_add_copies=True,
)
DRIVES = ListSpec(
    "nodes/drives",
    "Local drives",
    "drive",
    (
        Column("name", "m"),
        Column("media", "m", alike=True, pinned=True),
        Column("bus", "m", alike=True),
        Column("count", "xs", alike=True, pinned=True),
        Column("size_gib", alike=True, pinned=True),
        Column("role", "m", alike=True, pinned=True),
        Column("model", "m", alike=True),
        Column("firmware", "m", when=has("nodes/drives/model"), alike=True, optional=True),
        PART_OWNED,
    ),
    when=SPACES,
    lead=(
        "List the drives in the Storage Spaces Direct pool. Add one row for each drive model on "
        "each node."
    ),
)
NODE_STORAGE = ListSpec(
    "nodes",
    "Node storage",
    "node",
    (
        Column("name", "m"),
        Column("controller_mode", "m", when=SPACES, alike=True, pinned=True),
        Column("iscsi_initiator", "l", when=storage_is("iscsi")),
    ),
    rows=(DRIVES,),
    fields=NODE_KEYS["storage"],
    grows=False,
    plural="nodes",
)
