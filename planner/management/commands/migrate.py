"""Django's ``migrate`` command, extended to reach the migrations that were squashed.

Django can stop at such a migration only if the database has applied some, but not all, of them.
This command therefore begins by applying the first of them, or by reverting the last.
"""

from typing import Any

from django.core.management.commands import migrate
from django.db import connection
from django.db.migrations import Migration
from django.db.migrations.loader import MigrationLoader

from planner.models import Plan as PlanRow, StepRecord
from planner.models.build_records import IS_FOR_WAVE
from planner.models.plans import IS_UNCONVERTED
from planner.services.backup.migration_history import unsquashed_executor
lazy from planner.services.former_moves.conversion import convert_former_moves
lazy from planner.services.plans.hardware_rebuilding import rebuild_hardware
lazy from planner.services.plans.wave_records import fill_earlier_records

SQUASHED = "0001_squashed_0088"


class Command(migrate.Command):
    """Takes the first step toward a replaced migration, and leaves the rest to Django."""

    def handle(self, *args: Any, **options: Any) -> None:
        prefix = options["migration_name"]
        skips_migrating = options["plan"] or options["check_unapplied"] or options["prune"]
        if options["app_label"] == "planner" and prefix:
            migrations = MigrationLoader(None).disk_migrations
            squashed = migrations["planner", SQUASHED]
            matches = [
                (app, name)
                for app, name in migrations
                if app == "planner" and name.startswith(prefix)
            ]
            target = matches[0] if len(matches) == 1 else None  # Django reports a bad prefix
            if target == squashed.replaces[-1]:  # the same state as after the squashed migration
                options["migration_name"] = SQUASHED
            elif target in squashed.replaces and not skips_migrating:
                self._step_into(squashed, options)
        super().handle(*args, **options)
        reaches_latest = options["app_label"] in (None, "planner") and not prefix
        if reaches_latest and not skips_migrating:
            _complete_records()

    def migration_progress_callback(
        self, action: str, migration: Any = None, fake: bool = False
    ) -> None:
        """Have foreign keys checked at once during a restore, which is one transaction.

        PostgreSQL alters no table that has pending checks, and some migrations defer them again.
        """
        if connection.vendor == "postgresql" and connection.in_atomic_block:
            with connection.cursor() as cursor:
                cursor.execute("SET CONSTRAINTS ALL IMMEDIATE")
        super().migration_progress_callback(action, migration, fake)

    def _step_into(self, squashed: Migration, options: dict[str, Any]) -> None:
        """Make sure that the database has applied only a part of the squashed migration."""
        self.verbosity = options["verbosity"]
        executor = unsquashed_executor()
        executor.progress_callback = self.migration_progress_callback  # type: ignore[assignment]  # the stubs disagree
        first, *_, next_to_last, last = squashed.replaces
        if first not in executor.loader.applied_migrations:
            executor.migrate([first], fake=options["fake"], fake_initial=options["fake_initial"])
        elif last in executor.loader.applied_migrations:
            # Earlier versions would refuse to back up a database that has this unknown record.
            executor.recorder.record_unapplied("planner", SQUASHED)
            executor.migrate([next_to_last], fake=options["fake"])


def _complete_records() -> None:
    """Fill in what needs today's code, which a migration must not import.

    These functions load the rules, which would delay every start, so each is called only if needed.
    """
    unconverted = PlanRow._base_manager.filter(IS_UNCONVERTED)
    if unconverted.exists():  # first, because the others read the plans
        convert_former_moves(unconverted)
    outdated = PlanRow._base_manager.filter(has_outdated_hardware=True)
    if outdated.exists():
        rebuild_hardware(outdated)
    unfilled = StepRecord.objects.filter(IS_FOR_WAVE, vms__isnull=True)
    if unfilled.exists():
        fill_earlier_records(unfilled)
