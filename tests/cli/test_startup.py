"""A command imports only what it needs."""

import subprocess
import sys

import pytest

from planner.cli.parser import COMMANDS, build_parser
from tests.support.builders import EXAMPLES

PROGRAM = """
import atexit, sys
from planner.cli.command import main
atexit.register(lambda: print(*sys.modules, file=sys.stderr))
sys.exit(main(sys.argv[1:]))
"""


def imported_by(*arguments):
    command = [sys.executable, "-c", PROGRAM, *arguments]
    return set(subprocess.run(command, capture_output=True, text=True, check=True).stderr.split())


@pytest.mark.parametrize("option", ["--version", "--help"])
def test_global_option_imports_no_command(option):
    assert not imported_by(option) & {
        "planner.engine.schema",
        "planner.engine.rules",
        "planner.cli.check",
    }


def test_check_imports_only_the_rules():
    modules = imported_by("check", EXAMPLES / "article-fc.json")

    assert "planner.engine.rules" in modules
    assert not modules & {
        "django",
        "planner.engine.designer",
        "planner.engine.change_plan",
        "planner.engine.offers",
    }


@pytest.mark.parametrize("module", sorted({command.module for command in COMMANDS.values()}))
def test_command_can_be_imported_first(module):
    name = next(name for name, command in COMMANDS.items() if command.module == module)

    assert f"planner.cli.{module}" in imported_by(name, "--help")


def test_parser_can_be_used_twice():
    parser = build_parser()

    assert parser.parse_args(["rules", "--format", "json"]).format == "json"
    assert parser.parse_args(["rules"]).format == "text"
