"""An offer's optional items, and where the order list shows them."""

import io
from dataclasses import replace

import openpyxl
from django.urls import reverse

from planner.engine.offers.schema import Price
from tests.support.builders import example

PLANS = {"A": example("iscsi-2node-2025")}
UPS = Price(group="hardware", name="UPS", unit_price_cents=90_000, quantity={"A": 1}, optional=True)


OPTIONAL = (
    UPS,
    replace(UPS, quantity={"A": 3}),
    replace(UPS, name="UPS (rack)"),
    replace(UPS, name="Backup agent", group="licences", quantity={"A": 2}, counts="server"),
    replace(UPS, name="Training", group="services"),
)


def added_items(web, row):
    file = web.get(reverse("plan-order-workbook", args=[row.code]))
    lines = openpyxl.load_workbook(io.BytesIO(file.content))["Order list"].values
    return [line[1:3] for line in lines if line[0] == "Also in the proposal"]
