"""Tests for the order and the settings of the work on one node."""

import pytest

from planner.engine.core.paths import with_value
from planner.engine.core.running.baseline import start_change
from planner.engine.documents.change_steps import task_steps, way_back_steps
from tests.documents.change_steps.changes import change, second_subnet, sound
from tests.documents.change_steps.reading import actions, first_task, steps_of, text_of


def test_cluster_service_stops_after_the_restart_and_before_the_network_work():
    order = actions(steps_of(change("second_subnet"), "visit_node"))
    stop = order.index("stop-cluster-service")

    assert order.index("fit-parts") < stop < order.index("remove-network-settings")


def test_cluster_service_stops_again_if_the_settings_must_go_before_the_card():
    plan = with_value(start_change(sound()), "nodes/*/nics/*/speed_gbps", 100)
    order = actions(steps_of(plan, "visit_node"))
    expected = [
        "stop-cluster-service",
        "remove-network-settings",
        "fit-parts",
        "stop-cluster-service-again",
        "configure-network",
    ]

    assert [action for action in order if action in expected] == expected


@pytest.mark.slow
@pytest.mark.parametrize("write", [task_steps, way_back_steps])
def test_network_work_keeps_the_new_domain_controller_as_a_dns_server(write):
    plan = second_subnet(domain_controllers="inside")
    printed = text_of(write(plan, first_task(plan, "visit_node")))

    assert (
        "-ServerAddresses 192.168.10.5, 192.168.10.6, <address of the new domain controller>"
        in printed
    )


@pytest.mark.parametrize("write", [task_steps, way_back_steps])
def test_weight_of_a_virtual_nic_that_comes_or_goes_needs_no_manual_step(write):
    plan = change("second_subnet")

    assert "configure-hosts" not in actions(write(plan, first_task(plan, "visit_node")))


def test_weight_of_a_virtual_nic_that_stays_is_still_changed():
    plan = with_value(start_change(sound()), "networks/*/bandwidth_weight", 7)

    assert "configure-hosts" in actions(steps_of(plan, "visit_node"))
