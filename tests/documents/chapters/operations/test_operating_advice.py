"""Tests that procedures and acceptance tests are safe to follow in the order printed."""

from dataclasses import replace

import pytest

from planner.engine.documents.acceptance.vms import MAINTENANCE
from planner.engine.documents.chapters.configuration.settings import settings
from planner.engine.documents.chapters.configuration.vms import vms
from planner.engine.documents.chapters.design.sizing import sizing
from planner.engine.schema import Assumption
from tests.documents.build_steps.plans import by_key, printed
from tests.documents.chapters.reading import acceptance, procedure
from tests.documents.corpus import plan_named, texts_of


def is_in_order(text, *phrases):
    places = [text.index(each) for each in phrases]
    return places == sorted(places)


def test_drives_enter_maintenance_mode_before_the_node_restarts():
    plan = plan_named("design:nested_mirror_2019")

    assert "maintenance mode" not in procedure(plan_named("design:campus_2025"), MAINTENANCE)
    assert is_in_order(
        procedure(plan, MAINTENANCE),
        "Healthy",
        "Enable-StorageMaintenanceMode",
        "update and restart it",
        "Disable-StorageMaintenanceMode",
        "Resume the node",
        "Get-StorageJob",
    )


@pytest.mark.parametrize(
    ("resiliency", "has_tiers"), [("three_way_mirror", False), ("mirror_accelerated_parity", True)]
)
def test_tiers_are_resized_only_if_a_volume_has_them(resiliency, has_tiers):
    plan = plan_named("example:s2d-4node-2022")
    volumes = tuple(replace(each, resiliency=resiliency) for each in plan.storage.volumes)
    plan = replace(plan, storage=replace(plan.storage, volumes=volumes))

    assert ("Resize-StorageTier" in procedure(plan, "Extending a CSV")) is has_tiers


def test_jumbo_ping_allows_for_an_array_with_a_lower_mtu():
    assert "lower maximum MTU" in acceptance(plan_named("design:workgroup_2025"))["Jumbo frames"].do
    assert "ping -f -l 8972" in printed(
        by_key(plan_named("design:campus_2025"))["test-connectivity"]
    )


def test_paths_to_a_file_server_are_not_counted():
    results = [each.expect for each in acceptance(plan_named("answers:2012r2-smb")).values()]

    assert any("stays connected to" in each for each in results)
    assert not any("paths to" in each for each in results)


def test_cluster_without_live_migration_lists_no_live_migration_settings():
    plan = plan_named("design:free_hypervisor_2019")
    plan = replace(plan, directory=replace(plan.directory, mode="workgroup"))

    text = " ".join(texts_of(settings(plan)))

    assert "Quick migration" in text
    assert "Simultaneous" not in text
    assert "Performance option" not in text
    assert "Quick migrate" in procedure(plan, MAINTENANCE)


def with_standby_array():
    plan = plan_named("design:two_sites")
    volumes = tuple(replace(each, array="DX-East") for each in plan.storage.volumes)
    arrays = tuple(replace(each, automatic_failover=False) for each in plan.storage.arrays)
    return replace(plan, storage=replace(plan.storage, volumes=volumes, arrays=arrays))


def test_replica_is_promoted_only_if_its_source_is_down():
    plan = with_standby_array()

    assert is_in_order(procedure(plan, "Loss of an array"), "really down", "make it writable")
    assert "If the surviving array took over" in procedure(plan, "Recovering a failed room")


def test_no_paths_are_expected_to_an_array_that_presents_no_luns():
    results = " ".join(test.expect for test in acceptance(with_standby_array()).values())

    assert "paths to DX-East" in results
    assert "DX-West" not in results


def test_assumed_generation_of_a_migrated_vm_is_marked():
    plan = replace(plan_named("design:desktops"), scenario="vmware_migration", assumed=())
    assumed = replace(plan, assumed=(Assumption(field="vms/*/generation", sort="design"),))

    assert "(assumed)" not in " ".join(texts_of(vms(plan)))
    assert "2 (assumed)" in " ".join(texts_of(vms(assumed)))
    assert "must be generation 1" in " ".join(texts_of(vms(assumed)))


@pytest.mark.parametrize("highly_available", [True, False])
def test_2025_node_gives_up_the_core_group_and_is_drained_before_it_restarts(highly_available):
    plan = plan_named("example:iscsi-2node-2025")
    first = replace(plan.vms[0], highly_available=highly_available)
    plan = replace(plan, vms=(first, *plan.vms[1:]))

    text = procedure(plan, MAINTENANCE)

    assert is_in_order(
        text, "Move-ClusterGroup", "Drain the node", "update and restart it", "Resume"
    )


def test_controller_failure_allows_for_arrays_that_keep_all_paths():
    found = acceptance(plan_named("example:iscsi-6node-2022"))["Storage controller failure"]

    assert "at least two paths" in found.expect


def test_sizing_accounts_for_vms_without_high_availability():
    plan = plan_named("example:iscsi-6node-2022")
    tied = replace(plan.vms[0], highly_available=False, count=2, memory_gib=8)
    table = sizing(replace(plan, vms=(tied, *plan.vms[1:])))[1]

    assert "highly available VMs" in table.rows[0][0].text
    gib = {row[0].text: row[1].text for row in table.rows}
    without = sizing(replace(plan, vms=plan.vms[1:]))[1]
    headroom = [float(each.rows[-1][1].text.replace(",", "")) for each in (table, without)]
    assert gib["2 VMs without high availability"] == "16"
    assert round(headroom[1] - headroom[0], 1) == 16


@pytest.mark.parametrize(
    ("edition", "needs_licenses"), [("hyper_v_server", True), ("datacenter", False)]
)
def test_upgrade_advice_uses_the_edition_that_nodes_inherit(edition, needs_licenses):
    plan = plan_named("answers:2019-sas")
    nodes = tuple(replace(node, edition=None) for node in plan.nodes)

    advice = procedure(replace(plan, edition=edition, nodes=nodes), "Upgrading Windows Server")

    assert ("an upgrade requires Windows Server licenses" in advice) == needs_licenses
