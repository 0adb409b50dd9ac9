"""Tests for changing the answers of plans that were designed by hand."""

from dataclasses import asdict, replace

import pytest

from planner.engine import plan_json
from planner.engine.analysis.network_layout.cables import is_cabled_directly, port_groups
from planner.engine.core.editing.assumptions import assumed_places
from planner.engine.core.editing.value_changes import changes
from planner.engine.core.paths import replace_at
from planner.engine.core.plan import Plan
from planner.engine.designer.answering import answers_of, change_answers, with_design
from planner.engine.designer.networks.port_traffic import ports_of
from planner.engine.designer.questions.cards import added_card
from planner.engine.designer.stages.vms import vm_row
from planner.engine.rules import Level, check
from planner.engine.schema import Vm, VmDisk, VmNic
from tests.designs import DESIGNS
from tests.support.builders import EXAMPLES

# The findings about entered values, which stay although the change calls for others.
NO_LONGER_FITS = {
    ("article-2nic-lab", "nics"): {"paths.mpio-off"},
    ("article-2nic-lab", "controllers"): {"paths.mpio-off"},
    ("nested_mirror_2019", "nodes"): {"pool.too-few-nodes"},
    ("three_nodes_2008r2", "nics"): {"adapters.no-uplink"},
}


def load(name):
    if name in DESIGNS:
        return DESIGNS[name]()
    return plan_json.loads((EXAMPLES / f"{name}.json").read_bytes())


def changed(plan, **given):
    """Return the plan with changed answers. ``nics`` is a number of ports, laid out anew."""
    answers = answers_of(plan)
    if "nics" in given:
        left, cards = given.pop("nics"), []
        for card in (*answers.cards, added_card(answers.cards, left)):
            cards += [card._replace(ports=min(card.ports, left))] if left > 0 else []
            left -= card.ports
        given = {"cards": tuple(cards), "ports": ()} | given
    return change_answers(plan, answers.given(**given))


def faults(plan, levels=(Level.BLOCKER, Level.UNSUPPORTED, Level.UNKNOWN)):
    return {e.rule.id for e in check(plan, stage="proposal").findings if e.level in levels}


def addresses(plan):
    return {
        (node.name, each.network.name): each.interface.address
        for node in plan.nodes
        for each in plan.connections_by_node[node.name.casefold()]
    }


@pytest.mark.parametrize(
    ("given", "fields"),
    [
        ({"windows_server": "2025"}, {"windows_server", "storage/arrays/*/supports_design"}),
        ({"domain": "ad.fabrikam.com"}, {"directory/domain"}),
        ({"vlan": 999}, {"networks/*/vlan"}),
        ({"dns_servers": ("10.9.9.9",)}, {"directory/dns_servers", "networks/*/dns_servers"}),
        ({"growth_percent": 7}, {"capacity/growth_percent", "capacity/growth_percent_per_year"}),
        (
            {"subnet": "172.29.8.0/24", "gateway": "172.29.8.1"},
            {
                "networks/*/subnet",
                "networks/*/gateway",
                "nodes/*/interfaces/*/address",
                "cluster/addresses/*/address",
            },
        ),
    ],
    ids=lambda each: next(iter(each)) if isinstance(each, dict) else "",
)
def test_plain_answer_changes_only_its_own_fields_and_assumes_nothing(given, fields):
    plan = load("iscsi-6node-2022")

    found = changed(plan, **given)

    differing = changes(plan, found)
    assert {each.field for each in differing} == fields
    assert {name: getattr(answers_of(found), name) for name in given} == given
    assert found.assumed == ()


@pytest.mark.sampled(1)
@pytest.mark.parametrize(
    ("name", "given"),
    [
        ("article-3nic-iscsi", {"nics": 6}),
        ("iscsi-2node-2025", {"storage": "fibre_channel"}),
        ("s2d-4node-2022", {"storage": "iscsi"}),
        ("iscsi-6node-2022", {"storage": "storage_spaces_direct"}),
        ("iscsi-6node-2022", {"nics": 3}),
        ("iscsi-6node-2022", {"nodes": 7}),
        ("article-fc", {"hba_ports": 2}),
        ("article-2nic-lab", {"nics": 4}),
        ("article-2nic-lab", {"controllers": 2}),
        ("converged_2012r2", {"storage": "fibre_channel"}),
        ("file_server_2016", {"storage": "sas"}),
        ("three_nodes_2008r2", {"nodes": 2}),
        ("three_nodes_2008r2", {"nics": 3}),
        ("nested_mirror_2019", {"nodes": 3}),
        ("many_nics_2019", {"nics": 4}),
        ("iscsi_hbas_2012", {"nics": 4}),
        ("blades_2012r2", {"hba_ports": 4}),
    ],
    ids=str,
)
def test_redesign_takes_effect_keeps_names_and_addresses_and_adds_no_fault(name, given):
    plan = load(name)

    found = changed(plan, **given)

    now = asdict(answers_of(found)) | {"nics": len(found.nodes[0].nics)}
    assert {key: now[key] for key in given} == given
    assert plan_json.loads(plan_json.dumps(found)) == found
    assert faults(found) - faults(plan) == NO_LONGER_FITS.get((name, *given), set())
    assert [(vm.name, vm.count) for vm in found.vms] == [(vm.name, vm.count) for vm in plan.vms]
    before, after = addresses(plan), addresses(found)
    assert all(after[key] == before[key] for key in before.keys() & after.keys())
    assert len(set(after.values())) == len(after)
    used = [nic for node in found.nodes for each in port_groups(found, node) for nic in each.nics]
    assert all(nic.switch or is_cabled_directly(nic) for nic in used)


