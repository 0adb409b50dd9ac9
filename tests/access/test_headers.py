"""Tests of security headers on static files and health checks, and of the HTTPS redirect."""

import pytest


@pytest.mark.parametrize("path", ["/static/css/app.css", "/static/favicon.svg", "/healthz"])
def test_static_files_and_health_check_send_security_headers(client, path):
    headers = client.get(path).headers

    assert "frame-ancestors 'none'" in headers["Content-Security-Policy"]
    assert headers["X-Content-Type-Options"] == "nosniff"
    assert headers["Content-Type"].endswith("; charset=utf-8")


def test_api_requests_are_not_redirected_to_https(client, settings):
    settings.SECURE_SSL_REDIRECT = True

    assert client.get("/rules/").status_code == 301
    assert client.get("/api/docs").status_code == 301
    assert client.get("/api/teams/").status_code == 401
