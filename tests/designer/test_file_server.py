"""Tests of designs with an SMB file server: its cables, and what happens when a path fails."""

from dataclasses import replace

import pytest

from planner.engine.analysis.failures import parse_components, simulate_failure
from planner.engine.core.editing.assumptions import assumed_places, confirm
from planner.engine.designer.quick_start import quick_start
from planner.engine.documents.chapters.configuration.storage import port_table
from planner.engine.documents.content.drawn import cluster_figure

SEPARATE = "2 x 10, 2 x 25 RoCE"


def design(nics=SEPARATE, version="2025"):
    answers = {"nodes": 3, "storage": "SMB, 20 TB", "vms": "20 x 2/4/80"}
    return quick_start({**answers, "nics": nics, "windows_server": version})


def fail(plan, parts):
    return simulate_failure(plan, parse_components(plan, parts))


@pytest.mark.parametrize("nics", [SEPARATE, "2 x 25", "4 x 25 RoCE"])
def test_each_controller_is_cabled_to_both_switches_and_every_storage_network(nics):
    plan = design(nics)
    (server,) = plan.storage.arrays

    for controller in "AB":
        ports = [port for port in server.ports if port.controller == controller]
        assert {port.switch for port in ports} == {"LAN-A", "LAN-B"}
        assert [port.network for port in ports] == [e.name for e in plan.networks_for("smb")]
        assert all(port.address for port in ports)


def test_port_names_are_called_placeholders_until_they_are_confirmed():
    plan = design()

    assert "placeholders" in port_table(plan).note
    assert "placeholders" not in port_table(confirm(plan, assumed_places(plan))).note


def test_vms_restart_when_their_node_loses_the_file_server():
    failure = fail(design(), "nic:HV01/NIC3,nic:HV01/NIC4")

    assert (failure.effect, len(failure.restarted), failure.moved) == ("failover", 7, ())
    assert "so 7 VMs restart on other nodes" in failure.why


def test_vms_that_lose_their_network_move_only_if_they_can_be_live_migrated():
    plan, team = design(version="2022"), "nic:HV01/NIC1,nic:HV01/NIC2"
    over_lan = replace(plan, live_migration=replace(plan.live_migration, networks=("LAN",)))
    workgroup = replace(plan, directory=replace(plan.directory, mode="workgroup"))

    assert len(fail(plan, team).moved) == 7
    for each in (over_lan, workgroup):
        assert (fail(each, team).moved, len(fail(each, team).cut_off)) == ((), 7)


def test_drawing_calls_the_parts_of_a_file_server_controllers_as_the_text_does():
    svg = cluster_figure(design()).svg

    assert "Controller A" in svg
    assert "Server A" not in svg
