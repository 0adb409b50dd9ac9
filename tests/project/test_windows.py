"""Tests that commands that need no server also work on Windows, without Unix-only modules."""

import subprocess
import sys

import pytest

from tests.support.builders import EXAMPLES

ONLY_ON_UNIX = ("fcntl", "grp", "pwd", "resource", "termios")
CODE = f"""
import sys
sys.modules.update(dict.fromkeys({ONLY_ON_UNIX}))
from planner.cli.command import main
sys.exit(main(sys.argv[1:]))
"""


@pytest.mark.slow
def test_check_command_runs_without_unix_only_modules():
    file = EXAMPLES / "iscsi-2node-2025.json"

    checked = subprocess.run(
        [sys.executable, "-c", CODE, "check", str(file)],
        capture_output=True,
        text=True,
        check=False,
    )

    assert (checked.returncode, checked.stderr) == (0, "")
    assert "supported" in checked.stdout
