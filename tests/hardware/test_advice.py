"""Tests that reports reveal the real servers, and that orders and advice fit them."""

import csv
import random
from dataclasses import replace

import pytest

from planner.engine.core.paths import change_part, with_value
from planner.engine.importers.cluster_report import new_plan
from planner.engine.offers.bill_of_materials import bill_of_materials
from planner.engine.recommendation.remedies.upgrade_room import slot_check
from planner.engine.recommendation.search import recommend
from planner.engine.recommendation.server_age import old_servers
from planner.engine.rules import check
from planner.paths import PACKAGE
from tests.recommendation.designs import client_cluster, keys
from tests.support.builders import example
from tests.support.cluster_reports import parsed, report_of
from tests.support.generated import count_cases

pytestmark = pytest.mark.slow

REPORTED = replace(example("iscsi-2node-2025"), vms=())


def table(name):
    """Read a table without the product's code, so that the test is a second opinion."""
    lines = (PACKAGE / "data" / "hardware" / f"{name}.csv").read_text().splitlines()
    return list(csv.DictReader(lines))


def test_report_keeps_the_models_of_older_xeons():
    report = report_of(REPORTED)
    for node, model in zip(report["nodes"], ("E5-2698 v3", "E5-2683 v4"), strict=True):
        for chip in node["Win32_Processor"]:
            chip["Name"] = f"Intel(R) Xeon(R) CPU {model} @ 2.30GHz"

    plan = with_value(new_plan(parsed(report)), "live_migration/processor_compatibility", False)

    assert [node.processor.model for node in plan.nodes] == ["Xeon E5-2698 v3", "Xeon E5-2683 v4"]
    assert old_servers(plan) == ["HV01", "HV02"]
    assert any("CPU-08" in finding.rule.facts for finding in check(plan).findings)


@pytest.mark.parametrize(
    ("array", "expected"),
    [
        ({"MemoryDevices": 16, "MaxCapacityEx": 2**30}, (32, 2048)),
        ({"MemoryDevices": 0, "MaxCapacityEx": 0}, (None, None)),
        ({}, (None, None)),
    ],
)
def test_report_gives_the_slots_of_both_sockets(array, expected):
    report = report_of(REPORTED)
    report["nodes"][0]["Win32_PhysicalMemoryArray"] = [array, array]
    report["nodes"][0]["Win32_SystemSlot"] = [{"CurrentUsage": 3}, {"CurrentUsage": 4}]

    node = new_plan(parsed(report)).nodes[0]

    assert (node.memory_slots, node.max_memory_gib) == expected
    assert node.free_card_slots == 1


@pytest.mark.parametrize("vms", ["8 x 2/20/100", "10 x 4/4/100"])
def test_full_server_gets_a_neighbor_or_a_successor(vms):
    server = "Dell PowerEdge R350, 1 x Intel Xeon E-2378 (8 cores), 128 GB"

    advice = recommend(client_cluster(nodes=2, server=server, vms=vms, vcpus_per_core=4))

    assert {"nodes", "replace-servers"} & set(keys(advice))
    for node in advice.plan.nodes:
        assert not node.model or (node.memory_gib, node.processor.cores) == (128, 8)


@pytest.mark.parametrize(
    ("sockets", "modules", "expected"),
    [(2, 16, "can be added"), (2, 32, "must be replaced"), (1, 16, "must be replaced")],
)
def test_memory_advice_counts_only_the_slots_of_used_sockets(sockets, modules, expected):
    server = f"Dell PowerEdge R650, {sockets} x Xeon Gold 6326, 256 GB"
    plan = client_cluster(server=server, vms="16 x 2/32/80")
    plan = with_value(plan, "nodes/*/memory_slots", 32)
    plan = with_value(plan, "nodes/*/memory_modules", modules)

    (memory,) = (change for change in recommend(plan).changes if change.key == "memory")

    assert expected in memory.actions[0]


@pytest.mark.parametrize(("max_gib", "is_upgraded"), [(256, False), (32, True)])
def test_reported_maximum_limits_the_advice_unless_it_is_evidently_wrong(max_gib, is_upgraded):
    plan = with_value(client_cluster(vms="16 x 2/32/80"), "nodes/*/max_memory_gib", max_gib)

    assert ("memory" in keys(recommend(plan))) is is_upgraded


def test_slot_check_names_the_server_without_a_free_slot():
    plan = change_part(client_cluster(), "nodes/HV02", free_card_slots=0)

    assert "HV02" in slot_check(plan, ["HV01", "HV02"])
    assert "HV" not in slot_check(plan, ["HV01"])


def test_disabled_cores_are_not_bought_again_and_do_not_prevent_another_node():
    server = "Dell PowerEdge R350, Xeon E-2378, 1 x 6 cores, 128 GB"

    advice = recommend(client_cluster(nodes=2, server=server, vms="8 x 2/20/100"))

    assert keys(advice) == ["nodes"]
    assert advice.plan.nodes[0].processor.cores == 6


def test_truenas_mini_is_not_sold_a_second_controller():
    advice = recommend(client_cluster(storage="iSCSI, TrueNAS Mini, 30 TB, 1 controller"))

    assert "controller" not in keys(advice)
    assert advice.plan.storage.arrays[0].model is None


@pytest.mark.parametrize("seed", range(count_cases(120)))
def test_orders_and_advice_stay_within_the_tables(seed):
    chance = random.Random(seed)  # noqa: S311
    generations = {row["generation"]: row for row in table("generations")}
    recent = [name for name, row in generations.items() if int(row["launch_year"]) >= 2014]
    server, generation = chance.choice(
        [
            (row, generations[name])
            for row in table("servers")
            for name in row["generations_seen"].split("; ")
            if name in recent
        ]
    )
    family = [row for row in table("processors") if row["generation"] == generation["generation"]]
    processor = chance.choice(family)
    sockets = min(2, int(server["sockets"]), int(processor["max_sockets"] or 2))
    is_running = seed % 2
    details = f", {sockets} sockets, 32 GB" if is_running else ""
    plan = client_cluster(
        scenario="existing_cluster" if is_running else None,
        server=f"{server['vendor']} {server['model']}, {processor['model']}{details}",
        vms=f"{chance.randint(6, 40)} x {chance.choice([2, 4, 8])}/{chance.choice([4, 24])}/80",
        vcpus_per_core=4,
    )

    for result in (plan, recommend(plan).plan):
        for line in bill_of_materials(result):
            if f"-core {processor['model']}" in line.specification:
                assert f" {processor['cores']}-core" in f" {line.specification}"
        for node in result.nodes:
            cores = node.processor.cores_per_socket
            if node.processor.model:
                assert node.processor.sockets in ({sockets} if is_running else {1, sockets})
                assert cores == int(processor["cores"])
            if node.model:
                assert node.processor.sockets <= int(server["sockets"])
                assert cores in {int(row["cores"]) for row in family}
                assert node.memory_gib <= node.processor.sockets * int(generation["max_memory_gib"])
