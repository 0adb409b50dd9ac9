"""Decides how many NICs each uplink of a layout gets, and which ones."""

from dataclasses import dataclass
from itertools import islice

from planner.engine.analysis.network_layout.assignment import (
    REFUSED,
    NicLimits,
    NicRole,
    assign_nics,
)
from planner.engine.analysis.network_layout.existing_networks import Uplink
from planner.engine.analysis.network_layout.nics import NicSlot, nics_in_use, slots
from planner.engine.core.plan import Plan


@dataclass(frozen=True, slots=True)
class NicSelection:
    """The result of assigning NICs to uplinks.

    ``without_nic`` lists the uplinks that got no NIC. ``refused`` means that Windows would reject
    the assignment, for example a team of different NICs.
    """

    without_nic: tuple[Uplink, ...]
    refused: bool


def select_nics(
    plan: Plan, uplinks: list[Uplink], team_kind: str | None, limits: NicLimits
) -> NicSelection:
    """Assign free NICs to the uplinks that need more, modifying those uplinks.

    If there are not enough NICs, teams first shrink to one NIC, and then the last uplinks get none.
    """
    slot_by_name = {slot.name.casefold(): slot for slot in slots(plan)}
    used_names = nics_in_use(plan)
    free_slots = tuple(slot for name, slot in slot_by_name.items() if name not in used_names)
    incomplete_uplinks = [uplink for uplink in uplinks if uplink.missing_nics]
    allocations = _allocate_nic_counts(incomplete_uplinks, len(free_slots))

    roles = []
    for uplink, count in allocations:
        roles += [_role(uplink, count, team_kind)] * count
    existing = _existing_assignments(uplinks, slot_by_name, team_kind)
    chosen_slots, cost = assign_nics(tuple(roles), free_slots, existing, limits)

    chosen_names = (slot.name for slot in chosen_slots)  # in the order of the roles
    plan_order = {name: index for index, name in enumerate(slot_by_name)}
    for uplink, count in allocations:
        names = [*uplink.nics, *islice(chosen_names, count)]
        uplink.nics = tuple(sorted(names, key=lambda name: plan_order.get(name.casefold(), -1)))
    without_nic = tuple(uplink for uplink in incomplete_uplinks if not uplink.nics)
    return NicSelection(without_nic, refused=cost >= REFUSED)


def _existing_assignments(
    uplinks: list[Uplink], slot_by_name: dict[str, NicSlot], team_kind: str | None
) -> tuple[tuple[NicRole, NicSlot], ...]:
    assignments = []
    for uplink in uplinks:
        role = _role(uplink, len(uplink.nics), team_kind)
        for name in uplink.nics:
            if slot := slot_by_name.get(name.casefold()):
                assignments.append((role, slot))
    return tuple(assignments)


def _allocate_nic_counts(uplinks: list[Uplink], free: int) -> list[tuple[Uplink, int]]:
    """Divide ``free`` NICs among the uplinks, and return (uplink, NIC count) pairs.

    Uplinks that get no NIC are omitted.
    """
    counts = [uplink.missing_nics for uplink in uplinks]
    # The last uplinks matter least. Shrink their teams to one NIC, and then drop whole uplinks.
    for index in reversed(range(len(counts))):
        minimum = 0 if uplinks[index].nics else 1
        while sum(counts) > free and counts[index] > minimum:
            counts[index] -= 1
    while sum(counts) > free:
        counts.pop()
    return [(uplink, count) for uplink, count in zip(uplinks, counts, strict=False) if count]


def _role(uplink: Uplink, count: int, team_kind: str | None) -> NicRole:
    kind = team_kind if uplink.spec.has_switch else "lbfo"
    is_teamed = uplink.spec.width > 1 and count + len(uplink.nics) > 1
    return NicRole(uplink.spec.key, uplink.spec.has_switch, kind if is_teamed else None)
