"""Plan classes for shared storage: arrays and their ports, MPIO and volumes."""

from typing import Literal

from planner.engine.schema.field_info import optional, plan_model, required
from planner.engine.schema.fields import (
    Address,
    ArrayRef,
    Count,
    Name,
    NetworkRef,
    NodeRef,
    Number,
    PartPercent,
    SiteRef,
    SwitchRef,
    Text,
    Wwn,
)
from planner.engine.schema.hardware import (
    Cable,
    Certification,
    former_name_field,
    replacement_field,
)


@plan_model
class Mpio:
    """Multipath I/O (MPIO) settings, which are the same on every node."""

    enabled: bool | None = optional("MPIO installed on all nodes")
    dsm: Literal["microsoft", "vendor"] | None = optional("Device-specific module (DSM)")
    policy: Text | None = optional(
        "Load-balance policy", "Use the policy that the array vendor recommends.", client_data=False
    )


@plan_model
class ArrayPort:
    """One front-end port of a storage array."""

    name: Name = required("Port")
    controller: Text | None = optional(
        "Controller", client_data=False, unique=False, work="if_changed"
    )
    switch: SwitchRef | None = optional("Switch", removable=True)
    address: Address | None = optional("IP address", client_data=True, unique=True)
    wwpn: Wwn | None = optional("WWPN", client_data=True, unique=True, work="if_changed")
    network: NetworkRef | None = optional("Network")
    switch_port: Text | None = optional(
        "Switch port", client_data=False, unique=True, added=True, work="if_changed"
    )
    cable: Cable | None = optional("Cable", client_data=True, unique=True, added=True, work="never")
    owned: bool | None = optional(
        "Owned by the client",
        "Select No for all ports of a controller that is to be bought for the client's array.",
        empty="Same as array",
        client_data=True,
        added=True,
        work="never",
    )
    owned_cable: bool | None = optional(
        "Existing cable",
        "By default, a cable is ordered only if the hardware on one of its ends is new.",
        empty="Automatic",
        client_data=True,
        added=True,
        work="never",
    )


@plan_model
class StorageArray:
    """A storage array or file server. If ``type`` is not set, the plan's storage type applies."""

    name: Name = required("Array")
    type: Literal["iscsi", "fibre_channel", "sas", "smb"] | None = optional(
        "Storage type",
        "Select a type only if this array uses a different storage type from the rest of the plan.",
        empty="Same as plan",
    )
    site: SiteRef | None = optional("Site", work="if_changed")
    rack: Text | None = optional("Rack", client_data=False, unique=False, work="if_changed")
    vendor: Text | None = optional("Vendor", in_library=True, work="if_changed")
    model: Text | None = optional("Model", in_library=True, work="if_changed")
    certification: Certification | None = optional("Certification", work="never")
    persistent_reservations: bool | None = optional(
        "SCSI-3 persistent reservations",
        "Shared cluster disks require persistent reservations.",
        in_library=True,
        work="if_changed",
    )
    chap: Literal["none", "one_way", "mutual"] | None = optional("CHAP")
    target: Text | None = optional(
        "iSCSI target (IQN)", client_data=True, unique=True, work="if_changed"
    )
    ports: tuple[ArrayPort, ...] = optional("Ports", default=())
    firmware: Text | None = optional("Firmware", client_data=False, unique=False, work="if_changed")
    usable_gib: Number | None = optional("Usable capacity", unit="GiB", work="if_changed")
    registration_limit: Count | None = optional(
        "Maximum SCSI-3 registrations",
        "Ask the array vendor for this limit. Each node needs one registration per path for each "
        "LUN.",
        in_library=True,
        work="if_changed",
    )
    replicates_to: ArrayRef | None = optional("Replicates to", empty="None", removable=True)
    replicated_by: Literal["array", "storage_replica"] | None = optional(
        "Replicated by",
        "Windows Server Storage Replica works with any array.",
        added=True,
        work="always",
    )
    automatic_failover: bool | None = optional(
        "Automatic failover",
        "Select Yes if the replica takes over without an administrator, as with active-active "
        "arrays.",
        added=True,
        work="always",
    )
    runs_on_nodes: bool | None = optional(
        "Runs on the nodes",
        "Select Yes for storage software that mirrors the nodes' own drives, such as StarWind "
        "Virtual SAN. Enter the node's name as the controller of each port.",
        added=True,
        work="if_changed",
    )
    power_feeds: tuple[Text, ...] = optional(
        "Power feeds",
        "Separate the feeds with commas. Example: A, B.",
        comma_separated=True,
        default=(),
        client_data=False,
        unique=False,
    )
    rack_unit: Number | None = optional(
        "Rack unit",
        "Rack units are counted from the bottom of the rack.",
        unit="U",
        unique=True,
        added=True,
        work="if_changed",
    )
    height_units: Number | None = optional("Height", unit="U", added=True, work="never")
    power_watts: Number | None = optional("Power", unit="W", added=True, work="never")
    owned: bool | None = optional(
        "Owned by the client",
        "Select Yes if the client already has this array.",
        client_data=True,
        added=True,
        work="never",
    )
    single_subnet: bool | None = optional(
        "One iSCSI subnet",
        "Select Yes if the array is designed to have all of its iSCSI ports in one subnet. This is "
        "the default for EqualLogic and Nimble arrays.",
        empty="Depends on model",
        added=True,
        work="if_changed",
    )
    standby_controller: Text | None = optional(
        "Standby controller",
        "Enter the controller that serves no I/O until the active one fails. Leave the addresses "
        "of its ports blank if it takes over those of the active controller.",
        empty="None",
        client_data=False,
        unique=False,
        added=True,
        work="if_changed",
    )
    owned_usable_gib: Number | None = optional(
        "Existing capacity",
        "If the client's array needs an expansion, enter the usable capacity that it has today.",
        unit="GiB",
        empty="No expansion",
        client_data=True,
        added=True,
        work="never",
    )
    owned_type: Literal["iscsi", "fibre_channel", "sas"] | None = optional(
        "Existing storage type",
        "If the client's array needs other host ports, select the type that it has today.",
        empty="No upgrade",
        client_data=True,
        added=True,
        work="never",
    )
    former_name: Name | None = former_name_field("array")
    replacement: bool | None = replacement_field("array")
    free_gib: Number | None = optional(
        "Free today",
        "For the client's array, enter the capacity that is available for new or larger volumes.",
        unit="GiB",
        client_data=True,
        unique=True,
        added=True,
        work="never",
    )
    single_subnet_support: Literal["yes", "no", "unknown"] | None = optional(
        "Vendor supports one subnet",
        "Check the vendor's guide for Windows hosts. This matters only if all iSCSI ports are in "
        "one subnet.",
        empty="As for One iSCSI subnet",
        added=True,
        work="never",
    )
    supports_design: bool | None = optional(
        "Vendor supports the design",
        "Select Yes once the vendor has confirmed the ports, the cabling and the Windows Server "
        "version.",
        added=True,
        work="never",
    )


