"""A client's hardware, as a running cluster or for a new one, and what is ordered for it."""

from collections import Counter
from dataclasses import replace

import pytest

from planner.engine.core.running.baseline import start_change
from planner.engine.designer.answering import answers_of, change_answers
from planner.engine.designer.quick_start import quick_start
from planner.engine.documents.deal import deal
from planner.engine.documents.deal.sold_goods import sold_goods
from planner.engine.offers.bill_of_materials import bill_of_materials
from planner.engine.offers.materials import OWNED
from planner.engine.offers.pieces import priced_quantities
from planner.engine.offers.schema import Offer
from planner.engine.offers.sold_materials import Sale

ANSWERS = {
    "vms": "8 x 2/6/80",
    "windows_server": "2025 Datacenter",
    "nodes": 3,
    "server": "Intel, 2 x 16 cores, 256 GB",
    "cards": {"Card 1": "2 x 25", "Card 2": "2 x 25"},
    "storage": "iSCSI, 16 TB, 2 controllers",
    "switches": 2,
    "owned": "servers, storage, switches",
}
for_both_jobs = pytest.mark.parametrize("is_running", [True, False], ids=["running", "owned"])


def sale_of(plan, prices):
    """Return the sale of a plan whose option A was accepted with the given price lines."""
    offer = Offer(prices=tuple(prices))
    return Sale(plan, offer.prices, "A", deal(plan, sold_goods(offer, "A", plan)))


def client_hardware(is_running, **answers):
    """Return an unchanged option for a running cluster, or a new cluster on the same hardware."""
    plan = quick_start(ANSWERS | answers)
    return start_change(replace(plan, scenario="existing_cluster")) if is_running else plan


def answered(plan, **answers):
    return change_answers(plan, answers_of(plan).given(**answers))


def in_price_units(line):
    """Return a line's quantity, with a 2-core pack as an eighth of the 16-core pack."""
    return line.quantity / 8 if line.specification == "2-core license pack" else line.quantity


def ordered(plan):
    """Count the order list by item, after checking that the prices have the same quantities."""
    counts, priced = Counter(), Counter()
    for line in bill_of_materials(plan):
        is_in_server_price = line.group == "Servers" and line.devices and line.piece is None
        quantity = in_price_units(line) or 1
        if line.group != OWNED and not is_in_server_price:
            counts["Licenses" if line.group == "Licenses" else line.item] += quantity
        if line.piece:
            priced[line.piece] += quantity
    assert priced == priced_quantities(plan)
    return counts
