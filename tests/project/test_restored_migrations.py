"""Tests that a restore can change a table after an earlier migration has updated its rows."""

import pytest

from planner.models import Move, Plan as PlanRow
from planner.services.backup.backup import write_backup
from planner.services.backup.restore import restore_backup
from planner.services.plans.saving import create_plan
from tests.support.builders import a_plan
from tests.support.migrating import BEFORE_PROJECTS, migrate


@pytest.mark.very_slow
@pytest.mark.django_db(transaction=True)
def test_backup_with_a_migration_of_vms_is_upgraded(latest, team, alice, tmp_path):
    """PostgreSQL alters no table whose foreign keys are still to be checked."""
    row = create_plan(team=team, plan=a_plan(), by=alice)
    Move.objects.create(plan=row)
    migrate(BEFORE_PROJECTS)
    try:
        write_backup(tmp_path / "backup.zip")
    finally:
        migrate(*latest)

    restore_backup(tmp_path / "backup.zip", replace=True)

    restored = PlanRow.objects.get()
    assert restored.separate_move_until == restored.converted_move.version == row.version
