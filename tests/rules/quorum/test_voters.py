import pytest

from planner.engine.rules import RULES, Problem
from planner.engine.rules.checks.quorum.voters import (
    taken_without_second_site,
    too_few_for_failures,
)
from planner.engine.schema import CapacityPolicy, Quorum, Site, Witness
from tests.support.builders import a_node, a_plan

NAMES = ("HV01", "HV02", "HV03", "HV04", "HV05")


def voting(nodes, *no_vote, witness="none", failures=1, dynamic=False, **values):
    """Return a plan with ``nodes`` nodes, where the nodes in ``no_vote`` have no quorum vote.

    ``failures`` is the number of node failures to tolerate, and ``dynamic`` turns on dynamic
    quorum.
    """
    quorum = Quorum(witness=Witness(type=witness), no_vote=no_vote, dynamic_quorum=dynamic)
    policy = CapacityPolicy(node_failures_to_tolerate=failures)
    return a_plan(*map(a_node, NAMES[:nodes]), quorum=quorum, capacity=policy, **values)


@pytest.mark.parametrize(
    ("plan", "none", "one"),
    [
        (voting(2), True, True),
        (voting(1), True, False),
        (voting(0), False, False),
        (voting(2, witness="disk_only"), False, False),
    ],
    ids=["two nodes", "one node", "no node", "the disk decides"],
)
def test_node_vote_rules_do_not_apply_with_too_few_nodes_or_disk_only_quorum(plan, none, one):
    assert RULES["voters.none-left"].applies(plan) is none
    assert RULES["voters.one-left"].applies(plan) is one


TWO_SITES = (Site(name="A"), Site(name="B"))
WITH_WITNESS_SITE = (Site(name="A"), Site(name="W", witness_only=True))


@pytest.mark.parametrize(
    ("plan", "found"),
    [
        (voting(3, "HV03"), True),
        (voting(3, "HV03", sites=WITH_WITNESS_SITE), True),
        (voting(3, "HV03", sites=TWO_SITES), False),
    ],
    ids=["no sites", "one site of nodes", "two sites"],
)
def test_node_without_quorum_vote_is_reported_in_single_site_cluster(plan, found):
    message = "The plan removes the quorum vote from HV03, but the cluster has only one site."

    assert list(taken_without_second_site(plan)) == ([Problem("quorum", message)] if found else [])


@pytest.mark.parametrize(
    ("nodes", "witness", "failures", "may_lose"),
    [
        (3, "none", 1, None),
        (3, "none", 2, "1 vote"),
        (4, "none", 2, "1 vote"),
        (4, "disk", 2, None),
        (5, "none", 3, "2 votes"),
        (5, "none", 5, None),
        (4, None, 2, None),
    ],
    ids=[
        "3 lose 1",
        "3 lose 2",
        "4 lose 2",
        "4 and a witness lose 2",
        "5 lose 3",
        "all nodes lost",
        "witness open",
    ],
)
def test_quorum_surviving_fewer_failures_than_planned_is_reported(
    nodes, witness, failures, may_lose
):
    plan = voting(nodes, witness=witness, failures=failures)

    tolerated = "1 node failure" if failures == 1 else f"{failures} node failures"
    assert list(too_few_for_failures(plan)) == [
        Problem(
            "quorum",
            f"The cluster must tolerate {tolerated}, but it can lose only {each} without "
            "losing quorum.",
        )
        for each in filter(None, [may_lose])
    ]


@pytest.mark.parametrize(
    ("plan", "applies"),
    [
        (voting(3), True),
        (voting(2), False),
        (voting(3, "HV01"), False),
        (voting(3, dynamic=True), False),
        (voting(3, dynamic=True, windows_server="2008r2"), True),
        (voting(3, witness="disk_only"), False),
    ],
    ids=[
        "static",
        "two nodes",
        "a vote taken",
        "dynamic",
        "dynamic in 2008 R2",
        "the disk decides",
    ],
)
def test_too_few_votes_rule_applies_only_to_static_quorum_with_more_than_two_nodes(plan, applies):
    assert RULES["voters.too-few-for-failures"].applies(plan) is applies
