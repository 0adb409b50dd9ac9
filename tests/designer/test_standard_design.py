"""Tests that a plan for the next client keeps the standard design, and nothing about the job."""

from dataclasses import fields, replace

import pytest

from planner.engine import plan_json, schema
from planner.engine.core.editing.value_changes import changes
from planner.engine.core.hardware.standby import standby_ports
from planner.engine.core.paths import parts_at, with_value
from planner.engine.core.plan import Plan
from planner.engine.designer.answering import answers_of, change_answers, derive, suggest_again
from planner.engine.designer.generic_names import is_generic
from planner.engine.designer.questions.answers import default_answers
from planner.engine.designer.quick_start import quick_start
from planner.engine.designer.stages.vms import vm_row
from planner.engine.designer.standard_design import KEPT, standard_design
from planner.engine.rules import check
from planner.engine.schema import Client
from planner.engine.schema.field_info import fields_with
from tests.support.builders import EXAMPLES
from tests.support.clusters import any_cluster, for_any_cluster
from tests.support.generated import count_cases
from tests.support.guessed_jobs import KINDS, job
from tests.support.marked_plans import lines_with_mark, marked

NAMES = sorted(file.stem for file in EXAMPLES.glob("*.json"))
COMPLETE = [name for name in NAMES if name not in ("half-done-2019", "broken-everything")]
STORAGE = ["iscsi", "fibre_channel", "sas", "smb", "storage_spaces_direct"]


def example(name):
    return plan_json.loads((EXAMPLES / f"{name}.json").read_bytes())


def copy_of(plan, **options):
    design = standard_design(plan, client_names=[plan.client.name], **options)
    copy = suggest_again(replace(design, client=Client(name="Globex")))
    return plan_json.loads(plan_json.dumps(copy))


def cabling(plan):
    """Describe each port by the positions of what it is connected to, instead of their names."""
    switches = {switch.name: number for number, switch in enumerate(plan.switches)}
    teams = {team.name: number for number, team in enumerate(plan.teams)}
    ports = []
    for node in plan.nodes:
        cards = list(dict.fromkeys(port.card for port in (*node.nics, *node.hbas)))
        for port in (*node.nics, *node.hbas):
            team = teams.get(getattr(port, "team", None))
            card = cards.index(port.card)
            ports.append((port.model, card, switches.get(port.switch), port.direct_cable, team))
        for interface in node.interfaces:
            ports.append(plan.network_by_name[interface.network.casefold()].purposes)
    for array in plan.storage.arrays:
        ports += [switches.get(port.switch) for port in array.ports]
    return ports


def lacks_address(plan):
    endpoints = [*plan.cluster.addresses]
    endpoints += [interface for _, interface in parts_at(plan, "nodes/*/interfaces/*")]
    for array in plan.storage.arrays:
        endpoints += [port for port in array.ports if port not in standby_ports(array)]
    return [endpoint for endpoint in endpoints if endpoint.network and not endpoint.address]


def serious_rules(plan):
    findings = check(plan, stage="proposal").findings
    levels = ("blocker", "unsupported", "risk")
    return {finding.rule.id for finding in findings if finding.level in levels}


def assert_private(plan):
    assert lines_with_mark(plan_json.dumps(copy_of(marked(plan)))) == []


@pytest.mark.sampled(1)
@pytest.mark.parametrize("name", NAMES)
def test_no_text_of_an_example_reaches_the_next_client(name):
    assert_private(example(name))


@pytest.mark.sampled(1)
@pytest.mark.parametrize("seed", range(count_cases(5 * len(KINDS), len(KINDS))))
def test_no_text_of_any_job_reaches_the_next_client(seed):
    assert_private(job(seed))


def test_requested_vms_bring_no_other_text_along():
    copy = copy_of(marked(example("iscsi-6node-2022")), with_vms=True)

    assert lines_with_mark(str(copy.vms))
    assert lines_with_mark(plan_json.dumps(replace(copy, vms=(), assumed=()))) == []


def test_field_is_private_until_it_is_listed(monkeypatch):
    plan = with_value(example("article-fc"), "nodes/*/gpu_model", "NVIDIA L4")
    assert standard_design(plan).nodes[0].gpu_model == "NVIDIA L4"

    monkeypatch.setitem(KEPT, "Node", KEPT["Node"] - {"gpu_model"})

    assert standard_design(plan).nodes[0].gpu_model is None


