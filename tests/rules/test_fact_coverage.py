from planner.cli.fact_coverage import as_markdown, coverage, reasons
from planner.rules.facts import facts
from tests.project.test_repository import ROOT


def test_rule_coverage_page_is_up_to_date():
    written = (ROOT / "docs" / "rule-coverage.md").read_text("utf-8")

    assert written == as_markdown(), "bin/plan coverage > docs/rule-coverage.md"


def test_coverage_exemptions_name_only_existing_facts_without_rule():
    checked = {row.fact.id for row in coverage() if row.rules}

    assert set(reasons()) - set(facts()) == set()
    assert set(reasons()) & checked == set()


def test_every_fact_has_rule_acceptance_test_or_exemption_reason():
    assert [row.fact.id for row in coverage() if row.open] == []
