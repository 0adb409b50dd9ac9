"""Helpers shared by the build stages: checks on a plan, and names and labels derived from it."""

import re
from collections.abc import Iterable, Sequence

from planner.engine.analysis.connections.storage_paths import HBA_KINDS
from planner.engine.analysis.network_atc import host_adapter, intents, uses_network_atc
from planner.engine.core.dates.lifecycle import upgrade_declared
from planner.engine.core.hardware.host_ports import is_direct
from planner.engine.core.plan import Connection, Plan, at_least
from planner.engine.core.text.formatting import and_list
from planner.engine.core.text.volume_names import plain_volume_name
from planner.engine.documents.build_steps.guesses import derived
from planner.engine.schema import Drive, Hba, Network, Nic, NicTeam, Node, StorageArray, Volume

OVER_IP = ("iscsi", "smb", "storage_spaces_direct")
BLOCK = ("iscsi", "fibre_channel", "sas")  # the storage types that present LUNs


def is_2008r2(plan: Plan) -> bool:
    """Return whether the build targets Windows Server 2008 R2, which lacks most cmdlets."""
    return not at_least(plan.oldest_version, "2012")


def is_rolling_upgrade(plan: Plan) -> bool:
    """Return whether the plan upgrades a running cluster, even along an unsupported path."""
    return upgrade_declared(plan)


def upgrade_needs_maintenance_mode(plan: Plan) -> bool:
    """Return whether a node's pool drives must be put in maintenance mode before its eviction.

    Microsoft's "Upgrade a Storage Spaces Direct cluster" asks for this only on Windows Server 2016.
    """
    return uses_s2d(plan) and plan.cluster.upgrade_from == "2016"


def port_text(port: Nic | Hba) -> str:
    """Return a port's name with the card, slot and model that identify it on site."""
    slot = port.slot if isinstance(port, Nic) else None
    location = _port_location(port.card or "", slot or "")
    details = ", ".join(filter(None, (location, port.model)))
    return f"{port.name} ({details})" if details else port.name


def _port_location(card: str, slot: str) -> str:
    """Combine the names of a card and a slot without repeating what they have in common."""
    if not slot:
        return card
    if slot.casefold().startswith(card.casefold()):  # card "OCP" and slot "OCP port 1"
        return slot
    if card.casefold().endswith(slot.casefold()):  # card "PCIe 2" and slot "2"
        return card
    slot_label = f"slot {slot}"
    if slot_label.casefold().startswith(f"{card} ".casefold()):  # card "Slot 2" and slot "2 port 1"
        return card + slot_label[len(card) :]
    return f"{card}, {slot_label}"


def hbas_for(node: Node, kind: str | None) -> tuple[Hba, ...]:
    """Return a node's HBAs for a storage type, including HBAs whose type is not set."""
    return tuple(hba for hba in node.hbas if hba.kind in (None, *HBA_KINDS.get(kind, ())))


def needs_zones(plan: Plan) -> bool:
    """Return whether the plan has Fibre Channel storage that is not known to be cabled directly."""
    if not plan.has_storage("fibre_channel"):
        return False
    for node in plan.nodes:
        hbas = hbas_for(node, "fibre_channel")
        if not hbas or not all(map(is_direct, hbas)):
            return True
    return False


def uses_mpio(plan: Plan) -> bool:
    """Return whether the plan has block storage and does not disable MPIO."""
    block = plan.has_storage("iscsi", "fibre_channel", "sas")
    return block and plan.storage.mpio.enabled is not False


def copying_arrays(plan: Plan) -> tuple[StorageArray, ...]:
    """Return the arrays that use array-based replication instead of Storage Replica."""
    return tuple(
        array
        for array in plan.storage.arrays
        if array.replicates_to and array.replicated_by != "storage_replica"
    )


def has_mixed_models(plan: Plan) -> bool:
    return len({node.model.casefold() for node in plan.nodes if node.model}) > 1


def storage_replica_sources(plan: Plan) -> tuple[StorageArray, ...]:
    """Return the arrays whose volumes Storage Replica copies to another array."""
    return tuple(
        array
        for array in plan.storage.arrays
        if array.replicates_to and array.replicated_by == "storage_replica"
    )


def uses_storage_replica(plan: Plan) -> bool:
    return bool(storage_replica_sources(plan))


def jumbo_mtu(network: Network) -> int | None:
    """Return the network's MTU if it exceeds the Ethernet default of 1500, otherwise None."""
    return network.mtu if network.mtu is not None and network.mtu > 1500 else None


