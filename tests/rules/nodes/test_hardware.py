import pytest

from planner.engine.rules import RULES, Problem, Unknown
from planner.engine.rules.checks.nodes.hardware import (
    single_power_feed,
    too_many_logical_processors,
)
from planner.engine.schema import Processor
from tests.support.builders import a_node, a_plan, storage

NODE = "nodes/HV01"


def test_logical_processor_rule_reports_open_questions_only_for_missing_processor_values():
    plan = a_plan(a_node(sockets=2))

    assert list(too_many_logical_processors(plan)) == [
        Unknown(NODE, "processor/cores_per_socket"),
        Unknown(NODE, "processor/threads_per_core"),
    ]


@pytest.mark.parametrize(
    ("version", "threads", "found"), [("2016", 2, True), ("2016", 1, False), ("2019", 2, False)]
)
def test_epyc_with_256_threads_exceeds_limit_of_2016_but_not_2019(version, threads, found):
    processor = Processor(
        model="EPYC 7763", sockets=2, cores_per_socket=64, threads_per_core=threads
    )
    plan = a_plan(a_node(processor=processor), windows_server=version)

    assert bool(list(too_many_logical_processors(plan))) is found


@pytest.mark.parametrize(
    ("feeds", "expected"),
    [
        (("A",), [Problem(NODE, "HV01 has only one power feed (A).")]),
        (("A", "a"), [Problem(NODE, "HV01 has only one power feed (A).")]),
        (("A", "B"), []),
        ((), [Unknown(NODE, "power_feeds")]),
    ],
    ids=["one", "the same twice", "two", "not decided"],
)
def test_node_with_only_one_distinct_power_feed_is_reported(feeds, expected):
    assert list(single_power_feed(a_plan(a_node(power_feeds=feeds)))) == expected


def test_s2d_hardware_rule_applies_only_to_s2d_on_2016_or_later():
    rule = RULES["hardware.unfit-for-storage-spaces-direct"]
    plan = a_plan(a_node())

    assert rule.applies(storage(plan, type="storage_spaces_direct")) is True
    assert rule.applies(storage(plan, type="iscsi")) is False
    assert (rule.level_for("2012r2"), rule.level_for("2016")) == (None, "unsupported")


@pytest.mark.parametrize(
    ("model", "is_reported"),
    [("9354P", False), ("AMD 74F3", False), ("Ryzen 9 7950X", True), ("Opteron 8435", True)],
)
def test_storage_spaces_direct_accepts_an_epyc_model_number_without_the_family_name(
    model, is_reported
):
    rule = RULES["hardware.unfit-for-storage-spaces-direct"]
    node = a_node(processor=Processor(vendor="amd", model=model))

    assert any(rule.check(a_plan(node))) is is_reported


@pytest.mark.parametrize(
    ("model", "version", "found"),
    [
        ("AMD EPYC 9354P", "2016", True),
        ("EPYC 9555", "2012r2", True),
        ("AMD EPYC 9354P", "2019", False),
        ("AMD EPYC 9354P", "2025", False),
        ("AMD EPYC 7543", "2016", False),
        ("Intel Xeon Max 9464", "2016", False),
        (None, "2016", False),
    ],
)
def test_epyc_9004_and_9005_need_windows_server_2019(model, version, found):
    plan = a_plan(a_node(processor=Processor(model=model)), windows_server=version)

    assert bool(list(RULES["hardware.processor-too-new"].check(plan))) is found
