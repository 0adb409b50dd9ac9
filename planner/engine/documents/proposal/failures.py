"""Language-independent summaries of how each simulated failure affects users.

The failure of one component gives an ``Outcome``. Components are grouped by ``Subject``, the
buyer's word for their type. The subject "line" means a link between sites, and "split" all of the
links between two rooms.
"""

from collections.abc import Mapping
from dataclasses import dataclass, replace
from itertools import permutations
from typing import Literal, NamedTuple

from planner.engine.analysis.failures import Component, FailureResult, simulate_failure
from planner.engine.analysis.failures.components import powered_components
from planner.engine.analysis.failures.effects import (
    FAILOVER,
    NO_LIVE_MIGRATION,
    OUTAGE,
    RANKS,
    UNNOTICED,
    Outage,
    Symptom,
    user_harm,
)
from planner.engine.analysis.failures.identical_components import group_components
from planner.engine.analysis.failures.maintenance import maintenance_pairs
from planner.engine.analysis.failures.vm_outcomes import SharedResults
from planner.engine.analysis.placement.site_loss import site_losses
from planner.engine.analysis.quorum.timeline import QuorumComponent, simulate_events
from planner.engine.analysis.replica_gaps import takeover_gaps
from planner.engine.core.caching import once_per_plan
from planner.engine.core.grouping import by_key
from planner.engine.core.hardware.hosted_arrays import is_hosted
from planner.engine.core.hardware.rooms import room_routes, rooms_of
from planner.engine.core.plan import Plan
from planner.engine.core.running.guessed_hardware import (
    SERVER_SIZES,
    Topic,
    guessed_topics,
    has_guessed_controllers,
    has_guessed_feeds,
)
from planner.engine.core.running.ownership import with_ownership
from planner.engine.offers.pieces import has_pool
from planner.engine.schema import StorageArray

Subject = Literal[
    "connection",
    "switch",
    "power",
    "controller",
    "drive",
    "server",
    "maintenance",
    "chassis",
    "rack",
    "site",
    "line",
    "split",
    "storage",
    "witness",
]
SUBJECTS: dict[str, Subject] = {
    "nic": "connection",
    "card": "connection",
    "hba": "connection",
    "switch": "switch",
    "fabric": "switch",
    "feed": "power",
    "controller": "controller",
    "drive": "drive",
    "node": "server",
    "chassis": "chassis",
    "rack": "rack",
    "site": "site",
    "link": "line",
    "array": "storage",
    "witness": "witness",
}
LOCATIONS: tuple[Subject, ...] = ("chassis", "rack", "site")
# The hardware that decides whether the cluster survives each type of failure.
DECIDED_BY: dict[Subject, frozenset[Topic]] = {
    "connection": frozenset({"cards", "hbas"}),
    "controller": frozenset({"cards", "hbas"}),
    "switch": frozenset({"cards", "hbas", "switches"}),
    "power": frozenset({"cards", "hbas", "switches"}),
    "drive": frozenset({"drives"}),
    **dict.fromkeys(("server", "maintenance", *LOCATIONS), SERVER_SIZES | {"drives"}),
}


