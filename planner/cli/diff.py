"""The ``clusterwright diff`` command, which describes the changes between two plans."""

import argparse
import json
import sys
from collections.abc import Iterator, Sequence

import clusterwright
from planner.cli.check import add_policy_option, policy_in
from planner.cli.files import errors_about, read_plan
from planner.cli.findings_text import NOUNS
from planner.engine.comparison import FindingLine, PlanComparison, lines_by_section
from planner.engine.core.text.formatting import VERDICT_WORDS


def run_diff(options: argparse.Namespace) -> int:
    """Compare two plans and show the changes in values, findings and verdict."""
    policy = policy_in(options)
    with errors_about(options.before):
        before = read_plan(options.before)
    with errors_about(options.after):
        after = read_plan(options.after)
    comparison = clusterwright.diff(before, after, policy=policy)
    if options.format == "json":
        text = json.dumps(comparison.as_json(), indent=2, ensure_ascii=False)
    else:
        text = "\n".join(_lines(comparison))
    sys.stdout.write(f"{text}\n")
    return 0


def _lines(comparison: PlanComparison) -> Iterator[str]:
    """Yield the comparison of two plans as lines of terminal output."""
    reports = comparison.finding_changes
    before = VERDICT_WORDS[reports.before.verdict]
    after = VERDICT_WORDS[reports.after.verdict]
    yield f"Verdict: {before}" if before == after else f"Verdict: {before} → {after}"
    if not comparison.lines:
        yield "No values changed."
    for section, lines in lines_by_section(comparison.lines).items():
        yield section
        for line in lines:
            is_named = line.where.casefold() in line.what.casefold()
            suffix = "" if is_named else f" ({line.where})"
            if line.is_item:
                yield f"  {line.what} {'added' if line.before is None else 'removed'}: {line.where}"
            else:
                yield f"  {line.what}{suffix}: {line.before} → {line.after}"
    yield from _findings("New findings", reports.new)
    yield from _findings("Resolved findings", reports.resolved)


def _findings(title: str, lines: Sequence[FindingLine]) -> Iterator[str]:
    if lines:
        yield title
    for line in lines:
        level, _plural = NOUNS[line.level]
        suffix = f" ({line.where})" if line.where else ""
        yield f"  {level}: {line.title}{suffix} [{line.rule.id}]"


def add_options(parser: argparse.ArgumentParser) -> None:
    """Add the arguments of the ``diff`` command to ``parser``."""
    parser.add_argument(
        "before", metavar="BEFORE", help="original plan file, or - to read from standard input"
    )
    parser.add_argument(
        "after", metavar="AFTER", help="modified plan file, or - to read from standard input"
    )
    parser.add_argument(
        "--format", choices=("text", "json"), default="text", help="output format (default: text)"
    )
    add_policy_option(parser)
