from dataclasses import replace

import pytest

from planner.engine import plan_json
from planner.engine.analysis.placement.tolerance import placement_tolerance
from planner.engine.core.editing.assumptions import assumed_places
from planner.engine.core.editing.value_changes import changes
from planner.engine.core.paths import path
from planner.engine.core.workload.vms import volumes_of
from planner.engine.designer.answering import derive
from planner.engine.designer.questions.answers import default_answers
from planner.engine.designer.questions.question import AnswersError
from planner.engine.designer.quick_start import quick_start
from planner.engine.designer.reasons import REASONS
from planner.engine.designer.stages.vms import vm_row
from planner.engine.rules import check
from planner.engine.schema import Vm, VmNic
from tests.sizing.answer_sets import SETS, THREE_NODES, answers_of

pytestmark = pytest.mark.slow

# The fields of a derived plan that come from answers and are therefore not assumptions.
ANSWERED = (
    "format title client/name environment windows_server edition storage/type powered_off_vms",
    "scenario",
    "directory/domain directory/dns_servers networks/*/subnet networks/*/vlan networks/*/gateway",
    "nodes/*/vendor nodes/*/model nodes/*/memory_gib nodes/*/nics/*/speed_gbps nodes/*/nics/*/rdma",
    "nodes/*/processor/model nodes/*/processor/sockets nodes/*/processor/cores_per_socket",
    "storage/arrays/*/vendor storage/arrays/*/model storage/arrays/*/usable_gib",
    "vms/*/name vms/*/count vms/*/vcpus vms/*/memory_gib vms/*/guest_os vms/*/generation",
    "vms/*/disks/*/name vms/*/disks/*/size_gib vms/*/disks/*/kind",
    "vms/*/nics/*/name vms/*/nics/*/vlan vms/*/nics/*/address",
    "vms/*/source/inventory vms/*/source/host vms/*/source/networks vms/*/source/traits",
    "vms/*/source/used_gib vms/*/source/folder vms/*/source/together vms/*/source/apart",
    "capacity/node_failures_to_tolerate capacity/growth_percent_per_year",
)


@pytest.fixture(scope="module")
def plans():
    return {name: derive(answers_of(name)) for name in SETS}


@pytest.mark.parametrize("name", SETS)
def test_each_sample_set_of_quick_start_answers_generates_plan_with_expected_verdict(plans, name):
    report = check(plans[name], stage="proposal")
    assert (report.verdict, report.question_count) == (SETS[name]["verdict"], 0)
    assert plan_json.loads(plan_json.dumps(plans[name])) == plans[name]


def test_every_value_in_generated_plan_comes_from_answer_or_is_marked_as_assumed(plans):
    answered = {field for line in ANSWERED for field in line.split()}
    for plan in plans.values():
        assumed = assumed_places(plan)
        silent = {each.field for each in changes(None, plan) if path(*each.names) not in assumed}
        assert silent <= answered


def test_every_field_that_quick_start_can_assume_is_assumed_in_some_sample_plan(plans):
    in_stored_plans = {"switches/*/rack"}
    after_recommended_changes = {"storage/arrays/*/ports/*/switch_port"}
    parity = default_answers(
        nodes=2, storage="storage_spaces_direct", drives=(5, 3576), domain_controllers="none"
    )
    running = default_answers(scenario="existing_cluster")
    samples = (*plans.values(), derive(default_answers()), derive(parity), derive(running))
    samples += (quick_start({"rooms": 2}), quick_start({"rooms": 2, "witness": "file share"}))
    assert {each.field for plan in samples for each in plan.assumed} == set(
        REASONS
    ) - in_stored_plans - after_recommended_changes


def test_answered_values_are_not_marked_as_assumed():
    answers = replace(THREE_NODES, memory_gib=512)
    assumed = assumed_places(derive(answers))
    assert "networks/LAN/subnet" not in assumed
    assert "networks/LAN/gateway" not in assumed
    assert "networks/Heartbeat/subnet" in assumed
    assert "nodes/HV01/memory_gib" not in assumed
    assert "nodes/HV01/processor/cores_per_socket" in assumed


