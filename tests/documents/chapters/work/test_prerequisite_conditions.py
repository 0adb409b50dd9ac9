"""Tests that prerequisites, materials and host steps are printed only where they are true."""

from dataclasses import replace

import pytest

from planner.engine.documents.build_steps.data_file import cluster_data
from planner.engine.documents.chapters.work.prerequisites import firewall_table
from planner.engine.offers.bill_of_materials import bill_of_materials
from tests.documents.chapters.work.reading import ISCSI, asked, step_of
from tests.documents.corpus import plan_named, sheets_of
from tests.support.builders import example

WORKGROUP = "design:workgroup_2025"


def with_values(plan, section, **values):
    return replace(plan, **{section: replace(getattr(plan, section), **values)})


def test_switches_must_pass_the_headers_of_jumbo_frames_too():
    plan = plan_named(WORKGROUP)

    assert "9,022 bytes" in asked(plan)["Jumbo frames are enabled on the switches"]
    assert "jumbo frames of at least 9,022 bytes" in str(bill_of_materials(plan))


@pytest.mark.parametrize(("version", "is_needed"), [("2016", False), ("2025", True)])
def test_workgroup_needs_the_live_migration_port_only_where_it_can_live_migrate(version, is_needed):
    plan = replace(plan_named(WORKGROUP), windows_server=version)

    assert ("6600" in str(firewall_table(plan))) is is_needed


def test_workgroup_script_gets_the_time_server_that_the_step_prints():
    plan = plan_named(WORKGROUP)

    assert cluster_data(plan)["TimeServer"] == "ntp.dmz.example"
    assert "ntp.dmz.example" in str(step_of(plan, "prepare-workgroup").commands)


def test_witness_on_the_storage_is_not_called_independent_of_it():
    path = f"\\\\{ISCSI.storage.arrays[0].name}.example.com\\witness"
    witness = replace(ISCSI.quorum.witness, type="file_share", path=path, on_cluster=False)

    found = str(asked(with_values(ISCSI, "quorum", witness=witness)))

    assert "does not depend" not in found
    assert "can create the witness share" in found


@pytest.mark.parametrize(("product", "is_listed"), [(None, True), ("None", False)])
def test_backup_is_a_prerequisite_unless_it_was_declined(product, is_listed):
    found = asked(with_values(ISCSI, "operations", backup_product=product))

    assert any(text.startswith("A backup system") for text in found) is is_listed


@pytest.mark.parametrize("growth", [0, 30])
def test_standard_licenses_say_whether_they_include_growth(growth):
    plan = with_values(replace(ISCSI, edition="standard"), "capacity", growth_percent=growth)

    assert ("planned growth" in str(bill_of_materials(plan))) is bool(growth)


def test_rolling_upgrade_orders_the_new_version_for_every_node():
    lines = bill_of_materials(plan_named("design:upgrading_2019"))

    licenses = [(each.item, each.quantity) for each in lines if each.group == "Licenses"]
    assert licenses == [("Windows Server 2019 Datacenter", 8)]


@pytest.mark.parametrize(("mode", "is_needed"), [("switch_independent", True), ("lacp", False)])
def test_only_switch_independent_teams_need_separate_vmq_processors(mode, is_needed):
    plan = example("s2d-4node-2022")
    teams = tuple(replace(each, kind="lbfo", mode=mode) for each in plan.teams)

    step = step_of(replace(plan, teams=teams), "create-virtual-switches")

    assert ("Set-NetAdapterVmq" in step.how) is is_needed


@pytest.mark.parametrize("version", ["2016", "2022", "2025"])
def test_lsass_policy_is_mentioned_only_for_the_version_that_has_it(version):
    found = str(asked(replace(ISCSI, windows_server=version)))

    assert ("Custom SSPs" in found) is (version == "2025")


def test_workgroup_cluster_asks_nothing_of_an_active_directory_team():
    text = str(sheets_of(plan_named("design:workgroup_2025")))

    assert "local administrator account" in text
    assert "Active Directory" not in text
