"""Two people work on one project at random, and the invariants are checked after every action.

Alice saves each page at once. Bob leaves his open while she goes on. A seed always gives the same
week, and a failure prints what they did. To run other weeks than the usual ones, name their seeds:

    TEST_WEEKS=0-299 .venv/bin/pytest tests/second_week

``TEST_ROUNDS`` makes the weeks longer. A round has one action of Bob's and two of Alice's.

An action is a generator that takes the week and a person. It opens a page, yields once, and then
submits the page and updates the week's record. It returns early if there is nothing to do. To add
one, give it a weight in one of the tables below.
"""

import os
from collections import Counter
from random import Random

import pytest

from tests.second_week import (
    design_actions as design,
    projects,
    sale_actions as sale,
    wave_actions as waves,
    work_actions as work,
)
from tests.second_week.invariants import INVARIANTS
from tests.second_week.week import Week
from tests.support.generated import count_cases

ROUNDS = int(os.environ.get("TEST_ROUNDS", "2"))
ANY_WEEK = {
    work.tick_steps: 6,
    work.untick_step: 1,
    work.edit_task: 6,
    work.write_at_step: 2,
    work.add_task: 1,
    work.move_task: 1,
    design.rename_node: 1,
    design.reverse_nodes: 1,
    design.change_memory: 1,
}
WITH_WAVES = {work.set_window: 3, work.set_copy_rate: 3, waves.move_vm: 5, waves.regroup: 3}
WITH_TYPED_VMS = WITH_WAVES | {design.recount_vms: 3, design.rename_vms: 1}
BY_PROJECT = {
    projects.memory_upgrade: {work.move_task: 1, design.reverse_nodes: 1, design.change_memory: 1},
    projects.windows_upgrade: {design.correct_windows_version: 4},
    projects.replacement: WITH_TYPED_VMS,
    projects.from_vmware: WITH_WAVES | {waves.change_settings: 4, waves.import_again: 6},
    projects.from_hyper_v: WITH_TYPED_VMS | {waves.change_settings: 4},
}
WITH_PROPOSAL = {  # in every fourth week, because these pages take the longest
    sale.approve: 10,
    sale.publish_on_page: 6,
    sale.publish_with_api: 12,
    sale.update_software: 10,
    sale.enter_prices: 2,
}


def seeds():
    if chosen := os.environ.get("TEST_WEEKS"):
        first, _, last = chosen.partition("-")
        return range(int(first), int(last or first) + 1)
    return range(count_cases(120))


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
    next(waiting, None)
    week.look()
    for invariant in INVARIANTS:
        invariant(week)


@pytest.mark.sampled(1)
@pytest.mark.parametrize("seed", seeds())
@pytest.mark.usefixtures("stub_proposal_pdf")
def test_texts_progress_and_approvals_stay_true(seed, team, alice, bob, monkeypatch):
    team.memberships.update(role="owner")  # Each can approve, and needs an approval to publish.
    project = list(BY_PROJECT)[seed % len(BY_PROJECT)]
    week = Week(project(), team, [alice, bob], Random(seed), monkeypatch)  # noqa: S311
    quick, slow = week.people
    weights = Counter(ANY_WEEK) + Counter(BY_PROJECT[project])
    if seed % 4 == 0:
        weights.update(WITH_PROPOSAL)
        sale.create_proposal(week, quick)
        finish(week, slow, begin(week, slow, {sale.approve: 1}))
    else:
        finish(week, slow, begin(week, slow, {work.tick_steps: 1}))

    for _ in range(ROUNDS):
        stale = begin(week, slow, weights)
        for _ in range(2):
            finish(week, quick, begin(week, quick, weights))
        finish(week, slow, stale)
