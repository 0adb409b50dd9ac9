"""The reasons shown to the user for the values that a generated plan assumes.

A reason's ``sort`` says who can confirm the value: the person who orders the hardware ("order") or
the client ("client"). A "design" value is the designer's own choice and needs no outside
confirmation.
"""

from dataclasses import dataclass
from typing import Literal, NamedTuple

Sort = Literal["design", "order", "client"]


@dataclass(frozen=True, slots=True)
class Reason:
    """The reason why a value of a generated plan was chosen, and who can confirm the value.

    ``key`` is stored in the plan, and is None for a field's usual reason in ``REASONS``.
    """

    sort: Sort
    text: str
    key: str | None = None


class ReasonRow(NamedTuple):
    """A reason that several fields of one part share."""

    part: str  # the part's pattern, or "" for the plan itself
    fields: list[str]
    sort: Sort
    text: str


def field_pattern(part: str, field: str) -> str:
    return f"{part}/{field}" if part else field


EXAMPLE_VMS = "These VMs are an example. The cluster must be sized for the actual workload."
CLIENT_HARDWARE = "The hardware of a running cluster belongs to the client."
EACH_ROOM = "The hardware is divided between the rooms, so that one can take over from the other."
SAN_KEPT = Reason("client", "The plan assumes that the existing SAN will be kept.", "san_kept")
EXAMPLE_SUBNET = Reason(
    "client",
    "The LAN's subnet is an example, and the other subnets were chosen to avoid it.",
    "example_subnet",
)
ESTIMATED_VCPUS = Reason(
    "client", "The vCPUs are estimated from the number of VMs and their memory.", "estimated_vcpus"
)
USUAL_NODE_COUNT = Reason(
    "client",
    "The node count is usual for this workload. The nodes are numbered from 01.",
    "usual_node_count",
)

