import pytest

from planner.engine.analysis.placement import place_after_failure, place_all
from planner.engine.analysis.placement.drain import drain_node
from planner.engine.documents.chapters.reasoning.node_drain import drain_answer
from planner.engine.rules import Unknown
from planner.engine.rules.checks.vms.gpus import partition_not_supported
from planner.engine.rules.checks.vms.guests import assigned_device
from tests.support.builders import a_node, a_plan, a_vm

PARTITION = "GPU partition, NVIDIA A16"


def two_nodes(device=PARTITION, *, version="2025", edition="datacenter", gpus=(1, 1), **vm):
    nodes = [
        a_node(f"HV0{index}", gpu_count=count, memory_gib=64) for index, count in enumerate(gpus, 1)
    ]
    vms = (a_vm("CAD", local_device=device, memory_gib=8, **vm),)
    return a_plan(*nodes, windows_server=version, edition=edition, vms=vms)


@pytest.mark.parametrize(
    ("values", "is_found"),
    [
        ({}, False),
        ({"edition": "standard"}, True),
        ({"edition": "standard", "highly_available": False}, False),
        ({"version": "2022"}, True),
        ({"edition": None}, False),
        ({"edition": "standard", "device": "NVIDIA A16"}, False),
    ],
)
def test_gpu_partition_on_clustered_vm_requires_2025_datacenter(values, is_found):
    assert bool(list(partition_not_supported(two_nodes(**values)))) is is_found


def test_gpu_vm_is_not_reported_when_all_nodes_have_equal_gpus():
    assert list(assigned_device(two_nodes())) == []


def test_gpu_vm_finding_names_node_without_gpu():
    found = list(assigned_device(two_nodes(gpus=(1, 0))))

    assert [problem.message for problem in found] == [
        "CAD requires a GPU, but no GPU is installed in HV02."
    ]


def test_unknown_node_gpu_is_open_question_for_gpu_vm():
    found = list(assigned_device(two_nodes(gpus=(1, None))))

    assert found == [Unknown("nodes/HV02", "gpu_model")]


def test_unknown_node_gpus_are_no_open_question_if_edition_lacks_gpu_partitioning():
    plan = two_nodes(gpus=(None, None), edition="standard")

    assert list(assigned_device(plan)) == []


@pytest.mark.parametrize(("version", "restarts"), [("2025", True), ("2022", False)])
def test_gpu_vm_restarts_on_other_gpu_node_on_2025_but_not_2022(version, restarts):
    plan = two_nodes("NVIDIA L4", version=version)
    host = place_all(plan).hosts["CAD"]
    other = {"HV01": "HV02", "HV02": "HV01"}[host]

    after = place_after_failure(plan, frozenset({other.casefold()}))

    assert after.hosts == ({"CAD": other} if restarts else {})


def test_drain_result_warns_that_gpu_vm_may_restart():
    plan = two_nodes("NVIDIA L4", gpus=(1, 1))
    node = plan.node_by_name[place_all(plan).hosts["CAD"].casefold()]

    assert "CAD uses a GPU and may restart" in drain_answer(plan, drain_node(plan, node))


def test_gpu_vm_is_placed_only_on_node_with_gpu():
    assert place_all(two_nodes("NVIDIA L4", gpus=(0, 1))).hosts == {"CAD": "HV02"}