def test_added_nics_give_a_second_iscsi_path_through_another_switch_to_both_controllers():
    plan = load("article-3nic-iscsi")

    found = changed(plan, nics=4, ports=(*ports_of(plan), ("NIC4", frozenset({"storage"}))))

    assert found.networks[:3] == plan.networks
    assert found.nodes[0].nics[:3] == plan.nodes[0].nics
    assert (found.nodes[0].nics[3].name, found.nodes[0].nics[3].switch) == ("NIC4", "SW-LAN")
    added = found.storage.arrays[0].ports[2:]
    assert [(e.controller, e.network, e.switch) for e in added] == [
        ("0", "iSCSI-B", "SW-LAN"),
        ("1", "iSCSI-B", "SW-LAN"),
    ]


def test_wider_team_keeps_its_name_and_the_iscsi_nics_keep_their_cables():
    plan = load("iscsi-6node-2022")

    teamed = ports_of(plan)[0][1]
    found = changed(plan, nics=6, ports=(*ports_of(plan), ("NIC5", teamed), ("NIC6", teamed)))

    assert (found.teams, found.storage) == (plan.teams, plan.storage)
    assert found.nodes[0].nics[:4] == plan.nodes[0].nics
    assert [nic.team for nic in found.nodes[0].nics[4:]] == ["SET-Prod"] * 2


def test_other_storage_type_removes_idle_storage_switches_and_keeps_the_volumes():
    plan = load("iscsi-2node-2025")

    found = changed(plan, storage="fibre_channel")

    assert [each.name for each in found.switches] == ["SW-LAN-A", "SW-LAN-B", "SAN-A", "SAN-B"]
    assert found.storage.volumes == plan.storage.volumes


def test_storage_type_of_an_unfinished_plan_can_be_changed():
    assert changed(load("half-done-2019"), storage="sas").storage.type == "sas"


def test_answering_the_usual_number_of_controllers_and_hba_ports_adds_the_missing_ones():
    plan = load("article-fc")
    plan = replace_at(plan, ("storage", "arrays", 0, "ports"), ())
    plan = replace(plan, nodes=tuple(replace(node, hbas=()) for node in plan.nodes))

    found = changed(plan, controllers=2, hba_ports=2)

    ports = found.storage.arrays[0].ports
    assert [(e.name, e.controller, e.switch) for e in ports] == [
        (name, name[0], "FC-SW1") for name in ("A0", "A1", "B0", "B1")
    ]
    assert [[hba.switch for hba in node.hbas] for node in found.nodes] == [["FC-SW1"] * 2] * 2


@pytest.mark.parametrize(
    ("name", "given", "left_to_do"),
    [
        ("switchless_2022", {"nodes": 4}, "s2d.no-full-mesh"),
        ("direct_iscsi_2022", {"nodes": 3}, "network.no-iscsi-network"),
        (
            "virtual_fibre_channel_2016",
            {"storage": "iscsi"},
            "guests.virtual-fibre-channel-without-hba",
        ),
    ],
)
def test_change_that_cannot_be_completed_gives_a_valid_plan_with_a_finding(name, given, left_to_do):
    found = changed(load(name), **given)

    assert plan_json.loads(plan_json.dumps(found)) == found
    assert left_to_do in faults(found, Level) - faults(load(name), Level)


def test_new_vm_goes_to_the_emptiest_volume_and_leaves_the_others_alone():
    plan = load("iscsi-2node-2025")
    _, emptiest = (each.name for each in plan.storage.volumes if each.purpose == "csv")
    on_first = tuple(
        replace(vm, disks=tuple(replace(e, volume=plan.vms[0].disks[0].volume) for e in vm.disks))
        for vm in plan.vms
    )
    plan = replace(plan, vms=on_first)
    new = vm_row(name="NEW", count=1, vcpus=2, memory_gib=4, disk_gib=60)

    found = changed(plan, vms=(*answers_of(plan).vms, new))

    assert found.vms[:-1] == plan.vms
    assert found.vms[-1].disks[0].volume == emptiest


def test_imported_vms_get_a_design_that_later_answers_change():
    vms = tuple(
        replace(vm, disks=tuple(replace(e, volume=None) for e in vm.disks), nics=(), owners=())
        for vm in load("article-fc").vms
    )
    bare = Plan(title="Import", environment="production", windows_server="2022", vms=vms)

    found = changed(with_design(bare), nodes=4, storage="fibre_channel")

    assert (found.title, len(found.nodes)) == ("Import", 4)
    assert [vm.name for vm in found.vms] == [vm.name for vm in vms]
    assert "nodes/HV04/memory_gib" in assumed_places(found)
    assert not faults(found, (Level.BLOCKER, Level.UNSUPPORTED))


def test_default_design_keeps_the_settings_of_existing_vms():
    disk, nic = VmDisk(name="Data", size_gib=100, kind="dynamic"), VmNic(name="NIC", sr_iov=True)
    first = Vm(name="SQL", vcpus=4, memory_gib=16, disks=(disk,), nics=(nic,))
    vms = (first, replace(first, name="APP", depends_on=("SQL",)))
    bare = Plan(title="Import", environment="production", windows_server="2022", vms=vms)

    plan = with_design(bare)

    app = plan.vms[1]
    assert (app.depends_on, app.disks[0].kind, app.nics[0].sr_iov) == (("SQL",), "dynamic", True)
    assert app.disks[0].volume
    assert "vms/APP/disks/Data/kind" not in assumed_places(plan)