@plan_model
class Volume:
    """A LUN, SMB share or Storage Spaces Direct volume.

    If ``presented_to`` is not set, the volume is presented to every node.
    """

    name: Name = required("Volume")
    array: ArrayRef | None = optional("Array", work="if_changed")
    size_gib: Number | None = optional("Size", unit="GiB")
    purpose: Literal["witness", "csv", "disk", "pass_through"] | None = optional("Purpose")
    file_system: Literal["ntfs", "refs"] | None = optional("File system")
    partition_style: Literal["gpt", "mbr"] | None = optional("Partition style")
    dynamic_disk: bool | None = optional("Dynamic disk", "Failover clusters require basic disks.")
    presented_to: tuple[NodeRef, ...] | None = optional(
        "Presented to", "Leave blank to present the volume to all nodes.", removable=True
    )
    resiliency: (
        Literal[
            "two_way_mirror",
            "three_way_mirror",
            "dual_parity",
            "mirror_accelerated_parity",
            "nested_two_way_mirror",
            "nested_mirror_accelerated_parity",
            "rack_level_nested_mirror",
        ]
        | None
    ) = optional("Resiliency")
    mirror_percent: PartPercent | None = optional(
        "Mirror portion",
        "This setting applies to mirror-accelerated parity. Example: 20.",
        unit="%",
        added=True,
        work="always",
    )
    bitlocker: bool | None = optional("BitLocker")
    lun_id: Count | None = optional("LUN ID", unique=True, work="if_changed")
    allocation_unit_kib: Count | None = optional("Allocation unit size", unit="KiB")
    thin: bool | None = optional("Thin provisioning")
    snapshot_reserve_percent: Number | None = optional("Snapshot reserve", unit="%")
    mount_point: Text | None = optional(
        "Drive letter or folder",
        "This setting applies to cluster disks. Example: S: or S:\\Logs.",
        empty="Automatic",
        client_data=False,
        unique=True,
    )
    continuously_available: bool | None = optional(
        "Continuously available", "This setting applies only to SMB shares."
    )
    full_control: bool | None = optional(
        "Full control for nodes",
        "For an SMB share, all nodes and the CNO need Full Control on both the share and the "
        "folder.",
    )
    used_gib: Number | None = optional(
        "Used today",
        "For a running cluster, enter the size minus the free space. If you leave this blank, the "
        "virtual disks count at their full size.",
        unit="GiB",
        client_data=True,
        unique=True,
        added=True,
        work="never",
    )


@plan_model
class Storage:
    """The cluster's shared storage: its type, MPIO settings, arrays and volumes."""

    type: Literal["iscsi", "fibre_channel", "sas", "smb", "storage_spaces_direct"] | None = (
        optional("Storage type")
    )
    mpio: Mpio = optional("Multipath I/O (MPIO)", factory=Mpio)
    arrays: tuple[StorageArray, ...] = optional("Storage arrays", default=())
    volumes: tuple[Volume, ...] = optional("Volumes", default=())
