from dataclasses import replace
from pathlib import Path

import pytest

from planner.engine.analysis.connections.storage_paths import array_cables, paths_to
from planner.engine.analysis.spare_lun import unused_lun
from planner.engine.change_plan import change_plan
from planner.engine.change_plan.guesses import open_guesses
from planner.engine.change_plan.schedule.durations import MINUTES
from planner.engine.core.paths import with_value
from planner.engine.core.running.baseline import start_change, with_baseline
from planner.engine.designer.changes.planned_changes import (
    ChangeError,
    add_node,
    replace_array,
    replace_servers,
    replace_switches,
    upgrade_windows,
)
from planner.engine.recommendation import recommend
from tests.change_plan.invariants import assert_sound
from tests.change_plan.running_clusters import (
    kinds,
    more_memory,
    pool,
    servers,
    sound,
    titles,
    today_with,
    with_set_teams,
    work_of,
)
from tests.change_plan.second_opinion import objections
from tests.recommendation.designs import client_cluster
from tests.support.edits import edited, on_every_node
from tests.support.kept_hosts import fully_validated
from tests.support.running import running_cluster


@pytest.fixture(scope="module")
def improved():
    return change_plan(recommend(running_cluster()).plan)


@pytest.mark.slow
def test_smaller_node_goes_first_so_that_no_vm_stops(improved):
    assert [(task.title, task.minutes) for task in improved.tasks] == [
        ("Prepare", 60),
        ("Install the switch LAN-B", 90),
        ("Move two array cables to LAN-B", 30),
        ("Upgrade HD-HV2", 120),
        ("Upgrade HD-HV1", 90),
        ("Validate and test", 90),
    ]
    assert improved.downtime_statement == "No VM has to stop."
    assert [task.number for task in improved.window_tasks] == [3, 4, 5, 6]


def test_visit_states_its_check_reason_and_risk(improved):
    visit = improved.tasks[3]

    assert visit.outcome == "HD-HV1 runs all 14 VMs, and keeps quorum with the witness."
    assert (
        visit.reason
        == "HD-HV2 goes first, because it cannot hold all VMs until it has more memory."
    )
    assert visit.risk == "Until HD-HV2 is back, a failure of HD-HV1 stops all VMs."


def test_switch_link_carries_a_storage_vlan_only_during_the_work(improved):
    vlans = [
        (vlan.network.vlan, vlan.switches, vlan.first_task) for vlan in improved.temporary_vlans
    ]

    assert vlans == [(14, ("LAN-A", "LAN-B"), 3)]


def test_storage_is_validated_on_the_spare_lun(improved):
    assert unused_lun(improved.tasks[-1].after).name == "Validation"
    assert improved.full_validation is None


def test_only_assumed_paths_need_confirming(improved):
    today, target = improved.tasks[0].before, improved.tasks[-1].after
    statements = [guess.statement for guess in open_guesses(with_baseline(target, today))]

    assert "Each node has 4 paths to every LUN of SAN01." in statements
    assert not open_guesses(with_baseline(target, replace(today, assumed=())))


def test_search_accepts_a_worse_first_drain_that_spares_the_others():
    plan = start_change(running_cluster(servers=servers(112, 112, 128), vms="34 x 1/8/40"))
    for node, memory_gib in zip(plan.nodes, (114, 114, 512), strict=True):
        plan = edited(plan, f"nodes/{node.name}", memory_gib=memory_gib)

    order = [(task.subject, task.downtime) for task in work_of(plan)]

    assert order == [("HD-HV3", "some"), ("HD-HV1", "none"), ("HD-HV2", "none")]


@pytest.mark.slow
def test_only_vm_port_is_retired_in_the_visit_that_rebuilds_the_virtual_switch():
    today = running_cluster(
        cards={"Onboard": "2 x 1", "Card 2": "2 x 10"},
        ports={"NIC1": "management, VMs", "NIC2": "heartbeat, live migration", "NIC3": "iSCSI"},
        witness="none",
        teaming=None,
        networks=None,
        domain_controllers="inside",
    )

    tasks = work_of(recommend(today).plan)

    visits = [task for task in tasks if task.kind == "visit_node"]
    assert [task.title for task in tasks[:2]] == [
        "Set the witness",
        "Add a domain controller outside the cluster",
    ]
    assert [(task.subject, task.downtime) for task in visits] == [
        ("HD-HV2", "none"),
        ("HD-HV1", "none"),
    ]
    assert all(task.work.rebuilt_switches for task in visits)
    for task in tasks:
        for node in task.after.nodes:
            assert any(nic.switch for nic in task.after.nics_below(node, "VM-Switch").nics)


