"""Simulates the failure of components and returns the resulting state of the cluster."""

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import Any

from planner.engine.analysis.failures.assessment import Assessment, assess, impact_of_each_step
from planner.engine.analysis.failures.assumptions import assumptions
from planner.engine.analysis.failures.components import Component
from planner.engine.analysis.failures.effects import (
    DEGRADED,
    FAILOVER,
    LABELS,
    NO_LIVE_MIGRATION,
    OUTAGE,
    RANKS,
    UNKNOWN,
    UNNOTICED,
    Outage,
    Symptom,
)
from planner.engine.analysis.failures.explanations import Reason, Topic, main_reasons
from planner.engine.analysis.failures.failed_components import FailedComponents
from planner.engine.analysis.failures.open_values import OpenValue, open_device_values
from planner.engine.analysis.failures.vm_outcomes import SharedResults
from planner.engine.analysis.plan_field import PlanField
from planner.engine.analysis.quorum.dynamic_quorum import Votes
from planner.engine.core.plan import Plan
from planner.engine.schema import Network, Node, Volume

NODE_LOSS_KINDS = ("node", "feed", "chassis", "rack", "site")  # components that take nodes down
CONSEQUENCES = {
    UNNOTICED: "has no impact",
    FAILOVER: "causes a failover",
    DEGRADED: "leaves the cluster degraded",
    OUTAGE: "causes an outage",
}


