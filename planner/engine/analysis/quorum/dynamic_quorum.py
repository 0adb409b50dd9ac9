"""Models dynamic quorum to find the partition that keeps running after failures or a split.

In Windows Server 2008 R2, votes are static. In 2012 and later, the cluster removes the vote of a
node that has left. In 2012 R2 and later, it also keeps the total odd, using the witness vote or,
without a witness, by removing a node's vote (facts QRM-01, QRM-03, QRM-06, QRM-08).

With a witness, the cluster never counts fewer than three votes, so the last node needs its witness
(Microsoft, Ask the Core Team, "Behavior of Dynamic Witness on Windows Server 2012 R2 Failover
Clustering"). Node names are casefolded throughout.
"""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace

from planner.engine.core.plan import Plan, at_least


@dataclass(frozen=True, slots=True)
class VoteCounting:
    """The cluster's quorum settings, which stay the same as nodes leave and rejoin.

    ``may_vote`` holds the nodes that have a vote in the plan or, with disk-only quorum, all nodes
    that may own the disk. ``recounts`` stands for dynamic quorum, and ``keeps_odd`` for dynamic
    witness. ``lower_priority`` holds the nodes that lose their vote first: the one named by
    LowerQuorumPriorityNodeID in 2012 R2, or those outside the preferred site in 2016 and later.
    """

    may_vote: frozenset[str]
    witness: bool
    disk_only: bool = False
    recounts: bool = True
    keeps_odd: bool = True
    lower_priority: frozenset[str] = frozenset()


@dataclass(frozen=True, slots=True)
class Partition:
    """A group of nodes that can communicate, and whether they can reach the witness."""

    nodes: frozenset[str]
    witness: bool


@dataclass(frozen=True, slots=True)
class Votes:
    """The quorum votes that currently count.

    If the cluster removed a node's vote to keep the total odd, ``one_without`` holds the candidates
    for that node, which all remain in ``voters``. The node is known only if there is a single
    candidate. ``of_absent`` is 1 if the vote of the node that left last still counts. ``undecided``
    lists the missing values that make the count uncertain, as (subject, field) pairs.
    """

    counting: VoteCounting
    voters: frozenset[str]
    one_without: frozenset[str] = frozenset()
    witness: bool = False
    of_absent: int = 0
    undecided: tuple[tuple[str, str], ...] = ()

    @property
    def total(self) -> int:
        """Return the number of votes that count, whether or not they are present."""
        removed_votes = 1 if self.one_without else 0
        return len(self.voters) - removed_votes + int(self.witness) + self.of_absent

    @property
    def needed(self) -> int:
        """Return the number of votes needed for a majority."""
        return self.total // 2 + 1


def dynamic_quorum(plan: Plan) -> bool:
    """Return whether dynamic quorum applies: Windows Server 2012 or later, unless disabled."""
    return at_least(plan.oldest_version, "2012") and plan.quorum.dynamic_quorum in (True, None)


def dynamic_witness(plan: Plan) -> bool:
    """Return whether dynamic witness applies: 2012 R2 or later, with dynamic quorum enabled."""
    return at_least(plan.oldest_version, "2012r2") and dynamic_quorum(plan)


def initial_votes(plan: Plan, lower_priority: frozenset[str] = frozenset()) -> Votes:
    """Return the votes that the cluster assigns while every node is up."""
    kind = plan.quorum.witness.type
    names = frozenset(plan.node_by_name)
    non_voters = () if kind == "disk_only" else plan.quorum.no_vote
    counting = VoteCounting(
        may_vote=names.difference(name.casefold() for name in non_voters),
        witness=kind not in (None, "none"),
        disk_only=kind == "disk_only",
        recounts=dynamic_quorum(plan),
        keeps_odd=dynamic_witness(plan),
        lower_priority=lower_priority,
    )
    undecided = (("quorum", "witness/type"),) if kind is None else ()
    return replace(count_votes(counting, Partition(names, witness=True)), undecided=undecided)