def test_pasted_names_keep_unicode_but_normalize_no_break_spaces():
    plan = derive(replace(THREE_NODES, client="Contoso\u00a0AG", title="\u201eHV\u201c 👩\u200d💻"))

    assert (plan.client.name, plan.title) == ("Contoso AG", "\u201eHV\u201c 👩\u200d💻")


@pytest.mark.parametrize("client", ["", " ", "\u200b"])
def test_blank_client_gives_plan_without_client(client):
    plan = derive(replace(THREE_NODES, client=client))

    assert (plan.client.name, plan.title) == (None, "Hyper-V cluster")


def test_unanswered_gateway_defaults_to_first_subnet_address():
    plan = derive(replace(THREE_NODES, gateway=None))
    assert plan.network_by_name["lan"].gateway == "10.30.10.1"
    assert "networks/LAN/gateway" in assumed_places(plan)


def speeds(plan, *purposes):
    """Return the speeds of the NICs in HV01 that carry networks with these purposes."""
    names = {network.name for network in plan.networks_for(*purposes)}
    return {
        nic.speed_gbps
        for connection in plan.connections_by_node["hv01"]
        if connection.network.name in names
        for nic in connection.nics
    }


@pytest.mark.parametrize("storage", ["iscsi", "smb", "storage_spaces_direct"])
@pytest.mark.parametrize(
    ("ports", "expected"),
    [
        ((1, 1, 10, 10), 10),
        ((1, 1, 25, 25, 10, 10), 25),
        ((1, 1, 1, 1, 10, 10), 10),
        ((1, 10, 10, 10), 10),
        ((10, 10, 10, 1), 10),
        ((1, 1, 25, 25, 25, 25), 25),
    ],
)
def test_both_storage_paths_get_fast_ports_of_one_speed(storage, ports, expected):
    plan = derive(
        replace(THREE_NODES, storage=storage, nics=tuple((each, "none") for each in ports))
    )
    assert speeds(plan, "iscsi", "smb") == {expected}


@pytest.mark.parametrize("storage", ["iscsi", "fibre_channel", "smb"])
@pytest.mark.parametrize("ports", [(1, 1, 25, 25, 10, 10), (1, 1, 1, 1, 25, 25, 25, 25)])
def test_vms_and_live_migration_avoid_1_gbit_ports_when_possible(storage, ports):
    plan = derive(
        replace(THREE_NODES, storage=storage, nics=tuple((each, "none") for each in ports))
    )
    team = plan.virtual_switches[0].via
    assert 1 not in {nic.speed_gbps for nic in plan.nodes[0].nics if nic.team == team}
    assert 1 not in speeds(plan, "live_migration")


def test_vms_fit_on_generated_nodes_but_not_if_node_memory_is_halved():
    plan = derive(THREE_NODES)
    assert placement_tolerance(plan).fits
    memory_gib = plan.nodes[0].memory_gib
    half = tuple(replace(node, memory_gib=memory_gib / 2) for node in plan.nodes)
    assert not placement_tolerance(replace(plan, nodes=half)).fits


def test_identical_vms_are_spread_over_all_volumes_and_total_vm_count_is_unchanged():
    plan = derive(THREE_NODES)
    assert sum(vm.count for vm in plan.vms) == 32
    assert {name for vm in plan.vms for name in volumes_of(vm)} == {"CSV01", "CSV02", "CSV03"}


def test_every_csv_in_generated_plan_holds_at_least_one_vm():
    vms = (vm_row(count=2, vcpus=8, memory_gib=64, disk_gib=20_000),)
    plan = derive(replace(THREE_NODES, vms=vms, usable_gib=100_000))
    assert {name for vm in plan.vms for name in volumes_of(vm)} == {"CSV01", "CSV02"}
    assert [each.name for each in plan.storage.volumes if each.purpose == "csv"] == [
        "CSV01",
        "CSV02",
    ]