@dataclass(frozen=True, slots=True)
class FailureResult:
    """The state of the cluster and its VMs after a failure, with names spelled as in the plan.

    ``nodes_up`` are the members of the running cluster or, if it stops, the nodes that still have
    power. ``unmanaged`` nodes have no management network. ``hosts`` maps each VM to its node.

    ``vms_not_placed`` should run but have no host, and ``gone`` VMs are down with their node
    because they are not highly available. ``restarted`` VMs lost their node or its storage, and
    ``moved`` VMs were live migrated. ``cut_off`` VMs run without their network, and ``far``
    VMs reach their storage through another node. ``rerouted`` nodes have lost their storage network
    to another node. ``paused`` arrays serve no I/O until their standby controller has taken over.

    The result is the worst case for the unset fields in ``rests_on``. If they decide the effect,
    ``best_effect`` is the mildest one that is possible. ``assumed`` holds sentences about missing
    values. If ``proven`` is false, the search found no host for the unplaced VMs but did not prove
    that none exists.
    """

    parts: tuple[Component, ...]
    effect: str
    reasons: tuple[Reason, ...]
    keeps_quorum: bool
    nodes_up: tuple[str, ...]
    volumes_lost: tuple[str, ...] = ()
    vms_not_placed: tuple[str, ...] = ()
    gone: tuple[str, ...] = ()
    restarted: tuple[str, ...] = ()
    moved: tuple[str, ...] = ()
    cut_off: tuple[str, ...] = ()
    far: tuple[str, ...] = ()
    networks_lost: tuple[str, ...] = ()
    unmanaged: tuple[str, ...] = ()
    hosts: Mapping[str, str] = field(default_factory=dict)
    assumed: tuple[str, ...] = ()
    rests_on: tuple[tuple[str, str], ...] = ()
    votes: Votes | None = None
    broken: FailedComponents = field(default_factory=FailedComponents)
    proven: bool = True
    rerouted: tuple[str, ...] = ()
    best_effect: str | None = None
    stops_live_migration: bool = False
    paused: tuple[str, ...] = ()
    open_values: tuple[OpenValue, ...] = ()  # the unset values that decide the effect
    by_chance: bool = False  # more than one outcome is possible, and this is the worst
    never_placed: tuple[str, ...] = ()  # those of ``vms_not_placed`` that had no host before
    loses_data_volumes: bool = False  # ``volumes_lost`` holds more than the witness disk
    needs_manual_move: bool = False  # the ``cut_off`` VMs would work on another node

    @property
    def why(self) -> str:
        return " ".join(reason.text for reason in self.reasons)

    @property
    def is_undecided(self) -> bool:
        return self.best_effect is not None

    @property
    def label(self) -> str:
        """Return the key in ``LABELS`` under which people are shown this result."""
        if self.is_undecided:
            return UNKNOWN
        if self.effect == UNNOTICED and self.stops_live_migration:
            return NO_LIVE_MIGRATION
        return self.effect

    @property
    def title(self) -> str:
        return LABELS[self.label].title

    @property
    def stopped(self) -> frozenset[str]:
        """Return the VMs that ran before the failure, and stay down after it."""
        return frozenset((*self.vms_not_placed, *self.gone)).difference(self.never_placed)

    @property
    def symptoms(self) -> tuple[Symptom, ...]:
        """Return what happens in the worst case, worst first. ``outage`` takes precedence."""
        evidence = {
            Symptom.VOLUMES_OFFLINE: self.loses_data_volumes,
            Symptom.NO_HOST: not self.loses_data_volumes and self.stopped.difference(self.gone),
            Symptom.DOWN_WITH_NODE: not self.loses_data_volumes and self.gone,
            Symptom.CUT_OFF: self.cut_off,
            Symptom.RESTARTED: self.restarted,
            Symptom.MOVED: self.moved and not self.needs_room,
            Symptom.REDIRECTED: self.far,
            Symptom.PAUSED: self.paused,
            Symptom.REROUTED: self.rerouted,
            Symptom.UNMANAGED: self.unmanaged,
            Symptom.NO_LIVE_MIGRATION: self.stops_live_migration,
        }
        return tuple(symptom for symptom in Symptom if evidence[symptom])

    @property
    def needs_room(self) -> bool:
        """Return whether an administrator must move running VMs before others can restart."""
        return bool(self.moved and self.restarted) and all(
            part.kind in NODE_LOSS_KINDS for part in self.parts
        )

    @property
    def restarts_in_place(self) -> bool:
        """Return whether VMs restart only because their storage has failed over."""
        return bool(self.restarted) and all(
            component.kind in ("array", "controller") for component in self.parts
        )

    @property
    def outage(self) -> Outage | None:
        """Return the type of outage in the worst case, or None if the effect is milder."""
        if self.effect != OUTAGE:
            return None
        if not self.keeps_quorum:
            return Outage.NO_QUORUM if self.nodes_up else Outage.NO_NODES
        if self.hosts:
            return Outage.UNREACHABLE
        if self.volumes_lost:
            return Outage.NO_STORAGE
        if self.vms_not_placed or self.gone:
            return Outage.NO_HOST
        # The plan lacks the VMs or volumes that would show what is lost.
        only_arrays = {part.kind for part in self.parts} == {"array"}
        return Outage.NO_STORAGE if only_arrays else Outage.UNREACHABLE

    def describe_placements(self, vms: Iterable[str]) -> tuple[str, ...]:
        """Return each VM with the node that it now runs on, such as ``WEB-1 on HV02``."""
        return tuple(f"{name} on {self.hosts[name]}" for name in vms)

    def as_json(self) -> dict[str, Any]:
        """Return the result as the JSON that the ``failures --fail`` command prints."""
        return {
            "keeps_quorum": self.keeps_quorum,
            "nodes_up": list(self.nodes_up),
            "volumes_lost": list(self.volumes_lost),
            "vms_not_placed": [*self.vms_not_placed, *self.gone],
            "effect": self.effect,
            "best_effect": self.best_effect or self.effect,
            "label": self.label,
            "depends_on": [f"{subject}/{name}" for subject, name in self.rests_on],
            "why": self.why,
            "lost": [str(part) for part in self.parts],
            "vms_restarted": {name: self.hosts[name] for name in self.restarted},
            "vms_moved": {name: self.hosts[name] for name in self.moved},
            "vms_without_network": list(self.cut_off),
            "vms_with_storage_over_another_node": list(self.far),
            "nodes_without_storage_network": list(self.rerouted),
            "networks_lost": list(self.networks_lost),
            "nodes_not_manageable": list(self.unmanaged),
            "assumed": list(self.assumed),
        }


