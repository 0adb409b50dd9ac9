"""Tests for the facts that a named model gives a plan, and for values that contradict them."""

import json
from dataclasses import replace

import pytest

from planner.engine.core.hardware.array_types import uses_single_subnet
from planner.engine.core.paths import with_value
from planner.engine.core.running.guessed_hardware import guessed_topics
from planner.engine.designer.design import as_entered, design
from planner.engine.designer.questions.answer_file import read_answers
from planner.engine.designer.questions.shared_storage import controllers
from planner.engine.designer.quick_start import derive_with_warnings, quick_start
from planner.engine.importers.server_list import read_servers
from planner.engine.offers.licenses import single_licenses
from planner.engine.rules import Level, check
from planner.engine.rules.fixes import FIXES
from planner.engine.sizing.server_choice import as_node
from planner.paths import PACKAGE
from tests.recommendation.designs import client_cluster
from tests.support.builders import an_array, example

MODEL = "nodes/*/processor/model"
CORES = "nodes/*/processor/cores_per_socket"


def designed(**answers):
    return derive_with_warnings(read_answers(json.dumps(answers), None))


def edited(plan, pattern, value):
    return design(plan, as_entered(plan, with_value(plan, pattern, value)))


def size(plan):
    (only,) = {(node.processor.sockets, node.processor.cores_per_socket) for node in plan.nodes}
    return only


def contradictions(plan):
    findings = [finding for finding in check(plan).findings if not finding.missing]
    return {
        finding.rule.id.removeprefix("models."): finding.level
        for finding in findings
        if finding.rule.id.startswith("models.")
    }


@pytest.mark.sampled(1)
@pytest.mark.parametrize(
    ("server", "expected"),
    [
        ("2 x Intel Xeon Silver 4309Y", (2, 8)),
        ("AMD EPYC 9354P 32-Core Processor", (1, 32)),
        ("Xeon Gold 6414U", (1, 32)),
        ("Xeon 6517P", (2, 16)),
        ("Dell PowerEdge R6615, EPYC 9124", (1, 16)),
        ("Intel(R) Xeon(R) Gold 6248 CPU @ 2.50GHz", (2, 20)),
        ("2 x Intel Xeon-Gold 6426Y 2.5GHz 16-core 185W Processor for HPE", (2, 16)),
        ("AMD EPYC 7473X 24-Core Processor", (2, 24)),
        ("Xeon E-2436 (12 core)", (1, 6)),
        ("2x AMD EPYC 9255 (48 cores)", (2, 24)),
        ("Lenovo ThinkSystem SR650 -[7X06A0B1EA]-, Xeon Gold 6130", (2, 16)),
    ],
)
def test_known_processor_gives_the_size_whatever_the_workload(server, expected):
    plan, warnings = designed(server=server, nodes=3, vms="80 x 4/8/100")

    assert (size(plan), warnings, contradictions(plan)) == (expected, [], {})


def test_licenses_follow_the_named_processor():
    plan = quick_start({"server": "Intel Xeon Gold 6548Y+"})

    assert sum(single_licenses(plan).values()) == 3 * 32


def test_too_small_processor_is_a_finding():
    plan = quick_start({"server": "Xeon Gold 6526Y", "nodes": 2, "vms": "60 x 4/4/100"})

    assert any(finding.rule.id.startswith("processors.") for finding in check(plan).findings)


def test_unknown_processor_leaves_only_its_cores_open():
    plan, warnings = designed(server="Xeon Gold 6999Z")
    grown = edited(plan, "vms/*/vcpus", 8)

    assert size(plan) == size(grown) == (2, None)
    assert len(warnings) == 1
    assert plan.edition == quick_start({}).edition
    assert plan.nodes[0].memory_gib == quick_start({}).nodes[0].memory_gib
    assert "processor/cores_per_socket" in {finding.missing for finding in check(plan).findings}


def asks_for_sockets(plan):
    return "processor/sockets" in {finding.missing for finding in check(plan).findings}


def test_unknown_server_gets_suggested_sockets_and_a_question():
    plan, warnings = designed(server="Fabrikam F100, EPYC 9254")
    grown = edited(plan, "vms/*/vcpus", 8)
    answered = edited(plan, "nodes/*/processor/sockets", 1)

    assert (size(plan), size(grown)) == ((1, 24), (2, 24))
    assert len(warnings) == 1
    assert asks_for_sockets(plan)
    assert plan.edition == quick_start({}).edition
    assert plan.nodes[0].memory_gib == quick_start({}).nodes[0].memory_gib
    assert sum(single_licenses(answered).values()) == 72
    assert not [finding for finding in check(answered).findings if finding.missing == "numa_nodes"]


