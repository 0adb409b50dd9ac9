import pytest

from planner.rules import RULES, Unknown
from planner.rules.checks.vms.hosting import vm_spans_numa_nodes
from planner.schema import CapacityPolicy, Host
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
