"""Determines the storage and networks that VMs require, and which nodes still provide them."""

from collections.abc import Callable, Mapping
from dataclasses import dataclass
from functools import cached_property, partial

from planner.engine.analysis.failures.cluster_state import ClusterState, cluster_states
from planner.engine.analysis.failures.failed_components import FailedComponents
from planner.engine.analysis.failures.reachability import NodeReach, ReachabilityCache
from planner.engine.analysis.failures.volume_state import (
    VolumeState,
    newly_lost_volumes,
    volume_state,
)
from planner.engine.analysis.placement.live_migration import (
    has_protected_networks,
    migration_networks,
)
from planner.engine.core.caching import once_per_plan
from planner.engine.core.grouping import by_key
from planner.engine.core.hardware.host_ports import vm_switches
from planner.engine.core.hardware.hosted_arrays import storage_vms
from planner.engine.core.plan import Plan
from planner.engine.core.workload.host_devices import is_tied
from planner.engine.core.workload.vms import stored_vms
from planner.engine.schema import Vm, Volume

STORAGE_ONLY = ({"iscsi"}, {"smb"})
DIRECT_PURPOSES = ("disk", "pass_through")  # volumes that a node must reach directly


@dataclass(frozen=True, slots=True)
class VmRequirement:
    """The volumes, uplinks, virtual SANs and dedicated NIC that a VM requires of its node.

    Names are casefolded. ``direct`` lists the volumes that the node must reach directly.
    ``has_unknown_volume`` is true if the VM has no disks or a disk has no volume set.
    """

    volumes: frozenset[str]
    direct: frozenset[str]
    uplinks: frozenset[str]
    sans: frozenset[str]
    nic: str | None
    has_unknown_volume: bool

    def loses_network(self, before: NodeReach, after: NodeReach) -> bool:
        """Return whether a node has lost a network or virtual SAN that this VM requires.

        ``before`` and ``after`` describe what the node reaches before and after a failure.
        """
        if not self.uplinks.isdisjoint(before.uplinks - after.uplinks):
            return True
        if self.nic in before.nics - after.nics:
            return True
        lost_sans = before.sans - after.sans
        return bool(self.sans) and self.sans <= lost_sans  # one working virtual SAN is enough

    def uses(self, volumes: frozenset[str]) -> bool:
        """Return whether any of the VM's disks is on one of these volumes."""
        return not self.volumes.isdisjoint(volumes)


IsAffected = Callable[[VmRequirement], bool]  # whether a node's problem affects such a VM


@once_per_plan
def intact_cluster(plan: Plan) -> ClusterState:
    """Return the state of the cluster when nothing has failed."""
    return cluster_states(plan, FailedComponents(), ReachabilityCache(plan))[0]


@once_per_plan
def vm_requirements(plan: Plan) -> dict[int, VmRequirement]:
    """Return the requirements of each of ``stored_vms`` by ``id(vm)``. Equal ones are shared."""
    direct_volumes = {
        volume.name.casefold() for volume in plan.storage.volumes if _is_direct(plan, volume)
    }
    requirement_by_key: dict[object, VmRequirement] = {}
    requirements: dict[int, VmRequirement] = {}
    for vm in stored_vms(plan):
        volumes = tuple([disk.volume for disk in vm.disks])
        switches = tuple([nic.virtual_switch for nic in vm.nics])
        sans = tuple([hba.virtual_san for hba in vm.hbas])
        key = (volumes, switches, sans, vm.dedicated_nic)
        if key not in requirement_by_key:
            requirement_by_key[key] = VmRequirement(
                volumes=_casefold_names(volumes),
                direct=_casefold_names(volumes) & direct_volumes,
                uplinks=_casefold_names(switches),
                sans=_casefold_names(sans),
                nic=vm.dedicated_nic and vm.dedicated_nic.casefold(),
                has_unknown_volume=not volumes or None in volumes,
            )
        requirements[id(vm)] = requirement_by_key[key]
    return requirements


def _casefold_names(names: tuple[str | None, ...]) -> frozenset[str]:
    return frozenset(name.casefold() for name in names if name)


def _is_direct(plan: Plan, volume: Volume) -> bool:
    """Return whether a volume needs a direct path, as file shares and non-CSV disks do."""
    return plan.storage_of(volume) == "smb" or volume.purpose in DIRECT_PURPOSES


@once_per_plan
def distinct_requirements(plan: Plan) -> tuple[VmRequirement, ...]:
    return tuple(dict.fromkeys(vm_requirements(plan).values()))


