from planner.engine.documents.chapters.reasoning.failures import restart_blocks
from planner.engine.documents.content.blocks import Text
from planner.engine.schema import CapacityPolicy
from tests.documents.chapters.configuration.reading import texts
from tests.support.builders import a_node, a_plan, a_vm


def cluster(*vms, nodes=3):
    hosts = [a_node(f"HV{number:02}", memory_gib=72) for number in range(1, nodes + 1)]
    policy = CapacityPolicy(host_reserve_gib=8)
    return a_plan(*hosts, windows_server="2016", vms=vms, capacity=policy)


def test_restart_table_shows_target_node_for_each_vm():
    worst, each = restart_blocks(cluster(a_vm("WEB", count=6, memory_gib=8, vcpus=2)))

    assert texts(worst)[:2] == [
        ("None", "none", "all VMs fit", "memory"),
        ("1 node", "HV01", "all VMs fit", "memory"),
    ]
    assert texts(each)[0] == ("HV01", "HV02: WEB-1; HV03: WEB-4", "none")


def test_restart_table_lists_vms_that_fit_on_no_node():
    worst, _ = restart_blocks(cluster(a_vm("WEB", count=12, memory_gib=15, vcpus=2)))

    assert texts(worst)[1][2].startswith("no node is available for 4 VMs: WEB-")


def test_restart_section_stays_short_for_64_node_cluster():
    blocks = restart_blocks(cluster(a_vm("WEB", count=2000, memory_gib=1, vcpus=2), nodes=64))

    assert sum(len(str(each)) for each in blocks) < 5_000


def test_restart_section_lists_missing_values_if_plan_is_incomplete():
    assert restart_blocks(cluster(a_vm("WEB"))) == (
        Text(
            "VM placement is incomplete because the following values are not set: Memory for WEB."
        ),
    )
