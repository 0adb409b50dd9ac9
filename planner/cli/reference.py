"""The ``schema``, ``rules`` and ``coverage`` commands, which print reference material."""

import argparse
import json
import sys

from planner.cli.fact_coverage import as_markdown
from planner.cli.options import add_format_option
from planner.cli.output import OK, print_json, print_lines
from planner.engine import plan_json
from planner.engine.core.text.labels import version_name
from planner.engine.rules import RULES, pack_version
from planner.engine.rules.catalog import catalog


def run_schema(options: argparse.Namespace) -> int:
    """Print the JSON Schema for plan files."""
    print_lines([json.dumps(plan_json.schema(), indent=2)])
    return OK


def run_rules(options: argparse.Namespace) -> int:
    """Print the rule catalog."""
    if options.format == "json":
        print_json(catalog())
        return OK
    lines = [f"Rule pack {pack_version()}, {len(RULES)} rules"]
    for rule_id in sorted(RULES):
        rule = RULES[rule_id]
        spans = ", ".join(
            f"{version_name(version)}: {level}" for version, level in rule.levels.items()
        )
        levels = str(rule.worst) if len(set(rule.levels.values())) == 1 else spans
        lines.append(f"{rule.id}: {rule.title} ({levels})")
    print_lines(lines)
    return OK


def add_rules_options(command: argparse.ArgumentParser) -> None:
    add_format_option(command)


def run_coverage(options: argparse.Namespace) -> int:
    """Print a Markdown report that maps Hyper-V requirements and guidance to rules and tests."""
    sys.stdout.write(as_markdown())
    return OK
