"""Tests for the script that defines the fault domains of a stretched cluster."""

import re

from planner.engine.documents.cluster_report_script import NAME as SCRIPT
from tests.designs import DESIGNS


def test_preferred_site_is_set_and_undone(delivered):
    plan = DESIGNS["two_sites"]()
    cluster = delivered(plan)
    cluster.build(until="Set-fault-domains.ps1")
    collector, preferred = cluster.file(SCRIPT).read_text("utf-8-sig"), []

    for undo in ({}, {"Undo": True}):
        assert cluster.start("Set-fault-domains.ps1", plan.nodes[0].name, **undo)["errors"] == []
        report = cluster.ask("report", script=collector, on=plan.nodes[0].name)
        preferred += re.findall(r'"PreferredSite":\s*"(\w*)"', report)

    assert preferred == ["East", ""]
