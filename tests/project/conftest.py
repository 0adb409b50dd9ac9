import pytest
from django.db import connection
from django.db.migrations.executor import MigrationExecutor


@pytest.fixture
def latest(settings):
    """Return the newest migration, after recording all as applied: tests do not run them."""
    settings.MIGRATION_MODULES = {}
    executor = MigrationExecutor(connection)
    executor.migrate(executor.loader.graph.leaf_nodes(), fake=True)
    return executor.loader.graph.leaf_nodes("planner")
