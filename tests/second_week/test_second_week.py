"""Two people work on one project at random, and the invariants are checked after every action.

Alice saves each page at once. Bob leaves his open while she goes on. Days pass between their
actions, so a "week" can last for months. A seed always gives the same week, and a failure prints
what they did. To run other weeks than the usual ones, name their seeds:

    TEST_WEEKS=0-299 .venv/bin/pytest tests/second_week

A year goes on from the order to the handover, a copy for another client and the next change. The
years with odd seeds are in ``test_order_year.py``. This command runs 200 years of both kinds, and
prints how often each action was completed. A run of 100 or more fails if one never was.

    TEST_YEARS=0-199 .venv/bin/pytest tests/second_week -k year -m "" -n auto --dist load

``TEST_ROUNDS`` makes the weeks longer. A round has one action of Bob's and two of Alice's.

The transitions of the order are tested in ``tests/orders/test_transitions.py``. A sale is here only
for the prices and dates that it fixes.

An action is a generator that takes the week and a person. It opens a page, yields once, and then
submits the page and updates the week's record. It returns early if there is nothing to do, and
fails if the product refuses what the record allows. To add one, give it a weight in a table below.
"""

import os
from collections import Counter
from random import Random

import pytest

from tests.second_week import (
    design_actions as design,
    projects,
    sale_actions as sale,
    stage_actions as stages,
    wave_actions as waves,
    work_actions as work,
    year_actions as year,
)
from tests.second_week.action_counts import PROPERTY
from tests.second_week.clock import pass_days
from tests.second_week.marks import marks_agree_and_are_earned
from tests.second_week.story import YEARS, seeds
from tests.second_week.week import Week
from tests.support.generated import count_cases

pytestmark = pytest.mark.everyday

ROUNDS = int(os.environ.get("TEST_ROUNDS", "2"))
DAYS_BETWEEN = (0, 0, 0, 1, 3, 8, 35)  # The longest gap outlasts a proposal's validity.
ANY_WEEK = {
    work.finish_tasks: 5,
    work.correct_completion_date: 3,
    work.tick_steps: 6,
    work.untick_step: 1,
    work.edit_task: 6,
    work.write_at_step: 2,
    work.add_task: 1,
    work.move_task: 1,
    design.rename_node: 1,
    design.reverse_nodes: 1,
    design.change_memory: 1,
    design.save_model: 1,
}
WITH_WAVES = {work.set_window: 3, work.set_copy_rate: 3, waves.move_vm: 5, waves.regroup: 3}
WITH_TYPED_VMS = WITH_WAVES | {
    design.recount_vms: 3,
    design.rename_vms: 1,
    design.add_vms_in_table: 3,
    design.add_vms_in_wizard: 6,
}
BY_PROJECT = {
    projects.from_hyper_v: WITH_TYPED_VMS | {waves.change_settings: 4},
    projects.memory_upgrade: {work.move_task: 1, design.reverse_nodes: 1, design.change_memory: 1},
    projects.windows_upgrade: {design.correct_windows_version: 4},
    projects.replacement: WITH_TYPED_VMS,
    projects.from_vmware: WITH_WAVES | {waves.change_settings: 4, waves.import_again: 6},
    projects.kept_host: WITH_TYPED_VMS,
    projects.from_version_1_4: WITH_TYPED_VMS,
}
WITH_PROPOSAL = {
    sale.approve: 10,
    sale.publish_on_page: 6,
    sale.publish_with_api: 12,
    sale.update_software: 10,
    sale.enter_prices: 2,
    sale.enter_start: 4,
}
WITH_ORDER = {sale.revise: 8, sale.accept: 6, sale.enter_start: 4, sale.publish_with_api: 4}
ANY_YEAR = {
    stages.pass_tests: 10,
    stages.upload_report: 10,
    year.close_project: 10,
    year.reopen_project: 30,
    year.copy_for_another_client: 4,
}
AFTER_ORDER = ANY_YEAR | {year.import_quote: 14, year.enter_delivery: 18, year.send_new_dates: 40}
DETAILS = (design.rename_node, design.rename_vms, design.save_model)  # They leave an order alone.


