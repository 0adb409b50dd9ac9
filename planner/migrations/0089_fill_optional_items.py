"""Recovers the optional items of acceptances that versions 1.1.0 and 1.2.0 stored only as text."""

import json
from decimal import ROUND_HALF_UP, Decimal

from django.db import migrations

ORDERED = "Optional item ordered: "


def possible_lines(price, key, currency):
    """Return the ways in which an acceptance of the option ``key`` may have recorded an item."""
    quantity = price.get("quantity", {}).get(key, 0) - (price.get("owned") or 0)
    if not price.get("optional") or quantity <= 0 or price.get("unit_price_cents") is None:
        return []
    cents = (price["unit_price_cents"] * Decimal(str(quantity))).to_integral_value(ROUND_HALF_UP)
    exact = f"{currency or ''} {cents / 100:,.2f}".strip()
    period = " per year" if price["group"] == "yearly" else ""
    return [
        f"{ORDERED}{price['name']} ({amount}{period}, excluding VAT)"
        for amount in (exact, exact.removesuffix(".00"))
    ]


def ordered_indexes(offer, option, text):
    """Return the indexes of the prices that ``text`` orders. Each of its lines counts once."""
    options = offer.get("options") or [{"key": "A"}]
    key = option.partition(":")[0] or options[0]["key"]
    remaining, indexes = f"\n{text}", []
    for index, price in enumerate(offer.get("prices") or ()):
        for line in possible_lines(price, key, offer.get("currency")):
            if f"\n{line}" in remaining:
                remaining = remaining.replace(f"\n{line}", "", 1)
                indexes.append(index)
                break
    return indexes


def fill(apps, schema_editor):
    replies = apps.get_model("planner", "ClientReply").objects
    acceptances = replies.filter(kind="accepted", text__contains=ORDERED)
    for pk, document, option, text in acceptances.values_list(
        "pk", "release__document", "option", "text"
    ):
        indexes = ordered_indexes(json.loads(document), option, text)
        replies.filter(pk=pk).update(optional_items=indexes)


class Migration(migrations.Migration):
    dependencies = [("planner", "0088_optional_items")]

    operations = [migrations.RunPython(fill, migrations.RunPython.noop)]
