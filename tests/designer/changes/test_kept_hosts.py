"""A host that becomes a node is described once, and its hardware survives every other edit."""

import json
from dataclasses import replace

import pytest

from clusterwright import check, recommend
from planner.engine.analysis.capacity.memory import node_memory
from planner.engine.core.editing.plan_templates import for_other_clients
from planner.engine.core.editing.renaming import without_broken_references
from planner.engine.core.faults import InputError
from planner.engine.core.paths import with_value
from planner.engine.core.references import reference_faults
from planner.engine.core.running.baseline import start_change
from planner.engine.core.running.guessed_hardware import guessed_topics
from planner.engine.core.running.kept_hosts import existing_hosts, kept_hosts, other_nodes
from planner.engine.designer.answering import answers_of, change_answers
from planner.engine.designer.changes.host_nodes import ANY_NODE
from planner.engine.designer.design import design
from planner.engine.designer.questions.answer_file import read_answers
from planner.engine.designer.quick_start import derive_with_warnings
from planner.engine.designer.shared_workload import follow_workload
from planner.engine.offers.bill_of_materials import bill_of_materials
from planner.engine.offers.pieces import pieces
from planner.engine.schema import Certification, OldHost
from tests.support.kept_hosts import (
    HOST,
    ONE_HOST,
    one_kept_host,
    standalone_hosts,
    three_esxi_hosts,
)

SMALL_HOST = HOST | {"server": "Dell PowerEdge R650, 2 x Xeon Silver 4310, 128 GB"}
GIGABIT_HOST = HOST | {"cards": {"Onboard": "4 x 1"}}


def answered(plan, **answers):
    return change_answers(plan, answers_of(plan).given(**answers))


def with_host(plan, **values):
    first, *others = answers_of(plan).hosts
    return answered(plan, hosts=(replace(first, **values), *others))


def hardware(plan):
    return [(host.model, host.processor, host.memory_gib) for host in existing_hosts(plan)]


def pairs(plan):
    return {host.name: node.name for host, node in kept_hosts(plan)}


def sizes(plan):
    return [(node.memory_gib, bool(node.owned)) for node in plan.nodes]


def upgrades(plan):
    return {piece.type for piece in pieces(plan) if piece.kind == "upgrade"}


@pytest.mark.parametrize(
    ("answers", "expected"),
    [
        ({}, [(256, False), (128, True)]),
        ({"nodes": None}, [(256, False), (128, True)]),
        ({"nodes": 3}, [(256, False), (256, False), (128, True)]),
        ({"node_names": "HOST1, HOST2"}, [(128, True), (256, False)]),
        ({"server": None, "servers": ["512 GB"]}, [(512, False), (128, True)]),
        ({"server": None, "servers": ["512 GB", "64 GB"]}, [(512, False), (128, True)]),
        (
            {"nodes": None, "server": None, "servers": ["512 GB", "384 GB"]},
            [(512, False), (384, False), (128, True)],
        ),
        (
            {"nodes": None, "hosts": [SMALL_HOST | {"name": "OAK, ELM"}]},
            [(256, False), (128, True), (128, True)],
        ),
        ({"hosts": [{"name": "OAK, ELM", "becomes_node": True}]}, [(256, True), (256, True)]),
        ({"hosts": [{"name": "OAK", "becomes_node": True}]}, [(256, False), (None, True)]),
    ],
)
def test_answer_file_stores_each_server_once(answers, expected):
    plan = one_kept_host(**{"hosts": [SMALL_HOST]} | answers)
    assert sizes(plan) == expected
    assert not any(host.model or host.processor or host.memory_gib for host in plan.migration.hosts)


@pytest.mark.parametrize(
    ("answers", "message"),
    [
        ({"hosts": [HOST | {"name": "A1 to A3"}]}, "3 hosts become nodes"),
        ({"hosts": [GIGABIT_HOST | {"name": "A1 to A3"}]}, "3 hosts become nodes"),
        ({"hosts": [HOST | {"name": "A1 to A70"}], "nodes": None, "server": None}, "fewer hosts"),
        ({"hosts": [HOST | {"boot_device": "tape"}]}, "Host 1: “tape” is not a boot device"),
        ({"hosts": [HOST | {"becomes_node": "HV02"}]}, "Use yes or no"),
        ({"server": None, "servers": ["64 GB"], "nodes": 4}, "Correct one"),
    ],
)
def test_answer_file_explains_what_cannot_be_kept(answers, message):
    with pytest.raises(InputError, match=message):
        one_kept_host(**answers)


@pytest.mark.parametrize(
    ("answers", "keys"),
    [
        ({}, []),
        ({"owned": "servers"}, ["owned"]),
        ({"hosts": [HOST | {"name": "OAK, ELM"}]}, ["server"]),
        ({"hosts": [HOST | {"server": ""}]}, ["hosts"]),
    ],
)
def test_answer_file_warns_about_doubtful_descriptions(answers, keys):
    _, warnings = derive_with_warnings(read_answers(json.dumps(ONE_HOST | answers), None))
    assert [warning.partition(":")[0] for warning in warnings] == keys