@dataclass(frozen=True, slots=True)
class Outcome:
    """How many VMs restart, migrate, stop, lose their network or slow down in a failure.

    ``effect`` is the overall result, one of ``analysis.failures.EFFECTS``. ``is_open`` means that
    the plan lacks values that the result depends on, so the worst case is given. VMs restart
    ``in_place`` if they lost only their disks, and ``is_rerouted`` means a lost storage network.
    ``depends_on`` names the missing field of an open result, if there is only one. ``lacks_room``
    means that only some of the VMs can restart, and ``stopped`` is for the best restart order.
    ``needs_moves`` means that some VMs fit only after running ones are moved, which the cluster
    does not do by itself. ``is_guess`` marks a result that is open because the plan only assumes
    what hardware the client has. ``is_unreachable`` marks an outage in which VMs keep running.
    """

    effect: str
    restarted: int = 0
    moved: int = 0
    stopped: int = 0
    cut_off: int = 0
    slow: int = 0
    is_open: bool = False
    in_place: bool = False
    is_rerouted: bool = False
    depends_on: str = ""
    lacks_room: bool = False
    needs_moves: bool = False
    is_guess: bool = False
    is_unreachable: bool = False
    stops_live_migration: bool = False
    needs_manual_move: bool = False

    @property
    def is_survived(self) -> bool:
        """Return whether the cluster is known to keep running."""
        return not self.is_open and self.effect != OUTAGE

    @property
    def stops_vms(self) -> bool:
        """Return whether any VMs stop, even if missing sizes prevent counting them."""
        return bool(self.stopped) or (self.effect == OUTAGE and not self.is_unreachable)

    @property
    def kind(self) -> tuple[str, bool, bool, bool, bool]:
        """Return the outcome without its counts, which depend on where the VMs happen to run."""
        return (
            self.effect,
            self.is_open,
            bool(self.stopped),
            bool(self.cut_off) or self.is_unreachable,
            self.stops_live_migration,
        )

    @property
    def harm(self) -> int:
        """Rank the outcome with ``user_harm``. An open one counts as the worst of its effect."""
        return user_harm(
            self.effect,
            loses_vms=bool(self.stopped or self.cut_off or self.is_open),
            restarts=bool(self.restarted) or (self.is_open and self.effect == FAILOVER),
            moves=bool(self.moved),
        )

    @property
    def severity(self) -> tuple[int, int]:
        """Return a coarse sort key: the harm, and then the number of VMs that stop."""
        return self.harm, self.stopped

    @property
    def badness(self) -> tuple[int, ...]:
        """Return a sort key that is larger for worse outcomes. Different outcomes never tie."""
        counts = (self.stopped, self.cut_off, self.slow, self.restarted, self.moved)
        tie_breakers = (
            self.is_open,
            self.is_rerouted,
            not self.in_place,
            self.lacks_room,
            self.is_guess,
            not self.is_unreachable,
            not self.needs_manual_move,
            self.stops_live_migration,
            self.needs_moves,
            *self.depends_on.encode(),  # as numbers, like the rest of the key
        )
        return (self.harm, RANKS[self.effect], *counts, *tie_breakers)


@dataclass(frozen=True, slots=True)
class FailureCase:
    """The simulated failure of one component."""

    part: Component
    outcome: Outcome
    nodes_up: tuple[str, ...]


class _Simulation(NamedTuple):
    open_places: frozenset[tuple[str, str]]
    open_racks: frozenset[tuple[str, str]]
    cases: dict[Subject, list[FailureCase]]


def outcome_of(result: FailureResult) -> Outcome:
    """Count the VMs that a simulated failure affects in each way."""
    stopped = len(result.vms_not_placed) + len(result.gone)
    # If the simulation neither placed nor stopped any VM, it cannot say how many are affected.
    lacks_vm_counts = result.effect != UNNOTICED and not stopped and not result.hosts
    missing_fields = {field for _, field in result.rests_on}
    symptoms = result.symptoms
    return Outcome(
        result.effect,
        restarted=len(result.restarted),
        moved=len(result.moved) if Symptom.MOVED in symptoms else 0,
        stopped=stopped,
        cut_off=len(result.cut_off),
        slow=len(result.far),
        is_open=result.label != OUTAGE and (bool(missing_fields) or lacks_vm_counts),
        in_place=result.restarts_in_place,
        is_rerouted=Symptom.REROUTED in symptoms,
        depends_on=next(iter(missing_fields)) if len(missing_fields) == 1 else "",
        lacks_room=Symptom.NO_HOST in symptoms and Symptom.RESTARTED in symptoms,
        needs_moves=result.needs_room,
        stops_live_migration=result.label == NO_LIVE_MIGRATION,
        needs_manual_move=result.needs_manual_move,
        is_unreachable=result.outage is Outage.UNREACHABLE,
    )


def unless_guessed(plan: Plan, subject: Subject, outcome: Outcome) -> Outcome:
    """Return the outcome, or an open one if surviving the failure relies on guessed hardware."""
    if outcome.effect == OUTAGE:
        is_guess = outcome.is_open and _is_redundancy_guessed(plan, subject)
    else:
        is_guess = not guessed_topics(plan).isdisjoint(_deciding_hardware(plan, subject))
    return Outcome(OUTAGE, is_open=True, is_guess=True) if is_guess else outcome


