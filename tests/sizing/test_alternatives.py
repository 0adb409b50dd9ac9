"""Tests for how changed assumptions affect the server choice, and for which VMs are counted."""

from planner.engine.importers.vms.inventory import Inventory, SourceUse, SourceVm
from planner.engine.sizing.alternatives import alternatives
from planner.engine.sizing.counted_vms import CountedVms, count_vms
from planner.engine.sizing.node_count import Workload
from tests.sizing.servers import PRICES, a_cluster, a_server, workload
from tests.sizing.worked_examples import LARGE, LARGE_OFF, sizes_of

SERVERS = [
    a_server(96, 1536, 42_000),
    a_server(64, 1024, 30_000),
    a_server(64, 1536, 36_000),
    a_server(128, 2048, 58_000),
]


def test_alternative_assumptions_are_sorted_by_cost_difference():
    off = workload(sizes_of(LARGE_OFF), 31)
    counted = CountedVms(workload(LARGE, 724), off, 724, 0, ())

    found = alternatives(a_cluster(growth=20), counted, SERVERS, PRICES)

    rows = [(e.change, e.choice.nodes, e.choice.server.name, e.more) for e in found]
    assert rows == [
        ("Allow 6 vCPUs per core", 10, "64 cores, 1536 GiB", -195_420),
        ("Plan for 10% growth", 14, "64 cores, 1024 GiB", -27_084),
        ("Include 32 VMs currently powered off", 15, "64 cores, 1024 GiB", 30_000),
        ("Plan for 30% growth", 11, "96 cores, 1536 GiB", 82_626),
        ("Tolerate 2 node failures at a time", 11, "96 cores, 1536 GiB", 82_626),
    ]


def test_what_if_assumption_that_no_server_can_meet_has_no_suggested_server_or_cost():
    counted = CountedVms(Workload({(400, 4): 63}), Workload({}), 0, 0, ())

    found = alternatives(a_cluster(), counted, [a_server()], PRICES)

    assert [(each.change, each.choice, each.more) for each in found] == [
        ("Tolerate 2 node failures at a time", None, None)
    ]


def test_lowering_vm_memory_to_measured_peak_saves_one_node():
    """Ten VMs need 2.2 nodes as allocated, but only 1.04 nodes at their measured peak.

    A node has 459.8 GiB for VMs. The VMs have 1,000 GiB allocated, but at a peak of 40 GiB each
    plus 20% they need 480 GiB. A node costs 10,000, plus 2 x 1,176 for Windows Server Standard.
    """
    use = SourceUse(peak_memory_gib=40)
    vm = SourceVm(row=2, name="A", count=10, vcpus=4, memory_gib=100, guest_os="Debian", use=use)
    counted = count_vms(Inventory("Live Optics", (vm,)))

    cheapest, *_ = alternatives(a_cluster(), counted, [a_server()], PRICES)

    assert (cheapest.change, cheapest.choice.nodes, cheapest.more) == (
        "Reduce the memory of 10 VMs to the measured peak plus 20%",
        3,
        -12_352,
    )


def test_workload_from_totals_spreads_resources_evenly_over_vms():
    work = Workload.of_totals(60, 185, 720)

    assert (work.vms, work.vcpus, work.memory_gib) == (60, 185, 720)
    assert work.sizes == {(12, 4): 5, (12, 3): 55}


def test_vmware_appliances_are_detected_by_name_and_still_counted():
    names = ("prod-vcsa01", "nsx-mgr-1", "srm-01", "web01", "PSCHMIDT")
    vms = tuple(
        SourceVm(row=row_number, name=name, power="on", vcpus=2, memory_gib=8)
        for row_number, name in enumerate(names, 2)
    )

    found = count_vms(Inventory("RVTools", vms))

    assert (found.work.vms, found.vmware_own) == (5, names[:3])
