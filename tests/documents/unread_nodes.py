"""A running cluster whose report lacks its last node."""

import json

from planner.engine.importers.cluster_report import new_plan, read_cluster_report
from tests.documents.corpus import plan_named
from tests.support.cluster_reports import report_of

PLANNED = plan_named("example:s2d-4node-2022")


LAST = PLANNED.nodes[-1].name


def read_without_last_node(state):
    report = report_of(PLANNED)
    report["nodes"][-1] = {"name": LAST, "unreachable": "The client cannot connect."}
    report["cluster"]["Get-ClusterNode"][-1]["State"] = state
    report["nodes"][2]["Get-PhysicalDisk"].pop()
    return new_plan(read_cluster_report(json.dumps(report).encode()))