def _deciding_hardware(plan: Plan, subject: Subject) -> frozenset[Topic]:
    topics = DECIDED_BY.get(subject, frozenset())
    hbas = (hba for node in plan.nodes for hba in node.hbas)
    if subject == "switch" and all(hba.kind == "sas" and not hba.switch for hba in hbas):
        return topics - {"hbas"}  # Their cables pass through no switch.
    if subject == "controller" and all(
        map(_pairs_controllers, with_ownership(plan).storage.arrays)
    ):
        return frozenset()
    return topics


def _pairs_controllers(array: StorageArray) -> bool:
    """Return whether any adapter that reaches a new array also reaches a second controller."""
    if array.owned or not all(port.switch for port in array.ports):
        return False
    controllers = by_key(((port.switch, port.network), port.controller) for port in array.ports)
    return all(len(set(names)) > 1 for names in controllers.values())


def _promised_outcome(plan: Plan, result: FailureResult) -> Outcome:
    """Return the outcome of one component's failure, as far as the design backs it up."""
    if takeover_gaps(plan, result):
        return Outcome(OUTAGE, is_open=True, depends_on="replicates_to")
    return unless_guessed(plan, SUBJECTS[result.parts[0].kind], outcome_of(result))


def _is_redundancy_guessed(plan: Plan, subject: Subject) -> bool:
    if subject == "controller":
        return any(has_guessed_controllers(plan, array) for array in plan.storage.arrays)
    return subject == "power" and any(
        has_guessed_feeds(plan, component) for component in powered_components(plan)
    )


@once_per_plan
def _server_failures(plan: Plan) -> tuple[FailureResult, ...]:
    nodes = [group.part for group in group_components(plan) if group.part.kind == "node"]
    shared_results = SharedResults(plan)
    return tuple(simulate_failure(plan, (node,), cache=shared_results) for node in nodes)


def server_failure(plan: Plan) -> FailureResult:
    """Return the simulation result for the worst single-server failure."""
    return max(_server_failures(plan), key=lambda result: outcome_of(result).badness)


def server_outcome(plan: Plan) -> Outcome:
    """Return the impact of the worst single-server failure."""
    return unless_guessed(plan, "server", outcome_of(server_failure(plan)))


def restarts_need_moves(plan: Plan) -> bool:
    """Return whether the VMs of any failed server fit only after running VMs are moved."""
    return any(outcome_of(failure).needs_moves for failure in _server_failures(plan))


@once_per_plan
def site_failure(plan: Plan) -> Outcome | None:
    """Return the worst impact of losing a site that has servers, or None for a single site."""
    sites = (Component("site", (loss.site,)) for loss in site_losses(plan))
    outcomes = (_promised_outcome(plan, simulate_failure(plan, (site,))) for site in sites)
    return max(outcomes, key=_doubt_first, default=None)


def first_room_failure(plan: Plan) -> FailureResult:
    """Simulate the example that the drawings show for a cluster in two rooms."""
    return simulate_failure(plan, [Component("site", rooms_of(plan)[:1])])


def room_split(plan: Plan) -> FailureCase | None:
    """Simulate two rooms losing contact, or return None if the plan has no such links."""
    links = [Component("link", (route.name,)) for route in room_routes(plan)]
    room_loss = site_failure(plan) if links else None
    if room_loss is None:
        return None
    result = simulate_failure(plan, links)
    outcome = outcome_of(result)
    if outcome.is_survived and room_loss.is_open:  # One room has to take over in both failures.
        outcome = room_loss
    return FailureCase(links[0], outcome, result.nodes_up)


def _doubt_first(outcome: Outcome) -> tuple[int, ...]:
    """Return a sort key by which an open result is worse than any that the cluster survives."""
    return (not outcome.is_survived, *outcome.badness)


def failure_cases(plan: Plan) -> Mapping[Subject, list[FailureCase]]:
    return _simulate_failures(plan).cases


def outcomes_of(plan: Plan, subject: Subject) -> list[Outcome]:
    """Return the outcome for each component of a type. A ``FailureLine`` has only one of them."""
    if subject == "maintenance":
        return [failure_in_maintenance(plan)] if len(plan.nodes) > 1 else []
    return [case.outcome for case in failure_cases(plan).get(subject, ())]


def relies_on_witness(plan: Plan) -> bool:
    """Return whether the cluster survives some server's failure only if the witness is online."""
    witnesses = [group.part for group in group_components(plan) if group.part.kind == "witness"]
    return any(
        simulate_failure(plan, (witness, *result.parts)).effect == OUTAGE
        for witness in witnesses
        for result in _server_failures(plan)
        if result.effect != OUTAGE
    )


