"""Tests the stage that migrates VMs from existing Hyper-V hosts."""

from dataclasses import replace

import pytest

from planner.engine.change_plan import change_plan
from planner.engine.documents.build_steps import steps
from planner.engine.documents.build_steps.step_list import step_data
from planner.engine.documents.content.steps import Checklist
from planner.engine.schema import MigrationChoices, OldHost, Processor
from tests.documents.build_steps.plans import by_key, printed
from tests.documents.corpus import plan_named

PLAN = plan_named("hyper_v_migration:example:iscsi-2node-2025")
LIVE, EXPORT, DISKS = "live-migrate-source-vms", "export-source-vms", "recreate-source-vms"


def keys_of(plan):
    return [step.key for stage in steps(plan) for step in stage.steps]


def test_vms_of_standalone_hosts_are_migrated_instead_of_created():
    keys = keys_of(PLAN)

    assert "create-vms" not in keys
    order = ["import-source-certificates", LIVE, EXPORT, DISKS, "retire-hyper-v-hosts"]
    assert [key for key in keys if key in order] == order


def from_host(**values):
    host = OldHost(
        name="SOLO.example.com",
        windows_server="2022",
        in_domain=True,
        processor=Processor(vendor="intel"),
    )
    nodes = tuple(replace(node, processor=Processor(vendor="intel")) for node in PLAN.nodes)
    return replace(PLAN, nodes=nodes, migration=MigrationChoices(hosts=(replace(host, **values),)))


def test_every_wave_lists_its_hosts_and_destinations():
    plan = from_host()
    found = by_key(plan)

    for wave in change_plan(plan).vm_moves:
        (table,) = (part for part in found[wave.step_key].body if isinstance(part, Checklist))
        for _vms, host, folder in table.rows:
            assert host == "SOLO.example.com"
            assert folder.startswith("C:\\ClusterStorage")


@pytest.mark.parametrize(
    ("host", "way"),
    [
        ({}, LIVE),
        ({"processor": Processor(vendor="amd")}, "move-stopped-vms"),
        ({"in_domain": False}, EXPORT),
        ({"windows_server": "2012"}, DISKS),
        ({"windows_server": "2008r2"}, DISKS),
    ],
)
def test_known_host_gets_only_its_own_procedure_and_rollback(host, way):
    found = by_key(from_host(**host))

    assert found.keys() & {LIVE, "move-stopped-vms", EXPORT, DISKS} == {way}
    assert way in found["migrate:the pilot"].references[0].keys
    is_copied = way in (EXPORT, DISKS)
    assert ("start the original" in found["return-to-hosts"].how) is is_copied
    assert ("delegate-migration" in found) is not is_copied


@pytest.mark.parametrize(
    ("name", "value"),
    [("SOLO.example.com", "'SOLO'"), ("10.0.0.5", "<names"), ("Host 1", "<names")],
)
def test_commands_use_only_real_computer_names(name, value):
    found = by_key(from_host(name=name))

    assert f"$old = {value}" in printed(found["delegate-migration"])
    assert found[LIVE].where == name
    assert name in found["retire-hyper-v-hosts"].how


def test_workgroup_cluster_gets_no_live_migration():
    assert LIVE not in keys_of(replace(PLAN, directory=replace(PLAN.directory, mode="workgroup")))


def test_build_script_ends_before_the_migration():
    *_, handover, _migration = steps(PLAN)

    assert list(step_data(PLAN))[-1]["Number"] == handover.steps[-1].number


def test_waves_and_steps_agree_that_mixed_vendors_stop_the_vms():
    nodes = tuple(
        replace(node, processor=replace(node.processor, vendor=vendor, model=None))
        for node, vendor in zip(PLAN.nodes, ("intel", "amd"), strict=True)
    )
    plan = replace(PLAN, nodes=nodes)

    assert LIVE not in keys_of(plan)
    assert {wave.cause for wave in change_plan(plan).vm_moves} == {"vendor"}