def test_lbfo_becomes_set_before_the_upgrade_to_2022():
    plan = with_set_teams(sound(windows_server="2019", teaming="LACP"))
    plan = replace(plan, windows_server="2022")

    assert kinds(plan) == [*["visit_node"] * 2, *["upgrade_windows"] * 2, "raise_functional_level"]
    assert work_of(plan)[0].summary == (
        "Remove its port channels, and create the virtual switch VM-Switch again with a SET team."
    )


def test_windows_advances_one_version_at_a_time_and_set_waits_for_2016():
    plan = with_set_teams(sound(windows_server="2012 R2", teaming="LBFO"))
    plan = replace(plan, windows_server="2019")

    upgrade = ["upgrade_windows", "upgrade_windows", "raise_functional_level"]
    assert kinds(plan) == [*upgrade, "visit_node", "visit_node", *upgrade]
    assert [task.work.new for task in work_of(plan) if not task.is_reversible] == ["2016", "2019"]


def test_declared_upgrade_gets_the_same_tasks_without_those_that_are_done():
    planned = replace(sound(windows_server="2019"), windows_server="2022")
    declared = edited(
        replace(planned, baseline=None, scenario=None), "cluster", upgrade_from="2019"
    )
    half_done = edited(declared, "nodes/HD-HV2", windows_server="2019")

    assert [task.title for task in change_plan(declared).tasks[1:-1]] == titles(planned)
    assert [task.title for task in change_plan(half_done).tasks[1:-1]] == titles(planned)[1:]


def test_mpio_precedes_the_second_path():
    target = with_value(sound().baseline, "storage/arrays/*/ports/*/controller", "A")
    today = with_value(target, "storage/arrays/*/ports", target.storage.arrays[0].ports[:1])
    plan = with_baseline(target, with_value(today, "storage/mpio/enabled", False))

    assert kinds(plan) == ["visit_node", "visit_node", "cable_array"]
    assert change_plan(plan).full_validation.work.causes == ("enabling MPIO",)


@pytest.mark.parametrize(("mpio", "downtime"), [(True, "none"), (False, "all"), (None, "unknown")])
def test_moving_an_array_cable_depends_on_mpio(mpio, downtime):
    plan = today_with(sound(), "storage/mpio/enabled", mpio)
    other_switch = plan.storage.arrays[0].ports[1].switch

    (task,) = work_of(
        edited(plan, "storage/arrays/SAN01/ports/A0", switch=other_switch, switch_port="40")
    )

    assert task.downtime == downtime


def test_port_is_freed_before_it_is_reused():
    plan = edited(
        sound(), "nodes/HD-HV1/nics/NIC1", switch_port=sound().nodes[1].nics[0].switch_port
    )
    plan = edited(plan, "nodes/HD-HV2/nics/NIC1", switch_port="40")

    assert titles(plan) == ["Reconfigure HD-HV2", "Reconfigure HD-HV1"]
    assert work_of(plan)[1].reason.startswith("HD-HV2 must first free port")


def test_nodes_swap_ports_by_way_of_a_spare_one():
    first, second = (node.nics[0].switch_port for node in sound().nodes)
    plan = edited(sound(), "nodes/HD-HV1/nics/NIC1", switch_port=second)
    plan = edited(plan, "nodes/HD-HV2/nics/NIC1", switch_port=first)

    assert [task.subject for task in work_of(plan)] == ["HD-HV2", "HD-HV1", "HD-HV2"]
    assert "spare" in [confirmation.key for confirmation in change_plan(plan).confirmations]


def test_replaced_switch_runs_beside_its_successor_over_a_temporary_link():
    plan = edited(sound(switches=1), "switches/LAN-A", replacement=True)

    assert kinds(plan) == ["add_switch", "cable_array", "visit_node", "visit_node", "remove_switch"]
    links = {(vlan.switches, vlan.needs_cable) for vlan in change_plan(plan).temporary_vlans}
    assert links == {(("LAN-A (old)", "LAN-A"), True)}
    assert work_of(plan)[-1].subject == "LAN-A (old)"
    assert change_plan(plan).tasks[-1].work.tested_switches == ()


def test_new_switches_in_two_rooms_get_no_temporary_cable_that_closes_a_loop():
    plan = replace_switches(sound(4, rooms=2))

    cables = {vlan.switches for vlan in change_plan(plan).temporary_vlans}

    assert cables == {("LAN-A (old)", "LAN-A"), ("LAN-B (old)", "LAN-B")}
    assert objections(change_plan(plan)) == []
    assert_sound(plan)


