"""Tests that programs address prices and phases only by the names that they are given."""

from dataclasses import replace

import pytest

import clusterwright
from planner.engine.schema import Storage, StorageArray
from planner.services.plans.saving import create_plan
from tests.support.builders import a_node, a_plan

pytestmark = pytest.mark.everyday

ARRAY = StorageArray(name="SAN1", type="iscsi", usable_gib=10240)
NAME = "Storage array, 11 TB usable"
FORMER_NAME = "Storage system, 10 TiB usable"


def plan_with(*arrays):
    return a_plan(a_node(), storage=Storage(type="iscsi", arrays=arrays))


def unit_prices(plan, prices):
    return [each.unit_price for each in clusterwright.price(plan, prices).lines if each.unit_price]


@pytest.fixture
def patch_offer(ask, alice, team):
    """Return a function that patches a new offer, and returns the status and the stored offer."""
    plan = replace(plan_with(ARRAY), scenario="vmware_migration")
    path = f"plans/{create_plan(team=team, plan=plan, by=alice).code}/offer/"
    tag = ask(alice, "POST", path)["ETag"]

    def patched(patch):
        response = ask(alice, "PATCH", path, patch, **{"If-Match": tag})
        return response.status_code, ask(alice, "GET", path).json()

    return patched


@pytest.mark.parametrize(("name", "prices"), [(NAME, [5]), (NAME.lower(), [5]), (FORMER_NAME, [])])
def test_item_is_priced_only_by_its_current_name(name, prices):
    assert unit_prices(plan_with(ARRAY), {name: 5}) == prices


def test_price_distinguishes_arrays_of_one_size_by_their_details():
    plan = plan_with(ARRAY, replace(ARRAY, name="SAN2", type="fibre_channel"))

    assert unit_prices(plan, {f"{NAME}, Fibre Channel": 2, f"{NAME}, iSCSI": 1}) == [1, 2]


def test_offer_patch_finds_prices_and_phases_by_name(patch_offer):
    status, offer = patch_offer(
        {"prices": {NAME: {"unit_price_cents": 500}}, "phases": {"Migration": {"days": {"A": 7}}}}
    )

    assert status == 204
    assert {each["name"]: each.get("unit_price_cents") for each in offer["prices"]}[NAME] == 500
    assert {each["name"]: each.get("days") for each in offer["phases"]}["Migration"] == {"A": 7}


@pytest.mark.parametrize(
    "patch",
    [
        {"prices": {FORMER_NAME: {"unit_price_cents": 500}}},
        {"phases": {"Move": {"days": {"A": 7}}}},
    ],
    ids=["price", "phase"],
)
def test_offer_patch_refuses_a_former_name(patch_offer, patch):
    status, _ = patch_offer(patch)

    assert status == 422
