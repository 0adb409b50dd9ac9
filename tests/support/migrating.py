"""Moves the test database to another migration."""

from django.db import connection
from django.db.migrations.executor import MigrationExecutor


def migrate(*target):
    """Migrate, and return the models of that time."""
    executor = MigrationExecutor(connection)
    executor.migrate(target)
    return executor.loader.project_state(target).apps