def test_sockets_follow_each_change_of_the_server():
    plan = quick_start({"server": "EPYC 9254", "nodes": 3, "vms": "80 x 4/8/100"})
    sockets = []
    for model in ("F100", "PowerEdge R7625", "F100", "PowerEdge R6615", "F100", None):
        plan = edited(plan, "nodes/*/model", model)
        sockets.append((size(plan)[0], plan.nodes[0].numa_nodes))

    assert sockets == [(count, count) for count in (2, 2, 2, 1, 2, 2)]


def test_stored_plan_keeps_its_assumed_sockets_but_asks_about_them():
    stored = with_value(quick_start({"server": "EPYC 9254"}), "nodes/*/model", "F100")
    for pattern in ("nodes/*/processor/sockets", "nodes/*/numa_nodes"):
        stored = with_value(stored, pattern, 2)

    plan = edited(stored, "vms/*/vcpus", 8)

    assert size(plan) == (2, 24)
    assert asks_for_sockets(plan)


@pytest.mark.parametrize(
    ("processor", "sockets"),
    [
        ("EPYC 9254 *1", 1),
        ("EPYC 9254*1", 1),
        ("EPYC 9254 \u00d7 2", 2),
        ("EPYC 9254 x1", 1),
        ("EPYC 9254 (2x)", 2),
        ("EPYC 9254 24C (x1)", 1),
        ("EPYC 9354P", 1),
    ],
)
def test_processor_text_can_settle_the_sockets(processor, sockets):
    plan, warnings = designed(server=f"Fabrikam F100, {processor}, 256 GB")

    assert (size(plan)[0], warnings) == (sockets, [])
    assert plan.nodes[0].processor.model in ("EPYC 9254", "EPYC 9354P")
    assert not asks_for_sockets(plan)


@pytest.mark.parametrize("server", ["Dell R660 *3", "Dell R660 Xeon Gold 6430 \u00d73"])
def test_count_that_may_be_of_servers_is_questioned(server):
    plan, warnings = designed(server=server, nodes=3, vms="80 x 4/8/100")

    assert (size(plan)[0], len(warnings)) == (2, 1)


def test_known_server_limits_the_suggested_size_and_is_not_certified():
    plan = quick_start({"server": "Dell PowerEdge R350", "vms": "60 x 4/8/100"})

    node = plan.nodes[0]
    assert (size(plan), node.memory_gib, node.processor.vendor) == ((1, 8), 128, "intel")
    assert node.certification is None


def test_size_follows_each_change_of_the_model_in_a_grid():
    plan = first = quick_start({})
    sizes = []
    for model in ("EPYC 9354P", "Xeon Gold 6526Y", "Xeon Gold 6999Z", None):
        plan = edited(plan, MODEL, model)
        sizes.append(size(plan))

    assert sizes == [(1, 32), (2, 16), (2, None), size(first)]


def test_handmade_plan_gets_empty_cores_filled_and_stays_handmade():
    plan = edited(example("half-done-2019"), MODEL, "Xeon Gold 6248")

    assert (size(plan), plan.assumed) == ((2, 20), ())


def test_cores_of_the_clients_known_processor_are_no_guess():
    plan = edited(client_cluster(server="2 sockets, 256 GB"), MODEL, "Xeon Silver 4210")
    overloaded = edited(plan, "vms/*/vcpus", 16)

    assert size(plan) == size(overloaded) == (2, 10)
    assert "cores" not in guessed_topics(plan)


def test_entered_cores_stay_but_all_cores_are_licensed():
    plan = quick_start({"server": "2 x 12 cores"})

    plan = edited(plan, MODEL, "Xeon Gold 6430")

    assert size(plan) == (2, 12)
    assert contradictions(plan) == {"other-cores": Level.RISK}
    assert sum(single_licenses(plan).values()) == 192


def test_stored_plan_keeps_its_wrong_assumed_cores_until_they_are_fixed():
    stored = with_value(quick_start({}), MODEL, "Xeon Gold 6430")

    plan = edited(stored, "vms/*/vcpus", 8)
    fixed = FIXES["cores-of-model"].apply(plan, "nodes/HV01")

    assert size(plan) == size(stored) == (2, 12)
    assert contradictions(plan) == {"other-cores": Level.RISK}
    assert fixed.nodes[0].processor.cores_per_socket == 32