def test_only_added_cables_between_the_rooms_need_free_fibers():
    def checks(plan):
        found = change_plan(plan).confirmations
        return [check.statement for check in found if check.key == "free-fibers"]

    (statement,) = checks(replace_switches(sound(4, rooms=2)))

    assert "4 free fiber pairs" in statement  # The old links stay until the old switches go.
    assert checks(add_node(sound(4, rooms=2))) == []
    assert checks(replace_switches(sound(4))) == []

    in_two_rooms = sound(4, rooms=2).baseline
    first_room = tuple(node for node in in_two_rooms.nodes if node.site == "Room 1")
    plan = start_change(replace(in_two_rooms, nodes=first_room))
    added = [replace(node, owned=False) for node in in_two_rooms.nodes if node not in first_room]
    assert checks(replace(plan, nodes=(*plan.nodes, *added))) == []  # The rooms are linked today.


def test_compatibility_mode_precedes_a_new_node_and_stops_every_vm():
    plan = with_value(add_node(sound()), "live_migration/processor_compatibility", True)

    assert titles(plan) == ["Turn on processor compatibility mode", "Add HD-HV3"]
    assert [len(task.stopped_vms) for task in work_of(plan)] == [14, 0]


def test_full_validation_has_its_own_downtime_but_not_in_a_pool():
    changes = change_plan(fully_validated(add_node(sound())))

    assert (changes.without_full_validation.downtime, changes.downtime) == ("none", "all")
    assert changes.downtime_statement.startswith("The change itself stops no VM. Microsoft asks")
    assert change_plan(fully_validated(add_node(pool(3)))).downtime == "none"


@pytest.mark.parametrize(
    ("model", "downtime"),
    [("Xeon Gold 6430", "none"), ("Xeon E5-2680 v4", "all"), (None, "none")],
)
def test_new_servers_join_first_and_their_processors_decide_the_downtime(model, downtime):
    plan = replace_servers(today_with(sound(), "nodes/*/processor/model", "Xeon Gold 6130"))
    plan = with_value(plan, "live_migration/processor_compatibility", False)
    plan = with_value(plan, "nodes/*/processor/model", model)

    assert kinds(plan) == ["add_node", "add_node", "remove_node", "remove_node"]
    assert work_of(plan)[-1].downtime == downtime


def test_server_leaves_before_its_successor_takes_its_name():
    plan = with_value(sound(), "nodes/*/replacement", True)

    assert titles(plan) == ["Remove HD-HV1", "Add HD-HV1", "Remove HD-HV2", "Add HD-HV2"]


def test_server_waits_for_direct_array_ports():
    tasks = work_of(replace_servers(sound(4, storage="SAS")))

    assert [task.kind for task in tasks] == ["remove_node", "add_node"] * 4
    assert all(cable.end for task in tasks for cable in array_cables(task.after).values())


def test_pool_never_drops_below_the_nodes_that_its_volumes_need():
    changes = change_plan(edited(pool(3), "nodes/HD-HV1", replacement=True))

    assert changes.tasks == ()
    assert changes.obstacles[0].startswith("HD-HV1 cannot be removed, because CSV01 needs 3 nodes.")


def test_luns_without_an_array_are_not_taken_for_pool_volumes():
    plan = today_with(sound(3), "storage/volumes/*/array", None)

    assert titles(replace(plan, nodes=plan.nodes[:2])) == ["Remove HD-HV3"]


def test_drives_precede_the_extension_of_a_volume():
    plan = with_value(pool(3), "nodes/*/drives/*/count", pool(3).nodes[0].drives[0].count + 2)
    plan = edited(plan, "storage/volumes/CSV01", size_gib=plan.storage.volumes[0].size_gib + 512)

    assert titles(plan) == ["Add six drives to the pool", "Extend the volumes"]
    assert [task.is_reversible for task in work_of(plan)] == [True, False]


@pytest.mark.parametrize("storage", ["iSCSI", "FC", "SAS"])
def test_nodes_reach_both_arrays_while_the_vms_move(storage):
    plan = replace_array(sound(storage=storage))

    (move,) = [task for task in work_of(plan) if task.kind == "move_storage"]
    assert change_plan(plan).downtime == "none"
    assert len(move.work.moves) == 14
    assert kinds(plan).count("visit_node") == (4 if storage == "SAS" else 0)
    for node in move.before.nodes:
        assert all(paths_to(move.before, node, array) for array in move.before.storage.arrays)


def test_single_direct_port_cannot_serve_two_arrays():
    changes = change_plan(replace_array(sound(storage="SAS, 1 HBA port")))

    assert "Plan a second storage port in each node" in changes.obstacles[0]


