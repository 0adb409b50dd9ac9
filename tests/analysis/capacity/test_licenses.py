from collections import Counter
from dataclasses import replace
from itertools import combinations, permutations

import pytest
from hypothesis import given, settings, strategies as st

from planner.engine.analysis.capacity.licenses import licenses, max_guests_by_node, needs_rights
from planner.engine.analysis.placement import place_after_failure, place_all
from planner.engine.schema import CapacityPolicy, Host
from tests.analysis.placement.cases import a_case
from tests.support.builders import a_node, a_plan, a_vm


def cluster(version, windows, *, sockets=2, cores=10, roles=(), guest="Windows Server"):
    hosts = (a_node(n, sockets=sockets, cores_per_socket=cores) for n in ("A", "B", "C"))
    return a_plan(
        *hosts,
        windows_server=version,
        vms=(a_vm("WEB", count=windows, guest_os=guest),),
        host=Host(other_roles=roles),
        capacity=CapacityPolicy(),
    )


@pytest.mark.parametrize(
    ("version", "failures", "smaller", "datacenter"),
    [
        ("2019", 0, 3 * 2 * 20, 3 * 20),  # 12 Windows VMs on 3 nodes: 4 each, 2 sets
        ("2019", 1, 3 * 3 * 20, 3 * 20),  # 6 on each of 2
        ("2019", 2, 3 * 6 * 20, 3 * 20),
        ("2012r2", 1, 3 * 3, 3),
        ("2008r2", 1, 3 * 2, 3 * 2),  # Enterprise allows 4; Datacenter goes by processor
    ],
)
def test_license_count_depends_on_windows_version_and_tolerated_node_failures(
    version, failures, smaller, datacenter
):
    found = licenses(cluster(version, 12), failures)

    assert (found.smaller, found.datacenter) == (smaller, datacenter)


@pytest.mark.parametrize(
    ("sockets", "cores", "licensed"),
    [(1, 4, 16), (2, 4, 16), (2, 8, 16), (4, 6, 32), (2, 9, 18), (3, 9, 28)],
)
def test_core_licenses_meet_minimum_and_round_up_to_pairs(sockets, cores, licensed):
    node = licenses(cluster("2022", 1, sockets=sockets, cores=cores), 0).nodes[0]

    assert (node.in_a_set, node.datacenter) == (licensed, licensed)


def test_file_server_role_on_host_requires_additional_set_of_licenses():
    assert licenses(cluster("2019", 6, roles=("File server",)), 0).nodes[0].sets == 2
    assert licenses(cluster("2019", 6), 0).nodes[0].sets == 1
    assert licenses(cluster("2019", 6, guest="Debian"), 0).nodes[0].sets == 1


def test_license_count_reports_missing_guest_os_and_cores():
    unknown = licenses(cluster("2019", 5, guest=None, cores=None), 1)

    assert (unknown.smaller, unknown.datacenter, unknown.unknown) == (None, None, 5)
    assert unknown.undecided[0] == ("nodes/A", "processor/cores_per_socket")
    assert unknown.undecided[-1] == ("vms/WEB", "guest_os")


def windows_after(plan, down):
    """Count the Windows VMs on each node while the nodes in ``down`` are offline.

    Return ``None`` if a VM cannot be placed or a required value is not set.
    """
    placed = place_after_failure(plan, {node.name.casefold() for node in plan.nodes} - set(down))
    windows = {vm.name for vm in plan.vms if vm.guest_os != "Debian"}
    if placed.undecided or placed.not_placed:
        return None
    return Counter(host for name, host in placed.hosts.items() if name.split("-")[0] in windows)


def test_license_count_is_sufficient_when_one_node_hosts_all_small_vms():
    """The large VMs fill three nodes, so the small VMs run on the fourth."""
    large = a_vm("DB", count=3, memory_gib=96, vcpus=4, guest_os="Windows Server 2022")
    small = a_vm("WEB", count=24, memory_gib=4, vcpus=1, guest_os="Windows Server 2022")
    nodes = [
        a_node(f"HV{index}", memory_gib=160, sockets=2, cores_per_socket=8) for index in range(4)
    ]
    plan = a_plan(*nodes, vms=(large, small), capacity=CapacityPolicy())

    max_guests = max(windows_after(plan, ()).values())

    assert max_guests > 27 / 3
    assert all(node.guests >= max_guests for node in licenses(plan, 1).nodes)