@once_per_plan
def immovable_requirements(plan: Plan) -> frozenset[VmRequirement]:
    """Return the requirements of the VMs that stay on their node when it loses their network.

    The VMs that run a hosted array are left out, because the state of the volumes covers them.
    """
    requirements = vm_requirements(plan)
    return frozenset(
        requirements[id(vm)]
        for vm in stored_vms(plan)
        if not _can_move(plan, vm) and vm.name not in storage_vms(plan)
    )


def _can_move(plan: Plan, vm: Vm) -> bool:
    return vm.highly_available and not is_tied(plan, vm)


@once_per_plan
def initial_volumes(plan: Plan) -> VolumeState:
    """Return the state of the volumes when nothing has failed."""
    return volume_state(plan, intact_cluster(plan))


@once_per_plan
def _external_switches(plan: Plan) -> frozenset[str]:
    """Return the virtual switches through which users reach VMs, unlike those for storage only."""
    purposes = by_key(
        (connection.interface.via.casefold(), purpose)
        for connection in plan.connections
        for purpose in connection.network.purposes
    )
    external = frozenset(switch.name.casefold() for switch in vm_switches(plan))
    storage_switches = {name for name in external if set(purposes.get(name, ())) in STORAGE_ONLY}
    if storage_switches == external:  # users have no other way to reach the VMs
        return external
    return external - storage_switches


def _lost_vm_connection(before: NodeReach, after: NodeReach) -> bool:
    """Return whether a node lost a virtual switch uplink, a VM's dedicated NIC or a virtual SAN."""
    return (before.uplinks, before.nics, before.sans) != (after.uplinks, after.nics, after.sans)


def loses_live_migration(plan: Plan, before: NodeReach, after: NodeReach) -> bool:
    """Return whether a node has lost its last live migration network."""
    names = {network.name.casefold() for network in migration_networks(plan)}
    return not names.isdisjoint(before.networks) and names.isdisjoint(after.networks)


