"""A change designs what it adds, and leaves the running cluster alone."""

from dataclasses import replace

import pytest

from planner.engine import plan_json
from planner.engine.analysis.new_cluster import is_new_cluster
from planner.engine.core.editing.value_changes import changes
from planner.engine.core.paths import PartIndex, replace_at, with_value
from planner.engine.core.running.baseline import (
    retired_devices,
    start_change,
)
from planner.engine.designer.changes.planned_changes import (
    ChangeError,
    add_node,
    replace_array,
    replace_servers,
    upgrade_windows,
)
from planner.engine.designer.networks.port_traffic import storage_nics
from planner.engine.designer.quick_start import quick_start
from planner.engine.designer.stages.servers import memory_fits, vcpus_fit
from planner.engine.designer.stages.vms import vm_row
from planner.engine.importers.cluster_report.as_read import new_plan
from planner.engine.rules import Level, check
from tests.designer.changes.editing import (
    answer,
    assert_fits_beside_today,
    in_grid,
)
from tests.support.builders import example
from tests.support.cluster_reports import parsed, report_of
from tests.support.clusters import any_cluster, for_any_cluster, seeded
from tests.support.running import running_cluster
from tests.support.usual_changes import available_changes

RUNNING = "existing_cluster"
NODE_LISTS = {"presented_to", "owners", "no_vote"}
# The fields of the running cluster that each change is about
MAY_CHANGE = {
    "add-node": {*NODE_LISTS, "volume", "more_volumes", "vm_path"},
    "replace-servers": {*NODE_LISTS, "edition"},
    "replace-array": {"volume", "more_volumes", "vm_path", "path", "switch_port"},
    "upgrade-windows": {"windows_server", "update_level"},
}
MORE_VMS = vm_row(name="ERP", count=12, vcpus=4, memory_gib=32, disk_gib=200)


def from_report(plan):
    return new_plan(parsed(report_of(plan)))


def changed_fields(plan):
    """Return the fields that differ in the items that both a change and its baseline have."""
    indexes = PartIndex(plan), PartIndex(plan.baseline)
    return {
        change.names[-1]
        for change in changes(plan.baseline, plan)
        if all(index[change.names[:-1]] is not None for index in indexes)
        and not change.names[-1].startswith("owned")
    }


def faults(plan):
    findings = check(plan, stage="proposal").findings
    return {f.rule.id for f in findings if f.level in (Level.BLOCKER, Level.UNSUPPORTED)}


def check_change(today, change):
    plan = change.apply(today)

    assert plan.baseline == today
    assert plan_json.loads(plan_json.dumps(plan)) == plan
    assert changed_fields(plan) - MAY_CHANGE[change.key] == set()
    assert_fits_beside_today(plan)
    if change.key != "upgrade-windows":  # Old hardware may not suit the new version.
        assert faults(plan) - faults(today) == set()
    if all(interface.address for node in today.nodes for interface in node.interfaces):
        assert all(interface.address for node in plan.nodes for interface in node.interfaces)
    assert {len(n.interfaces) for n in plan.nodes} == {len(n.interfaces) for n in today.nodes}


@for_any_cluster(40)
def test_each_change_suits_a_generated_cluster(seed):
    today = any_cluster(seed, scenario=RUNNING)

    for change in available_changes(today):
        check_change(today, change)


@pytest.mark.slow
@pytest.mark.parametrize("name", ["iscsi-2node-2025", "s2d-4node-2022", "article-fc"])
@pytest.mark.parametrize("is_reported", [False, True])
def test_each_change_suits_handmade_and_reported_clusters(name, is_reported):
    plan = example(name)
    if is_reported:
        plan = from_report(replace(plan, windows_server="2022"))
    today = replace(plan, scenario=RUNNING)

    assert len(available_changes(today)) >= 3
    for change in available_changes(today):
        check_change(today, change)


RENEWED = {"kind", "load_balancing", "credential_guard", "memory_dump"}  # for a newer version
EDITS = (
    (lambda plan: answer(plan, vms=(*plan.vms, MORE_VMS)), set()),
    (lambda plan: answer(plan, growth_percent=35), {"growth_percent", "growth_percent_per_year"}),
    (lambda plan: answer(plan, memory_gib=1536), {"memory_gib"}),
    (lambda plan: answer(plan, windows_server="2025"), {"windows_server", *RENEWED}),
    (lambda plan: answer(plan, environment="lab"), {"environment"}),
    (lambda plan: in_grid(plan, replace_at(plan, ("vms", 0, "count"), 70)), {"count"}),
    (lambda plan: in_grid(plan, with_value(plan, "nodes/*/nics/*/speed_gbps", 40)), {"speed_gbps"}),
)


