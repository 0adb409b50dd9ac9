"""Moves the test database to another migration."""

from django.db import connection
from django.db.migrations.executor import MigrationExecutor

BEFORE_PROJECTS = ("planner", "0081_vm_list_columns")


def migrate(*target):
    """Migrate the test database to ``target`` and return that state's historical app registry."""
    executor = MigrationExecutor(connection)
    executor.migrate(target)
    return executor.loader.project_state(target).apps
