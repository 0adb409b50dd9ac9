"""The wizard's questions. Answers are written to a plan in the order of their declaration.

``WizardQuestion`` explains the options of a declaration.
"""

from collections.abc import Mapping
from dataclasses import dataclass, field, fields, replace
from typing import Any, Literal, get_args

from planner.engine.core.faults import FieldFault
from planner.engine.core.plan import VERSIONS, Plan
from planner.engine.core.text import quantities
from planner.engine.core.workload.software import sold_software
from planner.engine.designer.networks.nic_cards import NicKind, usual_nics
from planner.engine.designer.networks.port_patterns import ARRAY_PORTS, HBAS, SWITCHES, WIRING
from planner.engine.designer.networks.port_traffic import Ports, entered_ports
from planner.engine.designer.networks.teaming import TEAMINGS, teaming_of
from planner.engine.designer.questions import (
    addresses,
    answer_checks as checks,
    answer_texts as texts,
    between_rooms,
    certification,
    identity,
    kept_storage,
    kept_switches,
    license_texts,
    name_texts,
    network_texts,
    networking,
    old_hosts,
    pool,
    project,
    room_texts,
    rooms as server_rooms,
    server_texts,
    servers as hardware,
    shared_storage,
    storage_texts,
    switches as switching,
    volume_texts,
    witness_share,
)
from planner.engine.designer.questions.answer_values import Fallback
from planner.engine.designer.questions.backup import (
    SuppliedBackup,
    parse_backup,
    supplied_backup,
    with_backup,
)
from planner.engine.designer.questions.cards import (
    Card,
    NodeCards,
    cards,
    node_cards,
    with_cards,
    with_node_cards,
)
from planner.engine.designer.questions.question import (
    Turn,
    WizardQuestion,
    question,
    values_in_scope,
)
from planner.engine.designer.questions.software import check_software, parse_software, with_software
from planner.engine.designer.questions.volumes import VolumeRow, entered_volumes, with_volumes
from planner.engine.designer.stages.capacity import DRIVES, USABLE, VM_VOLUMES
from planner.engine.designer.stages.controllers import STANDBY
from planner.engine.designer.stages.networks import DOMAIN, example_subnet
from planner.engine.designer.stages.rooms import ROUND_TRIP, ROUTE_SPEED
from planner.engine.designer.stages.servers import CORES, MEMORY
from planner.engine.designer.stages.vms import example_vms
from planner.engine.schema import CapacityPolicy, OldHost, OwnedLicenses, Software, Vm
from planner.engine.schema.fields import Environment, Installation, Scenario, Version
from planner.engine.sizing.node_size import VCPUS_PER_CORE, usual_node_count
from planner.engine.sizing.pool import Resiliency

StorageType = Literal["iscsi", "fibre_channel", "sas", "smb", "storage_spaces_direct"]
RESILIENCY = "storage/volumes/*/resiliency"
WITNESS = "quorum/witness/type"
ORGANIZATIONAL_UNIT = "cluster/organizational_unit"
SOCKETS = "nodes/*/processor/sockets"


def _ownership_question(pattern: str, **declaration: Any) -> Any:
    """Declare the question whether the client already owns the hardware at a pattern.

    The answer applies to the devices that the plan has at the time. Those added later are new.
    """
    owned_pattern = f"{pattern}/owned"

    def is_any_owned(plan: Plan) -> bool | None:
        return any(is_owned for _, is_owned in values_in_scope(plan, (owned_pattern,))) or None

    return question(owned_pattern, read=is_any_owned, key="owned", **declaration)