class NodeMatcher:
    """Decides which nodes can run which VMs after a failure, checking each requirement once.

    ``host_restrictions`` maps a requirement to the nodes that still meet it. Requirements that all
    running nodes meet are omitted, so it is empty if the failure restricts no VM.
    """

    def __init__(self, plan: Plan, state: ClusterState, volumes: VolumeState) -> None:
        self._plan = plan
        self._state = state
        self._volumes = volumes
        self._initial_volumes = initial_volumes(plan)
        self._lost_volumes = newly_lost_volumes(plan, state, volumes, self._initial_volumes)
        self._intact_views = intact_cluster(plan).views
        self._has_protected_networks = has_protected_networks(plan)
        self._requirements = vm_requirements(plan)
        self._nodes_by_requirement = {
            requirement: self._possible_nodes(requirement)
            for requirement in distinct_requirements(plan)
        }
        self.host_restrictions = {
            requirement: nodes
            for requirement, nodes in self._nodes_by_requirement.items()
            if nodes != state.running
        }

    def can_host(self, vm: Vm, node: str) -> bool:
        """Return whether a node, given by casefolded name, can still run a VM.

        The node must provide the VM's storage, and also its network unless no node does. A VM that
        cannot move keeps running without its network.
        """
        requirement = self._requirements[id(vm)]
        if not _can_move(self._plan, vm):
            return node in self._nodes_with_storage(requirement)
        return node in self._nodes_by_requirement[requirement]

    def can_reconnect(self, vm: Vm) -> bool:
        """Return whether a VM can be moved to a node that still has its storage and network."""
        if not _can_move(self._plan, vm):
            return False
        requirement = self._requirements[id(vm)]
        nodes = self._nodes_with_storage(requirement)
        if vm.owners:
            nodes &= _casefold_names(vm.owners)
        return any(not self._is_cut_off(requirement, node) for node in nodes)

    @property
    def stops_all_vms(self) -> bool:
        """Return whether none of the VMs can run on any node."""
        requirements = distinct_requirements(self._plan)
        if not requirements:
            return False
        return all(
            self.host_restrictions.get(requirement) == frozenset() for requirement in requirements
        )

    @cached_property
    def isolates_all_vms(self) -> bool:
        """Return whether users can reach none of the VMs, because no node has a path to them."""
        if not self.network_loss_checks:
            return False
        were_reachable = self._users_reach_a_vm(self._intact_views)
        return were_reachable and not self._users_reach_a_vm(self._state.views)

    def _users_reach_a_vm(self, views: Mapping[str, NodeReach]) -> bool:
        external = _external_switches(self._plan)
        requirements = [
            requirement
            for requirement in distinct_requirements(self._plan)
            if requirement.uplinks & external or requirement.nic
        ]
        if not requirements:  # the plan connects no VM to the users, so any external switch counts
            return any(external & views[node].uplinks for node in self._state.running)
        for requirement in requirements:
            uplinks = requirement.uplinks & external
            for node in self._nodes_by_requirement[requirement]:
                if uplinks & views[node].uplinks or requirement.nic in views[node].nics:
                    return True
        return False

    def _nodes_with_storage(self, requirement: VmRequirement) -> frozenset[str]:
        if requirement.uses(self._lost_volumes):
            return frozenset()
        if requirement.has_unknown_volume and self._lost_all_data_volumes:
            return frozenset()
        running = self._state.running
        if requirement.direct:
            return frozenset(node for node in running if self.has_storage(requirement, node))
        return running

    def _possible_nodes(self, requirement: VmRequirement) -> frozenset[str]:
        """Return the nodes on which the cluster starts or keeps such a VM."""
        nodes = self._nodes_with_storage(requirement)
        if not self.network_loss_checks or not self._has_protected_networks:
            # The cluster moves a VM because of its network only if a protected network is lost.
            return nodes
        connected_nodes = frozenset(
            node for node in nodes if not self._is_cut_off(requirement, node)
        )
        if not connected_nodes:  # moving the VM would not restore its network
            return nodes
        return connected_nodes | (nodes & self.stranded)

    @cached_property
    def stranded(self) -> frozenset[str]:
        """Return the nodes whose VMs cannot leave, because no live migration network is left."""
        return frozenset(
            node
            for node in self.network_loss_checks
            if loses_live_migration(self._plan, self._intact_views[node], self._state.views[node])
        )

    def has_storage(self, requirement: VmRequirement, node: str) -> bool:
        """Return whether a node is running and can still open the disks of such a VM."""
        is_running = node in self._state.running
        return is_running and requirement.direct.isdisjoint(self._unreachable_volumes(node))

    @cached_property
    def _lost_all_data_volumes(self) -> bool:
        """Return whether the failure left no volume online that could hold a virtual disk."""
        data_volumes = {
            volume.name.casefold()
            for volume in self._plan.storage.volumes
            if volume.purpose != "witness"
        }
        return bool(self._lost_volumes) and data_volumes <= self._volumes.lost

    def _unreachable_volumes(self, node: str) -> frozenset[str]:
        """Return the volumes that a node can no longer reach directly."""
        return self._volumes.indirect_by_node[node] - self._initial_volumes.indirect_by_node[node]

    def _is_cut_off(self, requirement: VmRequirement, node: str) -> bool:
        """Return whether a node has lost a network that such a VM needs."""
        is_affected = self.network_loss_checks.get(node)
        return is_affected is not None and is_affected(requirement)

    @cached_property
    def network_loss_checks(self) -> dict[str, IsAffected]:
        """Map each running node that lost a network to a function that detects affected VMs.

        The function takes a ``VmRequirement`` and returns whether the VM needs a network that the
        node lost.
        """
        checks: dict[str, IsAffected] = {}
        for name in self._state.running:
            before = self._intact_views[name]
            after = self._state.views[name]
            if after is not before and _lost_vm_connection(before, after):
                checks[name] = partial(VmRequirement.loses_network, before=before, after=after)
        return checks

    @cached_property
    def redirection_checks(self) -> dict[str, IsAffected]:
        """Map each node in redirected I/O to a function that detects affected VMs.

        The function takes a ``VmRequirement`` and returns whether the VM uses a volume that the
        node no longer reaches directly.
        """
        volumes_by_node = {name: self._unreachable_volumes(name) for name in self._state.running}
        return {
            name: partial(VmRequirement.uses, volumes=volumes)
            for name, volumes in volumes_by_node.items()
            if volumes
        }

    @property
    def interrupted(self) -> dict[str, IsAffected]:
        """Map each running node to a function that detects VMs whose volume has failed over."""
        failed_over = self._volumes.interrupted - self._initial_volumes.interrupted
        is_affected = partial(VmRequirement.uses, volumes=failed_over)
        return dict.fromkeys(self._state.running, is_affected) if failed_over else {}
