"""The ``clusterwright changes`` command."""

import argparse
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

import clusterwright
from planner.cli.files import UnusableError, errors_about, read_plan, write_output
from planner.cli.options import add_format_option, add_plan_argument
from planner.cli.output import OK, print_json, print_lines
from planner.engine import plan_json
from planner.engine.core.text.formatting import pluralize
from planner.engine.schema.fields import normalize_date

BLOCKED = 1
NO_BASELINE = (
    "This plan has no baseline. Name the plan of the running cluster with --from, "
    "or say what to change, for example with --replace or --recommended."
)


def run_changes(options: argparse.Namespace) -> int:
    """List the tasks and purchases of a change to a running cluster, or of a migration."""
    # Imported here, so that the other commands start without it.
    from planner.engine.change_plan.overview import has_starting_point

    plan = read_plan(options.file)
    request = {
        "replace": options.replace,
        "windows_server": options.windows_server,
        "add_nodes": options.add_nodes,
        "recommended": options.recommended,
    }
    today = None
    if options.today:
        with errors_about(options.today):
            today = read_plan(options.today)
    elif not (has_starting_point(plan) or any(request.values())):
        raise UnusableError(NO_BASELINE)
    overview = clusterwright.changes(plan, today, date=options.date, **request)
    if options.output:
        write_output(options.output, plan_json.dumps(overview.plan))
    if options.output != "-":
        if options.format == "json":
            print_json(overview.as_json())
        else:
            print_lines(_lines(overview.as_json()))
    return BLOCKED if overview.blocked_by else OK


def add_options(parser: argparse.ArgumentParser) -> None:
    add_plan_argument(parser, "carry out")
    add_format_option(parser)
    parser.add_argument(
        "--from",
        dest="today",
        metavar="TODAY",
        help="the plan of the running cluster, which becomes the baseline",
    )
    parser.add_argument(
        "--replace",
        action="append",
        default=[],
        metavar="HARDWARE",
        help="plan new hardware: servers, array or switches, separated by commas",
    )
    parser.add_argument(
        "--windows-server",
        metavar="VERSION",
        help="plan this version (default: the newest for new servers, and otherwise today's)",
    )
    parser.add_argument(
        "--add-nodes", type=int, default=0, metavar="N", help="plan this many more nodes"
    )
    parser.add_argument(
        "--recommended", action="store_true", help="plan the recommended changes too"
    )
    parser.add_argument(
        "--date",
        metavar="DATE",
        type=normalize_date,
        help="date from which to schedule the preparation, as YYYY-MM-DD (default: today)",
    )
    parser.add_argument(
        "-o",
        "--output",
        metavar="FILE",
        help="write the plan with its baseline to this file, or - for standard output",
    )


def _lines(result: Mapping[str, Any]) -> Iterator[str]:
    has_work = result["tasks"] or result["blocked_by"]
    yield result["summary"] if has_work else "The plan needs no work on the running cluster."
    yield from _section("Resolve these problems first:", result["blocked_by"])
    if new_cluster := result["new_cluster"]:
        yield from (new_cluster["reason"], *new_cluster["shortfalls"], *new_cluster["conflicts"])
    for task in result["tasks"]:
        yield from _task_lines(task)
    if kept := result["kept_hosts"]:
        periods = [period["statement"] for period in kept["without_failover"]]
        yield from _section("Failover:", periods or ["The VMs have failover throughout."])
        yield from _section("Rollback:", [*map(_rollback, kept["rollbacks"]), kept["no_return"]])
    omissions = [
        f"The {test['name']}. {test['consequence']} Reason: {test['reason']}"
        for test in result["omitted_tests"]
    ]
    yield from _section("Left out:", omissions)
    yield from _section("Warnings:", result["warnings"])
    vlans = [
        f"{vlan['network']} between {' and '.join(vlan['switches'])}, "
        f"from task {vlan['first_task']}"
        for vlan in result["temporary_vlans"]
    ]
    yield from _section("Temporary VLANs:", vlans)
    checks = [f"{item['statement']} Check: {item['check']}" for item in result["assumptions"]]
    yield from _section("Confirm before you start:", checks)
    purchases = [f"{item['quantity']} x {item['item']}" for item in result["purchases"]]
    yield from _section("What to buy:", purchases or ["Nothing."])


def _task_lines(task: Mapping[str, Any]) -> Iterator[str]:
    yield f"\n{task['number']}. {task['title']} (about {task['minutes']} minutes)"
    yield f"   {task['instructions'] or task['summary']}"
    is_partial = task["downtime"] == "some"
    are_vms_guessed = task["wave"] and task["wave"]["vms_guessed"]
    days = dict.fromkeys(filter(None, (task["starts_on"], task["ends_on"])))
    details = {
        "Downtime": f"{task['downtime']}. {task['outcome']}".strip(),
        ("VMs that could stop" if task["memory_to_free_gib"] else "VMs that stop"): ", ".join(
            task["stopped_vms"]
        )
        if is_partial and not are_vms_guessed
        else "",
        "VMs that move": ", ".join(task["wave"]["vms"]) if task["wave"] and not is_partial else "",
        "VMs that change hosts": task["host"] and ", ".join(map(_move, task["host"]["moves"])),
        "Existing hosts": task["sides"] and _servers(task["sides"]["existing"]),
        "Nodes": task["sides"] and _servers(task["sides"]["cluster"]),
        "VMs to retire": ", ".join(task["retired_vms"]),
        "Method": task["wave"] and task["wave"]["method_label"],
        "Remarks": task["wave"] and " ".join(task["wave"]["remarks"]),
        "Order": task["reason"],
        "Risk": task["risk"],
        "Rollback": task["rollback"],
        "Maintenance window": task["window"],
        "Dates": "" if task["window"] else " to ".join(days),
        "Done by": task["done_by"],
        "Note": task["note"],
    }
    for label, text in details.items():
        if text:
            yield f"   {label}: {text}"


def _move(move: Mapping[str, Any]) -> str:
    return f"{move['vm']} to {move['to']}"


def _servers(side: Mapping[str, Any]) -> str:
    return ", ".join(
        f"{server['name']} ({pluralize(len(server['vms']), 'VM')})" for server in side["servers"]
    )


def _rollback(period: Mapping[str, Any]) -> str:
    day = f" on {period['until']}" if period["until"] else ""
    return f"The rollback of task {period['wave_task']} ends with task {period['until_task']}{day}."


def _section(heading: str, items: Sequence[str]) -> Iterator[str]:
    if items:
        yield f"\n{heading}"
        yield from (f"  {item}" for item in items)
