"""Tests that commands answer unusable input with a message, and never confuse it with findings."""

import os
import subprocess
from pathlib import Path

import pytest

import clusterwright
from planner import cli
from planner.cli import command, crashes
from planner.management.commands.serve import web_server
from tests.support.builders import EXAMPLES
from tests.support.commands import ROOT
from tests.support.generated import select_cases

PLAN = str(EXAMPLES / "article-fc.json")
COMMANDS = [
    "check BAD",
    "check PLAN --policy BAD",
    "diff PLAN BAD",
    "diff PLAN PLAN --policy BAD",
    "forecast BAD",
    "capacity BAD",
    "survive BAD",
    "quick-start BAD",
    "pdf BAD -o out.pdf",
    "zip BAD -o out.zip",
    "netbox BAD -o out.zip",
    "proposal --offer BAD -o out.xlsx",
    "import BAD --team Platform",
    *(
        pytest.param(line, marks=pytest.mark.slow)
        for line in ("read BAD", "drift BAD PLAN", "vms BAD", "size BAD --servers BAD")
    ),
]
CONTENTS = {
    "empty": b"",
    "binary": bytes(range(256)),
    "nested": b"[" * 100_000,
    "list": b"[1, null]",
    "long number": b'{"format": ' + b"9" * 5000 + b"}",
    "lone surrogate": b'{"format": "\\ud800", "\\ud800": 1}',
    "truncated archive": b"PK\x03\x04",
}
# These commands read a plan just as ``check`` does, which starts a process for a binary file.
LIKE_CHECK = ("diff PLAN BAD", "forecast", "capacity", "survive", "pdf", "zip", "netbox")


@pytest.mark.parametrize("line", COMMANDS)
def test_command_refuses_unusable_file_with_exit_code_2(line, tmp_path, monkeypatch, capsys):
    monkeypatch.chdir(tmp_path)
    for name, content in CONTENTS.items():
        Path(name).write_bytes(content)
    Path("folder").mkdir()
    repeated = {"binary", "truncated archive"} if line.startswith(LIKE_CHECK) else set()

    for name in select_cases((*CONTENTS, "folder", "missing"), exhaustive_only=repeated):
        code = cli.main([{"BAD": name, "PLAN": PLAN}.get(word, word) for word in line.split()])

        message = capsys.readouterr().err
        assert (code, bool(message)) == (2, True), f"{name}: {message}"


@pytest.fixture
def broken_rules(monkeypatch):
    def fail(*arguments, **options):
        raise KeyError("management")

    monkeypatch.setattr(clusterwright, "check", fail)


@pytest.mark.parametrize("main", [cli.main, command.main])
def test_crash_has_its_own_exit_code_and_no_traceback(main, broken_rules, capsys):
    assert main(["check", PLAN]) == 3

    (line,) = capsys.readouterr().err.splitlines()
    assert "an unexpected error occurred (KeyError: 'management')" in line


def test_traceback_of_crash_is_printed_on_request(broken_rules, capsys, monkeypatch):
    monkeypatch.setenv(crashes.SHOW_TRACEBACK, "1")

    assert cli.main(["check", PLAN]) == 3
    assert "Traceback" in capsys.readouterr().err


def test_bin_plan_imports_nothing_from_current_directory(tmp_path):
    for name in ("planner", "clusterwright"):
        (tmp_path / name).mkdir()
        (tmp_path / name / "__init__.py").write_text("raise SystemExit('imported')")

    answer = subprocess.run(
        [ROOT / "bin/plan", "--version"], cwd=tmp_path, capture_output=True, text=True, check=False
    )

    assert answer.stdout == f"clusterwright {clusterwright.__version__}\n", answer.stderr


def test_web_server_imports_nothing_from_current_directory(tmp_path):
    (tmp_path / "planner").mkdir()
    (tmp_path / "planner/__init__.py").write_text("raise SystemExit('imported')")

    answer = subprocess.run(
        [*web_server("127.0.0.1", 8000), "--check-config"],
        cwd=tmp_path,
        env={"PATH": os.environ["PATH"], "VAR_DIR": str(tmp_path / "var")},
        capture_output=True,
        text=True,
        check=False,
    )

    assert answer.returncode == 0, answer.stderr
