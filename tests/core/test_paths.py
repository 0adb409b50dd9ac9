"""Tests the notations for paths in a plan, and the functions that follow them."""

import pytest

from planner.engine.core import paths
from planner.engine.core.plan import Plan
from planner.engine.schema import Nic, Node

PLAN = Plan(
    title="Paths",
    environment="lab",
    windows_server="2025",
    nodes=(
        Node(name="HV01", memory_gib=256),
        Node(name="HV02", nics=(Nic(name="NIC1"), Nic(name="Slot 1/2", speed_gbps=25))),
    ),
)
NIC_PATH = "nodes/HV02/nics/Slot 1%2F2"


@pytest.mark.parametrize(
    ("subject", "field_names", "item_names"),
    [
        (NIC_PATH, ("nodes", "nics"), ["HV02", "Slot 1/2"]),
        ("storage/arrays/SAN/ports/A0", ("storage", "arrays", "ports"), ["SAN", "A0"]),
        ("quorum/witness", ("quorum", "witness"), []),
    ],
)
def test_path_splits_into_field_names_and_item_names(subject, field_names, item_names):
    assert paths.field_names_in(Plan, subject) == field_names
    assert paths.item_names_in(Plan, subject) == item_names
    assert paths.interleaved_path(Plan, field_names, item_names) == subject


def test_is_within_compares_whole_names_in_any_case():
    assert paths.is_within(NIC_PATH, NIC_PATH)
    assert paths.is_within(NIC_PATH, "nodes/hv02")
    assert not paths.is_within(NIC_PATH, "nodes/HV02/nics/Slot 1")


def test_copy_value_adds_and_removes_only_the_item_that_it_names():
    one_node = paths.replace_at(PLAN, ("nodes",), PLAN.nodes[:1])

    assert paths.copy_value(one_node, PLAN, ("nodes", "HV02")) == PLAN
    assert paths.copy_value(PLAN, one_node, ("nodes", "HV02")) == one_node
    assert paths.copy_value(PLAN, one_node, ("nodes", "HV02", "nics", "NIC1")) == PLAN


def test_every_notation_leads_to_the_same_part():
    nic = PLAN.nodes[1].nics[1]
    position = ("nodes", 1, "nics", 1)
    names = paths.names_at(PLAN, position)

    assert paths.path(*names) == NIC_PATH
    assert paths.names_in(NIC_PATH) == ["nodes", "HV02", "nics", "Slot 1/2"]
    assert paths.pattern_of(Plan, names) == "nodes/*/nics/*"
    assert paths.part_at(PLAN, position) is nic
    assert paths.find_part(PLAN, NIC_PATH) is nic
    assert paths.find_value(PLAN, names) is nic
    assert paths.PartIndex(PLAN)[names] is nic
    assert paths.parts_at(PLAN, "nodes/*/nics/*")[-1] == (names, nic)
    assert paths.owner_class(Plan, (*position, "speed_gbps")) is Nic


@pytest.mark.parametrize(
    ("subject", "value"),
    [("nodes", PLAN.nodes), ("nodes/hv01/memory_gib", 256), ("nodes/HV09/memory_gib", None)],
)
def test_only_find_value_returns_lists_and_plain_values(subject, value):
    assert paths.find_value(PLAN, paths.names_in(subject)) == value
    assert paths.find_part(PLAN, subject) is None


def test_change_part_reuses_the_other_parts():
    changed = paths.change_part(PLAN, NIC_PATH, speed_gbps=10)

    assert paths.values_at(changed, "nodes/*/nics/*/speed_gbps") == {f"{NIC_PATH}/speed_gbps": 10}
    assert changed.nodes[0] is PLAN.nodes[0]
    assert paths.change_part(changed, NIC_PATH, speed_gbps=10) is None


def test_renamed_part_is_found_by_its_new_name_only():
    renamed = paths.change_part(PLAN, "nodes/HV01", name="HV03")

    assert paths.find_part(renamed, "nodes/HV03").memory_gib == 256
    assert paths.find_part(renamed, "nodes/HV01") is None


def test_replace_at_appends_past_the_end():
    node = Node(name="HV03")

    assert paths.replace_at(PLAN, ("nodes", 5), node).nodes == (*PLAN.nodes, node)


def test_with_value_returns_the_same_plan_if_nothing_changes():
    changed = paths.with_value(PLAN, "nodes/*/memory_gib", 256)

    assert [node.memory_gib for node in changed.nodes] == [256, 256]
    assert paths.with_value(changed, "nodes/*/memory_gib", 256) is changed


@pytest.mark.parametrize(
    ("pattern", "is_value"),
    [
        ("", False),
        ("nodes", False),
        ("nodes/*", False),
        ("nodes/*/processor", False),
        ("nodes/*/processor/cores_per_socket", True),
        ("networks/*/purposes", True),
    ],
)
def test_check_pattern_accepts_parts_lists_and_values(pattern, is_value):
    paths.check_pattern(Plan, pattern)

    assert paths.is_value_pattern(Plan, pattern) is is_value


@pytest.mark.parametrize(
    ("pattern", "problem"),
    [
        ("nodes/*/procesor/sockets", "Node has no field 'procesor'. Did you mean 'processor'?"),
        ("nodes/memory_gib", "'nodes' is a list, so '*' must follow it."),
        ("cluster/*", "Cluster has no field '*'."),
        ("cluster/", "Cluster has no field ''."),
        ("title/text", "'title' holds plain values, so nothing can follow it."),
    ],
)
def test_check_pattern_names_the_mistake(pattern, problem):
    with pytest.raises(paths.PatternError) as raised:
        paths.check_pattern(Plan, pattern)

    assert str(raised.value) == f"Invalid pattern {pattern!r}: {problem}"
    assert not paths.is_value_pattern(Plan, pattern)
