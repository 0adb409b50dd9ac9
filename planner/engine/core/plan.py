"""The ``Plan`` dataclass, which represents a ``cluster-plan/1`` document.

A plan is immutable and is the input to every other part of the application.
"""

from collections.abc import Iterator
from dataclasses import dataclass, replace
from functools import cached_property
from typing import Any, ClassVar, Literal, NamedTuple

from planner.engine.core.hardware.array_types import PortTargets
from planner.engine.core.hardware.standby import dormant_ports
from planner.engine.core.paths import path
from planner.engine.schema import (
    AcceptedFinding,
    Assumption,
    CapacityPolicy,
    Client,
    Cluster,
    Directory,
    Host,
    Interface,
    LiveMigration,
    MigrationChoices,
    Network,
    Nic,
    NicTeam,
    Node,
    Observation,
    Operations,
    OtherServer,
    OwnedLicenses,
    OwnWork,
    Quorum,
    RecoveryGroup,
    Requirement,
    Site,
    SiteLink,
    Software,
    Storage,
    StorageArray,
    Switch,
    VirtualSan,
    VirtualSwitch,
    Vm,
    Volume,
)
from planner.engine.schema.field_info import STRICT, optional, required
from planner.engine.schema.fields import (
    Count,
    Date,
    Edition,
    Environment,
    Installation,
    Name,
    Scenario,
    Text,
    Title,
    Version,
)
from planner.engine.schema.health import HealthSource

FORMAT = "cluster-plan/1"
VERSIONS: tuple[Version, ...] = ("2008r2", "2012", "2012r2", "2016", "2019", "2022", "2025")
_RANKS: dict[str, int] = {version: rank for rank, version in enumerate(VERSIONS)}
NicsByName = dict[str, tuple[Nic, ...]]


def at_least(version: str, floor: Version) -> bool:
    """Return whether a Windows Server version is ``floor`` or later.

    ``2008`` counts as older than every version in ``VERSIONS``.
    """
    return _RANKS.get(version, -1) >= _RANKS[floor]


@dataclass(frozen=True, slots=True)
class Connection:
    """A node's connection to a network, with the physical NICs that carry it.

    ``virtual_switch`` and ``team`` are the layers between the interface and the NICs, or None if
    they are not used.
    """

    node: Node
    interface: Interface
    network: Network
    nics: tuple[Nic, ...]
    team: NicTeam | None
    virtual_switch: VirtualSwitch | None


class AdapterStack(NamedTuple):
    """Physical NICs of a node, with the NIC team and virtual switch on top of them, if any."""

    nics: tuple[Nic, ...]
    team: NicTeam | None
    virtual_switch: VirtualSwitch | None


class PlacedAddress(NamedTuple):
    """An IP address in the plan, with the object that it is assigned to.

    ``names`` are the segments of that object's path in the plan. ``network`` is the network that
    the address is on, or None if it is unknown.
    """

    address: str
    names: tuple[str, ...]
    network: Network | None

    @property
    def subject(self) -> str:
        return path(*self.names)


def _nics_by_name(node: Node) -> tuple[NicsByName, NicsByName]:
    by_name: NicsByName = {}
    by_team: NicsByName = {}
    for nic in node.nics:
        key = nic.name.casefold()
        by_name[key] = (*by_name.get(key, ()), nic)
        if nic.team:
            key = nic.team.casefold()
            by_team[key] = (*by_team.get(key, ()), nic)
    return by_name, by_team


