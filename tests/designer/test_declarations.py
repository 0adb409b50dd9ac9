"""The patterns and answer names in the designer's tables are strings, so check their spelling."""

from planner.engine.core.paths import check_pattern, is_value_pattern
from planner.engine.core.plan import Plan
from planner.engine.designer.decision_reasons import DECISIONS
from planner.engine.designer.followed import FIGURES
from planner.engine.designer.questions.answers import QUESTIONS
from planner.engine.designer.reasons import REASONS
from planner.engine.designer.shared_workload import SHARED_PATTERNS
from planner.engine.designer.topics import TOPICS


def test_questions_name_existing_values():
    for name, question in QUESTIONS.items():
        for pattern in (*question.patterns, *question.needs_design):
            check_pattern(Plan, pattern)
            assert is_value_pattern(Plan, pattern), name


def test_questions_are_rewritten_after_existing_answers():
    for name, question in QUESTIONS.items():
        assert set(question.rewrite_after) <= set(QUESTIONS), name


def test_every_answer_file_key_has_one_parser():
    keys = {question.key for question in QUESTIONS.values() if question.key}
    parsed_keys = [question.key for question in QUESTIONS.values() if question.parse]

    assert sorted(parsed_keys) == sorted(keys)


def test_reasons_name_existing_values():
    for pattern in REASONS:
        check_pattern(Plan, pattern)
        assert is_value_pattern(Plan, pattern)


def test_decisions_and_quoted_figures_have_a_reason():
    assert {*DECISIONS, *FIGURES} <= set(REASONS)


def test_topics_name_existing_fields():
    for topic in TOPICS:
        for pattern in topic.fields:
            check_pattern(Plan, pattern)


def test_shared_workload_names_existing_fields():
    for pattern in SHARED_PATTERNS:
        check_pattern(Plan, pattern)
