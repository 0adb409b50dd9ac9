"""Tests of whether VMs fit after node failures, and of the ``capacity`` command's output."""

import json
from dataclasses import replace

import pytest

from planner import cli
from planner.engine.analysis.placement.tolerance import placement_tolerance
from planner.engine.schema import CapacityPolicy
from tests.support.builders import EXAMPLES, a_node, a_plan, a_vm


def cluster(*memories_gib, vms, **policy):
    """Return a plan with one node per size in ``memories_gib`` and a host reserve of 4 GiB.

    The plan uses Windows Server 2016, so that no memory goes to the CSV cache.
    """
    nodes = (
        a_node(f"HV{index}", memory_gib=gib) for index, gib in enumerate(memories_gib, start=1)
    )
    capacity = CapacityPolicy(host_reserve_gib=4, **policy)
    return a_plan(*nodes, vms=vms, windows_server="2016", capacity=capacity)


def test_vms_do_not_fit_when_free_memory_is_fragmented():
    """Two remaining nodes have 12 GiB each, 24 GiB in total, but hold only two 8 GiB VMs."""
    plan = cluster(16, 16, 16, vms=(a_vm("DB", count=3, memory_gib=8),))

    found = placement_tolerance(plan)

    assert (found.needed_gib, found.available_gib) == (24, 24)
    assert (found.fits, found.placement.proven, found.limiting) == (False, True, "memory")
    assert found.placement.not_placed == ("DB-1",)


def test_worst_case_failure_includes_largest_node():
    plan = cluster(16, 36, 16, vms=(a_vm("DB", count=3, memory_gib=8),))

    assert placement_tolerance(plan).lost == ("HV2",)
    assert placement_tolerance(plan, 2).lost == ("HV1", "HV2")
    assert placement_tolerance(plan, 0).lost == ()


def test_growth_reserve_counts_toward_needed_memory():
    vms = (a_vm("APP", count=6, memory_gib=2),)

    assert placement_tolerance(cluster(16, 16, vms=vms)).fits is True
    grown = placement_tolerance(cluster(16, 16, vms=vms, growth_percent=10))
    assert (grown.fits, grown.needed_gib, grown.available_gib) == (False, 13.2, 12)


def test_non_ha_vm_needs_no_failover_capacity():
    vms = (a_vm("ALONE", memory_gib=12, highly_available=False, owners=("HV1",)),)

    found = placement_tolerance(cluster(16, 16, vms=vms))

    assert (found.fits, found.needed_gib) == (True, 12)
    assert found.lost == ("HV2",)


def test_vm_with_local_device_cannot_fail_over():
    vms = (a_vm("DONGLE", memory_gib=4, local_device="USB dongle"),)

    found = placement_tolerance(cluster(16, 16, vms=vms))

    assert (found.fits, found.limiting) == (False, "local_device")
    assert found.placement.not_placed == ("DONGLE",)


def test_tolerance_is_unknown_when_memory_is_not_set():
    found = placement_tolerance(cluster(16, None, vms=(a_vm("DB"),)))

    assert found.fits is None
    assert found.undecided == (("nodes/HV2", "memory_gib"), ("vms/DB", "memory_gib"))


@pytest.mark.parametrize(
    ("failures", "answer"),
    [
        (
            (),
            {
                "fits": True,
                "proven": True,
                "limiting": "memory",
                "memory_needed_gib": 52.8,
                "memory_available_gib": 64,
                "vms_not_placed": [],
                "worst_case": ["HV01"],
            },
        ),
        (
            ("--failures", "0"),
            {
                "fits": True,
                "proven": True,
                "limiting": "memory",
                "memory_needed_gib": 52.8,
                "memory_available_gib": 128,
                "vms_not_placed": [],
                "worst_case": [],
            },
        ),
    ],
    ids=["as the plan tolerates", "all nodes up"],
)
def test_capacity_command_prints_result_as_json(capsys, failures, answer):
    file = str(EXAMPLES / "article-3nic-iscsi.json")

    assert cli.main(["capacity", file, "--format", "json", *failures]) == 0
    found = json.loads(capsys.readouterr().out)
    assert {name: found[name] for name in answer} == answer
    up = [node for node in found["nodes"] if not node["down"]]
    assert sum(node["available_gib"] for node in up) == found["memory_available_gib"]
    assert found["machines"] == {"count": 12, "memory_gib": 48, "growth_percent": 10}


