"""The ``read`` and ``drift`` commands, which work with the report of a running cluster.

``read`` creates a plan from the report, and ``drift`` lists the deviations from an existing plan.
"""

import argparse
import json
import sys
from collections.abc import Iterator, Sequence

from clusterwright.dates import day_of
from planner.cli.files import UnusableError, errors_about, read_bytes, read_plan, write_output
from planner.cli.options import add_format_option
from planner.engine import plan_json
from planner.engine.as_built import (
    NOT_VISIBLE,
    AsBuilt,
    Note,
    OtherClusterError,
    compare_with_cluster,
    summary,
)
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import LEVEL_WORDS
from planner.engine.importers.cluster_report import (
    ClusterReport,
    NotAClusterReportError,
    lay_over,
    new_plan,
    read_cluster_report,
)
from planner.engine.importers.cluster_report.report import MAX_BYTES
from planner.engine.schema.fields import normalize_date
from planner.engine.validation.draft_plan import MISSING, plan_from_validation_report
from planner.engine.validation.report_files.reader import NotAReportError, may_be_report

AS_PLANNED, DRIFT_FOUND = 0, 1
NEEDS_CLUSTER_REPORT = (
    "A Test-Cluster validation report can only be used to create a new plan. To create one, run "
    "the read command without --plan. To compare a cluster with an existing plan, run "
    "Get-ClusterReport.ps1 on a node and use the .json file that it creates."
)


def _parse_report(data: bytes) -> ClusterReport:
    if may_be_report(data):
        raise UnusableError(NEEDS_CLUSTER_REPORT)
    try:
        return read_cluster_report(data)
    except NotAClusterReportError as error:
        raise UnusableError(str(error)) from None


def _draft_from(data: bytes) -> Plan:
    try:
        plan = plan_from_validation_report(data)
    except NotAReportError as error:
        raise UnusableError(str(error)) from None
    sys.stderr.write(f"{MISSING}\n")
    return plan


def run_read(options: argparse.Namespace) -> int:
    """Create a plan from Get-ClusterReport.ps1 output, or a draft from a Test-Cluster report."""
    with errors_about(options.report):
        data = read_bytes(options.report, MAX_BYTES)
        if options.plan:
            plan = _update_plan(options.plan, _parse_report(data))
        else:
            plan = _create_plan(data)
        write_output(options.output, plan_json.dumps(plan))
    return AS_PLANNED


def _create_plan(data: bytes) -> Plan:
    try:
        is_validation_report = may_be_report(data)
        return _draft_from(data) if is_validation_report else new_plan(_parse_report(data))
    except NotAClusterReportError as error:
        raise UnusableError(str(error)) from None


def _update_plan(file: str, report: ClusterReport) -> Plan:
    with errors_about(file):
        try:
            return lay_over(report, read_plan(file)).plan
        except NotAClusterReportError as error:
            raise UnusableError(str(error)) from None


def run_drift(options: argparse.Namespace) -> int:
    """Report configuration drift on a running cluster.

    Exits with code 1 if drift is found.
    """
    with errors_about(options.report):
        report = _parse_report(read_bytes(options.report, MAX_BYTES))
    with errors_about(options.plan):
        try:
            result = compare_with_cluster(read_plan(options.plan), report, today=options.date)
        except (OtherClusterError, NotAClusterReportError) as error:
            raise UnusableError(str(error)) from None
    if options.format == "json":
        text = json.dumps(result.as_json(), ensure_ascii=False, indent=2)
    else:
        text = "\n".join(_lines(result))
    sys.stdout.write(f"{text}\n")
    return DRIFT_FOUND if result.deviations else AS_PLANNED


def _lines(result: AsBuilt) -> Iterator[str]:
    """Yield the comparison of a cluster with its plan as lines of terminal output."""
    yield f"{result.cluster} (report from {result.read_at}): {summary(result)}"
    yield from result.doubts
    for deviation in result.deviations:
        planned = f" Planned: {deviation.planned}." if deviation.planned else ""
        yield f"  {LEVEL_WORDS[deviation.level].lower()}: {deviation.text}{planned}"
        yield f"    {deviation.consequence}"
    yield from _notes("Found on the cluster but not set in the plan", result.found)
    yield from _notes("Better than planned", result.better)
    yield from _notes("Could not be read from the cluster", result.not_read)
    yield from _notes("Changes from normal operation", result.normal)
    yield NOT_VISIBLE


def _notes(title: str, notes: Sequence[Note]) -> Iterator[str]:
    if notes:
        yield f"{title}:"
    for note in notes:
        yield f"  {note.text} {note.advice}" if note.advice else f"  {note.text}"


def add_read_options(command: argparse.ArgumentParser) -> None:
    command.add_argument(
        "report",
        metavar="REPORT",
        help=(
            "JSON report created by Get-ClusterReport.ps1, a Test-Cluster report (.htm), or - to "
            "read from standard input"
        ),
    )
    command.add_argument(
        "-o",
        "--output",
        metavar="PLAN.json",
        help="file to write the plan to (default: standard output)",
    )
    command.add_argument(
        "--plan",
        metavar="OLD.json",
        help="existing plan file used to fill in values that cannot be read from the cluster",
    )


def add_drift_options(command: argparse.ArgumentParser) -> None:
    command.add_argument(
        "--date",
        metavar="DATE",
        type=normalize_date,
        default=day_of(None),
        help="date to use for rule checks, as YYYY-MM-DD (default: today)",
    )
    command.add_argument(
        "report",
        metavar="REPORT.json",
        help="JSON report created by Get-ClusterReport.ps1, or - to read from standard input",
    )
    command.add_argument("plan", metavar="PLAN.json", help="plan file to compare the cluster with")
    add_format_option(command)
