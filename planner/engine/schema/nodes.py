"""Plan classes for cluster nodes and their processors, NICs, HBAs, drives and IP addresses."""

from typing import Literal

from planner.engine.schema.field_info import optional, plan_model, required
from planner.engine.schema.fields import (
    Address,
    Count,
    Edition,
    Installation,
    InterfaceRef,
    Name,
    NetworkRef,
    Number,
    SiteRef,
    SwitchRef,
    TeamRef,
    Text,
    Version,
    VirtualSanRef,
    Wwn,
)
from planner.engine.schema.hardware import (
    Cable,
    Certification,
    former_name_field,
    replacement_field,
)


@plan_model
class Processor:
    vendor: Literal["intel", "amd"] | None = optional("Processor vendor", work="if_changed")
    model: Text | None = optional("Processor model", work="if_changed")
    sockets: Count | None = optional("Sockets")
    cores_per_socket: Count | None = optional("Cores per socket")
    threads_per_core: Count | None = optional("Threads per core", work="if_changed")
    x64: bool | None = optional("64-bit (x64)", work="if_changed")
    hardware_virtualization: bool | None = optional(
        "Hardware virtualization enabled",
        "This is the Intel VT or AMD-V setting in the firmware.",
        work="if_changed",
    )
    slat: bool | None = optional(
        "SLAT", "This feature is also known as Intel EPT or AMD RVI.", work="if_changed"
    )
    dep: bool | None = optional(
        "DEP enabled", "This is the Intel XD or AMD NX setting in the firmware.", work="if_changed"
    )

    @property
    def cores(self) -> int | None:
        """Return the node's number of physical cores, or None if it is unknown."""
        if self.sockets is None or self.cores_per_socket is None:
            return None
        return self.sockets * self.cores_per_socket

    @property
    def logical_processors(self) -> int | None:
        """Return the node's number of logical processors, or None if it is unknown."""
        if self.cores is None or self.threads_per_core is None:
            return None
        return self.cores * self.threads_per_core