def test_list_names_only_real_fields_and_no_client_data():
    for class_name, names in KEPT.items():
        part = Plan if class_name == "Plan" else getattr(schema, class_name)
        assert names <= {field.name for field in fields(part)}
        assert names.isdisjoint(fields_with(part, "client_data"))


@pytest.mark.parametrize("text", ["iSCSI-A", "Slot 3", "Gi1/0/48", "LiveMigration", "SAN01 B0"])
def test_generic_name_is_recognized(text):
    assert is_generic(text)


@pytest.mark.parametrize(
    "text",
    ["NW-HV1", "AB-LAN", "LAN 120", "Elm", "Süd", "10.0.0.1", "B2B-SW1", "Datacore", "10-20-30-0"],
)
def test_initials_places_and_large_numbers_are_not_generic(text):
    assert not is_generic(text)


def test_vm_vlans_leave_no_network_behind():
    plan = quick_start({})
    plan = change_answers(plan, answers_of(plan).given(vm_vlan=77, more_vm_vlans=(78, 79)))

    copy = copy_of(plan)

    assert [network.name for network in copy.networks if "7" in network.name] == []
    assert len(copy.networks_for("vm")) == 1


@pytest.mark.sampled(1)
@pytest.mark.parametrize("storage", STORAGE)
@pytest.mark.parametrize("hardware", [{}, {"nodes": 2, "server_model": "PowerEdge R660"}])
def test_copy_equals_a_new_plan_with_the_same_hardware(storage, hardware):
    facts = {"client": "Elm", "vlan": 77, "subnet": "192.168.7.0/24", "growth_percent": 20}
    new = derive(default_answers(storage=storage, client="Globex", **hardware))

    copy = copy_of(derive(default_answers(storage=storage, **hardware, **facts)))

    assert list(changes(new, copy)) == []
    assert answers_of(copy).defaults == answers_of(new).defaults
    assert check(copy, stage="proposal").verdict == "supported"


@pytest.mark.sampled(1)
@pytest.mark.parametrize("name", COMPLETE)
def test_handmade_design_keeps_its_cabling_and_has_addresses_and_a_verdict(name):
    source = marked(example(name))

    copy = copy_of(source)

    assert cabling(copy) == cabling(source)
    assert lacks_address(copy) == []
    assert check(copy, stage="proposal").verdict != "incomplete"
    assert serious_rules(copy) <= serious_rules(example(name))


@for_any_cluster(60, sample=8)
def test_any_design_keeps_its_cabling_and_gains_no_fault(seed):
    source = any_cluster(seed)

    copy = copy_of(marked(source))

    assert cabling(copy) == cabling(source)
    assert lacks_address(copy) == []
    assert serious_rules(copy) <= serious_rules(source)
    assert lines_with_mark(plan_json.dumps(copy)) == []


def test_standby_controller_follows_its_new_name():
    source = marked(quick_start({"storage": "iSCSI, 20 TB, standby controller, one subnet"}))

    (array,) = copy_of(source).storage.arrays

    assert array.standby_controller == array.ports[-1].controller != array.ports[0].controller


@pytest.mark.parametrize("name", ["article-fc", "iscsi-6node-2022", "s2d-4node-2022"])
def test_copy_follows_the_next_clients_answers(name):
    copy = copy_of(example(name))
    vms = (vm_row(name="App", count=20, vcpus=1, memory_gib=2, disk_gib=200),)

    plan = change_answers(copy, answers_of(copy).given(subnet="10.44.0.0/24", vms=vms))

    lan = plan.networks_for("management")[0].name
    interfaces = [interface for _, interface in parts_at(plan, "nodes/*/interfaces/*")]
    assert {each.address[:8] for each in interfaces if each.network == lan} == {"10.44.0."}
    assert plan.vms[0].disks[0].volume
    assert sum(volume.size_gib for volume in plan.storage.volumes) > 20 * 200


@pytest.mark.parametrize("with_vms", [False, True])
def test_copy_keeps_the_cores_that_the_processor_model_supplied(with_vms):
    source = quick_start({"server": "2 x Intel Xeon Gold 6430", "vms": "6 x 2/8/100"})

    copy = copy_of(source, with_vms=with_vms)

    assert {node.processor.cores_per_socket for node in copy.nodes} == {32}
