"""Plan classes for sites, switches, networks, NIC teams, virtual switches and virtual SANs."""

from typing import Annotated, Any, Literal

from planner.engine.schema.field_info import optional, plan_model, required
from planner.engine.schema.fields import (
    Address,
    Count,
    Name,
    Number,
    Purpose,
    Schema,
    SiteRef,
    Subnet,
    SwitchRef,
    Text,
    UplinkRef,
    VlanId,
    Weight,
    WholeNumber,
)
from planner.engine.schema.hardware import former_name_field, replacement_field

MAX_CABLES = 16  # the most ports that a port channel has on common switches
LinkCables = Annotated[int, WholeNumber(1, MAX_CABLES)]
UplinkCables = Annotated[int, WholeNumber(0, MAX_CABLES)]


@plan_model
class Site:
    """A server room or datacenter."""

    name: Name = required("Site")
    witness_only: bool = optional("Witness-only site", default=False)


@plan_model
class SiteLink:
    """The network link between two sites."""

    name: Name = required("Site link")
    a: SiteRef | None = optional("From site")
    b: SiteRef | None = optional("To site")
    round_trip_ms: Number | None = optional("Round-trip time", unit="ms", work="if_changed")
    bandwidth_mbps: Number | None = optional("Bandwidth", unit="Mbit/s", work="if_changed")
    single_route: bool | None = optional(
        "Single cable route",
        "Select Yes if all of this link's cables share a duct or trench.",
        added=True,
        work="if_changed",
    )


