"""Steps that would do harm, or fail on a healthy cluster, if they were followed as printed."""

from dataclasses import replace

import pytest

from planner.engine.documents.build_steps import steps
from planner.engine.documents.build_steps.command_line import argument
from planner.engine.documents.build_steps.storage.storage_data import min_path_count
from planner.engine.documents.chapters.configuration.iscsi_sessions import (
    expected_paths,
    initiator_tables,
)
from planner.engine.schema import Vm, Volume
from planner.engine.vm_moves.methods import METHODS, method_for
from tests.documents.build_steps.plans import by_key, iscsi_plan, with_partner
from tests.documents.corpus import for_every_plan, plan_named, texts_of


def test_lun_of_an_active_active_pair_has_the_paths_to_both_arrays():
    single, plan = min_path_count(iscsi_plan()), with_partner(automatic=True)

    assert min_path_count(plan) == 2 * single > 0
    assert f"{2 * single} paths, {single} to each array" in by_key(plan)["check-disks"].expected
    assert [row[-1].text for row in expected_paths(plan).rows] == [str(2 * single)]


def test_passive_replica_adds_no_paths():
    assert min_path_count(with_partner(automatic=False)) == min_path_count(iscsi_plan())


def test_replication_is_not_disabled_and_is_synchronous_for_an_active_active_pair():
    active, passive = (
        by_key(with_partner(automatic=each))["set-up-replication"].how for each in (True, False)
    )

    assert "disabled" not in active + passive
    assert "synchronous" in active
    assert "synchronous" not in passive


def test_record_of_an_existing_cluster_does_not_present_path_counts_as_measured():
    table = expected_paths(iscsi_plan(scenario="existing_cluster"))

    assert "may not be active" in table.note
    assert "sessions" not in table.note


@pytest.mark.parametrize(
    ("version", "claimed"), [("2022", "vendor and product ID"), ("2008r2", "that support MPIO")]
)
def test_claimed_fibre_channel_disks_match_the_commands(version, claimed):
    plan = replace(plan_named("example:article-fc"), windows_server=version)

    assert claimed in " ".join(texts_of(initiator_tables(plan)))


@for_every_plan
def test_live_migration_networks_are_renamed_before_they_are_selected_by_name(name):
    plan = plan_named(name)
    step = by_key(plan).get("configure-cluster-networks")
    before, selects, _ = "\n".join(step.commands if step else ()).partition("-notin")

    for network in plan.live_migration.networks if selects else ():
        if plan.connections_by_network.get(network.casefold()):
            assert f" {argument(network, '')} " in before or f"Name = '{network}'" in before


def test_drives_are_listed_by_disk_number_before_one_is_erased():
    first = by_key(plan_named("design:nested_mirror_2019"))["clear-drives"].commands[0]

    assert first.startswith("Get-Disk ")
    assert all(column in first for column in ("Number", "Size", "IsBoot"))


@pytest.mark.parametrize(("size", "is_used"), [(1, True), (500, False)])
def test_final_validation_takes_only_a_small_spare_disk_offline(size, is_used):
    plan = iscsi_plan()
    volumes = [each for each in plan.storage.volumes if each.purpose != "disk"]
    volumes.append(Volume(name="Extra", purpose="disk", size_gib=size))
    plan = replace(plan, storage=replace(plan.storage, volumes=tuple(volumes)))

    how = by_key(plan)["validate-cluster"].how

    assert ("(Extra) offline" in how) == is_used
    assert ("present a small spare LUN" in how) != is_used


def test_migration_creates_its_test_vm_once_and_can_boot_it():
    found = by_key(iscsi_plan(scenario="vmware_migration"))

    assert any("-FirstBootDevice" in line for line in found["create-test-vm"].commands)
    assert "Create" not in found["run-acceptance-tests"].how
    assert "test VM" not in found["decommission-platform"].how


def test_migration_prepares_old_windows_guests_and_holds_back_unsupported_ones():
    vms = tuple(
        Vm(name=f"W{year[:4]}", guest_os=f"Windows Server {year}")
        for year in ("2003", "2008 R2", "2022")
    )
    found = by_key(iscsi_plan(scenario="vmware_migration", vms=vms))
    modern = by_key(iscsi_plan(scenario="vmware_migration", vms=vms[2:]))

    assert "Do not migrate W2003 until" in found["prepare-source-vms"].how
    assert "integration services on W2008." in found["cut-over"].how
    assert "requires generation 1" in found["convert-vms"].how
    assert "requires generation 1" not in modern["convert-vms"].how


def test_witness_step_mentions_votes_only_if_it_changes_them():
    plan = iscsi_plan()
    changed = replace(plan, quorum=replace(plan.quorum, no_vote=(plan.nodes[0].name,)))

    assert "votes" not in by_key(plan)["configure-quorum"].title
    assert "votes" in by_key(changed)["configure-quorum"].title


def test_rolling_upgrade_starts_with_a_check_for_shared_virtual_disks():
    plan = iscsi_plan()
    plan = replace(plan, cluster=replace(plan.cluster, upgrade_from="2019"))

    assert "shared VHDX" in steps(plan)[0].steps[0].how


@pytest.mark.parametrize("key", METHODS)
def test_waves_from_hyper_v_do_not_mention_vmware_tools(key):
    method = method_for(key, from_vmware=False)

    assert "VMware Tools" not in method.last_step + method.warning
    assert not method.removes_tools
    assert method_for(key, from_vmware=True) == METHODS[key]
