"""A change that needs a new cluster gives it names, addresses and volumes of its own."""

import pytest

from planner.engine.analysis.new_cluster import clashes
from planner.engine.change_plan import change_plan
from planner.engine.core.paths import replace_at, with_value
from planner.engine.core.running.baseline import start_change
from planner.engine.core.running.corrections import apply_corrections
from planner.engine.designer.changes.corrected_changes import with_corrected_hardware
from planner.engine.designer.changes.kept_or_new import with_kept_devices
from planner.engine.designer.changes.planned_changes import replace_array, replace_servers
from planner.engine.rules import check
from tests.designer.changes.editing import (
    answer,
    assert_fits_beside_today,
    in_grid,
    new_cluster,
    old_cluster,
)

pytestmark = pytest.mark.slow


def volume_names(plan):
    return [volume.name for volume in plan.storage.volumes]


@pytest.mark.parametrize(
    "route",
    [
        lambda plan: answer(replace_array(replace_servers(plan)), windows_server="2025"),
        lambda plan: replace_array(replace_servers(answer(plan, windows_server="2025"))),
        lambda plan: answer(replace_servers(plan), processor_vendor="amd"),
        lambda plan: in_grid(plan, with_value(plan, "nodes/*/processor/vendor", "amd")),
    ],
)
def test_every_route_to_a_new_cluster_ends_with_free_names_and_addresses(route):
    plan = route(start_change(old_cluster()))

    assert (plan.cluster.name, list(plan.node_by_name)) == ("HD-CLUSTER2", ["hd-hv3", "hd-hv4"])
    assert volume_names(plan) == ["CSV03", "CSV04", "Witness2", "Validation2"]
    assert plan.quorum.witness.volume == "Witness2"
    assert plan.cluster.addresses[0].address not in (None, "192.168.10.10")
    assert_fits_beside_today(plan)


def test_volumes_that_were_guessed_for_a_full_array_grow_on_the_new_one():
    plan = replace_array(new_cluster(storage="iSCSI, 3.3 TB"))

    findings = check(plan).findings
    assert [f.message for f in findings if f.rule.id.startswith("space.") and not f.missing] == []


@pytest.mark.parametrize(
    "way_back",
    [
        lambda plan: answer(plan, windows_server="2019"),
        lambda plan: with_kept_devices(plan, plan.nodes),
    ],
)
def test_cluster_that_can_stay_after_all_gets_its_identity_back(way_back):
    plan = way_back(new_cluster())

    today = plan.baseline
    assert (plan.cluster, plan.quorum, plan.vms) == (today.cluster, today.quorum, today.vms)
    assert (plan.storage.volumes, plan.host.vm_path) == (today.storage.volumes, today.host.vm_path)


def test_array_that_is_kept_after_all_gets_new_volumes():
    plan = replace_array(new_cluster())

    plan = with_kept_devices(plan, plan.storage.arrays)

    assert volume_names(plan) == ["CSV03", "CSV04", "Witness2", "Validation2"]
    luns = {(v.array, v.lun_id) for v in (*plan.storage.volumes, *plan.baseline.storage.volumes)}
    assert [array for array, _ in luns] == ["SAN01"] * 8


def test_volumes_are_handed_over_until_the_array_has_room_for_copies():
    full = new_cluster(storage="iSCSI, 6 TB")
    expanded = in_grid(full, with_value(full, "storage/arrays/*/usable_gib", 20_000))

    assert volume_names(full) == ["CSV01", "CSV02", "Witness2", "Validation2"]
    assert volume_names(expanded) == ["CSV03", "CSV04", "Witness2", "Validation2"]
    assert (change_plan(full).downtime, change_plan(expanded).downtime) == ("all", "none")


def test_long_cluster_name_stays_valid_and_names_its_own_witness_share():
    plan = new_cluster(cluster_name="HARBOR-DENTALHV", witness=r"file share \\FS\HARBOR-DENTALHV$")

    assert plan.cluster.name == "HARBOR-DENTALH2"
    assert plan.quorum.witness.path == r"\\FS\HARBOR-DENTALH2$"


@pytest.mark.parametrize(
    ("position", "value", "subject"),
    [
        (("cluster", "name"), "hd-cluster", "cluster"),
        (("cluster", "addresses", 0, "address"), "192.168.10.10", "cluster/addresses/LAN"),
        (("nodes", 1, "interfaces", 0, "address"), "192.168.10.11", "nodes/HD-HV4/interfaces/LAN"),
        (("nodes", 0, "nics", 0, "switch_port"), "1", "nodes/HD-HV3/nics/NIC1"),
    ],
)
def test_entered_clash_stays_and_is_a_finding(position, value, subject):
    plan = new_cluster()

    findings = check(in_grid(plan, replace_at(plan, position, value))).findings

    assert [f.subject for f in findings if f.rule.id == "new_cluster.in-use-today"] == [subject]


def test_suggested_address_gives_way_to_a_correction_of_today():
    plan = new_cluster()
    address = plan.cluster.addresses[0].address
    today = replace_at(plan.baseline, ("nodes", 0, "interfaces", 0, "address"), address)

    plan = with_corrected_hardware(plan, apply_corrections(plan, today).plan)

    assert list(clashes(plan)) == []
    assert plan.cluster.addresses[0].address not in (None, address)
