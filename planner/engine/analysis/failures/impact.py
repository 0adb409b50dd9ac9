"""Determines the impact of a failure by comparing the cluster with its intact state."""

from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from functools import cached_property
from itertools import combinations

from planner.engine.analysis.failures.cluster_state import ClusterState, witness_disk
from planner.engine.analysis.failures.components import Component
from planner.engine.analysis.failures.effects import DEGRADED, FAILOVER, OUTAGE, RANKS, UNNOTICED
from planner.engine.analysis.failures.reachability import taken_over
from planner.engine.analysis.failures.vm_outcomes import (
    SharedResults,
    VmOutcomes,
    vm_outcomes,
    vms_without_storage,
)
from planner.engine.analysis.failures.vm_requirements import (
    NodeMatcher,
    initial_volumes,
    intact_cluster,
)
from planner.engine.analysis.failures.volume_state import VolumeState, newly_lost_volumes
from planner.engine.analysis.failures.wiring import (
    copy_networks,
    management_networks,
    twin_switches,
)
from planner.engine.analysis.placement import Placement, place_all
from planner.engine.analysis.placement.live_migration import can_live_migrate, migration_networks
from planner.engine.analysis.placement.model import vm_instances
from planner.engine.core.caching import once_per_plan
from planner.engine.core.grouping import by_key
from planner.engine.core.hardware.standby import standby_ports
from planner.engine.core.plan import Plan
from planner.engine.schema import StorageArray


