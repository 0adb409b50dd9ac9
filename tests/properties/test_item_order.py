"""The order of a plan's items changes no quantity in the prices, licenses or order list."""

from collections import Counter
from dataclasses import fields, is_dataclass, replace

import pytest

from planner.engine.analysis.capacity.licenses import licenses
from planner.engine.designer.quick_start import quick_start
from planner.engine.offers.bill_of_materials import bill_of_materials
from planner.engine.offers.pieces import owned_pieces, pieces
from tests.support.clusters import any_cluster, for_any_cluster, seeded

pytestmark = pytest.mark.everyday

GUESTS = ("Windows Server 2019", "Windows Server 2022", "Debian 12")


def shuffled(value, random):
    """Return a copy of a plan or part in which every list of items is shuffled, at any depth."""
    if isinstance(value, tuple) and value and is_dataclass(value[0]):
        return tuple(shuffled(item, random) for item in random.sample(value, len(value)))
    if is_dataclass(value):
        names = [field.name for field in fields(value)]
        return replace(value, **{name: shuffled(getattr(value, name), random) for name in names})
    return value


def with_mixed_guests(plan, random):
    """Split the VM rows, so that VMs of the same size may differ in the licenses they need."""
    vms = []
    for vm in plan.vms:
        split_count = random.randrange(vm.count)
        vms.append(replace(vm, count=vm.count - split_count))
        if split_count:
            guest_os = random.choice(GUESTS)
            vms.append(replace(vm, name=f"{vm.name}B", count=split_count, guest_os=guest_os))
    return replace(plan, vms=tuple(vms))


def licenses_by_node(plan):
    nodes = licenses(plan, plan.capacity.node_failures_to_tolerate).nodes
    return {node.name: node for node in nodes}


def order_lines(plan):
    return Counter(
        (line.group, line.item, line.piece, frozenset(line.devices), line.quantity)
        for line in bill_of_materials(plan)
    )


@for_any_cluster(300)
def test_order_of_items_changes_no_quantity(seed):
    random = seeded(seed)
    plan = with_mixed_guests(any_cluster(seed), random)

    reordered = shuffled(plan, random)

    assert reordered != plan
    assert licenses_by_node(reordered) == licenses_by_node(plan)
    assert pieces(reordered) == pieces(plan)
    assert owned_pieces(reordered) == owned_pieces(plan)
    assert order_lines(reordered) == order_lines(plan)


def test_order_of_identical_nodes_and_names_of_their_rooms_change_no_license():
    vms = "APP: 10 x 2/8/120; SQL: 4 x 4/24/400; FILE: 1 x 8/32/1500"
    plan = quick_start({"nodes": 5, "rooms": 2, "storage": "iSCSI", "vms": vms})
    by_room = tuple(sorted(plan.nodes, key=lambda node: node.site))

    for nodes in (by_room, by_room[::-1]):
        assert licenses_by_node(replace(plan, nodes=nodes)) == licenses_by_node(plan)
    renamed = quick_start({"nodes": 5, "rooms": ["West", "East"], "storage": "iSCSI", "vms": vms})
    assert licenses_by_node(renamed) == licenses_by_node(plan)
