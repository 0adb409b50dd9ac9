"""Tests for parsing ``DATABASE_URL`` and enforcing its ``sslmode`` against a non-TLS server."""

import socket
from threading import Thread

import pytest
from django.core.exceptions import ImproperlyConfigured
from django.db.utils import ConnectionHandler
from psycopg import OperationalError

from planner.env import env_database

ASKS_FOR_TLS = bytes.fromhex("00000008 04d2162f")  # SSLRequest of PostgreSQL's protocol


@pytest.fixture
def plain_server():
    """Start a loopback server that declines TLS, and yield its port and the messages received."""
    heard = []

    def listen():
        while True:
            try:
                client, _ = server.accept()
            except OSError:
                return
            with client:
                while message := client.recv(1000):
                    heard.append(message)
                    if message != ASKS_FOR_TLS:
                        break
                    client.sendall(b"N")

    with socket.create_server(("127.0.0.1", 0)) as server:
        thread = Thread(target=listen)
        thread.start()
        yield server.getsockname()[1], heard
        server.shutdown(socket.SHUT_RDWR)
        thread.join()


def connect(monkeypatch, tmp_path, address):
    monkeypatch.setenv("DATABASE_URL", address)
    database = env_database("DATABASE_URL", tmp_path)
    with pytest.raises(OperationalError) as refused:
        ConnectionHandler({"default": database})["default"].connect()
    return str(refused.value)


@pytest.mark.parametrize("mode", ["require", "verify-full&sslrootcert=system"])
def test_credentials_are_not_sent_if_required_tls_is_unavailable(
    monkeypatch, tmp_path, plain_server, mode
):
    port, heard = plain_server

    refused = connect(monkeypatch, tmp_path, f"postgres://u:p@127.0.0.1:{port}/x?sslmode={mode}")

    assert "server does not support SSL" in refused
    assert heard == [ASKS_FOR_TLS]


def test_connection_without_sslmode_falls_back_to_plaintext(monkeypatch, tmp_path, plain_server):
    port, heard = plain_server

    connect(monkeypatch, tmp_path, f"postgres://u:p@127.0.0.1:{port}/x")

    assert len(heard) == 2


def test_database_url_is_parsed_into_django_settings(monkeypatch, tmp_path):
    monkeypatch.setenv(
        "DATABASE_URL", "postgresql://me:a%40b@[::1]:5433/plans?sslmode=verify-ca&sslrootcert=/ca"
    )

    assert env_database("DATABASE_URL", tmp_path) == {
        "ENGINE": "django.db.backends.postgresql",
        "NAME": "plans",
        "USER": "me",
        "PASSWORD": "a@b",
        "HOST": "::1",
        "PORT": "5433",
        "OPTIONS": {"sslmode": "verify-ca", "sslrootcert": "/ca"},
    }


@pytest.mark.parametrize(
    ("address", "said"),
    [
        ("postgres://u:secret@host/x?ssl_mode=require", '"ssl_mode"'),
        ("postgres://u:secret@host/x?sslmode", '"sslmode"'),
        ("postgres://u:secret@host", "Use the form postgres://"),
        ("mysql://u:secret@host/x", "Use the form postgres://"),
    ],
)
def test_invalid_database_url_is_rejected_without_revealing_password(
    monkeypatch, tmp_path, address, said
):
    monkeypatch.setenv("DATABASE_URL", address)

    with pytest.raises(ImproperlyConfigured) as refused:
        env_database("DATABASE_URL", tmp_path)

    assert said in str(refused.value)
    assert "secret" not in str(refused.value)
