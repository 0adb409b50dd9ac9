"""Reads and writes the answers about the NICs and what they carry."""

from __future__ import annotations

from dataclasses import replace
from typing import TYPE_CHECKING

from planner.core.formatting import and_list
from planner.core.plan import Plan
from planner.designer.assumptions import assume_changes
from planner.designer.nic_cards import (
    NicKind,
    nic_kind,
    with_spread_nics,
)
from planner.designer.port_traffic import fitted, missing_traffic, ports_of, traffic_types
from planner.designer.teaming import usual_teaming, with_teaming

if TYPE_CHECKING:
    from planner.designer.questions.answers import Answers


def nics(plan: Plan) -> tuple[NicKind, ...]:
    return tuple(nic_kind(nic) for node in plan.nodes[:1] for nic in node.nics)


def with_nics(plan: Plan, answers: Answers) -> Plan:
    return assume_changes(plan, with_spread_nics(plan, answers.nics))


def check_ports(plan: Plan, answers: Answers) -> str | None:
    if not answers.ports:
        return None
    names = [nic.name for node in plan.nodes[:1] for nic in node.nics]
    for name, traffic in answers.ports:
        if name.casefold() not in map(str.casefold, names):
            return f"The nodes have no port “{name}”. Their ports are {and_list(names)}."
        if not traffic.issubset(traffic_types(plan)):
            return f"This storage runs over HBAs. Remove the storage traffic from {name}."
    if missing := missing_traffic(fitted(answers.ports, plan), plan):
        return (
            "Select at least one port for "
            f"{and_list('VMs' if kind == 'vm' else kind for kind in missing)}."
        )
    return None


def unmet_ports(plan: Plan, answers: Answers) -> str | None:
    """Refuse a table that no set of networks has, because ports on one network carry the same."""
    wanted_ports = fitted(answers.ports, plan)
    other = next(
        (port for port, actual in zip(wanted_ports, ports_of(plan), strict=True) if port != actual),
        None,
    )
    if other is None:
        return None
    shared = next((kind for kind in ("management", "vm") if kind in other[1]), "storage")
    names = and_list(name for name, traffic in wanted_ports if shared in traffic)
    return (
        f"{names} share {'VM' if shared == 'vm' else shared} traffic, so select the same traffic "
        "for them."
    )


def with_teams(plan: Plan, answers: Answers) -> Plan:
    """Set the kind of team. The host's adapters move to or from its switch, and stay entered."""
    if not plan.teams:
        return plan
    new = with_teaming(plan, answers.teaming or usual_teaming(plan))
    return assume_changes(replace(plan, nodes=new.nodes), new)


def unmet_teaming(plan: Plan, answers: Answers) -> str | None:
    if plan.teams or answers.teaming in ("set", usual_teaming(plan)):
        return None
    return "This layout has no team. To form one, select the same traffic for two ports."
