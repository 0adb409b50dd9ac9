"""Tests for changing the answers of a quick start plan, with and without manual edits."""

import re
from dataclasses import replace

import pytest

from planner.engine import plan_json
from planner.engine.core.editing.assumptions import assumed_places, confirm, confirm_edited
from planner.engine.core.editing.renaming import rename_own_nics, rename_references
from planner.engine.core.references import reference_faults
from planner.engine.core.workload.vms import volumes_of
from planner.engine.designer.answering import answers_of, derive
from planner.engine.designer.design import STAGES
from planner.engine.designer.edit import Edit
from planner.engine.designer.questions.cards import Card
from planner.engine.designer.questions.question import AnswersError
from planner.engine.designer.quick_start import quick_start
from planner.engine.designer.stage import run_stages
from planner.engine.designer.stages.vms import vm_row
from planner.engine.rules import check
from planner.engine.schema import Certification
from tests.designer.answering import changed, faults_of
from tests.sizing import answer_sets
from tests.sizing.answer_sets import THREE_NODES
from tests.support.builders import example

NEW_VM = vm_row(count=1, vcpus=2, memory_gib=4, disk_gib=60)


@pytest.fixture(scope="module")
def plan():
    return derive(THREE_NODES)


def edited(plan, **fields):
    """Return the plan with the given fields of its second node changed and confirmed."""
    first, second, *others = plan.nodes
    nodes = (first, replace(second, **fields), *others)
    return confirm_edited(plan, replace(plan, nodes=nodes))


@pytest.mark.sampled(1)
@pytest.mark.parametrize("name", answer_sets.SETS)
def test_added_node_matches_existing_nodes_and_adds_no_finding(name):
    plan = derive(answer_sets.answers_of(name))
    if name == "2025-s2d-16nodes":
        with pytest.raises(AnswersError, match="2 to 16"):
            changed(plan, nodes=17)
        return

    found = changed(plan, nodes=len(plan.nodes) + 1)

    first, last = found.nodes[0], found.nodes[-1]
    assert len(found.nodes) == len(plan.nodes) + 1
    assert (last.processor, last.memory_gib) == (first.processor, first.memory_gib)
    assert last.drives == first.drives
    # A SAS array has ports for four nodes, and that answer set already has four.
    known = {"sas.unconnected-hbas", "single_points.single-switch"} if name == "2019-sas" else set()
    assert faults_of(found) <= faults_of(plan) | known


def test_manual_edits_survive_changed_answers(plan):
    ours = edited(plan, management_address="10.1.1.5", rack="R7")
    storage = next(each for each in ours.networks if "iscsi" in each.purposes)
    networks = tuple(replace(n, vlan=777) if n is storage else n for n in ours.networks)
    ours = confirm_edited(ours, replace(ours, networks=networks))

    found = changed(ours, nodes=4, nics=((25, "none"),) * 6)

    assert (found.nodes[1].management_address, found.nodes[1].rack) == ("10.1.1.5", "R7")
    assert {network.name: network.vlan for network in found.networks}[storage.name] == 777
    assert not reference_faults(found)


def test_added_nodes_and_nics_inherit_entered_models(plan):
    known = Certification(status="certified", windows_server="2022", checked_on="2026-03-01")
    nodes = tuple(
        replace(
            node,
            model="R660",
            certification=known,
            nics=tuple(replace(nic, model="E810", driver="1.13") for nic in node.nics),
        )
        for node in plan.nodes
    )

    cards = (Card("Card 1", 4, 25), Card("Card 2", 2, 25))
    found = changed(replace(plan, nodes=nodes), nodes=4, cards=cards)

    assert {(node.model, node.certification) for node in found.nodes} == {("R660", known)}
    ports = {(nic.model, nic.driver) for node in found.nodes for nic in node.nics}
    assert ports == {("E810", "1.13")}