@dataclass(frozen=True, slots=True, kw_only=True)
class Answers:
    """The answers to the wizard's questions.

    ``defaults`` names the answers that nobody gave, which the plan records as assumptions.
    ``others`` holds the plans of the project's other clusters. ``leaving`` names the nodes to
    remove first if their number falls.
    """

    # Project
    client: str = question(
        "client/name", empty="", check=checks.client, key="client", parse=texts.client
    )
    title: str = question(
        "title", empty="", write=project.with_title, check=checks.title, key="client"
    )
    windows_server: Version = question(
        "windows_server",
        empty=VERSIONS[-1],
        default=lambda _: VERSIONS[-1],
        key="windows_server",
        parse=texts.windows_server,
    )
    edition: str | None = question("edition", check=checks.edition, key="windows_server")
    installation: Installation | None = question(
        "installation",
        needs_design=("installation",),
        key="installation",
        parse=texts.one_of("installation", *get_args(Installation)),
    )
    environment: Environment = question(
        "environment",
        empty="production",
        default=lambda _: "production",
        key="environment",
        parse=texts.one_of("environment", *get_args(Environment)),
    )
    scenario: Scenario | None = question(
        "scenario",
        write=project.with_scenario,
        check=checks.scenario,
        key="scenario",
        parse=texts.one_of("scenario", *get_args(Scenario)),
    )
    rooms: tuple[str, ...] = question(
        empty=(),
        read=server_rooms.entered_rooms,
        write=server_rooms.with_rooms,
        check=server_rooms.check_rooms,
        needs_design=(ROUTE_SPEED, ROUND_TRIP, f"{ARRAY_PORTS}/address"),
        key="rooms",
        parse=room_texts.rooms,
        json_type=list,
    )

    # Workload
    vms: tuple[Vm, ...] = question(
        "vms/*/memory_gib",
        "vms/*/count",
        "vms/*/vcpus",
        "vms/*/disks/*/size_gib",
        empty=(),
        default=lambda plan: example_vms(plan.windows_server),
        read=lambda plan: plan.vms,
        write=project.with_vms,
        check=checks.vms,
        key="vms",
        parse=texts.vms,
    )
    powered_off_vms: int | None = question("powered_off_vms")  # in the export, but not in ``vms``
    growth_percent: float = question(
        "capacity/growth_percent_per_year",
        empty=10,
        default=lambda _: 10,
        read=project.growth,
        write=project.with_growth,
        check=checks.growth,
        key="growth",
        parse=texts.amount("growth", quantities.GROWTH, "growth_percent"),
    )
    failures: int = question(
        "capacity/node_failures_to_tolerate",
        empty=1,
        default=lambda _: 1,
        check=checks.failures,
        key="failures",
        parse=texts.amount("failures", quantities.FAILURES),
    )
    vcpus_per_core_limit: float | None = question(
        "capacity/vcpus_per_core_limit",
        default=lambda _: VCPUS_PER_CORE,
        key="vcpus_per_core",
        parse=texts.vcpus_per_core,
    )
    volume_free_percent: float | None = question(
        "capacity/volume_free_percent", default=lambda _: CapacityPolicy().volume_free_percent
    )
    backup: SuppliedBackup | None = question(
        read=supplied_backup,
        write=with_backup,
        rewrite_after=("vms",),
        key="backup",
        parse=parse_backup,
        only_for="a new cluster or a migration",
    )

    # Servers
    hosts: tuple[OldHost, ...] = question(  # With kept hosts, this also writes ``nodes``.
        empty=(),
        read=old_hosts.hosts,
        write=old_hosts.with_hosts,
        key="hosts",
        parse=old_hosts.parse_hosts,
        json_type=list,
        only_for="a migration. Set “scenario” to hyper_v_migration or vmware_migration",
    )
    nodes: int = question(
        default=usual_node_count,
        read=lambda plan: len(plan.nodes) or None,
        write=hardware.with_nodes,
        check=checks.nodes,
        key="nodes",
        parse=texts.amount("nodes", quantities.NODES),
    )
    server_vendor: str | None = question("nodes/*/vendor", key="server", parse=server_texts.server)
    server_model: str | None = question(
        "nodes/*/model", write=hardware.with_server_model, key="server"
    )
    processor: str | None = question("nodes/*/processor/model", key="server")
    processor_vendor: str | None = question(
        "nodes/*/processor/vendor", check=checks.processor_vendor, key="server"
    )
    sockets: int | None = question(
        SOCKETS, check=checks.server, needs_design=(SOCKETS,), key="server"
    )
    cores_per_socket: int | None = question(
        CORES, check=checks.server, needs_design=(CORES,), key="server"
    )
    memory_gib: float | None = question(
        MEMORY, check=checks.server, needs_design=(MEMORY,), key="server"
    )
    x64: bool | None = question("nodes/*/processor/x64")
    hardware_virtualization: bool | None = question("nodes/*/processor/hardware_virtualization")
    dep: bool | None = question("nodes/*/processor/dep")
    servers: tuple[hardware.Server, ...] = question(  # like the answers above, but node by node
        empty=(),
        read=hardware.servers,
        write=hardware.with_servers,
        key="servers",
        parse=server_texts.servers,
        json_type=list,
    )
    node_rooms: tuple[int | None, ...] = question(
        empty=(),
        read=server_rooms.node_rooms,
        write=server_rooms.with_node_rooms,
        check=server_rooms.check_node_rooms,
        key="node_rooms",
        parse=room_texts.node_rooms,
        json_type=list,
    )
    owns_servers: bool | None = _ownership_question("nodes/*", parse=texts.owned, json_type=list)
    licenses: OwnedLicenses | None = question(
        read=lambda plan: plan.licenses,
        write=lambda plan, answers: replace(plan, licenses=answers.licenses),
        key="licenses",
        parse=license_texts.licenses,
        json_type=dict,
    )
    software: Software | None = question(
        read=sold_software,
        write=with_software,
        check=check_software,
        key="software",
        parse=parse_software,
        json_type=dict,
        only_for="a new cluster or a migration",
    )

    # Storage
    storage: StorageType = question(
        "storage/type",
        empty="iscsi",
        default=lambda _: "iscsi",
        write=shared_storage.with_storage,
        check=checks.storage,
        needs_design=(WIRING, USABLE, *DRIVES),
        key="storage",
        parse=storage_texts.storage,
    )
    arrays: int | None = question(  # in two rooms
        "storage/arrays/*/replicates_to",
        read=between_rooms.arrays,
        write=between_rooms.with_arrays,
        check=between_rooms.needs_rooms("arrays"),
        check_design=between_rooms.unmet_arrays,
        needs_design=(f"{ARRAY_PORTS}/address",),
        key="arrays",
        parse=room_texts.one_or_two("arrays"),
    )
    automatic_failover: bool | None = question(
        "storage/arrays/*/automatic_failover",
        read=between_rooms.automatic_failover,
        write=between_rooms.with_automatic_failover,
        check_design=between_rooms.unmet_automatic_failover,
        key="array_failover",
        parse=room_texts.automatic_failover,
    )
    array_vendor: str | None = question("storage/arrays/*/vendor", key="storage")
    array_model: str | None = question(
        "storage/arrays/*/model", write=shared_storage.with_array, key="storage"
    )
    usable_gib: float | None = question(
        USABLE,
        write=shared_storage.with_capacity,
        check=checks.capacity,
        needs_design=(USABLE,),
        key="storage",
    )
    controllers: int | None = question(
        "storage/arrays/*/ports/*/controller",
        read=shared_storage.controllers,
        write=shared_storage.with_controllers,
        check=checks.controllers,
        is_count=True,
        key="storage",
    )
    standby: bool = question(  # whether the second controller is on standby
        empty=False,
        read=shared_storage.has_standby,
        write=shared_storage.with_standby,
        check=checks.standby,
        needs_design=(f"{ARRAY_PORTS}/address",),
        rewrite_after=("storage", "storage_cabling", "controllers", "array_vendor", "array_model"),
        key="storage",
    )
    single_subnet: bool | None = question(
        "storage/arrays/*/single_subnet",
        write=shared_storage.with_single_subnet,
        check=checks.single_subnet,
        needs_design=(WIRING,),
        key="storage",
    )
    owns_storage: bool | None = _ownership_question("storage/arrays/*")
    array_free_gib: float | None = question(
        read=kept_storage.array_free_gib,
        write=kept_storage.with_array_free,
        check=kept_storage.check_array_free,
        turn=Turn.AFTER_DESIGN,
        rewrite_after=("usable_gib",),
        key="array_free",
        parse=texts.amount("array_free", quantities.FREE_SPACE, "array_free_gib"),
        only_for="an array that the client owns",
    )
    volumes: tuple[VolumeRow, ...] = question(
        empty=(),
        read=entered_volumes,
        write=with_volumes,
        needs_design=("storage/volumes/*/size_gib", *VM_VOLUMES),
        turn=Turn.AFTER_DESIGN,
        key="volumes",
        parse=volume_texts.volumes,
        json_type=dict,
        only_for="a running cluster",
    )
    mpio: bool | None = question(
        read=kept_storage.mpio,
        write=kept_storage.with_mpio,
        turn=Turn.AFTER_DESIGN,
        key="mpio",
        parse=kept_storage.parse_mpio,
        only_for="a running cluster on iSCSI, Fibre Channel or SAS",
    )
    hba_ports: int | None = question(
        f"{HBAS}/kind",
        rewrite_after=("storage",),
        read=shared_storage.hba_ports,
        write=shared_storage.with_hba_ports,
        check=checks.hba_ports,
        key="storage",
    )
    hba_cards: int | None = question(
        f"{HBAS}/card",
        read=shared_storage.hba_cards,
        write=shared_storage.with_hba_cards,
        check=checks.hba_cards,
        rewrite_after=("storage", "hba_ports"),
        key="storage",
    )
    drive_media: str | None = question(
        "nodes/*/drives/*/media", write=pool.with_media, key="storage"
    )
    drive_bus: str | None = question("nodes/*/drives/*/bus", write=pool.with_bus, key="storage")
    drives: tuple[int, float] | None = question(  # the number per node, and the GiB of each
        *DRIVES,
        read=pool.drives,
        write=pool.with_drives,
        check=checks.drives,
        needs_design=DRIVES,
        rewrite_after=("drive_media",),
        key="storage",
    )
    cache: pool.Cache | None = question(
        read=pool.cache, write=pool.with_cache, check=checks.drives, key="storage"
    )
    resiliency: Resiliency | None = question(
        RESILIENCY,
        read=pool.resiliency,
        write=pool.with_resiliency,
        needs_design=(RESILIENCY,),
        turn=Turn.AFTER_DESIGN,
        rewrite_after=("nodes", "vms"),
        key="storage",
    )
    storage_cabling: str | None = question(
        f"{HBAS}/direct_cable",
        read=switching.storage_cabling,
        write=switching.with_storage_cabling,
        check_design=switching.unmet_storage_cabling,
        needs_design=(WIRING, *SWITCHES, STANDBY),
        is_applied_by_stages=True,
        rewrite_after=("storage", "ports", "cards"),
        key="storage_cabling",
        parse=texts.one_of("storage_cabling", "switches", "direct"),
    )
    witness: str | None = question(
        WITNESS,
        write=shared_storage.with_witness,
        needs_design=(WITNESS,),
        turn=Turn.AFTER_DESIGN,
        key="witness",
        parse=storage_texts.witness,
    )
    witness_path: str | None = question(
        "quorum/witness/path", turn=Turn.AFTER_DESIGN, key="witness"
    )
    witness_on_cluster: bool | None = question(
        read=witness_share.on_cluster,
        write=witness_share.with_on_cluster,
        turn=Turn.AFTER_DESIGN,
        key="witness_on_cluster",
        parse=witness_share.parse_on_cluster,
        only_for="a running cluster with a file share witness",
    )
    witness_room: int | None = question(
        "quorum/witness/site",
        read=between_rooms.witness_room,
        write=between_rooms.with_witness_room,
        check=between_rooms.needs_rooms("witness_room"),
        check_design=between_rooms.unmet_witness_room,
        turn=Turn.AFTER_DESIGN,
        key="witness_room",
        parse=room_texts.witness_room,
    )
    internet_lines: int | None = question(
        read=between_rooms.internet_lines,
        write=between_rooms.with_internet_lines,
        turn=Turn.AFTER_DESIGN,
        key="internet_lines",
        parse=room_texts.one_or_two("internet_lines"),
        only_for="two rooms with a cloud witness",
    )

    # NICs and switches
    nics: tuple[NicKind, ...] = question(  # a new plan's ports, on suggested cards
        "nodes/*/nics/*/speed_gbps",
        "nodes/*/nics/*/rdma",
        empty=(),
        default=usual_nics,
        read=networking.nics,
        write=networking.with_nics,
        check=checks.nics,
        needs_design=(WIRING,),
        key="nics",
        parse=network_texts.nics,
    )
    cards: tuple[Card, ...] = question(
        empty=(),
        read=cards,
        write=with_cards,
        check=checks.cards,
        needs_design=(WIRING,),
        key="cards",
        parse=network_texts.cards,
        json_type=dict,
    )
    node_cards: tuple[NodeCards, ...] = question(
        empty=(),
        read=node_cards,
        write=with_node_cards,
        check=checks.node_cards,
        turn=Turn.AFTER_DESIGN,
        key="servers",
    )
    ports: Ports = question(
        WIRING,
        empty=(),
        read=entered_ports,
        check=networking.check_ports,
        check_design=networking.unmet_ports,
        needs_design=(WIRING,),
        is_applied_by_stages=True,
        key="ports",
        parse=network_texts.ports,
        json_type=dict,
    )
    iscsi_sides: tuple[tuple[str, str], ...] = question(  # such as ("NIC3", "B"), with ``ports``
        empty=(), read=lambda _: None, is_applied_by_stages=True, key="ports"
    )
    teaming: str | None = question(
        "teams/*/kind",
        "teams/*/mode",
        read=teaming_of,
        write=networking.with_teams,
        check_design=networking.unmet_teaming,
        turn=Turn.AFTER_DESIGN,
        key="teaming",
        parse=texts.one_of("teaming", *TEAMINGS),
    )
    switches: int | None = question(
        read=switching.entered_count,
        write=switching.with_switches,
        check_design=switching.unmet_switches,
        needs_design=SWITCHES,
        key="switches",
        parse=network_texts.switches,
    )
    stacked: bool = question(
        empty=False, read=switching.are_stacked, write=switching.with_stacks, key="switches"
    )
    fabrics: int | None = question(
        read=lambda plan: switching.entered_count(plan, "fibre_channel"),
        write=switching.with_fabrics,
        check=checks.fabrics,
        needs_design=SWITCHES,
        turn=Turn.AFTER_DESIGN,
        key="storage",
    )
    routes: int | None = question(  # between two rooms
        read=between_rooms.routes,
        write=between_rooms.with_routes,
        check=between_rooms.needs_rooms("routes"),
        key="routes",
        parse=room_texts.one_or_two("routes"),
    )
    route_gbps: float | None = question(
        read=between_rooms.route_gbps,
        write=between_rooms.with_route_speed,
        check=between_rooms.needs_rooms("route_gbps"),
        needs_design=(ROUTE_SPEED,),
        key="route_speed",
        parse=texts.amount("route_speed", quantities.SPEED, "route_gbps"),
    )
    round_trip_ms: float | None = question(
        read=between_rooms.round_trip_ms,
        write=between_rooms.with_round_trip,
        check=between_rooms.needs_rooms("round_trip_ms"),
        needs_design=(ROUND_TRIP,),
        key="round_trip",
        parse=texts.amount("round_trip", quantities.ROUND_TRIP, "round_trip_ms"),
    )
    owns_switches: bool | None = kept_switches.ownership_question("owns_switches")
    owns_storage_switches: bool | None = kept_switches.ownership_question(
        "owns_storage_switches", for_storage=True
    )
    switch_model: str | None = kept_switches.model_question("switch_model")
    switch_speed: float | None = kept_switches.speed_question("switch_speed")
    storage_switch_model: str | None = kept_switches.model_question(
        "storage_switch_model", for_storage=True
    )
    storage_switch_speed: float | None = kept_switches.speed_question(
        "storage_switch_speed", for_storage=True
    )
    layout: str | None = question(  # a short way to give ``ports`` for a new plan
        WIRING,
        read=lambda _: None,
        is_applied_by_stages=True,
        check=checks.layout,
        needs_design=(WIRING,),
        key="layout",
        parse=texts.one_of("layout", "dedicated", "team"),
    )

    # Names and addresses
    cluster_name: str | None = question(
        "cluster/name",
        needs_design=("cluster/name",),
        key="cluster_name",
        parse=lambda text: {"cluster_name": text},
    )
    node_names: tuple[str, ...] = question(
        empty=(),
        read=identity.node_names,
        write=identity.with_node_names,
        check=checks.node_names,
        turn=Turn.LAST,
        key="node_names",
        parse=name_texts.node_names,
        json_type=list,
    )
    vlan: int = question(
        "networks/*/vlan",
        empty=0,
        check=lambda _, answers: checks.vlan_fault(answers.vlan),
        key="lan",
        parse=network_texts.lan,
    )
    subnet: str = question(
        "networks/*/subnet",
        "networks/*/vlan",
        empty="",
        default=example_subnet,
        write=addresses.with_lan_subnet,
        check=checks.subnet,
        key="lan",
    )
    gateway: str | None = question(
        "networks/*/gateway",
        write=addresses.with_gateway,
        needs_design=("networks/*/gateway",),
        key="lan",
    )
    networks: tuple[addresses.Numbering, ...] = question(
        empty=(),
        read=addresses.numberings,
        write=addresses.with_numberings,
        turn=Turn.AFTER_DESIGN,
        key="networks",
        parse=network_texts.networks,
        json_type=dict,
    )
    vm_vlan: int | None = question(
        read=addresses.vm_vlan,
        write=addresses.with_vm_vlan,
        check=lambda _, answers: checks.vlan_fault(answers.vm_vlan),
        turn=Turn.AFTER_DESIGN,
        key="networks",
    )
    more_vm_vlans: tuple[int, ...] = question(  # besides ``vm_vlan``, which is the VMs' default
        empty=(),
        read=addresses.more_vm_vlans,
        write=addresses.with_more_vm_vlans,
        turn=Turn.AFTER_DESIGN,
        key="networks",
    )
    domain: str = question(
        "directory/domain",
        empty="",
        default=lambda _: DOMAIN,
        check=checks.domain,
        key="domain",
        parse=texts.domain,
    )
    dns_servers: tuple[str, ...] = question(
        "directory/dns_servers",
        empty=(),
        read=addresses.dns_servers,
        write=addresses.with_dns_servers,
        check=checks.dns,
        key="domain",
    )
    domain_controllers: str = question(
        "directory/domain_controllers_outside_cluster",
        "directory/mode",
        empty="outside",
        default=lambda _: "outside",
        read=identity.domain_controllers,
        write=identity.with_domain_controllers,
        check_design=identity.unmet_domain_controllers,
        key="domain_controllers",
        parse=texts.one_of("domain_controllers", "outside", "inside", "none"),
    )
    organizational_unit: str | None = question(
        ORGANIZATIONAL_UNIT,
        needs_design=(ORGANIZATIONAL_UNIT,),
        key="organizational_unit",
        parse=lambda text: {"organizational_unit": text},
    )

    certifications: tuple[certification.Lookup, ...] = question(
        empty=(),
        write=certification.with_lookups,
        turn=Turn.AFTER_DESIGN,
        key="certification",
        parse=texts.certification,
    )

    # Not questions
    defaults: frozenset[str] = frozenset()
    others: tuple[Plan, ...] = ()
    leaving: tuple[str, ...] = ()
    keeps_hardware: bool = False  # as in ``Edit``
    warnings: tuple[FieldFault, ...] = field(default=(), compare=False)  # about an answer file
    fallbacks: tuple[Fallback, ...] = field(default=(), compare=False)

    def given(self, **values: Any) -> Answers:
        """Return a copy with these answers entered, so that they are no longer defaults."""
        return replace(self, **values, defaults=self.defaults.difference(values))

    def with_defaults(self, *names: str) -> Answers:
        """Return a copy in which these answers get their defaults again, or else are empty."""
        empty_values = {name: getattr(EMPTY, name) for name in names if not QUESTIONS[name].default}
        defaults = self.defaults.union(names).difference(empty_values)
        return replace(self, **empty_values, defaults=defaults)

    def changed_from(self, before: Answers) -> frozenset[str]:
        """Return the names of the answers that differ, or were entered or reset since."""
        differing = {name for name in QUESTIONS if getattr(self, name) != getattr(before, name)}
        newly_entered = before.defaults - self.defaults
        newly_default = self.defaults - before.defaults
        return newly_entered | newly_default | differing

    def is_entered(self, name: str) -> bool:
        """Return whether a person gave an answer, so that it is neither a default nor empty."""
        if QUESTIONS[name].default:
            return name not in self.defaults
        return bool(getattr(self, name) != getattr(EMPTY, name))


QUESTIONS: Mapping[str, WizardQuestion] = {
    answer.name: answer.metadata["question"] for answer in fields(Answers) if answer.metadata
}
EMPTY = Answers()


def default_answers(**entered: Any) -> Answers:
    """Return the ``entered`` answers. Every other question gets its default when it is written."""
    with_default = [name for name in QUESTIONS if QUESTIONS[name].default]
    return EMPTY.with_defaults(*with_default).given(**entered)
