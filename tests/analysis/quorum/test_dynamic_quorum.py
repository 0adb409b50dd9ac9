"""Tests of dynamic quorum and of cluster partitions in each Windows Server version.

They include every cell of Microsoft's table of the node failures that a cluster survives (QRM-08 in
the project's index of documented facts).
"""

from itertools import combinations

import pytest

from planner.engine.analysis.quorum.dynamic_quorum import (
    Partition,
    initial_votes,
    possible_survivors,
    recount_votes,
    surviving_partition,
)
from planner.engine.schema import Quorum, Witness
from tests.support.builders import a_node, a_plan


def a_cluster(nodes, witness="none", version="2019", **values):
    quorum = Quorum(witness=Witness(type=witness), **values)
    names = (f"HV{number:02}" for number in range(1, nodes + 1))
    return initial_votes(a_plan(*map(a_node, names), windows_server=version, quorum=quorum))


def a_side(*numbers, witness=True):
    return Partition(frozenset(f"hv{number:02}" for number in numbers), witness)


def in_words(answers):
    """Return "yes" if the cluster survives in every outcome, "no" if in none, else "50:50".

    ``answers`` is the set of possible outcomes, in which ``None`` means that the cluster stops.
    """
    if None not in answers:
        return "yes"
    return "no" if answers == {None} else "50:50"


def after_one(votes):
    return {
        answer
        for lost in votes.voters
        for answer in possible_survivors(votes, [Partition(votes.voters - {lost}, witness=True)])
    }


def after_a_second(votes):
    lost = min(votes.voters)
    side = Partition(votes.voters - {lost}, witness=True)
    return after_one(recount_votes(votes, side)) if len(side.nodes) > 1 else {None}


def after_two_at_once(votes):
    return {
        answer
        for lost in combinations(votes.voters, 2)
        for answer in possible_survivors(
            votes, [Partition(votes.voters.difference(lost), witness=True)]
        )
    }


@pytest.mark.parametrize("version", ["2012r2", "2016", "2019", "2022", "2025"])
@pytest.mark.parametrize(
    ("nodes", "witness", "one", "then_another", "two_at_once"),
    [
        (2, "none", "50:50", "no", "no"),
        (2, "cloud", "yes", "no", "no"),
        (3, "none", "yes", "50:50", "no"),
        (3, "cloud", "yes", "yes", "no"),
        (4, "none", "yes", "yes", "50:50"),
        (4, "cloud", "yes", "yes", "yes"),
        (5, "none", "yes", "yes", "yes"),
        (5, "cloud", "yes", "yes", "yes"),
        (8, "none", "yes", "yes", "yes"),
    ],
)
def test_cluster_survival_matches_microsoft_failure_matrix(
    version, nodes, witness, one, then_another, two_at_once
):
    votes = a_cluster(nodes, witness, version)

    assert in_words(after_one(votes)) == one
    assert in_words(after_a_second(votes)) == then_another
    assert in_words(after_two_at_once(votes)) == two_at_once


@pytest.mark.parametrize(
    ("version", "nodes", "witness", "votes", "needed"),
    [
        ("2008r2", 4, "none", 4, 3),
        ("2012", 4, "none", 4, 3),
        ("2012", 2, "none", 1, 1),
        ("2012r2", 4, "none", 3, 2),
        ("2012", 3, "disk", 4, 3),
        ("2012r2", 3, "disk", 3, 2),
        ("2012r2", 4, "disk", 5, 3),
    ],
)
def test_initial_votes_depend_on_version_nodes_and_witness(version, nodes, witness, votes, needed):
    found = a_cluster(nodes, witness, version)

    assert (found.total, found.needed) == (votes, needed)


@pytest.mark.parametrize(
    ("version", "answers"),
    [("2008r2", {None}), ("2012", {None}), ("2012r2", {0, 1}), ("2025", {0, 1})],
)
def test_even_split_without_witness_survives_only_since_2012_r2(version, answers):
    votes = a_cluster(4, version=version)

    assert possible_survivors(votes, [a_side(1, 2), a_side(3, 4)]) == answers


def test_partition_that_reaches_witness_survives_even_split():
    votes = a_cluster(4, "file_share")

    assert surviving_partition(votes, [a_side(1, 2, witness=False), a_side(3, 4)]) == 1
    assert possible_survivors(votes, [a_side(1, 2), a_side(3, 4)]) == {0, 1}
    assert (
        surviving_partition(votes, [a_side(1, 2, witness=False), a_side(3, 4, witness=False)])
        is None
    )


def test_votes_are_not_adjusted_after_failures_when_dynamic_quorum_is_off():
    votes = a_cluster(5, "none", dynamic_quorum=False)
    after = recount_votes(votes, a_side(1, 2, 3))

    assert after == votes
    assert surviving_partition(after, [a_side(1, 2)]) is None


def down_to_one(nodes, witness, version):
    """Return the votes that remain after all nodes but one have failed, one at a time."""
    votes = a_cluster(nodes, witness, version)
    for left in range(nodes - 1, 0, -1):
        side = a_side(*range(1, left + 1))
        assert surviving_partition(votes, [side]) == 0
        votes = recount_votes(votes, side)
    return votes


@pytest.mark.parametrize("version", ["2012r2", "2016", "2019", "2022", "2025"])
@pytest.mark.parametrize("nodes", [2, 3, 4, 5])
def test_last_running_node_stops_when_it_cannot_reach_witness(version, nodes):
    votes = down_to_one(nodes, "disk", version)

    assert (votes.total, votes.needed, votes.witness) == (3, 2, True)
    assert surviving_partition(votes, [a_side(1)]) == 0
    assert surviving_partition(votes, [a_side(1, witness=False)]) is None


def test_rejoining_node_regains_its_vote():
    votes = recount_votes(down_to_one(4, "cloud", "2022"), a_side(1, 3))

    assert (votes.total, votes.needed, votes.voters) == (3, 2, {"hv01", "hv03"})


def test_single_node_cluster_survives_without_witness():
    assert surviving_partition(a_cluster(1, "disk"), [a_side(1, witness=False)]) == 0


def test_failed_witness_keeps_its_vote_in_2012_but_not_2012_r2():
    left = a_side(1, 2, witness=False)

    assert recount_votes(a_cluster(2, "disk", "2012"), left).total == 3
    assert recount_votes(a_cluster(2, "disk", "2012r2"), left).total == 1


def test_disk_only_quorum_depends_solely_on_disk_access():
    votes = a_cluster(3, "disk_only", "2008r2")

    assert surviving_partition(votes, [a_side(1)]) == 0
    assert surviving_partition(votes, [a_side(1, 2, 3, witness=False)]) is None
    assert possible_survivors(votes, [a_side(1), a_side(2, 3)]) == {0, 1}


def test_nodes_without_votes_cannot_keep_quorum():
    votes = a_cluster(4, "none", no_vote=("HV03", "hv04"))

    assert votes.voters == {"hv01", "hv02"}
    assert surviving_partition(votes, [a_side(3, 4)]) is None
    assert (
        surviving_partition(a_cluster(2, "disk", no_vote=("HV01", "HV02")), [a_side(1, 2)]) is None
    )


def test_unset_witness_type_is_reported_as_missing():
    assert a_cluster(2, None).undecided == (("quorum", "witness/type"),)


def test_oldest_node_version_determines_vote_counting():
    nodes = (a_node("HV01"), a_node("HV02"), a_node("HV03"), a_node("HV04", windows_server="2012"))
    votes = initial_votes(a_plan(*nodes, quorum=Quorum(witness=Witness(type="none"))))

    assert (votes.total, votes.needed) == (4, 3)