def test_changing_answers_keeps_assumed_values_assumed_and_confirmed_values_confirmed(plan):
    ours = confirm(plan, {"nodes/HV01/memory_gib", "cluster/name"})

    assumed = assumed_places(changed(ours, nodes=4))

    assert {"nodes/HV02/memory_gib", "nodes/HV04/memory_gib", "nodes/HV04/name"} <= set(assumed)
    assert assumed.keys().isdisjoint({"nodes/HV01/memory_gib", "cluster/name"})


def test_assumed_server_sizes_shrink_but_a_confirmed_size_does_not(plan):
    def memory(plan):
        return [node.memory_gib for node in plan.nodes]

    assert memory(plan) == [384] * 3
    assert memory(changed(edited(plan, rack="R7"), nodes=5)) == [192] * 5
    assert memory(changed(edited(plan, memory_gib=1024), nodes=5)) == [192, 1024, 192, 192, 192]


def test_private_networks_follow_the_lan_until_they_are_confirmed(plan):
    ours = edited(plan, rack="R7")
    confirmed = confirm(ours, {"networks/Heartbeat/subnet"})
    lan = {"subnet": "172.16.10.0/24", "gateway": "172.16.10.1"}

    assert changed(ours, **lan).networks == changed(plan, **lan).networks
    assert changed(confirmed, **lan).networks[1:] == plan.networks[1:]
    assert changed(confirmed, **lan).nodes[0].interfaces[0].address == "172.16.10.11"


def test_vms_that_were_placed_manually_stay_on_their_volume_which_grows_with_them(plan):
    small, large = plan.vms
    ours = replace(plan, vms=(replace(small, more_volumes=()), large))
    ours = confirm(ours, [each for each in assumed_places(ours) if each.endswith("/volume")])
    answers = answers_of(ours)
    more = (replace(answers.vms[0], count=60), answers.vms[1], NEW_VM)

    found = changed(ours, vms=more, nodes=4)

    assert [volumes_of(vm) for vm in found.vms[:2]] == [volumes_of(vm) for vm in ours.vms]
    assert not faults_of(found)


def test_added_node_continues_edited_naming_pattern(plan):
    ours = plan
    for number in (1, 2, 3):
        old, new = f"HV0{number}", f"BER-HV{number}"
        ours = rename_references(ours, "nodes", old, new)
        nodes = tuple(replace(n, name=new, rack="R1") if n.name == old else n for n in ours.nodes)
        ours = replace(ours, nodes=nodes)

    found = changed(ours, nodes=4)

    assert [node.name for node in found.nodes] == ["BER-HV1", "BER-HV2", "BER-HV3", "BER-HV4"]
    assert found.nodes[3].iscsi_initiator.endswith("ber-hv4.corp.fabrikam.com")


def test_added_node_gets_addresses_in_edited_subnets(plan):
    """The LAN stays 10.30.10.0/24, while subnets 10.30.11.0 to 10.30.14.0 move to 10.77."""
    moved = plan_json.loads(re.sub(r"10\.30\.(1[1-4])\.", r"10.77.\1.", plan_json.dumps(plan)))

    new = changed(moved, nodes=4).nodes[-1]

    assert [each.address for each in new.interfaces] == [
        "10.30.10.14",
        *(f"10.77.{octet}.14" for octet in range(11, 15)),
    ]


def test_edited_addresses_stay_when_their_network_moves_to_another_nic(plan):
    moved = plan_json.loads(re.sub(r"10\.30\.(1[1-4])\.", r"10.77.\1.", plan_json.dumps(plan)))

    found = changed(moved, nics=((25, "none"),) * 6)

    assert [each.address for each in found.addresses] == [each.address for each in moved.addresses]


