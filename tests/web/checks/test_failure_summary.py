"""Tests for the headline and the figures that sum up a simulated failure."""

from dataclasses import replace

import pytest

from planner.engine.analysis.failures import failure_matrix, parse_components, simulate_failure
from planner.engine.rules import check
from planner.engine.schema import Quorum, Witness
from planner.web.checks.failure_outcome import intact_outcome
from planner.web.checks.failure_summary import explanation, figures, headline, intact_summary
from tests.support.builders import a_node, a_plan, a_vm, example


def cluster(*vms, nodes=3):
    hosts = [a_node(f"HV{number:02}", memory_gib=72) for number in range(1, nodes + 1)]
    quorum = Quorum(witness=Witness(type="cloud"))
    return a_plan(*hosts, vms=vms, windows_server="2022", quorum=quorum)


def intact_headline(plan):
    return intact_summary(plan, simulate_failure(plan, ()), failure_matrix(plan), check(plan))[0]


def summary(plan, parts):
    failure = simulate_failure(plan, parse_components(plan, parts))
    return headline(plan, failure), [value for value, _ in figures(plan, failure)]


@pytest.mark.parametrize(
    ("parts", "title", "values"),
    [
        ("node:HV01", "6 VMs restart on HV02", ["6", "6", "0", "Kept"]),
        ("witness", "No VM is affected", ["12", "0", "0", "Kept"]),
        ("array:SAN01", "All VMs stop", ["0", "0", "12", "Kept"]),
        ("node:HV01,witness", "The cluster loses quorum and stops", ["0", "0", "12", "Lost"]),
        ("rack:R1", "The cluster stops", ["0", "0", "12", "Lost"]),
        (
            "switch:SW-LAN",
            "Users cannot reach any VM",
            ["12", "0", "0", "12", "Kept"],
        ),
        ("nic:HV01/iSCSI", "6 VMs use redirected storage access", ["12", "0", "0", "Kept"]),
    ],
)
def test_summary_states_the_worst_results(parts, title, values):
    assert summary(example("article-3nic-iscsi"), parts) == (title, values)


def test_summary_counts_vms_that_do_not_fit_before_those_that_restart():
    plan = cluster(a_vm("WEB", count=6, memory_gib=20), nodes=2)
    smaller = cluster(a_vm("WEB", count=4, memory_gib=20), nodes=2)

    assert summary(plan, "node:HV01") == ("3 VMs stay down", ["3", "0", "3", "Kept"])
    assert summary(smaller, "node:HV01") == (
        "1 VM stays down, and 1 VM restarts on HV02",
        ["2", "1", "1", "Kept"],
    )


def test_headline_counts_the_nodes_when_vms_restart_on_many():
    plan = cluster(a_vm("WEB", count=30, memory_gib=4), nodes=6)

    assert summary(plan, "node:HV01")[0] == "5 VMs restart on 5 nodes"


def test_headline_does_not_blame_failure_for_vm_that_never_fits():
    plan = cluster(a_vm("WEB", count=3, memory_gib=8), a_vm("HUGE", memory_gib=500))

    assert summary(plan, "witness") == ("No VM is affected", ["3", "0", "1", "Kept"])
    assert intact_headline(plan) == "1 VM cannot run, even without a failure"


def test_missing_vm_size_is_reported_as_unknown_instead_of_zero():
    plan = cluster(a_vm("WEB", memory_gib=None))

    assert summary(plan, "node:HV01") == (
        "The impact on the VMs is not known yet",
        ["Unknown", "Unknown", "Unknown", "Kept"],
    )
    assert intact_headline(plan) == "The impact on the VMs is not known yet"


def test_plan_without_vms_counts_nodes():
    assert summary(cluster(), "node:HV01") == ("The cluster keeps running", ["2 of 3", "Kept"])


def test_explanation_gives_the_reason_unless_it_would_repeat_the_headline():
    plan = example("article-3nic-iscsi")
    node, switch = (
        simulate_failure(plan, parse_components(plan, part))
        for part in ("node:HV01", "switch:SW-STO")
    )

    assert explanation(plan, node).startswith("Their users lose unsaved work")
    assert explanation(plan, switch) == "HV01 and HV02 can reach SAN01 only through SW-STO."


@pytest.mark.parametrize(
    ("memory_gib", "title"),
    [
        (8, "The cluster survives any single failure"),
        (60, "No single failure causes an outage"),
        (500, "No VM can run"),
    ],
)
def test_intact_summary_states_the_worst_single_failure(memory_gib, title):
    plan = cluster(a_vm("WEB", count=3, memory_gib=memory_gib))

    assert intact_headline(plan) == title


@pytest.mark.parametrize(
    ("nodes", "memory_gib", "sign"),
    [(3, 8, "pass"), (3, 60, "warn"), (1, 8, "fail"), (3, 500, "fail"), (3, None, "")],
)
def test_color_of_intact_summary_follows_the_worst_single_failure(nodes, memory_gib, sign):
    plan = cluster(a_vm("WEB", count=3, memory_gib=memory_gib), nodes=nodes)

    assert intact_outcome(plan, failure_matrix(plan), check(plan))["sign"] == sign


def test_intact_cluster_names_the_value_that_an_unknown_failure_depends_on():
    plan = example("iscsi-6node-2022")
    plan = replace(plan, nodes=tuple(replace(each, rack=None) for each in plan.nodes))

    outcome = intact_outcome(plan, failure_matrix(plan), check(plan))

    assert ("nodes/CHV-N01", "rack") in outcome["missing"]
    assert outcome["figures"][-1] == ("Achieved", "quorum")
