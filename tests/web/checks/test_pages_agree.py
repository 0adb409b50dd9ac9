"""Tests that Capacity, Failure analysis and the build plan agree about two nodes being down."""

from dataclasses import replace

import pytest
from django.http import QueryDict

from planner.cli.capacity import capacity_lines
from planner.engine.analysis.failures import Component, simulate_failure
from planner.engine.analysis.placement.tolerance import placement_tolerance
from planner.engine.designer.answering import derive
from planner.engine.designer.questions.answers import default_answers
from planner.engine.designer.stages.vms import vm_row
from planner.engine.documents.chapters.reasoning.failures import worst_case
from planner.engine.documents.chapters.reasoning.node_drain import failure_during_drain
from planner.engine.schema import Quorum, Witness
from planner.web.checks.capacity import placement_context
from planner.web.checks.failure_summary import explanation
from tests.support.builders import a_vm, example

TWO_DOWN = [Component("node", (name,)) for name in ("HV01", "HV02")]


def pool_cluster(nodes, vms):
    plan = example("s2d-4node-2022")
    vm = a_vm("A", count=vms, memory_gib=round(plan.nodes[0].memory_gib / 10), vcpus=1)
    return replace(plan, nodes=plan.nodes[:nodes], vms=(vm,))


@pytest.fixture(scope="module")
def array_cluster():
    sizes = ((30, 4), (24, 12), (7, 48))
    vms = tuple(vm_row(count=count, vcpus=2, memory_gib=gib, disk_gib=50) for count, gib in sizes)
    return derive(default_answers(nodes=3, vms=vms))


@pytest.mark.parametrize("vms", [1, 12], ids=["VMs fit on one node", "VMs do not fit"])
def test_pool_that_loses_quorum_stops_all_vms_on_every_page(vms):
    plan = pool_cluster(3, vms)

    shown = placement_context(plan, QueryDict("&".join(f"down={e.name}" for e in plan.nodes[:2])))

    assert "all VMs stop" in failure_during_drain(plan)
    assert "storage pool loses quorum" in failure_during_drain(plan)
    assert shown["placement_answer"].startswith("All VMs stop.")
    assert "storage pool loses quorum" in shown["placement_answer"]
    assert not shown["without"]
    assert {host for _, _, host, _ in shown["vms"]} == {None}
    assert "the volumes can go offline" in worst_case(plan).rows[2][2].text
    assert "there is an outage" in [*capacity_lines(plan, placement_tolerance(plan))][-1]


def test_pool_that_survives_two_nodes_down_is_not_reported_as_offline():
    plan = pool_cluster(4, 4)

    assert failure_during_drain(plan).endswith("all VMs still fit.")
    assert worst_case(plan).rows[2][2].text == "all VMs fit"


def test_failure_during_drain_reports_lost_cluster_quorum(array_cluster):
    plan = replace(array_cluster, quorum=Quorum(witness=Witness(type="none")))

    assert "all VMs stop" in failure_during_drain(plan)


def test_capacity_shows_the_placement_of_the_failure_analysis(array_cluster):
    failure = simulate_failure(array_cluster, TWO_DOWN, in_order=True)

    shown = placement_context(array_cluster, QueryDict("down=HV01&down=HV02&show=out"))

    assert list(shown["page"]) == list(failure.vms_not_placed) != []
    assert shown["placement_answer"].startswith(f"{len(failure.vms_not_placed)} VMs stay down")
    assert "stay offline, for example" in failure_during_drain(array_cluster)


def test_explanation_does_not_repeat_the_restarts_in_the_headline(array_cluster):
    text = explanation(array_cluster, simulate_failure(array_cluster, TWO_DOWN, in_order=True))

    assert "restart on" not in text
    assert text.endswith("because of insufficient memory.")
