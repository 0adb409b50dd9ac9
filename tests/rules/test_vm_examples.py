"""Tests of the VM rules on complete example plans.

Valid plans get no findings, and the broken plan gets exactly the expected ones.
"""

import pytest

from planner.engine.rules import check
from tests.support.builders import example

MODULES = {
    "controllers",
    "disks",
    "dynamic_memory",
    "guest_networks",
    "guests",
    "owners",
    "processors",
    "sr_iov",
    "start_order",
    "vms",
}


def found(name):
    """Return (rule ID, level, subject) for each finding of the VM rules on an example plan."""
    report = check(example(name))
    mine = (f for f in report.findings if f.rule.id.partition(".")[0] in MODULES)
    return {(f.rule.id, str(f.level), f.subject) for f in mine}


@pytest.mark.parametrize(
    "name",
    ["article-3nic-iscsi", "article-fc", "fc-8node-2025", "iscsi-6node-2022", "s2d-4node-2022"],
)
def test_vm_rules_report_nothing_on_valid_examples(name):
    assert found(name) == set()


def test_vm_rules_that_cite_no_documented_fact_find_expected_faults_in_broken_example():
    expected = {
        ("guests.not-on-an-external-switch", "risk", "vms/WEB"),
        ("vms.not-highly-available", "advice", "vms/CLUSTER_PRODUCTION_1"),
        ("processors.more-vcpus-than-any-node", "blocker", "vms/BIGDATA"),
        ("disks.vhd-on-generation-2", "blocker", "vms/APP01/disks/System"),
    }

    names = {rule_id for rule_id, _, _ in expected}
    assert {each for each in found("broken-everything") if each[0] in names} == expected
