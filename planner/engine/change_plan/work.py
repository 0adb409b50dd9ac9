"""What each kind of task does, as data from which steps, sheets and prices are derived."""

from dataclasses import dataclass
from typing import ClassVar, Literal, NamedTuple

from planner.engine.change_plan.operations.differences import Difference, differences
from planner.engine.core.hardware.host_ports import ports
from planner.engine.core.plan import Plan
from planner.engine.core.running.added_parts import new_gpus
from planner.engine.schema import (
    ArrayPort,
    Drive,
    Hba,
    Nic,
    Node,
    Observation,
    StorageArray,
    Switch,
    VirtualSwitch,
    Volume,
    Witness,
)
from planner.engine.schema.fields import Version

Kind = Literal[
    "prepare", "set_witness", "add_switch", "remove_switch", "cable_array", "visit_node",
    "add_node", "remove_node", "add_drives", "add_volumes", "extend_volumes", "add_array",
    "move_storage", "remove_array", "upgrade_windows", "raise_functional_level", "change_settings",
    "manual", "full_validation", "validate", "build_cluster", "move_vms", "add_domain_controller",
    "update_vm_versions", "set_up_replica", "add_replica_broker", "set_up_backup",
    "install_switches", "install_array", "retire_cluster", "own",
    "expand_array", "mirror_array", "replace_drives", "split_stack", "add_route",
    "add_witness_site", "move_domain", "adjust_settings", "repair", "empty_host",
]  # fmt: skip
BUILD_KINDS = ("install_switches", "install_array", "build_cluster")


class Work:
    """The base class of the details of a task."""

    kind: ClassVar[Kind]


@dataclass(frozen=True)
class Repair(Work):
    """Repair the ``faults`` of one kind. With ``holds_up_work``, the later tasks rely on that."""

    kind = "repair"
    faults: tuple[Observation, ...]
    holds_up_work: bool


@dataclass(frozen=True)
class Prepare(Work):
    """Check the cluster and its backups.

    The certificates of ``tpm_vms``, which have or may have a virtual TPM, must be exported from
    every node now, because a later task adds or drains a node. ``labels`` pairs
    today's names with those that the tasks use, such as "LAN-A (old)" for a replaced switch.

    The later tasks rely on the ``repairs``, but not on the parts with ``other_faults``.
    """

    kind = "prepare"
    tpm_vms: tuple[str, ...] = ()
    labels: tuple[tuple[str, str], ...] = ()
    repairs: tuple[Observation, ...] = ()
    other_faults: tuple[Observation, ...] = ()
    checks_vms: bool = False  # for their move to a new cluster


@dataclass(frozen=True)
class PrepareMigration(Prepare):
    """Check the VMs on hosts that no baseline describes, and resolve their migration issues."""

    vms_to_remediate: tuple[str, ...] = ()


@dataclass(frozen=True)
class SetWitness(Work):
    """Set the witness. ``new_volume`` is created first, and ``retired_volume`` removed last."""

    kind = "set_witness"
    old: Witness
    new: Witness
    new_volume: Volume | None = None
    retired_volume: Volume | None = None


@dataclass(frozen=True)
class SetTemporaryWitness(SetWitness):
    """Put a missing witness on today's array, until the planned one has been delivered."""


@dataclass(frozen=True)
class AddDomainController(Work):
    """Add domain controllers outside the cluster. ``names`` is empty if the plan lists none."""

    kind = "add_domain_controller"
    names: tuple[str, ...] = ()


@dataclass(frozen=True)
class AddTemporaryController(AddDomainController):
    """Run a domain controller on a new node, because a wave stops all the others."""


@dataclass(frozen=True)
class AddSwitch(Work):
    kind = "add_switch"
    switch: Switch


@dataclass(frozen=True)
class RemoveSwitch(Work):
    kind = "remove_switch"
    switch: Switch


class ArrayPortChange(NamedTuple):
    name: str
    old: ArrayPort | None
    new: ArrayPort | None


