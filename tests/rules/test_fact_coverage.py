from planner.cli.fact_coverage import as_markdown, coverage, reasons
from planner.engine.rules.facts import facts
from tests.support.commands import ROOT


def test_rule_coverage_page_is_up_to_date():
    written = (ROOT / "docs" / "rule-coverage.md").read_text("utf-8")

    assert written == as_markdown(), "bin/plan coverage > docs/rule-coverage.md"


def test_facts_exempt_from_rule_coverage_exist_and_are_not_checked_by_any_rule():
    checked = {row.fact.id for row in coverage() if row.rules}

    assert set(reasons()) - set(facts()) == set()
    assert set(reasons()) & checked == set()


def test_every_documented_fact_is_checked_by_rule_or_acceptance_test_or_is_exempt():
    assert [row.fact.id for row in coverage() if row.open] == []
