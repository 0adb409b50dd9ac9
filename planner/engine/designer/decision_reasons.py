"""The reasons for assumed values that depend on what was decided, such as the edition."""

from collections.abc import Callable

from planner.engine.core.plan import Plan, at_least
from planner.engine.designer.networks.nic_cards import has_mixed_cards

# Plans store these keys, so never rename one.
DECISION_TEXTS = {
    "standard_costs_less": (
        "At list prices, Standard cost less than Datacenter for the Windows Server VMs that a node "
        "was sized to run. Each set of Standard licenses covers two VMs."
    ),
    "datacenter_costs_less": (
        "At list prices, Datacenter cost less than Standard for the Windows Server VMs that a node "
        "was sized to run. It licenses an unlimited number of them."
    ),
    "owned_licenses_cost_less": (
        "At list prices, this edition cost less once the existing licenses were deducted."
    ),
    "pool_needs_datacenter": "Storage Spaces Direct requires the Datacenter edition.",
    "nested_two_way_mirror": (
        "With two copies in each node, the volumes stay online if a drive fails while the other "
        "node is down."
    ),
    "nested_mirror_accelerated_parity": (
        "The drives are too small for four copies. Nested parity also tolerates a drive failure "
        "while the other node is down, but it writes more slowly."
    ),
    "rack_level_nested_mirror": (
        "With two copies in each room, the volumes stay online if a room fails."
    ),
    "two_way_mirror": (
        "The drives are too small for nested resiliency, so each node keeps one copy."
    ),
    "too_early_to_nest": (
        "Nested resiliency requires Windows Server 2019 or later, so each node keeps one copy."
    ),
    "mixed_cards": (
        "Each dual-port card provides one port of each type, so that both pairs span two cards. "
        "Order cards whose ports can be configured separately."
    ),
}


def _edition(plan: Plan) -> str | None:
    if plan.storage.type == "storage_spaces_direct":
        return "pool_needs_datacenter"
    if plan.licenses and plan.licenses.kind != "none":
        return "owned_licenses_cost_less"
    if plan.edition == "standard":
        return "standard_costs_less"
    return "datacenter_costs_less" if plan.windows_server != "2008r2" else None


def _resiliency(plan: Plan) -> str | None:
    resiliency = next(
        (volume.resiliency for volume in plan.storage.volumes if volume.resiliency), ""
    )
    if resiliency == "two_way_mirror" and not at_least(plan.windows_server, "2019"):
        return "too_early_to_nest"
    return resiliency if resiliency in DECISION_TEXTS else None


def _cards(plan: Plan) -> str | None:
    return "mixed_cards" if plan.nodes and has_mixed_cards(plan.nodes[0].nics) else None


# Each function returns a reason's key, or None if the field's entry in ``REASONS`` applies.
DECISIONS: dict[str, Callable[[Plan], str | None]] = {
    "edition": _edition,
    "storage/volumes/*/resiliency": _resiliency,
    "nodes/*/nics/*/card": _cards,
}