@for_any_cluster(40)
def test_series_of_edits_changes_only_what_was_edited(seed):
    random = seeded(seed)
    today = any_cluster(seed, scenario=RUNNING)
    plan, edited_fields = start_change(today), set()

    for edit, fields in random.sample(EDITS, 4):
        offered = available_changes(plan)
        if offered and random.random() < 0.4:
            change = random.choice(offered)
            plan = change.apply(plan)
            edited_fields |= MAY_CHANGE[change.key]
            if change.key == "replace-servers":  # An earlier edit may have raised the version.
                edited_fields |= RENEWED
        plan = edit(plan)
        edited_fields |= fields
        if is_new_cluster(plan):
            edited_fields |= {
                "name",
                "address",
                "organizational_unit",
                *MAY_CHANGE["replace-array"],
            }

        assert plan.baseline == today
        assert changed_fields(plan) - edited_fields == set()
        assert len(plan.storage.volumes) == len(today.storage.volumes)
        assert plan.networks == today.networks or len(plan.nodes) > len(today.nodes)
        assert_fits_beside_today(plan)


@pytest.mark.parametrize("storage", ["SMB", "iSCSI"])
def test_new_storage_port_goes_to_the_only_switch_that_reaches_the_array(storage):
    ports = {"NIC1": "management, VMs", "NIC4": "storage"}
    cards = {"Slot 1": "2 x 1", "Slot 2": "2 x 1"}
    today = running_cluster(
        storage=storage, switches=4, cards=cards, ports=ports, networks=None, witness=None
    )
    (switch,) = {port.switch for port in today.storage.arrays[0].ports}

    plan = answer(start_change(today), nics=((1.0, "none"), (1.0, "none")))

    assert {nic.switch for node in plan.nodes for nic in storage_nics(plan, node)} == {switch}


def test_direct_cables_leave_the_ports_of_a_removed_controller():
    ports = {"NIC1, NIC2": "management, VMs", "NIC5": "iSCSI"}
    today = running_cluster(storage_cabling="direct", ports=ports, networks=None)

    plan = answer(start_change(today), controllers=1)

    (array,) = plan.storage.arrays
    ends = {nic.switch_port for node in plan.nodes for nic in storage_nics(plan, node)}
    assert ends == {f"{array.name} {port.name}" for port in array.ports}


def test_one_entered_array_port_does_not_draw_all_storage_cables_to_its_switch():
    plan = quick_start({"nodes": 2, "storage": "iSCSI, 20 TB, one subnet", "switches": 4})
    for switch in ("STOR-B", "STOR-A"):
        plan = in_grid(
            plan, replace_at(plan, ("storage", "arrays", 0, "ports", 0, "switch"), switch)
        )

    plan = answer(plan, nics=((10.0, "none"),) * 6)

    assert {nic.switch for nic in storage_nics(plan, plan.nodes[0])} == {"STOR-A", "STOR-B"}


def test_added_node_is_like_the_largest():
    node = add_node(running_cluster()).nodes[-1]

    assert (node.name, node.memory_gib, node.owned) == ("HD-HV3", 384, False)
    assert node.interfaces[0].address == "192.168.10.13"


def test_new_servers_are_sized_and_use_the_speed_of_the_switch():
    today = running_cluster()

    plan = replace_servers(today)

    assert retired_devices(plan) == today.nodes
    assert [(node.name, node.memory_gib) for node in plan.nodes] == [
        ("HD-HV3", 384),
        ("HD-HV4", 384),
    ]
    node = plan.nodes[0]
    assert (node.model, node.certification, node.processor.vendor) == (None, None, "intel")
    assert {nic.speed_gbps for nic in node.nics} == {10}
    assert node.nics[0].card != node.nics[1].card  # the team
    assert node.nics[4].card != node.nics[5].card  # the storage paths


@pytest.mark.parametrize("read", [lambda plan: plan, from_report])
def test_new_servers_follow_the_workload(read):
    plan = replace_servers(read(running_cluster()))

    larger = answer(plan, vms=(*plan.vms, MORE_VMS))

    assert larger.nodes[0].memory_gib > plan.nodes[0].memory_gib
    assert memory_fits(larger)
    assert vcpus_fit(with_value(larger, "capacity/vcpus_per_core_limit", 4))


def test_new_servers_keep_the_largest_size_if_the_workload_is_unknown():
    plan = replace_servers(replace_at(running_cluster(), ("vms", 1, "memory_gib"), None))

    assert {(node.memory_gib, node.processor.cores) for node in plan.nodes} == {(384, 32)}


def test_added_node_gets_free_ports_on_both_sas_controllers():
    plan = add_node(quick_start({"scenario": RUNNING, "storage": "SAS", "nodes": 3}))

    assert [hba.switch_port for hba in plan.nodes[3].hbas] == ["SAN01 A3", "SAN01 B3"]
    with pytest.raises(ChangeError, match="no free ports"):
        add_node(plan)