@dataclass(frozen=True, kw_only=True)
class Plan:
    """A complete, immutable cluster plan. Lookup tables are built on first use and cached."""

    __pydantic_config__: ClassVar[dict[str, Any]] = STRICT

    format: Literal["cluster-plan/1"] = optional("Format", default="cluster-plan/1")
    title: Title = required("Title", "The proposal has its own title, on its cover.", work="never")
    client: Client = optional("Client", factory=Client, work="never")
    environment: Environment = required(
        "Environment",
        "Certified hardware is required for production, but not for a lab.",
        work="never",
    )
    windows_server: Version = required(
        "Windows Server version", "The version determines which rules apply."
    )
    edition: Edition | None = optional(
        "Edition", "Storage Spaces Direct requires Datacenter edition."
    )
    installation: Installation | None = optional("Installation option")
    cluster: Cluster = optional("Cluster", factory=Cluster)
    directory: Directory = optional("Directory", factory=Directory)
    sites: tuple[Site, ...] = optional("Sites", default=())
    site_links: tuple[SiteLink, ...] = optional("Site links", default=())
    switches: tuple[Switch, ...] = optional("Switches", default=())
    networks: tuple[Network, ...] = optional("Networks", default=())
    teams: tuple[NicTeam, ...] = optional("NIC teams", default=())
    virtual_switches: tuple[VirtualSwitch, ...] = optional("Virtual switches", default=())
    virtual_sans: tuple[VirtualSan, ...] = optional("Virtual SANs", default=())
    host: Host = optional("Host settings", factory=Host)
    nodes: tuple[Node, ...] = optional("Nodes", default=())
    storage: Storage = optional("Storage", factory=Storage)
    quorum: Quorum = optional("Quorum", factory=Quorum)
    live_migration: LiveMigration = optional("Live migration", factory=LiveMigration)
    vms: tuple[Vm, ...] = optional("Virtual machines", default=())
    capacity: CapacityPolicy = optional("Capacity policy", factory=CapacityPolicy, work="never")
    operations: Operations = optional("Operations", factory=Operations)
    accepted: tuple[AcceptedFinding, ...] = optional(
        "Accepted findings", default=(), client_data=True
    )
    assumed: tuple[Assumption, ...] = optional("Assumed values", default=(), added=True)
    recovery: tuple[RecoveryGroup, ...] = optional(
        "Recovery groups", default=(), added=True, work="always"
    )
    notes: Text | None = optional(
        "Notes (printed in the build plan)", empty="", client_data=True, work="never"
    )
    network_setup: Literal["scripts", "network_atc", "vmm"] | None = optional(
        "Network setup",
        "Network ATC requires Windows Server 2025 and identical NICs.",
        added=True,
        work="always",
    )
    requirements: tuple[Requirement, ...] = optional(
        "Client requirements", default=(), client_data=True, added=True, work="never"
    )
    powered_off_vms: Count | None = optional(
        "Powered-off VMs not included",
        "The proposal states that these VMs are neither sized nor migrated.",
        empty="None",
        client_data=True,
        added=True,
        work="never",
    )
    scenario: Scenario | None = optional(
        "Scenario",
        "An existing cluster gets as-built documentation instead of build steps. A migration "
        "converts its VMs instead of creating them.",
        empty="Not set (new cluster)",
        client_data=True,
        added=True,
        work="never",
    )
    baseline: Plan | None = optional("Cluster today", client_data=True, added=True)
    declined_changes: tuple[Name, ...] = optional(
        "Declined changes",
        "The recommended changes with these keys give way to the next best ones.",
        default=(),
        client_data=True,
        added=True,
    )
    observed: tuple[Observation, ...] = optional(
        "Current faults", default=(), client_data=True, added=True
    )
    health_checked_on: Date | None = optional("Health checked on", client_data=True, added=True)
    health_source: HealthSource | None = optional(
        "Source of the health check", client_data=True, added=True
    )
    work: OwnWork = optional("Tasks and steps", factory=OwnWork, client_data=True, added=True)
    migration: MigrationChoices | None = optional("Migration", client_data=True, added=True)
    licenses: OwnedLicenses | None = optional(
        "Client's licenses", client_data=True, added=True, work="never"
    )
    software: Software | None = optional("Licenses to sell", added=True, work="never")
    other_servers: tuple[OtherServer, ...] = optional(
        "Other servers", default=(), client_data=True, added=True, work="never"
    )

    @property
    def is_existing(self) -> bool:
        """Return whether the plan describes a running cluster, as it is or after a change.

        A change that migrates the VMs away from its baseline describes a new cluster.
        """
        is_changed_in_place = self.is_change and not self.is_hyper_v_migration
        return self.scenario == "existing_cluster" or is_changed_in_place

    @property
    def is_change(self) -> bool:
        """Return whether the plan is a change to the running cluster in its ``baseline``."""
        return self.baseline is not None

    @property
    def is_vmware_migration(self) -> bool:
        """Return whether the plan's VMs exist on VMware and are converted rather than created."""
        return self.scenario == "vmware_migration"

    @property
    def is_hyper_v_migration(self) -> bool:
        """Return whether the plan's VMs exist on other Hyper-V hosts and are migrated from them."""
        return self.scenario == "hyper_v_migration"

    @property
    def is_migration(self) -> bool:
        return self.is_vmware_migration or self.is_hyper_v_migration

    @cached_property
    def moves_from_hosts(self) -> bool:
        """Return whether the VMs come from hosts that no baseline describes.

        Imported VMs have to move even if the scenario is a new cluster.
        """
        if self.is_change or self.is_existing or self.cluster.upgrade_from:
            return False
        return self.is_migration or any(vm.source for vm in self.vms)

    @property
    def has_tasks(self) -> bool:
        return self.is_change or self.moves_from_hosts

    def version_of(self, node: Node) -> Version:
        """Return the node's Windows Server version, falling back to the plan's."""
        return node.windows_server or self.windows_server

    def edition_of(self, node: Node) -> Edition | None:
        """Return the node's Windows Server edition, falling back to the plan's."""
        return node.edition or self.edition

    def installation_of(self, node: Node) -> Installation | None:
        """Return the node's installation option, falling back to the plan's."""
        return node.installation or self.installation

    @cached_property
    def is_upgrading(self) -> bool:
        """Return whether the cluster is in the middle of a rolling upgrade.

        That is the case if the nodes run exactly two versions: ``cluster.upgrade_from`` and its
        successor.
        """
        old = self.cluster.upgrade_from
        if old is None or not at_least(old, "2012r2") or len(self.node_versions) != 2:
            return False
        first = VERSIONS.index(old)
        return self.node_versions == VERSIONS[first : first + 2]

    def domain_of(self, node: Node) -> str | None:
        """Return the node's DNS domain, falling back to the plan's."""
        return node.domain or self.directory.domain

    @cached_property
    def node_versions(self) -> tuple[Version, ...]:
        """Return the distinct Windows Server versions of the nodes, oldest first.

        A plan without nodes returns its own version.
        """
        versions = {self.version_of(node) for node in self.nodes} or {self.windows_server}
        return tuple(version for version in VERSIONS if version in versions)

    @cached_property
    def oldest_version(self) -> Version:
        """Return the oldest Windows Server version that any node runs.

        If there are no nodes, return the version set for the plan.
        """
        return self.node_versions[0]

    @cached_property
    def network_by_name(self) -> dict[str, Network]:
        return {network.name.casefold(): network for network in self.networks}

    @cached_property
    def switch_by_name(self) -> dict[str, Switch]:
        """Return the physical switches, keyed by case-folded name."""
        return {switch.name.casefold(): switch for switch in self.switches}

    @cached_property
    def team_by_name(self) -> dict[str, NicTeam]:
        """Return the NIC teams, keyed by case-folded name."""
        return {team.name.casefold(): team for team in self.teams}

    @cached_property
    def virtual_switch_by_name(self) -> dict[str, VirtualSwitch]:
        return {switch.name.casefold(): switch for switch in self.virtual_switches}

    @cached_property
    def volume_by_name(self) -> dict[str, Volume]:
        return {volume.name.casefold(): volume for volume in self.storage.volumes}

    @cached_property
    def array_by_name(self) -> dict[str, StorageArray]:
        return {array.name.casefold(): array for array in self.storage.arrays}

    def type_of(self, array: StorageArray) -> str | None:
        """Return the storage type, such as iSCSI, by which the nodes connect to an array.

        The type set on the array takes precedence. If there is none, the result is None in a
        Storage Spaces Direct plan. Other plans use the type inferred from the array's ports if they
        have several arrays, and finally the plan's main storage type.
        """
        main = self.storage.type
        if array.type or main == "storage_spaces_direct":
            return array.type
        return self._types_by_ports.get(id(array)) or main

    @cached_property
    def _types_by_ports(self) -> dict[int, str | None]:
        """Return the storage type inferred from each array's ports, keyed by ``id(array)``.

        The result is empty for a single array, which uses the plan's storage type.
        """
        if len(self.storage.arrays) == 1:
            return {}
        wiring = PortTargets(self.switch_by_name, self.network_by_name)
        return {
            id(array): wiring.type_of(array, self.storage.type) for array in self.storage.arrays
        }

    @cached_property
    def storage_types(self) -> tuple[str, ...]:
        """Return the distinct storage types in use, starting with the plan's main type."""
        types = (self.storage.type, *(self.type_of(array) for array in self.storage.arrays))
        return tuple(dict.fromkeys(filter(None, types)))

    def has_storage(self, *types: str) -> bool:
        return not set(types).isdisjoint(self.storage_types)

    def arrays_of(self, *types: str) -> tuple[StorageArray, ...]:
        return tuple(array for array in self.storage.arrays if self.type_of(array) in types)

    def volumes_on(self, *types: str | None) -> tuple[Volume, ...]:
        """Return the volumes on storage of the given types. None matches an unknown type."""
        return tuple(volume for volume in self.storage.volumes if self.storage_of(volume) in types)

    def storage_of(self, volume: Volume) -> str | None:
        array = self.array_by_name.get((volume.array or "").casefold())
        return self.storage.type if array is None else self.type_of(array)

    @cached_property
    def node_by_name(self) -> dict[str, Node]:
        return {node.name.casefold(): node for node in self.nodes}

    @cached_property
    def _networks_by_purposes(self) -> dict[tuple[str, ...], tuple[Network, ...]]:
        return {}

    def networks_for(self, *purposes: str) -> tuple[Network, ...]:
        cache = self._networks_by_purposes
        if purposes not in cache:
            purpose_set = set(purposes)
            cache[purposes] = tuple(
                network for network in self.networks if not purpose_set.isdisjoint(network.purposes)
            )
        return cache[purposes]

    def nics_below(self, node: Node, via: str) -> AdapterStack:
        """Return the physical NICs, NIC team and virtual switch that a name stands for on a node.

        ``via`` is looked up as the name of a virtual switch, a team or a NIC, in that order. The
        team and the virtual switch are None if they are not involved. There are no NICs if the
        virtual switch is internal or its uplink is not set.
        """
        virtual_switch = self.virtual_switch_by_name.get(via.casefold())
        adapter = via if virtual_switch is None else virtual_switch.via
        if adapter is None:
            return AdapterStack((), None, virtual_switch)
        key = adapter.casefold()
        team = self.team_by_name.get(key)
        by_name, by_team = self._nics_by_node.get(id(node)) or _nics_by_name(node)
        nics = by_name.get(key, ()) if team is None else by_team.get(key, ())
        return AdapterStack(nics, team, virtual_switch)

    @cached_property
    def _nics_by_node(self) -> dict[int, tuple[NicsByName, NicsByName]]:
        """Map each ``id(node)`` to a pair of dicts for looking up that node's NICs.

        The first dict is keyed by NIC name and the second by NIC team name, both case-folded.
        """
        return {id(node): _nics_by_name(node) for node in self.nodes}

    @cached_property
    def connections(self) -> tuple[Connection, ...]:
        """Return every connection between a node and a network, in plan order."""
        return tuple(self._iter_connections())

    def _iter_connections(self) -> Iterator[Connection]:
        for node in self.nodes:
            for interface in node.interfaces:
                network = self.network_by_name.get(interface.network.casefold())
                if network is not None:
                    yield Connection(
                        node, interface, network, *self.nics_below(node, interface.via)
                    )

    @cached_property
    def connections_by_node(self) -> dict[str, tuple[Connection, ...]]:
        """Return the connections of every node, keyed by case-folded node name."""
        by_node: dict[str, list[Connection]] = {node.name.casefold(): [] for node in self.nodes}
        for connection in self.connections:
            by_node[connection.node.name.casefold()].append(connection)
        return {name: tuple(connections) for name, connections in by_node.items()}

    @cached_property
    def connections_by_network(self) -> dict[str, tuple[Connection, ...]]:
        """Return the connections to every network, keyed by case-folded network name."""
        by_network: dict[str, list[Connection]] = {
            network.name.casefold(): [] for network in self.networks
        }
        for connection in self.connections:
            by_network[connection.network.name.casefold()].append(connection)
        return {name: tuple(connections) for name, connections in by_network.items()}

    @cached_property
    def addresses(self) -> tuple[PlacedAddress, ...]:
        """Return every assigned IP address, first those of the infrastructure and then of VMs."""
        return (*self.host_addresses, *self._guest_addresses())

    @cached_property
    def host_addresses(self) -> tuple[PlacedAddress, ...]:
        """Return the IP addresses of gateways, the cluster, nodes, BMCs and storage arrays."""
        return tuple(self._place_addresses())

    def _place_addresses(self) -> Iterator[PlacedAddress]:
        for network in self.networks:
            if network.gateway:
                yield PlacedAddress(network.gateway, ("networks", network.name), network)
        for cluster_address in self.cluster.addresses:
            if cluster_address.address:
                cluster_network = self.network_by_name.get(cluster_address.network.casefold())
                yield PlacedAddress(cluster_address.address, ("cluster",), cluster_network)
        yield from self._node_addresses()
        yield from self._array_addresses()

    def _guest_addresses(self) -> Iterator[PlacedAddress]:
        for vm in self.vms:
            for nic in vm.nics:
                if nic.address:
                    yield PlacedAddress(nic.address, ("vms", vm.name, "nics", nic.name), None)

    def _node_addresses(self) -> Iterator[PlacedAddress]:
        for connection in self.connections:
            if connection.interface.address:
                names = ("nodes", connection.node.name, "interfaces", connection.network.name)
                yield PlacedAddress(connection.interface.address, names, connection.network)
        for node in self.nodes:
            if node.management_address:
                yield PlacedAddress(node.management_address, ("nodes", node.name), None)
            for hba in node.hbas:
                if hba.address:
                    network = self.network_by_name.get((hba.network or "").casefold())
                    yield PlacedAddress(
                        hba.address, ("nodes", node.name, "hbas", hba.name), network
                    )

    def _array_addresses(self) -> Iterator[PlacedAddress]:
        for array in self.storage.arrays:
            dormant = dormant_ports(array)
            for port in array.ports:
                if port.address and port not in dormant:
                    network = self.network_by_name.get((port.network or "").casefold())
                    names = ("storage", "arrays", array.name, "ports", port.name)
                    yield PlacedAddress(port.address, names, network)


def with_migration(plan: Plan, choices: MigrationChoices) -> Plan:
    """Set a migration's choices, or leave them unset if all of them are empty."""
    return replace(plan, migration=None if choices == MigrationChoices() else choices)
