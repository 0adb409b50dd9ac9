import os
from datetime import UTC, datetime, time

import pytest
import time_machine

from tests.orders.deal import Deal, two_options
from tests.second_week.action_counts import ActionCounts
from tests.support.clock import TODAY


def pytest_configure(config):
    if os.environ.get("TEST_ORDERS"):
        config.pluginmanager.register(ActionCounts())


@pytest.fixture(autouse=True)
def _without_pdfs(stub_proposal_pdf):
    """No test of the orders opens a PDF."""


@pytest.fixture
def clock():
    with time_machine.travel(datetime.combine(TODAY, time(12), UTC).timestamp()) as traveler:
        yield traveler


@pytest.fixture
def deal(team, alice):
    """Return a project with three servers in option A and four in B."""
    return Deal(two_options(team, alice), alice)
