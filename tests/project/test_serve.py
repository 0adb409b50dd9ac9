"""Tests for the startup steps of ``bin/serve`` and its supervision of child processes."""

import os
import shutil
import signal
import subprocess
import sys
from contextlib import nullcontext
from pathlib import Path

import pytest
from django.core.management import CommandError, call_command
from django.db import connection, transaction

from planner.management.commands import serve
from tests.project.scripts import wait_until
from tests.support.commands import in_sqlite

pytestmark = pytest.mark.slow


@pytest.fixture
def installed(settings, tmp_path):
    """Point the static file settings at a temporary source folder and return that folder."""
    source = tmp_path / "source"
    source.mkdir()
    (source / "a.css").write_text("a {}")
    settings.VAR_DIR, settings.STATIC_ROOT = tmp_path, tmp_path / "static"
    settings.STATICFILES_DIRS = [source]
    settings.STATICFILES_FINDERS = ["django.contrib.staticfiles.finders.FileSystemFinder"]
    return source


def test_static_files_are_recollected_only_after_change(installed, settings):
    made = settings.STATIC_ROOT / "a.css"
    serve.collect_static()
    made.write_text("here since")

    serve.collect_static()

    assert made.read_text() == "here since"
    (installed / "a.css").write_text("b {}")
    os.utime(installed / "a.css", (1, 1))
    serve.collect_static()
    assert made.read_text() == "b {}"


def test_half_written_static_file_is_collected_again(installed, settings):
    settings.STATIC_ROOT.mkdir()
    made = settings.STATIC_ROOT / "a.css"
    made.write_text("a")

    serve.collect_static()

    assert made.read_text() == "a {}"


@pytest.mark.django_db
def test_migration_lock_excludes_other_database_connections():
    """A second server, such as one on another host, must wait while the first runs migrations."""
    if connection.vendor != "postgresql":
        pytest.skip("SQLite serves one machine, and has no such lock")
    other = connection.copy()
    with other.cursor() as cursor:

        def is_free():
            cursor.execute("SELECT pg_try_advisory_lock(%s)", [serve.MIGRATION_LOCK_ID])
            return cursor.fetchone()[0]

        with serve.migration_lock():
            assert not is_free()
        assert is_free()
    other.close()


@pytest.mark.django_db
@pytest.mark.parametrize("command", [["serve", "--port", "0"], ["restore", "none.zip"]])
def test_missing_permission_to_alter_tables_is_reported(command, monkeypatch):
    """A server may run as a database user that can only read and write rows."""
    if connection.vendor != "postgresql":
        pytest.skip("SQLite has no users")
    rights = "SELECT, INSERT, UPDATE, DELETE ON ALL TABLES"
    with connection.cursor() as cursor:
        cursor.execute("CREATE ROLE writer")
        cursor.execute(f"GRANT {rights} IN SCHEMA public TO writer")
        cursor.execute("SET LOCAL ROLE writer")

    def migrate():
        with transaction.atomic(), connection.cursor() as cursor:
            cursor.execute("ALTER TABLE planner_plan ADD more int")

    monkeypatch.setattr(serve, "prepare", migrate)

    with pytest.raises(CommandError, match="does not have permission to alter tables"):
        call_command(*command)


@pytest.mark.parametrize("kind", ["ext4", "nfs4", "cifs"])
def test_sqlite_on_network_drive_is_rejected(settings, tmp_path, monkeypatch, kind):
    if connection.vendor != "sqlite":
        pytest.skip("PostgreSQL has its own disk")
    device = tmp_path.stat().st_dev
    number = f"{os.major(device)}:{os.minor(device)}"
    mounts = tmp_path / "mountinfo"
    mounts.write_text(
        "22 28 0:999 / /proc rw,relatime - proc proc rw\n"
        f"28 1 {number} / /srv/my\\040plans rw,relatime shared:1 - {kind} nas:/plans rw\n"
    )
    monkeypatch.setattr(serve, "MOUNTS", mounts)
    settings.VAR_DIR = tmp_path
    refused = pytest.raises(CommandError, match="Move the folder to a local disk")

    with nullcontext() if kind == "ext4" else refused:
        serve.require_local_disk()


STAND_INS = """
import sys, django
django.setup()
from planner.management.commands import serve

serve.PATIENCE_S = (0.5, 0.5)
folder, then = sys.argv[1:]
child = f"import os, signal, time; open(f'{folder}/{{os.getpid()}}', 'w').close(); {then}"
serve.run_together([[sys.executable, "-c", child]] * 2)
"""


@pytest.fixture
def together(tmp_path):
    """Yield a function that starts a supervisor with two child processes, as ``serve`` does.

    The function returns the supervisor process and a callable that lists the PIDs of all children
    started so far.
    """
    started = []

    def children():
        return sorted(int(file.name) for file in tmp_path.iterdir())

    def run(then="time.sleep(60)"):
        settings = {"DJANGO_SETTINGS_MODULE": "planner.settings"}
        command = [sys.executable, "-c", STAND_INS, str(tmp_path), then]
        process = subprocess.Popen(command, env=os.environ | settings)
        started.append(process)
        wait_until(lambda: len(children()) == 2)
        return process, children

    yield run
    for process in started:
        process.kill()
        process.wait()


def is_there(pid):
    try:
        status = Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()[0]
    except FileNotFoundError:
        return False
    return status != "Z"


@pytest.mark.parametrize(
    "then", ["time.sleep(60)", "signal.signal(signal.SIGTERM, signal.SIG_IGN); time.sleep(60)"]
)
def test_sigterm_stops_supervisor_and_all_child_processes(together, then):
    process, children = together(then)

    process.terminate()

    assert process.wait(20) == 0
    assert not any(map(is_there, children()))


def test_killed_child_process_is_restarted(together):
    process, children = together()

    os.kill(children()[0], signal.SIGKILL)

    wait_until(lambda: len(children()) == 3)
    assert sum(map(is_there, children())) == 2
    assert process.poll() is None


@pytest.mark.skipif(not serve.ends_with_parent(), reason="needs setpriv, as Linux has it")
def test_child_processes_exit_when_supervisor_is_killed(together):
    process, children = together()

    process.kill()

    wait_until(lambda: not any(map(is_there, children())))


@pytest.mark.django_db
def test_supervisor_starts_without_loading_rules_or_proposals(tmp_path, empty_database):
    """The web server starts only after this process, so every import here delays a restart."""
    code = (
        "import sys; from planner.management.commands import serve; serve.prepare(); "
        "print(*sys.modules)"
    )
    shutil.copy(empty_database, tmp_path)

    loaded = set(in_sqlite(tmp_path, "shell", "--no-imports", "--command", code).stdout.split())

    assert "planner.models" in loaded
    assert loaded.isdisjoint({"planner.engine.rules", "planner.engine.documents.proposal"})
