"""Determines which VMs keep running, restart elsewhere or lose their network after a failure."""

from collections.abc import Callable, Iterable, Iterator, Mapping
from dataclasses import dataclass, replace

from planner.engine.analysis.failures.cluster_state import ClusterState
from planner.engine.analysis.failures.reachability import ReachabilityCache
from planner.engine.analysis.failures.vm_requirements import (
    NodeMatcher,
    VmRequirement,
    initial_volumes,
    intact_cluster,
    vm_requirements,
)
from planner.engine.analysis.placement import Placement, place_after_failure, place_all
from planner.engine.analysis.placement.model import instance_names, vm_instances
from planner.engine.core.caching import once_per_plan
from planner.engine.core.hardware.hosted_arrays import storage_vms
from planner.engine.core.plan import Plan


@dataclass(frozen=True, slots=True)
class VmOutcomes:
    """The names of the VMs after a failure, grouped by what happened to them.

    ``restarted`` VMs lost their node or their storage, which rules out live migration.
    ``redirected`` VMs reach their volume through another node, and ``never`` VMs cannot run on any
    node even without a failure. ``disturbed`` means that some VMs may no longer run where they did.
    ``placement`` is None if values are missing, and ``undecided`` lists them. The VMs that run a
    hosted array are not among the ``gone`` or ``cut_off`` ones, because the state of the volumes
    covers them.
    """

    placement: Placement | None
    not_placed: tuple[str, ...] = ()
    gone: tuple[str, ...] = ()
    restarted: tuple[str, ...] = ()
    moved: tuple[str, ...] = ()
    cut_off: tuple[str, ...] = ()
    redirected: tuple[str, ...] = ()
    undecided: tuple[tuple[str, str], ...] = ()
    disturbed: bool = False
    never: tuple[str, ...] = ()


@once_per_plan
def _requirement_by_vm(plan: Plan) -> dict[str, VmRequirement]:
    requirements = vm_requirements(plan)
    return {name: requirements[id(instance.vm)] for name, instance in vm_instances(plan).items()}


@once_per_plan
def vms_without_storage(plan: Plan) -> frozenset[str]:
    """Return the VMs with a disk on a volume that no node reaches, even without a failure."""
    lost_volumes = initial_volumes(plan).lost
    if not lost_volumes or place_all(plan).undecided:
        return frozenset()
    needs = _requirement_by_vm(plan)
    return frozenset(name for name in place_all(plan).hosts if needs[name].uses(lost_volumes))


class SharedResults:
    """A cache of reachability and VM placements shared by the failure simulations of one plan."""

    def __init__(self, plan: Plan) -> None:
        self.plan = plan
        self._placements: dict[object, tuple[Placement, Placement | None]] = {}
        self._variants: dict[object, SharedResults] = {}
        self.reachability_cache = ReachabilityCache(plan)

    def variant(self, changes: tuple[Callable[[Plan], Plan], ...]) -> SharedResults:
        """Return the cache for the plan with these changes applied, which is its ``plan``."""
        if not changes:
            return self
        if changes not in self._variants:
            *earlier_changes, last_change = changes
            changed_plan = last_change(self.variant(tuple(earlier_changes)).plan)
            self._variants[changes] = SharedResults(changed_plan)
        return self._variants[changes]

    def place(
        self, state: ClusterState, matcher: NodeMatcher, before: Placement | None
    ) -> Placement:
        """Return the cached placement of VMs on the nodes that are running in ``state``.

        ``matcher`` decides which nodes can still run which VMs, and ``before`` is the placement to
        start from.
        """
        key = (
            state.running,
            frozenset(matcher.host_restrictions.items()),
            frozenset(matcher.network_loss_checks),
            id(before),
        )
        if key not in self._placements:
            allowed = matcher.can_host if matcher.host_restrictions else None
            placement = place_after_failure(
                self.plan, state.running, allowed=allowed, before=before
            )
            self._placements[key] = placement, before  # Once freed, its ID could be reused.
        return self._placements[key][0]


