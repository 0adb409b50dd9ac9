import pytest
from django.db import connection
from django.db.migrations.executor import MigrationExecutor


@pytest.fixture
def latest(settings):
    """Mark all migrations as applied, and return the newest ``planner`` migration.

    They have to be marked because the test database is created without running migrations.
    """
    settings.MIGRATION_MODULES = {}
    executor = MigrationExecutor(connection)
    executor.migrate(executor.loader.graph.leaf_nodes(), fake=True)
    return executor.loader.graph.leaf_nodes("planner")
