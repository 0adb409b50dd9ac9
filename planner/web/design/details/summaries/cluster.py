"""The votes of the quorum, and the failures that it survives."""

from collections.abc import Iterator

from planner.engine.analysis.capacity.nodes_down import loses_pool_volumes
from planner.engine.analysis.quorum.dynamic_quorum import dynamic_witness, initial_votes
from planner.engine.analysis.quorum.fault_tolerance import (
    ClusterFate,
    LostVotes,
    simultaneous_failures,
    successive_failures,
)
from planner.engine.analysis.quorum.votes import VoteTable, vote_table
from planner.engine.core.grouping import by_key
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import choice
from planner.engine.documents.chapters.reasoning.quorum import (
    quorum_outcomes,
    vote_failures,
    vote_tables,
)
from planner.engine.documents.content.blocks import Table, TableCell
from planner.web.design.details.summaries.parts import (
    NOT_KNOWN,
    Figure,
    Panel,
    Summary,
    count_figure,
)

OUTCOMES = "design/details/summaries/_quorum_outcomes.html"
RATINGS = {ClusterFate.RUNS: "pass", ClusterFate.CHANCE: "warn", ClusterFate.STOPS: "fail"}


def summarize(plan: Plan) -> Summary:
    if not plan.nodes:
        return Summary()
    votes = vote_table(plan)
    sites = by_key((node.site, vote) for node, vote in zip(plan.nodes, votes.nodes, strict=True))
    outcomes = quorum_outcomes(plan)
    return Summary(
        figures=tuple(_figures(plan, votes)),
        panels=(Panel("Quorum after failures", "quorum", template=OUTCOMES),),
        context={
            "sites": list(sites.items()) if len(sites) > 1 else [(None, votes.nodes)],
            "witness": _witness(plan, votes),
            "votes": votes,
            "outcomes": outcomes,
            "outcome_rows": list(_rate_outcomes(plan, outcomes)),
            "outcome_notes": list(filter(None, _explain_outcomes(plan, outcomes))),
        },
    )


def _figures(plan: Plan, votes: VoteTable) -> Iterator[Figure]:
    yield count_figure(len(plan.nodes), "node")
    yield (NOT_KNOWN, "votes") if votes.total is None else count_figure(votes.total, "vote")
    yield str(votes.needed or NOT_KNOWN), "required for quorum"
    tolerated = tolerated_node_failures(plan)
    count = NOT_KNOWN if tolerated is None else str(tolerated)
    noun = "node" if tolerated == 1 else "nodes"
    yield count, f"{noun} can fail without losing quorum"


def tolerated_node_failures(plan: Plan) -> int | None:
    """Return how many nodes, whichever they are, can fail at once while the witness stays up."""
    if vote_table(plan).undecided:
        return None
    counting = initial_votes(plan).counting
    fates = simultaneous_failures(counting)
    tolerated = 0
    for failed_nodes in range(1, len(counting.may_vote)):
        if fates[LostVotes(failed_nodes)] is not ClusterFate.RUNS:
            break
        tolerated = failed_nodes
    return tolerated


def _rate_outcomes(plan: Plan, outcomes: Table) -> Iterator[list[tuple[str, TableCell, str]]]:
    """Yield each row of outcomes as the label, content and rating of its cells.

    The table has one row for each of the ``vote_failures``. The first cell says what fails and has
    no rating. The others give the outcome if that happens all at once, and one after another.
    """
    for cells, row in zip(outcomes.labeled_rows, vote_failures(plan), strict=False):
        ratings = [
            "warn" if _keeps_quorum_only(plan, row.max_nodes, fate) else RATINGS[fate]
            for fate in (row.together, row.in_turn)
        ]
        yield [(*cell, rating) for cell, rating in zip(cells, ("", *ratings), strict=True)]


def _keeps_quorum_only(plan: Plan, down: int, fate: ClusterFate) -> bool:
    """Return whether the cluster runs with ``down`` nodes failed, but its volumes may not."""
    return fate is ClusterFate.RUNS and loses_pool_volumes(plan, down)


def _explain_outcomes(plan: Plan, outcomes: Table) -> Iterator[str]:
    """Yield the paragraphs below the table of outcomes, some of which may be empty."""
    if not outcomes.rows:
        yield outcomes.empty
        return
    if any(
        _keeps_quorum_only(plan, row.max_nodes, fate)
        for row in vote_failures(plan)
        for fate in (row.together, row.in_turn)
    ):
        yield "“Keeps quorum only” means that the cluster runs, but its VMs can lose their storage."
    yield outcomes.note
    sentences = list(vote_tables(plan).sentences)
    if dynamic_witness(plan) and _fate_of_last_node(plan) is ClusterFate.CHANCE:
        sentences.append(
            "One node can outlast the witness only if the witness fails while at least two nodes "
            "are up. The cluster then gives the vote to one of the last two nodes, and keeps "
            "running if the other one fails."
        )
    yield " ".join(sentences)


def _fate_of_last_node(plan: Plan) -> ClusterFate | None:
    """Return the outcome if the witness and all nodes but one fail, one after another."""
    counting = initial_votes(plan).counting
    lost_votes = LostVotes(len(counting.may_vote) - 1, witness=True)
    return successive_failures(counting).get(lost_votes)


def _witness(plan: Plan, votes: VoteTable) -> tuple[str, str] | None:
    """Return the name of the witness and its vote, or None if there is no witness."""
    if not votes.witness_vote:
        return None
    vote = "1 vote" if votes.witness_counts else "Votes when a node is down"
    return choice(plan.quorum.witness.type, "Witness.type"), vote