@pytest.mark.parametrize("build", [one_kept_host, three_esxi_hosts])
def test_sound_design_raises_no_alarm(build):
    plan = build()
    assert {finding.level for finding in check(plan).findings} <= {"advice", "unknown"}
    assert plan.live_migration.processor_compatibility is (build is one_kept_host)
    assert not upgrades(plan)


def test_later_answers_leave_the_host_alone():
    plan = original = one_kept_host()
    for answers in (
        {"server_model": "PowerEdge R760", "processor": None, "sockets": 1, "memory_gib": None},
        {"nodes": 3, "owns_servers": True},
        {"nodes": 2, "owns_servers": None, "growth_percent": 50},
        {"node_names": ("HV02", "HV01")},
    ):
        plan = answered(plan, **answers)
        assert hardware(plan) == hardware(original)
    assert pairs(plan) == {"HOST1": "HV01"}
    assert [node.owned for node in plan.nodes] == [None, True]


def test_retired_host_gets_its_hardware_back():
    plan = one_kept_host(hosts=[GIGABIT_HOST])
    assert {nic.speed_gbps for nic in plan.nodes[1].nics if nic.owned is not False} == {1}

    retired = with_host(plan, becomes_node=None)

    assert hardware(retired) == hardware(plan)
    assert pieces(retired) == pieces(one_kept_host(hosts=[HOST | {"becomes_node": False}]))
    assert retired.live_migration.processor_compatibility is False
    assert pieces(with_host(retired, becomes_node=ANY_NODE)) == pieces(one_kept_host())


def test_owned_nodes_describe_the_hosts_that_become_them():
    hosts = tuple(OldHost(name=f"ESX{number}", becomes_node=ANY_NODE) for number in (1, 2, 3))
    plan = answered(three_esxi_hosts(hosts=None), hosts=hosts)
    assert kept_hosts(plan) == kept_hosts(three_esxi_hosts())


def test_removing_the_node_retires_the_host():
    plan = three_esxi_hosts()
    edited = design(plan, without_broken_references(replace(plan, nodes=plan.nodes[:2])))
    assert list(pairs(edited)) == ["ESX1", "ESX2"]
    assert hardware(edited) == hardware(plan)


def test_suggested_name_avoids_another_host():
    plan = one_kept_host(hosts=[HOST, {"name": "HV02"}])
    assert "hv02" not in plan.node_by_name


def test_suggested_server_can_take_over_all_vms():
    host = HOST | {"server": "1 x AMD EPYC 7313, 256 GB"}
    plan = one_kept_host(server=None, failures=0, vms="12 x 2/16/100", hosts=[host])
    (new,) = other_nodes(plan)
    assert new.processor.vendor == "amd"
    assert node_memory(plan, new).usable_gib >= 12 * 16
    assert plan.live_migration.processor_compatibility
    assert plan.storage.type == one_kept_host(storage=None).storage.type == "iscsi"


def test_added_server_is_sized_instead_of_copied():
    plan = answered(three_esxi_hosts(), nodes=4)
    (new,) = other_nodes(plan)
    assert (new.model, new.processor.model, new.processor.vendor) == (None, None, "intel")
    assert new.memory_gib == 384
    assert new.processor.cores
    assert answers_of(plan).memory_gib is answers_of(plan).sockets is None


def test_boot_drives_are_ordered_for_each_host_with_a_card():
    devices = {"A": "SD", "B": "USB", "C": "SAN"}
    hosts = [{"name": name, "boot_device": devices[name], "becomes_node": True} for name in devices]
    plan = three_esxi_hosts(hosts=[*hosts, {"name": "D", "boot_device": "SD"}])
    (line,) = (line for line in bill_of_materials(plan) if line.item == "Boot drive kit")
    assert (line.quantity, line.devices) == (2, ("HV01", "HV02"))
    assert upgrades(plan) == {"boot"}
    assert not upgrades(start_change(plan))


def test_standalone_host_gets_hbas_for_a_new_array():
    assert upgrades(one_kept_host(storage="SAS")) == {"sas"}
    plan = answered(one_kept_host(storage=None), storage="fibre_channel")
    assert upgrades(plan) == {"fibre_channel"}
    assert not upgrades(answered(plan, owns_storage=True))
    assert not upgrades(one_kept_host(storage="SAS", owned="storage"))


@pytest.mark.parametrize(
    ("owned", "topics"), [("servers", set()), ("servers, switches", {"switches"})]
)
def test_switches_beside_kept_hosts_are_a_guess_only_if_the_client_owns_them(owned, topics):
    assert guessed_topics(three_esxi_hosts(owned=owned, switches=None, array_free=None)) == topics


