"""Completes a changed plan, and checks that it can be saved with the user's names intact."""

from collections.abc import Iterable, Sequence
from functools import partial

from planner.analysis.network_layout.proposed_addresses import with_addresses
from planner.core.assumptions import is_assumed
from planner.core.paths import PartIndex, Position, names_at, part_at
from planner.core.plan import Plan
from planner.core.references import reference_faults
from planner.core.value_changes import changes
from planner.designer.design import as_entered
from planner.plan_json import MAX_NUMBER
from planner.recommendation.switch_ports import with_switch_ports
from planner.schema import Interface

KEPT_FIELDS = ("name", "address", "subnet", "vlan", "domain")


def completed(before: Plan, after: Plan, *, today: Plan, others: Sequence[Plan]) -> Plan:
    """Record a change as entered, and give addresses and switch ports to whatever it added.

    ``today`` is the cluster without any of the changes, and ``before`` is that without this one.
    ``others`` are the project's other clusters.
    """
    plan = as_entered(before, after)
    plan = with_addresses(plan, partial(_is_new_address, PartIndex(before), plan), others)
    return with_switch_ports(today, plan)


def _is_new_address(former: PartIndex, plan: Plan, place: Position) -> bool:
    """Return whether an empty address field belongs to a connection that a change has added."""
    *part_names, field = names_at(plan, place)
    if field != "address":
        return False
    network = part_at(plan, place[:-1]).network
    if "interfaces" not in place:
        return bool(former[*part_names, "network"] != network)
    # A node can be on one network several times, so its connections are counted.
    up_to_this_one = part_at(plan, place[:-2])[: int(place[-2]) + 1]
    return _count_on(network, up_to_this_one) > _count_on(
        network, former[tuple(part_names[:-1])] or ()
    )


def _count_on(network: str, interfaces: Iterable[Interface]) -> int:
    return sum(interface.network == network for interface in interfaces)


def keeps_identity(before: Plan, after: Plan) -> bool:
    """Return whether every name, address, subnet and VLAN that the user entered is still there."""
    replaced = (
        change
        for change in changes(before, after)
        if change.old and change.names[-1] in KEPT_FIELDS
    )
    return all(is_assumed(before, *change.names) for change in replaced)


def is_storable(before: Plan, after: Plan) -> bool:
    """Return whether the changed plan is a valid plan file.

    A sum of valid sizes may be too large, and teaming NICs may make two interfaces the same.
    """
    if reference_faults(after, before):
        return False
    values = (change.new for change in changes(before, after))
    return all(value <= MAX_NUMBER for value in values if isinstance(value, int | float))
