"""Simulates an operation in the cluster as it is by then."""

from dataclasses import replace

from planner.engine.analysis.connections.storage_paths import array_cables, stack_members
from planner.engine.analysis.connections.switch_networks import switches_by_network
from planner.engine.analysis.lbfo import refused_teams
from planner.engine.analysis.network_layout.cables import is_cabled_directly
from planner.engine.analysis.placement.model import vm_instances
from planner.engine.analysis.placement.placement import place_all
from planner.engine.change_plan.effects.array_claims import claim_effect, drains_for_claim
from planner.engine.change_plan.effects.connections import Gap, missing_connections
from planner.engine.change_plan.effects.effect import Effect, stopping
from planner.engine.change_plan.effects.move_effects import move_effect
from planner.engine.change_plan.effects.node_effects import (
    node_outage,
    overfills_pool,
    removal_obstacle,
)
from planner.engine.change_plan.effects.states import Done, Operation, States
from planner.engine.change_plan.effects.storage_effects import cabling_effect
from planner.engine.change_plan.operations.from_differences import COMPATIBILITY_MODE
from planner.engine.change_plan.operations.routines import Routine
from planner.engine.change_plan.work import (
    AddNode,
    AddSwitch,
    AddVolumes,
    CableArray,
    ChangeSettings,
    ExtendVolumes,
    Manual,
    MoveStorage,
    Reconnect,
    RemoveNode,
    UpdateVmVersions,
    UpgradeWindows,
    VisitNode,
    Work,
)
from planner.engine.core.hardware.hosted_arrays import hosted_arrays
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import join_names
from planner.engine.core.text.labels import version_name
from planner.engine.core.workload.vms import has_shared_disk, virtual_nics_by_switch

SHORT_SHUTDOWNS = "Each VM is off for a few minutes. They can take turns."
NO_PROCEDURE = Effect("unknown", "This plan has no procedure for these changes.")


class Simulation:
    def __init__(self, states: States) -> None:
        self.states = states
        self._effects: dict[tuple[Done, Operation], Effect] = {}
        self._gaps: dict[Done, list[Gap]] = {}

    @property
    def count(self) -> int:
        """Return how many effects have been calculated."""
        return len(self._effects)

    def effect(self, done: Done, operation: Operation) -> Effect:
        if (done, operation) not in self._effects:
            self._effects[done, operation] = self._simulate(done, operation)
        return self._effects[done, operation]

    def _simulate(self, done: Done, operation: Operation) -> Effect:
        work = operation.work
        before, after = self.states.after(done), self.states.after(done | {operation})
        if obstacle := _obstacle(self.states.start, before, after, work):
            return Effect("unknown", obstacle=obstacle)
        gaps = [*self._gaps_after(done | {operation}), *self._gaps_after(done)]
        if fatal := next((gap for gap in gaps if gap.is_fatal), None):
            obstacle = f"There is no safe order of work, because {fatal.clause} in between."
            return Effect(
                "unknown",
                obstacle=f"{obstacle} {_way_out(self.states)}",
                lost_connection=fatal.clause,
            )
        effect = self._direct_effect(before, operation)
        if isinstance(work, RemoveNode) and effect.stopped_vms and place_all(after).not_placed:
            outcome = f"{effect.outcome} VMs stay off until the cluster has more capacity."
            effect = replace(effect, outcome=outcome)
        if effect.downtime == "none" and len(before.nodes) < len(self.states.start.nodes):
            effect = _with_vms_left_off(effect, self.states.start, before)
        doubt = _doubt(before, after, work)
        gaps = [gap for gap in gaps if effect.drain or not gap.affects_only_drains]
        if gaps and not doubt:
            doubt = f"Plan an outage, because {gaps[0].clause}."
        if not doubt:
            return effect
        return replace(
            effect,
            downtime="all" if effect.downtime == "all" else "unknown",
            outcome=doubt if effect.downtime == "none" else f"{effect.outcome} {doubt}",
        )

    def _gaps_after(self, done: Done) -> list[Gap]:
        if done not in self._gaps:
            self._gaps[done] = list(missing_connections(self.states, self.states.after(done)))
        return self._gaps[done]

    def _direct_effect(self, cluster: Plan, operation: Operation) -> Effect:
        if drains_for_claim(cluster, operation.work):
            return claim_effect(self.states.start, cluster)
        match operation.work:
            case VisitNode() | RemoveNode() | UpgradeWindows():
                return node_outage(self.states.start, cluster, operation.subject)
            case CableArray() as work:
                return cabling_effect(self.states, cluster, work)
            case MoveStorage() as work:
                return move_effect(self.states.start, cluster, work)
            case ChangeSettings(needs_shutdown=True) as work:
                return _shutdown_effect(cluster, work)
            case UpdateVmVersions() as work:
                return update_effect(cluster, work)
            case Manual() as work:
                return manual_effect(cluster, work)
        return Effect()


