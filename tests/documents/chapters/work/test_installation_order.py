"""The prerequisites, bill of materials and steps agree on what is installed, and when."""

import re
from dataclasses import replace

from planner.engine.documents import build_steps
from planner.engine.documents.build_steps.nodes.preparation import rack_and_cables
from planner.engine.documents.prerequisites import prerequisites
from planner.engine.documents.prerequisites.storage import storage
from planner.engine.offers.bill_of_materials import bill_of_materials
from tests.documents.corpus import for_every_plan, plan_named, sheets_of, texts_of


def test_new_hardware_is_set_up_during_the_build():
    plan = plan_named("example:article-fc")
    steps = {step.key: step.how for step in rack_and_cables(plan)}
    assert "Mount and power on SW-CORE, SW-PRIV and FC-SW1" in steps["connect-switches"]
    assert "Mount MSA01" in steps["rack-storage"]


def test_build_does_not_ask_the_teams_to_prepare_a_host_that_still_runs_vms():
    cable, install, _, storage_stage, *_ = build_steps.steps(plan_named("example:kept-host-2025"))
    (rack_storage,) = (step for step in cable.steps if step.key == "rack-storage")

    for request in (rack_storage.how, install.needs, storage_stage.needs):
        assert "except the items for existing hosts" in request


def due_during_build(plan):
    return {e.what: e.during_build for needs in prerequisites(plan).values() for e in needs}


@for_every_plan
def test_nothing_that_needs_the_new_hardware_or_cluster_is_due_before_the_build(name):
    later = re.compile(r"configured|tagged|provisioned|enabled|CNO|register|are empty|Loops")
    found = due_during_build(plan_named(name))

    assert [what for what, is_during in found.items() if later.search(what) and not is_during] == []


def test_prerequisites_do_not_repeat_the_work_of_build_steps():
    text = " ".join(texts_of(sheets_of(plan_named("example:iscsi-2node-2025"))))

    assert re.findall("is registered|Present the LUNs|clussvc|has been granted", text) == []
    assert text.index("Before the build") < text.index("During the")


def test_rolling_upgrade_asks_for_no_racks_vlans_or_luns():
    text = " ".join(due_during_build(plan_named("design:upgrading_2019")))

    assert re.findall("Rack space|VLAN|provisioned|delivered|delegation", text) == []
    assert "test VM" in text


def test_file_server_without_cabling_gets_switch_ports_and_networks():
    plan = plan_named("design:file_server_2016")
    (server,) = plan.storage.arrays
    server = replace(server, ports=tuple(replace(port, switch=None) for port in server.ports))
    plan = replace(plan, storage=replace(plan.storage, arrays=(server,)))
    switches = [line for line in bill_of_materials(plan) if line.group == "Switches"]
    assert switches
    assert all(server.name in line.remark for line in switches)
    assert "Connect each of its nodes or controllers to the" in str(list(storage(plan)))


def test_cabled_file_server_is_not_asked_to_be_cabled():
    assert "Connect each of its" not in str(list(storage(plan_named("design:file_server_2016"))))
