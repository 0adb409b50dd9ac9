"""Runs management commands on a separate installation."""

import os
import sqlite3
import subprocess
import sys
from contextlib import closing
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent.parent


def copy_sqlite(source, target):
    """Overwrite the SQLite file ``target`` with what has been committed to ``source``."""
    with closing(sqlite3.connect(source)) as original, closing(sqlite3.connect(target)) as copy:
        original.backup(copy)


def in_sqlite(folder, *command, check=True, **environment):
    """Run a management command in a subprocess that has its own SQLite database in ``folder``.

    Return the completed process. If ``check`` is true, a nonzero exit code raises an error.
    """
    ours = {k: v for k, v in os.environ.items() if k not in ("DATABASE_URL", "DOCUMENTS_DIR")}
    return subprocess.run(
        [sys.executable, "manage.py", *map(str, command)],
        cwd=ROOT,
        env={**ours, "VAR_DIR": str(folder), **environment},
        check=check,
        capture_output=True,
        text=True,
    )