def behind_switch_or_team(connection: Connection) -> bool:
    """Return whether a host connection goes through a virtual switch or a NIC team.

    The host adapter of such a connection exists only after the switch or team has been created.
    """
    return connection.virtual_switch is not None or connection.team is not None


def vlan_adapters(plan: Plan, team: NicTeam, node: Node | None = None) -> tuple[Connection, ...]:
    """Return a node's network connections that each need a VLAN interface on a NIC team.

    VLAN interfaces are needed only if the node uses several VLANs directly on the team, without a
    virtual switch. Untagged traffic stays on the team's default interface. ``node`` defaults to the
    plan's first node.
    """
    if node is None:
        if not plan.nodes:
            return ()
        node = plan.nodes[0]
    team_connections = [
        connection
        for connection in plan.connections_by_node[node.name.casefold()]
        if connection.team is team and connection.virtual_switch is None
    ]
    if len({connection.network.vlan or 0 for connection in team_connections}) < 2:
        return ()
    return tuple(connection for connection in team_connections if connection.network.vlan)


def interface_alias(plan: Plan, connection: Connection) -> str:
    """Return the name that Windows shows for the host adapter of a connection."""
    if connection.virtual_switch is None:
        team = connection.team
        if team is not None and connection in vlan_adapters(plan, team, connection.node):
            return f"{team.name} {connection.network.name}"
        return connection.interface.via
    if is_2008r2(plan):
        return f"{connection.virtual_switch.name} host"
    atc_name = host_adapter(plan, connection) if uses_network_atc(plan) else None
    return atc_name or f"vEthernet ({connection.network.name})"


def hyper_v_switch_name(plan: Plan, name: str) -> str:
    """Return the name that Hyper-V shows for a planned virtual switch.

    It is the planned name, unless Network ATC creates the switch and names it after its intent.
    """
    if not uses_network_atc(plan):
        return name
    for intent in intents(plan):
        if intent.virtual_switch and intent.virtual_switch.name.casefold() == name.casefold():
            return intent.switch_name
    return name


def time_server(plan: Plan) -> str | None:
    """Return the planned time source if it is a host name or an IPv4 address."""
    source = plan.host.time_source or ""
    return source if re.fullmatch(r"[\w-]+(?:\.[\w-]+)+", source) else None


def has_server_core(plan: Plan) -> bool:
    """Return whether any node lacks the graphical management tools and dialogs."""
    return any(
        plan.installation_of(node) == "server_core" or plan.edition_of(node) == "hyper_v_server"
        for node in plan.nodes
    )


def cluster_manager(plan: Plan) -> str:
    """Return "Failover Cluster Manager", with the place to open it if the nodes cannot."""
    return _graphical_tool(plan, "Failover Cluster Manager")


def hyper_v_manager(plan: Plan) -> str:
    """Return "Hyper-V Manager", with the place to open it if the nodes cannot."""
    return _graphical_tool(plan, "Hyper-V Manager")


def _graphical_tool(plan: Plan, name: str) -> str:
    return f"{name} on the management computer" if has_server_core(plan) else name


def first_connections(plan: Plan, connections: Iterable[Connection]) -> list[Connection]:
    """Narrow ``connections`` down to one node: the first in the plan that has any of them."""
    candidates = list(connections)
    for node in plan.nodes:
        node_connections = [connection for connection in candidates if connection.node is node]
        if node_connections:
            return node_connections
    return []


def simultaneous_migrations(plan: Plan) -> int:
    """Return the planned number of simultaneous live migrations, or the Windows default."""
    count = plan.live_migration.simultaneous
    return 2 if count is None else count


def migration_performance(plan: Plan) -> str:
    """Return the live migration performance option as Hyper-V names it."""
    names = {"tcpip": "TCPIP", "smb": "SMB"}
    return names.get(plan.live_migration.performance or "", "Compression")


def uses_s2d(plan: Plan) -> bool:
    """Return whether the plan uses Storage Spaces Direct on a Windows version that supports it."""
    is_planned = plan.storage.type == "storage_spaces_direct"
    return is_planned and at_least(plan.oldest_version, "2016")


def needs_controller(drives: Sequence[Drive]) -> bool:
    """Return whether drives may be behind a storage controller, which NVMe drives are not."""
    if not drives:
        return True  # the drives are not known yet
    return not all(map(_is_attached_directly, drives))


