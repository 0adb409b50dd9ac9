"""The quorum chapter: node votes, and which simultaneous or sequential failures are tolerated."""

from collections.abc import Iterator
from dataclasses import dataclass, replace
from itertools import groupby

from planner.engine.analysis.capacity.nodes_down import loses_pool_volumes
from planner.engine.analysis.quorum.dynamic_quorum import initial_votes
from planner.engine.analysis.quorum.fault_tolerance import (
    ClusterFate,
    LostVotes,
    simultaneous_failures,
    successive_failures,
)
from planner.engine.analysis.quorum.votes import vote_table
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import choice, number, pluralize, version
from planner.engine.core.text.name_ranges import group_by_key
from planner.engine.diagrams.svg import render_diagram
from planner.engine.documents.content.blocks import Column, Figure, Table, TableCell, Text, table

REPEATED_SENTENCES = 2  # leading sentences that would only repeat the vote table
MAX_LISTED_NODES = 4  # with more nodes, rows are merged; the diagram still shows all
LEAD = "The cluster keeps running as long as more than half of the votes are available."
INCOMPLETE_HINT = (
    "Add nodes and configure the quorum witness to see which failures the cluster can tolerate "
    "without losing quorum."
)
QUORUM_ONLY = "keeps quorum only"
FATE_WORDS = {
    ClusterFate.RUNS: "keeps running",
    ClusterFate.CHANCE: "may stop",
    ClusterFate.STOPS: "stops",
}


@dataclass(frozen=True, slots=True)
class VoteTables:
    """The quorum vote table and the sentences that explain it."""

    votes: Table
    sentences: tuple[str, ...]


def vote_tables(plan: Plan) -> VoteTables:
    """Return the table of quorum votes with its explanatory sentences."""
    votes = vote_table(plan)
    rows: list[tuple[str, str, str | None]] = []
    node_groups = group_by_key(votes.nodes, lambda node: node.votes, MAX_LISTED_NODES)
    for names, first_node, count in node_groups:
        kind = "node" if count == 1 else f"{count} nodes"
        rows.append((names, kind, number(count if first_node.votes else 0)))
    witness = None if votes.witness_vote is None else int(votes.witness_counts)
    rows.append(
        ("Quorum witness", choice(plan.quorum.witness.type, "Witness.type"), number(witness))
    )
    if votes.taken:
        rows.append(
            ("Vote removed to keep the total odd", "automatic adjustment", number(-votes.taken))
        )
    rows.append(("Total votes", "", number(votes.total)))
    rows.append(("Votes required for quorum", "more than half", number(votes.needed)))
    rows.append(("Simultaneous vote losses tolerated", "", number(votes.may_lose)))
    columns: tuple[Column[tuple[str, str, str | None]], ...] = (
        Column("Voter", 52, lambda row: row[0]),
        Column("Type", 32, lambda row: row[1]),
        Column("Votes", 16, lambda row: row[2], "number"),
    )
    is_counted = votes.total is not None and votes.witness != "disk_only"
    sentences = votes.sentences[REPEATED_SENTENCES:] if is_counted else votes.sentences
    return VoteTables(table("Initial votes", rows, columns), sentences)


@dataclass(frozen=True, slots=True)
class VoteFailures:
    """The quorum outcome when ``min_nodes`` to ``max_nodes`` voting nodes fail.

    ``witness`` is true if the witness fails too. ``together`` is the outcome of simultaneous
    failures, and ``in_turn`` is the outcome of sequential ones.
    """

    min_nodes: int
    max_nodes: int
    witness: bool
    together: ClusterFate
    in_turn: ClusterFate


def quorum_blocks(plan: Plan) -> tuple[Text | Table | Figure, ...]:
    """Return the quorum chapter's vote table, diagram and table of tolerated failures."""
    blocks: list[Text | Table | Figure] = []
    if vote_table(plan).witness != "disk_only":
        blocks.append(Text(LEAD))
    tables = vote_tables(plan)
    blocks += [tables.votes, Text(" ".join(tables.sentences))]
    if diagram := render_diagram(plan, "quorum"):
        blocks.append(Figure(diagram, "Node and witness votes"))
    return (*blocks, quorum_outcomes(plan))


