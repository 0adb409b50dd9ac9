import json
from pathlib import Path

from planner.engine.core.plan import VERSIONS
from planner.engine.rules import RULES
from planner.engine.validation.forecast import CATEGORIES, TESTS, find_test
from planner.engine.validation.forecast.tests import ELLIPSIS

NAMED = json.loads((Path(__file__).parent.parent / "data" / "validation-tests.json").read_text())


def test_catalog_contains_exactly_known_validation_tests():
    assert len(NAMED) == 81
    assert set(TESTS) == {row["id"] for row in NAMED}


def test_catalog_names_and_categories_match_reference_data():
    for row in NAMED:
        test = TESTS[row["id"]]
        assert test.category == row["category"], test.id
        assert {version: test.name_in(version) for version in row["names"]} == row["names"], test.id


def test_catalog_marks_test_as_unconfirmed_for_windows_versions_missing_from_reference_data():
    for row in NAMED:
        test = TESTS[row["id"]]
        told = {
            v for v in VERSIONS[:4] if test.name_in(v) is not None and v not in test.unconfirmed_in
        }
        assert told == {version for version in row["names"] if version in VERSIONS[:4]}, test.id


def test_find_test_matches_every_name_despite_case_and_whitespace():
    for row in NAMED:
        for name in row["names"].values():
            assert find_test(row["category"].upper(), f" {name}\r\n") is TESTS[row["id"]], name


def test_find_test_matches_full_name_of_truncated_catalog_entry():
    cut = [test for test in TESTS.values() if test.name.endswith(ELLIPSIS)]

    assert {test.id for test in cut} == {"HV-09", "HV-10", "HV-11", "HV-12"}
    for test in cut:
        assert find_test(test.category, test.name.removesuffix(ELLIPSIS) + "xyz and more") is test


def test_find_test_returns_none_for_unknown_name_or_category():
    assert find_test("Network", "Validate Something New") is None
    assert find_test("Storage", "Validate IP Configuration") is None
    assert find_test("", "") is None


def test_rules_reference_only_validation_tests_that_check_rather_than_list_configuration():
    judging = {test.id for test in TESTS.values() if test.decides != "list"}

    wrong = {rule.id: rule.tests for rule in RULES.values() if not judging.issuperset(rule.tests)}

    assert wrong == {}


def test_validation_test_overrides_severity_only_for_rules_that_reference_it():
    for test in TESTS.values():
        for rule_id in test.severities:
            assert test.id in RULES[rule_id].tests


def test_catalog_categories_match_validation_report_categories():
    assert CATEGORIES == (
        "Cluster Configuration",
        "Hyper-V Configuration",
        "Inventory",
        "Network",
        "Storage",
        "Storage Spaces Direct",
        "System Configuration",
    )