@dataclass(frozen=True)
class CableArray(Work):
    """Add, move, readdress or unplug ports of a running array, one at a time in this order."""

    kind = "cable_array"
    array: str
    ports: tuple[ArrayPortChange, ...]


class NodePortChange(NamedTuple):
    name: str
    old: Nic | Hba | None
    new: Nic | Hba | None


@dataclass(frozen=True)
class VisitNode(Work):
    """Drain a node, change it from ``old`` to ``new``, and resume it.

    A plan defines teams, virtual switches, MPIO and host settings once for all nodes, although
    they change one node at a time. ``old_setup`` and ``new_setup`` are plans that have them as they
    are on this node before and after the visit. ``settings`` lists how they differ.
    """

    kind = "visit_node"
    old: Node
    new: Node
    old_setup: Plan
    new_setup: Plan
    settings: tuple[Difference, ...] = ()

    @property
    def added_memory_gib(self) -> float:
        """Return the memory to install, which is negative if some is removed, or 0 if unknown."""
        if self.old.memory_gib is None or self.new.memory_gib is None:
            return 0
        return self.new.memory_gib - self.old.memory_gib

    @property
    def changes_memory(self) -> bool:
        return self.new.memory_gib not in (None, self.old.memory_gib)

    @property
    def added_gpus(self) -> int:
        return new_gpus(self.old, self.new)

    @property
    def changes_processors(self) -> bool:
        return any(differences(self.old.processor, self.new.processor))

    @property
    def ports(self) -> tuple[NodePortChange, ...]:
        """Return the NICs and HBA ports that are added, removed or changed."""
        old_ports = {(type(port), port.name.casefold()): port for port in ports(self.old)}
        changes = []
        for port in ports(self.new):
            old = old_ports.pop((type(port), port.name.casefold()), None)
            if old is None or any(differences(old, port)):
                changes.append(NodePortChange(port.name, old, port))
        return (*changes, *(NodePortChange(port.name, port, None) for port in old_ports.values()))

    @property
    def installed_ports(self) -> tuple[Nic | Hba, ...]:
        """Return the ports on new cards, including those that take over a name."""
        return tuple(new for _, old, new in self.ports if new and _is_other_hardware(old, new))

    @property
    def removed_ports(self) -> tuple[Nic | Hba, ...]:
        return tuple(old for _, old, new in self.ports if old and _is_other_hardware(old, new))

    @property
    def recabled_ports(self) -> tuple[NodePortChange, ...]:
        """Return the ports whose cable is plugged in, moved or unplugged."""
        return tuple(
            change for change in self.ports if _far_end(change.old) != _far_end(change.new)
        )

    @property
    def disused_cards(self) -> tuple[Nic, ...]:
        """Return one port of each network card that stays in the node, but loses its last cable."""
        cabled_before = {nic.card for nic in self.old.nics if nic.card and _far_end(nic)}
        in_use = {nic.card for nic in self.new.nics if _far_end(nic) or nic.team}
        disused = {nic.card: nic for nic in self.new.nics if nic.card in cabled_before - in_use}
        return tuple(disused.values())

    @property
    def powers_off(self) -> bool:
        changes_cards = bool(self.installed_ports or self.removed_ports or self.added_gpus)
        return self.changes_memory or self.changes_processors or changes_cards

    @property
    def enables_mpio(self) -> bool:
        """Return whether MPIO must claim the disks, with a restart, before any path is added."""
        return bool(self.new_setup.storage.mpio.enabled and not self.old_setup.storage.mpio.enabled)

    @property
    def rebuilt_switches(self) -> tuple[VirtualSwitch, ...]:
        """Return the virtual switches that must be removed and created again, as they will be."""
        rebuilt = []
        for switch in self.new_setup.virtual_switches:
            old = self.old_setup.virtual_switch_by_name.get(switch.name.casefold())
            if old and _fixed_options(self.old_setup, old) != _fixed_options(
                self.new_setup, switch
            ):
                rebuilt.append(switch)
        return tuple(rebuilt)


