"""The pages describe one design: its witness, its sizes and where a finding is resolved."""

from dataclasses import replace

import pytest
from django.urls import reverse

from clusterwright import quick_start
from planner.engine.analysis.failures import Component, simulate_failure
from planner.engine.analysis.recovery import recovery_groups
from planner.engine.core.paths import with_value
from planner.engine.rules import check
from planner.engine.schema import RecoveryGroup
from planner.web.checks.failure_outcome import _describe_quorum
from planner.web.parts.findings.fix_links import PlanLinks
from tests.support.jobs import job_at, open_page
from tests.support.projects import reloaded
from tests.support.stages import submit


@pytest.mark.parametrize("in_order", [False, True])
def test_witness_on_a_failed_array_counts_in_no_forecast(in_order):
    plan = quick_start({"nodes": 3, "storage": "iSCSI", "witness": "disk"})
    node, array = Component("node", ("HV01",)), Component("array", ("SAN01",))

    def quorum(*parts):
        failure = simulate_failure(plan, parts, in_order=in_order)
        return _describe_quorum(plan, failure, in_order=in_order)

    assert quorum(array, node) == quorum(Component("witness", ()), node)
    assert quorum(array, node) != quorum(node)


@pytest.mark.django_db
def test_one_smaller_node_brings_an_offer_to_resize_all(web, team, alice):
    row = job_at("design", team, alice, quick_start({}))
    grid = open_page(web, "plan-item", row, "servers", "nodes", 1)

    saved = submit(grid, "Save", **{"item-memory_gib": "128"})
    assert [node.memory_gib for node in reloaded(row).document.nodes] == [128, 768, 768]

    submit(saved, "Give all nodes this size")
    assert [node.memory_gib for node in reloaded(row).document.nodes] == [128, 128, 128]


@pytest.mark.django_db
def test_nodes_that_shrink_again_are_not_said_to_make_room(web, team, alice):
    row = job_at("design", team, alice, quick_start({}))

    for memory, is_explained in (("128", True), ("768", False)):
        grid = open_page(web, "plan-item", row, "servers", "nodes", 1)
        saved = submit(grid, "Save", **{"item-memory_gib": memory})

        assert ("so that the VMs still fit" in saved.response.text) is is_explained


@pytest.mark.django_db
def test_finding_about_one_iscsi_subnet_leads_to_that_choice(web, team, alice):
    plan = quick_start({"storage": "iSCSI, one subnet"})
    plan = with_value(plan, "storage/arrays/*/single_subnet_support", "no")
    row = job_at("design", team, alice, plan)
    finding = next(each for each in check(plan).findings if "one-subnet" in each.rule.id)

    path, _, anchor = PlanLinks(plan, row.code).url(finding).partition("#")

    assert path == reverse("plan-wizard", args=[row.code, "storage"])
    assert open_page(web, "plan-wizard", row, "storage").tree.xpath("//*[@id=$id]", id=anchor)


def test_replication_needs_a_whole_number_of_megabits():
    group = RecoveryGroup(
        name="Core", lost_minutes=15, method="hyper_v_replica", changed_gib_per_day=22
    )
    plan = replace(quick_start({"vms": "4 x 2/8/110"}), recovery=(group,))

    (recovery,) = recovery_groups(plan)

    assert recovery.needed_mbps == int(recovery.needed_mbps)