@plan_model
class Switch:
    """A physical Ethernet or Fibre Channel switch.

    ``connected_to`` lists the switches that it is linked to. A link only has to be listed on one
    side.
    """

    name: Name = required("Switch")
    kind: Literal["ethernet", "fibre_channel"] | None = optional("Type", work="if_changed")
    site: SiteRef | None = optional("Site", work="if_changed")
    rack: Text | None = optional("Rack", client_data=False, unique=False, work="if_changed")
    model: Text | None = optional("Model", client_data=False, unique=False, work="if_changed")
    fabric: Text | None = optional(
        "SAN fabric",
        "For a Fibre Channel switch, enter A or B.",
        client_data=False,
        unique=False,
        work="if_changed",
    )
    max_mtu: Count | None = optional("Maximum MTU", unit="bytes")
    dcb: bool | None = optional(
        "Data Center Bridging (DCB)", "DCB is required for RDMA over Converged Ethernet (RoCE)."
    )
    stacked_with: SwitchRef | None = optional(
        "Stacked with",
        "Switches in the same stack fail and restart together.",
        empty="None",
        unique=True,
        removable=True,
    )
    connected_to: tuple[SwitchRef, ...] = optional(
        "Connected switches",
        "Select the switches that this one has cables to. If none are selected, switches that "
        "carry the same networks are assumed to be linked.",
        default=(),
        unique=True,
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
    link_cables: LinkCables | None = optional(
        "Cables per link",
        "Enter the number of cables to each connected or stacked switch. The default is one.",
        added=True,
        work="always",
    )
    uplink_cables: UplinkCables | None = optional(
        "Uplink cables",
        "Enter the number of cables from this switch to the client's network, or 0 for none.",
        added=True,
        work="always",
    )
    owned: bool | None = optional(
        "Owned by the client",
        "Select Yes if the client already has this switch.",
        client_data=True,
        added=True,
        work="never",
    )
    former_name: Name | None = former_name_field("switch")
    replacement: bool | None = replacement_field("switch")
    port_speed_gbps: Number | None = optional(
        "Server port speed",
        "For the client's switch, enter the highest speed of the ports for servers and storage.",
        unit="Gbit/s",
        client_data=True,
        added=True,
        work="never",
    )
    ordered_speed_gbps: Number | None = optional(
        "Port speed to order",
        "For a new switch, enter a speed only if its ports must be slower than the adapters, for "
        "example to match the client's switch.",
        unit="Gbit/s",
        client_data=True,
        added=True,
        work="never",
    )


@plan_model
class Network:
    """A network and its traffic types. ``mtu`` is in bytes, and ``vlan`` 0 means untagged."""

    name: Name = required("Network")
    purposes: tuple[Purpose, ...] = optional("Traffic types", default=())
    vlan: VlanId | None = optional(
        "VLAN", "Enter 0 for untagged traffic.", unique=True, removable=True
    )
    subnet: Subnet | None = optional(
        "Subnet", "Example: 192.168.10.0/24.", client_data=True, unique=True
    )
    gateway: Address | None = optional(
        "Default gateway",
        "Usually, only the management network has a default gateway.",
        empty="None",
        client_data=True,
        unique=True,
        removable=True,
    )
    dns_servers: tuple[Address, ...] = optional(
        "DNS servers",
        "Separate the IP addresses with commas.",
        default=(),
        client_data=True,
        unique=False,
    )
    dns_registration: bool | None = optional(
        "Register in DNS", "Usually, only the management network is registered in DNS."
    )
    dhcp: bool | None = optional("Addresses from DHCP")
    metric: Count | None = optional(
        "Interface metric", "Leave blank to use an automatic metric.", empty="Automatic"
    )
    mtu: Count | None = optional(
        "MTU", "The default is 1500. Jumbo frames use 9000 or more.", unit="bytes"
    )
    cluster_use: Literal["none", "cluster_only", "cluster_and_client"] | None = optional(
        "Cluster use",
        "This is the same setting as on the Networks page in Failover Cluster Manager.",
    )
    site: SiteRef | None = optional(
        "Site",
        "Select a site only if the cluster is stretched and each site has its own subnet.",
        empty="None",
        work="if_changed",
    )
    bandwidth_weight: Weight | None = optional(
        "Bandwidth weight",
        "Enter a value from 0 to 100. The weight applies to virtual NICs that share a virtual "
        "switch.",
    )


@plan_model
class NicTeam:
    """A NIC team that exists on every node. Member NICs refer to it by name."""

    name: Name = required("Team")
    kind: Literal["lbfo", "set", "vendor"] | None = optional("Type", work="if_changed")
    mode: Literal["switch_independent", "static", "lacp"] | None = optional("Teaming mode")

    @classmethod
    def __get_pydantic_core_schema__(cls, source: type, handler: Any) -> Schema:
        """Publish this class under the name ``Team`` in the JSON Schema and OpenAPI."""
        schema: Schema = handler.resolve_ref_schema(handler(source))
        return {**schema, "ref": f"{__name__}.Team"}

    @classmethod
    def __get_pydantic_json_schema__(cls, schema: Schema, handler: Any) -> Schema:
        published: Schema = handler.resolve_ref_schema(handler(schema))
        published["title"] = "Team"
        return published


@plan_model
class VirtualSwitch:
    """A Hyper-V virtual switch, the same on every node."""

    name: Name = required("Virtual switch", "The virtual switch has the same name on every node.")
    via: UplinkRef | None = optional(
        "Uplink",
        "Select the team or NIC that the virtual switch uses on every node.",
        empty="None or not set",
        removable=True,
    )
    uplink_vlan: VlanId | None = optional(
        "Uplink VLAN",
        "Enter a VLAN ID only if the virtual switch uses a VLAN interface on a vendor team.",
        empty="None (uses the uplink directly)",
        removable=True,
    )
    type: Literal["external", "internal", "private"] | None = optional("Type")
    allow_management_os: bool | None = optional(
        "Shared with the management OS", "Select Yes if the host also uses this virtual switch."
    )
    bandwidth_mode: Literal["none", "weight", "absolute", "default"] | None = optional(
        "Bandwidth mode", "The mode cannot be changed after the virtual switch is created."
    )
    sr_iov: bool | None = optional(
        "SR-IOV", "SR-IOV cannot be enabled after the virtual switch is created."
    )
    load_balancing: Literal["dynamic", "hyper_v_port"] | None = optional(
        "Load balancing", "This setting applies to SET and LBFO teams."
    )


@plan_model
class VirtualSan:
    """A Hyper-V virtual SAN that exists on every node. HBAs refer to it by name."""

    name: Name = required("Virtual SAN", "The virtual SAN has the same name on every node.")