def quorum_outcomes(plan: Plan) -> Table:
    """Return a table of whether the cluster keeps quorum for each number of failed nodes.

    Each number is evaluated with and without a witness failure. The failure of all voting nodes is
    omitted.
    """
    counting = initial_votes(plan).counting
    voters = "voting node" if plan.quorum.no_vote and not counting.disk_only else "node"
    witness = "The witness disk" if counting.disk_only else "The witness"
    columns: tuple[Column[VoteFailures], ...] = (
        Column("Failure", 44, lambda failure: _describe_failure(failure, voters, witness)),
        Column("Simultaneous", 28, lambda failure: FATE_WORDS[failure.together]),
        Column("Sequential", 28, lambda failure: FATE_WORDS[failure.in_turn]),
    )
    caption = f"Quorum failure tolerance on {version(plan.oldest_version)}"
    if plan.oldest_version != plan.windows_server:
        caption += " (the oldest version in the cluster)"
    if initial_votes(plan).undecided or not plan.nodes:
        return table(caption, (), columns, empty=INCOMPLETE_HINT)

    failures = list(vote_failures(plan))
    note = ""
    if any(ClusterFate.CHANCE in (failure.together, failure.in_turn) for failure in failures):
        note = (
            "“May stop” means that the result depends on which vote the cluster has removed or "
            "on the order in which the failures occur."
        )
    empty = "The cluster stops if its only voting node fails."
    outcomes = table(caption, failures, columns, empty=empty, note=note)
    fatal_count = _failures_that_stop_pool(plan)
    if fatal_count is None:
        return outcomes
    rows = (
        _with_pool_warning(row, failure, fatal_count)
        for row, failure in zip(outcomes.rows, failures, strict=True)
    )
    return replace(outcomes, rows=tuple(rows))


def _failures_that_stop_pool(plan: Plan) -> int | None:
    """Return the fewest failed nodes that can take the pool's volumes offline, if any can."""
    for down in range(len(plan.nodes)):
        if loses_pool_volumes(plan, down):
            return down
    return None


def _with_pool_warning(
    row: tuple[TableCell, ...], failure: VoteFailures, fatal_count: int
) -> tuple[TableCell, ...]:
    """Add a warning to a row that reaches ``fatal_count`` failed nodes, which can stop the pool."""
    if failure.max_nodes < fatal_count:
        return row
    description, simultaneous, sequential = row
    if failure.together is ClusterFate.RUNS:
        simultaneous = replace(simultaneous, text=QUORUM_ONLY)
    if failure.in_turn is ClusterFate.RUNS:
        sequential = replace(sequential, text=QUORUM_ONLY)
    down = max(fatal_count, failure.min_nodes)
    note = f"Storage Spaces Direct volumes can go offline with {pluralize(down, 'node')} down."
    return replace(description, note=note), simultaneous, sequential


def vote_failures(plan: Plan) -> Iterator[VoteFailures]:
    """Yield the quorum outcomes, merging consecutive node counts that have the same result."""
    counting = initial_votes(plan).counting
    simultaneous = simultaneous_failures(counting)
    sequential = successive_failures(counting)
    voter_count = len(counting.may_vote)
    losses = [LostVotes(nodes, witness=False) for nodes in range(1, voter_count)]
    if counting.witness:
        losses += [LostVotes(nodes, witness=True) for nodes in range(voter_count)]
    groups = groupby(losses, lambda loss: (loss.witness, simultaneous[loss], sequential[loss]))
    for (witness_fails, simultaneous_fate, sequential_fate), group in groups:
        counts = [loss.nodes for loss in group]
        yield VoteFailures(
            min(counts), max(counts), witness_fails, simultaneous_fate, sequential_fate
        )


def _describe_failure(failure: VoteFailures, voters: str, witness: str) -> str:
    nodes = pluralize(failure.max_nodes, voters)
    if failure.witness and failure.min_nodes == 0:
        return f"{witness}, alone or with up to {nodes}" if failure.max_nodes else witness
    if failure.min_nodes < failure.max_nodes:
        conjunction = "or" if failure.max_nodes - failure.min_nodes == 1 else "to"
        nodes = f"{failure.min_nodes} {conjunction} {nodes}"
    return f"{witness} and {nodes}" if failure.witness else nodes
