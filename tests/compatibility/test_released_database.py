"""Tests that a database written by version 1.0.0 can be upgraded, restored and rolled back.

``tests/data/release-1.0.0/README.md`` describes the data.
"""

import gzip
import hashlib
import json
import shutil
import sqlite3
from contextlib import closing
from pathlib import Path

import pytest

from planner.models import Node, Project
from planner.services.backup.restore import restore_backup
from tests.support.commands import in_sqlite
from tests.support.service import free_port

DATA = Path(__file__).resolve().parent.parent / "data/release-1.0.0"
DATABASE = "clusterwright.sqlite3"

pytestmark = pytest.mark.very_slow


def unpack(name):
    return gzip.decompress((DATA / f"{name}.gz").read_bytes())


@pytest.fixture(scope="module")
def upgraded(tmp_path_factory):
    """Return the upgraded data folder, with a backup from before and after the upgrade."""
    folder = tmp_path_factory.mktemp("released")
    (folder / DATABASE).write_bytes(unpack(DATABASE))
    in_sqlite(folder, "upgrade", PORT=str(free_port()))
    in_sqlite(folder, "backup", folder / "backups/after-upgrade.zip")
    return folder


def without_additions(current, recorded):
    """Return a JSON value without the keys that have been added since it was recorded."""
    if isinstance(current, dict) and isinstance(recorded, dict):
        shared_keys = current.keys() & recorded.keys()
        return {key: without_additions(current[key], recorded[key]) for key in shared_keys}
    if isinstance(current, list) and isinstance(recorded, list) and len(current) == len(recorded):
        return list(map(without_additions, current, recorded, strict=False))
    return current


@pytest.mark.django_db(transaction=True)
@pytest.mark.parametrize("backup_name", ["after-upgrade", "before-upgrade"])
def test_released_data_opens_unchanged(upgraded, backup_name, client, settings):
    """The first backup holds what ``upgrade`` wrote. The second is upgraded as it is restored."""
    settings.MIGRATION_MODULES = {}
    recorded = json.loads(unpack("recorded.json"))
    settings.SECRET_KEY = recorded["secret_key"]
    headers = {"Authorization": f"Bearer {recorded['api_token']}", "Host": "localhost"}
    [backup] = upgraded.glob(f"backups/{backup_name}*")

    restore_backup(backup)

    for path, expected in recorded["responses"].items():
        response = client.get(path, headers=headers)
        assert without_additions(response.json(), expected) == expected, path
    pdf = client.get(recorded["pdf_path"], headers=headers).getvalue()
    assert hashlib.sha256(pdf).hexdigest() == recorded["pdf_sha256"]
    assert "Jane Doe" in client.get(f"/s/{recorded['link_token']}/", follow=True).text
    assert sorted(project.plans.count() for project in Project.objects.all()) == [1, 1, 2]
    assert Node.objects.count() == 8 + 4 + 2 + 2


def read_database(file):
    """Return a SQLite file's migration records and the rows of its ``planner`` tables."""
    with closing(sqlite3.connect(file)) as database:
        migrations = set(database.execute("SELECT app, name FROM django_migrations"))
        tables = database.execute(
            "SELECT name FROM sqlite_master "
            "WHERE type = 'table' AND name LIKE 'planner%' AND name != 'planner_cache'"
        ).fetchall()
        database.row_factory = sqlite3.Row
        rows = {}
        for (table,) in tables:
            query = f"SELECT * FROM {table}"  # noqa: S608 - our own table names
            rows[table] = {
                frozenset((column, normalize_json(value)) for column, value in dict(row).items())
                for row in database.execute(query)
            }
    return migrations, rows


def normalize_json(value):
    """Sort the keys of a JSON text, as a backup does, and return any other value as it is."""
    if isinstance(value, str) and value.startswith(("{", "[")):
        return json.dumps(json.loads(value), sort_keys=True)
    return value


def test_going_back_leaves_only_what_the_release_wrote(upgraded, tmp_path):
    original = tmp_path / DATABASE
    original.write_bytes(unpack(DATABASE))
    folder = shutil.copytree(upgraded, tmp_path / "var")
    assert read_database(folder / DATABASE) != read_database(original)

    in_sqlite(folder, "upgrade", "--back", PORT=str(free_port()))

    assert read_database(folder / DATABASE) == read_database(original)
