"""The answers that describe a client's own servers, cables, switches and addresses."""

import json
from dataclasses import replace

import pytest

from planner.engine.core.editing.renaming import without_broken_references
from planner.engine.core.editing.value_changes import changes
from planner.engine.core.plan import Plan
from planner.engine.designer.answering import answers_of, change_answers, replaces_entered_values
from planner.engine.designer.design import as_entered, design
from planner.engine.designer.networks.port_traffic import ports_of
from planner.engine.designer.questions.answer_file import ANSWERS, read_answers
from planner.engine.designer.questions.question import AnswersError
from planner.engine.designer.quick_start import quick_start
from planner.engine.designer.stages.vms import vm_row
from planner.engine.rules import check
from tests.support.builders import example

pytestmark = pytest.mark.slow

TWO_TEAMS = {"NIC1, NIC2": "management, VMs", "NIC3, NIC4": "heartbeat, live migration"}
ALL_ON_ONE_TEAM = {"NIC1, NIC2": "management, VMs, storage"}


def changed(plan, **given):
    return change_answers(plan, answers_of(plan).given(**given))


def faults(plan):
    return {e.rule.id for e in check(plan, stage="proposal").findings if e.level != "advice"}


def far_ends(node):
    return [each.switch_port for each in (*node.nics, *node.hbas) if each.direct_cable]


@pytest.mark.parametrize(
    "answers",
    [
        {"switches": 4},
        {"switches": 4, "storage": "S2D"},
        {"switches": 4, "storage": "iSCSI, Nimble HF20, one subnet, standby controller"},
        {"storage": "iSCSI, HPE Nimble HF20"},
        {"storage_cabling": "direct", "nodes": 2},
        {"storage_cabling": "direct", "storage": "FC"},
        {"storage_cabling": "direct", "storage": "S2D", "nodes": 4},
        {"storage": "S2D, 8 x 4 TB HDD, 2 x 1.92 TB SSD cache"},
        {"storage": "FC", "ports": TWO_TEAMS},
        {"networks": {"VMs": "VLAN 20"}},
        {"domain_controllers": "none"},
        {
            "domain_controllers": "none",
            "windows_server": "2022",
            "ports": {"NIC1, NIC2": "management, VMs, heartbeat", "NIC3, NIC4": "iSCSI"},
        },
    ],
    ids=str,
)
def test_sound_design_raises_no_alarm(answers):
    assert faults(quick_start(answers)) == set()


@pytest.mark.parametrize(
    ("answers", "rule"),
    [
        ({"switches": 1}, "redundancy.shared-switch"),
        ({"switches": "2, stacked"}, "redundancy.shared-switch"),
        ({"witness": "none"}, "quorum.no-witness"),
        ({"servers": ["Intel", "AMD"]}, "nodes.mixed-processor-makes"),
        ({"storage": "FC, 1 fabric"}, "paths.one-switch"),
        ({"ports": ALL_ON_ONE_TEAM}, "teams.teamed-iscsi"),
        (
            {"ports": {"NIC1": "management, VMs", "NIC2": "heartbeat, iSCSI"}},
            "traffic.iscsi-with-heartbeat",
        ),
        ({"cards": {"Onboard": "1 x 10"}}, "paths.single-path"),
        (
            {"storage": "S2D", "storage_cabling": "direct", "nodes": 4, "nics": "2 x 10, 2 x 25"},
            "s2d.no-full-mesh",
        ),
    ],
    ids=str,
)
def test_weak_design_is_accepted_and_then_judged(answers, rule):
    assert rule in faults(quick_start(answers))


