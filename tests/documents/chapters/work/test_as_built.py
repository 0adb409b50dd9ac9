"""Tests for the as-built chapter, which reports how the running cluster deviates from the plan."""

import pytest

from planner.engine import plan_json
from planner.engine.as_built import compare_with_cluster
from planner.engine.documents.build_plan import build_plan
from planner.engine.documents.content.document_info import DocumentInfo
from planner.engine.importers.cluster_report import read_cluster_report
from planner.engine.rules import check
from tests.as_built.drift import without_witness
from tests.designs.windows_2019 import set_with_iscsi
from tests.support.cluster_reports import report_of

pytestmark = pytest.mark.slow

TITLE = "As-built configuration"


def chapter(status, result=None):
    plan = set_with_iscsi()
    info = DocumentInfo(
        made_on="2026-06-01",
        revision=1,
        issues=((1, 1, "2026-06-01", "", status, "", ""),),
        stamp=(1, "0" * 64, "https://plans.example.com/verify/1"),
        as_built=plan_json.document(result) if result else {},
    )
    sections = build_plan(plan, check(plan), info).sections
    return next((each.body for each in sections if each.title == TITLE), None)


def test_as_built_chapter_appears_only_in_as_built_release():
    assert chapter("For implementation") is None
    assert "not compared" in chapter("As built")[0].text


def test_as_built_chapter_lists_deviations_and_hardware():
    report = report_of(set_with_iscsi())
    without_witness(report)
    read = read_cluster_report(plan_json.canonical_text(report).encode())
    lead, deviations, hardware, _ = chapter(
        "As built", compare_with_cluster(set_with_iscsi(), read)
    )
    assert "1 difference" in lead.text
    assert "20 May 2026" in lead.text
    assert [row[1].text for row in deviations.rows] == ["The cluster has no quorum witness."]
    nodes = [hardware.rows[row_index][0].text for row_index in sorted(hardware.groups)]
    assert nodes == [node.name for node in set_with_iscsi().nodes]