@pytest.mark.parametrize(
    ("server", "expected"),
    [
        ("Dell PowerEdge R350, 2 x 8 cores, 1 TB", ["too-many-sockets", "too-much-memory"]),
        ("Dell PowerEdge R7625, 2 x EPYC 9354P", ["too-many-sockets"]),
        ("Dell PowerEdge R660, EPYC 9354", ["other-processor-vendor"]),
        ("2 x Xeon Gold 6140, 2048 GB", ["too-much-memory"]),
        ("2 x Xeon Gold 6140M, 2048 GB", []),
        ("Dell PowerEdge R640, 2 x 16 cores, 3072 GB", []),
        ("Fabrikam R350, 4 x 8 cores, 1 TB", []),
    ],
)
def test_contradiction_is_a_risk(server, expected):
    assert contradictions(quick_start({"server": server})) == dict.fromkeys(expected, Level.RISK)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("card", "ports", "expected"),
    [
        ("Intel X710", "4 x 10 RoCE", ["nic-lacks-rdma"]),
        ("X710", "4 x 25", ["nic-lacks-speed"]),
        ("ConnectX-6 Lx", "4 x 25 iWARP", ["nic-lacks-rdma"]),
        ("ConnectX-6 Lx", "4 x 10 RoCE", []),
        ("Intel E810", "4 x 100 iWARP", []),
    ],
)
def test_adapter_that_lacks_a_feature_is_a_risk(card, ports, expected):
    plan = quick_start({"storage": "S2D", "cards": {card: ports}})

    assert contradictions(plan) == dict.fromkeys(expected, Level.RISK)


@pytest.mark.parametrize(
    ("model", "expected"), [("Intel X710", (10, "none")), ("ConnectX-6 Dx", (25, "roce_v2"))]
)
def test_suggested_ports_follow_the_adapter(model, expected):
    plan = edited(quick_start({"storage": "S2D"}), "nodes/*/nics/*/model", model)

    assert {(nic.speed_gbps, nic.rdma) for nic in plan.nodes[0].nics} == {expected}


@pytest.mark.parametrize("name", sorted(file.stem for file in PACKAGE.glob("examples/*.json")))
def test_example_uses_hardware_that_exists(name):
    assert contradictions(replace(example(name), vms=())) == {}


@pytest.mark.parametrize(
    ("model", "expected"),
    [
        ("Synology DS1821+", 1),
        ("TrueNAS Mini", 1),
        ("Synology UC3200", 2),
        ("TrueNAS M40", 2),
        ("Synology DS1821+, 2 controllers", 2),
    ],
)
def test_nas_has_one_controller_by_default(model, expected):
    assert controllers(quick_start({"storage": f"iSCSI, {model}"})) == expected


def test_controllers_follow_the_model_in_a_grid():
    nas = edited(quick_start({}), "storage/arrays/*/model", "QNAP TS-873A")
    san = edited(nas, "storage/arrays/*/model", "PowerVault ME5024")

    assert (controllers(nas), controllers(san)) == (1, 2)
    assert san.storage.arrays[0].ports == quick_start({}).storage.arrays[0].ports


@pytest.mark.parametrize(
    "values",
    [{"model": "EQLOGIC 100E-00"}, {"target": "iqn.2001-05.com.equallogic:0-8a0906-1-2-csv01"}],
)
def test_equallogic_is_recognized_by_what_it_reports(values):
    assert uses_single_subnet(an_array(**values))


@pytest.mark.parametrize(
    ("model", "count"), [("MSA 2060 FC", 1), ("Fabrikam 200 FC/iSCSI", 0), ("ME5024 10K SAS", 0)]
)
def test_array_model_of_another_type_gets_a_warning(model, count):
    _, warnings = designed(storage=f"iSCSI, {model}")

    assert len(warnings) == count


@pytest.mark.parametrize(
    ("headers", "cells", "expected"),
    [
        ("Name;Processor", "R660;2 x Xeon Gold 6430", (2, 32)),
        ("Name", "R660 Dual Intel Xeon Gold 6526Y", (2, 16)),
        ("Name;CPU", "R6615;EPYC 9124", (1, 16)),
        ("Name;CPU;Cores", "R660;2 x Xeon Gold 6430;32", (2, 32)),
        ("Name;Processor;Cores", "R660;Xeon Gold 6430;32", (1, 32)),
        ("Name;Cores", "PowerEdge R6615;32", (1, 32)),
    ],
)
def test_price_list_gets_the_processors_from_its_models(headers, cells, expected):
    (server,) = read_servers(f"{headers};Memory GB;Price\n{cells};512;14000".encode()).servers

    processor = as_node(server).processor
    assert (processor.sockets, processor.cores_per_socket) == expected


def test_price_list_keeps_other_cores_with_a_remark():
    text = "Name,CPU,Total cores,Memory GB,Price\nR660,2 x Xeon Gold 6430,24,512,14000"

    servers, report = read_servers(text.encode())

    assert servers[0].cores == 24
    assert [(remark.row, remark.column) for remark in report.remarks] == [(2, "Cores")]
