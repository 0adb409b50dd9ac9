"""Tests for the quorum outcome table, which merges adjacent failure counts with the same result."""

import pytest

from planner.engine.designer.quick_start import quick_start
from planner.engine.documents.chapters.reasoning.quorum import quorum_outcomes
from planner.engine.schema import Quorum, Witness
from tests.support.builders import a_node, a_plan


def a_cluster(nodes, witness, version="2019", **values):
    names = [f"HV{number:02}" for number in range(1, nodes + 1)]
    quorum = Quorum(witness=Witness(type=witness), **values)
    return a_plan(*map(a_node, names), windows_server=version, quorum=quorum)


@pytest.mark.parametrize(
    ("plan", "rows"),
    [
        (
            a_cluster(4, "none"),
            [
                ("1 node", "keeps running", "keeps running"),
                ("2 nodes", "may stop", "keeps running"),
                ("3 nodes", "stops", "may stop"),
            ],
        ),
        (
            a_cluster(8, "cloud"),
            [
                ("1 to 4 nodes", "keeps running", "keeps running"),
                ("5 to 7 nodes", "stops", "keeps running"),
                ("The witness, alone or with up to 3 nodes", "keeps running", "keeps running"),
                ("The witness and 4 to 6 nodes", "stops", "keeps running"),
                ("The witness and 7 nodes", "stops", "may stop"),
            ],
        ),
        (
            a_cluster(3, "disk_only", "2008r2"),
            [
                ("1 or 2 nodes", "keeps running", "keeps running"),
                ("The witness disk, alone or with up to 2 nodes", "stops", "stops"),
            ],
        ),
        (
            a_cluster(5, "none", "2008r2", no_vote=("HV05", "HV04")),
            [
                ("1 voting node", "keeps running", "keeps running"),
                ("2 voting nodes", "stops", "stops"),
            ],
        ),
    ],
    ids=["no witness", "witness", "disk only", "votes taken"],
)
def test_quorum_table_groups_failure_counts_by_outcome(plan, rows):
    assert [tuple(cell.text for cell in row) for row in quorum_outcomes(plan).rows] == rows


def test_quorum_table_is_empty_until_witness_is_set():
    plan = a_cluster(3, None)

    assert quorum_outcomes(plan).rows == ()
    assert "configure the quorum witness" in quorum_outcomes(plan).empty


def test_table_warns_where_storage_pool_stops_although_quorum_is_kept():
    plan = quick_start({"storage": "S2D", "nodes": "3"})

    one, two, *_ = quorum_outcomes(plan).rows

    assert (one[0].note, one[2].text) == ("", "keeps running")
    assert two[0].note == "Storage Spaces Direct volumes can go offline with 2 nodes down."
    assert two[2].text == "keeps quorum only"
