"""Reads and writes the answers about the NICs and what they carry."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace
from typing import TYPE_CHECKING

from planner.core.assumptions import is_assumed
from planner.core.formatting import and_list
from planner.core.name_series import next_name
from planner.core.parts import Names, map_parts
from planner.core.plan import Plan
from planner.designer.assumptions import assume_changes
from planner.designer.nic_cards import PORTS_PER_CARD, NicKind, has_two_layouts, nic_kind
from planner.designer.port_traffic import fitted, missing_traffic, ports_of, traffic_types
from planner.designer.teaming import usual_teaming, with_teaming
from planner.schema import Nic

if TYPE_CHECKING:
    from planner.designer.questions.answers import Answers


def nics(plan: Plan) -> tuple[NicKind, ...]:
    return tuple(nic_kind(nic) for node in plan.nodes[:1] for nic in node.nics)


def layout(plan: Plan) -> str | None:
    has_choice = has_two_layouts(plan.windows_server, plan.storage.type, len(nics(plan)))
    return ("team" if plan.teams else "dedicated") if has_choice and plan.virtual_switches else None


def with_nics(plan: Plan, answers: Answers) -> Plan:
    """Give every node the answered ports. The designer moves what the removed ones carried."""

    def change(at: Names, own: tuple[Nic, ...]) -> tuple[Nic, ...]:
        is_real = any(e.model or not is_assumed(plan, *at, e.name, "card") for e in own)
        return tuple(_nics(own, answers.nics, by_kind=is_real and len(own) != len(answers.nics)))

    return assume_changes(plan, map_parts(plan, "nodes/*/nics", change))


def _nics(own: Sequence[Nic], kinds: Sequence[NicKind], *, by_kind: bool) -> Iterator[Nic]:
    """Yield a port for each kind. The present ones are reused in order, or else by their kind."""
    left, names = list(own), [nic.name for nic in own]
    is_series = len({name.rstrip("0123456789") for name in names}) == 1  # unlike "LAN" and "iSCSI"
    for kind in kinds:
        same = [nic for nic in own if nic_kind(nic) == kind]
        fitting = [*(e for e in left if e in same), *(e for e in left if nic_kind(e) not in kinds)]
        if nic := next(iter(fitting if by_kind else left), None):
            left.remove(nic)
        else:
            card = f"Added card {1 + (len(names) - len(own)) // PORTS_PER_CARD}"
            names.append(next_name(names[-1] if is_series else f"NIC{len(names)}", names))
            facts = ("model", "certification", "driver", "firmware", "sr_iov") if same else ()
            nic = Nic(name=names[-1], card=card, **{name: getattr(same[0], name) for name in facts})
        is_other = nic.speed_gbps and nic_kind(nic) != kind and not nic.model
        yield replace(
            nic,
            speed_gbps=kind[0] or None,
            rdma=kind[1],
            certification=None if is_other else nic.certification,
        )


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
            f"Select at least one port for {and_list('VMs' if e == 'vm' else e for e in missing)}."
        )
    return None


def unmet_ports(plan: Plan, answers: Answers) -> str | None:
    """Refuse a table that no set of networks has, because ports on one network carry the same."""
    wanted = fitted(answers.ports, plan)
    other = next((e for e, has in zip(wanted, ports_of(plan), strict=True) if e != has), None)
    if other is None:
        return None
    shared = next((e for e in ("management", "vm") if e in other[1]), "storage")
    names = and_list(name for name, traffic in wanted if shared in traffic)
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
