import pytest

from planner.engine.rules import RULES, Unknown, check
from planner.engine.rules.checks.vms.hosting import vm_spans_numa_nodes
from planner.engine.schema import CapacityPolicy, DynamicMemory, Host, Processor
from tests.support.builders import a_node, a_plan, a_vm, a_vm_nic


def numa(memory_gib, *nodes):
    return a_plan(*nodes, vms=(a_vm("SQL", memory_gib=memory_gib),))


@pytest.mark.parametrize(
    ("memory_gib", "asked"), [(32, False), (33, True)], ids=["an eighth", "more"]
)
def test_missing_numa_node_count_is_open_question_only_if_vm_exceeds_eighth_of_host_memory(
    memory_gib, asked
):
    plan = numa(memory_gib, a_node("HV01", memory_gib=256))
    expected = [Unknown("nodes/HV01", "numa_nodes")] if asked else []

    assert list(vm_spans_numa_nodes(plan)) == expected


def with_nics(count, nodes=2, failures=1, **values):
    return a_plan(
        *(a_node(f"HV0{number}") for number in range(nodes)),
        vms=(a_vm(count=count, nics=(a_vm_nic("A"), a_vm_nic("B")), **values),),
        capacity=CapacityPolicy(node_failures_to_tolerate=failures),
    )


def test_mac_address_rule_is_skipped_if_failures_to_tolerate_would_leave_no_node():
    applies = RULES["hosting.too-few-mac-addresses"].applies

    assert (applies(with_nics(1)), applies(with_nics(1, failures=2))) == (True, False)


def test_numa_spanning_rule_applies_only_if_plan_has_nodes():
    applies = RULES["hosting.vm-needs-numa-spanning"].applies
    host = Host(numa_spanning=False)

    assert not applies(a_plan(vms=(a_vm(),), host=host))
    assert applies(a_plan(a_node(), vms=(a_vm(),), host=host))


def test_too_few_mac_addresses_are_a_risk():
    found = check(with_nics(129)).findings

    assert [e.level for e in found if e.rule.id == "hosting.too-few-mac-addresses"] == ["risk"]


@pytest.mark.parametrize(
    ("numa_nodes", "vcpus", "maximum_gib", "rules"),
    [
        (2, 24, 64, {"hosting.dynamic-memory-hides-numa"}),
        (2, 8, 300, {"hosting.dynamic-memory-hides-numa"}),
        (2, 24, None, {"hosting.vm-spans-numa-nodes"}),
        (2, 16, 256, set()),
        (2, 8, 1024, set()),
        (1, 48, 600, set()),
        (1, 48, None, set()),
    ],
    ids=["vCPUs", "maximum", "static", "fits", "default maximum", "one node", "one node, static"],
)
def test_vm_that_spans_numa_nodes_gets_the_finding_for_its_memory_type(
    numa_nodes, vcpus, maximum_gib, rules
):
    processor = Processor(sockets=2, cores_per_socket=16)
    bounds = maximum_gib and DynamicMemory(minimum_gib=8, maximum_gib=maximum_gib)
    plan = a_plan(
        a_node(memory_gib=512, numa_nodes=numa_nodes, processor=processor),
        vms=(a_vm(vcpus=vcpus, memory_gib=32, dynamic_memory=bounds),),
    )

    assert {e.rule.id for e in check(plan).findings if "numa" in e.rule.id} == rules
