"""Fixtures for the tests of Prices."""

import pytest

from tests.support.pages import form_data
from tests.web.proposal.pricing import priced


@pytest.fixture
def editor(sign_in, alice, proposal_url):
    """A signed-in client whose proposal for EUR 296,680 has empty costs."""
    client = sign_in(alice)
    page = priced(client, proposal_url)
    assert "Your cost" not in page.text
    client.post(proposal_url, form_data(page) | {"use-costs": ""})
    return client
