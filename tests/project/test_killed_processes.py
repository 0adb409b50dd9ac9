"""Short runs of the stress tests in ``bench`` that kill processes during concurrent saves."""

import os
import subprocess
import sys
from pathlib import Path

import pytest

from tests.support.generated import count_cases

ROOT = Path(__file__).resolve().parent.parent.parent

pytestmark = pytest.mark.django_db


@pytest.fixture(autouse=True)
def _skip_first_migration(empty_database, monkeypatch):
    monkeypatch.setenv("BENCH_EMPTY_DATABASE", str(empty_database))


def printed(name, *options):
    """Run the stress test ``bench.<name>`` on SQLite, and return the results that it prints.

    The dict maps the label of each output line to its value. ``options`` are command-line
    arguments.
    """
    done = subprocess.run(
        [sys.executable, "-m", f"bench.{name}", *options],
        cwd=ROOT,
        env={key: value for key, value in os.environ.items() if key != "DATABASE_URL"},
        capture_output=True,
        text=True,
        timeout=1800,
    )
    assert done.returncode == 0, done.stdout[-3000:] + done.stderr[-3000:]
    lines = (line.strip().partition("  ") for line in done.stdout.splitlines())
    return {name: value.strip() for name, _, value in lines}


@pytest.mark.very_slow
def test_concurrent_edits_survive_killed_web_workers():
    # At most 40 edits pass between two kills.
    edits = str(count_cases(160, sample=128))

    table = printed("lost_updates", "--edits", edits, "--seed", "3")

    assert table["edits"] == edits
    assert int(table["web workers killed"]) > 2


@pytest.mark.very_slow
def test_no_data_is_lost_or_corrupted_when_any_process_is_killed():
    # Five kills interrupt each of the four operations, and then the whole service during a save.
    kills = str(count_cases(8, sample=5))

    table = printed("kills", "--kills", kills, "--seed", "3", "--ready", "60")

    assert table["kills"] == kills
    assert int(table["saves answered"]) > 0