def _is_other_hardware(old: Nic | Hba | None, new: Nic | Hba | None) -> bool:
    if old is None or new is None:
        return True
    hardware = ("card", "kind", "model", "speed_gbps")
    return any(difference.field in hardware for difference in differences(old, new))


def _far_end(port: Nic | Hba | None) -> tuple[str | None, str | None] | None:
    return (port.switch, port.switch_port) if port and (port.switch or port.direct_cable) else None


def _fixed_options(plan: Plan, switch: VirtualSwitch) -> tuple[str | None, bool, str | None]:
    """Return what can only be chosen when a virtual switch is created."""
    team = plan.team_by_name.get((switch.via or "").casefold())
    return team.kind if team else None, bool(switch.sr_iov), switch.bandwidth_mode


@dataclass(frozen=True)
class AddNode(Work):
    """Install a new server and add it. ``setup`` is a plan with its teams and host settings.

    The drives of the ``predecessor`` are retired first, so that its data moves to the new server.
    """

    kind = "add_node"
    node: Node
    setup: Plan
    predecessor: str = ""


@dataclass(frozen=True)
class RemoveNode(Work):
    """Drain and evict a node. No drain moves ``local_vms``, so they must be moved off first."""

    kind = "remove_node"
    node: Node
    local_vms: tuple[str, ...] = ()
    has_retired_drives: bool = False


class AddedDrives(NamedTuple):
    node: str
    drive: Drive
    quantity: int


@dataclass(frozen=True)
class AddDrives(Work):
    """Add drives to the Storage Spaces Direct pool."""

    kind = "add_drives"
    drives: tuple[AddedDrives, ...]


@dataclass(frozen=True)
class AddVolumes(Work):
    kind = "add_volumes"
    volumes: tuple[Volume, ...]


class VolumeChange(NamedTuple):
    old: Volume
    new: Volume


@dataclass(frozen=True)
class ExtendVolumes(Work):
    kind = "extend_volumes"
    volumes: tuple[VolumeChange, ...]
    are_guessed: bool = False  # Nobody has entered today's volumes.


@dataclass(frozen=True)
class AddArray(Work):
    """Install an array, and connect the nodes to it. Its volumes follow in later tasks."""

    kind = "add_array"
    array: StorageArray


class DiskMove(NamedTuple):
    vm: str
    disk: str
    source: Volume | None
    target: Volume
    size_gib: float | None


@dataclass(frozen=True)
class MoveStorage(Work):
    """Create and validate ``new_volumes``, move the disks, and then remove ``retired_volumes``.

    A new volume may take over the name of a retired one on another array. For each pair in
    ``successors``, the VMs to move are found by their paths. ``unlocated_vms`` may be among them,
    because the plan does not say where they are stored.
    """

    kind = "move_storage"
    moves: tuple[DiskMove, ...]
    new_volumes: tuple[Volume, ...] = ()
    retired_volumes: tuple[Volume, ...] = ()
    successors: tuple[VolumeChange, ...] = ()
    unlocated_vms: tuple[str, ...] = ()
    batch: int = 1
    batch_count: int = 1  # A long move takes several tasks.

    @property
    def is_last_batch(self) -> bool:
        return self.batch == self.batch_count

    @property
    def targets(self) -> tuple[Volume, ...]:
        """Return the volumes that receive VMs."""
        volumes = [move.target for move in self.moves] + [new for _, new in self.successors]
        return tuple(dict.fromkeys(volumes))


@dataclass(frozen=True)
class RemoveArray(Work):
    """Disconnect an array that no longer has any of the cluster's volumes."""

    kind = "remove_array"
    array: StorageArray


@dataclass(frozen=True)
class UpgradeWindows(Work):
    """Drain one node, and either upgrade it in place, or evict, reinstall and add it.

    ``setup`` is a plan with the node's teams and host settings, on the new version. No drain moves
    ``local_vms``, so they must be moved off first.
    """

    kind = "upgrade_windows"
    node: Node
    old: Version
    new: Version
    setup: Plan
    local_vms: tuple[str, ...] = ()
    is_in_place: bool = False