def _is_attached_directly(drive: Drive) -> bool:
    direct_kinds = ("nvme", "pmem")
    return drive.media in direct_kinds or drive.bus in direct_kinds


def uses_iwarp(plan: Plan) -> bool:
    """Return whether SMB Direct runs over iWARP, which has a TCP port of its own."""
    has_nics = any(nic.rdma == "iwarp" for node in plan.nodes for nic in node.nics)
    return has_nics and not is_2008r2(plan)


def count_text(value: float) -> str:
    """Format a number with thousands separators, for display rather than for commands."""
    return f"{value:,.12g}"


def networks_text(networks: Sequence[Network]) -> str:
    """Return a phrase such as "the Storage-1 and Storage-2 networks"."""
    noun = "networks" if len(networks) > 1 else "network"
    return f"the {and_list(network.name for network in networks)} {noun}"


def vlan_text(network: Network) -> str:
    """Return a network's VLAN as text: "VLAN 10", "untagged" or "VLAN not set"."""
    return {None: "VLAN not set", 0: "untagged"}.get(network.vlan, f"VLAN {network.vlan}")


def nic_models_text(plan: Plan, nic: str) -> str:
    """Return a NIC name followed by the models of that NIC across all nodes.

    Hyper-V dialogs show the model instead of the name.
    """
    models = dict.fromkeys(
        node_nic.model
        for node in plan.nodes
        for node_nic in node.nics
        if node_nic.name.casefold() == nic.casefold() and node_nic.model
    )
    return f"{nic} ({and_list(models)})" if models else nic


# Splits a path on a Cluster Shared Volume into the ClusterStorage prefix, the volume's folder and
# the rest.
CLUSTER_STORAGE = re.compile(
    r"(?P<start>[a-z]:\\ClusterStorage\\)(?P<folder>[^\\]+)(?P<rest>.*)", re.IGNORECASE | re.DOTALL
)


# Maximum length of a volume label. Cluster disks are named after their label.
MAX_LABEL_LENGTH = 32


def disk_name(plan: Plan, volume: Volume) -> str:
    """Return the Windows label for a volume, which is its name without a path or slashes.

    A cluster disk with a slash in its name may not come online after a failover. The label is
    truncated to ``MAX_LABEL_LENGTH`` characters, except on Storage Spaces Direct.
    """
    name = plain_volume_name(volume.name).replace("/", "-").replace("\\", "-")
    pooled = plan.storage_of(volume) == "storage_spaces_direct"
    return derived(name if pooled else name[:MAX_LABEL_LENGTH], volume.name)


def csv_folder(plan: Plan, volume: Volume) -> str | None:
    """Return the name of a Cluster Shared Volume's folder under ClusterStorage.

    The folder is normally named after the volume. As an exception, if the folder in the default VM
    path (such as ``Volume1``) is not the name of any planned volume, the first CSV uses that folder
    name. Return None if the default VM path is not under ClusterStorage.
    """
    match = CLUSTER_STORAGE.fullmatch(plan.host.vm_path or "")
    if match is None:
        return None
    csvs = (
        candidate
        for candidate in plan.storage.volumes
        if candidate.purpose == "csv" and plan.storage_of(candidate) != "smb"
    )
    path_names_volume = match["folder"].casefold() in plan.volume_by_name
    is_first_csv = volume is next(csvs, None)
    if is_first_csv and not path_names_volume:
        return match["folder"]
    return disk_name(plan, volume)


def volume_folder(plan: Plan, volume: str | None) -> str | None:
    """Return the folder for the VMs on a volume, or None if the plan has no default VM path.

    The folder is the default VM path with the volume name in it replaced by ``volume``. If the path
    has no volume name to replace, it is returned unchanged.
    """
    path = plan.host.vm_path
    if path is None or volume is None:
        return path
    match = CLUSTER_STORAGE.fullmatch(path)
    planned = plan.volume_by_name.get(volume.casefold())
    if match is not None and planned is not None:
        if plan.storage_of(planned) == "smb":
            return f"\\\\{planned.array}\\{planned.name}" if planned.array else path
        return f"{match['start']}{csv_folder(plan, planned)}{match['rest']}"
    return _replace_volume_name(plan, path, volume)


def _replace_volume_name(plan: Plan, path: str, volume: str) -> str:
    """Put ``volume`` in place of the first share or folder that is named after a planned volume."""
    parts = path.split("\\")
    for index, part in enumerate(parts):
        if part.casefold() in plan.volume_by_name:
            return "\\".join((*parts[:index], volume, *parts[index + 1 :]))
    return path
