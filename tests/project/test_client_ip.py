"""Tests that the client IP used for rate limits is correct behind proxies and not forgeable."""

from ipaddress import ip_network

import pytest

from planner.web.http.requests import client_address

PROXIES = [ip_network("10.0.0.0/24"), ip_network("::1")]


@pytest.mark.parametrize(
    ("proxies", "peer", "header", "address"),
    [
        ([], "203.0.113.7", None, "203.0.113.7"),
        ([], "203.0.113.7", "198.51.100.1", "203.0.113.7"),
        (PROXIES, "203.0.113.7", "198.51.100.1", "203.0.113.7"),
        (PROXIES, "10.0.0.5", "198.51.100.1", "198.51.100.1"),
        (PROXIES, "10.0.0.5", "1.2.3.4, 198.51.100.1", "198.51.100.1"),
        (PROXIES, "10.0.0.5", "1.2.3.4, 198.51.100.1, 10.0.0.6", "198.51.100.1"),
        (PROXIES, "10.0.0.5", "rubbish", "10.0.0.5"),
        (PROXIES, "10.0.0.5", None, "10.0.0.5"),
        (PROXIES, "::1", "2001:db8::7", "2001:db8::7"),
        (PROXIES, "::ffff:10.0.0.5", "198.51.100.1", "198.51.100.1"),
        (PROXIES, "", None, "127.0.0.1"),
    ],
    ids=[
        "no proxy",
        "no proxy, forged",
        "past the proxy, forged",
        "through the proxy",
        "through the proxy, forged",
        "through two proxies",
        "a header that says nothing",
        "the proxy itself",
        "version 6",
        "version 4 within 6",
        "a socket of this machine",
    ],
)
def test_client_address_honors_forwarded_for_only_from_trusted_proxy(
    rf, settings, proxies, peer, header, address
):
    settings.TRUSTED_PROXIES = proxies
    headers = {"X-Forwarded-For": header} if header else {}

    assert client_address(rf.get("/", REMOTE_ADDR=peer, headers=headers)) == address
