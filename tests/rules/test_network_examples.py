"""Tests of the network rules on complete example plans.

Valid plans get no findings, and every network fault of the broken plan is found.
"""

import json
from dataclasses import replace

import pytest

from planner.engine.rules import RULES, Level, Unknown
from tests.support.builders import EXAMPLES, example

MODULES = {
    "adapters",
    "addresses",
    "aggregation",
    "bandwidth",
    "cabling",
    "heartbeat",
    "network",
    "rdma",
    "redundancy",
    "roce",
    "roles",
    "routing",
    "sites",
    "sr_iov",
    "subnets",
    "teams",
    "traffic",
    "uplinks",
}
FAULTS = [
    fault
    for fault in json.loads((EXAMPLES / "expected" / "broken-everything.json").read_text("utf-8"))
    if fault["domain"] == "network"
]


def an_example(name):
    return example(name)


def findings(plan):
    """Return (rule, level, subject) for every finding of the network rules."""
    found = []
    for rule in RULES.values():
        applies = rule.id.partition(".")[0] in MODULES and rule.applies(plan)
        for each in rule.check(plan) if applies else ():
            if isinstance(each, Unknown):
                found.append((rule, Level.UNKNOWN, each.subject))
            elif level := rule.level_for(each.version or plan.windows_server):
                found.append((rule, level, each.subject))
    return found


def in_short(found):
    return [(rule.id, str(level), subject) for rule, level, subject in found]


@pytest.mark.parametrize(
    "name",
    ["article-3nic-iscsi", "article-fc", "fc-8node-2025", "iscsi-6node-2022", "s2d-4node-2022"],
)
def test_network_rules_report_no_fault_on_valid_examples(name):
    shared_csv_network = [("roles.no-csv-network", "advice", "networks/Heartbeat")]
    expected = shared_csv_network if name.startswith("article") else []

    assert in_short(findings(an_example(name))) == expected


@pytest.mark.parametrize("version", ["2008r2", "2012"])
def test_two_nic_lab_example_gets_one_finding_for_iscsi_sharing_heartbeat_network(version):
    plan = replace(an_example("article-2nic-lab"), windows_server=version)

    about_private = [each for each in in_short(findings(plan)) if each[2] == "networks/Private"]

    assert about_private == [("traffic.iscsi-with-heartbeat", "risk", "networks/Private")]


@pytest.mark.parametrize("fault", FAULTS, ids=lambda fault: fault["fault"])
def test_network_rules_find_every_fault_of_broken_example(fault):
    wanted = (fault["subject"], *fault.get("other_subjects", ()))

    hits = [
        rule.id
        for rule, level, subject in findings(an_example("broken-everything"))
        if any(subject == each or subject.startswith(f"{each}/") for each in wanted)
        and level.rank <= Level(fault["minimum_level"]).rank
        and set(rule.facts) & set(fault["facts"])
    ]

    assert hits != []