ROWS = (
    ReasonRow(
        "",
        ["edition"],
        "order",
        "The Datacenter edition licenses an unlimited number of Windows Server VMs on each node.",
    ),
    ReasonRow(
        "",
        ["installation"],
        "design",
        "Server Core needs fewer updates, so it is used wherever current tools support it.",
    ),
    ReasonRow("nodes/*", ["owned"], "design", CLIENT_HARDWARE),
    ReasonRow("switches/*", ["owned"], "design", CLIENT_HARDWARE),
    ReasonRow("storage/arrays/*", ["owned"], "design", CLIENT_HARDWARE),
    ReasonRow("sites/*", ["name", "witness_only"], "client", "Confirm the names of the rooms."),
    ReasonRow("nodes/*", ["site"], "client", EACH_ROOM),
    ReasonRow("switches/*", ["site"], "client", EACH_ROOM),
    ReasonRow("storage/arrays/*", ["site"], "client", EACH_ROOM),
    ReasonRow(
        "site_links/*",
        ["name", "a", "b", "single_route", "bandwidth_mbps", "round_trip_ms"],
        "client",
        "Confirm the cable routes between the rooms, their speed and the round-trip time.",
    ),
    ReasonRow(
        "storage/arrays/*",
        ["replicates_to", "replicated_by", "automatic_failover"],
        "order",
        "Confirm with the vendor that the arrays mirror synchronously and fail over automatically.",
    ),
    ReasonRow(
        "quorum/witness",
        ["site"],
        "client",
        "A witness outside both rooms lets either room keep quorum.",
    ),
    ReasonRow("", ["title"], "design", "The plan is named after the client."),
    ReasonRow(
        "", ["windows_server"], "order", "The newest version is supported for the longest time."
    ),
    ReasonRow(
        "", ["environment"], "design", "A cluster is planned for production unless it is a lab."
    ),
    ReasonRow(
        "directory",
        ["domain"],
        "client",
        "This domain is an example. The client's domain is needed.",
    ),
    ReasonRow(
        "storage",
        ["type"],
        "client",
        "iSCSI needs no hardware beyond Ethernet and a storage array.",
    ),
    ReasonRow(
        "nodes/*/nics/*",
        ["speed_gbps", "rdma"],
        "order",
        "These ports are typical for this Windows Server version.",
    ),
    ReasonRow(
        "capacity",
        ["node_failures_to_tolerate"],
        "design",
        "Most clusters are sized to tolerate the failure of one node.",
    ),
    ReasonRow(
        "capacity",
        ["growth_percent_per_year"],
        "design",
        "This rate of growth is a common estimate.",
    ),
    ReasonRow(
        "cluster",
        ["name", "addressing"],
        "design",
        "The cluster uses a short DNS name and a static IP address.",
    ),
    ReasonRow(
        "cluster",
        ["prestaged", "organizational_unit"],
        "design",
        "With a prestaged CNO, you can create the cluster without domain admin rights.",
    ),
    ReasonRow(
        "cluster/addresses/*",
        ["network", "address"],
        "client",
        "The cluster needs an unused IP address on the network that clients connect to.",
    ),
    ReasonRow(
        "directory",
        ["primary_dns_suffix"],
        "client",
        "Nodes in a workgroup need a common DNS suffix.",
    ),
    ReasonRow("directory", ["mode"], "design", "The nodes will join the client's domain."),
    ReasonRow(
        "directory",
        ["domain_controllers_outside_cluster"],
        "client",
        "A domain controller outside the cluster lets you sign in while the cluster is down.",
    ),
    ReasonRow(
        "switches/*", ["name", "kind"], "client", "Confirm the number of switches and their names."
    ),
    ReasonRow("switches/*", ["rack"], "client", "Confirm which rack holds each switch."),
    ReasonRow(
        "switches/*",
        ["power_feeds"],
        "client",
        "With two power supplies, a switch keeps running if one power feed fails.",
    ),
    ReasonRow(
        "switches/*",
        ["connected_to", "link_cables"],
        "client",
        "Some VLANs span more than one switch, so the switches must be linked. "
        "The second cable keeps them linked if one cable fails.",
    ),
    ReasonRow(
        "switches/*",
        ["uplink_cables"],
        "client",
        "Each Ethernet switch has its own uplink to the rest of the network.",
    ),
    ReasonRow(
        "switches/*", ["max_mtu"], "client", "Confirm the largest MTU that the switches support."
    ),
    ReasonRow(
        "switches/*",
        ["dcb"],
        "client",
        "Confirm whether the switches support Data Center Bridging.",
    ),
    ReasonRow(
        "switches/*",
        ["fabric"],
        "client",
        "With two separate fabrics, storage remains accessible if one fabric fails.",
    ),
    ReasonRow(
        "networks/*",
        ["name", "purposes"],
        "design",
        "Storage and heartbeat traffic are kept separate from other traffic.",
    ),
    ReasonRow(
        "networks/*",
        ["vlan", "subnet"],
        "client",
        "Check that these suggested values fit your network.",
    ),
    ReasonRow(
        "networks/*",
        ["gateway"],
        "client",
        "The gateway is usually the first address in the subnet.",
    ),
    ReasonRow(
        "networks/*",
        ["dns_servers"],
        "design",
        "The nodes use the domain's DNS servers over the LAN.",
    ),
    ReasonRow(
        "networks/*",
        ["dns_registration"],
        "design",
        "Only LAN addresses should be registered in DNS.",
    ),
    ReasonRow("networks/*", ["dhcp"], "design", "Cluster nodes use static IP addresses."),
    ReasonRow(
        "networks/*",
        ["mtu"],
        "design",
        "An MTU of 1,500 bytes always works, whereas jumbo frames must be enabled on every device.",
    ),
    ReasonRow(
        "networks/*",
        ["cluster_use"],
        "design",
        "Clients connect over the LAN, and iSCSI networks are excluded from cluster use.",
    ),
    ReasonRow(
        "networks/*",
        ["bandwidth_weight"],
        "design",
        "Bandwidth weights guarantee each network its share of a congested link.",
    ),
    ReasonRow(
        "teams/*",
        ["name", "kind", "mode"],
        "design",
        "The planned Windows Server version supports this team type for VM traffic.",
    ),
    ReasonRow(
        "virtual_switches/*",
        ["name", "via", "type", "allow_management_os"],
        "design",
        "The virtual switch is identical on every node so that VMs can migrate between nodes.",
    ),
    ReasonRow(
        "virtual_switches/*",
        ["bandwidth_mode", "load_balancing", "sr_iov"],
        "design",
        "These settings are applied when the virtual switch is created, and most cannot be "
        "changed later.",
    ),
    ReasonRow(
        "host", ["system_drive"], "design", "Windows is installed on the same drive on every node."
    ),
    ReasonRow(
        "host",
        ["vm_path"],
        "design",
        "Keeping VMs on shared storage allows them to restart on another node.",
    ),
    ReasonRow(
        "host",
        ["memory_dump"],
        "design",
        "This dump type captures enough data to analyze a crash but excludes VM memory.",
    ),
    ReasonRow("host", ["power_plan"], "design", "Power-saving modes reduce VM performance."),
    ReasonRow(
        "host",
        ["time_source"],
        "design",
        "Kerberos requires clocks to be within five minutes of each other.",
    ),
    ReasonRow(
        "host",
        ["remote_registry", "smb_bindings", "automount", "ntlm_blocked"],
        "client",
        "Failover clustering and cluster validation depend on these default Windows settings.",
    ),
    ReasonRow(
        "host",
        ["firewall"],
        "client",
        "Failover Clustering adds firewall rules for cluster traffic.",
    ),
    ReasonRow(
        "host",
        ["antivirus", "antivirus_exclusions"],
        "client",
        "Microsoft's recommended exclusions prevent antivirus software from locking VM files.",
    ),
    ReasonRow(
        "host",
        ["domain_controller_role"],
        "design",
        "Hyper-V nodes should not run any other server roles.",
    ),
    ReasonRow(
        "host",
        ["credential_guard"],
        "design",
        "This is the default setting in this Windows Server version.",
    ),
    ReasonRow("nodes/*", ["name"], "client", "Check the names against your naming convention."),
    ReasonRow(
        "nodes/*/processor",
        ["vendor"],
        "order",
        "Running VMs cannot move between Intel and AMD processors.",
    ),
    ReasonRow(
        "nodes/*/processor",
        ["sockets", "cores_per_socket"],
        "order",
        "The processors are sized for the VMs and the planned growth.",
    ),
    ReasonRow(
        "nodes/*/processor",
        ["threads_per_core", "x64", "hardware_virtualization", "slat", "dep"],
        "order",
        "These features are standard in servers. Verify that they are enabled in the firmware.",
    ),
    ReasonRow(
        "nodes/*", ["memory_gib"], "order", "Memory is sized for the VMs and the planned growth."
    ),
    ReasonRow(
        "nodes/*/hbas/*",
        ["direct_cable"],
        "design",
        "Each node has its own SAS cable to each controller, so no SAS switch is needed.",
    ),
    ReasonRow("nodes/*", ["numa_nodes"], "order", "The plan assumes one NUMA node per processor."),
    ReasonRow(
        "nodes/*",
        ["ecc_memory", "secure_boot", "tpm"],
        "order",
        "Confirm that the quoted servers have these features.",
    ),
    ReasonRow(
        "nodes/*",
        ["power_feeds"],
        "order",
        "With two power supplies, a server keeps running if one power feed fails.",
    ),
    ReasonRow(
        "nodes/*/nics/*",
        ["name", "card"],
        "order",
        "Spreading the ports across cards limits the impact of a card failure.",
    ),
    ReasonRow(
        "nodes/*/nics/*",
        ["sr_iov"],
        "design",
        "VMs are easier to migrate between nodes without SR-IOV.",
    ),
    ReasonRow(
        "nodes/*/nics/*",
        ["switch", "switch_port", "team"],
        "design",
        "Ports that back each other up are connected to different switches, if possible.",
    ),
    ReasonRow(
        "nodes/*/interfaces/*",
        ["network", "via"],
        "design",
        "All nodes connect to the networks in the same way.",
    ),
    ReasonRow(
        "nodes/*/interfaces/*",
        ["address"],
        "client",
        "Check these addresses against your IP address plan.",
    ),
    ReasonRow(
        "nodes/*",
        ["iscsi_initiator"],
        "design",
        "This is the default initiator name that Windows assigns.",
    ),
    ReasonRow(
        "nodes/*/hbas/*",
        ["name", "kind", "card"],
        "order",
        "With two separate cards, a node can still reach its storage if one HBA fails.",
    ),
    ReasonRow(
        "nodes/*/hbas/*",
        ["speed_gbps"],
        "order",
        "This speed is typical for this Windows Server version.",
    ),
    ReasonRow(
        "nodes/*/hbas/*",
        ["switch", "switch_port"],
        "design",
        "The HBA ports are spread over the paths to the array.",
    ),
    ReasonRow(
        "nodes/*/drives/*",
        ["name", "media", "bus", "count", "size_gib", "role"],
        "order",
        "The drives are sized to hold all copies of the data, with reserve capacity for "
        "repairs after a drive failure.",
    ),
    ReasonRow(
        "nodes/*",
        ["controller_mode"],
        "order",
        "Storage Spaces Direct requires direct access to the drives.",
    ),
    ReasonRow(
        "storage/mpio", ["enabled"], "design", "MPIO is needed only for LUNs on a storage array."
    ),
    ReasonRow(
        "storage/mpio",
        ["dsm", "policy"],
        "client",
        "These settings suit most arrays, but the array vendor's guidance takes precedence.",
    ),
    ReasonRow(
        "storage/arrays/*",
        ["name"],
        "client",
        "This short name identifies the storage in the plan.",
    ),
    ReasonRow(
        "storage/arrays/*", ["usable_gib"], "order", "The capacity covers all planned volumes."
    ),
    ReasonRow(
        "storage/arrays/*",
        ["power_feeds"],
        "order",
        "With two power supplies, the storage stays online if one power feed fails.",
    ),
    ReasonRow(
        "storage/arrays/*",
        ["persistent_reservations"],
        "order",
        "Failover clusters require SCSI-3 persistent reservations.",
    ),
    ReasonRow(
        "storage/arrays/*",
        ["standby_controller"],
        "order",
        "This array model keeps one controller on standby.",
    ),
    ReasonRow(
        "storage/arrays/*",
        ["chap"],
        "client",
        "Without CHAP, the array accepts any initiator that presents a known IQN.",
    ),
    ReasonRow(
        "storage/arrays/*/ports/*",
        ["name", "controller", "switch", "network", "address"],
        "client",
        "A second controller protects against a controller failure.",
    ),
    ReasonRow(
        "storage/arrays/*/ports/*",
        ["switch_port"],
        "design",
        "The array uses the first free ports on each switch.",
    ),
    ReasonRow(
        "storage/volumes/*",
        ["name", "array", "size_gib", "purpose"],
        "design",
        "The volumes are sized for the VMs' files, plus growth if the storage is large enough.",
    ),
    ReasonRow(
        "storage/volumes/*",
        ["file_system", "partition_style", "allocation_unit_kib", "dynamic_disk"],
        "design",
        "Microsoft recommends this format for VM volumes on this type of storage.",
    ),
    ReasonRow("storage/volumes/*", ["lun_id"], "design", "LUN IDs are assigned sequentially."),
    ReasonRow(
        "storage/volumes/*",
        ["thin", "snapshot_reserve_percent"],
        "design",
        "Thick-provisioned volumes cannot unexpectedly fill up the storage.",
    ),
    ReasonRow(
        "storage/volumes/*",
        ["bitlocker"],
        "design",
        "Storage in a datacenter is usually physically secured.",
    ),
    ReasonRow(
        "storage/volumes/*",
        ["resiliency"],
        "design",
        "The volumes keep as many copies of the data as the number of nodes allows, up to three.",
    ),
    ReasonRow(
        "storage/volumes/*",
        ["mirror_percent"],
        "design",
        "The mirror tier absorbs bursts of writes, and the parity tier saves space.",
    ),
    ReasonRow(
        "storage/volumes/*",
        ["continuously_available", "full_control"],
        "client",
        "These settings keep VMs running when the file server fails over.",
    ),
    ReasonRow(
        "quorum/witness",
        ["type", "volume", "path", "on_cluster", "uses_dfs"],
        "client",
        "The witness vote helps the cluster maintain quorum when nodes fail.",
    ),
    ReasonRow(
        "quorum",
        ["dynamic_quorum"],
        "design",
        "This is the default setting in this Windows Server version.",
    ),
    ReasonRow(
        "live_migration",
        ["networks"],
        "design",
        "Live migration avoids the LAN where it can, because it slows down client connections.",
    ),
    ReasonRow(
        "live_migration",
        ["authentication"],
        "design",
        "This authentication method lets you start a live migration from any computer.",
    ),
    ReasonRow(
        "live_migration",
        ["performance", "simultaneous"],
        "design",
        "These settings suit the planned NICs and this Windows Server version.",
    ),
    ReasonRow(
        "live_migration",
        ["processor_compatibility"],
        "design",
        "Processor compatibility mode is needed only between processors of different generations.",
    ),
    ReasonRow("vms/*", ["name"], "client", "The VM names are placeholders."),
    ReasonRow("vms/*", ["count", "vcpus", "memory_gib"], "client", EXAMPLE_VMS),
    ReasonRow("vms/*/disks/*", ["size_gib"], "client", EXAMPLE_VMS),
    ReasonRow("vms/*", ["more_volumes"], "design", "Identical VMs are spread across the volumes."),
    ReasonRow("vms/*", ["guest_os"], "client", "Confirm the guest OS of each VM."),
    ReasonRow(
        "vms/*",
        ["generation"],
        "design",
        "This is the latest VM generation that both the guest OS and Hyper-V support.",
    ),
    ReasonRow(
        "vms/*",
        ["priority", "highly_available"],
        "client",
        "All VMs are assumed to be highly available and equally important.",
    ),
    ReasonRow(
        "vms/*",
        ["virtual_fibre_channel"],
        "design",
        "The VMs use virtual disks rather than virtual Fibre Channel.",
    ),
    ReasonRow(
        "vms/*/disks/*",
        ["volume"],
        "design",
        "The VMs are distributed by size, and similar VMs are kept apart if capacity allows.",
    ),
    ReasonRow(
        "vms/*/disks/*",
        ["format", "kind"],
        "design",
        "Fixed-size disks cannot unexpectedly fill up a volume.",
    ),
    ReasonRow(
        "vms/*/nics/*",
        ["virtual_switch", "vlan"],
        "client",
        "The VMs are assumed to connect to the LAN.",
    ),
    ReasonRow(
        "vms/*/nics/*",
        ["sr_iov"],
        "design",
        "VMs are easier to migrate between nodes without SR-IOV.",
    ),
    ReasonRow(
        "capacity",
        ["growth_percent"],
        "design",
        "This is the total growth over three years, based on the annual rate.",
    ),
    ReasonRow(
        "capacity",
        ["vcpus_per_core_limit"],
        "design",
        "This ratio is typical for mixed server workloads.",
    ),
    ReasonRow(
        "capacity",
        ["volume_free_percent"],
        "design",
        "If a volume runs out of space, every VM on it is paused.",
    ),
    ReasonRow(
        "operations",
        ["updating"],
        "client",
        "Confirm that this update method suits your patching process.",
    ),
    ReasonRow(
        "operations", ["backup_interval_days"], "client", "Daily backups are standard practice."
    ),
    ReasonRow(
        "operations",
        ["migration_window_minutes"],
        "client",
        "Confirm how long moving all VMs off a node may take.",
    ),
)
# The default reason for each field that the designer may assume, by the field's pattern.
REASONS = {
    field_pattern(row.part, field): Reason(row.sort, row.text)
    for row in ROWS
    for field in row.fields
}
