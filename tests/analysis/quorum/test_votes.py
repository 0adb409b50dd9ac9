import pytest

from planner.engine.analysis.quorum.votes import NodeVote, vote_table
from planner.engine.schema import Quorum, Witness
from tests.support.builders import a_node, a_plan


def a_cluster(nodes, witness, version="2019", **values):
    quorum = Quorum(witness=Witness(type=witness), **values)
    names = (f"HV{number:02}" for number in range(1, nodes + 1))
    return a_plan(*map(a_node, names), windows_server=version, quorum=quorum)


@pytest.mark.parametrize(
    ("nodes", "witness", "version", "total", "needed", "may_lose"),
    [
        (2, "none", "2008r2", 2, 2, 0),
        (2, "disk", "2008r2", 3, 2, 1),
        (3, "none", "2008r2", 3, 2, 1),
        (3, "disk", "2008r2", 4, 3, 1),
        (3, "disk", "2012", 4, 3, 1),
        (3, "disk", "2012r2", 3, 2, 1),
        (4, "none", "2012", 4, 3, 1),
        (4, "none", "2019", 3, 2, 1),
        (4, "cloud", "2019", 5, 3, 2),
        (5, "file_share", "2019", 5, 3, 2),
        (6, "usb", "2019", 7, 4, 3),
        (4, "disk_only", "2008r2", 1, 1, 0),
    ],
)
def test_vote_totals_depend_on_nodes_witness_and_version(
    nodes, witness, version, total, needed, may_lose
):
    table = vote_table(a_cluster(nodes, witness, version))

    assert (table.total, table.needed, table.may_lose) == (total, needed, may_lose)


def test_witness_keeps_its_vote_when_dynamic_quorum_is_off():
    on = vote_table(a_cluster(3, "disk", dynamic_quorum=True))
    off = vote_table(a_cluster(3, "disk", dynamic_quorum=False))

    assert (on.witness_vote, on.witness_counts, on.total) == (1, False, 3)
    assert (off.witness_vote, off.witness_counts, off.total) == (1, True, 4)


def test_removed_node_vote_is_not_counted():
    table = vote_table(a_cluster(3, "disk", no_vote=("hv03",)))

    assert table.nodes == (NodeVote("HV01", True), NodeVote("HV02", True), NodeVote("HV03", False))
    assert (table.node_votes, table.total) == (2, 3)


def test_oldest_node_version_determines_vote_total():
    plan = a_plan(
        a_node("HV01"),
        a_node("HV02"),
        a_node("HV03", windows_server="2012"),
        quorum=Quorum(witness=Witness(type="disk")),
    )

    assert vote_table(plan).total == 4


def test_vote_totals_are_unknown_when_witness_is_not_set():
    table = vote_table(a_cluster(2, None))

    assert (table.total, table.needed, table.may_lose, table.witness_vote) == (None,) * 4
    assert table.undecided == (("quorum", "witness/type"),)
    assert vote_table(a_plan()).undecided == (("", "nodes"), ("quorum", "witness/type"))


RECOUNT = (
    "Dynamic quorum recalculates votes when nodes fail one at a time. It does not protect against "
    "losing a majority of the votes at once."
)


@pytest.mark.parametrize(
    ("plan", "sentences"),
    [
        (
            a_cluster(4, "cloud"),
            (
                "The cluster has 4 node votes and 1 witness vote. Quorum requires 3 of 5 votes.",
                "The cluster can lose 2 votes at the same time and still maintain quorum.",
                RECOUNT,
                "If only one node remains, the cluster stops when the witness fails.",
            ),
        ),
        (
            a_cluster(3, "disk"),
            (
                "The cluster has 3 node votes and 0 witness votes. Quorum requires 2 of 3 votes.",
                "The cluster can lose 1 vote and still maintain quorum.",
                (
                    "With dynamic witness, the witness has no vote while the number of node votes "
                    "is odd. It gets a vote when a node leaves the cluster."
                ),
                RECOUNT,
                "If only one node remains, the cluster stops when the witness fails.",
            ),
        ),
        (
            a_cluster(2, "none"),
            (
                (
                    "The cluster has 2 node votes, minus 1 that is removed to keep the total odd. "
                    "Quorum requires 1 of 1 vote."
                ),
                "The cluster cannot lose any votes without losing quorum.",
                RECOUNT,
                (
                    "With two node votes and no witness, the cluster removes one node's vote. The "
                    "cluster survives if that node fails, but not if the other node fails."
                ),
            ),
        ),
        (
            a_cluster(4, "none", dynamic_quorum=False),
            (
                "The cluster has 4 node votes. Quorum requires 3 of 4 votes.",
                "The cluster can lose 1 vote and still maintain quorum.",
                (
                    "Dynamic quorum is disabled, so a failed node still counts toward the total "
                    "number of votes."
                ),
            ),
        ),
        (
            a_cluster(2, "disk", "2008r2"),
            (
                "The cluster has 2 node votes and 1 witness vote. Quorum requires 2 of 3 votes.",
                "The cluster can lose 1 vote and still maintain quorum.",
                (
                    "Windows Server 2008 R2 does not recalculate votes, so a failed node still "
                    "counts toward the total."
                ),
            ),
        ),
        (
            a_cluster(2, "disk_only", "2008r2"),
            (
                (
                    "Only the witness disk has a vote. The cluster keeps running as long as at "
                    "least one node can access the disk, and it stops if the disk fails."
                ),
            ),
        ),
        (
            a_cluster(2, None),
            (
                "The quorum witness is not set. Adding a witness will change the vote count.",
                RECOUNT,
            ),
        ),
    ],
    ids=["even", "odd", "two alone", "static", "2008 R2", "disk only", "open"],
)
def test_vote_table_explains_each_quorum_configuration(plan, sentences):
    assert vote_table(plan).sentences == sentences


def test_vote_table_explains_tiebreaker_for_even_nodes_without_witness():
    last = vote_table(a_cluster(4, "none")).sentences[-1]

    assert last == (
        "With an even number of votes and no witness, the cluster removes one vote so that half "
        "of the nodes keep running after a 50/50 split."
    )
