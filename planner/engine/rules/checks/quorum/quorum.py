"""Rules about quorum votes: the need for a witness, dynamic quorum and the balance of sites."""

from collections import Counter
from collections.abc import Iterator

from planner.engine.analysis.quorum.votes import vote_table
from planner.engine.core.paths import path
from planner.engine.core.plan import Plan, at_least
from planner.engine.core.text.formatting import join_names, pluralize
from planner.engine.rules.base import Level, Problem, Unknown, rule, since, until
from planner.engine.rules.checks.quorum.voters import possible_sites, voting_sites
from planner.engine.rules.facts import source


def _more_than_two_nodes(plan: Plan) -> bool:
    return len(plan.nodes) > 2


@rule(
    Level.UNSUPPORTED,
    title="Quorum witness not set",
    why=(
        "The witness determines which failures the cluster can survive, and Microsoft requires "
        "one for a two-node cluster."
    ),
    remedy=(
        "Set “Quorum witness” to a witness type, such as “Disk”, “File share” or “Cloud”. A cloud "
        "witness requires Windows Server 2016 or later."
    ),
    source=source("W-S2DQ"),
    facts=("QRM-02", "QRM-03", "QRM-04"),
    tests=("CLU-06",),
)
def witness_undecided(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report an open question if the witness type is not set."""
    if plan.quorum.witness.type is None:
        yield Unknown("quorum", "witness/type")


@rule(
    since("2016", Level.UNSUPPORTED, before=Level.RISK),
    title="Two-node cluster without a witness",
    why=(
        "Without a witness, the unexpected failure of one node can stop a two-node cluster. "
        "Microsoft's current guidance requires one, and its guidance for older versions recommends "
        "it."
    ),
    remedy="Add a quorum witness that does not depend on either node.",
    source=source("W-S2DQ"),
    more_sources=(source("W-QRM"),),
    facts=("QRM-04", "S2D-23"),
    tests=("CLU-06",),
    applies=lambda plan: len(plan.nodes) == 2,
)
def two_nodes_alone(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report a two-node cluster without a witness.

    Another rule reports an open question if the witness type is not set.
    """
    if plan.quorum.witness.type == "none":
        names = join_names(node.name for node in plan.nodes)
        yield Problem("quorum", f"The two-node cluster ({names}) has no quorum witness.")


@rule(
    until("2012", Level.RISK),
    title="Even number of votes without a witness",
    why=(
        "If the votes are split evenly, neither half of the cluster has a majority, so the "
        "cluster stops."
    ),
    remedy="Add a quorum witness.",
    source=source("W-QWHAT"),
    facts=("QRM-02",),
    tests=("CLU-06",),
    applies=_more_than_two_nodes,
)
def even_votes(plan: Plan) -> Iterator[Problem | Unknown]:
    node_votes = vote_table(plan).node_votes
    if plan.quorum.witness.type == "none" and node_votes % 2 == 0:
        message = (
            f"The nodes have an even number of votes ({node_votes}), and there is no witness to "
            "break a tie."
        )
        yield Problem("quorum", message, plan.oldest_version)


@rule(
    since("2012r2", Level.RISK),
    title="No quorum witness",
    why=(
        "A witness provides an additional vote that can keep the cluster running after a failure. "
        "Microsoft recommends always configuring one in Windows Server 2012 R2 and later, where "
        "the cluster manages that vote automatically."
    ),
    remedy="Add a quorum witness, regardless of the number of nodes.",
    source=source("W-WIT"),
    more_sources=(source("W-QWHAT"), source("W-S2DQ")),
    source_note=(
        "Microsoft's Storage Spaces Direct documentation says that a witness is unnecessary with "
        "five or more nodes."
    ),
    facts=("QRM-03",),
    tests=("CLU-06",),
    applies=_more_than_two_nodes,
)
def no_witness(plan: Plan) -> Iterator[Problem | Unknown]:
    if plan.quorum.witness.type == "none":
        may_lose = vote_table(plan).may_lose
        tolerance = (
            f"can lose no more than {pluralize(may_lose, 'vote')} at a time"
            if may_lose
            else "cannot survive the loss of a single vote"
        )
        message = f"The {len(plan.nodes)}-node cluster has no quorum witness and {tolerance}."
        yield Problem("quorum", message)


@rule(
    until("2012", Level.ADVICE),
    title="Witness results in an even number of votes",
    why=(
        "Microsoft recommends an odd total number of votes. If the number of node votes is already "
        "odd, a witness only raises the number of votes needed for a majority."
    ),
    remedy="Remove the witness, unless the cluster will have an even number of node votes.",
    source=source("W-QRM"),
    facts=("QRM-02",),
    tests=("CLU-06",),
    applies=lambda plan: plan.quorum.witness.type in ("disk", "file_share") and bool(plan.nodes),
)
def needless_witness(plan: Plan) -> Iterator[Problem | Unknown]:
    table = vote_table(plan)
    if table.node_votes % 2 and not at_least(plan.oldest_version, "2012r2"):
        message = (
            f"The nodes have {pluralize(table.node_votes, 'vote')}, so the witness brings the "
            f"total to an even number ({table.total})."
        )
        yield Problem("quorum", message, plan.oldest_version)


@rule(
    Level.RISK,
    title="Disk-only quorum",
    why="If the quorum disk fails, the entire cluster stops.",
    remedy="Change the quorum configuration to node majority with a disk witness.",
    source=source("W-QRM"),
    facts=("QRM-05",),
    tests=("CLU-06",),
)
def disk_only(plan: Plan) -> Iterator[Problem | Unknown]:
    if plan.quorum.witness.type == "disk_only":
        yield Problem(
            "quorum",
            "Only the quorum disk has a vote, so the cluster depends entirely on that disk.",
        )


@rule(
    since("2012", Level.RISK),
    title="Dynamic quorum disabled",
    why=(
        "Dynamic quorum keeps the cluster running through successive node failures that would "
        "otherwise stop it, so Microsoft strongly recommends leaving it enabled."
    ),
    remedy="Enable dynamic quorum, which is the default.",
    source=source("W-QRM"),
    facts=("QRM-07",),
)
def dynamic_quorum_off(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report disabled dynamic quorum, or an open question if the setting is missing."""
    if plan.quorum.dynamic_quorum is None:
        yield Unknown("quorum", "dynamic_quorum")
    elif not plan.quorum.dynamic_quorum:
        yield Problem("quorum", "Dynamic quorum is disabled.")


@rule(
    until("2008r2", Level.ADVICE),
    title="Dynamic quorum requires Windows Server 2012 or later",
    why="Windows Server 2008 R2 does not recalculate quorum votes when nodes fail.",
    remedy="Set “Dynamic quorum” to No, and design the cluster for a fixed number of votes.",
    source=source("W-QRM"),
    source_note=(
        "The source describes dynamic quorum as an option in Windows Server 2012, the version "
        "that introduced it."
    ),
    facts=("QRM-06",),
)
def dynamic_quorum_too_early(plan: Plan) -> Iterator[Problem | Unknown]:
    if plan.quorum.dynamic_quorum:
        message = "Dynamic quorum is enabled, but Windows Server 2008 R2 does not support it."
        yield Problem("quorum", message, plan.oldest_version, names_version=True)


@rule(
    Level.RISK,
    title="Unequal number of votes per site",
    why=(
        "Automatic failover between sites needs an equal number of node votes in each site. "
        "Otherwise, the cluster can lose quorum when the site with more votes fails."
    ),
    remedy=(
        "Assign the same number of votes to each site. If one site is used only for disaster "
        "recovery, you can remove the votes from all of its nodes instead."
    ),
    source=source("W-QRM"),
    facts=("QRM-30", "QRM-31"),
    applies=lambda plan: len(possible_sites(plan)) == 2 and bool(plan.nodes),
)
def uneven_sites(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report a two-site cluster whose sites have different numbers of node votes.

    Nothing is reported if one of the sites has no votes at all.
    """
    undecided = [node for node in plan.nodes if node.site is None]
    for node in undecided:
        yield Unknown(path("nodes", node.name), "site")
    if undecided or plan.quorum.witness.type == "disk_only":
        return
    voting_nodes = {vote.name for vote in vote_table(plan).nodes if vote.votes}
    site_a, site_b = possible_sites(plan)
    votes_by_site = Counter(
        node.site.casefold() for node in plan.nodes if node.site and node.name in voting_nodes
    )
    votes_a = votes_by_site[site_a.casefold()]
    votes_b = votes_by_site[site_b.casefold()]
    if votes_a and votes_b and votes_a != votes_b:
        message = (
            f"The {site_a} site has {pluralize(votes_a, 'vote')}, but the {site_b} site has "
            f"{votes_b}."
        )
        yield Problem("quorum", message)


@rule(
    Level.RISK,
    title="Witness in the same site as cluster nodes",
    why=(
        "If the site that hosts the witness fails, the other site cannot keep the cluster running "
        "on its own."
    ),
    remedy=(
        "Move the witness to a third site, or use a cloud witness (Windows Server 2016 or later)."
    ),
    source=source("W-QRM"),
    facts=("QRM-30", "QRM-32", "QRM-23"),
    applies=lambda plan: (
        len(voting_sites(plan)) == 2 and plan.quorum.witness.type in ("file_share", "usb")
    ),
)
def witness_in_a_node_site(plan: Plan) -> Iterator[Problem | Unknown]:
    """Report a two-site cluster whose witness is in one of the two node sites.

    A disaster recovery site whose nodes have no votes does not count. Report an open question if
    the witness site is not set.
    """
    site = plan.quorum.witness.site
    if site is None:
        yield Unknown("quorum", "witness/site")
    elif site.casefold() in {name.casefold() for name in voting_sites(plan)}:
        yield Problem(
            "quorum",
            f"The quorum witness is in the same site ({site}) as some of the cluster nodes.",
        )


@rule(
    until("2008r2", Level.ADVICE),
    title="Node votes removed on Windows Server 2008 R2",
    why="Windows Server 2008 R2 requires a hotfix before you can remove a node's vote.",
    remedy="Install KB2494036 on every node before you remove votes.",
    source=source("KB2494036"),
    facts=("QRM-31",),
)
def votes_need_a_hotfix(plan: Plan) -> Iterator[Problem | Unknown]:
    if plan.quorum.no_vote:
        message = (
            f"The plan removes the quorum vote from {join_names(plan.quorum.no_vote)}, but Windows "
            "Server 2008 R2 requires a hotfix to change node votes."
        )
        yield Problem("quorum", message, plan.oldest_version, names_version=True)
