"""A new plan orders the same parts after an answer is changed and then changed back."""

from collections import Counter
from random import Random

import pytest

from planner.engine.offers.bill_of_materials import bill_of_materials
from planner.engine.offers.pieces import priced_quantities
from tests.support.lean_jobs import designed
from tests.support.stored import now
from tests.web.design.pages import open_step

VM_COUNT = "App: quantity"  # a label, because the field's name is generated
# The step and the answers for each field, in the wizard's order. "" asks for our suggestion.
QUESTIONS = {
    "windows_server": ("project", ["2025", "2022", "2016"]),
    VM_COUNT: ("workload", ["3", "10", "30", "90", "250"]),
    "growth": ("workload", ["0", "5", "10", "20"]),
    "failures": ("workload", ["1", "2"]),
    "server_1_count": ("nodes", ["2", "3", "4", "5"]),
    "server_1_processor": ("nodes", ["", "Xeon Gold 6526Y", "EPYC 9354"]),
    "server_1_cores": ("nodes", ["", "8", "16", "32"]),
    "server_1_memory": ("nodes", ["", "128", "256", "768"]),
    "owns_servers": ("nodes", ["", "on"]),
    "storage": ("storage", ["iscsi", "fibre_channel", "sas", "storage_spaces_direct", "smb"]),
    "capacity": ("storage", ["", "8 TB", "40 TB"]),
    "storage_cabling": ("storage", ["switches", "direct"]),
    "witness": ("storage", ["file_share", "cloud", "none"]),
    "owns_storage": ("storage", ["", "on"]),
    "switch_speed": ("networking", ["", "1", "10", "25"]),
}
# A browser shows some fields only after another answer.
SHOWN_BY = {"nodes": {"servers": "known"}, "networking": {"owns_switches": "on"}}


def order_of(row):
    plan = now(row)
    lines = Counter()
    for line in bill_of_materials(plan):
        lines[line.group, line.item, line.specification] += line.quantity or 1
    return {**lines, **priced_quantities(plan)}


def field_of(page, question):
    return page.name_of(question) if question == VM_COUNT else question


def answer(page, question, value):
    """Save one answer, and return whether a review warned of a loss first."""
    return page.save(**SHOWN_BY.get(page.step, {}), **{field_of(page, question): value})


@pytest.fixture
def ask(web):
    return lambda row, question: open_step(web, row, QUESTIONS[question][0])


@pytest.fixture
def new_plan(store, ask):
    def with_answers(answers):
        row = store(designed({"vms": "App: 10 x 2/8/100; SQL: 1 x 4/32/400"}))
        for question, value in answers.items():
            answer(ask(row, question), question, value)
        return row

    return with_answers


@pytest.mark.parametrize("seed", range(2))
def test_any_detour_keeps_the_order_unless_a_review_warns(new_plan, ask, seed):
    random = Random(seed)  # noqa: S311
    chosen = random.sample(list(QUESTIONS), 3)
    answers = {name: random.choice(QUESTIONS[name][1]) for name in QUESTIONS if name in chosen}
    row = new_plan(answers)

    for question, first in answers.items():
        order = order_of(row)
        second = random.choice([value for value in QUESTIONS[question][1] if value != first])
        was_warned = answer(ask(row, question), question, second)
        answer(ask(row, question), question, first)

        assert was_warned or order_of(row) == order, (answers, question, second)


@pytest.mark.parametrize(
    ("answers", "question", "first", "second"),
    [
        ({"switch_speed": "1"}, "storage", "iscsi", "storage_spaces_direct"),
        ({"owns_servers": "on", "storage": "fibre_channel"}, "storage", "fibre_channel", "iscsi"),
    ],
)
def test_detour_changes_the_order_and_restores_it(new_plan, ask, answers, question, first, second):
    row = new_plan(answers)
    order = order_of(row)

    assert not answer(ask(row, question), question, second)
    assert order_of(row) != order
    answer(ask(row, question), question, first)

    assert order_of(row) == order
