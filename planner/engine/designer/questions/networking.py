"""Reads and writes the answers about the NICs and what they carry."""

from __future__ import annotations

from dataclasses import replace
from typing import TYPE_CHECKING

from planner.engine.core.plan import Plan
from planner.engine.core.text.formatting import and_list
from planner.engine.designer.assumptions import assume_changes
from planner.engine.designer.networks.nic_cards import (
    NicKind,
    nic_kind,
    with_spread_nics,
)
from planner.engine.designer.networks.port_traffic import (
    fit_ports_to_plan,
    missing_traffic,
    ports_of,
    traffic_types,
)
from planner.engine.designer.networks.teaming import usual_teaming, with_teaming

if TYPE_CHECKING:
    from planner.engine.designer.questions.answers import Answers


def nics(plan: Plan) -> tuple[NicKind, ...]:
    return tuple(map(nic_kind, plan.nodes[0].nics)) if plan.nodes else ()


def with_nics(plan: Plan, answers: Answers) -> Plan:
    return assume_changes(plan, with_spread_nics(plan, answers.nics))


def check_ports(plan: Plan, answers: Answers) -> str | None:
    if not answers.ports:
        return None
    nic_names = [nic.name for nic in plan.nodes[0].nics] if plan.nodes else []
    for name, traffic in answers.ports:
        if name.casefold() not in map(str.casefold, nic_names):
            return f"The nodes have no port “{name}”. Their ports are {and_list(nic_names)}."
        if not traffic.issubset(traffic_types(plan)):
            return f"This storage runs over HBAs. Remove the storage traffic from {name}."
    if missing := missing_traffic(fit_ports_to_plan(answers.ports, plan), plan):
        labels = ["VMs" if kind == "vm" else kind for kind in missing]
        return f"Select at least one port for {and_list(labels)}."
    return None


def unmet_ports(plan: Plan, answers: Answers) -> str | None:
    """Return an error if a port in the design does not carry the traffic that was entered.

    That happens if ports that share a network were given different traffic.
    """
    entered_ports = fit_ports_to_plan(answers.ports, plan)
    for (_, entered), (_, designed) in zip(entered_ports, ports_of(plan), strict=True):
        if entered == designed:
            continue
        if "management" in entered:
            shared_kind = "management"
        elif "vm" in entered:
            shared_kind = "vm"
        else:
            shared_kind = "storage"
        names = and_list(name for name, traffic in entered_ports if shared_kind in traffic)
        label = "VM" if shared_kind == "vm" else shared_kind
        return f"{names} share {label} traffic, so select the same traffic for them."
    return None


def with_teams(plan: Plan, answers: Answers) -> Plan:
    if not plan.teams:
        return plan
    new_plan = with_teaming(plan, answers.teaming or usual_teaming(plan))
    # The nodes are left out of the comparison, so that an entered interface stays entered when it
    # moves between a team and its virtual switch.
    return assume_changes(replace(plan, nodes=new_plan.nodes), new_plan)


def unmet_teaming(plan: Plan, answers: Answers) -> str | None:
    if plan.teams or answers.teaming in ("set", usual_teaming(plan)):
        return None
    return "This layout has no team. To form one, select the same traffic for two ports."
