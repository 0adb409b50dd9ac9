"""The quorum simulator, which tracks votes and cluster state through failures and recoveries."""

from collections.abc import Iterable
from dataclasses import dataclass
from functools import cached_property
from typing import Literal

from planner.engine.analysis.preferred_site import nodes_outside_preferred_site
from planner.engine.analysis.quorum.dynamic_quorum import (
    Partition,
    Votes,
    initial_votes,
    possible_survivors,
    recount_votes,
    surviving_partition,
)
from planner.engine.analysis.quorum.sites import SiteTopology, site_topology
from planner.engine.core.plan import Plan


@dataclass(frozen=True, slots=True)
class QuorumComponent:
    """A node, site link or witness that can fail and recover in the quorum simulator.

    ``index`` is the position of the node or link in the plan.
    """

    kind: Literal["node", "line", "witness"]
    index: int = 0


WITNESS = QuorumComponent("witness")
# The components that change at the same moment. Running ones fail, and failed ones recover.
Event = tuple[QuorumComponent, ...]


@dataclass(frozen=True, slots=True)
class TimelineStep:
    """The state of the cluster after one event in the quorum simulator.

    ``off`` holds every component that is down. ``sides`` are the partitions, and ``able`` are those
    that contain a node of the last running cluster. The others may have an outdated cluster
    database and are not expected to start the cluster (facts QRM-13, QRM-36).

    ``running`` holds the casefolded names of the nodes that run the cluster and is empty if it
    stopped. ``last`` holds the nodes that ran it most recently. ``judged`` are the votes before
    recalculation, and ``answers`` are the possible outcomes for them from
    ``dynamic_quorum.possible_survivors``.
    """

    event: Event
    off: frozenset[QuorumComponent]
    sides: tuple[Partition, ...]
    able: tuple[Partition, ...]
    judged: Votes
    answers: frozenset[int | None]
    running: frozenset[str]
    last: frozenset[str]
    votes: Votes


@dataclass(frozen=True)
class Timeline:
    """A plan and its simulated quorum states, starting with everything running."""

    plan: Plan
    moments: tuple[TimelineStep, ...]

    @property
    def now(self) -> TimelineStep:
        return self.moments[-1]

    @cached_property
    def ground(self) -> SiteTopology:
        return site_topology(self.plan)


def simulate_events(plan: Plan, events: Iterable[Event]) -> Timeline:
    """Apply failure and recovery events in order, and return the quorum state after each one.

    The votes are recalculated after every event. If an outcome depends on chance, the simulation
    continues with the worst case.
    """
    votes = initial_votes(plan, nodes_outside_preferred_site(plan))
    nodes = frozenset(plan.node_by_name)
    sides = (Partition(nodes, witness=True),)
    start = TimelineStep(
        event=(),
        off=frozenset(),
        sides=sides,
        able=sides,
        judged=votes,
        answers=frozenset({0}),
        running=nodes,
        last=nodes,
        votes=votes,
    )
    moments = [start]
    for event in events:
        moments.append(_apply_event(plan, moments[-1], event))
    return Timeline(plan, tuple(moments))


def _apply_event(plan: Plan, before: TimelineStep, event: Event) -> TimelineStep:
    off = before.off.symmetric_difference(event)
    up = {
        node.name.casefold()
        for index, node in enumerate(plan.nodes)
        if QuorumComponent("node", index) not in off
    }
    cut = {part.index for part in off if part.kind == "line"}
    sides = site_topology(plan).sides(up, witness=WITNESS not in off, cut=cut)
    able = tuple(side for side in sides if side.nodes & before.last)
    votes = before.votes
    running: frozenset[str] = frozenset()
    survivor = surviving_partition(votes, able)
    if survivor is not None:
        running = able[survivor].nodes
        votes = recount_votes(votes, able[survivor])
    return TimelineStep(
        event=event,
        off=off,
        sides=sides,
        able=able,
        judged=before.votes,
        answers=possible_survivors(before.votes, able),
        running=running,
        last=running or before.last,
        votes=votes,
    )


def failures_left(moment: TimelineStep) -> int:
    """Return how many more successive node failures the cluster survives in the worst case.

    Counting starts from the simulator state ``moment`` and excludes the failure of the last
    remaining node. The result is 0 if the next failure may stop the cluster or the cluster has
    already stopped.
    """
    if not moment.running:
        return 0
    votes = moment.votes
    side = next(side for side in moment.sides if side.nodes == moment.running)
    survived = 0
    while (node := _most_critical_node(votes, side)) is not None:
        side = Partition(side.nodes - {node}, side.witness)
        if surviving_partition(votes, [side]) is None:
            break
        votes = recount_votes(votes, side)
        survived += 1
    return survived


def _most_critical_node(votes: Votes, side: Partition) -> str | None:
    """Return the node in the partition ``side`` whose failure would endanger quorum most.

    A node that certainly has a vote is preferred to one whose vote may have been removed. Return
    None if no node's failure affects quorum.
    """
    if votes.counting.disk_only:
        return min(side.nodes, default=None)
    voters = votes.voters & side.nodes
    certain_voters = voters - votes.one_without
    return min(certain_voters or voters, default=None)
