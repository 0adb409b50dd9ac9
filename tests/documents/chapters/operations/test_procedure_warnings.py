"""Tests that a finding which makes an operating procedure dangerous is printed before it."""

from dataclasses import replace
from itertools import takewhile

import pytest

from planner.engine.designer.quick_start import quick_start
from planner.engine.documents.build_plan import build_plan
from planner.engine.documents.content.steps import Caution, StepBlock, prose
from planner.engine.rules import check
from planner.web.help.rule_examples import examples
from tests.documents.conftest import INFO

pytestmark = pytest.mark.slow

SHUTDOWN, MAINTENANCE = "Shutting down the cluster", "Updating or restarting a node"
COLD_START = "directory.cold-start-without-domain-controller"


def opening_warnings(plan, title):
    """Return the text of the warnings that precede a procedure's first action."""
    section = build_plan(plan, check(plan), INFO, "handover").sections[-1]
    procedures = {block.title: block for block in section.body if isinstance(block, StepBlock)}
    return prose(takewhile(lambda part: isinstance(part, Caution), procedures[title].body))


def old_cluster(*, controller_outside):
    plan = quick_start({"windows_server": "2008 R2", "nodes": 3, "vms": "6 x 1/2/30"})
    return replace(
        plan,
        directory=replace(
            plan.directory,
            domain_controllers=(),
            domain_controllers_outside_cluster=controller_outside,
        ),
    )


@pytest.mark.parametrize(
    ("rule_id", "title"),
    [
        (COLD_START, SHUTDOWN),
        ("directory.no-domain-controller-outside", SHUTDOWN),
        ("directory.dns-on-this-cluster-only", SHUTDOWN),
        ("domain_controllers.on-the-share-they-open", SHUTDOWN),
        ("domain_controllers.runs-here-after-all", SHUTDOWN),
        ("partitions.bitlocker-locks-out-directory", SHUTDOWN),
        ("smb.server-on-the-cluster", SHUTDOWN),
        ("witness.share-on-the-cluster", SHUTDOWN),
        ("witness.share-on-the-cluster", MAINTENANCE),
        ("directory.domain-controllers-on-one-node", MAINTENANCE),
    ],
)
def test_procedure_opens_with_the_finding_that_makes_it_dangerous(rule_id, title):
    example = examples()[rule_id][0]
    faulty, sound = example.plan(example.fails), example.plan(example.passes)
    messages = {finding.rule.id: finding.message for finding in check(faulty).findings}

    assert messages[rule_id] in opening_warnings(faulty, title)
    assert messages[rule_id] not in opening_warnings(sound, title)


@pytest.mark.parametrize("controller_outside", [True, False, None])
def test_shutdown_of_2008r2_is_safe_only_with_a_known_external_controller(controller_outside):
    warnings = opening_warnings(old_cluster(controller_outside=controller_outside), SHUTDOWN)

    assert ("domain controller" in warnings) is (not controller_outside)
    assert "Not set" not in warnings


def test_maintenance_that_stops_the_cluster_gets_the_warnings_of_a_shutdown():
    plan = old_cluster(controller_outside=False)
    single_node = replace(plan, nodes=plan.nodes[:1])

    assert "domain controller" in opening_warnings(single_node, MAINTENANCE)
    assert "domain controller" not in opening_warnings(plan, MAINTENANCE)
