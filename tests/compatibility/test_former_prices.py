"""Tests that programs can still use the item names of version 1.0.0."""

from dataclasses import replace

import pytest

import clusterwright
from planner.documents.proposal.english.stored_prices import former_price_names
from planner.offers.licenses import DESKTOPS
from planner.offers.schema import Piece
from planner.schema import Storage, StorageArray
from planner.services.plans.saving import create_plan
from tests.support.builders import a_node, a_plan

ARRAY = StorageArray(name="SAN1", type="iscsi", usable_gib=10240)


def plan_with(*arrays):
    return a_plan(a_node(), storage=Storage(type="iscsi", arrays=arrays))


def unit_prices(plan, prices):
    return [each.unit_price for each in clusterwright.price(plan, prices).lines if each.unit_price]


@pytest.mark.parametrize(
    ("size_gib", "name"),
    [
        (37253, "Storage system, 40 TB usable"),
        (20480, "storage system, 20 TiB usable"),
        (900, "Storage system, 1 TB usable"),
        (None, "Storage system"),
    ],
)
def test_price_accepts_former_array_name(size_gib, name):
    assert unit_prices(plan_with(replace(ARRAY, usable_gib=size_gib)), {name: 5}) == [5]


def test_price_prefers_current_name_even_if_item_is_free():
    prices = {"Storage system, 10 TiB usable": 5, "Storage array, 11 TB usable": 0}

    assert unit_prices(plan_with(ARRAY), prices) == []


def test_price_distinguishes_former_names_by_size_and_details():
    plan = plan_with(ARRAY, replace(ARRAY, name="SAN2", type="fibre_channel"))
    prices = {
        "Storage system, 11 TB usable, iSCSI": 3,
        "Storage system, 10 TiB usable, Fibre Channel": 2,
        "Storage system, 10 TiB usable, iSCSI": 1,
    }

    assert unit_prices(plan, prices) == [1, 2]


def test_desktop_licenses_keep_former_name():
    piece = Piece(kind="licences", model=DESKTOPS, inside=("3 VMs",))

    names = former_price_names("Windows desktop licenses, 3 VMs", piece)

    assert names == ["Licences for desktop Windows, 3 VMs"]


def test_offer_patch_accepts_former_price_and_phase_names(ask, alice, team):
    plan = replace(plan_with(ARRAY), scenario="vmware_migration")
    path = f"plans/{create_plan(team=team, plan=plan, by=alice).code}/offer/"
    created = ask(alice, "POST", path)
    patch = {
        "prices": {"Storage system, 10 TiB usable": {"unit_price_cents": 500}},
        "phases": {"Move": {"days": {"A": 7}}},
    }

    response = ask(alice, "PATCH", path, patch, **{"If-Match": created["ETag"]})

    assert response.status_code == 204
    offer = ask(alice, "GET", path).json()
    prices = {each["name"]: each.get("unit_price_cents") for each in offer["prices"]}
    assert prices["Storage array, 11 TB usable"] == 500
    assert {each["name"]: each.get("days") for each in offer["phases"]}["Migration"] == {"A": 7}
