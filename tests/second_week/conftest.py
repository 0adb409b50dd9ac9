import os
from datetime import UTC, datetime, time

import pytest
import time_machine

from tests.second_week.action_counts import ActionCounts
from tests.support.clock import TODAY


def pytest_configure(config):
    if os.environ.get("TEST_YEARS"):
        config.pluginmanager.register(ActionCounts())


@pytest.fixture
def clock():
    with time_machine.travel(datetime.combine(TODAY, time(12), UTC).timestamp()) as traveler:
        yield traveler
