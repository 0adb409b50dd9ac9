"""Tests for what the commands in bin/ do on a computer that lacks something."""

import hashlib
import shutil
import sys
import venv

import pytest

from tests.project.scripts import SYSTEM_TOOLS, run, write_program
from tests.support.commands import ROOT

PYTHON_WITHOUT_PACKAGES = 'case "$*" in *ensurepip* | *CDLL*) exit 1 ;; esac'
OLD_PYTHON = '[ "$1" = --version ] && echo Python 3.10.12'
PDF_PACKAGES = {"libpango-1.0-0", "libharfbuzz-subset0"}
TEST_PACKAGES = {"chromium-headless-shell", "qpdf", "poppler-utils", "fonts-liberation"}


@pytest.fixture
def checkout(tmp_path):
    """Return a copy of the scripts, for a user who is not root and has only basic tools."""
    shutil.copytree(ROOT / "bin", tmp_path / "bin")
    script = tmp_path / "bin/_environment"
    script.write_text(script.read_text().replace("/usr/bin/", f"{tmp_path}/tools/"))
    write_program(tmp_path / "tools/id", "echo 1000")
    for tool in (*SYSTEM_TOOLS, "cut", "grep", "sha256sum"):
        (tmp_path / "tools" / tool).symlink_to(shutil.which(tool))
    (tmp_path / "requirements.txt").touch()
    (tmp_path / "requirements-dev.txt").touch()
    return tmp_path


def packages_to_install(result):
    (command,) = [line for line in result.stderr.splitlines() if "apt-get install" in line]
    return set(command.partition("apt-get install")[2].split())


@pytest.mark.parametrize(
    ("script", "packages"),
    [("bin/serve", PDF_PACKAGES), ("bin/test", PDF_PACKAGES | TEST_PACKAGES)],
)
def test_one_message_names_every_missing_package(checkout, script, packages):
    write_program(checkout / "tools/python3", PYTHON_WITHOUT_PACKAGES)

    result = run(checkout, script)

    assert result.returncode == 2
    assert packages_to_install(result) >= {"python3-venv", *packages}


def test_old_python_is_named_with_the_required_version(checkout):
    write_program(checkout / "tools/python3", OLD_PYTHON)

    result = run(checkout, "bin/plan")

    assert result.returncode == 2
    assert "Python 3.10.12" in result.stderr
    assert "Python 3.15" in result.stderr


@pytest.mark.slow
def test_environment_is_made_again_only_after_python_has_changed(checkout):
    write_program(checkout / "tools/python3", f'exec "{sys.executable}" "$@"')
    (checkout / "manage.py").write_text("import pip")
    venv.create(checkout / ".venv", symlinks=True)
    outdated = checkout / ".venv/lib/python3.9/site-packages/pip"
    outdated.mkdir(parents=True)
    (checkout / ".venv/.installed").write_text(hashlib.sha256(b"").hexdigest())

    assert run(checkout, "bin/serve").returncode == 0
    assert not outdated.exists()
    assert run(checkout, "bin/serve").stderr == ""
