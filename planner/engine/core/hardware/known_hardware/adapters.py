"""Finds the controller of a network adapter by the name that a driver, a quote or a person uses."""

import re
from functools import cache, lru_cache

from planner.engine.core.hardware.known_hardware import tables, unknown_models
from planner.engine.core.hardware.known_hardware.processors import TRADEMARK
from planner.engine.core.hardware.known_hardware.tables import CACHED_NAMES, KnownAdapter
from planner.engine.core.hardware.traffic_classes import ROCE

ONBOARD = re.compile(r"on-?board|embedded|integrated|\blom\b", re.IGNORECASE)
MIN_NAME_LENGTH = 3  # Chelsio's "T6" by itself could also be a card's six ports.


@lru_cache(maxsize=CACHED_NAMES)
def find_adapter(name: str | None) -> KnownAdapter | None:
    """Return an adapter's controller, or None if it is unknown or the card has two."""
    controllers = _controllers(name or "")
    return controllers[0] if len(controllers) == 1 else None


def lacks_rdma(adapter: KnownAdapter, kind: str | None) -> bool:
    """Return whether an adapter is known not to offer a kind of RDMA.

    People rarely tell the versions of RoCE apart, and the table covers only Ethernet.
    """
    if kind in (None, "none"):
        return False
    if kind in ROCE or kind == "infiniband":
        return set(adapter.rdma).isdisjoint(ROCE)
    return kind not in adapter.rdma


def usual_rdma(adapter: KnownAdapter) -> str:
    """Return the kind of RDMA to plan with instead of one that an adapter lacks."""
    return adapter.rdma[-1] if adapter.rdma else "none"


def may_be_same_adapter(name: str, other_name: str) -> bool:
    """Return False only if two names reveal different controllers or controller vendors.

    Drivers omit the speed and the number of ports, and many omit the controller too, as in
    "Broadcom NetXtreme Gigabit Ethernet".
    """
    controllers = _controllers(name)
    other_controllers = _controllers(other_name)
    if controllers and other_controllers:
        return any(_may_be_same(one, other) for one in controllers for other in other_controllers)
    vendors = _vendors(name)
    other_vendors = _vendors(other_name)
    return not (vendors and other_vendors and vendors.isdisjoint(other_vendors))


def _may_be_same(one: KnownAdapter, other: KnownAdapter) -> bool:
    """Allow for a name without its variant, such as "ConnectX-6" for a ConnectX-6 Dx."""
    return _is_variant(one, other) or _is_variant(other, one)


def _is_variant(variant: KnownAdapter, adapter: KnownAdapter) -> bool:
    return variant.family.startswith((adapter.family, *adapter.other_names))


def _vendors(name: str) -> set[str]:
    names = [name, *(adapter.vendor for adapter in _controllers(name))]
    return unknown_models.adapter_vendors(" ".join(names))


def _controllers(name: str) -> list[KnownAdapter]:
    if not name:
        return []
    pattern, adapters = _index()
    matches = pattern.finditer(TRADEMARK.sub("", name.casefold()))
    return list(dict.fromkeys(adapters[(match.lastindex or 0) - 1] for match in matches))


@cache
def _index() -> tuple[re.Pattern[str], list[KnownAdapter]]:
    """Return a pattern with a group for each name, longest first, and each group's adapter."""
    adapter_by_name = {}
    for adapter in tables.adapters():
        own_name = adapter.family if len(adapter.family) >= MIN_NAME_LENGTH else adapter.name
        for name in (own_name, *adapter.other_names):
            adapter_by_name[name.casefold()] = adapter
    names = sorted(adapter_by_name, key=len, reverse=True)
    groups = "|".join(f"({re.sub('[ -]', '[ -]?', name)})" for name in names).replace("#", r"\d")
    return re.compile(rf"\b(?:{groups})(?!\d)"), [adapter_by_name[name] for name in names]