def test_file_server_cable_moves_while_its_other_port_serves():
    plan = sound(storage="SMB", witness="cloud")
    switch = plan.storage.arrays[0].ports[1].switch

    (task,) = work_of(edited(plan, "storage/arrays/FS01/ports/A0", switch=switch, switch_port="40"))

    assert task.downtime == "none"


def test_vms_stay_off_until_a_successor_has_joined():
    plan = edited(start_change(running_cluster()), "nodes/HD-HV1", replacement=True)

    assert work_of(plan)[0].outcome.endswith("VMs stay off until the cluster has more capacity.")
    assert [task.downtime for task in work_of(plan)] == ["some", "some"]


def test_array_takes_over_its_predecessors_addresses_last():
    plan = edited(sound(), "storage/arrays/SAN01", replacement=True)

    assert kinds(plan)[:5] == [
        "add_array",
        "set_witness",
        "move_storage",
        "remove_array",
        "cable_array",
    ]
    assert change_plan(plan).downtime == "none"


def test_unclustered_vms_stop_once_and_leave_before_a_reinstallation():
    plan = start_change(
        edited(sound(windows_server="2019").baseline, "vms/VM-B", highly_available=False)
    )

    first, second, _ = work_of(replace(plan, windows_server="2022"))

    assert sorted(first.stopped_vms + second.stopped_vms) == [f"VM-B-{n}" for n in range(1, 5)]
    assert (first.work.local_vms, second.work.local_vms) == (first.stopped_vms, second.stopped_vms)


@pytest.mark.parametrize(
    ("pattern", "value"), [("vms/*/memory_gib", None), ("vms", ()), ("quorum/witness/type", "none")]
)
def test_drain_that_cannot_be_checked_has_unknown_downtime(pattern, value):
    plan = more_memory(today_with(sound(), pattern, value))

    assert [task.downtime for task in work_of(plan)] == ["unknown", "unknown"]


def test_difference_without_a_procedure_is_a_manual_task():
    plan = edited(today_with(sound(), "nodes/*/firmware", "1.0"), "nodes/HD-HV2", firmware="2.0")

    (task,) = work_of(plan)

    assert (task.kind, task.subject, task.downtime) == ("manual", "HD-HV2", "unknown")
    assert [(change.old_text, change.new_text) for change in task.work.differences] == [
        ("1.0", "2.0")
    ]


def test_vms_become_clustered_before_the_first_drain():
    today = edited(sound().baseline, "vms/VM-B", highly_available=False)

    tasks = work_of(with_baseline(more_memory(sound()), today))

    assert [task.downtime for task in tasks] == ["unknown", "none", "none"]


def test_successor_gets_a_bmc_address_once_it_is_free():
    plan = start_change(edited(sound().baseline, "nodes/HD-HV2", management_address="10.9.9.2"))
    plan = edited(plan, "nodes/HD-HV2", name="HD-HV3")

    assert kinds(plan) == ["add_node", "remove_node", "visit_node", "manual"]


def test_renamed_server_is_not_replaced():
    plan = edited(sound(), "nodes/HD-HV2", name="HD-B", former_name="HD-HV2", memory_gib=512)

    assert titles(plan) == ["Rename HD-HV2 manually", "Upgrade HD-B"]


def test_descriptions_are_not_work():
    plan = edited(replace(sound(), notes="Call first", title="Other"), "capacity", growth_percent=5)
    plan = on_every_node(plan, lambda node: replace(node, certification=None, vendor="Fabrikam"))

    assert change_plan(plan).tasks == ()
    assert not change_plan(plan).is_blocked


def test_introduced_blocker_prevents_the_tasks_but_an_existing_one_does_not():
    fault = ("storage/arrays/*/persistent_reservations", False)
    blocked = change_plan(more_memory(with_value(sound(), *fault)))

    assert (blocked.tasks, blocked.downtime) == ((), "unknown")
    assert "persistent reservations" in blocked.blocking_reasons[0]
    assert kinds(more_memory(today_with(sound(), *fault))) == ["visit_node", "visit_node"]


def test_other_processor_vendor_needs_a_new_cluster():
    changes = change_plan(with_value(sound(), "nodes/*/processor/vendor", "amd"))

    building = changes.tasks[1]
    assert "between Intel and AMD" in changes.new_cluster.reason
    assert "HD-CLUSTER" in changes.new_cluster.conflicts[0]
    assert building.work.volumes_in_use == sound().storage.volumes
    assert (changes.downtime, len(changes.stopped_vms)) == ("all", 14)


