"""Processes uploaded cluster reports in a subprocess with time and memory limits.

The reports are untrusted and may be large. A request to the subprocess consists of one line of
JSON, followed by the plan and then the report.
"""

import json
from collections.abc import Iterable, Mapping
from typing import Any

from planner.engine import plan_json, sandbox
from planner.engine.as_built.comparison import OtherClusterError, compare_with_cluster, take_over
from planner.engine.as_built.history import with_history
from planner.engine.as_built.results import AsBuilt, ChangedValue
from planner.engine.core.plan import Plan
from planner.engine.importers.cluster_report import (
    ClusterReport,
    NotAClusterReportError,
    new_plan,
    read_cluster_report,
)

LIMITS = sandbox.Limits(seconds=60, memory_mib=3072)


class RefusedReportError(ValueError):
    """The cluster report cannot be used. The message says why and what to do about it."""


def compare(plan: Plan, data: bytes, *, before: AsBuilt | None = None, today: str = "") -> AsBuilt:
    """Compare a plan with the cluster report in ``data`` and return the deviations.

    ``before`` is the result of the previous comparison, used to identify new and resolved
    deviations. Raise ``RefusedReportError`` if the report cannot be used.
    """
    request = {"today": today, "before": plan_json.document(before) if before else None}
    return plan_json.part_from_text(AsBuilt, _run_in_sandbox("compare", data, plan, request))


def plan_as_read(data: bytes, plan: Plan | None = None) -> Plan:
    """Return a plan that describes the running cluster in the report ``data``.

    If ``plan`` is given, update it with every value that Windows reports. Otherwise, create a new
    plan. Raise ``RefusedReportError`` if the report cannot be used.
    """
    return plan_json.loads(_run_in_sandbox("read", data, plan, {}))


def plan_with_values(plan: Plan, data: bytes, values: Iterable[ChangedValue]) -> Plan:
    """Return ``plan`` with the selected ``values`` updated from the cluster report ``data``.

    Raise ``RefusedReportError`` if the report cannot be used.
    """
    request = {"values": plan_json.document(tuple(values))}
    return plan_json.loads(_run_in_sandbox("take", data, plan, request))


def _run_in_sandbox(work: str, data: bytes, plan: Plan | None, request: Mapping[str, Any]) -> bytes:
    text = b"" if plan is None else plan_json.compact(Plan, plan)
    header = json.dumps({"work": work, "plan": len(text), **request}).encode()
    try:
        return sandbox.run(__name__, b"\n".join((header, text + data)), LIMITS)
    except sandbox.ChildError as error:
        raise RefusedReportError(str(error)) from None


def answer(request: bytes) -> bytes:
    """Compare, create or update a plan from a cluster report, and return the result as JSON.

    This runs inside the subprocess. ``request`` holds a line of JSON that selects the operation,
    followed by the plan, if any, and the report.
    """
    header, _, body = request.partition(b"\n")
    options = json.loads(header)
    plan_length = options["plan"]
    text, data = body[:plan_length], body[plan_length:]
    plan = plan_json.part_from_text(Plan, text) if text else None
    try:
        report = read_cluster_report(data)
        if plan is None:
            output = plan_json.dumps(new_plan(report))
        elif options["work"] == "read":
            output = plan_json.dumps(take_over(plan, report))
        elif options["work"] == "take":
            values = plan_json.part_from_document(tuple[ChangedValue, ...], options["values"])
            output = plan_json.dumps(take_over(plan, report, values))
        else:
            output = _comparison_as_json(plan, report, options)
    except (NotAClusterReportError, OtherClusterError) as error:
        raise sandbox.Refusal(str(error)) from None
    return output.encode()


def _comparison_as_json(plan: Plan, report: ClusterReport, options: Mapping[str, Any]) -> str:
    comparison = compare_with_cluster(plan, report, today=options["today"])
    before = plan_json.part_from_document(AsBuilt, options["before"]) if options["before"] else None
    return json.dumps(plan_json.document(with_history(comparison, before)))


if __name__ == "__main__":
    sandbox.serve(answer)
