"""Rules about node votes, and how many failures quorum tolerates."""

from collections.abc import Iterator

from planner.engine.analysis.quorum.dynamic_quorum import dynamic_quorum
from planner.engine.analysis.quorum.votes import vote_table
from planner.engine.core.hardware.rooms import node_sites
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import join_names, pluralize
from planner.engine.rules.base import Level, Problem, Unknown, rule, since
from planner.engine.rules.facts import source


def possible_sites(plan: Plan) -> list[str]:
    """Return the names of the sites that contain nodes.

    If any node's site is not set, return all sites that are not witness-only.
    """
    if plan.nodes and all(node.site for node in plan.nodes):
        return node_sites(plan)
    return [site.name for site in plan.sites if not site.witness_only]


def voting_sites(plan: Plan) -> list[str]:
    """Return the names of the sites that contain at least one node with a quorum vote.

    The nodes in a disaster recovery site may have no votes. If there are no nodes or a voting
    node's site is not set, return all of ``possible_sites``.
    """
    voter_names = {vote.name for vote in vote_table(plan).nodes if vote.votes}
    voters = [node for node in plan.nodes if node.name in voter_names]
    sites = possible_sites(plan)
    if not plan.nodes or not all(node.site for node in voters):
        return sites
    sites_with_votes = {node.site.casefold() for node in voters if node.site}
    return [site for site in sites if site.casefold() in sites_with_votes]


def _nodes_vote(plan: Plan) -> bool:
    return bool(plan.nodes) and plan.quorum.witness.type != "disk_only"


@rule(
    Level.BLOCKER,
    title="No node has a vote",
    why="A cluster needs at least one voting node to reach quorum, even if it has a witness.",
    remedy="Give every node a quorum vote.",
    source=source("PRACTICE"),
    facts=("QRM-01",),
    applies=_nodes_vote,
)
def none_left(plan: Plan) -> Iterator[Problem | Unknown]:
    if not vote_table(plan).node_votes:
        message = (
            f"The plan removes the quorum vote from every node ({join_names(plan.quorum.no_vote)})."
        )
        yield Problem("quorum", message)


@rule(
    Level.RISK,
    title="Only one node has a vote",
    why="If the only voting node fails, the entire cluster stops.",
    remedy="Give at least three nodes a quorum vote (both nodes in a two-node cluster).",
    source=source("DERIVED"),
    facts=("QRM-01",),
    applies=lambda plan: _nodes_vote(plan) and len(plan.nodes) > 1,
)
def one_left(plan: Plan) -> Iterator[Problem | Unknown]:
    voting = [node.name for node in vote_table(plan).nodes if node.votes]
    if len(voting) == 1:
        yield Problem("quorum", f"{voting[0]} is the only node with a quorum vote.")


@rule(
    Level.ADVICE,
    title="Node votes removed in a single-site cluster",
    why=(
        "Microsoft recommends removing node votes only for manual failover between sites, so that "
        "the nodes in the backup site do not affect quorum."
    ),
    remedy="Give every node a quorum vote, unless the nonvoting nodes are at a second site.",
    source=source("W-QRM"),
    facts=("QRM-31",),
    applies=lambda plan: bool(plan.quorum.no_vote),
)
def taken_without_second_site(plan: Plan) -> Iterator[Problem | Unknown]:
    if len(possible_sites(plan)) < 2:
        names = join_names(plan.quorum.no_vote)
        message = (
            f"The plan removes the quorum vote from {names}, but the cluster has only one site."
        )
        yield Problem("quorum", message)


@rule(
    Level.RISK,
    title="Quorum tolerates fewer failures than planned",
    why=(
        "If quorum is lost, the cluster stops even if the remaining nodes have enough capacity to "
        "run the VMs."
    ),
    remedy=(
        "Add a witness, enable dynamic quorum (Windows Server 2012 or later), or plan for fewer "
        "node failures."
    ),
    source=source("DERIVED"),
    facts=("QRM-01", "QRM-06"),
    applies=lambda plan: (
        len(plan.nodes) > 2
        and _nodes_vote(plan)
        and not plan.quorum.no_vote
        and not dynamic_quorum(plan)
    ),
)
def too_few_for_failures(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report a cluster that would lose quorum within the node failures it must tolerate.

    Clusters with dynamic quorum are exempt because nodes can then fail one after another. Plans
    that remove node votes are skipped because the result depends on which node fails. Two-node
    clusters have their own rule.
    """
    may_lose = vote_table(plan).may_lose
    failures = plan.capacity.node_failures_to_tolerate
    if may_lose is not None and may_lose < failures < len(plan.nodes):
        message = (
            f"The cluster must tolerate {pluralize(failures, 'node failure')}, but it can lose "
            f"only {pluralize(may_lose, 'vote')} without losing quorum."
        )
        yield Problem("quorum", message)


@rule(
    since("2012", Level.ADVICE),
    title="Simultaneous node failures can cause quorum loss",
    why=(
        "Dynamic quorum can adjust the votes when nodes fail one at a time, but the cluster stops "
        "if it loses its majority all at once."
    ),
    remedy=(
        "Add a witness or another node, or accept that the cluster will stop if too many nodes "
        "fail at the same time."
    ),
    source=source("W-QRM"),
    facts=("QRM-08", "QRM-06"),
    applies=lambda plan: len(plan.nodes) > 2 and _nodes_vote(plan) and dynamic_quorum(plan),
)
def only_one_after_another(plan: Plan) -> Iterator[Problem | Unknown]:
    may_lose = vote_table(plan).may_lose
    failures = plan.capacity.node_failures_to_tolerate
    if may_lose is not None and may_lose < failures < len(plan.nodes) and not plan.quorum.no_vote:
        message = (
            f"The cluster must tolerate {pluralize(failures, 'node failure')}, but it can lose "
            f"only {pluralize(may_lose, 'vote')} at a time without losing quorum."
        )
        yield Problem("quorum", message)