def test_much_newer_servers_need_a_new_cluster():
    plan = replace(replace_servers(sound(windows_server="2016")), windows_server="2022")

    assert "2022 nodes cannot join a Windows Server 2016" in change_plan(plan).new_cluster.reason


def test_new_cluster_is_never_built_on_servers_that_run_the_vms():
    changes = change_plan(replace(sound(), windows_server="2019"))

    assert (changes.tasks, changes.new_cluster) == ((), None)
    assert changes.obstacles[0].endswith("the VMs still need HD-HV1 and HD-HV2.")


def test_user_guide_lists_every_duration():
    guide = (Path(__file__).parents[2] / "docs" / "user-guide.md").read_text()

    for activity, minutes in MINUTES.items():
        assert f"| {activity} | {minutes} |" in guide


def test_drain_to_possible_owners_assumes_newer_processors():
    today = with_value(sound().baseline, "vms/*/owners", ("HD-HV1", "HD-HV2"))
    today = with_value(today, "nodes/*/processor/model", "Xeon Gold 6130")

    changes = change_plan(replace_servers(today))

    assert [task.downtime for task in changes.tasks if task.kind == "remove_node"] == ["none"] * 2
    assert any("newer generation" in check.statement for check in changes.confirmations)


def test_unlike_old_processors_matter_only_if_vms_must_move_between_them():
    plan = start_change(edited(sound().baseline, "nodes/HD-HV1/processor", cores_per_socket=8))

    assert {task.downtime for task in work_of(replace_servers(plan))} == {"none"}
    assert {task.downtime for task in work_of(more_memory(plan))} == {"unknown"}
    more_cores = with_value(plan, "nodes/*/processor/cores_per_socket", 24)
    assert {task.downtime for task in work_of(more_cores)} == {"unknown"}


def test_no_node_is_erased_for_a_virtual_switch_that_windows_refuses():
    plan = replace(sound(windows_server="2019", teaming="LACP"), windows_server="2022")

    assert change_plan(plan).tasks == ()
    assert "to SET in this plan" in change_plan(plan).blocking_reasons[0]


@pytest.mark.parametrize(
    ("apply", "version", "kind"),
    [
        (upgrade_windows, "2016", "lbfo"),
        (upgrade_windows, "2019", "set"),
        (add_node, "2022", "set"),
        (replace_servers, "2022", "set"),
    ],
)
def test_usual_changes_convert_lbfo_only_where_windows_refuses_it(apply, version, kind):
    plan = apply(sound(windows_server=version, teaming="LACP"))

    assert plan.nics_below(plan.nodes[-1], "VM-Switch").team.kind == kind
    assert {task.downtime for task in work_of(plan)} == {"none"}


def test_new_servers_for_a_switchless_pool_form_a_new_cluster():
    today = sound(storage="S2D", witness="cloud", storage_cabling="direct", certification=None)

    tasks = change_plan(replace_servers(today)).tasks

    assert [task.kind for task in tasks[:3]] == ["prepare", "build_cluster", "move_vms"]


def test_servers_are_not_replaced_if_one_would_get_no_array_port():
    with pytest.raises(ChangeError, match="too few ports"):
        replace_servers(sound(5, storage="SAS"))


def test_assumed_edition_is_confirmed_only_before_an_installation():
    def assumptions(plan):
        return [guess.fact.key for guess in open_guesses(plan)]

    assert "edition" in assumptions(add_node(sound()))
    assert "edition" not in assumptions(more_memory(sound()))


def test_new_resiliency_allows_for_copying_the_vms():
    storage = "S2D, 6 x 3.84 TB NVMe, two-way mirror"
    today = client_cluster(nodes=2, vms="8 x 2/8/512", storage=storage)

    tasks = change_plan(recommend(today).plan).tasks

    assert [task.minutes for task in tasks if task.kind == "move_storage"] == [60 + 2 * 90] * 2


def test_second_sas_controller_takes_over_existing_cables():
    today = client_cluster(nodes=2, storage="SAS, 9 TB, 1 controller")

    advice = recommend(today)

    assert len(array_cables(advice.plan)) == len(array_cables(today)) == 4
    assert "needs no new ones" in advice.changes[0].actions[-1]
    assert change_plan(advice.plan).tasks[1].title == "Add four ports to SAN01"


def test_kerberos_replaces_credssp_before_a_new_node_joins():
    plan = today_with(sound(), "live_migration/authentication", "credssp")
    plan = with_value(replace_servers(plan), "live_migration/authentication", "kerberos")

    assert kinds(plan)[:2] == ["change_settings", "add_node"]
