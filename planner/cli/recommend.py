"""The ``clusterwright recommend`` command."""

import argparse
import json
from collections.abc import Iterator, Mapping
from typing import Any

import clusterwright
from planner.cli import server
from planner.cli.check import SERVER_POLICY, add_policy_option, policy_in
from planner.cli.files import UnusableError, is_stored, read_plan, write_output
from planner.cli.options import add_format_option, add_plan_argument
from planner.cli.output import OK, print_json, print_lines
from planner.engine import plan_json
from planner.engine.core.plan import Plan

PRECAUTIONS = (
    "Verify the backups first, and work in a maintenance window, on one node and one storage path "
    "at a time. The changes command lists the tasks for the improved plan in a safe order."
)


def run_recommend(options: argparse.Namespace) -> int:
    """Recommend what to change and what to buy, so that a plan's problems are resolved."""
    result, plan = _recommendation(options)
    if options.output:
        write_output(options.output, plan_json.dumps(plan))
    if options.output == "-":
        return OK
    if options.format == "json":
        print_json(result)
    else:
        print_lines(_lines(result))
    return OK


def add_options(parser: argparse.ArgumentParser) -> None:
    add_plan_argument(parser, "improve")
    add_format_option(parser)
    parser.add_argument(
        "-o",
        "--output",
        metavar="FILE",
        help="write the plan with the changes to this file, or - for standard output",
    )
    parser.add_argument(
        "--change",
        action="append",
        metavar="KEY",
        help="apply only the change with this key, which the list shows in brackets (repeatable)",
    )
    parser.add_argument(
        "--decline",
        action="append",
        default=[],
        metavar="KEY",
        help="recommend the next best change instead of the one with this key (repeatable)",
    )
    add_policy_option(parser)


def _recommendation(options: argparse.Namespace) -> tuple[dict[str, Any], Plan]:
    if is_stored(options.file):
        if options.policy:
            raise UnusableError(SERVER_POLICY)
        result = server.read_recommendation(options.file, options.change or (), options.decline)
        return result, plan_json.loads(json.dumps(result.pop("plan")))
    recommendation = clusterwright.recommend(
        read_plan(options.file), policy=policy_in(options), decline=options.decline
    )
    recommendation = recommendation.select(options.change) if options.change else recommendation
    return recommendation.as_json(), recommendation.plan


def _lines(result: Mapping[str, Any]) -> Iterator[str]:
    """Yield the advice as text."""
    if repairs := result["repairs"]:
        yield "Repair first:"
        yield from (f"  - {repair['text']} {repair['remedy']}" for repair in repairs)
        yield ""
    points = result["considerations"]
    decisions = [point for point in points if point["is_decisive"]]
    for point in decisions:
        yield f"Recommendation: {point['title']}.\n   {point['text']}\n"
    yield from (f"{note}\n" for note in result["notes"])
    if result["changes"]:
        yield "Changes that the present design needs:" if decisions else "Recommended changes:"
    elif not decisions:
        yield _without_changes(result)
    for number, change in enumerate(result["changes"], 1):
        yield f"\n{number}. {change['title']} [{change['key']}]"
        yield from (f"   {line}" for line in _details(change))
    for change in result["declined"]:
        yield f"\nDeclined: {change['title']} [{change['key']}]\n   {change['outcome']}"
    if result["downtime"]:
        yield f"\n{result['downtime']} {PRECAUTIONS}"
    if guesses := result["assumptions"]:
        yield "\nThe price and the downtime depend on these assumptions:"
        yield from (f"  - {guess['statement']}" for guess in guesses)
    if len(points) > len(decisions):
        yield "\nAlso consider:"
        yield from (
            f"  - {point['title']}. {point['text']}" for point in points if point not in decisions
        )
    yield ""
    yield from _conclusion(result)


def _without_changes(result: Mapping[str, Any]) -> str:
    if result["remaining"]:
        return "This design has problems that need your decision."
    if result["repairs"]:
        return "The design itself needs no urgent change."
    return "No change is urgent." if result["considerations"] else "No changes are recommended."


def _details(change: Mapping[str, Any]) -> Iterator[str]:
    yield f"Problem: {change['reason']}."
    yield f"Finding: {change['evidence']}"
    yield from (f"Assumption: {premise['text']}" for premise in change["assumptions"])
    if change["missing_procedure"]:
        yield f"Caution: {change['missing_procedure']}"
    if change["alternative"]:
        yield f"Alternative: {change['alternative']}"
    yield from (f"Buy: {line['quantity']} x {line['item']}" for line in change["purchases"])
    yield from (f"- {text}" for text in (*change["purchase_notes"], *change["actions"]))


def _conclusion(result: Mapping[str, Any]) -> Iterator[str]:
    if result["remaining"]:
        yield "Remaining problems:"
        for problem in result["remaining"]:
            details = " ".join(filter(None, (problem.get("evidence"), problem["remedy"])))
            yield f"  {problem['level']}: {problem['title']}. {details}"
    else:
        subject = "With these changes, the" if result["changes"] else "The"
        if result["considerations"] or result["repairs"]:
            subject = "Apart from the points above, the"
        yield f"{subject} rules find no blocker, unsupported finding or risk that needs attention."
    if result["questions"]:
        yield "Some checks need values that the plan lacks. The check command lists them."
