"""Determines whether quorum survives each set of simultaneous or successive failures.

Voting nodes are interchangeable, so a set is defined by its number of nodes and whether it includes
the witness. This reduces the 65,536 sets of 16 voters to a few dozen cases.
"""

from collections.abc import Iterator
from dataclasses import dataclass, replace
from enum import IntEnum

from planner.engine.analysis.quorum.dynamic_quorum import (
    Partition,
    VoteCounting,
    Votes,
    count_votes,
    possible_survivors,
    recount_votes,
)


class ClusterFate(IntEnum):
    """Whether the cluster stops or keeps running after a set of failures.

    ``CHANCE`` means that the outcome depends on which vote the cluster removed or on the order of
    the failures.
    """

    STOPS = 0
    CHANCE = 1
    RUNS = 2


@dataclass(frozen=True, slots=True)
class LostVotes:
    """A failure case: the number of voting nodes that fail, and whether the witness fails."""

    nodes: int
    witness: bool = False


Fates = dict[LostVotes, ClusterFate]


def simultaneous_failures(counting: VoteCounting) -> Fates:
    """Map each combination of failed nodes and witness to whether the cluster keeps running.

    The failures happen at the same time, so the votes are not recalculated.
    """
    names, votes = _initial_state(counting)
    return {
        failure: _fate(possible_survivors(votes, [_remaining_partition(names, failure)]))
        for failure in _failure_cases(counting)
    }


def successive_failures(counting: VoteCounting) -> Fates:
    """Map each combination of failed nodes and witness to whether the cluster keeps running.

    The failures happen one at a time, and the votes are recalculated in between. The last to fail
    may be a node or the witness. If the two orders end differently, the fate depends on chance.
    """
    names, initial_votes = _initial_state(counting)
    fates: Fates = {}
    for failure in _failure_cases(counting):
        possible_fates = set()
        for previous in _previous_cases(failure):
            votes = recount_votes(initial_votes, _remaining_partition(names, previous))
            survivors = possible_survivors(votes, [_remaining_partition(names, failure)])
            # The cluster must survive both the earlier failures and this one. Lower is worse.
            possible_fates.add(min(fates[previous], _fate(survivors)))
        if not possible_fates:  # nothing has failed yet
            fates[failure] = ClusterFate.RUNS
        elif len(possible_fates) == 1:
            fates[failure] = possible_fates.pop()
        else:
            fates[failure] = ClusterFate.CHANCE
    return fates


def _initial_state(counting: VoteCounting) -> tuple[tuple[str, ...], Votes]:
    """Return the sorted names of the voting nodes, and the quorum votes with all nodes up.

    Settings that make certain nodes lose their vote first are ignored.
    """
    names = tuple(sorted(counting.may_vote))
    side = Partition(counting.may_vote, witness=True)
    return names, count_votes(replace(counting, lower_priority=frozenset()), side)


def _failure_cases(counting: VoteCounting) -> Iterator[LostVotes]:
    """Yield every combination of a number of failed nodes and a working or failed witness.

    Each case comes after the cases that have one failure fewer.
    """
    for nodes in range(len(counting.may_vote) + 1):
        yield LostVotes(nodes)
        if counting.witness:
            yield LostVotes(nodes, witness=True)


def _previous_cases(failure: LostVotes) -> Iterator[LostVotes]:
    """Yield each failure case that is ``failure`` minus one node failure or the witness failure."""
    if failure.nodes:
        yield LostVotes(failure.nodes - 1, failure.witness)
    if failure.witness:
        yield LostVotes(failure.nodes)


def _remaining_partition(names: tuple[str, ...], failure: LostVotes) -> Partition:
    return Partition(frozenset(names[failure.nodes :]), not failure.witness)


def _fate(survivors: frozenset[int | None]) -> ClusterFate:
    if None not in survivors:
        return ClusterFate.RUNS
    return ClusterFate.CHANCE if len(survivors) > 1 else ClusterFate.STOPS