@pytest.mark.parametrize(
    ("answers", "key"),
    [
        ({"servers": ["Intel"]}, "servers"),
        ({"servers": ["Intel", "16 cores"]}, "servers"),
        ({"servers": ["Intel", "Intel"], "nodes": 3}, "servers"),
        ({"cards": "4 x 1"}, "cards"),
        ({"cards": {"Onboard": "20 x 1"}}, "cards"),
        ({"cards": {"Onboard": "4 x 1"}, "nics": "4 x 1"}, "cards"),
        ({"ports": {"NIC9": "management, VMs, iSCSI"}}, "ports"),
        ({"ports": {"NIC1": "coffee"}}, "ports"),
        ({"ports": TWO_TEAMS}, "ports"),
        ({"ports": ALL_ON_ONE_TEAM, "storage": "FC"}, "ports"),
        ({"ports": ALL_ON_ONE_TEAM, "switches": 4}, "switches"),
        ({"ports": ALL_ON_ONE_TEAM, "storage_cabling": "direct"}, "storage_cabling"),
        ({"storage": "SMB", "storage_cabling": "direct"}, "storage_cabling"),
        ({"storage": "FC, one subnet"}, "storage"),
        ({"storage": "S2D, 2 x 2 TB NVMe, 8 x 4 TB HDD"}, "storage"),
        ({"networks": {"Heartbeat": "VLAN 20, VLAN 30"}}, "networks"),
        ({"switches": 3}, "switches"),
        ({"node_names": "A, a"}, "node_names"),
        ({"networks": {"Backup": "VLAN 30"}}, "networks"),
        ({"networks": {"Heartbeat": "10.1.1.0/30"}}, "networks"),
        ({"networks": {"Heartbeat": "first node 192.168.1.5"}}, "networks"),
        ({"owned": "racks"}, "owned"),
    ],
    ids=str,
)
def test_answer_that_describes_no_cluster_is_refused_by_its_key(answers, key):
    with pytest.raises(AnswersError) as raised:
        quick_start(answers)

    assert ANSWERS.get(raised.value.field, raised.value.field) == key


@pytest.mark.parametrize(
    ("everyday", "documented"),
    [
        (
            {"storage": "FC, single controller, single fabric"},
            {"storage": "FC, 1 controller, 1 fabric"},
        ),
        ({"storage": "S2D, switchless"}, {"storage": "S2D", "storage_cabling": "direct"}),
        ({"witness": r"file share witness on \\fs\w"}, {"witness": r"file share \\fs\w"}),
        ({"storage": "FC, 16 Gb, 20 TB"}, {"storage": "FC, 20 TB"}),
        ({"storage": "FC, 20 TB, 16 Gb"}, {"storage": "FC, 20 TB"}),
        ({"node_names": "OAK, ELM and ASH"}, {"node_names": "OAK, ELM, ASH"}),
        ({"node_names": "HV05-HV08"}, {"node_names": "HV05, HV06, HV07, HV08"}),
    ],
    ids=str,
)
def test_everyday_wording_gives_the_same_plan(everyday, documented):
    assert quick_start(everyday) == quick_start(documented)


def test_direct_cables_reuse_the_ports_of_an_entered_array_and_free_its_switches():
    plan = example("iscsi-2node-2025")

    direct = changed(plan, storage_cabling="direct")

    (array,) = plan.storage.arrays
    assert {e for node in direct.nodes for e in far_ends(node)} == {
        f"{array.name} {e.name}" for e in array.ports
    }
    assert len(direct.switches) == 2
    assert faults(direct) == faults(plan)


@pytest.mark.parametrize("given", [{"nodes": 2}, {"storage": "iscsi"}], ids=str)
def test_confirmed_mesh_is_cabled_again(given):
    plan = replace(quick_start({"storage": "S2D, two-way mirror, switchless"}), assumed=())

    assert not [
        e
        for e in faults(changed(plan, **given))
        if e.startswith(("network.", "traffic.", "cabling.", "s2d.", "reach."))
    ]


def test_mesh_grows_with_the_cluster_and_its_cables_follow_the_names():
    pair = quick_start({"storage": "S2D", "storage_cabling": "direct", "nodes": 2})

    plan = changed(changed(pair, nodes=3), node_names=("N1",))

    assert far_ends(plan.nodes[0]) == ["N2 NIC3", "N3 NIC3", "N2 NIC5", "N3 NIC5"]
    assert faults(plan) == set()


@pytest.mark.parametrize("storage", ["iSCSI", "FC", "S2D"])
def test_direct_cables_can_go_back_to_switches(storage):
    direct = quick_start({"storage": storage, "storage_cabling": "direct"})

    plan = changed(direct, storage_cabling=None)

    switched = quick_start({"storage": storage})
    assert (far_ends(plan.nodes[0]), faults(plan)) == ([], set())
    assert (plan.switches, plan.networks) == (switched.switches, switched.networks)


