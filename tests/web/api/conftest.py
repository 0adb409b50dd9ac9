"""Fixture for sending API requests with a user's token."""

import json

import pytest

from planner.services.accounts.api_tokens import create_token


@pytest.fixture
def ask(client):
    """Return a function that sends an API request with a new token for the given user.

    A string body is sent unchanged. Any other body is encoded as JSON.
    """

    def send(user, method, path, body=None, scope="write", **headers):
        _, token = create_token(user=user, name="Test", scope=scope, days=1)
        text = body if isinstance(body, str) else json.dumps(body)
        return client.generic(
            method,
            f"/api/{path}",
            text,
            content_type="application/json",
            headers={"Authorization": f"Bearer {token}", **headers},
        )

    send.client = client
    return send