@pytest.mark.parametrize("card", ["Onboard", "Card 1"])
def test_host_with_too_few_ports_gets_the_cards_of_the_new_server(card):
    plan = one_kept_host(hosts=[HOST | {"cards": {card: "2 x 1"}}])
    for state in (plan, answered(plan, nodes=3)):
        ports = [(nic.speed_gbps, nic.owned, bool(nic.switch)) for nic in state.nodes[1].nics]
        assert ports == [(25, False, True)] * 4 + [(1, None, False)] * 2
    assert [nic.team for nic in plan.nodes[1].nics[:4]] == [nic.team for nic in plan.nodes[0].nics]
    assert not guessed_topics(plan)
    assert {finding.level for finding in check(plan).findings} <= {"advice", "unknown"}


def test_server_of_the_other_vendor_is_not_replaced_with_a_copy_of_the_host():
    (new,) = other_nodes(recommend(one_kept_host(server="2 x EPYC 9124, 384 GB")).plan)
    assert (new.model, new.processor.vendor, new.memory_gib) == (None, "intel", 384)


def test_memory_upgrade_does_not_change_the_host_of_today():
    plan = recommend(one_kept_host(hosts=[SMALL_HOST], growth=10)).plan
    assert "memory" in upgrades(plan)
    assert existing_hosts(plan)[0].memory_gib == 128
    assert with_host(plan, memory_gib=144).nodes[1] == replace(plan.nodes[1], owned_memory_gib=144)
    assert "memory" not in upgrades(with_host(plan, memory_gib=512))


def test_replacing_an_uncertified_host_retires_it():
    plan = one_kept_host()
    node = replace(plan.nodes[1], certification=Certification(status="not_certified"))
    plan = replace(plan, nodes=(plan.nodes[0], node))
    assert check(plan).verdict == "unsupported"

    recommended = recommend(plan).plan

    assert not pairs(recommended)
    assert hardware(recommended) == hardware(plan)


def test_options_share_the_description_but_not_the_decision():
    keeping = one_kept_host()
    buying = with_host(keeping, becomes_node=None)
    assert follow_workload(keeping, keeping, buying) == keeping
    assert follow_workload(buying, buying, keeping) == buying

    for edited, other in ((keeping, buying), (buying, keeping)):
        corrected = with_host(edited, name="OAK", memory_gib=320)
        followed = follow_workload(other, edited, corrected, resize=True)
        assert hardware(followed) == hardware(corrected)
        assert pairs(followed) == ({"OAK": "HV02"} if other is keeping else {})
    assert follow_workload(keeping, buying, answered(buying, hosts=())) == keeping


def test_template_forgets_the_host():
    template = for_other_clients(one_kept_host(), "Tailspin Toys")
    assert template.migration is None
    assert not any(node.owned for node in template.nodes)


def test_two_hosts_for_one_node_can_be_saved_and_corrected():
    plan = with_value(three_esxi_hosts(), "migration/hosts/*/becomes_node", "HV01")
    assert not reference_faults(plan)
    assert design(three_esxi_hosts(), plan).migration == plan.migration
    assert pairs(with_host(plan, boot_device="drives")) == pairs(three_esxi_hosts())


def test_another_host_inherits_nothing_from_the_one_that_it_replaces():
    plan = one_kept_host(hosts=[GIGABIT_HOST, HOST | {"name": "OAK", "becomes_node": False}])
    plan = with_value(plan, "nodes/*/serial", "7XK2")
    first, second = answers_of(plan).hosts
    hosts = (replace(first, becomes_node=None), replace(second, becomes_node=ANY_NODE))

    ((host, node),) = kept_hosts(answered(plan, hosts=hosts))

    assert (host.name, node.serial, node.nics[0].speed_gbps) == ("OAK", None, 25)


def test_host_that_is_added_to_spare_servers_leaves_them_alone():
    host = OldHost(name="OAK", memory_gib=384, becomes_node=ANY_NODE)
    plan = answered(one_kept_host(hosts=None, owned="servers"), hosts=(host,), nodes=3)
    assert sizes(plan) == [(256, True), (256, True), (384, True)]


@pytest.mark.parametrize("model", ["Dell PowerEdge R650", "Dell PowerEdge R640", None])
def test_further_host_shares_only_the_certification_of_its_own_model(model):
    certified = Certification(status="certified", windows_server="2025")
    plan = standalone_hosts(2)
    plan = replace(plan, nodes=tuple(replace(node, certification=certified) for node in plan.nodes))
    hosts = existing_hosts(plan)
    third = replace(hosts[0], name="HV03", model=model, becomes_node=ANY_NODE)

    plan = answered(plan, hosts=(*hosts, third), nodes=3)

    assert plan.nodes[2].certification == (certified if model == hosts[0].model else None)
