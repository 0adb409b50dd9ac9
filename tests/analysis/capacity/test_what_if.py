from planner.analysis.capacity.memory import guest_overhead_gib
from planner.analysis.capacity.what_if import WhatIf, apply_what_if
from planner.schema import Quorum
from tests.support.builders import a_node, a_plan, a_vm, a_volume, storage


def cluster():
    nodes = [a_node(name, memory_gib=gib) for name, gib in (("A", 64), ("B", 128), ("C", 64))]
    quorum = Quorum(no_vote=("B", "C"))
    return a_plan(*nodes, vms=(a_vm(owners=("A", "B"), memory_gib=8),), quorum=quorum)


def test_what_if_with_fewer_nodes_removes_largest_node_and_references_to_it():
    found = apply_what_if(cluster(), WhatIf(nodes=2))

    assert [node.name for node in found.nodes] == ["A", "C"]
    assert found.vms[0].owners == ("A",)
    assert found.quorum.no_vote == ("C",)


def test_what_if_adds_nodes_as_copies_of_last_node():
    found = apply_what_if(cluster(), WhatIf(nodes=5, node_memory_gib=256))

    assert [node.name for node in found.nodes] == ["A", "B", "C", "C+1", "C+2"]
    assert {node.memory_gib for node in found.nodes} == {256}


def test_what_if_puts_new_vm_disks_on_volume_with_most_space():
    volumes = (a_volume("Small", size_gib=100), a_volume("Large", size_gib=900))
    wish = WhatIf(more_vms=2, vm_memory_gib=4, vm_vcpus=2, vm_disk_gib=50)

    found = apply_what_if(storage(cluster(), volumes=volumes), wish)

    assert [(vm.count, vm.disks[0].volume) for vm in found.vms[1:]] == [(2, "Large")]


def test_empty_what_if_returns_plan_unchanged():
    plan = cluster()

    assert apply_what_if(plan, WhatIf()) is plan


def test_guest_overhead_is_32_mib_per_vm_plus_8_per_extra_gib():
    plan = a_plan(vms=(a_vm(memory_gib=1, count=2), a_vm("B", memory_gib=9)))

    assert guest_overhead_gib(plan) == (2 * 32 + 32 + 8 * 8) / 1024