def restarts_with_failed_server(plan: Plan) -> bool:
    """Return whether a two-server cluster starts again while one is still under maintenance.

    Only the server that ran last is sure to have the current cluster database. Storage that runs on
    the servers may need both of them.
    """
    arrays = plan.storage.arrays
    if len(plan.nodes) != 2 or not arrays or any(is_hosted(plan, array) for array in arrays):
        return False
    # The events are: one server is drained, the other fails, and then that one starts again.
    pairs = permutations([(QuorumComponent("node", index),) for index in range(2)])
    return not has_pool(plan) and all(
        simulate_events(plan, (drained, failed, failed)).now.running for drained, failed in pairs
    )


def open_places(plan: Plan) -> frozenset[tuple[str, str]]:
    """Return the missing plan values that leave the impact of some failure undecided.

    Each is a pair of the plan object's path and the name of the field that is not set.
    """
    return _simulate_failures(plan).open_places


def open_racks(plan: Plan) -> frozenset[tuple[str, str]]:
    """Return the missing rack assignments that leave the loss of a rack undecided."""
    return _simulate_failures(plan).open_racks


@once_per_plan
def _simulate_failures(plan: Plan) -> _Simulation:
    shared_results = SharedResults(plan)
    cases: dict[Subject, list[FailureCase]] = {}
    missing_values: set[tuple[str, str]] = set()
    missing_racks: set[tuple[str, str]] = set()
    results = [
        simulate_failure(plan, (group.part,), cache=shared_results)
        for group in group_components(plan)
    ]
    # Rack positions are usually decided after the order. A buyer is therefore not asked for them,
    # and racks are listed only if the result for one of them is known.
    knows_racks = any(
        result.parts[0].kind == "rack" and not result.is_undecided for result in results
    )
    for result in results:
        (part,) = result.parts
        if part.kind == "rack" and result.is_undecided:
            missing_racks.update(place for place in result.rests_on if place[1] == "rack")
        if part.kind == "rack" and not knows_racks:
            continue
        if part.kind != "rack":
            missing_values.update(result.rests_on, takeover_gaps(plan, result))
        outcome = _promised_outcome(plan, result)
        cases.setdefault(SUBJECTS[part.kind], []).append(
            FailureCase(part, outcome, result.nodes_up)
        )
    return _Simulation(frozenset(missing_values), frozenset(missing_racks), cases)


@once_per_plan
def without_ratio(plan: Plan) -> Plan:
    """Return the plan without its limit for vCPUs, which never keeps a VM from starting."""
    return replace(plan, capacity=replace(plan.capacity, vcpus_per_core_limit=None))


def failure_in_maintenance(plan: Plan) -> Outcome:
    """Return the worst impact of a server failing while another is drained for maintenance."""
    return unless_guessed(plan, "maintenance", max(maintenance_outcomes(plan), key=_doubt_first))


@once_per_plan
def maintenance_outcomes(plan: Plan) -> tuple[Outcome, ...]:
    """Return the impact of draining one server and losing another, for several pairs of them."""
    pairs = maintenance_pairs(plan)
    shared_results = SharedResults(plan)
    if not pairs and len(plan.nodes) > 2:  # sizes are missing, so only an outage is certain
        outcome = _drain_then_fail(
            plan, tuple(node.name for node in plan.nodes[:2]), shared_results
        )
        return (outcome if outcome.effect == OUTAGE else replace(outcome, is_open=True),)
    return tuple(_drain_then_fail(plan, pair, shared_results) for pair in pairs)


def _drain_then_fail(plan: Plan, pair: tuple[str, ...], shared_results: SharedResults) -> Outcome:
    nodes = [Component("node", (name,)) for name in pair]
    drained = simulate_failure(plan, nodes[:1], cache=shared_results)
    both = outcome_of(simulate_failure(plan, nodes, in_order=True, cache=shared_results))
    # The drain interrupts no VM, so only the VMs of the node that then fails count as restarted.
    vms_on_failed_node = sum(host == pair[1] for host in drained.hosts.values())
    return replace(both, restarted=max(0, vms_on_failed_node - both.stopped), moved=0)