@dataclass(frozen=True)
class Impact:
    """The state of the cluster, volumes and VMs after components fail. Names are casefolded."""

    plan: Plan
    parts: tuple[Component, ...]
    state: ClusterState
    volume_state: VolumeState
    cache: SharedResults
    before: Placement | None = None  # where the VMs ran before, if not as planned

    @cached_property
    def node_matcher(self) -> NodeMatcher:
        """Return the matcher that decides which nodes can still run which VMs."""
        return NodeMatcher(self.plan, self.state, self.volume_state)

    @cached_property
    def vms(self) -> VmOutcomes:
        return vm_outcomes(self.plan, self.state, self.node_matcher, self.cache, self.before)

    @cached_property
    def hosts(self) -> Mapping[str, str]:
        """Map each VM that runs after the failure to its node, both spelled as in the plan."""
        hosts = self.vms.placement.hosts if self.vms.placement else {}
        offline = vms_without_storage(self.plan)
        return {vm: node for vm, node in hosts.items() if vm not in offline} if offline else hosts

    @cached_property
    def volumes(self) -> tuple[str, ...]:
        """Return the volumes that the failure took offline, in plan order."""
        lost_volumes = newly_lost_volumes(
            self.plan, self.state, self.volume_state, initial_volumes(self.plan)
        )
        return tuple(name for name in _volume_names(self.plan) if name in lost_volumes)

    @cached_property
    def lost_data_volumes(self) -> tuple[str, ...]:
        """Return the volumes that went offline, except the witness disk, which no VM uses."""
        witness = witness_disk(self.plan)
        witness_name = witness.name.casefold() if witness and witness.purpose == "witness" else None
        return tuple(name for name in self.volumes if name != witness_name)

    @cached_property
    def redirected_csvs(self) -> dict[str, tuple[str, ...]]:
        """Map running nodes to the CSVs that they now reach only through redirected I/O."""
        indirect_before = initial_volumes(self.plan).indirect_by_node
        csvs_by_node = {}
        for node, indirect_volumes in self.volume_state.indirect_by_node.items():
            if node in self.state.running and indirect_volumes != indirect_before[node]:
                redirected = indirect_volumes - indirect_before[node] - self.volume_state.lost
                if csvs := tuple(csv for csv in _csv_names(self.plan) if csv in redirected):
                    csvs_by_node[node] = csvs
        return csvs_by_node

    @cached_property
    def paused(self) -> tuple[StorageArray, ...]:
        """Return the arrays whose I/O pauses, and then resumes on their standby controller."""
        return tuple(
            array
            for array in taken_over(self.plan, self.state.broken)
            if any(
                array.name.casefold() in self.state.views[node].arrays
                for node in self.state.running
            )
        )

    @cached_property
    def without_standby(self) -> tuple[StorageArray, ...]:
        """Return the arrays whose standby controller has failed."""
        arrays = []
        for array in self.plan.storage.arrays:
            if ports := standby_ports(array):
                controller = (ports[0].controller or "").casefold()
                if (array.name.casefold(), controller) in self.state.broken.controllers:
                    arrays.append(array)
        return tuple(arrays)

    @cached_property
    def uses_twin_ports(self) -> bool:
        """Return whether an array's standby port has replaced a port whose switch has failed."""
        return any(
            switch in self.state.broken.switches
            for array in self.plan.storage.arrays
            for switch in twin_switches(self.plan, array).values()
        )

    @cached_property
    def evicted_nodes(self) -> tuple[str, ...]:
        """Return the nodes that are powered on but have left the cluster, in plan order."""
        if not self.state.running:
            return ()
        return tuple(name for name in self.state.powered if name not in self.state.running)

    @cached_property
    def unmanaged(self) -> tuple[str, ...]:
        """Return the running nodes that lost their last management network."""
        return tuple(self._nodes_that_lost(management_networks(self.plan)))

    @cached_property
    def stops_live_migration(self) -> bool:
        """Return whether a running node lost its last live migration network."""
        names = frozenset(network.name.casefold() for network in migration_networks(self.plan))
        return can_live_migrate(self.plan) and any(self._nodes_that_lost(names))

    @cached_property
    def needs_manual_move(self) -> bool:
        """Return whether the VMs that are cut off would work elsewhere, but nothing moves them."""
        vms = [vm_instances(self.plan)[name].vm for name in self.vms.cut_off]
        return bool(vms) and all(map(self.node_matcher.can_reconnect, vms))

    def _nodes_that_lost(self, networks: frozenset[str]) -> Iterable[str]:
        before = intact_cluster(self.plan).views
        for name, view in self.state.views.items():
            if name in self.state.running and view is not before[name]:
                networks_before = networks & before[name].networks
                if networks_before and networks_before.isdisjoint(view.networks):
                    yield name

    @cached_property
    def networks(self) -> tuple[str, ...]:
        """Return the networks that nodes were connected to and no remaining node reaches now."""
        reachable = {
            network for name in self.state.remaining for network in self.state.views[name].networks
        }
        before = {
            network
            for view in intact_cluster(self.plan).views.values()
            for network in view.networks
        }
        names = (network.name.casefold() for network in self.plan.networks)
        return tuple(name for name in names if name in before - reachable)

    @cached_property
    def rerouted(self) -> frozenset[str]:
        """Return the running nodes that lost their last storage network to another running node.

        Storage Spaces Direct then uses another cluster network. A hosted array loses its mirror.
        """
        if not copy_networks(self.plan):
            return frozenset()
        # Nodes are connected if they share a segment. Instead of comparing every pair, group the
        # nodes by their segments before and after. Then check within and between the groups.
        intact_views = intact_cluster(self.plan).views
        groups = by_key(
            ((intact_views[name].storage_segments, self.state.views[name].storage_segments), name)
            for name in self.state.running
        )
        nodes: set[str] = set()
        for (before, after), names in groups.items():
            lost_each_other = len(names) > 1 and before and not after
            if lost_each_other:
                nodes.update(names)
        for (before, after), (other_before, other_after) in combinations(groups, 2):
            were_connected = before & other_before
            are_connected = after & other_after
            if were_connected and not are_connected:
                nodes.update(groups[before, after], groups[other_before, other_after])
        return frozenset(nodes)

    @cached_property
    def is_outage(self) -> bool:
        """Return whether the cluster stops, no VM can run, or users can reach no VM."""
        if (
            not self.state.running
            or self.node_matcher.stops_all_vms
            or self.node_matcher.isolates_all_vms
        ):
            return True
        if not self.plan.vms:  # With no VMs to go by, the loss of all data volumes is an outage.
            witness = set(self.volumes) - set(self.lost_data_volumes)
            return (
                bool(self.lost_data_volumes)
                and set(_volume_names(self.plan)) - witness <= self.volume_state.lost
            )
        return False

    @cached_property
    def effect(self) -> str:
        """Return the effect, assuming that VMs whose size is not set do not fit elsewhere."""
        if self.best_effect != OUTAGE and self.vms.undecided and self.vms.disturbed:
            return DEGRADED
        return self.best_effect

    @cached_property
    def best_effect(self) -> str:
        """Return the effect, assuming that VMs whose size is not set fit elsewhere."""
        if self.is_outage or no_vm_can_run(self.plan):
            return OUTAGE
        outcomes = self.vms
        loses_vms = outcomes.not_placed or outcomes.gone or outcomes.cut_off
        if (
            loses_vms
            or self.lost_data_volumes
            or self.redirected_csvs
            or self.unmanaged
            or self.rerouted
        ):
            loses_all_vms = outcomes.placement is not None and not self.hosts and self.plan.vms
            return OUTAGE if loses_all_vms else DEGRADED

        are_vms_unknown = not self.plan.vms or outcomes.undecided
        moves_vms = outcomes.moved or outcomes.restarted or (are_vms_unknown and outcomes.disturbed)
        # A node that happens to run no VM in the plan's placement may well run some when it fails.
        loses_node = self.state.running != intact_cluster(self.plan).running
        if loses_node or self.volume_state.interrupted or self.paused or moves_vms:
            return FAILOVER
        return UNNOTICED

    def is_worse_than(self, effect: str) -> bool:
        """Return whether this failure is worse than the impact level ``effect``.

        The VM placement is calculated only if the result depends on it.
        """
        if effect == OUTAGE:
            return False
        if effect == DEGRADED:
            return self.is_outage
        return RANKS[self.effect] > RANKS[effect]


@once_per_plan
def no_vm_can_run(plan: Plan) -> bool:
    """Return whether none of the plan's VMs can run, even without a failure."""
    start = place_all(plan)
    offline = vms_without_storage(plan)
    return bool(start.not_placed or offline) and offline.issuperset(start.hosts)


@once_per_plan
def _volume_names(plan: Plan) -> tuple[str, ...]:
    return tuple(volume.name.casefold() for volume in plan.storage.volumes)


@once_per_plan
def _csv_names(plan: Plan) -> tuple[str, ...]:
    """Return the Cluster Shared Volumes, which a node can also reach through redirected I/O."""
    return tuple(
        volume.name.casefold()
        for volume in plan.storage.volumes
        if volume.purpose == "csv" and plan.storage_of(volume) != "smb"
    )
