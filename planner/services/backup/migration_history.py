"""Gives access to the individual migrations that a squashed migration replaces.

Django hides them if a database has applied all or none of them, but backups refer to them by name.
"""

from django.db import connection
from django.db.migrations.executor import MigrationExecutor
from django.db.migrations.loader import MigrationLoader


class UnsquashedLoader(MigrationLoader):
    """Loads every migration except the squashed ones.

    Django's ``replace_migrations=False`` would load both kinds, and so define each model twice.
    """

    def load_disk(self) -> None:
        super().load_disk()
        for (app, name), migration in list(self.disk_migrations.items()):
            if app == "planner" and migration.replaces:
                del self.disk_migrations[app, name]


def unsquashed_executor() -> MigrationExecutor:
    """Return an executor that can reach any migration, and never records a squashed one."""
    executor = MigrationExecutor(connection)
    executor.loader = UnsquashedLoader(connection)
    return executor