def count_votes(counting: VoteCounting, side: Partition) -> Votes:
    """Return the quorum votes that count if only the nodes in ``side`` are in the cluster."""
    if counting.disk_only:
        return Votes(counting, frozenset(), witness=True)
    voters = counting.may_vote & side.nodes
    if _is_last_with_witness(counting, side, voters):
        return Votes(counting, voters, witness=True, of_absent=1)
    if counting.recounts and counting.keeps_odd:
        # An even total is made odd by the witness's vote or, failing that, by removing a node's.
        is_even = len(voters) % 2 == 0
        witness = counting.witness and side.witness and is_even and bool(voters)
        removes_vote = is_even and not witness
    else:
        # The witness always votes. Without one, dynamic quorum breaks only a tie of two nodes.
        witness = counting.witness
        removes_vote = counting.recounts and not witness and len(voters) == 2
    if not removes_vote:
        return Votes(counting, voters, witness=witness)
    candidates = (voters & counting.lower_priority) or voters
    return Votes(counting, voters, one_without=candidates, witness=witness)


def _is_last_with_witness(counting: VoteCounting, side: Partition, voters: frozenset[str]) -> bool:
    """Return whether only one of several voting nodes is left, along with a dynamic witness."""
    has_dynamic_witness = (
        counting.recounts and counting.keeps_odd and counting.witness and side.witness
    )
    return has_dynamic_witness and len(voters) == 1 and len(counting.may_vote) > 1


def recount_votes(votes: Votes, side: Partition) -> Votes:
    """Return the quorum votes, recalculated for the surviving partition ``side``.

    Without dynamic quorum, or with disk-only quorum, ``votes`` is returned unchanged.
    """
    if votes.counting.disk_only or not votes.counting.recounts:
        return votes
    return replace(count_votes(votes.counting, side), undecided=votes.undecided)


def surviving_partition(votes: Votes, sides: Sequence[Partition]) -> int | None:
    """Return the index of the worst-case surviving partition, or None if the cluster may stop.

    If chance decides between partitions, the one with fewer nodes is returned. Use
    ``possible_survivors`` to get all of them.
    """
    survivors = possible_survivors(votes, sides)
    if None in survivors:
        return None
    return min(
        (index for index in survivors if index is not None),
        key=lambda index: (len(sides[index].nodes), index),
    )


def possible_survivors(votes: Votes, sides: Sequence[Partition]) -> frozenset[int | None]:
    """Return the index of each partition that may survive, plus None if the cluster may stop.

    If the set has only one member, that outcome is certain.
    """
    return frozenset(
        winner
        for present in _possible_vote_counts(votes, sides)
        for winner in _winners(votes, sides, present)
    )


def _possible_vote_counts(votes: Votes, sides: Sequence[Partition]) -> Iterator[list[int]]:
    """Yield lists that give the number of node votes in each partition in ``sides``.

    There is one list per possibility, because it may be unknown which node's vote the cluster
    removed to keep the total odd.
    """
    counts = [len(votes.voters & side.nodes) for side in sides]
    if not votes.one_without:
        yield counts
        return
    candidates_present = 0
    for index, side in enumerate(sides):
        candidates = len(votes.one_without & side.nodes)
        candidates_present += candidates
        if candidates:
            reduced_counts = counts.copy()
            reduced_counts[index] -= 1
            yield reduced_counts
    if candidates_present < len(votes.one_without):  # the node without a vote may be down
        yield counts


def _winners(votes: Votes, sides: Sequence[Partition], present: list[int]) -> Iterator[int | None]:
    """Yield the index of each partition in ``sides`` that could keep quorum, or None if none can.

    ``present`` gives each partition's number of node votes. A partition with a majority wins
    outright. Otherwise, every partition that would gain quorum by claiming the witness is yielded.
    """
    if votes.counting.disk_only:
        contenders = [index for index, side in enumerate(sides) if side.witness and side.nodes]
    else:
        for index, count in enumerate(present):
            if count >= votes.needed:
                yield index
                return
        contenders = [
            index
            for index, count in enumerate(present)
            if count and votes.witness and sides[index].witness and count + 1 >= votes.needed
        ]
    yield from contenders
    if not contenders:
        yield None
