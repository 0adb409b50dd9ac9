"""Conditions that vendors set for their products, loaded from ``data/vendor_conditions.json``.

The file has one list per kind of condition. Each entry has a regular expression that matches the
vendor and model as users type them, and cites the vendor's page as its source. Its other values
depend on the kind.
"""

import json
import re
from collections.abc import Mapping
from dataclasses import dataclass
from functools import cache
from typing import Any

from planner.engine.rules.facts import Source
from planner.paths import DATA

FILE = DATA / "vendor_conditions.json"
COMMON_KEYS = ("vendor", "models", "title", "url", "read_on")
SEPARATORS = re.compile(r"[\W_]+")


@dataclass(frozen=True, slots=True)
class VendorCondition:
    """A vendor's limit or warning for certain product models, such as an iSCSI session limit.

    ``models`` matches the affected products. ``values`` holds the details, whose keys depend on the
    kind of condition.
    """

    vendor: str
    models: re.Pattern[str]
    source: Source
    values: Mapping[str, Any]


@cache
def vendor_conditions(kind: str) -> tuple[VendorCondition, ...]:
    """Return the product limits or warnings listed under ``kind`` in ``vendor_conditions.json``.

    An example of a kind is ``iscsi_sessions``. Raise ``KeyError`` for an unknown kind.
    """
    return tuple(
        VendorCondition(
            vendor=row["vendor"],
            models=re.compile(rf"\b(?:{row['models']})\b", re.IGNORECASE),
            source=Source(row["title"], row["url"], row["read_on"]),
            values={name: value for name, value in row.items() if name not in COMMON_KEYS},
        )
        for row in json.loads(FILE.read_text("utf-8"))[kind]
    )


def condition_for(kind: str, *names: str | None) -> VendorCondition | None:
    """Return the first vendor condition of ``kind`` that applies to a product, or None.

    ``kind`` is a key in ``vendor_conditions.json``, such as ``iscsi_sessions``. ``names`` are the
    product's vendor and model. Any separator between their words is treated as a single space.
    """
    product = SEPARATORS.sub(" ", " ".join(filter(None, names)))
    matches = (
        condition for condition in vendor_conditions(kind) if condition.models.search(product)
    )
    return next(matches, None)
