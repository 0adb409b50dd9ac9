"""Completes a changed plan, and checks that it can be saved with the user's names intact."""

from collections import defaultdict
from typing import Any

from planner.analysis.network_layout.proposed_addresses import with_addresses
from planner.core.assumptions import is_assumed
from planner.core.name_series import next_name
from planner.core.parts import Names, PartIndex, changes, map_parts, names_at, parts_at
from planner.core.plan import Plan
from planner.core.positions import Place, part_at
from planner.core.references import reference_faults
from planner.designer.design import as_entered
from planner.designer.stages.cables import PORTS
from planner.plan_json import MAX_NUMBER

KEPT_FIELDS = ("name", "address", "subnet", "vlan", "domain")


def completed(before: Plan, after: Plan) -> Plan:
    """Record a change as entered, and give addresses and switch ports to whatever it added."""
    former, plan = PartIndex(before), as_entered(before, after)

    def is_new(place: Place) -> bool:
        *at, field = names_at(plan, place)
        return field == "address" and former[*at, "network"] != part_at(plan, place[:-1]).network

    return _with_switch_ports(with_addresses(plan, is_new), former)


def _with_switch_ports(plan: Plan, former: PartIndex) -> Plan:
    taken: defaultdict[str | None, list[str]] = defaultdict(list)
    for _, port in (each for pattern in PORTS for each in parts_at(plan, pattern)):
        taken[port.switch] += filter(None, [port.switch and port.switch_port])
    if not any(taken.values()):  # The plan does not record switch ports.
        return plan
    for node in plan.nodes:
        taken[node.management_switch] += filter(None, [node.management_switch_port])
    now = PartIndex(plan)

    def numbered(at: Names, port: str | None) -> Any:
        switch = now[*at[:-1], "switch"]
        is_moved = switch != former[*at[:-1], "switch"] and at[0] == "nodes"
        if port or not switch or not (is_moved or former[at]):
            return port
        used = taken[switch]
        used.append(next_name(used[0] if used else "0", used))
        return used[-1]

    for pattern in PORTS:
        plan = map_parts(plan, f"{pattern}/switch_port", numbered)
    return plan


def keeps_identity(before: Plan, after: Plan) -> bool:
    """Return whether every name, address, subnet and VLAN that the user entered is still there."""
    replaced = (e for e in changes(before, after) if e.old and e.names[-1] in KEPT_FIELDS)
    return all(is_assumed(before, *each.names) for each in replaced)


def is_storable(before: Plan, after: Plan) -> bool:
    """Return whether the changed plan is a valid plan file.

    A sum of valid sizes may be too large, and teaming NICs may make two interfaces the same.
    """
    if reference_faults(after, before):
        return False
    values = (each.new for each in changes(before, after))
    return all(each <= MAX_NUMBER for each in values if isinstance(each, int | float))