def begin(week, person, weights):
    """Return a random action that waits with its page open."""
    while True:
        (action,) = week.random.choices(list(weights), weights.values())
        week.log(f"{person.user} begins {action.__name__}")
        waiting = action(week, person)
        for _ in waiting:
            return waiting


def finish(week, person, waiting):
    week.log(f"{person.user} finishes {waiting.__name__}")
    week.remember()
    next(waiting, None)
    week.look()
    is_detail = any(action.__name__ == waiting.__name__ for action in DETAILS)
    if is_detail and week.before.plan == week.ordered_plan:
        week.ordered_plan = week.plan
    for invariant in week.invariants:
        invariant(week)
    week.finished[waiting.__name__] += 1


def opening(week, project, seed):
    """Return the first actions and further weights. Few weeks have a proposal, which is slow."""
    first = design.save_model if project is projects.from_version_1_4 else work.set_window
    proposal = [first, sale.create_proposal, *week.random.choice([[], [sale.enter_start]])]
    if seed % 5 == 0:
        return [*proposal, sale.send, sale.accept, work.finish_tasks, sale.revise], WITH_ORDER
    if seed % 5 == 1:
        return [*proposal, sale.approve], WITH_PROPOSAL
    return [first, week.random.choice([work.tick_steps, work.finish_tasks])], {}


@pytest.fixture
def project(seed):
    return list(BY_PROJECT)[seed % len(BY_PROJECT)]


@pytest.fixture
def week(seed, project, clock, team, alice, bob, monkeypatch, stub_proposal_pdf):
    team.memberships.update(role="owner")  # Each can approve, and needs an approval to publish.
    option = projects.store(project, team, alice)
    week = Week(option, [alice, bob], Random(seed), monkeypatch, clock)  # noqa: S311
    week.log(f"The project is {project.__name__}")
    return week


def do_in_turn(week, actions):
    person = week.people[1]
    week.expect(actions)
    for action in actions:
        waiting = action(week, person)
        for _ in waiting:
            finish(week, person, waiting)


def do_at_random(week, project, further_weights, rounds):
    quick, slow = week.people
    weights = Counter(ANY_WEEK) + Counter(BY_PROJECT[project]) + Counter(further_weights)
    week.expect(further_weights)  # The others are too rare in a year, and the weeks cover them.
    for _ in range(rounds):
        stale = begin(week, slow, weights)
        for _ in range(2):
            pass_days(week, week.random.choice(DAYS_BETWEEN))
            finish(week, quick, begin(week, quick, weights))
        finish(week, slow, stale)


@pytest.mark.sampled(1)
@pytest.mark.parametrize("seed", seeds("TEST_WEEKS", count_cases(80, sample=3)))
def test_what_people_entered_and_agreed_stays(seed, project, week):
    first_actions, sale_weights = opening(week, project, seed)
    do_in_turn(week, first_actions)

    rounds = ROUNDS - 1 if week.accepted_version else ROUNDS  # The sale takes a round's time.
    do_at_random(week, project, sale_weights, rounds)


@pytest.mark.slow
@pytest.mark.parametrize("seed", [seed for seed in YEARS if seed % 2 == 0])
def test_order_and_marks_stand_through_a_year(seed, project, week, record_property):
    week.invariants.append(marks_agree_and_are_earned)
    do_in_turn(week, week.random.choice([[], [work.set_window]]))
    if seed % 8 == 0:  # Some jobs have no proposal.
        weights = ANY_YEAR
    else:
        weights = AFTER_ORDER
        do_in_turn(week, [sale.create_proposal, year.import_quote, sale.send, sale.accept])
        assert week.accepted_version, "The proposal could not be published and accepted"
        do_in_turn(week, [year.enter_delivery])

    do_at_random(week, project, weights, ROUNDS)

    work_done = [
        stages.mark_ordered,
        stages.finish_all_steps,
        stages.pass_tests,
        stages.upload_report,
    ]
    work_done = [action for action in work_done if week.random.random() < 0.8]
    do_in_turn(week, [year.reopen_project, *work_done, stages.go_live])
    do_in_turn(week, [year.copy_for_another_client, year.add_node_a_year_later])
    record_property(PROPERTY, dict(week.finished))
