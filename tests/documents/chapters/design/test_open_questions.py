"""Tests for the one list of open questions, and for how the documents print it."""

import io
import random
from collections import Counter
from dataclasses import replace
from functools import cache

import docx
import pytest

from planner.engine.core.editing.assumptions import assumed_places, confirm
from planner.engine.core.paths import change_part, is_within, with_value
from planner.engine.designer.changes.planned_changes import add_node, begin_change
from planner.engine.designer.quick_start import quick_start
from planner.engine.documents.build_plan import build_plan
from planner.engine.documents.content.blocks import Callout, Table
from planner.engine.documents.open_questions import due_questions, missing_answer, open_questions
from planner.engine.documents.word.writer import write_word
from planner.engine.rules import check
from planner.engine.rules.report import GRAVE
from planner.engine.rules.stages import STAGES
from tests.documents.conftest import INFO
from tests.documents.corpus import plan_named, texts_of
from tests.documents.proposal.reading import no_pictures
from tests.documents.replacements import replacement
from tests.documents.unread_nodes import LAST, read_without_last_node
from tests.rules.gaps import with_gaps
from tests.support.generated import count_cases
from tests.support.running import running_cluster

pytestmark = pytest.mark.slow

FINISHED = "example:iscsi-2node-2025"
PLANS = {
    "new": lambda: quick_start({}),
    "running": running_cluster,
    "change": lambda: add_node(begin_change(running_cluster())),
    "replacement": lambda: replacement("new_array"),
    "migration": lambda: plan_named("example:kept-host-2025"),
    "pool": lambda: plan_named("design:switchless_2022"),
}


@cache
def plan_for(job):
    return PLANS[job]()


def questions_of(plan):
    return {question.key: question for question in open_questions(check(plan))}


def missing_in(plan):
    return {place for question in questions_of(plan).values() for place in question.missing}


def blocks_of(plan, part=None):
    document = build_plan(plan, check(plan), INFO, part)
    return [block for section in document.sections for block in section.body]


def only_question_table(blocks):
    tables = (block for block in blocks if isinstance(block, Table))
    (table,) = (each for each in tables if "open question" in " ".join(texts_of(each.caption)))
    return table


def with_real_domain(plan):
    plan = with_value(plan, "directory/domain", "ad.fabrikam.com")
    return with_value(plan, "directory/dns_servers", ("192.168.5.10", "192.168.5.11"))


@pytest.mark.sampled(len(PLANS))
@pytest.mark.parametrize(
    ("job", "seed"), [(job, seed) for seed in range(count_cases(40)) for job in PLANS]
)
def test_each_decisive_value_is_in_exactly_one_question_at_every_stage(job, seed):
    chance = random.Random(f"{job}-{seed}")  # noqa: S311 -- values to remove, not a secret
    original = plan_for(job)
    plan = replace(original, baseline=None)
    for _ in range(3):
        plan, _gaps = with_gaps(plan, chance)
    baseline = original.baseline and with_gaps(original.baseline, chance)[0]
    report = check(replace(plan, baseline=baseline))

    questions = open_questions(report)

    asked = Counter(place for question in questions for place in question.missing)
    assert decisive_values(report) <= asked.keys()
    assert [place for place, count in asked.items() if count > 1] == []
    by_key = {question.key: question for question in questions}
    assert len(by_key) == len(questions)
    for stage in STAGES:
        staged = report.for_stage(stage)
        answer = missing_answer(staged)
        assert open_questions(staged) == questions
        assert (answer is not None) == (staged.verdict == "incomplete")
        if answer:
            assert decisive_values(staged) & set(by_key[answer.key].missing)
            assert STAGES.index(by_key[answer.key].due) <= STAGES.index(stage)


def decisive_values(report):
    unanswered = (finding for finding in report.findings if finding.missing)
    return {(each.subject, each.missing) for each in unanswered if each.rule.worst in GRAVE}


def test_default_plan_has_eleven_questions_in_the_order_of_their_stages():
    questions = questions_of(plan_for("new"))

    assert [(key, question.due) for key, question in questions.items()] == [
        ("guess-planned-workload", "proposal"),
        ("guess-growth", "proposal"),
        ("guess-domain-controller", "proposal"),
        ("server", "order"),
        ("nic", "order"),
        ("storage-system", "order"),
        ("array-support", "order"),
        ("guess-domain-name", "build"),
        ("guess-subnets", "build"),
        ("hosts", "build"),
        ("operation", "build"),
    ]


