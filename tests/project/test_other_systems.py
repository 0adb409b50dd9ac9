"""Tests for Windows and macOS, which they imitate by taking away what those systems lack."""

import json
import os
import re
import resource
import runpy
import subprocess
import sys

import pytest
from django.core.exceptions import ImproperlyConfigured

from planner import cli
from planner.cli.output import UNUSABLE
from planner.engine import sandbox
from planner.paths import PACKAGE
from tests.support.builders import EXAMPLES

ONLY_ON_UNIX = ("fcntl", "grp", "gunicorn", "pwd", "resource", "termios")
CODE = f"""
import sys
sys.modules.update(dict.fromkeys({ONLY_ON_UNIX}))
from planner.cli.command import main
sys.exit(main(sys.argv[1:]))
"""


@pytest.fixture
def windows(monkeypatch, tmp_path):
    monkeypatch.setattr(sys, "platform", "win32")
    monkeypatch.setenv("VAR_DIR", str(tmp_path / "var"))
    for name in ("fchmod", "fchown", "geteuid", "killpg", "lockf"):
        monkeypatch.delattr(os, name)


@pytest.mark.slow
@pytest.mark.parametrize("command", [["check", EXAMPLES / "iscsi-2node-2025.json"], ["help"]])
def test_command_runs_without_unix_only_modules(command):
    done = subprocess.run([sys.executable, "-c", CODE, *command], capture_output=True, text=True)

    assert (done.returncode, done.stderr) == (0, "")


@pytest.mark.parametrize("command", ["serve", "runserver", "worker"])
def test_server_on_windows_points_to_wsl_and_leaves_no_files(
    windows, command, monkeypatch, tmp_path
):
    monkeypatch.setattr(sys, "argv", ["manage.py", command])

    with pytest.raises(ImproperlyConfigured, match="WSL"):
        runpy.run_path(str(PACKAGE / "settings.py"))

    assert list(tmp_path.iterdir()) == []


def test_other_commands_on_windows_get_a_key(windows, tmp_path):
    settings = runpy.run_path(str(PACKAGE / "settings.py"))

    assert (tmp_path / "var/secret_key").read_text() == settings["SECRET_KEY"] != ""


def test_vm_list_is_read_on_windows(windows, tmp_path, capsys):
    (tmp_path / "list.csv").write_text("Name,vCPUs,Memory GiB\nweb,2,8\n")

    assert cli.main(["vms", str(tmp_path / "list.csv"), "--format", "json"]) == 0
    assert [vm["name"] for vm in json.loads(capsys.readouterr().out)["vms"]] == ["web"]


def test_wildcards_that_the_shell_left_are_expanded(tmp_path, capsys):
    folder = tmp_path / "plans [new]"
    folder.mkdir()
    for name in ("a.json", "b.json", "c.txt"):
        (folder / name).write_bytes((EXAMPLES / "iscsi-2node-2025.json").read_bytes())

    assert cli.main(["check", str(folder / "*.json")]) == 0
    assert set(re.findall(r"\]/(\w\.\w+)", capsys.readouterr().out)) == {"a.json", "b.json"}
    assert cli.main(["check", str(folder / "*.yaml")]) == UNUSABLE


def test_no_date_format_uses_a_flag_that_windows_rejects():
    flag = re.compile(rb"%-[dmHIMSjy]")

    assert [file for file in PACKAGE.rglob("*.py") if flag.search(file.read_bytes())] == []


@pytest.mark.parametrize(
    ("platform", "suffix", "advice"),
    [("linux", ".so.0", "apt-get"), ("darwin", ".dylib", "Homebrew"), ("win32", ".dll", "WSL")],
)
def test_pango_library_and_advice_suit_the_system(monkeypatch, platform, suffix, advice):
    monkeypatch.setattr(sys, "platform", platform)

    libraries = runpy.run_path(str(PACKAGE / "engine/documents/pdf/libraries.py"))

    assert libraries["LIBRARY"].endswith(suffix)
    assert advice in libraries["PANGO_MISSING"]


def test_subprocess_on_macos_keeps_library_path_and_gets_no_memory_limit(monkeypatch):
    limits = {}
    monkeypatch.setattr(sys, "platform", "darwin")
    monkeypatch.setattr(resource, "setrlimit", limits.__setitem__)
    monkeypatch.setenv("DYLD_FALLBACK_LIBRARY_PATH", "/opt/homebrew/lib")

    sandbox.limit_process(1024, 10)

    assert set(limits) == {resource.RLIMIT_CPU, resource.RLIMIT_CORE}
    assert sandbox.environment()["DYLD_FALLBACK_LIBRARY_PATH"] == "/opt/homebrew/lib"
