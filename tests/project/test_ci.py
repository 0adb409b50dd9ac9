"""Tests for the scripts that start the checks, in a copy where the checks themselves do nothing."""

import shutil

import pytest

from tests.project.scripts import SYSTEM_TOOLS, run, write_program
from tests.support.commands import ROOT

OTHER_SETUP = ("python_environment", "check_pdf_libraries", "check_postgres")


@pytest.fixture
def checkout(tmp_path):
    """Return a copy of the scripts, on a computer that has neither PowerShell nor micromamba."""
    for folder in (".ci", "bin"):
        shutil.copytree(ROOT / folder, tmp_path / folder)
    with (tmp_path / "bin/_environment").open("a") as environment:
        environment.writelines(f"{function}() {{ :; }}\n" for function in OTHER_SETUP)
    (tmp_path / "tools").mkdir()
    for tool in SYSTEM_TOOLS:
        (tmp_path / "tools" / tool).symlink_to(shutil.which(tool))
    return tmp_path


@pytest.mark.parametrize("has_failing_installer", [False, True])
def test_ci_without_powershell_fails_before_any_check(checkout, has_failing_installer):
    write_program(checkout / "bin/test", 'echo "$@"')
    if has_failing_installer:
        write_program(checkout / "tools/micromamba", "exit 1")

    result = run(checkout, ".ci/run")

    assert (result.returncode, result.stdout) == (2, "")
    assert "Missing: PowerShell" in result.stderr


def test_ci_installs_powershell_and_runs_every_check(checkout):
    write_program(checkout / "bin/test", 'echo "$@"')
    install = "mkdir -p .venv/powershell/bin; cd .venv/powershell/bin; : >pwsh; chmod +x pwsh"
    write_program(checkout / "tools/micromamba", install)

    result = run(checkout, ".ci/run")

    assert (result.returncode, result.stdout.split()) == (0, ["--full", "--postgres", "--package"])


def test_everyday_checks_continue_without_powershell_and_say_so(checkout):
    write_program(checkout / ".venv/bin/python", 'echo "$@"')

    result = run(checkout, "bin/test", "--package")

    assert result.returncode == 0
    assert "pytest" in result.stdout
    assert "Left out: the tests that run the build scripts" in result.stderr


@pytest.mark.parametrize(("cores", "processes"), [(1, 1), (6, 6), (64, 8)])
def test_tests_use_every_core_up_to_eight(checkout, cores, processes):
    (checkout / "tools/nproc").unlink()
    write_program(checkout / "tools/nproc", f"echo {cores}")
    write_program(checkout / "bin/with-postgres", 'echo "$@"')

    result = run(checkout, "bin/test", "--postgres", "tests")

    assert f" -n {processes} " in result.stdout