def test_added_networks_avoid_manually_assigned_vlans():
    """Heartbeat and live migration move from VLANs 11 and 12 to 13 and 14.

    Without that edit, the new iSCSI networks would get VLANs 13 and 14.
    """
    plan = derive(replace(THREE_NODES, storage="fibre_channel"))
    text = plan_json.dumps(plan).replace("10.30.11.", "10.30.13.").replace("10.30.12.", "10.30.14.")
    moved = plan_json.loads(text)
    vlans = {"Heartbeat": 13, "Live-Migration": 14}
    networks = (replace(each, vlan=vlans.get(each.name, each.vlan)) for each in moved.networks)

    found = changed(replace(moved, networks=tuple(networks)), storage="iscsi").networks

    assert {each.name: (each.vlan, each.subnet) for each in found if "iscsi" in each.purposes} == {
        "iSCSI-A": (15, "10.30.15.0/24"),
        "iSCSI-B": (16, "10.30.16.0/24"),
    }


def test_renamed_and_edited_network_is_kept_or_removed_as_changed_answers_require(plan):
    *others, last = plan.networks
    networks = (*others, replace(last, name="Blue", vlan=444))
    ours = rename_references(replace(plan, networks=networks), "networks", last.name, "Blue")

    assert changed(ours, nodes=4).networks == networks
    assert "Blue" not in {each.name for each in changed(ours, storage="fibre_channel").networks}


def test_storage_change_updates_volumes_and_keeps_vm_edits(plan):
    ours = replace(plan, vms=(replace(plan.vms[0], owners=("HV01", "HV02")), *plan.vms[2:]))

    found = changed(ours, storage="storage_spaces_direct")

    assert {each.file_system for each in found.storage.volumes if each.purpose == "csv"} == {"refs"}
    assert sum(vm.count for vm in found.vms) == sum(vm.count for vm in ours.vms)
    assert found.vms[0].owners == ("HV01", "HV02")


def test_entered_volume_sizes_stay_whatever_the_growth(plan):
    def sizes(plan):
        return [each.size_gib for each in plan.storage.volumes]

    volumes = tuple(replace(v, size_gib=(v.size_gib or 0) + 1) for v in plan.storage.volumes)
    ours = confirm_edited(plan, replace(plan, storage=replace(plan.storage, volumes=volumes)))

    assert sizes(changed(ours, growth_percent=0)) == sizes(ours)
    assert sizes(changed(ours, growth_percent=30)) == sizes(ours)


def test_manually_edited_vm_count_is_kept_when_node_is_added(plan):
    first, *others = plan.vms
    ours = replace(plan, vms=(replace(first, count=first.count + 7), *others))

    found = changed(ours, nodes=4)

    assert [vm.count for vm in found.vms] == [37, 2]


def test_lowering_node_count_removes_node_even_if_it_was_manually_edited(plan):
    four = changed(plan, nodes=4)
    ours = confirm_edited(
        four, replace(four, nodes=(*four.nodes[:3], replace(four.nodes[3], rack="R9")))
    )

    assert [node.name for node in changed(ours, nodes=2).nodes] == ["HV01", "HV02"]


def test_removed_node_is_dropped_from_vm_possible_owners(plan):
    first, *others = plan.vms
    ours = replace(plan, vms=(replace(first, owners=("HV02", "HV03")), *others))

    assert changed(ours, nodes=2).vms[0].owners == ("HV02",)


def test_added_nics_continue_edited_naming_pattern(plan):
    nodes, names = [], {}
    for node in plan.nodes:
        names[node.name] = {nic.name: nic.name.replace("NIC", "Port ") for nic in node.nics}
        nics = tuple(replace(nic, name=names[node.name][nic.name]) for nic in node.nics)
        nodes.append(replace(node, nics=nics))
    ours = rename_own_nics(replace(plan, nodes=tuple(nodes)), names)

    found = changed(ours, nics=((25, "none"),) * 6)

    assert [nic.name for nic in found.nodes[2].nics] == [f"Port {each}" for each in range(1, 7)]
    assert faults_of(found) == faults_of(plan)


def test_unchanged_answers_return_same_plan_object(plan):
    assert changed(plan) is plan


