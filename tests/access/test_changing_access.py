"""After any change of access, each person reaches exactly what the model says.

For a longer run, which reports how often each action was allowed:

    TEST_ACCESS=40 .venv/bin/pytest -m '' -n auto tests/access/test_changing_access.py
"""

import os
import time
from random import Random

import pytest

from tests.access.machine import AccessMachine
from tests.access.office import WEBHOOK_HOST
from tests.second_week.action_counts import PROPERTY
from tests.support.generated import EXHAUSTIVE, count_cases

pytestmark = pytest.mark.everyday

SEQUENCES = int(os.environ.get("TEST_ACCESS") or count_cases(3, sample=2))
SEEDS = [0, *(pytest.param(seed, marks=pytest.mark.slow) for seed in range(1, SEQUENCES))]


@pytest.mark.django_db
@pytest.mark.parametrize("seed", SEEDS)
def test_access_follows_the_model(seed, settings, time_machine, record_property):
    settings.WEBHOOK_HOSTS = {WEBHOOK_HOST}
    time_machine.move_to(time.time())
    machine = AccessMachine(Random(seed))  # noqa: S311 - The sequence is not a secret.

    for steps_left in reversed(range(50 if seed else 15)):
        machine.step()
        machine.check(is_thorough=EXHAUSTIVE or not steps_left)
        time_machine.shift(60)  # so that no token reaches its rate limit

    record_property(PROPERTY, dict(machine.counts))