def test_new_array_has_two_controllers_and_takes_over_the_volumes():
    plan = replace_array(running_cluster(storage="iSCSI, 12 TB, 1 controller"))

    (array,) = plan.storage.arrays
    assert [port.controller for port in array.ports] == ["A", "A", "B", "B"]
    assert all(port.address and port.switch_port for port in array.ports)
    assert {volume.array for volume in plan.storage.volumes} == {"SAN02"}
    assert plan.volume_by_name.keys().isdisjoint(plan.baseline.volume_by_name)
    assert plan.host.vm_path == r"C:\ClusterStorage\CSV03\VMs"


def test_new_file_server_takes_over_the_witness_share():
    today = quick_start({"scenario": RUNNING, "storage": "SMB", "witness": r"file share \\FS01\W"})

    assert replace_array(today).quorum.witness.path == r"\\FS02\W"


def test_windows_is_upgraded_one_version_at_a_time():
    plan = upgrade_windows(running_cluster(windows_server="2019"))

    assert plan.windows_server == "2022"
    with pytest.raises(ChangeError, match="newest version"):
        upgrade_windows(upgrade_windows(plan))


def test_second_switch_leaves_the_remaining_cables_in_their_ports():
    plan = answer(start_change(running_cluster()), switches=2)

    assert {nic.switch for nic in plan.nodes[0].nics} == {"LAN-A", "LAN-B"}
    for node, old_node in zip(plan.nodes, plan.baseline.nodes, strict=True):
        assert {nic for nic in node.nics if nic.switch == "LAN-A"} < set(old_node.nics)
    assert_fits_beside_today(plan)


def test_renamed_nodes_stay_the_same_hardware():
    today = running_cluster(servers=None, nodes=2)

    plan = answer(start_change(today), node_names=("OAK", "ELM"))
    plan = answer(plan, vms=(*plan.vms, MORE_VMS))

    assert [node.former_name for node in plan.nodes] == ["HD-HV1", "HD-HV2"]
    assert plan.nodes[0].memory_gib == today.nodes[0].memory_gib


def test_clearing_a_planned_size_restores_that_of_today():
    upgraded = answer(start_change(running_cluster()), memory_gib=1024)

    assert [node.memory_gib for node in answer(upgraded, memory_gib=None).nodes] == [384, 128]


def test_new_array_brings_mpio_to_a_cluster_with_one_path():
    today = replace(example("article-2nic-lab"), scenario=RUNNING)

    assert faults(replace_array(today)) <= faults(today)


def test_third_node_moves_the_vms_off_nested_volumes():
    plan = add_node(quick_start({"scenario": RUNNING, "storage": "S2D", "nodes": 2}))

    volumes = {volume.name: volume.resiliency for volume in plan.storage.volumes}
    assert volumes == {"CSV03": "three_way_mirror", "CSV04": "three_way_mirror"}
    assert len({(node.memory_gib, node.drives) for node in plan.nodes}) == 1
    assert faults(plan) == set()


@pytest.mark.parametrize("storage", ["FC", "SAS", "SMB"])
def test_storage_that_a_report_cannot_see_can_be_replaced(storage):
    today = from_report(quick_start({"storage": storage}))

    plan = replace_array(today)

    (array,) = plan.storage.arrays
    assert {volume.array for volume in plan.storage.volumes} == {array.name}
    assert array.usable_gib > sum(volume.size_gib for volume in plan.storage.volumes)
    assert faults(plan) <= faults(today)


def test_new_servers_fit_the_workload_and_the_new_array_is_no_smaller():
    today = running_cluster()

    plan = answer(replace_array(replace_servers(today)), growth_percent=0)

    assert {(node.memory_gib, node.processor.cores) for node in plan.nodes} == {(256, 16)}
    assert plan.storage.arrays[0].usable_gib == today.storage.arrays[0].usable_gib


def test_new_sas_servers_use_the_free_ports_before_those_of_retired_ones():
    plan = replace_servers(quick_start({"scenario": RUNNING, "storage": "SAS", "nodes": 3}))

    assert [node.hbas[0].switch_port for node in plan.nodes] == ["SAN01 A3", "SAN01 A0", "SAN01 A1"]


@pytest.mark.parametrize("memory_gib", [256, 512])
@pytest.mark.parametrize("position", [2, 0])
def test_added_node_gets_the_drives_of_the_fullest_node(position, memory_gib):
    answers = {"nodes": 3, "server": "256 GB", "storage": "S2D, 6 x 3.84 TB NVMe"}
    today = quick_start({"scenario": RUNNING, **answers})
    today = replace_at(today, ("nodes", position, "drives", 0, "count"), 5)
    today = replace_at(today, ("nodes", position, "memory_gib"), memory_gib)

    plan = answer(add_node(today), growth_percent=5)

    assert [drive.count for drive in plan.nodes[-1].drives] == [6]
    assert plan.nodes[position].drives[0].count == 5