@dataclass(frozen=True)
class RaiseFunctionalLevel(Work):
    kind = "raise_functional_level"
    old: Version
    new: Version


@dataclass(frozen=True)
class UpdateVmVersions(Work):
    """Update the configuration of the VMs from ``origin``, which nodes with ``new`` cannot run."""

    kind = "update_vm_versions"
    origin: Version
    new: Version
    vms: tuple[str, ...] = ()  # empty if every VM from ``origin`` is too old


@dataclass(frozen=True)
class ChangeSettings(Work):
    """Change cluster or VM settings. With ``needs_shutdown``, each VM must be off meanwhile."""

    kind = "change_settings"
    differences: tuple[Difference, ...]
    needs_shutdown: bool = False


@dataclass(frozen=True)
class Manual(Work):
    """Differences that are changed by hand. Only a ``Routine`` has a procedure for them."""

    kind: ClassVar[Kind] = "manual"
    differences: tuple[Difference, ...]


@dataclass(frozen=True)
class Reconnect(Manual):
    """Change the connections of all nodes and arrays while the cluster is stopped."""

    converted_arrays: tuple[str, ...] = ()  # They get another kind of host interface.


@dataclass(frozen=True)
class FullValidation(Work):
    """Run the storage tests on the disks in use. ``causes`` are phrases such as "adding a node"."""

    kind = "full_validation"
    causes: tuple[str, ...]


@dataclass(frozen=True)
class Validate(Work):
    """Remove the temporary VLANs, and validate the cluster while its VMs run.

    With ``tests_storage``, the storage tests run on a spare LUN. ``tested_switches`` are turned off
    in turn, which the analysis has found harmless.
    """

    kind = "validate"
    tests_storage: bool = False
    tested_switches: tuple[str, ...] = ()
    removes_vlans: bool = False


@dataclass(frozen=True)
class InstallSwitches(Work):
    """Install a new cluster's switches. No node of the old cluster is connected to them."""

    kind = "install_switches"
    switches: tuple[Switch, ...]


@dataclass(frozen=True)
class InstallArray(Work):
    """Install a new cluster's storage, which the old cluster never uses."""

    kind = "install_array"
    array: StorageArray
    is_file_server: bool = False


@dataclass(frozen=True)
class BuildCluster(Work):
    """Build and test a new ``cluster``, which lacks the volumes that are ``handed_over`` later.

    The plan wrongly gives ``volumes_in_use`` to both clusters, so the existing ones must not be
    formatted. ``kept_shares`` serve both clusters. ``setup_hours`` prepare the first wave.
    """

    kind = "build_cluster"
    cluster: Plan
    volumes_in_use: tuple[Volume, ...] = ()
    kept_shares: tuple[Volume, ...] = ()
    handed_over: tuple[Volume, ...] = ()
    converts_test_vm: bool = False
    setup_hours: int = 0
    sets_up_backup: bool = False  # in a replacement, whose ``cluster`` has no baseline to tell


@dataclass(frozen=True, kw_only=True)
class RetireCluster(Work):
    """Destroy the emptied cluster, and remove the parts that the new one does not use."""

    kind = "retire_cluster"
    name: str
    nodes: tuple[Node, ...]
    arrays: tuple[StorageArray, ...] = ()
    switches: tuple[Switch, ...] = ()
    volumes: tuple[Volume, ...] = ()
    vms: tuple[str, ...] = ()  # The plan drops them, so they are in no wave.
    other_data_gib: tuple[tuple[str, int], ...] = ()  # by array, outside the cluster's volumes


@dataclass(frozen=True, kw_only=True)
class RetireHosts(RetireCluster):
    """Turn off the hosts that a migration has emptied. ``hosts`` are the names that are known."""

    hosts: tuple[str, ...]
    rollback_days: int
    has_source_vms: bool


@dataclass(frozen=True)
class Own(Work):
    """A task that the consultant has added. It leaves the planned cluster as it is."""

    kind = "own"
    instructions: str