def simulate_failure(
    plan: Plan,
    parts: Sequence[Component],
    *,
    in_order: bool = False,
    cache: SharedResults | None = None,
) -> FailureResult:
    """Simulate the failure of the components in ``parts``, and return the cluster's state.

    They fail all at once or, with ``in_order``, one at a time with recovery in between. ``cache``
    caches intermediate results across calls for the same plan.
    """
    cache = cache or SharedResults(plan)
    steps = impact_of_each_step(plan, parts, in_order=in_order, cache=cache)
    result = result_of(assess(steps))
    worst = max(steps, key=lambda step: RANKS[step.effect])
    if result.is_undecided or worst.effect == steps[-1].effect:
        return result
    # An earlier step was worse than the final state, so its reason comes first.
    return replace(result, reasons=(main_reasons(worst)[0], *result.reasons))


def result_of(assessment: Assessment) -> FailureResult:
    """Convert an ``Assessment`` to a ``FailureResult`` with original names and an explanation."""
    impact = assessment.impact
    plan = impact.plan
    state = impact.state
    outcomes = impact.vms
    return FailureResult(
        parts=impact.parts,
        effect=assessment.effect,
        reasons=(_explain_range(assessment),) if assessment.open_values else main_reasons(impact),
        keeps_quorum=bool(state.running),
        nodes_up=tuple(node.name for node in plan.nodes if node.name.casefold() in state.remaining),
        volumes_lost=_original_names(plan.storage.volumes, impact.volumes),
        vms_not_placed=(*outcomes.not_placed, *outcomes.never),
        gone=outcomes.gone,
        restarted=outcomes.restarted,
        moved=outcomes.moved,
        cut_off=outcomes.cut_off,
        far=outcomes.redirected,
        networks_lost=_original_names(plan.networks, impact.networks),
        unmanaged=_original_names(plan.nodes, impact.unmanaged),
        hosts=impact.hosts,
        assumed=assumptions(impact),
        rests_on=_unset_fields(assessment),
        votes=state.votes,
        broken=state.broken,
        proven=outcomes.placement is None or outcomes.placement.proven,
        rerouted=_original_names(plan.nodes, impact.rerouted),
        best_effect=assessment.best_effect if assessment.is_undecided else None,
        stops_live_migration=impact.stops_live_migration,
        paused=tuple(array.name for array in impact.paused),
        open_values=assessment.open_values,
        by_chance=state.by_chance,
        never_placed=outcomes.never,
        loses_data_volumes=bool(impact.lost_data_volumes),
        needs_manual_move=impact.needs_manual_move,
    )


def _explain_range(assessment: Assessment) -> Reason:
    missing = " or ".join(value.words for value in assessment.open_values)
    best = CONSEQUENCES[assessment.best_effect]
    worst = CONSEQUENCES[assessment.effect]
    outcomes = f"At best, the failure {best}, and at worst it {worst}."
    return Reason(f"The plan does not specify {missing}. {outcomes}", Topic.MISSING_VALUES)


def _unset_fields(assessment: Assessment) -> tuple[PlanField, ...]:
    impact = assessment.impact
    values = (*assessment.open_values, *open_device_values(impact.plan, impact.state.broken))
    places = [place for value in values for place in value.places]
    if impact.vms.disturbed:
        places += impact.vms.undecided
    return tuple(dict.fromkeys(places))


def _original_names(
    parts: Iterable[Volume | Network | Node], folded_names: Iterable[str]
) -> tuple[str, ...]:
    names = set(folded_names)
    return tuple(part.name for part in parts if part.name.casefold() in names)
