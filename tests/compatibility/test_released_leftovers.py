"""The upgrade ends the access and the false progress that version 1.9.0 left behind.

``tests/data/release-1.9.0/README.md`` describes the data.
"""

import gzip
from pathlib import Path

import pytest

from planner.models import Guest, Invitation, Plan as PlanRow, ShareLink, StepRecord, Webhook
from planner.services.backup.restore import restore_backup
from tests.support.commands import in_sqlite
from tests.support.service import free_port
from tests.support.waves import migrated

DATA = Path(__file__).resolve().parent.parent / "data/release-1.9.0"
DATABASE = "clusterwright.sqlite3"

pytestmark = pytest.mark.very_slow


@pytest.fixture(scope="module")
def upgrade(tmp_path_factory):
    """Return the data folder, with a backup from before and after the upgrade, and the output."""
    folder = tmp_path_factory.mktemp("released")
    (folder / DATABASE).write_bytes(gzip.decompress((DATA / f"{DATABASE}.gz").read_bytes()))
    process = in_sqlite(folder, "upgrade", PORT=str(free_port()))
    in_sqlite(folder, "backup", folder / "backups/after-upgrade.zip")
    return folder, process.stdout + process.stderr


@pytest.mark.django_db(transaction=True)
@pytest.mark.parametrize("backup_name", ["after-upgrade", "before-upgrade"])
def test_upgrade_ends_leftovers_and_nothing_else(upgrade, backup_name, settings):
    settings.MIGRATION_MODULES = {}
    folder, _ = upgrade

    restore_backup(next(folder.glob(f"backups/{backup_name}*")))

    assert list(Guest.objects.values_list("user__name", "role")) == [("returned", "viewer")]
    assert not Invitation.objects.open().exists()
    assert {link.label for link in ShareLink.objects.open()} == {"ann", "invited", "stale"}
    working_webhooks = Webhook.objects.filter(suspended_at=None)
    assert [webhook.created_by.name for webhook in working_webhooks] == ["ann"]

    assert [record.vms for record in StepRecord.objects.all()] == [["AppA"], ["AppA"]]
    rows = PlanRow.objects.exclude(title="Shared")
    assert {row.title: (row.version, migrated(row)) for row in rows} == {
        "Unchanged": (1, {"AppA"}),
        "Imported again": (2, set()),
    }


def test_upgrade_lists_whose_access_it_has_changed(upgrade):
    _, output = upgrade

    lines_by_person = {"stale": 2, "invited": 2, "demoted": 1, "returned": 0, "gone": 0}
    assert {
        name: output.count(f"{name}@example.org") for name in lines_by_person
    } == lines_by_person
    assert "webhook" in output
