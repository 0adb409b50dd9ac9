"""Tests for applying and computing JSON Merge Patches that address list items by name."""

import json
from itertools import pairwise

import pytest

from planner.engine import plan_json
from planner.engine.comparison.merge_patch import PatchError, apply_patch, patch_between
from tests.support.builders import EXAMPLES

PLAN = {
    "title": "Berlin",
    "client": {"name": "Fabrikam", "contact": "Ann"},
    "nodes": [{"name": "HV01", "memory_gib": 256, "nics": [{"name": "NIC1"}]}, {"name": "HV02"}],
    "accepted": [{"rule": "host.antivirus", "subject": "host"}],
    "dns": ["10.0.0.1", "10.0.0.2"],
    "options": [{"key": "A"}],
}


@pytest.mark.parametrize(
    ("patch", "changed"),
    [
        ({"title": "Bonn"}, {"title": "Bonn"}),
        ({"client": {"contact": None}}, {"client": {"name": "Fabrikam"}}),
        ({"dns": ["10.0.0.9"]}, {"dns": ["10.0.0.9"]}),
        (
            {"nodes": {"hv01": {"memory_gib": 512, "nics": {"NIC1": None}}, "HV02": None}},
            {"nodes": [{"name": "HV01", "memory_gib": 512, "nics": []}]},
        ),
        (
            {"nodes": {"HV03": {"name": "HV03", "memory_gib": 64}}},
            {"nodes": [*PLAN["nodes"], {"name": "HV03", "memory_gib": 64}]},
        ),
        ({"nodes": [{"name": "HV09"}]}, {"nodes": [{"name": "HV09"}]}),
        ({"options": {"A": {"name": "Small"}}}, {"options": [{"key": "A", "name": "Small"}]}),
    ],
)
def test_patch_changes_only_specified_values(patch, changed):
    assert apply_patch(PLAN, patch) == {**PLAN, **changed}


@pytest.mark.parametrize(
    ("patch", "place"),
    [
        ({"nodes": {"HV1": {"memory_gib": 512}}}, "nodes.HV1"),  # a typo adds no node
        ({"nodes": {"HV9": None}}, "nodes.HV9"),
        ({"nodes": {"HV01": {"nics": {"NIC2": {"switch": "SW1"}}}}}, "nodes.HV01.nics.NIC2"),
        ({"dns": {"10.0.0.1": None}}, "dns"),
        ({"accepted": {"host.antivirus": None}}, "accepted"),
    ],
)
def test_patch_for_unknown_list_item_raises_error_with_path(patch, place):
    with pytest.raises(PatchError) as error:
        apply_patch(PLAN, patch)

    assert error.value.place == place


def test_patch_that_addresses_list_item_by_name_is_rejected_if_name_is_not_unique():
    prices = {"prices": [{"name": "Switch"}, {"name": "Switch"}]}

    with pytest.raises(PatchError, match="more than once"):
        apply_patch(prices, {"prices": {"Switch": {"unit_price_cents": 1}}})


def test_computed_patch_transforms_first_plan_into_second():
    plans = [plan_json.loads(path.read_bytes()) for path in sorted(EXAMPLES.glob("*.json"))]
    documents = [plan_json.adapter().dump_python(plan, mode="json") for plan in plans]

    for (before, after), plan in zip(pairwise(documents), plans[1:], strict=True):
        patched = apply_patch(before, patch_between(before, after))
        assert plan_json.loads(json.dumps(patched)) == plan


def test_computed_patch_contains_only_changed_values():
    after = apply_patch(PLAN, {"nodes": {"HV01": {"memory_gib": 512}}, "client": None})

    assert patch_between(PLAN, after) == {"nodes": {"HV01": {"memory_gib": 512}}, "client": None}
    assert patch_between(PLAN, {**PLAN, "nodes": PLAN["nodes"][::-1]})["nodes"][0]["name"] == "HV02"
