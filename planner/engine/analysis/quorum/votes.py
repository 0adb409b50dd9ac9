"""Counts the node and witness votes, the majority and how many votes may be lost at once.

The cluster runs while more than half of the votes are present. Each node and the witness have one
vote (fact QRM-01). See ``dynamic_quorum`` for how the votes change after failures.
"""

from collections.abc import Iterator
from dataclasses import dataclass, replace

from planner.engine.analysis.quorum.dynamic_quorum import (
    dynamic_quorum,
    dynamic_witness,
    initial_votes,
)
from planner.engine.core.caching import once_per_plan
from planner.engine.core.plan import Plan, at_least
from planner.engine.core.text.formatting import pluralize


@dataclass(frozen=True, slots=True)
class NodeVote:
    name: str
    votes: bool


@dataclass(frozen=True, slots=True)
class VoteTable:
    """The quorum votes when the cluster starts. A figure is None if a value is missing.

    ``witness`` is the witness type, or None if not set. ``witness_vote`` is 1 if there is a
    witness, and ``witness_counts`` says whether its vote counts while all nodes are up. ``taken``
    is 1 if the cluster removes a node's vote to keep ``total`` odd.

    ``needed`` is the majority of ``total``, and ``may_lose`` is the number of votes that can be
    lost at the same time. ``sentences`` explain the votes to the user. ``undecided`` lists the
    missing values as (subject, field) pairs.
    """

    nodes: tuple[NodeVote, ...]
    witness: str | None
    witness_vote: int | None
    witness_counts: bool
    taken: int
    total: int | None
    needed: int | None
    may_lose: int | None
    sentences: tuple[str, ...]
    undecided: tuple[tuple[str, str], ...]

    @property
    def node_votes(self) -> int:
        return sum(node.votes for node in self.nodes)


@once_per_plan
def vote_table(plan: Plan) -> VoteTable:
    """Count the node and witness votes of a plan, and explain the result in sentences."""
    kind = plan.quorum.witness.type
    non_voters = {name.casefold() for name in plan.quorum.no_vote}
    disk_only = kind == "disk_only"
    nodes = tuple(
        NodeVote(node.name, not disk_only and node.name.casefold() not in non_voters)
        for node in plan.nodes
    )
    undecided = [("", "nodes")] if not nodes else []
    if kind is None:
        undecided.append(("quorum", "witness/type"))
    witness_vote = None if kind is None else int(kind != "none")
    votes = initial_votes(plan)
    removed_votes = 1 if votes.one_without and not undecided else 0
    total = needed = may_lose = None
    if not undecided:
        total = votes.total
        needed = votes.needed
        may_lose = max(0, total - needed)
    table = VoteTable(
        nodes=nodes,
        witness=kind,
        witness_vote=witness_vote,
        witness_counts=votes.witness,
        taken=removed_votes,
        total=total,
        needed=needed,
        may_lose=may_lose,
        sentences=(),
        undecided=tuple(undecided),
    )
    return replace(table, sentences=tuple(_explain_votes(plan, table)))


def _explain_votes(plan: Plan, table: VoteTable) -> Iterator[str]:
    if table.witness == "disk_only":
        yield (
            "Only the witness disk has a vote. The cluster keeps running as long as at least one "
            "node can access the disk, and it stops if the disk fails."
        )
        return
    if table.total is not None and table.needed is not None:
        votes = _votes(table.node_votes, "node")
        if table.taken:
            votes += ", minus 1 that is removed to keep the total odd"
        elif table.witness_vote:
            votes += f" and {_votes(int(table.witness_counts), 'witness')}"
        yield f"The cluster has {votes}. Quorum requires {table.needed} of {_votes(table.total)}."
        yield _describe_vote_tolerance(table)
    if table.witness is None:
        yield "The quorum witness is not set. Adding a witness will change the vote count."
    if table.witness_vote and not table.witness_counts:
        yield (
            "With dynamic witness, the witness has no vote while the number of node votes is "
            "odd. It gets a vote when a node leaves the cluster."
        )
    yield from _explain_dynamic_quorum(plan, table)


def _describe_vote_tolerance(table: VoteTable) -> str:
    if not table.may_lose:
        return "The cluster cannot lose any votes without losing quorum."
    timing = " at the same time" if table.may_lose > 1 else ""
    return f"The cluster can lose {_votes(table.may_lose)}{timing} and still maintain quorum."


def _explain_dynamic_quorum(plan: Plan, table: VoteTable) -> Iterator[str]:
    if not at_least(plan.oldest_version, "2012"):
        yield (
            "Windows Server 2008 R2 does not recalculate votes, so a failed node still counts "
            "toward the total."
        )
        return
    if not dynamic_quorum(plan):
        yield (
            "Dynamic quorum is disabled, so a failed node still counts toward the total number of "
            "votes."
        )
        return
    yield (
        "Dynamic quorum recalculates votes when nodes fail one at a time. It does not protect "
        "against losing a majority of the votes at once."
    )
    if table.witness_vote and table.node_votes > 1 and dynamic_witness(plan):
        yield "If only one node remains, the cluster stops when the witness fails."
    can_tie = table.witness == "none" and table.node_votes > 0 and table.node_votes % 2 == 0
    if not can_tie:
        return
    if table.node_votes == 2:
        yield (
            "With two node votes and no witness, the cluster removes one node's vote. The "
            "cluster survives if that node fails, but not if the other node fails."
        )
    elif dynamic_witness(plan):
        yield (
            "With an even number of votes and no witness, the cluster removes one vote so that "
            "half of the nodes keep running after a 50/50 split."
        )


def _votes(count: int, kind: str = "") -> str:
    return pluralize(count, f"{kind} vote".strip())