@pytest.mark.parametrize(
    ("version", "vms", "vcpus", "off", "limiting"),
    [
        ("2008r2", 1000, 1, 0, "memory"),
        ("2008r2", 1001, 1, 1, "vms_per_cluster"),
        ("2022", 8001, 1, 1, "vms_per_cluster"),
        ("2008r2", 513, 4, 129, "vcpus_per_host"),
    ],
)
def test_windows_server_vm_and_vcpu_limits_apply_even_with_ample_hardware(
    version, vms, vcpus, off, limiting
):
    plan = cluster(*[9000] * 9, vms=(a_vm("VM", count=vms, memory_gib=1, vcpus=vcpus),))
    plan = replace(plan, windows_server=version, nodes=plan.nodes[: 4 if vcpus > 1 else 9])

    found = placement_tolerance(plan)

    assert (found.fits, len(found.placement.not_placed)) == (not off, off)
    assert (found.placement.proven, found.limiting) == (True, limiting)


def test_capacity_command_itemizes_reserved_node_memory(capsys, tmp_path):
    plan = json.loads((EXAMPLES / "s2d-4node-2022.json").read_bytes())
    cache = {"name": "Cache", "media": "nvme", "count": 2, "size_gib": 1490.2, "role": "cache"}
    for node in plan["nodes"]:
        node["drives"].append(cache)
    plan["capacity"]["host_reserve_gib"] = 32
    file = tmp_path / "plan.json"
    file.write_text(json.dumps(plan))

    cli.main(["capacity", str(file)])
    lines = capsys.readouterr().out.splitlines()
    cli.main(["capacity", str(file), "--format", "json"])
    answer = json.loads(capsys.readouterr().out)

    kept = "32 for the host, 2 for the CSV cache, 12.8 for the cache drives"
    assert (
        f"  EHV-S02 to EHV-S04: 768 GiB installed (reserved: {kept}), leaving 721.2 GiB each"
        in lines
    )
    assert answer["nodes"][0] == {
        "name": "EHV-S01",
        "down": True,
        "memory_gib": 768,
        "host_gib": 32,
        "csv_cache_gib": 2,
        "cache_drives_gib": pytest.approx(12.8, abs=0.001),
        "available_gib": pytest.approx(721.2, abs=0.001),
    }
    volumes = answer["pool"]["volumes"]
    assert sum(volume["footprint_gib"] for volume in volumes) == answer["pool"]["taken_gib"]


def test_capacity_command_reports_storage_shortfall(capsys, tmp_path):
    plan = json.loads((EXAMPLES / "s2d-4node-2022.json").read_text())
    plan["storage"]["volumes"][0].update(size_gib=14000, resiliency="dual_parity")
    plan["storage"]["volumes"][1].update(size_gib=100)
    for volume in plan["storage"]["volumes"][2:]:
        volume.update(size_gib=14000)
    file = tmp_path / "plan.json"
    file.write_text(json.dumps(plan))

    cli.main(["capacity", str(file)])

    lines = capsys.readouterr().out.splitlines()
    index = lines.index("Storage pool")
    assert lines[0] == "With 1 node down, all VMs fit, but there is not enough storage capacity."
    assert lines[index + 1 : index + 6] == [
        "  Capacity drives: 114,432 GiB",
        "  Repair reserve: 14,304 GiB",
        "  Volumes, including all data copies: 112,300 GiB",
        "  Shortfall: 12,172 GiB",
        "Not enough storage: Volume02 has 100 GiB but needs 2,175 GiB",
    ]


def test_capacity_command_reports_loss_of_pool_quorum(capsys, tmp_path):
    plan = json.loads((EXAMPLES / "s2d-4node-2022.json").read_text())
    file = tmp_path / "plan.json"
    file.write_text(json.dumps({**plan, "nodes": plan["nodes"][:3], "vms": plan["vms"][:3]}))

    answers = []
    for failures in ("1", "2"):
        cli.main(["capacity", str(file), "--failures", failures])
        answers.append(capsys.readouterr().out.splitlines()[0])

    assert answers == [
        "With 1 node down, all VMs fit.",
        (
            "With 2 nodes down, all VMs fit, but the storage pool is offline because it has lost "
            "the majority of its drives."
        ),
    ]


def test_capacity_command_shows_its_calculation(capsys):
    assert cli.main(["capacity", str(EXAMPLES / "article-3nic-iscsi.json")]) == 0

    lines = capsys.readouterr().out.splitlines()
    assert lines[0] == "With 1 node down, all VMs fit."
    assert "  HV02: 72 GiB installed (reserved: 8 for the host), leaving 64 GiB" in lines
    assert "  Required: 52.8 GiB, including 10% growth" in lines


def test_capacity_command_lists_missing_values(capsys):
    file = str(EXAMPLES / "half-done-2019.json")

    cli.main(["capacity", file, "--format", "json"])
    answer = json.loads(capsys.readouterr().out)
    cli.main(["capacity", file])

    assert (answer["fits"], answer["proven"]) == (None, False)
    assert answer["undecided"][0] == {"subject": "nodes/HV03", "field": "memory_gib"}
    assert "nodes/HV03/memory_gib" in capsys.readouterr().out