def test_node_memory_is_raised_so_largest_vm_fits_numa_node():
    answers = replace(THREE_NODES, nodes=12, storage="fibre_channel")
    assert derive(answers).nodes[0].memory_gib == 128
    assert not {f.rule.id for f in check(derive(answers)).findings if f.rule.id[:8] == "hosting."}


def test_sas_cluster_is_supported_with_4_nodes_but_blocked_with_9():
    found = {nodes: derive(replace(THREE_NODES, storage="sas", nodes=nodes)) for nodes in (4, 9)}
    verdicts = {nodes: check(plan, stage="proposal").verdict for nodes, plan in found.items()}
    assert verdicts == {4: "supported", 9: "not_buildable"}


def test_generated_volumes_get_less_growth_headroom_so_they_fit_small_array():
    plan = derive(replace(THREE_NODES, usable_gib=6000))
    assert sum(volume.size_gib for volume in plan.storage.volumes) <= 6000
    assert check(plan, stage="proposal").verdict == "supported"


def test_nodes_get_one_logical_processor_per_vcpu_of_largest_vm():
    vms = (vm_row(count=1, vcpus=64, memory_gib=64, disk_gib=100),)
    assert derive(replace(THREE_NODES, vms=vms)).nodes[0].processor.logical_processors == 64


@pytest.mark.parametrize(
    ("field", "changes"),
    [
        ("client", {"client": "Fabri\x00kam"}),
        ("server_model", {"server_model": ("R760\u202e")}),
        ("title", {"title": "x" * 201}),
        ("nodes", {"nodes": 1}),
        ("nodes", {"nodes": 65}),
        ("failures", {"failures": 3}),
        ("nics", {"nics": ((25, "none"),)}),
        ("nics", {"nics": ((0, "none"),) * 4}),
        ("sockets", {"sockets": 0}),
        ("storage", {"storage": "storage_spaces_direct", "windows_server": "2012r2"}),
        ("storage", {"storage": "smb", "windows_server": "2008r2"}),
        ("edition", {"storage": "storage_spaces_direct", "edition": "standard"}),
        ("edition", {"edition": "enterprise"}),
        ("usable_gib", {"usable_gib": 0}),
        ("vms", {"vms": ()}),
        ("vms", {"vms": (vm_row(count=0, vcpus=1, memory_gib=1, disk_gib=1),)}),
        ("vms", {"vms": (vm_row(name="A", count=1, vcpus=1, memory_gib=1, disk_gib=1),) * 2}),
        ("growth_percent", {"growth_percent": float("nan")}),
        ("domain", {"domain": "FABRIKAM"}),
        ("dns_servers", {"dns_servers": ("dc01",)}),
        ("subnet", {"subnet": "10.30.10.5/24"}),
        ("subnet", {"subnet": "10.30.10.0/30", "gateway": None}),
        ("gateway", {"gateway": "10.30.11.1"}),
        ("vlan", {"vlan": 4095}),
    ],
)
def test_invalid_answer_raises_error_naming_field(field, changes):
    with pytest.raises(AnswersError) as refused:
        derive(replace(THREE_NODES, **changes))
    assert refused.value.field == field
    assert refused.value.message


@pytest.mark.parametrize(("version", "witness"), [("2012", "none"), ("2012r2", "disk")])
def test_three_nodes_get_witness_only_with_dynamic_witness_support(version, witness):
    plan = derive(replace(THREE_NODES, windows_server=version))

    assert plan.quorum.witness.type == witness
    assert not {f.rule.id for f in check(plan).findings if f.rule.id.startswith("quorum.")}


def test_example_subnet_avoids_addresses_of_imported_vms():
    vms = tuple(
        Vm(name=f"VM{n}", vcpus=1, memory_gib=1, nics=(VmNic(name="NIC", address=f"10.0.0.{n}"),))
        for n in range(2, 255)
    )

    plan = derive(default_answers(vms=vms))

    assert plan.networks_for("management")[0].subnet == "10.1.0.0/24"
    assert all(each.address for node in plan.nodes for each in node.interfaces)
