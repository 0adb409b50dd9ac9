"""Makes the database refuse writes, and waits for a connection to block on a lock."""

from contextlib import contextmanager
from time import sleep

import pytest
from django.db import connection


@contextmanager
def read_only():
    """Reconnect to the database in read-only mode for the duration of the block."""
    connection.close()
    usual = connection.settings_dict["NAME"], connection.settings_dict["OPTIONS"]
    if connection.vendor == "sqlite":
        connection.settings_dict["NAME"] = f"file:{usual[0]}?mode=ro"
    else:
        options = {"options": "-c default_transaction_read_only=on"}
        connection.settings_dict["OPTIONS"] = usual[1] | options
    try:
        yield
    finally:
        connection.close()
        connection.settings_dict["NAME"], connection.settings_dict["OPTIONS"] = usual


def wait_until_blocked():
    with connection.cursor() as cursor:
        for _ in range(200):
            cursor.execute(
                "SELECT 1 FROM pg_locks WHERE pg_backend_pid() = ANY(pg_blocking_pids(pid))"
            )
            if cursor.fetchone():
                return
            sleep(0.05)
    pytest.fail("The save did not wait for the lock")