def vm_outcomes(
    plan: Plan,
    state: ClusterState,
    matcher: NodeMatcher,
    cache: SharedResults,
    before: Placement | None = None,
) -> VmOutcomes:
    """Determine which VMs keep running, restart, migrate or stay down after a failure.

    ``state`` is the cluster's state after the failure, and ``matcher`` decides which nodes can
    still run which VMs. ``cache`` caches placements. ``before`` is the placement after earlier
    failures, if there were any.
    """
    outcomes = _simulate_vms(plan, state, matcher, cache, before)
    offline = vms_without_storage(plan)
    if not offline:
        return outcomes

    # These VMs did not run before the failure, so it cannot affect them.
    return replace(
        outcomes,
        not_placed=_excluding(outcomes.not_placed, offline),
        gone=_excluding(outcomes.gone, offline),
        restarted=_excluding(outcomes.restarted, offline),
        moved=_excluding(outcomes.moved, offline),
        cut_off=_excluding(outcomes.cut_off, offline),
        redirected=_excluding(outcomes.redirected, offline),
        never=(*outcomes.never, *sorted(offline)),
    )


def _simulate_vms(
    plan: Plan,
    state: ClusterState,
    matcher: NodeMatcher,
    cache: SharedResults,
    before: Placement | None,
) -> VmOutcomes:
    initial = place_all(plan)
    if not state.running or matcher.stops_all_vms:
        clustered_vms, other_vms = _split_by_high_availability(plan, initial)
        return VmOutcomes(
            placement=None,
            not_placed=clustered_vms,
            gone=other_vms,
            undecided=initial.undecided,
            disturbed=True,
            never=initial.not_placed,
        )
    is_disturbed = state.running != intact_cluster(plan).running or bool(matcher.host_restrictions)
    if initial.undecided:
        return VmOutcomes(placement=None, undecided=initial.undecided, disturbed=is_disturbed)

    placement = initial
    if is_disturbed or before is not None:
        placement = cache.place(state, matcher, before)
    hosts = placement.hosts
    relocated_vms = placement.moved
    if before is not None:  # include the VMs that the earlier failures moved
        relocated_vms = tuple(vm for vm, host in hosts.items() if initial.hosts.get(vm) != host)
    restarted_vms = _restarted_vms(plan, matcher, hosts, relocated_vms)
    return VmOutcomes(
        placement,
        not_placed=_excluding(placement.not_placed, initial.not_placed),
        gone=_excluding(placement.gone, storage_vms(plan)),
        restarted=restarted_vms,
        moved=_excluding(relocated_vms, restarted_vms),
        cut_off=_excluding(
            _find_affected_vms(plan, hosts, matcher.network_loss_checks), storage_vms(plan)
        ),
        redirected=tuple(_find_affected_vms(plan, hosts, matcher.redirection_checks)),
        disturbed=is_disturbed,
        never=initial.not_placed,
    )


def _restarted_vms(
    plan: Plan, matcher: NodeMatcher, hosts: Mapping[str, str], relocated_vms: Iterable[str]
) -> tuple[str, ...]:
    """Return the VMs whose old node is down or lost their disks, or whose volume failed over."""
    old_hosts = place_all(plan).hosts
    requirements = _requirement_by_vm(plan)
    vms = [
        vm
        for vm in relocated_vms
        if not matcher.has_storage(requirements[vm], old_hosts.get(vm, "").casefold())
    ]
    vms += _find_affected_vms(plan, hosts, matcher.interrupted)
    return tuple(dict.fromkeys(vms))


def _excluding(names: Iterable[str], unwanted: Iterable[str]) -> tuple[str, ...]:
    unwanted_names = frozenset(unwanted)
    return tuple(name for name in names if name not in unwanted_names)


def _split_by_high_availability(
    plan: Plan, start: Placement
) -> tuple[tuple[str, ...], tuple[str, ...]]:
    """Split the VM names in the placement ``start`` into (highly available, all others)."""
    if not start.hosts:
        return (), ()
    clustered = {name for vm in plan.vms if vm.highly_available for name in instance_names(vm)}
    return (
        tuple(name for name in start.hosts if name in clustered),
        tuple(name for name in start.hosts if name not in clustered),
    )


def _find_affected_vms(
    plan: Plan, hosts: Mapping[str, str], nodes: Mapping[str, Callable[[VmRequirement], bool]]
) -> Iterator[str]:
    """Yield the names of the VMs that are affected by a problem on the node they run on.

    ``nodes`` maps each casefolded node name to a predicate that takes a VM's requirements and
    returns whether the VM is affected.
    """
    if not nodes:
        return
    requirements = _requirement_by_vm(plan)
    for name, host in hosts.items():
        is_affected = nodes.get(host.casefold())
        if is_affected is not None and is_affected(requirements[name]):
            yield name