@settings(max_examples=60)
@given(seed=st.integers(0, 10_000), failures=st.integers(0, 2), linux=st.integers(0, 3))
def test_licenses_cover_vm_placement_after_every_tolerated_failure(seed, failures, linux):
    case = a_case(seed)
    guests = [
        "Debian" if index % 4 < linux else "Windows Server 2022" for index in range(len(case.vms))
    ]
    vms = tuple(replace(vm, guest_os=guest) for vm, guest in zip(case.vms, guests, strict=True))
    nodes = tuple(replace(node, memory_gib=1.5 * node.memory_gib) for node in case.nodes)
    policy = replace(case.capacity, node_failures_to_tolerate=failures, vcpus_per_core_limit=None)
    plan = replace(case, nodes=nodes, vms=vms, capacity=policy)
    names = [node.name.casefold() for node in nodes]
    sets = [down for number in range(failures + 1) for down in combinations(names, number)]
    after = [windows_after(plan, down) for down in sets if len(down) < len(names)]
    if None in after:
        return  # the plan does not tolerate this many failures

    licensed = {node.name: node.guests for node in licenses(plan, failures).nodes}

    for running in after:
        assert all(licensed[name] >= number for name, number in running.items())


def test_vm_growth_is_rounded_down_to_whole_vms_when_counting_licenses():
    """With 20% growth, a plan with 12 VMs gains 2 VMs, and a plan with 2 VMs gains none.

    In the larger plan, both new VMs may run on the same node, so a node with 6 VMs needs licenses
    for 8.
    """

    def guests(vms):
        plan = cluster("2019", vms)
        return (
            licenses(replace(plan, capacity=CapacityPolicy(growth_percent=20)), 1).nodes[0].guests
        )

    assert (guests(12), guests(2)) == (8, 1)


@pytest.mark.parametrize(
    ("guest", "needs"),
    [
        ("Microsoft Windows Server 2022 (64-bit)", True),
        ("W2K19", True),
        ("Windows", True),
        ("Microsoft Windows 11 (64-bit)", False),
        ("Windows 10/11", False),
        ("Ubuntu Linux (64-bit)", False),
    ],
)
def test_only_windows_server_guests_need_licenses(guest, needs):
    assert needs_rights(guest) is needs
    plan = cluster("2022", 40, guest=guest)
    assert max_guests_by_node(plan)["a"] == (20 if needs else 0)


def test_license_count_does_not_depend_on_order_of_unlike_nodes():
    nodes = (
        a_node("A", memory_gib=768, sockets=2, cores_per_socket=8),
        a_node("B", memory_gib=768, sockets=2, cores_per_socket=8),
        a_node("C", memory_gib=192, sockets=2, cores_per_socket=24),
    )
    vms = (a_vm("APP", count=14, vcpus=2, memory_gib=8, guest_os="Windows Server 2022"),)
    policy = CapacityPolicy(vcpus_per_core_limit=4)

    plans = [a_plan(*order, vms=vms, capacity=policy) for order in permutations(nodes)]

    assert len({licenses(plan, 1).smaller for plan in plans}) == 1


def test_license_count_does_not_depend_on_order_of_windows_and_linux_vms():
    guests = ("Windows Server 2022", "Debian") * 2
    vms = [
        a_vm(f"VM{index}", vcpus=2, memory_gib=8, guest_os=guest)
        for index, guest in enumerate(guests)
    ]

    for order in permutations(vms):
        plan = a_plan(a_node("A", memory_gib=128), a_node("B", memory_gib=128), vms=order)

        assert [node.guests for node in licenses(plan, 0).nodes] == [1, 1]


def test_datacenter_plan_places_equal_vms_in_the_order_of_its_list():
    """Printed plans name each VM's node, and Datacenter licenses give no reason to change it."""
    vms = (
        a_vm("WEB", vcpus=2, memory_gib=8, priority="low"),
        a_vm("DNS", vcpus=2, memory_gib=8, priority="high"),
    )
    plan = a_plan(a_node("A", memory_gib=128), a_node("B", memory_gib=128), vms=vms)

    assert place_all(replace(plan, edition="datacenter")).hosts == {"WEB": "A", "DNS": "B"}
