"""Separates what is known about a running cluster from what its plan only assumes."""

from collections.abc import Iterator
from dataclasses import fields, replace
from typing import Any

from planner.engine.core.caching import once_per_plan
from planner.engine.core.editing.assumptions import assumed_places, is_assumed
from planner.engine.core.paths import Names, map_parts, names_in, owner_class
from planner.engine.core.plan import Plan
from planner.engine.core.structure import UNSET

# Assumed values that stay, because other values make no sense without them, by how documents
# refer to them.
KEPT_FIELDS = {
    "the Windows Server version": ("windows_server",),
    "node names": ("nodes/*/name",),
    "the names of ports": ("nodes/*/nics/*/name", "nodes/*/hbas/*/name"),
    "the nodes' cards": ("nodes/*/nics/*/card", "nodes/*/hbas/*/kind"),
    "the nodes' drives": ("nodes/*/drives/*/count",),
    "the rooms and the hardware in each": (
        "sites/*/name",
        "nodes/*/site",
        "switches/*/site",
        "storage/arrays/*/site",
    ),
    "the routes between the rooms": ("site_links/*/name", "site_links/*/a", "site_links/*/b"),
    "switch names": ("switches/*/name",),
    "the number of switches": ("switches/*/kind",),
    "the cabling": ("nodes/*/nics/*/switch", "nodes/*/hbas/*/switch"),
    "the networks' names and purposes": ("networks/*/name", "networks/*/purposes"),
    "the traffic on each port": ("nodes/*/interfaces/*/via",),
    "NIC teams": ("teams/*/name", "teams/*/kind", "nodes/*/nics/*/team"),
    "virtual switches": ("virtual_switches/*/name", "virtual_switches/*/via"),
    "the storage type": ("storage/type",),
    "array names": ("storage/arrays/*/name",),
    "array ports": ("storage/arrays/*/ports/*/name",),
    "volume names": ("storage/volumes/*/name",),
    "the witness type": ("quorum/witness/type",),
    "the number of VMs": ("vms/*/count",),
}
DROPPED_LISTS = ("storage/volumes", "storage/arrays/*/ports")  # their items may not exist at all


@once_per_plan
def confirmed_values(plan: Plan) -> Plan:
    """Return the plan without its assumed values, for printing rather than for analysis."""
    known = replace(plan)
    for pattern in DROPPED_LISTS:
        known = _without_assumed_items(known, pattern)
    kept = {field for group in KEPT_FIELDS.values() for field in group}
    for assumption in plan.assumed:
        if assumption.field not in kept:
            known = _without_assumed_values(known, assumption.field)
    return known


def confirmed_cluster_name(plan: Plan) -> str | None:
    return None if is_assumed(plan, "cluster", "name") else plan.cluster.name


def has_assumed_values(plan: Plan) -> bool:
    """Return whether anything about the cluster itself is assumed, as opposed to the project."""
    assumed = {assumption.field for assumption in assumed_places(plan).values()}
    return any(
        not field.startswith("capacity/") and not field.endswith("/owned") for field in assumed
    )


def remaining_assumptions(plan: Plan) -> Iterator[str]:
    """Yield a phrase for each kind of assumed value that ``confirmed_values`` keeps."""
    assumed = {assumption.field for assumption in assumed_places(confirmed_values(plan)).values()}
    for phrase, kept_fields in KEPT_FIELDS.items():
        if assumed.intersection(kept_fields):
            yield phrase


def _without_assumed_items(plan: Plan, pattern: str) -> Plan:
    def has_confirmed_value(names: Names, item: Any) -> bool:
        return any(
            getattr(item, field.name) not in (*UNSET, field.default)
            and not is_assumed(plan, *names, item.name, field.name)
            for field in fields(item)
        )

    def confirmed_items(names: Names, items: tuple[Any, ...]) -> tuple[Any, ...]:
        return tuple(item for item in items if has_confirmed_value(names, item))

    return map_parts(plan, pattern, confirmed_items)


def _without_assumed_values(plan: Plan, pattern: str) -> Plan:
    steps = tuple(names_in(pattern))
    default = next(
        field.default for field in fields(owner_class(Plan, steps)) if field.name == steps[-1]
    )
    if default not in UNSET:
        return plan
    return map_parts(
        plan, pattern, lambda names, value: default if is_assumed(plan, *names) else value
    )