def test_cover_of_an_incomplete_plan_names_the_missing_answer():
    plan = with_value(plan_named(FINISHED), "edition", None)
    report = check(plan)

    answer = missing_answer(report)

    assert answer.key == "licences"
    assert "edition" in answer.text
    cover = " ".join(texts_of(build_plan(plan, report, INFO, "design").cover))
    assert f"There is no verdict until this question is answered: {answer.text}" in cover


def test_question_names_the_missing_values_and_all_hardware_that_lacks_them():
    plan = plan_named(FINISHED)
    assert questions_of(plan) == {}

    (question,) = questions_of(with_value(plan, "nodes/*/nics/*/certification", None)).values()

    assert question.details == "Missing: certification status for the NICs on HV01 and HV02."
    assert question.due == "order"


@pytest.mark.parametrize("part", ["preparation", "build"])
def test_part_starts_with_a_warning_until_its_placeholders_are_replaced(part):
    plan = plan_for("new")
    named = with_real_domain(plan)

    both, addresses = blocks_of(plan, part)[0], blocks_of(named, part)[0]
    answered = blocks_of(confirm(named, assumed_places(named)), part)

    assert isinstance(both, Callout)
    assert both.is_warning
    assert "print this part again" in both.text
    assert "The domain corp.example.com is a placeholder." in both.text
    assert "corp.example.com" not in addresses.text
    assert plan.networks[0].subnet in addresses.text
    assert "print this part again" not in " ".join(texts_of(tuple(answered)))


@pytest.mark.parametrize("part", ["preparation", "build"])
@pytest.mark.parametrize("job", ["change", "replacement"])
def test_part_of_a_change_plan_starts_with_its_placeholders(job, part):
    plan = plan_for(job)

    warning = blocks_of(plan, part)[0]

    statement = questions_of(plan)["guess-subnets"].details
    assert statement.split() == warning.text.split()[: len(statement.split())]


def test_example_domain_is_a_placeholder_even_if_it_was_confirmed():
    plan = with_value(plan_named(FINISHED), "directory/domain", "corp.example.com")
    assert plan.assumed == ()

    assert list(questions_of(plan)) == ["guess-domain-name"]
    assert blocks_of(plan, "preparation")[0].text == (
        "The domain corp.example.com is a placeholder. "
        "Have the real values entered in the plan, and print this part again."
    )
    assert check(plan).verdict == "supported"


def test_unread_node_is_one_question():
    questions = questions_of(read_without_last_node("Down")).values()

    about_node = [
        question.text
        for question in questions
        if LAST in question.details
        or any(is_within(subject, f"nodes/{LAST}") for subject, _ in question.missing)
    ]

    assert about_node == [f"What is the configuration of {LAST}?"]


def test_rack_is_asked_for_only_if_it_decides_the_result_of_a_failure():
    plan = plan_named(FINISHED)
    for devices in ("nodes", "switches", "storage/arrays"):
        plan = with_value(plan, f"{devices}/*/rack", None)
    assert missing_in(plan) == set()

    partly_racked = change_part(plan, "nodes/HV01", rack="R1")

    assert ("nodes/HV02", "rack") in missing_in(partly_racked)


@pytest.mark.parametrize("job", ["new", "change", "replacement", "migration"])
def test_one_numbered_table_precedes_the_signature(job):
    plan = plan_for(job)
    questions = due_questions(check(plan), "order")

    blocks = blocks_of(plan)

    table = only_question_table(blocks)
    assert [tuple(texts_of((row[0].text, row[1].text))) for row in table.rows] == [
        (str(number), question.text) for number, question in enumerate(questions, start=1)
    ]
    next_table = next(each for each in blocks[blocks.index(table) + 1 :] if isinstance(each, Table))
    assert "Signature" in texts_of(next_table)


@pytest.mark.parametrize("job", ["running", "change", "replacement"])
def test_design_part_has_the_same_count(job):
    plan = plan_for(job)
    is_signed = job == "replacement"  # The other two describe a cluster, and have no signature.
    count = len(due_questions(check(plan), "order") if is_signed else questions_of(plan))

    table = only_question_table(blocks_of(plan, "design"))

    assert f"{count} open questions" in texts_of(table)
    assert len(table.rows) == count


@pytest.mark.parametrize("job", ["new", "replacement"])
def test_word_document_has_the_same_questions(job):
    plan = plan_for(job)
    expected = [question.text for question in due_questions(check(plan), "order")]
    document = build_plan(plan, check(plan), INFO, "design")

    word = docx.Document(io.BytesIO(write_word(document, no_pictures)))

    (table,) = (each for each in word.tables if each.rows[0].cells[-1].text == "Answer")
    assert list(texts_of(tuple(row.cells[1].text for row in table.rows[1:]))) == expected
    assert f"{len(expected)} open questions" in texts_of(tuple(e.text for e in word.paragraphs))
