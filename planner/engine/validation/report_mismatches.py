"""Detect validation reports that may not apply to a plan.

A report may list other nodes or another Windows Server version, or be older than the plan's last
change.
"""

import datetime
import re
from collections.abc import Iterator
from contextlib import suppress

from planner.engine.core.editing.assumptions import is_assumed
from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import join_names
from planner.engine.core.text.labels import choices
from planner.engine.schema import Node
from planner.engine.schema.fields import Version
from planner.engine.validation.report import ReportedNode, ValidationReport

BUILDS: dict[str, Version] = {
    "7600": "2008r2",
    "7601": "2008r2",
    "9200": "2012",
    "9600": "2012r2",
    "14393": "2016",
    "17763": "2019",
    "20348": "2022",
    "26100": "2025",
}
TIME = re.compile(r"(\d{1,4})[/.-] ?(\d{1,2})[/.-] ?(\d{1,4})\D+(\d{1,2})[:.](\d\d)")
FARTHEST_WEST = datetime.timedelta(hours=12)  # reports have no time zone, so assume UTC-12

CHANGED = (
    "The plan has changed since this report was created. If the changes affect the cluster, run "
    "validation again."
)


def report_mismatches(plan: Plan, report: ValidationReport) -> tuple[str, ...]:
    """Return a sentence for each mismatch in nodes or versions between the report and the plan."""
    return (*_node_mismatches(plan, report), *_version_mismatches(plan, report))


def is_for_other_nodes(plan: Plan, report: ValidationReport) -> bool:
    """Return whether the report lists nodes, of which the plan has none."""
    return bool(report.machines) and not any(
        _is_same_server(plan, node, reported) for node in plan.nodes for reported in report.machines
    )


def _is_same_server(plan: Plan, node: Node, reported: ReportedNode) -> bool:
    """Compare the names, and the domains if both are known. A DNS suffix may be a subdomain."""
    if name_key(reported) != node.name.casefold():
        return False
    domain = plan.domain_of(node)
    is_guess = not node.domain and is_assumed(plan, "directory", "domain")
    if not domain or is_guess or "." not in reported.name:
        return True
    return reported.name.casefold().rstrip(".").endswith(f".{domain.casefold().rstrip('.')}")


def _node_mismatches(plan: Plan, report: ValidationReport) -> Iterator[str]:
    tested = report.machines
    absent = []
    matched = set()
    for node in plan.nodes:
        matches = {reported for reported in tested if _is_same_server(plan, node, reported)}
        matched |= matches
        if not matches:
            absent.append(node.name)
    foreign = [_name_to_show(plan, reported) for reported in tested if reported not in matched]
    if not tested:
        yield "The report does not list the tested nodes."
    elif not plan.nodes:
        yield "The report cannot be compared with the plan because the plan has no nodes yet."
    elif not matched:
        yield (
            f"The report is for different nodes. It lists {join_names(foreign)}, but the plan "
            f"contains {join_names(absent)}."
        )
    else:
        if absent:
            yield f"The report does not include {join_names(absent)}. Validate all nodes together."
        if foreign:
            yield (
                f"The report includes {join_names(foreign)}, which "
                f"{'is' if len(foreign) == 1 else 'are'} not in the plan."
            )
    failed = [
        computer_name(reported_node)
        for reported_node in report.machines
        if reported_node.state not in ("", "Validated")
    ]
    if failed:
        yield f"The report does not show {join_names(failed)} as validated."


def _name_to_show(plan: Plan, reported: ReportedNode) -> str:
    """Add the domain only if nothing else tells the server from one of the plan's nodes."""
    is_namesake = any(node.name.casefold() == name_key(reported) for node in plan.nodes)
    return reported.name if is_namesake else computer_name(reported)


def computer_name(node: ReportedNode) -> str:
    """Return the node's computer name without its domain."""
    return node.name.partition(".")[0]


def name_key(node: ReportedNode) -> str:
    """Return the node's computer name case-folded, because Windows ignores case."""
    return computer_name(node).casefold()


def _version_mismatches(plan: Plan, report: ValidationReport) -> Iterator[str]:
    """Yield a message for nodes that run a different Windows Server version than planned."""
    planned = {node.name.casefold(): plan.version_of(node) for node in plan.nodes}
    version_labels = choices("Plan", "windows_server")
    nodes: dict[tuple[Version, Version], list[str]] = {}
    for node in report.machines:
        actual_version = BUILDS.get(node.build)
        planned_version = planned.get(name_key(node), plan.windows_server)
        if actual_version and actual_version != planned_version:
            nodes.setdefault((actual_version, planned_version), []).append(computer_name(node))
    for (actual_version, planned_version), names in nodes.items():
        yield (
            f"The report shows {version_labels[actual_version]} on {join_names(names)}, but the "
            f"plan specifies {version_labels[planned_version]}."
        )


def ran_surely_before(report: ValidationReport, moment: datetime.datetime) -> bool:
    """Return whether the validation certainly ran before ``moment``.

    The report's time has no time zone and an ambiguous date format, so this must hold for every
    interpretation.
    """
    limit = moment.astimezone(datetime.UTC).replace(tzinfo=None) - FARTHEST_WEST
    times = possible_times(report.completed or report.started)
    return bool(times) and all(time < limit for time in times)


def possible_times(text: str) -> tuple[datetime.datetime, ...]:
    """Parse a timestamp from a report, and return every datetime that it could mean.

    For example, 4/5/2025 may be in April or May. The results have no time zone.
    """
    match = TIME.search(text)
    if not match:
        return ()
    first, second, third, hour, minute = map(int, match.groups())
    am_or_pm = re.search(r"\b[AP]M\b", text.upper())
    if am_or_pm:
        hour %= 12
        if am_or_pm[0] == "PM":
            hour += 12
    days = {(third, first, second), (third, second, first)}
    if first > 31:  # the year comes first
        days = {(first, second, third)}
    times = []
    for year, month, day in sorted(days):
        with suppress(ValueError):  # skip impossible dates
            times.append(datetime.datetime(year, month, day, hour, minute))  # noqa: DTZ001 - local
    return tuple(times)
