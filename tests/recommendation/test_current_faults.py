"""An assessment starts with what is broken, and promises nothing that relies on it."""

from dataclasses import replace

import pytest

from planner.cli import main
from planner.engine import plan_json
from planner.engine.analysis.failures import failure_matrix
from planner.engine.comparison.change_lines import change_lines
from planner.engine.comparison.changes import changes
from planner.engine.core.editing.accepted_findings import remove_accepted
from planner.engine.core.editing.rename_detection import apply_renames
from planner.engine.core.running.health import was_found_healthy, without_health
from planner.engine.documents.chapters.design.summary_failures import CAPTION, worst_failures
from planner.engine.recommendation.headline import assessment_headline
from planner.engine.rules import check
from planner.engine.rules.problems import problems
from tests.documents.chapters.work.reading import text_of
from tests.support.faults import DEAD_NIC, NO_STORAGE, NODE_DOWN, WITNESS, cluster_with, fault
from tests.support.running import running_cluster

pytestmark = pytest.mark.everyday

PROMISE = "You can service one node at a time"


def test_fault_comes_before_worse_design_problems_and_is_marked_in_the_drawing():
    plan = cluster_with(WITNESS, plan=running_cluster(certification="server not certified"))
    report = check(plan)

    first, second, *_ = problems(plan, report)

    assert (first.parts, first.level, second.level) == (("quorum/witness",), "risk", "unsupported")
    assert assessment_headline(report).endswith("while the witness is offline")


def test_unplugged_cable_is_not_a_design_flaw():
    first, *others = check(cluster_with(DEAD_NIC)).findings

    assert first.rule.id == "health.link-down"
    assert others == list(check(cluster_with()).findings)


def test_node_failure_is_an_outage_while_the_witness_is_offline():
    assert worst_failures(cluster_with())["node"].effect == "failover"
    assert worst_failures(cluster_with(WITNESS))["node"].effect == "outage"


def test_last_working_team_member_is_listed_only_as_harmful():
    rows = failure_matrix(cluster_with(DEAD_NIC)).singles

    (row,) = (row for row in rows if "SET-1" in row.title and "HV02" in row.title)

    assert row.loss.effect != worst_failures(cluster_with())["nic"].effect
    assert "HV01" not in row.title


@pytest.mark.parametrize(
    ("broken", "expected", "has_table"),
    [
        (NO_STORAGE, "HV02 had lost its storage connection on 23 December 2026.", False),
        (NODE_DOWN, "Bring the node back", False),
        (WITNESS, "take the offline witness into account", True),
        (DEAD_NIC, "SET-2 on HV02 had no link on 23 December 2026.", True),
        (fault("path_lost", "nodes/HV02"), "assume that this fault is repaired", True),
    ],
)
def test_client_assessment_relies_on_no_broken_part(broken, expected, has_table):
    text = text_of(cluster_with(broken), "summary")

    assert expected in text
    assert PROMISE not in text
    assert (CAPTION in text) == has_table


def test_client_assessment_says_whether_health_was_checked():
    text = text_of(cluster_with(), "summary")

    assert PROMISE in text
    assert "checked on 23 December 2026" in text
    assert "Current health was not checked" in text_of(without_health(cluster_with()), "summary")


def test_recommend_lists_repairs_first(tmp_path, capsys):
    file = tmp_path / "today.json"
    file.write_text(plan_json.dumps(cluster_with(WITNESS)))

    main(["recommend", str(file)])

    output = capsys.readouterr().out
    assert output.startswith("Repair first:\n  - The witness was offline on 23 December 2026.")
    assert "The rules find no" not in output


def test_only_a_complete_report_without_faults_proves_health():
    assert was_found_healthy(cluster_with())
    assert not was_found_healthy(replace(cluster_with(), health_source="partial_report"))
    assert not was_found_healthy(remove_accepted(cluster_with(NODE_DOWN), "nodes/HV02"))


def test_fault_follows_a_renamed_node():
    plan = apply_renames(cluster_with(DEAD_NIC), ("nodes",), "nodes", {"HV02": "HV09"})

    assert check(plan).findings[0].message.startswith("SET-2 on HV09 ")


def test_history_lists_a_new_and_an_ended_fault_separately():
    lines = change_lines(changes(cluster_with(WITNESS), cluster_with(NODE_DOWN)))

    assert [(line.section, line.what, line.where, line.change.is_addition) for line in lines] == [
        ("platform", "Fault", "Node down (HV02)", True),
        ("platform", "Fault", "Offline witness (Quorum)", False),
    ]
