"""Any series of events leaves the order that ``model.py`` describes.

To run 2,000 sequences, and list how often each transition succeeded:

    TEST_ORDERS=2000 .venv/bin/pytest -n auto tests/orders/test_transitions.py
"""

import os
from collections import Counter
from functools import partial

import pytest
from hypothesis import HealthCheck, Phase, seed, settings
from hypothesis.stateful import run_state_machine_as_test

from planner.models import Team
from tests.orders.machine import KINDS, OrderMachine
from tests.second_week.action_counts import PROPERTY

pytestmark = pytest.mark.everyday

SEQUENCES = int(os.environ.get("TEST_ORDERS", "20"))
PER_SEED = 10 if SEQUENCES < 100 else 50


@pytest.mark.parametrize("number", range(SEQUENCES // PER_SEED))
def test_order_follows_the_model(number, team, alice, clock, record_property):
    other_team = Team.objects.create(name="Operations")
    other_team.memberships.create(user=alice, role="owner")
    projects = {kind: create(team, alice) for kind, create in KINDS.items()}
    counts = Counter()
    machine = partial(OrderMachine, projects, alice, {team, other_team}, clock, counts)

    run_state_machine_as_test(
        seed(number)(lambda: machine()),
        settings=settings(
            max_examples=PER_SEED,
            stateful_step_count=12,
            phases=[Phase.generate],  # Shrinking would take minutes.
            suppress_health_check=list(HealthCheck),
        ),
    )

    record_property(PROPERTY, dict(counts))