@plan_model
class Nic:
    """One port of a network adapter. Ports with the same ``card`` fail together.

    Devices with the same ``card`` and ``port`` share one physical port (a converged adapter). If
    ``direct_cable`` is set, ``switch_port`` is the port at the other end of the cable.
    """

    name: Name = required("NIC")
    card: Text | None = optional(
        "Card",
        "All ports on the same card fail together.",
        client_data=False,
        unique=False,
        work="if_changed",
    )
    port: Text | None = optional(
        "Card port",
        "NICs and HBAs with the same card and port share a physical port.",
        client_data=False,
        unique=False,
        work="if_changed",
    )
    slot: Text | None = optional("Slot", client_data=False, unique=False, work="if_changed")
    model: Text | None = optional("Model", in_library=True, work="if_changed")
    speed_gbps: Number | None = optional("Speed", unit="Gbit/s", in_library=True, work="if_changed")
    sr_iov: bool | None = optional("SR-IOV", in_library=True)
    rdma: Literal["none", "roce", "roce_v2", "iwarp", "infiniband"] | None = optional(
        "RDMA",
        "SMB Direct requires RDMA. Check the NIC's data sheet for the supported protocol.",
        in_library=True,
    )
    certification: Certification | None = optional("Certification", work="never")
    switch: SwitchRef | None = optional("Switch", removable=True)
    switch_port: Text | None = optional(
        "Switch port", client_data=False, unique=True, work="if_changed"
    )
    direct_cable: bool | None = optional(
        "Direct cable",
        "Select Yes if the port is connected directly, without a switch.",
        removable=True,
    )
    team: TeamRef | None = optional("Team", empty="None", removable=True)
    driver: Text | None = optional("Driver", client_data=False, unique=False, work="if_changed")
    firmware: Text | None = optional("Firmware", client_data=False, unique=False, work="if_changed")
    mtu: Count | None = optional(
        "NIC MTU",
        "Enter the NIC's jumbo frame setting. Example: 9000.",
        unit="bytes",
        added=True,
        work="always",
    )
    cable: Cable | None = optional("Cable", client_data=True, unique=True, added=True, work="never")
    owned: bool | None = optional(
        "Owned by the client",
        "Select No if this card is to be bought for a server that the client already has.",
        empty="Same as node",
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
class Hba:
    """One port of an HBA. ``card``, ``port`` and ``direct_cable`` work as they do in ``Nic``."""

    name: Name = required("HBA port")
    kind: Literal["fibre_channel", "fcoe", "sas", "iscsi"] | None = optional(
        "Type", in_library=True, work="if_changed"
    )
    card: Text | None = optional(
        "Card",
        "All ports on the same card fail together.",
        client_data=False,
        unique=False,
        work="if_changed",
    )
    port: Text | None = optional(
        "Card port",
        "NICs and HBAs with the same card and port share a physical port.",
        client_data=False,
        unique=False,
        work="if_changed",
    )
    model: Text | None = optional("Model", in_library=True, work="if_changed")
    speed_gbps: Number | None = optional("Speed", unit="Gbit/s", in_library=True, work="if_changed")
    certification: Certification | None = optional("Certification", work="never")
    switch: SwitchRef | None = optional("Switch", removable=True)
    switch_port: Text | None = optional(
        "Switch port", client_data=False, unique=True, work="if_changed"
    )
    direct_cable: bool | None = optional(
        "Direct cable",
        "Select Yes if the port is connected directly, without a switch.",
        removable=True,
    )
    network: NetworkRef | None = optional(
        "iSCSI network", "This setting applies only to iSCSI HBAs."
    )
    address: Address | None = optional(
        "iSCSI address", "This setting applies only to iSCSI HBAs.", client_data=True, unique=True
    )
    wwpn: Wwn | None = optional(
        "WWPN",
        "Enter 16 hexadecimal digits. To find the WWPN, run Get-InitiatorPort.",
        client_data=True,
        unique=True,
        work="if_changed",
    )
    wwnn: Wwn | None = optional("WWNN", client_data=True, unique=True, work="if_changed")
    npiv: bool | None = optional("NPIV", "Virtual Fibre Channel requires NPIV.", in_library=True)
    virtual_san: VirtualSanRef | None = optional(
        "Virtual SAN",
        "This setting applies only to virtual Fibre Channel.",
        empty="None",
        removable=True,
    )
    driver: Text | None = optional("Driver", client_data=False, unique=False, work="if_changed")
    firmware: Text | None = optional("Firmware", client_data=False, unique=False, work="if_changed")
    cable: Cable | None = optional("Cable", client_data=True, unique=True, added=True, work="never")
    owned: bool | None = optional(
        "Owned by the client",
        "Select No if this HBA is to be bought for a server that the client already has.",
        empty="Same as node",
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
class Interface:
    """A host's IP interface on a network.

    ``via`` names a virtual switch, a NIC team or a NIC, and is looked up in that order.
    """

    network: NetworkRef = required("Network", unique=True)
    via: InterfaceRef = required("Adapter", "Specify a NIC, team or virtual switch on this node.")
    address: Address | None = optional("IP address", client_data=True, unique=True)


@plan_model
class Drive:
    """A group of identical local drives for Storage Spaces Direct. ``size_gib`` is per drive."""

    name: Name = required("Drives")
    model: Text | None = optional(
        "Model",
        "Enter the model as it is printed on the drive. Example: PM9A3.",
        client_data=False,
        unique=False,
        added=True,
        work="if_changed",
    )
    media: Literal["pmem", "nvme", "ssd", "hdd"] | None = optional("Media type", work="if_changed")
    bus: Literal["nvme", "sas", "sata", "pmem", "raid", "usb"] | None = optional(
        "Bus type", work="if_changed"
    )
    count: Count | None = optional("Quantity")
    size_gib: Number | None = optional("Drive size", unit="GiB")
    role: Literal["cache", "capacity"] | None = optional("Role", empty="Automatic")
    firmware: Text | None = optional(
        "Firmware", client_data=False, unique=False, added=True, work="if_changed"
    )
    owned: bool | None = optional(
        "Owned by the client",
        "Select No if these drives are to be bought for a server that the client already has.",
        empty="Same as node",
        client_data=True,
        added=True,
        work="never",
    )


@plan_model
class Node:
    """A server in the cluster.

    If set, ``windows_server``, ``edition``, ``installation`` and ``domain`` override the plan's
    values.
    """

    name: Name = required(
        "Node", "Enter the computer name, using up to 15 letters, digits and hyphens."
    )
    site: SiteRef | None = optional("Site", work="if_changed")
    rack: Text | None = optional("Rack", client_data=False, unique=False, work="if_changed")
    vendor: Text | None = optional("Vendor", in_library=True, work="if_changed")
    model: Text | None = optional("Model", in_library=True, work="if_changed")
    certification: Certification | None = optional("Certification", work="never")
    windows_server: Version | None = optional(
        "Windows Server version",
        "Select a version only if this node uses a different version from the rest of the plan.",
        empty="Same as plan",
    )
    edition: Edition | None = optional(
        "Edition",
        "Select an edition only if this node uses a different edition from the rest of the plan.",
        empty="Same as plan",
    )
    installation: Installation | None = optional(
        "Installation option",
        "Select an option only if this node uses a different option from the rest of the plan.",
        empty="Same as plan",
    )
    domain: Text | None = optional(
        "Domain",
        "Enter a domain only if this node uses a different domain from the rest of the plan.",
        empty="Same as plan",
        client_data=True,
        unique=False,
    )
    update_level: Text | None = optional(
        "Update level",
        "Enter a cumulative update or the build number shown by winver. If the installation "
        "media is older, enter its update level as well.",
        client_data=False,
        unique=False,
        work="if_changed",
    )
    processor: Processor = optional("Processor", factory=Processor, in_library=True)
    memory_gib: Number | None = optional("Memory", unit="GiB")
    numa_nodes: Count | None = optional("NUMA nodes", work="if_changed")
    ecc_memory: bool | None = optional("ECC memory", in_library=True, work="if_changed")
    secure_boot: bool | None = optional("Secure Boot")
    tpm: Literal["none", "1.2", "2.0"] | None = optional("TPM", in_library=True)
    firmware: Text | None = optional(
        "Firmware (BIOS or UEFI)", client_data=False, unique=False, work="if_changed"
    )
    serial: Text | None = optional(
        "Serial or asset number", client_data=True, unique=True, work="never"
    )
    rack_unit: Number | None = optional(
        "Rack unit",
        "Rack units are counted from the bottom of the rack.",
        unit="U",
        unique=True,
        work="if_changed",
    )
    height_units: Number | None = optional("Height", unit="U", in_library=True, work="never")
    power_watts: Number | None = optional("Power", unit="W", in_library=True, work="never")
    nics: tuple[Nic, ...] = optional("NICs", default=())
    hbas: tuple[Hba, ...] = optional("HBAs", default=())
    interfaces: tuple[Interface, ...] = optional("Host IP addresses", default=())
    drives: tuple[Drive, ...] = optional("Local drives", default=())
    controller_mode: Literal["pass_through", "raid"] | None = optional(
        "Storage controller mode", "Storage Spaces Direct requires pass-through mode."
    )
    iscsi_initiator: Text | None = optional(
        "iSCSI initiator (IQN)",
        "You can find the IQN on the Configuration tab in iSCSI Initiator.",
        client_data=True,
        unique=True,
        work="if_changed",
    )
    management_address: Address | None = optional(
        "BMC address (iDRAC, iLO)", client_data=True, unique=True
    )
    power_feeds: tuple[Text, ...] = optional(
        "Power feeds",
        "Separate the feeds with commas. Example: A, B.",
        comma_separated=True,
        default=(),
        client_data=False,
        unique=False,
    )
    gpu_model: Text | None = optional(
        "GPU model",
        "Enter the GPU model that VMs will use. Example: NVIDIA L4.",
        client_data=False,
        unique=False,
        added=True,
        work="always",
    )
    gpu_count: Count | None = optional("GPUs for VMs", added=True, work="always")
    gpu_partitions: Count | None = optional(
        "Partitions per GPU",
        "This setting applies only to GPU partitioning.",
        added=True,
        work="always",
    )
    chassis: Text | None = optional(
        "Chassis",
        "Enter the blade or multi-node chassis. Nodes in the same chassis share power and a "
        "backplane.",
        client_data=False,
        unique=False,
        added=True,
        work="if_changed",
    )
    management_switch: SwitchRef | None = optional(
        "BMC switch", added=True, work="always", removable=True
    )
    management_switch_port: Text | None = optional(
        "BMC switch port", client_data=False, unique=True, added=True, work="if_changed"
    )
    management_cable: Cable | None = optional(
        "BMC cable", client_data=True, unique=True, added=True, work="never"
    )
    owned: bool | None = optional(
        "Owned by the client",
        "Select Yes if the client already has this server. You can mark upgrades separately.",
        client_data=True,
        added=True,
        work="never",
    )
    owned_memory_gib: Number | None = optional(
        "Existing memory",
        "If the client's server needs a memory upgrade, enter the memory that it has today.",
        unit="GiB",
        empty="No upgrade",
        client_data=True,
        added=True,
        work="never",
    )
    owned_sockets: Count | None = optional(
        "Existing processors",
        "If the client's server gets another processor, enter the number that it has today.",
        empty="No upgrade",
        client_data=True,
        added=True,
        work="never",
    )
    owned_cores_per_socket: Count | None = optional(
        "Existing cores per socket",
        "If the client's processors are replaced, enter the cores that each has today.",
        empty="No upgrade",
        client_data=True,
        added=True,
        work="never",
    )
    owned_processor_model: Text | None = optional(
        "Existing processor model",
        "If the client's processors are replaced, enter their present model.",
        empty="No upgrade",
        client_data=True,
        unique=False,
        added=True,
        work="never",
    )
    owned_gpu_count: Count | None = optional(
        "Existing GPUs",
        "If the client's server gets new GPUs, enter the number of its GPUs that it keeps.",
        empty="No upgrade",
        client_data=True,
        added=True,
        work="never",
    )
    former_name: Name | None = former_name_field("server")
    replacement: bool | None = replacement_field("server")
    memory_slots: Count | None = optional("DIMM slots", client_data=True, added=True, work="never")
    memory_modules: Count | None = optional(
        "DIMM slots in use", client_data=True, added=True, work="never"
    )
    max_memory_gib: Number | None = optional(
        "Maximum memory",
        "Recommended upgrades stay within this limit.",
        unit="GiB",
        client_data=True,
        added=True,
        work="never",
    )
    free_card_slots: Count | None = optional(
        "Free expansion slots", client_data=True, added=True, work="never"
    )


# The fields of a node that say how much room one particular server has for upgrades
UPGRADE_ROOM = ("memory_slots", "memory_modules", "max_memory_gib", "free_card_slots")