def update_effect(cluster: Plan, work: UpdateVmVersions) -> Effect:
    return stopping(cluster, work.vms or vm_instances(cluster), SHORT_SHUTDOWNS)


def manual_effect(cluster: Plan, work: Manual) -> Effect:
    if isinstance(work, Reconnect):
        why = "The connections cannot change one node at a time without cutting VMs off."
        return stopping(cluster, vm_instances(cluster), why)
    if not isinstance(work, Routine):
        return NO_PROCEDURE
    if work.stops_vms:
        return stopping(cluster, vm_instances(cluster), work.outcome)
    return Effect("none", work.outcome)


def _with_vms_left_off(effect: Effect, start: Plan, cluster: Plan) -> Effect:
    """Return the downtime of the VMs that have had no host since a node was removed, if any."""
    homeless = place_all(cluster).not_placed
    if len(homeless) <= len(place_all(start).not_placed):
        return effect
    return stopping(cluster, homeless, "The VMs that lost their host are still off.")


def _way_out(states: States) -> str:
    start = states.start
    cables = [cable for cable in array_cables(start).values() if cable.end]
    gets_array = states.target.array_by_name.keys() - start.array_by_name.keys()
    if gets_array and 0 < len(cables) < 2 * len(start.nodes):
        return (
            "Each node needs a cable to both arrays while the data moves. Plan a second storage "
            "port in each node, or replace the servers too."
        )
    return "Change the servers, the storage and the cabling in separate changes."


def _shutdown_effect(cluster: Plan, work: ChangeSettings) -> Effect:
    affects_all = any(change.is_in(COMPATIBILITY_MODE) for change in work.differences)
    rows = {change.names[1].casefold() for change in work.differences}
    vms = [
        name
        for name, instance in vm_instances(cluster).items()
        if affects_all or instance.vm.name.casefold() in rows
    ]
    return stopping(cluster, vms, SHORT_SHUTDOWNS)


def _obstacle(start: Plan, before: Plan, after: Plan, work: Work) -> str:
    if isinstance(work, RemoveNode):
        return removal_obstacle(start, before, after, work.node.name)
    if isinstance(work, UpgradeWindows) and len(before.nodes) == 1:
        return (
            f"{work.node.name} cannot be upgraded while it is the only node. Add a second node "
            "to the cluster first."
        )
    if isinstance(work, AddNode | UpgradeWindows):
        version = work.setup.windows_server
        if teams := join_names(team.name for team in refused_teams(work.setup, version)):
            return (
                f"{version_name(version)} refuses to create a virtual switch on an LBFO team, so "
                f"{work.node.name} could not run VMs. Change {teams} to SET in this plan."
            )
    return ""


def _doubt(before: Plan, after: Plan, work: Work) -> str:
    """Return why the analysis cannot vouch for an operation, or ""."""
    if isinstance(work, AddNode | RemoveNode | UpgradeWindows) and hosted_arrays(before):
        return (
            f"{hosted_arrays(before)[0].name} keeps its data on the nodes, so follow its vendor's "
            "procedure first."
        )
    if isinstance(work, UpgradeWindows) and any(map(has_shared_disk, before.vms)):
        return "Microsoft's rolling upgrade does not cover VMs that share a virtual disk."
    if isinstance(work, AddNode) and _is_switchless(after):
        return (
            "Microsoft documents no way to grow a switchless cluster. Agree on an outage window "
            "with the vendor."
        )
    if isinstance(work, AddVolumes | ExtendVolumes | RemoveNode) and overfills_pool(after):
        return "The storage pool cannot hold all volumes at this point. Free up space first."
    if isinstance(work, AddSwitch) and _joins_running_stack(before, after, work.switch.name):
        return "Some switches restart when their stack changes, so ask the vendor."
    if isinstance(work, VisitNode):
        for key, switch in work.old_setup.virtual_switch_by_name.items():
            is_removed = key not in work.new_setup.virtual_switch_by_name
            if is_removed and key in virtual_nics_by_switch(before):
                return f"VMs on {switch.name} cannot live migrate to a node that no longer has it."
    return ""


def _is_switchless(plan: Plan) -> bool:
    return plan.storage.type == "storage_spaces_direct" and any(
        is_cabled_directly(nic)
        for link in plan.connections
        if "smb" in link.network.purposes
        for nic in plan.nics_below(link.node, link.interface.via).nics
    )


def _joins_running_stack(before: Plan, after: Plan, switch: str) -> bool:
    in_use = {name for names in switches_by_network(before).values() for name in names}
    return not in_use.isdisjoint(stack_members(after, switch))
