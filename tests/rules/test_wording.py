import re

import pytest

from planner.engine.core.text.formatting import join_names, pluralize
from planner.engine.core.text.labels import FIELDS, choices
from planner.engine.rules import RULES


@pytest.mark.parametrize(
    ("names", "text"),
    [
        ([], ""),
        (["A"], "A"),
        (["A", "B"], "A and B"),
        (["A", "B", "A"], "A and B"),
        (["A", "B", "C", "D"], "A, B, C and D"),
        (["A", "B", "C", "D", "E"], "A, B, C and 2 more"),
    ],
)
def test_join_names_lists_up_to_four_names_and_counts_rest(names, text):
    assert join_names(names) == text


@pytest.mark.parametrize(("number", "text"), [(0, "0 NICs"), (1, "1 NIC"), (2, "2 NICs")], ids=str)
def test_pluralize_uses_singular_only_for_one(number, text):
    assert pluralize(number, "NIC") == text


def test_field_and_option_labels_quoted_in_rule_remediations_exist():
    labels = {field.label for fields in FIELDS.values() for field in fields.values()}
    labels |= {
        label
        for part, fields in FIELDS.items()
        for name in fields
        for label in choices(part, name).values()
    }
    quoted = {
        (rule.id, label) for rule in RULES.values() for label in re.findall("“(.+?)”", rule.remedy)
    }

    assert len(quoted) > 50
    assert {(rule_id, label) for rule_id, label in quoted if label not in labels} == set()


def test_rule_titles_are_unique_ignoring_case():
    rules: dict[str, list[str]] = {}
    for rule in RULES.values():
        rules.setdefault(rule.title.casefold(), []).append(rule.id)

    assert [ids for ids in rules.values() if len(ids) > 1] == []


def test_rule_titles_have_at_most_eight_words():
    assert [rule.title for rule in RULES.values() if len(rule.title.split()) > 8] == []
