"""Tests that the result of a check has the attributes of version 1.1.0."""

from dataclasses import replace

import clusterwright
from planner.schema import AcceptedFinding
from tests.support.builders import a_node, a_plan


def test_accepted_once_lists_acceptances_without_finding():
    plan = a_plan(a_node("HV01"))
    rule = clusterwright.check(plan).findings[0].rule
    obsolete = AcceptedFinding(rule=rule.id, subject="nodes/HV09", reason="Spare server")

    assert clusterwright.check(replace(plan, accepted=(obsolete,))).accepted_once == [obsolete]


def test_has_ended_follows_has_expired():
    finding = clusterwright.check(a_plan(a_node("HV01"))).findings[0]

    assert (finding.has_ended, replace(finding, has_expired=True).has_ended) == (False, True)
