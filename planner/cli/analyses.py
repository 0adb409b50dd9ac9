"""The ``forecast``, ``capacity`` and ``survive`` commands, which analyze a plan."""

import argparse

import clusterwright
from planner.cli import capacity
from planner.cli.failures import loss_lines, matrix_lines
from planner.cli.files import read_plan
from planner.cli.options import add_format_option, add_plan_argument
from planner.cli.output import OK, print_json, print_lines
from planner.engine.analysis.failures.components import KINDS
from planner.engine.core.text.labels import version_name
from planner.engine.validation.forecast import OUTCOME_WORDS, ExpectedOutcome, Forecast, forecast


def add_forecast_options(command: argparse.ArgumentParser) -> None:
    add_plan_argument(command, "analyze")
    add_format_option(command)


def run_forecast(options: argparse.Namespace) -> int:
    """Predict the results of Microsoft's cluster validation (Test-Cluster) for a plan."""
    plan = read_plan(options.file)
    result = forecast(plan, clusterwright.check(plan))
    if options.format == "json":
        print_json({"file": options.file, **result.as_json()})
    else:
        print_lines(forecast_lines(options.file, result))
    return OK


def forecast_lines(file: str, result: Forecast) -> list[str]:
    """Format a cluster validation forecast as lines of terminal output."""
    counts = ", ".join(
        f"{count} {OUTCOME_WORDS[ExpectedOutcome(outcome)]}"
        for outcome, count in result.counts.items()
        if count
    )
    lines = [f"{file}: validation forecast for {version_name(result.version)}: {counts}"]
    for group in result.groups:
        if group.skipped:
            lines.append(f"{group.category}: will not run. {group.skipped}")
            continue
        lines.append(group.category)
        for line in group.lines:
            lines.append(f"  {OUTCOME_WORDS[line.outcome]}: {line.name}")
            lines += [f"    {sentence}" for sentence in line.sentences]
    return lines


def add_capacity_options(command: argparse.ArgumentParser) -> None:
    add_plan_argument(command, "analyze")
    command.add_argument(
        "--failures",
        type=parse_node_count,
        metavar="N",
        help=(
            "number of node failures to simulate (default: the number that the plan is designed "
            "to tolerate)"
        ),
    )
    add_format_option(command)


def run_capacity(options: argparse.Namespace) -> int:
    """Check whether the cluster can still run all VMs after worst-case node failures."""
    plan = read_plan(options.file)
    tolerance = clusterwright.capacity(plan, options.failures)
    if options.format == "json":
        print_json(tolerance.as_json())
    else:
        print_lines(capacity.capacity_lines(plan, tolerance))
    return OK


def parse_node_count(text: str) -> int:
    """Parse a command-line argument as a number of nodes, which may be zero."""
    if not text.isascii() or not text.isdigit():
        raise argparse.ArgumentTypeError(
            f"“{text}” is not a valid node count. Enter a whole number, such as 1."
        )
    return int(text)


def add_survive_options(command: argparse.ArgumentParser) -> None:
    add_plan_argument(command, "analyze")
    command.add_argument(
        "--lose",
        action="append",
        metavar="PART[,PART…]",
        help=(
            "simulate the failure of these comma-separated components, such as "
            f"node:HV01,nic:HV02/NIC1. Valid component types: {', '.join(KINDS)}. In component "
            "names, use %%2F for a slash and %%2C for a comma. You can repeat this option."
        ),
    )
    command.add_argument(
        "--in-order",
        action="store_true",
        help=(
            "simulate the failures listed in --lose one at a time, allowing the cluster to "
            "recover between failures"
        ),
    )
    add_format_option(command)


def run_survive(options: argparse.Namespace) -> int:
    """Analyze single and double component failures, or simulate specific failures with --lose."""
    plan = read_plan(options.file)
    if options.lose is None:
        matrix = clusterwright.failures(plan)
        answer, lines = matrix.as_json(), matrix_lines(matrix)
    else:
        failure = clusterwright.fail(plan, *options.lose, in_order=options.in_order)
        answer, lines = failure.as_json(), loss_lines(plan, failure)
    if options.format == "json":
        print_json(answer)
    else:
        print_lines(lines)
    return OK
