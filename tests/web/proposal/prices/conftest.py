"""Fixtures for the tests of Prices."""

import pytest

from planner.services.offers.storing import current_offer
from planner.web.proposal.cost_sheets import save_costs
from tests.web.proposal.pricing import price_proposal


@pytest.fixture
def editor(sign_in, alice, row, proposal_url):
    """A signed-in client whose proposal for EUR 296,680 has empty costs."""
    client = sign_in(alice)
    price_proposal(client, proposal_url)
    save_costs(current_offer(row), {})
    return client