@pytest.mark.parametrize(
    "given",
    [
        {"windows_server": "2008r2"},
        {"nodes": 5},
        {"storage": "sas"},
        {"teaming": "vendor"},
        {"switches": 1},
    ],
    ids=str,
)
def test_entered_ports_outlast_other_answers(given):
    plan = quick_start({"storage": "FC", "ports": TWO_TEAMS})

    assert answers_of(changed(plan, **given)).ports == ports_of(plan)


@pytest.mark.parametrize(
    "later", [{"switches": 4}, {"cards": {"A": "2 x 100 iWARP", "B": "2 x 100 iWARP"}}], ids=str
)
def test_answer_gives_the_same_design_at_once_and_afterward(later):
    answers = read_answers(json.dumps(later), None)
    given = {name: getattr(answers, name) for name in later}

    plan = changed(quick_start({"storage": "S2D"}), **given)

    assert list(changes(quick_start({"storage": "S2D"} | later), plan)) == []


def test_new_storage_takes_the_spare_ports_of_an_entered_table():
    plan = quick_start({"storage": "FC", "ports": {"NIC1": "management", "NIC2": "VMs"}})

    ports = ports_of(changed(plan, storage="iscsi"))

    assert [each for _, each in ports] == [{"management"}, {"vm"}, {"storage"}, {"storage"}]


def test_network_that_the_user_removed_does_not_return_with_a_new_layout():
    plan = quick_start({})
    kept = tuple(each for each in plan.networks if "live_migration" not in each.purposes)
    plan = design(plan, as_entered(plan, without_broken_references(replace(plan, networks=kept))))

    assert not changed(plan, windows_server="2012r2").networks_for("live_migration")


@pytest.mark.parametrize("subnet", ["172.20.0.0/24", "172.20.0.0/29"])
def test_entered_addresses_move_with_their_subnet(subnet):
    plan = example("iscsi-2node-2025")

    moved = changed(plan, subnet=subnet)

    assert moved.nodes[0].interfaces[0].address.startswith("172.20.0.")
    assert faults(moved) == faults(plan)


def test_first_address_on_the_lan_numbers_every_network():
    plan = quick_start({"lan": "10.5.0.0/24, first node .21"})

    assert {each.address.rpartition(".")[2] for each in plan.nodes[1].interfaces} == {"22"}
    assert plan.cluster.addresses[0].address == "10.5.0.20"


def test_shifted_names_keep_what_was_entered_about_each_node():
    plan = quick_start({"servers": ["256 GB", "Intel"]})

    renamed = changed(plan, node_names=("HV02",))

    assert [node.name for node in renamed.nodes] == ["HV02", "HV03"]
    assert answers_of(renamed).servers == answers_of(plan).servers


def test_owned_hardware_is_not_resized_for_a_larger_workload():
    plan = quick_start({"owned": "servers, storage"})

    larger = changed(plan, vms=(vm_row(count=400, vcpus=4, memory_gib=16, disk_gib=200),))

    assert (larger.nodes, larger.storage.arrays) == (plan.nodes, plan.storage.arrays)


def test_each_server_model_and_card_has_its_own_certification():
    plan = quick_start(
        {
            "servers": ["Fabrikam R2", "Fabrikam R3"],
            "cards": {"Onboard": "2 x 1", "Card 2": "2 x 10"},
            "certification": "server Fabrikam R3 certified, NIC Onboard not certified",
        }
    )

    assert [bool(each.certification) for each in plan.nodes] == [False, True]
    assert [bool(each.certification) for each in plan.nodes[0].nics] == [True, True, False, False]


def test_plan_without_nodes_can_get_them_together_with_their_names():
    empty = Plan(title="Imported VMs", windows_server="2025", environment="production")
    count = answers_of(empty).nodes
    named = changed(empty, nodes=count, node_names=("OAK1", "OAK2"))

    assert not replaces_entered_values(empty, named)