@pytest.mark.parametrize(
    "answers",
    [
        {"nodes": 5},
        {"nics": ((25, "none"),) * 6},
        {"storage": "fibre_channel"},
        {"growth_percent": 30},
        {"failures": 0},
    ],
    ids=str,
)
def test_changing_answers_of_unedited_plan_gives_same_plan_as_new_quick_start(plan, answers):
    found = changed(plan, **answers)

    assert found == derive(replace(THREE_NODES, **answers))


def test_suggested_addresses_of_edited_plan_avoid_dns_servers_and_gateway(plan):
    servers, gateway = ("192.168.1.10", "192.168.1.11"), "192.168.1.12"
    own = edited(plan, memory_gib=512)

    found = changed(own, subnet="192.168.1.0/24", dns_servers=servers, gateway=gateway)

    addresses = [*servers, *(each.address for each in found.host_addresses)]
    assert len(set(addresses)) == len(addresses) == len(own.host_addresses) + len(servers)
    assert gateway in addresses
    assert faults_of(found) <= faults_of(own)


def test_confirmed_address_of_a_dns_server_is_kept_and_blocks_the_plan(plan):
    own = confirm(plan, assumed_places(plan))

    found = changed(own, dns_servers=(own.cluster.addresses[0].address,))

    assert found.cluster == own.cluster
    assert check(found).verdict == "not_buildable"


def test_node_count_that_a_program_changed_no_longer_follows_the_workload():
    plan = quick_start({})
    two = replace(plan, nodes=plan.nodes[:2])

    assert len(changed(two, growth_percent=20).nodes) == 2


def test_edit_that_no_stage_reads_runs_no_stage(plan):
    def names_run(after):
        run = []
        spies = (
            replace(e, run=lambda plan, _, e=e: run.append(e.run.__name__) or plan) for e in STAGES
        )
        run_stages(spies, after, Edit(plan, after))
        return run

    assert names_run(edited(plan, serial="X1", rack="R7", firmware="2.1")) == []
    assert names_run(edited(plan, memory_gib=1024)) == [
        "count_nodes",
        "order_storage_parts",
        "count_processors",
        "size_nodes",
        "choose_edition",
        "withdraw_small_guesses",
        "choose_edition_for_kept_hosts",
    ]


@pytest.mark.parametrize(("was", "kind"), [("iSCSI", "fibre_channel"), ("FC", "iscsi")])
def test_new_storage_type_connects_the_array_of_a_confirmed_plan(was, kind):
    plan = changed(replace(quick_start({"storage": was}), assumed=()), storage=kind)

    ports = plan.storage.arrays[0].ports
    assert [bool(each.switch) for each in ports] == [True] * 4
    assert [bool(each.address) for each in ports] == [kind == "iscsi"] * 4


@pytest.mark.parametrize("fields", [{"vms": ()}, {"scenario": "existing_cluster"}])
def test_new_pool_suits_volumes_that_are_not_resized(plan, fields):
    pooled = changed(replace(plan, **fields), storage="storage_spaces_direct")

    assert {each.resiliency for each in pooled.storage.volumes} == {"three_way_mirror"}
    assert pooled.storage.volumes[0].size_gib == plan.storage.volumes[0].size_gib
    assert pooled.nodes[0].drives[0].count == 4


@pytest.mark.parametrize("storage", ["smb", "storage_spaces_direct"])
def test_ports_on_storage_switches_stay_out_of_the_team(storage):
    plan = changed(example("iscsi-2node-2025"), storage=storage)

    assert [nic.switch for nic in plan.nodes[0].nics if nic.team] == ["SW-LAN-A", "SW-LAN-B"]
    paths = [path for path in plan.connections_by_node["hv01"] if "smb" in path.network.purposes]
    assert [nic.switch for path in paths for nic in path.nics] == ["SW-SAN-A", "SW-SAN-B"]
